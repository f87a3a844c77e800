//! Reads one subject, and locates the spec and the last applied version in it.

use super::{equality, identify, migrate, type_clash};
use crate::api::{Adoption, Level, Mode};
use crate::compat::diff::{Changes, Content};
use crate::reconcile::connection::profile::choose;
use crate::reconcile::connection::{data_loss, trust};
use crate::reconcile::failure::RegistryFailure;
use crate::reconcile::schema::canonical::{form_in, references_of, with_references};
use crate::reconcile::schema::observed::{Applied, Latest, Observed, Sameness, SubjectSnapshot};
use crate::reconcile::schema::state::{Found, SchemaState};
use crate::reconcile::schema::target::Target;
use crate::registry::{Implementation, LevelInForce, LevelSource, RegistryError, Stored};
use crate::schema::{CanonicalForm, Fingerprint, Version};

/// The placeholder for a level that may not be read.
const UNKNOWN_LEVEL: LevelInForce =
    LevelInForce { level: Level::Backward, source: LevelSource::RegistryDefault, own: None };

pub async fn reading(
    observed: &mut Observed,
    target: &Target,
    state: &mut SchemaState,
) -> Result<SubjectSnapshot, RegistryFailure> {
    let Target { session, subject, .. } = target;
    let connection = &session.connection;
    let stored = connection.track(connection.client.latest(subject).await)?;
    let form = match &stored {
        Some(stored) => form_in(target, stored).await,
        None => None,
    };
    if let Some(stored) = &stored
        && state.has_earlier_write(observed)
    {
        state.take_in_earlier_write(observed, stored, form.as_ref());
    }
    migrate::by_stored(observed, target, stored.as_ref()).await?;
    migrate::for_override(observed, &target.form, form.as_ref());
    if let (Some(stored), Some(form)) = (&stored, &form)
        && let Some(own) = identify::recover_interrupted(observed, target, stored, form).await?
    {
        (state.unreported, observed.last_applied) = (Some(own.clone()), Some(own));
    }
    let (latest, spec_at) = match &stored {
        Some(stored) => locate(observed, target, stored, form.as_ref(), state).await.map(|it| (Some(it.0), it.1))?,
        None => (None, None),
    };
    let is_spec = latest.as_ref().is_some_and(|latest| latest.sameness != Sameness::Other);
    if is_spec || latest.is_none() {
        state.texts.forget();
        state.judged = None;
    }
    if !is_spec && spec_at.is_none() && observed.is_pending() {
        observed.inputs.type_clash = type_clash::find(target, stored.as_ref()).await;
    }
    let applied_is_there = is_spec || applied_is_there(observed, target, stored.as_ref(), spec_at).await?;
    // The registry may have restarted since the session began.
    if !is_spec {
        trust::check_ready(connection).await?;
    }
    let has_other_id = observed
        .last_applied
        .as_ref()
        .zip(stored.as_ref())
        .is_some_and(|(applied, latest)| latest.version <= applied.version && latest.id != applied.id);
    if !applied_is_there || has_other_id {
        trust::check_identity(connection, &session.env, data_loss::CONCLUSIVE).await?;
    }
    // A read-back reuses the level and mode from before the write.
    let known = observed.reading().map(|before| (before.level_is_known.then_some(before.level), before.mode));
    let (level, mode) = match known {
        Some(known) => known,
        None => (level(target).await?, mode(target, latest.as_ref()).await?),
    };
    let capabilities = connection.client.capabilities();
    let lags = spec_at > latest.as_ref().map(|latest| latest.version);
    let management = connection.management;
    let server = &session.server;
    let engine_binds = choose(server.implementation, server.version.as_deref()).binds(session.verdict);
    let is_ignored = latest.as_ref().is_some_and(|latest| latest.sameness == Sameness::SameToRegistry);
    let needs_review = !is_spec && spec_at.is_none() && observed.spec.adoption == Adoption::IfLatest;
    let differs = stored.as_ref().filter(|_| needs_review || is_ignored);
    let (from_latest, lost) = match differs {
        Some(stored) => differences(observed, target, stored, is_ignored).await?,
        None => (None, None),
    };
    let has_references = !target.references.is_empty() || latest.as_ref().is_some_and(|latest| latest.refers);
    Ok(SubjectSnapshot {
        management,
        latest,
        spec_at,
        lags,
        applied_is_there,
        level: level.unwrap_or(UNKNOWN_LEVEL),
        level_is_known: level.is_some(),
        can_check: !(has_references && server.implementation == Implementation::Apicurio
            || target.has_planned_reference()),
        mode,
        can_make_latest: capabilities.make_latest,
        one_type_a_subject: capabilities.one_type_a_subject,
        engine_binds,
        from_latest,
        lost,
    })
}

/// Compares the spec with the latest version. If they differ, also returns the older version that is the spec.
async fn locate(
    observed: &mut Observed,
    target: &Target,
    stored: &Stored,
    form: Option<&CanonicalForm>,
    state: &mut SchemaState,
) -> Result<(Latest, Option<Version>), RegistryFailure> {
    let stored_as = form.map(CanonicalForm::fingerprint).filter(|it| observed.spec.fingerprint.as_ref() != Ok(it));
    let was_registered = was_registered_as(observed, stored, stored_as.as_ref());
    let has_schema = match form {
        Some(form) => equality::is_same_schema(target, &target.form, form, stored).await?,
        None => false,
    };
    let contract = equality::compare_contract(observed, target, stored.version).await?;
    let is_known = has_schema || was_registered || target.has_planned_reference();
    let looked_up = if is_known { None } else { target.lookup(&target.references).await? };
    let is_taken_for_schema = has_schema || (looked_up == Some(stored.version) && may_be_taken_for(target, stored));
    let sameness = match is_taken_for_schema && contract.holds() {
        true if has_schema && contract.difference.is_empty() => Sameness::Same,
        is_taken if is_taken || was_registered => Sameness::SameToRegistry,
        _ => Sameness::Other,
    };
    (observed.contract.difference, observed.contract.undeclared) = (contract.difference, contract.undeclared);
    let latest = Latest {
        version: stored.version,
        id: stored.id,
        schema_type: stored.schema_type,
        sameness,
        refers: !stored.references.is_empty(),
        has_same_text: form.is_some_and(|form| form.has_same_text(&target.form)),
        stored: stored_as,
    };
    if sameness != Sameness::Other {
        return Ok((latest, None));
    }
    state.texts.keep(stored);
    let mut found = Found { spec: None, schema: looked_up.filter(|version| *version != stored.version) };
    // The lookup ignores the contract.
    if let Some(version) = found.schema {
        let contract = equality::compare_contract(observed, target, version).await?;
        found.spec = (contract.holds() || contract.lacks_only_rules()).then_some(version);
    }
    if found.spec.is_none() && (observed.is_pending() || observed.provenance.is_restored) {
        let Found { spec, schema } = identify::find_in_history(observed, target, stored, state).await?;
        found = Found { spec, schema: schema.or(found.schema) };
    }
    identify::recover_applied(observed, target, stored.version, found.spec).await?;
    // Another contract does not make the text of an older version new.
    let is_stale = observed.last_applied.is_none() && !is_taken_for_schema && !observed.settings.is_replica;
    Ok((latest, found.spec.or(found.schema.filter(|_| is_stale))))
}

/// Whether a lookup's match counts. It may ignore the format, or match the resolved text without its references.
fn may_be_taken_for(target: &Target, stored: &Stored) -> bool {
    let registered = with_references((*target.form).clone(), &target.subject, &references_of(stored));
    stored.schema_type == target.candidate.schema_type
        && (target.references.is_empty() || registered.references() == target.form.references())
}

/// The differences between the spec and an external latest version, and the external changes that would be lost.
async fn differences(
    observed: &mut Observed,
    target: &Target,
    latest: &Stored,
    is_ignored: bool,
) -> Result<(Option<Changes>, Option<Changes>), RegistryFailure> {
    let is_foreign = |applied: &Applied| latest.version > applied.version && observed.is_pending();
    let base = match &observed.last_applied {
        _ if is_ignored => None,
        Some(applied) if is_foreign(applied) => {
            let Some(stored) = target.version(applied.version).await? else { return Ok((None, None)) };
            if !observed.contract.difference.is_empty() {
                observed.contract.lost =
                    observed.contract.difference.since(&target.stored_contract(stored.version).await?);
            }
            linked_form(target, &stored).await?
        }
        Some(_) => return Ok((None, None)),
        None => None,
    };
    let Some(theirs) = linked_form(target, latest).await? else { return Ok((None, None)) };
    let ours = equality::linked(target, (*target.form).clone(), &target.as_stored()).await?;
    let diff = target.session.blocking(move || {
        let (their_content, our_content) = (Content::of(&theirs)?, Content::of(&ours)?);
        let lost = base.and_then(|base| match base == theirs {
            // The other client changed only the contract.
            true => Some(Changes::default()),
            false => their_content.changes_that_are_not_in(&Content::of(&base)?, &our_content),
        });
        Some((diff_references(their_content.changes_to(&our_content), &theirs, &ours), lost))
    });
    Ok(diff.await.flatten().map_or((None, None), |(from_latest, lost)| (Some(from_latest), lost)))
}

async fn linked_form(target: &Target, stored: &Stored) -> Result<Option<CanonicalForm>, RegistryFailure> {
    match form_in(target, stored).await {
        Some(form) => equality::linked(target, form, stored).await.map(Some),
        None => Ok(None),
    }
}

/// Adds the references that differ to a list of changes.
fn diff_references(mut changes: Changes, from: &CanonicalForm, to: &CanonicalForm) -> Changes {
    let describe = |(name, subject, version): &(String, String, i64)| {
        format!("reference {name:?} to version {version} of {subject:?}")
    };
    changes.added.extend(to.references().difference(from.references()).map(describe));
    changes.removed.extend(from.references().difference(to.references()).map(describe));
    changes
}

/// The effective level; None if the account may not read it.
pub async fn level(target: &Target) -> Result<Option<LevelInForce>, RegistryFailure> {
    let connection = &target.session.connection;
    match connection.client.level(&target.subject, &target.session.server.global).await {
        Err(RegistryError::Forbidden { .. }) => Ok(None),
        result => connection.track(result).map(Some),
    }
}

/// The mode matters only where something may be written.
async fn mode(target: &Target, latest: Option<&Latest>) -> Result<Mode, RegistryFailure> {
    if latest.is_some_and(|latest| latest.sameness != Sameness::Other) {
        return Ok(Mode::Readwrite);
    }
    let connection = &target.session.connection;
    connection.track(connection.client.mode(&target.subject).await)
}

/// Whether an earlier register call returned this version for the spec. Compares the text too, because a wiped registry
/// reuses ids.
fn was_registered_as(observed: &Observed, latest: &Stored, stored_as: Option<&Fingerprint>) -> bool {
    let applied = observed.last_applied.as_ref().filter(|_| !observed.is_pending());
    applied.is_some_and(|applied| {
        (applied.version, applied.id) == (latest.version, latest.id)
            && stored_as.is_some()
            && applied.stored.as_ref() == stored_as
    })
}

/// Whether the last applied version still exists with the same content. Called if the latest version is not the spec.
async fn applied_is_there(
    observed: &Observed,
    target: &Target,
    latest: Option<&Stored>,
    spec_at: Option<Version>,
) -> Result<bool, RegistryFailure> {
    let Some(applied) = &observed.last_applied else { return Ok(true) };
    let Some(latest) = latest else { return Ok(false) };
    if latest.version <= applied.version {
        // With an unchanged spec, this version is already known to differ.
        return Ok(latest.version == applied.version
            && observed.is_pending()
            && is_applied(applied, target, latest).await);
    }
    if spec_at == Some(applied.version) && !observed.is_pending() {
        return Ok(true);
    }
    match target.version(applied.version).await? {
        Some(stored) => Ok(is_applied(applied, target, &stored).await),
        None => Ok(false),
    }
}

/// Compares by fingerprint, or by id if the stored text does not parse.
async fn is_applied(applied: &Applied, target: &Target, stored: &Stored) -> bool {
    let Some(form) = form_in(target, stored).await else { return stored.id == applied.id };

    applied.stored.iter().chain([&applied.fingerprint]).any(|recorded| form.has_fingerprint(recorded.as_str()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::SchemaType;
    use crate::schema::SchemaId;

    #[test]
    fn what_the_registry_took_for_the_spec_stays_taken_while_its_text_does() {
        let fingerprint = |text: &str| CanonicalForm::read(SchemaType::Avro, text).unwrap().fingerprint();
        let (int, long, string) = (fingerprint("\"int\""), fingerprint("\"long\""), fingerprint("\"string\""));
        let stored = |version: i64, id: i64| Stored {
            subject: "orders-value".into(),
            version: Version::new(version).unwrap(),
            id: SchemaId(id),
            schema_type: SchemaType::Avro,
            text: "\"long\"".into(),
            references: Vec::new(),
            properties: Default::default(),
        };
        // The spec is int, and the registry stored long.
        let is_taken =
            |spec: &Fingerprint, applied: Option<&Fingerprint>, latest: Stored, stored_as: Option<&Fingerprint>| {
                let applied = Applied {
                    fingerprint: int.clone(),
                    version: Version::new(2).unwrap(),
                    id: SchemaId(7),
                    stored: applied.cloned(),
                };
                let observed = crate::reconcile::schema::state::tests::seen_with(spec.clone(), Some(applied));
                was_registered_as(&observed, &latest, stored_as)
            };
        assert!(is_taken(&int, Some(&long), stored(2, 7), Some(&long)));
        assert!(!is_taken(&int, None, stored(2, 7), Some(&long)), "it was never taken for it");
        assert!(!is_taken(&string, Some(&long), stored(2, 7), Some(&long)), "another spec");
        assert!(!is_taken(&int, Some(&long), stored(3, 7), Some(&long)), "another version");
        assert!(!is_taken(&int, Some(&long), stored(2, 8), Some(&long)), "another id");
        assert!(!is_taken(&int, Some(&long), stored(2, 7), Some(&string)), "another text, as after a wipe");
        assert!(!is_taken(&int, Some(&long), stored(2, 7), None), "a text that cannot be read");
    }
}
