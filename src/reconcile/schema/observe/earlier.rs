//! Reads what the planner needs to know about a spec that is an earlier version of its subject. Reads only.

use super::equality::{Baseline, compare_contract, is_lookup_reliable};
use crate::api::{EarlierSchema, EarlierVersion, Reason, SchemaStatus};
use crate::reconcile::consumer::source::ConsumerSchema;
use crate::reconcile::history::references::{self, borrowed};
use crate::reconcile::history::{self, Texts};
use crate::reconcile::schema::observed::EarlierMatch;
use crate::reconcile::schema::references::{DeclaredReference, satisfies};
use crate::reconcile::schema::{Observed, Target, form_in, references_of, with_references};
use crate::reconcile::{Result, has_reason};
use crate::registry::Stored;
use crate::schema::order::has_same_order;
use crate::schema::{CanonicalForm, Fingerprint, Subject, Version};

/// Whether the spec, which has this `form` and these `declared` references, is the earlier version in `status`.
pub fn is_accepted_text(
    status: &SchemaStatus,
    subject: &Subject,
    form: &CanonicalForm,
    declared: &[DeclaredReference],
    is_edited: bool,
) -> bool {
    match &status.earlier_schema {
        Some(accepted) => {
            satisfies(subject, declared, &accepted.references)
                && with_references(form.clone(), subject, &accepted.references).has_fingerprint(&accepted.fingerprint)
        }
        // A stored status may be from before this record.
        None => {
            let reasons = [Reason::EarlierVersion, Reason::AwaitingReadback, Reason::VersionMissing];
            !is_edited && reasons.into_iter().any(|reason| has_reason(&status.conditions, reason))
        }
    }
}

/// The fingerprints with which `status` has accepted this generation as an earlier version.
pub fn settled_as(status: &SchemaStatus, generation: Option<i64>) -> Vec<Fingerprint> {
    let recorded = status.earlier_schema.as_ref().filter(|accepted| Some(accepted.generation) == generation);
    // The candidate differs from the record if it references the same texts under other version numbers.
    let is_ready = status.observed_generation == generation && has_reason(&status.conditions, Reason::EarlierVersion);
    let candidate = status.candidate.as_deref().filter(|_| is_ready);
    let recorded = recorded.map(|accepted| accepted.fingerprint.as_str());
    recorded.into_iter().chain(candidate).map(Fingerprint::from_status).collect()
}

/// The accepted earlier version, if the spec still is that one, and the subject no longer has it.
pub async fn missing(observed: &Observed, target: &Target) -> Result<Option<Version>> {
    let provenance = &observed.provenance;
    let Some(accepted) = provenance.accepted_earlier.filter(|_| provenance.is_accepted_text) else { return Ok(None) };
    let Some(version) = Version::new(accepted.version) else { return Ok(None) };
    let is_there = target.version(version).await?.is_some_and(|stored| stored.id.0 == accepted.id);
    Ok(if is_there { None } else { Some(version) })
}

/// Describes a version that seems to be the spec. None unless the spec's producers may write its id.
pub async fn describe(
    baseline: &Baseline<'_>,
    version: Version,
    latest: &Stored,
    texts: &mut Texts,
) -> Result<Option<(EarlierMatch, Box<EarlierSchema>)>> {
    let target = baseline.target;
    let connection = &target.session.connection;
    let Some(earlier) = history::stored(connection, &target.subject, version, texts).await? else { return Ok(None) };
    // The registry's lookup may ignore the format, the references and the order, and the search tolerates missing rules.
    let is_spec = (is_lookup_reliable(target, &earlier) || has_same_content(target, &earlier).await?)
        && has_same_order(earlier.schema_type, &earlier.text, &target.candidate.text)
        && compare_contract(baseline, version).await?.holds();
    if !is_spec {
        return Ok(None);
    }

    let is_readable_by_latest = match (source(target, latest).await?, source(target, &earlier).await?) {
        (Some(reader), Some(writer)) => {
            target.session.blocking(move || reader.reads_data_of(&writer)).await == Some(true)
        }
        _ => false,
    };
    let version = EarlierVersion { version: version.number(), id: earlier.id.0 };
    let record = record_of(&earlier, baseline).await?;
    Ok(Some((EarlierMatch { version, is_readable_by_latest }, Box::new(record))))
}

async fn record_of(earlier: &Stored, Baseline { observed, target, .. }: &Baseline<'_>) -> Result<EarlierSchema> {
    let connection = &target.session.connection;
    let referenced = references::resolve(&earlier.subject, &earlier.references, connection, None).await?;
    let mut references = references_of(earlier);
    for reference in &mut references {
        let found = referenced.iter().flatten().find(|named| named.name == reference.name);
        reference.id = found.map_or(reference.id, |named| named.stored.id.0);
    }
    let fingerprint = with_references((*target.form).clone(), &target.subject, &references).fingerprint();
    let stored = form_in(target, earlier).await.map(|form| form.fingerprint()).filter(|stored| *stored != fingerprint);
    Ok(EarlierSchema {
        fingerprint: fingerprint.as_str().to_owned(),
        generation: observed.generation,
        references,
        stored: stored.map(|stored| stored.as_str().to_owned()),
    })
}

/// Whether a version and its references have the texts of the spec and its references.
pub async fn has_same_content(target: &Target, stored: &Stored) -> Result<bool> {
    let (Some(ours), Some(theirs)) = (source(target, &target.as_stored()).await?, source(target, stored).await?) else {
        return Ok(false);
    };
    let content = |source: ConsumerSchema| {
        CanonicalForm::content_fingerprint(source.schema_type, &source.text, &borrowed(&source.references))
    };
    let is_same = move || content(ours).is_some_and(|ours| Some(ours) == content(theirs));
    Ok(target.session.blocking(is_same).await == Some(true))
}

/// A version with the texts of its references. None if one of those is gone.
async fn source(target: &Target, stored: &Stored) -> Result<Option<ConsumerSchema>> {
    let referenced = references::resolve(&stored.subject, &stored.references, &target.session.connection, None).await?;
    Ok(referenced.ok().map(|referenced| ConsumerSchema::stored(stored, referenced)))
}
