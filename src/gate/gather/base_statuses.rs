//! Gives the resources the statuses that they would have if the base were deployed.

use std::collections::{HashMap, HashSet};
use std::rc::Rc;

use super::dry_run::plan_resources;
use super::manifests::valid_manifests;
use super::offline::Examiner;
use crate::api::{DriftPolicy, EarlierVersion, Enforcement, LastApplied, SchemaStatus};
use crate::gate::compare::engine::SchemaReview;
use crate::gate::facts::resource::ResourceFacts;
use crate::gate::history::pasts::whole_past;
use crate::gate::matching::registered::matching_versions;
use crate::gate::remote::RegistryConnection;
use crate::reconcile::interface::{MAX_VERSIONS, Manifests, Planned, references_of, with_references};
use crate::reconcile::{ObjectKey, key_of};
use crate::registry::Stored;
use crate::repository::error::CommandError;
use crate::repository::past::base::Base;
use crate::repository::past::lineage;
use crate::repository::past::revision::PlacedSchema;
use crate::repository::past::schema_past::SchemaPast;
use crate::repository::resources::catalog::Catalog;
use crate::repository::resources::kind::Kind;
use crate::repository::resources::resource::{Resource, Role};
use crate::repository::resources::sets::DeploymentSet;
use crate::schema::{CanonicalForm, Subject};

/// The earlier revision of each resource of a set.
pub struct BaseResources<'a> {
    base: &'a Base,
    catalog: Rc<Catalog>,
    resources: Vec<ResourceFacts<'a>>,
    /// The Schemas that have a text in the base.
    pasts: HashMap<ObjectKey, (&'a PlacedSchema, &'a SchemaPast)>,
    /// Those of them whose text in the base may be a revert.
    possible_reverts: HashSet<ObjectKey>,
}

impl<'a> BaseResources<'a> {
    /// Takes the predecessors of the set's Schemas. From the base's main set, which is its first, it adds all other kinds
    /// and the *context*: the Schemas that are only loaded because others reference them.
    pub fn of(examiner: &mut Examiner<'a>, base: &'a Base, set: &DeploymentSet) -> BaseResources<'a> {
        let unit = examiner.unit;
        let predecessors =
            set.catalog.resources.iter().filter_map(|resource| unit.past_of(resource)?.predecessors.first());
        let mut resources: Vec<_> =
            predecessors.flat_map(|old| old.catalog.dependency_closure(&old.resource)).collect();
        let is_context =
            |resource: &Resource| matches!(resource.source.role, Role::Shadowed | Role::Cluster | Role::Context);
        resources
            .extend(base.tip.sets[0].own.iter().filter(|old| old.kind != Kind::Schema || is_context(old)).cloned());
        let mut seen = HashSet::new();
        resources.retain(|resource| seen.insert((resource.kind.clone(), resource.key.clone())));
        let catalog = Rc::new(Catalog::new(resources));

        let (mut pasts, mut possible_reverts) = (HashMap::new(), HashSet::new());
        for resource in set.catalog.of_kind(Kind::Schema) {
            let Some((placed, past)) = unit.placed(resource).zip(unit.past_of(resource)) else { continue };
            if past.versions().is_empty() {
                continue;
            }
            pasts.insert(resource.key.clone(), (placed, past));
            if SchemaReview::new(placed, past, unit.assumptions).is_some_and(|review| review.accepts_earlier_versions())
            {
                possible_reverts.insert(resource.key.clone());
            }
        }
        BaseResources { base, resources: examiner.validate_earlier(&catalog), catalog, pasts, possible_reverts }
    }
}

/// Fills in missing statuses from a dry run of the base, which stands for what is deployed. That gives each Schema its
/// `lastApplied`, and each consumer its referenced versions. Also lists in `input.unedited` the Schemas that have the
/// spec of the base.
pub async fn add_statuses_from_base(
    input: &mut Manifests,
    base: &BaseResources<'_>,
    remote: &RegistryConnection,
) -> Result<(), CommandError> {
    let mut before = valid_manifests(&base.catalog, &base.resources, remote);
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
        let (Some(status), Some((placed, past))) = (&mut schema.status, base.pasts.get(&key)) else { continue };
        if is_ownership_assumed(status) && base.base.has_full_history() {
            record_newest_own_version(status, whole_past(base.base, placed, past)?.versions(), remote).await?;
        } else if base.possible_reverts.contains(&key)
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

/// Whether the registry lacks the base's text, so that the dry run has taken the latest version for the last applied one.
fn is_ownership_assumed(status: &SchemaStatus) -> bool {
    let applied = status.last_applied.as_ref().map(|applied| applied.version);
    status.candidate.is_some()
        && status.earlier_version.is_none()
        && applied.is_some()
        && applied == status.latest_version
}

/// Replaces that assumption with the newest version that is one of the `texts` in git. Without one, the Schema has never
/// adopted its subject.
async fn record_newest_own_version(
    status: &mut SchemaStatus,
    texts: &[lineage::Version],
    remote: &RegistryConnection,
) -> Result<(), CommandError> {
    let Some(Ok(subject)) = status.subject.as_deref().map(Subject::parse) else { return Ok(()) };
    let connection = &remote.session.connection;
    for number in connection.versions(&subject).await?.into_iter().rev().take(MAX_VERSIONS) {
        let Some(stored) = connection.version(&subject, number).await? else { continue };
        let Ok(form) = CanonicalForm::read(stored.schema_type, &stored.text) else { continue };
        if is_among(&stored, &form, texts, &subject, remote).await? {
            if Some(number.number()) != status.latest_version {
                record_as_applied(status, &stored, form, &subject);
            }
            return Ok(());
        }
    }
    *status = SchemaStatus::default();
    Ok(())
}

fn record_as_applied(status: &mut SchemaStatus, version: &Stored, form: CanonicalForm, subject: &Subject) {
    status.references = references_of(version);
    let fingerprint = with_references(form, subject, &status.references).fingerprint().as_str().to_owned();
    let stored = Some(fingerprint.clone());
    status.last_applied =
        Some(LastApplied { fingerprint, version: version.version.number(), id: version.id.0, stored });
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

    record_as_applied(status, &latest, form, &subject);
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
