//! A Protobuf field number has one meaning.

use super::{assert_rows, file, project, results, row};

#[test]
#[rustfmt::skip]
fn number_with_another_meaning_is_rejected() {
    let files = |body: &str| [project(""), file("m-value.proto", &format!("syntax = \"proto3\";\nmessage M {{ {body} }}\n"))];
    let named = files("string name = 2;");
    let rows = [
        row("swapped", &files("int64 net = 1; int64 tax = 2;"), &files("int64 net = 2; int64 tax = 1;"), "m-value Rejected error[NumberChanged]"),
        row("number twice", &named, &files("string name = 2; string mail = 2;"), "m-value Rejected error[InvalidSchema]").saying("has number 2 for both"),
        row("name twice", &named, &files("string name = 2; string name = 3;"), "m-value Rejected error[InvalidSchema]").saying(r#"has two fields "name""#),
    ];
    assert_rows(&rows, results);
}
