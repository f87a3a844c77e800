//! Finds the generated files that are missing or outdated.
//!
//! The `generate` command turns a project's plain files into manifests. An up-to-date one is `Covered` by its source,
//! and only an outdated one has `Role::Generated`.

use std::collections::{HashMap, HashSet};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use crate::codes::Code;
use crate::repository::inventory::{FileState, Inventory};
use crate::repository::resources::resource::{Resource, Role, Usage};

/// The generated resources that `generate` would change, and the plain ones for which it would add a file. A project
/// that commits none of its output has none.
pub fn stale_resources(head: &Inventory) -> Vec<&Resource> {
    // A plain file that a nested project owns is `Shadowed` in the outer one, which still generates a manifest for it.
    // That manifest is up to date if it equals the shadowed resource.
    let mut shadowed = HashMap::new();
    let mut generated_files = HashSet::new();
    for resource in &head.resources {
        if resource.source.role == Role::Shadowed {
            let (_, project_file) = resource.deployment_group();
            shadowed.insert((project_file, &resource.key), &resource.document.value);
        } else if resource.source.role == Role::Generated {
            generated_files.insert(&resource.source.path);
        }
    }

    let is_stale = |resource: &&Resource| {
        let Some(project) = &resource.source.project else { return false };
        let mut acknowledged = project.acknowledgements_of(resource.document.text("/spec/subject"));
        if acknowledged.any(|entry| entry.code() == Some(Code::StaleOutput)) {
            return false;
        }
        match (resource.source.role, &project.output) {
            (Role::Generated, _) => shadowed.get(&(&*project.file, &resource.key)) != Some(&&resource.document.value),
            (Role::Included, Some(output)) if resource.source.usage != Usage::Part => {
                !has_generated_file(resource, output, head) && has_any_output(output, head, &generated_files)
            }
            _ => false,
        }
    };
    head.resources.iter().map(Rc::as_ref).filter(is_stale).collect()
}

fn has_generated_file(resource: &Resource, output: &Path, head: &Inventory) -> bool {
    resource
        .generated_file_names()
        .any(|name| matches!(head.state_of_file(&output.join(name)), Some(FileState::Used | FileState::Covered(_))))
}

/// Whether the `output` directory has a generated file, whether outdated or not.
fn has_any_output(output: &Path, head: &Inventory, generated_files: &HashSet<&PathBuf>) -> bool {
    // The map is sorted by path, so the files of a directory are adjacent.
    let mut files_below = head.files.range(output.to_owned()..).take_while(|(path, _)| path.starts_with(output));
    files_below.any(|(path, file)| generated_files.contains(path) || matches!(file.state, FileState::Covered(_)))
}
