//! The user who follows the messages of the registry resource.

use std::time::Instant;

use test_support::harness::{TIMEOUT, until};

use super::super::advice::Advice;
use super::super::contents::Id;
use super::super::journal::Invariant;
use super::{Episode, Outcome};

/// After this many polls, a message describes the registry as it is now. Acting on an older one fails no invariant.
const POLLS_TO_REACT: usize = 3;

const LEAVE_IMPORT_MODE: &str = "set the mode to READWRITE with PUT /mode";

impl Episode<'_> {
    pub(super) async fn recover(&mut self) -> Outcome {
        for line in std::mem::take(&mut self.unfinished) {
            self.restore(&line).await;
        }
        // The operator need not notice a loss before it has something to write.
        let probe = self.add_schema(false, None).await;
        self.follow_messages(&probe).await;
        // It need not have noticed every missing id either, and reads no backups without `spec.backup`.
        self.restore_prefix().await;
        self.restore_cluster().await;
        let left = self.oracle.restorable(self.oracle.known(|_| true));
        self.journal.check(Invariant::KnownIdIsRestorable, left.is_empty(), || format!("no restore has {left:?}"));
        let probe = self.add_schema(false, None).await;
        self.follow_messages(&probe).await;
        self.oracle.observe_recovery();
        Outcome::Done
    }

    pub(super) async fn accept_reported_loss(&mut self) -> Outcome {
        let Some(arguments) = self.advice().and_then(|it| it.acceptance()) else { return Outcome::Skipped };
        self.accept_loss(&arguments).await;
        Outcome::Done
    }

    /// Returns once nothing is reported, and the Schema `probe` has registered.
    async fn follow_messages(&mut self, probe: &str) {
        let start = Instant::now();
        let mut has_given_up_ids = false;
        loop {
            self.settle().await;
            let advice = self.advice();
            let schema = self.stage.record.newest("Schema", probe).expect("it exists");
            let is_well = advice.is_none() && schema.is("Ready");
            if is_well || start.elapsed() > TIMEOUT {
                let values = || format!("{advice:?}; {schema}");
                return self.journal.check(Invariant::MessagesLeadToReady, is_well, values);
            }
            match advice {
                Some(advice) => self.follow(&advice, &mut has_given_up_ids).await,
                None if self.may_leave_import_mode(schema.message()) => self.leave_import_mode().await,
                None => self.until_operator_reacts(None).await,
            }
        }
    }

    /// Takes the first way out that changes anything: restore, leave IMPORT mode, give ids up, or accept the loss.
    async fn follow(&mut self, advice: &Advice, has_given_up_ids: &mut bool) {
        let purged = advice.deletion().filter(|(_, ids)| ids.iter().all(|id| self.oracle.was_purged(*id)));
        if let Some((arguments, ids)) = purged.filter(|_| self.rng.bool()) {
            return self.give_up(advice, arguments, &ids).await;
        }

        let before = self.oracle.contents.clone();
        for line in advice.restores() {
            self.restore(line).await;
        }
        self.until_operator_reacts(Some(advice)).await;
        if self.advice().as_ref() != Some(advice) || self.oracle.contents != before {
            return;
        }

        let left = self.oracle.restorable(self.oracle.known_to_operator());
        self.journal.check(Invariant::KnownIdIsRestorable, left.is_empty(), || {
            format!("the advised restores do not bring back {left:?}")
        });
        if self.may_leave_import_mode(&advice.0) {
            self.leave_import_mode().await;
        } else if let Some((arguments, ids)) = advice.deletion() {
            *has_given_up_ids = true;
            self.give_up(advice, arguments, &ids).await;
        } else if let Some(arguments) = advice.acceptance().filter(|_| !*has_given_up_ids) {
            self.accept_loss(&arguments).await;
        }
    }

    /// A restore that keeps the mode without saying so is at fault, and the user must not cover for it.
    fn may_leave_import_mode(&self, message: &str) -> bool {
        message.contains(LEAVE_IMPORT_MODE) && self.was_import_mode_announced
    }

    /// Every interrupted restore has been run again by now.
    async fn leave_import_mode(&mut self) {
        self.journal.note(format_args!("  $ PUT /mode READWRITE"));
        self.stage.registry.put("/mode", serde_json::json!({"mode": "READWRITE"})).await;
        self.was_import_mode_announced = false;
        self.until_operator_reacts(None).await;
    }

    async fn give_up(&mut self, advice: &Advice, arguments: &str, ids: &[Id]) {
        self.oracle.give_up(ids);
        self.kubectl(arguments).await;
        self.until_operator_reacts(Some(advice)).await;
    }

    async fn accept_loss(&mut self, arguments: &str) {
        self.observe().await;
        self.oracle.accept_loss();
        self.kubectl(arguments).await;
        self.stage.until_registry_is("default", "True", "Connected").await;
    }

    async fn until_operator_reacts(&mut self, followed: Option<&Advice>) {
        let polls = self.gateway.polls();
        until("the operator to poll the registry", TIMEOUT, async || {
            let has_reacted = self.advice().as_ref() != followed || self.gateway.polls() >= polls + POLLS_TO_REACT;
            has_reacted.then_some(()).ok_or("it does not")
        })
        .await;
        self.observe().await;
    }

    fn advice(&self) -> Option<Advice> {
        Advice::of(&self.registry_resource())
    }

    async fn kubectl(&mut self, arguments: &str) {
        self.journal.note(format_args!("  $ kubectl {arguments}"));
        self.stage.world.server.kubectl(&arguments.split(' ').collect::<Vec<_>>(), "").await.ok();
    }
}
