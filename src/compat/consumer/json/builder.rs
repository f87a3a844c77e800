//! Visits each pair of a reader's and a writer's shapes once.

use std::collections::{HashMap, HashSet, VecDeque};

use super::branches::{Selector, labels};
use super::types::{describe_types, describe_value, family};
use super::{keywords, objects};
use crate::compat::consumer::cause::Cause;
use crate::compat::consumer::graph::{Graph, NodeId, Part, Step};
use crate::compat::decoding::json::prover::closed::{ClosedProver, Shape};
use crate::compat::explain::json::types::{ARRAY, FRACTION, INTEGER, OBJECT};
use crate::schema::json::Value;

pub(super) struct Builder<'p, 'v> {
    pub prover: ClosedProver<'p, 'v>,
    pub graph: Graph,
    /// Whether to also follow properties that the reader does not constrain, in order to list all of the writer's
    /// fields.
    pub is_outline: bool,
    selector: Selector<'v>,
    nodes: HashMap<Vec<Box<[usize]>>, NodeId>,
    pending: VecDeque<(NodeId, Option<Shape<'v>>, Vec<Shape<'v>>)>,
}

pub(super) fn build(mut prover: ClosedProver<'_, '_>, is_outline: bool) -> Graph {
    let (reader, writer) = prover.roots();
    let reader = if is_outline { prover.anything() } else { reader };
    let (graph, selector, nodes, pending) = (Graph::default(), Selector::default(), HashMap::new(), VecDeque::new());
    let mut builder = Builder { prover, graph, is_outline, selector, nodes, pending };
    builder.value(reader, writer.into_iter().collect());
    while let Some((node, reader, writers)) = builder.pending.pop_front() {
        if !builder.is_over() {
            builder.expand(node, reader, writers);
        }
        // Once its budget is spent the prover assumes that everything holds, so discard this node's results.
        if builder.is_over() {
            *builder.graph.node_mut(node) = Default::default();
            builder.graph.report(node, Cause::TooComplex);
        }
    }
    builder.graph
}

impl<'v> Builder<'_, 'v> {
    pub(super) fn is_over(&mut self) -> bool {
        self.prover.spend(1) || self.graph.is_full()
    }

    /// The node for values of any of `writers`. A reader of `None` accepts nothing.
    pub(super) fn value(&mut self, reader: Option<Shape<'v>>, writers: Vec<Shape<'v>>) -> NodeId {
        let mut key: Vec<Box<[usize]>> = writers.iter().map(Shape::id).collect();
        key.push(reader.as_ref().map(Shape::id).unwrap_or_default());
        *self.nodes.entry(key).or_insert_with(|| {
            let node = self.graph.add();
            self.pending.push_back((node, reader, writers));
            node
        })
    }

    fn expand(&mut self, node: NodeId, reader: Option<Shape<'v>>, writers: Vec<Shape<'v>>) {
        let is_scalar = writers.iter().all(|writer| writer.types & (OBJECT | ARRAY) == 0);
        if let Some(reader) = &reader {
            if reader.is_anything() && (is_scalar || !self.is_outline) {
                return;
            }
            if let (true, [writer]) = (is_scalar, writers.as_slice())
                && (self.prover.is_copy(reader, writer) || self.enumerations(node, reader, writer))
            {
                return;
            }
        }
        let (accepted, written) =
            (reader.as_ref().map_or(0, |it| it.types), writers.iter().fold(0, |types, it| types | it.types));
        let cases = self.cases(writers);
        let labels = labels(&mut self.prover, &cases);
        for (case, label) in cases.iter().zip(labels) {
            if self.is_over() {
                return;
            }
            let (target, to) = match reader.as_ref().filter(|_| case.types & accepted != 0) {
                Some(reader) => self.case(reader, case),
                None => {
                    let is_number = case.types == INTEGER && written & FRACTION != 0;
                    let writer = vec![describe_types(if is_number { FRACTION } else { case.types })];
                    let is_branch = written & accepted != 0 && !(case.types == FRACTION && accepted & INTEGER != 0);
                    (None, self.graph.add_with(Cause::Type { reader: describe_types(accepted), writer, is_branch }))
                }
            };
            self.graph.link(node, Step::Branch { target, label }, to);
        }
    }

    /// Compares two enumerations as sets, which is fast even for unions of hundreds of constants. Returns false if
    /// either side is not an enumeration.
    fn enumerations(&mut self, node: NodeId, reader: &Shape<'v>, writer: &Shape<'v>) -> bool {
        let Some(accepted) = self.prover.enumeration(reader) else { return false };
        let Some(mut written) = self.prover.enumeration(writer) else { return false };
        let accepted: HashSet<Box<str>> = accepted.into_iter().map(|value| value.key).collect();
        written.retain(|value| !accepted.contains(&value.key));
        written.sort_by_key(|value| value.types);
        for values in written.chunk_by(|one, other| one.types == other.types) {
            let types = values[0].types;
            let values = values.iter().map(|value| describe_value(&value.key)).collect();
            let to = self.graph.add_with(Cause::Values { values, is_rejected: true });
            self.graph.link(node, Step::Branch { target: Some(family(types)), label: describe_types(types) }, to);
        }
        true
    }

    /// Splits shapes until each has one type and no union, in the order of the text.
    fn cases(&mut self, mut next: Vec<Shape<'v>>) -> Vec<Shape<'v>> {
        let mut cases = Vec::new();
        next.reverse();
        while let Some(shape) = next.pop().filter(|_| !self.is_over()) {
            match self.prover.cases(&shape) {
                Some(more) => next.extend(more.into_iter().rev()),
                None => cases.push(shape),
            }
        }
        cases
    }

    /// Adds the node for one branch and type of the writer. Also returns the id of the reader branch that decodes it.
    fn case(&mut self, reader: &Shape<'v>, writer: &Shape<'v>) -> (Option<u64>, NodeId) {
        let node = self.graph.add();
        let target = Some(family(writer.types));
        if !writer.is_complete() {
            self.graph.report(node, Cause::TooComplex);
            return (target, node);
        }
        let (reader, mut causes) = self.selector.select(&mut self.prover, reader, writer);
        if let Some(reader) = reader {
            causes.extend(keywords::violations(&mut self.prover, &reader, writer));
            match writer.types {
                OBJECT => objects::compare(self, node, &reader, writer),
                ARRAY => self.items(node, &reader, writer),
                _ => {}
            }
        }
        let is_rejected = causes.iter().any(Cause::rejects_all);
        for cause in causes {
            self.graph.report(node, cause);
        }
        (target.filter(|_| !is_rejected), node)
    }

    fn items(&mut self, node: NodeId, reader: &Shape<'v>, writer: &Shape<'v>) {
        let most = match writer.keyword("maxItems") {
            Some(Value::Number(most)) => most.parse().unwrap_or(usize::MAX),
            _ => usize::MAX,
        };
        let listed = reader.listed_items().max(writer.listed_items());
        for at in (0..=listed).take(most) {
            let position = (at < listed).then_some(at);
            let Some(written) = self.prover.item(writer, position).filter(|_| !self.is_over()) else { return };
            let read = self.prover.item(reader, position);
            let to = self.value(read, vec![written]);
            let slot = position.map(|at| at.to_string()).unwrap_or_default();
            self.graph.link(node, Step::Inside { part: Part::Items, slot }, to);
        }
    }
}
