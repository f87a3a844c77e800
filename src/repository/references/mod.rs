//! Finds the plain files that a plain file refers to.

pub mod buf;
pub mod imports;
pub mod inline;
pub mod json_loader;
pub mod json_refs;
