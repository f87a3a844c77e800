//! Expands an ApplicationSet into Applications.

use std::path::PathBuf;

use serde_json::Value;

use super::generators::{Generators, MAX_APPLICATIONS, Row, type_and_options};
use super::path_guesses::{Guesses, guesses, remove_absent_files};
use super::path_pattern::MatchedNames;
use super::placeholders::{Syntax, with_names};
use super::sources::sources_of;
use super::{application, unknown};
use crate::repository::deployers::context::{AppliedFiles, DeployerContext, items};
use crate::repository::deployers::options::{self, is_set, unknown_options};
use crate::repository::formats::document::parse_values_leniently;

pub struct Generated {
    /// Tells it from the set's other Applications, also if its real name is unknown.
    pub name: String,
    pub application: Value,
    /// The files that its parameters come from.
    pub files: Vec<PathBuf>,
    /// The git revisions and chart versions of its generators and its sources.
    pub revisions: Vec<Value>,
    /// The parts of the set that it lacks.
    unapplied: Vec<String>,
}

/// What the Applications of a set apply from this repository.
pub fn applied_by_set(set: &Value, context: &DeployerContext<'_>) -> Vec<AppliedFiles> {
    let mut all = Vec::new();
    let expanded = expand(set, context);
    let mut sources = expanded.iter().flat_map(|generated| sources_of(&generated.application));
    let may_apply_more =
        sources.any(|source| unknown::is_in(&source["path"].to_string()) || source["plugin"].is_object());
    for generated in expanded {
        for mut applied in application(&generated.application, context) {
            applied.may_apply_more = may_apply_more;
            applied.generated_name = Some(generated.name.clone());
            applied.read_files.extend_from_slice(&generated.files);
            applied.unknown_options.extend(unknown_options(set, options::APPLICATION_SET));
            applied.unknown_options.extend(generated.unapplied.clone());
            all.push(applied);
        }
    }
    all
}

/// Empty if there are too many Applications. The set then counts as a tool that `check` does not know.
pub fn expand(set: &Value, context: &DeployerContext<'_>) -> Vec<Generated> {
    let spec = &set["spec"];
    let syntax = if spec["goTemplate"] == true { Syntax::Go } else { Syntax::Plain };
    let generators = Generators { syntax, context };

    let mut all = Vec::new();
    for generator in items(&spec["generators"]) {
        let mut template = spec["template"].clone();
        if let Some((_, options)) = type_and_options(generator) {
            override_with(&mut template, &options["template"]);
        }
        for row in generators.rows(generator, &Row::default()) {
            all.extend(generate(&template, &spec["templatePatch"], &row, &generators));
            if all.len() > MAX_APPLICATIONS {
                return Vec::new();
            }
        }
    }
    all
}

/// One row gives several Applications if its paths have unknown values.
fn generate(template: &Value, patch: &Value, row: &Row, generators: &Generators<'_>) -> Vec<Generated> {
    let mut filled = row.parameters.fill(template, generators.syntax);
    let patch = patch.as_str().unwrap_or_default();
    let filled_patch = row.parameters.fill_text(patch, generators.syntax);
    let mut unapplied = Vec::new();
    if !apply_patch(&mut filled, &filled_patch) && may_change_sources(&filled_patch) {
        unapplied.push("spec.templatePatch".to_owned());
    }
    let filled = with_names(&filled, &row.names);
    let Guesses { all, is_complete } = guesses(&filled, generators.context);
    if !is_complete {
        unapplied.push("most combinations of the unknown names in its paths".to_owned());
    }

    let generated = |mut names: MatchedNames| {
        let mut application = with_names(&filled, &names);
        remove_absent_files(&mut application);
        names.extend(row.names.clone());
        let of_sources = sources_of(&application).iter().map(|source| &source["targetRevision"]);
        Generated {
            name: name_of(&application, &names),
            revisions: of_sources.chain(&row.revisions).cloned().collect(),
            files: row.files.clone(),
            unapplied: unapplied.clone(),
            application,
        }
    };
    all.into_iter().map(generated).collect()
}

/// Whether a patch names a source, or has a computed key where a source could be.
fn may_change_sources(patch: &str) -> bool {
    let mut previous = "spec:";
    for line in patch.lines().map(|line| line.trim_end_matches(unknown::LINE).trim()).filter(|line| !line.is_empty()) {
        let is_computed =
            unknown::is_in(line) && (line.starts_with("spec:") || (previous == "spec:" && line.starts_with('$')));
        if is_computed
            || line.split(|letter: char| !letter.is_alphabetic()).any(|word| matches!(word, "source" | "sources"))
        {
            return true;
        }
        previous = line;
    }
    false
}

/// Returns false if the patch is not fully known.
fn apply_patch(application: &mut Value, patch: &str) -> bool {
    match parse_values_leniently(patch).as_deref() {
        Ok([parsed @ Value::Object(_)]) if !unknown::is_in(patch) => {
            json_patch::merge(application, parsed);
            true
        }
        _ => false,
    }
}

/// A generator's own template replaces the fields that it sets.
fn override_with(template: &mut Value, own: &Value) {
    match (template, own) {
        (Value::Object(fields), Value::Object(own)) => {
            for (key, value) in own.iter().filter(|(_, value)| is_set(value)) {
                override_with(fields.entry(key).or_insert(Value::Null), value);
            }
        }
        (template, own) if is_set(own) => *template = own.clone(),
        _ => {}
    }
}

/// The known part of the Application's name, and the names that its paths have matched.
fn name_of(application: &Value, names: &MatchedNames) -> String {
    let written = application["metadata"]["name"].as_str().unwrap_or_default();
    let mut name = unknown::replace(written, |_| String::new());
    for matched in names.values() {
        if !format!("-{name}-").contains(&format!("-{matched}-")) {
            name = format!("{name}-{matched}");
        }
    }
    let words: Vec<_> = name.split('-').filter(|word| !word.is_empty()).collect();
    if words.is_empty() { "any".to_owned() } else { words.join("-") }
}
