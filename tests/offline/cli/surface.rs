//! The commands feel like one tool: the same words for formats, short help, and a suggestion for a common mistake.

use clap::CommandFactory;
use rstest::rstest;
use schema_registrar::cli::Arguments;
use serde_json::Value;
use test_support::harness::workspace::{Workspace, manifest, record};

use crate::cli::repository::committed;

#[tokio::test]
async fn every_command_knows_both_words_for_its_default_format() {
    let workspace = Workspace::new();
    for command in "compare check plan apply backup verify restore lookup history usage audit".split(' ') {
        for word in ["human", "text"] {
            workspace.expect(&format!("{command} -o {word} --help"), 0, "Usage:").await;
        }
    }
}

#[tokio::test]
async fn history_prints_json() {
    let workspace = committed(&[("a.avsc", &record("A", "id:int"))]);
    workspace.write("a.avsc", record("A", "id:long"));
    workspace.commit();

    let history: Value = workspace.expect("history a.avsc -o json", 0, "").await.parse().unwrap();

    assert_eq!(history["levels"]["BACKWARD"], true);
    assert_eq!(history["levels"]["FULL"], false);
    assert_eq!(history["versions"][0]["writers"][1]["readable"], false);
}

#[rstest]
#[case::branch_as_a_directory("check a.avsc --against main", 2, "use --against-git")]
#[case::explain_alone("explain", 0, "NotAdopted")]
#[case::level_in_a_project("check project", 2, r#""full" is unknown; did you mean FULL?"#)]
#[case::level_in_a_resource("check a.yaml", 1, r#""full" is unknown; did you mean FULL?"#)]
#[tokio::test]
async fn common_mistake_gets_a_suggestion(#[case] line: &str, #[case] code: i32, #[case] expected: &str) {
    let workspace = Workspace::new();
    workspace.write("a.avsc", record("A", "id:int"));
    workspace.write("a.yaml", manifest("a", "compatibility: full", &record("A", "id:int")));
    workspace.write("project/registrar.yaml", "compatibility: full\n");
    workspace.expect(line, code, expected).await;
}

#[tokio::test]
async fn list_whose_entries_are_commented_out_is_empty() {
    let workspace = Workspace::new();
    workspace.write("a.avsc", record("A", "id:int"));
    let lists = ["include", "exclude", "rules", "failOn", "overrides", "acknowledge", "consumers", "environments"];
    workspace.write("registrar.yaml", lists.map(|key| format!("{key}:\n  # - entry\n")).concat());

    workspace.expect("check .", 0, "").await;
}

#[tokio::test]
async fn misspelt_level_is_not_also_reported_as_removed() {
    let config = "apiVersion: schemaregistrar.dev/v1alpha1\nkind: SubjectConfig\nmetadata: {name: a}\nspec: {compatibility: FULL}";
    let workspace = committed(&[("a.yaml", &manifest("a", "", &record("A", "id:int"))), ("level.yaml", config)]);
    workspace.write("level.yaml", config.replace("FULL", "full"));

    let printed = workspace.expect("check --against-git HEAD", 1, "did you mean FULL?").await;

    assert!(printed.contains("0 warnings"), "{printed}");
}

#[tokio::test]
async fn each_command_is_in_a_group_and_its_short_help_fits_a_screen() {
    let workspace = Workspace::new();
    let overview = workspace.expect("-h", 0, "Check a change:").await;
    for command in Arguments::command().get_subcommands().filter(|command| !command.is_hide_set()) {
        let name = command.get_name();
        assert!(overview.contains(&format!("\n  {name} ")), "{name} is in no group");
        let help = command.clone().term_width(100).render_help().to_string();
        assert!(help.lines().count() <= 40, "{help}");
    }
    workspace.expect("check --help", 0, "--oauth2-token-url").await;
}

#[tokio::test]
async fn check_shows_the_source_the_fix_and_one_summary_line() {
    let workspace = committed(&[("a.avsc", &record("A", "id:int"))]);
    workspace.write("a.avsc", record("A", "id:string"));

    let output = workspace.expect("check --against-git HEAD", 1, "  a.avsc:2:16: error[TYPE_MISMATCH]: ").await;

    for part in [r#"2 |   {"name":"id","type":"string"}"#, " ^^^^^^^^^^^^^^^\n", r#"+ {"name":"id","type":"int"}"#] {
        assert!(output.contains(part), "{part} is not in\n{output}");
    }
    assert!(output.ends_with("\n1 changed schema text: 1 compared. 1 resource: 1 rejected; 0 warnings.\n"), "{output}");
}

#[rstest]
#[case::skipped("b.avsc", r#"{"type":"record","#, "check", 0, "1 file skipped; --verbose says why.")]
#[case::invalid("b.avdl", "protocol P {", "check b.avdl", 1, "1 file with errors.")]
#[tokio::test]
async fn summary_counts_a_damaged_file(
    #[case] file: &str,
    #[case] text: &str,
    #[case] line: &str,
    #[case] code: i32,
    #[case] expected: &str,
) {
    let workspace = Workspace::new();
    workspace.write("a.yaml", manifest("a", "", &record("A", "id:int")));
    workspace.write(file, text);
    workspace.expect(line, code, expected).await;
}

#[rstest]
#[case::misplaced_url(manifest("a", "registryRef: {url: 'https://a:hunter2@r.invalid'}", "1"))]
#[case::list_in_one_line(
    r#"{"apiVersion":"v1","kind":"List","items":[{"apiVersion":"schemaregistrar.dev/v1alpha1","kind":"Schema","metadata":{"name":"a"},"spec":{"schema":"1"}},{"stringData":{"a":"hunter2"},"apiVersion":"v1","kind":"Secret"}]}"#
)]
#[tokio::test]
async fn excerpt_shows_no_password(#[case] text: String) {
    let workspace = Workspace::new();
    workspace.write("a.yaml", text);
    let output = workspace.expect("check a.yaml", 1, "error[").await;
    assert!(!output.contains("hunter2"), "{output}");
}

#[tokio::test]
async fn unreachable_registry_is_not_named_after_its_flag() {
    // The port stays reserved, but nothing listens on it.
    let socket = tokio::net::TcpSocket::new_v4().unwrap();
    socket.bind(([127, 0, 0, 1], 0).into()).unwrap();
    let line = format!("history orders-value --registry http://{}", socket.local_addr().unwrap());
    Workspace::new().expect(&line, 2, "the registry: connection refused").await;
}
