//! `failOn` in registrar.yaml selects the warnings that fail `check`.

use test_support::harness::workspace::record;

use super::{assert_rows, file, project, results, row};

#[test]
#[rustfmt::skip]
fn key_selects_the_warnings_that_fail() {
    let files = |fail_on: &str, fields| [project(&format!("failOn: [{fail_on}]")), file("a-value.avsc", &record("Order", fields))];
    let rename = |name, fail_on, expected| row(name, &files(fail_on, "id:int note:int=0"), &files(fail_on, "id:int remark:int=0"), expected);
    let rows = [
        rename("its code", "RenameWithoutAlias", "a-value Update failing warning[RenameWithoutAlias] warning[FieldsShift]"),
        rename("all advice", "advice", "a-value Update failing warning[RenameWithoutAlias] failing warning[FieldsShift]"),
        rename("another code", "StaleOutput", "a-value Update warning[RenameWithoutAlias] warning[FieldsShift]"),
    ];
    assert_rows(&rows, results);
}
