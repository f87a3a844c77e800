//! What the report says, and in which order.

use rstest::rstest;
use serde_json::Value;
use test_support::harness::workspace::{Workspace, manifest};
use test_support::harness::{operator, tools};

use crate::cli::repository::{BROKEN, CHECK, GOOD, avro, committed, resource};

#[tokio::test]
async fn verbose_report_shows_the_file_and_cause_first_and_the_override_last() {
    let it = committed(&[("a.yaml", &resource("a", GOOD))]);
    it.write("a.yaml", resource("a", BROKEN));
    let output = it.expect(&format!("{CHECK} --verbose"), 1, "").await;
    let starts = [
        "a.yaml: Schema a: not BACKWARD compatible",
        "  a.yaml:8:20: error[TYPE_MISMATCH]",
        "  8 | ",
        "    | ",
        "    = help: ",
        "            - ",
        "            + ",
        "  example: ",
        "  what changed:",
        "  ~ field \"id\": type \"string\" -> \"long\"",
        "  to register it anyway, add to spec:",
        "    override: {fingerprint: ",
    ];
    let mut lines = output.lines().skip_while(|line| !line.starts_with(starts[0]));
    assert!(starts.iter().all(|start| lines.next().is_some_and(|line| line.starts_with(start))), "{output}");
}

#[rstest]
#[case::retained("", "0 warnings")]
#[case::deleted("deletionPolicy: HardDelete", "b.yaml:5:3: warning[SubjectDeleted]")]
#[tokio::test]
async fn removed_resource_counts_in_the_report_totals(#[case] policy: &str, #[case] part: &str) {
    let it = committed(&[("a.yaml", &resource("a", GOOD)), ("b.yaml", &manifest("b", policy, &avro(GOOD)))]);
    it.remove("b.yaml");
    assert!(it.expect(CHECK, 0, part).await.contains("2 resources: 1 removed, 1 unchanged"));
    let report = it.report(CHECK).await;
    assert!(report["totals"]["removed"] == 1 && report["removed"][0]["subject"] == "b", "{report}");
}

#[tokio::test]
async fn a_loosened_level_is_a_warning_with_the_old_verdict() {
    let workspace = committed(&[("a.yaml", &manifest("a", "compatibility: FULL", &avro(GOOD)))]);
    workspace.write("a.yaml", manifest("a", "compatibility: NONE", &avro(BROKEN)));
    workspace.expect(CHECK, 0, "FULL would reject this change: field \"id\" changed from string to long").await;
    workspace.expect(&format!("{CHECK} --fail-on LevelLoosened"), 1, "a.yaml:5:3: error[LevelLoosened]").await;
}

#[tokio::test]
async fn a_subject_config_that_loosens_its_level_is_a_warning() {
    let config = |level| {
        format!(
            "{{apiVersion: schemaregistrar.dev/v1alpha1, kind: SubjectConfig, metadata: {{name: a}}, spec: {{compatibility: {level}}}}}"
        )
    };
    let workspace = committed(&[("a.yaml", &config("BACKWARD"))]);
    workspace.write("a.yaml", config("NONE"));
    workspace.expect(&format!("{CHECK} --fail-on advice"), 1, "").await;
}

#[rstest]
#[case::selected("NumberReused", 1, " error, ")]
#[case::in_a_list("EnumGrew,numberreused", 1, " error, ")]
#[case::another_code("EnumGrew", 0, "warning[NumberReused]")]
#[case::misspelt("NumberChange", 2, "did you mean NumberChanged?")]
#[tokio::test]
async fn fail_on_selects_advice_codes(#[case] value: &str, #[case] code: i32, #[case] part: &str) {
    let text = |name| format!("syntax = \"proto3\"; message A {{ string {name} = 1; }}");
    let it = committed(&[("a.proto", &text("id"))]);
    it.write("a.proto", text("note"));
    it.expect(&format!("{CHECK} --fail-on {value}"), code, part).await;
}

/// A break in `shop/schemas/a.yaml`, whose level is also loosened.
fn broken_in_a_subdirectory() -> Workspace {
    let it = committed(&[("shop/schemas/a.yaml", &manifest("a", "compatibility: FULL", &avro(GOOD)))]);
    it.write("shop/schemas/a.yaml", manifest("a", "compatibility: BACKWARD", &avro(BROKEN)));
    it.write("other/empty", "");
    it
}

#[rstest]
#[case::parent("shop", ".")]
#[case::sibling("other", "../shop/schemas")]
#[tokio::test]
async fn code_hosts_get_paths_from_the_repository_root(#[case] directory: &str, #[case] path: &str) {
    let it = broken_in_a_subdirectory();
    let output = async |format| {
        let mut command = tools::outside_ci(operator::binary());
        command.current_dir(it.0.join(directory)).args(CHECK.split(' ')).args([path, "-o", format]);
        tools::run("schema-registrar", command, "").await.stdout
    };

    let (sarif, github) = (output("sarif").await.parse::<Value>().unwrap(), output("github").await);

    for place in ["results/0/locations/0/physicalLocation/artifactLocation", "artifacts/0/location"] {
        assert_eq!(sarif.pointer(&format!("/runs/0/{place}/uri")).unwrap(), "shop/schemas/a.yaml");
    }
    assert!(github.contains("::error file=shop/schemas/a.yaml,"), "{github}");
}

#[tokio::test]
async fn sarif_rules_have_the_text_that_explain_prints() {
    let it = broken_in_a_subdirectory();
    let sarif: Value = it.pipe(&format!("{CHECK} -o sarif"), "").await.stdout.parse().unwrap();
    let rules = sarif["runs"][0]["tool"]["driver"]["rules"].as_array().unwrap();
    assert_eq!(rules.iter().map(|it| &it["id"]).collect::<Vec<_>>(), ["LevelLoosened", "TYPE_MISMATCH"]);
    for rule in rules {
        let explained = it.expect(&format!("explain {}", rule["id"].as_str().unwrap()), 0, "").await;
        for field in ["shortDescription", "fullDescription", "help"] {
            let text = rule[field]["text"].as_str().unwrap_or_default();
            assert!(!text.is_empty() && text.lines().all(|line| explained.contains(line)), "{field}: {rule}");
        }
    }
}
