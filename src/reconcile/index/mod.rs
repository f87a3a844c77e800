//! Which resource owns which subject, which resources use each other, and what each may do.

pub mod access;
pub mod authorize;
pub mod claims;
pub mod dependencies;
pub mod ownership;
