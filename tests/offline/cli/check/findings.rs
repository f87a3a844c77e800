//! A message about unusable input names its cause.

use test_support::harness::workspace::manifest;

use crate::cli::repository::{avro, committed};

#[tokio::test]
async fn duplicate_yaml_key_is_named() {
    let workspace = committed(&[("a.yaml", &manifest("a", "schema: x", &avro("id:int")))]);

    let ran = workspace.pipe("check a.yaml", "").await;

    assert!(ran.code != 0 && (ran.stdout + &ran.stderr).contains(r#"the key "schema" appears twice"#));
}

#[tokio::test]
async fn denial_of_a_level_lists_the_allowed_ones() {
    let registry = "apiVersion: schemaregistrar.dev/v1alpha1\nkind: ClusterSchemaRegistry\nmetadata: {name: main}\n\
                    spec: {urls: ['http://a'], access: [{namespaceSelector: {}, allow: {levels: [FULL, BACKWARD]}}]}\n";
    let fields = "registryRef: {kind: ClusterSchemaRegistry, name: main}\n  compatibility: NONE";
    let workspace = committed(&[("r.yaml", registry), ("a.yaml", &manifest("a", fields, &avro("id:int")))]);

    workspace.expect("check", 1, "does not allow compatibility: NONE for this subject, but only FULL, BACKWARD;").await;
}

#[tokio::test]
async fn accented_letter_in_a_header_is_no_control_character() {
    let properties = "schema.registry.url=http://127.0.0.1:9\nrequest.header.X-Team=Zürich\n";
    let workspace = committed(&[("client.properties", properties)]);

    workspace.expect("export --dir out --command-config client.properties", 2, "a character that is not ASCII").await;
}
