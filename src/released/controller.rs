//! The released paths in `controller`.

/// Subject ownership.
pub mod ownership {
    pub use crate::reconcile::object::ObjectKey;
    pub use crate::reconcile::ownership::Claim;
    pub use crate::reconcile::ownership::Claimant;
    pub use crate::reconcile::ownership::Ownership;
}

/// Reportable registry errors.
pub mod trouble {
    pub use crate::reconcile::error::RegistryFailure as Trouble;
}
