//! Warns of producers that would not find their schema in the registry.
//!
//! A producer with `auto.register.schemas=false` looks up the text that it was built with. That can fail although the
//! schema is registered, for example if a Protobuf import is under an unexpected subject. Only the Schemas that a
//! change touches get warnings, and each cause is reported once.

mod change;
mod files;
mod remedies;

use std::collections::HashMap;

use self::change::SchemaChange;
use super::case::Case;
use super::diagnostic::Diagnostic;
use super::verdict::Action;
use super::written;
use crate::api::{AdviceStatus, ImplementationChoice};
use crate::codes::{LEVEL_NOT_SET, REFERENCE_BEHIND};
use crate::compat::advice::Code;
use crate::compat::diff::listed;
use crate::reconcile::interface::{LookupProblem, acknowledges, is_about_a_gap};
use crate::repository::past::levels;
use crate::repository::past::revision::PlacedSchema;
use crate::repository::resources::catalog::Snapshot;
use crate::repository::resources::resource::{ResourceId, Role};

pub use self::files::is_referenced;
pub use self::remedies::keeps_references_despite_inlining;

/// Whether it is a Schema whose producers are considered.
pub fn advises_on(case: &Case<'_>) -> bool {
    case.placed().is_some() && !case.own_action().stops() && case.resource().source.role != Role::Generated
}

/// Files outside a project may be meant for gRPC, or for another tool.
fn is_for_a_registry(case: &Case<'_>) -> bool {
    !case.resource().is_outside_project() || written::observed_obstacles(case).is_some()
}

/// Whether the engine's or the operator's advice with this code says nothing about this Schema's producers.
pub fn is_irrelevant(case: &Case<'_>, code: &str) -> bool {
    let is_untouched = || {
        let (placed, past) = case.with_past().filter(|_| case.own_action() == Action::Unchanged)?;
        Some(SchemaChange::since(past, placed, &placed.snapshot()?)?.is_empty())
    };
    // The plain files of one commit always move together, so a reference's new version needs no confirmation.
    let is_needless = (code == Code::ReferenceBump.as_str() && case.resource().source.plain.is_some())
        || (code == Code::SharedTypeChanged.as_str() && !is_for_a_registry(case))
        // This change did not make the registry differ from the files. A level that cannot be set still matters.
        || (is_about_a_gap(code) && code != LEVEL_NOT_SET && is_untouched() == Some(true));
    is_needless && advises_on(case)
}

/// The warnings of the Schemas, and of the SubjectConfigs that cause them.
pub fn warnings(cases: &[Case<'_>]) -> HashMap<ResourceId, Vec<Diagnostic>> {
    // A shared cause is reported on the first Schema that has it, which should be a changed one.
    let mut schemas: Vec<_> = cases.iter().filter(|case| advises_on(case)).collect();
    schemas.sort_by_key(|case| case.own_action() == Action::Unchanged);
    let found: Vec<_> = schemas.into_iter().filter_map(|case| Some((case, lookups_of(case)?))).collect();

    let mut subjects = HashMap::<_, Vec<_>>::new();
    let mut first_occurrences = Vec::new();
    for (case, lookups) in &found {
        for (advice, prominence) in &lookups.advice {
            let with_message = subjects.entry((&advice.message, prominence)).or_default();
            first_occurrences.extend(with_message.is_empty().then_some((case, advice, prominence)));
            with_message.push(format!("{:?}", lookups.placed.subject));
        }
    }
    let mut all = HashMap::<_, Vec<_>>::new();
    for (case, advice, prominence) in first_occurrences {
        let others = &subjects[&(&advice.message, prominence)][1..];
        let also = if others.is_empty() { String::new() } else { format!(" (also for {})", listed(others)) };
        let warning = Diagnostic::warning(&advice.code, advice.message.clone() + &also, case.at_text());
        let is_old = *prominence != Prominence::Printed;
        let is_only_verbose = *prominence == Prominence::OnlyVerbose;
        all.entry(case.resource().id).or_default().push(Diagnostic {
            is_old,
            never_fails: is_old,
            is_only_verbose,
            ..warning
        });
    }

    let mut predicted = obstacles_by_config(found.iter().map(|(_, lookups)| lookups));
    for case in cases.iter().filter(|case| case.resource().config().is_some() && case.own_action() != Action::Unchanged)
    {
        let obstacles = written::observed_obstacles(case).or_else(|| predicted.remove(&case.resource().id));
        let warning = |obstacle: &LookupProblem| {
            let field = format!("/spec/{}", obstacle.path().unwrap_or_default());
            Diagnostic::warning(obstacle.code(), obstacle.advice().message, case.at(&field))
        };
        all.insert(case.resource().id, obstacles.iter().flatten().map(warning).collect());
    }
    all
}

/// What stands in the way of one Schema's producers.
struct Lookups<'a> {
    placed: &'a PlacedSchema,
    obstacles: Vec<LookupProblem>,
    /// The advice that is not acknowledged.
    advice: Vec<(AdviceStatus, Prominence)>,
}

/// How the default output shows a warning. Only a printed one can fail a run.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Prominence {
    Printed,
    Counted,
    OnlyVerbose,
}

/// None if the change does not touch the Schema.
fn lookups_of<'a>(case: &Case<'a>) -> Option<Lookups<'a>> {
    let placed = case.placed()?;
    let snapshot = placed.snapshot()?;
    let change = case.with_past().and_then(|(_, past)| SchemaChange::since(past, placed, &snapshot));
    let is_unchanged = case.own_action() == Action::Unchanged;
    if is_unchanged && change.as_ref().is_some_and(SchemaChange::is_empty) {
        return None;
    }

    let obstacles = obstacles_of(case, placed, &snapshot, change.as_ref());
    let prominence = |obstacle: &LookupProblem| match obstacle {
        _ if !obstacle.is_standing() => Prominence::Printed,
        // The commands that adopt such a text have said it, and `init` prints the settings for a file that has it.
        LookupProblem::JavaStringsRegistered => Prominence::OnlyVerbose,
        _ if is_unchanged => Prominence::OnlyVerbose,
        _ => Prominence::Counted,
    };
    let mut advice: Vec<_> =
        obstacles.iter().map(|obstacle| (remedies::advice(obstacle, placed), prominence(obstacle))).collect();
    if let Some(change) = change.filter(|_| is_unchanged && !case.assessed.has_finding(REFERENCE_BEHIND)) {
        advice.extend(change.references_left_behind().into_iter().map(|advice| (advice, Prominence::Printed)));
    }
    let acknowledged = &placed.resource.schema()?.spec.acknowledge;
    advice.retain(|(advice, _)| !acknowledged.iter().any(|known| acknowledges(known, advice)));
    Some(Lookups { placed, obstacles, advice })
}

/// The obstacles that a registry has shown, or else those that the files predict.
fn obstacles_of(
    case: &Case<'_>,
    placed: &PlacedSchema,
    snapshot: &Snapshot,
    change: Option<&SchemaChange<'_>>,
) -> Vec<LookupProblem> {
    let is_on_confluent =
        match placed.catalog.registry_of(&placed.resource).map(|registry| registry.spec.implementation) {
            None | Some(ImplementationChoice::Auto) => case.unit.assumptions.profile.name.starts_with("confluent"),
            Some(declared) => declared == ImplementationChoice::Confluent,
        };
    let mut obstacles = written::observed_obstacles(case).unwrap_or_else(|| {
        let is_new = case.own_action() == Action::Create;
        let of_files =
            is_for_a_registry(case).then(|| files::predicted_obstacles(placed, snapshot, is_on_confluent, is_new));
        of_files.into_iter().chain(change.filter(|_| is_on_confluent).map(SchemaChange::obstacles)).flatten().collect()
    });
    if is_for_a_registry(case) {
        let is_new_on_confluent = is_on_confluent && case.own_action() != Action::Unchanged;
        files::adjust_for_plain_file(placed, &mut obstacles, is_new_on_confluent);
    }
    if case.own_action() == Action::Create {
        obstacles.extend(files::unnamed_subject(placed));
    }
    obstacles
}

/// Attributes each obstacle that a setting causes to the SubjectConfigs that declare the setting.
fn obstacles_by_config<'a>(all: impl Iterator<Item = &'a Lookups<'a>>) -> HashMap<ResourceId, Vec<LookupProblem>> {
    let mut by_config = HashMap::<_, Vec<_>>::new();
    for Lookups { placed, obstacles, .. } in all {
        for obstacle in obstacles {
            let LookupProblem::HiddenBySetting { setting, .. } = obstacle else { continue };
            for config in
                levels::config_resources(placed).filter(|config| !config.document.value["spec"][setting].is_null())
            {
                by_config.entry(config.id).or_default().push(obstacle.clone());
            }
        }
    }
    by_config
}
