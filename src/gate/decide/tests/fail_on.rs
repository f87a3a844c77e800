//! `failOn` in registrar.yaml selects the warnings that fail `check`.

use test_support::harness::workspace::record;

use super::{assert_rows, file, project, results, row};

#[test]
#[rustfmt::skip]
fn key_selects_the_warnings_that_fail() {
    let files = |fail_on: &str, fields| [project(&format!("failOn: [{fail_on}]")), file("a-value.avsc", &record("Order", fields))];
    let edit = |name, fail_on, expected| row(name, &files(fail_on, "id:int note:int=0"), &files(fail_on, "note:int=1 id:int"), expected);
    let rows = [
        edit("its code", "DefaultChanged", "a-value Update failing warning[DefaultChanged] warning[FieldsShift]"),
        edit("all advice", "advice", "a-value Update failing warning[DefaultChanged] failing warning[FieldsShift]"),
        edit("another code", "StaleOutput", "a-value Update warning[DefaultChanged] warning[FieldsShift]"),
    ];
    assert_rows(&rows, results);
}
