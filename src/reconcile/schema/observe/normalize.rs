//! Checks that the latest version is stored as `spec.normalize` and serializers need it. Confluent only.

use crate::api::SchemaType;
use crate::reconcile::failure::RegistryFailure;
use crate::reconcile::schema::observed::{Observed, Sameness};
use crate::reconcile::schema::report::advice::{NORMALIZE_IGNORED, NOT_NORMALIZED, plain};
use crate::reconcile::schema::target::Target;
use crate::registry::{Candidate, Implementation, Lookup, Placement, Register};
use crate::schema::needs_normalize;

/// Adds advice, and requests a normalized version if the spec `was_edited`. Adoption and upgrades register nothing.
pub async fn observe(observed: &mut Observed, target: &Target, was_edited: bool) -> Result<(), RegistryFailure> {
    let latest = observed.reading().and_then(|it| it.latest.as_ref()).filter(|it| it.sameness != Sameness::Other);
    let (Some(latest), Implementation::Confluent) = (latest.map(|it| it.version), target.session.server.implementation)
    else {
        return Ok(());
    };
    let (connection, Candidate { schema_type, text, normalize }) =
        (&target.session.connection, target.candidate.clone());
    let settings = &mut observed.settings;
    settings.advice.retain(|advice| ![NORMALIZE_IGNORED, NOT_NORMALIZED].contains(&advice.code.as_str()));
    if normalize == Some(false)
        && connection.track(connection.client.effective_settings(&target.subject).await)?.get("normalize")
            == Some(&true.into())
    {
        let message =
            "normalize: false has no effect, because the registry's config has normalize: true; remove one of them";
        settings.advice.push(plain(NORMALIZE_IGNORED, message.to_owned()));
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
                "serializers with auto.register.schemas=false will not find version {latest} (40403); set spec.normalize: true and normalize.schemas=true in producers, or use use.latest.version=true"
            )
        }
        // The order of fields is not part of the fingerprint, but the registry's lookup depends on it.
        SchemaType::Protobuf => {
            as_normalized = false;
            format!(
                "version {latest} has this schema in another order or spelling, so serializers built from this text may not find it (40403); set spec.normalize: true and normalize.schemas=true in producers"
            )
        }
        _ => return Ok(()),
    };
    let is_requested = was_edited && normalize == Some(true);
    let lookup = connection.client.lookup_submission(&target.subject, target.submission(), as_normalized).await;
    // A failed lookup must not drop a requested registration. Otherwise only advice depends on it.
    let lookup = if is_requested { Some(connection.track(lookup)?) } else { lookup.ok() };
    if lookup == Some(Lookup::Absent) {
        settings.normalize_due = is_requested;
        settings.advice.push(plain(NOT_NORMALIZED, message));
    }
    Ok(())
}

/// Registers the same schema, normalized. Returns whether the registry accepted it; if not, the advice stays.
pub async fn apply(target: &Target) -> Result<bool, RegistryFailure> {
    let connection = &target.session.connection;
    target.session.check_writable().await?;
    let result = connection.client.register_submission(&target.subject, target.submission(), Placement::Append).await;
    Ok(matches!(connection.track(result)?, Register::Accepted { .. }))
}
