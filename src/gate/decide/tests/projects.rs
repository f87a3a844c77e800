//! An entry of registrar.yaml that matches nothing is a warning.

use test_support::harness::workspace::record;

use super::{assert_rows, file, results, row};

#[test]
#[rustfmt::skip]
fn entry_that_matches_nothing_is_a_warning() {
    let files = |entry: &str| [file("registrar.yaml", &format!("include: [s]\noutput: out\n{entry}")), file("s/a.avsc", &record("Order", "id:string"))];
    let add = |name, entry, expected| row(name, &files(""), &files(entry), expected);
    let rows = [
        add("rule", "rules: [{files: 'b*', compatibility: FULL}]", "file warning[UnusedRule]").saying(r#"registrar.yaml:3:18: warning[UnusedRule]: the rule for "b*""#),
        add("part of another value", "rules: [{files: a.avsc, subject: a.avsc},\n  {files: avsc, subject: b}]", "file warning[UnusedRule]").saying("registrar.yaml:4:11: warning"),
        add("subject", "acknowledge: [{subject: b, code: EnumGrew, reason: r}]", "file warning[UnusedRule]").saying(r#"no Schema has the subject "b""#),
        add("code", "acknowledge: [{subject: '*', code: EnumGrow, reason: r}]", "file warning[UnusedRule]").saying(r#""EnumGrow" is not an advice code"#),
    ];
    assert_rows(&rows, results);
}
