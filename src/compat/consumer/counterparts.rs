//! Matches the fields and branches of a candidate's graph node with those of the latest version at the same location.

use std::collections::{HashMap, HashSet, VecDeque};

use super::graph::{Edge, Graph, Node, NodeId, Part, Step};

/// The latest version's node for an edge of the candidate.
#[derive(Clone, Copy)]
pub(super) enum Counterpart {
    /// The same field or branch.
    Same(NodeId),
    /// The branch is new, and the reader decodes it like this existing one.
    Sibling(NodeId),
    None,
}

/// Identifies an edge across versions.
#[derive(PartialEq, Eq, Hash)]
enum Key<'g> {
    Named(&'g str),
    Branch(Option<u64>, &'g str),
    Inside(Part, &'g str),
}

/// With more renamed or changed branches than this, they are paired in order instead of by their fields.
const MAX_COMPARED: usize = 16;

/// Returns one counterpart for each edge of `after`.
pub(super) fn counterparts(
    (latest, before): (&Graph, &Node),
    (candidate, after): (&Graph, &Node),
    work: &mut usize,
) -> Vec<Counterpart> {
    let is_aligned = before.edges.len() == after.edges.len()
        && before.edges.iter().zip(&after.edges).all(|(before, after)| key(before) == key(after));
    if is_aligned {
        return before.edges.iter().map(|edge| Counterpart::Same(edge.to)).collect();
    }
    let mut by_key: HashMap<Key<'_>, VecDeque<usize>> = HashMap::new();
    for (at, edge) in before.edges.iter().enumerate() {
        by_key.entry(key(edge)).or_default().push_back(at);
    }
    let mut paired: Vec<Option<usize>> =
        after.edges.iter().map(|edge| by_key.get_mut(&key(edge))?.pop_front()).collect();
    let taken: HashSet<usize> = paired.iter().flatten().copied().collect();
    let mut added: Vec<usize> =
        (0..paired.len()).filter(|at| paired[*at].is_none() && target(&after.edges[*at]).is_some()).collect();
    for (at, removed) in before.edges.iter().enumerate().filter(|(at, _)| !taken.contains(at)) {
        let Some(removed_target) = target(removed) else { continue };
        // If the reader could not decode the removed branch, any added branch may count as its replacement.
        let replaces = |added: &Edge| removed_target.is_none() || target(added) == Some(removed_target);
        let options = (0..added.len()).take(MAX_COMPARED).filter(|option| replaces(&after.edges[added[*option]]));
        let written = written_names(latest, removed.to, work);
        let best = options.rev().max_by_key(|option| {
            written_names(candidate, after.edges[added[*option]].to, work).intersection(&written).count()
        });
        if let Some(best) = best {
            paired[added.remove(best)] = Some(at);
        }
    }
    let siblings: HashMap<u64, NodeId> =
        before.edges.iter().rev().filter_map(|edge| Some((target(edge)??, edge.to))).collect();
    let counterpart = |(paired, edge): (Option<usize>, &Edge)| match paired {
        Some(at) => Counterpart::Same(before.edges[at].to),
        None => {
            let sibling = target(edge).flatten().and_then(|target| siblings.get(&target));
            sibling.map_or(Counterpart::None, |sibling| Counterpart::Sibling(*sibling))
        }
    };
    paired.into_iter().zip(&after.edges).map(counterpart).collect()
}

fn key(edge: &Edge) -> Key<'_> {
    match &edge.step {
        Step::Field { name, .. } | Step::Message { name, .. } => Key::Named(name),
        Step::Branch { target, label } => Key::Branch(*target, label),
        Step::Inside { part, slot } => Key::Inside(*part, slot),
    }
}

/// The reader's branch for an edge, if the edge is a branch.
fn target(edge: &Edge) -> Option<Option<u64>> {
    if let Step::Branch { target, .. } = edge.step { Some(target) } else { None }
}

fn written_names<'g>(graph: &'g Graph, id: NodeId, work: &mut usize) -> HashSet<&'g str> {
    let edges = &graph.node(id).edges;
    *work += 1 + edges.len();
    edges.iter().filter_map(|edge| edge.step.writer_name()).collect()
}
