//! Caches the registry's rejection of a candidate, so that it is not posted again until something changes.

use super::{Answer, Observed, Target};
use crate::api::Level;
use crate::reconcile::connection::registry_id::RegistryId;
use crate::registry::settings::Settings;
use crate::schema::{Fingerprint, SchemaId, Version};

#[derive(Debug)]
pub struct CachedRejection {
    circumstances: Circumstances,
    answer: Answer,
}

/// All observable inputs that the registry's answer depends on.
#[derive(Debug, PartialEq)]
struct Circumstances {
    generation: i64,
    candidate: Fingerprint,
    registry: (RegistryId, Option<String>),
    level: Level,
    settings: Settings,
    versions: Vec<Version>,
    latest: Option<SchemaId>,
}

impl CachedRejection {
    /// Caches a rejection. None for any other answer, or if a change of its inputs could go unnoticed.
    pub async fn of(answer: &Answer, observed: &Observed, target: &Target) -> Option<CachedRejection> {
        if !matches!(answer, Answer::Incompatible { .. } | Answer::Invalid { .. } | Answer::Refused { .. }) {
            return None;
        }
        Some(CachedRejection { circumstances: circumstances(observed, target).await?, answer: answer.clone() })
    }

    /// The cached answer, if it still applies.
    pub async fn answer(&self, observed: &Observed, target: &Target) -> Option<Answer> {
        (circumstances(observed, target).await? == self.circumstances).then(|| self.answer.clone())
    }
}

async fn circumstances(observed: &Observed, target: &Target) -> Option<Circumstances> {
    let connection = &target.session.connection;
    Some(Circumstances {
        generation: observed.generation,
        candidate: observed.spec.fingerprint.clone().ok()?,
        registry: (target.session.registry_id(), target.session.server.version.clone()),
        level: observed.known_level()?,
        settings: connection.effective_settings(&target.subject).await.ok()?,
        versions: target.versions().await.ok()?,
        latest: observed.reading()?.latest.as_ref().map(|latest| latest.id),
    })
}
