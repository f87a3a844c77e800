//! The resources that `generate` writes behave in the cluster as `check` predicts.

use rstest::rstest;
use serde_json::json;
use test_support::harness::workspace::{Workspace, record};

use crate::fixture::features::Feature;
use crate::fixture::stage::Stage;

/// A project whose subjects are those of the stage.
fn project(stage: &Stage<'_>) -> Workspace {
    let it = Workspace::new();
    it.write("registrar.yaml", format!("include: [s]\noutput: out\nsubject: '{}'\n", stage.subject("{stem}")));
    it
}

async fn generate_and_apply(stage: &Stage<'_>, it: &Workspace) {
    it.expect("generate", 0, "").await;
    stage.kubectl(&format!("apply --server-side --force-conflicts -f {}", it.0.join("out").display())).await;
}

fn money(extension: &str, kind: &str) -> String {
    match extension {
        "avsc" => record("shop.Money", &format!("units:{kind}")),
        _ => format!("syntax = \"proto3\";\npackage shop;\n// In cents.\nmessage Money {{ {kind} units = 1; }}\n"),
    }
}

#[rstest]
#[case::avro("avsc", &record("shop.Order", "total:Money"))]
#[case::protobuf(
    "proto",
    "syntax = \"proto3\";\npackage shop;\nimport \"money.proto\";\nmessage Order { Money total = 1; }\n"
)]
#[tokio::test]
async fn overrides_from_an_offline_check_register_a_break_in_a_referenced_file(
    #[case] extension: &str,
    #[case] order: &str,
) {
    let stage = Stage::new(&format!("plain-override-{extension}")).await;
    let it = project(&stage);
    it.write("registrar.yaml", it.read("registrar.yaml") + "avroTypes: References\n");
    it.write(&format!("s/money.{extension}"), money(extension, "double"));
    it.write(&format!("s/order.{extension}"), order);
    generate_and_apply(&stage, &it).await;
    stage.until_all_are_ready(2).await;
    it.commit();

    it.write(&format!("s/money.{extension}"), money(extension, "string"));
    let output = it.expect("check --against-git HEAD --verbose", 1, "2 rejected").await;
    let lines: String = output.lines().filter(|it| it.contains("- {subject:")).flat_map(|it| [it, "\n"]).collect();
    it.write(
        "registrar.yaml",
        it.read("registrar.yaml") + "overrides:\n" + &lines.replace("WHY THIS IS SAFE", "unused"),
    );
    it.expect("generate", 0, "").await;
    it.expect("check --against-git HEAD", 0, "2 changed").await;
    generate_and_apply(&stage, &it).await;

    for name in ["money", "order"] {
        stage.until_version(&stage.subject(name), 2).await;
    }
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn json_schemas_with_indirect_references_across_folders_become_ready() {
    let Some(stage) = Stage::with("plain-json", Feature::JsonReferences).await else { return };
    let it = project(&stage);
    for (name, used) in [
        ("air/parcel", json!({"$ref": "../core/size.json"})),
        ("core/size", json!({"$ref": "unit.json"})),
        ("core/unit", json!({"type": "string"})),
    ] {
        let schema =
            json!({"$schema": "http://json-schema.org/draft-07/schema#", "type": "object", "properties": {"a": used}});
        it.write(&format!("s/{name}.json"), schema.to_string());
    }
    generate_and_apply(&stage, &it).await;
    stage.until_all_are_ready(3).await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn generated_resource_can_replace_a_hand_written_one_that_has_no_spec_subject() {
    let stage = Stage::new("plain-replace").await;
    let (it, name, text) = (project(&stage), stage.subject("order"), record("Order", "id:string"));
    let mut written = stage.schema(&name, &text);
    written["spec"].as_object_mut().unwrap().remove("subject");
    stage.apply(&written).await;
    stage.until_version(&name, 1).await;

    it.write("s/order.avsc", record("Order", "id:string n:int=0"));
    generate_and_apply(&stage, &it).await;
    stage.until_version(&name, 2).await;
    stage.end_without_vetting().await;
}
