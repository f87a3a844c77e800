//! Runs behaviour tests in a child process and counts their results.

use std::process::Stdio;

use test_support::harness::{ApiServer, Scratch};
use tokio::io::{AsyncBufReadExt, BufReader};
use tokio::process::Command;
use tokio::signal::unix::{SignalKind, signal};

use super::say;
use crate::fixture::backend::{REGISTRY_VARIABLE, SKIPPED};
use crate::fixture::control_planes::LENT_VARIABLE;

#[derive(Debug, Default)]
pub struct Results {
    pub passed: usize,
    pub failed: usize,
    pub skipped: usize,
    pub is_interrupted: bool,
}

fn this_program() -> Command {
    Command::new(std::env::current_exe().expect("the test binary has a path"))
}

pub async fn behaviour_tests() -> Vec<String> {
    let output = this_program().args(["--list", "behaviour::"]).output().await.expect("it starts");
    let listing = String::from_utf8_lossy(&output.stdout);
    let names = listing.lines().filter_map(|line| line.strip_suffix(": test"));
    names.filter(|name| name.starts_with("behaviour::")).map(str::to_owned).collect()
}

/// The tests that can run together, then each of those that change the whole registry.
pub fn batches(tests: Vec<String>) -> Vec<Vec<String>> {
    let (alone, together): (Vec<_>, Vec<_>) = tests.into_iter().partition(|name| name.contains("::whole_registry::"));
    [together].into_iter().chain(alone.into_iter().map(|name| vec![name])).filter(|it| !it.is_empty()).collect()
}

impl Results {
    /// Runs these tests, and prints each result as it arrives. Without a control plane, they start their own.
    pub async fn add(&mut self, tests: &[String], url: &str, control_plane: Option<&ApiServer>) {
        let log = Scratch::new("qualify").join("stderr.log");
        let stderr = std::fs::File::create(&log).expect("the scratch directory is writable");
        let mut command = this_program();
        command.args(["--exact", "--color=never"]).args(tests).env(REGISTRY_VARIABLE, url);
        command.envs(control_plane.map(|server| (LENT_VARIABLE, server.handle())));
        command.env_remove("RUST_TEST_NOCAPTURE").stdout(Stdio::piped()).stderr(stderr).kill_on_drop(true);
        let mut child = command.spawn().expect("it starts");
        let mut lines = BufReader::new(child.stdout.take().expect("it is piped")).lines();
        let (mut unfinished, mut details) = (tests.len(), String::new());
        let notes = || std::fs::read_to_string(&log).unwrap_or_default();
        let mut terminated = signal(SignalKind::terminate()).expect("a signal handler");
        let read = async {
            while let Ok(Some(line)) = lines.next_line().await {
                match line.strip_prefix("test ").and_then(|rest| rest.split_once(" ... ")) {
                    Some((name, result)) => {
                        unfinished -= 1;
                        self.count(name, result, &notes());
                    }
                    None => details += &format!("{line}\n"),
                }
            }
        };
        self.is_interrupted = tokio::select! {
            () = read => false,
            _ = tokio::signal::ctrl_c() => true,
            _ = terminated.recv() => true,
        };
        if self.is_interrupted {
            say("interrupted; cleaning up");
            let _ = child.kill().await;
        } else if !child.wait().await.is_ok_and(|status| status.success()) {
            say(&notes().lines().filter(|line| !line.contains(SKIPPED)).fold(details, |all, line| all + line + "\n"));
        }
        self.failed += unfinished;
    }

    fn count(&mut self, name: &str, result: &str, notes: &str) {
        let mark = format!("{SKIPPED}{name}: ");
        let (count, result) = match notes.lines().find_map(|line| line.split_once(&mark)) {
            _ if result != "ok" => (&mut self.failed, "FAILED".to_owned()),
            Some((_, reason)) => (&mut self.skipped, format!("skipped: {reason}")),
            None => (&mut self.passed, "passed".to_owned()),
        };
        *count += 1;
        say(&format!("{} ... {result}", name.trim_start_matches("behaviour::")));
    }

    pub fn assert_success(&self) {
        assert!(self.failed == 0 && self.passed > 0 && !self.is_interrupted, "{self:?}");
    }
}
