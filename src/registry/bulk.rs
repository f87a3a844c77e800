//! Reads many versions at once, from `GET /schemas`.
//!
//! A listing only saves requests. Access rules may hide any subject from it, or deny it as a whole, so the caller reads by
//! name what it lacks.

use std::sync::atomic::Ordering;

use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::value::RawValue;

use super::base_url::segment;
use super::calls::Route;
use super::client::Client;
use super::error::RegistryError;
use super::products::dialect::ListMethod;
use super::reply::Reply;
use super::subjects::{Stored, stored};
use super::transport::versions_path;
use crate::schema::{Subject, Version};

/// Confluent converts all its versions for each page, so this is the largest page that it returns.
pub(crate) const PAGE: usize = 1000;
/// A page whose reply is too large is requested again, this many times smaller.
const PAGE_DIVISOR: usize = 4;
/// Reading one subject costs Confluent as much processor time as listing this many versions.
pub(crate) const VERSIONS_PER_READ: usize = 50;

/// The position in a listing.
pub(crate) struct Pager {
    pub offset: usize,
    pub limit: usize,
    /// Whether an empty page has shown the end.
    pub is_at_end: bool,
}

impl Default for Pager {
    fn default() -> Pager {
        Pager { offset: 0, limit: PAGE, is_at_end: false }
    }
}

impl Pager {
    /// None at the end, and after an error. `page` takes an offset and a limit.
    pub async fn next<T, F>(&mut self, mut page: impl FnMut(usize, usize) -> F) -> Option<Vec<T>>
    where
        F: Future<Output = Result<Vec<T>, RegistryError>>,
    {
        loop {
            match page(self.offset, self.limit).await {
                Ok(page) => {
                    self.offset += page.len();
                    self.is_at_end = page.is_empty();
                    return if self.is_at_end { None } else { Some(page) };
                }
                Err(RegistryError::ReplyTooLarge { .. }) if self.limit > PAGE_DIVISOR => self.limit /= PAGE_DIVISOR,
                Err(_) => return None,
            }
        }
    }
}

impl Client {
    /// One page of the latest versions of a context's subjects. Only Confluent and Karapace support this.
    pub(crate) async fn latest_page(
        &self,
        context: Option<&str>,
        offset: usize,
        limit: usize,
    ) -> Result<Vec<Stored>, RegistryError> {
        let query = self.query_for_latest(&context.map(Subject::context_prefix).unwrap_or_default());
        self.page(&query, offset, limit, stored).await
    }

    /// The live versions of a subject up to `last`, which is the `count`th of them. Those that one page can hold, or none.
    pub(crate) async fn versions_up_to(
        &self,
        subject: &Subject,
        last: Version,
        count: usize,
        most: usize,
    ) -> Vec<Stored> {
        let listing = self.dialect().listing;
        let is_known = self.has_answer(&versions_path(subject, Some(&last.to_string())), "");
        let has_failed = &self.inner.has_history_listing_failed;
        let can_list = listing.lists_latest_versions && listing.method == ListMethod::Pages;
        if !can_list || is_known || has_failed.load(Ordering::Relaxed) {
            return Vec::new();
        }
        // A subject sorts before the others that have its name as a prefix.
        let name = subject.without_default_context();
        let query = format!("subjectPrefix={}", segment(name));
        let mut pager = Pager { limit: most.min(count).min(PAGE), ..Pager::default() };
        let page = pager.next(|_, limit| self.page(&query, count - limit, limit, entry)).await;
        has_failed.fetch_or(page.is_none() && !pager.is_at_end, Ordering::Relaxed);
        let mut versions = Vec::new();
        for reply in page.into_iter().flatten() {
            if let Ok(version) = reply.object().and_then(|body| stored(&reply, body))
                && version.subject == name
            {
                self.add_answer(&[versions_path(subject, Some(&version.version.to_string()))], "", reply);
                versions.push(version);
            }
        }
        versions
    }

    /// Every version, including the soft-deleted ones, of a registry that lists them at once.
    pub(crate) async fn all_versions(&self) -> Result<Vec<Stored>, RegistryError> {
        let query = format!("deleted={}", !self.dialect().listing.inverts_deleted);
        entries(&self.get(Route::SCHEMAS, "/schemas", &query).await?, stored)
    }

    pub(super) fn query_for_latest(&self, prefix: &str) -> String {
        let prefix = if prefix.is_empty() { String::new() } else { format!("&subjectPrefix={}", segment(prefix)) };
        let live = if self.dialect().listing.inverts_deleted { "&deleted=true" } else { "" };
        format!("latestOnly=true{prefix}{live}")
    }

    pub(super) async fn page<B: DeserializeOwned, T>(
        &self,
        query: &str,
        offset: usize,
        limit: usize,
        convert: fn(&Reply, B) -> Result<T, RegistryError>,
    ) -> Result<Vec<T>, RegistryError> {
        let is_whole = self.dialect().listing.method == ListMethod::Whole;
        let is_too_large = &self.inner.is_listing_too_large;
        if is_whole && (offset > 0 || is_too_large.load(Ordering::Relaxed)) {
            return Ok(Vec::new());
        }
        match self.get_optional(Route::SCHEMAS, "/schemas", &format!("{query}&offset={offset}&limit={limit}")).await {
            // A smaller page would be the same download, and so would the next drift check's.
            Err(RegistryError::ReplyTooLarge { host, .. }) if is_whole => {
                tracing::info!(host, "the list of all schemas is too large, so each subject is read by itself");
                is_too_large.store(true, Ordering::Relaxed);
                Ok(Vec::new())
            }
            reply => entries(&reply?, convert),
        }
    }
}

#[derive(Deserialize)]
pub(super) struct RawEntry(Box<RawValue>);

/// An entry has the form of the answer for that version.
pub(super) fn entry(page: &Reply, RawEntry(body): RawEntry) -> Result<Reply, RegistryError> {
    Ok(page.with_body(body.get()))
}

fn entries<B: DeserializeOwned, T>(
    reply: &Reply,
    convert: fn(&Reply, B) -> Result<T, RegistryError>,
) -> Result<Vec<T>, RegistryError> {
    if reply.status != 200 {
        return Err(reply.error());
    }
    reply.list()?.into_iter().map(|body| convert(reply, body)).collect()
}
