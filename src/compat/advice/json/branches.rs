//! Pairs the branches of allOf, anyOf and oneOf, and detects `Code::BranchesOverlap`.

use super::adviser::{Adviser, Pair, Segment};
use crate::codes::Code;
use crate::compat::decoding::json::access::{list, members};
use crate::compat::decoding::json::declared::{Rest, declares};
use crate::compat::decoding::json::schemas::{MAX_COMBINED, Side};
use crate::compat::decoding::json::types::{families, limits, types};
use crate::compat::decoding::json::vocabulary;
use crate::compat::decoding::json::vocabulary::is_anything;
use crate::compat::model::direction::Direction;
use crate::compat::model::json_path::COMBINATIONS;
use crate::schema::json::{Object, Subschema, Value};

/// Above this many branch pairs, branches are paired by position.
const MAX_TRIED: usize = 40_000;

/// Whether `one` constrains a property that `other` does not declare.
fn asks_for_more_properties(one: &Object<'_>, other: &Object<'_>) -> bool {
    let mut listed = members(one, "properties").into_iter().flat_map(Object::iter);
    listed.any(|(name, value)| !declares(other, name) && !is_anything(value))
}

/// The corresponding branch in the other schema.
#[derive(Clone, Copy)]
pub(super) struct Counterpart {
    pub at: usize,
    /// Whether the two branches have the same constraints.
    pub is_same: bool,
}

/// If one side has a single branch, pairs it with each unmatched branch of the other side. The registry treats a single
/// branch as a plain schema.
fn left_to_one<'v>(
    new: &[Subschema<'v>],
    old: &[Subschema<'v>],
    counterparts: &[Option<Counterpart>],
) -> Vec<(usize, Subschema<'v>, Subschema<'v>)> {
    let is_accepted = |at: usize| counterparts.iter().flatten().any(|counterpart| counterpart.at == at);
    match (new, old) {
        ([new], _) => (0..old.len()).filter(|at| !is_accepted(*at)).map(|at| (at, *new, old[at])).collect(),
        (_, [old]) => {
            let left = (0..new.len()).filter(|at| counterparts[*at].is_none());
            left.map(|at| (0, new[at], *old)).collect()
        }
        _ => Vec::new(),
    }
}

impl<'v> Adviser<'_, 'v> {
    pub(super) fn combinations(
        &mut self,
        pair: &Pair<'v>,
        new: &'v Object<'v>,
        old: &'v Object<'v>,
        next: &mut Vec<Pair<'v>>,
    ) {
        for keyword in COMBINATIONS {
            // If one side lacks this keyword, it may have replaced it, such as oneOf with anyOf.
            let same_or_other = |of: &'v Object<'v>, without: &'v Object<'v>| {
                let other = COMBINATIONS.into_iter().find(|other| of.has(other) && !without.has(other));
                if of.has(keyword) { Some(keyword) } else { other }
            };
            if let (true, Some(old_keyword)) = (new.has(keyword), same_or_other(old, new)) {
                let new_branches = self.schemas.parts(Side::New, pair.new, list(new, keyword));
                let old_branches = self.schemas.parts(Side::Old, pair.old, list(old, old_keyword));
                self.branches(pair, old_keyword, &new_branches, &old_branches, next);
            }
        }
        self.only_one_is_combined(pair, new, old, next);
        self.overlaps(pair, (Side::New, new), (Side::Old, old));
        self.overlaps(pair, (Side::Old, old), (Side::New, new));
    }

    fn branches(
        &mut self,
        pair: &Pair<'v>,
        keyword: &'static str,
        new: &[Subschema<'v>],
        old: &[Subschema<'v>],
        next: &mut Vec<Pair<'v>>,
    ) {
        let around = self.step(pair.place, Segment::Key(keyword));
        let counterparts = self.counterparts((Side::New, new), (Side::Old, old));
        for (branch, counterpart) in new.iter().zip(&counterparts) {
            let Some(Counterpart { at, is_same: false }) = *counterpart else { continue };
            let place = self.step(around, Segment::Index(at));
            next.push(Pair { new: *branch, old: old[at], place, is_branch: true, ..*pair });
        }
        if keyword != "allOf" {
            for (at, new, old) in left_to_one(new, old, &counterparts) {
                let place = self.step(around, Segment::Index(at));
                next.push(Pair { new, old, place, is_branch: true, ..*pair });
            }
        }
    }

    /// Handles a plain subschema that became an allOf, anyOf or oneOf, or the reverse, by pairing it with the branches.
    fn only_one_is_combined(
        &mut self,
        pair: &Pair<'v>,
        new: &'v Object<'v>,
        old: &'v Object<'v>,
        next: &mut Vec<Pair<'v>>,
    ) {
        let combination = |of: &'v Object<'v>| COMBINATIONS.into_iter().find(|keyword| of.has(keyword));
        match (combination(new), combination(old)) {
            (Some(keyword), None) => {
                let branches = self.schemas.parts(Side::New, pair.new, list(new, keyword));
                let like = self.like((Side::New, &branches), (Side::Old, pair.old));
                next.extend(like.into_iter().map(|new| Pair { new, is_branch: true, ..*pair }));
            }
            (None, Some(keyword)) => {
                let branches = self.schemas.parts(Side::Old, pair.old, list(old, keyword));
                let like = self.like((Side::Old, &branches), (Side::New, pair.new));
                next.extend(like.into_iter().map(|old| Pair { old, is_branch: true, ..*pair }));
            }
            _ => {}
        }
    }

    /// Selects the branches to compare with a plain subschema. In order of preference: the only branch; a similar one
    /// that accepts all its data; those that the registry may have matched; the first similar one and any nested
    /// combinations.
    fn like(&mut self, (side, branches): (Side, &[Subschema<'v>]), other: (Side, Subschema<'v>)) -> Vec<Subschema<'v>> {
        if let [only] = branches {
            return vec![*only];
        }
        let value = self.schemas.followed(other.0, other.1).value;
        let Some(object) = value.as_object().filter(|_| !is_anything(value)) else {
            // The plain subschema accepts anything, so the registry notices any stricter branch except a nested allOf,
            // anyOf or oneOf.
            return branches.iter().copied().filter(|branch| self.is_combined((side, *branch))).collect();
        };
        let lists_values = !object.has("type") && (object.has("enum") || object.has("const"));
        let (of_types, rest) = (types(object), Rest::of(object));
        let (mut like, mut subsumption) = (Vec::new(), Vec::new());
        for branch in branches {
            if self.schemas.spent(1) {
                break;
            }
            let Some(it) = self.schemas.followed(side, *branch).value.as_object() else { continue };
            let may_hold_them = lists_values && types(it) & of_types != 0;
            if !(may_hold_them || self.is_like((side, *branch), other)) {
                continue;
            }
            let is_closed = match Rest::of(it) {
                Rest::Free => false,
                Rest::Covered => rest == Rest::Free,
                Rest::Refused => rest != Rest::Refused,
            };
            let is_seen = |name: &str| vocabulary::keyword(name).is_some_and(|keyword| keyword.is_seen);
            let is_limited = it.iter().any(|(name, value)| is_seen(name) && limits(name, value) && !object.has(name));
            // The registry does not notice an added property in an object that has `patternProperties`.
            let is_seen_to_come = rest != Rest::Refused && !object.has("patternProperties");
            let is_more_demanding = is_closed || is_limited || is_seen_to_come && asks_for_more_properties(it, object);
            if of_types & !types(it) == 0 && !is_more_demanding {
                if !self.may_accept_more(other, (side, *branch)) {
                    return vec![*branch];
                }
                subsumption.push(*branch);
            }
            if like.is_empty() || self.is_combined((side, *branch)) {
                like.push(*branch);
            }
        }
        if subsumption.is_empty() { like } else { subsumption }
    }

    fn is_combined(&mut self, (side, part): (Side, Subschema<'v>)) -> bool {
        let object = self.schemas.followed(side, part).value.as_object();
        object.is_some_and(|object| COMBINATIONS.into_iter().any(|keyword| object.has(keyword)))
    }

    /// Pairs each branch with an equivalent one, else a similar one, else by position if the counts match.
    pub(super) fn counterparts(
        &mut self,
        (side, branches): (Side, &[Subschema<'v>]),
        (other_side, others): (Side, &[Subschema<'v>]),
    ) -> Vec<Option<Counterpart>> {
        let mut found: Vec<Option<Counterpart>> = vec![None; branches.len()];
        let mut taken = vec![false; others.len()];
        if branches.len() * others.len() > MAX_TRIED {
            let places = 0..branches.len().min(others.len());
            places.for_each(|at| found[at] = Some(Counterpart { at, is_same: false }));
            return found;
        }
        for only_same in [true, false] {
            for (at, branch) in branches.iter().enumerate() {
                if found[at].is_some() {
                    continue;
                }
                // Try the same position first, because branches rarely move.
                let places = std::iter::once(at).filter(|at| *at < others.len()).chain(0..others.len());
                for other in places {
                    let one = (side, *branch);
                    let is_it = !taken[other]
                        && match only_same {
                            true => self.schemas.same_in(one, (other_side, others[other])),
                            false => self.is_like(one, (other_side, others[other])),
                        };
                    if is_it {
                        taken[other] = true;
                        found[at] = Some(Counterpart { at: other, is_same: only_same });
                        break;
                    }
                }
            }
        }
        self.pair_the_rest(&mut found, &taken);
        found
    }

    fn pair_the_rest(&self, found: &mut [Option<Counterpart>], taken: &[bool]) {
        let free: Vec<usize> = (0..taken.len()).filter(|at| !taken[*at]).collect();
        let alone: Vec<usize> = (0..found.len()).filter(|at| found[*at].is_none()).collect();
        if free.len() == alone.len() {
            for (at, other) in alone.into_iter().zip(free) {
                found[at] = Some(Counterpart { at: other, is_same: false });
            }
        }
    }

    /// Whether two subschemas share a type (or have none) and, if they declare properties, a property.
    fn is_like(&mut self, one: (Side, Subschema<'v>), other: (Side, Subschema<'v>)) -> bool {
        let (families, others) = (self.families_of(one, 0), self.families_of(other, 0));
        let says_nothing = families.is_empty() && others.is_empty();
        if !says_nothing && !families.iter().any(|family| others.contains(family)) {
            return false;
        }
        let (one, other) = (self.schemas.followed(one.0, one.1), self.schemas.followed(other.0, other.1));
        let listed = |part: Subschema<'v>| part.value.as_object().and_then(|object| members(object, "properties"));
        match (listed(one), listed(other)) {
            (Some(one), Some(other)) if one.len() > 0 && other.len() > 0 => one.iter().any(|(name, _)| other.has(name)),
            _ => true,
        }
    }

    /// The types that a subschema or its branches require or constrain.
    pub(super) fn families_of(&mut self, (side, part): (Side, Subschema<'v>), depth: usize) -> Vec<&'v str> {
        let part = self.schemas.followed(side, part);
        let Some(object) = part.value.as_object() else { return Vec::new() };
        let mut found = families(object);
        if depth == MAX_COMBINED || self.schemas.spent(1) {
            return found;
        }
        for keyword in COMBINATIONS {
            for branch in self.schemas.parts(side, part, list(object, keyword)) {
                found.extend(self.families_of((side, branch), depth + 1));
            }
        }
        found
    }

    /// Reports data that matched one branch of the reader's oneOf and may now match two.
    fn overlaps(
        &mut self,
        pair: &Pair<'v>,
        (side, reader): (Side, &'v Object<'v>),
        (other_side, writer): (Side, &'v Object<'v>),
    ) {
        // Inside `not`, backward and forward are swapped.
        let is_for_old_readers = (side == Side::Old) != pair.is_negated;
        let direction = if is_for_old_readers { Direction::Forward } else { Direction::Backward };
        if !reader.has("oneOf") || !self.change.promises(direction) || self.proven.has(direction) {
            return;
        }
        let (of, other_of) = match side {
            Side::New => (pair.new, pair.old),
            Side::Old => (pair.old, pair.new),
        };
        let branches = self.schemas.parts(side, of, list(reader, "oneOf"));
        let others = match writer.has("oneOf") {
            true => self.schemas.parts(other_side, other_of, list(writer, "oneOf")),
            false => vec![other_of],
        };
        let counterparts = self.counterparts((side, &branches), (other_side, &others));
        let found = self.overlapping((side, &branches), (other_side, &others), &counterparts);
        let Some((one, other)) = found else { return };
        self.breaks.add(direction.into());
        let names = (branch_name(branches[one], one), branch_name(branches[other], other));
        let message = self.overlap_words(pair, direction, names);
        let apart = "in a new subject, distinguish the branches by a required property with a const";
        let remedy = match direction {
            _ if pair.is_negated => format!("keep the oneOf as in {}; {apart}", self.version),
            Direction::Backward => format!("use anyOf; {apart}"),
            Direction::Forward => {
                format!("write no data that matches both while readers use {}; {apart}", self.version)
            }
        };
        let path = self.path(pair.place, &format!("oneOf/{other}"));
        self.add_advice(Code::BranchesOverlap, path, message, remedy);
    }

    fn overlap_words(&self, pair: &Pair<'v>, direction: Direction, (one, other): (String, String)) -> String {
        let (subject, version) = (self.subject(pair.place), &self.version);
        match direction {
            _ if pair.is_negated => format!(
                "data that matches {one} of the oneOf in {subject} may also match {other}, and then fails the \
                 oneOf; inside not, {}",
                self.rejected(direction)
            ),
            Direction::Backward => format!(
                "data written with {version} that matches {one} of the oneOf in {subject} may now also match \
                 {other}, which makes it invalid"
            ),
            Direction::Forward => format!(
                "new data that matches {one} of the oneOf in {subject} may also match {other} of {version}, so \
                 old readers reject it"
            ),
        }
    }

    /// Finds an existing branch whose data may also match a new or widened branch.
    fn overlapping(
        &mut self,
        (side, branches): (Side, &[Subschema<'v>]),
        (other_side, others): (Side, &[Subschema<'v>]),
        counterparts: &[Option<Counterpart>],
    ) -> Option<(usize, usize)> {
        // If the other side has an unmatched branch too, an unmatched branch here may be an edit of it.
        let is_any_left = counterparts.iter().flatten().count() < others.len();
        for (other, candidate) in branches.iter().enumerate() {
            let grew = match counterparts[other] {
                None => true,
                Some(Counterpart { is_same: true, .. }) => false,
                Some(Counterpart { at, .. }) => self.may_accept_more((side, *candidate), (other_side, others[at])),
            };
            if !grew || self.schemas.steps_left == 0 {
                continue;
            }
            let was_there = |at: &usize| *at != other && (is_any_left || counterparts[*at].is_some());
            for at in (0..branches.len()).filter(was_there) {
                if !self.schemas.are_disjoint(side, branches[at], *candidate) {
                    return Some((at, other));
                }
            }
        }
        None
    }
}

/// Names a branch by its `$ref`, its title, or its position from 1.
fn branch_name(branch: Subschema<'_>, at: usize) -> String {
    let text = |keyword| branch.value.as_object().and_then(|object| object.get(keyword)).and_then(Value::as_str);
    let of_reference = text("$ref").and_then(|reference| reference.rsplit(['/', '#']).find(|part| !part.is_empty()));
    of_reference.or_else(|| text("title")).map_or_else(|| format!("branch {}", at + 1), str::to_owned)
}
