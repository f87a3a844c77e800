//! Resolves a Schema's references to versions in the registry. Reads only.
//!
//! A reference without a version number is updated when the schema changes or, with `follow: Always`, whenever its
//! subject has a new version. A Schema that adopts the latest version keeps that version's references.

use std::sync::Arc;
use std::time::Duration;

use super::earlier::has_same_content;
use super::equality::is_same_schema;
use crate::api::{Follow, ReferenceStatus, SchemaType};
use crate::findings::sentence;
use crate::reconcile::history::references::NamedReference;
use crate::reconcile::producer::lookup::{self, Answer, NoAnswerReason};
use crate::reconcile::producer::running_builds::is_import_path;
use crate::reconcile::schema::references::{
    AvailableVersion, DeclaredReference, choose, find_path, reject_mixed_versions, satisfies,
};
use crate::reconcile::schema::update::Resolution;
use crate::reconcile::schema::{Observed, SchemaState, Target, form_in, references_of, with_references};
use crate::reconcile::{Connection, InputError, RegistryFailure, Result};
use crate::registry::Stored;
use crate::schema::{CanonicalForm, Fingerprint, Subject, Version};

/// Stands for a version that is not chosen yet. Real versions start at 1.
const UNRESOLVED_VERSION: i64 = 0;

/// Why references were not resolved.
enum Unresolved {
    Input(InputError),
    Registry(RegistryFailure),
    /// The spec was just edited, and the same apply may change a referenced Schema within this time.
    Settling(Duration),
}

impl From<InputError> for Unresolved {
    fn from(error: InputError) -> Self {
        Unresolved::Input(error)
    }
}

impl From<RegistryFailure> for Unresolved {
    fn from(error: RegistryFailure) -> Self {
        Unresolved::Registry(error)
    }
}

/// A provisional fingerprint, so that `Observed::is_pending` is right even if the registry is unavailable.
pub fn estimate_fingerprint(
    declared: &[DeclaredReference],
    subject: &Subject,
    form: &CanonicalForm,
    applied: &[ReferenceStatus],
) -> Fingerprint {
    let form = if satisfies(subject, declared, applied) {
        with_references(form.clone(), subject, applied)
    } else {
        form.clone().with_references(
            subject,
            declared.iter().map(|reference| (reference.name.as_str(), reference.subject.as_str(), UNRESOLVED_VERSION)),
        )
    };
    form.fingerprint()
}

/// Resolves the references and adds them to the target. `applied` is `status.references`; `age` is the time since the
/// edit.
pub async fn resolve(
    observed: &Observed,
    target: &mut Target,
    applied: &[ReferenceStatus],
    age: Option<Duration>,
    state: &mut SchemaState,
) -> Result<Resolution> {
    let mut resolution = Resolution { declared: observed.inputs.declared.clone(), ..Resolution::default() };
    let replaces_lost_version = state.timers.misses_applied() && observed.replaces_missing_version();
    // If the registry lost the referenced versions too, they may come back under other numbers. So resolve the
    // references afresh, as after an edit.
    let is_pending = observed.is_pending() || (replaces_lost_version && !are_intact(target, applied).await?);
    match choose_versions(&mut resolution, observed, target, applied, age, is_pending).await {
        Ok(()) => state.timers.input_error = None,
        Err(Unresolved::Input(error)) => {
            resolution.error = Some((error.clone(), state.timers.input_error_age(&error, target.session.env.run)))
        }
        Err(Unresolved::Settling(left)) => resolution.settling = Some(left),
        Err(Unresolved::Registry(failure)) => return Err(failure),
    }
    Ok(resolution)
}

/// Whether each of these references still is the version with its recorded id.
async fn are_intact(target: &Target, references: &[ReferenceStatus]) -> Result<bool> {
    for reference in references {
        let subject = Subject::parse(&target.subject.qualify(&reference.subject));
        let (Ok(subject), Some(version)) = (subject, Version::new(reference.version)) else { continue };
        let stored = target.session.connection.version(&subject, version).await?;
        if stored.is_none_or(|stored| stored.id.0 != reference.id) {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Chooses a version for each reference, stores the choice in `resolution` and `target`, and validates it.
async fn choose_versions(
    resolution: &mut Resolution,
    observed: &Observed,
    target: &mut Target,
    applied: &[ReferenceStatus],
    age: Option<Duration>,
    is_pending: bool,
) -> Result<(), Unresolved> {
    let Resolution { declared, resolved, .. } = resolution;
    if declared.is_empty() {
        *resolved = observed.spec.fingerprint.clone().ok().map(|fingerprint| (Vec::new(), fingerprint));
        return Ok(());
    }
    if is_pending
        && !declared.iter().all(DeclaredReference::is_pinned)
        && let Some(left) = age.and_then(|age| observed.timings.reference_grace.checked_sub(age))
    {
        return Err(Unresolved::Settling(left));
    }

    for reference in declared.iter_mut().filter(|reference| reference.available == AvailableVersion::Unknown) {
        let latest = fetch(target, reference, None).await?;
        reference.available = AvailableVersion::Current(latest.version.number());
        reference.lookup_version = lookup_version(target, latest).await?;
    }

    // The registered references, if the schema itself has not changed.
    let mut unchanged = of_accepted_version(observed, target, declared).await?;
    let mut is_adopting = false;
    if unchanged.is_none() {
        unchanged = if is_pending { adoptable(target, declared).await? } else { Some(applied.to_vec()) };
        is_adopting = is_pending && unchanged.is_some();
    }
    let registered = unchanged.as_deref().unwrap_or_default();
    let versions = choose(declared, unchanged.as_deref())?;
    for (reference, version) in declared.iter().zip(versions) {
        let status = if is_adopting {
            adopted_reference(target, reference, version, registered).await?
        } else {
            chosen_reference(target, reference, version, if is_pending { &[] } else { applied }).await?
        };
        target.references.push(status);
    }
    spell_imports(target, registered);
    if target.is_key && !is_pending && target.references != applied && keeps_applied_content(observed, target).await? {
        target.references = applied.to_vec();
        for reference in declared.iter_mut().filter(|reference| !reference.is_pinned()) {
            let used = applied.iter().find(|used| used.name == reference.name);
            reference.available =
                used.map_or(reference.available.clone(), |used| AvailableVersion::Current(used.version));
        }
    }

    target.form = Arc::new(with_references((*target.form).clone(), &target.subject, &target.references));
    let fingerprint = target.form.fingerprint();
    let is_applied = observed.last_applied.as_ref().is_some_and(|applied| applied.fingerprint == fingerprint);
    *resolved = Some((target.references.clone(), fingerprint));
    if is_applied {
        return Ok(());
    }

    // If an indirect reference cannot be resolved, only the direct ones are validated.
    let referenced = target.referenced().await?.unwrap_or_default();
    let follows = declared.iter().any(|reference| reference.follow == Follow::Always && !reference.is_pinned());
    if follows {
        reject_cycle(target, &referenced)?;
    }
    if !is_adopting {
        reject_mixed_texts(target, all_references(target, &referenced)).await?;
    }
    Ok(())
}

/// Whether the chosen references have the texts of the last applied ones, as after the revert of a shared type. Following
/// them would give a key another id for nothing.
async fn keeps_applied_content(observed: &Observed, target: &Target) -> Result<bool> {
    let Some(applied) = &observed.last_applied else { return Ok(false) };
    match target.version(applied.version).await? {
        Some(stored) => has_same_content(target, &stored).await,
        None => Ok(false),
    }
}

/// Returns a reference as the adopted version has it. `follow: Always` applies from the next reconcile on.
async fn adopted_reference(
    target: &Target,
    declared: &DeclaredReference,
    chosen: i64,
    registered: &[ReferenceStatus],
) -> Result<ReferenceStatus, Unresolved> {
    let existing = registered.iter().find(|reference| reference.name == declared.name);
    let version = existing.map_or(chosen, |reference| reference.version);
    let id = adopted_id(target, declared, version).await?;
    Ok(ReferenceStatus { name: declared.name.clone(), subject: declared.subject.clone(), version, id })
}

/// Returns a reference to `version`. Reads its id from the registry, unless `applied` has it.
async fn chosen_reference(
    target: &Target,
    declared: &DeclaredReference,
    version: i64,
    applied: &[ReferenceStatus],
) -> Result<ReferenceStatus, Unresolved> {
    let id = match applied.iter().find(|reference| reference.name == declared.name && reference.version == version) {
        Some(known) => known.id,
        None => fetch(target, declared, Some(version)).await?.id.0,
    };
    Ok(ReferenceStatus { name: declared.name.clone(), subject: declared.subject.clone(), version, id })
}

/// Chooses whether the subject of each Protobuf import is written with its context.
///
/// A serializer omits the context, and the lookup compares that spelling. So a new version omits it too, while a
/// version with the `registered` references keeps its spelling.
fn spell_imports(target: &mut Target, registered: &[ReferenceStatus]) {
    if !target.references_by_lookup() {
        return;
    }
    let registered_as = |chosen: &ReferenceStatus| {
        registered.iter().find(|other| other.name == chosen.name && other.version == chosen.version)
    };
    let is_new_version = target.references.iter().any(|chosen| registered_as(chosen).is_none());
    for reference in &mut target.references {
        // Only for a subject that is named after the import path, as serializers name it.
        if target.subject.qualify(&reference.subject) == target.subject.qualify(&reference.name) {
            reference.subject = match registered_as(reference) {
                Some(registered) if !is_new_version => registered.subject.clone(),
                _ => reference.name.clone(),
            };
        }
    }
}

/// The older version that a producer's lookup returns for the text of an import.
async fn lookup_version(target: &Target, import: Stored) -> Result<Option<i64>> {
    let version = import.version;
    if version == Version::FIRST || !target.references_by_lookup() || !is_import_path(&import.subject) {
        return Ok(None);
    }
    let ask = async {
        let requests = lookup::requests_for(&target.session, import).await?;
        // The answer decides which version is referenced, so none is reused.
        let known = None;
        lookup::send(&target.session.connection, &requests, target.candidate.normalize == Some(true), known).await
    };
    match ask.await {
        Ok(Answer::Found(found)) if found < version => Ok(Some(found.number())),
        // Retry after a transient failure. Returning None would update a `follow: Always` reference to a newer version
        // that has the same text.
        Err(NoAnswerReason::Failed(failure)) if failure.is_transient() => Err(failure),
        _ => Ok(None),
    }
}

/// Fails if two versions of one import are used, unless the registry's lookup treats them as the same text.
async fn reject_mixed_texts(target: &Target, mut used: Vec<(&str, ReferenceStatus)>) -> Result<(), Unresolved> {
    for (referrer, reference) in &mut used {
        if let Ok(referrer) = Subject::parse(referrer) {
            reference.subject = referrer.qualify(&reference.subject);
        }
    }
    let Err(conflict) = reject_mixed_versions(&used) else { return Ok(()) };
    if !target.references_by_lookup() {
        return Err(conflict.into());
    }
    for (_, reference) in &mut used {
        if let Some(import) = referenced_version(target, reference).await? {
            reference.version = lookup_version(target, import).await?.unwrap_or(reference.version);
        }
    }
    reject_mixed_versions(&used).map_err(|_| conflict.into())
}

async fn referenced_version(target: &Target, reference: &ReferenceStatus) -> Result<Option<Stored>> {
    let subject = Subject::parse(&target.subject.qualify(&reference.subject));
    let (Ok(subject), Some(version)) = (subject, Version::new(reference.version)) else { return Ok(None) };
    target.session.connection.version(&subject, version).await
}

/// The direct and indirect references that have a version number, each with the subject that declares it.
fn all_references<'a>(target: &'a Target, referenced: &'a [NamedReference]) -> Vec<(&'a str, ReferenceStatus)> {
    let mut all = Vec::new();
    for NamedReference { stored, .. } in referenced {
        for reference in references_of(stored) {
            all.push((stored.subject.as_str(), reference));
        }
    }
    for reference in &target.references {
        all.push((target.subject.as_str(), reference.clone()));
    }
    // A stored reference to "latest" has the version -1.
    all.retain(|(_, reference)| reference.version > 0);
    all
}

/// The references of the subject's latest version, if that version is this spec. Without this, a recreated resource
/// would differ from its own version as soon as a referenced subject has a newer one.
async fn adoptable(target: &Target, declared: &[DeclaredReference]) -> Result<Option<Vec<ReferenceStatus>>> {
    let Some(latest) = target.session.connection.latest(&target.subject).await? else { return Ok(None) };
    references_if_spec(target, declared, &latest).await
}

/// The references of the accepted earlier version, if that is still this spec. It is no edit, so they stay.
async fn of_accepted_version(
    observed: &Observed,
    target: &Target,
    declared: &[DeclaredReference],
) -> Result<Option<Vec<ReferenceStatus>>> {
    let accepted = observed.provenance.accepted_earlier.and_then(|accepted| Version::new(accepted.version));
    let Some(version) = accepted else { return Ok(None) };
    let Some(stored) = target.version(version).await? else { return Ok(None) };
    references_if_spec(target, declared, &stored).await
}

async fn references_if_spec(
    target: &Target,
    declared: &[DeclaredReference],
    stored: &Stored,
) -> Result<Option<Vec<ReferenceStatus>>> {
    let references = references_of(stored);
    if !satisfies(&target.subject, declared, &references) {
        return Ok(None);
    }
    let ours = with_references((*target.form).clone(), &target.subject, &references);
    let is_same = match form_in(target, stored).await {
        Some(theirs) => is_same_schema(target, &ours, &theirs, stored).await?,
        None => false,
    };
    // The texts may differ in a way that the registry ignores, so ask its lookup too.
    if is_same || target.lookup(&references).await? == Some(stored.version) {
        return Ok(Some(references));
    }
    Ok(None)
}

/// The id of a version that the adopted one references. Also looks among soft-deleted versions, where a restore from a
/// backup may have put it.
async fn adopted_id(target: &Target, declared: &DeclaredReference, version: i64) -> Result<i64, Unresolved> {
    let missing = match fetch(target, declared, Some(version)).await {
        Err(Unresolved::Input(missing @ InputError::VersionNotFound { .. })) => missing,
        result => return Ok(result?.id.0),
    };
    let Ok(subject) = Subject::parse(&target.subject.qualify(&declared.subject)) else { return Err(missing.into()) };
    let deleted = target.session.connection.version_even_if_deleted(&subject, version).await?;
    Ok(deleted.ok_or(missing)?.id.0)
}

async fn fetch(target: &Target, declared: &DeclaredReference, version: Option<i64>) -> Result<Stored, Unresolved> {
    let from = (&target.subject, target.candidate.schema_type);
    fetch_referenced(&target.session.connection, from, declared, version).await?.map_err(Unresolved::Input)
}

/// Reads a referenced version, or the latest one, for a schema in the subject `from` with the format `expected`. The
/// outer error is a failed request, and the inner one an unusable reference.
pub async fn fetch_referenced(
    connection: &Connection,
    (from, expected): (&Subject, SchemaType),
    declared: &DeclaredReference,
    version: Option<i64>,
) -> Result<Result<Stored, InputError>> {
    let reference = declared.name.clone();
    let missing =
        InputError::VersionNotFound { reference: reference.clone(), subject: declared.subject.clone(), version };
    let Ok(subject) = Subject::parse(&from.qualify(&declared.subject)) else { return Ok(Err(missing)) };

    let stored = match planned_or_stored(connection, &subject, version).await {
        Ok(Some(stored)) => stored,
        Ok(None) => return Ok(Err(missing)),
        Err(failure) => {
            let message = sentence!("reference {reference:?}: {}", failure.message);
            return Err(RegistryFailure { message, ..failure });
        }
    };
    if stored.schema_type != expected {
        return Ok(Err(InputError::OtherType { reference, found: stored.schema_type, expected }));
    }
    connection.versions.insert(&subject, &stored);
    Ok(Ok(stored))
}

/// Reads the version with this number, or the latest one. A version that a dry run has planned takes precedence.
async fn planned_or_stored(connection: &Connection, subject: &Subject, number: Option<i64>) -> Result<Option<Stored>> {
    if let Some(planned) = connection.versions.planned(subject)
        && number.is_none_or(|number| number == planned.version.number())
    {
        return Ok(Some(planned));
    }
    let Some(number) = number else { return connection.latest(subject).await };
    match Version::new(number) {
        Some(version) => connection.version(subject, version).await,
        None => Ok(None),
    }
}

/// Fails if the references lead back to the subject. Subjects that follow each other would register versions forever.
fn reject_cycle(target: &Target, referenced: &[NamedReference]) -> Result<(), Unresolved> {
    let own = target.subject.without_default_context();
    let edges = |from: &str| referenced_subjects(from, target, referenced);
    match find_path(own, edges, |subject| subject == own) {
        Some(cycle) => Err(InputError::Cycle(cycle).into()),
        None => Ok(()),
    }
}

/// Lists the subjects that the subject `from` references directly.
fn referenced_subjects(from: &str, target: &Target, referenced: &[NamedReference]) -> Vec<String> {
    let Ok(subject) = Subject::parse(from) else { return Vec::new() };
    let direct = if from == target.subject.without_default_context() {
        target.stored_references()
    } else {
        let versions = referenced.iter().filter(|named| named.stored.subject == from);
        versions.flat_map(|named| named.stored.references.clone()).collect()
    };
    direct.iter().map(|reference| subject.qualify(&reference.subject)).collect()
}
