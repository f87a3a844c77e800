//! Answers the reads of a command's dry runs from listings, where that is cheaper than reading each subject by name.

use std::collections::{BTreeMap, HashMap, HashSet};

use serde::Deserialize;

use super::answers::{Answers, Listing};
use super::base_url::segment;
use super::bulk::{PAGE, Pager, RawEntry, VERSIONS_PER_READ, entry};
use super::client::Client;
use super::error::RegistryError;
use super::products::dialect::ListMethod;
use super::reply::Reply;
use super::transport::versions_path;
use crate::schema::Subject;
use crate::sync::lock;

/// A page may cost a large registry a second, so each must be able to replace this many reads.
const SUBJECTS_PER_PAGE: usize = 32;
/// After this many histories, the command probably needs many more.
const HISTORIES_BEFORE_LISTING: usize = 8;
/// The limit on the text that is kept of one listing.
const MAX_BYTES: usize = 32 << 20;

/// An entry of a listing, and the answer that it stands for.
struct Entry {
    head: Head,
    reply: Reply,
}

#[derive(Deserialize)]
struct Head {
    subject: String,
    version: i64,
    deleted: Option<bool>,
    /// The names that lead to this subject.
    aliases: Option<Vec<String>>,
}

impl Entry {
    fn new(page: &Reply, raw: RawEntry) -> Result<Entry, RegistryError> {
        let reply = entry(page, raw)?;
        Ok(Entry { head: reply.object()?, reply })
    }

    fn is_live(&self) -> bool {
        self.head.deleted != Some(true)
    }
}

impl Client {
    /// Lists the latest versions of these subjects, if they are many.
    pub(crate) async fn prefetch(&self, subjects: &[Subject]) {
        let Some(answers) = self.inner.answers.get() else { return };
        if answers.is_closed() || !self.dialect().listing.lists_latest_versions {
            return;
        }
        let mut by_context = BTreeMap::<_, BTreeMap<_, _>>::new();
        for subject in subjects.iter().filter(|subject| !self.has_answer(&versions_path(subject, Some("latest")), "")) {
            by_context.entry(subject.context()).or_default().insert(subject.without_default_context(), subject);
        }
        for wanted in by_context.values().filter(|wanted| wanted.len() >= SUBJECTS_PER_PAGE) {
            self.list_latest(wanted, answers).await;
        }
    }

    /// Whether a listing has shown the subject's latest version.
    pub(crate) fn is_listed(&self, subject: &Subject) -> bool {
        self.inner.answers.get().is_some_and(|answers| answers.listing_of(subject).is_some())
    }

    /// Gives up on a registry that has too many other subjects.
    async fn list_latest(&self, wanted: &BTreeMap<&str, &Subject>, answers: &Answers) {
        let (Some(first), Some(last)) = (wanted.keys().next(), wanted.keys().next_back()) else { return };
        let prefix = common_prefix(first, last);
        let query = self.query_for_latest(&prefix) + "&aliases=true";
        let (mut found, mut aliases) = (HashMap::new(), HashSet::new());
        let (mut pager, mut versions, mut bytes) = (Pager::default(), 0_usize, 0);
        let most_pages = wanted.len() / SUBJECTS_PER_PAGE;
        let read = |offset, limit| self.page(&query, offset, limit, Entry::new);
        for number in 0..=most_pages {
            let Some(page) = pager.next(read).await else { break };
            let is_full = number == 0 && page.len() == pager.limit;
            if is_full && !read(most_pages * page.len(), 1).await.is_ok_and(|beyond| beyond.is_empty()) {
                return;
            }
            for mut entry in page.into_iter().filter(Entry::is_live) {
                versions = versions.saturating_add(usize::try_from(entry.head.version).unwrap_or(0));
                aliases.extend(entry.head.aliases.take().into_iter().flatten());
                if let Some(subject) = wanted.get(entry.head.subject.as_str()) {
                    bytes += entry.reply.body.len();
                    found.insert(entry.head.subject.clone(), (*subject, entry));
                }
            }
            if bytes > MAX_BYTES {
                return;
            }
        }

        // By name, an alias answers with another subject, although it may have versions of its own. Any page may name it.
        if !pager.is_at_end {
            return;
        }
        found.retain(|name, _| !aliases.contains(name));
        let mut subjects = HashMap::new();
        for (name, (subject, Entry { head, reply })) in found {
            let paths = ["latest", &head.version.to_string()].map(|version| versions_path(subject, Some(version)));
            self.add_answer(&paths, "", reply);
            subjects.insert(name, (subject.clone(), head.version));
        }
        let (with_history, histories) = Default::default();
        answers.add_listing(Listing { prefix, subjects, versions, with_history, histories });
    }

    /// Call before a subject's versions are read. Lists those of all subjects, once enough of them were needed.
    pub(super) async fn prefetch_histories(&self, subject: &Subject) {
        let rules = self.dialect().listing;
        let Some(answers) = self.inner.answers.get() else { return };
        // Only the releases that have GUIDs mark a deleted version.
        let Some(listing) =
            answers.listing_of(subject).filter(|_| rules.method == ListMethod::Pages && rules.has_guids)
        else {
            return;
        };
        let needed = {
            let mut with_history = lock(&listing.with_history);
            with_history.insert(subject.as_str().to_owned());
            with_history.len()
        };
        if needed > HISTORIES_BEFORE_LISTING && needed * VERSIONS_PER_READ >= listing.versions {
            listing.histories.get_or_init(|| self.list_histories(&listing)).await;
        }
    }

    async fn list_histories(&self, listing: &Listing) {
        let query = format!("deleted=true&subjectPrefix={}", segment(&listing.prefix));
        let mut histories = HashMap::<_, Vec<_>>::new();
        let (mut pager, mut bytes, mut last_subject) = (Pager::default(), 0, String::new());
        // The estimate lacks the deleted subjects.
        while bytes < MAX_BYTES
            && pager.offset < 2 * listing.versions + PAGE
            && let Some(page) = pager.next(|offset, limit| self.page(&query, offset, limit, Entry::new)).await
        {
            for entry in page {
                last_subject.clone_from(&entry.head.subject);
                if listing.subjects.contains_key(&last_subject) {
                    bytes += entry.reply.body.len();
                    histories.entry(last_subject.clone()).or_default().push(entry);
                }
            }
        }
        if !pager.is_at_end {
            histories.remove(&last_subject);
        }

        for (name, (subject, latest)) in &listing.subjects {
            let Some(history) = histories.remove(name) else { continue };
            let all = Vec::from_iter(history.iter().map(|entry| entry.head.version));
            let live = Vec::from_iter(history.iter().filter(|entry| entry.is_live()).map(|entry| entry.head.version));
            if !is_whole(&all, &live, *latest) {
                continue;
            }
            for (query, numbers) in [("", live), ("deleted=true", all)] {
                let reply = history[0].reply.with_body(&serde_json::json!(numbers).to_string());
                self.add_answer(&[versions_path(subject, None)], query, reply);
            }
            for Entry { head, reply } in history.into_iter().filter(Entry::is_live) {
                self.add_answer(&[versions_path(subject, Some(&head.version.to_string()))], "", reply);
            }
        }
    }
}

/// Pages shift while other clients write, so only a history without a gap is known to be whole.
fn is_whole(all: &[i64], live: &[i64], latest: i64) -> bool {
    all.iter().copied().eq((1..).take(all.len())) && live.last() == Some(&latest)
}

fn common_prefix(first: &str, last: &str) -> String {
    first.chars().zip(last.chars()).take_while(|(one, other)| one == other).map(|(same, _)| same).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[rstest::rstest]
    #[case::all_live(&[1, 2, 3], &[1, 2, 3], true)]
    #[case::soft_deleted(&[1, 2, 3, 4], &[2, 3], true)]
    #[case::skipped_by_a_shifted_page(&[1, 3], &[1, 3], false)]
    #[case::repeated_by_a_shifted_page(&[1, 2, 2, 3], &[1, 2, 2, 3], false)]
    #[case::newer_than_the_plan(&[1, 2, 3, 4], &[1, 2, 3, 4], false)]
    fn only_a_history_without_a_gap_replaces_reads(#[case] all: &[i64], #[case] live: &[i64], #[case] whole: bool) {
        assert_eq!(is_whole(all, live, 3), whole);
    }
}
