//! Walks both schemas at once: package, messages, enums, and the messages that fields refer to.

use std::collections::HashMap;

use super::equivalence::Equivalence;
use super::node::{EnumNode, MessageNode, Node, enum_names, enums, messages, names};
use super::order::pairs;
use super::{oneofs_by_name, oneofs_by_origin, operands};
use crate::compat::model::element::Element;
use crate::compat::model::finding::{Failure, Finding, MAX_REPORTED};
use crate::compat::model::impact::Impact;
use crate::compat::model::operands::Operands;
use crate::compat::model::profile::{Oneof, ProtobufRules};
use crate::compat::model::rule::protobuf::Rule;
use crate::schema::MAX_DEPTH;
use crate::schema::protobuf::{Contents, Schema, Target};

/// The limit on repeated field comparisons. The registry compares a message again for each field that uses it; beyond
/// the limit we reuse the first result.
const MAX_REPEATS: usize = 10_000;

/// The cost of a field or difference, in budget units.
const WORK_OF_FIELD: usize = 16;

/// Why the walk ends early. Small, since every step returns it.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Stop {
    TooDeep,
    TooLong,
}

impl From<Stop> for Failure {
    fn from(stop: Stop) -> Failure {
        Failure::Unsupported(match stop {
            Stop::TooDeep => format!("messages refer to one another deeper than {MAX_DEPTH} levels"),
            Stop::TooLong => format!("the differences have more than {MAX_REPORTED} bytes"),
        })
    }
}

/// The result for a pair of messages.
#[derive(Clone, Copy)]
struct Outcome {
    /// The worst data impact, if it breaks.
    breaks: Option<Impact>,
    /// Whether the pair has no differences and does not depend on an enclosing recursive pair, so that it need not be
    /// compared again.
    settled: bool,
}

pub(crate) struct Checker {
    rules: ProtobufRules,
    path: String,
    pub differences: Vec<Finding>,
    /// The messages whose names occur in only one of the schemas.
    pub one_sided: OneSided,
    pub same: Equivalence,
    /// The references are identical, so the registry skips them.
    pub same_references: bool,
    /// The writer's messages whose comparison is in progress, each with its depth.
    open: HashMap<Target, usize>,
    /// The smallest depth at which recursion was detected.
    met_again: usize,
    outcomes: HashMap<(Target, Target), Outcome>,
    /// How many fields were compared.
    work: usize,
    /// The number of repeated field comparisons.
    repeats: usize,
    /// The total size of the findings, in bytes.
    reported: usize,
}

impl Checker {
    pub fn new(rules: ProtobufRules) -> Checker {
        Checker {
            rules,
            path: "#".to_owned(),
            differences: Vec::new(),
            one_sided: OneSided::default(),
            same: Equivalence::default(),
            same_references: false,
            open: HashMap::new(),
            met_again: usize::MAX,
            outcomes: HashMap::new(),
            work: 0,
            repeats: 0,
            reported: 0,
        }
    }

    /// The work done so far, in budget units.
    pub fn spent(&self) -> usize {
        (self.work + self.same.work + self.differences.len()) * WORK_OF_FIELD
    }

    pub fn compare_files(&mut self, reader: &Schema, writer: &Schema) -> Result<(), Stop> {
        let (after, before) = (self.contents(reader), self.contents(writer));
        let packages = (after.package, before.package);
        if packages.0 != packages.1 {
            self.add(
                Rule::PackageChanged,
                Operands::new(Element(vec![crate::compat::model::element::Segment::Package]), packages.0, packages.1),
            )?;
        }
        self.same_references = reader.refers_to_the_same(writer);
        let nodes = |schema, types: Vec<Target>| types.into_iter().map(|target| Node::new(schema, target)).collect();
        self.compare_types(nodes(reader, after.types), nodes(writer, before.types))
    }

    /// The declarations that the registry compares.
    ///
    /// Source: <https://github.com/confluentinc/schema-registry/blob/v8.4.2/protobuf-provider/src/main/java/io/confluent/kafka/schemaregistry/protobuf/diff/SchemaDiff.java#L84>
    fn contents<'a>(&self, schema: &'a Schema) -> Contents<'a> {
        match schema.reexported() {
            Some(contents) if self.rules.follows_public_import => contents,
            _ => schema.contents(),
        }
    }

    /// Compares sibling types: messages, then enums.
    fn compare_types<'a>(&mut self, reader: Vec<Node<'a>>, writer: Vec<Node<'a>>) -> Result<(), Stop> {
        self.compare_sibling_messages(&messages(&reader), &messages(&writer))?;
        self.compare_sibling_enums(&enums(&reader), &enums(&writer))
    }

    fn compare_sibling_messages(&mut self, reader: &[MessageNode<'_>], writer: &[MessageNode<'_>]) -> Result<(), Stop> {
        for pair in &pairs(names(writer), names(reader)) {
            let outer = self.enter(pair.key);
            match (pair.writer, pair.reader) {
                (Some(before), Some(after)) => {
                    self.compare_messages(&reader[after], &writer[before])?;
                    self.compare_places(&reader[after], after, before)?;
                }
                (before, after) => {
                    self.one_sided(before.map(|index| &writer[index]), after.map(|index| &reader[index]))?;
                }
            }
            self.leave(outer);
        }
        Ok(())
    }

    /// Reports added and removed messages, matched by name.
    fn one_sided(&mut self, removed: Option<&MessageNode<'_>>, added: Option<&MessageNode<'_>>) -> Result<(), Stop> {
        if let Some(removed) = removed {
            self.one_sided.removed.push((self.differences.len(), removed.node.target));
            self.add(Rule::MessageRemoved, operands::message_removed(removed.node))?;
        }
        if let Some(added) = added {
            self.one_sided.added.push(added.node.target);
            self.add(Rule::MessageAdded, operands::message_added(added.node))?;
        }
        Ok(())
    }

    /// Reports a message whose index among its siblings changed.
    fn compare_places(&mut self, message: &MessageNode<'_>, after: usize, before: usize) -> Result<(), Stop> {
        if after == before {
            return Ok(());
        }
        self.add(Rule::MessageMoved, operands::message_moved(message.node, before, after))
    }

    /// Reports added and removed enums, matched by name.
    fn compare_sibling_enums(&mut self, reader: &[EnumNode<'_>], writer: &[EnumNode<'_>]) -> Result<(), Stop> {
        for pair in &pairs(enum_names(writer), enum_names(reader)) {
            let outer = self.enter(pair.key);
            match (pair.writer.map(|index| &writer[index]), pair.reader.map(|index| &reader[index])) {
                (Some(removed), None) => self.add(Rule::EnumRemoved, operands::enumeration(removed.node))?,
                (None, Some(added)) => self.add(Rule::EnumAdded, operands::enumeration(added.node))?,
                (Some(writer), Some(reader)) => self.compare_constants(reader, writer)?,
                (None, None) => {}
            }
            self.leave(outer);
        }
        Ok(())
    }

    /// Reports added, removed and renamed enum constants, matched by number.
    fn compare_constants(&mut self, reader: &EnumNode<'_>, writer: &EnumNode<'_>) -> Result<(), Stop> {
        let (after, before) = (&reader.enumeration.constants, &writer.enumeration.constants);
        for pair in &pairs(before.iter().map(|was| was.number), after.iter().map(|is| is.number)) {
            let was = pair.writer.map(|index| &*before[index].name);
            let is = pair.reader.map(|index| &*after[index].name);
            let rule = match (was, is) {
                (Some(_), None) => Rule::EnumConstRemoved,
                (None, Some(_)) => Rule::EnumConstAdded,
                (was, is) if was != is => Rule::EnumConstChanged,
                _ => continue,
            };
            let outer = self.enter_number(pair.key);
            self.add(rule, operands::constant(reader.node, pair.key, is, was))?;
            self.leave(outer);
        }
        Ok(())
    }

    /// Compares two messages of the same name. A recursive one is assumed to be unchanged.
    fn compare_messages(&mut self, reader: &MessageNode<'_>, writer: &MessageNode<'_>) -> Result<(), Stop> {
        let depth = self.open.len();
        if let Some(outer) = self.open.get(&writer.node.target) {
            self.met_again = self.met_again.min(*outer);
            return Ok(());
        }
        if depth >= MAX_DEPTH {
            return Err(Stop::TooDeep);
        }
        self.open.insert(writer.node.target, depth);
        self.work += 1 + reader.message.size() + writer.message.size();
        match self.rules.oneof {
            Oneof::ByName => oneofs_by_name::compare(self, reader, writer)?,
            Oneof::ByOrigin => oneofs_by_origin::compare(self, reader, writer)?,
        }
        self.compare_types(reader.nested(), writer.nested())?;
        self.open.remove(&writer.node.target);
        Ok(())
    }

    /// Compares two same-named messages, at least one of them imported. Returns the data impact if they are
    /// incompatible.
    pub fn compare_referenced(
        &mut self,
        reader: &MessageNode<'_>,
        writer: &MessageNode<'_>,
    ) -> Result<Option<Impact>, Stop> {
        let pair = (reader.node.target, writer.node.target);
        let earlier = self.outcomes.get(&pair);
        if let Some(outcome) = earlier
            && (outcome.settled || self.repeats > MAX_REPEATS || self.reported > MAX_REPORTED / 8)
        {
            return Ok(outcome.breaks);
        }
        let again = earlier.is_some();
        let (found, depth, work) = (self.differences.len(), self.open.len(), self.work);
        let met_outside = std::mem::replace(&mut self.met_again, usize::MAX);
        let path = std::mem::replace(&mut self.path, format!("#/{}", writer.node.definition.local_name));
        self.compare_messages(reader, writer)?;
        self.path = path;
        self.repeats += if again { self.work - work } else { 0 };
        let breaking = self.differences[found..].iter().filter(|difference| difference.breaks);
        let breaks = breaking.map(|difference| difference.harm).min();
        let settled = self.differences.len() == found && self.met_again >= depth;
        self.met_again = self.met_again.min(met_outside);
        self.outcomes.insert(pair, Outcome { breaks, settled });
        Ok(breaks)
    }

    /// Extends the path, and returns its previous length.
    pub fn enter(&mut self, step: &str) -> usize {
        let outer = self.path.len();
        self.path.push('/');
        self.path.push_str(step);
        outer
    }

    /// Appends a field or enum value number to the path, and returns the path's previous length.
    pub fn enter_number(&mut self, number: i32) -> usize {
        self.enter(&number.to_string())
    }

    pub fn path_length(&self) -> usize {
        self.path.len()
    }

    /// Truncates the path.
    pub fn leave(&mut self, outer: usize) {
        self.path.truncate(outer);
    }

    pub fn add(&mut self, rule: Rule, operands: Operands) -> Result<(), Stop> {
        self.add_with(rule.impact(), rule, operands)
    }

    /// Records a difference with a specific data impact.
    pub fn add_with(&mut self, impact: Impact, rule: Rule, operands: Operands) -> Result<(), Stop> {
        let path = if self.path == "#" { "#/".to_owned() } else { self.path.clone() };
        self.reported += path.len() + operands.bytes();
        self.differences.push(Finding { harm: impact, ..Finding::new(rule, path, rule.breaks(), operands) });
        if self.reported > MAX_REPORTED {
            return Err(Stop::TooLong);
        }
        Ok(())
    }
}

/// The messages whose names occur in only one of the schemas.
#[derive(Default)]
pub(crate) struct OneSided {
    /// Messages only in the writer, each with the index of its finding.
    pub removed: Vec<(usize, Target)>,
    /// Messages only in the reader.
    pub added: Vec<Target>,
}
