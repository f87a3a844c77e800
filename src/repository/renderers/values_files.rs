//! Finds the files that may be a chart's values for some environment.

use std::collections::HashSet;
use std::path::{Path, PathBuf};

use super::cached_tree::CachedTree;
use super::chart;
use super::definition::Environment;
use super::inputs::RenderInputs;
use crate::repository::formats::file_names::is_yaml;
use crate::repository::paths;

/// The folders of a chart that hold no values.
const OTHER_FOLDERS: [&str; 3] = ["templates", "charts", "crds"];

/// An environment for each file in a chart whose path has the word "values", such as production-values.yaml.
pub fn named_variants(environment: &Environment, files: &CachedTree<'_>) -> Vec<Environment> {
    let Some(chart) = &environment.chart else { return Vec::new() };
    // Chart-testing keeps its values in `ci`.
    let is_named = |file: &Path| {
        relative_stem(file, chart).contains("values")
            && !["ci", "tests"].iter().any(|name| file.starts_with(chart.join(name)))
    };
    let all = files.files_below(chart).into_iter().filter(|file| may_be_values(file, chart) && is_named(file));
    all.map(|file| variant(environment, file)).collect()
}

/// An environment for each other file that sets a value which the templates of our resources use. `listing` has the
/// YAML files of the repository.
pub fn variants_by_content(
    environment: &Environment,
    inputs: &RenderInputs,
    files: &CachedTree<'_>,
    listing: &[PathBuf],
) -> Vec<Environment> {
    let Some(chart) = &environment.chart else { return Vec::new() };
    let used = keys_in_templates(inputs.with_our_resources.iter(), files);
    let mut known = keys_in_templates(inputs.files.iter(), files);
    known.extend(top_level_keys(&files.text(&chart.join("values.yaml"))).map(str::to_owned));
    let named: HashSet<_> = named_variants(environment, files).into_iter().flat_map(|named| named.values).collect();
    let is_values = |file: &&PathBuf| {
        let text = files.text(file);
        let keys: Vec<_> = top_level_keys(&text).collect();
        let known_keys = keys.iter().filter(|key| known.contains(**key)).count();
        let is_in_another_chart =
            || file.ancestors().skip(1).any(|folder| files.has_file(&folder.join(chart::FILE_NAME)));
        let fits = match file.starts_with(chart) {
            true => known_keys > 0,
            false => {
                keys.iter().any(|key| used.contains(*key)) && 2 * known_keys > keys.len() && !is_in_another_chart()
            }
        };
        fits && !keys.contains(&"apiVersion")
    };
    let candidates = listing.iter().filter(|file| may_be_values(file, chart) && !named.contains(*file));
    candidates.filter(is_values).map(|file| variant(environment, file.clone())).collect()
}

/// What a values file is for: the words of its path other than "values", such as `production`.
pub fn stage_of(file: &Path, chart: &Path) -> String {
    let stem = relative_stem(file, chart);
    let words = stem.split(['-', '.', '_', '/']).filter(|word| !matches!(*word, "" | "values"));
    words.collect::<Vec<_>>().join("-")
}

fn variant(environment: &Environment, file: PathBuf) -> Environment {
    let name = format!("{}-{}", environment.name, stage_of(&file, environment.root()));
    Environment { name, values: vec![file], ..environment.clone() }
}

fn relative_stem(file: &Path, chart: &Path) -> String {
    let rest: PathBuf = file.components().skip(paths::common_prefix_length(file, chart)).collect();
    rest.with_extension("").display().to_string()
}

fn may_be_values(file: &Path, chart: &Path) -> bool {
    is_yaml(file)
        && !matches!(paths::file_name(file), chart::FILE_NAME | "registrar.yaml")
        && file != chart.join("values.yaml")
        && !paths::file_name(file).contains("secret")
        && !OTHER_FOLDERS.iter().any(|folder| file.starts_with(chart.join(folder)))
}

fn top_level_keys(text: &str) -> impl Iterator<Item = &str> {
    let lines = text.lines().filter(|line| line.starts_with(char::is_alphabetic));
    lines.filter_map(|line| Some(line.split_once(':')?.0))
}

/// The words that follow `.Values.`.
pub fn keys_in_templates<'a>(templates: impl Iterator<Item = &'a PathBuf>, files: &CachedTree<'_>) -> HashSet<String> {
    let key = |rest: &str| rest.chars().take_while(|letter| letter.is_alphanumeric() || *letter == '_').collect();
    templates.flat_map(|file| files.text(file).split(".Values.").skip(1).map(key).collect::<Vec<String>>()).collect()
}
