//! Finds the levels that the patches of a kustomize overlay set, without rendering it.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use regex::Regex;
use serde_json::{Value, json};

use crate::api::Level;
use crate::repository::formats::document::{parse_values, split_documents};
use crate::repository::formats::level_words::find_levels;
use crate::repository::formats::pinpoint::Location;
use crate::repository::formats::position::LineIndex;
use crate::repository::renderers::cached_tree::CachedTree;
use crate::repository::renderers::inputs::RenderInputs;

pub struct OverlayLevel {
    pub level: Level,
    pub location: Location,
    /// The objects that get it, in the form of a patch's `target`.
    target: Value,
    /// The files that the overlay reads.
    inputs: Rc<BTreeSet<PathBuf>>,
}

impl OverlayLevel {
    pub fn all_of(inputs: RenderInputs, files: &CachedTree<'_>) -> Vec<OverlayLevel> {
        let read = Rc::new(inputs.files);
        let patches = inputs.kustomizations.iter().flat_map(|read| read.kustomization.patches());
        let mut found = Vec::new();
        for patch in patches.filter(|patch| inputs.transforming.contains(&patch.file)) {
            let text = files.text(&patch.file);
            for document in split_documents(patch.inline.unwrap_or(&text)) {
                for (level, _) in find_levels(document) {
                    let offset = find_levels(&text).find(|(other, _)| *other == level).map_or(0, |(_, offset)| offset);
                    let position = LineIndex::of(&text).position_of(offset);
                    let location = Location { file: files.tree.name(&patch.file), position };
                    let target =
                        if patch.target.is_object() { patch.target.clone() } else { object_named_in(document) };
                    found.push(OverlayLevel { level, location, target, inputs: read.clone() });
                }
            }
        }
        found
    }

    pub fn reads(&self, manifest: &Path) -> bool {
        self.inputs.contains(manifest)
    }

    /// Whether the patch certainly applies to this object. What a selector or a namespace matches needs a rendering.
    pub fn targets(&self, kind: &str, name: &str) -> bool {
        let Some(target) = self.target.as_object() else { return false };
        let matches = |pattern: &Value, text| {
            pattern
                .as_str()
                .and_then(|pattern| Regex::new(&format!("^(?:{pattern})$")).ok())
                .is_some_and(|pattern| pattern.is_match(text))
        };
        target.iter().all(|(key, pattern)| match key.as_str() {
            "kind" => matches(pattern, kind),
            "name" => matches(pattern, name),
            key => matches!(key, "group" | "version"),
        })
    }
}

/// The target of a strategic merge patch.
fn object_named_in(patch: &str) -> Value {
    let object = parse_values(patch).ok().and_then(|mut values| values.pop()).unwrap_or_default();
    json!({"kind": object["kind"], "name": object["metadata"]["name"].as_str().map(regex::escape)})
}
