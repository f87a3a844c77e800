//! The operator keeps imports findable, and its statuses keep the advice for as long as it holds.

use serde_json::{Value, json};
use test_support::fake::{Fake, Flavour};
use test_support::harness::TIMEOUT;

use super::texts::{self, IMPORT_FEE};
use crate::cli::apply::registry;
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::Stage;
use crate::fixture::world::shared;

const LOOKUP: &str = "POST /subjects/{}";

async fn start(name: &str) -> (Stage<'static>, Fake) {
    let fake = registry(Flavour::Confluent).await;
    // The tests have the same subjects, so the operator must see different registries.
    fake.set_cluster_id(name);
    let stage = Stage::bare(shared().await, name, &fake.url()).await;
    stage.connect_and_wait(json!({})).await;
    (stage, fake)
}

fn protobuf(subject: &str, references: Value) -> Value {
    json!({"schemaType": "PROTOBUF", "normalize": true, "subject": subject, "references": references})
}

async fn until_advice_is(stage: &Stage<'_>, kind: &'static str, is_given: bool) -> std::sync::Arc<Snapshot> {
    let is_reached = |found: &Snapshot| found.advice("NotFindable").is_some() == is_given;
    stage.until(kind, "parcels", "a change of its advice", TIMEOUT, is_reached).await
}

#[tokio::test]
async fn a_plain_new_avro_schema_needs_no_lookup() {
    let (stage, fake) = start("no-lookup").await;
    stage.register("parcels", &texts::avro_with_id(&["note"]), 1).await;
    assert_eq!(fake.count(LOOKUP), 0);
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn outside_confluent_a_protobuf_schema_names_its_id_and_gets_one_event() {
    let (stage, _fake) = Stage::with_fake("needs-id", Flavour::Karapace).await;
    for (version, optional) in (1..).zip([&[][..], &["note"]]) {
        stage.apply_schema("parcels", &texts::protobuf_fee(optional), json!({"schemaType": "PROTOBUF"})).await;
        let parcels = stage.until_version("parcels", version).await;
        let own_id = format!("give them its id {},", parcels.object["status"]["ownId"]);
        assert!(parcels.advice("NotFindable").is_some_and(|advice| advice.contains(&own_id)), "{parcels}");
    }

    let acknowledge = json!([{"code": "NotFindable", "path": "lookup", "reason": "producers have their ids"}]);
    let spec = json!({"schemaType": "PROTOBUF", "acknowledge": acknowledge});
    stage.apply_schema("parcels", &texts::protobuf_fee(&["note"]), spec).await;
    until_advice_is(&stage, "Schema", false).await;

    stage.until_event("Schema", "parcels", "Warning NotFindable").await;
    let events = stage.events("Schema", "parcels").await;
    assert_eq!(events.iter().filter(|event| event.contains("NotFindable")).count(), 1, "{events:?}");
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn adopted_text_with_java_strings_names_the_setting_to_leave_out() {
    let (stage, _fake) = start("adopted-java-strings").await;
    let text = texts::avro(json!({"name": "id", "type": {"type": "string", "avro.java.string": "String"}}), &[]);
    stage.registry.register(&stage.subject("parcels"), "AVRO", &text).await.ok();

    stage.apply_schema("parcels", &text, json!({})).await;

    let parcels = stage.until_version("parcels", 1).await;
    let advice = parcels.advice("NotFindable");
    assert!(advice.is_some_and(|advice| advice.contains("only without avro.remove.java.properties")), "{parcels}");
    let acknowledge = json!([{"code": "NotFindable", "path": "avro.java.string", "reason": "no producer has it"}]);
    stage.apply_schema("parcels", &text, json!({"acknowledge": acknowledge})).await;
    until_advice_is(&stage, "Schema", false).await;
    stage.end_without_vetting().await;
}

#[rstest::rstest]
#[case("revert-by-name", json!({"name": "post/fee.proto", "schemaRef": {"name": "fee"}, "follow": "Always"}))]
#[case("revert-by-subject", json!({"name": "post/fee.proto", "subject": "post/fee.proto", "version": "latest", "follow": "Always"}))]
#[tokio::test]
async fn after_a_revert_importers_use_the_version_that_a_lookup_returns(#[case] name: &str, #[case] reference: Value) {
    let (stage, _fake) = start(name).await;
    let spec = protobuf("parcels-value", json!([reference]));
    stage.apply_schema("parcels", &texts::protobuf_with_fee(&[]), spec.clone()).await;
    for (version, optional) in (1..).zip([&[][..], &["currency"], &[]]) {
        stage.apply_schema("fee", &texts::protobuf_fee(optional), protobuf("post/fee.proto", json!([]))).await;
        stage.until_version("parcels", version).await;
    }

    stage.apply_schema("parcels", &texts::protobuf_with_fee(&["note"]), spec).await;

    let parcels = stage.until_version("parcels", 4).await;
    assert_eq!(parcels.object["status"]["references"][0]["version"], 1, "{parcels}");
    assert_eq!(parcels.object["status"]["advice"], Value::Null);
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn two_versions_of_an_import_with_one_text_do_not_stop_a_schema() {
    let (stage, _fake) = start("same-import").await;
    for (version, optional) in (1..).zip([&[][..], &["currency"], &[]]) {
        stage.apply_schema("fee", &texts::protobuf_fee(optional), protobuf("post/fee.proto", json!([]))).await;
        stage.until_version("fee", version).await;
    }
    let pinned = json!([{"name": "post/fee.proto", "subject": "post/fee.proto", "version": 3}]);
    let stamp = texts::protobuf(IMPORT_FEE, "Stamp", "Fee fee = 1;", &[]);
    stage.apply_schema("stamp", &stamp, protobuf("post/stamp.proto", pinned)).await;
    let both = ["fee", "stamp"].map(|name| json!({"name": format!("post/{name}.proto"), "schemaRef": {"name": name}}));
    let parcel =
        texts::protobuf(&format!(r#"{IMPORT_FEE} import "post/stamp.proto";"#), "Parcel", "Stamp stamp = 1;", &[]);

    stage.apply_schema("parcels", &parcel, protobuf("parcels-value", json!(both))).await;

    let parcels = stage.until_version("parcels", 1).await;
    let cause = r#"as version 1, but subject "post/stamp.proto" references version 3"#;
    assert!(parcels.advice("NotFindable").is_some_and(|advice| advice.contains(cause)), "{parcels}");
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn in_a_context_only_a_new_version_spells_its_import_as_serializers_do() {
    let (stage, fake) = start("import-in-context").await;
    stage.apply_schema("fee", &texts::protobuf_fee(&[]), protobuf(":.eu:post/fee.proto", json!([]))).await;
    stage.until_version("fee", 1).await;
    let qualified = json!([{"name": "post/fee.proto", "subject": ":.eu:post/fee.proto", "version": 1}]);
    let first = json!({"schemaType": "PROTOBUF", "schema": texts::protobuf_with_fee(&[]), "references": qualified});
    assert_eq!(fake.behind("POST", "/subjects/:.eu:parcels-value/versions?normalize=true", first).status, 200);
    let spec = protobuf(":.eu:parcels-value", json!([{"name": "post/fee.proto", "schemaRef": {"name": "fee"}}]));

    stage.apply_schema("parcels", &texts::protobuf_with_fee(&[]), spec.clone()).await;
    let adopted = stage.until_version("parcels", 1).await;
    assert!(adopted.advice("NotFindable").is_some_and(|advice| advice.contains("without its context")), "{adopted}");

    stage.apply_schema("parcels", &texts::protobuf_with_fee(&["note"]), spec).await;
    assert_eq!(stage.until_version("parcels", 2).await.advice("NotFindable"), None);
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn status_names_the_versions_that_new_metadata_hides() {
    let (stage, _fake) = start("new-owner").await;
    let steps = [
        (&[][..], "post", false),
        (&["note"], "post", false),
        (&["note"], "billing", true),
        (&["note"], "post", false),
    ];
    for (version, (optional, owner, is_hidden)) in (1..).zip(steps) {
        let spec = json!({"metadata": {"properties": {"owner": owner}}});
        stage.apply_schema("parcels", &texts::avro_with_id(optional), spec).await;
        let parcels = stage.until_version("parcels", version).await;
        let names_the_first =
            parcels.advice("NotFindable").map(|advice| advice.contains("with version 1 (id 1) may fail"));
        assert_eq!(names_the_first, is_hidden.then_some(true), "{parcels}");
    }
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn a_normalizing_config_gives_advice_on_both_resources_until_it_is_turned_off() {
    let (stage, _fake) = start("normalizing-config").await;
    stage.apply_schema("parcels", &texts::json_schema(&[]), json!({"schemaType": "JSON"})).await;
    stage.until_version("parcels", 1).await;
    for normalize in [true, false] {
        let spec = json!({"subject": stage.subject("parcels"), "normalize": normalize});
        stage.apply(&stage.resource("SubjectConfig", "parcels", spec)).await;
        for kind in ["SubjectConfig", "Schema"] {
            let found = until_advice_is(&stage, kind, normalize).await;
            assert!(found.advice("NotFindable").is_none_or(|advice| advice.contains("normalize: false")), "{found}");
        }
    }
    stage.end_without_vetting().await;
}
