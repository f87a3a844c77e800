//! What a connection remembers about its registry's ids: the backups, the last findings, and any suspension.
//!
//! The ledger is in memory. A loss is also recorded in the registry resource's status, from which the ledger reads it
//! back after a restart.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock};

use tokio::sync::watch;
use tokio::time::Instant;

use super::findings::Findings;
use super::suspension::Suspension;
use crate::api::SchemaRegistry;
use crate::api::recorded::RecordedLoss;
use crate::ids::known::Annotations;
use crate::ids::loss::Loss;
use crate::ids::meaning::DigestCache;
use crate::ids::timeline::{IdHistory, Record, Timeline};
use crate::sync::lock;

/// What a connection's backups say about its ids.
#[derive(Clone, Debug)]
pub enum Backups {
    NotConfigured,
    /// The first attempt to read them has not ended.
    Unread,
    Unreadable(String),
    Read(Arc<Timeline>),
}

pub struct Ledger {
    pub backups: watch::Sender<Backups>,
    /// When writes stop waiting for the first reading of the backups.
    pub backup_deadline: OnceLock<Instant>,
    /// The hashes of schema texts, so that each text is parsed once.
    pub digests: Arc<DigestCache>,
    /// Allows one comparison of all known ids at a time.
    pub comparison_turn: tokio::sync::Mutex<()>,
    state: Mutex<LedgerState>,
}

#[derive(Clone, Default)]
pub struct LedgerState {
    pub suspension: Option<Suspension>,
    /// None until the ids have been checked.
    pub findings: Option<Arc<Findings>>,
    /// Whether the findings are known to be outdated.
    pub wants_comparison: bool,
    /// Whether there is something that the next backup has to record.
    pub wants_backup: bool,
    /// For each context with missing ids, an id that exists. Reading it shows up to which id the registry has issued.
    pub witnesses: HashMap<String, i64>,
    /// The subjects that a deletion policy has deleted permanently, until a backup has recorded that.
    pub purged_subjects: HashMap<String, Instant>,
    /// The value of the accept-identity annotation, if this process has seen it being set.
    pub newly_accepted: Option<String>,
    /// Why the newest own backup cannot be read. Its ids are unknown, so writes wait until a newer backup exists.
    pub unread_backup: Option<String>,
    /// The annotations that were last seen on the registry resource.
    annotations: Option<Annotations>,
    /// The record of a loss that was last seen in status.
    recorded_loss: Option<RecordedLoss>,
}

impl Ledger {
    pub fn new(backups: Backups) -> Ledger {
        Ledger {
            backups: watch::Sender::new(backups),
            backup_deadline: OnceLock::new(),
            digests: Arc::default(),
            comparison_turn: Default::default(),
            state: Mutex::default(),
        }
    }

    pub fn state(&self) -> MutexGuard<'_, LedgerState> {
        lock(&self.state)
    }

    /// Whether the last attempt to read the backups failed in a way that makes writes wait.
    pub fn has_unreadable_backups(&self) -> bool {
        let is_newest_unread = self.state().unread_backup.is_some();
        is_newest_unread || matches!(*self.backups.borrow(), Backups::Unreadable(_))
    }

    /// Whether the backups may still expect a purged subject to exist.
    pub fn may_expect(&self, subject: &str) -> bool {
        let is_announced = self.state().purged_subjects.contains_key(subject);
        let is_held = |record: &Record| record.fate == IdHistory::Held && *record.held.subject == *subject;
        match &*self.backups.borrow() {
            Backups::NotConfigured | Backups::Unreadable(_) => false,
            Backups::Unread => true,
            Backups::Read(timeline) => is_announced || timeline.records().any(is_held),
        }
    }

    pub fn suspension(&self) -> Option<Suspension> {
        self.state().suspension.clone()
    }

    pub fn findings(&self) -> Option<Arc<Findings>> {
        self.state().findings.clone()
    }

    /// Continues the ledger of the connection that an edit of the spec has replaced. Its URL may have changed.
    pub fn inherit(&self, earlier: &Ledger) {
        *self.state() =
            LedgerState { findings: None, witnesses: HashMap::new(), unread_backup: None, ..earlier.state().clone() };
    }
}

impl LedgerState {
    /// Updates the state from the registry resource: the loss in its status, and its annotations.
    pub fn follow(&mut self, registry: &SchemaRegistry) {
        let annotations = Annotations::of(registry);
        self.load_recorded_loss(registry, &annotations);

        let previous = self.annotations.replace(annotations.clone());
        if previous.as_ref().is_some_and(|previous| *previous != annotations) {
            self.wants_comparison = true;
            self.wants_backup = true;
        }

        // A new value of the accept-identity annotation accepts a loss, even if it was set while the operator was down.
        let has_just_changed = previous.is_some_and(|previous| previous.epoch != annotations.epoch);
        let loss = self.suspension.as_ref().and_then(Suspension::loss);
        let has_changed_since_loss = loss.is_some_and(|loss| loss.epoch != annotations.epoch);
        if annotations.epoch.is_some() && (has_just_changed || has_changed_since_loss) {
            self.newly_accepted = annotations.epoch;
            self.findings = None;
            if self.suspension != Some(Suspension::Loading) {
                self.suspension = None;
            }
        }
    }

    /// Suspends the connection when a loss first appears in the status. It does so only once, because the cached status
    /// still has the record for a moment after the loss has ended.
    fn load_recorded_loss(&mut self, registry: &SchemaRegistry, annotations: &Annotations) {
        let record = Loss::recorded_in(registry);
        if record == self.recorded_loss {
            return;
        }
        let had_record = self.recorded_loss.is_some();
        self.recorded_loss.clone_from(&record);

        let Some(record) = record else { return };
        if had_record || matches!(self.suspension, Some(Suspension::Lost(_))) {
            return;
        }
        let loss = match Loss::of_record(&record) {
            Some(loss) => loss,
            // An empty or damaged record is still a loss, but its ids are unknown.
            None => Loss { epoch: annotations.epoch.clone(), ..Loss::default() },
        };
        self.suspension = Some(Suspension::Lost(loss));
        self.findings = None;
    }

    /// Whether the accept-identity annotation still has this value.
    pub fn has_epoch(&self, epoch: &Option<String>) -> bool {
        self.annotations.as_ref().is_none_or(|annotations| annotations.epoch == *epoch)
    }

    /// Ends the suspension unless the status records a loss. That is how a standby learns that a loss has ended.
    pub fn forget_unrecorded_loss(&mut self) {
        if self.recorded_loss.is_none() {
            self.suspension = None;
        }
    }
}

#[cfg(test)]
mod tests {
    use rstest::rstest;
    use serde_json::json;

    use super::*;

    /// `condition` is a type, a reason and a message.
    fn registry(condition: Option<[&str; 3]>, epoch: Option<&str>) -> SchemaRegistry {
        let conditions = condition.map(|[kind, reason, message]| {
            let time = "2026-01-01T00:00:00Z";
            json!({"type": kind, "status": "True", "reason": reason, "message": message, "lastTransitionTime": time})
        });
        let annotations = epoch.map(|epoch| json!({"schemaregistrar.dev/accept-identity": epoch}));
        serde_json::from_value(json!({
            "metadata": {"name": "main", "annotations": annotations},
            "spec": {"urls": ["http://sr"]},
            "status": {"conditions": Vec::from_iter(conditions)},
        }))
        .unwrap()
    }

    const RECORD: Option<[&str; 3]> = Some(["LossRecorded", "Any", r#"{"awaitedIds":"3","epoch":"1"}"#]);

    #[rstest]
    #[case::no_loss(None, None, false)]
    #[case::recorded(RECORD, Some("1"), true)]
    #[case::accepted_while_the_operator_was_down(RECORD, Some("2"), false)]
    #[case::removing_the_annotation_accepts_nothing(RECORD, None, true)]
    #[case::damaged_record(Some(["LossRecorded", "Any", "{"]), Some("1"), true)]
    #[case::reported_by_an_earlier_release(Some(["Ready", "RegistryIdentityChanged", ""]), Some("1"), true)]
    fn a_loss_in_status_suspends_a_new_connection(
        #[case] condition: Option<[&str; 3]>,
        #[case] epoch: Option<&str>,
        #[case] is_suspended: bool,
    ) {
        let mut state = LedgerState::default();
        state.follow(&registry(condition, epoch));
        assert_eq!(state.suspension.is_some(), is_suspended);
    }

    #[test]
    fn a_stale_status_does_not_bring_back_a_loss_that_has_ended() {
        let mut state = LedgerState::default();
        let stale = registry(RECORD, Some("1"));
        state.follow(&stale);
        state.suspension = None;
        state.follow(&stale);
        assert_eq!(state.suspension, None);
    }
}
