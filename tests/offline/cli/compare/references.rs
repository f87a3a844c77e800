//! References map names to files, for one schema or both.

use super::command::{Scratch, compare, compare_with};

#[test]
fn missing_protobuf_import_is_an_error_that_suggests_the_reference_flag() {
    let ran = compare("payments-1.proto payments-1.proto");
    assert_eq!(ran.code, 2);
    let hint = "if another file defines it, add --reference money.proto=FILE";
    assert_eq!(
        ran.stderr,
        format!("schema-registrar: payments-1.proto: unknown type \"shop.Money\" at line 9, column 3; {hint}\n")
    );
    assert_eq!(compare("--reference money.proto=money.proto payments-1.proto payments-1.proto").code, 0);
}

#[test]
fn missing_json_ref_is_an_error_that_suggests_the_reference_flag() {
    let scratch = Scratch::new();
    let order = scratch.file("order.json", r#"{"properties":{"total":{"$ref":"money.json"}}}"#);
    let ran = compare_with(&[&order, &order], b"");
    let why = "money.json is not among the schema's references, at #/properties/total/$ref";
    let hint = "if another file defines it, add --reference NAME=FILE";
    assert!(ran.code == 2 && ran.stderr.ends_with(&format!("{why}; {hint}\n")), "{}", ran.stderr);
}

#[test]
fn break_in_a_reference_is_reported_where_the_schema_uses_it() {
    let ran = compare(
        "--old-reference money.proto=money.proto --new-reference money.proto=money-2.proto payments-1.proto payments-1.proto",
    );
    assert_eq!(ran.code, 1);
    assert!(ran.stdout.contains("9 |   shop.Money amount = 2;\n  |   ^^^^^^^^^^\n"), "{}", ran.stdout);
    assert!(ran.stdout.contains(" = note: at money-2.proto:6:3\n"), "{}", ran.stdout);
}

#[test]
fn changed_reference_with_unchanged_text_gets_a_warning() {
    let referred = "--old-reference money.proto=money.proto --new-reference money.proto=";
    let reported = |file: &str| compare(&format!("{referred}{file} payments-1.proto payments-1.proto")).stdout;
    let advice = "warning[ReferenceBump]: the text is unchanged, but its reference money.proto changed";
    assert!(reported("money-2.proto").contains(advice), "{}", reported("money-2.proto"));
    assert!(!reported("money.proto").contains("ReferenceBump"));
}

#[test]
fn reference_flag_resolves_avro_names_and_json_refs() {
    let scratch = Scratch::new();
    let money = scratch.file("money.avsc", r#"{"type":"record","name":"shop.Money","fields":[]}"#);
    let wallet = scratch
        .file("wallet.avsc", r#"{"type":"record","name":"shop.Wallet","fields":[{"name":"in","type":"Money"}]}"#);
    let order =
        scratch.file("order.avsc", r#"{"type":"record","name":"shop.Order","fields":[{"name":"w","type":"Wallet"}]}"#);
    let named = |name: &str, file: &str| format!("--reference={name}={file}");
    let (money, wallet) = (named("shop.Money", &money), named("shop.Wallet", &wallet));
    assert_eq!(compare_with(&[&money, &wallet, &order, &order], b"").code, 0);
    let out_of_order = compare_with(&[&wallet, &money, &order, &order], b"");
    assert!(
        out_of_order.code == 2 && out_of_order.stderr.contains("unknown type \"shop.Money\""),
        "{}",
        out_of_order.stderr
    );

    let part = scratch.file("part.json", r#"{"type": "string"}"#);
    let whole = scratch.file("whole.json", r#"{"type": "object", "properties": {"p": {"$ref": "part.json"}}}"#);
    assert_eq!(compare_with(&[&named("part.json", &part), &whole, &whole], b"").code, 0);
}

#[test]
fn duplicate_reference_name_is_an_error() {
    let ran = compare("--reference m=money.proto --new-reference m=money-2.proto payments-1.proto payments-2.proto");
    let message = "reference m is given twice for payments-2.proto; give each name once";
    assert_eq!((ran.code, ran.stderr), (2, format!("schema-registrar: {message}\n")));
}

#[test]
fn missing_or_malformed_reference_argument_is_an_error() {
    let ran = compare("--reference m=nowhere.proto payments-1.proto payments-2.proto");
    assert_eq!((ran.code, ran.stderr.as_str()), (2, "schema-registrar: nowhere.proto: no such file\n"));
    let ran = compare("--reference money payments-1.proto payments-2.proto");
    assert!(ran.code == 2 && ran.stderr.contains("write NAME=FILE"), "{}", ran.stderr);
}
