//! Warns of generated files that are missing or outdated.

use std::collections::{BTreeSet, HashMap, HashSet};
use std::path::Path;
use std::rc::Rc;

use crate::codes::Code;
use crate::gate::decide::diagnostic::Diagnostic;
use crate::gate::facts::stale_output::stale_resources;
use crate::gate::facts::unit::Facts;
use crate::repository::formats::pinpoint::Location;
use crate::repository::inventory::Inventory;
use crate::repository::past::revision::Revision;
use crate::repository::paths;
use crate::repository::project::Project;
use crate::repository::resources::resource::{Resource, Role};

/// A warning counts as old if `before` has it too, unless its Schema was edited again.
pub(super) fn warnings(unit: &Facts<'_>, before: Option<&Revision>) -> Vec<Diagnostic> {
    let stale = stale_resources(&unit.head.inventory);
    let mut old = BTreeSet::new();
    for before in before.iter().filter(|_| !stale.is_empty()) {
        let edited = edited_names(&unit.head.inventory, &before.inventory);
        let unedited =
            stale_resources(&before.inventory).into_iter().filter(|resource| !edited.contains(&resource.key.name));
        old.extend(unedited.map(|resource| (resource.source.role, resource.document.file_name())));
    }
    let warning = |resource: &Resource| {
        let (message, file) = (message(resource), resource.document.file_name());
        let is_old = old.contains(&(resource.source.role, file));
        // Two changes may each have current manifests, while their merge does not.
        let message = match unit.surroundings.stale_in_branch.as_ref().zip(unit.base) {
            Some((in_branch, base)) if !in_branch.contains(file) => {
                format!("after the merge, {message}, once this branch is up to date with {}", base.label)
            }
            _ => message,
        };
        Diagnostic::warning(Code::StaleOutput, message, Location::start_of(file)).old_if(is_old)
    };
    stale.into_iter().map(warning).collect()
}

fn message(resource: &Resource) -> String {
    let problem = match resource.source.role {
        Role::Generated => "this generated file differs from what its sources generate, and it is what gets deployed",
        _ => "no resource has been generated for this file",
    };
    let advice = resource.source.project.as_ref().map(|project| advice_to_generate(project, &resource.source.path));
    format!("{problem}; {}", advice.unwrap_or_default())
}

/// The names of the resources that `base` does not have with the same content in the same file.
fn edited_names<'a>(head: &'a Inventory, base: &Inventory) -> HashSet<&'a String> {
    let before: HashMap<_, _> =
        base.resources.iter().map(|old| ((&old.source.path, &old.kind, &old.key), &old.document.value)).collect();
    let is_edited =
        |new: &&Rc<Resource>| before.get(&(&new.source.path, &new.kind, &new.key)) != Some(&&new.document.value);
    head.resources.iter().filter(is_edited).map(|new| &new.key.name).collect()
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
