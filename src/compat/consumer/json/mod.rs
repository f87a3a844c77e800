//! Builds the graph for JSON Schema.

use super::cause::Cause;
use super::graph::Graph;
use crate::compat::formats::Parsed;

pub(super) fn resolve(_reader: Option<&Parsed>, _writer: &Parsed) -> Graph {
    Graph::of(Cause::TooComplex)
}
