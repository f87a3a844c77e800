//! Lists a writer's fields, and those that a reader receives.

use std::collections::{BTreeSet, HashMap, HashSet};

use super::graph::{Edge, Graph, NodeId, ROOT, Step};
use super::text::listed;

/// The most fields that are listed.
const MAX_FIELDS: usize = 2_000;
/// The longest path that is listed, in bytes.
const MAX_PATH: usize = 1_000;
/// The deepest field that is listed.
const MAX_DEPTH: usize = 64;
/// The work limit, in edges examined.
const MAX_WORK: usize = 2_000_000;

/// The fields of a schema.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Fields {
    /// In schema order, with parents before children. A recursive type is not entered again.
    pub all: Vec<Field>,
    /// Whether a limit left some out.
    pub is_truncated: bool,
}

/// A field at any depth.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Field {
    /// The dotted path. Collections and union branches add no segment.
    pub path: String,
    /// The type, for display.
    pub type_name: String,
}

/// Lists a writer's fields. `outline` is the graph for a reader that reads all of them.
pub(super) fn list(outline: &Graph) -> Fields {
    Lister::run(outline, None).fields
}

/// Returns the paths of the writer's fields (`outline`) that the reader of `graph` reads.
pub(super) fn received(outline: &Graph, graph: &Graph) -> BTreeSet<String> {
    Lister::run(outline, Some(graph)).received
}

struct Lister<'g> {
    outline: &'g Graph,
    graph: Option<&'g Graph>,
    /// The nodes that enclose the current field, to stop at recursive types.
    ancestors: HashSet<NodeId>,
    fields: Fields,
    received: BTreeSet<String>,
    work: usize,
    /// The work spent in the reader's graph. It is counted separately, so that the list of fields does not depend on
    /// the reader.
    reader_work: usize,
}

impl<'g> Lister<'g> {
    fn run(outline: &'g Graph, graph: Option<&'g Graph>) -> Lister<'g> {
        let (ancestors, fields, received) = (HashSet::new(), Fields::default(), BTreeSet::new());
        let mut lister = Lister { outline, graph, ancestors, fields, received, work: 0, reader_work: 0 };
        lister.visit("", 0, &[ROOT], &[ROOT]);
        lister
    }

    /// Lists the writer's fields below `nodes`. `read` has the reader's graph nodes at the same path.
    fn visit(&mut self, prefix: &str, depth: usize, nodes: &[NodeId], read: &[NodeId]) {
        let (_, mut entered) = self.outline.named_edges(nodes, Step::writer_name, &mut self.work);
        entered.retain(|id| self.ancestors.insert(*id));
        self.fields.is_truncated |= entered.iter().any(|id| self.outline.node(*id).is_unexplored());
        let edges = entered.iter().flat_map(|id| &self.outline.node(*id).edges);
        let fields = grouped(edges.filter_map(|edge| Some((edge.step.writer_name()?, edge))));
        let graph = self.graph.filter(|_| self.reader_work <= MAX_WORK);
        let read = graph.map(|graph| graph.named_edges(read, Step::writer_name, &mut self.reader_work).0);
        let read: HashMap<&str, Vec<&Edge>> = grouped(read.into_iter().flatten()).into_iter().collect();
        for (name, edges) in fields {
            let is_over = self.fields.all.len() == MAX_FIELDS || self.work > MAX_WORK || depth == MAX_DEPTH;
            if is_over || prefix.len() + name.len() > MAX_PATH {
                self.fields.is_truncated = true;
                continue;
            }
            let path = format!("{prefix}{name}");
            let read = read.get(name).map(|edges| targets(edges)).unwrap_or_default();
            if !read.is_empty() {
                self.received.insert(path.clone());
            }
            let prefix = format!("{path}.");
            self.fields.all.push(Field { path, type_name: type_name(&edges) });
            self.visit(&prefix, depth + 1, &targets(&edges), &read);
        }
        for id in entered {
            self.ancestors.remove(&id);
        }
    }
}

/// Groups the fields that several branches have, in order of first appearance.
fn grouped<'g>(edges: impl Iterator<Item = (&'g str, &'g Edge)>) -> Vec<(&'g str, Vec<&'g Edge>)> {
    let (mut groups, mut places) = (Vec::<(&str, Vec<&Edge>)>::new(), HashMap::new());
    for (name, edge) in edges {
        let at = *places.entry(name).or_insert(groups.len());
        if at == groups.len() {
            groups.push((name, Vec::new()));
        }
        groups[at].1.push(edge);
    }
    groups
}

fn targets(edges: &[&Edge]) -> Vec<NodeId> {
    edges.iter().map(|edge| edge.to).collect()
}

fn type_name(edges: &[&Edge]) -> String {
    let mut seen = HashSet::new();
    let names = edges.iter().filter_map(|edge| edge.step.source()).map(|source| &source.type_name);
    listed(names.filter(|name| seen.insert(*name)).collect::<Vec<_>>().into_iter(), "or")
}
