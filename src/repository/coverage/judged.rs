//! The texts of the changed files that got a verdict.

use std::collections::{HashMap, HashSet};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use serde_json::Value;

use crate::repository::formats::outline::without_whitespace;
use crate::repository::resources::resource::Resource;
use crate::repository::tree::changes::Changes;

#[derive(Default)]
pub struct JudgedTexts {
    /// By changed file, once for each resource that has the text.
    texts: HashMap<PathBuf, Vec<Rc<str>>>,
    /// The most resources that one unit has from a file.
    resource_counts: HashMap<PathBuf, usize>,
    /// The changed file that each path leads to.
    changed_files: HashMap<PathBuf, Option<PathBuf>>,
}

impl JudgedTexts {
    /// Adds the resources of one environment, or those outside all of them.
    pub fn add_unit(&mut self, resources: &[Rc<Resource>], changes: &Changes) {
        let config_maps = resources.iter().filter(|resource| resource.kind == "ConfigMap");
        let config_maps: HashMap<_, _> = config_maps.map(|config_map| (&config_map.key, config_map)).collect();
        let mut counts: HashMap<&Path, usize> = HashMap::new();
        for resource in resources.iter().filter(|resource| resource.is_reported()) {
            *counts.entry(&resource.source.path).or_default() += 1;
            let spec = &resource.document.value["spec"];
            let imports = spec["imports"].as_array().into_iter().flatten().map(|import| &import["schema"]);
            imports.chain([&spec["schema"]]).for_each(|text| self.add_text(resource, text, changes));
            let reference = &spec["schemaFrom"]["configMapKeyRef"];
            let holder = reference["name"].as_str().and_then(|name| config_maps.get(&resource.key.sibling(name)));
            if let Some((holder, key)) = holder.zip(reference["key"].as_str()) {
                self.add_text(holder, &holder.document.value["data"][key], changes);
            }
        }
        for (file, count) in counts {
            let most = self.resource_counts.entry(file.to_owned()).or_default();
            *most = count.max(*most);
        }
    }

    fn add_text(&mut self, holder: &Resource, text: &Value, changes: &Changes) {
        let Some(text) = text.as_str().map(Rc::<str>::from) else { return };
        let paths: HashSet<_> = holder.source.inputs.iter().chain([&holder.source.path]).collect();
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

    /// The number of resources that got this text from a file.
    pub fn count(&self, file: &Path, written: &str) -> usize {
        let wanted = comparable_form(written);
        let pieces = literal_pieces(&without_whitespace(written));
        let is_same = |judged: &&Rc<str>| match &pieces[..] {
            [_] => comparable_form(judged) == wanted,
            _ => has_pieces_in_order(&without_whitespace(judged), &pieces),
        };
        self.texts.get(file).into_iter().flatten().filter(is_same).count()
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
    while let Some((start, end)) =
        [("{{", "}}"), ("${", "}")].into_iter().filter_map(|(start, end)| Some((rest.find(start)?, end))).min()
    {
        pieces.push(rest[..start].to_owned());
        rest = rest[start..].split_once(end).map_or("", |(_, after)| after);
    }
    pieces.push(rest.to_owned());
    pieces
}

fn has_pieces_in_order(text: &str, pieces: &[String]) -> bool {
    pieces.iter().try_fold(text, |rest, piece| Some(rest.split_once(piece.as_str())?.1)).is_some()
}
