//! The manual matches the code: reasons, annotations, flags, metrics and example manifests.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use clap::CommandFactory;
use schema_registrar::api::{PAUSED_ANNOTATION, RECONCILE_ANNOTATION};
use schema_registrar::cli::Arguments;
use schema_registrar::compat::PROFILES;
use schema_registrar::registry::{CallCount, Outcome, Route};
use schema_registrar::telemetry::{Metrics, RefusedBy, RegistryFigures};
use test_support::harness::docs::completed;

use super::repository::{ROOT, pages};

const OPERATOR: &str = include_str!("../../../docs/reference/operator.md");

/// The first column, without backticks, of the table whose header starts with `head`. Empty if there is no such table.
fn first_cells(head: &str) -> BTreeSet<String> {
    let page = OPERATOR.to_owned() + include_str!("../../../docs/reference/reasons.md");
    let table = page.split_once(&format!("| {head} |")).map(|(_, table)| table).unwrap_or_default();
    let rows = table.lines().skip(2).take_while(|line| line.starts_with('|'));
    let cells = rows.map(|row| row.split('|').nth(1).expect("a row has cells").trim().trim_matches('`').to_owned());
    cells.collect()
}

fn set<'a>(words: impl IntoIterator<Item = &'a str>) -> BTreeSet<String> {
    words.into_iter().map(str::to_owned).collect()
}

#[test]
fn the_page_of_reasons_lists_exactly_the_reasons_in_the_code() {
    let source = include_str!("../../../src/api/reason.rs");
    let words =
        source.lines().filter_map(|line| line.trim().strip_suffix("\",")?.split_once("=> \"")).map(|(_, word)| word);
    assert_eq!(first_cells("reason | meaning | what to do"), set(words));
}

#[test]
fn every_profile_is_documented() {
    let page = include_str!("../../../docs/reference/compatibility-rules.md");
    let missing: Vec<_> = PROFILES.iter().filter(|it| !page.contains(&format!("`{}`", it.name))).collect();
    assert!(missing.is_empty(), "{missing:?}");
}

#[test]
fn every_annotation_is_documented() {
    let paused = format!("{PAUSED_ANNOTATION}: \"true\"");
    assert_eq!(
        first_cells("annotation | effect"),
        set([
            paused.as_str(),
            RECONCILE_ANNOTATION,
            "schemaregistrar.dev/accept-identity",
            "schemaregistrar.dev/deleted-ids"
        ])
    );
}

#[test]
fn every_operator_flag_is_documented_with_its_variable_and_default() {
    let command = Arguments::command();
    let run = command.find_subcommand("run").expect("there is a command run");
    let flags: Vec<_> = run.get_arguments().filter(|it| it.get_id() != "help").collect();
    let names: Vec<String> = flags.iter().map(|it| format!("--{}", it.get_long().expect("flags are long"))).collect();
    let named = first_cells("flag of `schema-registrar run` | environment | default");
    assert_eq!(named, set(names.iter().map(String::as_str)));
    for flag in flags {
        let variable = flag.get_env().expect("flags can be set by the environment").to_string_lossy();
        let unset = if flag.get_action().takes_values() { "unset" } else { "false" };
        let default = flag.get_default_values().first().map_or(unset.into(), |value| value.to_string_lossy());
        let row = format!("| `--{}` | `{variable}` | `{default}`", flag.get_long().unwrap_or_default());
        assert!(OPERATOR.contains(&row), "docs/reference/operator.md has no row that begins with {row}");
    }
}

#[test]
fn the_documented_metrics_are_the_ones_that_are_served() {
    let metrics = Metrics::default();
    metrics.looked("Schema", Duration::from_millis(1), true);
    metrics.status_written("Schema");
    metrics.rejected("TYPE_MISMATCH");
    metrics.disagreed("shop", "default", RefusedBy::Operator);
    let calls = vec![CallCount { route: Route::SUBJECTS, outcome: Outcome::Success, count: 1 }];
    let figures = RegistryFigures { namespace: "shop".into(), name: "default".into(), is_up: true, calls };
    metrics.collect_registries(move || vec![figures.clone()]);
    let text = metrics.render().expect("metrics can be written");
    let types = text.lines().filter_map(|line| line.strip_prefix("# TYPE ")?.split_once(' '));
    let names = types.map(|(name, of)| if of == "counter" { format!("{name}_total") } else { name.to_owned() });
    assert_eq!(first_cells("metric | labels | meaning"), names.collect::<BTreeSet<_>>());
}

#[test]
fn every_manifest_and_excerpt_in_the_manual_passes_check() {
    let file = Path::new(env!("CARGO_TARGET_TMPDIR")).join("manual-manifest.yaml");
    let mut checked = 0;
    for (path, text) in pages().iter().filter(|(path, _)| path.starts_with("docs")) {
        let blocks = text.split("```yaml\n").skip(1).map(|it| it.split_once("```").expect("a block ends").0);
        // These are applied to real servers instead, with the resources that they refer to.
        let is_applied = |block: &str| path.starts_with("docs/guides") && block.starts_with("apiVersion:");
        let manifests = blocks.filter(|it| !is_applied(it)).filter_map(|block| {
            completed(block).or_else(|| block.contains("apiVersion: schemaregistrar.dev").then(|| block.to_owned()))
        });
        for manifest in manifests {
            fs::write(&file, &manifest).expect("the temporary directory is writable");
            let mut check = Command::new(env!("CARGO_BIN_EXE_schema-registrar"));
            let input = fs::File::open(&file).expect("it was just written");
            let output = check.args(["check", "-"]).stdin(input).output().expect("the program starts");
            let report = String::from_utf8_lossy(&output.stdout) + String::from_utf8_lossy(&output.stderr);
            assert!(output.status.success(), "{}:\n{manifest}\n{report}", path.display());
            checked += 1;
        }
    }
    assert!(checked > 15, "only {checked} manifests were found");
}

/// Flux undoes the edits of kubectl's own field managers. That matters only for an annotation that has to stay.
#[test]
fn only_lasting_annotations_use_the_field_manager_that_flux_keeps() {
    let pages = pages();
    let manual = pages.iter().filter(|(path, _)| path.starts_with("docs") && !path.ends_with("upgrade.md"));
    let lines = manual.flat_map(|(_, text)| text.lines()).map(|line| line.trim_start().trim_start_matches("$ "));
    let mut lasting = 0;
    for command in lines.filter(|line| line.starts_with("kubectl ")) {
        let has_to_stay = ["/paused=", "/deleted-ids=", "/accept-identity="].iter().any(|it| command.contains(it));
        assert_eq!(command.contains("--field-manager=flux-client-side-apply"), has_to_stay, "{command}");
        lasting += usize::from(has_to_stay);
    }
    assert!(lasting >= 3, "only {lasting} such commands were found");
}

#[test]
fn the_readme_is_short() {
    let bytes = include_str!("../../../README.md").len();
    assert!(bytes <= 9000, "README.md has {bytes} bytes; move details to docs/");
}

#[rstest::rstest]
#[case("docs", 60_000)]
#[case("CONTRIBUTING.md", 2_000)]
fn the_manual_is_short(#[case] part: &str, #[case] limit: usize) {
    let pages = pages();
    let texts = pages.iter().filter(|(path, _)| path.starts_with(part)).map(|(_, text)| text);
    let words: usize = texts.map(|text| text.split_whitespace().count()).sum();
    assert!((1..=limit).contains(&words), "{part} has {words} words; delete what a message or another page says");
}

/// A block whose first line is a comment with the path of an example has only lines of that file, in their order.
#[test]
fn excerpts_of_examples_have_their_lines() {
    let mut checked = 0;
    for (page, text) in pages() {
        for block in text.split("```").skip(1).step_by(2) {
            let mut lines = block.lines().skip(1).map(str::trim);
            let Some(path) = lines.next().and_then(|first| first.strip_prefix("# examples/")) else { continue };
            let example = fs::read_to_string(Path::new(ROOT).join("examples").join(path)).expect(path);
            let mut own = example.lines().map(str::trim);
            let unknown = lines.find(|line| !own.any(|own| own == *line));
            assert_eq!(unknown, None, "{} quotes {path}", page.display());
            checked += 1;
        }
    }
    assert!(checked >= 6, "only {checked} excerpts were found");
}
