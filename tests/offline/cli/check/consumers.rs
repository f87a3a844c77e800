//! `check` judges changes against the consumers in its input, and consumers against their subjects.

use rstest::rstest;
use serde_json::json;
use test_support::harness::workspace::{Workspace, consumer, manifest, record};

use crate::cli::repository::{CHECK, VERBOSE, avro, committed, resource};

const ORIGINAL: &str = r#"id:string user_id:string="" note:int=0"#;
/// The new field cannot hold the old values, so only a consumer minds this.
const RENAMED: &str = "id:string buyerId:long=0 note:int=0";
const READS_USER_ID: &str = r#"user_id:string="""#;
const BLOCK: &str = r##"enforcement: Block, contact: "#team-billing""##;

fn reader(spec: &str, fields: &str) -> String {
    consumer("invoicing", "orders-value", spec, &avro(fields))
}

fn with_consumer(spec: &str) -> Workspace {
    committed(&[("orders.yaml", &resource("orders-value", ORIGINAL)), ("invoicing.yaml", &reader(spec, READS_USER_ID))])
}

#[tokio::test]
async fn a_rename_fails_for_a_blocking_consumer_and_names_it() {
    let it = with_consumer(BLOCK);
    it.write("orders.yaml", resource("orders-value", RENAMED));

    let line = r#"error[BreaksConsumers]: consumer "default/invoicing" (#team-billing) reads field "user_id", which this version no longer writes; keep the field, or update that consumer first"#;
    it.expect(CHECK, 1, line).await;
    let report = it.report(CHECK).await;
    let schema = report["resources"].as_array().unwrap().iter().find(|it| it["kind"] == "Schema").unwrap();
    let broken = &schema["brokenConsumers"][0];
    assert_eq!(
        json!([schema["action"], broken["consumer"], broken["field"]]),
        json!(["rejected", "default/invoicing", "user_id"])
    );
}

#[tokio::test]
async fn rename_is_only_a_warning_for_a_consumer_with_enforcement_warn() {
    let it = with_consumer("enforcement: Warn");
    it.write("orders.yaml", resource("orders-value", RENAMED));
    it.expect(CHECK, 0, "warning[BreaksConsumer]").await;
    it.expect(&format!("{CHECK} --fail-on BreaksConsumer"), 1, "error[BreaksConsumer]").await;
}

#[tokio::test]
async fn blocking_consumer_permits_changes_to_fields_that_it_does_not_read() {
    let workspace = with_consumer(BLOCK);
    workspace.write("orders.yaml", resource("orders-value", r#"id:string user_id:string="""#));
    assert!(!workspace.expect(CHECK, 0, "1 changed").await.contains("Consumer"));
}

#[tokio::test]
async fn rename_passes_if_the_same_change_deletes_the_consumer() {
    let workspace = with_consumer(BLOCK);
    workspace.write("orders.yaml", resource("orders-value", RENAMED));
    workspace.remove("invoicing.yaml");
    assert!(!workspace.expect(CHECK, 0, "BACKWARD compatible").await.contains("BreaksConsumer"));
}

#[tokio::test]
async fn offered_override_bypasses_a_blocking_consumer() {
    let it = with_consumer(BLOCK);
    it.write("orders.yaml", resource("orders-value", RENAMED));
    let output = it.expect(VERBOSE, 1, "to register it anyway").await;
    let offer = output.lines().map(str::trim).find(|it| it.starts_with("override:")).unwrap();

    it.write("orders.yaml", manifest("orders-value", offer, &avro(RENAMED)));

    it.expect(CHECK, 0, "it breaks a blocking consumer, which spec.override permits").await;
}

#[tokio::test]
async fn a_plain_schema_file_is_judged_against_the_consumers_of_its_subject() {
    let it = committed(&[("orders-value.avsc", &avro(ORIGINAL)), ("invoicing.yaml", &reader(BLOCK, READS_USER_ID))]);
    it.write("orders-value.avsc", avro(RENAMED));
    it.expect(CHECK, 1, "error[BreaksConsumers]").await;
}

#[tokio::test]
async fn rename_is_not_blocked_by_an_invalid_consumer_that_only_warns() {
    let declared = consumer("invoicing", "orders-value", "enforcement: Warn", "{");
    let workspace = committed(&[("orders.yaml", &resource("orders-value", ORIGINAL)), ("invoicing.yaml", &declared)]);
    workspace.write("orders.yaml", resource("orders-value", RENAMED));
    workspace.expect(CHECK, 0, "warning[ConsumerNotChecked]").await;
}

#[tokio::test]
async fn invalid_blocking_consumer_stops_a_rename_but_not_an_added_field() {
    let declared = consumer("invoicing", "orders-value", BLOCK, "{");
    let repository = committed(&[("orders.yaml", &resource("orders-value", ORIGINAL)), ("invoicing.yaml", &declared)]);
    repository.write("orders.yaml", resource("orders-value", &format!("{ORIGINAL} total:int=0")));
    repository.expect(CHECK, 0, "warning[ConsumerNotChecked]").await;

    repository.write("orders.yaml", resource("orders-value", RENAMED));

    let output = repository.expect(CHECK, 1, "error[WaitingForConsumers]").await;
    assert!(output.contains("cannot be evaluated (InvalidSchema)"), "{output}");
}

#[tokio::test]
async fn a_consumer_whose_version_is_not_known_offline_stops_only_a_change_that_could_break_it() {
    let declared = consumer("invoicing", "orders-value", "enforcement: Block, version: 1", "");
    let it = committed(&[("orders.yaml", &resource("orders-value", ORIGINAL)), ("invoicing.yaml", &declared)]);
    it.write("orders.yaml", resource("orders-value", &format!("{ORIGINAL} total:int=0")));
    it.expect(CHECK, 0, "warning[ConsumerNotChecked]").await;
    it.write("orders.yaml", resource("orders-value", RENAMED));
    it.expect(CHECK, 2, "only the registry has its version 1; add --registry").await;
}

#[rstest]
#[case::a_field_without_a_default(
    reader("", "currency:string"),
    1,
    r#"error[Unreadable]: this consumer reads field "currency""#
)]
#[case::a_field_with_a_default(reader("", r#"currency:string="""#), 0, "warning[FieldNotWritten]")]
#[case::older_versions(reader("oldestVersion: 1", "id:string"), 0, "are not all known; add --registry")]
#[tokio::test]
async fn an_edited_consumer_is_checked_against_its_subject(
    #[case] edited: String,
    #[case] code: i32,
    #[case] part: &str,
) {
    let it = with_consumer("");
    it.write("invoicing.yaml", edited);
    it.expect(CHECK, code, part).await;
}

#[tokio::test]
async fn a_consumer_that_was_already_unreadable_does_not_fail_another_change() {
    let it = committed(&[
        ("orders.yaml", &resource("orders-value", ORIGINAL)),
        ("invoicing.yaml", &reader(BLOCK, "currency:string")),
    ]);
    it.write("orders.yaml", resource("orders-value", RENAMED));
    it.expect(CHECK, 0, "1 ConsumerNotReady").await;
}

#[tokio::test]
async fn a_consumer_can_take_its_text_from_a_config_map_generator() {
    let source = "enforcement: Block, schemaFrom: {configMapKeyRef: {name: reader, key: reader.avsc}}";
    let it = committed(&[
        ("orders.yaml", &resource("orders-value", ORIGINAL)),
        ("invoicing.yaml", &consumer("invoicing", "orders-value", source, "")),
        ("reader.avsc", &avro(READS_USER_ID)),
        (
            "kustomization.yaml",
            "resources: [orders.yaml, invoicing.yaml]\nconfigMapGenerator: [{name: reader, files: [reader.avsc]}]\n",
        ),
    ]);
    it.write("orders.yaml", resource("orders-value", RENAMED));
    it.expect(CHECK, 1, "error[BreaksConsumers]").await;
    // A reader's schema has no level, so any edit of it is allowed.
    it.write("reader.avsc", avro("id:string"));
    it.expect(CHECK, 0, "BACKWARD compatible").await;
}

/// `before` is the `follow` of the consumer's reference to Money in the base. Its other reference always follows.
#[rstest]
#[tokio::test]
async fn consumer_keeps_each_reference_that_does_not_follow(#[values("OnOwnChange", "Always")] before: &str) {
    let references = |follow: &str| {
        let money = json!({"name": "Money", "schemaRef": {"name": "money"}, "follow": follow});
        format!(
            "references: {}",
            json!([money, {"name": "Address", "schemaRef": {"name": "address"}, "follow": "Always"}])
        )
    };
    let fields = "total:Money address:Address";
    let invoicing = |follow| reader(&format!("{BLOCK}, {}", references(follow)), fields);
    let repository = committed(&[
        ("money.yaml", &manifest("money", "", &record("Money", "cents:long=0"))),
        ("address.yaml", &manifest("address", "", &record("Address", "zip:int=0"))),
        ("orders.yaml", &manifest("orders-value", &references("Always"), &avro(fields))),
        ("invoicing.yaml", &invoicing(before)),
    ]);
    repository.write("invoicing.yaml", invoicing("OnOwnChange"));

    repository.write("address.yaml", manifest("address", "", &record("Address", r#"code:string="""#)));
    repository.expect(CHECK, 0, "").await;

    repository.write("money.yaml", manifest("money", "", &record("Money", "units:long=0")));
    repository.expect(CHECK, 1, r#"reads field "total.cents""#).await;
}

#[rstest]
#[case::by_default("", 0, "warning[MayBreakConsumer]")]
#[case::held(", whenUnsure: Hold", 1, "error[BreaksConsumers]")]
#[tokio::test]
async fn when_unsure_decides_about_a_renamed_nested_record(#[case] more: &str, #[case] code: i32, #[case] part: &str) {
    let order = |nested: &str| {
        let field = json!({"name": "user", "type": {"type": "record", "name": nested, "fields": []}});
        json!({"type": "record", "name": "Order", "fields": [field]}).to_string()
    };
    let producer = |nested: &str| manifest("orders-value", "compatibility: NONE", &order(nested));
    let invoicing = consumer("invoicing", "orders-value", &format!("{BLOCK}{more}"), &order("User"));
    let it = committed(&[("orders.yaml", &producer("User")), ("invoicing.yaml", &invoicing)]);
    it.write("orders.yaml", producer("Customer"));
    it.expect(CHECK, code, part).await;
}
