//! Decides whether `spec.normalize` needs a new version, or has no effect. Confluent only.

use crate::api::SchemaType;
use crate::codes::Code;
use crate::findings::Warning;
use crate::reconcile::Result;
use crate::reconcile::producer::running_builds::normalizes;
use crate::reconcile::schema::observed::Latest;
use crate::reconcile::schema::{Observed, Target, Update};
use crate::registry::Lookup;

const IGNORED: &str =
    "normalize: false has no effect, because the registry's config has normalize: true; remove one of them";

const NOTHING_TO_DO: Update = Update::Normalization { advice: Vec::new(), is_due: false };

/// Requests a normalized version only if the spec `was_edited`, so that adoption and upgrades register nothing.
pub async fn observe(observed: &Observed, target: &Target, was_edited: bool) -> Result<Update> {
    let connection = &target.session.connection;
    let is_registered = observed.latest().is_some_and(Latest::is_spec) && !observed.settings.is_replica;
    if !is_registered || target.follows_assumed_version() || !target.session.quirks().normalizes_like_confluent {
        return Ok(NOTHING_TO_DO);
    }

    match target.candidate.normalize {
        Some(false) => {
            let settings = connection.effective_settings(&target.subject).await?;
            if normalizes(&settings) != Some(true) {
                return Ok(NOTHING_TO_DO);
            }
            Ok(Update::Normalization {
                advice: vec![Warning::new(Code::NormalizeIgnored, IGNORED.to_owned())],
                is_due: false,
            })
        }
        // A key would get another id. It is normalized with its next change.
        Some(true) if was_edited && !target.is_key && target.candidate.schema_type != SchemaType::Avro => {
            // If a normalizing lookup misses, the latest version was stored without normalization.
            let normalize = true;
            let result = connection.lookup(&target.subject, target.submission(), normalize).await;
            let normalized = result.map_err(|error| connection.describe(&error))?;
            Ok(Update::Normalization { advice: Vec::new(), is_due: normalized == Lookup::Absent })
        }
        _ => Ok(NOTHING_TO_DO),
    }
}
