//! Runs the textbook compatibility tables through `compare`.

use test_support::tables::rows;

use super::command::{Scratch, compare_with};

#[test]
fn exit_code_matches_the_textbook_compatibility_tables() {
    let scratch = Scratch::new();
    let mut wrong = Vec::new();
    for row in rows() {
        let (old, new) = (scratch.file("old", &row.old), scratch.file("new", &row.new));
        for (level, passes) in ["BACKWARD", "FORWARD", "FULL"].into_iter().zip(row.passes) {
            let ran = compare_with(&["--type", row.schema_type, "--level", level, &old, &new], b"");
            let loses_data = ran.stdout.starts_with("Loses data");
            if ran.code != i32::from(!passes || loses_data) || (loses_data && !passes) {
                wrong.push(format!("{} under {level}: exit code {}: {}{}", row.name, ran.code, ran.stdout, ran.stderr));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
