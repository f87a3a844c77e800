//! The state that all JSON Schema advice rules share, and how they record advice.

use std::collections::HashSet;

use crate::codes::Code;
use crate::compat::advice::collector::Collector;
use crate::compat::advice::messages::advice;
use crate::compat::advice::model::{Advice, Change};
use crate::compat::decoding::breaks::Breaks;
use crate::compat::decoding::json::schemas::Schemas;
use crate::compat::decoding::json::{declared, vocabulary};
use crate::compat::model::direction::Direction;
use crate::compat::model::json_path::{as_segment, subject};
use crate::schema::json::{RawSchema, Subschema, Value};

/// Returns an advice's code and the location in the data that it covers, to avoid reporting that location twice.
pub(crate) fn covered(advice: &Advice) -> (Code, String) {
    (advice.code, place_in_data(&advice.path))
}

/// Converts a schema path to a data path, dropping branches and trailing keywords.
pub(crate) fn place_in_data(path: &str) -> String {
    let mut place = String::new();
    let mut segments = path.split('/').skip(1);
    while let Some(segment) = segments.next() {
        match segment {
            "properties" | "required" => {
                place.push('/');
                place.push_str(segments.next().unwrap_or_default());
            }
            "items" | "prefixItems" | "additionalItems" | "unevaluatedItems" | "contains" => place.push_str("/[]"),
            "allOf" | "anyOf" | "oneOf" => drop(segments.next()),
            "dependencies" | "dependentRequired" | "dependentSchemas" | "patternProperties" => break,
            _ => {}
        }
    }
    place
}

/// The work limit, in subschemas visited or compared.
pub(super) const MAX_STEPS: usize = 100_000;

/// Building a path costs one step of the work limit per this many bytes.
pub(super) const BYTES_OF_STEP: usize = 1_024;

/// How messages name a sibling keyword of `$ref`. Such keywords apply only from draft 2019-09 on.
pub(super) const BESIDE_REFERENCE: &str = "a keyword beside $ref";

/// Corresponding subschemas of the new and the old schema.
#[derive(Clone, Copy)]
pub(super) struct Pair<'v> {
    pub(super) new: Subschema<'v>,
    pub(super) old: Subschema<'v>,
    /// The path of the pair, as an index into [`Adviser::places`].
    pub(super) place: usize,
    /// Whether either subschema is a branch of an allOf, anyOf or oneOf.
    pub(super) is_branch: bool,
    /// Whether the pair is inside `not`, which reverses the effect of a constraint.
    pub(super) is_negated: bool,
}

/// A step of a path.
#[derive(Clone, Copy)]
pub(super) enum Segment<'v> {
    Key(&'v str),
    Index(usize),
}

/// A path node: its parent, its last segment and the approximate path length.
#[derive(Clone, Copy)]
pub(super) struct PathNode<'v> {
    pub(super) place: usize,
    pub(super) segment: Segment<'v>,
    pub(super) length: usize,
}

pub(super) struct Adviser<'a, 'v> {
    pub(super) change: &'a Change<'a>,
    /// The display name of the old schema, such as `version 3`.
    pub(super) version: String,
    pub(super) schemas: Schemas<'v>,
    pub(super) seen: HashSet<(*const Value<'v>, *const Value<'v>, bool)>,
    /// The arena of path nodes.
    pub(super) places: Vec<PathNode<'v>>,
    pub(super) collected: Collector<Advice>,
    /// The data paths that already have advice, with its code.
    pub(super) covered: Vec<(Code, String)>,
    /// The data paths where the registry already reports a type change.
    pub(super) rejected: HashSet<(Direction, String)>,
    /// A changed `$schema` has been reported.
    pub(super) is_draft_reported: bool,
    /// Directions that are proven compatible.
    pub(super) proven: Breaks,
    /// Directions that may fail although the registry accepts them, including those that the level does not guarantee.
    pub(super) breaks: Breaks,
}

impl<'a, 'v> Adviser<'a, 'v> {
    pub(super) fn new(change: &'a Change<'a>, new: RawSchema<'v>, old: RawSchema<'v>) -> Adviser<'a, 'v> {
        Adviser {
            change,
            version: change.old_name.to_owned(),
            schemas: Schemas::new(new, old, MAX_STEPS),
            seen: HashSet::new(),
            places: vec![PathNode { place: 0, segment: Segment::Key("#"), length: 0 }],
            collected: Collector::new(),
            covered: Vec::new(),
            rejected: HashSet::new(),
            is_draft_reported: false,
            proven: Breaks::NOBODY,
            breaks: Breaks::NOBODY,
        }
    }

    pub(super) fn step(&mut self, from: usize, segment: Segment<'v>) -> usize {
        let name = match segment {
            Segment::Key(key) => key.len(),
            Segment::Index(_) => 1,
        };
        let length = self.places[from].length + 1 + name;
        self.places.push(PathNode { place: from, segment, length });
        self.places.len() - 1
    }

    /// A path in the registry's notation, such as `#/properties/a/format`.
    pub(super) fn path(&self, place: usize, last: &str) -> String {
        let mut segments = self.segments(place, str::to_owned);
        if !last.is_empty() {
            segments.push(last.to_owned());
        }
        format!("#/{}", segments.join("/"))
    }

    pub(super) fn segments(&self, place: usize, written: fn(&str) -> String) -> Vec<String> {
        let mut segments = Vec::new();
        let mut at = place;
        while at != 0 {
            let around = self.places[at];
            segments.push(match around.segment {
                Segment::Key(key) => written(key),
                Segment::Index(index) => index.to_string(),
            });
            at = around.place;
        }
        segments.reverse();
        segments
    }

    /// Names a location for a message: `property a.b`, or `the schema`.
    pub(super) fn subject(&self, place: usize) -> String {
        subject(&self.segments(place, as_segment).join("/")).to_string()
    }

    /// Names a pair's location for a message, such as `a branch of property a`.
    pub(super) fn named(&self, pair: &Pair<'_>) -> String {
        let of_place = self.subject(pair.place);
        if pair.is_branch { format!("a branch of {of_place}") } else { of_place }
    }

    /// Returns the first direction in `breaks` that deserves advice: the level guarantees it, and the registry does not
    /// already report it.
    pub(super) fn broken(&mut self, pair: &Pair<'_>, breaks: Breaks) -> Option<Direction> {
        let mut breaks = self.failing(pair, breaks);
        if !self.rejected.is_empty() {
            let place = place_in_data(&self.path(pair.place, ""));
            let is_refused = |direction| self.rejected.contains(&(direction, place.clone()));
            let reported =
                Breaks { backward: is_refused(Direction::Backward), forward: is_refused(Direction::Forward) };
            breaks = breaks.without(reported);
        }
        self.promised(breaks)
    }

    /// Records and returns the directions in `breaks` that are not proven compatible. Inside `not`, any change may
    /// break both.
    pub(super) fn failing(&mut self, pair: &Pair<'_>, breaks: Breaks) -> Breaks {
        let breaks = if pair.is_negated && breaks != Breaks::NOBODY { Breaks::BOTH } else { breaks };
        let breaks = breaks.without(self.proven);
        self.breaks.add(breaks);
        breaks
    }

    /// The first of these directions that the level guarantees.
    pub(super) fn promised(&self, breaks: Breaks) -> Option<Direction> {
        if breaks.backward && self.change.promises(Direction::Backward) {
            return Some(Direction::Backward);
        }
        (breaks.forward && self.change.promises(Direction::Forward)).then_some(Direction::Forward)
    }

    /// Reports `Code::IgnoredKeyword` if the change breaks a direction that the level guarantees.
    pub(super) fn ignored(&mut self, pair: &Pair<'_>, last: &str, keyword: &str, breaks: Breaks, what: &str) {
        let Some(direction) = self.broken(pair, breaks) else { return };
        let so = self.rejected(direction);
        let message = format!("{what}; the registry ignores {keyword}, but {so}");
        let has = |part: Subschema<'_>, keyword: &str| part.value.as_object().is_some_and(|object| object.has(keyword));
        let subject = if pair.is_branch { "that branch".to_owned() } else { self.subject(pair.place) };
        let kept = match self.keyword_at(pair.place, last) {
            Some(keyword) if has(pair.new, keyword) && !has(pair.old, keyword) => {
                format!("remove {keyword} from {subject}")
            }
            Some(keyword) => format!("keep {keyword} of {subject} as in {}", self.version),
            None if self.is_new_property(pair) => format!("remove {}", self.subject(pair.place)),
            None => format!("keep {subject} as in {}", self.version),
        };
        let remedy = match direction {
            Direction::Backward => format!("{kept}, unless all data written with {} is still valid", self.version),
            Direction::Forward => format!("{kept} until no reader uses {}", self.version),
        };
        self.add_advice(Code::IgnoredKeyword, self.path(pair.place, last), message, remedy);
    }

    /// Returns the validation keyword that a path ends in, if any.
    pub(super) fn keyword_at<'p>(&self, place: usize, last: &'p str) -> Option<&'p str> {
        match self.places[place].segment {
            Segment::Key("patternProperties") => Some("patternProperties"),
            _ => last.split('/').next().filter(|word| vocabulary::constrains(word)),
        }
    }

    /// Whether the path is a property that the old object does not declare.
    pub(super) fn is_new_property(&self, around: &Pair<'_>) -> bool {
        let Segment::Key(name) = self.places[around.place].segment else { return false };
        around.old.value.as_object().is_some_and(|old| !declared::declares(old, name))
    }

    /// Describes the consequence for readers, for use in a message.
    pub(super) fn rejected(&self, direction: Direction) -> String {
        match direction {
            Direction::Backward => format!("readers of this schema may reject data written with {}", self.version),
            Direction::Forward => format!("readers with {} may reject new data", self.version),
        }
    }

    pub(super) fn add_advice(&mut self, code: Code, path: String, message: String, remedy: String) {
        self.collected.push(advice(code, path, message, remedy));
    }

    /// Reports a changed `$schema` once, for the first keyword whose meaning it changes.
    pub(super) fn of_draft(&mut self, pair: &Pair<'_>, keyword: &str, direction: Direction, what: &str) {
        self.covered.push((Code::IgnoredKeyword, place_in_data(&self.path(pair.place, keyword))));
        if std::mem::replace(&mut self.is_draft_reported, true) {
            return;
        }
        let (is, was) = (pair.new.dialect(), pair.old.dialect());
        let (version, so) = (&self.version, self.rejected(direction));
        let message = format!(
            "$schema changed from {was} to {is} since {version}, which changes the meaning of {what}; the \
             registry ignores $schema, but {so}"
        );
        let otherwise = match direction {
            Direction::Backward => format!("remove {what}"),
            Direction::Forward if what == BESIDE_REFERENCE => format!("move {what} into an allOf"),
            Direction::Forward => format!("express the constraint without {what}"),
        };
        let remedy = format!("keep $schema as in {version}, or {otherwise}");
        self.add_advice(Code::IgnoredKeyword, self.path(0, "$schema"), message, remedy);
    }
}
