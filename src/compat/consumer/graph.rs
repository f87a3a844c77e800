//! A graph of how a reader decodes a writer's data, in the same form for all formats.
//!
//! A node is a location in the data, such as a field. Named types are shared, so the graph may have cycles, and stays
//! small even if the number of paths is exponential.

use std::collections::HashSet;

use super::cause::{Cause, Effect};
use super::conventions::Convention;

/// The size limit, in bytes. It allows tens of thousands of fields.
const MAX_BYTES: usize = 48 << 20;

pub(super) type NodeId = usize;

/// The node of the whole message.
pub(super) const ROOT: NodeId = 0;

#[derive(Default)]
pub(super) struct Graph {
    nodes: Vec<Node>,
    bytes: usize,
}

#[derive(Default)]
pub(super) struct Node {
    pub causes: Vec<Cause>,
    pub edges: Vec<Edge>,
    pub conventions: Vec<Convention>,
    /// The writer does not declare this property, but has a map that could hold it.
    pub is_map_entry: bool,
}

pub(super) struct Edge {
    pub step: Step,
    pub to: NodeId,
}

pub(super) enum Step {
    /// A field, by the reader's name. `source` is the writer's field that it receives.
    Field { name: String, source: Option<Source> },
    /// A top-level Protobuf message. It is part of a path only in a schema that has several.
    Message { name: String, is_in_path: bool, source: Option<Source> },
    /// One kind of value that the writer allows. `target` identifies the reader's branch that decodes it, and `label`
    /// identifies the writer's branch across versions.
    Branch { target: Option<u64>, label: String },
    /// The content of a collection. `slot` distinguishes tuple positions and key patterns. [`Part::Whole`] leads from a
    /// JSON property to its value, which other properties may share.
    Inside { part: Part, slot: String },
}

/// A field of the writer.
pub(super) struct Source {
    pub name: String,
    pub type_name: String,
}

/// The part of a field that a problem is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Part {
    Whole,
    Items,
    Keys,
    Values,
}

impl Graph {
    /// A graph with one problem at its root.
    pub(super) fn of(cause: Cause) -> Graph {
        let mut graph = Graph::default();
        graph.add_with(cause);
        graph
    }

    /// Adds a node. The first is the root.
    pub(super) fn add(&mut self) -> NodeId {
        self.bytes += size_of::<Node>();
        self.nodes.push(Node::default());
        self.nodes.len() - 1
    }

    pub(super) fn add_with(&mut self, cause: Cause) -> NodeId {
        let id = self.add();
        self.report(id, cause);
        id
    }

    pub(super) fn report(&mut self, at: NodeId, cause: Cause) {
        self.bytes += cause.size();
        self.nodes[at].causes.push(cause);
    }

    pub(super) fn rely_on(&mut self, at: NodeId, convention: Convention) {
        self.bytes += convention.size();
        self.nodes[at].conventions.push(convention);
    }

    pub(super) fn link(&mut self, from: NodeId, step: Step, to: NodeId) {
        self.bytes += size_of::<Edge>() + step.size();
        self.nodes[from].edges.push(Edge { step, to });
    }

    /// Keeps only the fields for which `is_kept`, given the reader's name and the field's node.
    pub(super) fn retain_fields(&mut self, is_kept: impl Fn(&str, &Node) -> bool) {
        for id in 0..self.nodes.len() {
            let mut edges = std::mem::take(&mut self.nodes[id].edges);
            edges.retain(|edge| match &edge.step {
                Step::Field { name, .. } => is_kept(name, &self.nodes[edge.to]),
                _ => true,
            });
            self.nodes[id].edges = edges;
        }
    }

    /// Counts work that adds no node towards the size limit.
    pub(super) fn charge(&mut self, bytes: usize) {
        self.bytes += bytes;
    }

    /// Whether the size limit is reached. Nodes that are left unexplored must get [`Cause::TooComplex`].
    pub(super) fn is_full(&self) -> bool {
        self.bytes > MAX_BYTES
    }

    pub(super) fn node(&self, id: NodeId) -> &Node {
        &self.nodes[id]
    }

    pub(super) fn node_mut(&mut self, id: NodeId) -> &mut Node {
        &mut self.nodes[id]
    }

    /// Whether no value at a node decodes.
    pub(super) fn rejects_all(&self, id: NodeId) -> bool {
        let is_rejected = |id: NodeId| self.nodes[id].causes.iter().any(Cause::rejects_all);
        let edges = match self.nodes[id].edges.as_slice() {
            [Edge { step: Step::Inside { part: Part::Whole, .. }, to }] => &self.nodes[*to].edges,
            edges => edges,
        };
        let is_rejected_branch = |edge: &Edge| matches!(edge.step, Step::Branch { .. }) && is_rejected(edge.to);
        is_rejected(id) || !edges.is_empty() && edges.iter().all(is_rejected_branch)
    }

    /// Returns the named edges (fields) below some nodes, passing through branches and collections, and the nodes that
    /// it visited.
    pub(super) fn named_edges<'g>(
        &'g self,
        from: &[NodeId],
        name_of: fn(&Step) -> Option<&str>,
        work: &mut usize,
    ) -> (Vec<(&'g str, &'g Edge)>, Vec<NodeId>) {
        let (mut named, mut entered, mut seen) = (Vec::new(), Vec::new(), HashSet::new());
        let mut next: Vec<NodeId> = from.iter().rev().copied().collect();
        while let Some(id) = next.pop() {
            if !seen.insert(id) {
                continue;
            }
            entered.push(id);
            let edges = &self.nodes[id].edges;
            *work += 1 + edges.len();
            named.extend(edges.iter().filter_map(|edge| Some((name_of(&edge.step)?, edge))));
            let is_unnamed = |step: &Step| name_of(step).is_none() && !matches!(step, Step::Field { .. });
            next.extend(edges.iter().rev().filter(|edge| is_unnamed(&edge.step)).map(|edge| edge.to));
        }
        (named, entered)
    }
}

impl Node {
    /// Whether the reader declares this field and the writer never writes it.
    pub(super) fn is_unfilled(&self) -> bool {
        self.causes.iter().any(|cause| cause.effect() == Effect::Unfilled)
    }

    pub(super) fn is_forbidden(&self) -> bool {
        self.causes.contains(&Cause::Forbidden)
    }

    pub(super) fn is_unexplored(&self) -> bool {
        self.causes.contains(&Cause::TooComplex)
    }
}

impl Step {
    pub(super) fn inside(part: Part) -> Step {
        Step::Inside { part, slot: String::new() }
    }

    /// Returns this step's path segment as the reader names it.
    pub(super) fn reader_name(&self) -> Option<&str> {
        match self {
            Step::Field { name, .. } | Step::Message { name, is_in_path: true, .. } => Some(name),
            _ => None,
        }
    }

    /// Returns this step's path segment as the writer names it.
    pub(super) fn writer_name(&self) -> Option<&str> {
        self.source().map(|source| source.name.as_str())
    }

    pub(super) fn source(&self) -> Option<&Source> {
        match self {
            Step::Field { source, .. } | Step::Message { source, .. } => source.as_ref(),
            _ => None,
        }
    }

    /// Returns the total length of this step's names, in bytes.
    pub(super) fn size(&self) -> usize {
        let (Step::Field { name, .. }
        | Step::Message { name, .. }
        | Step::Branch { label: name, .. }
        | Step::Inside { slot: name, .. }) = self;
        name.len() + self.source().map_or(0, |source| source.name.len() + source.type_name.len())
    }
}
