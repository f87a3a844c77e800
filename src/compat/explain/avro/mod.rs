//! Whether Avro data written with one schema can be read with another, as the Java library that registries use answers
//! (compat.md §1). Levels, versions and texts are not known here.

#[cfg(test)]
mod bounds_tests;
pub mod describe;
pub mod element;
pub mod locate;
pub mod messages;
#[cfg(test)]
mod messages_tests;
#[cfg(test)]
pub(crate) mod notation;
#[cfg(test)]
mod profiles_tests;
pub mod renames;
#[cfg(test)]
mod rules_tests;

pub use crate::compat::check::avro::checker::differences;
pub(crate) use crate::compat::source::avro::Source;
pub(crate) use locate::{Outline, spans};
pub use messages::{lacks_field, sentence};
