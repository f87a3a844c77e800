//! The messages for JSON Schema findings: element, change, consequence.

use std::borrow::Cow;

use crate::compat::explain::sides::Sides;
use crate::compat::model::element::Element;
use crate::compat::model::finding::{Finding, Others, Unlisted, Whose};
use crate::compat::model::impact::Impact;
use crate::compat::model::operands::{Description, Operand};
use crate::compat::model::rule::json::{Bound, Change, Listing, Opening, Part, Rest, Rule};

/// Renders a finding, or its root cause if it has one.
pub fn render(difference: &Finding, sides: Sides<'_>) -> String {
    let reported = difference.reason().unwrap_or(difference);
    match reported.rule.of_json() {
        Some(rule) => Message::of(reported, sides).render(rule),
        None => reported.rule.to_string(),
    }
}

/// The arguments of a message.
struct Message<'a> {
    sides: Sides<'a>,
    subject: &'a Element,
    reader_value: &'a Operand,
    writer_value: &'a Operand,
    reader: &'a str,
    writer: &'a str,
    unlisted: Option<Unlisted>,
    /// How the message names the reader: the schema, or its rule for undeclared members. The next field is the same for
    /// the writer.
    at_reader: Cow<'a, str>,
    at_writer: Cow<'a, str>,
    impact: Impact,
    /// The consequence of a breaking change.
    so: String,
}

impl<'a> Message<'a> {
    fn of(difference: &'a Finding, sides: Sides<'a>) -> Message<'a> {
        let Sides { reader, writer, .. } = sides;
        let place = |whose: Whose, name: &'a str| match difference.unlisted {
            Some(Unlisted { by, others: Others::Properties }) if by == whose => {
                format!("undeclared properties of {name}").into()
            }
            Some(Unlisted { by, others: Others::Items }) if by == whose => format!("additional items of {name}").into(),
            _ => name.into(),
        };
        let operands = &difference.facts;
        Message {
            sides,
            subject: &operands.subject,
            reader_value: &operands.reader,
            writer_value: &operands.writer,
            reader,
            writer,
            unlisted: difference.unlisted,
            at_reader: place(Whose::Reader, reader),
            at_writer: place(Whose::Writer, writer),
            impact: difference.harm,
            so: consequence(difference.harm, reader, writer),
        }
    }

    fn render(&self, rule: Rule) -> String {
        let Message { subject, reader_value, writer_value, writer, at_reader, at_writer, so, .. } = self;
        let (is, has, s) = if subject.is_plural() { ("are", "have", "") } else { ("is", "has", "s") };
        match rule {
            Rule::IdChanged => format!("{subject} {has} a different $id in {at_reader} than in {at_writer}"),
            Rule::TitleChanged => format!("{subject} {has} a different title in {at_reader} than in {at_writer}"),
            Rule::DescriptionChanged => {
                format!("{subject} {has} a different description in {at_reader} than in {at_writer}")
            }
            Rule::DefaultChanged => format!("{subject} {has} a different default in {at_reader} than in {at_writer}"),
            Rule::SchemaAdded => free(subject, reader_value, writer_value, (at_reader, at_writer)) + ", " + so,
            Rule::SchemaRemoved => free(subject, writer_value, reader_value, (at_writer, at_reader)),
            Rule::Bound(bound, change) => self.limit(bound, change),
            Rule::MultipleOfChanged => self.limit(Bound::MultipleOf, Change::Tightened),
            Rule::PatternAdded => {
                format!("{subject} {has} no pattern in {at_writer} but must match {reader_value} in {at_reader}, {so}")
            }
            Rule::PatternRemoved => {
                format!("{subject} must match {writer_value} in {at_writer} but {has} no pattern in {at_reader}")
            }
            Rule::PatternChanged => format!(
                "{subject} must match {writer_value} in {at_writer} but {reader_value} in {at_reader}; the registry \
                 rejects any pattern change, even a wider one"
            ),
            Rule::RequiredAdded if self.impact != Impact::Certain => {
                format!("{subject} is optional in {at_writer} but required in {at_reader}, {so}")
            }
            Rule::RequiredAdded => format!(
                "{subject} is optional in {at_writer} but required in {at_reader}, so data written with {writer} \
                 may lack it"
            ),
            Rule::RequiredWithDefaultAdded => {
                format!("{subject} is optional in {at_writer} but required in {at_reader}, with a default")
            }
            Rule::RequiredRemoved => format!("{subject} is required in {at_writer} but optional in {at_reader}"),
            Rule::NeededAdded | Rule::NeededExtended | Rule::NeededChanged => {
                format!("{subject} requires {reader_value} in {at_reader} but not in {at_writer}, {so}")
            }
            Rule::NeededRemoved | Rule::NeededNarrowed => {
                format!("{subject} requires {writer_value} in {at_writer} but not in {at_reader}")
            }
            Rule::DependencyAdded => {
                format!("when {subject} is set, {at_reader} has more constraints than {at_writer}, {so}")
            }
            Rule::DependencyRemoved => {
                format!("when {subject} is set, {at_writer} has more constraints than {at_reader}")
            }
            Rule::Listed(part, listing) => self.listed(part, listing),
            Rule::OptionalAddedToOpen | Rule::RequiredWithDefaultAddedToOpen => {
                self.listed(Part::Property, Listing::AddedToOpen)
            }
            Rule::RequiredAddedToOpen | Rule::RequiredAddedToUnopen if self.impact == Impact::None => {
                self.listed(Part::Property, Listing::AddedToOpen)
            }
            Rule::RequiredAddedToOpen | Rule::RequiredAddedToUnopen if self.impact == Impact::Possible => {
                format!("{subject} is undeclared in {at_writer} but required in {at_reader}, {so}")
            }
            Rule::RequiredAddedToOpen if !reader_value.is_anything() => format!(
                "{subject} is undeclared in {at_writer} but required in {at_reader}, so data written with \
                 {writer} may lack it or have any value there"
            ),
            Rule::RequiredAddedToOpen | Rule::RequiredAddedToUnopen => format!(
                "{subject} is undeclared in {at_writer} but required in {at_reader}, so data written with \
                 {writer} may lack it"
            ),
            Rule::RequiredWithDefaultAddedToUnopen => {
                format!("{subject} is undeclared in {at_writer} but required in {at_reader}, with a default")
            }
            Rule::Rest(rest, opening) => self.rest(rest, opening),
            Rule::UniqueItemsAdded => {
                format!("{subject} allow{s} duplicate items in {at_writer} but not in {at_reader}, {so}")
            }
            Rule::UniqueItemsRemoved => {
                format!("{subject} allow{s} duplicate items in {at_reader} but not in {at_writer}")
            }
            Rule::EnumExtended => format!("{subject} allow{s} {reader_value} in {at_reader} but not in {at_writer}"),
            // Only the notation of a number changed, such as 1.0 to 1.
            Rule::EnumNarrowed | Rule::EnumChanged if self.impact == Impact::None => {
                format!("{subject} spell{s} the number {writer_value} of {at_writer} differently in {at_reader}, {so}")
            }
            Rule::EnumNarrowed | Rule::EnumChanged => {
                format!("{subject} allow{s} {writer_value} in {at_writer} but not in {at_reader}, {so}")
            }
            Rule::SumExtended => branches(subject, &format!("list{s}"), reader_value, (at_reader, at_writer)),
            Rule::SumNarrowed => {
                // Use weaker wording if another branch may still accept the removed branch's data.
                let verb = if self.impact == Impact::Certain { "may be".to_owned() } else { format!("list{s}") };
                branches(subject, &verb, writer_value, (at_writer, at_reader)) + ", " + so
            }
            Rule::ProductExtended => branches(subject, "must match", reader_value, (at_reader, at_writer)) + ", " + so,
            Rule::ProductNarrowed => branches(subject, "must match", writer_value, (at_writer, at_reader)),
            Rule::BranchesChanged if reader_value == writer_value => {
                format!("{subject} {has} different branches in {at_reader} than in {at_writer}, {so}")
            }
            Rule::NotExtended if reader_value == writer_value => {
                format!("\"not\" of {subject} differs between {at_writer} and {at_reader}, {so}")
            }
            Rule::TypeNarrowed
            | Rule::TypeChanged
            | Rule::CombinationChanged
            | Rule::BranchesChanged
            | Rule::NotExtended => self.both(is) + ", " + so,
            Rule::TypeExtended | Rule::CombinationExtended | Rule::NotNarrowed => self.both(is),
            Rule::InvalidReference => {
                let (target, side) =
                    if reader_value.is_none() { (writer_value, at_writer) } else { (reader_value, at_reader) };
                format!(
                    "the $ref {target} in {side} leads only to $refs, in a cycle, so the registry cannot compare it"
                )
            }
        }
    }

    /// Describes the value on both sides. One of them may be the rule for undeclared members.
    fn both(&self, is: &str) -> String {
        let Message { subject, reader_value, writer_value, reader, writer, .. } = self;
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
                Others::Properties => "undeclared properties",
                Others::Items => "additional items",
            };
            format!("{side} allows {only}{what} for {others}")
        };
        match self.unlisted {
            Some(Unlisted { by: Whose::Writer, others }) => {
                format!("{subject} {is} {reader_value} in {reader}, but {}", of_others(writer, writer_value, others))
            }
            Some(Unlisted { by: Whose::Reader, others }) => {
                format!("{subject} {is} {writer_value} in {writer}, but {}", of_others(reader, reader_value, others))
            }
            None => format!("{subject} changed {}", self.sides.change(reader_value, writer_value)),
        }
    }

    /// Describes a tuple item of the reader against the writer's schema for all items.
    fn one_of_all(&self) -> String {
        let Message { subject, reader_value, writer_value, reader, writer, .. } = self;
        let is = if subject.is_plural() { "are" } else { "is" };
        format!("{subject} {is} {reader_value} in {reader}, but every item is {writer_value} in {writer}")
    }

    fn limit(&self, bound: Bound, change: Change) -> String {
        let Message { subject, reader_value, writer_value, at_reader, at_writer, so, .. } = self;
        let (has, keyword) = (if subject.is_plural() { "have" } else { "has" }, bound.keyword());
        match change {
            // `contains` implies `minContains: 1`.
            Change::Added if bound == Bound::MinContains => {
                format!(
                    "{subject} must have an item that matches \"contains\" in {at_reader} but not in {at_writer}, \
                     {so}"
                )
            }
            Change::Removed if bound == Bound::MinContains => {
                format!("{subject} must have an item that matches \"contains\" in {at_writer} but not in {at_reader}")
            }
            Change::Added => {
                format!("{subject} {has} {keyword} {reader_value} in {at_reader} but none in {at_writer}, {so}")
            }
            Change::Removed => {
                format!("{subject} {has} {keyword} {writer_value} in {at_writer} but none in {at_reader}")
            }
            Change::Tightened => {
                format!(
                    "{keyword} of {subject} is {writer_value} in {at_writer} but {reader_value} in {at_reader}, {so}"
                )
            }
            Change::Loosened => {
                format!("{keyword} of {subject} is {writer_value} in {at_writer} but {reader_value} in {at_reader}")
            }
        }
    }

    /// Describes a property or item that only one side declares.
    fn listed(&self, part: Part, listing: Listing) -> String {
        let Message { subject, writer, at_reader, at_writer, so, .. } = self;
        let is_new = format!("{subject} is declared in {at_reader} but not in {at_writer}");
        let is_gone = format!("{subject} is declared in {at_writer} but not in {at_reader}");
        let is_missing = match subject.0.len() > 1 {
            true => format!("{subject} is declared in {at_writer} but missing in {at_reader}"),
            false => format!("{subject} of {writer} is missing in {at_reader}"),
        };
        let (others, another) = match part {
            Part::Property => ("undeclared properties", "an undeclared property"),
            Part::Item => ("additional items", "an additional item"),
        };
        let is_harmless = self.impact == Impact::None;
        match listing {
            Listing::AddedToOpen if part == Part::Item && constrains(self.writer_value) => {
                self.one_of_all() + ", " + so
            }
            // Do not claim that any value was allowed: another keyword may have constrained it.
            Listing::AddedToOpen if self.impact != Impact::Certain => format!("{is_new}, {so}"),
            Listing::AddedNotCovered if is_harmless => format!("{is_new}, {so}"),
            Listing::RemovedFromClosed | Listing::RemovedNotCovered if is_harmless => format!("{is_gone}, {so}"),
            Listing::AddedToOpen => {
                format!("{is_new}, which allows {others}, so data written with {writer} may have any value there")
            }
            Listing::AddedNotCovered => {
                format!("{subject} is declared in {at_reader} and is stricter than {writer} at that position, {so}")
            }
            Listing::AnythingAddedToOpen | Listing::AddedToClosed | Listing::AddedIsCovered => is_new,
            Listing::RemovedFromClosed => format!("{is_missing}, which allows no {others}, {so}"),
            Listing::RemovedNotCovered => {
                format!("{is_missing}, which does not accept all of its values as {another}, {so}")
            }
            Listing::NothingRemovedFromClosed | Listing::RemovedFromOpen | Listing::RemovedIsCovered => is_gone,
        }
    }

    /// Describes a change to the rule for undeclared properties or items.
    fn rest(&self, rest: Rest, opening: Opening) -> String {
        let Message { subject, reader_value, writer_value, reader, writer, at_reader, at_writer, so, .. } = self;
        let is_newly_limited =
            opening == Opening::Removed || opening == Opening::Narrowed && !reader_value.is_anything();
        match opening {
            Opening::Narrowed if constrains(writer_value) => self.one_of_all() + ", " + so,
            Opening::Extended if constrains(reader_value) => {
                format!("{subject} are {writer_value} in {writer}, and every item is {reader_value} in {reader}")
            }
            // Do not claim that undeclared members were allowed: another keyword may have forbidden them.
            _ if is_newly_limited && self.impact != Impact::Certain => {
                format!("{} limits {subject} in {at_reader} but not in {at_writer}, {so}", rest.keyword())
            }
            Opening::Added => format!("{subject} are forbidden in {at_writer} but allowed in {at_reader}"),
            Opening::Removed => format!("{subject} are allowed in {at_writer} but forbidden in {at_reader}, {so}"),
            Opening::Extended => free(subject, writer_value, &Operand::None, (at_writer, at_reader)),
            Opening::Narrowed => free(subject, reader_value, &Operand::None, (at_reader, at_writer)) + ", " + so,
        }
    }
}

fn consequence(impact: Impact, reader: &str, writer: &str) -> String {
    match impact {
        Impact::Certain => format!("so {reader} rejects data that {writer} allows"),
        Impact::Possible => format!("so {reader} may reject data that {writer} allows"),
        Impact::None => "which the registry rejects although all data stays valid".to_owned(),
    }
}

/// Describes the branches that only one side has.
fn branches(subject: &Element, verb: &str, names: &Operand, (with, without): (&str, &str)) -> String {
    match names {
        Operand::None if subject.is_plural() => format!("{subject} have more branches in {with} than in {without}"),
        Operand::None => format!("{subject} has more branches in {with} than in {without}"),
        _ => format!("{subject} {verb} {names} in {with} but not in {without}"),
    }
}

/// Whether a schema for all items constrains anything.
fn constrains(of_all: &Operand) -> bool {
    !of_all.is_none() && !of_all.is_anything()
}

/// Describes a subschema that only one side has.
fn free(subject: &Element, what: &Operand, other: &Operand, (with, without): (&str, &str)) -> String {
    match what.is_anything() {
        true if !other.is_none() => {
            format!("{subject} may be anything in {with} and are {other} in {without}")
        }
        _ if !other.is_none() => format!("{subject} must be {what} in {with} and are {other} in {without}"),
        true => format!("{subject} have an empty schema in {with} but none in {without}"),
        _ => format!("{subject} must be {what} in {with} but may be anything in {without}"),
    }
}
