//! `apply` of the same Schemas as plain files, against the loop that only registers them.

use std::fs;
use std::process::Stdio;
use std::time::{Duration, Instant};

use test_support::harness::workspace::Workspace;

use super::cost::median;
use super::{RUNS, SCHEMAS, Servers, WARM_UPS, delete_subjects, loops, run_name, subject, text};

const POLL: Duration = Duration::from_millis(5);

pub(crate) async fn measure(servers: &Servers) {
    let mut rounds = Vec::new();
    for round in 1..=WARM_UPS + RUNS {
        let (name, workspace) = (run_name("apply"), Workspace::new());
        for number in 0..SCHEMAS {
            workspace.write(&format!("schemas/{}.avsc", subject(&name, number)), text(&name, number));
        }
        workspace.commit();
        let line = format!("apply schemas --registry {} --requests-per-second 65535", servers.url);
        let (seconds, peak_mib) = run(&workspace, &line).await;
        let (again, _) = run(&workspace, &line).await;
        delete_subjects(servers, &name, SCHEMAS).await;
        let bare = loops::register(servers).await.seconds;
        let kind = if round <= WARM_UPS { "warm-up" } else { "run" };
        println!("{kind} {round}: apply {seconds:.2} s, again {again:.2} s, register {bare:.2} s");
        rounds.push([seconds, bare, seconds / bare, peak_mib, again]);
    }
    println!("\nmedian");
    let names = ["apply, seconds", "register, seconds", "time ratio", "peak memory, MiB", "apply again, seconds"];
    for (at, name) in names.into_iter().enumerate() {
        println!("{name:<26}{:>12.2}", median(rounds[WARM_UPS..].iter().map(|round| round[at]).collect()));
    }
}

/// The seconds and the peak memory of a command.
async fn run(workspace: &Workspace, line: &str) -> (f64, f64) {
    let (started, mut peak_kib) = (Instant::now(), 0.0);
    let mut child = workspace.command(line).stdout(Stdio::null()).spawn().expect("apply starts");
    loop {
        if let Some(status) = child.try_wait().expect("it is our child") {
            assert!(status.success(), "{line}: {status}");
            return (started.elapsed().as_secs_f64(), peak_kib / 1024.0);
        }
        let status = fs::read_to_string(format!("/proc/{}/status", child.id())).unwrap_or_default();
        let peak = status.lines().find_map(|line| line.strip_prefix("VmHWM:")?.split_whitespace().next()?.parse().ok());
        peak_kib = peak.unwrap_or(peak_kib);
        tokio::time::sleep(POLL).await;
    }
}
