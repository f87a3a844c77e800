//! The registry that a command asks or writes to.

use std::sync::Arc;

use futures::future::LocalBoxFuture;

use crate::reconcile::Session;
use crate::reconcile::interface::RepositoryLevels;
use crate::registry::answers::Answers;
use crate::registry::credentials::Secrets;
use crate::repository::error::CommandError;

/// Opens a connection. It is called only once the input has been read, so that errors in files come first.
pub trait Connect {
    fn open(&self) -> LocalBoxFuture<'_, Result<RegistryConnection, CommandError>>;
}

impl<F: AsyncFn() -> Result<RegistryConnection, CommandError>> Connect for F {
    fn open(&self) -> LocalBoxFuture<'_, Result<RegistryConnection, CommandError>> {
        Box::pin(self())
    }
}

/// An open connection, and the credentials for more of them.
pub struct RegistryConnection {
    pub session: Session,
    pub secrets: Secrets,
    /// What the rest of the repository says about levels. Every plan and write takes it into account.
    pub levels: Arc<RepositoryLevels>,
    /// The answers that all dry runs of the command share.
    pub answers: Option<Arc<Answers>>,
}

pub fn block_on<T>(work: impl Future<Output = Result<T, CommandError>>) -> Result<T, CommandError> {
    tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(work)
}
