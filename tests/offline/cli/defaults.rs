//! `init` and the first resource of each recipe need no optional key.

use rstest::rstest;
use serde_json::{Map, Value};

use crate::cli::repository::{GOOD, avro, committed};

#[tokio::test]
async fn init_writes_only_what_follows_from_the_repository() {
    let repository = committed(&[("pom.xml", ""), ("src/main/avro/orders-value.avsc", &*avro(GOOD))]);

    repository.expect("init", 0, "").await;

    let mut written: Map<String, Value> = serde_saphyr::from_str(&repository.read("registrar.yaml")).unwrap();
    written.retain(|key, _| !["include", "output", "subject"].contains(&key.as_str()));
    assert_eq!(written, Map::new());
}

/// `own_fields` are those that every user chooses.
#[rstest]
#[case::readme("README.md", &["urls"])]
#[case::connection("docs/guides/connect.md", &["urls", "auth"])]
#[case::shared_registry("examples/platform/shared-registry.yaml", &["urls", "auth", "global", "transientSubjects", "access"])]
#[case::producer("examples/producer/manifests/shop.receipts-value.yaml", &["subject", "schema", "schemaType", "registryRef"])]
fn first_resource_of_a_recipe_has_no_optional_key(#[case] file: &str, #[case] own_fields: &[&str]) {
    let text = std::fs::read_to_string(format!("{}/{file}", test_support::ROOT)).unwrap();
    let start = text.find("apiVersion: schemaregistrar.dev").unwrap();
    let lines: Vec<_> = text[start..].lines().take_while(|line| !["---", "```"].contains(line)).collect();
    let resource: Value = serde_saphyr::from_str(&lines.join("\n")).unwrap();

    let mut fields = resource["spec"].as_object().unwrap().keys();

    assert_eq!(fields.find(|field| !own_fields.contains(&field.as_str())), None);
}

#[test]
fn walkthrough_quotes_the_whole_manifest_of_the_platform() {
    let read = |file: &str| std::fs::read_to_string(format!("{}/{file}", test_support::ROOT)).unwrap();
    let example = read("examples/platform/shared-registry.yaml");

    let without_introduction = &example[example.find("apiVersion:").unwrap()..];

    assert!(read("docs/guides/share-a-registry.md").contains(&format!("{without_introduction}```")));
}
