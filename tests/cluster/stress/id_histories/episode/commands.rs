//! Runs `backup`, `verify` and `restore`, and checks their exit codes.

use std::collections::BTreeSet;
use std::process::Stdio;

use test_support::harness::s3::BUCKET;

use super::super::advice;
use super::super::contents::{Binding, Id};
use super::super::gateway::USER_HEADER;
use super::super::journal::Invariant;
use super::super::oracle::Source;
use super::{Episode, Outcome};

/// An interrupted restore completes fewer writes than this.
const WRITES_BEFORE_INTERRUPTION: usize = 5;

#[derive(PartialEq)]
pub enum Interruption {
    Kill,
    FailingWrites,
}

pub struct Ran {
    pub succeeded: bool,
    pub output: String,
}

impl Episode<'_> {
    pub(super) fn prefix(&self) -> String {
        format!("s3://{BUCKET}/{}", self.stage.namespace)
    }

    pub(super) async fn back_up(&mut self, deleted: &[Id]) -> Outcome {
        let mut line = format!("backup --to {} {}", self.prefix(), self.store_and_registry());
        if !deleted.is_empty() {
            line += &format!(" --deleted-ids {}", deleted.iter().map(Id::to_string).collect::<Vec<_>>().join(","));
            self.oracle.give_up(deleted);
        }
        let ran = self.run(&line).await;
        if !ran.succeeded {
            return Outcome::Skipped;
        }
        let url = ran.output.split_whitespace().find(|word| word.starts_with(&self.prefix()));
        self.observe_backup(url.expect("backup names its object").trim_end_matches('.'));
        Outcome::Done
    }

    pub(super) async fn verify(&mut self) -> Outcome {
        if self.backups().is_empty() {
            return Outcome::Skipped;
        }
        self.run_and_check(&format!("verify {} {}", self.prefix(), self.store_and_registry())).await;
        Outcome::Done
    }

    pub(super) async fn restore_prefix(&mut self) -> Outcome {
        if self.backups().is_empty() {
            return Outcome::Skipped;
        }
        self.restore(&self.restore_of(&self.prefix())).await;
        Outcome::Done
    }

    pub(super) async fn restore_cluster(&mut self) -> Outcome {
        self.restore(&self.restore_of_cluster()).await;
        Outcome::Done
    }

    pub(super) async fn interrupt_restore(&mut self, interruption: Interruption) -> Outcome {
        let uses_prefix = !self.backups().is_empty() && self.rng.u8(..3) > 0;
        let line = if uses_prefix { self.restore_of(&self.prefix()) } else { self.restore_of_cluster() };
        self.gateway.interrupt_after(self.rng.usize(1..WRITES_BEFORE_INTERRUPTION));
        match interruption {
            Interruption::Kill => self.run_until_interrupted(&format!("{line} --apply")).await,
            Interruption::FailingWrites => drop(self.run_and_check(&format!("{line} --apply")).await),
        }
        if !self.gateway.end_interruption() {
            return Outcome::Skipped;
        }
        self.unfinished.insert(line);
        Outcome::Done
    }

    /// Applies a restore, and does what its output asks for.
    pub(super) async fn restore(&mut self, line: &str) {
        let ran = self.restore_with_offered_flags(line).await;
        if advice::asks_for_one_backup(&ran.output) {
            for backup in self.backups().iter().rev() {
                self.restore_with_offered_flags(&self.restore_of(backup)).await;
            }
        }
        for (id, name) in advice::changed_specs(&ran.output) {
            let Some(text) = self.oracle.text_of(&name, id) else { continue };
            self.set_text(&name, text).await;
            self.restore_with_offered_flags(line).await;
        }
    }

    async fn restore_with_offered_flags(&mut self, line: &str) -> Ran {
        let mut line = format!("{line} --apply");
        loop {
            let ran = self.run_and_check(&line).await;
            match advice::offered_flag(&line, &ran.output) {
                Some(flag) if !ran.succeeded => line = format!("{line} {flag}"),
                _ => return ran,
            }
        }
    }

    async fn run_and_check(&mut self, line: &str) -> Ran {
        self.observe().await;
        let known_before = self.known_to(line);
        let ran = self.run(line).await;
        if ran.succeeded {
            self.was_import_mode_announced |= advice::announces_import_mode(&ran.output);
            let known = &known_before & &self.known_to(line);
            let missing = &known - &self.oracle.contents.bindings();
            self.journal.check(Invariant::SuccessAccountsForEveryId, missing.is_empty(), || {
                format!("{line} exited 0 without {missing:?}")
            });
        }
        ran
    }

    /// The ids of a command's source. A single backup need not have those of the others.
    fn known_to(&self, line: &str) -> BTreeSet<Binding> {
        let has_argument = |argument: &str| line.split(' ').any(|it| it == argument);
        self.oracle.known(|source| match source {
            Source::Backup => has_argument(&self.prefix()),
            Source::Status(_) => has_argument("--cluster"),
        })
    }

    async fn run(&mut self, line: &str) -> Ran {
        self.journal.note(format_args!("  $ {line}"));
        let ran = self.workspace.pipe(&as_user(line), "").await;
        let output = ran.stdout + &ran.stderr;
        self.journal.note(format_args!("  exit {}\n{output}", ran.code));
        self.observe().await;
        Ran { succeeded: ran.code == 0, output }
    }

    async fn run_until_interrupted(&mut self, line: &str) {
        self.journal.note(format_args!("  $ {line}"));
        let mut command = tokio::process::Command::from(self.workspace.command(&as_user(line)));
        command.stdout(Stdio::null()).stderr(Stdio::null()).kill_on_drop(true);
        let mut child = command.spawn().expect("the command starts");
        tokio::select! {
            ended = child.wait() => drop(ended),
            () = self.gateway.until_interrupted() => child.kill().await.expect("it is our child"),
        }
    }

    /// The URLs of the backups under the prefix, oldest first.
    fn backups(&self) -> Vec<String> {
        self.store.objects(&self.stage.namespace).iter().map(|name| format!("{}/{name}", self.prefix())).collect()
    }

    fn restore_of(&self, backup: &str) -> String {
        format!("restore {backup} {}", self.store_and_registry())
    }

    fn restore_of_cluster(&self) -> String {
        format!("restore --cluster --connection {}/default --registry {}", self.stage.namespace, self.gateway.url())
    }

    fn store_and_registry(&self) -> String {
        format!("--endpoint {} --registry {}", self.store.endpoint(), self.gateway.url())
    }
}

/// A slow machine must not turn a request into a timeout.
fn as_user(line: &str) -> String {
    format!("{line} --header {USER_HEADER}=true --requests-per-second 60000 --timeout 120")
}
