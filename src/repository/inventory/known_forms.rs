//! Finds out whether the subject of an Avro file already references its shared types.

use std::rc::Rc;

use serde_json::Value;

use crate::repository::formats::document;
use crate::repository::formats::plain::PlainFile;
use crate::repository::project::resource_name;
use crate::repository::project::{MAX_GENERATED_FILE_MIB, Project};
use crate::repository::resources::resource::Resource;
use crate::repository::scope::InputScope;
use crate::repository::tree::Tree;

pub struct KnownForms<'a> {
    pub project: &'a Project,
    pub scope: &'a InputScope,
    pub tree: &'a dyn Tree,
    /// The output of `generate` that the input has.
    pub generated: &'a [Rc<Resource>],
}

impl KnownForms<'_> {
    /// Whether a file keeps its references. `inlined` is the text that it would have otherwise.
    pub fn is_referenced(&self, file: &PlainFile, inlined: Option<&str>) -> bool {
        if self.project.avro_types.is_some() {
            return false;
        }
        let subjects: Vec<_> = self.project.placements(file).into_iter().filter_map(|place| place.subject).collect();
        // The manifest comes first, because it is what gets deployed, and `generate` asks no registry.
        let of_manifests = subjects.iter().filter_map(|subject| self.manifest_has_references(subject)).max();
        let in_registry = |subject: &String| self.scope.avro_forms.is_referenced(subject, inlined.unwrap_or_default());
        of_manifests
            .or_else(|| subjects.iter().filter_map(in_registry).max())
            .unwrap_or_else(|| self.scope.avro_forms.assumes_references || self.is_before_the_key())
    }

    /// None without a generated manifest.
    fn manifest_has_references(&self, subject: &str) -> Option<bool> {
        let name = resource_name(subject);
        let Some(output) = &self.project.output else {
            let mut named = self.generated.iter().filter(|resource| resource.key.name == name);
            return named.find_map(|resource| resource.schema()).map(|schema| !schema.spec.references.is_empty());
        };
        let text = self.tree.text(&output.join(format!("{name}.yaml")), MAX_GENERATED_FILE_MIB)?.ok()?;
        if !text.contains("references") {
            return Some(false);
        }
        // A manifest that cannot be read, as in a merge conflict, must not lose its references.
        let has_references = |values: Vec<Value>| values.iter().any(|value| value["spec"]["references"].is_array());
        Some(document::parse_values(&text).ok().is_none_or(has_references))
    }

    /// Whether this is an earlier revision of a project that now has `avroTypes`, and so may have had references.
    fn is_before_the_key(&self) -> bool {
        let mut current = self.scope.working_tree_projects.iter().flat_map(|projects| &projects.active);
        current.any(|project| project.file == self.project.file && project.avro_types.is_some())
    }
}
