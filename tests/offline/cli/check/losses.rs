//! `check` rejects a change that loses data, and prints the line that lets it through.

use rstest::rstest;
use test_support::harness::workspace::{Workspace, manifest, record};

const CHECK: &str = "check --against-git HEAD";
const ORDERS: &str = "orders-value.avsc";

/// Each field is a string with a default.
fn order(names: &str) -> String {
    record("shop.Order", &Vec::from_iter(names.split(' ').map(|name| format!("{name}:string=\"\""))).join(" "))
}

fn at(unit: &str, more: &str) -> String {
    let field = format!(r#"{{"name": "at", "type": {{"type": "long", "logicalType": "timestamp-{unit}"}}}}"#);
    format!(r#"{{"type": "record", "name": "Order", "doc": "{more}", "fields": [{field}]}}"#)
}

fn proto(body: &str) -> String {
    format!("syntax = \"proto3\";\nmessage M {{ {body} }}\n")
}

/// Commits each text but the last, which is the change.
fn history(file: &str, texts: &[String]) -> Workspace {
    let it = Workspace::new();
    it.write("registrar.yaml", "include: [.]\n");
    for (position, text) in texts.iter().enumerate() {
        it.write(file, text);
        if position + 1 < texts.len() {
            it.commit();
        }
    }
    it
}

/// The entries that the output offers.
pub(super) fn offered(output: &str) -> Vec<&str> {
    let rests = output.split(" add {").skip(1);
    rests.filter_map(|rest| Some(rest.split_once("} to the list")?.0)).collect()
}

fn acknowledge(it: &Workspace, entry: &str) {
    it.write("registrar.yaml", format!("include: [.]\nacknowledge: [{{{entry}}}]\n"));
}

#[tokio::test]
async fn printed_line_passes_its_loss_and_no_later_one() {
    let it = history(ORDERS, &[order("user_id shop_id"), order("userId shop_id")]);
    let output = it.expect(CHECK, 1, r#"read as the default """#).await;
    assert!(output.contains("LosesData") && output.contains(r#"help: add alias "user_id""#), "{output}");

    acknowledge(&it, offered(&output)[0]);
    it.expect(CHECK, 0, "0 warnings").await;
    it.commit();

    it.write(ORDERS, order("shopId userId"));
    it.expect(CHECK, 1, r#"path: "shop.Order.shop_id@"#).await;
}

#[rstest]
#[case::no_path("", 1)]
#[case::position("path: /fields/0,", 1)]
#[case::name("path: shop.Order.user_id,", 0)]
#[case::any_path("path: '*',", 0)]
#[tokio::test]
async fn only_an_entry_that_names_the_field_passes_a_loss(#[case] path: &str, #[case] code: i32) {
    let it = Workspace::new();
    it.write("old.yaml", manifest("a", "", &order("user_id")));
    it.write("s/a.yaml", it.read("old.yaml"));
    it.commit();
    let entry = format!("acknowledge: [{{code: RenameWithoutAlias, {path} reason: unused}}]");
    it.write("s/a.yaml", manifest("a", &entry, &order("userId")));

    it.expect("check s --against-git HEAD", code, "").await;
    it.expect("compare old.yaml s/a.yaml", code, "").await;
}

#[rstest]
#[case::registered_loss(true)]
#[case::rejected_loss(false)]
#[tokio::test]
async fn revert_of_a_loss_passes(#[case] was_acknowledged: bool) {
    let it = history(ORDERS, &[at("millis", ""), at("micros", "")]);
    let output = it.expect(CHECK, 1, "a millisecond is read as a microsecond").await;
    if was_acknowledged {
        acknowledge(&it, offered(&output)[0]);
    }
    it.commit();
    it.git("revert --no-commit HEAD");

    it.expect(CHECK, 0, "").await;
}

#[tokio::test]
async fn return_to_a_rejected_loss_is_rejected_again() {
    let it = history(ORDERS, &[order("user_id"), order("userId"), order("user_id"), order("userId")]);
    it.expect(CHECK, 1, "error[RenameWithoutAlias]").await;
}

#[tokio::test]
async fn loss_that_is_kept_gets_no_warning() {
    let it = history(ORDERS, &[order("user_id"), order("userId"), order("userId note")]);
    it.expect(&format!("{CHECK} --level FULL_TRANSITIVE"), 0, "0 warnings").await;
}

#[tokio::test]
async fn correction_of_a_rejected_loss_is_offered_a_line_for_either_case() {
    let it = history(ORDERS, &[at("millis", ""), at("micros", ""), at("millis", "Corrected.")]);
    let output = it.expect(CHECK, 1, "error[LogicalTypeChanged]").await;
    let entries = offered(&output);
    assert!(entries[0].contains("DraftInHistory") && entries[1].contains("LogicalTypeChanged"), "{output}");

    for entry in entries {
        acknowledge(&it, entry);
        it.expect(CHECK, 0, "").await;
    }
}

#[rstest]
#[case::dropped_two_commits_ago(&["string a = 1;", "", "int32 b = 2;", "int32 b = 2; string c = 1;"], "error[NumberReused]")]
#[case::number_twice(&["string name = 2;", "string name = 2; string mail = 2;"], "has number 2 for both")]
#[tokio::test]
async fn protobuf_number_with_another_meaning_is_rejected(#[case] bodies: &[&str], #[case] part: &str) {
    let it = history("m-value.proto", &Vec::from_iter(bodies.iter().map(|body| proto(body))));
    it.expect(CHECK, 1, part).await;
}

#[rstest]
#[tokio::test]
async fn number_is_known_from_before_a_file_was_renamed(#[values(false, true)] was_absent: bool) {
    let it = Workspace::new();
    it.write("registrar.yaml", "include: [.]\nsubject: M-value\n");
    it.write("old.proto", proto("string a = 1;"));
    it.commit();
    it.remove("old.proto");
    if was_absent {
        it.commit();
    }
    for body in ["int32 b = 2;", "int32 b = 2; int32 d = 3;"] {
        it.write("new.proto", proto(body));
        it.commit();
    }
    it.write("new.proto", proto("int32 b = 2; int32 d = 3; string c = 1;"));

    it.expect(CHECK, 1, "error[NumberReused]").await;
}

#[tokio::test]
async fn key_needs_a_line_for_each_text() {
    let it = history("orders-key.avsc", &[at("millis", ""), at("millis", "The key.")]);
    let output = it.expect(CHECK, 1, "error[KeySchemaChanged]").await;
    acknowledge(&it, offered(&output)[0]);
    it.expect(CHECK, 0, "0 warnings").await;
    it.commit();

    it.write("orders-key.avsc", at("millis", "A key."));
    it.expect(CHECK, 1, "error[KeySchemaChanged]").await;
    it.write("orders-key.avsc", at("millis", ""));
    it.expect(CHECK, 0, "").await;
}

#[tokio::test]
async fn line_of_a_key_does_not_pass_a_later_data_contract() {
    let key = |fields: &str, doc| manifest("orders-key", fields, &at("millis", doc));
    let it = history("key.yaml", &[key("", ""), key("", "The key.")]);
    let line = format!("acknowledge: [{{{}}}]", offered(&it.expect(CHECK, 1, "").await)[0]);
    it.write("key.yaml", key(&line, "The key."));
    it.commit();

    it.write("key.yaml", key(&format!("{line}\n  metadata: {{properties: {{owner: shop}}}}"), "The key."));

    it.expect(CHECK, 1, "error[KeySchemaChanged]").await;
}

#[rstest]
#[tokio::test]
async fn one_line_covers_a_loss_in_a_shared_type(#[values("Inline", "References")] avro_types: &str) {
    let it = Workspace::new();
    let project = format!("include: [.]\navroTypes: {avro_types}\n");
    it.write("registrar.yaml", &project);
    it.write("Order.avsc", order("user_id"));
    it.write("paid-value.avsc", record("shop.Paid", "order:Order"));
    it.write("sent-value.avsc", record("shop.Sent", "order:Order"));
    it.commit();
    it.write("Order.avsc", order("userId"));

    let output = it.expect(CHECK, 1, r#"{subject: "*""#).await;

    it.write("registrar.yaml", format!("{project}acknowledge: [{{{}}}]\n", offered(&output)[0]));
    it.expect(CHECK, 0, "").await;
}

#[tokio::test]
async fn nothing_is_a_loss_under_none() {
    let it = history(ORDERS, &[order("user_id"), order("userId")]);
    it.expect(&format!("{CHECK} --level NONE"), 0, "warning[RenameWithoutAlias]").await;
}

#[tokio::test]
async fn revert_to_a_text_with_one_number_twice_is_not_invalid() {
    let (twice, edited) = (proto("string a = 2; string b = 2;"), proto("string a = 2; string b = 2; bool c = 3;"));
    let it = history("m-value.proto", &[twice.clone(), edited, twice]);

    it.expect(CHECK, 0, "").await;
}
