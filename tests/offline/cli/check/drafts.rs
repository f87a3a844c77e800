//! A text in history that was never registered does not reject later edits.

use rstest::rstest;
use test_support::harness::workspace::{Workspace, record};

const ORDERS: &str = "schemas/orders-value.avsc";
const LEVEL: &str = "include: [schemas]\ncompatibility: FULL_TRANSITIVE\n";
const OVERRIDE: &str = "overrides: [{subject: orders-value, fingerprint: a, replacesFingerprint: b, reason: c}]\n";
const EDIT: &str = r#"new:int=0 id:string x:string="""#;

/// A field is added as an int, and the next commit makes it a string. Commit number `level_from` declares the level.
#[rstest]
#[case::draft(0, "", EDIT, 0, "warning[DraftInHistory]")]
#[case::new_break(0, "", r#"id:int x:string="""#, 1, "not FULL_TRANSITIVE")]
#[case::level_is_newer_than_the_first_text(2, "", EDIT, 1, "not FULL_TRANSITIVE")]
#[case::level_is_newer_than_both(3, "", EDIT, 1, "not FULL_TRANSITIVE")]
#[case::both_were_registered(0, OVERRIDE, EDIT, 1, "not FULL_TRANSITIVE")]
#[case::revert(0, "", "id:string x:int=0", 0, "returns to an earlier version")]
#[tokio::test]
async fn edit_after_two_texts_that_break_each_other(
    #[case] level_from: usize,
    #[case] with_second_text: &str,
    #[case] edit: &str,
    #[case] code: i32,
    #[case] expected: &str,
) {
    let workspace = Workspace::new();
    let as_string = r#"id:string x:string="""#;
    for (number, fields) in ["id:string", "id:string x:int=0", as_string, as_string].into_iter().enumerate() {
        if number >= level_from {
            workspace.write("registrar.yaml", [LEVEL, if number == 2 { with_second_text } else { "" }].concat());
        }
        workspace.write(ORDERS, record("Order", fields));
        workspace.commit();
    }

    workspace.write(ORDERS, record("Order", edit));

    workspace.expect("check --against-git HEAD", code, expected).await;
}

#[rstest]
#[case::with_an_override([LEVEL, OVERRIDE].concat())]
#[case::with_a_looser_level(LEVEL.replace("FULL_TRANSITIVE", "NONE"))]
#[tokio::test]
async fn break_that_a_later_commit_permitted_is_no_draft(#[case] permitting: String) {
    let workspace = Workspace::new();
    let as_string = r#"id:string x:string="""#;
    for (project, fields) in
        [(LEVEL, "id:string x:int=0"), (LEVEL, as_string), (&permitting, as_string), (LEVEL, as_string)]
    {
        workspace.write("registrar.yaml", project);
        workspace.write(ORDERS, record("Order", fields));
        workspace.commit();
    }

    workspace.write(ORDERS, record("Order", EDIT));

    workspace.expect("check --against-git HEAD", 1, "not FULL_TRANSITIVE").await;
}
