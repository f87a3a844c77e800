//! Avro: A1 to A8, A11 and A24.

mod detect;
mod lint;
mod logical;
mod missed_breaks;
mod resolution;

use super::breaks::Breaks;
use super::code::Code;
use super::collector::Given;
use super::messages::advice;
use super::model::{Advice, Change};
use crate::compat::model::direction::Direction;
use crate::compat::model::levels::directions;
use crate::compat::model::operands::{Operand, Operands};
use crate::schema::avro::Schema;
use detect::{Detail, Noted, noted};
use lint::lint;
use logical::Meaning;

pub(super) use missed_breaks::unreadable;

/// What a change caused, and what stands; and for whom that breaks something.
pub(super) fn of_change(change: &Change<'_>, new: &Schema, old: &Schema) -> (Vec<Advice>, Breaks) {
    let noted = noted(new, old);
    let mut breaks = Breaks::NOBODY;
    noted.iter().for_each(|noted| breaks.add(breaks_for(noted)));
    let changed = noted.into_iter().filter(|noted| matters(change, noted));
    let mut given = Given::of(changed.filter_map(|noted| told(change, noted))).into_vec();
    let before = lint(old);
    let is_new = |advice: &Advice| !before.iter().any(|other| other.message == advice.message);
    given.extend(lint(new).into_iter().filter(is_new));
    (given, breaks)
}

/// What is wrong with a schema by itself.
pub(super) fn of_schema(schema: &Schema) -> Vec<Advice> {
    lint(schema)
}

/// Whether a note says anything that the verdict does not, to the sides that the level promises something to.
fn matters(change: &Change<'_>, noted: &Noted) -> bool {
    let is_refused = |breaks: Breaks| directions(change.level).iter().any(|one| breaks.has(*one));
    match noted.detail {
        Detail::LogicalType(relabelled) => !is_refused(relabelled.refused),
        // The hint there names the alias, or the name to keep.
        Detail::Rename { by_name, is_readable, refused } => !(by_name && is_readable && is_refused(refused)),
        Detail::NameUnknown => change.promises(Direction::Forward),
        Detail::Loss(direction) => change.promises(direction),
        // Of a new field that is told with the schema itself.
        Detail::DefaultFails(direction) => direction == Direction::Forward && change.promises(direction),
        // The level has looked at the versions before, too.
        Detail::Moved(_) => true,
        Detail::Plain => noted.code != Code::DefaultRemoved || !change.level.is_transitive(),
    }
}

/// Who reads something else than was written, or fails.
fn breaks_for(noted: &Noted) -> Breaks {
    match (noted.code, noted.detail) {
        (_, Detail::LogicalType(relabelled)) => relabelled.meaning.breaks(),
        (Code::EnumDefaultHides, _) => Direction::Backward.into(),
        (Code::EnumGrew, _) | (_, Detail::NameUnknown) => Direction::Forward.into(),
        (Code::ValuesMayNotFit, Detail::Loss(direction)) | (_, Detail::DefaultFails(direction)) => direction.into(),
        // Of two records that are one now, and of a new one that old readers take for another.
        (Code::AmbiguousUnion, _) if noted.facts.writer.is_none() => Direction::Backward.into(),
        (Code::AmbiguousUnion, _) if !noted.facts.reader.is_none() => Direction::Forward.into(),
        _ => Breaks::NOBODY,
    }
}

fn told(change: &Change<'_>, noted: Noted) -> Option<Advice> {
    let Noted { code, path, facts, detail } = noted;
    let (message, remedy) = match detail {
        Detail::LogicalType(relabelled) => relabelled_type(relabelled.meaning, &facts, change.old_name),
        Detail::NameUnknown => name_unknown(&facts, change.old_name),
        Detail::Moved(others) => moved(&facts, others, change.old_name),
        Detail::Rename { by_name, is_readable, .. } => renamed(by_name, is_readable, &facts, change),
        Detail::DefaultFails(_) => default_fails(&facts, change.old_name),
        Detail::Loss(_) | Detail::Plain => sentence(code, &facts, change)?,
    };
    Some(advice(code, path, message, remedy))
}

/// What is the case, and what to do. Every code that Avro notes has its words.
fn sentence(code: Code, facts: &Operands, change: &Change<'_>) -> Option<(String, String)> {
    let Operands { subject, reader, writer } = facts;
    let old = change.old_name;
    let (subject, name) = (subject, subject);
    Some(match code {
        Code::NeedsAlias => (
            format!(
                "{subject} is found in data of {old} as {writer} by its alias alone, which readers in C++, Rust and \
                 some in Go do not know"
            ),
            format!("keep the name {writer}, or try the library of every reader first"),
        ),
        Code::FullNameChanged => (
            format!(
                "{} {writer} of {old} is called {reader} now: generated classes and subjects named after records \
                 follow the full name",
                subject.keyword()
            ),
            format!("keep the name {writer}, or move those classes and subjects together with this schema"),
        ),
        Code::EnumGrew if writer.is_none() => (
            format!(
                "{subject} has the new {reader}, which readers with {old} cannot read: they have no default for it"
            ),
            format!(
                "upgrade every reader before {reader} {} written: a default of {subject} helps from the next new symbol on",
                are(reader)
            ),
        ),
        Code::EnumGrew => (
            format!("{subject} has the new {reader}, which readers with {old} take for its default {writer}"),
            format!("upgrade every reader before {reader} {} written", are(reader)),
        ),
        Code::EnumDefaultHides => (
            format!(
                "{subject} no longer has {writer}: where {old} wrote it, readers of this schema see the default \
                 {reader}, without an error"
            ),
            format!("keep {writer} in {subject} for as long as there is data with it"),
        ),
        Code::DefaultChanged => (
            format!(
                "{subject} has the default {reader}, and {writer} in {old}: data without the field reads as another \
                 value than before"
            ),
            format!("keep the default {writer}, unless data that lacks {name} is meant to change"),
        ),
        Code::DefaultRemoved => (
            format!(
                "{subject} has lost the default {writer} of {old}: data of versions before the field came cannot be \
                 read any more, and level {} does not look at that",
                change.level
            ),
            // The old one may be no value of a new type.
            format!("give {name} a default again"),
        ),
        Code::AmbiguousUnion if reader.is_none() => (
            format!(
                "{writer} of {old} is meant by more than one branch of {subject}, and decoders choose by what fits: data \
                 may land in the other one"
            ),
            format!("keep one branch with the name of {writer}"),
        ),
        Code::AmbiguousUnion if !writer.is_none() => (
            format!("{subject} may also be {reader} now, which readers with {old} take for {writer}"),
            format!("upgrade every reader before {reader} is written"),
        ),
        Code::AmbiguousUnion => (
            format!(
                "several branches of {subject} in {old} are {reader} now, and some decoders cannot tell them apart"
            ),
            "keep a branch for each".to_owned(),
        ),
        Code::PrecisionLost if matches!(writer.literal(), "float" | "double") => (
            format!(
                "{subject} {} {reader}, and {writer} in {old}: readers with {old} lose digits of large whole numbers",
                subject.verb()
            ),
            format!("upgrade every reader before {name} holds such numbers"),
        ),
        Code::PrecisionLost => (
            format!(
                "{subject} {} {reader}, and {writer} in {old}: large whole numbers of old data lose digits",
                subject.verb()
            ),
            format!("keep {writer}, where {name} holds such numbers"),
        ),
        Code::ValuesMayNotFit if reader.literal() == "string" => (
            format!(
                "{subject} {} string, and bytes in {old}: bytes that are no UTF-8 cannot be read by this schema",
                subject.verb()
            ),
            format!("keep bytes of {subject}, unless all of its data is UTF-8"),
        ),
        Code::ValuesMayNotFit => (
            format!(
                "{subject} {} bytes, and string in {old}: readers with {old} cannot read bytes that are no UTF-8",
                subject.verb()
            ),
            format!("write nothing but UTF-8 to {name} until readers with {old} are gone"),
        ),
        _ => return None,
    })
}

/// The verb of `A` and of `A, B`.
fn are(symbols: &Operand) -> &'static str {
    if symbols.names().len() > 1 { "are" } else { "is" }
}

/// A1.
fn renamed(by_name: bool, is_readable: bool, facts: &Operands, change: &Change<'_>) -> (String, String) {
    let (Operands { subject, reader, writer }, old) = (facts, change.old_name);
    let gone = match writer.names().len() > 1 {
        true => format!("fields {writer} of {old} are gone"),
        false => format!("field {writer} of {old} is gone"),
    };
    let writer = writer.names().join(" or ");
    let message = format!(
        "{subject} is new and {gone}: if that is a rename, readers of this schema do not find \
         what {old} wrote as {writer}"
    );
    let remedy = match change.promises(Direction::Forward) {
        // Readers of the old schema know no alias of this one.
        true => format!("keep the name {writer}"),
        false if reader.is_none() => format!("give {} the alias {writer}", subject),
        false => format!("give {} the alias {writer} and {reader}", subject),
    };
    // Where the type changed as well, an alias alone makes the registry refuse it.
    let remedy = if is_readable { remedy } else { format!("{remedy} and the type that it had") };
    let remedy = match by_name {
        true => format!("{remedy}, or acknowledge this if they are two things"),
        false => format!("if it was renamed, {remedy}; if they are two things, acknowledge this"),
    };
    (message, remedy)
}

/// A3, of a type and others that moved with it.
fn moved(Operands { subject, reader, writer }: &Operands, others: usize, old: &str) -> (String, String) {
    let others = if others == 1 { "1 more type".to_owned() } else { format!("{others} more types") };
    (
        format!(
            "{} {writer} of {old} is called {reader} now, and {others} moved with it: generated classes and subjects \
             named after records follow the full name",
            subject.keyword()
        ),
        "keep the namespace, or move those classes and subjects together with this schema".to_owned(),
    )
}

/// The same where an alias says so: that helps readers of the new schema alone.
fn name_unknown(Operands { subject, reader, writer }: &Operands, old: &str) -> (String, String) {
    (
        format!("{subject} is {writer} in {old}, whose readers do not know the new name and see its default {reader}"),
        format!("upgrade every reader before anything is written with this schema, or keep the name {writer}"),
    )
}

/// To readers of the old schema, where the new one lacks a field.
fn default_fails(Operands { subject, writer, .. }: &Operands, old: &str) -> (String, String) {
    (
        format!(
            "{subject} is gone and has the default {writer} in {old}, which does not fit its type: readers with {old} \
             may fail on data without the field"
        ),
        format!("keep {}, or upgrade every reader before anything is written with this schema", subject),
    )
}

/// A6. What is stored is read; what it stands for is another matter.
fn relabelled_type(meaning: Meaning, facts: &Operands, old: &str) -> (String, String) {
    let Operands { subject, reader, writer } = facts;
    let what = format!("{} {} {reader}, and {writer} in {old}", subject, subject.verb());

    match meaning {
        Meaning::Another => (
            format!(
                "{what}: the registry compares only the bytes, and readers of this schema give those of {old} another \
                 meaning"
            ),
            match subject.is_root() {
                true => format!("keep {writer}"),
                _ => format!("keep {writer} of {subject}, and give what is {reader} a field of its own"),
            },
        ),
        Meaning::Told => {
            let logical = reader;
            (
                format!("{what}: readers of this schema take every value that {old} wrote for a {logical}"),
                format!("check that each of them is a {logical}"),
            )
        }
        Meaning::Untold => (
            format!("{what}: the values are the same, and this schema no longer says what they stand for"),
            format!("keep {writer}, unless every reader knows"),
        ),
        Meaning::MoreDigits => (
            format!("{what}: readers with {old} may meet numbers with more digits than they expect"),
            "upgrade every reader before longer numbers are written".to_owned(),
        ),
        Meaning::FewerDigits => (
            format!("{what}: readers of this schema may meet numbers with more digits than they expect"),
            format!("keep {writer}, unless {old} wrote no longer numbers"),
        ),
    }
}

#[cfg(test)]
mod detect_tests;
#[cfg(test)]
mod missed_breaks_tests;
