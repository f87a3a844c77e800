//! What breaks between two schemas, told apart though a change of one moves it, or renames what it is in.

use std::collections::{HashMap, HashSet};

use crate::compat::explain::avro;
use crate::compat::model::element::Element;
use crate::compat::model::finding::Finding;
use crate::compat::model::operands::Operand;
use crate::compat::model::rule::{self, Rule};

/// All that breaks one way between two schemas.
#[derive(Default)]
pub(super) struct Broken<'d> {
    by_path: HashSet<Key<'d, str>>,
    /// And in how many places.
    by_subject: HashMap<Key<'d, Element>, usize>,
    /// The same as the registry lists it: what a person is told of it depends on what else there is.
    listed: HashSet<Key<'d, str>>,
    /// The branches of the writer's unions that are not read, whatever for: another reason makes none a new one.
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
        // Registries repeat themselves.
        if self.by_path.insert(words(difference, path)) {
            *self.by_subject.entry(words(difference, subject)).or_default() += 1;
        }
    }

    /// How much it is.
    pub(super) fn len(&self) -> usize {
        self.by_path.len()
    }

    /// Whether a difference is part of it, wherever that stands now.
    pub(super) fn has(&self, difference: &Finding) -> bool {
        let told = difference.as_told();
        self.listed.contains(&words(difference, path))
            || self.by_path.contains(&words(told, path))
            || self.places(told) > 0
            || branch(difference).is_some_and(|branch| self.branches.contains(&branch))
    }

    /// Whether a difference that is part of it is none of what breaks later.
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
        // A union that takes one more type still lacks the others.
        Rule::Avro(rule::avro::Rule::MissingBranch) => (&Operand::None, &facts.writer),
        // What a new field was called is a guess.
        _ if avro::lacks_field(difference) => (&facts.reader, &Operand::None),
        _ => (&facts.reader, &facts.writer),
    };
    let mut words = vec![(difference.rule.name(), place(difference), reader, writer)];
    words.extend(difference.because.iter().flat_map(|reason| self::words(reason, place)));
    words
}

/// A branch that is not read: its place, and what it is.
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
