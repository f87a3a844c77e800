//! Why a backup was not taken. The messages appear in the condition BackedUp.

use crate::backup::store::connect::ConnectError;
use crate::backup::store::error::StoreError;
use crate::controller::cache::api_reads::ReadError as ApiError;
use crate::reconcile::RegistryFailure;
use crate::registry::archive::versions::ReadError;
use crate::registry::credentials::CredentialsError;

#[derive(Debug, thiserror::Error)]
pub enum BackupError {
    #[error("no backup is taken while the registry is not Ready")]
    NotReady,
    #[error("no backup is taken, because the registry does not return the known ids; see the condition IdsIntact")]
    DataLoss,
    #[error("no backup is taken of an empty registry, because {0}; if the registry is new, delete that object")]
    EmptyAfterUnread(String),
    #[error("{0}")]
    UnreadNewest(String),
    #[error("a ClusterSchemaRegistry governs this registry; set spec.backup there instead")]
    Governed,
    #[error(
        "only a ClusterSchemaRegistry may use the operator's identity; replace spec.backup.workloadIdentity with secretRef"
    )]
    OwnIdentity,
    #[error("spec.backup.secretRef: {0}")]
    Secret(CredentialsError),
    #[error("cannot read the Secret of spec.backup: {0}")]
    Api(#[from] ApiError),
    #[error("spec.backup: {0}")]
    Connect(#[from] ConnectError),
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error("cannot read the registry: {0}")]
    Read(#[from] ReadError),
    #[error("{0}")]
    Registry(RegistryFailure),
}
