//! Tracks violations across an edit that may move them or rename their parents.

use std::collections::{HashMap, HashSet};

use crate::compat::explain::avro;
use crate::compat::model::element::Element;
use crate::compat::model::finding::Finding;
use crate::compat::model::operands::Operand;
use crate::compat::model::rule::{self, Rule};

/// The violations between two schemas in one direction.
#[derive(Default)]
pub(super) struct ViolationSet<'d> {
    by_path: HashSet<FindingKey<'d, str>>,
    /// The number of paths at which each violation occurs, keyed by element.
    by_element: HashMap<FindingKey<'d, Element>, usize>,
    /// The violations as the registry lists them. Unlike the user-facing form, this does not depend on other findings.
    listed: HashSet<FindingKey<'d, str>>,
    /// Unreadable branches of writer unions. A branch that fails for a different cause is not a new violation.
    branches: HashSet<(&'d str, &'d Operand)>,
}

impl<'d> ViolationSet<'d> {
    pub(super) fn of(differences: &'d [Finding]) -> ViolationSet<'d> {
        let mut set = ViolationSet::default();
        differences.iter().for_each(|difference| set.add(difference));
        set
    }

    pub(super) fn add(&mut self, difference: &'d Finding) {
        self.listed.insert(key(difference, path));
        self.branches.extend(branch(difference));
        let difference = difference.reported();
        // Registries report duplicates.
        if self.by_path.insert(key(difference, path)) {
            *self.by_element.entry(key(difference, element)).or_default() += 1;
        }
    }

    /// Counts the distinct violations.
    pub(super) fn len(&self) -> usize {
        self.by_path.len()
    }

    /// Whether the set contains a finding, possibly at another path.
    pub(super) fn contains(&self, difference: &Finding) -> bool {
        let reported = difference.reported();
        self.listed.contains(&key(difference, path))
            || self.by_path.contains(&key(reported, path))
            || self.occurrences(reported) > 0
            || branch(difference).is_some_and(|branch| self.branches.contains(&branch))
    }

    /// Whether a finding from this set is absent from `later`.
    pub(super) fn is_resolved_in(&self, difference: &Finding, later: &ViolationSet<'_>) -> bool {
        let reported = difference.reported();
        !later.listed.contains(&key(difference, path))
            && !later.by_path.contains(&key(reported, path))
            && later.occurrences(reported) < self.occurrences(reported)
    }

    fn occurrences(&self, difference: &Finding) -> usize {
        self.by_element.get(&key(difference, element)).copied().unwrap_or_default()
    }
}

/// Identifies a finding and its causes: rule, location and both operands.
type FindingKey<'d, L> = Vec<(&'static str, &'d L, &'d Operand, &'d Operand)>;

fn key<L: ?Sized>(difference: &Finding, location: fn(&Finding) -> &L) -> FindingKey<'_, L> {
    let operands = &difference.facts;
    let (reader, writer) = match difference.rule {
        // Ignore the reader: adding one branch to a union leaves the others missing.
        Rule::Avro(rule::avro::Rule::MissingBranch) => (&Operand::None, &operands.writer),
        // Ignore the field's former name, which is only a guess.
        _ if avro::lacks_field(difference) => (&operands.reader, &Operand::None),
        _ => (&operands.reader, &operands.writer),
    };
    let mut key = vec![(difference.rule.name(), location(difference), reader, writer)];
    key.extend(difference.because.iter().flat_map(|reason| self::key(reason, location)));
    key
}

/// Returns the path and type of the branch in a `MissingBranch` finding.
fn branch(difference: &Finding) -> Option<(&str, &Operand)> {
    let is_branch = difference.rule == Rule::Avro(rule::avro::Rule::MissingBranch);
    is_branch.then(|| (&*difference.path, &difference.facts.writer))
}

fn path(difference: &Finding) -> &str {
    &difference.path
}

fn element(difference: &Finding) -> &Element {
    &difference.facts.subject
}
