//! Draws the episodes of a history. They depend only on the seed.
//!
//! An episode has two rounds of ordinary work, a removal of ids, its aftermath, and a recovery. Actions are dealt from
//! shuffled decks, so that even a short history has all of them.

use fastrand::Rng;
use test_support::harness::Preset;

use Action::*;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Action {
    Create,
    /// Creates a Schema with `driftPolicy: Revert`.
    CreateReverting,
    /// Creates a Schema that references another one.
    CreateReferrer,
    Edit,
    /// Deletes a Schema, and retains its subject.
    DeleteSchema,
    /// Another client registers in a subject that no Schema manages.
    RegisterForeign,
    /// A producer registers the text of a Schema in that Schema's subject.
    RegisterAsProducer,
    SoftDelete,

    /// A Schema that the registry respells is edited, while a node that lags answers the reads of latest versions.
    LagLatest,
    /// The same for every read.
    LagAll,
    /// The same for a random half of the reads.
    LagRandom,

    /// Deletes a Schema with `deletionPolicy: HardDelete`.
    HardDelete,
    /// Another client deletes a subject permanently.
    Purge,
    /// The same for the subjects of the two highest ids.
    PurgeNewest,
    /// Soft-deletes a subject, takes a backup, and then deletes the subject permanently.
    PurgeSoftDeleted,
    /// Purges a subject, and reports its ids with `backup --deleted-ids`.
    PurgeAndRecord,
    /// Purges the newest subjects, and compacts before a higher id is issued.
    PurgeAndCompact,
    /// The next id falls to just above the highest id that has a version.
    Compact,
    Wipe,
    /// The storage returns to an earlier state.
    RollBack,
    /// The oldest ids go, together with their referrers.
    LoseOldest,
    /// The registry is wiped while the cluster is rebuilt.
    LoseEverything,

    /// Waits until the operator has backed up what the registry has now.
    AwaitBackup,
    ManualBackup,
    Verify,
    RestorePrefix,
    RestoreCluster,
    /// Kills a restore after one of its writes.
    KillRestore,
    /// Makes a restore's writes fail, from one of them on.
    FailRestore,

    RestartOperator,
    EditRegistry,
    /// Creates all resources again, without their status.
    RebuildCluster,
    /// Runs the `accept-identity` command of a reported loss.
    AcceptLoss,
    /// Follows the messages until all is well, and then checks that every id is accounted for.
    Recover,
}

const WORK: &[Action] = &[
    Create,
    CreateReverting,
    CreateReverting,
    CreateReferrer,
    Edit,
    Edit,
    RegisterForeign,
    RegisterForeign,
    SoftDelete,
    AwaitBackup,
    ManualBackup,
];

const LAGS: &[Action] = &[LagLatest, LagAll, LagRandom];

const REMOVALS: &[Action] = &[
    Wipe,
    Wipe,
    RollBack,
    RollBack,
    LoseOldest,
    LoseEverything,
    HardDelete,
    Purge,
    PurgeNewest,
    PurgeSoftDeleted,
    PurgeAndRecord,
    PurgeAndCompact,
];

const AFTERMATH: &[Action] = &[
    Create,
    Create,
    Edit,
    DeleteSchema,
    RegisterForeign,
    RegisterAsProducer,
    Compact,
    AwaitBackup,
    ManualBackup,
    Verify,
    RestorePrefix,
    RestoreCluster,
    KillRestore,
    FailRestore,
    RestartOperator,
    EditRegistry,
    RebuildCluster,
    // It only applies while a loss is reported.
    AcceptLoss,
    AcceptLoss,
    AcceptLoss,
];

impl Action {
    pub fn all() -> impl Iterator<Item = Action> {
        [WORK, LAGS, REMOVALS, AFTERMATH, &[Recover]].concat().into_iter()
    }
}

#[derive(Clone, Copy, Debug)]
pub struct Step {
    pub action: Action,
    /// Decides the step's choices, such as its subject.
    pub seed: u64,
}

/// The plan of one episode.
pub struct Script {
    pub number: u64,
    /// Whether the registry resource has `spec.backup`.
    pub has_backup: bool,
    pub preset: Preset,
    pub steps: Vec<Step>,
}

pub struct Generator {
    rng: Rng,
    episodes: u64,
    work: Deck,
    lags: Deck,
    removals: Deck,
    aftermath: Deck,
}

impl Generator {
    pub fn new(seed: u64) -> Generator {
        let [work, lags, removals, aftermath] =
            [WORK, LAGS, REMOVALS, AFTERMATH].map(|all| Deck { all, left: Vec::new() });
        Generator { rng: Rng::with_seed(seed), episodes: 0, work, lags, removals, aftermath }
    }

    fn round(&mut self) -> Vec<Action> {
        let mut actions = self.work.deal(4, &mut self.rng);
        actions.extend(self.removals.deal(1, &mut self.rng));
        actions.extend(self.aftermath.deal(4, &mut self.rng));
        actions
    }
}

impl Iterator for Generator {
    type Item = Script;

    fn next(&mut self) -> Option<Script> {
        self.episodes += 1;
        let mut actions = vec![Create];
        // Of two episodes in a row, one has the optional keys.
        if self.episodes % 4 == 1 || self.episodes % 4 == 2 {
            actions.extend(self.lags.deal(1, &mut self.rng));
        }
        actions.extend(self.round());
        // Sometimes the second removal hits a registry that has not recovered from the first.
        if self.rng.u8(..3) > 0 {
            actions.push(Recover);
        }
        actions.extend(self.round());
        actions.push(Recover);
        let steps = actions.into_iter().map(|action| Step { action, seed: self.rng.u64(..) }).collect();
        let number = self.episodes;
        Some(Script { number, has_backup: !number.is_multiple_of(3), preset: Preset::alternating(number), steps })
    }
}

struct Deck {
    all: &'static [Action],
    left: Vec<Action>,
}

impl Deck {
    fn deal(&mut self, count: usize, rng: &mut Rng) -> Vec<Action> {
        if self.left.len() < count {
            let mut shuffled = self.all.to_vec();
            rng.shuffle(&mut shuffled);
            self.left.extend(shuffled);
        }
        self.left.drain(..count).collect()
    }
}
