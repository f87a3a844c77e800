//! References map names to files, for one schema or both.

use super::command::{Scratch, compare, compare_with};

#[test]
fn an_import_has_to_be_given() {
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
fn a_ref_to_another_file_has_to_be_given() {
    let scratch = Scratch::new();
    let order = scratch.file("order.json", r#"{"properties":{"total":{"$ref":"money.json"}}}"#);
    let ran = compare_with(&[&order, &order], b"");
    let why = "money.json is not among the schema's references, at #/properties/total/$ref";
    let hint = "if another file defines it, add --reference NAME=FILE";
    assert!(ran.code == 2 && ran.stderr.ends_with(&format!("{why}; {hint}\n")), "{}", ran.stderr);
}

#[test]
fn what_breaks_in_a_reference_is_reported_where_the_text_uses_it() {
    let ran = compare(
        "--old-reference money.proto=money.proto --new-reference money.proto=money-2.proto payments-1.proto payments-1.proto",
    );
    assert_eq!(ran.code, 1);
    assert!(ran.stdout.contains("9 |   shop.Money amount = 2;\n  |   ^^^^^^^^^^\n"), "{}", ran.stdout);
    assert!(ran.stdout.contains(" = note: at money-2.proto:6:3\n"), "{}", ran.stdout);
}

#[test]
fn a_new_version_of_a_reference_alone_is_reported() {
    let referred = "--old-reference money.proto=money.proto --new-reference money.proto=";
    let reported = |file: &str| compare(&format!("{referred}{file} payments-1.proto payments-1.proto")).stdout;
    let advice = "warning[ReferenceBump]: the text is unchanged, but its reference money.proto changed";
    assert!(reported("money-2.proto").contains(advice), "{}", reported("money-2.proto"));
    assert!(!reported("money.proto").contains("ReferenceBump"));
}

#[test]
fn avro_names_and_json_refs_are_given_alike() {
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
fn a_name_is_given_once() {
    let ran = compare("--reference m=money.proto --new-reference m=money-2.proto payments-1.proto payments-2.proto");
    let message = "reference m is given twice for payments-2.proto; give each name once";
    assert_eq!((ran.code, ran.stderr), (2, format!("schema-registrar: {message}\n")));
}

#[test]
fn a_reference_that_is_not_there_is_named() {
    let ran = compare("--reference m=nowhere.proto payments-1.proto payments-2.proto");
    assert_eq!((ran.code, ran.stderr.as_str()), (2, "schema-registrar: nowhere.proto: no such file\n"));
    let ran = compare("--reference money payments-1.proto payments-2.proto");
    assert!(ran.code == 2 && ran.stderr.contains("write NAME=FILE"), "{}", ran.stderr);
}
