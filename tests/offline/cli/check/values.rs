//! Each old value arrives, or `check` fails until a line says that it may go.

use rstest::rstest;
use serde_json::{Value, json};
use test_support::changes::{
    History, aliased, avro, new_kinds_of_loss, object, optional, project_of, proto, record, text, timestamp,
};
use test_support::harness::workspace::Workspace;

use super::losses::offered;
use crate::cli::repository::CHECK;

fn change(level: &'static str, code: &'static str, texts: &[String]) -> History {
    History { name: "orders", level, code, texts: texts.to_vec() }
}

/// Commits each text but the last, which is the change.
fn repository(history: &History) -> Workspace {
    let it = Workspace::new();
    it.write("registrar.yaml", project_of(std::slice::from_ref(history)));
    for (position, text) in history.texts.iter().enumerate() {
        it.write(&history.file(), text);
        if position + 1 < history.texts.len() {
            it.commit();
        }
    }
    it
}

fn acknowledge(it: &Workspace, history: &History, entries: &[&str]) {
    let lines: String = entries.iter().map(|entry| format!("  - {{{entry}}}\n")).collect();
    it.write("registrar.yaml", format!("{}acknowledge:\n{lines}", project_of(std::slice::from_ref(history))));
}

/// The change fails, its lines pass it, and then both the next edit and its revert pass.
async fn assert_is_stopped(history: &History) {
    let it = repository(history);
    let output = it.expect(CHECK, 1, &format!("error[{}]", history.code)).await;

    acknowledge(&it, history, &offered(&output));
    let output = it.expect(CHECK, 0, "").await;
    assert!(!output.contains("warning[RenameWithoutAlias]"), "{output}");
    it.commit();

    it.write(&history.file(), history.harmless_edit());
    it.expect(CHECK, 0, "").await;
    it.git("checkout .");
    it.git("revert --no-commit HEAD");
    let output = it.expect(CHECK, 0, "").await;
    assert!(!output.contains("; keep number") && !output.contains("; keep type"), "{output}");
}

#[rstest]
#[tokio::test]
async fn new_kind_of_loss_is_stopped(
    #[values(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18)] position: usize,
) {
    let all = new_kinds_of_loss();
    assert_eq!(all.len(), 19);
    assert_is_stopped(&all[position]).await;
}

/// Confluent 8.3 accepts this change, and 8.4 rejects it itself.
#[tokio::test]
async fn newly_required_property_that_nothing_declares_is_stopped() {
    let texts = [json!([]), json!(["tenant"])].map(|names| object(json!({}), json!({"allOf": [{"required": names}]})));
    let check = format!("{CHECK} --profile confluent-8.3");
    repository(&change("BACKWARD", "", &texts)).expect(&check, 1, "error[AcceptedThoughUnreadable]").await;
}

fn property(schema: Value) -> String {
    properties(json!({"p": schema}))
}

fn strings(names: &[&str]) -> Value {
    let all = serde_json::Map::from_iter(names.iter().map(|name| (name.to_string(), json!({"type": "string"}))));
    json!({"type": "object", "properties": all})
}

fn any_of(branches: &[&str]) -> String {
    property(json!({"anyOf": Vec::from_iter(branches.iter().map(|name| strings(&[name])))}))
}

fn protos(bodies: [&str; 2]) -> Vec<String> {
    bodies
        .map(|body| proto(3, body).replace("message M", "import \"google/protobuf/wrappers.proto\";\nmessage M"))
        .into()
}

#[rstest]
#[case::out_of_a_record_with_its_prefix("RenameWithoutAlias", vec![
    properties(json!({"customer": strings(&["name", "phone"])})),
    properties(json!({"customer": strings(&["name"]), "customer_phone": {"type": "string"}})),
])]
#[case::into_a_record_without_its_prefix("RenameWithoutAlias", vec![
    avro(&[text("details_fax"), nested(&[])]),
    avro(&[nested(&[text("fax")])]),
])]
#[case::json_default("DefaultChanged", ["USD", "EUR"].map(|it| property(json!({"type": "string", "default": it}))).into())]
#[case::json_time("LogicalTypeChanged", ["date-time", "date"].map(|it| property(json!({"type": "string", "format": it}))).into())]
#[case::json_bytes("LogicalTypeChanged", ["base64", "base16"].map(|it| property(json!({"type": "string", "contentEncoding": it}))).into())]
#[case::every_branch("RenameWithoutAlias", vec![any_of(&["card_no", "iban_no"]), any_of(&["cardNo", "ibanNo"])])]
#[case::branch_beside_a_new_one("FieldReplaced", vec![any_of(&["note", "x"]), any_of(&["comment", "x", "z"])])]
#[case::to_a_distant_record("FieldReplaced", vec![
    avro(&[nested(&[optional("inner", record("Inner", &[text("street")]))]), optional("to", record("To", &[]))]),
    avro(&[nested(&[optional("inner", record("Inner", &[]))]), optional("to", record("To", &[text("street")]))]),
])]
#[case::split_with_another_type("FieldReplaced", vec![
    avro(&[optional("user_id", "long")]),
    avro(&[text("user_id_text"), text("user_id_kind")]),
])]
#[case::return_through_an_alias("LogicalTypeChanged", vec![
    avro(&[timestamp("at", "millis")]),
    avro(&[]),
    avro(&[aliased(timestamp("paid_time", "micros"), "at")]),
])]
#[case::date_as_a_timestamp("LogicalTypeChanged", vec![
    dated(json!({"type": "int", "logicalType": "date"})),
    dated(json!({"type": "long", "logicalType": "timestamp-millis"})),
])]
#[case::negated("LogicalTypeChanged", protos(["bool is_enabled = 1;", "bool is_disabled = 1;"]))]
#[case::other_name_and_unit("LogicalTypeChanged", protos(["int64 timeout_ms = 1;", "int64 delay_s = 1;"]))]
#[case::unit_of_a_map("LogicalTypeChanged", protos(["map<string, int64> wait_ms = 1;", "map<string, int64> wait_s = 1;"]))]
#[case::unit_of_a_wrapper("LogicalTypeChanged", protos([
    "google.protobuf.Int64Value wait_ms = 1;",
    "google.protobuf.Int64Value wait_s = 1;",
]))]
#[case::shift_with_a_shared_word("NumberChanged", protos([
    "enum E { CARD_VISA = 0; CARD_AMEX = 1; }",
    "enum E { E_UNSPECIFIED = 0; E_CARD_VISA = 1; E_CARD_AMEX = 2; E_CASH = 3; E_WIRE = 4; }",
]))]
#[case::shift_of_one_value("NumberChanged", protos([
    "enum E { NEW = 0; SHIPPED = 1; }",
    "enum E { NEW = 0; PAID = 1; ORDER_SHIPPED = 2; }",
]))]
#[case::enum_with_swapped_names("ValuesMayNotFit", protos([
    "enum A { A_NEW = 0; A_PAID = 1; A_NOT_PAID = 2; } A s = 1;",
    "enum B { B_NEW = 0; B_NOT_PAID = 1; B_PAID = 2; } B s = 1;",
]))]
#[tokio::test]
async fn variant_of_a_loss_is_stopped(#[case] code: &'static str, #[case] texts: Vec<String>) {
    assert_is_stopped(&change("BACKWARD", code, &texts)).await;
}

#[tokio::test]
async fn line_for_a_reused_number_holds_where_a_version_is_skipped() {
    let history = change("BACKWARD", "", &["string a = 2;", "", "bytes b = 2;"].map(|body| proto(3, body)));
    let it = repository(&history);
    let output = it.expect(CHECK, 1, "error[NumberReused]").await;

    let skipping = repository(&change("BACKWARD", "", &[history.texts[0].clone(), history.texts[2].clone()]));
    acknowledge(&skipping, &history, &offered(&output));

    skipping.expect(CHECK, 0, "").await;
}

#[tokio::test]
async fn line_for_one_branch_passes_no_other() {
    let branch = |kind: u8, name: &str| json!({"type": "object", "properties": {"kind": {"const": kind}, name: {"type": "string"}}});
    let version = |one, other| property(json!({"anyOf": [branch(1, one), branch(2, other)]}));
    let history = change("BACKWARD", "", &[version("user_id", "user_id"), version("userId", "user_id")]);
    let it = repository(&history);
    acknowledge(&it, &history, &offered(&it.expect(CHECK, 1, "error[RenameWithoutAlias]").await));
    it.commit();

    it.write(&history.file(), version("userId", "userId"));

    it.expect(CHECK, 1, "error[RenameWithoutAlias]").await;
}

#[tokio::test]
async fn break_is_found_beside_a_loss_of_the_same_name_and_its_line_outlasts_other_edits() {
    let version = |name: &str, id: Value| {
        properties(json!({"a": strings(&[name]), "b": {"type": "object", "properties": {"user_id": id}}}))
    };
    let texts =
        [version("user_id", json!({"type": "string"})), version("userId", json!({"type": "string", "enum": ["x"]}))];
    let (history, check) = (change("BACKWARD", "", &texts), format!("{CHECK} --profile karapace-6"));
    let it = repository(&history);
    let output = it.expect(&check, 1, "error[AcceptedThoughUnreadable]").await;

    acknowledge(&it, &history, &offered(&output));
    it.write(&history.file(), history.harmless_edit());

    it.expect(&check, 2, "error[NotChecked]").await;
}

#[rstest]
#[case::typo(avro(&[optional("latency_ms", "long")]), avro(&[optional("latency_us", "long")]), "add alias")]
#[case::rename(proto(3, "int64 price_cents = 1;"), proto(3, "int64 price_dollars = 1;"), "NumberReused")]
#[tokio::test]
async fn other_unit_is_not_treated_as_a_rename(#[case] old: String, #[case] new: String, #[case] advice: &str) {
    let output = repository(&change("BACKWARD", "", &[old, new])).expect(CHECK, 1, "LosesData").await;
    assert!(!output.contains(advice), "{output}");
}

#[rstest]
#[case(json!("USD"), json!("EUR"), 1, r#"from "USD" to "EUR""#)]
#[case(json!(30), json!(0.5), 1, "from 30 to 0.5")]
#[case(json!(30), json!(30.0), 0, "")]
#[case(json!(null), json!(1), 0, "")]
#[tokio::test]
async fn json_defaults_are_compared_and_shown_as_values(
    #[case] old: Value,
    #[case] new: Value,
    #[case] code: i32,
    #[case] part: &str,
) {
    let texts = [old, new].map(|default| property(json!({"default": default})));
    repository(&change("BACKWARD", "", &texts)).expect(CHECK, code, part).await;
}

#[tokio::test]
async fn message_names_the_misread_value_of_a_replaced_enum() {
    let texts = protos([
        "enum A { INVALID_A = 0; ONCE = 1; DELTA = 2; } A s = 1;",
        "enum B { INVALID_B = 0; DELTA = 1; } B s = 1;",
    ]);
    repository(&change("BACKWARD", "", &texts)).expect(CHECK, 1, r#""ONCE" is read as "DELTA""#).await;
}

fn large_union(more: &[Value]) -> String {
    let branches = Vec::from_iter((0..1_100).map(|at| record(&format!("R{at}"), &[])));
    avro(&[&[json!({"name": "event", "type": branches})], more].concat())
}

fn documented(mut field: Value) -> Value {
    field["doc"] = json!("Optional.");
    field
}

fn nested(fields: &[Value]) -> Value {
    optional("details", record("Details", fields))
}

fn properties(all: Value) -> String {
    object(all, json!({}))
}

#[rstest]
#[case::other_name([avro(&[text("note")]), avro(&[text("comment")])])]
#[case::split([avro(&[text("name")]), avro(&[text("first_name"), text("last_name")])])]
#[case::other_number([avro(&[optional("cents", "long")]), avro(&[optional("amount", "double")])])]
#[case::into_a_list([avro(&[text("label")]), avro(&[optional("tags", json!({"type": "array", "items": "string"}))])])]
#[case::into_a_nested_record([avro(&[text("note"), nested(&[])]), avro(&[nested(&[text("comment")])])])]
#[case::record_is_flattened([avro(&[nested(&[text("note")])]), avro(&[text("comment")])])]
#[case::same_doc([avro(&[documented(text("fax"))]), avro(&[documented(text("coupon"))])])]
#[case::json([properties(json!({"note": {"type": "string"}})), properties(json!({"comment": {"type": ["string", "null"]}}))])]
#[tokio::test]
async fn removal_beside_an_addition_is_a_question(#[case] texts: [String; 2]) {
    assert_is_stopped(&change("BACKWARD", "FieldReplaced", &texts)).await;
}

#[rstest]
#[case::same_value("BACKWARD", text("note"), text("comment"), true)]
#[case::old_readers("FULL", text("note"), text("comment"), false)]
#[case::other_unit("BACKWARD", optional("wait_ms", "long"), optional("wait_s", "long"), false)]
#[case::other_name_and_unit("BACKWARD", optional("timeout_ms", "long"), optional("delay_s", "long"), false)]
#[case::opposite("BACKWARD", optional("enabled", "boolean"), optional("disabled", "boolean"), false)]
#[case::narrower("BACKWARD", optional("total", "long"), optional("sum", "int"), false)]
#[tokio::test]
async fn alias_is_offered_only_where_it_keeps_the_values(
    #[case] level: &'static str,
    #[case] old: Value,
    #[case] new: Value,
    #[case] is_offered: bool,
) {
    let history = change(level, "", &[avro(std::slice::from_ref(&old)), avro(std::slice::from_ref(&new))]);
    let it = repository(&history);

    let output = it.expect(CHECK, 1, "error[FieldReplaced]").await;

    assert_eq!(output.contains("add alias"), is_offered, "{output}");
    let fixed = if is_offered { vec![aliased(new, old["name"].as_str().unwrap())] } else { vec![old, new] };
    it.write(&history.file(), avro(&fixed));
    it.expect(CHECK, 0, "").await;
}

#[rstest]
#[case::no_path("", 1)]
#[case::any_path("path: '*',", 0)]
#[tokio::test]
async fn question_needs_a_line_with_a_path(#[case] path: &str, #[case] code: i32) {
    let history = change("BACKWARD", "", &[avro(&[text("note")]), avro(&[text("comment")])]);
    let it = repository(&history);
    acknowledge(&it, &history, &[&format!("subject: '*', code: FieldReplaced, {path} reason: generated")]);
    it.commit();
    it.write(&history.file(), avro(&[text("remark")]));

    it.expect(CHECK, code, "").await;
}

fn dated(kind: Value) -> String {
    avro(&[optional("day", kind)])
}

#[rstest]
#[case::removal_alone("BACKWARD", [avro(&[text("fax"), text("mail")]), avro(&[text("mail")])])]
#[case::addition_of_another_kind("BACKWARD", [avro(&[text("fax")]), avro(&[optional("count", "int")])])]
#[case::addition_outside_the_record("BACKWARD", [avro(&[nested(&[text("fax")])]), avro(&[nested(&[]), text("mail")])])]
#[case::beside_a_large_union("BACKWARD", [large_union(&[]), large_union(&[text("note")])])]
#[case::other_branch_gains_the_name("BACKWARD", [0, 1].map(|holder| {
    let branch = |at| record(&format!("R{at}"), &Vec::from_iter((at == holder).then(|| text("reason"))));
    avro(&[json!({"name": "event", "type": [branch(0), branch(1)]})])
}))]
#[case::second_time_format("BACKWARD", [
    property(json!({"anyOf": [{"type": "string", "format": "date"}]})),
    property(json!({"anyOf": [{"type": "string", "format": "date-time"}, {"type": "string", "format": "date"}]})),
])]
#[case::default_of_a_required_property("BACKWARD", [1, 2].map(|it| object(json!({"p": {"default": it}}), json!({"required": ["p"]}))))]
#[case::number_word_is_dropped("BACKWARD", [proto(3, "string order_no = 1;"), proto(3, "string order = 1;")])]
#[case::level_none("NONE", [avro(&[text("note")]), avro(&[text("comment")])])]
#[case::renamed_and_widened("BACKWARD", [proto(3, "int32 qty = 1;"), proto(3, "int64 quantity = 1;")])]
#[case::same_unit("BACKWARD", [proto(3, "int64 wait_ms = 1;"), proto(3, "int64 wait_millis = 1;")])]
#[case::prefix_without_a_shift("BACKWARD", [proto(3, "enum S { NEW = 0; PAID = 1; }"), proto(3, "enum S { ST_NEW = 0; ST_PAID = 1; }")])]
#[case::enum_with_the_same_names("BACKWARD", [
    proto(3, "enum S { UNKNOWN = 0; PAID = 1; } S s = 1;"),
    proto(3, "enum State { STATE_UNSPECIFIED = 0; STATE_PAID = 1; } State s = 1;"),
])]
#[case::enum_with_another_placeholder("BACKWARD", [
    proto(3, "enum S { INVALID_S = 0; PAID = 1; } S s = 1;"),
    proto(3, "enum State { INVALID_ORDER_STATE = 0; PAID = 1; } State s = 1;"),
])]
#[case::int32_as_an_open_enum("BACKWARD", [proto(3, "int32 s = 1;"), proto(3, "enum S { NEW = 0; } S s = 1;")])]
#[case::into_all_of("BACKWARD", [
    object(json!({"email": {"type": "string"}}), json!({"allOf": [{"properties": {"zip": {}}}]})),
    object(json!({"email_address": {"type": "string"}}), json!({"allOf": [{"properties": {"zip": {}, "email": {"type": "string"}}}]})),
])]
#[case::ignored_logical_type_is_corrected("BACKWARD", [
    dated(json!({"type": "long", "logicalType": "date"})),
    dated(json!({"type": "long", "logicalType": "timestamp-millis"})),
])]
#[tokio::test]
async fn change_that_keeps_or_plainly_drops_each_value_passes(#[case] level: &'static str, #[case] texts: [String; 2]) {
    repository(&change(level, "", &texts)).expect(CHECK, 0, "").await;
}

#[rstest]
#[case::beside_the_type(avro(&[]), avro(&[json!({"name": "at", "type": "long", "logicalType": "timestamp-millis", "default": 0})]), "IgnoredKeyword")]
#[case::misspelt(avro(&[]), avro(&[timestamp("at", "milis")]), "IgnoredKeyword")]
#[case::on_the_wrong_type(avro(&[]), dated(json!({"type": "long", "logicalType": "date"})), "IgnoredKeyword")]
#[case::long_as_double(dated(json!("long")), dated(json!("double")), "PrecisionLost")]
#[tokio::test]
async fn doubtful_type_gets_a_warning(#[case] old: String, #[case] new: String, #[case] code: &str) {
    repository(&change("BACKWARD", "", &[old, new])).expect(CHECK, 0, &format!("warning[{code}]")).await;
}

fn numbered(count: usize, one: impl Fn(usize) -> String) -> String {
    (0..count).map(one).collect()
}

#[tokio::test]
async fn rename_is_found_beside_many_removals_and_additions() {
    let version = |prefix: &str, kind: &str, name: &str| {
        avro(&Vec::from_iter((0..40).map(|at| optional(&format!("{prefix}{at}"), kind)).chain([text(name)])))
    };
    let texts = [version("a", "int", "qty"), version("b", "boolean", "quantity")];
    assert_is_stopped(&change("BACKWARD", "RenameWithoutAlias", &texts)).await;
}

#[tokio::test]
async fn loss_is_found_after_a_thousand_warnings() {
    let version = |prefix: &str, kind: &str| {
        proto(
            3,
            &format!("{} {kind} total = 5000;", numbered(1_100, |at| format!("int32 {prefix}{at} = {};", at + 100))),
        )
    };
    let texts = [version("a", "int64"), version("b", "int32")];
    repository(&change("BACKWARD", "", &texts)).expect(CHECK, 1, "error[ValuesMayNotFit]").await;
}

#[tokio::test]
async fn reused_number_is_found_in_a_long_history_of_large_texts() {
    let comment = format!("// {}\n", "x".repeat(100_000));
    let version = |fields: String| proto(3, &format!("{comment}{fields}"));
    let grown = (1..=55).map(|count| version(numbered(count, |at| format!("bool f{at} = {};", at + 2))));
    let mut texts = Vec::from_iter([version("string note = 1;".to_owned())].into_iter().chain(grown));
    texts.push(texts[55].replace("bool f0", "int64 total = 1; bool f0"));
    repository(&change("BACKWARD", "", &texts)).expect(CHECK, 1, "error[NumberReused]").await;
}

#[tokio::test]
async fn search_that_reaches_a_limit_needs_a_line_for_that_text() {
    let version = |kind: &str| proto(3, &numbered(1_100, |at| format!("{kind} f{at} = {};", at + 100)));
    let history = change("BACKWARD", "", &[version("int64"), version("int32")]);
    let it = repository(&history);
    let any = |code: &str| format!("subject: '*', code: {code}, path: '*', reason: generated");
    let (misfits, unknown) = (any("ValuesMayNotFit"), any("LossesUnknown"));
    acknowledge(&it, &history, &[&misfits, &unknown]);

    let output = it.expect(CHECK, 1, "error[LossesUnknown]").await;

    acknowledge(&it, &history, &[&misfits, offered(&output)[0]]);
    it.expect(CHECK, 0, "").await;
    it.write(&history.file(), history.harmless_edit());
    it.expect(CHECK, 1, "error[LossesUnknown]").await;
}

#[rstest]
#[tokio::test]
async fn line_passes_no_later_loss_of_its_field(#[values(true, false)] has_hash: bool) {
    let version = |unit| avro(&[timestamp("at", unit)]);
    let history = change("BACKWARD", "", &[version("millis"), version("micros")]);
    let it = repository(&history);
    let output = it.expect(CHECK, 1, "error[LogicalTypeChanged]").await;
    let without_hash = "subject: orders-value, code: LogicalTypeChanged, path: Order.at, reason: intended";
    let first = if has_hash { offered(&output)[0] } else { without_hash };
    acknowledge(&it, &history, &[first]);
    it.expect(CHECK, 0, "").await;
    it.commit();

    it.write(&history.file(), version("nanos"));

    let output = it.expect(CHECK, 1, r#"path: "Order.at@"#).await;
    acknowledge(&it, &history, &[first, offered(&output)[0]]);
    it.expect(CHECK, 0, "").await;
    // An environment that skips the version in between needs no other line.
    it.expect("check --against-git HEAD~", 0, "").await;
}

#[tokio::test]
async fn name_that_returns_with_another_type_warns_where_history_is_read() {
    let texts = [avro(&[text("code")]), avro(&[]), avro(&[optional("code", "int"), timestamp("cod", "millis")])];
    repository(&change("BACKWARD", "", &texts)).expect(CHECK, 0, "warning[NotTransitive]").await;
}
