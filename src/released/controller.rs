//! Re-exports that keep the released public paths under `controller` working.

/// Subject ownership.
pub mod ownership {
    pub use crate::reconcile::common::object::ObjectKey;
    pub use crate::reconcile::index::ownership::Claim;
    pub use crate::reconcile::index::ownership::Claimant;
    pub use crate::reconcile::index::ownership::Ownership;
}

/// Reportable registry errors.
pub mod trouble {
    pub use crate::reconcile::failure::RegistryFailure as Trouble;
}
