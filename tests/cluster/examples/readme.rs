//! The operator does what the README shows.

use serde_json::{Value, json};
use test_support::fake::{Fake, Flavour};

use crate::fixture::stage::Stage;
use crate::fixture::world::World;

const README: &str = include_str!("../../../README.md");
const NAME: &str = "orders-value";

/// The code blocks in a language.
fn blocks(language: &str) -> Vec<&'static str> {
    README.split("```").filter_map(|block| block.strip_prefix(language)).collect()
}

fn patched(text: &str, diff: &str) -> String {
    let [removed, added] =
        ['-', '+'].map(|sign| diff.lines().filter_map(|line| line.strip_prefix(sign)).collect::<Vec<_>>().join("\n"));
    text.replace(&removed, &added)
}

async fn apply(stage: &Stage<'_>, yaml: &str) {
    let yaml = yaml.replace("http://schema-registry.kafka:8081", stage.registry.url());
    let mut resources: Vec<Value> = serde_saphyr::from_multiple(&yaml).expect("manifests are YAML");
    for resource in &mut resources {
        resource["metadata"]["namespace"] = json!(stage.namespace);
    }
    stage.kubectl_apply(&resources).await;
}

#[tokio::test]
async fn edit_is_rejected_with_the_shown_event_and_its_fix_is_registered() {
    let (world, fake) = (World::lease("readme").await, Fake::start(Flavour::Confluent).await);
    let stage = Stage::bare(&world, "readme", &fake.url()).await;
    let (first, diffs) = (blocks("yaml")[0], blocks("diff"));
    apply(&stage, first).await;
    stage.until_version(NAME, 1).await;
    stage.until_schema_is(NAME, "True", "InSync").await;

    let broken = patched(first, diffs[0]);
    apply(&stage, &broken).await;

    let event = stage.until_event("Schema", NAME, "Warning Incompatible").await;
    let (_, shown) = blocks("console")[1].split_once("schema-registrar").unwrap();
    assert!(event.ends_with(&shown.split_whitespace().collect::<Vec<_>>().join(" ")), "{event}");

    apply(&stage, &patched(&broken, diffs[1])).await;
    stage.until_version(NAME, 2).await;

    // The same text is compatible with version 2, so the verdict must not blame that one.
    apply(&stage, &broken).await;
    stage.until_message("Schema", NAME, "not BACKWARD_TRANSITIVE compatible: field").await;

    let renamed = patched(&broken, diffs[1]).replace(r#""currency""#, r#""currencyCode""#);
    apply(&stage, &renamed).await;
    stage.until_schema_is(NAME, "False", "LosesData").await;
    apply(&stage, &renamed.replace(r#""currencyCode""#, r#""currencyCode", "aliases": ["currency"]"#)).await;
    stage.until_version(NAME, 3).await;
    stage.kubectl("delete rschema --all").await;
    stage.kubectl("delete schemaregistry --all").await;
    stage.end_without_vetting().await;
}
