//! Runs a command of the product against a registry, and measures it.

use std::time::Duration;

use test_support::harness::workspace::Workspace;

/// The time of a command, and its peak memory in MiB.
pub async fn run(workspace: &Workspace, line: &str, url: &str) -> (Duration, u64) {
    workspace.measure(&format!("{line} --registry {url} --timeout 120")).await
}
