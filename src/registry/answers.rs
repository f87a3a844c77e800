//! Keeps a registry's answers until a command's first write, so that all its dry runs see one state and ask only once.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};

use tokio::sync::OnceCell;
use url::Url;

use super::error::RegistryError;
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

type Replies = HashMap<Question, Arc<OnceCell<Reply>>>;

/// None once it is closed.
pub struct Answers(Mutex<Option<Replies>>);

impl Default for Answers {
    fn default() -> Answers {
        Answers(Mutex::new(Some(Replies::new())))
    }
}

impl Answers {
    /// Awaits `ask` only if the answer is neither known nor on its way.
    pub(super) async fn get_or_ask(
        &self,
        question: Question,
        ask: impl Future<Output = Result<Reply, RegistryError>>,
    ) -> Result<Reply, RegistryError> {
        let cell = lock(&self.0).as_mut().map(|replies| replies.entry(question).or_default().clone());
        let Some(cell) = cell else { return ask.await };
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

    /// Forgets the answers so far.
    pub fn clear(&self) {
        lock(&self.0).iter_mut().for_each(Replies::clear);
    }

    /// Sends each further read to the registry.
    pub fn close(&self) {
        *lock(&self.0) = None;
    }
}

/// The questions have headers, which may be secret.
impl std::fmt::Debug for Answers {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Answers")
    }
}
