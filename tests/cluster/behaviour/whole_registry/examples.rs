//! Everything in `examples/` and every manifest in the docs becomes Ready, as written except for its connection.

use serde_json::{Value, json};
use test_support::harness::workspace::{Workspace, record};
use test_support::harness::{TIMEOUT, docs};

use crate::fixture::backend::{Backend, Extent};
use crate::fixture::features::Feature;
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::Stage;
use crate::fixture::world::World;

const EXAMPLES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/examples");

/// Applies manifests to the stage's namespace and registry, and waits until each resource is Ready.
async fn become_ready(stage: &Stage<'_>, yaml: &str) {
    let mut resources: Vec<Value> = serde_saphyr::from_multiple(yaml).expect("manifests are YAML");
    resources.retain(|it| it["kind"] != "Namespace");
    for resource in &mut resources {
        resource["metadata"]["namespace"] = json!(stage.namespace);
        if let Some(spec) = resource.get_mut("spec").and_then(Value::as_object_mut).filter(|it| it.contains_key("urls"))
        {
            spec.retain(|field, _| !["auth", "tls", "headers", "implementation"].contains(&field.as_str()));
            spec["urls"] = json!([stage.registry.url()]);
        }
    }
    stage.kubectl_apply(&resources).await;
    for resource in &resources {
        let name = resource["metadata"]["name"].as_str().expect("a name");
        let ready = match resource["kind"].as_str() {
            // Only the commercial editions store rules.
            Some("Schema") if resource["spec"]["ruleSet"].is_object() => {
                let is_settled = |it: &Snapshot| it.is("Ready") || it.reason() == "NotHeld";
                stage.until("Schema", name, "settled", TIMEOUT, is_settled).await;
                continue;
            }
            Some("Schema") => stage.until_schema_is(name, "True", "InSync").await,
            Some("SubjectConfig") => stage.until_config_is(name, "True", "InSync").await,
            Some("SchemaConsumer") => stage.until_consumer_is(name, "True", "Readable").await,
            Some("SchemaRegistry") => stage.until_registry_is(name, "True", "Connected").await,
            _ => continue,
        };
        assert_eq!(ready.advice("RegistryIgnoredChange"), None, "{ready}");
    }
}

/// The YAML files of a directory, as one text.
fn files(directory: &std::path::Path) -> String {
    let paths = std::fs::read_dir(directory).expect("the directory exists").flatten().map(|entry| entry.path());
    let manifests = paths.filter(|path| path.extension().is_some_and(|it| it == "yaml"));
    manifests.map(|path| std::fs::read_to_string(path).expect("it is text") + "\n---\n").collect()
}

#[rstest::rstest]
#[case::plain("")]
#[case::references("references")]
#[case::kustomize("kustomize")]
#[case::staging("gitops/staging")]
#[case::production("gitops/production")]
#[case::generated("generate")]
#[case::consumers("consumers")]
#[tokio::test]
async fn the_examples_become_ready(#[case] directory: &str) {
    let Some(stage) =
        Stage::alone(format!("examples-{}", directory.replace('/', "-")).trim_end_matches('-'), &[]).await
    else {
        return;
    };
    let path = std::path::Path::new(EXAMPLES).join(directory);
    let yaml = if path.join("kustomization.yaml").exists() {
        stage.kubectl(&format!("kustomize {}", path.display())).await
    } else if path.join("registrar.yaml").exists() {
        let workspace = Workspace::new();
        workspace.expect(&format!("generate {} -d out", path.display()), 0, "").await;
        files(&workspace.0.join("out"))
    } else {
        files(&path)
    };
    become_ready(&stage, &yaml).await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn the_platform_examples_become_ready() {
    let selected = Backend::select("examples-platform", Extent::WholeRegistry, &[Feature::CompatibilityPolicy]).await;
    let Some(backend) = selected else { return };
    // A ClusterSchemaRegistry would be seen by every test of the shared cluster.
    let world = World::lease("examples-platform").await;
    let stage = Stage::on(&world, "examples-platform", backend).await;
    stage.connect_and_wait(json!({})).await;
    let yaml = files(&std::path::Path::new(EXAMPLES).join("platform"));
    // The shared registry's rules would deny the other examples.
    let (mut shared, own): (Vec<_>, Vec<_>) =
        yaml.split("\n---\n").partition(|it| it.contains("ClusterSchemaRegistry"));
    // It needs a second server, which `examples::platform` gives it.
    shared.retain(|it| !it.contains("name: previews\n"));

    become_ready(&stage, &own.join("\n---\n")).await;
    stage.kubectl("delete rschema --all").await;
    become_ready(&stage, &shared.join("\n---\n").replace("shop.carts", "examples-platform.carts")).await;

    stage.kubectl("wait --for=condition=Ready rcregistry/main --timeout=150s").await;
    stage.kubectl("delete rcregistry main").await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn the_manifests_in_the_docs_become_ready() {
    let Some(stage) = Stage::alone("docs", &[]).await else { return };
    // The page on references assumes these two.
    stage.apply(&stage.resource("Schema", "money", json!({"schema": record("shop.Money", "cents:long")}))).await;
    stage.registry.register("address", "AVRO", &record("shop.Address", "city:string")).await.ok();
    // A ClusterSchemaRegistry would be seen by every test of the shared cluster, so the stage's connection replaces it.
    let without_shared_registry = |block: String| {
        let others = block.split("---\n").filter(|it| !it.contains("\nkind: ClusterSchemaRegistry\n"));
        others.collect::<Vec<_>>().join("---\n").replace(docs::REGISTRY_REF, "")
    };
    let mut manifests: Vec<_> = docs::manifests().into_iter().map(without_shared_registry).collect();
    manifests.retain(|it| !it.is_empty());
    // A consumer needs its subject.
    manifests.sort_by_key(|it| it.contains("\nkind: SchemaConsumer\n"));
    for manifest in manifests {
        become_ready(&stage, &manifest).await;
    }
    stage.end_without_vetting().await;
}
