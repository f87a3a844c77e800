//! The basic lifecycle: the registry matches the spec, or the status explains why not.

use serde_json::json;
use test_support::harness::{TIMEOUT, until};

use crate::fixture::features::Feature;
use crate::fixture::orders::{V1, WITH_COUPON, WITH_CURRENCY, WITH_CURRENCY_FIXED};
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::Stage;

#[tokio::test]
async fn the_first_version_is_registered() {
    let stage = Stage::new("first").await;
    stage.apply(&stage.schema("orders", V1)).await;

    let orders = stage.until_schema_is("orders", "True", "InSync").await;
    assert_eq!(orders.latest(), Some(1));
    assert_eq!(orders.applied(), Some(1));
    assert_eq!(orders.text("/status/compatibility/level"), "BACKWARD");
    assert_eq!(orders.text("/status/compatibility/levelSource"), "Global");
    assert_eq!(stage.registry.texts(&stage.subject("orders")).await.len(), 1);
    assert_eq!(stage.events("Schema", "orders").await, Vec::<String>::new(), "nothing to tell a person");
    stage.end().await;
}

#[tokio::test]
async fn a_compatible_change_becomes_the_next_version() {
    let stage = Stage::new("compatible").await;
    stage.apply(&stage.schema("orders", V1)).await;
    stage.until_schema_is("orders", "True", "InSync").await;

    stage.apply(&stage.schema("orders", WITH_COUPON)).await;
    let orders = stage.until_schema_is("orders", "True", "InSync").await;
    assert_eq!(orders.latest(), Some(2));
    let texts = stage.registry.texts(&stage.subject("orders")).await;
    assert_eq!(texts.len(), 2);
    assert!(texts[1].contains("coupon"), "{texts:?}");
    let event = stage.until_event("Schema", "orders", "Normal Registered: ").await;
    assert!(event.contains("version 2"), "{event}");
    stage.end().await;
}

#[tokio::test]
async fn an_incompatible_change_is_rejected_until_it_is_fixed() {
    let stage = Stage::new("refused").await;
    stage.apply(&stage.schema("orders", V1)).await;
    stage.until_schema_is("orders", "True", "InSync").await;

    stage.apply(&stage.schema("orders", WITH_CURRENCY)).await;
    let orders = stage.until_schema_is("orders", "False", "Incompatible").await;
    assert!(orders.is("Stalled"));
    assert_eq!(orders.state("Compatible"), "False");
    assert_eq!((orders.latest(), orders.applied()), (Some(1), Some(1)), "status keeps the registered version");
    assert_eq!(orders.object["status"]["compatibility"]["compatible"], false);
    assert_eq!(orders.text("/status/compatibility/comparedVersions"), "1");
    assert!(orders.message().contains("BACKWARD") && orders.message().contains("version 1"), "{}", orders.message());
    assert_eq!(stage.registry.texts(&stage.subject("orders")).await.len(), 1, "nothing was written");
    stage.until_event("Schema", "orders", "Warning Incompatible: ").await;

    stage.apply(&stage.schema("orders", WITH_CURRENCY_FIXED)).await;
    let orders = stage.until_schema_is("orders", "True", "InSync").await;
    assert_eq!((orders.latest(), orders.is("Stalled")), (Some(2), false));
    assert!(orders.object["status"]["compatibility"].get("violations").is_none(), "old violations are removed");
    stage.end().await;
}

#[tokio::test]
async fn formatting_change_registers_no_version() {
    let stage = Stage::new("formatting").await;
    stage.apply(&stage.schema("orders", WITH_COUPON)).await;
    let before = stage.until_schema_is("orders", "True", "InSync").await;

    let compact = serde_json::from_str::<serde_json::Value>(WITH_COUPON).unwrap().to_string();
    assert_ne!(compact, WITH_COUPON);
    stage.apply(&stage.schema("orders", &compact)).await;
    let after = stage.until_schema_is("orders", "True", "InSync").await;
    assert!(after.generation() > before.generation());
    assert_eq!(after.object["status"]["lastApplied"], before.object["status"]["lastApplied"]);
    assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [1]);
    assert!(stage.record.history("Schema", "orders").iter().all(|it| it.reason() != "Incompatible"));
    stage.end().await;
}

#[tokio::test]
async fn a_subject_config_tightens_the_level_of_its_subject() {
    let stage = Stage::new("tightened").await;
    stage.apply(&stage.schema("orders", V1)).await;
    stage.until_schema_is("orders", "True", "InSync").await;

    stage.apply(&stage.config("orders", "FULL")).await;
    let config = stage.until_config_is("orders", "True", "InSync").await;
    assert_eq!(config.text("/status/compatibility/levelSource"), "Subject");
    assert_eq!(stage.registry.level(&stage.subject("orders")).await.as_deref(), Some("FULL"));

    // Passes BACKWARD, but under FULL the old reader has to read the new data too, and misses id.
    let without_id = r#"{"type": "record", "name": "Order", "fields": []}"#;
    stage.apply(&stage.schema("orders", without_id)).await;
    let orders = stage.until_schema_is("orders", "False", "Incompatible").await;
    assert_eq!(orders.text("/status/compatibility/level"), "FULL");
    assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [1]);
    stage.end().await;
}

#[tokio::test]
async fn level_changed_by_another_client_is_restored() {
    let stage = Stage::new("level-put-back").await;
    stage.watch_for_drift().await;
    stage.apply(&stage.schema("orders", V1)).await;
    stage.apply(&stage.config("orders", "FULL")).await;
    stage.until_schema_is("orders", "True", "InSync").await;
    stage.until_config_is("orders", "True", "InSync").await;

    let subject = stage.subject("orders");
    stage.registry.set_level(&subject, "NONE").await;
    until("the level to be put back", TIMEOUT, async || match stage.registry.level(&subject).await {
        Some(level) if level == "FULL" => Ok(()),
        other => Err(format!("it is {other:?}")),
    })
    .await;
    stage.until_event("SubjectConfig", "orders", "Normal LevelPutBack: ").await;
    stage.end().await;
}

#[tokio::test]
async fn breaking_change_applied_with_a_looser_level_is_never_reported_as_rejected() {
    let stage = Stage::new("one-commit").await;
    stage.apply_all(&[stage.schema("orders", V1), stage.config("orders", "FULL")]).await;
    stage.until_schema_is("orders", "True", "InSync").await;
    stage.until_config_is("orders", "True", "InSync").await;

    // kubectl applies in this order: the schema first.
    stage.apply_together(&[stage.schema("orders", WITH_CURRENCY), stage.config("orders", "NONE")]).await;
    let orders = stage.until_schema_is("orders", "True", "InSync").await;
    assert_eq!((orders.latest(), orders.text("/status/compatibility/level")), (Some(2), "NONE"));
    let rejected = |it: &Snapshot| it.is("Stalled") || it.reason() == "Incompatible";
    let flashed: Vec<_> = stage.record.history("Schema", "orders").into_iter().filter(|it| rejected(it)).collect();
    assert!(flashed.is_empty(), "it was briefly reported as rejected: {}", flashed[0]);
    assert!(stage.events("Schema", "orders").await.iter().all(|it| it.starts_with("Normal ")));
    stage.end().await;
}

#[tokio::test]
async fn a_breaking_change_in_one_commit_with_a_stricter_level_is_rejected() {
    let stage = Stage::new("stricter-together").await;
    let names = ["a", "b", "c", "d", "e", "f"];
    // Helm applies in this order: all schemas first.
    let commit = |text: &str, level: &str| {
        let schemas = names.map(|name| stage.schema(name, text));
        let configs = names.map(|name| stage.config(name, level));
        schemas.into_iter().chain(configs).collect::<Vec<_>>()
    };
    stage.apply_all(&commit(V1, "NONE")).await;
    for name in names {
        stage.until_schema_is(name, "True", "InSync").await;
        stage.until_config_is(name, "True", "InSync").await;
    }

    stage.apply_together(&commit(WITH_CURRENCY, "BACKWARD")).await;
    for name in names {
        stage.until_schema_is(name, "False", "Incompatible").await;
        assert_eq!(stage.registry.versions(&stage.subject(name)).await, [1], "{name}");
    }
    stage.end().await;
}

#[tokio::test]
async fn schema_and_subject_config_applied_together_both_become_ready() {
    let stage = Stage::new("level-first").await;
    stage.apply_all(&[stage.schema("orders", V1), stage.config("orders", "FULL")]).await;
    stage.until_config_is("orders", "True", "InSync").await;
    let orders = stage.until_schema_is("orders", "True", "InSync").await;
    assert_eq!(orders.latest(), Some(1));
    stage.end().await;
}

#[tokio::test]
async fn avro_comments_are_accepted_and_editing_them_registers_no_version() {
    let Some(stage) = Stage::with("comments", Feature::AvroComments).await else { return };
    stage.apply(&stage.schema("orders", &format!("// one order\n{V1}"))).await;
    stage.until_schema_is("orders", "True", "InSync").await;

    stage.apply(&stage.schema("orders", &format!("/* an order */ {V1}"))).await;
    let orders =
        stage.until("Schema", "orders", "reconciled again", TIMEOUT, |it| it.is_observed() && it.is("Ready")).await;
    assert_eq!(orders.latest(), Some(1));
    assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [1]);
    stage.end().await;
}

#[tokio::test]
async fn changing_the_schema_type_is_rejected_as_incompatible() {
    let stage = Stage::new("type-change").await;
    stage.apply(&stage.schema("orders", V1)).await;
    stage.until_schema_is("orders", "True", "InSync").await;

    let spec = json!({"subject": stage.subject("orders"), "schemaType": "JSON", "schema": r#"{"type": "object"}"#});
    stage.apply(&stage.resource("Schema", "orders", spec)).await;
    let orders = stage.until_schema_is("orders", "False", "Incompatible").await;
    assert!(orders.message().contains("AVRO to JSON"), "{}", orders.message());
    assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [1]);
    stage.end().await;
}

#[tokio::test]
async fn observe_mode_reports_verdicts_without_writing() {
    let stage = Stage::new("observed-verdicts").await;
    let mut registry = stage.default_registry();
    stage.register("orders", V1, 1).await;
    registry["spec"]["management"] = json!("Observe");
    stage.apply(&registry).await;
    stage.until_registry_is("default", "True", "Connected").await;

    stage.apply(&stage.schema("orders", WITH_COUPON)).await;
    let planned = stage.until_schema_is("orders", "False", "Planned").await;
    assert_eq!(
        planned.text("/status/plan"),
        format!("would register the version after 1 of subject {:?}", stage.subject("orders"))
    );
    stage.apply(&stage.schema("orders", WITH_CURRENCY)).await;
    let rejected = stage.until_schema_is("orders", "False", "Incompatible").await;
    assert!(rejected.message().contains("currency"), "{}", rejected.message());
    assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [1]);
    stage.end().await;
}

#[tokio::test]
async fn correction_of_a_soft_deleted_version_is_registered() {
    let text = |more: &str| test_support::harness::workspace::record("Corrected", &format!("id:string {more}"));
    let stage = Stage::new("corrected").await;
    stage.watch_for_drift().await;
    stage.register("orders", &text("a:int=0"), 1).await;
    stage.register("orders", &text("a:int=0 bad:int=0"), 2).await;
    stage.vet().await;
    let latest = format!("/subjects/{}/versions/2", stage.subject("orders"));
    stage.registry.send(reqwest::Method::DELETE, &latest, None).await.ok();
    stage.until_schema_is("orders", "False", "VersionMissing").await;

    stage.apply(&stage.schema("orders", &text("a:int=0 good:int=0"))).await;

    let orders = stage.until_decided("Schema", "orders").await;
    assert_eq!((orders.reason(), orders.latest()), ("InSync", Some(3)), "{orders}");
    stage.end_without_vetting().await;
}
