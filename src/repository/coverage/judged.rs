//! Records which schema texts of the changed files got a verdict, so that the others can be reported.

use std::collections::{HashMap, HashSet};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use serde_json::Value;

use crate::repository::formats::outline::without_whitespace;
use crate::repository::resources::kind::Kind;
use crate::repository::resources::resource::Resource;
use crate::repository::tree::changes::Changes;

#[derive(Default)]
pub struct JudgedTexts {
    /// The checked texts of each changed file. A text appears once for each resource that has it.
    texts: HashMap<PathBuf, Vec<Rc<str>>>,
    /// The most resources that any one environment, or the files outside all of them, took from a file.
    resource_counts: HashMap<PathBuf, usize>,
    /// Caches the changed file that each path leads to, possibly through a link. None if it is unchanged.
    changed_files: HashMap<PathBuf, Option<PathBuf>>,
}

impl JudgedTexts {
    /// Adds the resources of one environment (a rendered kustomization, chart or directory), or those outside all of
    /// them.
    pub fn add_unit(&mut self, resources: &[Rc<Resource>], changes: &Changes) {
        let config_maps = resources.iter().filter(|resource| resource.kind == Kind::ConfigMap);
        let config_maps: HashMap<_, _> = config_maps.map(|config_map| (&config_map.key, config_map)).collect();
        let mut counts: HashMap<&Path, usize> = HashMap::new();
        // Resources that were only loaded as context for others got no verdict.
        for resource in resources.iter().filter(|resource| resource.is_reported()) {
            *counts.entry(&resource.source.path).or_default() += 1;

            let spec = &resource.document.value["spec"];
            for import in spec["imports"].as_array().into_iter().flatten() {
                self.add_text(resource, &import["schema"], changes);
            }
            self.add_text(resource, &spec["schema"], changes);

            let reference = &spec["schemaFrom"]["configMapKeyRef"];
            if let Some(name) = reference["name"].as_str()
                && let Some(key) = reference["key"].as_str()
                && let Some(config_map) = config_maps.get(&resource.key.sibling(name))
            {
                self.add_text(config_map, &config_map.document.value["data"][key], changes);
            }
        }

        for (file, count) in counts {
            let most = self.resource_counts.entry(file.to_owned()).or_default();
            *most = count.max(*most);
        }
    }

    /// Records a text under each changed file that its resource is read from.
    fn add_text(&mut self, resource: &Resource, text: &Value, changes: &Changes) {
        let Some(text) = text.as_str().map(Rc::<str>::from) else { return };
        let paths: HashSet<_> = resource.source.inputs.iter().chain([&resource.source.path]).collect();
        for path in paths {
            if !self.changed_files.contains_key(path) {
                self.changed_files.insert(path.clone(), changes.changed_file_at(path));
            }
            if let Some(file) = &self.changed_files[path] {
                self.texts.entry(file.clone()).or_default().push(text.clone());
            }
        }
    }

    /// The number of resources that were read from a file.
    pub fn resources_from(&self, file: &Path) -> usize {
        self.resource_counts.get(file).copied().unwrap_or_default()
    }

    pub fn has_text_from(&self, file: &Path) -> bool {
        self.texts.contains_key(file)
    }

    /// Counts the resources that got this text from a file. A template action or variable in it matches anything.
    pub fn count(&self, file: &Path, written: &str) -> usize {
        let Some(judged) = self.texts.get(file) else { return 0 };
        let pieces = literal_pieces(&without_whitespace(written));
        let is_template = pieces.len() > 1;
        if is_template {
            return judged.iter().filter(|text| has_pieces_in_order(&without_whitespace(text), &pieces)).count();
        }
        let wanted = comparable_form(written);
        judged.iter().filter(|text| comparable_form(text) == wanted).count()
    }
}

/// A text without its layout, and without the order of its JSON keys.
pub fn comparable_form(text: &str) -> String {
    let Ok(mut json) = serde_json::from_str::<Value>(text) else { return without_whitespace(text) };
    json.sort_all_objects();
    json.to_string()
}

/// The parts of a text between its template actions and variables.
fn literal_pieces(text: &str) -> Vec<String> {
    let mut pieces = Vec::new();
    let mut rest = text;
    while let Some((offset, closing)) = first_placeholder(rest) {
        pieces.push(rest[..offset].to_owned());
        rest = rest[offset..].split_once(closing).map_or("", |(_, after)| after);
    }
    pieces.push(rest.to_owned());
    pieces
}

/// Finds the first `{{ action }}` or `${variable}`. Returns its offset and its closing delimiter.
fn first_placeholder(text: &str) -> Option<(usize, &'static str)> {
    let action = text.find("{{").map(|offset| (offset, "}}"));
    let variable = text.find("${").map(|offset| (offset, "}"));
    action.into_iter().chain(variable).min()
}

fn has_pieces_in_order(text: &str, pieces: &[String]) -> bool {
    let mut rest = text;
    for piece in pieces {
        let Some((_, after)) = rest.split_once(piece.as_str()) else { return false };
        rest = after;
    }
    true
}
