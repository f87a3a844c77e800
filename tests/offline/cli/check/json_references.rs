//! JSON Schema references are resolved as URIs, and listed as Confluent needs them.

use std::collections::BTreeMap;

use rstest::rstest;
use serde_json::{Value, json};
use test_support::harness::workspace::Workspace;

use crate::cli::repository::{CHECK, committed};

/// Each line has files, and the reference lists with which Confluent 8.3.1 registered them and noticed a change in each
/// referenced file. They are null where it rejected the files, or bound the wrong one, with the names as written.
const RECORDED: &str = include_str!("confluent-references.jsonl");

#[rstest]
#[tokio::test]
async fn generate_writes_the_reference_lists_that_confluent_accepted(#[values(0, 1, 2)] share: usize) {
    for line in RECORDED.lines().skip(share).step_by(3) {
        let (case, it): (Value, _) = (line.parse().unwrap(), Workspace::new());
        case["files"].as_object().unwrap().iter().for_each(|(name, text)| it.write(name, text.to_string()));
        let ran = it.pipe(crate::cli::repository::generate_by_path(&it), "").await;
        let resources: Vec<Value> = serde_saphyr::from_multiple(&ran.stdout).unwrap();
        let subject =
            |name: &Value| resources.iter().find(|it| it["metadata"]["name"] == *name).map(|it| &it["spec"]["subject"]);
        let list = |spec: &Value| {
            Vec::from_iter(
                spec["references"]
                    .as_array()
                    .into_iter()
                    .flatten()
                    .map(|it| json!([it["name"], subject(&it["schemaRef"]["name"])])),
            )
        };
        let lists: BTreeMap<_, _> =
            resources.iter().map(|it| (it["spec"]["subject"].as_str().unwrap(), list(&it["spec"]))).collect();
        assert_eq!(json!((ran.code == 0).then_some(lists)), case["references"], "{}: {}", case["name"], ran.stderr);
    }
}

fn schema(draft: &str, id: Option<&str>, mut body: Value) -> String {
    body["$schema"] = format!("https://json-schema.org/{draft}/schema").into();
    id.into_iter().for_each(|it| body["$id"] = format!("http://127.0.0.1:9/{it}").into());
    body.to_string()
}

fn refers(to: &str) -> Value {
    json!({"type": "object", "properties": {"a": {"$ref": to}}})
}

#[rstest]
#[tokio::test]
async fn break_in_an_indirect_reference_with_the_same_file_name_rejects_its_referrers(
    #[values("draft-07", "draft/2020-12")] draft: &str,
    #[values(true, false)] has_ids: bool,
) {
    let it = Workspace::new();
    let write = |name: &str, body| it.write(name, schema(draft, has_ids.then_some(name), body));
    write("air/parcel.json", refers("../core/size.json"));
    write("core/size.json", refers("parcel.json"));
    write("core/parcel.json", json!({"type": "integer"}));
    it.commit();
    write("core/parcel.json", json!({"type": "number"}));
    it.expect(CHECK, 0, "3 changed").await;
    write("core/parcel.json", json!({"type": "string"}));
    it.expect(CHECK, 1, "3 rejected").await;
}

#[rstest]
#[case::typo("szie.json", 1, "$ref \"szie.json\" matches no file")]
#[case::typo_in_a_url("http://127.0.0.1:9/szie.json", 1, "matches no file")]
#[case::missing_file("file:///nowhere/size.json", 1, "matches no file")]
#[case::own_file("./#/properties", 1, "means this file")]
#[case::another_host("http://localhost:9/size.json", 1, "a registry would fetch it; add that schema as a file")]
#[case::map_of_definitions("types.json#/grams", 0, "3 valid")]
#[tokio::test]
async fn json_ref_is_resolved_or_reported_with_its_cause(#[case] to: &str, #[case] code: i32, #[case] part: &str) {
    let (root, size) =
        (schema("draft-07", Some("a.json"), refers(to)), schema("draft-07", Some("size.json"), json!({})));
    committed(&[("a.json", &root), ("size.json", &size), ("types.json", r#"{"grams": {"type": "integer"}}"#)])
        .expect("check", code, part)
        .await;
}

#[tokio::test]
async fn a_file_beside_the_reference_wins_over_a_relative_id_elsewhere() {
    let (root, other) =
        (schema("draft-07", Some("a/root.json"), refers("x.json")), r#"{"$id": "x.json", "type": "string"}"#);
    let it = committed(&[("a/root.json", &root), ("a/x.json", r#"{"type": "string"}"#), ("b/x.json", other)]);
    it.write("a/x.json", r#"{"type": "integer"}"#);
    it.expect(CHECK, 1, "the other is a/root.json").await;
}
