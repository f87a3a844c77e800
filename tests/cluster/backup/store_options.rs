//! Backups work in stores that demand more than the test server does, and their credentials also restore them.

use std::collections::BTreeMap;

use serde_json::json;
use test_support::fake::{Fake, Flavour};
use test_support::harness::workspace::{Workspace, record};
use test_support::harness::{Output, Pki, S3, free_port, s3, tools};

use super::operator::{until_backup_has, until_failed};
use super::strict_store::{Rules, StrictStore};
use super::support::*;
use crate::fixture::stage::Stage;
use crate::fixture::world::shared;

/// An operator's connection that keeps one backup at this endpoint.
async fn connected(namespace: &str, endpoint: &str) -> (Stage<'static>, Fake) {
    let fake = Fake::start(Flavour::Confluent).await;
    fake.set_cluster_id(namespace);
    let stage = Stage::bare(shared().await, namespace, &fake.url()).await;
    stage.apply_secret("store", json!(BTreeMap::from(s3::KEYS))).await;
    let backup = json!({"url": "s3://backups/prod", "endpoint": endpoint, "secretRef": {"name": "store"}, "keep": 1});
    stage.connect(json!({"backup": backup})).await;
    (stage, fake)
}

async fn run_with(line: &str, variables: &[(&str, &str)]) -> Output {
    let workspace = Workspace::new();
    let mut command = workspace.command(line);
    command.envs(variables.iter().copied());
    tools::run("schema-registrar", command, "").await
}

#[rstest::rstest]
#[case::object_lock(Rules { demands_checksums: true, ..Rules::default() })]
#[case::no_checksums(Rules { rejects_checksums: true, ..Rules::default() })]
#[tokio::test]
async fn upload_has_a_checksum_only_if_the_store_demands_one(#[case] rules: Rules) {
    let Some(store) = S3::start("s3-checksums").await else { return };
    let (strict, (_fake, registry)) = (StrictStore::start(&store, rules), started(Flavour::Confluent).await);
    let line = format!("backup --to s3://backups/prod --endpoint {} {}", strict.endpoint, flags(registry.url()));

    Workspace::new().expect(&line, 0, "Backed up").await;

    assert_eq!(store.objects("prod").len(), 1);
}

#[tokio::test]
async fn policy_that_demands_encryption_is_quoted_and_met_by_a_key_of_the_secret() {
    let Some(store) = S3::start("s3-encryption").await else { return };
    let strict = StrictStore::start(&store, Rules { demands_encryption: true, ..Rules::default() });
    let (stage, _fake) = connected("backup-encryption", &strict.endpoint).await;
    until_failed(&stage, "AccessDenied: Denied by an explicit deny in a resource-based policy").await;

    let keys = s3::KEYS.into_iter().chain([("AWS_SERVER_SIDE_ENCRYPTION", "AES256")]);
    stage.apply_secret("store", json!(BTreeMap::from_iter(keys))).await;

    until_backup_has(&stage, 0, 0).await;
    stage.end().await;
}

#[tokio::test]
async fn pruning_needs_no_bulk_delete_and_passes_an_archived_backup() {
    let Some(store) = S3::start("s3-archive").await else { return };
    let strict = StrictStore::start(&store, Rules { lacks_bulk_delete: true, ..Rules::default() });
    let (stage, _fake) = connected("backup-archive", &strict.endpoint).await;
    until_backup_has(&stage, 0, 0).await;
    let archived = store.objects("prod").remove(0);
    strict.rules().archived.insert(archived.clone());

    stage.register("a", &record("A", "id:int"), 1).await;
    until_backup_has(&stage, 1, 1).await;
    stage.register("b", &record("B", "id:int"), 1).await;
    let registry = until_backup_has(&stage, 2, 2).await;

    let objects = store.objects("prod");
    assert_eq!((objects.len(), &objects[0]), (2, &archived), "{registry}");
    assert!(!registry.condition("BackedUp").unwrap().to_string().contains("not pruned"), "{registry}");
    stage.end().await;
}

#[tokio::test]
async fn archived_backup_stops_a_restore_only_if_no_newer_one_replaces_it() {
    let Some(store) = S3::start("s3-tier").await else { return };
    let (strict, workspace) = (StrictStore::start(&store, Rules::default()), Workspace::new());
    let ((_source_fake, source), (_fake, target)) =
        (started(Flavour::Confluent).await, started(Flavour::Confluent).await);
    let prefix = format!("s3://backups/prod --endpoint {}", strict.endpoint);
    for name in ["First", "Second"] {
        add(&source, name, name, "id:int").await;
        workspace.expect(&format!("backup --to {prefix} {}", flags(source.url())), 0, "Backed up").await;
    }
    let [older, newest] = <[String; 2]>::try_from(store.objects("prod")).unwrap();
    let line = format!("restore {prefix} --apply {}", flags(target.url()));

    strict.rules().archived = [newest].into();
    workspace.expect(&line, 2, "make it readable, or name one file").await;

    strict.rules().archived = [older.clone()].into();
    let output = workspace.expect(&line, 0, "Restored 2 versions").await;
    assert!(output.contains(&format!("accounts for its ids: cannot read s3://backups/prod/{older}")), "{output}");
}

#[tokio::test]
async fn backup_of_a_wiped_registry_does_not_replace_an_archived_one() {
    let Some(store) = S3::start("s3-tier-wiped").await else { return };
    let (strict, workspace) = (StrictStore::start(&store, Rules::default()), Workspace::new());
    let (fake, registry) = started(Flavour::Confluent).await;
    let (empty, prefix) = (fake.backup(), format!("s3://backups/prod --endpoint {}", strict.endpoint));
    let backup = format!("backup --to {prefix} {}", flags(registry.url()));
    add(&registry, "users", "User", "mail:string").await;
    workspace.expect(&backup, 0, "Backed up").await;
    fake.restore(empty);
    workspace.expect(&backup, 0, "Backed up 0").await;
    strict.rules().archived.insert(store.objects("prod").remove(0));
    // This writer cannot read the archived backup, so it has no proof either.
    add(&registry, "late", "Late", "id:int").await;
    workspace.expect(&backup, 0, "Backed up 1").await;

    let line = format!("verify {prefix} {}", flags(registry.url()));
    workspace.expect(&line, 2, "retrieve it from the archive, or add --missing skip").await;

    workspace.expect(&format!("{line} --missing skip"), 0, "with any ids that only it has").await;
}

#[tokio::test]
async fn secret_of_a_store_with_a_private_ca_also_serves_the_command_line() {
    let Some(mut store) = S3::start("s3-tls").await else { return };
    let (pki, files) = (Pki::new(), Workspace::new());
    let server = pki.server();
    let path = |name: &str, text: &str| {
        files.write(name, text);
        files.0.join(name).display().to_string()
    };
    store.restart(&["--cert", &path("tls.crt", &server.certificate), "--key", &path("tls.key", &server.key)]).await;
    let endpoint = store.endpoint().replace("http:", "https:");
    let (stage, _fake) = connected("backup-tls", &endpoint).await;
    until_failed(&stage, "add the store's CA to the Secret as ca.crt").await;
    // `kubectl create secret --from-file` keeps the line ends of the files.
    let [id, key] = s3::KEYS.map(|(_, value)| format!("{value}\n"));
    let secret = [(s3::KEYS[0].0, id.as_str()), (s3::KEYS[1].0, key.as_str()), ("ca.crt", pki.ca())];
    stage.apply_secret("store", json!(BTreeMap::from(secret))).await;
    until_backup_has(&stage, 0, 0).await;
    let (line, ca) = (format!("verify s3://backups/prod --endpoint {endpoint}"), path("ca.crt", pki.ca()));

    assert!(run_with(&line, &[]).await.stderr.contains("name its file in AWS_CA_BUNDLE"));

    // The first is the environment of a Job with `envFrom`.
    for variables in [&secret[..], &[("AWS_CA_BUNDLE", &ca)], &[("SSL_CERT_FILE", &ca)]] {
        assert!(run_with(&line, variables).await.ok().contains("The file is intact"));
    }
    stage.end().await;
}

#[tokio::test]
async fn endpoint_flag_outranks_the_variables() {
    let Some(store) = S3::start("s3-endpoint").await else { return };
    let closed = format!("http://127.0.0.1:{}", free_port());

    let output = run_with(
        &format!("verify s3://backups/prod --endpoint {}", store.endpoint()),
        &[("AWS_ENDPOINT_URL_S3", &closed)],
    )
    .await;

    assert!(output.stderr.contains("has no readable backup"), "{}", output.stderr);
}

/// The metadata service and the store are both a closed port of this machine.
#[rstest::rstest]
#[case::s3("s3://backups", "run: eval \"$(aws configure export-credentials --format env)\"")]
#[case::azure("az://backups", "set the variable AZURE_STORAGE_ACCOUNT_NAME")]
#[tokio::test]
async fn missing_credentials_are_named(#[case] url: &str, #[case] advice: &str) {
    let (workspace, closed) = (Workspace::new(), format!("http://127.0.0.1:{}", free_port()));
    let mut command = workspace.command(&format!("verify {url} --endpoint {closed}"));
    command.env_clear().env("AWS_METADATA_ENDPOINT", &closed).env("AZURE_MSI_ENDPOINT", &closed);

    let output = tools::run("schema-registrar", command, "").await;

    assert!(output.code == 2 && output.stderr.contains(advice), "{}", output.stderr);
}
