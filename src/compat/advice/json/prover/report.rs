//! A7: tells what readers may refuse though the registry takes it, unless another advice speaks of it.

use super::assumptions::Known;
use super::unevaluated::Left;
use super::{Demand, Of, Prover, demands_of, question};
use crate::compat::advice::code::Code;
use crate::compat::advice::json::adviser::{Segment, place_in_data};
use crate::compat::model::direction::Direction;
use crate::schema::json::Value;

impl<'v> Prover<'_, '_, 'v> {
    /// Tells each demand that is not shown to be met, where it stands.
    pub(crate) fn tell(&mut self, known: &Known<'v>, reader: Of<'v>, place: usize) {
        if self.is_over() || self.adviser.spent_at(place) || self.fits(known, reader) {
            return;
        }
        let part = self.adviser.followed(reader.0, reader.1);
        if !self.told.insert(question(known, part)) {
            return;
        }
        let Some(object) = part.value.as_object() else { return self.give(known, place, "", false) };
        self.depth += 1;
        for demand in demands_of(reader.0, part, object) {
            if !self.is_met(known, demand) {
                self.tell_demand(known, demand, place);
            }
        }
        if let Some(target) = self.adviser.beside(reader.0, part) {
            self.tell(known, target, place);
        }
        self.depth -= 1;
    }

    /// The inner demands of what leads to other parts; else the demand itself.
    fn tell_demand(&mut self, known: &Known<'v>, demand: Demand<'v>, place: usize) {
        let Demand { side, part, keyword, value, .. } = demand;
        match (keyword, value) {
            ("properties", Value::Object(listed)) => {
                let around = self.adviser.step(place, Segment::Key(keyword));
                for (name, value) in listed.iter() {
                    if let Some(known) = self.property(known, name) {
                        let place = self.adviser.step(around, Segment::Key(name));
                        let reader = (side, self.adviser.written(side).child(part, value));
                        self.tell(&known, reader, place);
                    }
                }
            }
            ("allOf" | "anyOf" | "oneOf", Value::Array(branches)) if keyword == "allOf" || branches.len() == 1 => {
                let around = self.adviser.step(place, Segment::Key(keyword));
                for (at, value) in branches.iter().enumerate() {
                    let place = self.adviser.step(around, Segment::Index(at));
                    let reader = (side, self.adviser.written(side).child(part, value));
                    self.tell(known, reader, place);
                }
            }
            ("items", Value::Object(_)) => {
                let place = self.adviser.step(place, Segment::Key(keyword));
                let reader = (side, self.adviser.written(side).child(part, value));
                match self.any_item(known) {
                    Some(known) => self.tell(&known, reader, place),
                    None => self.give(known, place, "", false),
                }
            }
            ("required", Value::Array(names)) => {
                let there = known.required();
                for name in names.iter().filter_map(Value::as_str).filter(|name| !there.contains(name)) {
                    self.tell_required(name, place);
                }
            }
            ("unevaluatedProperties", _) => self.tell_unevaluated(known, demand, place),
            ("oneOf", _) => {
                let fits_none = !self.is_met(known, Demand { keyword: "anyOf", ..demand });
                self.give(known, place, keyword, fits_none);
            }
            _ => self.give(known, place, keyword, false),
        }
    }

    /// What `unevaluatedProperties` refuses of the data.
    fn tell_unevaluated(&mut self, known: &Known<'v>, demand: Demand<'v>, place: usize) {
        let Some(left) = self.left_unevaluated(known, demand) else { return };
        let Left::Property(name) = left else { return self.give(known, place, demand.keyword, false) };
        let place = self.adviser.step(place, Segment::Key("properties"));
        let place = self.adviser.step(place, Segment::Key(name));
        let (subject, path) = (self.adviser.subject(place), self.adviser.path(place, ""));
        self.adviser.breaks.add(self.direction.into());
        let (version, so) = (&self.adviser.version, self.adviser.refused(self.direction));
        let (message, remedy) = match self.direction {
            Direction::Backward => (
                format!(
                    "{subject} of {version} is not listed any more, and unevaluatedProperties refuses what is not: the \
                     registry does not see it, and {so}"
                ),
                format!("keep {subject}, unless no data of {version} has it"),
            ),
            Direction::Forward => (
                format!(
                    "{subject} is new, and unevaluatedProperties of {version} refuses what is not listed there: the \
                     registry does not see it, and {so}"
                ),
                format!("write {subject} once readers with {version} are gone"),
            ),
        };
        self.adviser.give(Code::IgnoredKeyword, path, message, remedy);
    }

    /// A property that the data may lack.
    fn tell_required(&mut self, name: &'v str, place: usize) {
        let listed = self.adviser.step(place, Segment::Key("properties"));
        let listed = self.adviser.step(listed, Segment::Key(name));
        let data = place_in_data(&self.adviser.path(listed, ""));
        if self.adviser.told_of.iter().any(|(_, told)| *told == data) || self.adviser.spent_at(listed) {
            return;
        }
        let subject = self.adviser.subject(listed);
        let (version, so) = (&self.adviser.version, self.adviser.refused(self.direction));
        let (message, remedy) = match self.direction {
            Direction::Backward => (
                format!(
                    "the registry takes this schema, but {subject} is required and data of {version} may lack it: {so}"
                ),
                format!("leave {subject} optional, unless all data of {version} has it"),
            ),
            Direction::Forward => (
                format!(
                    "the registry takes this schema, but {subject} is required in {version} and new data may lack it: \
                     {so}"
                ),
                format!("go on writing {subject} until readers with {version} are gone"),
            ),
        };
        let path = self.adviser.path(place, &format!("required/{name}"));
        self.adviser.give(Code::AcceptedThoughUnreadable, path, message, remedy);
    }

    /// Unless another advice speaks of the same data already. That branches overlap does not say that none may fit.
    fn give(&mut self, known: &Known<'v>, place: usize, keyword: &str, fits_none: bool) {
        let path = self.adviser.path(place, keyword);
        let data = place_in_data(&path);
        let is_it = |(code, told): &(Code, String)| {
            let is_of_overlap = *code == Code::BranchesOverlap;
            // That it may be missing says nothing of what it may be.
            if *code == Code::RequiredWithDefault {
                return false;
            }
            told.strip_prefix(&data).is_some_and(|rest| match rest.is_empty() {
                true => !(is_of_overlap && fits_none),
                false => rest.starts_with('/') && matches!(keyword, "anyOf" | "oneOf" | "not") && !is_of_overlap,
            })
        };
        if self.adviser.told_of.iter().any(is_it) {
            return;
        }
        self.adviser.breaks.add(self.direction.into());
        let subject = self.adviser.subject(place);
        let what = match keyword {
            "" => subject.clone(),
            _ => format!("{keyword} of {subject}"),
        };
        let is_new = !keyword.is_empty() && !known.objects().any(|object| object.has(keyword));
        let (version, so) = (&self.adviser.version, self.adviser.refused(self.direction));
        let (message, remedy) = match self.direction {
            Direction::Backward => (
                format!(
                    "the registry takes this schema, but nothing shows that all data of {version} fits {what}: {so}"
                ),
                match is_new {
                    true => format!("try it on data of {version}, or leave {keyword} out of {subject}"),
                    false => format!("try it on data of {version}, or keep {what} as it was"),
                },
            ),
            Direction::Forward => (
                format!(
                    "the registry takes this schema, but nothing shows that all new data fits {what} in {version}: {so}"
                ),
                format!("keep {what} as in {version} until its readers are gone"),
            ),
        };
        self.adviser.told_of.push((Code::AcceptedThoughUnreadable, data));
        self.adviser.give(Code::AcceptedThoughUnreadable, path, message, remedy);
    }
}
