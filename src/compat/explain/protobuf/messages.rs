//! What a person reads about a difference, and what they can do about it.
//!
//! The rules speak of a reader and a writer; which of the two is the schema at hand, and which an earlier version, is
//! told by the [`Direction`].

use crate::compat::model::element::Element;
use crate::compat::model::finding::Finding;
use crate::compat::model::impact::Harm;
use crate::compat::model::operands::{Operand, Operands};
use crate::compat::model::rule::protobuf::Rule;
use crate::compat::source::protobuf::last_word;

/// One sentence: what differs, and what follows. The sides are named as they stand in it, such as `this schema` and
/// `version 3`.
pub fn sentence(difference: &Finding, reader: &str, writer: &str) -> String {
    let Operands { subject, reader: here, writer: there } = &difference.facts;
    let (here, there) = match &difference.names {
        Some(names) => (&format!("{here} {}", names.0).into(), &format!("{there} {}", names.1).into()),
        None => (here, there),
    };
    let told = Told { difference, subject, here, there, reader, writer };
    let said = difference.rule.of_protobuf().and_then(|rule| {
        types(rule, &told)
            .or_else(|| fields(rule, &told))
            .or_else(|| values(rule, &told))
            .or_else(|| oneofs(rule, &told))
    });
    said.unwrap_or_else(|| format!("{subject}: {}", difference.rule))
}

/// What a sentence is made of.
struct Told<'a> {
    difference: &'a Finding,
    subject: &'a Element,
    /// What the reader has.
    here: &'a Operand,
    /// What the writer has.
    there: &'a Operand,
    reader: &'a str,
    writer: &'a str,
}

impl Told<'_> {
    fn is_harmless(&self) -> bool {
        self.difference.harm == Harm::None
    }

    fn unreadable(&self) -> String {
        format!("so data written with {} cannot be read", self.writer)
    }

    fn refused(&self) -> String {
        format!("which the registry refuses, though data written with {} can be read", self.writer)
    }
}

/// Of packages, messages and enums.
fn types(rule: Rule, told: &Told<'_>) -> Option<String> {
    let Told { subject, here, there, reader, writer, .. } = told;
    Some(match rule {
        Rule::PackageChanged => {
            let (here, there) = (package(here.literal()), package(there.literal()));
            format!(
                "{subject} is {here} in {reader} and {there} in {writer}: the data is the same, but every message has \
                 another full name"
            )
        }
        Rule::MessageAdded => format!("{subject} is in {reader} and not in {writer}"),
        Rule::MessageRemoved if here.literal().starts_with('.') => {
            format!("{subject} of {writer} is imported by {reader}, and the registry looks for it in the schema itself")
        }
        Rule::MessageRemoved if !here.is_none() && last_word(here.literal()) != last_word(subject.as_type()?.1) => {
            format!(
                "{subject} of {writer} is missing in {reader}, where {here} has the same fields: if that is its new name, its \
             data is the same, but the registry compares messages by name, and generated code follows it"
            )
        }
        Rule::MessageRemoved if !here.is_none() => format!(
            "{subject} of {writer} is called {here} in {reader}: its data is the same, but the registry compares \
             messages by name, and generated code follows it"
        ),
        Rule::MessageRemoved if told.is_harmless() => format!(
            "{subject} of {writer} is missing in {reader}, which the registry refuses, though it is written only \
             within other messages"
        ),
        Rule::MessageRemoved => {
            let name = subject.as_type()?.1;
            format!("{subject} of {writer} is missing in {reader}, so data written as {name} cannot be read")
        }
        Rule::MessageMoved => format!(
            "{subject} has place {here} among its neighbours in {reader} and place {there} in {writer}, so the index \
             before each value changes"
        ),
        Rule::EnumAdded => format!("{subject} is in {reader} and not in {writer}"),
        Rule::EnumRemoved => format!("{subject} is in {writer} and not in {reader}"),
        Rule::EnumConstAdded => format!("{subject} is {here} in {reader} and unknown in {writer}"),
        Rule::EnumConstRemoved => format!("{subject} is {there} in {writer} and unknown in {reader}"),
        Rule::EnumConstChanged => format!("{subject} is {here} in {reader} and {there} in {writer}"),
        _ => return None,
    })
}

/// Of fields that one side has, or calls otherwise.
fn fields(rule: Rule, told: &Told<'_>) -> Option<String> {
    let Told { subject, here, there, reader, writer, .. } = told;
    let (unreadable, refused) = (told.unreadable(), told.refused());
    Some(match rule {
        Rule::FieldAdded if !there.is_none() => {
            format!("{subject} is outside of oneofs in {reader} and {there} in {writer}")
        }
        Rule::FieldAdded => {
            format!("{subject} is in {reader} and not in {writer}, so it is unset in data written with {writer}")
        }
        Rule::FieldRemoved => {
            format!("{subject} is in {writer} and not in {reader}, so what it holds is skipped")
        }
        Rule::RequiredFieldAdded if !there.is_none() => {
            format!("{subject} is required in {reader} and {there} in {writer}, so data that lacks it cannot be read")
        }
        Rule::RequiredFieldAdded => {
            format!("{subject} is required in {reader} and missing in {writer}, {unreadable}")
        }
        Rule::RequiredFieldRemoved => {
            format!("{subject} is required in {writer} and missing in {reader}, {refused}")
        }
        Rule::FieldNameChanged => {
            format!("{subject} is named {there} in {writer}: what was written as {there} is read as {here}")
        }
        _ => return None,
    })
}

/// Of what fields hold.
fn values(rule: Rule, told: &Told<'_>) -> Option<String> {
    let Told { subject, here, there, reader, writer, .. } = told;
    let (unreadable, refused) = (told.unreadable(), told.refused());
    Some(match rule {
        Rule::FieldKindChanged if told.difference.harm == Harm::Possible => format!(
            "{subject} is {here} in {reader} and {there} in {writer}, which the registry refuses even where their bytes \
             are the same"
        ),
        Rule::FieldKindChanged => format!(
            "{subject} is {here} in {reader} and {there} in {writer}, and a scalar, a message and a map cannot be read \
             as one another, {unreadable}"
        ),
        Rule::FieldScalarKindChanged => {
            format!("{subject} is {here} in {reader} and {there} in {writer}, which have other bytes, {unreadable}")
        }
        Rule::FieldNamedTypeChanged if here == there => {
            let so = if told.is_harmless() { refused } else { unreadable };
            format!("{subject} holds {here}, which differs between {reader} and {writer}, {so}")
        }
        Rule::FieldNamedTypeChanged if told.is_harmless() => format!(
            "{subject} is {here} in {reader} and {there} in {writer}: their data is the same, but the registry compares \
             messages by name"
        ),
        Rule::FieldNamedTypeChanged if told.difference.harm == Harm::Certain => format!(
            "{subject} is {here} in {reader} and {there} in {writer}, which hold other things, so what was written as \
             {there} is misread"
        ),
        Rule::FieldNamedTypeChanged => format!(
            "{subject} is {here} in {reader} and {there} in {writer}: the registry compares messages by name, and data \
             written with {writer} can be read only as far as their fields agree"
        ),
        Rule::FieldNumericLabelChanged => {
            let so = match told.difference.facts.reader.literal() {
                _ if told.is_harmless() => &*refused,
                "required" => "so data that lacks it cannot be read",
                _ => "so of several values readers see the last, and of packed ones none",
            };
            format!("{subject} is {here} in {reader} and {there} in {writer}, {so}")
        }
        Rule::FieldStringOrBytesLabelChanged => {
            format!("{subject} is {here} in {reader} and {there} in {writer}")
        }
        _ => return None,
    })
}

/// Of oneofs and their members.
fn oneofs(rule: Rule, told: &Told<'_>) -> Option<String> {
    let Told { subject, here, reader, writer, .. } = told;
    Some(match rule {
        Rule::OneofAdded => format!("{subject} is in {reader} and not in {writer}"),
        Rule::OneofRemoved => format!("{subject} is in {writer} and not in {reader}"),
        Rule::OneofFieldAdded => format!("{subject} is in {reader} and not in {writer}"),
        Rule::OneofFieldRemoved if told.is_harmless() => {
            format!("{subject} is {here} in {reader}, {}", told.refused())
        }
        Rule::OneofFieldRemoved if matches!(here, Operand::Renumbered(_)) => {
            let number = told.difference.path.rsplit('/').next().unwrap_or_default();
            format!(
                "{subject} has {here} in {reader} and {number} in {writer}, so where it is set, readers see none of the \
                 oneof's fields"
            )
        }
        Rule::OneofFieldRemoved if !here.is_none() => {
            format!("{subject} is {here} in {reader}, and the registry lets no field change its oneof")
        }
        Rule::OneofFieldRemoved => format!(
            "{subject} is in {writer} and missing in {reader}, so where it is set, readers see none of the oneof's fields"
        ),
        Rule::OneofFieldMovedToTopLevel => format!("{subject} is outside of it in {reader}"),
        Rule::MultipleFieldsMovedToOneof => format!(
            "{subject} takes in {here}, which are outside of it in {writer}: data written with {writer} may hold \
             several of them, and all but one are lost"
        ),
        Rule::FieldMovedToExistingOneof if here.is_none() => format!(
            "{subject} takes in fields of several oneofs of {writer}: data written with {writer} may hold several of \
             them, and all but one are lost"
        ),
        Rule::FieldMovedToExistingOneof => format!(
            "{subject} takes in {here}, which is outside of it in {writer}: data written with {writer} may hold it \
             beside another field of the oneof, and one of them is lost"
        ),
        _ => return None,
    })
}

fn package(name: &str) -> &str {
    if name.is_empty() { "none" } else { name }
}
