//! Finds the live versions that already have the spec's text, which excuse it from a policy's rules on the text. Reads only.

use super::equality::is_same_schema;
use crate::api::{LastApplied, ManagedKind};
use crate::policy::{FieldTags, PolicyScope, Precedent, tags_of};
use crate::reconcile::schema::{Observed, Target, form_in};
use crate::reconcile::{Env, ObjectKey, Result, key_of};
use crate::schema::{Subject, Version};

/// The limit on other subjects that are read for one change.
const MAX_READ: usize = 16;

/// Finds the policies of another Schema.
type ScopeOf = fn(&ObjectKey, &Subject, &Env) -> Option<PolicyScope>;

/// Another Schema that seems to have the same text. Only the registry can confirm that.
struct SchemaWithSameText {
    key: ObjectKey,
    /// None on the command line, where Schemas have no status.
    applied: Option<LastApplied>,
}

/// Searches the Schema's own subject or, if that has no version, those of other Schemas.
pub async fn find(
    own: &ObjectKey,
    scope: &PolicyScope,
    scope_of_other: ScopeOf,
    observed: &Observed,
    target: &Target,
) -> Result<Vec<Precedent>> {
    if observed.latest().is_none() {
        return in_other_subjects(own, scope, scope_of_other, target).await;
    }
    let Some(version) = observed.reading().and_then(|reading| reading.spec_at) else { return Ok(Vec::new()) };
    Ok(vec![Precedent { tags: tags(&target.subject, version, scope, target).await?, elsewhere: None }])
}

async fn in_other_subjects(
    own: &ObjectKey,
    scope: &PolicyScope,
    scope_of_other: ScopeOf,
    target: &Target,
) -> Result<Vec<Precedent>> {
    let mut twins = twins_in_files(own, target).unwrap_or_else(|| twins_in_statuses(target));
    twins.retain(|twin| twin.key != *own);
    twins.sort_by_cached_key(|twin| twin.key.qualified());

    let mut found = Vec::new();
    let mut reads = 0;
    for twin in twins {
        let Some(subject) = owned_subject(&twin.key, target) else { continue };
        let Some(other) = scope_of_other(&twin.key, &subject, &target.session.env) else { continue };
        let shares_a_policy = other.policies().any(|theirs| scope.policies().any(|ours| ours == theirs));
        if !shares_a_policy {
            continue;
        }
        match confirm(&twin, &subject, target).await {
            Ok(Some(version)) => {
                found.push(Precedent { tags: tags(&subject, version, scope, target).await?, elsewhere: Some(other) })
            }
            Err(failure) if failure.is_transient() => return Err(failure),
            // A subject that this account may not read proves nothing.
            Ok(None) | Err(_) => {}
        }
        reads += 1;
        if reads == MAX_READ {
            break;
        }
    }
    Ok(found)
}

/// None unless the command line has supplied the policies.
fn twins_in_files(own: &ObjectKey, target: &Target) -> Option<Vec<SchemaWithSameText>> {
    let all = &target.session.env.given_policies;
    let content = all.get(own)?.content.as_ref()?;
    let same = all.iter().filter(|(_, given)| given.content.as_ref() == Some(content));
    Some(same.map(|(key, _)| SchemaWithSameText { key: key.clone(), applied: None }).collect())
}

fn twins_in_statuses(target: &Target) -> Vec<SchemaWithSameText> {
    let without_contract = (*target.form).clone().with_contract(Default::default());
    let fingerprints = [target.form.fingerprint(), without_contract.fingerprint()];
    let is_spec = |recorded: &String| fingerprints.iter().any(|own| own.as_str() == recorded);

    let mut twins = Vec::new();
    for cached in target.session.env.resources.schemas() {
        let Ok(schema) = &cached.0 else { continue };
        let Some(applied) = schema.status.as_ref().and_then(|status| status.last_applied.as_ref()) else { continue };
        if is_spec(&applied.fingerprint) || applied.stored.as_ref().is_some_and(is_spec) {
            twins.push(SchemaWithSameText { key: key_of(&*cached), applied: Some(applied.clone()) });
        }
    }
    twins
}

/// The subject that another Schema owns in this registry.
fn owned_subject(schema: &ObjectKey, target: &Target) -> Option<Subject> {
    let env = &target.session.env;
    let subject = env.index().claims(ManagedKind::Schema).claimant(schema)?.subject.clone();
    let claimants = env.claimants(ManagedKind::Schema, &subject, &target.session.registry_id());
    if claimants.first() != Some(schema) {
        return None;
    }
    Subject::parse(&subject).ok()
}

/// The live version of a twin's subject that has the spec's text.
async fn confirm(twin: &SchemaWithSameText, subject: &Subject, target: &Target) -> Result<Option<Version>> {
    let connection = &target.session.connection;
    let stored = match twin.applied.as_ref().and_then(|applied| Version::new(applied.version)) {
        Some(version) => connection.version(subject, version).await?,
        None => connection.latest(subject).await?,
    };
    let Some(stored) = stored else { return Ok(None) };
    let Some(form) = form_in(target, &stored).await else { return Ok(None) };

    // Status records how the registry has rewritten the text.
    let rewritten = twin.applied.as_ref().and_then(|applied| applied.stored.as_deref());
    let is_same = rewritten.is_some_and(|recorded| form.has_fingerprint(recorded))
        || is_same_schema(target, &target.form, &form, &stored).await?;
    Ok(is_same.then_some(stored.version))
}

/// The tags of a version, if a rule needs them.
async fn tags(subject: &Subject, version: Version, scope: &PolicyScope, target: &Target) -> Result<FieldTags> {
    if !scope.has_tags_rule() {
        return Ok(FieldTags::new());
    }
    let contract = target.session.connection.contract(subject, version).await?;
    Ok(tags_of(contract.get("metadata")))
}
