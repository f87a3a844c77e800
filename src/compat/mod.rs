//! The compatibility engine: verdicts as the registry would give them, with explanations, hints and advice. No IO.

pub mod advice;
pub(crate) mod assess;
pub(crate) mod check;
pub mod consumer;
pub(crate) mod diff;
pub(crate) mod explain;
pub(crate) mod formats;
pub mod hint;
pub(crate) mod model;
pub(crate) mod source;
pub(crate) mod verdicts;

#[doc(hidden)]
pub use crate::released::compat::*;
