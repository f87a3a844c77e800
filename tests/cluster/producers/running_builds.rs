//! Changes around a producer's own fields: of settings, metadata, Java properties and shared types.

use serde_json::{Value, json};

use super::project::{LOOK_UP, NORMALIZE, Project, with_project};
use super::recording::Client::{AnnotatedPojo, AvroClass, AvroClassWithStrings, ProtobufClass};
use super::texts::{self, AVRO_FEE, IMPORT_FEE, resource};

const REMOVE_JAVA_STRINGS: &str = "avro.remove.java.properties=true";

/// Writes an import with these further fields, and its importer.
fn write_resources(project: &mut Project, mut fee: Value, follow: &str) {
    let fee_text = texts::protobuf("message Tax {}", "Fee", "Tax tax = 1;", &[]);
    let parcel_text = texts::protobuf_with_fee(&[]);
    fee["subject"] = json!("post/fee.proto");
    fee["schemaType"] = json!("PROTOBUF");
    fee["schema"] = json!(fee_text);
    let references = json!([{"name": "post/fee.proto", "schemaRef": {"name": "fee"}, "follow": follow}]);
    let parcel = json!({"schemaType": "PROTOBUF", "normalize": true, "schema": parcel_text, "references": references});
    project.workspace.write("fee.yaml", resource("Schema", "fee", fee));
    project.workspace.write("parcels.yaml", resource("Schema", "parcels-value", parcel));
    project.add_to_builds("post/fee.proto", &fee_text);
    project.add_to_builds("parcel.proto", &parcel_text);
}

#[tokio::test]
async fn new_metadata_on_an_import_needs_importers_that_follow() {
    with_project("import-with-new-owner", async |project| {
        let owned_by = |owner| json!({"normalize": true, "metadata": {"properties": {"owner": owner}}});
        write_resources(project, owned_by("post"), "OnOwnChange");
        project.apply("; 0 warnings").await;
        let build = project.build(ProtobufClass, &[LOOK_UP, NORMALIZE]).await;

        write_resources(project, owned_by("billing"), "OnOwnChange");
        project.merge(&["warning[NotFindable]", "set follow: Always"]).await;
        project.expect_not_found(&build).await;
        project.expect_right_values(&build.with("use.latest.version=true")).await;

        write_resources(project, owned_by("billing"), "Always");
        project.apply("registered: version 2").await;
        project.expect_right_values(&build).await;
    })
    .await;
}

#[tokio::test]
async fn a_new_importer_is_warned_of_an_import_that_is_not_normalized() {
    with_project("unnormalized-import", async |project| {
        write_resources(project, json!({}), "Always");
        project.workspace.remove("parcels.yaml");
        project.apply("registered").await;

        write_resources(project, json!({}), "Always");
        project.merge(&[r#"may not find import "post/fee.proto""#]).await;
        let build = project.build(ProtobufClass, &[LOOK_UP, NORMALIZE]).await;
        project.expect_not_found(&build).await;

        write_resources(project, json!({"normalize": true}), "Always");
        project.apply("2 changed").await;
        project.expect_right_values(&build).await;
    })
    .await;
}

#[tokio::test]
async fn normalizing_a_chain_of_imports_is_planned_and_takes_one_version_each() {
    with_project("normalized-chain", async |project| {
        project.configure("");
        project.write_schema("post/fee.proto", &texts::protobuf_fee(&[]));
        project.write_schema("post/stamp.proto", &texts::protobuf(IMPORT_FEE, "Stamp", "Fee fee = 1;", &[]));
        let parcel = texts::protobuf(r#"import "post/stamp.proto";"#, "Parcel", "Stamp stamp = 1;", &[]);
        project.write_schema("parcels-value.proto", &parcel);
        project.apply("warning[NotNormalized]").await;

        project.configure("normalize: [PROTOBUF]");
        assert!(!project.run("check --against-git HEAD", "2 changed, 1 unchanged").await.contains("warning[Not"));
        project.apply("parcels-value: registered: version 2").await;

        project.expect_right_values(&project.build(ProtobufClass, &[LOOK_UP, NORMALIZE]).await).await;
    })
    .await;
}

#[tokio::test]
async fn a_config_that_stops_normalizing_hides_what_it_has_normalized() {
    with_project("normalization-ends", async |project| {
        let text = texts::json_schema(&[]);
        let config = |normalize| resource("SubjectConfig", "parcels-value", json!({"normalize": normalize}));
        project.add_to_builds("parcel.json", &text);
        let schema = resource("Schema", "parcels-value", json!({"schemaType": "JSON", "schema": text}));
        project.workspace.write("parcels.yaml", schema);
        project.workspace.write("config.yaml", config(true));
        project.apply("; 0 warnings").await;

        project.workspace.write("config.yaml", config(false));
        project.workspace.expect("check --against-git HEAD", 0, NORMALIZE).await;
        project.merge(&["warning[NotFindable]"]).await;

        let build = project.build(AnnotatedPojo, &[LOOK_UP]).await;
        project.expect_not_found(&build).await;
        project.expect_right_values(&build.with(NORMALIZE)).await;
    })
    .await;
}

#[tokio::test]
async fn a_shared_type_with_java_strings_changes_the_settings_of_its_users() {
    with_project("shared-java-strings", async |project| {
        project.write_schema("Fee.avsc", AVRO_FEE);
        project.write_schema("parcels-value.avsc", &texts::avro_with_fee(&[]));
        project.workspace.expect("init", 0, REMOVE_JAVA_STRINGS).await;
        project.apply("; 0 warnings").await;

        let java_string = r#"{"type": "string", "avro.java.string": "String"}"#;
        project.write_schema("Fee.avsc", &AVRO_FEE.replace(r#""string""#, java_string));
        project.merge(&["warning[NotFindable]", REMOVE_JAVA_STRINGS]).await;

        project.workspace.remove("registrar.yaml");
        assert!(!project.workspace.expect("init", 0, LOOK_UP).await.contains(REMOVE_JAVA_STRINGS));
        project.expect_right_values(&project.build(AvroClass, &[LOOK_UP]).await).await;
    })
    .await;
}

#[tokio::test]
async fn a_plain_string_beside_java_strings_is_found_by_no_setting() {
    with_project("some-java-strings", async |project| {
        let id = json!({"name": "id", "type": {"type": "string", "avro.java.string": "String"}});
        project.configure("");
        project.write_schema("parcels-value.avsc", &texts::avro(id.clone(), &[]));
        project.apply("; 0 warnings").await;

        project.write_schema("parcels-value.avsc", &texts::avro(id, &["note"]));
        project.merge(&["only some strings", REMOVE_JAVA_STRINGS]).await;
        let build = project.build(AvroClassWithStrings, &[LOOK_UP]).await;
        project.expect_not_found(&build).await;
        project.expect_not_found(&build.with(REMOVE_JAVA_STRINGS)).await;

        project.write_schema("parcels-value.avsc", &texts::avro_with_id(&["note"]));
        project.apply("registered").await;
        project.expect_right_values(&project.build(AvroClassWithStrings, &[LOOK_UP, REMOVE_JAVA_STRINGS]).await).await;
    })
    .await;
}

#[tokio::test]
async fn a_type_that_is_nested_in_another_file_and_its_edit_cause_no_warning() {
    with_project("nested-type", async |project| {
        let fee = json!({"name": "fee", "type": AVRO_FEE.parse::<Value>().unwrap()});
        project.configure("avroTypes: References");
        project.write_schema("parcels-value.avsc", &texts::avro_with_fee(&[]));
        for optional in [&[][..], &["note"]] {
            project.write_schema("letters-value.avsc", &texts::avro(fee.clone(), optional).replace("Parcel", "Letter"));
            project.merge(&["; 0 warnings"]).await;
            project.expect_right_values(&project.build(AvroClass, &[LOOK_UP]).await).await;
        }
    })
    .await;
}
