//! Judges consumers by the lists of fields that they read and that the versions write.

use std::collections::{BTreeMap, BTreeSet};

use super::Fleet;
use crate::fixture::snapshot::Snapshot;
use crate::stress::histories::journal::Journal;
use crate::stress::histories::model::Declaration;
use crate::stress::histories::registry::{Entries, State, Version};
use crate::stress::histories::subjects::{Resource, Subject};
use crate::stress::histories::texts::{FieldType, Fields, Text};

/// Events that a history must reach, or the invariants on consumers would hold trivially.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Outcome {
    ChangeHeld,
    HeldByUnevaluatedConsumer,
    /// A blocked change was registered without an override.
    ChangeReleased,
    DeletionHeld,
    DeletionReleased,
    OverridePassedConsumer,
    WarnConsumerBroken,
    ConsumerUnreadable,
}

impl Outcome {
    pub const ALL: [Outcome; 8] = [
        Outcome::ChangeHeld,
        Outcome::HeldByUnevaluatedConsumer,
        Outcome::ChangeReleased,
        Outcome::DeletionHeld,
        Outcome::DeletionReleased,
        Outcome::OverridePassedConsumer,
        Outcome::WarnConsumerBroken,
        Outcome::ConsumerUnreadable,
    ];
}

/// The effect of a change on a consumer, from harmless to worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Impact {
    Harmless,
    /// One unreadable type replaces another. The design leaves open whether that is a new break.
    Unspecified,
    Breaks,
}

/// A valid consumer.
pub struct Reader<'a> {
    subject: Subject,
    state: &'a State,
    /// Its own fields and, if it reads with a registered version, those of the shared type.
    records: Vec<Fields>,
}

impl<'a> Reader<'a> {
    /// None if the consumer is deleted, or cannot be evaluated.
    fn of(declared: &Declaration, subject: Subject, state: &'a State) -> Option<Reader<'a>> {
        let content = Some(state.of(subject)).filter(|own| !declared.is_deleted && declared.can_be_evaluated(own))?;
        let records = match declared.spec["version"].as_i64() {
            Some(number) => records(content.version(number)?, subject, state),
            None => vec![declared.fields_read().expect("a consumer has a text or a version")],
        };
        Some(Reader { subject, state, records })
    }

    /// What the application reads, as far as its consumer has ever said.
    pub fn last_valid(declared: &Declaration, subject: Subject, state: &'a State) -> Option<Reader<'a>> {
        let earlier = declared.last_valid.as_deref().filter(|_| !declared.is_deleted);
        Reader::of(declared, subject, state).or_else(|| Reader::of(earlier?, subject, state))
    }

    fn of_everything(version: &Version, subject: Subject, state: &'a State) -> Reader<'a> {
        Reader { subject, state, records: records(version, subject, state) }
    }

    pub fn impact(&self, old: &Version, new: &Version) -> Impact {
        let of_record = |((read, old), (_, new)): ((Fields, Fields), (Fields, Fields))| {
            let is_dropped = |index: usize| read.optional[index] && old.optional[index] && !new.optional[index];
            match (decodes(read, old), decodes(read, new)) {
                _ if (0..read.optional.len()).any(is_dropped) => Impact::Breaks,
                (true, false) => Impact::Breaks,
                (false, false) if old.field_type != new.field_type => Impact::Unspecified,
                _ => Impact::Harmless,
            }
        };
        self.pairs(old).zip(self.pairs(new)).map(of_record).max().unwrap_or(Impact::Harmless)
    }

    fn can_read(&self, version: &Version) -> bool {
        self.pairs(version).all(|(read, written)| decodes(read, written))
    }

    fn misses_a_field(&self, version: &Version) -> bool {
        let mut fields =
            self.pairs(version).flat_map(|(read, written)| read.optional.into_iter().zip(written.optional));
        fields.any(|(is_read, is_written)| is_read && !is_written)
    }

    /// The fields that are read and written, for each record.
    fn pairs(&self, version: &Version) -> impl Iterator<Item = (Fields, Fields)> {
        self.records.iter().copied().zip(records(version, self.subject, self.state))
    }
}

fn records(version: &Version, subject: Subject, state: &State) -> Vec<Fields> {
    let shared = subject.referent().zip(version.referent).and_then(|(it, number)| state.of(it).version(number));
    [Some(version), shared].into_iter().flatten().map(|it| it.text.fields()).collect()
}

/// Whether a reader decodes a writer's values without loss. Unlike a level, this is the same in every format: Protobuf
/// decodes a wide value as a narrow one, but truncates it.
fn decodes(read: Fields, written: Fields) -> bool {
    let types = read.field_type.zip(written.field_type);
    types.is_none_or(|(read, written)| read == written || (read, written) == (FieldType::Wide, FieldType::Narrow))
}

fn current(subject: Subject, fleet: Fleet<'_>) -> impl Iterator<Item = &Declaration> {
    subject.consumers().into_iter().filter_map(move |it| fleet.model.current(it))
}

/// The effect of the Schema's text on a blocking consumer, compared with the latest and the last applied version.
fn pending_impact(subject: Subject, consumer: &Declaration, fleet: Fleet<'_>) -> Option<Impact> {
    let (schema, content) = (Resource::Schema(subject), fleet.state.of(subject));
    let latest = content.latest().filter(|_| consumer.is_blocking())?;
    let referent = fleet.version_to_reference(subject);
    let pending = Version { text: fleet.model.current(schema)?.text()?, referent, ..latest.clone() };
    let applied = fleet.object(schema).and_then(|object| content.version(object.applied()?));
    let impact = |earlier: &Version| {
        let reader = Reader::of(consumer, subject, fleet.state);
        reader.unwrap_or_else(|| Reader::of_everything(earlier, subject, fleet.state)).impact(earlier, &pending)
    };
    [Some(latest), applied].into_iter().flatten().map(impact).max()
}

pub fn holds_change(subject: Subject, consumer: &Declaration, fleet: Fleet<'_>) -> bool {
    pending_impact(subject, consumer, fleet) == Some(Impact::Breaks)
}

fn may_hold_change(subject: Subject, consumer: &Declaration, fleet: Fleet<'_>) -> bool {
    match fleet.state.of(subject).latest() {
        Some(_) => pending_impact(subject, consumer, fleet) > Some(Impact::Harmless),
        None => may_hold_first_version(subject, consumer, fleet),
    }
}

/// After a deletion, the earlier versions may be unknown, so anything that the consumer would not receive can count.
fn may_hold_first_version(subject: Subject, consumer: &Declaration, fleet: Fleet<'_>) -> bool {
    let Some(text) = fleet.model.current(Resource::Schema(subject)).and_then(Declaration::text) else { return false };
    let first = Version { number: 0, text, referent: None, entries: Entries::new() };
    let is_harmed = |reader: Reader<'_>| !reader.can_read(&first) || reader.misses_a_field(&first);
    consumer.is_blocking() && Reader::of(consumer, subject, fleet.state).is_none_or(is_harmed)
}

pub fn holds_deletion(subject: Subject, fleet: Fleet<'_>) -> bool {
    let schema = fleet.model.last(Resource::Schema(subject));
    (schema.is_deleted_with("SoftDelete") || schema.is_deleted_with("HardDelete"))
        && current(subject, fleet).any(Declaration::is_blocking)
}

/// `BreaksConsumers` needs a valid blocking consumer that the text breaks, and `WaitingForConsumers` another one.
pub fn explain_hold(subject: Subject, schema: &Snapshot, fleet: Fleet<'_>) -> Result<(), String> {
    let needs_valid = schema.reason() == "BreaksConsumers";
    let explains = |consumer: &Declaration| {
        Reader::of(consumer, subject, fleet.state).is_some() == needs_valid && may_hold_change(subject, consumer, fleet)
    };
    require!(current(subject, fleet).any(explains), "no blocking consumer explains this reason");
    reported_count(subject, schema, fleet)
}

pub fn reported_count(subject: Subject, schema: &Snapshot, fleet: Fleet<'_>) -> Result<(), String> {
    let reported = schema.object["status"]["consumers"]["count"].as_u64().unwrap_or_default();
    let count = current(subject, fleet).filter(|consumer| consumer.is_blocking() || !consumer.lacks_registry()).count();
    require!(reported == count as u64, "it counts {reported} consumers, not {count}");
    Ok(())
}

/// Fails with the reason if a consumer's status does not agree with the registry yet.
pub fn agrees(subject: Subject, declared: &Declaration, status: &Snapshot, fleet: Fleet<'_>) -> Result<(), String> {
    let is_held = is_held(subject, fleet);
    match status.object["status"]["waitingChange"].is_object() {
        true => require!(is_held && may_hold_change(subject, declared, fleet), "it holds no change"),
        false => require!(!is_held || !holds_change(subject, declared, fleet), "it does not show the held change"),
    }
    let content = fleet.state.of(subject);
    let (Some(reader), Some(latest)) = (Reader::of(declared, subject, fleet.state), content.latest()) else {
        let faults = declared.faults(content);
        require!(faults.contains(&status.reason()) && !status.is("Ready"), "it should be one of {faults:?}");
        return Ok(());
    };
    require!(status.latest() == Some(latest.number), "the latest version is {latest:?}");
    let by_level = if content.level().ends_with("_TRANSITIVE") { 0 } else { latest.number };
    let oldest = declared.spec["oldestVersion"].as_i64().unwrap_or(by_level);
    let unreadable = content.live.iter().find(|it| it.number >= oldest && !reader.can_read(it));
    let expected = if unreadable.is_some() { ("False", "Unreadable") } else { ("True", "Readable") };
    require!((status.state("Ready"), status.reason()) == expected, "its first unreadable version is {unreadable:?}");
    let has_advice = status.advice("FieldNotWritten").is_some();
    require!(has_advice == reader.misses_a_field(latest), "FieldNotWritten is {has_advice} for {latest:?}");
    Ok(())
}

pub fn is_held(subject: Subject, fleet: Fleet<'_>) -> bool {
    has_reason(subject, "BreaksConsumers", fleet) || has_reason(subject, "WaitingForConsumers", fleet)
}

fn has_reason(subject: Subject, reason: &str, fleet: Fleet<'_>) -> bool {
    fleet.object(Resource::Schema(subject)).is_some_and(|schema| schema.reason() == reason)
}

/// The changes and deletions that wait for a consumer in a converged fleet.
pub struct Held {
    changes: BTreeMap<Subject, Text>,
    deletions: BTreeSet<Subject>,
}

impl Held {
    pub fn of(fleet: Fleet<'_>) -> Held {
        let change = |subject| Some((subject, fleet.model.current(Resource::Schema(subject))?.text()?));
        let waits = |it: &Subject| fleet.is_terminating(Resource::Schema(*it)) && holds_deletion(*it, fleet);
        Held {
            changes: Subject::all().filter(|it| is_held(*it, fleet)).filter_map(change).collect(),
            deletions: Subject::all().filter(waits).collect(),
        }
    }

    /// Compares the start of a round with its end.
    pub fn count_outcomes(&self, fleet: Fleet<'_>, journal: &mut Journal) {
        let now = Held::of(fleet);
        for subject in Subject::all() {
            let (schema, latest) = (Resource::Schema(subject), fleet.state.of(subject).latest());
            let (change, was_deleting) = (self.changes.get(&subject), self.deletions.contains(&subject));
            let is_registered = change.is_some() && change == latest.map(|it| &it.text) && fleet.is_ready(schema);
            let is_unreadable = |it| fleet.object(it).is_some_and(|it| it.reason() == "Unreadable");
            let outcomes = [
                (Outcome::ChangeHeld, now.changes.get(&subject).is_some_and(|it| Some(it) != change)),
                (Outcome::HeldByUnevaluatedConsumer, has_reason(subject, "WaitingForConsumers", fleet)),
                (Outcome::ChangeReleased, is_registered && fleet.model.last(schema).may_replace().is_none()),
                (Outcome::DeletionHeld, now.deletions.contains(&subject) && !was_deleting),
                (Outcome::DeletionReleased, was_deleting && latest.is_none()),
                (Outcome::ConsumerUnreadable, subject.consumers().into_iter().any(is_unreadable)),
            ];
            outcomes.into_iter().filter(|it| it.1).for_each(|it| journal.count_outcome(it.0));
        }
    }
}
