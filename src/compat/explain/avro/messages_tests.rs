//! The message and the verified hint for one example of each rule.

use rstest::rstest;

use super::messages::render;
use super::notation::*;
use crate::compat::hint::avro::fix::fixes;
use crate::compat::hint::model::Fix;
use crate::compat::model::direction::Direction::{self, Backward, Forward};
use crate::compat::model::finding::Finding;
use crate::schema::Reading;
use crate::schema::avro::parse;

/// The only difference of a change.
fn difference(old: &str, new: &str, direction: Direction) -> Finding {
    let mut found = match direction {
        Backward => compare(new, old),
        Forward => compare(old, new),
    };
    assert_eq!(found.len(), 1, "{found:?}");
    found.remove(0)
}

/// The first hint that fixes the change.
fn hint(old: &str, new: &str, direction: Direction) -> Option<String> {
    let Fix { hint, text } = fixes(new, old, &difference(old, new, direction), direction).into_iter().next()?;
    let candidate = parse(&text, &[], Reading::New, &rules().parsing).unwrap();
    let (reader, writer) = match direction {
        Backward => (candidate, schema(old)),
        Forward => (schema(old), candidate),
    };
    assert_eq!(differences(&reader, &writer, &rules()).unwrap(), [], "{text}");
    Some(hint)
}

fn order(fields: &[&str]) -> String {
    record("shop.Order", fields)
}

fn two_addresses(fields: &[&str]) -> String {
    order(&[&format!("x: {}", record("a.Address", &[])), &format!("y: {}", record("b.Address", fields))])
}

fn in_union(fields: &[&str]) -> String {
    order(&[&format!("s: {}", union(&["null", &record("S", fields)]))])
}

#[rstest]
#[case::field_added(order(&[]), order(&["currency: string"]),
    r#"field "currency" was added without a default, so data written with version 3 cannot be read"#,
    r#"add a default to field "currency""#)]
#[case::field_added_within(order(&[&format!("a: {}", record("Address", &[]))]), order(&[&format!("a: {}", record("Address", &["zip: int"]))]),
    r#"field "Address.zip" was added without a default, so data written with version 3 cannot be read"#,
    r#"add a default to field "Address.zip""#)]
#[case::field_renamed(order(&["order_id: string"]), order(&["orderId: string"]),
    r#"field "orderId" was added without a default, so data written with version 3 cannot be read"#,
    r#"add alias "order_id" to field "orderId""#)]
#[case::enum_field_renamed(order(&[&format!("kind_: {}", symbols("Kind", "A"))]), order(&[&format!("kind: {}", symbols_or("Kind", "A", "A"))]),
    r#"field "kind" was added without a default (the default of enum "Kind" does not count), so data written with version 3 cannot be read"#,
    r#"add alias "kind_" to field "kind""#)]
#[case::enum_field_added(order(&[]), order(&[&format!("k: {}", symbols_or("Kind", "A B", "B"))]),
    r#"field "k" was added without a default (the default of enum "Kind" does not count), so data written with version 3 cannot be read"#,
    r#"add a default to field "k""#)]
#[case::similar_name_is_only_a_possible_rename(order(&["charge: double"]), order(&["chargeback: double"]),
    r#"field "chargeback" was added without a default, so data written with version 3 cannot be read"#,
    r#"add a default to field "chargeback", unless it was renamed from charge"#)]
#[case::record_added(order(&[]), order(&[&format!("a: {}", record("Address", &["zip: int"]))]),
    r#"field "a" was added without a default, so data written with version 3 cannot be read"#,
    r#"make field "a" nullable, with the default null"#)]
#[case::fixed_or_null_added(order(&[]), order(&[&format!("h: {}", union(&[&fixed("Hash", 4), "null"]))]),
    r#"field "h" was added without a default, so data written with version 3 cannot be read"#,
    r#"put null first in the type of field "h" and set its default to null"#)]
#[case::field_added_within_one_of_two(two_addresses(&[]), two_addresses(&["zip: int"]),
    r#"field "b.Address.zip" was added without a default, so data written with version 3 cannot be read"#,
    r#"add a default to field "b.Address.zip""#)]
#[case::type_changed(order(&["amount: double"]), order(&["amount: int = 1"]),
    r#"field "amount" changed from double to int, so data written with version 3 cannot be read"#,
    r#"keep type double for field "amount""#)]
#[case::no_longer_nullable(order(&[r#"note: ["null","string"]"#]), order(&["note: string"]),
    r#"field "note" can no longer be null (now string), so data written with version 3 cannot be read"#,
    r#"keep null in field "note""#)]
#[case::one_wider_type_left(order(&[r#"sum: ["int","string"]"#]), order(&["sum: long"]),
    r#"field "sum" can no longer be string (now long), so data written with version 3 cannot be read"#,
    r#"keep string in field "sum""#)]
#[case::items_changed(order(&[&format!("tags: {}", array("string"))]), order(&[&format!("tags: {}", array("int"))]),
    r#"items of field "tags" changed from string to int, so data written with version 3 cannot be read"#,
    r#"keep type string for items of field "tags""#)]
#[case::root_type_changed("\"int\"".into(), "\"string\"".into(),
    "the schema changed from int to string, so data written with version 3 cannot be read",
    "keep type int for the schema")]
#[case::renamed(record("shop.One", &[]), record("shop.Two", &[]),
    r#"record "shop.One" was renamed to "shop.Two" without an alias, so data written with version 3 cannot be read"#,
    r#"add alias "shop.One" to record "Two", unless it is a different record"#)]
#[case::renamed_again(record("shop.One", &[]), aka(&record("shop.Two", &[]), "Zero"),
    r#"record "shop.One" was renamed to "shop.Two" without an alias, so data written with version 3 cannot be read"#,
    r#"add alias "shop.One" to record "Two", unless it is a different record"#)]
#[case::size(
    fixed("Hash", 16),
    fixed("Hash", 32),
    r#"fixed "Hash" changed from 16 to 32 bytes, so data written with version 3 cannot be read"#,
    r#"keep size 16 for fixed "Hash""#
)]
#[case::symbols_removed(
    symbols("Kind", "A C B"),
    symbols("Kind", "A"),
    r#"enum "Kind" lost "B", "C" and has no default, so data written with version 3 cannot be read"#,
    r#"keep "B", "C" in enum "Kind""#
)]
#[case::branch_removed(order(&[&format!("s: {}", union(&["null", "int", "string"]))]), order(&[&format!("s: {}", union(&["null", "int"]))]),
    r#"field "s" can no longer be string (now null or int), so data written with version 3 cannot be read"#,
    r#"keep string in field "s""#)]
#[case::branch_renamed(order(&[&format!("s: {}", union(&["null", &record("shop.One", &["n: int"])]))]), order(&[&format!("s: {}", union(&["null", &record("shop.Two", &["n: int"])]))]),
    r#"in field "s", record "shop.One" was renamed to "shop.Two" without an alias, so data written with version 3 cannot be read"#,
    r#"add alias "shop.One" to record "Two", unless it is a different record"#)]
#[case::one_of_two_record_branches_removed(union(&[&record("One", &[]), &record("Two", &[])]), union(&[&record("One", &[]), "null"]),
    r#"the schema can no longer be record "Two" (now record "One" or null), so data written with version 3 cannot be read"#,
    r#"keep record "Two" in the schema"#)]
#[case::branch_changed_inside(in_union(&["n: int"]), in_union(&["n: int", "z: int"]),
    r#"in field "s", field "S.z" was added without a default, so data written with version 3 cannot be read"#,
    r#"add a default to field "S.z""#)]
#[case::type_changed_inside_a_branch(in_union(&["n: int"]), in_union(&["n: string"]),
    r#"in field "s", field "S.n" changed from int to string, so data written with version 3 cannot be read"#,
    r#"keep type int for field "S.n""#)]
#[case::changed_inside_a_branch_of_the_schema(union(&["null", &record("S", &["n: int"])]), union(&["null", &record("S", &["n: string"])]),
    r#"in the schema, field "S.n" changed from int to string, so data written with version 3 cannot be read"#,
    r#"keep type int for field "S.n""#)]
#[case::ambiguous(order(&["x: int", "y: int"]), order(&["y: int aka x"]),
    r#"field "y" matches more than one field by name or alias ("y", "x"), so the registry cannot compare this schema with version 3"#,
    r#"remove alias "x" from field "y""#)]
fn backward_violation_has_the_expected_message_and_hint(
    #[case] old: String,
    #[case] new: String,
    #[case] said: &str,
    #[case] hinted: &str,
) {
    assert_eq!(render(&difference(&old, &new, Backward), Backward, "version 3"), said);
    assert_eq!(hint(&old, &new, Backward).unwrap_or_default(), hinted);
}

#[rstest]
#[case::field_removed(order(&["id: int", "status: string"]), order(&["id: int"]),
    r#"field "status" was removed and had no default, so readers with version 3 cannot read new data"#,
    Some(r#"keep field "status""#))]
#[case::last_field_removed(order(&["tags: {\"type\":\"array\",\"items\":[\"null\",\"int\"]}"]), order(&[]),
    r#"field "tags" was removed and had no default, so readers with version 3 cannot read new data"#,
    Some(r#"keep field "tags""#))]
#[case::enum_field_removed(order(&[&format!("k: {}", symbols_or("Kind", "A B", "B"))]), order(&[]),
    r#"field "k" was removed and had no default (the default of enum "Kind" does not count), so readers with version 3 cannot read new data"#,
    None)]
#[case::type_changed(order(&["amount: int"]), order(&["amount: long = 1"]),
    r#"field "amount" changed from int to long, so readers with version 3 cannot read new data"#,
    Some(r#"keep type int for field "amount""#))]
#[case::made_nullable(order(&["amount: int"]), order(&["amount: [\"null\",\"int\"]"]),
    r#"field "amount" can now be null (previously int), so readers with version 3 cannot read new data"#,
    Some(r#"keep type int for field "amount""#))]
#[case::made_nullable_with_a_default(order(&["amount: int = 0"]), order(&["amount: [\"null\",\"int\"] = null"]),
    r#"field "amount" can now be null (previously int), so readers with version 3 cannot read new data"#,
    Some(r#"keep type int for field "amount""#))]
#[case::values_changed(order(&[&format!("m: {}", map("int"))]), order(&[&format!("m: {}", map("long"))]),
    r#"values of field "m" changed from int to long, so readers with version 3 cannot read new data"#,
    Some(r#"keep type int for values of field "m""#))]
#[case::branch_renamed(order(&[&format!("s: {}", union(&["null", &record("shop.One", &["n: int"])]))]), order(&[&format!("s: {}", union(&["null", &record("shop.Two", &["n: int"])]))]),
    r#"in field "s", record "shop.One" was renamed to "shop.Two", so readers with version 3 cannot read new data"#,
    Some(r#"keep the name "shop.One", unless it is a different record"#))]
#[case::no_hint_leaves_only_null(order(&["s: [\"null\",\"int\"]"]), order(&["s: [\"null\",\"string\"]"]),
    r#"field "s" can now be string (previously null or int), so readers with version 3 cannot read new data"#,
    None)]
#[case::renamed(record("shop.One", &[]), record("shop.Two", &[]),
    r#"record "shop.One" was renamed to "shop.Two", so readers with version 3 cannot read new data"#,
    Some(r#"keep the name "shop.One", unless it is a different record"#))]
#[case::size(
    fixed("Hash", 16),
    fixed("Hash", 32),
    r#"fixed "Hash" changed from 16 to 32 bytes, so readers with version 3 cannot read new data"#,
    Some(r#"keep size 16 for fixed "Hash""#)
)]
#[case::symbols_added(
    symbols("Kind", "A"),
    symbols("Kind", "A B"),
    r#"enum "Kind" gained "B" and had no default, so readers with version 3 cannot read new data"#,
    Some(r#"remove "B" from enum "Kind" until its readers have a default"#)
)]
#[case::branch_added(order(&[&format!("s: {}", union(&["null", "int"]))]), order(&[&format!("s: {}", union(&["null", "int", "string"]))]),
    r#"field "s" can now be string (previously null or int), so readers with version 3 cannot read new data"#,
    Some(r#"remove string from field "s""#))]
#[case::branch_changed_inside(in_union(&["n: int", "z: int"]), in_union(&["n: int"]),
    r#"in field "s", field "S.z" was removed and had no default, so readers with version 3 cannot read new data"#,
    Some(r#"keep field "S.z""#))]
#[case::field_renamed(order(&["order_id: string"]), order(&["orderId: string"]),
    r#"field "order_id" was removed and had no default, so readers with version 3 cannot read new data"#,
    Some(r#"keep the name "order_id""#))]
#[case::ambiguous(order(&["y: int aka x"]), order(&["x: int", "y: int"]),
    r#"field "y" matches more than one field by name or alias ("y", "x"), so the registry cannot compare this schema with version 3"#,
    None)]
fn forward_violation_has_the_expected_message_and_hint(
    #[case] old: String,
    #[case] new: String,
    #[case] said: &str,
    #[case] hinted: Option<&str>,
) {
    assert_eq!(render(&difference(&old, &new, Forward), Forward, "version 3"), said);
    assert_eq!(hint(&old, &new, Forward).as_deref(), hinted);
}

/// The registry compares with the remaining branch, but the message says that one was removed.
#[rstest]
#[case::root(kind("Payment"), "the schema")]
#[case::a_field(order(&["p: Payment"]), "field \"p\"")]
#[case::items(order(&[&format!("p: {}", array("Payment"))]), "items of field \"p\"")]
fn union_reduced_to_one_type_is_reported_as_a_removed_branch(#[case] schema: String, #[case] place: &str) {
    let (card, cash) = (record("Card", &["pan: string"]), record("Cash", &["amount: double"]));
    let of = |payment: &str| schema.replace("\"Payment\"", payment);
    let (both, one) = (of(&union(&[&card, &cash])), of(&card));
    let reported = |old: &str, new: &str, direction| {
        let (reader, writer) = if direction == Backward { (new, old) } else { (old, new) };
        let found = compare(reader, writer);
        let rules: Vec<(&str, u32)> = found.iter().map(|one| (one.rule.name(), one.places)).collect();
        assert_eq!(rules, [("NAME_MISMATCH", 1), ("READER_FIELD_MISSING_DEFAULT_VALUE", 0)]);
        let reported = |one: &Finding| {
            let Fix { hint, text } = fixes(new, old, one, direction).remove(0);
            let (reader, writer) = if direction == Backward { (&*text, old) } else { (old, &*text) };
            assert_eq!(compare(reader, writer), [], "{text}");
            format!("{}: {hint}", render(one, direction, "version 3"))
        };
        let reported: Vec<String> = found.iter().map(reported).collect();
        assert_eq!(reported[0], reported[1]);
        reported[0].clone()
    };
    assert_eq!(
        reported(&both, &one, Backward),
        format!(
            "{place} can no longer be record \"Cash\" (now record \"Card\"), so data written with version 3 cannot be \
             read: keep record \"Cash\" in {place}"
        )
    );
    assert_eq!(
        reported(&one, &both, Forward),
        format!(
            "{place} can now be record \"Cash\" (previously record \"Card\"), so readers with version 3 cannot \
             read new data: remove record \"Cash\" from {place}"
        )
    );
}

/// Messages use full names, although the registry matches short ones.
#[test]
fn removed_branch_is_distinguished_from_one_with_the_same_short_name() {
    let (first, second) = (record("v1.Card", &["pan: string"]), record("v2.Card", &["token: string"]));
    let [both, left, before] = [union(&[&first, &second]), second, first].map(|kind| order(&[&format!("c: {kind}")]));
    let found = difference(&both, &left, Backward);
    assert_eq!(
        render(&found, Backward, "version 3"),
        r#"field "c" can no longer be record "v1.Card" (now record "Card"), so data written with version 3 cannot be read"#
    );
    assert_eq!(hint(&both, &left, Backward).as_deref(), Some(r#"keep record "v1.Card" in field "c""#));
    let found = difference(&before, &both, Forward);
    assert_eq!(
        render(&found, Forward, "version 3"),
        r#"field "c" can now be record "v2.Card" (previously record "Card"), so readers with version 3 cannot read new data"#
    );
    assert_eq!(hint(&before, &both, Forward).as_deref(), Some(r#"remove record "v2.Card" from field "c""#));
}

/// Old readers still cannot read it, because they do not have the new schema's alias.
#[test]
fn record_with_an_alias_for_its_old_name_is_reported_as_renamed() {
    let new = aka(&record("b.Y", &["d: int aka c"]), "a.X");
    let found = compare(&record("a.X", &["c: int"]), &new);
    let reported: Vec<String> = found.iter().map(|one| render(one, Forward, "version 3")).collect();
    assert_eq!(
        reported,
        [
            r#"record "a.X" was renamed to "b.Y", so readers with version 3 cannot read new data"#,
            r#"field "c" was removed and had no default, so readers with version 3 cannot read new data"#
        ]
    );
}

/// An alias would silently read every address as a default point.
#[rstest]
#[case::records(record("Address", &["street: string"]), record("GeoPoint", &["lat: double", "lon: double"]),
    "field \"e\" changed from record \"Address\" to record \"GeoPoint\"")]
#[case::enums(
    symbols("Kind", "A B"),
    symbols_or("Colour", "RED", "RED"),
    "field \"e\" changed from enum \"Kind\" to enum \"Colour\""
)]
#[case::branches(union(&["null", &record("Deleted", &["reason: string"])]), union(&["null", &record("Created", &[r#"mail: string = """#])]),
    "field \"e\" can no longer be record \"Deleted\" (now null or record \"Created\")")]
fn unrelated_replacement_type_is_not_reported_as_a_rename(
    #[case] old: String,
    #[case] new: String,
    #[case] said: &str,
) {
    let [old, new] = [old, new].map(|kind| order(&[&format!("e: {kind}")]));
    let found = compare(&new, &old);
    assert_eq!(found.iter().map(|one| one.places).sum::<u32>(), 1, "one tells all");
    for one in &found {
        let expected = format!("{said}, so data written with version 3 cannot be read");
        assert_eq!(render(one, Backward, "version 3"), expected);
        let hints: Vec<String> = fixes(&new, &old, one, Backward).into_iter().map(|fixed| fixed.hint).collect();
        assert!(!hints.iter().any(|hint| hint.contains("alias")), "{hints:?}");
    }
}

#[test]
fn each_removed_union_branch_is_reported() {
    let found = compare(&union(&["null"]), &union(&["null", "int", "string"]));
    let texts: Vec<String> = found.iter().map(|one| one.facts.writer.to_string()).collect();
    let reported: Vec<(&str, u32)> = texts.iter().zip(&found).map(|(text, one)| (&**text, one.places)).collect();
    assert_eq!(reported, [("int", 1), ("string", 1)]);
}

/// Several fields share one record type, like `before` and `after` in a Debezium event.
#[test]
fn break_in_a_shared_type_is_reported_once() {
    let change = |kind: &str| {
        let value = record("Value", &[&format!("id: {kind}")]);
        record("R", &[&format!("before: {}", union(&["null", &value])), r#"after: ["null","Value"]"#, "now: Value"])
    };
    let found = compare(&change("string"), &change("int"));
    let texts: Vec<String> = found.iter().map(|one| one.facts.subject.to_string()).collect();
    let reported: Vec<(&str, u32)> = texts.iter().zip(&found).map(|(text, one)| (&**text, one.places)).collect();
    assert_eq!(reported, [(r#"field "before""#, 0), (r#"field "after""#, 0), (r#"field "Value.id""#, 3)]);
}

#[test]
fn fix_preserves_formatting_and_comments() {
    let old = record("R", &[]);
    let new = "{ \"type\": \"record\", // a comment\n  \"name\": \"R\",\n  \"fields\": [\n    { \"name\": \"a\", \"type\": \"int\" } ] }";
    let found = difference(&old, new, Backward);
    assert_eq!(fixes(new, &old, &found, Backward)[0].text, new.replace("\"int\"", "\"int\", \"default\": 0"));
}

#[test]
fn long_symbol_list_is_truncated_in_the_message_but_not_in_the_fix() {
    let names: Vec<String> = (10..60).map(|number| format!("S{number}")).collect();
    let old = symbols("Kind", &names.join(" "));
    let found = difference(&old, &symbols("Kind", "S10"), Backward);
    assert!(found.facts.writer.to_string().ends_with("\"S30\" and 29 more"), "{}", found.facts.writer);
    assert_eq!(fixes(&symbols("Kind", "S10"), &old, &found, Backward)[0].text.matches("\"S").count(), 50);
}
