//! In generated projects, all commands agree on which files are subjects, and no file is left out in silence.
//!
//! PROPERTY_SEED selects other projects.

mod project;

use std::collections::BTreeMap;

use serde_json::{Value, json};
use test_support::fake::{Fake, Flavour};
use test_support::harness::workspace::Workspace;

use self::project::{File, Project, Purpose};
use crate::fixture::plain::Plain;
use crate::fixture::stage::Stage;

/// The only version of each subject, without its id.
async fn contents(registry: &Plain) -> BTreeMap<String, Value> {
    let subjects: Vec<String> = serde_json::from_value(registry.get("/subjects").await).expect("names");
    let mut contents = BTreeMap::new();
    for subject in subjects {
        assert_eq!(registry.versions(&subject).await, [1], "{subject}");
        let version = registry.version(&subject, 1).await.expect("it was listed");
        contents.insert(subject, json!([version["schemaType"], version["schema"], version["references"]]));
    }
    contents
}

/// Looks one file up as a pod would that has only this file and its shared types.
async fn look_up_alone(project: &Project, file: &File, subject: &str, url: &str) -> Value {
    let pod = Workspace::new();
    for copied in project.with_shared_types(file) {
        pod.write(&copied.path, &copied.text);
    }
    pod.report(&format!("lookup {} --subject {subject} --registry {url}", file.folder())).await["schemas"][0].clone()
}

#[rstest::rstest]
#[tokio::test]
async fn apply_generate_and_lookup_agree(#[values(0, 1, 2, 3)] case: u64) {
    let seed = std::env::var("PROPERTY_SEED").map_or(0, |seed| seed.parse().expect("a number")) + case;
    let project = Project::generate(seed);
    let workspace = Workspace::new();
    project.write(&workspace, |file| !file.is_added_later);
    let of_init = workspace.expect("init", 0, "").await;
    // The files that are added later get no rule.
    workspace.write("registrar.yaml", workspace.read("registrar.yaml") + "subject: '{default}'\n");
    project.write(&workspace, |file| file.is_added_later);
    workspace.commit();
    let context = format!("PROPERTY_SEED={seed}\n{of_init}\n{}", workspace.read("registrar.yaml"));

    let pipeline = Fake::start(Flavour::Confluent).await;
    let url = pipeline.url();
    workspace.expect(&format!("apply --registry {url} --new-registry"), 0, "").await;
    let applied = contents(&Plain::new(&url)).await;
    let with_subject = project.files.iter().filter(|file| matches!(file.purpose, Purpose::Topic | Purpose::Reference));
    assert_eq!(applied.len(), with_subject.count(), "{:#?}\n{context}", applied.keys());

    let of_generate = workspace.expect("generate", 0, &format!("up to date: {}.", applied.len())).await;
    let (stage, _fake) = Stage::with_fake(&format!("project-subjects-{case}"), Flavour::Confluent).await;
    // All fakes report the same cluster id.
    stage.connect_and_wait(json!({"identity": stage.namespace})).await;
    stage.kubectl(&format!("apply --server-side -f {}", workspace.0.join("manifests").display())).await;
    stage.until_all_are_ready(applied.len()).await;
    assert_eq!(contents(&stage.registry).await, applied, "{context}");
    stage.end_without_vetting().await;

    let of_lookup = workspace.pipe(&format!("lookup --registry {url} -o json"), "").await;
    let report: Value = of_lookup.stdout.parse().expect(&of_lookup.stderr);
    let registered_texts = json!(applied).to_string();
    for file in &project.files {
        let mut entries = report["schemas"].as_array().into_iter().flatten();
        let found = entries.find(|entry| entry["file"] == file.path);
        assert_eq!(found.is_some(), file.purpose == Purpose::Topic, "{}: {report:#}\n{context}", file.path);
        if let Some(found) = found {
            let alone = look_up_alone(&project, file, found["subject"].as_str().expect("a subject"), &url).await;
            assert!(found["equal"] == true && alone["id"] == found["id"], "{found} {alone}\n{context}");
        }
        if !registered_texts.contains(&file.marker) {
            assert!(file.is_added_later || of_init.contains(&file.path), "{}: {context}", file.path);
            assert!(of_generate.contains(&file.path) && of_lookup.stderr.contains(&file.path), "{}", file.path);
        }
    }
}
