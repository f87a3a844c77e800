//! Follows the properties and map entries of an object.

use std::collections::HashSet;

use super::builder::Builder;
use super::keywords::unproven;
use super::types::describe_types;
use crate::compat::consumer::cause::{Cause, Need};
use crate::compat::consumer::graph::{NodeId, Part, Source, Step};
use crate::compat::decoding::json::prover::closed::Shape;

pub(super) fn compare<'v>(builder: &mut Builder<'_, 'v>, node: NodeId, reader: &Shape<'v>, writer: &Shape<'v>) {
    let is_forbidden = properties(builder, node, reader, writer);
    let is_followed = entries(builder, node, reader, writer);
    let is_asked = |keyword: &str| match keyword {
        "additionalProperties" | "patternProperties" => !is_followed,
        // Skip this keyword if a forbidden property was already reported.
        "unevaluatedProperties" => !is_forbidden,
        _ => false,
    };
    for (keyword, _) in builder.prover.unproven(reader, writer, is_asked) {
        let cause = unproven(&mut builder.prover, keyword, None, writer);
        builder.graph.report(node, cause);
    }
}

/// Adds an edge for each property of the reader or writer. Returns whether the reader forbids one of them.
fn properties<'v>(builder: &mut Builder<'_, 'v>, node: NodeId, reader: &Shape<'v>, writer: &Shape<'v>) -> bool {
    let conditionals = builder.prover.conditionals(writer);
    let declaring: Vec<(&Shape<'v>, HashSet<&str>)> =
        conditionals.iter().map(|shape| (shape, shape.named("properties").collect())).collect();
    let (own, read): (HashSet<&str>, HashSet<&str>) = (names(writer).collect(), names(reader).collect());
    let (guaranteed, required) = (writer.required(), reader.required());
    let conditional = conditionals.iter().flat_map(|shape| shape.named("properties"));
    let (mut seen, mut is_forbidden) = (HashSet::new(), false);
    for name in names(reader).chain(names(writer)).chain(conditional).filter(|name| seen.insert(*name)) {
        if builder.prover.spend(declaring.len() / 8 + guaranteed.len() / 512) || builder.is_over() {
            break;
        }
        let mut sources: Vec<&Shape<'v>> =
            declaring.iter().filter(|(_, names)| names.contains(name)).map(|(shape, _)| *shape).collect();
        let is_map_entry = !own.contains(name) && sources.is_empty();
        if own.contains(name) || is_map_entry && is_key(builder, writer, name) {
            sources = vec![writer];
        }
        let written: Vec<Shape<'v>> = sources.iter().filter_map(|shape| builder.prover.property(shape, name)).collect();
        // The writer requires a property that it cannot write, so it never writes this object.
        if written.is_empty() && guaranteed.contains(name) {
            continue;
        }
        let (source, to) = match builder.prover.property(reader, name) {
            None if written.is_empty() && !required.contains(name) => continue,
            None if !written.is_empty() => {
                is_forbidden = true;
                (None, builder.graph.add_with(Cause::Forbidden))
            }
            Some(_) if written.is_empty() && !read.contains(name) => continue,
            Some(shape) if shape.is_anything() && !read.contains(name) && !builder.is_outline => continue,
            Some(shape) if !written.is_empty() => {
                let type_name = describe_types(written.iter().fold(0, |types, shape| types | shape.types));
                let (field, value) = (builder.graph.add(), builder.value(Some(shape), written));
                builder.graph.node_mut(field).is_map_entry = is_map_entry;
                if required.contains(name) && !guaranteed.contains(name) {
                    builder.graph.report(field, Cause::MayBeOmitted);
                }
                builder.graph.link(field, Step::inside(Part::Whole), value);
                (Some(Source { name: name.to_owned(), type_name }), field)
            }
            _ => {
                let need = if required.contains(name) { Need::Required } else { Need::Optional };
                (None, builder.graph.add_with(Cause::missing(need)))
            }
        };
        builder.graph.link(node, Step::Field { name: name.to_owned(), source }, to);
    }
    is_forbidden
}

/// The properties that a shape declares or requires.
fn names<'v>(shape: &Shape<'v>) -> impl Iterator<Item = &'v str> {
    shape.named("properties").chain(shape.required_names())
}

/// Whether a map of the writer can have this key.
fn is_key<'v>(builder: &mut Builder<'_, 'v>, writer: &Shape<'v>, name: &str) -> bool {
    writer.is_map()
        || writer.named("patternProperties").any(|pattern| builder.prover.matches(pattern, name) == Some(true))
}

/// Follows the writer's maps. Returns false if it is unclear which of the reader's schemas apply to their keys.
fn entries<'v>(builder: &mut Builder<'_, 'v>, node: NodeId, reader: &Shape<'v>, writer: &Shape<'v>) -> bool {
    let has_rest = writer.is_map() || writer.is_free_form();
    let patterns: HashSet<&str> = writer.named("patternProperties").collect();
    if patterns.is_empty() && !has_rest {
        return true;
    }
    if !reader.named("patternProperties").all(|pattern| patterns.contains(pattern)) {
        return false;
    }
    for pattern in writer.named("patternProperties").map(Some).chain(has_rest.then_some(None)) {
        let Some(written) = builder.prover.entry(writer, pattern).filter(|_| !builder.is_over()) else { continue };
        match builder.prover.entry(reader, pattern) {
            None if writer.keyword("propertyNames").is_some() => return false,
            None => builder.graph.report(node, Cause::KeysForbidden),
            read => {
                let to = builder.value(read, vec![written]);
                let slot = pattern.unwrap_or_default().to_owned();
                builder.graph.link(node, Step::Inside { part: Part::Values, slot }, to);
            }
        }
    }
    true
}
