//! A real serializer produces with every Schema in the examples and the guides.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use serde_json::{Value, json};
use test_support::ROOT;
use test_support::harness::workspace::{Workspace, record};
use test_support::harness::{programs, tools};

use super::project::{LOOK_UP, NORMALIZE, OWN_ID, Project, with_project};
use super::recording::{Build, Client};
use super::texts::resource;

const TOPIC_AND_RECORD: &str =
    "value.subject.name.strategy=io.confluent.kafka.serializers.subject.TopicRecordNameStrategy";

#[tokio::test]
async fn every_example_produces() {
    let root = Path::new(ROOT);
    let mut by_directory = BTreeMap::<PathBuf, Vec<Value>>::new();
    for file in files_below(&root.join("examples")) {
        let directory = file.parent().unwrap();
        // All forms of that example deploy the same generated Schemas.
        let is_of_producer =
            ["producer", "producer-chart"].iter().any(|it| file.starts_with(root.join("examples").join(it)));
        if is_of_producer && !directory.ends_with("producer/manifests") {
            continue;
        }
        let text = if file.ends_with("registrar.yaml") || file.ends_with("compose.yaml") {
            Workspace::new().pipe(&format!("generate {}/schemas", directory.display()), "").await.ok()
        } else if file.ends_with("Chart.yaml") {
            let mut helm = std::process::Command::new(programs::helm());
            helm.arg("template").arg(directory);
            tools::run("helm", helm, "").await.ok()
        } else if directory.ends_with("templates") {
            continue;
        } else {
            std::fs::read_to_string(&file).unwrap()
        };
        for mut schema in schemas_in(&text) {
            if let Some(key) = schema["spec"]["schemaFrom"]["configMapKeyRef"]["key"].as_str() {
                schema["spec"]["schema"] = std::fs::read_to_string(directory.join(key)).unwrap().into();
            }
            by_directory.entry(directory.to_owned()).or_default().push(schema);
        }
    }
    assert!(by_directory.len() >= 8, "{:?}", by_directory.keys());
    for (directory, schemas) in by_directory {
        let name = directory.strip_prefix(root).unwrap().to_string_lossy().replace('/', "-");
        with_project(&name, async |project| produce_with_each(project, &schemas).await).await;
    }
}

#[tokio::test]
async fn every_schema_in_the_guides_produces() {
    let mut count = 0;
    for page in files_below(&Path::new(ROOT).join("docs/guides")) {
        let text = std::fs::read_to_string(&page).unwrap();
        let blocks = text.split("```").filter_map(|block| block.strip_prefix("yaml\n"));
        for (number, mut schemas) in (1..).zip(blocks.map(schemas_in).filter(|schemas| !schemas.is_empty())) {
            if text_at(&schemas[0], "/metadata/name") == "deliveries-value" {
                // That example assumes these two.
                for (name, text) in
                    [("money", record("shop.Money", "cents:long")), ("address", record("shop.Address", "city:string"))]
                {
                    schemas.push(resource("Schema", name, json!({"schema": text})).parse().unwrap());
                }
            }
            if page.ends_with("register.md") {
                // The recordings have these subjects without the namespace's prefix.
                for schema in &mut schemas {
                    schema["metadata"]["name"] = text_at(schema, "/metadata/name").replace("shop.", "").into();
                }
            }
            let name = format!("guide-{}-{number}", page.file_stem().unwrap().display());
            with_project(&name, async |project| produce_with_each(project, &schemas).await).await;
            count += 1;
        }
    }
    assert!(count >= 6, "{count}");
}

fn files_below(path: &Path) -> Vec<PathBuf> {
    let Ok(entries) = path.read_dir() else { return vec![path.to_owned()] };
    let mut files: Vec<_> = entries.flat_map(|entry| files_below(&entry.expect("an entry").path())).collect();
    files.sort();
    files
}

fn schemas_in(text: &str) -> Vec<Value> {
    if !text.contains("\nkind: Schema\n") {
        return Vec::new();
    }
    let all: Vec<Value> = serde_saphyr::from_multiple(text).expect("YAML");
    all.into_iter().filter(|resource| resource["kind"] == "Schema").collect()
}

fn text_at<'a>(value: &'a Value, pointer: &str) -> &'a str {
    value.pointer(pointer).and_then(Value::as_str).unwrap_or_default()
}

/// Each reference's name, with the name of its Schema.
fn references(schema: &Value) -> Vec<(&str, &str)> {
    let all = schema["spec"]["references"].as_array().into_iter().flatten();
    all.map(|one| (text_at(one, "/name"), one["subject"].as_str().unwrap_or(text_at(one, "/schemaRef/name")))).collect()
}

async fn produce_with_each(project: &mut Project, schemas: &[Value]) {
    for schema in schemas {
        let name = text_at(schema, "/metadata/name");
        let mut spec = schema["spec"].as_object().expect("a spec").clone();
        // The community edition stores no rules.
        spec.retain(|field, _| !["registryRef", "schemaFrom", "ruleSet"].contains(&field.as_str()));
        project.workspace.write(&format!("{name}.yaml"), resource("Schema", name, spec.into()));
    }
    project.workspace.commit();
    let output = project.run("apply --new-registry -o json", "").await;
    assert!(!output.contains("NotFindable") && !output.contains("NotNormalized"), "{output}");
    let report: Value = output.parse().expect("JSON");
    let by_name: BTreeMap<_, _> = schemas.iter().map(|schema| (text_at(schema, "/metadata/name"), schema)).collect();
    for entry in report["resources"].as_array().expect("resources") {
        let name = text_at(entry, "/name");
        // A referenced Schema is written as a part of another one.
        if schemas.iter().flat_map(references).all(|(_, target)| target != name) {
            for build in builds(by_name[name], &by_name, entry) {
                project.expect_right_values(&build).await;
            }
        }
    }
}

/// A producer for each type that the Schema's topic carries. `entry` is the Schema's result of `apply`.
fn builds(schema: &Value, by_name: &BTreeMap<&str, &Value>, entry: &Value) -> Vec<Build> {
    let text = text_at(schema, "/spec/schema");
    let (client, extension) = match text_at(schema, "/spec/schemaType") {
        "PROTOBUF" => (Client::ProtobufClass, ".proto"),
        "JSON" => (Client::AnnotatedPojo, ".json"),
        _ if text.contains("\"record\"") || text.starts_with('[') => (Client::AvroClass, ".avsc"),
        _ => (Client::GenericRecord, ".avsc"),
    };
    let mut files = BTreeMap::from([(format!("main{extension}"), text.to_owned())]);
    for (name, target) in references(schema) {
        let file = format!("{}{extension}", name.trim_end_matches(extension));
        files.insert(file, text_at(by_name[target], "/spec/schema").to_owned());
    }
    let (topic, role) = text_at(entry, "/subject").rsplit_once('-').expect("the subject starts with a topic");
    let mut settings = vec![LOOK_UP];
    settings.extend((schema["spec"]["normalize"] == true).then_some(NORMALIZE));
    settings.extend(text.starts_with('[').then_some(OWN_ID));
    settings.extend((schema["spec"]["subjectNaming"]["strategy"] == "TOPIC_RECORD_NAME").then_some(TOPIC_AND_RECORD));
    let build = |type_name| Build {
        client,
        files: files.clone(),
        type_name,
        topic: topic.to_owned(),
        is_key: role == "key",
        settings: settings.iter().map(|setting| (*setting).to_owned()).collect(),
        value: Value::Null,
        id: entry["id"].as_i64().expect("an id"),
    };
    type_names(text).into_iter().map(build).collect()
}

fn type_names(text: &str) -> Vec<String> {
    let word_after = |keyword| text.split([' ', '\n', ';']).skip_while(|word| *word != keyword).nth(1).expect(keyword);
    let full_name = match text.parse::<Value>() {
        Ok(union @ Value::Array(_)) => return serde_json::from_value(union).expect("a union of names"),
        Ok(record) => format!("{}.{}", text_at(&record, "/namespace"), text_at(&record, "/name")),
        Err(_) => format!("{}.{}", word_after("package"), word_after("message")),
    };
    vec![full_name.trim_start_matches('.').to_owned()]
}
