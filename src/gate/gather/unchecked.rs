//! Gathers what the input has beside its units.

use std::collections::HashSet;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::sources::Sources;
use super::unit;
use crate::codes::Code;
use crate::gate::facts::unchecked::{FoundBreak, UncheckedInput, UncheckedPart};
use crate::gate::input::read::CheckInput;
use crate::repository::error::CommandError;
use crate::repository::past::revision::PlacedSchema;
use crate::repository::resources::flux;
use crate::repository::resources::resource::{Resource, Role};

pub fn facts<'a>(sources: &Sources<'a>) -> Result<UncheckedInput<'a>, CommandError> {
    let input = sources.input;
    let gaps = || input.gaps.iter();
    let is_unrendered = |kustomization: &&Resource| {
        flux::patches_our_resources(&kustomization.document)
            && !input.applied_deployers.contains(&kustomization.key.name)
    };
    let possible =
        input.possible_units.iter().map(|(possible, file)| Ok((unit::facts(sources, possible)?, file.as_path())));

    // A text that returns to an earlier one is probably registered, so it is not known to be a break.
    let base = input.units.iter().find_map(|unit| unit.base.as_ref());
    let with_history = |part: &UncheckedPart| match (&part.found_break, base) {
        (Some(FoundBreak::Possible(_)), Some(base)) if base.is_reverted(Path::new(&part.location.file)) => {
            UncheckedPart { found_break: Some(FoundBreak::Reverted), ..part.clone() }
        }
        _ => part.clone(),
    };
    Ok(UncheckedInput {
        conditional_parts: input
            .conditional_parts
            .iter()
            .chain(gaps().flat_map(|gaps| &gaps.conditional_parts))
            .collect(),
        unrendered: &input.unchecked_parts,
        unrendered_patches: input.flux_kustomizations.iter().map(Rc::as_ref).filter(is_unrendered).collect(),
        possible_environments: possible.collect::<Result<_, CommandError>>()?,
        unread: gaps().flat_map(|gaps| &gaps.unchecked_parts).map(with_history).collect(),
        dropped_output: dropped_output(input).unwrap_or_default(),
    })
}

/// The plain files whose generated manifests the change takes out of every overlay and chart.
fn dropped_output(input: &CheckInput) -> Option<Vec<(&Resource, PathBuf)>> {
    let included = &input.gaps.as_ref()?.included_manifests;
    let head = &input.units.iter().find(|unit| unit.environment.is_none())?.head;
    let removed: HashSet<_> = input.removed_schemas.schemas.iter().map(|old| &old.schema.resource.key.name).collect();
    let mut dropped = Vec::new();
    for PlacedSchema { resource, subject, .. } in &head.schemas {
        if resource.source.role == Role::Included
            && removed.contains(&resource.key.name)
            && head
                .inventory
                .project_of(resource)
                .acknowledgements_of(subject)
                .all(|entry| entry.code() != Some(Code::NotDeployed))
            && let Some(manifest) = head.generated_file(resource).filter(|manifest| !included.contains(manifest))
        {
            dropped.push((&**resource, manifest));
        }
    }
    Some(dropped)
}
