//! The steps in the registry and its storage that bypass the product.

use std::collections::BTreeSet;

use reqwest::Method;

use super::super::contents::{Binding, Id};
use super::super::storage::Operation;
use super::super::texts::Spelling;
use super::{Episode, Outcome};

/// A rollback returns to one of this many newest snapshots.
const ROLLBACK_DEPTH: usize = 3;

impl Episode<'_> {
    pub(super) async fn register_foreign(&mut self) -> Outcome {
        self.take_snapshot().await;
        let (subject, text) = (format!("foreign{}", self.rng.u8(..3)), self.next_serial());
        self.register(&subject, Spelling::Avro, text).await
    }

    pub(super) async fn register_as_producer(&mut self) -> Outcome {
        let Some(name) = self.choose_without_reference() else { return Outcome::Skipped };
        self.register(&name, self.manifests[&name].spelling, self.manifests[&name].text).await
    }

    pub(super) async fn soft_delete(&mut self) -> Outcome {
        let Some(subject) = self.choose_subject() else { return Outcome::Skipped };
        self.delete_subjects(&[subject], false).await;
        Outcome::Done
    }

    pub(super) async fn purge_any(&mut self) -> Outcome {
        let Some(subject) = self.choose_subject() else { return Outcome::Skipped };
        self.delete_subjects(&[subject], true).await;
        self.check_that_writes_continue().await
    }

    pub(super) async fn purge_newest(&mut self) -> Outcome {
        self.delete_subjects(&self.newest_subjects(), true).await;
        self.check_that_writes_continue().await
    }

    pub(super) async fn purge_soft_deleted(&mut self) -> Outcome {
        let Some(subject) = self.choose_subject() else { return Outcome::Skipped };
        let subjects = [subject];
        self.delete_subjects(&subjects, false).await;
        self.back_up(&[]).await;
        self.delete_subjects(&subjects, true).await;
        self.check_that_writes_continue().await
    }

    pub(super) async fn purge_and_record(&mut self) -> Outcome {
        let Some(subject) = self.choose_subject() else { return Outcome::Skipped };
        let ids: Vec<Id> = self.delete_subjects(&[subject], true).await.iter().map(|it| it.id).collect();
        self.back_up(&ids).await;
        self.check_that_writes_continue().await
    }

    pub(super) async fn purge_and_compact(&mut self) -> Outcome {
        self.delete_subjects(&self.newest_subjects(), true).await;
        self.settle().await;
        self.change_storage(Operation::Compact).await
    }

    pub(super) async fn roll_back(&mut self) -> Outcome {
        let newest = self.snapshots.iter().rev().take(ROLLBACK_DEPTH);
        let Some(name) = self.rng.choice(newest).cloned() else { return Outcome::Skipped };
        self.change_storage(Operation::RollBack(name)).await
    }

    pub(super) async fn lose_oldest(&mut self) -> Outcome {
        let all = self.oracle.contents.bindings();
        if all.len() < 2 {
            return Outcome::Skipped;
        }
        let oldest: Vec<_> = all.iter().take(self.rng.usize(1..all.len())).collect();
        let refers_to_oldest = |it: &Binding| oldest.iter().any(|old| it.meaning.referenced == Some(old.meaning.text));
        let lost = all.iter().filter(|it| oldest.contains(it) || refers_to_oldest(it));
        self.change_storage(Operation::Lose(lost.map(|it| it.id).collect())).await;
        self.check_that_writes_continue().await
    }

    pub(super) async fn change_storage(&mut self, operation: Operation) -> Outcome {
        self.observe().await;
        self.gateway.during_outage(operation.arguments().join(" "), self.storage.apply(operation)).await;
        self.observe().await;
        Outcome::Done
    }

    pub(super) async fn take_snapshot(&mut self) {
        let name = format!("before-text{}", self.serial + 1);
        self.snapshots.push(name.clone());
        self.storage.apply(Operation::Snapshot(name)).await;
    }

    /// The registry may reject it, for example in IMPORT mode.
    async fn register(&mut self, subject: &str, spelling: Spelling, number: u32) -> Outcome {
        let text = spelling.text(subject, number, None);
        let register = async { drop(self.stage.registry.register(subject, spelling.schema_type(), &text).await) };
        self.gateway.atomically(format!("register text{number} in {subject}"), register).await;
        Outcome::Done
    }

    /// Returns the ids that went. The registry keeps a subject that is referenced.
    async fn delete_subjects(&mut self, subjects: &[String], permanently: bool) -> BTreeSet<Binding> {
        self.observe().await;
        let before = self.oracle.contents.clone();
        let delete = async {
            for subject in subjects {
                self.stage.registry.send(Method::DELETE, &format!("/subjects/{subject}"), None).await;
                if permanently {
                    self.stage
                        .registry
                        .send(Method::DELETE, &format!("/subjects/{subject}?permanent=true"), None)
                        .await;
                }
            }
        };
        let verb = if permanently { "purge" } else { "soft-delete" };
        self.gateway.during_outage(format!("{verb} {subjects:?}"), delete).await;
        self.observe().await;
        let removed = before.without(&self.oracle.contents);
        self.oracle.observe_purge(removed.clone());
        removed
    }

    fn choose_subject(&mut self) -> Option<String> {
        self.rng.choice(&self.oracle.contents.versions).map(|it| it.subject.clone())
    }

    fn newest_subjects(&self) -> Vec<String> {
        self.oracle.contents.versions.iter().rev().take(2).map(|it| it.subject.clone()).collect()
    }
}
