//! Re-exports that keep the released public paths under `schema` working.

/// Sanitises text for messages.
pub mod shown {
    pub use crate::schema::sanitize::Limit;
    pub use crate::schema::sanitize::name;
    pub use crate::schema::sanitize::one_line;
}

pub use crate::schema::CanonicalForm as Form;
