//! `make demo`: a walkthrough of the operator on real servers, with real kubectl output.
//!
//! It also runs as a test without libtest, and fails if any check fails. With DEMO_KEEP set, the servers run until
//! interrupted.

#[path = "../support/harness/mod.rs"]
mod harness;

mod checkout;
mod consumers;
mod readme;
mod screen;
mod shell;
mod stage;
mod steps;

use std::path::Path;
use std::process::ExitCode;
use std::time::Instant;

use tokio::signal::unix::{SignalKind, signal};

use screen::Screen;
use shell::{Failure, Shell};
use stage::Stage;

fn main() -> ExitCode {
    if !is_asked_for() {
        return ExitCode::SUCCESS;
    }
    harness::install_crypto();
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build();
    let reported = runtime.map_err(Failure::from).and_then(|runtime| runtime.block_on(demo()));
    match reported {
        Ok(ended) => ended,
        Err(failure) => {
            eprintln!("\ndemo: {failure}");
            ExitCode::FAILURE
        }
    }
}

/// Applies the filters and flags that `cargo test` passes even to binaries without libtest.
fn is_asked_for() -> bool {
    let (flags, filters): (Vec<_>, Vec<_>) = std::env::args().skip(1).partition(|it| it.starts_with('-'));
    if flags.iter().any(|flag| flag == "--list") {
        println!("demo: test");
        return false;
    }
    let asked = filters.is_empty() || filters.iter().any(|filter| "demo".contains(filter.as_str()));
    if !asked {
        println!("demo: filtered out");
    }
    asked
}

async fn demo() -> Result<ExitCode, Failure> {
    let mut stop = signal(SignalKind::interrupt())?;
    tokio::select! {
        reported = tell(keep()) => reported,
        _ = stop.recv() => {
            println!();
            Err(Failure::new("interrupted; all servers are stopped"))
        }
    }
}

fn keep() -> bool {
    std::env::var_os("DEMO_KEEP").is_some_and(|keep| !keep.is_empty() && keep != "0")
}

/// Runs the demo. A failed step is printed in place and sets the exit code.
async fn tell(keep: bool) -> Result<ExitCode, Failure> {
    let begun = Instant::now();
    let screen = Screen::new();
    screen.title("Schema Registrar, on real servers");
    let mut stage = Stage::set(&screen).await;
    let shell = Shell::open(screen, &stage).await?;
    let reported = steps::tell(&shell, &mut stage).await;
    match &reported {
        Ok(()) => shell.screen.title(&format!(
            "{} steps, {} checks passed in {:.0} s",
            shell.screen.steps(),
            shell.screen.checks(),
            begun.elapsed().as_secs_f64()
        )),
        Err(failure) => {
            shell.screen.failed(failure);
            shell.screen.note(&format!("logs: {}", stage.folder().display()));
        }
    }
    if keep {
        leave_running(&shell, &stage).await?;
    } else if reported.is_ok() {
        shell.screen.note("make demo KEEP=1 leaves the servers running");
    }
    Ok(if reported.is_ok() { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

async fn leave_running(shell: &Shell, stage: &Stage) -> Result<(), Failure> {
    let mut terminate = signal(SignalKind::terminate())?;
    let mut interrupt = signal(SignalKind::interrupt())?;
    shell.screen.title("Everything keeps running. In another terminal:");
    let tools = harness::programs::kubernetes().kubectl;
    let folder = |tool: &Path| tool.parent().map(|folder| folder.display().to_string()).unwrap_or_default();
    let path = format!("{}:{}", folder(&tools), folder(&harness::programs::helm()));
    for line in [
        format!("export KUBECONFIG={}", stage.server.admin().display()),
        format!("export REGISTRY={}", stage.registry.url()),
        format!("export PATH={path}:$PATH   # kubectl, helm"),
        format!("cd {}", shell.checkout.folder().display()),
        String::new(),
        "kubectl get registrar".to_owned(),
        "curl -K curlrc $REGISTRY/subjects".to_owned(),
        format!("curl {}/metrics", stage.operator_url()),
        format!("tail -f {}", stage.folder().join("operator.log").display()),
        String::new(),
        "# Namespace shop already has a SchemaRegistry, so you can apply your own Schema.".to_owned(),
        "# The cluster has no nodes; the operator runs as a local process with the chart's ServiceAccount.".to_owned(),
    ] {
        shell.screen.line(&line);
    }
    shell.screen.title(&format!("Stop it with Ctrl-C here, or with: kill {}", std::process::id()));
    tokio::select! { _ = terminate.recv() => {}, _ = interrupt.recv() => {} }
    println!("\nstopped");
    Ok(())
}
