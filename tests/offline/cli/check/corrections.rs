//! After a break was merged, its correction fails with the one line that passes it.

use rstest::rstest;
use test_support::harness::workspace::{Workspace, manifest, record};

use crate::cli::repository::{CHECK, avro, committed};

const ORDERS: &str = "schemas/orders-value.avsc";
const PROJECT: &str = "include: [schemas]\n";
const INT: &str = "id:int";
const STRING: &str = "id:string";
const LONG: &str = "id:long";
const OFFER: &str = "code: DraftInHistory, path:";

/// Commits each text but the last, which is the change.
fn history(settings: &str, texts: &[&str]) -> Workspace {
    let workspace = Workspace::new();
    workspace.write("registrar.yaml", [PROJECT, settings].concat());
    for (position, fields) in texts.iter().enumerate() {
        if position > 0 {
            workspace.commit();
        }
        workspace.write(ORDERS, avro(fields));
    }
    workspace
}

fn offered_line(output: &str) -> String {
    assert_eq!(output.matches(OFFER).count(), 1, "{output}");
    let rest = output.split(" add {subject:").nth(1).expect(output);
    format!("{{subject:{}", rest.split(" to the list").next().expect(output))
}

fn acknowledge(workspace: &Workspace, line: &str) {
    let project = std::fs::read_to_string(workspace.0.join("registrar.yaml")).unwrap_or_default();
    workspace.write("registrar.yaml", format!("{project}\nacknowledge:\n  - {line}\n"));
}

#[rstest]
#[case::at_once(&[INT, STRING, LONG])]
#[case::after_two_edits(&[INT, STRING, "id:string a:int=0", "id:string a:int=0 b:int=0", LONG])]
#[case::after_a_second_break(&[INT, STRING, "id:boolean", LONG])]
#[case::after_an_earlier_correction(&[INT, STRING, LONG, "id:boolean", "id:double"])]
#[tokio::test]
async fn correction_passes_only_with_the_printed_line(
    #[case] texts: &[&str],
    #[values("", "readyWhen: Registered", "compatibility: BACKWARD_TRANSITIVE")] settings: &str,
) {
    let workspace = history(settings, texts);
    let output = workspace.expect(CHECK, 1, "was incompatible itself").await;
    assert!(!output.contains("keep "), "{output}");

    acknowledge(&workspace, &offered_line(&output));

    workspace.expect(CHECK, 0, "counts as rejected").await;
    workspace.commit();
    workspace.write(ORDERS, avro(&format!("{} z:int=0", texts[texts.len() - 1])));
    workspace.expect(CHECK, 0, "compatible").await;
}

/// No file declares the level, as with a registry's global one.
#[rstest]
#[case::reverted(&[INT, STRING, INT, "id:int a:int=0"])]
#[case::corrected(&[INT, STRING, "id:string a:int=0", LONG, "id:long b:int=0"])]
#[tokio::test]
async fn undone_break_stops_a_transitive_level_only_until_it_is_acknowledged(#[case] texts: &[&str]) {
    let workspace = history("globalCompatibility: BACKWARD_TRANSITIVE", texts);
    acknowledge(&workspace, &offered_line(&workspace.expect(CHECK, 1, "was undone later").await));
    workspace.expect(CHECK, 0, "1 changed; 0 warnings").await;
}

#[tokio::test]
async fn revert_under_ready_when_latest_passes_with_the_printed_line() {
    let workspace = history("readyWhen: Latest", &[INT, STRING, INT]);
    acknowledge(&workspace, &offered_line(&workspace.expect(CHECK, 1, "this is a revert").await));
    workspace.expect(CHECK, 0, "0 warnings").await;
}

#[rstest]
#[case::no_hash(|_: &str| "{subject: '*', code: DraftInHistory, reason: r}".to_owned())]
#[case::other_commit(|_: &str| "{subject: '*', code: DraftInHistory, path: '0123abcd', reason: r}".to_owned())]
#[case::other_subject(|line: &str| line.replace("orders-value", "users-value"))]
#[tokio::test]
async fn other_entry_does_not_pass_a_correction(#[case] entry: fn(&str) -> String) {
    let workspace = history("", &[INT, STRING, LONG]);
    acknowledge(&workspace, &entry(&offered_line(&workspace.expect(CHECK, 1, "").await)));
    workspace.expect(CHECK, 1, OFFER).await;
}

#[tokio::test]
async fn printed_line_passes_no_other_break_and_hides_no_warning() {
    let workspace = history("", &[INT, STRING, LONG]);
    acknowledge(&workspace, &offered_line(&workspace.expect(CHECK, 1, "").await));

    workspace.write(ORDERS, avro("id:long a:int"));
    workspace.expect(CHECK, 1, "add a default").await;
    workspace.write(ORDERS, avro("id:string a:int=0"));
    workspace.expect(CHECK, 0, "warning[DraftInHistory]").await;
}

#[rstest]
#[case::keeps_the_break(&[INT, STRING, "id:string a:int=0"], 0, true)]
#[case::third_type(&[INT, STRING, "id:boolean"], 1, true)]
#[case::fits_both(&[INT, "id:int a:int", "id:int a:int=0"], 0, false)]
#[case::break_was_reverted(&[INT, STRING, INT, "id:int a:int=0"], 0, false)]
#[case::break_was_corrected(&[INT, STRING, LONG, "id:long a:int=0"], 0, false)]
#[case::new_break_after_a_revert(&[INT, STRING, INT, "id:bytes"], 1, false)]
#[case::new_break_after_a_correction(&[INT, STRING, LONG, "id:bytes"], 1, false)]
#[case::correction_came_after_a_second_try(&[INT, "id:int c:string", "id:int c:int", "id:int c:int=0", "id:int c:int=0 d:int=0"], 0, false)]
#[case::revert_left_the_later_text_as_the_latest(&[INT, LONG, INT, "id:int a:int=0", "id:int a:int=0 b:int=0"], 0, true)]
#[case::break_is_not_the_last_edit(&[INT, STRING, "id:string a:int=0", "id:string a:int=0 b:int=0"], 0, false)]
#[tokio::test]
async fn change_gets_no_line(#[case] texts: &[&str], #[case] code: i32, #[case] warns: bool) {
    let output = history("", texts).expect(&format!("{CHECK} --fail-on advice"), code, "").await;

    assert!(!output.contains(OFFER), "{output}");
    assert_eq!(output.contains("warning[DraftInHistory]"), warns, "{output}");
    assert!(!(warns && output.contains("type string")), "{output}");
}

#[tokio::test]
async fn kept_break_is_only_counted_without_a_project_file() {
    let workspace = committed(&[(ORDERS, &avro(INT))]);
    workspace.write(ORDERS, avro(STRING));
    workspace.commit();
    workspace.write(ORDERS, avro("id:string a:int=0"));

    let output = workspace.expect("check schemas --against-git HEAD", 0, "before this change: 1 DraftInHistory").await;

    assert!(!output.contains("warning[DraftInHistory]"), "{output}");
}

#[tokio::test]
async fn entry_without_a_hash_silences_the_warning() {
    let workspace = history("", &[INT, STRING, "id:string a:int=0"]);
    workspace.expect(CHECK, 0, "1 warning").await;
    acknowledge(&workspace, "{subject: orders-value, code: DraftInHistory, reason: it is registered}");
    workspace.expect(CHECK, 0, "0 warnings").await;
}

#[tokio::test]
async fn break_from_before_the_project_causes_no_warning() {
    let workspace = committed(&[(ORDERS, &avro(INT))]);
    workspace.write(ORDERS, avro(STRING));
    workspace.commit();
    workspace.write("registrar.yaml", PROJECT);
    workspace.commit();

    workspace.write(ORDERS, avro("id:string a:int=0"));

    workspace.expect(CHECK, 0, "0 warnings").await;
}

const NO_LEVEL: &str = "apiVersion: schemaregistrar.dev/v1alpha1\nkind: SubjectConfig\nmetadata: {name: orders-value}
spec: {compatibility: NONE, deletionPolicy: Reset}\n";

/// The permission comes with commit number `from`, and goes with number `until`. Commit 1 has the break.
#[rstest]
#[tokio::test]
async fn break_that_was_ever_permitted_gets_no_line(
    #[values("level", "override", "SubjectConfig")] permission: &str,
    #[values((0, 2), (1, 2), (2, 3), (1, 9))] period: (usize, usize),
) {
    let offer = history("", &[INT, STRING]).report(CHECK).await;
    let block = offer["resources"][0]["override"]["block"].as_str().expect("an offer").replace("WHY THIS", "it");
    let workspace = Workspace::new();
    for (number, fields) in [INT, STRING, STRING, STRING].into_iter().enumerate() {
        let is_permitted = (period.0..period.1).contains(&number);
        let (settings, config) = match permission {
            "level" if is_permitted => ("compatibility: NONE".to_owned(), ""),
            "level" => ("compatibility: BACKWARD".to_owned(), ""),
            "override" if is_permitted => (format!("overrides:\n{block}"), ""),
            _ => (String::new(), if is_permitted { NO_LEVEL } else { "" }),
        };
        workspace.write("registrar.yaml", [PROJECT, &settings].concat());
        workspace.write("config.yaml", config);
        workspace.write(ORDERS, avro(fields));
        workspace.commit();
    }
    workspace.write("registrar.yaml", format!("{PROJECT}compatibility: BACKWARD"));
    workspace.write("config.yaml", "");

    workspace.write(ORDERS, avro(LONG));
    let output = workspace.expect(CHECK, 1, "not BACKWARD compatible").await;

    assert!(!output.contains("DraftInHistory"), "{output}");
}

/// Each commit has a text, and the files below `config` that it keeps.
#[rstest]
#[case::outside_the_checked_paths(" schemas", &[(INT, ""), (STRING, NO_LEVEL), (STRING, "")])]
#[case::retained("", &[(INT, &*NO_LEVEL.replace("Reset", "Retain")), (INT, ""), (STRING, "")])]
#[case::for_another_subject_first("", &[(INT, ""), (STRING, &*for_users()), (STRING, NO_LEVEL), (STRING, &*for_users())])]
#[tokio::test]
async fn break_that_a_subject_config_permitted_gets_no_line(#[case] path: &str, #[case] commits: &[(&str, &str)]) {
    let workspace = committed(&[("registrar.yaml", PROJECT)]);
    for (fields, config) in commits {
        workspace.write(ORDERS, avro(fields));
        workspace.write("config/level.yaml", config);
        workspace.commit();
    }

    workspace.write(ORDERS, avro(LONG));
    let output = workspace.expect(&format!("{CHECK}{path}"), 1, "not BACKWARD compatible").await;

    assert!(!output.contains("DraftInHistory"), "{output}");
}

fn for_users() -> String {
    NO_LEVEL.replace("orders-value", "users-value")
}

#[tokio::test]
async fn text_that_an_override_replaced_gets_no_line() {
    let workspace = history("", &[INT, STRING, LONG]);
    let offer = workspace.report(CHECK).await;
    let block = offer["resources"][0]["override"]["block"].as_str().expect("an offer").replace("WHY THIS", "it");
    workspace
        .write("registrar.yaml", format!("{PROJECT}globalCompatibility: BACKWARD_TRANSITIVE\noverrides:\n{block}"));
    workspace.commit();

    workspace.write(ORDERS, avro("id:long a:int=0"));

    assert!(!workspace.expect(CHECK, 1, "not BACKWARD_TRANSITIVE").await.contains(OFFER));
}

#[tokio::test]
async fn clone_that_cannot_fetch_its_history_still_passes_an_edit() {
    let origin = history("", &[INT, "id:int a:int=0", "id:int b:int=0", "id:int c:int=0"]);
    origin.git("config uploadpack.allowFilter true");
    let clone = Workspace::new();
    clone.git(&format!("remote add origin file://{}", origin.0.path().display()));
    clone.git("fetch --quiet --filter=tree:0 origin HEAD");
    clone.git("checkout --quiet FETCH_HEAD");
    drop(origin);

    clone.write(ORDERS, avro(LONG));

    clone.expect(CHECK, 0, "1 changed").await;
}

#[tokio::test]
async fn one_line_passes_the_correction_of_a_shared_type_in_all_its_users() {
    let user = |name| record(name, "total:Money");
    let workspace = committed(&[
        ("registrar.yaml", "include: [schemas]\navroTypes: Inline"),
        (ORDERS, &user("Order")),
        ("schemas/refunds-value.avsc", &user("Refund")),
    ]);
    for fields in [INT, STRING, LONG] {
        workspace.commit();
        workspace.write("schemas/Money.avsc", record("Money", fields));
    }

    acknowledge(&workspace, &offered_line(&workspace.expect(CHECK, 1, "2 rejected").await));

    workspace.expect(CHECK, 0, "2 changed; 0 warnings").await;
}

#[rstest]
#[case::manifest("orders.yaml", |text: &str| manifest("orders-value", "", text))]
#[case::plain_file("schemas/Order.avsc", str::to_owned)]
#[tokio::test]
async fn line_works_in_a_repository_that_has_no_project_file(#[case] file: &str, #[case] content: fn(&str) -> String) {
    let workspace = Workspace::new();
    for fields in [INT, STRING, LONG] {
        workspace.commit();
        workspace.write(file, content(&avro(fields)));
    }

    acknowledge(&workspace, &offered_line(&workspace.expect(CHECK, 1, "in a new registrar.yaml").await));

    workspace.expect(CHECK, 0, "1 changed; 0 warnings").await;
}

#[rstest]
#[case::breaks_the_subjects_own_text("id:int a:string=\"\"", 1, "not BACKWARD compatible")]
#[case::fits_it("id:int a:long=0", 0, "which it had before")]
#[tokio::test]
async fn file_that_returns_to_its_subject_is_compared_with_its_text_there(
    #[case] fields: &str,
    #[case] code: i32,
    #[case] part: &str,
) {
    let project = |subject: &str| format!("{PROJECT}rules: [{{files: Order.avsc, subject: {subject}}}]");
    let workspace = Workspace::new();
    for (subject, fields) in [
        ("orders-value", "id:int a:int=0"),
        ("ordres-value", "id:int a:int=0"),
        ("ordres-value", INT),
        ("ordres-value", "id:int a:string=\"\""),
        ("orders-value", fields),
    ] {
        workspace.commit();
        workspace.write("registrar.yaml", project(subject));
        workspace.write("schemas/Order.avsc", avro(fields));
    }

    assert!(workspace.expect(CHECK, code, part).await.contains("warning[SubjectChanged]"));
}

#[rstest]
#[tokio::test]
async fn one_line_passes_the_correction_of_a_break_of_any_age(
    #[values("", "compatibility: BACKWARD_TRANSITIVE")] settings: &str,
) {
    let edits: Vec<_> = (0..35).map(|number| format!("{STRING} f{number}:int=0")).collect();
    let texts: Vec<_> = [INT, STRING].into_iter().chain(edits.iter().map(String::as_str)).chain([LONG]).collect();
    let workspace = history(settings, &texts);
    let output = workspace.expect(CHECK, 1, "was incompatible itself").await;
    assert!(!output.contains("keep "), "{output}");

    acknowledge(&workspace, &offered_line(&output));

    workspace.expect(CHECK, 0, "counts as rejected").await;
    workspace.commit();
    workspace.write(ORDERS, avro("id:long z:int=0"));
    workspace.expect(CHECK, 0, "0 warnings").await;
}

#[tokio::test]
async fn line_names_the_break_before_which_the_change_fits() {
    let workspace = history("", &["id:boolean", INT, "id:int a:int=0", STRING, LONG]);

    acknowledge(&workspace, &offered_line(&workspace.expect(CHECK, 1, "was incompatible itself").await));

    workspace.expect(CHECK, 0, "counts as rejected").await;
    workspace.write(ORDERS, avro("id:long a:string=\"\""));
    workspace.expect(CHECK, 1, "").await;
}

#[rstest]
#[tokio::test]
async fn merged_revert_of_an_override_is_a_suspect(#[values("", "readyWhen: Registered\n")] settings: &str) {
    let workspace = history(settings, &[INT, STRING]);
    let offer = workspace.report(CHECK).await;
    let block = offer["resources"][0]["override"]["block"].as_str().expect("an offer").replace("WHY THIS", "it");
    workspace.write("registrar.yaml", format!("{PROJECT}{settings}overrides:\n{block}"));
    workspace.commit();
    workspace.git("revert --no-edit HEAD");

    workspace.write(ORDERS, avro("id:int a:int=0"));
    workspace.expect(CHECK, 0, "warning[DraftInHistory]").await;

    workspace.write(ORDERS, avro("id:string a:int=0"));
    acknowledge(&workspace, &offered_line(&workspace.expect(CHECK, 1, "").await));
    workspace.expect(CHECK, 0, "counts as rejected").await;
}
