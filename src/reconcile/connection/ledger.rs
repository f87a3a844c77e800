//! What a connection remembers about its registry's ids.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock};

use tokio::sync::watch;
use tokio::time::Instant;

use super::findings::Findings;
use super::suspension::Suspension;
use crate::api::{Reason, SchemaRegistry};
use crate::ids::known::Annotations;
use crate::ids::loss::Loss;
use crate::ids::meaning::DigestCache;
use crate::ids::timeline::Timeline;
use crate::reconcile::has_reason;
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
    /// For each context with missing ids, an id that exists. Reading it shows how far the counter has come.
    pub witnesses: HashMap<String, i64>,
    /// The subjects that a deletion policy has deleted permanently, until a backup has recorded that.
    pub purged_subjects: HashMap<String, Instant>,
    /// The value of the accept-identity annotation, if this process has seen it being set.
    pub newly_accepted: Option<String>,
    /// Why the newest own backup cannot be read. Its ids are unknown, so writes wait until a newer backup exists.
    pub unread_backup: Option<String>,
    annotations: Option<Annotations>,
    /// The record of a loss that was last seen in status.
    record: Option<String>,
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
    /// Takes in the recorded loss and the annotations of the registry resource.
    pub fn follow(&mut self, registry: &SchemaRegistry) {
        let annotations = Annotations::of(registry);
        self.adopt_record(registry, &annotations);
        let before = self.annotations.replace(annotations.clone());
        let is_changed = before.as_ref().is_some_and(|before| *before != annotations);
        self.wants_comparison |= is_changed;
        self.wants_backup |= is_changed;

        let is_new_value = before.is_some_and(|before| before.epoch != annotations.epoch);
        let loss = self.suspension.as_ref().and_then(Suspension::loss);
        let is_after_the_loss = loss.is_some_and(|loss| loss.epoch != annotations.epoch);
        if annotations.epoch.is_some() && (is_new_value || is_after_the_loss) {
            self.newly_accepted = annotations.epoch;
            self.suspension.take_if(|suspension| *suspension != Suspension::Loading);
            self.findings = None;
        }
    }

    /// A record is adopted once, because the cached status still has it for a moment after the loss has ended.
    fn adopt_record(&mut self, registry: &SchemaRegistry, annotations: &Annotations) {
        let conditions = registry.status.as_ref().map_or(&[][..], |status| &status.conditions);
        // Release 0.3.0 reported a loss without a record.
        let unrecorded = has_reason(conditions, Reason::RegistryIdentityChanged).then_some("");
        let record = Loss::recorded_in(registry).or(unrecorded);
        if record == self.record.as_deref() {
            return;
        }
        let is_first_sight = self.record.is_none();
        self.record = record.map(str::to_owned);
        let has_loss = matches!(self.suspension, Some(Suspension::Lost(_)));
        if let Some(record) = record.filter(|_| is_first_sight && !has_loss) {
            let without_ids = |_| Loss { epoch: annotations.epoch.clone(), ..Loss::default() };
            self.suspension = Some(Suspension::Lost(serde_json::from_str(record).unwrap_or_else(without_ids)));
            self.findings = None;
        }
    }

    /// Whether the accept-identity annotation still has this value.
    pub fn has_epoch(&self, epoch: &Option<String>) -> bool {
        self.annotations.as_ref().is_none_or(|annotations| annotations.epoch == *epoch)
    }

    /// For a standby, which learns from the status that a loss has ended.
    pub fn forget_unrecorded_loss(&mut self) {
        if self.record.is_none() {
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
        let (mut state, stale) = (LedgerState::default(), registry(RECORD, Some("1")));
        state.follow(&stale);
        state.suspension = None;
        state.follow(&stale);
        assert_eq!(state.suspension, None);
    }
}
