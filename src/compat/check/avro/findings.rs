//! An arena of Avro findings. Java's checker repeats the result for a pair of types wherever the pair recurs, so
//! results are shared, and paths are rendered only at the end.

use crate::schema::avro::TypeId;

/// The findings of one pair, as an index into the arena.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Outcome(u32);

/// A path, stored as its parent path and one more step.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Path {
    pub(crate) from: Option<PathId>,
    pub(crate) step: Step,
}

/// The index of a stored path.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct PathId(u32);

/// One step of a finding's path. Steps descend into the reader's schema, except that union branches are numbered as in
/// the writer's.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Step {
    Start,
    Items,
    Values,
    /// The type of a reader's field.
    Field {
        record: TypeId,
        at: u32,
    },
    /// A branch of the writer's union.
    Branch(u32),
    /// A union branch at which Avro 1.11 discards the path so far.
    Restart,
}

/// An incompatibility before rendering.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RawFinding {
    pub(crate) breach: Breach,
    pub(crate) place: PathId,
    pub(crate) reader: TypeId,
    pub(crate) writer: TypeId,
}

/// The kind of an incompatibility.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Breach {
    Name,
    Size,
    Symbols,
    Type,
    /// The reader's field at this index has no default.
    Default {
        at: u32,
    },
    /// The reader's union lacks the writer's `branch`. `reason` is the first finding in the most similar reader branch.
    Branch {
        branch: TypeId,
        reason: Outcome,
    },
}

/// A checkpoint of the arena's size, for [`Findings::forget_unused`].
pub(crate) struct Mark {
    nodes: usize,
    places: usize,
}

enum Node {
    One(RawFinding),
    Both {
        one: Outcome,
        other: Outcome,
        /// The first finding of the two outcomes, cached for fast access.
        first: Outcome,
    },
    /// A type was replaced by an unrelated one: `whole` reports the replacement, and `parts` has the resulting
    /// findings.
    Parts {
        whole: Outcome,
        parts: Outcome,
    },
}

/// A finding and, if it results from replacing a type with an unrelated one, the finding for that replacement.
#[derive(Clone, Copy)]
pub(crate) struct Listed<'f> {
    pub(crate) finding: &'f RawFinding,
    pub(crate) whole: Option<&'f RawFinding>,
}

#[derive(Default)]
pub(crate) struct Findings {
    nodes: Vec<Node>,
    places: Vec<Path>,
}

impl Outcome {
    /// The outcome without findings.
    pub(crate) const COMPATIBLE: Outcome = Outcome(0);

    pub(crate) fn is_compatible(self) -> bool {
        self == Outcome::COMPATIBLE
    }
}

impl Path {
    pub(crate) const START: Path = Path { from: None, step: Step::Start };
}

impl PathId {
    pub(crate) fn then(self, step: Step) -> Path {
        Path { from: Some(self), step }
    }
}

impl Findings {
    pub(crate) fn keep(&mut self, place: Path) -> PathId {
        self.places.push(place);
        PathId(self.places.len() as u32 - 1)
    }

    pub(crate) fn mark(&self) -> Mark {
        Mark { nodes: self.nodes.len(), places: self.places.len() }
    }

    /// Drops the paths stored since a mark, if no finding uses them.
    pub(crate) fn forget_unused(&mut self, since: Mark) {
        if self.nodes.len() == since.nodes {
            self.places.truncate(since.places);
        }
    }

    pub(crate) fn one(&mut self, finding: RawFinding) -> Outcome {
        self.add(Node::One(finding))
    }

    /// Concatenates two outcomes.
    pub(crate) fn both(&mut self, one: Outcome, other: Outcome) -> Outcome {
        match (one.is_compatible(), other.is_compatible()) {
            (true, _) => other,
            (_, true) => one,
            _ => self.add(Node::Both { one, other, first: self.first_of(one) }),
        }
    }

    /// Groups the findings between two unrelated types.
    pub(crate) fn parts(&mut self, whole: RawFinding, parts: Outcome) -> Outcome {
        let whole = self.one(whole);
        self.add(Node::Parts { whole, parts })
    }

    /// The first reported finding.
    pub(crate) fn first(&self, outcome: Outcome) -> Option<&RawFinding> {
        self.only(self.first_of(outcome))
    }

    /// The finding, if there is exactly one.
    pub(crate) fn only(&self, outcome: Outcome) -> Option<&RawFinding> {
        match self.node(outcome)? {
            Node::One(finding) => Some(finding),
            Node::Both { .. } | Node::Parts { .. } => None,
        }
    }

    /// The innermost cause of a branch mismatch. A chain of causes could be as long as the schema.
    pub(crate) fn reason(&self, read: Outcome) -> Outcome {
        match self.first(read).map(|finding| finding.breach) {
            Some(Breach::Branch { reason, .. }) if !reason.is_compatible() => reason,
            _ => self.first_of(read),
        }
    }

    fn first_of(&self, outcome: Outcome) -> Outcome {
        match self.node(outcome) {
            Some(Node::Both { first, .. }) => *first,
            Some(Node::Parts { whole, .. }) => *whole,
            _ => outcome,
        }
    }

    fn node(&self, outcome: Outcome) -> Option<&Node> {
        self.nodes.get((outcome.0 as usize).checked_sub(1)?)
    }

    fn add(&mut self, node: Node) -> Outcome {
        self.nodes.push(node);
        // The checker's work limit keeps the count far below 2³².
        Outcome(self.nodes.len() as u32)
    }

    /// The first `most` findings, in order.
    pub(crate) fn list(&self, outcome: Outcome, most: usize) -> Vec<Listed<'_>> {
        let mut listed = Vec::new();
        let mut next = vec![(outcome, None)];
        while let Some((outcome, whole)) = next.pop() {
            match self.node(outcome) {
                Some(Node::One(finding)) => listed.push(Listed { finding, whole }),
                Some(Node::Both { one, other, .. }) => next.extend([(*other, whole), (*one, whole)]),
                // If replacements are nested, report the outermost one.
                Some(Node::Parts { whole: own, parts }) => next.push((*parts, whole.or_else(|| self.only(*own)))),
                None => {}
            }
            if listed.len() == most {
                break;
            }
        }
        listed
    }

    /// The steps from the start of a path.
    pub(crate) fn steps(&self, place: PathId) -> Vec<Step> {
        let mut steps = Vec::new();
        let mut at = Some(place);
        while let Some(place) = at {
            let place = &self.places[place.0 as usize];
            steps.push(place.step);
            at = place.from;
        }
        steps.reverse();
        steps
    }
}
