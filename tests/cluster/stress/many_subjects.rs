//! Tests that take hundreds of subjects through the operator.

use serde_json::{Value, json};
use test_support::fake::Flavour;
use test_support::harness::Release;
use test_support::harness::workspace::Workspace;

use super::size;
use crate::cli::registry::{apply, flags};
use crate::fixture::registries::older_registry;
use crate::fixture::stage::{Stage, with_spec};
use crate::fixture::world::shared;
use crate::operator::levels::{avro_cases, field_tables, follow, other_cases};

#[tokio::test]
async fn textbook_compatibility_cases_hold_on_a_real_registry() {
    let stage = Stage::new("field-tables").await;
    follow(&stage, &field_tables()).await;
    stage.end().await;
}

#[tokio::test]
#[ignore = "too slow for CI; make test-long runs it"]
async fn verdicts_match_apicurio_3_0_9_under_every_level() {
    let (world, registry) = tokio::join!(shared(), older_registry("NONE"));
    let stage = Stage::bare(world, "levels-3-0-9", &registry.url()).await;
    stage.apply(&stage.default_registry()).await;
    follow(&stage, &avro_cases().into_iter().chain(other_cases(Release::V3_0_9)).collect::<Vec<_>>()).await;
    stage.end().await;
}

#[tokio::test]
async fn many_proto_files_become_ready() {
    // After 100 subjects that it does not find, a connection lists them all.
    let count = size(110, 200);
    let stage = Stage::new("many").await;
    let it = Workspace::new();
    let file = |at: usize, more: &str| {
        let used = if at < 10 { vec![0; usize::from(at > 0)] } else { vec![0, 1 + at % 9] };
        let imports: String = used.iter().map(|it| format!("import \"many/m{it}.proto\";\n")).collect();
        let fields: String = used.iter().map(|it| format!("  M{it} f{it} = {};\n", it + 2)).collect();
        it.write(
            &format!("p/many/m{at}.proto"),
            format!(
                "syntax = \"proto3\";\npackage many;\n{imports}message M{at} {{\n  string id = 1;\n{fields}{more}}}\n"
            ),
        );
    };
    (0..count).for_each(|at| file(at, ""));
    it.write("registrar.yaml", "subject: '{default}'");
    it.expect("generate p -d out", 0, &format!("up to date: {count}")).await;
    it.expect(&format!("plan out {}", flags(&stage)), 3, &format!("{count} new")).await;
    apply(&stage, &it, 0).await;
    file(1, "  string note = 20;\n");
    let changed = 1 + (10..count).filter(|at| at % 9 == 0).count();
    let totals = format!("{changed} changed, {} unchanged", count - changed);
    it.expect(&format!("plan p {}", flags(&stage)), 3, &totals).await;
    it.write("p/many/m1.proto", it.read("p/many/m1.proto").replace("string id", "double id"));
    // Apicurio cannot check a text with references, so the loss is reported.
    it.expect(&format!("check p {}", flags(&stage)), 1, "p/many/m1.proto:5:3: error[ValuesMayNotFit]").await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn protobuf_that_confluent_rewrote_is_adopted() {
    let (stage, fake) = Stage::with_fake("rewritten", Flavour::Confluent).await;
    stage.connect(json!({})).await;
    let mut all = Vec::new();
    for (at, line) in
        include_str!("../../offline/conformance/slice/confluent-protobuf-stored.jsonl").lines().enumerate()
    {
        let case: Value = serde_json::from_str(line).unwrap();
        for form in ["stored", "normalized"] {
            let name = format!("{form}-{at}");
            fake.store_verbatim(&stage.subject(&name), "PROTOBUF", case[form].as_str().unwrap());
            all.push(with_spec(
                stage.schema(&name, case["source"].as_str().unwrap()),
                json!({"schemaType": "PROTOBUF"}),
            ));
        }
    }
    assert_eq!(all.len(), 500);
    stage.apply_all(&all).await;
    for schema in &all {
        let adopted = stage.until_version(schema["metadata"]["name"].as_str().unwrap(), 1).await;
        assert_eq!(adopted.advice("RegistryIgnoredChange"), None, "{adopted}");
    }
    assert_eq!(fake.count("POST /subjects/{}/versions"), 0);
    stage.end_without_vetting().await;
}
