//! Confluent behaviour that Apicurio lacks: rollback, revert, modes, unknown write outcomes and stale reads. Uses the
//! fake registry, which is verified against recordings.

use std::sync::Arc;
use std::time::Duration;

use serde_json::{Value, json};
use test_support::fake::{Answer, Difference, Fake, Fault, Flavour};
use test_support::harness::{TIMEOUT, until};

use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::Stage;
use crate::fixture::timings::outlast_stale_reads;
use crate::fixture::world::shared;

const A: &str = r#"{"type":"record","name":"Order","fields":[{"name":"id","type":"string"}]}"#;
/// Compatible with A both ways.
const B: &str = r#"{"type":"record","name":"Order","fields":[{"name":"id","type":"string"},{"name":"coupon","type":"string","default":""}]}"#;
/// Breaks BACKWARD against A: data of A has no currency.
const C: &str =
    r#"{"type":"record","name":"Order","fields":[{"name":"id","type":"string"},{"name":"currency","type":"string"}]}"#;

const LATEST: &str = "GET /subjects/{}/versions/latest";
const REGISTER: &str = "POST /subjects/{}/versions";

async fn stage(namespace: &str, flavour: Flavour) -> (Stage<'static>, Fake) {
    Stage::with_fake(&format!("confluent-{namespace}"), flavour).await
}

/// Sets a short request timeout. Only a test that passes however many requests time out may do that.
async fn time_out_soon(stage: &Stage<'_>) {
    stage.connect_and_wait(json!({"limits": {"timeoutSeconds": 2, "requestsPerSecond": 1000}})).await;
}

/// Applies the Schema `orders` and waits until it is in sync.
async fn orders(stage: &Stage<'_>, text: &str) -> Arc<Snapshot> {
    stage.apply(&stage.schema("orders", text)).await;
    stage.until_schema_is("orders", "True", "InSync").await
}

/// Resources that were never reconciled have no observed generation, so the usual waits do not apply.
async fn until_paused(stage: &Stage<'_>, resources: &[(&str, &str)]) {
    for (kind, name) in resources {
        until(&format!("{kind} {name} to be paused"), TIMEOUT, async || {
            stage.record.newest(kind, name).filter(|newest| newest.reason() == "Paused").ok_or("it is not")
        })
        .await;
    }
}

fn with(mut schema: Value, field: &str, value: &str) -> Value {
    schema["spec"][field] = json!(value);
    schema
}

fn error(status: u16, code: i64) -> Answer {
    Answer::error(status, code, "told to fail")
}

#[tokio::test]
async fn html_response_for_one_subject_fails_its_schema_but_not_the_registry() {
    let (stage, fake) = stage("page", Flavour::Confluent).await;
    orders(&stage, A).await;
    let page = Answer::text(200, "text/html", "<!DOCTYPE html><html><body>Please log in</body></html>");
    for answer in [page, Answer::empty(200)] {
        for route in ["GET /subjects/{}/versions", "GET /subjects/{}/versions/latest"] {
            fake.fail(route, usize::MAX, Fault::Reply(answer.clone()));
        }
        let reported = stage.until_schema_is("orders", "False", "RegistryError").await;
        assert!(reported.message().contains("GET /subjects/{subject}/versions/latest"), "{reported}");
        let registry = stage.record.newest("SchemaRegistry", "default").expect("it is there");
        assert_eq!(registry.reason(), "Connected", "it answers: {registry}");
        fake.heal();
        stage.until_schema_is("orders", "True", "InSync").await;
    }
    assert_eq!(fake.count(REGISTER), 1);
    stage.end().await;
}

#[tokio::test]
async fn applied_write_with_a_lost_response_is_read_back_and_not_repeated() {
    let (stage, fake) = stage("unknown-done", Flavour::Confluent).await;
    orders(&stage, A).await;
    time_out_soon(&stage).await;
    let lost = [
        Fault::DoneNeverAnswer,
        Fault::DoneReset,
        Fault::DoneReply(error(500, 50001)),
        Fault::DoneReply(error(500, 50002)),
        Fault::DoneReply(error(504, 504)),
    ];
    for (round, fault) in lost.into_iter().enumerate() {
        let text = B.replace("coupon", &format!("coupon{round}"));
        fake.clear_log();
        fake.fail(REGISTER, 1, fault.clone());
        let found = orders(&stage, &text).await;
        assert_eq!(found.latest(), Some(round as i64 + 2), "{fault:?}");
        assert_eq!(fake.count(REGISTER), 1, "{fault:?}");
    }
    stage.end().await;
}

#[tokio::test]
async fn lost_write_is_repeated_after_the_read_back_timeout() {
    let (stage, fake) = stage("unknown-lost", Flavour::Confluent).await;
    orders(&stage, A).await;
    time_out_soon(&stage).await;
    fake.clear_log();
    fake.fail(REGISTER, 1, Fault::NeverAnswer);
    stage.apply(&stage.schema("orders", B)).await;
    assert_eq!(stage.until_schema_is("orders", "True", "InSync").await.latest(), Some(2));
    let history = stage.record.history("Schema", "orders");
    assert!(history.iter().any(|it| it.reason() == "AwaitingReadback" && it.is("Reconciling")), "{history:#?}");
    assert_eq!(fake.count(REGISTER), 2);
    stage.end().await;
}

/// Simulates a Kafka outage: reads are still served from memory.
#[tokio::test]
async fn failing_backend_store_is_reported_and_writes_are_retried_with_backoff() {
    let (stage, fake) = stage("no-store", Flavour::Confluent).await;
    orders(&stage, A).await;
    fake.clear_log();
    let rejected = || Fault::Reply(Answer::error(500, 50001, "Error in the backend data store"));
    fake.fail(REGISTER, 100, rejected());
    fake.fail("PUT /config/{}", 100, rejected());
    stage.apply(&stage.schema("orders", B)).await;
    stage.apply(&stage.config("parcels", "FULL")).await;
    let config = stage.until_config_is("parcels", "False", "RegistryError").await;
    let schema = stage.until_schema_is("orders", "False", "RegistryError").await;
    for reported in [&config, &schema] {
        assert!(
            reported.message().contains("(status 500/50001: Error in the backend data store"),
            "{}",
            reported.message()
        );
    }
    let levels = |it: &Snapshot| it.object.pointer("/status/compatibility/levels").cloned();
    let history = stage.record.history("Schema", "orders");
    let reported = history.iter().filter(|it| it.generation() == 2 && it.is_observed()).collect::<Vec<_>>();
    assert!(reported.iter().all(|it| levels(it).is_some()), "what was found out about the change stays: {reported:#?}");

    // Drift checks pass meanwhile.
    for route in [REGISTER, "PUT /config/{}"] {
        fake.until_count(route, 5).await;
        let pauses = fake.pauses(route);
        let least = [0.75, 1.5, 3.0, 6.0].map(Duration::from_secs_f64);
        assert!(pauses.iter().zip(least).all(|(pause, least)| *pause >= least), "{route}: {pauses:?}");
    }
    assert!(stage.record.all().iter().all(|it| !it.is("Stalled")), "an outage needs no person");
    assert_eq!(stage.record.newest("Schema", "orders").unwrap().conditions(), schema.conditions());

    fake.heal();
    stage.until_config_is("parcels", "True", "InSync").await;
    assert_eq!(stage.until_schema_is("orders", "True", "InSync").await.latest(), Some(2));
    stage.end().await;
}

#[tokio::test]
async fn write_is_not_repeated_while_registry_reads_lag() {
    let (stage, fake) = stage("lag", Flavour::Confluent).await;
    stage.set_timings(outlast_stale_reads);
    stage.connect_and_wait(json!({})).await;
    orders(&stage, A).await;
    fake.clear_log();
    // Hold the registration, so that reads lag only from then on.
    fake.fail(REGISTER, 1, Fault::Hold);
    stage.apply(&stage.schema("orders", B)).await;
    fake.until_count(REGISTER, 1).await;
    fake.lag(usize::MAX);
    fake.release();
    fake.until_count(LATEST, fake.count(LATEST) + 3).await;
    fake.lag(0);
    assert_eq!(stage.until_schema_is("orders", "True", "InSync").await.latest(), Some(2));
    let history = stage.record.history("Schema", "orders");
    assert!(history.iter().any(|it| it.reason() == "AwaitingReadback" && it.is("Reconciling")), "{history:#?}");
    assert_eq!(fake.count(REGISTER), 1, "never written twice");
    stage.end().await;
}

#[tokio::test]
async fn rejection_reports_the_rule_path_and_version_of_the_violation() {
    let (stage, _fake) = stage("reasons", Flavour::Confluent).await;
    orders(&stage, A).await;
    stage.apply(&stage.schema("orders", C)).await;
    let rejected = stage.until_schema_is("orders", "False", "Incompatible").await;
    let violation = &rejected.object["status"]["compatibility"]["violations"][0];
    assert_eq!(violation["rule"], "READER_FIELD_MISSING_DEFAULT_VALUE", "{rejected}");
    assert_eq!((&violation["path"], &violation["version"]), (&json!("/fields/1"), &json!(1)), "{violation}");
    assert!(
        rejected.message().starts_with("rejected: not BACKWARD compatible with version 1: "),
        "{}",
        rejected.message()
    );
    stage.end().await;
}

#[tokio::test]
async fn server_errors_for_one_schema_are_retried_and_do_not_affect_other_schemas() {
    let (stage, fake) = stage("fails-over-one", Flavour::Confluent).await;
    fake.fail(REGISTER, 3, Fault::Reply(error(500, 500)));
    stage.apply(&stage.schema("orders", A)).await;
    fake.until_count(REGISTER, 1).await;
    stage.apply(&stage.schema("parcels", &A.replace("Order", "Parcel"))).await;

    stage.until_version("parcels", 1).await;
    stage.until_version("orders", 1).await;
    assert_eq!(fake.count(REGISTER), 3 + 2, "each failed request is repeated once");
    let history = stage.record.history("Schema", "orders");
    let failed = history.iter().find(|orders| orders.reason() == "RegistryError").expect("the error is reported");
    assert!(failed.is("Reconciling"), "{failed}");
    assert!(
        stage.record.history("SchemaRegistry", "default").iter().all(|registry| registry.state("Ready") != "False")
    );
    stage.end().await;
}

#[tokio::test]
async fn schema_and_level_applied_together_converge_with_the_level_written_first() {
    let (stage, fake) = stage("level-first", Flavour::Confluent).await;
    // A first version has no grace period, so the operator is paused until it has seen both.
    let paused = |value: Value| json!({"metadata": {"annotations": {"schemaregistrar.dev/paused": value}}});
    stage.patch("SchemaRegistry", "default", paused(json!("true"))).await;
    stage.until_registry_is("default", "Unknown", "Paused").await;
    stage.apply_all(&[stage.schema("orders", A), stage.config("orders", "FULL_TRANSITIVE")]).await;
    until_paused(&stage, &[("Schema", "orders"), ("SubjectConfig", "orders")]).await;

    stage.patch("SchemaRegistry", "default", paused(Value::Null)).await;

    let first = stage.until_schema_is("orders", "True", "InSync").await;
    stage.until_config_is("orders", "True", "InSync").await;
    assert_eq!(first.latest(), Some(1));
    let writes: Vec<_> =
        fake.log().into_iter().filter(|logged| logged.request.is_write()).map(|write| write.route).collect();
    assert_eq!(writes, ["PUT /config/{}", REGISTER]);
    stage.end().await;
}

#[tokio::test]
async fn failed_restore_of_a_level_is_retried_and_does_not_count_towards_the_limit() {
    let (stage, fake) = stage("put-back", Flavour::Confluent).await;
    orders(&stage, A).await;
    stage.apply(&stage.config("orders", "FULL")).await;
    stage.until_config_is("orders", "True", "InSync").await;
    fake.fail("PUT /config/{}", 3, Fault::Reply(error(500, 50003)));
    let path = format!("/config/{}", stage.subject("orders"));
    assert_eq!(fake.behind("PUT", &path, json!({"compatibility": "NONE"})).status, 200);

    until("the level to be put back", TIMEOUT, async || {
        let reported = stage.events("SubjectConfig", "orders").await;
        if reported.iter().any(|it| it.contains("LevelSet") || it.contains("LevelPutBack")) {
            Ok(())
        } else {
            Err(reported.join("\n"))
        }
    })
    .await;
    let config = stage.until_config_is("orders", "True", "InSync").await;
    assert_eq!(config.text("/status/compatibility/level"), "FULL");
    assert!(stage.record.history("SubjectConfig", "orders").iter().all(|it| it.reason() != "NotHeld"));
    stage.end().await;
}

/// Both resources are queued together; the level must be set first.
#[tokio::test]
async fn change_waits_for_its_level_after_switching_from_observe_to_full() {
    let (stage, fake) = stage("no-longer-observed", Flavour::Confluent).await;
    assert_eq!(fake.behind("PUT", "/config", json!({"compatibility": "NONE"})).status, 200);
    orders(&stage, A).await;
    let management = |management: &str| json!({"spec": {"management": management}});
    stage.patch("SchemaRegistry", "default", management("Observe")).await;
    stage.until_registry_is("default", "True", "Connected").await;
    stage.apply(&stage.config("orders", "FULL")).await;
    stage.until_config_is("orders", "False", "Planned").await;
    stage.apply(&stage.schema("orders", C)).await;
    let predicted = stage.until_schema_is("orders", "False", "RefusedByEngine").await;
    assert!(predicted.message().contains("would be set to FULL first"), "{}", predicted.message());

    fake.fail("PUT /config/{}", 1, Fault::Delay(Duration::from_secs(1)));
    stage.patch("SchemaRegistry", "default", management("Full")).await;
    stage.until_config_is("orders", "True", "InSync").await;
    stage.until_schema_is("orders", "False", "Incompatible").await;
    assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [1]);
    stage.end().await;
}

/// The next drift check is ten minutes away.
#[tokio::test]
async fn rejection_names_the_new_global_level_before_the_next_drift_check() {
    let fake = Fake::start(Flavour::Confluent).await;
    let stage = Stage::bare(shared().await, "confluent-global-level", &fake.url()).await;
    stage.apply(&stage.default_registry()).await;
    stage.until_registry_is("default", "True", "Connected").await;
    orders(&stage, C).await;
    assert_eq!(fake.behind("PUT", "/config", json!({"compatibility": "FORWARD"})).status, 200);

    // Passes BACKWARD: C has every field that A reads.
    stage.apply(&stage.schema("orders", A)).await;
    let is_right = |it: &Snapshot| it.reason() == "Incompatible" && it.text("/status/compatibility/level") == "FORWARD";
    let rejected = stage.until("Schema", "orders", "refused under FORWARD", TIMEOUT, is_right).await;
    assert!(rejected.message().contains("not FORWARD compatible"), "{}", rejected.message());
    stage.end().await;
}

/// Must not wait for the full check that runs on every sixth drift poll.
#[tokio::test]
async fn history_violation_clears_at_the_next_drift_check_after_its_version_is_deleted() {
    let (stage, fake) = stage("in-the-way", Flavour::Confluent).await;
    for text in [C, A, B] {
        orders(&stage, text).await;
    }
    stage.apply(&stage.config("orders", "FULL_TRANSITIVE")).await;
    let broken = |it: &Snapshot| it.is("Ready") && it.object.pointer("/status/history/violations").is_some();
    stage.until("SubjectConfig", "orders", "broken", TIMEOUT, broken).await;
    let breaks = |it: &Snapshot| it.is("Ready") && it.state("Compatible") == "False";
    let reported = stage.until("Schema", "orders", "reported to violate its new level", TIMEOUT, breaks).await;
    assert_eq!(reported.text("/status/compatibility/levels/FULL_TRANSITIVE"), "Incompatible", "{reported}");

    stage.vet().await;
    // Each drift check begins by reading the global mode. Holding that read lets exactly one check through.
    fake.fail("GET /mode", usize::MAX, Fault::Hold);
    fake.until_count("GET /mode", fake.count("GET /mode") + 1).await;
    fake.behind("DELETE", &format!("/subjects/{}/versions/1", stage.subject("orders")), Value::Null);
    fake.release();
    stage.until("SubjectConfig", "orders", "in order", TIMEOUT, |it| it.is("Ready") && !broken(it)).await;
    stage.until("Schema", "orders", "in order", TIMEOUT, |it| it.is("Ready") && !breaks(it)).await;
    stage.end().await;
}

/// These reconciles have started but have not sent their writes.
#[tokio::test]
async fn queued_reconciles_do_not_write_after_the_registry_is_paused() {
    let (stage, fake) = stage("paused-queue", Flavour::Confluent).await;
    let mut registry = stage.default_registry();
    registry["spec"]["limits"] = json!({"maxInFlight": 1, "timeoutSeconds": 120, "requestsPerSecond": 1000});
    stage.apply(&registry).await;
    stage.until_registry_is("default", "True", "Connected").await;
    fake.fail(REGISTER, 1, Fault::Hold);
    let names = ["a", "b", "c", "d"];
    stage.apply_all(&names.map(|name| stage.schema(name, A))).await;
    fake.until_count(REGISTER, 1).await;
    let paused = |value: Value| json!({"metadata": {"annotations": {"schemaregistrar.dev/paused": value}}});
    stage.patch("SchemaRegistry", "default", paused(json!("true"))).await;
    stage.until_registry_is("default", "Unknown", "Paused").await;
    fake.release();
    until_paused(&stage, &names.map(|name| ("Schema", name))).await;
    assert_eq!(fake.count(REGISTER), 1);

    stage.patch("SchemaRegistry", "default", paused(Value::Null)).await;
    for name in names {
        stage.until_schema_is(name, "True", "InSync").await;
    }
    assert_eq!(fake.count(REGISTER), names.len());
    stage.end().await;
}

#[tokio::test]
async fn change_during_an_outage_is_registered_when_the_registry_restarts() {
    let (stage, fake) = stage("stops", Flavour::Confluent).await;
    orders(&stage, A).await;
    fake.stop();
    stage.until_registry_is("default", "False", "RegistryUnavailable").await;
    stage.apply(&stage.schema("orders", B)).await;
    let waiting = stage.until_schema_is("orders", "False", "RegistryUnavailable").await;
    assert!(waiting.is("Reconciling") && !waiting.is("Stalled"), "{waiting}");
    assert_eq!(waiting.latest(), Some(1), "status keeps the last known version");

    fake.restart().await;
    stage.until_version("orders", 2).await;
    stage.until_registry_is("default", "True", "Connected").await;
    stage.end().await;
}

#[rstest::rstest]
#[case("JSON", r#"{"type":"string"}"#, r#"{"type":"integer"}"#, "TYPE_CHANGED")]
#[case(
    "PROTOBUF",
    "syntax = 'proto3'; message A { string a = 1; }",
    "syntax = 'proto3'; message A { int64 a = 1; }",
    "FIELD_SCALAR_KIND_CHANGED"
)]
#[tokio::test]
async fn a_breaking_change_is_rejected_without_a_register_call(
    #[case] format: &str,
    #[case] old: &str,
    #[case] new: &str,
    #[case] rule: &'static str,
) {
    let (stage, fake) = stage(&format!("rejects-{}", format.to_lowercase()), Flavour::Confluent).await;
    fake.judge(move |_| vec![Difference::Words(format!("{{errorType:\"{rule}\", description:\"changed\"}}"))]);
    stage.apply(&with(stage.schema("orders", old), "schemaType", format)).await;
    stage.until_schema_is("orders", "True", "InSync").await;
    stage.apply(&with(stage.schema("orders", new), "schemaType", format)).await;
    let rejected = stage.until_schema_is("orders", "False", "Incompatible").await;
    assert_eq!(rejected.text("/status/compatibility/violations/0/rule"), rule, "{rejected}");
    assert_eq!(fake.count(REGISTER), 1);
    stage.end().await;
}
