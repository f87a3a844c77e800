//! Caches the registry's rejection of a candidate, so that it is not posted again until something changes.

use super::{Answer, Observed, Target};
use crate::api::Level;
use crate::reconcile::connection::registry_id::RegistryId;
use crate::registry::settings::Settings;
use crate::schema::{Fingerprint, SchemaId, Version};

#[derive(Debug)]
pub struct CachedRejection {
    cache_key: CacheKey,
    answer: Answer,
}

/// All observable inputs that the registry's answer depends on.
#[derive(Debug, PartialEq)]
struct CacheKey {
    generation: i64,
    candidate: Fingerprint,
    /// The registry's identity and release.
    registry: (RegistryId, Option<String>),
    level: Level,
    settings: Settings,
    versions: Vec<Version>,
    latest: Option<SchemaId>,
}

impl CachedRejection {
    /// Caches a rejection. None for any other answer, or if a change of its inputs could go unnoticed.
    pub async fn of(answer: &Answer, observed: &Observed, target: &Target) -> Option<CachedRejection> {
        if !answer.is_rejection() {
            return None;
        }
        Some(CachedRejection { cache_key: cache_key(observed, target).await?, answer: answer.clone() })
    }

    /// The cached answer, if it still applies.
    pub async fn answer(&self, observed: &Observed, target: &Target) -> Option<Answer> {
        let current = cache_key(observed, target).await?;
        if current == self.cache_key { Some(self.answer.clone()) } else { None }
    }
}

/// Reads the inputs. None if one of them cannot be read; the cache is then bypassed.
async fn cache_key(observed: &Observed, target: &Target) -> Option<CacheKey> {
    let connection = &target.session.connection;
    Some(CacheKey {
        generation: observed.generation,
        candidate: observed.spec.fingerprint.clone().ok()?,
        registry: (target.session.registry_id(), target.session.server.version.clone()),
        level: observed.known_level()?,
        settings: connection.effective_settings(&target.subject).await.ok()?,
        versions: target.versions().await.ok()?,
        latest: observed.reading()?.latest.as_ref().map(|latest| latest.id),
    })
}
