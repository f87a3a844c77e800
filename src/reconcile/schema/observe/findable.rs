//! Asks the registry for the latest version as a serializer with `auto.register.schemas=false` would. Reads only.

use crate::api::{AdviceStatus, SchemaStatus, SchemaType};
use crate::reconcile::history::references::Named;
use crate::reconcile::one_line;
use crate::reconcile::schema::report::advice::{NOT_FINDABLE, plain};
use crate::reconcile::schema::{Observed, Target, references_of};
use crate::registry::{Candidate, Lookup, Submission};
use crate::schema::{Subject, Version, needs_normalize};

/// A request failed, so nothing is known.
struct Unanswered;

/// The advice if no serializer setting finds the version. After a failed request, that of `before` stays.
pub async fn advice(
    observed: &Observed,
    before: &SchemaStatus,
    target: &Target,
    was_just_registered: bool,
) -> Option<AdviceStatus> {
    let latest = observed.latest().filter(|latest| latest.is_spec() && !observed.settings.is_replica)?;
    let may_be_respelled = latest.is_respelled && !was_just_registered;
    let Ok(obstacle) = obstacle(target, may_be_respelled).await else {
        let is_same_version = before.latest_version == Some(latest.version.number());
        return before.advice.iter().find(|advice| advice.code == NOT_FINDABLE && is_same_version).cloned();
    };
    let Obstacle { cause, remedy } = obstacle?;
    let message = format!(
        "serializers with auto.register.schemas=false may not find version {} (40403), because {cause}; {remedy}set \
         use.schema.id to that version's id in the producers that were built with it",
        latest.version
    );
    Some(plain(NOT_FINDABLE, one_line(&message, 700)))
}

/// Why a lookup fails.
struct Obstacle {
    cause: String,
    /// Empty, or a remedy that ends with ", or ".
    remedy: &'static str,
}

const NORMALIZE: &str = "set spec.normalize: true and normalize.schemas=true in producers, or ";

async fn obstacle(target: &Target, may_be_respelled: bool) -> Result<Option<Obstacle>, Unanswered> {
    let normalizes = target.session.quirks().normalizes_like_confluent;
    let remedy = match target.candidate.schema_type {
        // In these two cases, `normalize` has looked up the text itself.
        SchemaType::Protobuf if normalizes => return unnormalized_part(target).await,
        SchemaType::Json if normalizes && target.candidate.normalize == Some(true) => return Ok(None),
        SchemaType::Json if normalizes => NORMALIZE,
        _ => "",
    };
    let is_hidden = may_be_respelled && is_absent(target, false).await? && is_absent(target, true).await?;
    Ok(is_hidden.then(|| Obstacle { cause: "it has this schema in another order or spelling".to_owned(), remedy }))
}

async fn is_absent(target: &Target, normalize: bool) -> Result<bool, Unanswered> {
    if !target.may_send {
        return Ok(false);
    }
    let lookup = target.session.connection.lookup(&target.subject, target.submission(), normalize).await;
    Ok(lookup.map_err(|_| Unanswered)? == Lookup::Absent)
}

/// A serializer looks up a file and all its imports with one setting. So if one needs normalization, all need it.
async fn unnormalized_part(target: &Target) -> Result<Option<Obstacle>, Unanswered> {
    if target.references.is_empty() {
        return Ok(None);
    }
    let Ok(Ok(imports)) = target.referenced().await else { return Err(Unanswered) };
    let own = target.candidate.text.clone();
    let others: Vec<_> = imports.iter().map(|import| import.stored.text.clone()).collect();
    let classify = move || (needs_normalize(&own), others.iter().any(|text| needs_normalize(text)));
    let (needs_own, needs_other) = target.session.blocking(classify).await.ok_or(Unanswered)?;
    if !needs_own && !needs_other && !is_absent(target, false).await? {
        return Ok(None);
    }
    for import in &imports {
        let (name, subject, version) = (&import.name, &import.stored.subject, import.stored.version);
        let remedy = match normalized_version(import, target).await? {
            Some(found) if found == version => continue,
            Some(_) => {
                "set spec.normalize: true here, follow: Always on the references that lead to it, and \
                 normalize.schemas=true in producers, or "
            }
            None => {
                "set spec.normalize: true here and on the import's Schema (or edit that, if it is set), follow: Always \
                 on the references that lead to it, and normalize.schemas=true in producers, or "
            }
        };
        let cause =
            format!("it needs normalization, and import {name:?} (version {version} of {subject:?}) lacks that");
        return Ok(Some(Obstacle { cause, remedy }));
    }
    let is_reported = target.candidate.normalize == Some(true) || needs_own;
    let is_hidden = needs_other && !is_reported && is_absent(target, true).await?;
    let cause = "an import needs normalization, and it lacks that".to_owned();
    Ok(is_hidden.then_some(Obstacle { cause, remedy: NORMALIZE }))
}

/// The version that a normalizing serializer finds for an import.
async fn normalized_version(Named { stored, .. }: &Named, target: &Target) -> Result<Option<Version>, Unanswered> {
    let subject = Subject::parse(&target.subject.qualify(&stored.subject)).map_err(|_| Unanswered)?;
    let candidate = Candidate { schema_type: stored.schema_type, text: stored.text.clone(), normalize: None };
    let submission = Submission { candidate: &candidate, references: &references_of(stored), contract: None };
    match target.session.connection.lookup(&subject, submission, true).await {
        Ok(Lookup::Found(version)) => Ok(Some(version)),
        Ok(Lookup::Absent) => Ok(None),
        Ok(Lookup::Invalid(_)) | Err(_) => Err(Unanswered),
    }
}
