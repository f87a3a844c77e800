//! `plan` and `check` reject what the operator denies, where their input shows it.

use serde_json::{Value, json};
use test_support::fake::{Fake, Flavour};
use test_support::harness::workspace::Workspace;

use crate::behaviour::overrides::offered;
use crate::behaviour::predictions::{Prediction, plan_command, prediction};
use crate::fixture::orders::{V1, WITH_CURRENCY};
use crate::fixture::stage::{Stage, with_spec};
use crate::fixture::world::World;

fn assert_all_reject(predictions: &[(&str, Prediction)]) {
    let wrong = predictions.iter().filter(|(_, predicted)| !predicted.is("rejected"));
    let wrong: Vec<_> = wrong.map(|(command, predicted)| format!("{command}: {predicted}")).collect();
    assert!(wrong.is_empty(), "the operator denies it, but:\n{}", wrong.join("\n"));
}

#[tokio::test]
async fn an_override_of_another_namespaces_level_is_predicted_as_denied() {
    let (stage, fake) = Stage::with_fake("predict-override", Flavour::Confluent).await;
    stage.register("orders", V1, 1).await;
    let overriding = with_spec(stage.schema("orders", WITH_CURRENCY), offered(&stage).await);
    let platform = Stage::bare(stage.world, "predict-override-platform", &fake.url()).await;
    let config = with_spec(platform.config("orders", "FULL"), json!({"subject": stage.subject("orders")}));
    platform.apply_all(&[platform.default_registry(), config.clone()]).await;
    platform.until_config_is("orders", "True", "InSync").await;
    let rejected = stage.recheck("orders").await;
    assert!(!rejected.object["status"].to_string().contains("add to spec"), "{rejected}");
    let workspace = Workspace::new();
    for (directory, schema) in [("old", &stage.schema("orders", V1)), ("new", &overriding)] {
        let resources = [&stage.default_registry(), &platform.default_registry(), &config, schema];
        workspace.write(&format!("{directory}/input.yaml"), resources.map(Value::to_string).join("\n---\n"));
    }

    let predictions = [
        ("plan", Prediction::of(&workspace, &plan_command(&stage), "Schema").await),
        ("check", Prediction::of(&workspace, "check --against old", "Schema").await),
    ];

    stage.apply(&overriding).await;
    stage.until_schema_is("orders", "False", "AccessDenied").await;
    assert_all_reject(&predictions);
    tokio::join!(stage.end(), platform.end());
}

/// Without rules no namespace is admitted, so its labels need not be in the input.
#[tokio::test]
async fn cluster_registry_without_access_rules_is_predicted_to_deny_every_namespace() {
    let (world, fake) = (World::lease("predict-access").await, Fake::start(Flavour::Confluent).await);
    let stage = Stage::bare(&world, "predict-access", &fake.url()).await;
    let mut registry = stage.resource("ClusterSchemaRegistry", "main", json!({"urls": [fake.url()]}));
    registry["metadata"] = json!({"name": "main"});
    let reference = json!({"registryRef": {"kind": "ClusterSchemaRegistry", "name": "main"}});
    let namespace = json!({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": stage.namespace}});
    let input = [registry, with_spec(stage.schema("orders", V1), reference), namespace];

    let predictions = [
        ("plan", prediction(&plan_command(&stage), &input, "Schema").await),
        ("check", prediction("check", &input, "Schema").await),
        ("plan without the Namespace", prediction(&plan_command(&stage), &input[..2], "Schema").await),
        ("check without the Namespace", prediction("check", &input[..2], "Schema").await),
    ];

    stage.apply_all(&input[..2]).await;
    stage.until_message("Schema", "orders", "admit this namespace").await;
    assert!(stage.registry.versions(&stage.subject("orders")).await.is_empty());
    assert_all_reject(&predictions);
    stage.end().await;
}
