//! The operator authenticates to real Apicurio, follows rotated Secrets, and never reveals their content.

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use serde_json::{Value, json};
use test_support::fake::{Answer, Fake, Fault, Flavour};
use test_support::harness::{AuditEntry, Auth, Pki, Registry, Role, Security, TIMEOUT, TokenIssuer, chart, until};

use crate::fixture::orders::{V1, WITH_COUPON, WITH_CURRENCY};
use crate::fixture::plain::Plain;
use crate::fixture::registries::{READER, WRITER, secured_registry};
use crate::fixture::stage::{Stage, with_spec};
use crate::fixture::world::{World, shared};

async fn stage_with_schema(name: &str, registry: &Registry) -> Stage<'static> {
    let mut stage = Stage::bare(shared().await, name, &registry.url()).await;
    stage.registry = Plain::with_client(&registry.url(), registry.http());
    stage.apply(&stage.schema("orders", V1)).await;
    stage
}

async fn until_registry_says(stage: &Stage<'_>, reason: &str, part: &str) {
    assert_eq!(stage.until_message("SchemaRegistry", "default", part).await.reason(), reason);
}

/// Every Secret in this file contains "canary", except for generated ones, which are passed as `others`.
async fn end_without_leaks(stage: Stage<'_>, others: &[&str]) {
    let statuses = stage.record.all().iter().map(|it| it.object["status"].to_string()).collect();
    let metrics = stage.world.metrics().await;
    for text in [statuses, metrics, stage.all_events().await.concat(), stage.world.log()] {
        for secret in ["canary", &BASE64_STANDARD.encode("canary")].iter().chain(others) {
            assert_eq!(text.lines().find(|line| line.contains(secret)), None);
        }
    }
    stage.end().await;
}

fn basic() -> Value {
    json!({"basic": {"secretRef": {"name": "sr"}}})
}

fn secret_reads(stage: &Stage<'_>) -> usize {
    let is_read = |entry: &AuditEntry| entry.resource == "secrets" && entry.user == chart::USER;
    stage.world.server.audit_where(|entry| is_read(entry) && entry.namespace == stage.namespace).len()
}

#[tokio::test]
async fn basic_auth_works_over_tls_with_a_private_ca() {
    let (registry, pki) = secured_registry().await;
    let stage = stage_with_schema("auth-basic", registry).await;
    let login = async |name, password| stage.apply_secret("sr", json!({"username": name, "password": password})).await;

    stage.connect(json!({"urls": [registry.url().replace("https:", "http:")]})).await;
    until_registry_says(&stage, "RegistryUnavailable", "change the URL to https://").await;
    stage.connect(json!({})).await;
    until_registry_says(&stage, "RegistryUnavailable", "not signed by a trusted CA").await;
    stage.connect(json!({"tls": {"insecureSkipVerify": true}})).await;
    assert!(stage.until_message("SchemaRegistry", "default", "requires authentication (401)").await.is("Insecure"));
    stage.apply_config_map("ca", json!({"ca.crt": pki.ca()})).await;
    let ca = json!({"kind": "ConfigMap", "name": "ca"});
    stage.connect(json!({"tls": {"caRef": ca, "serverName": "other"}})).await;
    until_registry_says(&stage, "RegistryUnavailable", "certificate is for another host name").await;

    login(WRITER.name, "canary-wrong").await;
    stage.connect(json!({"tls": {"caRef": ca}, "auth": basic()})).await;
    until_registry_says(&stage, "RegistryUnauthorized", "rejected the credentials (401)").await;
    login(READER.name, READER.password).await;
    stage.until_message("Schema", "orders", "denied access (403)").await;
    login(WRITER.name, WRITER.password).await;
    stage.until_version("orders", 1).await;
    assert!(!stage.until_registry_is("default", "True", "Connected").await.is("Insecure"));
    end_without_leaks(stage, &[]).await;
}

#[tokio::test]
async fn bearer_token_works_over_mutual_tls() {
    let (pki, issuer) = (Pki::new(), TokenIssuer::new());
    let security = Security { tls: Some(&pki), client_ca: Some(&pki), auth: Auth::Bearer(&issuer) };
    let registry = Registry::start_secured("auth-mutual", security).await;
    let stage = stage_with_schema("auth-mutual", &registry).await;
    let (trusted, untrusted) = (pki.client("operator"), Pki::new().client("operator"));
    let token = issuer.token("operator", Role::Developer);
    let mut data = json!({"ca.crt": Pki::new().ca(), "token": "canary-token"});
    (data["tls.crt"], data["tls.key"]) = (json!(untrusted.certificate), json!(untrusted.key));
    stage.apply_secret("sr", data.clone()).await;
    let tls = json!({"caRef": {"name": "sr"}, "clientCertificateRef": {"name": "sr"}});
    stage.connect(json!({"tls": tls, "auth": {"bearer": {"secretRef": {"name": "sr"}}}})).await;
    until_registry_says(&stage, "RegistryUnavailable", "not signed by a trusted CA").await;

    for (key, value, reason, message) in [
        ("ca.crt", pki.ca(), "RegistryUnavailable", "requires a client certificate"),
        ("tls.crt", &trusted.certificate, "InvalidCredentials", "does not match the first certificate"),
        ("tls.key", &trusted.key, "RegistryUnauthorized", "rejected the credentials (401)"),
        ("token", &token, "Connected", "Apicurio"),
    ] {
        data[key] = json!(value);
        stage.apply_secret("sr", data.clone()).await;
        until_registry_says(&stage, reason, message).await;
    }
    stage.until_version("orders", 1).await;

    // Strimzi names the keys of a KafkaUser's Secret like this.
    stage.apply_secret("user", json!({"user.crt": trusted.certificate, "user.key": trusted.key})).await;
    let connect = async |reference: Value| {
        let tls = json!({"caRef": {"name": "sr"}, "clientCertificateRef": reference});
        stage.connect(json!({"tls": tls, "auth": {"bearer": {"secretRef": {"name": "sr"}}}})).await;
    };
    connect(json!({"name": "user"})).await;
    until_registry_says(&stage, "InvalidCredentials", "set certificateKey and privateKeyKey").await;
    connect(json!({"name": "user", "certificateKey": "user.crt", "privateKeyKey": "user.key"})).await;
    stage.register("orders", WITH_COUPON, 2).await;
    end_without_leaks(stage, &[&token, trusted.key.lines().nth(2).unwrap()]).await;
}

#[tokio::test]
async fn rejected_credentials_are_sent_once_and_a_rotation_applies_at_the_next_poll() {
    let fake = Fake::start(Flavour::Confluent).await;
    let stage = Stage::bare(shared().await, "auth-rejected", &fake.url()).await;
    fake.fail("*", 1000, Fault::Reply(Answer::error(401, 401, "Unauthorized")));
    stage.apply_secret("sr", json!({"username": "canary", "password": "canary-old"})).await;
    stage.apply(&stage.schema("orders", V1)).await;
    stage.connect(json!({"auth": basic(), "driftCheckSeconds": 5})).await;
    stage.until_schema_is("orders", "False", "RegistryUnauthorized").await;
    until("three polls", TIMEOUT, async || (secret_reads(&stage) >= 3).then_some(()).ok_or("fewer")).await;
    assert!(fake.pauses("GET /config").iter().all(|pause| pause.as_secs() >= 30));
    assert_eq!(fake.count("GET /config"), fake.log().len());

    fake.heal();
    stage.apply_secret("sr", json!({"username": "canary", "password": "canary-new\n"})).await;
    let polls = secret_reads(&stage);
    let rotated = ("authorization".to_owned(), format!("Basic {}", BASE64_STANDARD.encode("canary:canary-new")));
    until("the new password", TIMEOUT, async || {
        let polled = secret_reads(&stage) - polls;
        let is_used = fake.log().iter().any(|it| it.headers.contains(&rotated));
        assert!(is_used || polled <= 2, "the old password outlived {polled} polls");
        is_used.then_some(()).ok_or("not sent")
    })
    .await;
    stage.until_version("orders", 1).await;

    stage.kubectl("label secret sr schemaregistrar.dev/credentials-").await;
    until_registry_says(&stage, "InvalidCredentials", "lacks the label").await;
    stage.apply(&stage.schema("orders", WITH_COUPON)).await;
    stage.until_schema_is("orders", "False", "InvalidCredentials").await;
    end_without_leaks(stage, &[]).await;
}

#[tokio::test]
async fn malformed_or_foreign_secrets_affect_only_their_own_connection() {
    let (stage, other) = (Stage::new("auth-invalid").await, Stage::new("auth-other").await);
    let fake = Fake::start(Flavour::Confluent).await;
    other.apply_secret("foreign", json!({"token": "canary"})).await;
    stage.apply_secret("sr", json!({"username": "canary", "ca.crt": "canary", "lines": "canary\r\nX: y"})).await;
    let bearer = |secret| json!({"auth": {"bearer": {"secretRef": secret}}});
    let header = json!({"name": "X-Key", "secretKeyRef": {"name": "sr", "key": "lines"}});
    let broken = |fields| with_spec(stage.registry_resource("broken", &fake.url()), fields);
    for (fields, message) in [
        (json!({"auth": basic()}), r#"key "password" of Secret "sr" is missing"#),
        (json!({"tls": {"caRef": {"name": "sr"}}}), "is not a valid PEM certificate"),
        (json!({"headers": [header]}), r#"key "lines" of Secret "sr" contains a newline"#),
        (bearer(json!({"name": "foreign"})), r#"Secret "foreign" does not exist in this namespace"#),
    ] {
        stage.apply(&broken(fields)).await;
        assert_eq!(stage.until_message("SchemaRegistry", "broken", message).await.reason(), "InvalidCredentials");
    }
    for secret in [json!({"name": "auth-other/foreign"}), json!({"name": "foreign", "namespace": "auth-other"})] {
        let apply = ["apply", "--server-side", "--force-conflicts", "-f", "-"];
        let error = stage.world.server.kubectl(&apply, &broken(bearer(secret)).to_string()).await.rejected();
        assert!(error.contains("secretRef.name"), "{error}");
    }
    assert_eq!((fake.log().len(), secret_reads(&other)), (0, 0));
    stage.apply(&stage.schema("orders", V1)).await;
    stage.until_version("orders", 1).await;
    other.end().await;
    end_without_leaks(stage, &[]).await;
}

#[tokio::test]
async fn oauth2_sends_cloud_headers_replaces_a_revoked_token_and_leaks_nothing_at_trace_level() {
    let world = World::lease("auth-oauth").await;
    world.restart_operator_with(&["--log=trace"], &[]).await;
    let (fake, provider) = (Fake::start(Flavour::Confluent).await, Fake::start(Flavour::Confluent).await);
    let issue = |token| Answer::ok(json!({"access_token": token, "token_type": "Bearer", "expires_in": 3600}));
    let rejection = Answer::json(400, json!({"error": "invalid_scope", "error_description": "canary-secret"}));
    for answer in [rejection, issue("canary-first"), issue("canary-second")] {
        provider.fail("POST /token", 1, Fault::Reply(answer));
    }
    let stage = Stage::bare(&world, "auth-oauth", &fake.url()).await;
    stage.apply_secret("sr", json!({"id": "canary-id", "secret": "canary-secret", "key": "canary-key"})).await;
    let key = |key| json!({"name": "sr", "key": key});
    let oauth2 = json!({
        "tokenUrl": provider.url() + "/token", "clientIdRef": key("id"), "clientSecretRef": key("secret"),
        "scopes": ["a", "b"], "logicalCluster": "lsrc-1", "identityPoolId": "pool-1",
    });
    let headers = json!([{"name": "X-Tenant", "value": "shop"}, {"name": "X-Key", "secretKeyRef": key("key")}]);
    stage.connect(json!({"auth": {"oauth2": oauth2}, "headers": headers})).await;
    until_registry_says(&stage, "RegistryUnauthorized", "rejected the OAuth2 client (HTTP 400, invalid_scope)").await;
    stage.kubectl("annotate rregistry default schemaregistrar.dev/reconcile-requested-at=1").await;
    stage.until_registry_is("default", "True", "Connected").await;

    fake.fail("POST /subjects/{}/versions", 1, Fault::Reply(Answer::empty(401)));
    stage.apply(&stage.schema("orders", V1)).await;
    stage.until_version("orders", 1).await;
    let sent = fake.log().pop().unwrap().headers;
    for (name, value) in [
        ("authorization", "Bearer canary-second"),
        ("target-sr-cluster", "lsrc-1"),
        ("confluent-identity-pool-id", "pool-1"),
        ("x-tenant", "shop"),
        ("x-key", "canary-key"),
    ] {
        assert!(sent.contains(&(name.into(), value.into())), "{name}: {sent:?}");
    }
    let requests = provider.log();
    assert_eq!(requests.len(), 3);
    assert_eq!(requests[2].request.body, b"grant_type=client_credentials&scope=a+b");
    assert!(requests[2].headers.iter().all(|(name, _)| name != "x-key"));

    fake.fail("POST /subjects/{}/versions", 100, Fault::Reply(Answer::error(403, 403, "canary-second, canary-key")));
    stage.apply(&stage.schema("orders", WITH_COUPON)).await;
    stage.until_message("Schema", "orders", "(***, ***)").await;
    end_without_leaks(stage, &[]).await;
}

#[tokio::test]
async fn an_account_that_may_not_read_config_or_mode_can_manage_schemas() {
    for (name, flavour) in [("auth-least-confluent", Flavour::Confluent), ("auth-least-karapace", Flavour::Karapace)] {
        let fake = Fake::start(flavour).await;
        for route in ["GET /config", "GET /config/{}", "GET /mode", "GET /mode/{}"] {
            fake.fail(route, 1000, Fault::Reply(Answer::error(403, 403, "!authorized")));
        }
        let stage = Stage::bare(shared().await, name, &fake.url()).await;
        stage.connect(json!({})).await;
        stage.apply(&stage.schema("orders", V1)).await;
        let first = stage.until_version("orders", 1).await;
        assert_eq!(first.text("/status/compatibility/level"), "");
        assert_eq!(first.text("/status/compatibility/levelSource"), "Unknown");
        stage.apply(&stage.schema("orders", WITH_CURRENCY)).await;
        assert!(stage.until_schema_is("orders", "False", "RefusedByEngine").await.message().contains("currency"));

        // A NONE that cannot be read counts only once it is declared.
        stage.registry.set_level(&stage.subject("orders"), "NONE").await;
        assert_eq!(stage.recheck("orders").await.latest(), Some(1));
        stage.apply_schema("orders", WITH_CURRENCY, json!({"compatibility": "NONE"})).await;
        stage.until_version("orders", 2).await;
        stage.end().await;
    }
}

#[tokio::test]
async fn wrong_new_password_is_logged_and_makes_the_registry_count_as_down() {
    let fake = Fake::start(Flavour::Confluent).await;
    let stage = Stage::bare(shared().await, "auth-rotated", &fake.url()).await;
    let is_up = async |value: u8| {
        let series =
            format!("schema_registrar_registry_up{{namespace=\"{}\",name=\"default\"}} {value}", stage.namespace);
        stage.world.metrics().await.contains(&series)
    };
    let rotate = async |password| stage.apply_secret("sr", json!({"username": "canary", "password": password})).await;
    rotate("canary-right").await;
    stage.connect_and_wait(json!({"auth": basic()})).await;

    fake.fail("*", 1000, Fault::Reply(Answer::error(401, 401, "Unauthorized")));
    rotate("canary-wrong").await;
    until_registry_says(&stage, "RegistryUnauthorized", "correct Secret").await;
    assert!(is_up(0).await);

    fake.heal();
    rotate("canary-right").await;
    stage.until_registry_is("default", "True", "Connected").await;
    assert!(is_up(1).await);
    let log = stage.world.log();
    let warnings = log.lines().filter(|line| line.contains(&stage.namespace) && line.contains("cannot log in"));
    assert_eq!(warnings.count(), 1, "{log}");
    end_without_leaks(stage, &[]).await;
}
