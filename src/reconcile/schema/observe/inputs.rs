//! The first stage: everything about a Schema that needs no registry.
//!
//! The result is the planner's input, which later stages complete.

use std::sync::Arc;
use std::time::Duration;

use kube::ResourceExt;
use tokio::time::Instant;

use super::{earlier, migrate, referents, resolve};
use crate::api::{
    DeletionPolicy, ManagedKind, Reason, Schema, SchemaSpec, SchemaStatus, SchemaType, condition, find_condition,
};
use crate::findings::Warning;
use crate::ids::known::Annotations;
use crate::reconcile::common::naming::is_key;
use crate::reconcile::common::naming::{NamingError, schema_subject};
use crate::reconcile::common::{deadline, missing_registry};
use crate::reconcile::index::ownership::claimant;
use crate::reconcile::schema::canonical::form_of;
use crate::reconcile::schema::observed::{Consumers, ContractState, Inputs, Provenance, SettingsState, Spec};
use crate::reconcile::schema::report::status::{applied_from, is_unsettled};
use crate::reconcile::schema::{
    ConfigView, Observed, RegistryView, SchemaState, blocking_consumers, contract, with_references,
};
use crate::reconcile::{
    Claim, Env, InputError, ObjectState, RegistryFailure, Timings, WrittenStatus, has_reason, key_of, within_the_hour,
};
use crate::schema::encoding::without_mark;
use crate::schema::{CanonicalForm, Fingerprint, Subject, Version, comment_hides_definitions};

/// The schema text of a spec that is valid enough to send to a registry.
pub struct ValidSpec {
    pub subject: Subject,
    pub text: Arc<str>,
    pub form: Arc<CanonicalForm>,
    /// The time since the spec was edited.
    pub age: Option<Duration>,
}

/// Collects the inputs. `before` is the current status. `restoring` is the error from restoring an override's level.
pub async fn observe(
    schema: &Schema,
    before: &SchemaStatus,
    restoring: Option<RegistryFailure>,
    env: &Env,
    state: &mut ObjectState<SchemaState>,
) -> (Observed, Option<ValidSpec>) {
    let key = key_of(schema);
    let spec = &schema.spec;
    let generation = schema.metadata.generation.unwrap_or_default();
    let SchemaText { text, config_map_version, mut error } = read_text(schema, env).await;
    let earlier_digest = state.own.text_digest;
    let form = form_of(spec, &text, generation, env, state).await;
    let has_seen_edit = earlier_digest != [0; 32] && earlier_digest != state.own.text_digest;
    let generation_age = state.generation_age(generation, before.observed_generation, Instant::now());
    let age = if env.run.watches_resources { generation_age } else { None };

    let mut provenance = provenance(schema, before, env, &state.own);
    let is_edited = before.observed_generation != Some(generation);
    state.own.has_pending_edit |= before.last_applied.is_some() && is_edited && !provenance.is_restored;
    // A failed override is tried again after an edit, or if a user requests a reconcile.
    state.own.override_failed.take_if(|failed| state.is_requested || *failed != generation);

    let (name, naming_error) = subject_name(schema, before, &text, env);
    let subject = Subject::parse(&name);
    // A syntax error explains a missing record name better.
    if error.is_none() && form.is_ok() {
        error = naming_error.map(InputError::Naming);
    }

    let paused_by = env.paused_by(schema, &spec.registry_ref);
    let claim = env.claim(ManagedKind::Schema, &key);
    let is_active = paused_by.is_none() && claim == Claim::Owner;
    let has_registry = env.registry(&key.namespace, &spec.registry_ref).is_some();
    let mut registry = RegistryView::NotLooked;
    if has_registry {
        state.missed_since = None;
    } else if is_active {
        registry = RegistryView::NotFound { missed_for: state.missed_for(Instant::now(), env.run) };
    }

    // A version that was registered, but is not in status yet, takes precedence.
    let mut last_applied = state.own.writes.unreported.clone().or_else(|| applied_from(before));
    let mut fingerprint = form.clone().map(|(_, fingerprint)| fingerprint);
    let mut declared = Vec::new();
    let mut valid_spec = None;
    if is_active
        && has_registry
        && error.is_none()
        && let Ok((form, _)) = form
        && let Ok(subject) = subject.clone()
    {
        let with_applied_references = || with_references((*form).clone(), &subject, &before.references);
        if let Some(applied) = &mut last_applied {
            // Status may have a fingerprint of an earlier release's algorithm.
            provenance.former.kept = migrate::by_spec(applied, with_applied_references);
        }
        match referents::declared(schema, &subject, env) {
            Ok(references) => {
                declared = references;
                provenance.is_accepted_text = earlier::is_accepted_text(before, &subject, &form, &declared, is_edited);
                fingerprint = Ok(resolve::estimate_fingerprint(&declared, &subject, &form, &before.references));
                if restoring.is_none() {
                    valid_spec = Some(ValidSpec { subject, text, form, age });
                }
            }
            Err(unresolved) => {
                fingerprint = Ok(with_applied_references().fingerprint());
                error = Some(unresolved);
            }
        }
    }

    let mut has_unreported_text = false;
    let mut followed_edit = None;
    if valid_spec.is_some() && env.run.stores_statuses {
        let is_applied = last_applied.as_ref().map(|applied| &applied.fingerprint) == fingerprint.as_ref().ok();
        // The fingerprint of a text that is not applied is only an estimate until its references are resolved.
        let is_new_text = if before.candidate.is_some() { has_seen_edit } else { !is_applied };
        has_unreported_text =
            is_new_text && !is_edited && has_result_for_other_content(before, config_map_version.as_ref());
        // An edit of its own waits for the references anyway.
        if is_applied || (provenance.accepted_earlier.is_some() && !is_edited) {
            followed_edit = referents::followed_edit(schema, &declared, env);
        }
        // Neither needs the registry, which may be slow.
        valid_spec.take_if(|_| has_unreported_text || followed_edit.is_some());
    }

    let has_same_text = !has_seen_edit && before.config_map_version == config_map_version;
    provenance.has_standing_verdict =
        env.run.stores_statuses && provenance.stalled_for.is_some() && !is_unsettled(before) && has_same_text;

    let error_age = match &error {
        Some(error) => state.own.timers.input_error_age(error, env.run),
        None => Duration::ZERO,
    };
    let SchemaSpec { schema_type, adoption, drift_policy, .. } = *spec;
    let ready_when = spec.ready_when;
    let is_key = subject.as_ref().is_ok_and(|subject| is_key(schema, subject.as_str()));
    let other_registries = missing_registry::alternatives(&key.namespace, &spec.registry_ref, env);
    let timings = Timings::of(&schema.metadata);
    let observed = Observed {
        generation,
        now: env.now(),
        timings,
        paused_by,
        claim,
        spec: Spec { subject, schema_type, fingerprint, adoption, drift_policy, ready_when, is_key },
        last_applied,
        unsettled_before: provenance.is_restored || is_unsettled(before) || is_edited,
        reverts: within_the_hour(before.reverts.iter().chain(&state.own.writes.reverts), &env.now()),
        registry_name: spec.registry_ref.name.clone(),
        registry,
        // Right after an edit, the same `kubectl apply` may still bring a stricter level.
        may_be_tightened: age.and_then(|age| timings.grace.checked_sub(age)),
        config: ConfigView::Settled,
        undefined: None,
        inputs: Inputs {
            error,
            error_age,
            config_map_version,
            has_unreported_text,
            followed_edit,
            declared,
            other_registries,
            has_used_registry: before.has_used_registry(),
            ..Inputs::default()
        },
        settings: SettingsState {
            requested_override: spec.breaking_change.clone(),
            override_failed: state.own.override_failed.is_some(),
            advice: finalizer_advice(spec, env).into_iter().collect(),
            override_record: before.last_override.clone(),
            restoring,
            ..SettingsState::default()
        },
        contract: contract_state(spec, before),
        provenance,
        unread_write: None,
        missing: None,
        grace_left: age.and_then(|age| timings.grace.checked_sub(age)),
        answer: None,
        failed: None,
        judged: None,
        acknowledged: spec.acknowledge.clone(),
        consumers: Consumers {
            has_recorded_hold: blocking_consumers::recorded(before).next().is_some(),
            ..Consumers::default()
        },
        policies: None,
        deadline: None,
    };
    (observed, valid_spec)
}

/// Whether a status has a final result for another resourceVersion of the ConfigMap.
fn has_result_for_other_content(status: &SchemaStatus, config_map_version: Option<&String>) -> bool {
    let is_outdated = status.config_map_version.as_ref().is_some_and(|reported| Some(reported) != config_map_version);
    is_outdated && find_condition(&status.conditions, condition::RECONCILING).is_none()
}

/// Returns the installation's advice on finalizers, if the deletion policy needs one.
fn finalizer_advice(spec: &SchemaSpec, env: &Env) -> Option<Warning> {
    if spec.deletion_policy.unwrap_or_default() == DeletionPolicy::Retain {
        return None;
    }
    env.installation.finalizer_advice()
}

fn contract_state(spec: &SchemaSpec, before: &SchemaStatus) -> ContractState {
    let mut recorded = before.declared_entries.clone();
    // A new resource is known to have declared no entries so far.
    if recorded.is_none() && before.last_applied.is_none() {
        recorded = Some(String::new());
    }
    ContractState { recorded, declared: contract::record(&contract::declared(spec)), ..ContractState::default() }
}

struct SchemaText {
    /// Empty if the ConfigMap cannot be read.
    text: Arc<str>,
    /// The resourceVersion of the ConfigMap, if the text is in one.
    config_map_version: Option<String>,
    error: Option<InputError>,
}

/// Reads the text from `spec.schema`, or from the ConfigMap in `spec.schemaFrom`.
async fn read_text(schema: &Schema, env: &Env) -> SchemaText {
    let (text, config_map_version): (Arc<str>, _) = match &schema.spec.schema_from {
        None => (without_mark(&schema.spec.schema).into(), None),
        Some(source) => match env.resources.schema_text(&key_of(schema).namespace, &source.config_map_key_ref).await {
            Ok((text, version)) => (text.into(), version),
            Err(error) => return SchemaText { text: "".into(), config_map_version: None, error: Some(error) },
        },
    };
    // YAML's folded style (`>`) joins lines, so a `//` comment swallows the definitions after it.
    let is_folded = schema.spec.schema_type == SchemaType::Protobuf && comment_hides_definitions(&text);
    SchemaText { text, config_map_version, error: is_folded.then_some(InputError::FoldedComment) }
}

/// The subject name for status, and an error if the spec yields no name or not the one that is already registered.
fn subject_name(schema: &Schema, before: &SchemaStatus, text: &str, env: &Env) -> (String, Option<NamingError>) {
    let key = key_of(schema);
    let reference = &schema.spec.registry_ref;
    let registered = if before.version_in_use().is_some() { before.subject.clone() } else { None };
    match (schema_subject(schema, text, env.context(&key, reference).as_deref()), registered) {
        (Ok(to), Some(from)) if to != from => (from.clone(), Some(NamingError::Moved { from, to })),
        (Ok(name), _) => {
            // The watch cannot derive a subject from the text in a ConfigMap, so the claim is updated here.
            let claims = &mut env.index().schemas;
            if schema.spec.schema_from.is_some()
                && claims.claimant(&key).is_some_and(|claim| claim.uid == schema.uid().unwrap_or_default())
            {
                claims.set(claimant(schema, reference, &name));
            }
            (name, None)
        }
        (Err(error), registered) => (registered.unwrap_or_default(), Some(error)),
    }
}

/// Decides whether the stored status can be trusted. A status from release 0.1.0 has no UID; it is trusted unless it
/// replaced one that this process wrote.
fn provenance(schema: &Schema, before: &SchemaStatus, env: &Env, state: &SchemaState) -> Provenance {
    let is_replaced = state.writes.unreported.is_none()
        && state
            .written
            .as_ref()
            .and_then(WrittenStatus::status)
            .is_some_and(|written| written.last_applied != before.last_applied);
    let has_other_uid = before.observed_uid.is_some() && before.observed_uid != schema.uid();
    let registry = key_of(schema).registry(&schema.spec.registry_ref);
    let was_reconciling = deadline::is_waiting(&before.conditions);
    let interrupted = if was_reconciling { before.candidate.as_deref().map(Fingerprint::from_status) } else { None };
    let is_restored = is_replaced || has_other_uid || before.observed_generation > schema.metadata.generation;

    Provenance {
        uid: schema.uid(),
        is_restored,
        is_edited: before.observed_generation != schema.metadata.generation,
        accepted_earlier: if is_restored { None } else { before.earlier_version },
        is_accepted_text: false,
        settled_as: earlier::settled_as(before, schema.metadata.generation),
        stalled_for: find_condition(&before.conditions, condition::STALLED)
            .filter(|stalled| !is_restored && stalled.observed_generation == schema.metadata.generation)
            .map(|stalled| stalled.reason.clone()),
        has_standing_verdict: false,
        deleted_in_use: None,
        is_use_unknown: false,
        has_reported_drift: find_condition(&before.conditions, condition::DRIFTED).is_some(),
        is_ready_at_earlier: has_reason(&before.conditions, Reason::EarlierVersion),
        epoch: env.with_registry(&registry, Annotations::of).and_then(|annotations| annotations.epoch),
        recorded_ids: None,
        last_read: before.latest_version.and_then(Version::new),
        regressed_for: None,
        interrupted,
        unanswered_writes: Vec::new(),
        former: Default::default(),
        takeover: None,
        alternation: None,
        other_version: None,
        planned_on: env.planned_on.get(&key_of(schema)).copied(),
    }
}
