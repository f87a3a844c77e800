//! Runs the operator's reconcile as a dry run against a registry, and turns each status into a report entry.
//!
//! An entry with `Action::Valid` has passed validation, and has no verdict yet.

use std::collections::HashMap;
use std::rc::Rc;

use super::change::{Action, Change};
use super::details::EntryDetails;
use super::level_entries::LevelEntries;
use super::manifests::{add_registry, producer_schema, valid_manifests};
use super::preflight::CheckedResources;
use super::{consumer_entries, offer};
use crate::api::{
    DriftPolicy, EarlierVersion, Enforcement, LastApplied, ManagedKind, Reason, SchemaRegistrySpec, SchemaStatus,
    ViolationStatus,
};
use crate::codes::{self, SUBJECT_NOT_MANAGED};
use crate::gate::compare::locations::{location_in_text, location_of_reason};
use crate::gate::counterexample::SearchBudget;
use crate::gate::history::pasts::whole_past;
use crate::gate::matching::registered::matching_versions;
use crate::gate::progress::progress_bar;
use crate::gate::remote::RegistryConnection;
use crate::reconcile::common::conditions::Verdict;
use crate::reconcile::common::object::{ObjectKey, key_of};
use crate::reconcile::connection::CHECK_ACCESS;
use crate::reconcile::connection::registry_id::RegistryId;
use crate::reconcile::consumer::impact_messages;
use crate::reconcile::dry_run::one_shot::{self, Manifests, Planned, Predictions};
use crate::reconcile::dry_run::prediction::{ExpectedAction, Prediction};
use crate::reconcile::env::GivenPolicies;
use crate::reconcile::schema::Explained;
use crate::reconcile::schema::report::advice::is_about_lookups;
use crate::reconcile::schema::report::policies::is_own_code;
use crate::reconcile::schema::{references_of, with_references};
use crate::reconcile::settings::global;
use crate::reconcile::settings::tracker::Tracker;
use crate::registry::Stored;
use crate::repository::error::CommandError;
use crate::repository::past::base::Base;
use crate::repository::past::lineage;
use crate::repository::past::revision::PlacedSchema;
use crate::repository::past::schema_past::SchemaPast;
use crate::repository::resources::catalog::Catalog;
use crate::repository::resources::resource::{Resource, Role};
use crate::schema::{CanonicalForm, Subject, Version};

const OWNERSHIP_ASSUMED: &str = "assumed that each Schema registered its subject's latest version; add --against-git to detect drift and unadopted subjects";

/// The earlier revision of each resource.
pub struct BaseResources<'a> {
    pub base: &'a Base,
    pub catalog: &'a Catalog,
    pub checked: &'a CheckedResources,
    /// The Schemas whose text in the base may be a revert.
    pub possible_reverts: HashMap<ObjectKey, (&'a PlacedSchema, &'a SchemaPast)>,
}

/// Checks resources against a registry, and returns the notes for the report.
pub async fn review_against_registry(
    catalog: &Catalog,
    checked: &mut CheckedResources,
    base: Option<BaseResources<'_>>,
    policies: HashMap<ObjectKey, GivenPolicies>,
    remote: &RegistryConnection,
) -> Result<Vec<String>, CommandError> {
    let used = used_registry(catalog, checked)?;
    let mut input = Manifests { policies, ..valid_manifests(catalog, checked, remote) };
    if let Some(base) = &base {
        add_statuses_from_base(&mut input, base, remote).await?;
    }
    let used_registries = input.registries.clone();
    let all_have_status = input.schemas.iter().all(|schema| schema.status.is_some());
    let assumes_ownership = base.is_none();
    let Planned { predictions, .. } = plan_resources(input, remote, assumes_ownership).await?;
    report_predictions(catalog, checked, &predictions);
    for (resource, entry) in checked.iter_mut().filter(|(_, entry)| entry.action == Action::Valid) {
        // Only a registry resource has bindings: its registry's identity, and the other resources that point to it.
        let Some(bindings) = catalog.bindings(resource) else { continue };
        if used.as_ref().is_none_or(|used| used.shares_settings(&bindings.id)) {
            report_global_settings(catalog, resource, entry, remote).await?;
            // A sweep reads every matching subject, so it is made only for a resource that the report shows.
            if resource.is_reported()
                && let Some(registry) = resource.registry()
            {
                let mut registries = used_registries.clone();
                add_registry(&mut registries, &resource.key, &registry.spec, remote);
                LevelEntries { catalog, registries: &registries, remote }.plan(resource, entry).await?;
            }
        }
    }
    let has_compared = predictions.values().any(|prediction| prediction.compared.is_some());
    let mut notes = Vec::from_iter(note_on_denied_check(&predictions));
    let is_absent = |prediction: &Prediction| {
        prediction.expected == ExpectedAction::Create || prediction.verdict.reason == Reason::ReferenceNotFound
    };
    if remote.session.connection.absence_may_be_a_denial() && predictions.values().any(is_absent) {
        notes.push(CHECK_ACCESS.to_owned());
    }
    if base.is_none() && !all_have_status && has_compared {
        notes.push(OWNERSHIP_ASSUMED.to_owned());
    }
    Ok(notes)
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
fn used_registry(catalog: &Catalog, checked: &CheckedResources) -> Result<Option<RegistryId>, CommandError> {
    let mut used: Vec<RegistryId> = Vec::new();
    for (resource, _) in checked {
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

/// Fills in the entry of each valid resource that has a prediction.
pub fn report_predictions(catalog: &Catalog, checked: &mut CheckedResources, predictions: &Predictions) {
    let mut searches = SearchBudget::default();
    for (resource, entry) in checked.iter_mut().filter(|(_, entry)| entry.action == Action::Valid) {
        let Some(kind) = resource.managed_kind() else { continue };
        let Some(prediction) = predictions.get(&(kind, resource.key.clone())) else { continue };
        if kind == ManagedKind::SchemaConsumer {
            report_consumer(prediction, catalog, resource, entry);
        } else {
            let work = prediction.compared.as_deref();
            report_planned_outcome(
                prediction.clone(),
                &mut EntryDetails { catalog, resource, work, entry, searches: &mut searches },
            );
        }
    }
}

/// Fills in the entry of a registry resource, if its `spec.global` differs from the registry's settings.
pub async fn report_global_settings(
    catalog: &Catalog,
    resource: &Rc<Resource>,
    entry: &mut Change,
    remote: &RegistryConnection,
) -> Result<(), CommandError> {
    let Some(registry) = resource.registry() else { return Ok(()) };
    if registry.spec.global.is_some()
        && let Some(bindings) = catalog.bindings(resource)
    {
        // If a ClusterSchemaRegistry manages this registry's global settings, this resource may not set them.
        let mut managers = bindings.global_managers().filter_map(|shared| catalog.origin_of(shared));
        if let Some(shared) = managers.find(|shared| shared.certainly_binds(resource)) {
            let denied = global::managed_by(&shared.key);
            entry.reject(denied.reason, denied.message, resource.document.locate_field("/spec/global"));
            return Ok(());
        }
    }
    if let Some(prediction) = predict_global(&registry.spec, entry, remote).await? {
        let searches = &mut SearchBudget::default();
        report_planned_outcome(prediction, &mut EntryDetails { catalog, resource, work: None, entry, searches });
    }
    Ok(())
}

/// Runs the operator's dry run. `assumes_ownership` lets a Schema without a status own its subject's latest version.
pub async fn plan_resources(
    input: Manifests,
    remote: &RegistryConnection,
    assumes_ownership: bool,
) -> Result<Planned, CommandError> {
    plan_unsettled(input, Planned::default(), remote, assumes_ownership).await
}

/// Like [`plan_resources`], but keeps the results in `settled`.
pub async fn plan_unsettled(
    mut input: Manifests,
    settled: Planned,
    remote: &RegistryConnection,
    assumes_ownership: bool,
) -> Result<Planned, CommandError> {
    input.hides_statuses = true;
    input.answers = remote.answers.clone();
    let total = input.schemas.len() + input.configs.len() + input.consumers.len();
    let bar = progress_bar("planning", total - settled.schemas.len() - settled.configs.len());
    one_shot::plan(input, settled, remote.secrets.clone(), assumes_ownership, &|| bar.inc(1))
        .await
        .map_err(|error| CommandError::Usage(error.to_string()))
}

/// Fills in missing statuses from a dry run of the base, which stands for what is deployed. That gives each Schema its
/// `lastApplied`, and each consumer its referenced versions.
async fn add_statuses_from_base(
    input: &mut Manifests,
    base: &BaseResources<'_>,
    remote: &RegistryConnection,
) -> Result<(), CommandError> {
    let mut before = valid_manifests(base.catalog, base.checked, remote);
    // Plan only the resources whose statuses are needed, and let no consumer block them.
    before.configs.clear();
    before.consumers.retain(|consumer| !consumer.spec.references.is_empty());
    for consumer in &mut before.consumers {
        consumer.spec.enforcement = Some(Enforcement::Warn);
    }

    let specs: HashMap<_, _> = before.schemas.iter().map(|schema| (key_of(schema), &schema.spec)).collect();
    input.unedited =
        input.schemas.iter().filter(|schema| specs.get(&key_of(*schema)) == Some(&&schema.spec)).map(key_of).collect();

    // With this policy, the dry run also finds the text among older versions.
    for schema in &mut before.schemas {
        schema.spec.drift_policy = DriftPolicy::Ignore;
    }
    let assumes_ownership = true;
    let Planned { schemas, consumers, .. } = plan_resources(before, remote, assumes_ownership).await?;

    let mut of_consumers: HashMap<_, _> =
        consumers.into_iter().map(|consumer| (key_of(&consumer), consumer.status)).collect();
    for consumer in input.consumers.iter_mut().filter(|consumer| consumer.status.is_none()) {
        consumer.status = of_consumers.remove(&key_of(consumer)).flatten();
    }
    let mut statuses: HashMap<_, _> = schemas.into_iter().map(|schema| (key_of(&schema), schema.status)).collect();
    for schema in input.schemas.iter_mut().filter(|schema| schema.status.is_none()) {
        let key = key_of(schema);
        schema.status = statuses.remove(&key).flatten();
        if let Some(status) = &mut schema.status
            && let Some((placed, past)) = base.possible_reverts.get(&key)
            && status.version_in_use().is_some_and(|(version, _)| status.latest_version > Some(version))
        {
            // Only git knows that the registry's latest version is a reverted one of ours, and not another client's.
            let past = whole_past(base.base, placed, past)?;
            let older_texts = past.versions().split_last().map_or(&[][..], |(_base, older)| older);
            record_revert(status, older_texts, remote).await?;
        }
    }
    Ok(())
}

/// Gives a status the records that the operator has after a revert, if the latest version is one of `older_texts`.
async fn record_revert(
    status: &mut SchemaStatus,
    older_texts: &[lineage::Version],
    remote: &RegistryConnection,
) -> Result<(), CommandError> {
    let Some(Ok(subject)) = status.subject.as_deref().map(Subject::parse) else { return Ok(()) };
    let Some((version, id)) = status.version_in_use() else { return Ok(()) };
    if older_texts.is_empty() {
        return Ok(());
    }
    let Some(latest) = remote.session.connection.latest(&subject).await? else { return Ok(()) };
    let Ok(form) = CanonicalForm::read(latest.schema_type, &latest.text) else { return Ok(()) };
    if !is_among(&latest, &form, older_texts, &subject, remote).await? {
        return Ok(());
    }

    status.references = references_of(&latest);
    let fingerprint = with_references(form, &subject, &status.references).fingerprint().as_str().to_owned();
    status.last_applied =
        Some(LastApplied { fingerprint, version: latest.version.number(), id: latest.id.0, stored: None });
    status.earlier_version = Some(EarlierVersion { version, id });
    Ok(())
}

/// Whether a registered version, which has this `form`, is one of the `older` ones or a Java producer's copy of it.
async fn is_among(
    stored: &Stored,
    form: &CanonicalForm,
    older: &[lineage::Version],
    subject: &Subject,
    remote: &RegistryConnection,
) -> Result<bool, CommandError> {
    let plain = form.clone().without_java_properties();
    for version in older.iter().rev() {
        let is_java_copy = version.snapshot.canonical_form().is_some_and(|own| {
            !own.has_same_text(form) && (*own).clone().without_java_properties().has_same_text(&plain)
        });
        let search =
            matching_versions(&version.placed, subject, std::slice::from_ref(stored), &remote.session.connection);
        if is_java_copy || !search.await?.is_empty() {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Fills in an entry's action, summary, findings and advice from the prediction of the dry run.
fn report_planned_outcome(prediction: Prediction, details: &mut EntryDetails<'_>) {
    let Verdict { reason, message, .. } = &prediction.verdict;
    let action = match prediction.expected {
        ExpectedAction::Unchanged => Action::Unchanged,
        ExpectedAction::Create => Action::Create,
        ExpectedAction::Update => Action::Update,
        ExpectedAction::Incompatible | ExpectedAction::Invalid | ExpectedAction::Blocked => Action::Rejected,
        ExpectedAction::Unknown => Action::Unknown,
    };
    let is_blocked_by_consumers =
        action == Action::Rejected && matches!(reason, Reason::BreaksConsumers | Reason::WaitingForConsumers);
    if !prediction.violations.is_empty() || !prediction.losses.is_empty() || is_blocked_by_consumers {
        report_rejection(&prediction, details);
    } else if matches!(action, Action::Rejected | Action::Unknown) && *reason != Reason::PolicyViolation {
        details.entry.reject(reason, message, location_of_reason(details.catalog, details.resource, reason.as_str()));
    } else if action != Action::Unchanged {
        details.entry.summary = prediction.plan.unwrap_or_else(|| message.clone());
    }
    details.entry.action = action;
    details.entry.broken_level = prediction.broken_level;
    details.entry.loosenings.extend(prediction.loosening.map(|change| (details.entry.subject.clone(), change)));
    if let Some(warning) = prediction.earlier_version {
        details.entry.warn(codes::EARLIER_VERSION, warning, location_in_text(details.catalog, details.resource, None));
    }

    if action != Action::Unknown {
        // A change that breaks a blocking consumer passes only with an override.
        let is_overridden = action != Action::Rejected;
        details.add_consumers(&prediction.consumers, is_overridden);
    }
    // Skip the policies if something else, such as drift, stops the change: they may have compared the wrong version.
    if matches!(action, Action::Create | Action::Update) || *reason == Reason::PolicyViolation {
        let needs_registry = false;
        details.add_policy_review(&prediction.policies, needs_registry);
    }

    details.entry.obstacles = prediction.obstacles;
    details.add_advice(prediction.gaps);
    if let Some(mut advice) = prediction.advice {
        advice.retain(|advice| !has_own_report(&advice.code));
        advice.retain(|advice| !prediction.losses.iter().any(|loss| advice.path.as_ref() == Some(&loss.path)));
        details.add_changes();
        details.add_advice(advice);
    }

    if let Some(work) = prediction.compared
        && prediction.is_unverified
        && !prediction.is_overridden
    {
        report_estimate(&work, details);
    }
}

/// Reports a change that its level, a loss or a consumer rejects, with the override that would permit it.
fn report_rejection(prediction: &Prediction, details: &mut EntryDetails<'_>) {
    details.entry.summary.clone_from(&prediction.compatibility);
    if let (Some(offered), Some(subject)) = (&prediction.offer, &details.entry.subject) {
        let fingerprints =
            details.work.and_then(offer::fingerprints_with_references).unwrap_or_else(|| offered.clone());
        details.entry.offer = offer::build_override_offer(details.resource, subject, fingerprints);
    }
    let explained = |violation: ViolationStatus| Explained {
        rule: violation.rule,
        path: violation.path,
        version: violation.version.and_then(Version::new),
        message: violation.message,
        hint: violation.hint,
    };
    if prediction.losses.is_empty() {
        details.add_violations(prediction.violations.iter().cloned().map(explained).collect());
    } else {
        details.add_losses(&prediction.losses);
    }
}

/// Whether an advice code is about consumers, policies or producers. Status lists only the first few of those, so the
/// command line reports them from the complete findings.
pub fn has_own_report(code: &str) -> bool {
    impact_messages::CODES.contains(&code) || is_own_code(code) || is_about_lookups(code)
}

fn report_consumer(prediction: &Prediction, catalog: &Catalog, resource: &Rc<Resource>, entry: &mut Change) {
    if prediction.expected != ExpectedAction::Unchanged {
        consumer_entries::report_not_ready(
            catalog,
            resource,
            (prediction.verdict.reason, &prediction.verdict.message),
            entry,
        );
    }
    if prediction.expected == ExpectedAction::Unknown {
        entry.action = Action::Unknown;
    }
    // Drop SubjectNotManaged, because the subject's Schema may be in another repository.
    let advice = prediction.advice.iter().flatten().filter(|advice| advice.code != SUBJECT_NOT_MANAGED);
    consumer_entries::add_advice(catalog, resource, advice.cloned().collect(), entry);
}

/// Reports the violations under the closest known rules, for a change that the registry cannot check in advance.
fn report_estimate(work: &crate::reconcile::schema::evaluate::ComparisonInput, details: &mut EntryDetails<'_>) {
    let violations = work.evaluate().violations;
    if !violations.is_empty() {
        details.entry.summary = format!(
            "not {} compatible by the closest known rules; this registry cannot check the change in advance",
            work.level
        );
        details.add_violations(violations);
    }
}

/// Lists the changes of `spec.global` in `entry`, and predicts their outcome. None if there is nothing to write.
///
/// In a dry run, a pending write is an obstacle too, and becomes the prediction of an update.
async fn predict_global(
    spec: &SchemaRegistrySpec,
    entry: &mut Change,
    remote: &RegistryConnection,
) -> Result<Option<Prediction>, CommandError> {
    if spec.global.is_none() {
        return Ok(None);
    }
    let obstacle = match global::task(&remote.session, spec) {
        Ok(task) => {
            let assessment = task.assess(&mut Tracker::default()).await?;
            entry.changes =
                assessment.changes.requested.iter().map(|(name, value)| format!("~ {name}: {value}")).collect();
            let loosening = assessment.level_change.filter(|change| change.is_loosening());
            entry.loosenings.extend(loosening.map(|change| (None, change)));
            task.obstacle(&assessment)
        }
        Err(failure) => Some(failure),
    };
    Ok(obstacle.map(|failure| Prediction::of(Verdict::of(&failure), Some("would apply spec.global".into()))))
}
