//! Judges a change for a reader of which only the declared fields are known.
//!
//! The latest version stands in for that reader, without the fields that the reader does not declare.

use std::collections::HashSet;

use super::additions::{self, Addition};
use super::declared::{FieldKeys, REJECTS_OTHERS, avro_types};
use super::fields::{self, Fields};
use super::graph::Graph;
use super::problem::Problem;
use super::resolution::{outline, resolve};
use super::{compare, protobuf};
use crate::compat::formats::Parsed;

pub(crate) struct PartialReader<'a>(pub &'a FieldKeys);

impl PartialReader<'_> {
    /// Like [`super::breaks`].
    pub fn breaks(&self, latest: &Parsed, candidate: &Parsed) -> Vec<Problem> {
        let before = self.without_unread(resolve(latest, latest), latest);
        let after = self.without_unread(resolve(latest, candidate), latest);
        compare::new_problems(Some(&before), &after)
    }

    /// Like [`super::first_addition`].
    pub fn first_addition(&self, latest: &Parsed, candidate: &Parsed) -> Option<Addition> {
        match latest {
            Parsed::Json(_) if self.0.contains(REJECTS_OTHERS) => additions::first_addition(latest, candidate),
            Parsed::Json(_) => additions::new_property(&self.received(latest), &self.received(candidate)),
            _ => additions::new_symbol(&self.symbols(latest), self.symbols(candidate)),
        }
    }

    /// Whether both versions give it the same fields, with the same types.
    pub fn receives_the_same(&self, latest: &Parsed, candidate: &Parsed) -> bool {
        let before = self.received(latest);
        !before.is_truncated && before == self.received(candidate)
    }

    fn received(&self, writer: &Parsed) -> Fields {
        fields::list(&self.without_unread(outline(writer), writer))
    }

    /// `names_from` is the schema that gave the graph's fields their names.
    fn without_unread(&self, mut graph: Graph, names_from: &Parsed) -> Graph {
        let read: HashSet<&str> = match names_from {
            Parsed::Protobuf(schema) => {
                let all = protobuf::numbered_fields(schema).into_iter();
                all.filter(|field| self.has_number(field.number)).map(|field| field.name).collect()
            }
            _ => self.0.iter().map(String::as_str).collect(),
        };
        let rejects_others = self.0.contains(REJECTS_OTHERS);
        graph.retain_fields(|name, field| read.contains(name) || (rejects_others && field.is_forbidden()));
        graph
    }

    /// The values of the enums that it receives.
    fn symbols<'s>(&self, writer: &'s Parsed) -> Vec<additions::Symbol<'s>> {
        let (mut symbols, received): (_, HashSet<&str>) = match writer {
            Parsed::Avro(schema) => {
                let types = avro_types(schema, |name| self.0.contains(name));
                let names = types.into_iter().filter_map(|kind| kind.names()).map(|(name, _)| name.full());
                (additions::avro_symbols(schema), names.collect())
            }
            Parsed::Protobuf(schema) => {
                let all = protobuf::numbered_fields(schema).into_iter();
                let names = all.filter(|field| self.has_number(field.number)).filter_map(|field| field.enum_name);
                (additions::protobuf_values(schema), names.collect())
            }
            Parsed::Json(_) => return Vec::new(),
        };
        symbols.retain(|(enum_name, _)| received.contains(enum_name));
        symbols
    }

    fn has_number(&self, number: i32) -> bool {
        self.0.contains(&number.to_string())
    }
}
