//! Which data a JSON Schema validator accepts. Works on the raw keywords, because the registry's model drops those that
//! it ignores.

pub mod access;
pub mod declared;
pub mod drafts;
pub mod equivalence;
mod overlap;
pub mod prover;
pub mod schemas;
pub mod types;
pub mod vocabulary;
