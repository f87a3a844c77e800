//! Tests the detection of risky Avro changes.

use rstest::rstest;

use super::detect::{Risk, risks};
use crate::codes::Code;
use crate::compat::explain::avro::notation::*;
use crate::compat::explain::avro::renames::renamed;
use crate::compat::model::budget::Budget;
use crate::compat::model::operands::Operands;
use crate::schema::avro::Kind;

/// Formats each risk as `code path element: new ← old`.
fn risk_lines(old: &str, new: &str) -> Vec<String> {
    let line = |advice: Risk| {
        let operands = advice.operands;
        format!("{} {} {}: {} ← {}", advice.code, advice.path, operands.subject, operands.reader, operands.writer)
    };
    // `positions` has the cases of `FieldsShift`.
    risks(&schema(new), &schema(old)).all.into_iter().filter(|risk| risk.code != Code::FieldsShift).map(line).collect()
}

fn order(fields: &[&str]) -> String {
    record("Order", fields)
}

#[rstest]
#[case::field_added_with_default(order(&["a: int"]), order(&["a: int", "b: int = 0"]), "")]
#[case::alias(order(&["currency: string"]), order(&["curr: string aka currency"]),
    r#"NeedsAlias /fields/0 field "curr": curr ← currency, OldReadersLoseField /fields/0 field "curr":  ← currency"#)]
#[case::type_alias(record("n.A", &[]), aka(&record("n.B", &[]), "A"),
    r#"NeedsAlias / record "B": n.B ← n.A, FullNameChanged / record "B": n.B ← n.A"#)]
#[case::type_replaced(order(&[&format!("e: {}", record("A", &["a: int"]))]), order(&[&format!("e: {}", record("B", &["b: int"]))]), "")]
#[case::namespace(record("n.A", &[]), record("m.A", &[]), r#"FullNameChanged / record "A": m.A ← n.A"#)]
#[case::enum_grew(order(&[&format!("k: {}", symbols("K", "A"))]), order(&[&format!("k: {}", symbols("K", "A B"))]),
    r#"EnumGrew /fields/0/type enum "K": "B" ← "#)]
#[case::enum_grew_over_a_default(symbols_or("K", "A", "A"), symbols("K", "A B"), r#"EnumGrew / enum "K": "B" ← A"#)]
#[case::enum_shrank(symbols("K", "A B"), symbols_or("K", "A", "A"), r#"EnumDefaultHides / enum "K": A ← "B""#)]
#[case::default_changed(order(&["a: int = 1"]), order(&["a: int = 2"]), r#"DefaultChanged /fields/0 field "a": 2 ← 1"#)]
#[case::default_rewritten(order(&["a: double = 1.0"]), order(&["a: double = 1e0"]), "")]
#[case::default_with_a_point(order(&["a: double = 0", r#"b: {"type":"array","items":"float"} = [1]"#]),
    order(&["a: double = 0.0", r#"b: {"type":"array","items":"float"} = [1.0]"#]), "")]
#[case::default_of_a_wider_type(order(&["a: int = 1"]), order(&["a: double = 1.0"]), "")]
#[case::string_removed_beside_bytes(union(&["null", "string", "bytes"]), union(&["null", "bytes"]), "")]
#[case::string_added_beside_bytes(union(&["null", "bytes"]), union(&["null", "string", "bytes"]), "")]
#[case::string_became_bytes(union(&["null", "string"]), union(&["null", "bytes"]), "ValuesMayNotFit /1 the schema: bytes ← string")]
#[case::long_branch_removed(union(&["long", "double"]), union(&["double"]), "PrecisionLost /0 the schema: double ← long")]
#[case::long_branch_added(union(&["double"]), union(&["double", "long"]), "PrecisionLost /0 the schema: long ← double")]
#[case::float_to_int(order(&["a: float"]), order(&["a: int"]), r#"PrecisionLost /fields/0/type field "a": int ← float"#)]
#[case::default_removed(order(&["a: int = 1"]), order(&["a: int"]), r#"DefaultRemoved /fields/0 field "a":  ← 1"#)]
#[case::scale(
    logical("bytes", r#""decimal","precision":10,"scale":4"#),
    logical("bytes", r#""decimal","precision":10,"scale":2"#),
    "LogicalTypeChanged / the schema: bytes decimal(10, 2) ← bytes decimal(10, 4)"
)]
#[case::micros(order(&[&format!("t: {}", logical("long", r#""timestamp-millis""#))]), order(&[&format!("t: {}", logical("long", r#""timestamp-micros""#))]),
    r#"LogicalTypeChanged /fields/0/type field "t": long timestamp-micros ← long timestamp-millis"#)]
#[case::logical_type_in_a_union(union(&["null", &logical("int", r#""date""#)]), union(&["null", "int"]),
    "LogicalTypeChanged /1 the schema: int ← int date")]
#[case::longer_decimals(
    logical("bytes", r#""decimal","precision":10,"scale":2"#),
    logical("bytes", r#""decimal","precision":12,"scale":2"#),
    "LogicalTypeChanged / the schema: bytes decimal(12, 2) ← bytes decimal(10, 2)"
)]
#[case::missing_scale_is_zero(
    logical("bytes", r#""decimal","precision":10,"scale":0"#),
    logical("bytes", r#""decimal","precision":10"#),
    ""
)]
#[case::scale_without_logical_type(r#"{"type":"bytes","scale":2}"#.into(), r#"{"type":"bytes"}"#.into(), "")]
#[case::incompatible_underlying_types(order(&["a: double"]),
    order(&[&format!("a: {}", logical("bytes", r#""decimal","precision":10"#))]), "")]
#[case::a_renamed_branch(union(&["null", &record("n.A", &["x: int"])]), union(&["null", &record("n.B", &["x: int"])]),
    r#"FullNameChanged /1 record "B": n.B ← n.A"#)]
#[case::branch_replaced(union(&["null", &record("n.A", &["x: int"])]), union(&["null", &record("n.B", &["y: int"])]), "")]
#[case::old_readers_promote_branch(
    union(&["null", &logical("long", r#""timestamp-millis""#)]), union(&["null", &logical("int", r#""date""#)]),
    "LogicalTypeChanged /1 the schema: int date ← long timestamp-millis")]
#[case::old_readers_read_bytes_as_string(union(&["null", "string"]), union(&["null", "string", "bytes"]),
    "ValuesMayNotFit /1 the schema: bytes ← string")]
#[case::long_as_double(order(&["a: long"]), order(&["a: double"]), r#"PrecisionLost /fields/0/type field "a": double ← long"#)]
#[case::long_captured_by_alias(order(&["amount: long"]), order(&["amount: double = 0.0", "cents: long aka amount"]),
    r#"NeedsAlias /fields/1 field "cents": cents ← amount"#)]
#[case::an_alias_of_two_fields(order(&["c: int"]), order(&["f: int aka c", "g: int = 0 aka c"]),
    r#"OldReadersLoseField /fields/0 field "f":  ← c, NeedsAlias /fields/1 field "g": g ← c, OldReadersLoseField /fields/1 field "g":  ← c"#)]
#[case::old_readers_ignore_new_aliases(order(&[&format!("k: {}", symbols_or("K", "A", "A"))]), order(&[&format!("k: {} = \"A\"", symbols("K", "A B")), "l: K aka k"]),
    r#"NeedsAlias /fields/1 field "l": l ← k, EnumGrew /fields/0/type enum "K": "B" ← A"#)]
#[case::types_swapped(
    order(&[&format!("u: {}", record("x.A", &[])), &format!("v: {}", record("y.A", &[])), "w: x.A"]),
    order(&[&format!("u: {}", record("y.A", &[])), "v: y.A", &format!("w: {}", record("x.A", &[]))]), "")]
#[case::int_as_double_is_exact(order(&["a: int"]), order(&["a: double"]), "")]
#[case::long_as_double_in_a_union(union(&["null", "long"]), union(&["null", "double"]), "PrecisionLost /1 the schema: double ← long")]
#[case::bytes_to_string(order(&["a: bytes"]), order(&["a: string"]), r#"ValuesMayNotFit /fields/0/type field "a": string ← bytes"#)]
#[case::two_records_of_one_name(union(&[&record("A", &["x: int"])]), union(&[&record("n.A", &["x: int"]), &record("m.A", &["x: int"])]),
    r#"AmbiguousUnion / the schema:  ← record "A", FullNameChanged /0 record "n.A": n.A ← A"#)]
#[case::two_records_merged(union(&[&record("A", &["a: int"]), &record("B", &["b: int"])]), union(&[&aka(&record("B", &["a: int = 1", "b: int = 1"]), "A")]),
    r#"NeedsAlias /0 record "B": B ← A, FullNameChanged /0 record "B": B ← A"#)]
#[case::two_records_become_one(union(&[&record("n.A", &[]), &record("m.A", &[])]), union(&[&record("n.A", &[])]),
    r#"AmbiguousUnion / the schema: record "A" ← "#)]
#[case::same_short_name_removed(union(&[&record("n.A", &["id: int"]), &record("m.A", &["user: int"])]), union(&[&record("n.A", &["id: int"])]), "")]
#[case::same_short_name_added(union(&["null", &record("n.A", &["x: int"])]), union(&["null", &record("n.A", &["x: int"]), &record("m.A", &["x: int"])]),
    r#"AmbiguousUnion / the schema: record "m.A" ← record "n.A""#)]
#[case::same_short_name_unreadable(union(&[&record("n.A", &["x: int"])]), union(&[&record("n.A", &["x: int"]), &record("m.A", &["y: int"])]), "")]
#[case::same_short_names_unchanged(union(&[&record("n.A", &["x: int"]), &record("m.A", &["y: int"])]),
    union(&[&record("m.A", &["y: int"]), &record("n.A", &["x: int", "z: int = 0"])]), "")]
#[case::same_short_name_moved(union(&[&record("n.A", &["x: int"]), &record("m.A", &["y: int"])]),
    union(&[&record("n.A", &["x: int"]), &record("o.A", &["y: int"])]), r#"FullNameChanged /1 record "o.A": o.A ← m.A"#)]
#[case::recursion(record("N", &["a: int = 1", r#"n: ["null","N"]"#]), record("N", &["a: int = 2", r#"n: ["null","N"]"#]),
    r#"DefaultChanged /fields/0 field "a": 2 ← 1"#)]
fn detects_the_risks_of_each_avro_change(#[case] old: String, #[case] new: String, #[case] expected: &str) {
    let expected: Vec<&str> = expected.split(", ").filter(|line| !line.is_empty()).collect();
    // Compare the joined lines, because `decimal(10, 2)` also contains a comma.
    assert_eq!(risk_lines(&old, &new).join(", "), expected.join(", "));
}

/// Lists the suspected field renames: `orderId ← order_id, …`.
fn renames(old: &[&str], new: &[&str]) -> String {
    let all = risks(&schema(&order(new)), &schema(&order(old))).all.into_iter();
    let renames = all.filter(|advice| advice.code == Code::RenameWithoutAlias);
    let render = |Operands { subject, writer, .. }: Operands| {
        format!("{} ← {writer}", subject.to_string().replace("field ", ""))
    };
    renames.map(|advice| render(advice.operands)).collect::<Vec<_>>().join(", ")
}

#[rstest]
#[case::different_case_style(&["order_id: string", "customer_id: string"], &[r#"customerId: string = """#, r#"OrderID: string = """#],
    r#""customerId" ← "customer_id", "OrderID" ← "order_id""#)]
#[case::abbreviated(&["currency: string", "note: string"], &[r#"remark: string = """#, r#"curr: string = """#], r#""remark" ← "note", "curr" ← "currency""#)]
#[case::same_position(&["id: int", "note: string"], &["id: int", r#"remark: string = """#], r#""remark" ← "note""#)]
#[case::same_neighbours(&["id: int", "note: string", "sum: int"], &["new: int = 0", "id: int", r#"remark: string = """#, "sum: int"],
    r#""remark" ← "note""#)]
#[case::now_nullable(&["order_id: string"], &[r#"orderId: ["null","string"] = null"#], r#""orderId" ← "order_id""#)]
#[case::now_wider(&["sum: int"], &["total: long = 0"], r#""total" ← "sum""#)]
#[case::one_of_two_has_an_alias(&["order_id: int", "customer_id: int"], &["orderId: int = 0 aka order_id", "customerId: int = 0"],
    r#""customerId" ← "customer_id""#)]
#[case::shared_words(&[r#"shipStreet: string = """#, r#"shipCity: string = """#],
    &[r#"deliveryCity: string = """#, r#"deliveryStreet: string = """#], r#""deliveryCity" ← "shipCity", "deliveryStreet" ← "shipStreet""#)]
#[case::none_if_only_a_prefix_is_shared(&["id: int", "order_note: string", "sum: int"], &["id: int", "sum: int", r#"order_channel: string = """#], "")]
#[case::none_where_one_became_two(&["name: string"], &[r#"first_name: string = """#, r#"last_name: string = """#], "")]
#[case::of_a_type_that_cannot_be_read(&["order_id: string"], &["orderId: int = 0"], r#""orderId" ← "order_id""#)]
#[case::no_longer_nullable(&[r#"userName: ["null","string"] = null"#], &[r#"user_name: string = """#], r#""user_name" ← "userName""#)]
#[case::renamed_with_its_type(&[r#"status: {"type":"enum","name":"Status","symbols":["A"]}"#], &[r#"state: ["null",{"type":"enum","name":"State","symbols":["A"]}] = null"#],
    r#""state" ← "status""#)]
#[case::none_if_type_and_name_differ(&["note: string"], &["sum: int = 0"], "")]
#[case::none_at_different_position(&["id: int", "note: string", "sum: int"], &["id: int", "sum: int", r#"channel: string = """#], "")]
#[case::two_interchangeable_candidates(&["tel: string", "nm: string"], &[r#"phone: string = """#, r#"name: string = """#],
    r#""phone" ← "tel", "nm", "name" ← "tel", "nm""#)]
#[case::two_at_distinct_positions(&["tel: string", "id: int", "nm: string"], &[r#"phone: string = """#, "id: int", r#"name: string = """#],
    r#""phone" ← "tel", "name" ← "nm""#)]
#[case::two_of_which_one_is_wider(&["a: int", "b: long"], &["c: int = 0", "d: long = 0"], r#""c" ← "a", "d" ← "a", "b""#)]
#[case::none_if_ambiguous(&["a: int = 1", "b: int = 2"], &["c: int = 2"], "")]
#[case::none_if_two_added(&["note: string"], &[r#"remark: string = """#, r#"channel: string = """#], "")]
#[case::none_if_nothing_removed(&["id: int"], &["id: int", "Id: int = 0"], "")]
fn detects_field_renames(#[case] old: &[&str], #[case] new: &[&str], #[case] expected: &str) {
    assert_eq!(renames(old, new), expected);
}

#[test]
fn detection_stops_at_1000_risks() {
    let fields = |default: u32| -> Vec<String> { (0..3000).map(|at| format!("f{at}: int = {default}")).collect() };
    let whole = |default: u32| {
        let fields = fields(default);
        order(&fields.iter().map(String::as_str).collect::<Vec<_>>())
    };
    assert_eq!(risk_lines(&whole(1), &whole(2)).len(), 1000);
}

/// Comparing all pairs of fields would take 100 million steps.
#[test]
fn rename_detection_on_10_000_fields_stays_within_budget() {
    let whole = |prefix: &str| {
        let fields: Vec<String> = (0..10_000).map(|at| format!("{prefix}{at}: int = 0")).collect();
        order(&fields.iter().map(String::as_str).collect::<Vec<_>>())
    };
    let (old, new) = (schema(&whole("a_")), schema(&whole("a")));
    let (Kind::Record(was), Kind::Record(is)) = (old.kind(old.root()), new.kind(new.root())) else {
        panic!("both are records")
    };
    let mut budget = Budget::default();
    assert_eq!(renamed((&new, is), (&old, was), &mut budget).len(), 10_000);
    let mut little = Budget::default();
    little.spend(1_000_000);
    assert!(budget > little, "{budget:?}");
}
