//! Each kind of producer, with the settings that `init` prints, through the ordinary events of a subject.

use serde_json::{Value, json};
use test_support::harness::workspace::Workspace;

use super::project::{LOOK_UP, OWN_ID, Project, printed_lines, with_project};
use super::recording::{Build, Client};
use super::texts::{self, AVRO_FEE, LABELS};

const NO_WARNINGS: &str = "; 0 warnings";

struct Row {
    client: Client,
    /// The file that gets edited, and its text.
    file: &'static str,
    text: fn(&[&str]) -> String,
    other_files: Vec<(&'static str, String)>,
    /// The start of the heading under which `init` prints this producer's settings.
    heading: &'static str,
}

fn row(name: &str) -> Row {
    let avro = |client| Row {
        client,
        file: "parcels-value.avsc",
        text: texts::avro_with_fee,
        other_files: vec![("Fee.avsc", AVRO_FEE.to_owned())],
        heading: "Avro",
    };
    let alone = |client, file, text, heading| Row { client, file, text, other_files: Vec::new(), heading };
    let protobuf = |text| alone(Client::ProtobufClass, "parcels-value.proto", text, "Protobuf without an id");
    let json = |client| alone(client, "parcels-value.json", texts::json_schema, "JSON Schema");
    match name {
        "class" => avro(Client::AvroClass),
        "class_with_strings" => avro(Client::AvroClassWithStrings),
        "generic" => alone(Client::GenericRecord, "parcels-value.avsc", texts::avro_with_weight, "Avro"),
        "idl" => alone(Client::AvroClass, "parcels-value.avdl", texts::idl, "Avro"),
        "union" => Row {
            other_files: vec![
                ("Fee.avsc", AVRO_FEE.into()),
                ("parcels-value.avsc", r#"["post.Fee", "post.Parcel"]"#.into()),
            ],
            ..alone(Client::AvroClass, "Parcel.avsc", texts::avro_with_id, "A union")
        },
        "imports" => Row {
            other_files: vec![("post/fee.proto", texts::protobuf_fee(&[])), ("post/labels.proto", LABELS.into())],
            ..protobuf(texts::protobuf_with_imports)
        },
        "options" => protobuf(texts::protobuf_with_options),
        "map" => protobuf(texts::protobuf_with_map),
        "pojo" => json(Client::PlainPojo),
        "annotated_pojo" => json(Client::AnnotatedPojo),
        "streams" => avro(Client::Streams),
        "connect" => avro(Client::Connect),
        _ => panic!("no row is named {name}"),
    }
}

impl Row {
    fn write(&self, project: &mut Project, optional: &[&str]) {
        project.write_schema(self.file, &(self.text)(optional));
        for (name, text) in &self.other_files {
            project.write_schema(name, text);
        }
    }

    /// `printed` is the output of `init`.
    async fn build(&self, project: &Project, printed: &str) -> Build {
        let lines = printed_lines(&printed.replace("=ID", "={id}"), "Java", self.heading);
        let settings: Vec<_> = match self.client {
            // No file shows these two clients, so their settings are those of the guide.
            Client::Connect => vec![LOOK_UP, OWN_ID],
            Client::AnnotatedPojo => vec![LOOK_UP, "json.default.property.inclusion=NON_NULL"],
            _ => [LOOK_UP].into_iter().chain(lines.iter().map(String::as_str)).collect(),
        };
        project.build(self.client, &settings).await
    }

    fn is_union(&self) -> bool {
        self.heading == "A union"
    }

    fn skips_the_lookup(&self) -> bool {
        self.is_union() || matches!(self.client, Client::Connect | Client::PlainPojo)
    }
}

async fn first_version_edit_and_revert(row: &Row, project: &mut Project) {
    row.write(project, &[]);
    let printed = project.workspace.expect("init", 0, "").await;
    project.apply(NO_WARNINGS).await;
    let first = row.build(project, &printed).await;
    project.expect_right_values(&first).await;

    row.write(project, &["note"]);
    let expected = match row.client {
        _ if row.is_union() => "warning[FieldsShift]",
        Client::PlainPojo | Client::AnnotatedPojo => "warning[LatestClients]",
        _ => NO_WARNINGS,
    };
    project.merge(&[expected]).await;
    let second = row.build(project, &printed).await;
    project.expect_right_values(&second).await;
    project.expect_right_values(&first).await;

    row.write(project, &[]);
    // A closed JSON Schema cannot lose a property under BACKWARD.
    project.workspace.write("registrar.yaml", project.workspace.read("registrar.yaml") + "\ncompatibility: NONE\n");
    project.apply("registered: version 3").await;
    project.expect_right_values(&row.build(project, &printed).await).await;
    project.expect_right_values(&second).await;
}

/// Only a resource can have metadata, so the generated ones are edited in a repository of their own.
async fn new_metadata(row: &Row, project: &mut Project) {
    row.write(project, &[]);
    let printed = project.workspace.expect("init", 0, "").await;
    let mut resources = Workspace::new();
    let mut release = async |project: &mut Project, optional: &[&str], owner: &str| {
        row.write(project, optional);
        project.workspace.expect("generate", 0, "").await;
        for file in project.workspace.0.join("manifests").read_dir().expect("the output").flatten() {
            let name = file.file_name().to_string_lossy().into_owned();
            let text = project.workspace.read(&format!("manifests/{name}"));
            let mut resource: Value = serde_saphyr::from_str(&text).expect("YAML");
            if resource["kind"] == "Schema" {
                resource["spec"]["metadata"] = json!({"properties": {"owner": owner}});
                resources.write(&name, resource.to_string());
            }
        }
        std::mem::swap(&mut project.workspace, &mut resources);
        let output = project.apply("registered").await;
        std::mem::swap(&mut project.workspace, &mut resources);
        (row.build(project, &printed).await, output)
    };
    let (first, _) = release(project, &[], "post").await;
    let (second, output) = release(project, &["note"], "post").await;
    assert!(!output.contains("NotFindable"), "{output}");

    let (_, output) = release(project, &["note"], "billing").await;

    project.expect_right_values(&second).await;
    if row.skips_the_lookup() {
        return project.expect_right_values(&first).await;
    }
    project.expect_not_found(&first).await;
    let remedy = if row.client == Client::ProtobufClass { "use.latest.version=true" } else { OWN_ID };
    assert!(output.contains(&format!("built with version 1 (id {}) may fail", first.id)), "{output}");
    assert!(output.contains(remedy.trim_end_matches("={id}")), "{output}");
    project.expect_right_values(&first.with(remedy)).await;
}

async fn adoption(row: &Row, project: &mut Project) {
    row.write(project, &[]);
    let running = if row.skips_the_lookup() {
        // Such a producer cannot register the file itself.
        let printed = project.workspace.expect("init", 0, "").await;
        project.apply("").await;
        project.workspace = Workspace::new();
        row.write(project, &[]);
        row.build(project, &printed).await
    } else {
        let registering = project.build(row.client, &[]).await;
        project.expect_right_values(&registering).await;
        registering.with(LOOK_UP)
    };

    project.workspace.commit();
    let printed = project.run("init", "parcels-value, version 1").await;
    assert!(printed.contains("must keep the settings that registered it"), "{printed}");
    let settings = project.workspace.read("registrar.yaml");
    assert!(!settings.contains("changelog"), "{settings}");
    project.workspace.commit();
    if let Some((_, rest)) = printed.split_once("run schema-registrar ") {
        project.run(rest.split(" --registry").next().expect("a command"), "registered: version 2").await;
    } else {
        assert!(!project.run("apply --catch-up", "unchanged").await.contains("registered:"));
    }
    if printed.contains("normalize: [PROTOBUF]") {
        project.workspace.write("registrar.yaml", settings + "normalize: [PROTOBUF]\n");
        project.apply(NO_WARNINGS).await;
    }
    project.expect_right_values(&row.build(project, &printed).await).await;

    row.write(project, &["note"]);
    project.apply("registered").await;
    project.expect_right_values(&row.build(project, &printed).await).await;
    project.expect_right_values(&running).await;
}

#[rstest::rstest]
#[tokio::test]
async fn the_producer_writes_the_right_values(
    #[values(
        "class",
        "class_with_strings",
        "generic",
        "idl",
        "union",
        "imports",
        "options",
        "map",
        "pojo",
        "annotated_pojo",
        "streams",
        "connect"
    )]
    name: &str,
    #[values("edits", "metadata", "adoption")] events: &str,
) {
    with_project(&format!("{name}-{events}"), async |project| match events {
        "edits" => first_version_edit_and_revert(&row(name), project).await,
        "metadata" => new_metadata(&row(name), project).await,
        _ => adoption(&row(name), project).await,
    })
    .await;
}
