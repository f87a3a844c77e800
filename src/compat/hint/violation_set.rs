//! Tracks violations across an edit that may move them or rename their parents.

use std::collections::{HashMap, HashSet};

use crate::compat::explain::avro;
use crate::compat::model::element::Element;
use crate::compat::model::finding::Finding;
use crate::compat::model::operands::Operand;
use crate::compat::model::rule::{self, Rule};

/// The violations between two schemas in one direction.
#[derive(Default)]
pub(super) struct Broken<'d> {
    by_path: HashSet<Key<'d, str>>,
    /// The number of paths at which each violation occurs, keyed by element.
    by_subject: HashMap<Key<'d, Element>, usize>,
    /// The violations as the registry lists them. Unlike the user-facing form, this does not depend on other findings.
    listed: HashSet<Key<'d, str>>,
    /// Unreadable branches of writer unions. A branch that fails for a different cause is not a new violation.
    branches: HashSet<(&'d str, &'d Operand)>,
}

impl<'d> Broken<'d> {
    pub(super) fn of(differences: &'d [Finding]) -> Broken<'d> {
        let mut broken = Broken::default();
        differences.iter().for_each(|difference| broken.add(difference));
        broken
    }

    pub(super) fn add(&mut self, difference: &'d Finding) {
        self.listed.insert(words(difference, path));
        self.branches.extend(branch(difference));
        let difference = difference.as_told();
        // Registries report duplicates.
        if self.by_path.insert(words(difference, path)) {
            *self.by_subject.entry(words(difference, subject)).or_default() += 1;
        }
    }

    /// Counts the distinct violations.
    pub(super) fn len(&self) -> usize {
        self.by_path.len()
    }

    /// Whether the set contains a finding, possibly at another path.
    pub(super) fn has(&self, difference: &Finding) -> bool {
        let told = difference.as_told();
        self.listed.contains(&words(difference, path))
            || self.by_path.contains(&words(told, path))
            || self.places(told) > 0
            || branch(difference).is_some_and(|branch| self.branches.contains(&branch))
    }

    /// Whether a finding from this set is absent from `later`.
    pub(super) fn has_lost(&self, difference: &Finding, later: &Broken<'_>) -> bool {
        let told = difference.as_told();
        !later.listed.contains(&words(difference, path))
            && !later.by_path.contains(&words(told, path))
            && later.places(told) < self.places(told)
    }

    fn places(&self, difference: &Finding) -> usize {
        self.by_subject.get(&words(difference, subject)).copied().unwrap_or_default()
    }
}

/// Identifies a finding and its causes: rule, location and both operands.
type Key<'d, L> = Vec<(&'static str, &'d L, &'d Operand, &'d Operand)>;

fn words<L: ?Sized>(difference: &Finding, place: fn(&Finding) -> &L) -> Key<'_, L> {
    let facts = &difference.facts;
    let (reader, writer) = match difference.rule {
        // Ignore the reader: adding one branch to a union leaves the others missing.
        Rule::Avro(rule::avro::Rule::MissingBranch) => (&Operand::None, &facts.writer),
        // Ignore the field's former name, which is only a guess.
        _ if avro::lacks_field(difference) => (&facts.reader, &Operand::None),
        _ => (&facts.reader, &facts.writer),
    };
    let mut words = vec![(difference.rule.name(), place(difference), reader, writer)];
    words.extend(difference.because.iter().flat_map(|reason| self::words(reason, place)));
    words
}

/// Returns the path and type of the branch in a `MissingBranch` finding.
fn branch(difference: &Finding) -> Option<(&str, &Operand)> {
    let is_branch = difference.rule == Rule::Avro(rule::avro::Rule::MissingBranch);
    is_branch.then(|| (&*difference.path, &difference.facts.writer))
}

fn path(difference: &Finding) -> &str {
    &difference.path
}

fn subject(difference: &Finding) -> &Element {
    &difference.facts.subject
}
