//! Keeps a registry's answers for a command that only reads, so that all its dry runs see the same state.

use std::collections::HashMap;
use std::sync::Mutex;

use url::Url;

use super::reply::Reply;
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
pub struct Answers(Mutex<HashMap<Question, Reply>>);

impl Answers {
    pub(super) fn get(&self, question: &Question) -> Option<Reply> {
        lock(&self.0).get(question).cloned()
    }

    /// Returns the answer that counts: of two concurrent ones, the first.
    pub(super) fn keep(&self, question: Question, reply: Reply) -> Reply {
        // A retry may get another answer than these.
        if matches!(reply.status, 401 | 408 | 429 | 500..) {
            return reply;
        }
        lock(&self.0).entry(question).or_insert(reply).clone()
    }
}

/// The questions have headers, which may be secret.
impl std::fmt::Debug for Answers {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Answers")
    }
}
