//! Tests leak no processes.

use std::fs;
use std::process::Command;
use std::time::Duration;

use test_support::harness::{Process, Scratch, TIMEOUT, until};

/// Set in the copy of this binary that [`a_test_that_dies_leaves_nothing_running`] starts; the value is where to write the child's id.
const DIE: &str = "BED_START_A_CHILD_AND_DIE";

fn sleeper(scratch: &Scratch) -> Process {
    let mut command = Command::new("sleep");
    command.arg("1000");
    Process::start("sleep", command, &scratch.join("log"))
}

/// A zombie counts as not running.
fn is_running(pid: &str) -> bool {
    let stat = fs::read_to_string(format!("/proc/{pid}/stat"));
    stat.is_ok_and(|stat| !stat.contains(") Z "))
}

async fn wait_until_gone(pid: &str) {
    until("the process to be gone", TIMEOUT, async || if is_running(pid) { Err("it still runs") } else { Ok(()) })
        .await;
}

#[tokio::test]
async fn dropping_a_process_kills_it() {
    let process = sleeper(&Scratch::new("harness-process"));
    let pid = process.pid().to_string();
    assert!(is_running(&pid));
    drop(process);
    wait_until_gone(&pid).await;
}

#[tokio::test]
async fn a_test_that_dies_leaves_nothing_running() {
    let scratch = Scratch::new("harness-process");
    if let Some(file) = std::env::var_os(DIE) {
        let [ended, left] = [sleeper(&scratch), sleeper(&scratch)];
        fs::write(file, left.pid().to_string()).unwrap();
        drop(ended);
        std::process::abort();
    }
    let file = scratch.join("pid");
    let mut copy = Command::new(std::env::current_exe().unwrap());
    copy.args(["--exact", "servers::processes::a_test_that_dies_leaves_nothing_running", "--nocapture"])
        .env(DIE, &file);
    let output = copy.output().unwrap();
    assert!(!output.status.success(), "it should have died");
    wait_until_gone(&fs::read_to_string(&file).unwrap()).await;
}

#[tokio::test]
async fn cpu_time_and_peak_memory_of_a_process_are_measured() {
    let scratch = Scratch::new("harness-process");
    let mut command = Command::new("sh");
    command.args(["-c", "while :; do :; done"]);
    let process = Process::start("busy sh", command, &scratch.join("log"));
    until("the process to use time", TIMEOUT, async || match process.cpu() {
        time if time >= Duration::from_millis(50) => Ok(()),
        time => Err(format!("it has used {time:?}")),
    })
    .await;
    let memory = process.peak_memory();
    assert!((100_000..100_000_000).contains(&memory), "a shell needs a few megabytes, not {memory} bytes");
}
