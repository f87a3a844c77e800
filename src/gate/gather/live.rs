//! Asks a registry about the resources of a unit.

use std::collections::{HashMap, HashSet};
use std::rc::Rc;

use super::base_statuses::{BaseResources, add_statuses_from_base};
use super::dry_run::{add_predictions, plan_global_settings, plan_resources};
use super::level_entries::LevelEntries;
use super::manifests::{add_registry, producer_schema, valid_manifests};
use super::offline::Examiner;
use crate::api::{Reason, SchemaRegistry};
use crate::compat::advice::Loss;
use crate::gate::compare::engine::{Occasion, SchemaReview};
use crate::gate::compare::policies;
use crate::gate::compare::precedents::content_of;
use crate::gate::compare::text::TextComparison;
use crate::gate::facts::resource::{ResourceFacts, Unregistered};
use crate::gate::facts::settings::RegistrySettings;
use crate::gate::facts::unit::Facts;
use crate::gate::facts::validation::denied_setting;
use crate::gate::history::pasts::whole_past;
use crate::gate::remote::RegistryConnection;
use crate::reconcile::ObjectKey;
use crate::reconcile::interface::{
    CHECK_ACCESS, ExpectedAction, GivenPolicies, Manifests, Planned, Prediction, Predictions, RegistryId,
};
use crate::repository::error::CommandError;
use crate::repository::past::base::Base;
use crate::repository::resources::catalog::Catalog;
use crate::repository::resources::kind::Kind;
use crate::repository::resources::resource::{Resource, Role};
use crate::repository::resources::sets::DeploymentSet;

const OWNERSHIP_ASSUMED: &str = "assumed that each Schema registered its subject's latest version; add --against-git to detect drift and unadopted subjects";

/// Returns the facts about each resource, and the notes for the report.
pub async fn resources<'a, 'f>(
    examiner: &mut Examiner<'f>,
    base: Option<&'f Base>,
    remote: &RegistryConnection,
) -> Result<(Vec<ResourceFacts<'a>>, Vec<String>), CommandError> {
    let (mut all, mut notes) = (Vec::new(), Vec::new());
    for set in examiner.unit.head.sets.iter().filter(|set| set.own.iter().any(|resource| resource.is_reported())) {
        if base.is_some() && set.own.iter().all(|resource| resource.source.role == Role::Incidental) {
            all.extend(of_incidental_files(examiner, set, remote).await?);
        } else {
            all.extend(of_set(examiner, base, set, remote, &mut notes).await?);
        }
    }
    notes.dedup();
    Ok((all, notes))
}

/// Files that are not deployed are compared with the base. The registry is asked only if one of them passes.
async fn of_incidental_files<'a>(
    examiner: &mut Examiner<'_>,
    set: &DeploymentSet,
    remote: &RegistryConnection,
) -> Result<Vec<ResourceFacts<'a>>, CommandError> {
    let mut own = examiner.compare(set);
    if own.iter().any(|facts| matches!(facts.expected(), Some(ExpectedAction::Create | ExpectedAction::Update))) {
        let all = examiner.validate(&set.catalog, &set.catalog.resources);
        require_one_registry(&set.catalog, &all)?;
        let planned =
            plan_resources(valid_manifests(&set.catalog, &all, remote), remote, /* assumes_ownership */ true).await?;
        add_predictions(&mut own, &planned.predictions);
    }
    Ok(own)
}

/// Plans a set's whole catalog, and returns the facts about the set's own resources.
async fn of_set<'a, 'f>(
    examiner: &mut Examiner<'f>,
    base: Option<&'f Base>,
    set: &DeploymentSet,
    remote: &RegistryConnection,
    notes: &mut Vec<String>,
) -> Result<Vec<ResourceFacts<'a>>, CommandError> {
    let catalog = &set.catalog;
    let mut all = examiner.validate(catalog, &catalog.resources);
    let used = require_one_registry(catalog, &all)?;
    let mut input = Manifests { policies: given_policies(examiner, catalog), ..valid_manifests(catalog, &all, remote) };
    if let Some(base) = base {
        add_statuses_from_base(&mut input, &BaseResources::of(examiner, base, set), remote).await?;
    }
    let registries = input.registries.clone();
    let lacks_statuses = base.is_none() && input.schemas.iter().any(|schema| schema.status.is_none());
    let Planned { predictions, .. } = plan_resources(input, remote, /* assumes_ownership */ base.is_none()).await?;
    add_predictions(&mut all, &predictions);
    notes.extend(notes_on(&predictions, lacks_statuses, remote));

    for facts in &mut all {
        // Only a registry resource has bindings: its registry's identity, and the other resources that point to it.
        let is_used = |id: &RegistryId| used.as_ref().is_none_or(|used| used.shares_settings(id));
        if facts.is_valid() && catalog.bindings(&facts.resource).is_some_and(|bindings| is_used(&bindings.id)) {
            facts.settings = settings_of(facts, &registries, remote).await?;
        }
        // Even without a base, the registry shows that a level is loosened.
        let in_force = facts.loosenings().first().map(|(_, change)| change.from).or(facts.resource.level());
        facts.denied_setting = denied_setting(catalog, &facts.resource, examiner.before_edit(facts), in_force);
        if let Some(base) = base {
            facts.unregistered = compare_unregistered(examiner.unit, base, facts, remote)?;
            facts.questions = open_questions(examiner.unit, base, facts)?;
        }
    }
    let own: HashSet<_> = set.own.iter().map(|resource| resource.id).collect();
    all.retain(|facts| own.contains(&facts.resource.id));
    Ok(all)
}

async fn settings_of(
    facts: &ResourceFacts<'_>,
    used: &[SchemaRegistry],
    remote: &RegistryConnection,
) -> Result<RegistrySettings, CommandError> {
    let ResourceFacts { resource, catalog, .. } = facts;
    let global = plan_global_settings(facts, remote).await?;
    // A sweep reads every matching subject, so it is made only for a resource that the report shows.
    let Some(registry) = resource.registry().filter(|_| resource.is_reported()) else {
        return Ok(RegistrySettings { global, levels: None });
    };
    let mut registries = used.to_vec();
    add_registry(&mut registries, &resource.key, &registry.spec, remote);
    let levels = LevelEntries { catalog, registries: &registries, remote }.plan(resource).await?;
    Ok(RegistrySettings { global, levels: Some(levels) })
}

/// Compares a Schema with the base if the registry lacks its subject.
fn compare_unregistered(
    unit: &Facts<'_>,
    base: &Base,
    facts: &ResourceFacts<'_>,
    remote: &RegistryConnection,
) -> Result<Option<Unregistered>, CommandError> {
    let resource = &facts.resource;
    let Some((placed, past)) = unit.placed(resource).zip(unit.past_of(resource)) else { return Ok(None) };
    if facts.expected() != Some(ExpectedAction::Create)
        || past.versions().is_empty()
        || unit.is_judged_in_its_users(resource, false)
    {
        return Ok(None);
    }
    let mut comparison = TextComparison::of(placed, Some(past), unit.assumptions);
    // Only git history can show that the change is a revert, or follows one.
    let may_involve_revert =
        || SchemaReview::new(placed, past, unit.assumptions).is_some_and(|review| review.may_involve_revert());
    if comparison
        .as_ref()
        .is_some_and(|comparison| comparison.loses_data() || (comparison.is_incompatible() && may_involve_revert()))
    {
        comparison = TextComparison::of(placed, Some(&whole_past(base, placed, past)?), unit.assumptions);
    }
    let may_be_hidden = remote.session.connection.absence_may_be_a_denial();
    Ok(comparison.map(|comparison| Unregistered { comparison, may_be_hidden }))
}

/// What `check` asks about a change that the registry does not have yet. Only the base shows that.
fn open_questions(unit: &Facts<'_>, base: &Base, facts: &ResourceFacts<'_>) -> Result<Vec<Loss>, CommandError> {
    let is_new_change = facts.prediction.as_ref().is_some_and(|prediction| {
        (prediction.expected == ExpectedAction::Update && prediction.advice.is_some()) || !prediction.losses.is_empty()
    });
    let is_asked = is_new_change && unit.assumptions.occasion == Occasion::Review;
    let Some((placed, past)) = unit.placed(&facts.resource).zip(unit.past_of(&facts.resource)).filter(|_| is_asked)
    else {
        return Ok(Vec::new());
    };
    let questions_after = |past| {
        let comparison = TextComparison::of(placed, Some(past), unit.assumptions);
        comparison
            .as_ref()
            .and_then(TextComparison::changed)
            .map(|changed| changed.questions.clone())
            .unwrap_or_default()
    };
    if questions_after(past).is_empty() {
        return Ok(Vec::new());
    }
    // Only git history can show that the change is a revert.
    Ok(questions_after(&whole_past(base, placed, past)?))
}

/// Collects the policies of each Schema, in the form that the reconciler takes.
fn given_policies(examiner: &Examiner<'_>, catalog: &Catalog) -> HashMap<ObjectKey, GivenPolicies> {
    let of_schema = |resource: &Rc<Resource>| {
        let (placed, scope) = examiner.unit.placed(resource).zip(examiner.scope_of(resource))?;
        // If the registry lacks the subject, policies compare with the base's version instead.
        let latest = examiner.unit.past_of(resource).and_then(|past| past.latest());
        let previous_version_in_git = policies::previous_version_in_git(placed, latest);
        Some((
            resource.key.clone(),
            GivenPolicies { scope: scope.clone(), previous_version_in_git, content: content_of(placed, scope) },
        ))
    };
    // An incidental file that copies a Schema resource may have its name, and would replace its policies.
    catalog
        .of_kind(Kind::Schema)
        .filter(|resource| resource.source.role != Role::Incidental)
        .filter_map(of_schema)
        .collect()
}

fn notes_on(predictions: &Predictions, lacks_statuses: bool, remote: &RegistryConnection) -> Vec<String> {
    let mut notes = Vec::from_iter(note_on_denied_check(predictions));
    let is_absent = |prediction: &Prediction| {
        prediction.expected == ExpectedAction::Create || prediction.verdict.reason == Reason::ReferenceNotFound
    };
    if remote.session.connection.absence_may_be_a_denial() && predictions.values().any(is_absent) {
        notes.push(CHECK_ACCESS.to_owned());
    }
    if lacks_statuses && predictions.values().any(|prediction| prediction.compared.is_some()) {
        notes.push(OWNERSHIP_ASSUMED.to_owned());
    }
    notes
}

fn note_on_denied_check(predictions: &Predictions) -> Option<String> {
    let denied =
        predictions.values().filter_map(|prediction| prediction.denied_check.zip(prediction.compared.as_ref()));
    let (denied, work) = denied.max_by_key(|(denied, _)| denied.assumes_level)?;
    let level = if denied.assumes_level { ", and assumed BACKWARD where it may not read the level" } else { "" };
    let is_estimate =
        predictions.values().any(|prediction| prediction.denied_check.is_some() && prediction.is_unverified);
    let rules = if is_estimate {
        "could only estimate some verdicts by the closest known rules".to_owned()
    } else {
        format!("decided by the rules of {}", work.profile.name)
    };
    Some(format!("this account may not use the registry's compatibility check, so schema-registrar {rules}{level}"))
}

/// The registry that the resources use, if a registry resource declares it. Fails if they use several.
fn require_one_registry(
    catalog: &Catalog,
    resources: &[ResourceFacts<'_>],
) -> Result<Option<RegistryId>, CommandError> {
    let mut used: Vec<RegistryId> = Vec::new();
    for ResourceFacts { resource, .. } in resources {
        // A consumer may reach the registry of its subject's Schema through another URL, so only that Schema counts.
        let has_schema_in_input = resource.consumer().is_some() && producer_schema(catalog, resource).is_some();
        if has_schema_in_input || matches!(resource.source.role, Role::Cluster | Role::Context) {
            continue;
        }
        if let Some(id) = catalog.registry_id(resource)
            && !used.iter().any(|known| known.shares_settings(&id))
        {
            used.push(id);
        }
    }
    if used.len() > 1 {
        return Err(CommandError::Usage(format!(
            "the resources use {} registries; select one with --registry-name or by path",
            used.len()
        )));
    }
    Ok(used.pop())
}
