//! Warns of changes that break nothing by themselves, but that a reviewer has to see: a looser level, a new subject for
//! an existing file, or a deletion. No IO.

use std::collections::HashSet;
use std::rc::Rc;

use super::change::{Action, Change};
use super::deployment;
use super::offline::{Assumptions, Compatibility, SchemaReview};
use super::preflight::{self, CheckedResources};
use super::producers::is_referenced;
use crate::api::{DeletionPolicy, Level, LevelEntry};
use crate::codes;
use crate::gate::compare::drafts::has_todays_project;
use crate::gate::compare::locations::location_in_text;
use crate::gate::diagnostic::Diagnostic;
use crate::reconcile::bindings::entries::MatchedEntry;
use crate::reconcile::common::force::ForceMark;
use crate::reconcile::producer::running_builds::is_import_path;
use crate::reconcile::settings::level::{list_changes, list_loosenings_by_entries};
use crate::registry::Comparison;
use crate::repository::formats::variables;
use crate::repository::inventory::FileState;
use crate::repository::past::levels;
use crate::repository::past::matcher::ResourceMatcher;
use crate::repository::past::revision::{PlacedSchema, Revision};
use crate::repository::past::schema_past::SchemaPast;
use crate::repository::resources::flux;
use crate::repository::resources::resource::{Resource, ResourceId, Role, TypedResource, Usage};

/// Adds the warnings about a Schema's level and subject.
pub fn add_schema_warnings(placed: &PlacedSchema, past: &SchemaPast, assumptions: Assumptions, entry: &mut Change) {
    warn_of_loosened_level(placed, past, assumptions, entry);
    warn_of_retained_level(placed, past, assumptions, entry);
    if let Some(old) = past.predecessors.first() {
        warn_of_retained_policy(old, placed, entry);
    }
    warn_of_unknown_level(placed, entry);
    deployment::warn_of_assumed_level(placed, past, assumptions, entry);
    deployment::warn_of_substituted_text(&placed.resource, entry);
    warn_of_changed_subject(placed, past, entry);
    explain_break_after_move(placed, past, entry);
    deployment::warn_of_edited_rename(placed, past, entry);
    deployment::warn_of_large_manifest(placed, entry);
    warn_of_unused_part(placed, past, entry);
    warn_of_shared_subject(placed, past, assumptions, entry);
}

fn warn_of_loosened_level(placed: &PlacedSchema, past: &SchemaPast, assumptions: Assumptions, entry: &mut Change) {
    if past.versions().is_empty() {
        return;
    }
    let predecessor = past.predecessors.first();
    let in_registry = entry.loosenings.first().map(|(_, change)| (change.from, change.to));
    let predicted = || levels::loosened_level(placed, predecessor, assumptions.level);
    let Some((old, new)) = in_registry.or_else(predicted).or_else(|| looser_than_global(placed, predecessor?)) else {
        return;
    };
    let Some(review) = SchemaReview::new(placed, past, assumptions) else { return };

    let verdict = if review.is_unchanged() {
        // If another resource loosens the level, that resource gets the warning.
        if predecessor.is_some_and(|old| declares_level_alike(old, placed) && looser_than_global(placed, old).is_none())
        {
            return;
        }
        "the schema itself is unchanged".to_owned()
    } else {
        match review.compatibility_with(past.versions(), Some(old)) {
            Compatibility::Incompatible { first_violation } => {
                format!("{old} would reject this change: {first_violation}")
            }
            Compatibility::Compatible => format!("this change is also {old} compatible"),
            Compatibility::Unknown => format!("this change cannot be checked at {old}"),
        }
    };
    let message = format!("the level changes from {old} to {new}; {verdict}");
    entry.warn(codes::LEVEL_LOOSENED, message, placed.resource.document.locate_field("/spec/compatibility"));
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

/// Warns of the loosenings that the registry has shown. That replaces a warning that was based on the files alone.
pub fn warn_of_loosenings(resource: &Resource, entry: &mut Change) {
    let has_warning = entry.findings.iter().any(|finding| finding.code == codes::LEVEL_LOOSENED);
    if entry.loosenings.is_empty() || (has_warning && resource.schema().is_some()) {
        return;
    }
    entry.findings.retain(|finding| finding.code != codes::LEVEL_LOOSENED);
    let loosenings = entry.loosenings.clone();
    let mut warn = |message, field| entry.warn(codes::LEVEL_LOOSENED, message, resource.document.locate_field(field));
    if let Some((_, change)) = loosenings.iter().find(|(subject, _)| subject.is_none()) {
        warn(format!("this loosens the global level from {} to {}", change.from, change.to), "/spec/global");
    }
    let of_subjects: Vec<_> = loosenings.into_iter().filter_map(|(subject, change)| Some((subject?, change))).collect();
    let (subjects, field) = match resource.registry() {
        Some(_) => (list_loosenings_by_entries(&of_subjects), "/spec/levels"),
        None => (list_changes(&of_subjects), "/spec/compatibility"),
    };
    subjects.into_iter().for_each(|subjects| warn(format!("this loosens the level of {subjects}"), field));
}

fn warn_of_retained_level(placed: &PlacedSchema, past: &SchemaPast, assumptions: Assumptions, entry: &mut Change) {
    let Some(old) = past.predecessors.first() else { return };
    let Some(level) = levels::undeclared_level(placed, old, assumptions.level) else { return };
    let message =
        format!("the level {level} is no longer declared, but the registry keeps it; {}", levels::RETAINED_REMEDY);
    entry.warn(codes::LEVEL_RETAINED, message, placed.resource.document.locate_field("/spec"));
}

/// Warns if LENIENT stays although it is no longer declared, because of `deletionPolicy: Retain`.
pub fn warn_of_retained_policy(old: &PlacedSchema, new: &PlacedSchema, entry: &mut Change) {
    let is_declared = levels::subject_configs_for(new).iter().any(|config| config.compatibility_policy.is_some());
    if !is_declared && Comparison::of(&levels::subject_settings(new, Some(old))).is_lenient {
        let message = "compatibilityPolicy: LENIENT is no longer declared, but the registry keeps it; to end it, declare \
                       compatibilityPolicy: STRICT";
        entry.warn(codes::LEVEL_RETAINED, message.to_owned(), new.resource.document.locate_field("/spec"));
    }
}

fn warn_of_unknown_level(placed: &PlacedSchema, entry: &mut Change) {
    if entry.action != Action::Update {
        return;
    }
    let Some(resource) = levels::resource_with_unknown_level(placed) else { return };
    let message = "this level is a variable without a known value, so the default level was used; \
                   give it a value in this repository, and check with --render";
    let mut unfilled = resource.source.unfilled_fields.iter().map(String::as_str);
    let usual = if resource.registry().is_some() { "/spec/global/compatibility" } else { "/spec/compatibility" };
    let field = unfilled.find(|field| variables::is_level(field)).unwrap_or(usual);
    entry.warn(codes::FILE_SKIPPED, message.to_owned(), resource.document.locate_field(field));
}

fn warn_of_changed_subject(placed: &PlacedSchema, past: &SchemaPast, entry: &mut Change) {
    let Some(old) = past.predecessors.first() else { return };
    if keeps_subject(placed, past) || old.resource.source.usage == Usage::Part {
        return;
    }
    let from = &old.subject;
    let to = &placed.subject;
    // Serializers look up a Protobuf import by its path, so moving that file has to change its subject.
    if is_import_path(to) && is_import_path(from) && is_referenced(placed) {
        return;
    }

    // The base had moved the file away from its rule, and this change repairs that.
    let had_rule =
        |subject| old.resource.source.project.as_ref().is_some_and(|project| project.has_rule_for_subject(subject));
    if had_rule(to) && !had_rule(from) {
        return;
    }
    // Nobody can keep a subject that the access rules deny.
    if preflight::is_subject_denied(&placed.catalog, &placed.resource, from) {
        return;
    }

    let file = old.resource.document.file_name();
    let state = if past.has_returned { "it had before" } else { "starts without versions" };
    let message = format!(
        "the subject of this file changes from {from:?} (in {file}) to {to:?}, which {state}; to keep the old one, set it in a rule in registrar.yaml"
    );
    let location = location_in_text(&placed.catalog, &placed.resource, None);
    // A return is usually the revert of a mistake, which must pass.
    entry.findings.push(Diagnostic {
        is_tentative: past.has_returned,
        ..Diagnostic::warning(codes::SUBJECT_CHANGED, message, location)
    });
}

/// A moved file is compared with its old text, although the registry would accept anything for its new subject.
fn explain_break_after_move(placed: &PlacedSchema, past: &SchemaPast, entry: &mut Change) {
    let Some(old) = past.predecessors.first() else { return };
    if entry.is_incompatible && !keeps_subject(placed, past) && !past.has_returned && old.path() != placed.path() {
        entry.summary += &format!(
            " with {}; if it is for a new topic, keep that file in this change, and delete it in the next",
            old.resource.document.file_name()
        );
    }
}

/// Warns of a type that was only inlined and has lost its last user, so that it gains a subject which is only its path.
fn warn_of_unused_part(placed: &PlacedSchema, past: &SchemaPast, entry: &mut Change) {
    let source = &placed.resource.source;
    let was_part = past.predecessors.first().is_some_and(|old| old.resource.source.usage == Usage::Part);
    if !was_part || source.usage != Usage::Subject || !source.has_default_subject || source.role == Role::Incidental {
        return;
    }
    // An IDL file has further records.
    let removal = match source.plain.as_ref().and_then(|plain| plain.part.as_ref()) {
        Some(record) => format!("delete the record {record:?}"),
        None => "delete this file, or list it under exclude in registrar.yaml".to_owned(),
    };
    let message = format!(
        "no other schema uses this type any more, so it would get the subject {:?} of its own; {removal}; if producers \
         write it, give it a subject in a rule",
        placed.subject
    );
    entry.warn(codes::SUBJECT_CHANGED, message, location_in_text(&placed.catalog, &placed.resource, None));
}

fn keeps_subject(placed: &PlacedSchema, past: &SchemaPast) -> bool {
    !past.has_returned && past.versions().last().is_none_or(|latest| placed.has_subject_of(&latest.snapshot))
}

/// Warns if a new Schema is incompatible with another file that declares the same subject.
fn warn_of_shared_subject(placed: &PlacedSchema, past: &SchemaPast, assumptions: Assumptions, entry: &mut Change) {
    if !past.versions().is_empty() || past.others.is_empty() {
        return;
    }
    let Some(review) = SchemaReview::new(placed, past, assumptions) else { return };
    for other in &past.others {
        let compatibility = review.compatibility_with(std::slice::from_ref(other), None);
        if let Compatibility::Incompatible { first_violation } = compatibility {
            let message = format!(
                "another file declares subject {:?} too, and one registry would not accept both: {first_violation}",
                placed.subject
            );
            let location = location_in_text(&placed.catalog, &placed.resource, None);
            entry.warn(codes::SUBJECT_SHARED, message, location);
            return;
        }
    }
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

/// Warns of each new or edited entry of `spec.levels` with `loosen`. The files do not show the levels that it replaces.
fn warn_of_loosening_entries(resource: &Resource, in_base: &Resource, entry: &mut Change) {
    let (Some(new), Some(old)) = (resource.registry(), in_base.registry()) else { return };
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
            entry.warn(
                codes::LEVEL_LOOSENED,
                message,
                resource.document.locate_field(&format!("/spec/levels/{index}")),
            );
        }
    }
}

/// Warns if a SubjectConfig or a registry resource loosens its level.
pub fn add_setting_warnings(resource: &Resource, in_base: &Resource, entry: &mut Change) {
    warn_of_loosening_entries(resource, in_base, entry);
    let Some((new, field)) = declared_level(resource) else { return };
    let assumed = (new == Level::None && resource.registry().is_some()).then_some(Level::Backward);
    let Some(old) = declared_level(in_base).map(|(level, _)| level).or(assumed) else { return };
    if !new.implies(old) {
        let message = format!("the level changes from {old} to {new}, so changes that {old} rejects can be registered");
        entry.warn(codes::LEVEL_LOOSENED, message, resource.document.locate_field(field));
    }
}

/// Warns of each destructive deletion policy that a forced update by Flux or Argo CD could trigger.
///
/// With force, both delete a resource whose edit the API server rejects, so a typo is enough. Any Kustomization in
/// `kustomizations` is assumed to apply any resource.
pub fn warn_of_forced_deletions(kustomizations: &[Rc<Resource>], checked: &mut CheckedResources) {
    let forcing = kustomizations.iter().filter(|resource| flux::forces_all(&resource.document));
    let kustomization = forcing.min_by_key(|resource| !flux::forces_without_a_mark(&resource.document));
    for (resource, entry) in checked {
        // Read the raw document, because a resource with such a typo cannot be decoded.
        let document = &resource.document;
        let field = "/spec/deletionPolicy";
        let policy @ ("SoftDelete" | "HardDelete" | "Reset") = document.text(field) else { continue };
        let (cause, tool, is_marked) = if let Some(mark) = ForceMark::find(&document.value["metadata"]) {
            ("its metadata".to_owned(), mark.tool(), true)
        } else if let Some(Resource { key, document, .. }) = kustomization.map(Rc::as_ref) {
            let cause = format!("Kustomization {:?} in {}", key.name, document.file_name());
            (cause, ForceMark::Flux.tool(), !flux::forces_without_a_mark(document))
        } else {
            continue;
        };
        // The operator keeps the subject of a marked Schema, but the object that the marking commit replaces has no mark.
        let effect = if is_marked && document.text("/kind") == "Schema" {
            format!("{policy} can run in the sync that first enables force, and is skipped after it")
        } else {
            format!("that runs {policy}")
        };
        let message = format!(
            "{cause} enables force, so {tool} may delete and recreate this resource to update it; {effect}; disable force, or first set deletionPolicy: Retain"
        );
        entry.warn(codes::FORCED_DELETION, message, document.locate_field(field));
    }
}

/// Warns of each Flux Kustomization whose patches could give a changed Schema another verdict, unless it is among the
/// names in `applied`, whose patches the check has rendered.
pub fn flux_patch_warnings(kustomizations: &[Rc<Resource>], applied: &HashSet<String>) -> Vec<Diagnostic> {
    let message = "Flux applies these patches, but they are not checked; use --render and a path in this repository, or list this file under exclude in registrar.yaml";
    let mut warnings = Vec::new();
    for kustomization in kustomizations {
        if flux::patches_our_resources(&kustomization.document) && !applied.contains(&kustomization.key.name) {
            let location = kustomization.document.locate_field("/spec/patches");
            warnings.push(Diagnostic::warning(codes::FILE_SKIPPED, message, location));
        }
    }
    warnings
}

/// Returns an entry for each resource that the change removes, and notes on the Schemas that it renames.
pub fn removed_resources(base: &Revision, head: &Revision, pasts: &[SchemaPast]) -> (CheckedResources, Vec<String>) {
    let continued = continued_schemas(head, pasts);
    let in_head = ResourceMatcher::new(&head.inventory.resources);

    let mut removed = CheckedResources::new();
    let mut notes = Vec::new();
    for set in &base.sets {
        for old in &set.own {
            // A file that has become unreadable may still declare the resource.
            let state = head.inventory.state_of_file(&old.source.path);
            let is_unreadable = matches!(state, Some(FileState::Invalid { .. } | FileState::Incomplete(_)));
            let had_no_subject = old.source.usage == Usage::Part;
            if !old.is_reported() || had_no_subject || is_unreadable || in_head.counterpart_of(old).is_some() {
                continue;
            }

            let mut entry = preflight::empty_entry(&set.catalog, old);
            entry.action = Action::Remove;
            entry.summary = "removed".to_owned();
            if let Some(schema) = old.schema()
                && let Some(subject) = entry.subject.clone()
            {
                let policy = schema.spec.deletion_policy.unwrap_or_default();
                if continued.contains(&old.id) || is_replaced_file(old, &subject, head) {
                    notes.extend(note_on_rename(old, &subject, policy));
                    continue;
                }
                add_effect_of_removal(old, &subject, policy, &mut entry);
            }
            warn_of_loosening_successor(old, head, &mut entry);
            removed.push((old.clone(), entry));
        }
    }
    (removed, notes)
}

/// Warns if an entry of `spec.levels` with `loosen` replaces the level of a removed resource.
fn warn_of_loosening_successor(old: &Resource, head: &Revision, entry: &mut Change) {
    let (Some(from), Some(subject)) = (old.level(), &entry.subject) else { return };
    let Some(registry) = head.sets.iter().find_map(|set| set.catalog.registry_of(old)) else { return };
    let Some(MatchedEntry { level: to, may_loosen: true, .. }) = MatchedEntry::find(registry, subject) else { return };
    // A Schema that stays has its own warning.
    let has_schema = head.schemas_of_subject(subject).next().is_some();
    if !has_schema && !to.implies(from) && levels::declared_in(head, Some(subject)) == Some(to) {
        let message = format!(
            "without this resource, an entry of spec.levels loosens the level of {subject:?} from {from} to {to}; to keep \
             {from}, declare it in a SubjectConfig"
        );
        entry.warn(codes::LEVEL_LOOSENED, message, old.document.locate_field("/spec/compatibility"));
    }
}

/// Collects the Schemas of the base that have a successor with the same subject.
fn continued_schemas(head: &Revision, pasts: &[SchemaPast]) -> HashSet<ResourceId> {
    let mut continued = HashSet::new();
    for (placed, past) in head.schemas.iter().zip(pasts) {
        if keeps_subject(placed, past) {
            continued.extend(past.predecessors.iter().map(|old| old.resource.id));
        }
    }
    continued
}

/// Whether `old` is a generated file or a plain file outside any project, and `head` still declares its subject.
fn is_replaced_file(old: &Resource, subject: &str, head: &Revision) -> bool {
    matches!(old.source.role, Role::Generated | Role::Loose | Role::Incidental)
        && head.schemas_of_subject(subject).next().is_some()
}

fn note_on_rename(old: &Resource, subject: &str, policy: DeletionPolicy) -> Option<String> {
    if policy == DeletionPolicy::Retain {
        return None;
    }
    Some(format!(
        "Schema {:?} is renamed; if it is pruned first, subject {subject:?} will be deleted ({policy:?}), so set Retain in an earlier commit",
        old.key.name
    ))
}

/// Says whether the subject of a removed Schema is deleted or stays.
fn add_effect_of_removal(old: &Resource, subject: &str, policy: DeletionPolicy, entry: &mut Change) {
    if policy != DeletionPolicy::Retain {
        let message = format!(
            "when this Schema is pruned, subject {subject:?} will be deleted ({policy:?}); to keep it, set deletionPolicy: Retain in an earlier commit"
        );
        entry.warn(codes::SUBJECT_DELETED, message, old.document.locate_field("/spec/deletionPolicy"));
    } else if old.source.role != Role::Incidental {
        entry.summary = format!("removed; subject {subject:?} stays in the registry");
    }
}
