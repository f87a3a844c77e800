//! Reports the constraints that the prover cannot prove, unless other advice covers the path.
//!
//! The other advice rules cover known gaps in the registry's check. This one covers the rest, as
//! `Code::AcceptedThoughUnreadable`. A complete proof suppresses the other rules.

use std::collections::HashSet;

use super::adviser::{Adviser, MAX_STEPS, Segment, place_in_data};
use crate::codes::Code;
use crate::compat::advice::messages::advice;
use crate::compat::advice::model::Misread;
use crate::compat::decoding::json::access::members;
use crate::compat::decoding::json::prover::assumptions::Assumptions;
use crate::compat::decoding::json::prover::unevaluated::Left;
use crate::compat::decoding::json::prover::{Constraint, Goal, Proof, Prover, SideSchema, demands_of, question};
use crate::compat::decoding::json::schemas::Side;
use crate::compat::explain::json::types::OBJECT;
use crate::compat::model::direction::Direction;
use crate::compat::model::profile::Policy;
use crate::schema::json::Value;

impl<'v> Adviser<'_, 'v> {
    /// Whether readers accept all data in a direction. None if a limit is reached.
    pub(super) fn is_proven(&mut self, direction: Direction) -> Option<bool> {
        self.schemas.steps_left = MAX_STEPS;
        let (reader, writer) = self.reader_and_writer(direction);
        let mut proof = Proof::default();
        let mut prover = Prover::new(&mut self.schemas, &mut proof);
        let is_proven = prover.accepts_all(reader, writer);
        (!is_proven || !prover.is_over() && !proof.is_cut).then_some(is_proven)
    }

    /// Reports the unproven constraints of a direction. Returns whether a limit has ended the search.
    pub(super) fn report_unproven(&mut self, direction: Direction) -> bool {
        self.schemas.steps_left = MAX_STEPS;
        let (reader, writer) = self.reader_and_writer(direction);
        // LENIENT is set in order to add properties to an open model, so that needs no warning.
        let is_lenient =
            self.change.profile.json.is_some_and(|rules| rules.policy(self.change.policy) == Policy::Lenient);
        let proof = if is_lenient && direction == Direction::Backward {
            Proof::without_new_properties()
        } else {
            Proof::default()
        };
        let mut reporter = Reporter { adviser: self, direction, proof, reported: HashSet::new() };
        if let Some(known) = reporter.prover().known(vec![writer]) {
            reporter.report(&known, reader, 0);
        }
        reporter.prover().is_over() || reporter.proof.is_cut
    }

    /// True unless the counterpart provably accepts all of this subschema's data.
    pub(super) fn may_accept_more(&mut self, one: SideSchema<'v>, counterpart: SideSchema<'v>) -> bool {
        !Prover::new(&mut self.schemas, &mut Proof::default()).accepts_all(counterpart, one)
    }

    fn reader_and_writer(&mut self, direction: Direction) -> (SideSchema<'v>, SideSchema<'v>) {
        let new = (Side::New, self.schemas.new.root());
        let old = (Side::Old, self.schemas.old.root());
        match direction {
            Direction::Backward => (new, old),
            Direction::Forward => (old, new),
        }
    }
}

/// Follows a failed proof down to the constraints that fail.
struct Reporter<'r, 'a, 'v> {
    adviser: &'r mut Adviser<'a, 'v>,
    direction: Direction,
    proof: Proof,
    reported: HashSet<Goal>,
}

impl<'v> Reporter<'_, '_, 'v> {
    fn prover(&mut self) -> Prover<'_, 'v> {
        Prover::new(&mut self.adviser.schemas, &mut self.proof)
    }

    /// Reports each unproven constraint at its path.
    fn report(&mut self, known: &Assumptions<'v>, reader: SideSchema<'v>, place: usize) {
        if self.prover().is_over() || self.adviser.spent_at(place) || self.prover().fits(known, reader) {
            return;
        }
        let part = self.adviser.schemas.followed(reader.0, reader.1);
        if !self.reported.insert(question(known, part)) {
            return;
        }
        let Some(object) = part.value.as_object() else { return self.add_advice(known, place, "", false) };
        self.proof.depth += 1;
        for constraint in demands_of(reader.0, part, object) {
            if !self.prover().is_met(known, constraint) {
                self.report_constraint(known, constraint, place);
            }
        }
        if let Some(target) = self.adviser.schemas.beside(reader.0, part) {
            self.report(known, target, place);
        }
        self.proof.depth -= 1;
    }

    /// Descends into a keyword's subschemas, or reports the keyword itself.
    fn report_constraint(&mut self, known: &Assumptions<'v>, constraint: Constraint<'v>, place: usize) {
        let Constraint { side, part, keyword, value, .. } = constraint;
        match (keyword, value) {
            ("properties", Value::Object(listed)) => {
                let around = self.adviser.step(place, Segment::Key(keyword));
                for (name, value) in listed.iter() {
                    if let Some(known) = self.prover().property(known, name) {
                        let place = self.adviser.step(around, Segment::Key(name));
                        let reader = (side, self.adviser.schemas.written(side).child(part, value));
                        self.report(&known, reader, place);
                    }
                }
            }
            ("allOf" | "anyOf" | "oneOf", Value::Array(branches)) if keyword == "allOf" || branches.len() == 1 => {
                let around = self.adviser.step(place, Segment::Key(keyword));
                for (at, value) in branches.iter().enumerate() {
                    let place = self.adviser.step(around, Segment::Index(at));
                    let reader = (side, self.adviser.schemas.written(side).child(part, value));
                    self.report(known, reader, place);
                }
            }
            ("items", Value::Object(_)) => {
                let place = self.adviser.step(place, Segment::Key(keyword));
                let reader = (side, self.adviser.schemas.written(side).child(part, value));
                match self.prover().any_item(known) {
                    Some(known) => self.report(&known, reader, place),
                    None => self.add_advice(known, place, "", false),
                }
            }
            ("required", Value::Array(names)) => {
                let there = known.required();
                for name in names.iter().filter_map(Value::as_str).filter(|name| !there.contains(name)) {
                    // Only data that the writer declares counts, and some validators fill a default in.
                    let is_loss =
                        !known.is_anything() && !self.has_default(constraint, name) && self.may_lack(known, name);
                    self.report_required(name, place, is_loss);
                }
            }
            ("unevaluatedProperties", _) => self.report_unevaluated(known, constraint, place),
            ("oneOf", _) => {
                let fits_none = !self.prover().is_met(known, Constraint { keyword: "anyOf", ..constraint });
                self.add_advice(known, place, keyword, fits_none);
            }
            _ => self.add_advice(known, place, keyword, false),
        }
    }

    /// Reports a property that `unevaluatedProperties` rejects.
    fn report_unevaluated(&mut self, known: &Assumptions<'v>, constraint: Constraint<'v>, place: usize) {
        let Some(left) = self.prover().left_unevaluated(known, constraint) else { return };
        let Left::Property(name) = left else { return self.add_advice(known, place, constraint.keyword, false) };
        let place = self.adviser.step(place, Segment::Key("properties"));
        let place = self.adviser.step(place, Segment::Key(name));
        let (subject, path) = (self.adviser.subject(place), self.adviser.path(place, ""));
        self.adviser.breaks.add(self.direction.into());
        let (version, so) = (&self.adviser.version, self.adviser.rejected(self.direction));
        let (message, remedy) = match self.direction {
            Direction::Backward => (
                format!(
                    "{subject} of {version} is no longer declared, so unevaluatedProperties applies to it; the \
                     registry misses this, but {so}"
                ),
                format!("keep {subject}, unless no data written with {version} has it"),
            ),
            Direction::Forward => (
                format!(
                    "{subject} was added, and unevaluatedProperties of {version} applies to it; the registry \
                     misses this, but {so}"
                ),
                format!("write {subject} only when no reader uses {version}"),
            ),
        };
        self.adviser.add_advice(Code::IgnoredKeyword, path, message, remedy);
    }

    fn has_default(&mut self, Constraint { side, part, object, .. }: Constraint<'v>, name: &str) -> bool {
        let Some(value) = members(object, "properties").and_then(|listed| listed.get(name)) else { return false };
        let property = self.adviser.schemas.written(side).child(part, value);
        let target = self.adviser.schemas.followed(side, property);
        [value, target.value].iter().any(|schema| schema.as_object().is_some_and(|object| object.has("default")))
    }

    /// Whether some branch of the writer does not require the property.
    fn may_lack(&mut self, known: &Assumptions<'v>, name: &str) -> bool {
        if known.types & OBJECT == 0 || known.required().contains(name) || self.adviser.schemas.spent(1) {
            return false;
        }
        self.prover().cases(known).is_none_or(|cases| cases.iter().any(|case| self.may_lack(case, name)))
    }

    /// Reports a required property that the data may lack.
    fn report_required(&mut self, name: &'v str, place: usize, is_loss: bool) {
        let listed = self.adviser.step(place, Segment::Key("properties"));
        let listed = self.adviser.step(listed, Segment::Key(name));
        let data = place_in_data(&self.adviser.path(listed, ""));
        let covers = |(code, reported): &(Code, String)| {
            *reported == data
                && (!is_loss || matches!(code, Code::RequiredWithDefault | Code::AcceptedThoughUnreadable))
        };
        if self.adviser.covered.iter().any(covers) || self.adviser.spent_at(listed) {
            return;
        }
        let subject = self.adviser.subject(listed);
        let (version, so) = (&self.adviser.version, self.adviser.rejected(self.direction));
        let (message, remedy) = match self.direction {
            Direction::Backward => (
                format!(
                    "the registry accepts this schema, but {subject} is required and data written with {version} \
                     may lack it: {so}"
                ),
                format!("keep {subject} optional, unless all data written with {version} has it"),
            ),
            Direction::Forward => (
                format!(
                    "the registry accepts this schema, but {subject} is required in {version} and new data may \
                     lack it: {so}"
                ),
                format!("keep writing {subject} until no reader uses {version}"),
            ),
        };
        let path = self.adviser.path(place, &format!("required/{name}"));
        let property = format!("${}", data.replace('/', "."));
        let misread = is_loss.then(|| Misread::of(property, "required", self.direction).only_for_new_changes());
        self.adviser.collected.push(advice(Code::AcceptedThoughUnreadable, path, message, remedy).misreading(misread));
    }

    /// Adds advice unless other advice covers the path. Overlap advice does not cover data that matches no branch.
    fn add_advice(&mut self, known: &Assumptions<'v>, place: usize, keyword: &str, fits_none: bool) {
        let path = self.adviser.path(place, keyword);
        let data = place_in_data(&path);
        let is_it = |(code, reported): &(Code, String)| {
            let is_of_overlap = *code == Code::BranchesOverlap;
            // `RequiredWithDefault` covers only whether the property is present, not its value.
            if *code == Code::RequiredWithDefault {
                return false;
            }
            reported.strip_prefix(&data).is_some_and(|rest| match rest.is_empty() {
                true => !(is_of_overlap && fits_none),
                false => rest.starts_with('/') && matches!(keyword, "anyOf" | "oneOf" | "not") && !is_of_overlap,
            })
        };
        if self.adviser.covered.iter().any(is_it) {
            return;
        }
        self.adviser.breaks.add(self.direction.into());
        let subject = self.adviser.subject(place);
        let what = match keyword {
            "" => subject.clone(),
            _ => format!("{keyword} of {subject}"),
        };
        let is_new = !keyword.is_empty() && !known.objects().any(|object| object.has(keyword));
        let (version, so) = (&self.adviser.version, self.adviser.rejected(self.direction));
        let (message, remedy) = match self.direction {
            Direction::Backward => (
                format!(
                    "the registry accepts this schema, but data written with {version} is not guaranteed to \
                     satisfy {what}: {so}"
                ),
                match is_new {
                    true => format!("test it on data written with {version}, or remove {keyword} from {subject}"),
                    false => format!("test it on data written with {version}, or keep {what} as it was"),
                },
            ),
            Direction::Forward => (
                format!(
                    "the registry accepts this schema, but new data is not guaranteed to satisfy {what} in \
                     {version}: {so}"
                ),
                format!("keep {what} as in {version} until no reader uses it"),
            ),
        };
        self.adviser.covered.push((Code::AcceptedThoughUnreadable, data));
        self.adviser.add_advice(Code::AcceptedThoughUnreadable, path, message, remedy);
    }
}
