//! A revert passes if the operator would be Ready after it.

use rstest::rstest;
use serde_json::json;
use test_support::harness::workspace::{Workspace, manifest, record};

const BACKWARD: &str = "compatibility: BACKWARD";
const READS_A: &str = "compatibility: BACKWARD
consumers: [{name: billing, file: billing/order.avsc, subject: orders-value, enforcement: Block}]";
const PASSES: &str = "warning[EarlierVersion]";

fn symbols(symbols: &[&str]) -> String {
    json!({"type": "enum", "name": "Status", "symbols": symbols}).to_string()
}

fn with_default(symbols: &[&str], doc: &str) -> String {
    json!({"type": "enum", "name": "Status", "doc": doc, "symbols": symbols, "default": "A"}).to_string()
}

fn order(fields: &str) -> String {
    record("Order", fields)
}

/// The last text is the change.
#[rstest]
#[case::added_symbol(BACKWARD, [symbols(&["A"]), symbols(&["A", "B"]), symbols(&["A"])], 0, PASSES)]
#[case::strict("readyWhen: Latest", [symbols(&["A"]), symbols(&["A", "B"]), symbols(&["A"])], 1, "not BACKWARD")]
#[case::text_is_new(BACKWARD, [symbols(&["A"]), symbols(&["A", "B"]), symbols(&["B"])], 1, "not BACKWARD")]
#[case::rejected_commit(BACKWARD, [order("id:int"), order("id:string"), order("id:int")], 0, "0 warnings")]
#[case::rejected_required_field(BACKWARD, [order("id:int"), order("id:int a:int"), order("id:int")], 0, "0 warnings")]
#[case::earlier_text_was_rejected(
    BACKWARD, [symbols(&["A", "B"]), symbols(&["A"]), symbols(&["A", "B", "C"]), symbols(&["A"])], 1, "not BACKWARD"
)]
#[case::returns_to_a_rejected_text(
    BACKWARD, [order("id:int"), order("id:string"), order("id:boolean"), order("id:string")], 0, "git cannot know"
)]
#[case::returns_to_it_compatibly(
    BACKWARD, [order("id:int"), order("id:string"), order("id:string a:int=0"), order("id:string")], 0, "git cannot know"
)]
#[case::policy_may_have_rejected_it(
    "policies: [{name: p, subjects: ['*'], enforcement: Block, fieldNames: snake_case}]",
    [order("id:int"), order("id:int aB:int=0"), order("id:string aB:int=0"), order("id:int aB:int=0")], 0, "a policy may have"
)]
#[case::two_rejected_commits(
    BACKWARD, [order("id:int"), order("id:string"), order("id:string a:int=0"), order("id:int")], 0, "0 warnings"
)]
#[case::first_text_was_never_deployed(
    BACKWARD, [order("id:string"), order("id:int"), order("id:long"), order("id:int")], 0, PASSES
)]
#[case::reverted_text_was_held(
    READS_A, [order("id:int a:int"), order("id:int b:int=0"), order("id:int a:int"), order("id:int a:int b:string=\"\"")], 0, "BACKWARD compatible"
)]
#[case::latest_cannot_read_its_data(
    "compatibility: FORWARD", [order("id:int"), order("id:int a:int"), order("id:int")], 1, "not FORWARD"
)]
#[case::edit_breaks_the_reverted_text(
    BACKWARD, [order("id:int"), order("id:int a:string=\"\""), order("id:int"), order("id:int a:int=0")], 1, "error[BreaksRevertedVersion]"
)]
#[case::loss_of_the_revert_does_not_count_again(
    BACKWARD, [with_default(&["A"], ""), with_default(&["A", "B"], ""), with_default(&["A"], ""), with_default(&["A"], "new")], 0, "0 warnings"
)]
#[case::edit_passes_both(
    BACKWARD, [order("id:int"), order("id:int a:int=0"), order("id:int"), order("id:int b:int=0")], 0, "0 warnings"
)]
#[tokio::test]
async fn change_after_these_commits<const N: usize>(
    #[case] settings: &str,
    #[case] texts: [String; N],
    #[case] code: i32,
    #[case] expected: &str,
) {
    let workspace = Workspace::new();
    workspace.write("registrar.yaml", format!("include: [schemas]\n{settings}\n"));
    if settings == READS_A {
        workspace.write("billing/order.avsc", order("a:int"));
    }
    for text in texts {
        workspace.write("schemas/orders-value.avsc", text);
        workspace.commit();
    }

    workspace.expect("check --against-git HEAD~1", code, expected).await;
}

/// The last subject is the change.
#[rstest]
#[case::edit(&["orders", "bills"], 1, "immutable")]
#[case::its_revert(&["orders", "bills", "orders"], 0, "0 warnings")]
#[case::another_edit(&["orders", "bills", "receipts"], 1, "immutable")]
#[tokio::test]
async fn subject_can_only_be_restored(#[case] subjects: &[&str], #[case] code: i32, #[case] expected: &str) {
    let workspace = Workspace::new();
    for subject in subjects {
        workspace.write("orders.yaml", manifest("orders", &format!("subject: {subject}"), &order("id:int")));
        workspace.commit();
    }

    workspace.expect("check --against-git HEAD~1", code, expected).await;
}

#[tokio::test]
async fn override_settles_the_conflict_with_a_reverted_text() {
    let workspace = Workspace::new();
    let settings = "include: [schemas]\ncompatibility: FULL_TRANSITIVE\n";
    workspace.write("registrar.yaml", settings);
    for fields in ["id:int", "id:int a:int=0", "id:int", "id:int a:boolean=true"] {
        workspace.commit();
        workspace.write("schemas/orders-value.avsc", order(fields));
    }
    let report = workspace.report("check --against-git HEAD").await;
    let block = report["resources"][0]["override"]["block"].as_str().expect("an offer").replace("WHY THIS", "it");
    workspace.write("registrar.yaml", format!("{settings}overrides:\n{block}"));
    workspace.commit();

    workspace.write("schemas/orders-value.avsc", order("id:int a:boolean=true b:int=0"));
    workspace.expect("check --against-git HEAD --fail-on advice", 0, "an override has since permitted").await;
    workspace.write("schemas/orders-value.avsc", order("id:string a:boolean=true"));
    workspace.expect("check --against-git HEAD", 1, "not FULL_TRANSITIVE").await;
}

#[rstest]
#[tokio::test]
async fn revert_is_found_after_a_move_and_in_another_layout(#[values(false, true)] takes_two_commits: bool) {
    let workspace = Workspace::new();
    workspace.write("registrar.yaml", format!("include: [schemas]\n{BACKWARD}"));
    for text in [symbols(&["A"]), symbols(&["A", "B"])] {
        workspace.write("schemas/old/orders-value.avsc", text);
        workspace.commit();
    }
    workspace.remove("schemas/old/orders-value.avsc");
    if takes_two_commits {
        workspace.commit();
    }
    workspace.write("schemas/new/orders-value.avsc", symbols(&["A", "B"]));
    workspace.commit();
    workspace.write("schemas/new/orders-value.avsc", symbols(&["A"]).replace(',', ",\n"));

    workspace.expect("check --against-git HEAD", 0, PASSES).await;
}

/// Each commit is a list of files. An empty text deletes its file.
async fn check_last_commit(commits: &[&[(&str, &str)]], expected: &str) {
    let workspace = Workspace::new();
    for files in commits {
        for (path, text) in *files {
            if text.is_empty() { workspace.remove(path) } else { workspace.write(path, text) }
        }
        workspace.commit();
    }
    workspace.expect("check --against-git HEAD~1", 0, expected).await;
}

#[rstest]
#[case::deleted(false)]
#[case::kept_for_another_schema(true)]
#[tokio::test]
async fn revert_is_found_in_the_manifest_that_a_file_replaced(#[case] keeps_manifest: bool) {
    let [a, b] = [symbols(&["A"]), symbols(&["A", "B"])];
    let other = if keeps_manifest { manifest("users-value", "", &a) } else { String::new() };
    let [with_a, with_b] = [&a, &b].map(|text| format!("{}---\n{other}", manifest("orders-value", "", text)));
    let commits: [&[(&str, &str)]; 4] = [
        &[("registrar.yaml", &format!("include: [.]\n{BACKWARD}")), ("all.yaml", &with_a)],
        &[("all.yaml", &with_b)],
        &[("all.yaml", &other), ("orders-value.avsc", &b)],
        &[("orders-value.avsc", &a)],
    ];
    check_last_commit(&commits, PASSES).await;
}

#[tokio::test]
async fn revert_is_found_in_the_folder_that_was_included_before() {
    let [a, b] = [symbols(&["A"]), symbols(&["A", "B"])];
    let commits: [&[(&str, &str)]; 4] = [
        &[("registrar.yaml", &format!("include: [v1]\n{BACKWARD}")), ("v1/orders-value.avsc", &a)],
        &[("v1/orders-value.avsc", &b)],
        &[("registrar.yaml", &format!("include: [v2]\n{BACKWARD}")), ("v2/orders-value.avsc", &b)],
        &[("v2/orders-value.avsc", &a)],
    ];
    check_last_commit(&commits, PASSES).await;
}

#[tokio::test]
async fn revert_is_found_from_before_a_type_got_its_own_file() {
    let [a, b] = [symbols(&["A"]), symbols(&["A", "B"])];
    let user =
        |status: &str| format!(r#"{{"type":"record","name":"Order","fields":[{{"name":"s","type":{status}}}]}}"#);
    let commits: [&[(&str, &str)]; 4] = [
        &[
            ("registrar.yaml", &format!("include: [.]\navroTypes: Inline\n{BACKWARD}")),
            ("orders-value.avsc", &user(&a)),
        ],
        &[("orders-value.avsc", &user(&b))],
        &[("orders-value.avsc", &user(r#""Status""#)), ("Status.avsc", &b)],
        &[("Status.avsc", &a)],
    ];
    check_last_commit(&commits, PASSES).await;
}

#[tokio::test]
async fn revert_is_found_from_before_a_type_lost_its_own_file() {
    let [a, b] = [symbols(&["A"]), symbols(&["A", "B"])];
    let user =
        |status: &str| format!(r#"{{"type":"record","name":"Order","fields":[{{"name":"s","type":{status}}}]}}"#);
    let project = format!("include: [.]\navroTypes: Inline\n{BACKWARD}");
    let commits: [&[(&str, &str)]; 4] = [
        &[("registrar.yaml", &project), ("orders-value.avsc", &user(r#""Status""#)), ("Status.avsc", &a)],
        &[("Status.avsc", &b)],
        &[("orders-value.avsc", &user(&b)), ("Status.avsc", "")],
        &[("orders-value.avsc", &user(&a))],
    ];
    check_last_commit(&commits, PASSES).await;
}

#[tokio::test]
async fn revert_is_found_in_a_manifest_that_was_deleted_before_its_file_was_added() {
    let [a, b] = [symbols(&["A"]), symbols(&["A", "B"])];
    let [with_a, with_b] = [&a, &b].map(|text| manifest("orders-value", "", text));
    let commits: [&[(&str, &str)]; 5] = [
        &[("registrar.yaml", &format!("include: [.]\n{BACKWARD}")), ("orders.yaml", &with_a)],
        &[("orders.yaml", &with_b)],
        &[("orders.yaml", "")],
        &[("orders-value.avsc", &b)],
        &[("orders-value.avsc", &a)],
    ];
    check_last_commit(&commits, PASSES).await;
}

#[tokio::test]
async fn line_for_a_break_of_a_reverted_version_accepts_no_later_one() {
    let workspace = Workspace::new();
    let break_reverted = async |kept: &str, name: &str| {
        for added in ["", &format!("{name}:string=\"\""), ""] {
            workspace.write("schemas/orders-value.avsc", order(format!("{kept} {added}").trim_end()));
            workspace.commit();
        }
        workspace.write("schemas/orders-value.avsc", order(&format!("{kept} {name}:int=0")));
        workspace.expect("check --against-git HEAD", 1, "error[BreaksRevertedVersion]").await
    };
    workspace.write("registrar.yaml", "include: [schemas]\n");
    let output = break_reverted("id:int", "a").await;

    let line = output.lines().find(|line| line.contains("replacesFingerprint")).expect("an override");
    workspace
        .write("registrar.yaml", format!("include: [schemas]\noverrides:\n{}", line.replace("WHY THIS IS", "it is")));

    workspace.expect("check --against-git HEAD", 0, "").await;
    break_reverted("id:int a:int=0", "b").await;
}
