//! Passes each write and status to the invariants, and waits for the fleet to converge.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use serde_json::json;
use test_support::harness::TIMEOUT;

use super::Runner;
use crate::stress::histories::gateway::Write;
use crate::stress::histories::invariants::{Invariant, versions};
use crate::stress::histories::subjects::{Resource, Scope, Subject};

const POLL: Duration = Duration::from_millis(50);

impl Runner<'_> {
    /// Checks the writes and statuses since the last call. Returns whether there was a write.
    pub(super) async fn check_writes(&mut self) -> bool {
        let published = self.stage.record.all();
        let (writes, state) = self.gateway.take_writes().await;
        let has_writes = !writes.is_empty();
        for write in writes {
            self.journal.note(format_args!(
                "      {}: {write}",
                if write.is_by_operator { "operator" } else { "other client" }
            ));
            assert!(write.scope.is_some(), "no resource declares anything for {write}");
            if let Some(Scope::Subject(subject)) = write.scope {
                self.check_versions(&write, subject);
            }
            self.settings.check(&write, self.round.is_storm, &self.model, &mut self.journal);
            self.state = write.after.clone();
            self.note_lagging();
            self.round.writes.extend(write.is_by_operator.then_some(write));
        }
        self.state = state;
        self.statuses.check_published(&published, &mut self.journal);
        has_writes
    }

    fn check_versions(&mut self, write: &Write, subject: Subject) {
        let (raced, latest) = (self.round.raced.entry(subject).or_default(), write.after.of(subject).latest());
        if write.is_by_operator {
            let suspended_level = self.settings.suspended_level(Scope::Subject(subject));
            let foreign = self.statuses.foreign_versions(subject);
            let circumstances = versions::Circumstances { suspended_level, foreign, raced: foreign.min(*raced) };
            versions::check(write, subject, &circumstances, &self.model, &mut self.journal);
        } else if self.round.is_storm && write.is_registration() && write.is_accepted() {
            *raced += 1;
        }
        self.statuses.note(write, subject);
        if let Some(latest) = latest {
            self.model.note_latest(subject, latest.text);
        }
    }

    pub(super) fn note_lagging(&mut self) {
        self.round.lagging.extend(Scope::all().filter(|it| self.settings.lags(*it, &self.state)));
    }

    /// Waits until every status agrees with the registry.
    pub(super) async fn converge(&mut self) {
        let (start, mut retried) = (Instant::now(), BTreeSet::new());
        let pending = loop {
            self.stage.world.assert_operator_runs().await;
            let agrees = |it| self.statuses.agrees(it, self.fleet(), &self.settings);
            let pending: Vec<_> = Resource::all().filter_map(|it| Some((it, agrees(it).err()?))).collect();
            let has_writes = self.check_writes().await;
            if pending.is_empty() && !has_writes || start.elapsed() > TIMEOUT {
                break pending;
            }
            for (resource, _) in pending {
                // The operator restores a contested level three times an hour, and then waits for a requested
                // reconcile.
                let is_contested = matches!(resource, Resource::Config(_))
                    && self.fleet().status(resource).is_ok_and(|it| it.reason() == "NotHeld");
                if is_contested && retried.insert(resource) {
                    self.request_reconcile(resource).await;
                }
            }
            tokio::time::sleep(POLL).await;
        };
        let describe = |(resource, why): &(Resource, String)| {
            let status = self.fleet().object(*resource).map(|it| format!("{}: {}", it.reason(), it.message()));
            format!("{resource}: {why} ({})", status.unwrap_or_default())
        };
        let pending: Vec<_> = pending.iter().map(describe).collect();
        self.journal.check(Invariant::StatusBecomesTrue, pending.is_empty(), || pending.join("\n"));
    }

    async fn request_reconcile(&mut self, resource: Resource) {
        self.journal.note(format_args!("    request a reconcile of {resource}"));
        let annotations = json!({"schemaregistrar.dev/reconcile-requested-at": self.steps.to_string()});
        self.stage.patch(resource.kind(), &resource.name(), json!({"metadata": {"annotations": annotations}})).await;
    }
}
