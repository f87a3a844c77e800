//! The structural diff of a verdict.

use super::{assert_rows, file, results, row};

#[test]
#[rustfmt::skip]
fn doc_within_a_type_is_no_change_of_the_type() {
    let typed = |of: &str| [file("a.avsc", &format!(r#"{{"type": "record", "name": "A", "fields": [{{"name": "f", "type": {of}}}]}}"#))];
    let ints = typed(r#"{"type": "array", "items": "int"}"#);
    let array = |items: &str| typed(&format!(r#"{{"type": "array", "items": "{items}", "doc": "a"}}"#));
    let branch = |doc: &str| typed(&format!(r#"["null", {{"type": "map", "values": "int", "doc": "{doc}"}}]"#));
    let rows = [
        row("array", &ints, &array("int"), "a.avsc Update").saying(r#"~ field "f": doc (none)"#),
        row("branch", &branch("a"), &branch("b"), "a.avsc Update").saying(r#"~ field "f": doc "a""#),
        row("other items", &ints, &array("long"), "a.avsc Update warning[LatestClients]").saying(r#"~ field "f": type {"#),
    ];
    assert_rows(&rows, results);
}
