//! The real Python client finds what `init` and `apply` register, in today's build and in the one before.

use serde_json::json;
use test_support::harness::workspace::Workspace;
use test_support::harness::{programs, python, tools};

use super::project::{printed_lines, with_project};
use super::recording::{Build, Client};
use super::texts;
use crate::serializers::{REQUIREMENTS, script};

/// No lookup of this client finds a file that sets a custom option, as the guide says.
fn protobuf(optional: &[&str]) -> String {
    texts::protobuf_with_imports(optional).replace(" [(personal) = true]", "")
}

#[rstest::rstest]
#[case("avsc", texts::avro_with_id)]
#[case("json", texts::json_schema)]
#[case("proto", protobuf)]
#[tokio::test]
async fn each_build_writes_the_id_of_its_own_version(#[case] extension: &str, #[case] text: fn(&[&str]) -> String) {
    if programs::on_path("python3").is_none() {
        return programs::skip("python3 is not installed");
    }
    let script = script("look_up.py").await;
    let file = format!("parcels-value.{extension}");
    with_project(&format!("python-{extension}"), async |project| {
        let mut builds = Vec::new();
        for optional in [&[][..], &["note"]] {
            let mut files = vec![(&*file, text(optional))];
            if extension == "proto" {
                files.extend([
                    ("post/fee.proto", texts::protobuf_fee(&[])),
                    ("post/labels.proto", texts::LABELS.into()),
                ]);
            }
            let build = Workspace::new();
            for (name, text) in files {
                project.write_schema(name, &text);
                build.write(name, text);
            }
            if builds.is_empty() {
                project.workspace.expect("init", 0, "").await;
            }
            project.apply("registered").await;
            builds.push((build, project.latest("parcels-value").await["id"].to_string()));
        }

        for (build, id) in builds {
            let mut producer = python::with(REQUIREMENTS);
            producer.current_dir(build.0.path()).args([&script, project.registry.url(), &file]);
            assert_eq!(tools::run("python3", producer, "").await.ok().trim(), id);
        }
    })
    .await;
}

#[rstest::rstest]
#[case("avsc", "Avro", texts::avro_with_id)]
#[case("json", "JSON Schema", texts::json_schema)]
#[tokio::test]
async fn service_can_read_a_topic_and_then_write_it(
    #[case] extension: &str,
    #[case] format: &str,
    #[case] text: fn(&[&str]) -> String,
) {
    if programs::on_path("python3").is_none() {
        return programs::skip("python3 is not installed");
    }
    with_project(&format!("python-{extension}"), async |project| {
        // The client confuses only texts that the registry returns as they are.
        let compact = text(&[]).parse::<serde_json::Value>().unwrap().to_string();
        project.write_schema(&format!("parcels-value.{extension}"), &compact);
        project.workspace.write("requirements.txt", "");
        let printed = project.workspace.expect("init", 0, "").await;
        project.apply("registered").await;
        let lines = |role: &str| printed_lines(&printed, "Python", &format!("{format} {role}"));
        let build = project.build(Client::Python, &[]).await;
        let url = project.registry.url();

        let producer = Build { settings: lines("producer"), value: json!({"id": "p1"}), ..build };
        let record = super::programs::produce(&producer, url, url).await["result"].clone();
        // With the lines of a reader, the program first reads this record.
        let value = json!({"id": "p1", "record": record});
        let service = Build { settings: [lines("producer"), lines("reader")].concat(), value, ..producer };

        assert_eq!(super::programs::produce(&service, url, url).await, json!({"result": record}));
    })
    .await;
}
