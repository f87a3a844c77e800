//! Reads one subject, and locates the spec and the last applied version in it.

use super::canonical::{form_in, references_of, with_references};
use super::contract::{self, Match};
use super::identify;
use super::observed::{Applied, Latest, Observed, Sameness, SubjectSnapshot};
use super::state::SchemaState;
use super::target::Target;
use crate::api::{Adoption, Level, Mode};
use crate::compat::diff::{Changes, Content};
use crate::reconcile::error::RegistryFailure;
use crate::reconcile::profile::choose;
use crate::reconcile::{identity, trust};
use crate::registry::{Implementation, LevelInForce, LevelSource, Lookup, RegistryError, Stored};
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
    identify::migrate_applied(observed, target).await?;
    let (mut latest, mut spec_at) = (None, None);
    if let Some(stored) = &stored {
        let is_spec = form.as_ref() == Some(&*target.form);

        let stored_as =
            form.as_ref().filter(|_| !is_spec || !target.contract.is_empty()).map(CanonicalForm::fingerprint);
        let found = if is_spec {
            (Sameness::Same, None)
        } else {
            sameness(observed, target, stored, stored_as.as_ref()).await?
        };
        spec_at = found.1;
        // Normalization qualifies imported type names, which the canonical form can only guess.
        let is_qualified = found.0 == Sameness::SameToRegistry
            && session.server.implementation == Implementation::Confluent
            && (stored.schema_type, target.candidate.normalize) == (crate::api::SchemaType::Protobuf, Some(true))
            && !target.references.is_empty();
        let mut sameness = if is_qualified { Sameness::Same } else { found.0 };
        if sameness != Sameness::Other {
            sameness = with_contract(sameness, observed, target, stored, stored_as.as_ref()).await?;
        }
        // The lookup ignores the contract.
        if let Some(version) = spec_at
            && contract::compare(target, version).await? == Match::Different
        {
            spec_at = None;
        }
        latest = Some(Latest {
            version: stored.version,
            id: stored.id,
            schema_type: stored.schema_type,
            sameness,
            refers: !stored.references.is_empty(),
            has_same_text: form.as_ref().is_some_and(|form| form.canonical() == target.form.canonical()),
            stored: stored_as,
        });
    }
    let is_spec = latest.as_ref().is_some_and(|latest| latest.sameness != Sameness::Other);
    match stored.as_ref().filter(|_| !is_spec) {
        Some(latest) => {
            state.texts.keep(latest);
            if spec_at.is_none() && (observed.is_pending() || observed.provenance.is_restored) {
                spec_at = identify::find_in_history(target, latest, state).await?;
            }
            identify::recover_applied(observed, target, latest.version, spec_at).await?;
        }
        None => {
            state.texts.forget();
            state.judged = None;
        }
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
        trust::check_identity(connection, &session.env, identity::CONCLUSIVE).await?;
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
    let engine_binds = choose(server.implementation, server.version.as_deref()).binds(connection.verdict);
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

/// Takes the declared contract into account for a latest version whose text matches.
async fn with_contract(
    of_text: Sameness,
    observed: &mut Observed,
    target: &Target,
    latest: &Stored,
    stored_as: Option<&Fingerprint>,
) -> Result<Sameness, RegistryFailure> {
    let found = contract::compare(target, latest.version).await?;
    observed.settings.contract_differs = found != Match::Equal;
    Ok(match found {
        Match::Equal => of_text,
        _ if found == Match::Unsupported || was_registered_as(observed, latest, stored_as) => Sameness::SameToRegistry,
        _ => Sameness::Other,
    })
}

/// The differences between the spec and an external latest version, and the external changes that would be lost.
async fn differences(
    observed: &Observed,
    target: &Target,
    latest: &Stored,
    is_ignored: bool,
) -> Result<(Option<Changes>, Option<Changes>), RegistryFailure> {
    let is_foreign = |applied: &Applied| latest.version > applied.version && observed.is_pending();
    let base = match &observed.last_applied {
        _ if is_ignored => None,
        Some(applied) if is_foreign(applied) => {
            let Some(stored) = target.version(applied.version).await? else { return Ok((None, None)) };
            form_in(target, &stored).await
        }
        Some(_) => return Ok((None, None)),
        None => None,
    };
    let Some(theirs) = form_in(target, latest).await else { return Ok((None, None)) };
    let ours = target.form.clone();
    let diff = target.session.blocking(move || {
        let (their_content, our_content) = (Content::of(&theirs)?, Content::of(&ours)?);
        let lost = base.and_then(|base| their_content.changes_that_are_not_in(&Content::of(&base)?, &our_content));
        Some((diff_references(their_content.changes_to(&our_content), &theirs, &ours), lost))
    });
    Ok(diff.await.flatten().map_or((None, None), |(from_latest, lost)| (Some(from_latest), lost)))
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

/// Looks the spec up in the registry. Returns whether it matches the latest version, and otherwise the version that
/// does.
async fn sameness(
    observed: &Observed,
    target: &Target,
    latest: &Stored,
    stored_as: Option<&Fingerprint>,
) -> Result<(Sameness, Option<Version>), RegistryFailure> {
    if was_registered_as(observed, latest, stored_as) {
        return Ok((Sameness::SameToRegistry, None));
    }
    if target.has_planned_reference() {
        return Ok((Sameness::Other, None));
    }
    let normalize = target.candidate.normalize.unwrap_or(false);
    // A registry that stored one form can miss a lookup of the other.
    for normalize in [normalize, !normalize] {
        let connection = &target.session.connection;
        let lookup = connection.client.lookup_submission(&target.subject, target.submission(), normalize).await;
        // The register call will hit the same error, and its failures are counted.
        if let Err(RegistryError::CandidateFailed { .. }) = lookup {
            break;
        }
        match connection.track(lookup)? {
            // A version that is served as another format never equals the spec.
            Lookup::Found(version) if version == latest.version => {
                // A lookup may match on the resolved text alone; declared references still have to be registered.
                let registered = with_references((*target.form).clone(), &target.subject, &references_of(latest));
                let has_references = target.references.is_empty() || registered == *target.form;
                let is_same = latest.schema_type == target.candidate.schema_type && has_references;
                return Ok((if is_same { Sameness::SameToRegistry } else { Sameness::Other }, None));
            }
            Lookup::Found(version) => return Ok((Sameness::Other, Some(version))),
            Lookup::Absent => {}
            Lookup::Invalid(_) => break,
        }
    }
    Ok((Sameness::Other, None))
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

    let stored_as = form.fingerprint();
    stored_as == applied.fingerprint || applied.stored == Some(stored_as)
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
