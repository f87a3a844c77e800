//! Finds the versions that reference a subject.

use std::collections::{BTreeMap, BTreeSet};

use serde::Deserialize;

use super::base_url::segment;
use super::calls::Endpoint;
use super::client::Client;
use super::error::RegistryError;
use super::transport::versions_path;
use crate::schema::{Subject, Version};

/// The search stops after this many subjects.
const MAX_LISTED: usize = 5;

/// The references to a subject that are not known to be deleted.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Referrers {
    /// The live versions of other subjects.
    pub live: BTreeMap<String, BTreeSet<Version>>,
    /// The ids of schemas whose subjects this account cannot see.
    pub hidden: BTreeSet<i64>,
}

#[derive(Deserialize)]
struct Use {
    subject: String,
    version: i64,
}

impl Client {
    /// Finds the versions that reference a subject. None if a read misses the subject or its `latest` version, as on a
    /// node that is still loading its storage.
    pub(crate) async fn referrers(
        &self,
        subject: &Subject,
        latest: Version,
    ) -> Result<Option<Referrers>, RegistryError> {
        let mut found = Referrers::default();
        let versions = self.versions(subject).await?;
        if versions.last() != Some(&latest) {
            return Ok(None);
        }
        let is_checked_by_registry = !self.dialect().quirks.deletes_referenced_subjects;
        for version in versions {
            let path = versions_path(subject, Some(&format!("{version}/referencedby")));
            let reply = self
                .request(Endpoint("GET", "/subjects/{subject}/versions/{version}/referencedby"), &path, "", None)
                .await?;
            let ids: Vec<i64> = match reply.status {
                200 => reply.list()?,
                _ if reply.is_not_found() => return Ok(None),
                _ if reply.is_missing_route() && (reply.has_registry_body() || is_checked_by_registry) => break,
                // This may need a registry-wide permission. Skipping is safe if the registry refuses the delete itself.
                403 if is_checked_by_registry => break,
                _ => return Err(reply.error()),
            };
            for id in ids {
                match self.live_uses(subject, id).await {
                    Ok(None) | Err(RegistryError::Forbidden { .. }) => _ = found.hidden.insert(id),
                    Ok(Some(uses)) => uses
                        .into_iter()
                        .for_each(|(user, version)| _ = found.live.entry(user).or_default().insert(version)),
                    Err(error) => return Err(error),
                }
                if found.live.len() + found.hidden.len() >= MAX_LISTED {
                    return Ok(Some(found));
                }
            }
        }
        Ok(Some(found))
    }

    /// The live versions with this id, outside `subject`. None if no version has it, not even a soft-deleted one.
    async fn live_uses(&self, subject: &Subject, id: i64) -> Result<Option<Vec<(String, Version)>>, RegistryError> {
        let context = subject
            .context()
            .map(|context| format!("&subject={}", segment(&format!(":.{context}:"))))
            .unwrap_or_default();
        let (path, query) = (format!("/schemas/ids/{id}/versions"), format!("deleted=true{context}"));
        let uses = self.list::<Use>("/schemas/ids/{id}/versions", &path, &query).await?;
        let mut live = Vec::new();
        for usage in uses.iter().filter(|usage| usage.subject != subject.without_default_context()) {
            let (Ok(user), Some(version)) = (Subject::parse(&usage.subject), Version::new(usage.version)) else {
                return Ok(None);
            };
            if self.version(&user, version).await?.is_some_and(|stored| !stored.references.is_empty()) {
                live.push((usage.subject.clone(), version));
            }
        }
        Ok((!uses.is_empty() || self.dialect().quirks.lists_purged_referrers).then_some(live))
    }
}
