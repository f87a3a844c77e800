//! The compatibility engine: verdicts as the registry would give them, with explanations, hints and advice. No IO.
//!
//! Terms used throughout. A *combination* is a JSON Schema `allOf`, `anyOf` or `oneOf`; a *synthetic* one is built by
//! the registry's loader from sibling keywords. The *operands* of a finding are the arguments of its message.
//! *Standing* advice is informational, and is not caused by a change. To *charge* work is to subtract it from the work
//! budget.

pub mod advice;
pub(crate) mod assess;
pub(crate) mod check;
pub mod consumer;
pub(crate) mod decoding;
pub(crate) mod diff;
pub(crate) mod explain;
pub(crate) mod formats;
pub mod hint;
pub(crate) mod model;
pub(crate) mod source;
pub(crate) mod verdicts;

#[doc(hidden)]
pub use crate::released::compat::*;
