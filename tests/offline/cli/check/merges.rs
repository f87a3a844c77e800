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

#[tokio::test]
async fn typo_of_the_branch_is_not_blamed_on_the_merge() {
    let it = committed(&[PROJECT, (ORDERS, &avro(FIELDS))]);
    let ours = avro(&FIELDS.replace("f:int", "f:itn"));
    diverge(&it, &[(ORDERS, &avro(&format!("new:int=0 {FIELDS}")))], &[(ORDERS, &ours)]);

    it.expect(CHECK, 1, "error[InvalidSchema]").await;
}

#[tokio::test]
async fn link_that_the_base_has_added_leads_to_the_branchs_edit() {
    let it = committed(&[PROJECT, ("schemas/a-value.avsc", &avro(FIELDS)), ("shared/order.avsc", &avro("id:int"))]);
    it.link(ORDERS, "../shared/order.avsc");
    diverge(&it, &[], &[("shared/order.avsc", &avro("id:string"))]);

    it.expect(CHECK, 1, "Schema orders-value: not FULL compatible").await;
}

#[tokio::test]
async fn file_that_the_base_has_added_is_found_behind_a_linked_directory() {
    let it = committed(&[PROJECT, (ORDERS, &avro(FIELDS)), ("shared/a-value.avsc", &record("A", "id:int"))]);
    it.link("schemas/common", "../shared");
    it.commit();
    let (money, refund) = (record("Money", "cents:long"), record("Refund", "total:Money"));
    diverge(&it, &[("shared/money-value.avsc", &money), ("schemas/refunds-value.avsc", &refund)], &[("README", "new")]);

    it.expect(CHECK, 0, "4 resources: 4 unchanged").await;
}

#[tokio::test]
async fn file_of_the_base_that_the_branch_takes_out_of_include_stops_it() {
    let wide = ("registrar.yaml", "include: [schemas, more]\n");
    let it = committed(&[wide, (ORDERS, &avro(FIELDS)), ("more/README", "kept")]);
    diverge(&it, &[("more/users-value.avsc", &avro(FIELDS))], &[("registrar.yaml", "include: [schemas]\n")]);

    it.expect(CHECK, 2, "more/users-value.avsc: it has left include").await;
}

#[tokio::test]
async fn submodule_that_the_base_has_moved_on_is_needed_only_for_a_change_of_a_schema() {
    let module = committed(&[("users-value.avsc", &record("User", "balance:Money"))]);
    let money = "schemas/Money.avsc";
    let it = committed(&[PROJECT, (ORDERS, &avro(FIELDS)), (money, &record("Money", "cents:long"))]);
    it.git(&format!("-c protocol.file.allow=always submodule --quiet add {} schemas/dep", module.0.path().display()));
    it.commit();
    it.git("checkout --quiet -b base");
    it.git(&format!("update-index --cacheinfo 160000,{},schemas/dep", "1".repeat(40)));
    it.git("commit --quiet --message=bump");
    it.git("checkout --quiet -b topic HEAD~1");

    it.write("README", "new");
    it.expect(CHECK, 0, "").await;
    it.remove(money);
    it.expect(CHECK, 2, "schemas/dep: this submodule lacks a commit").await;
}
