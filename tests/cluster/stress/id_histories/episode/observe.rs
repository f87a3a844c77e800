//! Waits for the operator, feeds the oracle, and checks the operator's writes and statuses.

use std::collections::BTreeSet;
use std::sync::Arc;

use test_support::harness::{TIMEOUT, until};

use super::super::advice::{Advice, LOSS};
use super::super::contents::{Contents, Id};
use super::super::gateway::{Author, Change};
use super::super::journal::Invariant;
use super::{Episode, Outcome};
use crate::fixture::snapshot::Snapshot;

/// What has been passed to the oracle and the journal already.
#[derive(Default)]
pub struct Seen {
    snapshots: usize,
    /// The uid of a Schema, and its `status.lastApplied`.
    applied: BTreeSet<(String, String)>,
    backups: BTreeSet<String>,
    registry_state: String,
}

impl Episode<'_> {
    /// Waits until the operator reports a loss, or has done what it can for every Schema.
    pub(super) async fn settle(&mut self) {
        until("the operator to settle", TIMEOUT, async || {
            self.stage.world.assert_operator_runs().await;
            let registry = self.stage.settled("SchemaRegistry", "default", |it| it.is("Ready") || it.reason() == LOSS);
            let is_stopped = registry.map_err(|it| it.to_string())?.reason() == LOSS;
            for name in self.manifests.keys() {
                self.stage.record.newest("Schema", name).ok_or_else(|| format!("{name} is not recorded"))?;
                if !is_stopped {
                    self.stage.settled("Schema", name, is_at_rest).map_err(|it| it.to_string())?;
                }
            }
            Ok::<_, String>(())
        })
        .await;
        self.observe().await;
    }

    /// Writes come first, so that each is judged only by what was known before it.
    pub(super) async fn observe(&mut self) {
        let snapshots = self.stage.record.all().split_off(self.seen.snapshots);
        self.seen.snapshots += snapshots.len();
        for change in self.gateway.take_changes().await {
            self.journal.note(format_args!("  {:?}: {}", change.author, change.description));
            if change.after != change.before {
                self.journal.note(format_args!("    registry: {}", change.after));
            }
            self.check_write(&change);
            self.oracle.observe_change(&change);
        }
        for snapshot in snapshots {
            match snapshot.kind {
                "Schema" => self.observe_schema(&snapshot),
                _ => self.observe_registry(&snapshot),
            }
        }
        for name in self.manifests.keys() {
            if let Some(current) = self.stage.record.newest("Schema", name).as_deref().and_then(applied_id) {
                self.oracle.supersede(name, current);
            }
        }
    }

    /// Reads a backup that the product has reported. Returns none if it has been pruned since.
    pub(super) fn observe_backup(&mut self, url: &str) -> Option<Contents> {
        let backup = self.read_backup(url)?;
        if self.seen.backups.insert(url.to_owned()) {
            self.journal.note(format_args!("  backup {url}: {backup}"));
            self.oracle.observe_backup(&backup);
        }
        Some(backup)
    }

    pub(super) async fn await_backup(&mut self) -> Outcome {
        if !self.has_backup {
            return Outcome::Skipped;
        }
        // A new spec causes a backup at once.
        self.apply_registry().await;
        let is_over = |registry: &Snapshot| {
            let backup = self.read_backup(registry.text("/status/backup/object"));
            let is_complete = backup.is_some_and(|backup| self.oracle.contents.without(&backup).is_empty());
            is_complete || registry.reason() == LOSS || registry.state("BackedUp") == "False"
        };
        self.stage.until("SchemaRegistry", "default", "backed up", TIMEOUT, is_over).await;
        Outcome::Done
    }

    /// After a removal that gives no reason to stop, a new Schema must register.
    pub(super) async fn check_that_writes_continue(&mut self) -> Outcome {
        if !self.oracle.may_be_stopped {
            let name = self.add_schema(false, None).await;
            self.settle().await;
            let schema = self.stage.record.newest("Schema", &name).expect("it exists");
            self.journal.check(Invariant::CleanUpStopsNothing, schema.is("Ready"), || schema.to_string());
        }
        Outcome::Done
    }

    pub(super) fn registry_resource(&self) -> Arc<Snapshot> {
        self.stage.record.newest("SchemaRegistry", "default").expect("it exists")
    }

    fn read_backup(&self, url: &str) -> Option<Contents> {
        let name = url.strip_prefix(&self.prefix())?;
        Contents::of_backup(&self.store.path(&format!("{}{name}", self.stage.namespace)))
    }

    fn check_write(&mut self, change: &Change) {
        if change.author != Author::Operator {
            return;
        }
        let known = self.oracle.known_to_operator();
        for issued in change.after.without(&change.before) {
            let earlier = known.iter().find(|it| it.id == issued.id && **it != issued);
            self.journal.check(Invariant::KnownIdIsNotReissued, earlier.is_none(), || {
                format!("the operator registered {issued:?}, although {earlier:?} was known")
            });
        }
    }

    fn observe_schema(&mut self, schema: &Snapshot) {
        if schema.gone {
            return self.oracle.delete_status(schema.name());
        }
        let Some(id) = applied_id(schema) else { return };
        if self.seen.applied.insert((schema.uid().to_owned(), schema.object["status"]["lastApplied"].to_string())) {
            self.journal.note(format_args!("  status of {}: id {id}", schema.name()));
            self.oracle.observe_status(schema.name(), id);
        }
    }

    fn observe_registry(&mut self, registry: &Snapshot) {
        self.observe_backup(registry.text("/status/backup/object"));
        let advice = Advice::of(registry).map(|it| it.0).unwrap_or_default();
        let state = format!("{} {advice}", registry.reason());
        if state != self.seen.registry_state {
            self.journal.note(format_args!("  registry resource: {state}"));
            self.seen.registry_state = state;
        }
        if registry.reason() == LOSS {
            self.journal.check(Invariant::CleanUpStopsNothing, self.oracle.may_be_stopped, || advice);
        }
    }
}

fn applied_id(schema: &Snapshot) -> Option<Id> {
    schema.object["status"]["lastApplied"]["id"].as_i64()
}

/// Whether a Schema of a Ready registry resource is done, or waits for a person.
fn is_at_rest(schema: &Snapshot) -> bool {
    match schema.reason() {
        LOSS => false,
        "DependencyNotReady" | "RegistryReadOnly" => true,
        _ => schema.is("Ready") || schema.is("Stalled"),
    }
}
