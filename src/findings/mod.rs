//! What we tell a user, as data: a [`Sentence`] with the [`Term`]s and [`Remedy`]s in it. No IO.
//!
//! Any module can build a sentence. Only [`render`] can read one, and only the modules that print or write a status may
//! import that. So rewording a message changes no decision.

mod remedy;
pub mod render;
mod sentence;
mod term;
mod warning;

pub use remedy::{
    Acceptance, Alternative, HistoryGap, LenientFor, LevelToSet, Line, ProjectEdit, Remedy, VersionToCopy,
};
#[doc(hidden)]
pub use sentence::Builder;
pub(crate) use sentence::sentence;
pub use sentence::{Phrase, Sentence};
pub use term::{Field, Reader, Term};
pub use warning::Warning;
