//! A change is judged against the consumers of its subject, and a consumer against its subject.

use test_support::harness::workspace::{consumer, manifest, record};

use super::{File, assert_rows, file, results, row};

const ORIGINAL: &str = r#"id:string user_id:string="" note:int=0"#;
const ADDED: &str = r#"id:string user_id:string="" note:int=0 total:int=0"#;
const REMOVED: &str = "id:string note:int=0";
const READS_USER_ID: &str = r#"user_id:string="""#;
const BLOCK: &str = r##"enforcement: Block, contact: "#team-billing""##;

fn orders(fields: &str) -> File {
    file("orders.yaml", &manifest("orders-value", "", &record("Order", fields)))
}

fn invoicing(subject: &str, spec: &str, text: &str) -> File {
    file("invoicing.yaml", &consumer("invoicing", subject, spec, text))
}

fn reader(spec: &str, fields: &str) -> File {
    invoicing("orders-value", spec, &record("Order", fields))
}

#[test]
#[rustfmt::skip]
fn change_is_judged_against_an_untouched_consumer() {
    let edit = |name, consumer: &File, fields, expected| row(name, &[orders(ORIGINAL), consumer.clone()], &[orders(fields), consumer.clone()], expected);
    let blocking = reader(BLOCK, READS_USER_ID);
    let of_refunds = invoicing("refunds-value", BLOCK, &record("Order", READS_USER_ID));
    let [invalid_warning, invalid] = ["enforcement: Warn", BLOCK].map(|spec| invoicing("orders-value", spec, "{"));
    let json = invoicing("orders-value", "enforcement: Block, schemaType: JSON", "{}");
    let rows = [
        edit("added field", &blocking, ADDED, "orders-value Update").not_saying("Consumer"),
        edit("removed field that nobody reads", &blocking, r#"id:string user_id:string="""#, "orders-value Update").not_saying("Consumer"),
        edit("removal, consumer of another subject", &of_refunds, REMOVED, "orders-value Update warning[FieldsShift]"),
        edit("removal, invalid consumer that only warns", &invalid_warning, REMOVED, "invoicing Valid old warning[ConsumerNotReady]; orders-value Update warning[ConsumerNotChecked] warning[FieldsShift]"),
        edit("added field, invalid consumer", &invalid, ADDED, "invoicing Valid old warning[ConsumerNotReady]; orders-value Update warning[ConsumerNotChecked]"),
        edit("removal, invalid consumer", &invalid, REMOVED, "invoicing Valid old warning[ConsumerNotReady]; orders-value Rejected error[WaitingForConsumers] warning[FieldsShift]").saying("cannot be evaluated (InvalidSchema)"),
        edit("added field, consumer in another format", &json, ADDED, "invoicing Valid old warning[ConsumerNotReady]; orders-value Update warning[ConsumerNotChecked]"),
        edit("removal, consumer in another format", &json, REMOVED, "invoicing Valid old warning[ConsumerNotReady]; orders-value Rejected error[WaitingForConsumers] warning[FieldsShift]").saying("cannot be evaluated (SchemaTypeMismatch)"),
    ];
    assert_rows(&rows, results);
}

#[test]
#[rustfmt::skip]
fn removal_passes_if_the_same_change_updates_or_deletes_the_consumer() {
    let base = [orders(ORIGINAL), reader(BLOCK, READS_USER_ID)];
    let rows = [
        row("updated", &base, &[orders(REMOVED), reader(BLOCK, "id:string")], "orders-value Update warning[FieldsShift]").saying("BACKWARD compatible"),
        row("deleted", &base, &[orders(REMOVED)], "orders-value Update warning[FieldsShift]; invoicing Remove").saying("BACKWARD compatible"),
    ];
    assert_rows(&rows, results);
}

#[test]
#[rustfmt::skip]
fn edited_consumer_is_checked_against_its_subject() {
    let edit = |name, edited, expected| row(name, &[orders(ORIGINAL), reader("", READS_USER_ID)], &[orders(ORIGINAL), edited], expected);
    let rows = [
        edit("field without a default", reader("", "currency:string"), "invoicing Rejected error[Unreadable]").saying(r#"error[Unreadable]: this consumer reads field "currency""#),
        edit("field with a default", reader("", r#"currency:string="""#), "invoicing Valid warning[FieldNotWritten]"),
        edit("older versions", reader("oldestVersion: 1", "id:string"), "").saying("are not all known; add --registry"),
        edit("invalid text", invoicing("orders-value", "", "{"), "invoicing Rejected error[InvalidSchema]"),
        edit("schema and version", reader("version: 1", "id:string"), "invoicing Rejected error[InvalidResource]").saying("exactly one of schema, schemaFrom and version"),
        edit("unknown enforcement", reader("enforcement: Deny", "id:string"), "invoicing Rejected error[InvalidResource]").saying("Block"),
    ];
    assert_rows(&rows, results);
}

#[test]
#[rustfmt::skip]
fn when_unsure_decides_about_a_renamed_nested_record() {
    let order = |nested: &str| format!(r#"{{"type": "record", "name": "Order", "fields": [{{"name": "user", "type": {{"type": "record", "name": "{nested}", "fields": []}}}}]}}"#);
    let files = |nested: &str, more: &str| [
        file("orders.yaml", &manifest("orders-value", "compatibility: NONE", &order(nested))),
        invoicing("orders-value", &format!("{BLOCK}{more}"), &order("User")),
    ];
    let rename = |name, more, expected| row(name, &files("User", more), &files("Customer", more), expected);
    let rows = [
        rename("by default", "", "invoicing Valid warning[MayBeUnreadable]; orders-value Update warning[MayBreakConsumer] warning[FullNameChanged]"),
        rename("held", ", whenUnsure: Hold", "orders-value Rejected error[BreaksConsumers] warning[FullNameChanged]"),
    ];
    assert_rows(&rows, results);
}
