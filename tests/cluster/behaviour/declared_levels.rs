//! A change passes every declared level, whatever the apply order and whoever owns the subject.

use serde_json::json;
use test_support::harness::{TIMEOUT, until_next_second};

use crate::fixture::orders::{V1, WITH_CURRENCY};
use crate::fixture::stage::{Stage, with_spec};

#[tokio::test]
async fn change_must_pass_a_subject_config_that_arrives_in_the_same_apply() {
    let stage = Stage::new("new-level").await;
    stage.register("orders", WITH_CURRENCY, 1).await;
    stage
        .as_one_apply(async || {
            // Helm applies kinds one after another, so the operator may look at the Schema before the level exists.
            stage.until_read_after(stage.apply(&stage.schema("orders", V1))).await;
            stage.apply(&stage.config("orders", "FULL")).await;
        })
        .await;
    assert_eq!(stage.until_schema_is("orders", "False", "Incompatible").await.latest(), Some(1));
    stage.end().await;
}

#[tokio::test]
async fn a_schema_sets_its_level_and_can_only_tighten_a_subject_config() {
    let stage = Stage::new("own-level").await;
    let subject = stage.subject("orders");
    let apply = async |kind: &str, level: &str| {
        let text = format!(r#"syntax = "proto3"; message Order {{ {kind} id = 1; }}"#);
        stage.apply_schema("orders", &text, json!({"schemaType": "PROTOBUF", "compatibility": level})).await;
    };
    for (version, kind, level) in [(1, "int32", "FULL"), (2, "string", "NONE")] {
        apply(kind, level).await;
        assert_eq!(stage.until_version("orders", version).await.advice("UndeclaredLevelNone"), None);
        assert_eq!(stage.registry.level(&subject).await.as_deref(), Some(level));
    }
    stage.apply(&stage.config("orders", "BACKWARD")).await;
    stage.until_config_is("orders", "True", "InSync").await;
    apply("double", "NONE").await;
    stage.until_schema_is("orders", "False", "Incompatible").await;
    apply("double", "FULL").await;
    assert!(stage.until_decided("Schema", "orders").await.is("Stalled"));
    stage.apply(&stage.config("orders", "NONE")).await;
    stage.until_config_is("orders", "True", "InSync").await;
    stage.until_message("Schema", "orders", "spec.compatibility requires FULL").await;
    apply("string note = 2; string", "FULL").await;
    stage.until_version("orders", 3).await;
    assert_eq!(stage.registry.level(&subject).await.as_deref(), Some("NONE"));
    stage.end().await;
}

#[tokio::test]
async fn a_level_loosened_by_another_namespace_is_reported_and_the_owners_level_still_counts() {
    let (stage, platform) = (Stage::new("owner").await, Stage::new("platform").await);
    stage.register("orders", V1, 1).await;
    stage.apply(&stage.schema("orders", WITH_CURRENCY)).await;
    stage.until_schema_is("orders", "False", "Incompatible").await;
    let retained = json!({"subject": "owner.orders", "deletionPolicy": "Retain"});
    platform.apply(&with_spec(platform.config("orders", "NONE"), retained)).await;
    let warning = stage.until_event("Schema", "orders", "Warning LevelLoosened").await;
    assert!(warning.contains(r#"SubjectConfig "platform/orders" set the level to NONE"#), "{warning}");

    until_next_second().await;
    stage
        .apply_together(&[stage.config("orders", "FULL"), stage.schema("orders", V1.replace("string", "int").as_str())])
        .await;
    stage.until_config_is("orders", "False", "SubjectConflict").await;
    let rejected = stage.until_message("Schema", "orders", r#"SubjectConfig "owner/orders" requires FULL"#).await;
    assert_eq!(rejected.latest(), Some(2));

    stage.register("orders", WITH_CURRENCY, 2).await;
    stage.delete("SubjectConfig", "orders").await;
    platform.end().await;
    stage.until("Schema", "orders", "warned", TIMEOUT, |it| it.advice("UndeclaredLevelNone").is_some()).await;
    stage.end().await;
}

/// The operator receives each kind's deletions separately, so it may see them in either order.
#[rstest::rstest]
#[case::config_first(["SubjectConfig", "SchemaRegistry"])]
#[case::registry_first(["SchemaRegistry", "SubjectConfig"])]
#[tokio::test]
async fn a_level_that_is_no_longer_declared_is_reported(#[case] kinds: [&str; 2]) {
    let name = format!("undeclared-{}", kinds[0].to_lowercase());
    let (stage, platform) = (Stage::new(&name).await, Stage::new(&format!("{name}-platform")).await);
    let retained = json!({"subject": stage.subject("orders"), "deletionPolicy": "Retain"});
    platform.apply(&with_spec(platform.config("default", "NONE"), retained)).await;
    stage.register("orders", V1, 1).await;
    platform.until_config_is_at_rest("default").await;
    assert_eq!(stage.register("orders", WITH_CURRENCY, 2).await.advice("UndeclaredLevelNone"), None);

    for kind in kinds {
        platform.delete(kind, "default").await;
    }

    stage.until("Schema", "orders", "warned", TIMEOUT, |it| it.advice("UndeclaredLevelNone").is_some()).await;
    tokio::join!(platform.end(), stage.end());
}
