//! With the settings that we print, Confluent's clients write and read the right values. Otherwise we warn, and the
//! printed remedy works.
//!
//! With `PRODUCER_REGISTRY_URL` and `PRODUCER_KARAPACE_URL`, each test runs the real clients on a real registry, and
//! records them. Without those, the commands run on a fake, which must then give each recorded request its recorded answer.
//!
//! Record again after changing such a test, `src/cli/commands/init/clients.rs`, or a Schema in the examples or guides.
//! You need an empty Confluent, an empty Karapace, and Node.js, `protoc` and `buf` on `PATH`. `CLASSPATH` needs
//! Confluent's three serializers, its Avro serde and Avro converter, `avro-compiler`, `avro-idl` and
//! `kafka-streams-test-utils`:
//!
//! ```text
//! export PRODUCER_REGISTRY_URL=http://localhost:8081 PRODUCER_KARAPACE_URL=http://localhost:8082
//! CLASSPATH='jars/*' cargo test --test cluster producers::
//! ```

mod documented;
mod languages;
mod matrix;
mod operator;
mod other_registries;
mod programs;
mod project;
mod python;
mod recorder;
mod recording;
mod remedies;
mod running_builds;
mod texts;

use test_support::harness::{self, tools};

const DIRECTORY: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/cluster/producers");

#[tokio::test]
async fn the_java_producer_passes_checkstyle() {
    let Some(program) = harness::programs::on_path("checkstyle") else {
        return harness::programs::skip("checkstyle is not installed");
    };
    let mut command = std::process::Command::new(program);
    command.args(["-c", "/google_checks.xml", &format!("{DIRECTORY}/Producer.java")]);
    let report = tools::run("checkstyle", command, "").await.ok();
    assert!(!report.contains("[WARN]"), "{report}");
}
