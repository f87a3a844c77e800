//! `apply` of plain files with a level, against a loop that only registers them and sets the level.

use serde_json::{Value, json};
use test_support::harness::workspace::Workspace;

use super::cost::median;
use super::{RUNS, Servers, WARM_UPS, delete_subjects, loops, run_name, subject, text};

const SCHEMAS: usize = 500;

pub(crate) async fn measure(servers: &Servers) {
    let mut rounds = Vec::new();
    for round in 1..=WARM_UPS + RUNS {
        let (name, workspace) = (run_name("apply"), Workspace::new());
        for number in 0..SCHEMAS {
            workspace.write(&format!("schemas/{}.avsc", subject(&name, number)), text(&name, number));
        }
        workspace.write("registrar.yaml", "include: [schemas]\ncompatibility: FULL\n");
        workspace.commit();
        let line = format!("apply --registry {} --catch-up", servers.url);
        let (first, peak_mib) = run(&workspace, &line).await;
        let (unchanged, _) = run(&workspace, &line).await;
        add_field(&workspace, &format!("schemas/{}.avsc", subject(&name, 0)));
        let (edited, edited_mib) = run(&workspace, &line).await;
        delete_subjects(servers, &name, SCHEMAS).await;
        let bare = loops::register_with_level(servers, SCHEMAS).await;
        let kind = if round <= WARM_UPS { "warm-up" } else { "run" };
        println!(
            "{kind} {round}: first {first:.2} s, unchanged {unchanged:.2} s, one edit {edited:.2} s, loop {bare:.2} s"
        );
        rounds.push([bare, first, first / bare, unchanged, edited, edited / bare, peak_mib.max(edited_mib)]);
    }
    let names = [
        "bare loop, seconds",
        "first run, seconds",
        "first run, ratio",
        "unchanged, seconds",
        "one edit, seconds",
        "one edit, ratio",
        "peak memory, MiB",
    ];
    println!("\nmedian of {RUNS}, for {SCHEMAS} files");
    for (at, name) in names.into_iter().enumerate() {
        println!("{name:<26}{:>12.2}", median(rounds[WARM_UPS..].iter().map(|round| round[at]).collect()));
    }
}

fn add_field(workspace: &Workspace, file: &str) {
    let mut schema: Value = workspace.read(file).parse().expect("JSON");
    schema["fields"].as_array_mut().expect("a record").push(json!({"name": "added", "type": "int", "default": 0}));
    workspace.write(file, schema.to_string());
    workspace.commit();
}

/// The seconds and the peak memory of a command.
async fn run(workspace: &Workspace, line: &str) -> (f64, f64) {
    let (time, peak_mib) = workspace.measure(line).await;
    (time.as_secs_f64(), peak_mib as f64)
}
