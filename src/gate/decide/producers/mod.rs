//! Warns of producers that would not find their schema in the registry.
//!
//! A producer with `auto.register.schemas=false` looks up the text that it was built with. That can fail although the
//! schema is registered, for example if a Protobuf import is under an unexpected subject. Only the Schemas that a
//! change touches get warnings, and each cause is reported once.

mod change;
mod files;
mod remedies;

use std::collections::HashMap;

use self::change::{ReferenceBehind, SchemaChange};
use super::case::Case;
use super::diagnostic::Diagnostic;
use super::verdict::Action;
use super::written;
use crate::api::ImplementationChoice;
use crate::codes::Audience;
use crate::codes::Code;
use crate::codes::Weight;
use crate::compat::diff::listed;
use crate::findings::ProjectEdit;
use crate::findings::Remedy;
use crate::findings::Warning;
use crate::reconcile::interface::LookupProblem;
use crate::repository::past::levels;
use crate::repository::past::revision::PlacedSchema;
use crate::repository::resources::catalog::Snapshot;
use crate::repository::resources::resource::{ResourceId, Role};

pub use self::files::is_referenced;

/// Whether it is a Schema whose producers are considered.
pub fn advises_on(case: &Case<'_>) -> bool {
    case.placed().is_some() && !case.own_action().stops() && case.resource().source.role != Role::Generated
}

/// Files outside a project may be meant for gRPC, or for another tool.
fn is_for_a_registry(case: &Case<'_>) -> bool {
    !case.resource().is_outside_project() || written::observed_obstacles(case).is_some()
}

/// Whether the engine's or the operator's advice with this code says nothing about this Schema's producers.
pub fn is_irrelevant(case: &Case<'_>, code: Code) -> bool {
    let is_untouched = || {
        let (placed, past) = case.with_past().filter(|_| case.own_action() == Action::Unchanged)?;
        Some(SchemaChange::since(past, placed, &placed.snapshot()?)?.is_empty())
    };
    // The plain files of one commit always move together, so a reference's new version needs no confirmation.
    let is_needless = (code == Code::ReferenceBump && case.resource().source.plain.is_some())
        || (code == Code::SharedTypeChanged && !is_for_a_registry(case))
        // This change did not make the registry differ from the files. A level that cannot be set still matters.
        || (code.is_about_a_gap() && code != Code::LevelNotSet && is_untouched() == Some(true));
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
        for problem in &lookups.problems {
            let with_problem = subjects.entry(problem).or_default();
            first_occurrences.extend(with_problem.is_empty().then_some((case, problem)));
            with_problem.push(format!("{:?}", lookups.placed.subject));
        }
    }

    let mut all = HashMap::<_, Vec<_>>::new();
    for (case, problem @ (cause, audience)) in first_occurrences {
        let others = &subjects[problem][1..];
        let also = if others.is_empty() { String::new() } else { format!(" (also for {})", listed(others)) };
        let advice = cause.warning();
        let warning = Diagnostic::warning(advice.code, advice.message() + also, case.at_text());
        let weight = if *audience == Audience::Author { warning.weight } else { Weight::NeverFails };
        all.entry(case.resource().id).or_default().push(Diagnostic { audience: *audience, weight, ..warning });
    }

    let mut predicted = obstacles_by_config(found.iter().map(|(_, lookups)| lookups));
    for case in cases.iter().filter(|case| case.resource().config().is_some() && case.own_action() != Action::Unchanged)
    {
        let obstacles = written::observed_obstacles(case).or_else(|| predicted.remove(&case.resource().id));
        let warning = |obstacle: &LookupProblem| {
            let field = format!("/spec/{}", obstacle.path().unwrap_or_default());
            Diagnostic::from_warning(&obstacle.advice(), case.at(&field))
        };
        all.insert(case.resource().id, obstacles.iter().flatten().map(warning).collect());
    }
    all
}

/// What stands in the way of one Schema's producers.
struct Lookups<'a> {
    placed: &'a PlacedSchema,
    obstacles: Vec<LookupProblem>,
    /// Those that are not acknowledged. Only one for the author can fail a run.
    problems: Vec<(Cause, Audience)>,
}

#[derive(PartialEq, Eq, Hash)]
enum Cause {
    /// It has the edit of registrar.yaml that replaces the operator's remedy, if there is one.
    Obstacle(LookupProblem, Option<ProjectEdit>),
    Reference(ReferenceBehind),
}

impl Cause {
    fn warning(&self) -> Warning {
        match self {
            Cause::Obstacle(obstacle, None) => obstacle.advice(),
            // The rules to paste must stay whole.
            Cause::Obstacle(obstacle, Some(edit)) => {
                Warning { limit: None, ..obstacle.advice() }.with_remedy(Remedy::EditProject(edit.clone()))
            }
            Cause::Reference(reference) => reference.warning(),
        }
    }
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
    let audience = |obstacle: &LookupProblem| match obstacle {
        _ if !obstacle.is_standing() => Audience::Author,
        // The commands that adopt such a text have said it, and `init` prints the settings for a file that has it.
        LookupProblem::JavaStringsRegistered => Audience::Verbose,
        _ if is_unchanged => Audience::Verbose,
        _ => Audience::UntouchedFile,
    };
    let cause = |obstacle: &LookupProblem| Cause::Obstacle(obstacle.clone(), remedies::in_project(obstacle, placed));
    let mut problems: Vec<_> = obstacles.iter().map(|obstacle| (cause(obstacle), audience(obstacle))).collect();
    if let Some(change) = change.filter(|_| is_unchanged && !case.assessed.has_finding(Code::ReferenceBehind)) {
        problems
            .extend(change.references_left_behind().into_iter().map(|one| (Cause::Reference(one), Audience::Author)));
    }
    let acknowledged = &placed.resource.schema()?.spec.acknowledge;
    problems.retain(|(cause, _)| !cause.warning().is_acknowledged_by(acknowledged));
    Some(Lookups { placed, obstacles, problems })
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
