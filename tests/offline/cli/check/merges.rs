//! `check` judges the files that the merge would give.

use rstest::rstest;
use test_support::harness::workspace::{Workspace, record};

use crate::cli::repository::{avro, committed};

const PROJECT: (&str, &str) = ("registrar.yaml", "include: [schemas]\ncompatibility: FULL\n");
const ORDERS: &str = "schemas/orders-value.avsc";
const CHECK: &str = "check --against-git base";

/// Leaves the branch `base` with `theirs`, and checks out one with `ours`. An empty text deletes a file.
fn diverge(it: &Workspace, theirs: &[(&str, &str)], ours: &[(&str, &str)]) {
    for (edits, start) in [(theirs, "base HEAD"), (ours, "topic HEAD~1")] {
        it.git(&format!("checkout --quiet -b {start}"));
        edits.iter().for_each(|(name, text)| if text.is_empty() { it.remove(name) } else { it.write(name, text) });
        it.commit();
    }
}

#[rstest]
#[tokio::test]
async fn type_that_one_branch_deletes_and_another_uses_fails(#[values(false, true)] is_deleted_by_base: bool) {
    let money = "schemas/Money.avsc";
    let it = committed(&[PROJECT, (ORDERS, &avro("id:string")), (money, &record("Money", "cents:long"))]);
    let user = record("Refund", "total:Money");
    let (deletion, usage) = ([(money, "")], [("schemas/refunds-value.avsc", user.as_str())]);
    if is_deleted_by_base {
        diverge(&it, &deletion, &usage);
    } else {
        diverge(&it, &usage, &deletion);
    }

    it.expect(CHECK, 1, "schemas/refunds-value.avsc:").await;
}

const FIELDS: &str = "a:int=0 b:int=0 c:int=0 d:int=0 e:int=0 f:int=0";

#[tokio::test]
async fn only_the_lines_that_conflict_are_the_branchs() {
    let it = committed(&[PROJECT, (ORDERS, &avro(FIELDS))]);
    let theirs = avro(&format!("first:int {}", FIELDS.replace("e:int=0", "e:int=1")));
    diverge(&it, &[(ORDERS, &theirs)], &[(ORDERS, &avro(&FIELDS.replace("e:int=0", "e:int=2")))]);

    // Without the base's new field, FULL would reject it.
    it.expect(CHECK, 0, "1 changed").await;
}

#[rstest]
#[tokio::test]
async fn edit_follows_a_file_that_the_other_side_has_moved(#[values(false, true)] is_moved_by_base: bool) {
    let it = committed(&[PROJECT, (ORDERS, &avro(FIELDS))]);
    let (same, edited) = (avro(FIELDS), avro(&format!("first:int {FIELDS}")));
    let (moved, edit) =
        ([(ORDERS, ""), ("schemas/shop/orders-value.avsc", same.as_str())], [(ORDERS, edited.as_str())]);
    if is_moved_by_base {
        diverge(&it, &moved, &edit);
        it.expect(CHECK, 1, "1 resource: 1 rejected").await;
    } else {
        diverge(&it, &edit, &moved);
        it.expect(CHECK, 0, "1 resource: 1 unchanged").await;
    }
}

#[tokio::test]
async fn merge_that_is_invalid_asks_for_a_real_one() {
    let it = committed(&[PROJECT, (ORDERS, &avro(FIELDS))]);
    let ours = avro(&FIELDS.replace("f:int", "new:int=0 f:int"));
    diverge(&it, &[(ORDERS, &avro(&format!("new:int=0 {FIELDS}")))], &[(ORDERS, &ours)]);

    it.expect(CHECK, 2, "merge base into this branch").await;
}
