//! How a change is judged if its schema imports another.

use super::{assert_rows, file, project, results, row};

#[test]
#[rustfmt::skip]
fn edit_of_an_imported_idl_file_is_located_there() {
    let files = |field: &str| [
        project("compatibility: FULL\navroTypes: Inline"),
        file("orders-value.avdl", "protocol O {\n  import idl \"money.avdl\";\n  record Order { Money total; }\n}\n"),
        file("money.avdl", &format!("protocol M {{\n  record Money {{\n    int a;{field}\n  }}\n}}\n")),
    ];
    let rows = [
        row("removed field", &files(" int b;"), &files(""), "orders-value Rejected error[READER_FIELD_MISSING_DEFAULT_VALUE]").saying("money.avdl:2:10: error"),
        row("changed field", &files(" int b;"), &files("\n    string b;"), "orders-value Rejected error[TYPE_MISMATCH] error[TYPE_MISMATCH]").saying("money.avdl:4:12: error"),
    ];
    assert_rows(&rows, results);
}

#[test]
#[rustfmt::skip]
fn import_without_a_file_matters_only_if_a_type_is_used() {
    let files = |fields: &str| [
        project("rules: [{files: a-value.proto, references: [{name: rules.proto, subject: rules}]}]"),
        file("a-value.proto", &format!("syntax = \"proto3\";\nimport \"rules.proto\";\nmessage A {{ {fields} }}\n")),
    ];
    // The fingerprints of an override would need the import.
    let edit = |name, fields, expected| row(name, &files("string a = 1 [(rules.min) = 1];"), &files(fields), expected).not_saying("offer:");
    let rows = [
        edit("compatible", "string a = 1 [(rules.min) = 2]; string b = 2;", "a-value Update warning[NotFindable] warning[NotNormalized]").saying("BACKWARD compatible"),
        edit("incompatible", "int32 a = 1;", "a-value Rejected error[FIELD_SCALAR_KIND_CHANGED]").saying("not BACKWARD compatible"),
        edit("uses a type", "rules.Range a = 1;", "a-value Unknown error[NotChecked]").saying("only the registry has the text"),
    ];
    assert_rows(&rows, results);
}
