//! Plays one episode, in its own namespace and prefix, on a registry that starts empty.

mod commands;
mod lag;
mod observe;
mod recover;
mod registry;
mod resources;

use std::collections::{BTreeMap, BTreeSet};

use fastrand::Rng;
use serde_json::json;
use test_support::harness::workspace::Workspace;
use test_support::harness::{S3, s3};

use super::gateway::Gateway;
use super::journal::Journal;
use super::oracle::Oracle;
use super::steps::{Action, Script, Step};
use super::storage::{Operation, Storage};
use crate::fixture::stage::Stage;
use crate::fixture::world::World;
use commands::Interruption;
use lag::StaleReads;
use resources::Manifest;

pub struct Episode<'a> {
    stage: Stage<'a>,
    store: &'a S3,
    storage: &'a mut Storage,
    journal: &'a mut Journal,
    gateway: Gateway,
    workspace: Workspace,
    oracle: Oracle,
    has_backup: bool,
    /// Decides the choices of the current step.
    rng: Rng,
    /// The last number that a text, a name or an edit has taken.
    serial: u32,
    /// The Schemas in git, by name.
    manifests: BTreeMap<String, Manifest>,
    /// The names of the storage's snapshots, oldest first.
    snapshots: Vec<String>,
    /// The interrupted restores, which the user has to run again.
    unfinished: BTreeSet<String>,
    /// Whether a restore has said that it keeps IMPORT mode, since the user last left that mode.
    was_import_mode_announced: bool,
    seen: observe::Seen,
}

/// Whether a step found something to act on.
#[derive(PartialEq)]
enum Outcome {
    Done,
    Skipped,
}

impl<'a> Episode<'a> {
    pub async fn play(
        script: &Script,
        world: &'a World,
        store: &'a S3,
        storage: &'a mut Storage,
        journal: &'a mut Journal,
    ) {
        journal.begin(script);
        storage.apply(Operation::Wipe).await;
        let stage =
            Stage::bare(world, &format!("ids-{}", script.number), &storage.url()).await.with_preset(script.preset);
        stage.apply_secret("store", json!(BTreeMap::from(s3::KEYS))).await;
        let workspace = Workspace::new();
        workspace.use_cluster(world.server.admin());
        let mut episode = Episode {
            gateway: Gateway::start(stage.registry.clone()).await,
            oracle: Oracle::new(script.has_backup),
            has_backup: script.has_backup,
            rng: Rng::with_seed(0),
            serial: 0,
            manifests: BTreeMap::new(),
            snapshots: Vec::new(),
            unfinished: BTreeSet::new(),
            was_import_mode_announced: false,
            seen: observe::Seen::default(),
            stage,
            store,
            storage,
            journal,
            workspace,
        };
        episode.apply_registry().await;
        for step in &script.steps {
            episode.take(*step).await;
        }
        episode.delete_resources().await;
        episode.stage.until_disconnected().await;
        episode.stage.end_without_vetting().await;
    }

    async fn take(&mut self, step: Step) {
        self.journal.note(format_args!("{:?}", step.action));
        self.rng = Rng::with_seed(step.seed);
        match Box::pin(self.perform(step.action)).await {
            Outcome::Done => self.journal.count(step.action),
            Outcome::Skipped => self.journal.note("  skipped"),
        }
        self.settle().await;
    }

    async fn perform(&mut self, action: Action) -> Outcome {
        match action {
            Action::Create => self.create(false, None).await,
            Action::CreateReverting => self.create(true, None).await,
            Action::CreateReferrer => self.create_referrer().await,
            Action::Edit => self.edit().await,
            Action::DeleteSchema => self.delete_schema().await,
            Action::RegisterForeign => self.register_foreign().await,
            Action::RegisterAsProducer => self.register_as_producer().await,
            Action::SoftDelete => self.soft_delete().await,
            Action::LagLatest => self.lag(StaleReads::Latest).await,
            Action::LagAll => self.lag(StaleReads::All).await,
            Action::LagRandom => self.lag(StaleReads::Random).await,
            Action::HardDelete => self.hard_delete().await,
            Action::Purge => self.purge_any().await,
            Action::PurgeNewest => self.purge_newest().await,
            Action::PurgeSoftDeleted => self.purge_soft_deleted().await,
            Action::PurgeAndRecord => self.purge_and_record().await,
            Action::PurgeAndCompact => self.purge_and_compact().await,
            Action::Compact => self.change_storage(Operation::Compact).await,
            Action::Wipe => self.change_storage(Operation::Wipe).await,
            Action::RollBack => self.roll_back().await,
            Action::LoseOldest => self.lose_oldest().await,
            Action::LoseEverything => self.rebuild_cluster(Some(Operation::Wipe)).await,
            Action::AwaitBackup => self.await_backup().await,
            Action::ManualBackup => self.back_up(&[]).await,
            Action::Verify => self.verify().await,
            Action::RestorePrefix => self.restore_prefix().await,
            Action::RestoreCluster => self.restore_cluster().await,
            Action::KillRestore => self.interrupt_restore(Interruption::Kill).await,
            Action::FailRestore => self.interrupt_restore(Interruption::FailingWrites).await,
            Action::RestartOperator => self.restart_operator().await,
            Action::EditRegistry => self.apply_registry().await,
            Action::RebuildCluster => self.rebuild_cluster(None).await,
            Action::AcceptLoss => self.accept_reported_loss().await,
            Action::Recover => self.recover().await,
        }
    }

    fn next_serial(&mut self) -> u32 {
        self.serial += 1;
        self.serial
    }
}
