//! Warns of a level that is loosened, left behind or unknown.

use crate::api::{Level, LevelEntry};
use crate::codes::Code;
use crate::findings::sentence;
use crate::gate::compare::drafts::has_todays_project;
use crate::gate::compare::engine::Compatibility;
use crate::gate::decide::case::Case;
use crate::gate::decide::diagnostic::Diagnostic;
use crate::gate::decide::resets;
use crate::gate::decide::rule::Rule;
use crate::gate::decide::verdict::Action;
use crate::reconcile::interface::{list_changes, list_loosenings_by_entries};
use crate::registry::Comparison;
use crate::repository::formats::variables;
use crate::repository::past::levels;
use crate::repository::past::revision::PlacedSchema;
use crate::repository::resources::resource::{Resource, TypedResource};

/// What the files show about a SubjectConfig or a registry resource. It explains the denial that may follow.
pub const RULES_FOR_SETTINGS: &[Rule] = &[Rule::Many(loosening_entries), Rule::One(loosened_setting)];

pub const RULES: &[Rule] = &[
    Rule::One(loosened_level),
    Rule::One(retained_level),
    Rule::One(retained_policy),
    Rule::One(unknown_level),
    Rule::One(assumed_level),
    Rule::Many(loosenings_in_registry),
];

/// A Schema's level, with what the former one would have said about its change.
fn loosened_level(case: &Case<'_>) -> Option<Diagnostic> {
    let (placed, past) = case.with_past().filter(|(_, past)| !past.versions().is_empty())?;
    let predecessor = case.predecessor();
    let in_registry = case.loosenings().first().map(|(_, change)| (change.from, change.to));
    let predicted = || levels::loosened_level(placed, predecessor, case.unit.assumptions.level);
    let (old, new) = in_registry.or_else(predicted).or_else(|| looser_than_global(placed, predecessor?))?;

    let review = case.review()?;
    let effect = if review.is_unchanged() {
        // If another resource loosens the level, that resource gets the warning.
        if predecessor.is_some_and(|old| declares_level_alike(old, placed) && looser_than_global(placed, old).is_none())
        {
            return None;
        }
        "the schema itself is unchanged".into()
    } else {
        match review.compatibility_with(past.versions(), Some(old)) {
            Compatibility::Incompatible(first) => sentence!("{old} would reject this change: {}", first.message),
            Compatibility::Compatible => sentence!("this change is also {old} compatible"),
            Compatibility::Unknown => sentence!("this change cannot be checked at {old}"),
        }
    };
    let message = sentence!("the level changes from {old} to {new}; {effect}", effect);
    Some(Diagnostic::warning(Code::LevelLoosened, message, case.at("/spec/compatibility")))
}

/// The registry's level and the project's, if a new registrar.yaml declares both and the second is looser. The base is
/// read with that file too, so it shows no difference.
fn looser_than_global(placed: &PlacedSchema, predecessor: &PlacedSchema) -> Option<(Level, Level)> {
    let project = placed.resource.source.project.as_ref().filter(|_| has_todays_project(predecessor, placed))?;
    let (global, own) = project.global_compatibility.zip(project.compatibility)?;
    (levels::declared_level(placed) == Some(own) && !own.implies(global)).then_some((global, own))
}

/// Whether a Schema keeps its own level, its project's level, and its number of SubjectConfigs.
fn declares_level_alike(old: &PlacedSchema, new: &PlacedSchema) -> bool {
    let level_in_spec = |placed: &PlacedSchema| placed.resource.schema().and_then(|schema| schema.spec.compatibility);
    level_in_spec(old) == level_in_spec(new)
        && old.project_level == new.project_level
        && levels::subject_configs_for(old).len() == levels::subject_configs_for(new).len()
}

/// The loosenings that the registry has shown, unless a Schema's own warning names them.
fn loosenings_in_registry(case: &Case<'_>) -> Vec<Diagnostic> {
    let loosenings = case.loosenings();
    if loosenings.is_empty() || loosened_level(case).is_some() {
        return Vec::new();
    }
    let warning = |message, field| Diagnostic::warning(Code::LevelLoosened, message, case.at(field));
    let global = loosenings.iter().find(|(subject, _)| subject.is_none()).map(|(_, change)| {
        warning(format!("this loosens the global level from {} to {}", change.from, change.to), "/spec/global")
    });
    let of_subjects: Vec<_> =
        loosenings.iter().filter_map(|(subject, change)| Some((subject.clone()?, *change))).collect();
    let (subjects, field) = match case.resource().registry() {
        Some(_) => (list_loosenings_by_entries(&of_subjects), "/spec/levels"),
        None => (list_changes(&of_subjects), "/spec/compatibility"),
    };
    let of_subjects =
        subjects.into_iter().map(|subjects| warning(format!("this loosens the level of {subjects}"), field));
    global.into_iter().chain(of_subjects).collect()
}

/// The level of a SubjectConfig or a registry resource, as far as the files show it.
fn loosened_setting(case: &Case<'_>) -> Option<Diagnostic> {
    let in_base = case.facts.in_base.as_ref().filter(|_| case.loosenings().is_empty())?;
    let (new, field) = declared_level(case.resource())?;
    let assumed = (new == Level::None && case.resource().registry().is_some()).then_some(Level::Backward);
    let old = declared_level(in_base).map(|(level, _)| level).or(assumed).filter(|old| !new.implies(*old))?;
    let message = format!("the level changes from {old} to {new}, so changes that {old} rejects can be registered");
    Some(Diagnostic::warning(Code::LevelLoosened, message, case.at(field)))
}

/// The level that a SubjectConfig or a registry resource sets, and its field.
fn declared_level(resource: &Resource) -> Option<(Level, &'static str)> {
    match &resource.object {
        TypedResource::Config(config) => Some((config.spec.compatibility?, "/spec/compatibility")),
        TypedResource::Registry(registry) => {
            Some((registry.spec.global.as_ref()?.compatibility?, "/spec/global/compatibility"))
        }
        _ => None,
    }
}

/// Each new or edited entry of `spec.levels` with `loosen`. The files do not show the levels that it replaces.
fn loosening_entries(case: &Case<'_>) -> Vec<Diagnostic> {
    let in_base = case.facts.in_base.as_ref().filter(|_| case.loosenings().is_empty()).and_then(|old| old.registry());
    let (Some(new), Some(old)) = (case.resource().registry(), in_base) else { return Vec::new() };
    let mut warnings = Vec::new();
    for (index, declared) in new.spec.levels.iter().enumerate() {
        // The first match wins, so an entry also gains subjects when one that stood before it goes.
        let is_still_before =
            |earlier: &LevelEntry| new.spec.levels[..index].iter().any(|own| own.subjects == earlier.subjects);
        let old_index = old.spec.levels.iter().position(|old| old == declared);
        let is_unchanged = old_index.is_some_and(|old_index| old.spec.levels[..old_index].iter().all(is_still_before));
        if declared.loosen == Some(true) && !is_unchanged {
            let message = format!(
                "subjects that match {:?} get {}, even if their level is stricter; run plan to list them",
                declared.subjects, declared.compatibility
            );
            warnings.push(Diagnostic::warning(Code::LevelLoosened, message, case.at(&format!("/spec/levels/{index}"))));
        }
    }
    warnings
}

fn retained_level(case: &Case<'_>) -> Option<Diagnostic> {
    let level = levels::undeclared_level(case.placed()?, case.predecessor()?, case.unit.assumptions.level)?;
    let message =
        format!("the level {level} is no longer declared, but the registry keeps it; {}", levels::RETAINED_REMEDY);
    (!resets::is_known_from_registry(case)).then(|| Diagnostic::warning(Code::LevelRetained, message, case.at("/spec")))
}

/// A lenient policy stays although it is no longer declared, because of `deletionPolicy: Retain`.
fn retained_policy(case: &Case<'_>) -> Option<Diagnostic> {
    let new = case.placed()?;
    let last_applied = || case.unit.pipeline.as_ref()?.applied?.schemas_of_subject(&new.subject).next();
    let old = case.predecessor().or_else(last_applied)?;
    let is_declared = levels::subject_configs_for(new).iter().any(|config| config.compatibility_policy.is_some());
    let policy = Comparison::of(&levels::subject_settings(new, Some(old))).lenient_policy()?;
    if is_declared || resets::is_known_from_registry(case) {
        return None;
    }
    let message = format!(
        "compatibilityPolicy: {policy} is no longer declared, but the registry keeps it; to end it, declare \
         compatibilityPolicy: STRICT"
    );
    Some(Diagnostic::warning(Code::LevelRetained, message, case.at("/spec")))
}

fn unknown_level(case: &Case<'_>) -> Option<Diagnostic> {
    let (placed, _) = case.with_past().filter(|_| case.own_action() == Action::Update)?;
    let resource = levels::resource_with_unknown_level(placed)?;
    let message = "this level is a variable without a known value, so the default level was used; \
                   give it a value in this repository, and check with --render";
    let mut unfilled = resource.source.unfilled_fields.iter().map(String::as_str);
    let usual = if resource.registry().is_some() { "/spec/global/compatibility" } else { "/spec/compatibility" };
    let field = unfilled.find(|field| variables::is_level(field)).unwrap_or(usual);
    Some(Diagnostic::warning(Code::FileSkipped, message, resource.document.locate_field(field)))
}

/// Explains a rejection at a level that may belong to another cluster.
fn assumed_level(case: &Case<'_>) -> Option<Diagnostic> {
    let (placed, past) = case.with_past().filter(|_| case.assessed.is_incompatible)?;
    let rejects = |level: Level| {
        let result = case.review().map(|review| review.compatibility_with(past.versions(), Some(level)));
        matches!(result, Some(Compatibility::Incompatible(_)))
    };
    let (level, resource) = levels::assumed_levels(placed).into_iter().find(|(level, _)| rejects(*level))?;
    let kind = &resource.kind;
    let message = format!(
        "{level} was assumed, because the files do not show whether this {kind} is deployed with the Schema; if it is not, give that environment a {kind} of its own"
    );
    Some(Diagnostic::warning(Code::LevelAssumed, message, resource.document.locate_field("/spec")))
}
