//! Whether an application's reader schema can use the data of a writer schema. Pure and bounded.
//!
//! The answer is about data, so it is the same on every registry. Each format resolves a reader against a writer into a
//! `Graph`. Everything else is derived from graphs, for all formats alike.

mod additions;
mod avro;
mod cause;
mod compare;
mod conventions;
mod counterparts;
mod declared;
mod fields;
mod graph;
mod json;
mod messages;
mod partial;
mod problem;
mod protobuf;
mod resolution;
mod text;

use std::collections::BTreeSet;

use crate::api::SchemaType;
use crate::compat::formats;
use crate::compat::model::profile::TOLERANT_PROFILE;
use crate::schema::{Reading, Reference};
use resolution::{outline, resolve};

pub use crate::compat::formats::{Parsed, Unreadable};
pub(crate) use additions::{Addition, first_addition};
pub use cause::Effect;
pub(crate) use declared::{FieldKeys, declared_fields};
pub use fields::{Field, Fields};
pub(crate) use partial::PartialReader;
pub use problem::Problem;

/// Parses a writer's schema (`Reading::Stored`) or a consumer's (`Reading::New`), independently of any registry.
pub fn parse(
    schema_type: SchemaType,
    text: &str,
    references: &[Reference<'_>],
    reading: Reading,
) -> Result<Parsed, Unreadable> {
    formats::read(schema_type, text, references, reading, TOLERANT_PROFILE)
}

/// The problems that `reader` has with data of `writer`, worst first. At most 100.
pub fn problems(reader: &Parsed, writer: &Parsed) -> Vec<Problem> {
    compare::all_problems(&resolve(reader, writer))
}

/// Returns the problems that the reader has with `candidate` but not with `latest`, worst first. At most 100.
///
/// Those with [`Effect::Unknown`] are warnings. Without `latest`, a missing field with a default is no break, because
/// it was never written.
pub fn breaks(reader: &Parsed, latest: Option<&Parsed>, candidate: &Parsed) -> Vec<Problem> {
    let latest = latest.map(|latest| resolve(reader, latest));
    compare::new_problems(latest.as_ref(), &resolve(reader, candidate))
}

/// The fields that `writer` writes, at any depth, in schema order with parents before children.
pub fn fields(writer: &Parsed) -> Fields {
    fields::list(&outline(writer))
}

/// Returns the paths of [`fields`] that `reader` reads.
pub fn fields_read(reader: &Parsed, writer: &Parsed) -> BTreeSet<String> {
    fields::received(&outline(writer), &resolve(reader, writer))
}

#[cfg(test)]
mod avro_tests;
#[cfg(test)]
mod bounds_tests;
#[cfg(test)]
mod json_tests;
#[cfg(test)]
mod notation;
#[cfg(test)]
mod protobuf_tests;
