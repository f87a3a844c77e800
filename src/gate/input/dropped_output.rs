//! Warns if a change takes generated manifests out of every overlay and chart.
//!
//! Their folder then looks like an environment of its own, because it has a kustomization. But nothing applies it.

use std::collections::HashSet;

use super::read::CheckInput;
use crate::codes;
use crate::gate::diagnostic::Diagnostic;
use crate::repository::formats::pinpoint::Location;
use crate::repository::past::revision::PlacedSchema;
use crate::repository::paths;
use crate::repository::resources::resource::Role;

pub fn warnings(input: &CheckInput) -> Vec<Diagnostic> {
    let Some(gaps) = &input.gaps else { return Vec::new() };
    let Some(files) = input.units.iter().find(|unit| unit.environment.is_none()) else { return Vec::new() };
    let removed: HashSet<_> = input.removed_schemas.schemas.iter().map(|old| &old.schema.resource.key.name).collect();

    let mut warnings = Vec::new();
    for PlacedSchema { resource, subject, .. } in &files.head.schemas {
        let mut acknowledged = files.head.inventory.project_of(resource).acknowledgements_of(subject);
        if resource.source.role == Role::Included
            && acknowledged.all(|entry| entry.code != codes::NOT_DEPLOYED)
            && removed.contains(&resource.key.name)
            && let Some(manifest) = files.head.generated_file(resource)
            && !gaps.included_manifests.contains(&manifest)
        {
            let message = format!(
                "this change takes this Schema out of its environments, so it will be pruned and get no more versions; \
                 include {} again, or delete {}",
                paths::display(paths::parent(&manifest)),
                resource.document.file_name()
            );
            let location = Location::start_of(&paths::display(&manifest));
            warnings.push(Diagnostic::warning(codes::NOT_DEPLOYED, message, location));
        }
    }
    warnings
}
