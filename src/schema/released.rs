//! Public paths of release 0.1.0. Code in this crate imports from the defining module instead.

/// Sanitises text for messages.
pub mod shown {
    pub use crate::schema::sanitize::Limit;
    pub use crate::schema::sanitize::name;
    pub use crate::schema::sanitize::one_line;
}

pub use super::canonical::CanonicalForm as Form;
