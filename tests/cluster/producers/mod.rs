//! With the settings that we print, Confluent's Java serializers write the right values. Otherwise we warn, and the
//! printed remedy works.
//!
//! With `PRODUCER_REGISTRY_URL`, each test runs the real serializers on a real Confluent, and records them. Without it,
//! the commands run on the fake, which must then give each recorded request its recorded answer.

mod documented;
mod matrix;
mod operator;
mod project;
mod python;
mod recorder;
mod recording;
mod remedies;
mod running_builds;
mod texts;

use test_support::harness::{programs, tools};

const DIRECTORY: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/cluster/producers");

#[tokio::test]
async fn the_java_producer_passes_checkstyle() {
    let Some(program) = programs::on_path("checkstyle") else { return programs::skip("checkstyle is not installed") };
    let mut command = std::process::Command::new(program);
    command.args(["-c", "/google_checks.xml", &format!("{DIRECTORY}/Producer.java")]);
    let report = tools::run("checkstyle", command, "").await.ok();
    assert!(!report.contains("[WARN]"), "{report}");
}
