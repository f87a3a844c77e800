//! Runs the list, git and matrix generators of an ApplicationSet. Any other one gives unknown parameters.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use serde_json::{Value, json};

use super::path_pattern::{Asterisk, MatchedNames, PathPattern};
use super::placeholders::{Parameters, Syntax};
use super::unknown;
use crate::api::PodSelector;
use crate::matching::has_labels;
use crate::repository::deployers::context::{DeployerContext, items};
use crate::repository::formats::document::parse_values_leniently;
use crate::repository::paths;

/// The limit on the Applications of one ApplicationSet.
pub const MAX_APPLICATIONS: usize = 5000;

/// One result of a generator.
#[derive(Clone, Default)]
pub struct Row {
    pub parameters: Parameters,
    /// What the unknown values in a git generator's path have matched.
    pub names: MatchedNames,
    /// The files that the parameters come from.
    pub files: Vec<PathBuf>,
    /// The git revisions that Argo CD reads instead of the working tree.
    pub revisions: Vec<Value>,
}

impl Row {
    fn unknown() -> Row {
        Row { parameters: Parameters { is_open: true, ..Parameters::default() }, ..Row::default() }
    }

    fn of(element: &Value) -> Row {
        let mut row = Row::default();
        row.parameters.add("", element);
        row
    }

    /// In a matrix, the first generator's parameters win.
    fn combined_with(mut self, first: &Row) -> Row {
        self.parameters.values.extend(first.parameters.values.clone());
        self.parameters.is_open |= first.parameters.is_open;
        self.names.extend(first.names.clone());
        self.files.extend_from_slice(&first.files);
        self.revisions.extend_from_slice(&first.revisions);
        self
    }
}

pub struct Generators<'a> {
    pub syntax: Syntax,
    pub context: &'a DeployerContext<'a>,
}

pub fn type_and_options(generator: &Value) -> Option<(&str, &Value)> {
    generator.as_object()?.iter().map(|(key, options)| (key.as_str(), options)).find(|(key, _)| *key != "selector")
}

impl Generators<'_> {
    /// Runs a generator for one row of those before it in a matrix. Stops soon after [`MAX_APPLICATIONS`].
    pub fn rows(&self, generator: &Value, outer: &Row) -> Vec<Row> {
        let Some((kind, options)) = type_and_options(generator) else { return Vec::new() };
        let filled = || outer.parameters.fill(options, self.syntax);
        let own = match kind {
            "list" => list(&filled()),
            "git" => self.git(&filled()),
            "matrix" => self.matrix(options, outer),
            "clusters" => {
                let mut row = Row::unknown();
                row.parameters.add("metadata.labels", &filled()["selector"]["matchLabels"]);
                vec![row]
            }
            _ => vec![Row::unknown()],
        };

        let mut rows = Vec::new();
        for row in own {
            let mut row = row.combined_with(outer);
            row.parameters.add("values", &row.parameters.fill(&options["values"], self.syntax));
            if may_be_selected(&row.parameters, &generator["selector"]) {
                rows.push(row);
            }
        }
        rows
    }

    fn matrix(&self, options: &Value, outer: &Row) -> Vec<Row> {
        items(&options["generators"]).fold(vec![outer.clone()], |rows, generator| {
            rows.iter().flat_map(|row| self.rows(generator, row)).take(MAX_APPLICATIONS + 1).collect()
        })
    }

    fn git(&self, options: &Value) -> Vec<Row> {
        if options["repoURL"].as_str().is_some_and(|url| !self.context.is_this_repository(url)) {
            return vec![Row::unknown()];
        }
        let key = match options["pathParamPrefix"].as_str() {
            None | Some("") => "path".to_owned(),
            Some(prefix) => format!("{prefix}.path"),
        };
        let located = |mut row: Row, directory: &Path, names: &MatchedNames| {
            self.add_path(&mut row.parameters, &key, directory);
            Row { names: names.clone(), revisions: vec![options["revision"].clone()], ..row }
        };

        let mut rows = Vec::new();
        for (directory, names) in self.matches(&options["directories"], Asterisk::OneName, |glob| glob.directories()) {
            rows.push(located(Row::default(), &directory, &names));
        }
        for (file, names) in self.matches(&options["files"], Asterisk::AnyText, |glob| glob.files()) {
            let name = paths::file_name(&file);
            for mut row in rows_in(&self.context.files.text(&file)) {
                row.parameters.add(&key, &json!({"filename": name, "filenameNormalized": normalized(name)}));
                row.files.push(file.clone());
                rows.push(located(row, paths::parent(&file), &names));
            }
        }
        rows
    }

    /// The paths that an entry includes, and none excludes.
    fn matches(
        &self,
        entries: &Value,
        asterisk: Asterisk,
        find: impl Fn(&PathPattern<'_>) -> BTreeMap<PathBuf, MatchedNames>,
    ) -> BTreeMap<PathBuf, MatchedNames> {
        let mut included = BTreeMap::new();
        let mut excluded = BTreeMap::new();
        for entry in items(entries) {
            let top = &self.context.repository.top;
            let mut path = entry["path"].as_str().map(str::to_owned);
            // Argo CD matches directories with Go's path.Match, in which `**` is only `*`.
            while let Some(text) = path.as_mut().filter(|text| asterisk == Asterisk::OneName && text.contains("**")) {
                *text = text.replace("**", "*");
            }
            let glob = path.and_then(|path| self.context.path_in_repository(top, &path));
            let Some(pattern) = glob.and_then(|glob| PathPattern::new(&glob, asterisk, self.context)) else {
                continue;
            };
            if entry["exclude"] == true { &mut excluded } else { &mut included }.extend(find(&pattern));
        }
        // An exclusion with an unknown value applies only to the cluster that has that value.
        included.retain(|path, names| !excluded.get(path).is_some_and(|only| only.is_empty() || only == names));
        included
    }

    fn add_path(&self, parameters: &mut Parameters, key: &str, directory: &Path) {
        let relative = paths::with_slashes(directory.strip_prefix(&self.context.repository.top).unwrap_or(directory));
        let path = if relative.is_empty() { "." } else { &relative };
        let segments: Vec<_> = path.split('/').collect();
        let name = segments.last().copied().unwrap_or_default();
        parameters.add(key, &json!({"basename": name, "basenameNormalized": normalized(name)}));
        if self.syntax == Syntax::Go {
            parameters.add(key, &json!({"path": path, "segments": segments}));
            return;
        }
        parameters.add(key, &path.into());
        for (position, segment) in segments.into_iter().enumerate() {
            parameters.add(&format!("{key}[{position}]"), &segment.into());
        }
    }
}

fn list(options: &Value) -> Vec<Row> {
    let mut rows: Vec<_> = items(&options["elements"]).map(Row::of).collect();
    rows.extend(options["elementsYaml"].as_str().filter(|text| !text.is_empty()).into_iter().flat_map(rows_in));
    rows
}

/// Reads one object, or a list of them.
fn rows_in(text: &str) -> Vec<Row> {
    match parse_values_leniently(text).map(|documents| documents.into_iter().next().unwrap_or_default()) {
        Ok(Value::Array(elements)) => elements.iter().map(Row::of).collect(),
        Ok(element @ (Value::Object(_) | Value::Null)) => vec![Row::of(&element)],
        _ => vec![Row::unknown()],
    }
}

/// Applies a generator's `selector`, which has the form of a label selector. A condition on an unknown value may hold.
fn may_be_selected(parameters: &Parameters, selector: &Value) -> bool {
    let Ok(mut selector) = serde_json::from_value::<PodSelector>(selector.clone()) else { return true };
    let is_known = |key: &str| parameters.values.get(key).map_or(!parameters.is_open, |value| !unknown::is_in(value));
    selector.match_labels.iter_mut().for_each(|labels| labels.retain(|key, _| is_known(key)));
    selector.match_expressions.iter_mut().for_each(|all| all.retain(|expression| is_known(&expression.key)));
    has_labels(&parameters.values, selector.match_labels.as_ref(), selector.match_expressions.as_deref())
}

fn normalized(name: &str) -> String {
    let valid = name.to_lowercase().replace(|letter: char| !letter.is_ascii_alphanumeric() && letter != '.', "-");
    valid.trim_matches(['-', '.']).to_owned()
}
