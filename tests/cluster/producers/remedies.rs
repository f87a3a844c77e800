//! Where a producer would fail, the pull request says so, and the printed remedy works.

use rstest::rstest;
use serde_json::json;
use test_support::harness::workspace::Workspace;

use super::project::{LOOK_UP, NORMALIZE, OWN_ID, with_project};
use super::recording::Build;
use super::recording::Client::{AnnotatedPojo, AvroClass, AvroClassWithStrings, ProtobufClass};
use super::texts::{self, AVRO_FEE, IMPORT_FEE, LABELS, resource};
use crate::backup::support::flags;

const NO_WARNINGS: &str = "; 0 warnings";
const FEES_RULE: &str = r#"{files: "post/fee.proto", subject: fees-value}"#;
const IMPORT_RULE: &str = r#"{files: "post/fee.proto", subject: "post/fee.proto"}"#;

#[tokio::test]
async fn removed_field_shifts_the_values_of_an_older_class_that_uses_the_latest_version() {
    with_project("shifted-field", async |project| {
        project.configure("");
        project.write_schema("parcels-value.avsc", &texts::avro_with_id(&["phone", "city"]));
        project.apply(NO_WARNINGS).await;
        let older = project.build(AvroClass, &[LOOK_UP]).await;

        project.write_schema("parcels-value.avsc", &texts::avro_with_id(&["city"]));
        project.workspace.expect("check --against-git HEAD --verbose", 0, "warning[FieldsShift]").await;
        project.merge(&["; 0 warnings"]).await;

        assert_eq!(project.produce(&older.with("use.latest.version=true")).await["read"]["city"], "phone");
        project.expect_right_values(&older).await;
    })
    .await;
}

#[rstest]
#[case("other-subject", FEES_RULE.to_owned())]
#[case("second-rule", format!("{FEES_RULE}, {IMPORT_RULE}"))]
#[tokio::test]
async fn import_under_another_subject_needs_a_rule_with_its_path(#[case] name: &str, #[case] rules: String) {
    with_project(&format!("import-{name}"), async |project| {
        project.configure(&format!("normalize: true\nrules: [{rules}]"));
        project.write_schema("post/fee.proto", &texts::protobuf_fee(&[]));
        project.write_schema("parcels-value.proto", &texts::protobuf_with_fee(&[]));
        project.write_schema("letters-value.proto", &texts::protobuf(IMPORT_FEE, "Letter", "Fee fee = 1;", &[]));
        project.merge(&["warning[NotFindable]", IMPORT_RULE, "; 1 warning"]).await;
        let build = project.build(ProtobufClass, &[LOOK_UP, NORMALIZE]).await;
        project.expect_not_found(&build).await;

        project.configure(&format!("normalize: true\nrules: [{IMPORT_RULE}, {FEES_RULE}]"));
        assert!(!project.apply("registered").await.contains("NotFindable"));
        project.expect_right_values(&build).await;
    })
    .await;
}

#[tokio::test]
async fn init_gives_an_import_its_path_beside_the_subject_in_the_pom() {
    with_project("import-in-pom", async |project| {
        let subjects =
            "<fees-value>schemas/post/fee.proto</fees-value><parcels-value>schemas/post/parcel.proto</parcels-value>";
        project.workspace.write("pom.xml", format!("<project><subjects>{subjects}</subjects></project>"));
        project.write_schema("post/fee.proto", &texts::protobuf_fee(&[]));
        project.write_schema("post/parcel.proto", &texts::protobuf_with_fee(&[]));
        project.workspace.expect("init", 0, "").await;
        project.apply(NO_WARNINGS).await;

        let parcels = project.build(ProtobufClass, &[LOOK_UP, NORMALIZE]).await;
        project.expect_right_values(&parcels).await;
        project.expect_right_values(&Build { type_name: "post.Fee".into(), topic: "fees".into(), ..parcels }).await;
    })
    .await;
}

#[tokio::test]
async fn import_with_only_options_needs_its_file() {
    with_project("import-without-file", async |project| {
        project.configure("normalize: true");
        project.add_to_builds("post/labels.proto", LABELS);
        project.write_schema("post/fee.proto", &texts::protobuf_fee(&[]));
        project.write_schema("parcels-value.proto", &texts::protobuf_with_imports(&[]));
        project.merge(&["warning[NotFindable]", r#"import "post/labels.proto""#]).await;
        let build = project.build(ProtobufClass, &[LOOK_UP, NORMALIZE]).await;
        project.expect_not_found(&build).await;

        project.write_schema("post/labels.proto", LABELS);
        assert!(!project.apply("registered").await.contains("NotFindable"));
        project.expect_right_values(&build).await;
    })
    .await;
}

#[tokio::test]
async fn two_dotted_options_are_found_in_the_printed_spelling() {
    with_project("dotted-options", async |project| {
        const MERGED: &str = "(rules.rule).text = {min: 1, max: 64}";
        let parcel =
            |options| texts::protobuf(texts::IMPORT_RULES, "Parcel", &format!("string id = 1 [{options}];"), &[]);
        project.configure("normalize: [PROTOBUF]");
        project.write_schema("rules/rules.proto", &texts::rules(""));
        project.write_schema("parcels-value.proto", &parcel("(rules.rule).text.min = 1, (rules.rule).text.max = 64"));
        project.merge(&["warning[NotFindable]", MERGED]).await;
        project.expect_not_found(&project.build(ProtobufClass, &[LOOK_UP, NORMALIZE]).await).await;

        project.write_schema("parcels-value.proto", &parcel(MERGED));
        // The registry spells the option's type with its package.
        project.write_schema("rules/rules.proto", &texts::rules("bool newer = 3;"));
        project.merge(&["; 0 warnings"]).await;
        project.expect_right_values(&project.build(ProtobufClass, &[LOOK_UP, NORMALIZE]).await).await;
    })
    .await;
}

#[tokio::test]
async fn copy_of_a_built_in_file_is_left_out() {
    with_project("built-in-import", async |project| {
        let date = "syntax = \"proto3\";\npackage google.type;\nmessage Date { int32 year = 1; }\n";
        let header = format!(r#"{IMPORT_FEE} import "google/type/date.proto";"#);
        project.configure("normalize: true");
        project.write_schema("google/type/date.proto", date);
        project.write_schema("post/fee.proto", &texts::protobuf_fee(&[]));
        let fields = "Fee fee = 1; google.type.Date sent = 2;";
        project.write_schema("parcels-value.proto", &texts::protobuf(&header, "Parcel", fields, &[]));
        project.merge(&["warning[NotFindable]", "exclude"]).await;
        let build = project.build(ProtobufClass, &[LOOK_UP, NORMALIZE]).await;
        project.expect_not_found(&build).await;

        project.workspace.remove("registrar.yaml");
        project.workspace.expect("init", 0, "date.proto: left out").await;
        project.apply("registered").await;
        project.expect_right_values(&build).await;
    })
    .await;
}

#[rstest]
#[case("options", texts::protobuf_with_options(&[]))]
#[case("map", texts::protobuf_with_map(&[]))]
#[tokio::test]
async fn protobuf_needs_normalization_on_both_sides(#[case] name: &str, #[case] text: String) {
    with_project(&format!("unnormalized-{name}"), async |project| {
        project.configure("");
        project.write_schema("parcels-value.proto", &text);
        project.merge(&["warning[NotNormalized]", "normalize: [PROTOBUF]", NORMALIZE]).await;
        let build = project.build(ProtobufClass, &[LOOK_UP]).await;
        project.expect_not_found(&build).await;

        project.configure("normalize: [PROTOBUF]");
        project.merge(&[NO_WARNINGS]).await;
        project.expect_right_values(&build.with(NORMALIZE)).await;
    })
    .await;
}

#[tokio::test]
async fn field_that_is_added_with_its_tag_hides_the_running_build() {
    with_project("new-tag", async |project| {
        let schema = |optional, tags| {
            resource(
                "Schema",
                "parcels-value",
                json!({"schema": texts::avro_with_id(optional), "metadata": {"tags": tags}}),
            )
        };
        project.add_to_builds("Parcel.avsc", &texts::avro_with_id(&["phone"]));
        project.workspace.write("parcels.yaml", schema(&["phone"], json!({"**.phone": ["PII"]})));
        project.apply(NO_WARNINGS).await;
        let running = project.build(AvroClass, &[LOOK_UP]).await;

        let tags = json!({"**.phone": ["PII"], "**.city": ["PII"]});
        project.workspace.write("parcels.yaml", schema(&["phone", "city"], tags));
        project.merge(&["warning[NotFindable]", "use.schema.id"]).await;

        project.expect_not_found(&running).await;
        project.expect_right_values(&running.with(OWN_ID)).await;
    })
    .await;
}

#[tokio::test]
async fn normalizing_subject_config_hides_a_stored_version() {
    with_project("normalizing-config", async |project| {
        let text = texts::json_schema(&[]);
        let config = |normalize| resource("SubjectConfig", "parcels-value", json!({"normalize": normalize}));
        project.add_to_builds("parcel.json", &text);
        let schema = resource("Schema", "parcels-value", json!({"schemaType": "JSON", "schema": text}));
        project.workspace.write("parcels.yaml", schema);
        project.apply(NO_WARNINGS).await;
        let build = project.build(AnnotatedPojo, &[LOOK_UP]).await;

        project.workspace.write("config.yaml", config(true));
        project.merge(&["warning[NotFindable]", "normalize: false", "; 1 warning"]).await;
        project.expect_not_found(&build).await;

        project.workspace.write("config.yaml", config(false));
        project.apply(NO_WARNINGS).await;
        project.expect_right_values(&build).await;
    })
    .await;
}

#[rstest]
#[case("avro", AvroClass, "parcels-value.avsc", texts::avro_with_weight(&[]))]
#[case("json", AnnotatedPojo, "parcels-value.json", texts::json_schema(&[]))]
#[tokio::test]
async fn normalizing_for_protobuf_also_changes_the_other_formats(
    #[case] name: &str,
    #[case] client: super::recording::Client,
    #[case] file: &str,
    #[case] text: String,
) {
    with_project(&format!("normalized-{name}"), async |project| {
        project.write_schema("fees-value.proto", &texts::protobuf_fee(&[]));
        project.write_schema(file, &text);
        project.configure("normalize: true");
        project.merge(&["warning[NotFindable]", NORMALIZE, "normalize: [PROTOBUF]"]).await;

        let build = project.build(client, &[LOOK_UP]).await;
        project.expect_not_found(&build).await;
        project.expect_right_values(&build.with(NORMALIZE)).await;
    })
    .await;
}

#[tokio::test]
async fn apply_fails_for_a_rule_that_the_registry_drops() {
    with_project("dropped-rule", async |project| {
        let rule =
            json!({"name": "hide", "kind": "TRANSFORM", "mode": "WRITEREAD", "type": "ENCRYPT", "tags": ["PII"]});
        let spec = json!({"schema": texts::avro_with_id(&[]), "ruleSet": {"domainRules": [rule]}});
        project.workspace.write("parcels.yaml", resource("Schema", "parcels-value", spec));
        project.workspace.commit();
        let line = format!("apply --new-registry {}", flags(project.registry.url()));
        // The second run writes nothing, and the rule is still missing.
        for _ in 0..2 {
            project.workspace.expect(&line, 1, "is not in force").await;
        }
    })
    .await;
}

#[tokio::test]
async fn importers_take_the_version_that_a_lookup_returns_after_a_revert() {
    with_project("reverted-import", async |project| {
        let header = format!(r#"import "post/stamp.proto"; {IMPORT_FEE}"#);
        let parcel = |optional| texts::protobuf(&header, "Parcel", "Fee fee = 1; Stamp stamp = 2;", optional);
        project.configure("normalize: true");
        project.write_schema("parcels-value.proto", &parcel(&[]));
        project.write_schema("post/stamp.proto", &texts::protobuf(IMPORT_FEE, "Stamp", "Fee fee = 1;", &[]));
        for optional in [&[][..], &["currency"], &[]] {
            project.write_schema("post/fee.proto", &texts::protobuf_fee(optional));
            project.apply("registered").await;
            project.expect_right_values(&project.build(ProtobufClass, &[LOOK_UP, NORMALIZE]).await).await;
        }

        project.write_schema("parcels-value.proto", &parcel(&["note"]));
        project.merge(&[NO_WARNINGS]).await;

        project.expect_right_values(&project.build(ProtobufClass, &[LOOK_UP, NORMALIZE]).await).await;
        project.apply("3 unchanged; 0 warnings").await;
    })
    .await;
}

#[tokio::test]
async fn adopting_a_text_without_java_strings_names_the_setting() {
    with_project("java-strings", async |project| {
        project.configure("");
        project.write_schema("parcels-value.avsc", &texts::avro_with_id(&[]));
        project.expect_right_values(&project.build(AvroClassWithStrings, &[]).await).await;

        project.write_schema("parcels-value.avsc", &texts::avro_with_id(&["note"]));
        project.workspace.commit();
        project.run("apply --catch-up --adopt", "avro.remove.java.properties=true").await;

        let build = project.build(AvroClassWithStrings, &[LOOK_UP]).await;
        project.expect_not_found(&build).await;
        project.expect_right_values(&build.with("avro.remove.java.properties=true")).await;
    })
    .await;
}

#[tokio::test]
async fn adopting_a_text_with_java_strings_names_the_setting_to_leave_out() {
    const ONLY_WITHOUT: &str = "find it only without avro.remove.java.properties";
    with_project("adopted-java-strings", async |project| {
        project.write_schema("parcels-value.avsc", &texts::avro_with_id(&[]));
        project.expect_right_values(&project.build(AvroClassWithStrings, &[]).await).await;
        let build = project.build(AvroClassWithStrings, &[LOOK_UP]).await;
        project.expect_not_found(&build.with("avro.remove.java.properties=true")).await;
        project.expect_right_values(&build).await;

        project.run("init", ONLY_WITHOUT).await;

        project.workspace = Workspace::new();
        project.run("export --dir exported", ONLY_WITHOUT).await;
        project.run("plan exported --verbose", ONLY_WITHOUT).await;
        assert!(!project.run("plan exported --fail-on advice", NO_WARNINGS).await.contains("NotFindable"));
    })
    .await;
}

#[tokio::test]
async fn idl_record_that_is_only_inlined_needs_no_subject() {
    with_project("inlined-record", async |project| {
        project.configure(r#"rules: [{files: "post.avdl#post.Parcel", subject: parcels-value}]"#);
        project.write_schema("post.avdl", &texts::idl(&[]));
        project.apply(NO_WARNINGS).await;
        project.workspace.commit();
        project.run("apply --catch-up", NO_WARNINGS).await;
        project.run("plan", NO_WARNINGS).await;

        assert_eq!(project.registry.get("/subjects").await, json!(["parcels-value"]));
        project.expect_right_values(&project.build(AvroClass, &[LOOK_UP]).await).await;
    })
    .await;
}

#[tokio::test]
async fn idl_comment_with_crlf_is_another_text_for_java() {
    with_project("idl-with-crlf", async |project| {
        project.configure("");
        project.write_schema("parcels-value.avdl", &texts::idl(&[]).replace('\n', "\r\n"));
        project.merge(&["warning[NotFindable]", "eol=lf"]).await;
        project.expect_not_found(&project.build(AvroClass, &[LOOK_UP]).await).await;

        project.write_schema("parcels-value.avdl", &texts::idl(&[]));
        project.apply(NO_WARNINGS).await;
        project.expect_right_values(&project.build(AvroClass, &[LOOK_UP]).await).await;
    })
    .await;
}

#[tokio::test]
async fn new_registry_gets_every_release() {
    with_project("release-tags", async |project| {
        let mut builds = Vec::new();
        project.configure("releases: 'v*'");
        for (tag, optional) in [("v1.9", &[][..]), ("v1.10", &["note"])] {
            project.write_schema("parcels-value.avsc", &texts::avro_with_id(optional));
            project.workspace.commit();
            project.workspace.git(&format!("tag {tag}"));
            builds.push(project.build(AvroClass, &[LOOK_UP]).await);
        }

        project.apply("+ release v1.9: version 1").await;

        for build in builds {
            project.expect_right_values(&build).await;
        }
    })
    .await;
}

#[tokio::test]
async fn second_message_needs_a_subject_under_the_record_strategy() {
    with_project("second-message", async |project| {
        let rules = r#"{files: "post.proto", subject: "post.Letter"}, {files: "post.proto", subject: "post.Parcel"}"#;
        project.configure("normalize: true\nsubject: \"{record}\"");
        let text = texts::protobuf("message Letter { string id = 1; }", "Parcel", "string id = 1;", &[]);
        project.write_schema("post.proto", &text);
        project.merge(&["warning[NotFindable]", rules]).await;
        let strategy = "value.subject.name.strategy=io.confluent.kafka.serializers.subject.RecordNameStrategy";
        let build = project.build(ProtobufClass, &[LOOK_UP, NORMALIZE, strategy]).await;
        project.expect_not_found(&build).await;

        project.configure(&format!("normalize: true\nrules: [{rules}]"));
        project.merge(&[NO_WARNINGS]).await;
        project.expect_right_values(&build).await;
    })
    .await;
}

#[tokio::test]
async fn build_with_a_newer_shared_type_needs_a_reference_that_follows() {
    with_project("reference-behind", async |project| {
        let parcel = |follow| {
            let references = json!([{"name": "post.Fee", "schemaRef": {"name": "fee"}, "follow": follow}]);
            resource("Schema", "parcels-value", json!({"schema": texts::avro_with_fee(&[]), "references": references}))
        };
        project.workspace.write("fee.yaml", resource("Schema", "fee", json!({"schema": AVRO_FEE})));
        project.workspace.write("parcels.yaml", parcel("OnOwnChange"));
        project.apply(NO_WARNINGS).await;

        let fee = AVRO_FEE.replace("}]", r#"}, {"name": "cents", "type": "long", "default": 0}]"#);
        project.workspace.write("fee.yaml", resource("Schema", "fee", json!({"schema": fee})));
        project.merge(&["warning[ReferenceBehind]", "40403", "Go or Node", "otherwise set follow: Always"]).await;
        project.add_to_builds("Fee.avsc", &fee);
        project.add_to_builds("Parcel.avsc", &texts::avro_with_fee(&[]));
        let build = project.build(AvroClass, &[LOOK_UP]).await;
        project.expect_not_found(&build).await;

        project.workspace.write("parcels.yaml", parcel("Always"));
        project.apply("registered: version 2").await;
        project.expect_right_values(&build).await;
    })
    .await;
}

#[tokio::test]
async fn init_keeps_the_normalization_of_a_pom() {
    with_project("normalizing-pom", async |project| {
        project.workspace.write("pom.xml", "<project><normalizeSchemas>true</normalizeSchemas></project>");
        project.write_schema("parcels-value.avsc", &texts::avro_with_weight(&[]));
        project.workspace.expect("init", 0, NORMALIZE).await;
        project.apply("registered").await;
        project.expect_right_values(&project.build(AvroClass, &[LOOK_UP, NORMALIZE]).await).await;

        project.write_schema("parcels-value.avsc", &texts::avro_with_weight(&["note"]));
        project.merge(&[NO_WARNINGS]).await;
    })
    .await;
}
