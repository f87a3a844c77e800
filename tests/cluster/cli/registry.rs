//! The commands against a registry, and their agreement with the operator.

use serde_json::{Value, json};
use test_support::fake::{Fake, Flavour};
use test_support::harness::TIMEOUT;
use test_support::harness::workspace::{Workspace, manifest};

use crate::fixture::control_planes::without_operator;
use crate::fixture::registries::{WRITER, secured_registry};
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::Stage;

pub fn flags(stage: &Stage<'_>) -> String {
    format!("--requests-per-second 5000 --timeout 120 --registry {}", stage.registry.url())
}

/// Applies the directory `out`, and waits until exactly `failing` resources are Incompatible and the others are InSync.
pub async fn apply(stage: &Stage<'_>, workspace: &Workspace, failing: usize) {
    let line = format!("apply --server-side --force-conflicts --output=json -f {}", workspace.0.join("out").display());
    let applied: Value = stage.kubectl(&line).await.parse().expect("JSON");
    let applied = applied["items"].as_array().map_or(std::slice::from_ref(&applied), Vec::as_slice);
    let mut reasons = Vec::new();
    for kind in ["Schema", "SubjectConfig"] {
        for resource in applied.iter().filter(|resource| resource["kind"] == kind) {
            let metadata = &resource["metadata"];
            let is_decided = |snapshot: &Snapshot| {
                metadata["generation"] == snapshot.generation()
                    && ["InSync", "Incompatible"].contains(&snapshot.reason())
            };
            let decided =
                stage.until(kind, metadata["name"].as_str().expect("a name"), "decided", TIMEOUT, is_decided).await;
            reasons.push(decided.reason().to_owned());
        }
    }
    assert_eq!(reasons.iter().filter(|reason| *reason == "Incompatible").count(), failing);
}

#[tokio::test]
async fn check_plan_and_the_operator_agree_on_the_examples() {
    let stage = Stage::alone("commands-examples", &[]).await.expect("it needs no feature");
    let it = Workspace::new();
    let flags = flags(&stage);
    for file in ["", "references"]
        .iter()
        .flat_map(|it| std::fs::read_dir(format!("{}/examples/{it}", test_support::ROOT)).unwrap())
        .flatten()
    {
        if let Ok(text) = std::fs::read_to_string(file.path()) {
            it.write(
                &format!("out/{}", file.file_name().display()),
                text.replace("http://localhost:8081", stage.registry.url()),
            );
        }
    }
    it.write(
        "out/kustomize.yaml",
        stage
            .world
            .server
            .kubectl(&["kustomize", &format!("{}/examples/kustomize", test_support::ROOT)], "")
            .await
            .ok(),
    );
    for name in ["deletion", "override"] {
        it.write(
            &format!("out/{name}.yaml"),
            std::fs::read(format!("{}/examples/platform/{name}.yaml", test_support::ROOT)).unwrap(),
        );
    }
    // Each stands alone. Together, the shared registry's access rules would bind the others.
    for file in std::fs::read_dir(format!("{}/examples/platform", test_support::ROOT)).unwrap() {
        it.expect(&format!("check {}", file.unwrap().path().display()), 0, "").await;
    }
    it.expect("check", 0, "").await;
    it.expect(&format!("check {flags}"), 0, "").await;
    it.expect(&format!("plan {flags}"), 3, "first version of subject \"refunds-value\"").await;
    assert_eq!(stage.registry.get("/subjects?deleted=true").await, json!([]), "the commands write nothing");
    apply(&stage, &it, 0).await;
    it.expect(&format!("plan {flags}"), 0, "unchanged").await;

    it.commit();
    it.write("out/orders-value.yaml", it.read("out/orders-value.yaml").replacen("\"string\"", "\"boolean\"", 1));
    for line in
        ["check --against-git HEAD".to_owned(), format!("check {flags}"), format!("plan --against-git HEAD {flags}")]
    {
        assert!(it.expect(&line, 1, "error[TYPE_MISMATCH]").await.contains("1 rejected"));
    }
    apply(&stage, &it, 1).await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn check_validates_manifests_as_the_api_server_does() {
    let server = without_operator().await;
    let it = Workspace::new();
    let fields = [
        "normalize:",
        "normalize: yes",
        "normalize: 'true'",
        "subject: ''",
        "subject: 7",
        "schemaType: avro",
        "registryRef: {name: A}",
        "schemaFrom: {configMapKeyRef: {name: a, key: b}}",
        "subjectNaming: {topic: t}",
        "subjectNaming: {}",
        "metadata: {properties: {a: 1}}",
        "references: [{name: a, subject: s}]",
        "references: [{name: a, subject: s, version: latest}]",
        "references: [{name: a, subject: s, version: '1'}]",
        "references: [{name: a, subject: s, version: 0}]",
        "references: [{name: a, subject: s, version: 1}, {name: a, subject: t, version: 1}]",
    ];
    let registry = |url| {
        format!(
            "{{apiVersion: schemaregistrar.dev/v1alpha1, kind: SchemaRegistry, metadata: {{name: a}}, spec: {{urls: ['{url}']}}}}"
        )
    };
    let urls = ["http://a:1/b", "https://[::1]", "a:80", "http://u:p@a", "http://a:0"]
        .map(|url| format!("---\n{}", registry(url)));
    for text in fields.map(|field| manifest("a", field, "\"int\"")).iter().chain(&urls) {
        let (theirs, ours) =
            (server.kubectl(&["create", "--dry-run=server", "-f-"], text).await, it.pipe("check -", text).await);
        assert_eq!(ours.code, theirs.code, "{text}\n{}{}", ours.stdout, theirs.stderr);
    }
}

#[tokio::test]
async fn credentials_and_tls_come_from_files() {
    let (registry, pki) = secured_registry().await;
    let it = Workspace::new();
    let password = format!("{}\n", WRITER.password);
    for (name, text) in [("ca", pki.ca()), ("right", &password), ("wrong", "guess"), ("a.avsc", "\"int\"")] {
        it.write(name, text);
    }
    let line = format!("plan --timeout 120 --registry {} --username {} --password-file", registry.url(), WRITER.name);
    it.expect(&format!("{line} right"), 2, "--ca-file").await;
    it.expect(&format!("{line} wrong --ca-file ca"), 2, "rejected the credentials").await;
    it.expect(&format!("{line} right --ca-file ca"), 3, "1 new").await;
}

#[rstest::rstest]
#[case("SubjectConfig", "a", "compatibility: FULL", 1)]
#[case("SubjectConfig", "a", "compatibility: FORWARD", 3)]
#[case("SubjectConfig", "a", "compatibilityPolicy: LENIENT", 3)]
#[case("SchemaRegistry", "default", "urls: ['http://unused.example'], global: {compatibility: NONE}", 3)]
#[tokio::test]
async fn plan_applies_settings_from_the_same_change_before_the_schema(
    #[case] kind: &str,
    #[case] name: &str,
    #[case] spec: &str,
    #[case] code: i32,
) {
    let (fake, it) = (Fake::start(Flavour::Confluent).await, Workspace::new());
    let (old, plan) = (r#"{"type":"object"}"#, format!("plan --registry {}", fake.url()));
    fake.behind("POST", "/subjects/a/versions", json!({"schemaType": "JSON", "schema": old}));
    it.write("a.yaml", manifest("a", "schemaType: JSON", old));
    it.commit();
    it.write("a.yaml", manifest("a", "schemaType: JSON", r#"{"type":"object","properties":{"b":{"type":"string"}}}"#));
    it.expect(&plan, 1, "OPEN_CONTENT_MODEL").await;
    it.write(
        "b.yaml",
        format!("apiVersion: schemaregistrar.dev/v1alpha1\nkind: {kind}\nmetadata: {{name: {name}}}\nspec: {{{spec}}}"),
    );
    it.expect(&plan, code, "Schema a: ").await;
    it.expect("check --against-git HEAD", i32::from(code == 1), "Schema a: ").await;
}

#[tokio::test]
async fn a_new_plain_file_beside_resources_is_checked_against_the_registry_too() {
    let stage = Stage::new("beside").await;
    let it = Workspace::new();
    let registered = Workspace::new();
    registered.write("out/a.yaml", manifest("beside-key", "", "\"string\""));
    apply(&stage, &registered, 0).await;
    it.write("a.yaml", manifest("beside-other", "", "\"int\""));
    it.commit();
    it.write("beside-key.avsc", "\"long\"");
    it.expect(&format!("check --against-git HEAD {}", flags(&stage)), 1, "beside-key.avsc: Schema beside-key: not")
        .await;
    stage.end_without_vetting().await;
}

#[rstest::rstest]
#[case::first_version(false)]
#[case::later_version(true)]
#[tokio::test]
async fn a_ref_that_the_registry_would_fetch_is_never_sent(#[case] subject_exists: bool) {
    let (fake, it) = (Fake::start(Flavour::Confluent).await, Workspace::new());
    if subject_exists {
        fake.behind("POST", "/subjects/a/versions", json!({"schemaType": "JSON", "schema": r#"{"type":"object"}"#}));
    }
    fake.clear_log();
    it.write("a.yaml", manifest("a", "schemaType: JSON", &json!({"$ref": fake.url() + "/size.json"}).to_string()));

    for command in ["check", "plan", "apply --disposable"] {
        let output = it.expect(&format!("{command} --registry {}", fake.url()), 1, "error[InvalidSchema]").await;
        assert!(output.contains("add to spec.references: {name: \"http"), "{output}");
    }
    it.expect(&format!("lookup a.yaml --registry {}", fake.url()), 1, "").await;

    assert!(fake.routes().iter().all(|route| route.starts_with("GET ")), "{:?}", fake.routes());
}
