//! Checks a pending change against the policies of its registry. Reads only.
//!
//! If the registry has no previous version, a dry run compares with the one in git.

use super::precedents;
use crate::api::{Enforcement, ManagedKind, Reason, Schema, SchemaType};
use crate::matching::Namespace;
use crate::policy::{
    self, FirstVersionAdvice, Import, PolicyReview, PolicyScope, PolicySet, PriorVersions, Problem, Violation,
    next_tags,
};
use crate::reconcile::common::object::registry_name;
use crate::reconcile::env::GivenPolicies;
use crate::reconcile::failure::RegistryFailure;
use crate::reconcile::history::for_policies::{PastReader, policy_version, with_imports};
use crate::reconcile::schema::{Observed, SchemaState, Target, Update, contract};
use crate::reconcile::{Env, ObjectKey, Result, Session, key_of};
use crate::registry::Comparison;
use crate::registry::settings::Settings;
use crate::schema::Subject;

/// Checks a pending edit. Returns None for a text that has been applied or is the latest version, and on a replica.
pub async fn observe(
    schema: &Schema,
    observed: &Observed,
    target: &Target,
    state: &mut SchemaState,
) -> Result<Option<Update>> {
    let is_latest = observed.latest().is_some_and(|latest| latest.is_spec());
    if !observed.is_pending() || is_latest || observed.settings.is_replica {
        return Ok(None);
    }
    let GivenPolicies { mut scope, previous_version_in_git, .. } = policies_of(schema, target)?;
    let is_first = observed.latest().is_none() && observed.last_applied.is_none() && previous_version_in_git.is_none();
    let mut violations = Vec::new();
    if scope.has_policies() {
        violations = match judge(&key_of(schema), &mut scope, previous_version_in_git, observed, target, state).await {
            // A policy that only warns must not hold a change.
            Err(failure) if !scope.may_block() => policy::not_checked(&scope, &Problem::unchecked(&failure)),
            result => result?,
        };
    }
    let first_version_advice = if is_first { first_version_advice(&scope, observed, target).await } else { None };
    Ok(Some(Update::Policies(PolicyReview::new(violations, first_version_advice))))
}

/// Returns a Schema's policies. They come from the cache, because a connection outlives an edit of them.
fn policies_of(schema: &Schema, target: &Target) -> Result<GivenPolicies> {
    let env = &target.session.env;
    let key = key_of(schema);
    // The command line supplies the policies that it found in files.
    if let Some(given) = env.given_policies.get(&key) {
        return Ok(given.clone());
    }
    let sets = sets_of(&target.session.connection.registry, env)?;
    let scope = PolicyScope { is_key: target.is_key, ..scope_of(&key, &target.subject, sets, env) };
    Ok(GivenPolicies { scope, previous_version_in_git: None, content: None })
}

fn scope_of(schema: &ObjectKey, subject: &Subject, sets: Vec<PolicySet>, env: &Env) -> PolicyScope {
    let labels = env.resources.namespace(&schema.namespace).map(|info| info.labels.clone());
    PolicyScope {
        sets,
        subjects: vec![subject.without_default_context().to_owned()],
        namespace: Namespace { name: Some(schema.namespace.clone()), labels },
        ..PolicyScope::default()
    }
}

/// Returns the scope of another Schema, or None if it is not indexed.
fn scope_of_other(schema: &ObjectKey, subject: &Subject, env: &Env) -> Option<PolicyScope> {
    match env.given_policies.get(schema) {
        Some(given) => Some(given.scope.clone()),
        None => Some(scope_of(schema, subject, sets_of_schema(schema, env)?, env)),
    }
}

/// The policies that bind the users of a registry resource. Fails if they are unknown.
fn sets_of(key: &ObjectKey, env: &Env) -> Result<Vec<PolicySet>> {
    let cached = env.resources.registry(key);
    let Some(registry) = cached.as_ref().and_then(|cached| cached.known_part()) else {
        let message = format!("the policies of {} cannot be read; the change waits for them", registry_name(key));
        return Err(RegistryFailure::transient(Reason::RegistryNotFound, message));
    };
    // The policies of a ClusterSchemaRegistry may apply too. `bindings` has every resource whose rules do.
    let cluster_registries = env.resources.cluster_registries();
    let bindings = env.bindings(registry, &cluster_registries);
    bindings.require_known()?;
    Ok(bindings.sources().map(|(source, origin)| source.policy_set(origin)).collect())
}

/// Adds the policies of the Schemas that own the imported subjects.
fn add_sets_of_imports(scope: &mut PolicyScope, imports: &[Import], session: &Session) {
    let env = &session.env;
    let id = session.registry_id();
    for import in imports {
        let claimants = env.claimants(ManagedKind::Schema, &import.subject, &id);
        if let Some(owner) = claimants.first()
            && let Some(sets) = sets_of_schema(owner, env)
        {
            scope.sets_of_imports.insert(import.subject.clone(), sets);
        }
    }
}

/// Returns the policies of another Schema, or None if it is not indexed.
fn sets_of_schema(schema: &ObjectKey, env: &Env) -> Option<Vec<PolicySet>> {
    if let Some(given) = env.given_policies.get(schema) {
        return Some(given.scope.sets.clone());
    }
    let registry = env.index().claims(ManagedKind::Schema).claimant(schema)?.registry.clone();
    // If its policies cannot be read, the import counts as not covered by them, and so is checked.
    Some(sets_of(&registry, env).unwrap_or_default())
}

/// Reads the subject's effective settings, and applies the planned ones on top.
async fn settings(target: &Target) -> Result<Settings> {
    let mut settings = target.session.connection.effective_settings(&target.subject).await?;
    settings.extend(target.planned.clone());
    Ok(settings)
}

/// Reads the earlier versions and the imports, and returns the candidate's violations.
async fn judge(
    key: &ObjectKey,
    scope: &mut PolicyScope,
    previous_version_in_git: Option<policy::Version>,
    observed: &Observed,
    target: &Target,
    state: &mut SchemaState,
) -> Result<Vec<Violation>> {
    let connection = &*target.session.connection;
    let settings = settings(target).await?;
    scope.follow_alias(&target.subject, &settings);
    if scope.policies().next().is_none() {
        return Ok(Vec::new());
    }

    let mut reader = PastReader { connection, subject: &target.subject, scope, texts: &mut state.caches.texts };
    let registered = reader.before_next(observed.latest().map(|latest| latest.version)).await?;
    // The version in git may never have been registered. So the candidate is also checked without it, which can add a warning.
    let uses_version_in_git = registered.previous.is_none() && previous_version_in_git.is_some();
    let mut past = complete_past(registered, previous_version_in_git, observed);

    // Only a live version passes its metadata on. The spec's own tags count even where the registry drops them.
    let inherited = match &past.previous {
        Some(previous) if observed.latest().is_some() => Some(&previous.tags),
        _ => None,
    };
    let sent = contract::completed(&target.contract, &Default::default(), &observed.contract.undeclared);
    let tags = next_tags(sent.get("metadata"), inherited, &settings);
    let candidate = policy::Version { tags, ..with_imports(&target.as_stored(), connection).await? };
    add_sets_of_imports(scope, &candidate.imports, &target.session);

    let violations = violations_of(scope, candidate.clone(), past.clone(), uses_version_in_git, &target.session).await;
    // The search takes requests, so it runs only if it could change the result.
    if violations.iter().any(|violation| violation.rule.is_on_text() || violation.rule.is_about_tables()) {
        past.precedents = precedents::find(key, scope, scope_of_other, observed, target).await?;
    }
    if past.precedents.is_empty() {
        return Ok(violations);
    }
    Ok(violations_of(scope, candidate, past, uses_version_in_git, &target.session).await)
}

/// Runs the policies on a blocking thread.
async fn violations_of(
    scope: &PolicyScope,
    candidate: policy::Version,
    past: PriorVersions,
    uses_version_in_git: bool,
    session: &Session,
) -> Vec<Violation> {
    let owned = scope.clone();
    let work = move || {
        let mut violations = policy::judge(&owned, &candidate, &past);
        if uses_version_in_git && !violations.iter().any(Violation::blocks) {
            let registered = PriorVersions { precedents: past.precedents, ..PriorVersions::default() };
            violations
                .extend(policy::judge(&owned, &candidate, &registered).into_iter().find_map(downgrade_to_warning));
        }
        violations
    };
    let judged = session.blocking(work).await;
    judged.unwrap_or_else(|| policy::not_checked(scope, &Problem::unchecked("the check failed")))
}

/// Turns a violation that only git shows to be old into a warning.
fn downgrade_to_warning(violation: Violation) -> Option<Violation> {
    if !violation.blocks() {
        return None;
    }
    let fix =
        "the base has this too, but the registry lacks the subject, so an operator with this policy would reject it";
    let problem = Problem { fix: fix.into(), ..violation.problem.clone() };
    Some(Violation { enforcement: Enforcement::Warn, problem, ..violation })
}

/// Adds what is known of a subject for which the registry has no version.
fn complete_past(
    mut past: PriorVersions,
    previous_version_in_git: Option<policy::Version>,
    observed: &Observed,
) -> PriorVersions {
    past.previous = past.previous.or(previous_version_in_git);
    if past.previous.is_none()
        && let Some(applied) = &observed.last_applied
    {
        past.gap = Some(format!(
            "the registry no longer has version {} (restore it, or revert this edit until it is registered again)",
            applied.version
        ));
    }
    past
}

/// Looks for a choice in a first version that later versions cannot repair. It is only advice, so a failure returns None.
async fn first_version_advice(scope: &PolicyScope, observed: &Observed, target: &Target) -> Option<FirstVersionAdvice> {
    let session = &target.session;
    let declared = &observed.settings.levels;
    let is_json = target.candidate.schema_type == SchemaType::Json;
    // No advice for keys, or where the registry's JSON rules are unknown. The `apply` command (volatile statuses)
    // registers the version at once, after which only a JSON Schema has a remedy.
    if scope.is_key
        || (session.env.has_volatile_statuses && !is_json)
        || (is_json && !session.profile().profile.judges(SchemaType::Json))
    {
        return None;
    }
    let required = declared.required.iter().map(|(level, _)| *level).chain(scope.levels());
    let levels: Vec<_> = declared.due.or(observed.known_level()).into_iter().chain(required).collect();
    let version = policy_version(&target.as_stored(), &[]);
    let first_version_advice =
        session.blocking(move || policy::first_version_advice(&version, &levels)).await.flatten()?;

    if is_json {
        let settings = settings(target).await.ok()?;
        if Comparison::of(&settings).is_lenient {
            return None;
        }
    }
    Some(first_version_advice)
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use serde_json::json;

    use super::*;
    use crate::api::SchemaRegistry;
    use crate::reconcile::dry_run::loaded::environment;
    use crate::reconcile::dry_run::manifests::{MemoryStore, store};

    #[test]
    fn registry_resource_that_has_left_the_cache_is_not_taken_for_one_without_policies() {
        let registry = json!({"metadata": {"name": "main", "namespace": "shop"}, "spec": {"urls": ["http://a"]}});
        let registry: SchemaRegistry = serde_json::from_value(registry).unwrap();
        let objects = Arc::new(MemoryStore::default());
        let env = environment(objects.clone(), Default::default(), None);
        let key = key_of(&registry);

        let failure = sets_of(&key, &env).unwrap_err();
        assert!(failure.is_transient() && failure.to_string().contains(r#"SchemaRegistry "main""#), "{failure:?}");

        store(&objects.registries, registry);
        assert_eq!(sets_of(&key, &env).unwrap().len(), 1);
    }
}
