//! Runs a command of the product against a registry, and measures it.

use std::time::{Duration, Instant};

use test_support::harness::Process;
use test_support::harness::workspace::Workspace;

/// The time of a command, and its peak memory in MiB.
pub async fn run(workspace: &Workspace, line: &str, url: &str) -> (Duration, u64) {
    let command = workspace.command(&format!("{line} --registry {url} --timeout 120"));
    let (started, mut peak) = (Instant::now(), 0);
    let mut process = Process::start("schema-registrar", command, &workspace.0.join("command.log"));
    loop {
        if let Some(status) = process.ended() {
            assert!(status.success(), "{line}: {}", process.log_tail());
            return (started.elapsed(), peak >> 10);
        }
        // A process that has just ended has no such line.
        let status = std::fs::read_to_string(format!("/proc/{}/status", process.pid())).unwrap_or_default();
        let kibibytes =
            status.lines().find_map(|line| line.strip_prefix("VmHWM:")?.trim_end_matches("kB").trim().parse().ok());
        peak = peak.max(kibibytes.unwrap_or_default());
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}
