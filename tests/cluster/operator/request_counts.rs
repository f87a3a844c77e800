//! A new or edited Schema needs few registry requests, and sharing the data-loss check does not let a later write skip it.

use serde_json::{Value, json};
use test_support::fake::{Fake, Flavour};

use crate::behaviour::references::record;
use crate::fixture::orders::{V1, WITH_COUPON};
use crate::fixture::stage::Stage;
use crate::fixture::world::shared;

const REGISTER: &str = "POST /subjects/{}/versions";
const DATA_LOSS_CHECK: &str = "GET /subjects/{}/versions/{}";

#[tokio::test]
async fn new_schemas_read_no_mode_and_share_their_data_loss_checks() {
    const SCHEMAS: usize = 64;
    let fake = Fake::start(Flavour::Confluent).await;
    let stage = Stage::bare(shared().await, "few-requests", &fake.url()).await;
    stage.connect(json!({"limits": {"requestsPerSecond": 10_000, "timeoutSeconds": 120}})).await;
    stage.register("first", V1, 1).await;
    let pause = |value| json!({"metadata": {"annotations": {"schemaregistrar.dev/paused": value}}});
    stage.patch("SchemaRegistry", "default", pause("true")).await;
    stage.until_registry_is("default", "Unknown", "Paused").await;
    let schema = |at| stage.schema(&format!("s{at}"), &record(&format!("R{at}"), &[], 1));
    stage.apply_all(&Vec::from_iter((0..SCHEMAS).map(schema))).await;
    fake.clear_log();

    stage.patch("SchemaRegistry", "default", pause("false")).await;

    for at in 0..SCHEMAS {
        stage.until_version(&format!("s{at}"), 1).await;
    }
    assert_eq!((fake.count(REGISTER), fake.count("GET /mode/{}")), (SCHEMAS, 0));
    let checks = fake.count(DATA_LOSS_CHECK);
    assert!((SCHEMAS / 16..SCHEMAS).contains(&checks), "{checks} checks");
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn a_write_right_after_another_has_its_own_data_loss_check() {
    let (stage, fake) = Stage::with_fake("own-check", Flavour::Confluent).await;
    // Without drift checks, which would find the loss first.
    stage.connect_and_wait(json!({})).await;
    let empty = fake.backup();
    stage.register("first", V1, 1).await;
    stage.register("second", WITH_COUPON, 1).await;

    fake.restore(empty);
    stage.apply(&stage.schema("third", &record("Third", &[], 1))).await;

    stage.until_schema_is("third", "False", "RegistryIdentityChanged").await;
    assert_eq!(fake.count(REGISTER), 2);
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn edit_of_a_subject_with_a_large_history_lists_its_versions() {
    const VERSIONS: i64 = 20;
    // Together they exceed what the operator keeps between reconciles.
    let text = |version: i64| {
        let mut schema: Value = record("Order", &[], version as usize).parse().expect("JSON");
        schema["doc"] = json!("x".repeat(30_000));
        schema.to_string()
    };
    let (stage, fake) = Stage::with_fake("large-history", Flavour::Confluent).await;
    stage.connect_and_wait(json!({})).await;
    let path = format!("/subjects/{}/versions", stage.subject("orders"));
    for version in 1..=VERSIONS {
        assert_eq!(fake.behind("POST", &path, json!({"schema": text(version)})).status, 200);
    }
    stage.register("orders", &text(VERSIONS), VERSIONS).await;
    fake.clear_log();

    stage.register("orders", &text(VERSIONS + 1), VERSIONS + 1).await;

    // The latest is read by its number in the data-loss check.
    assert_eq!((fake.count(DATA_LOSS_CHECK), fake.count("GET /schemas")), (1, 1), "{:#?}", fake.routes());
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn chain_of_imports_looks_each_one_up_once() {
    const CHAIN: usize = 12;
    let (stage, fake) = Stage::with_fake("import-chain", Flavour::Confluent84).await;
    stage.connect_and_wait(json!({})).await;
    let path = |at: usize| format!("chain/m{at}.proto");
    fake.clear_log();

    for at in 0..CHAIN {
        let (import, references) = match at.checked_sub(1) {
            Some(below) => (
                format!("import \"{}\";\n", path(below)),
                json!([{"name": path(below), "schemaRef": {"name": format!("m{below}")}}]),
            ),
            None => (String::new(), json!([])),
        };
        let text = format!("syntax = \"proto3\";\n{import}message M{at} {{\n  string id = 1;\n}}\n");
        let spec = json!({"subject": path(at), "schemaType": "PROTOBUF", "references": references});
        stage.apply_schema(&format!("m{at}"), &text, spec).await;
        stage.until_version(&format!("m{at}"), 1).await;
    }

    let lookups = fake.count("POST /subjects/{}");
    assert!((CHAIN..=4 * CHAIN).contains(&lookups), "{:#?}", fake.routes());
    stage.end_without_vetting().await;
}
