//! Lists all subjects of a registry.

use std::collections::BTreeSet;

use serde_json::Value;

use super::archive::apicurio::{DEFAULT_GROUP, NATIVE};
use super::base_url::segment;
use super::calls::Route;
use super::client::Client;
use super::error::RegistryError;
use super::subjects::successful;

/// The largest page that Apicurio returns.
const PAGE: usize = 1000;
/// Stops paging against a registry that never ends the list.
const MAX_SUBJECTS: usize = 1_000_000;

impl Client {
    /// The subjects of all contexts, possibly with soft-deleted ones. None if the registry truncates the list.
    pub(crate) async fn subjects(&self) -> Result<Option<BTreeSet<String>>, RegistryError> {
        // Access rules may filter a page after it was cut, so that an offset means nothing. Most registries return
        // everything at once, and the next page only confirms that.
        let mut all: BTreeSet<_> = match self.subject_page("").await {
            Err(RegistryError::ReplyTooLarge { .. }) => BTreeSet::new(),
            result => result?.into_iter().collect(),
        };
        while all.len() < MAX_SUBJECTS {
            let known = all.len();
            all.extend(self.subject_page(&format!("offset={known}&limit={PAGE}")).await?);
            if all.len() == known {
                let is_complete =
                    !self.dialect().has_native_api() || self.add_artifacts(&mut all).await? || known != PAGE;
                return Ok(is_complete.then_some(all));
            }
        }
        Ok(None)
    }

    async fn subject_page(&self, query: &str) -> Result<Vec<String>, RegistryError> {
        let reply = self.get(Route::SUBJECTS, "/subjects", query).await?;
        if reply.status == 200 { reply.list() } else { Err(reply.error()) }
    }

    /// Apicurio caps `/subjects`, but its native API pages. Returns false if that API is not reachable.
    async fn add_artifacts(&self, all: &mut BTreeSet<String>) -> Result<bool, RegistryError> {
        let group = self.group()?.unwrap_or_else(|| DEFAULT_GROUP.to_owned());
        let (path, mut offset) = (format!("{NATIVE}/groups/{}/artifacts", segment(&group)), 0);
        while offset < MAX_SUBJECTS {
            let reply = self
                .request(
                    Route("GET", "/groups/{group}/artifacts"),
                    &path,
                    &format!("orderby=artifactId&offset={offset}&limit=500"),
                    None,
                )
                .await?;
            if offset == 0 && reply.status != 200 {
                break;
            }
            let body: Value = successful(&reply)?;
            let Some(page) = body["artifacts"].as_array().filter(|page| !page.is_empty()) else { return Ok(true) };
            offset += page.len();
            all.extend(page.iter().filter_map(|artifact| artifact["artifactId"].as_str().map(str::to_owned)));
        }
        Ok(false)
    }
}
