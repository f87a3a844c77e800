//! An error of the connection names its real cause, and never shows a secret that was given in place of a path.

use rstest::rstest;
use test_support::fake::{Answer, Fake, Fault, Flavour};
use test_support::harness::tools::run;
use test_support::harness::workspace::{Workspace, record};

const PEM: &str = "-----BEGIN PRIVATE KEY-----\ncanary\n-----END PRIVATE KEY-----";

fn project() -> Workspace {
    let workspace = Workspace::new();
    workspace.write("registrar.yaml", "include: [schemas]\n");
    workspace.write("schemas/orders-value.avsc", record("Order", "id:string"));
    workspace.write("other.pem", "");
    workspace
}

#[rstest]
#[case("SCHEMA_REGISTRAR_CA_FILE", "")]
#[case("SCHEMA_REGISTRAR_CERT_FILE", " --key-file other.pem")]
#[case("SCHEMA_REGISTRAR_KEY_FILE", " --cert-file other.pem")]
#[case("--ca-file", "")]
#[case("--cert-file", " --key-file other.pem")]
#[case("--key-file", " --cert-file other.pem")]
#[case("--password-file", " --username me")]
#[case("--token-file", "")]
#[case("--oauth2-assertion-file", " --oauth2-token-url http://127.0.0.1:1")]
#[case("--command-config", "")]
#[tokio::test]
async fn content_in_place_of_a_path_is_never_shown(#[case] setting: &str, #[case] more: &str) {
    let workspace = project();
    for (value, help) in [(PEM, ""), ("canary", ""), (&"canary".repeat(1000), ""), (PEM, " --help")] {
        let mut command = workspace.command(&format!("lookup --registry http://127.0.0.1:1{more}{help}"));
        match setting.starts_with("--") {
            true => command.args([setting, value]),
            false => command.env(setting, value),
        };

        let ran = run("lookup", command, "").await;

        let output = ran.stdout + &ran.stderr;
        assert!(!output.contains("canary"), "{output:.500}");
        let is_explained = ran.code == 2 && output.contains(setting) && output.contains("must be a path");
        assert!(is_explained || !help.is_empty(), "{output}");
    }
}

#[rstest]
#[case::proxy_without_a_backend(
    Fault::Reply(Answer::text(503, "text/plain", "no healthy upstream")),
    "any proxy can reach it"
)]
#[case::reset(Fault::Reset, "check that the registry is running on this port")]
#[tokio::test]
async fn registry_that_is_down_is_not_blamed_on_load_or_tls(#[case] fault: Fault, #[case] advice: &str) {
    let fake = Fake::start(Flavour::Confluent).await;
    fake.fail("*", usize::MAX, fault);

    let output = project().expect(&format!("lookup --registry {}", fake.url()), 2, advice).await;

    assert!(!output.contains("overloaded") && !output.contains("https"), "{output}");
}

#[rstest]
#[tokio::test]
async fn other_url_of_apicurio_leads_to_the_right_one(
    #[values("lookup", "export --dir out")] command: &str,
    #[values("/apis/registry/v3", "")] path: &str,
) {
    let url = crate::fixture::registries::shared_registry().await.url().replace("/apis/ccompat/v7", path);

    project().expect(&format!("{command} --registry {url}"), 2, "/apis/ccompat/v7").await;
}
