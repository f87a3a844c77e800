//! Checks that the latest version is stored as `spec.normalize` and serializers need it. Confluent only.

use crate::api::SchemaType;
use crate::reconcile::Result;
use crate::reconcile::schema::report::advice::{NORMALIZE_IGNORED, NOT_NORMALIZED, plain};
use crate::reconcile::schema::{Observed, Target, Update};
use crate::registry::{Candidate, Lookup};
use crate::schema::needs_normalize;

/// Derives advice, and requests a normalized version if the spec `was_edited`. Adoption and upgrades register nothing.
pub async fn observe(observed: &Observed, target: &Target, was_edited: bool) -> Result<Update> {
    let (latest, mut advice) =
        (observed.latest().filter(|it| it.is_spec() && !observed.settings.is_replica), Vec::new());
    let Some(latest) = latest.map(|it| it.version).filter(|_| target.session.quirks().normalizes_like_confluent) else {
        return Ok(Update::Normalization(advice, false));
    };
    let (connection, Candidate { schema_type, text, normalize }) =
        (&target.session.connection, target.candidate.clone());
    if normalize == Some(false)
        && connection.effective_settings(&target.subject).await?.get("normalize") == Some(&true.into())
    {
        let message =
            "normalize: false has no effect, because the registry's config has normalize: true; remove one of them";
        advice.push(plain(NORMALIZE_IGNORED, message.to_owned()));
    }
    let mut as_normalized = true;
    let message = match schema_type {
        SchemaType::Json | SchemaType::Protobuf if normalize == Some(true) => {
            format!(
                "version {latest} was registered without normalization, so serializers may not find it (40403); the next edit of this resource's spec registers a normalized version"
            )
        }
        SchemaType::Protobuf if target.session.blocking(move || needs_normalize(&text)).await == Some(true) => {
            format!(
                "serializers with auto.register.schemas=false may not find version {latest} (40403), unless they registered it themselves; if one fails, set spec.normalize: true and normalize.schemas=true in producers, or use use.latest.version=true"
            )
        }
        // The order of fields is not part of the fingerprint, but the registry's lookup depends on it.
        SchemaType::Protobuf => {
            as_normalized = false;
            format!(
                "version {latest} has this schema in another order or spelling, so serializers built from this text may not find it (40403); if one fails, set spec.normalize: true and normalize.schemas=true in producers"
            )
        }
        _ => return Ok(Update::Normalization(advice, false)),
    };
    let is_requested = was_edited && normalize == Some(true);
    let is_absent = match connection.lookup(&target.subject, target.submission(), as_normalized).await {
        // If a registration was requested, a failed lookup must be retried. Otherwise it only affects advice.
        Err(error) if is_requested => return Err(connection.describe(&error)),
        lookup => lookup == Ok(Lookup::Absent),
    };
    advice.extend(is_absent.then(|| plain(NOT_NORMALIZED, message)));
    Ok(Update::Normalization(advice, is_absent && is_requested))
}
