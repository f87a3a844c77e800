//! docs/reference/operator.md matches the code: fields, reasons, annotations, flags and metrics.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::CommandFactory;
use schema_registrar::api::{PAUSED_ANNOTATION, RECONCILE_ANNOTATION, crds};
use schema_registrar::cli::Arguments;
use schema_registrar::compat::PROFILES;
use schema_registrar::telemetry::{Metrics, RefusedBy, RegistryFigures};
use serde_json::Value;

fn path() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/reference/operator.md")
}

fn page() -> String {
    fs::read_to_string(path()).expect("docs/reference/operator.md is readable")
}

/// The first column, without backticks, of the table whose header starts with `head`. Empty if there is no such table.
fn first_cells(head: &str) -> BTreeSet<String> {
    let page = page() + include_str!("../../docs/reference/reasons.md");
    let table = page.split_once(&format!("| {head} |")).map(|(_, table)| table).unwrap_or_default();
    let rows = table.lines().skip(2).take_while(|line| line.starts_with('|'));
    let cells = rows.map(|row| row.split('|').nth(1).expect("a row has cells").trim().trim_matches('`').to_owned());
    cells.collect()
}

fn set<'a>(words: impl IntoIterator<Item = &'a str>) -> BTreeSet<String> {
    words.into_iter().map(str::to_owned).collect()
}

#[test]
fn the_fields_are_those_of_the_definitions() {
    let mut wanted = page();
    for crd in crds().into_iter().filter(|it| it.spec.scope == "Namespaced") {
        let kind = crd.spec.names.kind.clone();
        let mark = format!("<!-- fields of {kind}: written by UPDATE_README=1 cargo test --test pure -->\n");
        let (head, rest) = wanted.split_once(&mark).unwrap_or_else(|| panic!("no place for the fields of {kind}"));
        let (_, tail) = rest.split_once("\n#").expect("another heading follows");
        let crd = serde_json::to_value(&crd).expect("a definition is JSON");
        let spec = &crd["spec"]["versions"][0]["schema"]["openAPIV3Schema"]["properties"]["spec"];
        let mut table = "\n| field | meaning |\n|---|---|\n".to_owned();
        add_rows(&mut table, "", spec);
        wanted = format!("{head}{mark}{table}\n#{tail}");
    }
    if std::env::var_os("UPDATE_README").is_some() {
        fs::write(path(), &wanted).expect("docs/reference/operator.md is writable");
    }
    let page = page();
    let other = page.lines().zip(wanted.lines()).find(|(found, wanted)| found != wanted);
    assert!(page == wanted, "{other:?}; regenerate the fields: UPDATE_README=1 cargo test --test pure");
}

fn add_rows(table: &mut String, prefix: &str, object: &Value) {
    let required: Vec<&str> = object["required"].as_array().into_iter().flatten().filter_map(Value::as_str).collect();
    for (name, field) in object["properties"].as_object().into_iter().flatten() {
        let required = if required.contains(&name.as_str()) { "Required. " } else { "" };
        let description = field["description"].as_str().expect("every field is described").replace('|', "\\|");
        table.push_str(&format!("| `{prefix}{name}` | {required}{description} |\n"));
        let of_each = if field["items"].is_object() { &field["items"] } else { field };
        // These have the fields of a Schema's metadata and ruleSet.
        if !name.ends_with("Metadata") && !name.ends_with("RuleSet") {
            add_rows(table, &format!("{prefix}{name}."), of_each);
        }
    }
}

#[test]
fn every_reason_is_explained_and_no_other_word() {
    let source = include_str!("../../src/api/reason.rs");
    let words =
        source.lines().filter_map(|line| line.trim().strip_suffix("\",")?.split_once("=> \"")).map(|(_, word)| word);
    assert_eq!(first_cells("reason | meaning | what to do"), set(words));
}

#[test]
fn every_profile_is_named() {
    let page = include_str!("../../docs/guides/compare.md");
    let missing: Vec<_> = PROFILES.iter().filter(|it| !page.contains(&format!("`{}`", it.name))).collect();
    assert!(missing.is_empty(), "{missing:?}");
}

#[test]
fn the_annotations_are_named() {
    let paused = format!("{PAUSED_ANNOTATION}: \"true\"");
    assert_eq!(
        first_cells("annotation |"),
        set([paused.as_str(), RECONCILE_ANNOTATION, "schemaregistrar.dev/accept-identity"])
    );
}

#[test]
fn the_flags_are_those_of_the_command() {
    let command = Arguments::command();
    let run = command.find_subcommand("run").expect("there is a command run");
    let flags: Vec<_> = run.get_arguments().filter(|it| it.get_id() != "help").collect();
    let names: Vec<String> = flags.iter().map(|it| format!("--{}", it.get_long().expect("flags are long"))).collect();
    let named = first_cells("flag of `schema-registrar run` | environment | default");
    assert_eq!(named, set(names.iter().map(String::as_str)));
    let page = page();
    for flag in flags {
        let variable = flag.get_env().expect("flags can be set by the environment").to_string_lossy();
        let unset = if flag.get_action().takes_values() { "unset" } else { "false" };
        let default = flag.get_default_values().first().map_or(unset.into(), |value| value.to_string_lossy());
        let row = format!("| `--{}` | `{variable}` | `{default}`", flag.get_long().unwrap_or_default());
        assert!(page.contains(&row), "docs/reference/operator.md has no row that begins with {row}");
    }
}

#[test]
fn the_metrics_are_those_that_are_served() {
    let metrics = Metrics::default();
    metrics.looked("Schema", Duration::from_millis(1), true);
    metrics.status_written("Schema");
    metrics.rejected("TYPE_MISMATCH");
    metrics.disagreed("shop", "default", RefusedBy::Operator);
    let calls = vec![("GET", "/subjects", "success", 1)];
    let figures = RegistryFigures { namespace: "shop".into(), name: "default".into(), is_up: true, calls };
    metrics.collect_registries(move || vec![figures.clone()]);
    let text = metrics.render().expect("metrics can be written");
    let types = text.lines().filter_map(|line| line.strip_prefix("# TYPE ")?.split_once(' '));
    let names = types.map(|(name, of)| if of == "counter" { format!("{name}_total") } else { name.to_owned() });
    assert_eq!(first_cells("metric | labels |"), names.collect::<BTreeSet<_>>());
}

#[test]
fn the_readme_is_short() {
    let bytes = include_str!("../../README.md").len();
    assert!(bytes <= 9000, "README.md has {bytes} bytes; move details to docs/");
}
