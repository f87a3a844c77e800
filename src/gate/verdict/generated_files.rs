//! Warns of generated files that are missing or outdated. No IO.
//!
//! The `generate` command turns a project's plain files into manifests. An up-to-date one is `Covered` by its source,
//! and only an outdated one has `Role::Generated`.

use std::collections::{HashMap, HashSet};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::file_outcomes::mark_as_old;
use crate::codes;
use crate::gate::diagnostic::Diagnostic;
use crate::repository::formats::pinpoint::Location;
use crate::repository::inventory::{FileState, Inventory};
use crate::repository::paths;
use crate::repository::project::Project;
use crate::repository::resources::resource::{Resource, Role, Usage};

/// A warning counts as old if `base` has it too, unless its Schema was edited again.
pub fn warnings<'a>(head: &Inventory, base: impl FnOnce() -> Option<&'a Inventory>) -> Vec<Diagnostic> {
    let mut warnings = stale_output(head, |_| true);
    if !warnings.is_empty()
        && let Some(base) = base()
    {
        let edited = edited_names(head, base);
        mark_as_old(&mut warnings, &stale_output(base, |resource| !edited.contains(&resource.key.name)));
    }
    warnings
}

/// Says of each warning about the merged files that `branch` alone lacks that the base has to be merged first.
pub fn ask_for_merge(warnings: &mut [Diagnostic], branch: &Inventory, base_label: &str) {
    let stale_in_branch: HashSet<_> = stale_output(branch, |_| true).into_iter().map(|own| own.location.file).collect();
    for warning in warnings.iter_mut().filter(|warning| !stale_in_branch.contains(&warning.location.file)) {
        warning.message =
            format!("after the merge, {}, once this branch is up to date with {base_label}", warning.message);
    }
}

/// The names of the resources that `base` does not have with the same content in the same file.
fn edited_names<'a>(head: &'a Inventory, base: &Inventory) -> HashSet<&'a String> {
    let before: HashMap<_, _> =
        base.resources.iter().map(|old| ((&old.source.path, &old.kind, &old.key), &old.document.value)).collect();
    let is_edited =
        |new: &&Rc<Resource>| before.get(&(&new.source.path, &new.kind, &new.key)) != Some(&&new.document.value);
    head.resources.iter().filter(is_edited).map(|new| &new.key.name).collect()
}

/// Warns of each file that `generate` would change or add, unless the project commits none of its output.
fn stale_output(head: &Inventory, is_wanted: impl Fn(&Resource) -> bool) -> Vec<Diagnostic> {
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

    let mut warnings = Vec::new();
    for resource in head.resources.iter().filter(|resource| is_wanted(resource)) {
        let Some(project) = &resource.source.project else { continue };
        let mut acknowledged = project.acknowledgements_of(resource.document.text("/spec/subject"));
        if acknowledged.any(|entry| entry.code == codes::STALE_OUTPUT) {
            continue;
        }
        let problem = match resource.source.role {
            Role::Generated => {
                let expected = shadowed.get(&(&*project.file, &resource.key)).copied();
                if expected == Some(&resource.document.value) {
                    continue;
                }
                "this generated file differs from what its sources generate, and it is what gets deployed"
            }
            Role::Included if resource.source.usage != Usage::Part => {
                let Some(output) = &project.output else { continue };
                if has_generated_file(resource, output, head) || !has_any_output(output, head, &generated_files) {
                    continue;
                }
                "no resource has been generated for this file"
            }
            _ => continue,
        };
        let message = format!("{problem}; {}", advice_to_generate(project, &resource.source.path));
        let location = Location::start_of(resource.document.file_name());
        warnings.push(Diagnostic::warning(codes::STALE_OUTPUT, message, location));
    }
    warnings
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

fn advice_to_generate(project: &Project, file: &Path) -> String {
    let mut advice = "run schema-registrar generate".to_owned();
    if project.output.is_none() {
        let output = paths::parent(file);
        let relative = output.strip_prefix(project.directory()).unwrap_or(output);
        advice += &format!(" --dir {}", relative.display());
    }
    if project.directory() != paths::current_directory() {
        advice += &format!(" in {}", paths::display(project.directory()));
    }
    advice
}
