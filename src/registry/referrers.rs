//! Finds the versions that reference a subject.

use std::collections::{BTreeMap, BTreeSet};

use serde::Deserialize;

use super::base_url::segment;
use super::calls::Route;
use super::client::Client;
use super::error::RegistryError;
use super::transport::versions_path;
use crate::schema::{Subject, Version};

/// The search stops after this many subjects.
const MAX_LISTED: usize = 5;
/// The search for one id costs a request for each context.
const MAX_CONTEXTS: usize = 200;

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

/// A live version that has references.
struct LiveUse {
    subject: String,
    version: Version,
    /// Whether one of them is spelled as the subject in question.
    names_subject: bool,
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
            let reply =
                self.get(Route("GET", "/subjects/{subject}/versions/{version}/referencedby"), &path, "").await?;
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
                        .for_each(|usage| _ = found.live.entry(usage.subject).or_default().insert(usage.version)),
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
    ///
    /// `referencedby` returns ids without their context, and each context numbers its own.
    async fn live_uses(&self, subject: &Subject, id: i64) -> Result<Option<Vec<LiveUse>>, RegistryError> {
        let own = self.uses_in(subject.context(), subject, id).await?;
        if self.lacks_contexts() || own.iter().flatten().any(|usage| usage.names_subject) {
            return Ok(own);
        }
        let names: Vec<String> = match self.list("/contexts", "/contexts", "").await {
            Err(RegistryError::Forbidden { .. }) => return Ok(own),
            names => names?,
        };
        let contexts = names.iter().map(|name| Some(name.trim_matches([':', '.'])).filter(|name| !name.is_empty()));
        for context in contexts.filter(|context| *context != subject.context()).take(MAX_CONTEXTS) {
            let mut uses = match self.uses_in(context, subject, id).await {
                Err(RegistryError::Forbidden { .. }) => continue,
                uses => uses?.unwrap_or_default(),
            };
            uses.retain(|usage| usage.names_subject);
            if !uses.is_empty() {
                return Ok(Some(uses));
            }
        }
        Ok(own)
    }

    /// Like [`live_uses`](Self::live_uses), in one context. Leaves out a version without references.
    async fn uses_in(
        &self,
        context: Option<&str>,
        subject: &Subject,
        id: i64,
    ) -> Result<Option<Vec<LiveUse>>, RegistryError> {
        let scope = context
            .map(|context| format!("&subject={}", segment(&Subject::context_prefix(context))))
            .unwrap_or_default();
        let (path, query) = (format!("/schemas/ids/{id}/versions"), format!("deleted=true{scope}"));
        let uses = self.list::<Use>("/schemas/ids/{id}/versions", &path, &query).await?;
        let referenced = subject.without_default_context();
        let mut live = Vec::new();
        for usage in uses.iter().filter(|usage| usage.subject != referenced) {
            let (Ok(user), Some(version)) = (Subject::parse(&usage.subject), Version::new(usage.version)) else {
                return Ok(None);
            };
            let references = self.version(&user, version).await?.map(|stored| stored.references).unwrap_or_default();
            if !references.is_empty() {
                let names_subject = references.iter().any(|reference| user.qualify(&reference.subject) == referenced);
                live.push(LiveUse { subject: usage.subject.clone(), version, names_subject });
            }
        }
        Ok((!uses.is_empty() || self.dialect().quirks.lists_purged_referrers).then_some(live))
    }
}
