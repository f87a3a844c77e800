//! Keeps a registry's answers for one command, so that all its dry runs see one state and ask only once.
//!
//! Once the command writes, it asks again. It reuses only a few answers about a subject whose latest version it has just
//! found unchanged.

use std::collections::{HashMap, HashSet};
use std::sync::{Arc, Mutex};

use serde::Deserialize;
use tokio::sync::OnceCell;
use url::Url;

use super::calls::Route;
use super::error::RegistryError;
use super::reply::Reply;
use crate::schema::Subject;
use crate::sync::lock;

/// Everything that a read's answer depends on. The clients that share answers have the same credentials.
#[derive(PartialEq, Eq, Hash)]
pub(super) struct Question {
    pub method: &'static str,
    pub url: Url,
    /// A header may select the registry behind a gateway.
    pub headers: Vec<(String, Vec<u8>)>,
    pub body: Option<Vec<u8>>,
}

#[derive(Default)]
pub struct Answers(Mutex<State>);

#[derive(Default)]
struct State {
    replies: HashMap<Question, Arc<OnceCell<Reply>>>,
    /// The subjects whose latest version came from a listing.
    listed: HashMap<String, Arc<Listing>>,
    is_closed: bool,
    /// What a read has shown since the answers were closed.
    confirmed: HashMap<String, Confirmed>,
    written: HashSet<String>,
}

/// One listing of latest versions.
pub(super) struct Listing {
    pub prefix: String,
    /// The wanted subjects that it has, by the registry's name for them, with their latest version.
    pub subjects: HashMap<String, (Subject, i64)>,
    /// At least this many versions have the prefix.
    pub versions: usize,
    /// The subjects whose history was needed so far.
    pub with_history: Mutex<HashSet<String>>,
    /// Set once all histories were listed.
    pub histories: OnceCell<()>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Confirmed {
    SameLatest,
    Absent,
}

impl Answers {
    /// Awaits `ask` only if the answer is neither known nor on its way. `subject` is empty if the route has none.
    pub(super) async fn get_or_ask(
        &self,
        (route, subject): (Route, &str),
        question: Question,
        ask: impl Future<Output = Result<Reply, RegistryError>>,
    ) -> Result<Reply, RegistryError> {
        if lock(&self.0).is_closed {
            return self.ask_again(route, Subject::strip_default_context(subject), question, ask).await;
        }
        let cell = lock(&self.0).replies.entry(question).or_default().clone();
        let lasting_reply = async || match ask.await {
            Ok(reply) if !matches!(reply.status, 401 | 408 | 429 | 500..) => Ok(reply),
            // A retry may get another answer than these.
            passing => Err(passing),
        };
        match cell.get_or_try_init(lasting_reply).await {
            Ok(reply) => Ok(reply.clone()),
            Err(passing) => passing,
        }
    }

    /// Each answer of the plan serves at most once, so a retry asks the registry.
    async fn ask_again(
        &self,
        route: Route,
        subject: &str,
        question: Question,
        ask: impl Future<Output = Result<Reply, RegistryError>>,
    ) -> Result<Reply, RegistryError> {
        if route == Route::LATEST {
            lock(&self.0).confirmed.remove(subject);
            let reply = ask.await?;
            let mut state = lock(&self.0);
            let planned = state.replies.get(&question).and_then(|cell| cell.get());
            if let Some(confirmed) = confirm(planned, &reply)
                && !state.written.contains(subject)
            {
                state.confirmed.insert(subject.to_owned(), confirmed);
            }
            return Ok(reply);
        }
        let (planned, confirmed) = {
            let mut state = lock(&self.0);
            (state.replies.remove(&question), state.confirmed.get(subject).copied())
        };
        let query = question.url.query().unwrap_or_default();
        match planned.as_ref().and_then(|cell| cell.get()).zip(confirmed) {
            Some((reply, confirmed)) if still_holds(confirmed, route, query, reply.status) => Ok(reply.clone()),
            _ => ask.await,
        }
    }

    /// Call before each write. A setting of the registry or of a context may change the lookups of any subject.
    pub(super) fn outdate(&self, subject: &str) {
        let mut state = lock(&self.0);
        match Subject::parse(subject) {
            Ok(subject) => {
                state.confirmed.remove(subject.without_default_context());
                state.written.insert(subject.without_default_context().to_owned());
            }
            Err(_) => state.replies.clear(),
        }
    }

    /// Whether a dry run has the answer, so that it needs no request.
    pub(super) fn has(&self, question: &Question) -> bool {
        let state = lock(&self.0);
        !state.is_closed && state.replies.contains_key(question)
    }

    /// Adds an answer that a listing has shown, unless one is known.
    pub(super) fn add(&self, questions: impl IntoIterator<Item = Question>, reply: Reply) {
        let cell = Arc::new(OnceCell::from(reply));
        let mut state = lock(&self.0);
        for question in questions {
            state.replies.entry(question).or_insert_with(|| cell.clone());
        }
    }

    pub(super) fn add_listing(&self, listing: Listing) {
        let listing = Arc::new(listing);
        lock(&self.0).listed.extend(listing.subjects.keys().map(|name| (name.clone(), listing.clone())));
    }

    pub(super) fn listing_of(&self, subject: &Subject) -> Option<Arc<Listing>> {
        lock(&self.0).listed.get(subject.without_default_context()).cloned()
    }

    /// Forgets the answers so far.
    pub fn clear(&self) {
        let mut state = lock(&self.0);
        state.replies.clear();
        state.listed.clear();
    }

    /// Ends the dry runs.
    pub fn close(&self) {
        let mut state = lock(&self.0);
        state.is_closed = true;
        state.listed.clear();
    }

    pub(super) fn is_closed(&self) -> bool {
        lock(&self.0).is_closed
    }
}

/// Compares a new read of a subject's latest version with the plan's.
fn confirm(planned: Option<&Reply>, read: &Reply) -> Option<Confirmed> {
    #[derive(Deserialize, PartialEq)]
    struct Latest {
        version: i64,
        id: i64,
        schema: String,
    }
    if read.is_not_found() {
        return Some(Confirmed::Absent);
    }
    (planned?.object::<Latest>().ok()? == read.object().ok()?).then_some(Confirmed::SameLatest)
}

/// Lists the answers that a write may take from its plan.
fn still_holds(confirmed: Confirmed, route: Route, query: &str, status: u16) -> bool {
    match confirmed {
        // Only a new version could end a miss. A version that was deleted since only makes the check stricter.
        Confirmed::SameLatest => {
            matches!((route, query, status), (Route::LOOKUP, "" | "normalize=true", 404) | (Route::VERSIONS, "", 200))
        }
        // No level rejects a first version, and a declared level would replace one that was set since.
        Confirmed::Absent => (route, query, status) == (Route::GET_LEVEL, "", 404),
    }
}

/// The questions have headers, which may be secret.
impl std::fmt::Debug for Answers {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Answers")
    }
}

#[cfg(test)]
mod tests {
    use super::Confirmed::*;
    use super::*;

    #[rstest::rstest]
    #[case::missed_lookup(SameLatest, Route::LOOKUP, "normalize=true", 404, true)]
    #[case::lookup_among_deleted_versions(SameLatest, Route::LOOKUP, "deleted=true", 404, false)]
    #[case::found_version_may_be_deleted(SameLatest, Route::LOOKUP, "", 200, false)]
    #[case::live_versions(SameLatest, Route::VERSIONS, "", 200, true)]
    #[case::deleted_versions(SameLatest, Route::VERSIONS, "deleted=true", 200, false)]
    #[case::level_for_a_next_version(SameLatest, Route::GET_LEVEL, "", 404, false)]
    #[case::version_that_proves_an_id(SameLatest, Route::VERSION, "", 200, false)]
    #[case::no_config_before_a_first_version(Absent, Route::GET_LEVEL, "", 404, true)]
    #[case::config_before_a_first_version(Absent, Route::GET_LEVEL, "", 200, false)]
    #[case::versions_of_a_deleted_subject(Absent, Route::VERSIONS, "", 200, false)]
    fn write_reuses_only_what_the_latest_version_confirms(
        #[case] confirmed: Confirmed,
        #[case] route: Route,
        #[case] query: &str,
        #[case] status: u16,
        #[case] is_reused: bool,
    ) {
        assert_eq!(still_holds(confirmed, route, query, status), is_reused);
    }
}
