//! The settings that the tests call recommended are those that `init` writes and the manual shows.

use rstest::rstest;
use serde_json::{Map, Value, json};
use test_support::harness::Preset;

use crate::cli::repository::{GOOD, avro, committed};

#[rstest]
#[tokio::test]
async fn init_writes_the_recommended_settings_beside_an_application(#[values("pom.xml", "Dockerfile")] build: &str) {
    let repository = committed(&[(build, ""), ("src/main/avro/orders-value.avsc", &*avro(GOOD))]);
    repository.write("src/main/proto/visits-value.proto", "syntax = \"proto3\"; message Visit {}");

    repository.expect("init", 0, "").await;

    let mut written: Map<String, Value> = serde_saphyr::from_str(&repository.read("registrar.yaml")).unwrap();
    written.retain(|key, _| !["include", "output"].contains(&key.as_str()));
    let recommended: Map<String, Value> = serde_saphyr::from_str(&Preset::Recommended.project_file("")).unwrap();
    assert_eq!(written, recommended);
}

#[test]
fn example_of_a_service_has_the_recommended_settings() {
    let text = std::fs::read_to_string(format!("{}/examples/producer/registrar.yaml", test_support::ROOT)).unwrap();
    let mut example: Map<String, Value> = serde_saphyr::from_str(&text).unwrap();

    example.retain(|key, _| !["include", "output", "registryRef", "rules"].contains(&key.as_str()));

    assert_eq!(example, serde_saphyr::from_str::<Map<_, _>>(&Preset::Recommended.project_file("")).unwrap());
}

/// `own_fields` are those that every user chooses.
#[rstest]
#[case::readme("README.md", &["urls", "access"])]
#[case::connection("docs/guides/connect.md", &["urls", "auth"])]
#[case::shared_registry("examples/platform/shared-registry.yaml", &["urls", "auth", "global", "transientSubjects", "access"])]
#[case::producer("examples/producer/manifests/shop.receipts-value.yaml", &["subject", "schema", "schemaType", "registryRef"])]
fn first_resource_of_a_recipe_has_the_recommended_settings(#[case] file: &str, #[case] own_fields: &[&str]) {
    let text = std::fs::read_to_string(format!("{}/{file}", test_support::ROOT)).unwrap();
    let start = text.find("apiVersion: schemaregistrar.dev").unwrap();
    let lines: Vec<_> = text[start..].lines().take_while(|line| !["---", "```"].contains(line)).collect();
    let mut resource: Value = serde_saphyr::from_str(&lines.join("\n")).unwrap();

    resource["spec"].as_object_mut().unwrap().retain(|field, _| !own_fields.contains(&field.as_str()));

    assert_eq!(resource["spec"], Preset::Recommended.spec(resource["kind"].as_str().unwrap(), json!({})));
}

/// The block on the page of recommended settings that starts with this comment.
fn recommended_block(comment: &str) -> Value {
    let page = include_str!("../../../docs/reference/recommended.md");
    let (_, rest) = page.split_once(&format!("# {comment}\n")).expect(comment);
    let (block, _) = rest.split_once("```").expect("the block ends");
    serde_saphyr::from_str(block).expect("the block is YAML")
}

#[test]
fn manual_recommends_the_project_file_that_init_writes() {
    let written: Value = serde_saphyr::from_str(&Preset::Recommended.project_file("")).unwrap();

    assert_eq!(recommended_block("In registrar.yaml"), written);
}

#[rstest]
#[case::registry("ClusterSchemaRegistry", &["global", "transientSubjects", "backup"])]
#[case::schema("Schema", &["registryRef"])]
fn manual_recommends_the_settings_of_the_preset(#[case] kind: &str, #[case] own_fields: &[&str]) {
    let mut block = recommended_block(&format!("In a {kind}"));

    block["spec"].as_object_mut().unwrap().retain(|field, _| !own_fields.contains(&field.as_str()));

    assert_eq!(block["spec"], Preset::Recommended.spec(kind, json!({})));
}

#[test]
fn walkthrough_quotes_the_whole_manifest_of_the_platform() {
    let read = |file: &str| std::fs::read_to_string(format!("{}/{file}", test_support::ROOT)).unwrap();
    let example = read("examples/platform/shared-registry.yaml");

    let without_introduction = &example[example.find("apiVersion:").unwrap()..];

    assert!(read("docs/guides/share-a-registry.md").contains(&format!("{without_introduction}```")));
}
