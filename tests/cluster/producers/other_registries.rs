//! Java producers on Karapace and Apicurio, whose lookups miss some schemas, and with classes from buf, whose lookups
//! miss all.

use reqwest::Method;
use serde_json::json;
use test_support::fake::Flavour;
use test_support::harness::Registry;
use test_support::harness::workspace::Workspace;

use super::project::{LOOK_UP, NORMALIZE, Project, Server, printed_lines, with_project_on};
use super::recording::{Build, Client};
use super::texts::{self, AVRO_FEE};
use crate::backup::support::flags;
use crate::cli::apply::registry;

const NEEDS_ID: &str = "warning[NotFindable]: Java and Python producers may not find a Protobuf schema by its text";
const NO_WARNINGS: &str = "; 0 warnings";
const OPTIONS: &str = "buf/validate/validate.proto";
const SCHEMAS: [&str; 4] = ["shared_type", "json", "ordinary", "import"];

fn write(project: &mut Project, schema: &str, optional: &[&str]) -> (Client, &'static str) {
    let protobuf = match schema {
        "shared_type" => {
            project.write_schema("Fee.avsc", AVRO_FEE);
            project.write_schema("parcels-value.avsc", &texts::avro_with_fee(optional));
            return (Client::AvroClass, "Avro");
        }
        "json" => {
            project.write_schema("parcels-value.json", &texts::json_schema(optional));
            return (Client::PlainPojo, "JSON Schema");
        }
        "ordinary" => texts::ordinary_protobuf(optional),
        _ => {
            project.write_schema("post/fee.proto", &texts::protobuf("// A fee.", "Fee", "int64 cents = 1;", &[]));
            texts::protobuf_with_fee(optional)
        }
    };
    project.write_schema("parcels-value.proto", &protobuf);
    (Client::ProtobufClass, "Protobuf, where ID")
}

async fn build(project: &Project, client: Client, printed: &str, heading: &str) -> Build {
    let lines = printed_lines(printed, "Java", heading);
    Build {
        settings: lines.iter().map(|line| line.replace("=ID", "={id}")).collect(),
        ..project.build(client, &[]).await
    }
}

async fn first_version_and_added_field(project: &mut Project, schema: &str) {
    let (client, heading) = write(project, schema, &[]);
    let printed = project.workspace.expect("init", 0, "").await;
    let expected = if client == Client::ProtobufClass { NEEDS_ID } else { NO_WARNINGS };
    let applied = project.apply(expected).await;
    assert!(applied.matches("warning[").count() <= 1, "{applied}");
    if client == Client::ProtobufClass {
        project.expect_not_found(&project.build(client, &[LOOK_UP, NORMALIZE]).await).await;
    }
    let first = build(project, client, &printed, heading).await;
    project.expect_right_values(&first).await;

    write(project, schema, &["note"]);
    match client {
        Client::PlainPojo => project.merge_json().await,
        _ => project.merge(&[NO_WARNINGS]).await,
    }
    project.expect_right_values(&build(project, client, &printed, heading).await).await;
    project.expect_right_values(&first).await;
}

#[tokio::test]
async fn printed_settings_work_on_karapace() {
    for schema in SCHEMAS {
        let test = async |project: &mut Project| first_version_and_added_field(project, schema).await;
        with_project_on(Server::Karapace, &format!("karapace-java-{schema}"), test).await;
    }
}

#[tokio::test]
async fn inlining_makes_a_shared_type_findable_on_karapace() {
    with_project_on(Server::Karapace, "karapace-java-references", async |project| {
        write(project, "shared_type", &[]);
        project.configure("avroTypes: References");
        project.apply("an Avro schema with references in Karapace").await;
        let build = project.build(Client::AvroClass, &["auto.register.schemas=false"]).await;
        project.expect_not_found(&build).await;
        project.expect_right_values(&build.with("use.schema.id={id}")).await;

        project.configure("avroTypes: Inline");
        project.merge(&[NO_WARNINGS]).await;
        project.expect_right_values(&build).await;
    })
    .await;
}

#[tokio::test]
async fn printed_settings_work_on_apicurio() {
    let registry = Registry::start_with("producers-java", &[]).await;
    registry.set_global_level("BACKWARD").await;
    for schema in SCHEMAS {
        let test = async |project: &mut Project| first_version_and_added_field(project, schema).await;
        with_project_on(Server::ApicurioForJava(&registry.url()), &format!("apicurio-java-{schema}"), test).await;
    }
}

#[tokio::test]
async fn classes_from_buf_start_with_all_that_init_prints() {
    with_project_on(Server::Confluent, "java-buf", async |project| {
        project.workspace.write("buf.yaml", "version: v2\nmodules: [{path: schemas}]");
        write(project, "ordinary", &[]);
        let printed = project.workspace.expect("init", 0, "(buf module)").await;
        project.apply(NO_WARNINGS).await;
        let client = Client::ProtobufClassFromBuf;
        project.expect_not_found(&project.build(client, &[LOOK_UP, NORMALIZE]).await).await;
        assert!(!printed.contains(NORMALIZE), "{printed}");
        let first = build(project, client, &printed, "Protobuf").await;
        project.expect_right_values(&first).await;

        write(project, "ordinary", &["note"]);
        project.merge(&[NO_WARNINGS]).await;
        project.expect_right_values(&build(project, client, &printed, "Protobuf").await).await;
        project.expect_right_values(&first).await;
    })
    .await;
}

#[rstest::rstest]
#[case(Flavour::Karapace)]
#[case(Flavour::Redpanda)]
#[tokio::test]
async fn need_for_the_id_is_printed_once_and_then_stops_nothing(#[case] flavour: Flavour) {
    let (workspace, fake) = (Workspace::new(), registry(flavour).await);
    let run = async |command: &str, code, part: &str| {
        workspace.expect(&format!("{command} {}", flags(&fake.url())), code, part).await
    };
    let commit = |topic: &str, optional: &[&str]| {
        workspace.write(&format!("schemas/{topic}-value.proto"), texts::protobuf_fee(optional));
        workspace.commit();
    };
    workspace.write("registrar.yaml", "include: [schemas]");
    commit("fees", &[]);
    commit("tolls", &[]);
    run("apply --new-registry", 0, "2 new; 1 warning").await;

    for command in ["check", "plan", "apply --catch-up"] {
        let output = run(&format!("{command} --fail-on advice"), 0, NO_WARNINGS).await;
        assert!(!output.contains("NotFindable"), "{output}");
    }
    run("plan --verbose", 0, NEEDS_ID).await;
    commit("fees", &["note"]);
    run("apply --catch-up --fail-on NotFindable", 0, "before this change: 1 NotFindable").await;

    commit("fares", &[]);
    run("apply --catch-up --fail-on NotFindable", 1, &NEEDS_ID.replace("warning", "error")).await;
    let entry = r#"{subject: "*", code: NotFindable, path: lookup, reason: producers have their ids}"#;
    workspace.write("registrar.yaml", format!("include: [schemas]\nacknowledge: [{entry}]"));
    workspace.commit();
    assert!(
        !run("apply --against-git HEAD~2 --fail-on NotFindable --verbose", 0, "1 new").await.contains("NotFindable")
    );

    workspace.remove("registrar.yaml");
    assert!(!run("init", 0, "use.schema.id=ID").await.contains(NORMALIZE));
}

/// The latest version has another type for the field, so the build needs the id of its own.
#[rstest::rstest]
#[case(Server::Confluent, "java-override")]
#[case(Server::Karapace, "karapace-java-override")]
#[tokio::test]
async fn older_protobuf_build_survives_an_override(#[case] server: Server<'_>, #[case] name: &str) {
    with_project_on(server, name, async |project| {
        let (client, heading) = write(project, "import", &[]);
        let printed = project.workspace.expect("init", 0, "").await;
        project.configure("normalize: [PROTOBUF]\ncompatibility: BACKWARD");
        project.apply("registered").await;
        let older = build(project, client, &printed, heading).await;

        project
            .write_schema("parcels-value.proto", &texts::protobuf(texts::IMPORT_FEE, "Parcel", "int64 id = 1;", &[]));
        let report = project.workspace.report("check --against-git HEAD").await;
        let mut entries = report["resources"].as_array().into_iter().flatten();
        let block = entries.find_map(|entry| entry["override"]["block"].as_str()).expect("an offer");
        let block = block.replace("WHY THIS", "it");
        project.configure(&format!("normalize: [PROTOBUF]\ncompatibility: BACKWARD\noverrides:\n{block}"));
        project.apply("version 2").await;

        project.expect_right_values(&older).await;
    })
    .await;
}

/// Two teams build with different versions of one file of options.
#[rstest::rstest]
#[case(Server::Confluent, "java-stub")]
#[case(Server::Karapace, "karapace-java-stub")]
#[tokio::test]
async fn one_stub_serves_every_version_of_foreign_options(#[case] server: Server<'_>, #[case] name: &str) {
    with_project_on(server, name, async |project| {
        project.write_schema(OPTIONS, &texts::rules(""));
        let text = texts::protobuf(
            &format!("import {OPTIONS:?};"),
            "Parcel",
            "string id = 1 [(rules.rule).text.min = 1];",
            &[],
        );
        project.write_schema("parcels-value.proto", &text);
        let printed = project.workspace.expect("init", 0, "left out, because it has another owner's options").await;
        project.apply("register a stub").await;
        let first = build(project, Client::ProtobufClass, &printed, "Protobuf, where ID").await;
        project.expect_not_found(&first).await;

        let stub = json!({"schemaType": "PROTOBUF", "schema": "syntax = \"proto3\";\npackage rules;\n"});
        project.registry.send(Method::POST, "/subjects/buf%2Fvalidate%2Fvalidate.proto/versions", Some(stub)).await;

        project.expect_right_values(&first).await;
        project.add_to_builds(OPTIONS, &texts::rules("bool newer = 3;"));
        let second = build(project, Client::ProtobufClass, &printed, "Protobuf, where ID").await;
        project.expect_right_values(&second).await;
    })
    .await;
}
