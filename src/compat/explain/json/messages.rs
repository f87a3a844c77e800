//! What a person reads about a difference, and what they can do about it.
//!
//! The rules speak of a reader and a writer; which of the two is the schema at hand, and which an earlier version, is
//! told by the [`crate::compat::model::direction::Direction`].

use std::borrow::Cow;

use crate::compat::explain::sides::Sides;
use crate::compat::model::element::Element;
use crate::compat::model::finding::{Finding, Others, Unlisted, Whose};
use crate::compat::model::impact::Harm;
use crate::compat::model::operands::{Description, Operand};
use crate::compat::model::rule::json::{Bound, Change, Listing, Opening, Part, Rest, Rule};

/// One sentence: what differs, and what follows. The sides are named as they stand in it, such as `this schema` and
/// `version 3`.
pub fn sentence(difference: &Finding, sides: Sides<'_>) -> String {
    let told = difference.reason().unwrap_or(difference);
    match told.rule.of_json() {
        Some(rule) => Told::of(told, sides).sentence(rule),
        None => told.rule.to_string(),
    }
}

/// What a sentence is made of.
struct Told<'a> {
    sides: Sides<'a>,
    subject: &'a Element,
    /// What the reader has there.
    here: &'a Operand,
    /// What the writer has there.
    there: &'a Operand,
    reader: &'a str,
    writer: &'a str,
    unlisted: Option<Unlisted>,
    /// Where the sides say it: of the part itself, or of all that they do not list.
    at_reader: Cow<'a, str>,
    at_writer: Cow<'a, str>,
    harm: Harm,
    /// What comes of it, where it breaks.
    so: String,
}

impl<'a> Told<'a> {
    fn of(difference: &'a Finding, sides: Sides<'a>) -> Told<'a> {
        let Sides { reader, writer, .. } = sides;
        let place = |whose: Whose, name: &'a str| match difference.unlisted {
            Some(Unlisted { by, others: Others::Properties }) if by == whose => {
                format!("undeclared properties of {name}").into()
            }
            Some(Unlisted { by, others: Others::Items }) if by == whose => format!("further items of {name}").into(),
            _ => name.into(),
        };
        let facts = &difference.facts;
        Told {
            sides,
            subject: &facts.subject,
            here: &facts.reader,
            there: &facts.writer,
            reader,
            writer,
            unlisted: difference.unlisted,
            at_reader: place(Whose::Reader, reader),
            at_writer: place(Whose::Writer, writer),
            harm: difference.harm,
            so: consequence(difference.harm, reader, writer),
        }
    }

    fn sentence(&self, rule: Rule) -> String {
        let Told { subject, here, there, writer, at_reader, at_writer, so, .. } = self;
        let (is, has, s) = if subject.is_plural() { ("are", "have", "") } else { ("is", "has", "s") };
        match rule {
            Rule::IdChanged => format!("{subject} {has} another $id in {at_reader} than in {at_writer}"),
            Rule::TitleChanged => format!("{subject} {has} another title in {at_reader} than in {at_writer}"),
            Rule::DescriptionChanged => {
                format!("{subject} {has} another description in {at_reader} than in {at_writer}")
            }
            Rule::DefaultChanged => format!("{subject} {has} another default in {at_reader} than in {at_writer}"),
            Rule::SchemaAdded => free(subject, here, there, (at_reader, at_writer)) + ", " + so,
            Rule::SchemaRemoved => free(subject, there, here, (at_writer, at_reader)),
            Rule::Bound(bound, change) => self.limit(bound, change),
            Rule::MultipleOfChanged => self.limit(Bound::MultipleOf, Change::Tightened),
            Rule::PatternAdded => {
                format!("{subject} must match {here} in {at_reader} and no pattern in {at_writer}, {so}")
            }
            Rule::PatternRemoved => {
                format!("{subject} must match {there} in {at_writer} and no pattern in {at_reader}")
            }
            Rule::PatternChanged => format!(
                "{subject} must match {here} in {at_reader} and {there} in {at_writer}, and the registry takes no other \
                 pattern, not even one that allows more"
            ),
            Rule::RequiredAdded if self.harm != Harm::Certain => {
                format!("{subject} is required in {at_reader} and optional in {at_writer}, {so}")
            }
            Rule::RequiredAdded => format!(
                "{subject} is required in {at_reader} and optional in {at_writer}, so data written with {writer} may lack it"
            ),
            Rule::RequiredWithDefaultAdded => {
                format!("{subject} is required in {at_reader} and optional in {at_writer}; it has a default")
            }
            Rule::RequiredRemoved => format!("{subject} is optional in {at_reader} and required in {at_writer}"),
            Rule::NeededAdded | Rule::NeededExtended | Rule::NeededChanged => {
                format!("{subject} needs {here} beside it in {at_reader} and not in {at_writer}, {so}")
            }
            Rule::NeededRemoved | Rule::NeededNarrowed => {
                format!("{subject} needs {there} beside it in {at_writer} and not in {at_reader}")
            }
            Rule::DependencyAdded => {
                format!("where {subject} is set, {at_reader} asks for more than {at_writer}, {so}")
            }
            Rule::DependencyRemoved => format!("where {subject} is set, {at_writer} asks for more than {at_reader}"),
            Rule::Listed(part, listing) => self.listed(part, listing),
            Rule::OptionalAddedToOpen | Rule::RequiredWithDefaultAddedToOpen => {
                self.listed(Part::Property, Listing::AddedToOpen)
            }
            Rule::RequiredAddedToOpen | Rule::RequiredAddedToUnopen if self.harm == Harm::None => {
                self.listed(Part::Property, Listing::AddedToOpen)
            }
            Rule::RequiredAddedToOpen | Rule::RequiredAddedToUnopen if self.harm == Harm::Possible => {
                format!("{subject} is required in {at_reader} and not declared in {at_writer}, {so}")
            }
            Rule::RequiredAddedToOpen => format!(
                "{subject} is required in {at_reader} and not declared in {at_writer}, so data written with {writer} may \
                 hold anything there, or lack it"
            ),
            Rule::RequiredAddedToUnopen => format!(
                "{subject} is required in {at_reader} and not declared in {at_writer}, so data written with {writer} may \
                 lack it"
            ),
            Rule::RequiredWithDefaultAddedToUnopen => {
                format!("{subject} is required in {at_reader} and not declared in {at_writer}; it has a default")
            }
            Rule::Rest(rest, opening) => self.rest(rest, opening),
            Rule::UniqueItemsAdded => {
                format!("{subject} may hold an item twice in {at_writer} and not in {at_reader}, {so}")
            }
            Rule::UniqueItemsRemoved => {
                format!("{subject} may hold an item twice in {at_reader} and not in {at_writer}")
            }
            Rule::EnumExtended => format!("{subject} allow{s} {here} in {at_reader} and not in {at_writer}"),
            // 1 for 1.0.
            Rule::EnumNarrowed | Rule::EnumChanged if self.harm == Harm::None => {
                format!("{subject} write{s} {there} of {at_writer} as another number in {at_reader}, {so}")
            }
            Rule::EnumNarrowed | Rule::EnumChanged => {
                format!("{subject} allow{s} {there} in {at_writer} and not in {at_reader}, {so}")
            }
            Rule::SumExtended => branches(subject, &format!("list{s}"), here, (at_reader, at_writer)),
            Rule::SumNarrowed => {
                // What was listed may still be allowed.
                let verb = if self.harm == Harm::Certain { "may be".to_owned() } else { format!("list{s}") };
                branches(subject, &verb, there, (at_writer, at_reader)) + ", " + so
            }
            Rule::ProductExtended => branches(subject, "must fit", here, (at_reader, at_writer)) + ", " + so,
            Rule::ProductNarrowed => branches(subject, "must fit", there, (at_writer, at_reader)),
            Rule::BranchesChanged if here == there => {
                format!("{subject} {has} other branches in {at_reader} than in {at_writer}, {so}")
            }
            Rule::NotExtended if here == there => {
                format!("not of {subject} is another one in {at_reader} than in {at_writer}, {so}")
            }
            Rule::TypeNarrowed
            | Rule::TypeChanged
            | Rule::CombinationChanged
            | Rule::BranchesChanged
            | Rule::NotExtended => self.both(is) + ", " + so,
            Rule::TypeExtended | Rule::CombinationExtended | Rule::NotNarrowed => self.both(is),
        }
    }

    /// What stands there on either side. One of them may say it of all that it does not list.
    fn both(&self, is: &str) -> String {
        let Told { subject, here, there, reader, writer, .. } = self;
        let of_others = |side: &str, what: &Operand, others: Others| {
            let only = if matches!(
                what,
                Operand::Described(
                    Description::Only(_)
                        | Description::Anything
                        | Description::AnythingWith(_)
                        | Description::AnythingBut(_)
                )
            ) {
                ""
            } else {
                "only "
            };
            let others = match others {
                Others::Properties => "properties that it does not declare",
                Others::Items => "items that it does not list",
            };
            format!("{side} takes {only}{what} for {others}")
        };
        match self.unlisted {
            Some(Unlisted { by: Whose::Writer, others }) => {
                format!("{subject} {is} {here} in {reader}, and {}", of_others(writer, there, others))
            }
            Some(Unlisted { by: Whose::Reader, others }) => {
                format!("{subject} {is} {there} in {writer}, and {}", of_others(reader, here, others))
            }
            None => format!("{subject} changed {}", self.sides.change(here, there)),
        }
    }

    /// What the reader says of an item, or of those that it does not list, where the writer speaks of all items.
    fn one_of_all(&self) -> String {
        let Told { subject, here, there, reader, writer, .. } = self;
        let is = if subject.is_plural() { "are" } else { "is" };
        format!("{subject} {is} {here} in {reader}, and every item is {there} in {writer}")
    }

    fn limit(&self, bound: Bound, change: Change) -> String {
        let Told { subject, here, there, at_reader, at_writer, so, .. } = self;
        let (has, keyword) = (if subject.is_plural() { "have" } else { "has" }, bound.keyword());
        match change {
            // Nobody wrote it: contains asks for one item.
            Change::Added if bound == Bound::MinContains => {
                format!(
                    "{subject} must hold an item that fits contains in {at_reader} and need not in {at_writer}, {so}"
                )
            }
            Change::Removed if bound == Bound::MinContains => {
                format!("{subject} must hold an item that fits contains in {at_writer} and need not in {at_reader}")
            }
            Change::Added => format!("{subject} {has} {keyword} {here} in {at_reader} and none in {at_writer}, {so}"),
            Change::Removed => format!("{subject} {has} {keyword} {there} in {at_writer} and none in {at_reader}"),
            Change::Tightened => {
                format!("{keyword} of {subject} is {here} in {at_reader} and {there} in {at_writer}, {so}")
            }
            Change::Loosened => format!("{keyword} of {subject} is {here} in {at_reader} and {there} in {at_writer}"),
        }
    }

    /// Of a property or an item that only one side lists.
    fn listed(&self, part: Part, listing: Listing) -> String {
        let Told { subject, writer, at_reader, at_writer, so, .. } = self;
        let is_new = format!("{subject} is declared in {at_reader} and not in {at_writer}");
        let is_gone = format!("{subject} is declared in {at_writer} and not in {at_reader}");
        let is_missing = match subject.0.len() > 1 {
            true => format!("{subject} is declared in {at_writer} and missing in {at_reader}"),
            false => format!("{subject} of {writer} is missing in {at_reader}"),
        };
        let (others, another) = match part {
            Part::Property => ("undeclared properties", "an undeclared property"),
            Part::Item => ("further items", "a further item"),
        };
        let is_harmless = self.harm == Harm::None;
        match listing {
            Listing::AddedToOpen if part == Part::Item && demands(self.there) => self.one_of_all() + ", " + so,
            // Something else may say what it holds.
            Listing::AddedToOpen if self.harm != Harm::Certain => format!("{is_new}, {so}"),
            Listing::AddedNotCovered if is_harmless => format!("{is_new}, {so}"),
            Listing::RemovedFromClosed | Listing::RemovedNotCovered if is_harmless => format!("{is_gone}, {so}"),
            Listing::AddedToOpen => {
                format!("{is_new}, which leaves {others} free, so data written with {writer} may hold anything there")
            }
            Listing::AddedNotCovered => {
                format!("{subject} is declared in {at_reader} and does not take all that {writer} allows there, {so}")
            }
            Listing::AnythingAddedToOpen | Listing::AddedToClosed | Listing::AddedIsCovered => is_new,
            Listing::RemovedFromClosed => format!("{is_missing}, which takes no {others}, {so}"),
            Listing::RemovedNotCovered => format!("{is_missing}, which does not take all of it as {another}, {so}"),
            Listing::NothingRemovedFromClosed | Listing::RemovedFromOpen | Listing::RemovedIsCovered => is_gone,
        }
    }

    /// Of all that is not listed.
    fn rest(&self, rest: Rest, opening: Opening) -> String {
        let Told { subject, here, there, reader, writer, at_reader, at_writer, so, .. } = self;
        let is_limited_anew = opening == Opening::Removed || opening == Opening::Narrowed && !here.is_anything();
        match opening {
            Opening::Narrowed if demands(there) => self.one_of_all() + ", " + so,
            Opening::Extended if demands(here) => {
                format!("{subject} are {there} in {writer}, and every item is {here} in {reader}")
            }
            // Another keyword may have said the same.
            _ if is_limited_anew && self.harm != Harm::Certain => {
                format!("{} limits {subject} in {at_reader} and not in {at_writer}, {so}", rest.keyword())
            }
            Opening::Added => format!("{subject} are allowed in {at_reader} and forbidden in {at_writer}"),
            Opening::Removed => format!("{subject} are forbidden in {at_reader} and allowed in {at_writer}, {so}"),
            Opening::Extended => free(subject, there, &Operand::None, (at_writer, at_reader)),
            Opening::Narrowed => free(subject, here, &Operand::None, (at_reader, at_writer)) + ", " + so,
        }
    }
}

/// What comes of a difference that breaks.
fn consequence(harm: Harm, reader: &str, writer: &str) -> String {
    match harm {
        Harm::Certain => format!("so {reader} refuses data that {writer} allows"),
        Harm::Possible => format!("so {reader} may refuse data that {writer} allows"),
        Harm::None => "a change that the registry refuses though it rules out no data".to_owned(),
    }
}

/// Branches that only one side has.
fn branches(subject: &Element, verb: &str, names: &Operand, (with, without): (&str, &str)) -> String {
    match names {
        Operand::None if subject.is_plural() => format!("{subject} have more branches in {with} than in {without}"),
        Operand::None => format!("{subject} has more branches in {with} than in {without}"),
        _ => format!("{subject} {verb} {names} in {with} and not in {without}"),
    }
}

/// Whether a side says anything of all items, where the other one lists some.
fn demands(of_all: &Operand) -> bool {
    !of_all.is_none() && !of_all.is_anything()
}

/// What only one side has a schema for, and what the other one says of it, if anything.
fn free(subject: &Element, what: &Operand, other: &Operand, (with, without): (&str, &str)) -> String {
    match what.is_anything() {
        true if !other.is_none() => {
            format!("{subject} may be anything in {with} and are {other} in {without}")
        }
        _ if !other.is_none() => format!("{subject} must be {what} in {with} and are {other} in {without}"),
        true => format!("{subject} have a schema that takes anything in {with} and none in {without}"),
        _ => format!("{subject} must be {what} in {with} and may be anything in {without}"),
    }
}
