//! `--command-config` takes the registry and its credentials from a Kafka client's properties, and never prints them.

use rstest::rstest;
use test_support::fake::{Fake, Flavour};
use test_support::harness::workspace::{Workspace, record};

/// The header for `key:s3cret`.
const BASIC: &str = "Basic a2V5OnMzY3JldA==";

fn with_properties(text: &str) -> Workspace {
    let workspace = Workspace::new();
    workspace.write("orders-value.avsc", record("Order", "id:string"));
    workspace.write("client.properties", text);
    workspace
}

#[rstest]
#[case::user_info("basic.auth.credentials.source=USER_INFO\nbasic.auth.user.info=key:s3cret", BASIC)]
#[case::as_people_save_it("! note\r\nschema.registry.basic.auth.user.info : key\\:\\\r\n   s3cret \r\n", BASIC)]
#[case::in_the_url("schema.registry.url=http://key:s3cret@HOST", BASIC)]
#[case::sasl(
    "basic.auth.credentials.source=SASL_INHERIT\nsasl.jaas.config=Plain required username='key' password=\"s3cret\";",
    BASIC
)]
#[case::sasl_with_an_escaped_quote(
    "basic.auth.credentials.source=SASL_INHERIT\nsasl.jaas.config=Plain required username='key' password='a\\\\'b';",
    "Basic a2V5OmEnYg=="
)]
#[case::token("bearer.auth.credentials.source=STATIC_TOKEN\nbearer.auth.token=s3cret", "Bearer s3cret")]
#[tokio::test]
async fn credentials_are_sent(#[case] properties: &str, #[case] expected: &str) {
    let fake = Fake::start(Flavour::Confluent).await;
    let text = format!("\u{feff}schema.registry.url=http://HOST\nssl.truststore.location=brokers.jks\n{properties}");
    let workspace = with_properties(&text.replace("HOST", fake.url().trim_start_matches("http://")));

    workspace.expect("plan --command-config client.properties", 3, "1 new").await;

    assert!(fake.log().iter().all(|logged| logged.headers.contains(&("authorization".into(), expected.into()))));
    workspace.expect("apply --command-config client.properties", 2, "--registry <URL>").await;
}

#[rstest]
#[case::wrong_flag("check --config client.properties", "basic.auth.user.info=key:s3cret", "use --command-config")]
#[case::only_a_password("check --config client.properties", "key:s3cret", "not a project file")]
#[case::no_user("plan --command-config client.properties", "basic.auth.user.info=s3cret", "USER:PASSWORD")]
#[case::placeholder("plan --command-config client.properties", "basic.auth.user.info=key:${env:A}", "config provider")]
#[case::bad_escape("plan --command-config client.properties", "basic.auth.user.info=s3cret\\uZZZZ", "line 1")]
#[case::java_store(
    "plan --command-config client.properties",
    "schema.registry.ssl.truststore.location=a.jks",
    "keytool"
)]
#[case::pkcs12(
    "plan --registry http://127.0.0.1:1 --cert-file a.p12 --key-file a.p12",
    "",
    "openssl pkcs12 -in 'a.p12' -nodes -clcerts"
)]
#[tokio::test]
async fn error_says_what_to_do_without_the_secret(#[case] line: &str, #[case] properties: &str, #[case] part: &str) {
    let workspace = with_properties(&format!("{properties}\nschema.registry.url=http://127.0.0.1:1\n"));
    workspace.write("a.jks", [0xfe, 0xed, 0xfe, 0xed, 0, 0, 0, 2]);
    workspace.write("a.p12", [0x30, 0x82, 0x0a, 0x94, 2, 1, 3]);

    let output = workspace.pipe(line, "").await;

    assert!(output.code == 2 && output.stderr.contains(part) && !output.stderr.contains("s3cret"), "{}", output.stderr);
}

#[tokio::test]
async fn credentials_do_not_follow_a_variable_to_another_registry() {
    let other = Fake::start(Flavour::Confluent).await;
    let workspace = with_properties("schema.registry.url=https://127.0.0.1:1\nbasic.auth.user.info=key:s3cret");
    let mut command = workspace.command("plan --command-config client.properties");

    command.env("SCHEMA_REGISTRAR_REGISTRY", other.url());
    let output = tokio::process::Command::from(command).output().await.unwrap();

    assert!(String::from_utf8_lossy(&output.stderr).contains("unset the variable"));
    assert!(other.log().is_empty());
}
