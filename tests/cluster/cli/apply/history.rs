//! Git stands in for status, and no checkout moves a subject backwards.

use rstest::rstest;
use test_support::harness::workspace::{manifest, record};

use super::*;

#[tokio::test]
async fn commits_that_were_never_applied_are_skipped() {
    let setting = Setting::with_history(&[A]).await;
    setting.commit_orders(B);
    setting.commit_orders(C);

    setting.apply("", 0, "registered: version 2").await;

    assert_eq!(setting.sizes("orders-value"), [1, 3]);
}

#[tokio::test]
async fn reverts_are_registered() {
    let setting = Setting::with_history(&[A, B, A, B]).await;

    assert_eq!(setting.sizes("orders-value"), [1, 2, 1, 2]);
}

#[rstest]
#[case::older_version(&[A, B], 1)]
#[case::before_a_revert(&[A, B, A], 1)]
#[case::between_reverts(&[A, B, A, B, A], 1)]
#[case::two_reverts_back(&[A, B, A, B], 3)]
#[tokio::test]
async fn old_checkout_never_returns_to_its_version(
    #[case] history: &[&str],
    #[case] commits_back: usize,
    #[values("", "--adopt")] flag: &str,
) {
    let setting = Setting::with_history(history).await;
    setting.workspace.git(&format!("checkout --quiet HEAD~{commits_back}"));
    setting.forget_later_commits();

    setting.apply_without_writes(flag, 1, "if this checkout is behind, update it").await;
}

#[rstest]
#[case::newer_text(&[C])]
#[case::newer_text_and_its_revert(&[C, A])]
#[tokio::test]
async fn old_checkout_that_was_skipped_is_not_applied_late(#[case] later: &[&str]) {
    let setting = Setting::with_history(&[A]).await;
    setting.commit_orders(B);
    setting.workspace.git("tag skipped");
    for fields in later {
        setting.commit_orders(fields);
        setting.apply("", 0, "registered").await;
    }
    setting.workspace.git("checkout --quiet skipped");
    setting.forget_later_commits();

    setting.apply_without_writes("", 1, "NotAdopted").await;
}

#[tokio::test]
async fn old_checkout_is_not_applied_after_a_revert_to_a_skipped_commit() {
    let setting = Setting::new().await;
    setting.commit_orders(A);
    for fields in [B, A] {
        setting.commit_orders(fields);
        setting.apply("--new-registry", 0, "registered").await;
    }
    setting.workspace.git("checkout --quiet HEAD~");
    setting.forget_later_commits();

    setting.apply_without_writes("", 0, "warning[EarlierVersion]").await;
}

#[tokio::test]
async fn foreign_version_needs_adopt() {
    let setting = Setting::with_history(&[A]).await;
    setting.register("orders-value", "Order", B);
    setting.commit_orders(C);

    setting.apply_without_writes("", 1, "add --adopt").await;

    setting.apply("--adopt", 0, "registered: version 3").await;
}

#[tokio::test]
async fn version_of_a_merged_branch_is_ours() {
    let setting = Setting::with_history(&[A]).await;
    setting.workspace.git("branch local");
    setting.commit_orders(B);
    setting.apply("", 0, "version 2").await;
    setting.workspace.git("tag pushed");
    setting.workspace.git("checkout --quiet local");
    setting.commit_orders(C);
    setting.workspace.git("merge --quiet --strategy=ours --message=merge pushed");

    setting.apply("", 0, "registered: version 3").await;
}

#[tokio::test]
async fn working_tree_is_written_and_not_its_merge_with_the_named_branch() {
    let setting = Setting::with_history(&[A]).await;
    setting.commit_orders(B);
    setting.workspace.git("branch ahead");
    setting.workspace.git("checkout --quiet HEAD~");

    setting.apply_without_writes("--against-git ahead --verbose", 0, "unchanged: version 1").await;
}

#[tokio::test]
async fn shallow_clone_is_told_to_fetch_its_history() {
    let mut setting = Setting::with_history(&[A]).await;
    setting.commit_orders(B);
    let clone = Workspace::new();
    clone.git(&format!("pull --quiet --depth=1 file://{}", setting.workspace.0.path().display()));
    let _origin = std::mem::replace(&mut setting.workspace, clone);

    setting.apply_without_writes("", 1, "git fetch --unshallow").await;
}

#[tokio::test]
async fn earlier_manifests_stand_in_for_history() {
    let setting = Setting::new().await;
    let [old, new] = [A, B].map(|fields| manifest("orders-value", "schemaType: AVRO", &record("Order", fields)));
    setting.workspace.write("old.yaml", old);
    setting.workspace.commit();
    setting.apply("old.yaml --new-registry", 0, "version 1").await;

    let without = setting.workspace.pipe(&setting.exact_line("-"), &new).await;
    let with = setting.workspace.pipe(&setting.line("- --against old.yaml"), &new).await;

    assert_eq!((without.code, with.code, setting.sizes("orders-value")), (1, 0, vec![1, 2]), "{}", with.stderr);
}

#[tokio::test]
async fn entry_that_a_commit_removes_from_a_contract_is_removed() {
    let setting = Setting::new().await;
    for properties in ["owner: a, tier: gold", "owner: a"] {
        let field = format!("metadata: {{properties: {{{properties}}}}}");
        setting.workspace.write("orders.yaml", manifest("orders-value", &field, &record("Order", A)));
        setting.workspace.commit();
        setting.apply("--new-registry", 0, "registered").await;
    }

    setting.apply_without_writes("--verbose", 0, "unchanged: version 2").await;
}

#[rstest]
#[case::one_revert(&["z", "a", "b", "a"])]
#[case::two_reverts(&["z", "a", "b", "a", "b", "a"])]
#[tokio::test]
async fn old_checkout_never_returns_to_its_contract(#[case] owners: &[&str]) {
    let setting = Setting::new().await;
    for owner in owners {
        let field = format!("metadata: {{properties: {{owner: {owner}}}}}");
        setting.workspace.write("orders.yaml", manifest("orders-value", &field, &record("Order", A)));
        setting.workspace.commit();
        setting.apply("--new-registry", 0, "registered").await;
    }
    setting.workspace.git("checkout --quiet HEAD~");
    setting.forget_later_commits();

    setting.apply_without_writes("", 1, "NotLatest").await;
}

#[rstest]
#[case::skipped_commit(&[A], B, C, 1, "this checkout is behind master")]
#[case::skipped_revert(&[A, B], A, B, 0, "warning[EarlierVersion]")]
#[tokio::test]
async fn commit_behind_the_default_branch_is_not_adopted(
    #[case] history: &[&str],
    #[case] skipped: &str,
    #[case] newest: &str,
    #[case] code: i32,
    #[case] part: &str,
) {
    let setting = Setting::with_history(history).await;
    setting.commit_orders(skipped);
    setting.commit_orders(newest);
    setting.apply("", 0, "").await;
    setting.workspace.git("checkout --quiet HEAD~");

    setting.apply_without_writes("--adopt", code, part).await;
}

#[tokio::test]
async fn commit_behind_the_default_branch_loosens_no_level() {
    let setting = Setting::with_history(&[A]).await;
    for (level, change) in [("FULL", "BACKWARD to FULL"), ("NONE", "FULL to NONE"), ("FULL", "NONE to FULL")] {
        setting.workspace.write("registrar.yaml", format!("include: [schemas]\ncompatibility: {level}\n"));
        setting.workspace.commit();
        setting.apply("", 0, &format!("changed the level from {change}")).await;
    }
    setting.workspace.git("checkout --quiet HEAD~");

    setting.apply_without_writes("", 0, "stays FULL").await;
}

#[tokio::test]
async fn advice_leads_back_from_an_edit_that_was_applied_and_discarded() {
    let setting = Setting::with_history(&[A]).await;
    setting.workspace.write(ORDERS, record("Order", B));
    setting.apply("--disposable", 0, "version 2").await;
    setting.workspace.git("checkout --quiet .");
    setting.apply_without_writes("", 1, "commit the registry's text, apply that, and revert the commit").await;

    setting.commit_orders(B);
    setting.apply("", 0, "unchanged").await;
    setting.commit_orders(A);

    setting.apply("", 0, "registered: version 3").await;
}

#[tokio::test]
async fn moved_reference_stays_ours() {
    let setting = Setting::new().await;
    setting.workspace.write("registrar.yaml", REFERENCES);
    setting.workspace.write("schemas/Money.avsc", record("Money", "cents:long"));
    setting.commit_orders("total:Money");
    setting.apply("--new-registry", 0, "2 new").await;
    setting.workspace.git("mv schemas/Money.avsc schemas/Amount.avsc");
    setting.workspace.commit();

    setting.apply("", 0, "orders-value: registered: version 2").await;
}

#[rstest]
#[case::adopted_text(ORDERS, record("Order", B), "--adopt")]
#[case::looser_level("registrar.yaml", "include: [schemas]\ncompatibility: NONE\n".to_owned(), "")]
#[tokio::test]
async fn unreadable_history_is_no_proof_of_a_current_checkout(
    #[case] file: &str,
    #[case] text: String,
    #[case] flag: &str,
) {
    let setting = Setting::with_history(&[A]).await;
    setting.workspace.write(file, text);
    setting.workspace.write(".git/config", "[damaged");

    setting.apply_without_writes(flag, 2, "bad config line").await;
}

#[tokio::test]
async fn a_checkout_from_before_a_reference_went_to_another_subject_and_back_writes_nothing() {
    let setting = Setting::new().await;
    let commit = |target: &str, fields: &str| {
        let spec = format!(
            "references: [{{name: Fee, schemaRef: {{name: {target}}}}}], schema: {:?}",
            record("Order", fields)
        );
        setting.workspace.write("orders.yaml", super::resource("Schema", "orders-value", &spec));
        setting.workspace.commit();
    };
    for (name, fields) in [("a", A), ("b", B)] {
        let spec = format!("schema: {:?}", record("Fee", fields));
        setting.workspace.write(&format!("{name}.yaml"), super::resource("Schema", name, &spec));
    }
    commit("a", "fee:Fee");
    setting.apply("--new-registry", 0, "registered").await;
    commit("a", "fee:Fee skipped:int=0");
    for target in ["b", "a"] {
        commit(target, "fee:Fee");
        setting.apply("--adopt", 0, "registered").await;
    }

    setting.workspace.git("checkout --quiet HEAD~2");
    setting.forget_later_commits();

    setting.apply_without_writes("", 1, "NotAdopted").await;
}

#[tokio::test]
async fn printed_steps_keep_the_field_of_another_client() {
    let setting = Setting::with_history(&[A]).await;
    setting.register("orders-value", "Order", B);
    setting.commit_orders("id:string c:int=0");

    let plan = format!("plan --against-git HEAD~1 {}", super::flags(&setting.fake.url()));
    setting.workspace.expect(&plan, 1, "for apply, merge that version's text first").await;
    let steps = "commit its text first, and your edit after it";
    let output = setting.apply_without_writes("", 1, steps).await;
    assert!(output.contains("to print version 2, run: curl"), "{output}");

    setting.commit_orders(B);
    setting.commit_orders(C);
    setting.apply("", 0, "registered: version 3").await;
    setting.commit_orders(B);
    setting.apply("", 0, "registered: version 4").await;
    assert_eq!(setting.sizes("orders-value"), [1, 2, 3, 2]);
}

#[tokio::test]
async fn return_to_a_text_with_its_pin_lifted_is_our_own() {
    let setting = Setting::new().await;
    let commit = |name: &str, spec: String| {
        setting.workspace.write(&format!("{name}.yaml"), super::resource("Schema", name, &spec));
        setting.workspace.commit();
    };
    let commit_order = |version: &str, fields: &str| {
        let references = format!("[{{name: Fee, subject: fee, version: {version}}}]");
        commit("orders-value", format!("references: {references}, schema: {:?}", record("Order", fields)));
    };
    for fields in [A, B] {
        commit("fee", format!("schema: {:?}", record("Fee", fields)));
        setting.apply("--new-registry", 0, "registered").await;
    }
    for (version, fields) in [("1", "fee:Fee"), ("1", "fee:Fee d:int=0"), ("latest", "fee:Fee")] {
        commit_order(version, fields);
        setting.apply("", 0, "registered").await;
    }

    commit_order("latest", "fee:Fee c:int=0");

    setting.apply("", 0, "version 4").await;
}
