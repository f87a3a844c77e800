//! Reads what the planner needs to know about a spec that is an earlier version of its subject. Reads only.

use super::equality::{Baseline, compare_contract, is_lookup_reliable};
use crate::api::EarlierVersion;
use crate::reconcile::Result;
use crate::reconcile::consumer::source::ConsumerSchema;
use crate::reconcile::history::references::{self, borrowed};
use crate::reconcile::history::{self, Texts};
use crate::reconcile::schema::Target;
use crate::reconcile::schema::observed::EarlierMatch;
use crate::registry::Stored;
use crate::schema::order::has_same_order;
use crate::schema::{CanonicalForm, Version};

/// Describes a version that seems to be the spec. None unless the spec's producers may write its id.
pub async fn describe(
    baseline: &Baseline<'_>,
    version: Version,
    latest: &Stored,
    texts: &mut Texts,
) -> Result<Option<EarlierMatch>> {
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
    Ok(Some(EarlierMatch { version, is_readable_by_latest }))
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
