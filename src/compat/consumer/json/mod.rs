//! Builds the graph of how a JSON Schema reader validates a writer's data. The writer is assumed to write only the
//! properties that it declares.
//!
//! The writer's values are split into cases by union branch and type. For each case the reader's branches are selected,
//! properties and items are followed, and the remaining keywords are left to the prover.

mod branches;
mod builder;
mod keywords;
mod objects;
mod types;

use super::cause::Cause;
use super::graph::Graph;
use crate::compat::decoding::json::prover::closed::prove;
use crate::compat::formats::Parsed;

/// Builds the graph. Without a reader, it contains all properties of the writer.
pub(super) fn resolve(reader: Option<&Parsed>, writer: &Parsed) -> Graph {
    let graph = prove(reader.unwrap_or(writer), writer, |prover| builder::build(prover, reader.is_none()));
    graph.unwrap_or_else(|| Graph::of(Cause::TooComplex))
}
