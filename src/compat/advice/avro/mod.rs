//! Advice for Avro: renames, enums, defaults, logical types, unions, lossy promotions and portability.

mod detect;
mod ignored_types;
mod lint;
mod misread;
mod missed_breaks;
mod positions;

use super::collector::{Collector, Measured};
use super::messages::advice;
use super::model::{Advice, Change, Found};
use crate::codes::Code;
use crate::compat::decoding::avro::logical::LogicalEffect;
use crate::compat::decoding::breaks::Breaks;
use crate::compat::model::direction::Direction;
use crate::compat::model::finding_id::FindingId;
use crate::compat::model::levels::directions;
use crate::compat::model::operands::{Operand, Operands};
use crate::findings::Alternative;
use crate::findings::Remedy;
use crate::schema::avro::Schema;
use detect::{Risk, RiskDetail, Risks, risks};
use lint::lint;

pub(super) use missed_breaks::find_missed_breaks;

const STOP_USING_LATEST: &str = "first replace that setting with use.schema.id and the id of their own version";

/// Returns all advice for a change, including informational advice, and the directions that the change breaks.
pub(super) fn of_change(change: &Change<'_>, new: &Schema, old: &Schema) -> (Found, Breaks) {
    let Risks { all, is_cut } = risks(new, old);
    let mut breaks = Breaks::NOBODY;
    all.iter().for_each(|risk| breaks.add(broken_directions(risk)));
    let changed = all.into_iter().filter(|risk| is_relevant(change, risk));
    let mut found = Collector::of(changed.filter_map(|risk| render(change, risk))).into_found(is_cut);
    found.advice.extend(Advice::without(lint(new), &lint(old)));
    (found, breaks)
}

/// The advice that may be a loss, for a change that the registry accepts.
pub(super) fn misreadings(change: &Change<'_>, new: &Schema, old: &Schema) -> Found {
    let Risks { all, is_cut } = risks(new, old);
    let relevant = all.into_iter().filter(|risk| risk.may_be_loss() && is_relevant(change, risk));
    let mut found = Found { advice: relevant.filter_map(|risk| render(change, risk)).collect(), is_cut };
    for direction in directions(change.level) {
        let sides = if *direction == Direction::Backward { (new, old) } else { (old, new) };
        found.add(find_missed_breaks(change, *direction, sides));
    }
    found
}

/// Lints a single schema.
pub(super) fn of_schema(schema: &Schema) -> Vec<Advice> {
    lint(schema)
}

/// Whether a risk deserves advice: the registry does not already reject it, and it affects a direction that the level
/// guarantees.
fn is_relevant(change: &Change<'_>, risk: &Risk) -> bool {
    let is_rejected = |breaks: Breaks| directions(change.level).iter().any(|one| breaks.has(*one));
    match risk.detail {
        RiskDetail::LogicalType(type_change) => !is_rejected(type_change.rejected),
        // If the rename is rejected, the hint already suggests the alias or the old name.
        RiskDetail::Rename { by_name, is_readable, rejected, .. } => !(by_name && is_readable && is_rejected(rejected)),
        // Without a default, a level that covers old readers rejects it.
        RiskDetail::NameUnknown => risk.misread.is_some() || !change.promises(Direction::Forward),
        RiskDetail::Loss(direction) => change.promises(direction),
        // The linter reports invalid defaults in the new schema.
        RiskDetail::InvalidDefault(direction) => direction == Direction::Forward && change.promises(direction),
        RiskDetail::Moved(_) => true,
        // A transitive level already checks a removed default against earlier versions.
        RiskDetail::Plain | RiskDetail::DefaultOfOtherType => {
            risk.code != Code::DefaultRemoved || !change.level.is_transitive()
        }
    }
}

/// Returns the directions in which a risk makes readers fail or misread data.
fn broken_directions(risk: &Risk) -> Breaks {
    match (risk.code, risk.detail) {
        (_, RiskDetail::LogicalType(type_change)) => type_change.effect.breaks(),
        (Code::EnumDefaultHides, _) => Direction::Backward.into(),
        (Code::EnumGrew, _) | (_, RiskDetail::NameUnknown) => Direction::Forward.into(),
        (Code::ValuesMayNotFit, RiskDetail::Loss(direction)) | (_, RiskDetail::InvalidDefault(direction)) => {
            direction.into()
        }
        // Merged records break backward; a new record that old readers mistake for another breaks forward.
        (Code::AmbiguousUnion, _) if risk.operands.writer.is_none() => Direction::Backward.into(),
        (Code::AmbiguousUnion, _) if !risk.operands.reader.is_none() => Direction::Forward.into(),
        _ => Breaks::NOBODY,
    }
}

fn render(change: &Change<'_>, risk: Risk) -> Option<Advice> {
    let Risk { code, path, operands, detail, misread } = risk;
    let with_edit = |(message, edit): (String, String)| (message, Remedy::edit(edit));
    let (message, remedy) = match detail {
        RiskDetail::LogicalType(type_change) => {
            with_edit(logical_type_message(type_change.effect, &operands, change.old_name))
        }
        RiskDetail::NameUnknown if change.promises(Direction::Forward) => {
            let remedy = format!(
                "upgrade all readers before writing with this schema, or keep the name \"{}\"",
                operands.writer
            );
            with_edit((unknown_name_message(&operands, change.old_name), remedy))
        }
        RiskDetail::NameUnknown => {
            let (code, message) = (Code::OldReadersLoseField, unknown_name_message(&operands, change.old_name));
            return Some(
                advice(code, path, message, code.row().remedy).about(FindingId::of_operands(&code, &operands)),
            );
        }
        RiskDetail::Moved(others) => with_edit(namespace_move_message(&operands, others, change.old_name)),
        RiskDetail::Rename { by_name, is_readable, changes_meaning, others, .. } => {
            let (message, remedy) = rename_message(by_name, is_readable, changes_meaning, &operands, change);
            match others {
                0 => (message, remedy),
                _ => (format!("{message}, as are those of {others} more fields"), Remedy::ForEach(Box::new(remedy))),
            }
        }
        RiskDetail::InvalidDefault(_) => with_edit(invalid_default_message(&operands, change.old_name)),
        RiskDetail::DefaultOfOtherType => {
            let (message, _keep_the_default) = message_and_remedy(code, &operands, change)?;
            (
                message,
                format!(
                    "its type has no value {}, so make sure that readers expect {}",
                    operands.writer, operands.reader
                )
                .into(),
            )
        }
        RiskDetail::Loss(_) | RiskDetail::Plain => with_edit(message_and_remedy(code, &operands, change)?),
    };
    Some(advice(code, path, message, remedy).about(FindingId::of_operands(&code, &operands)).misreading(misread))
}

/// Returns the message and remedy for a risk that needs no [`RiskDetail`].
fn message_and_remedy(code: Code, operands: &Operands, change: &Change<'_>) -> Option<(String, String)> {
    let Operands { subject, reader, writer } = operands;
    let old = change.old_name;
    let (subject, name) = (subject, subject);
    Some(match code {
        Code::NeedsAlias => (
            format!(
                "{subject} matches \"{writer}\" in {old} only by alias; C++, Rust and some Go libraries ignore \
                 aliases"
            ),
            format!("keep the name \"{writer}\", or test every reader's library first"),
        ),
        Code::FullNameChanged => (
            format!(
                "{} \"{writer}\" of {old} was renamed to \"{reader}\"; generated classes and record-named \
                 subjects depend on the full name",
                subject.keyword()
            ),
            format!("keep the name \"{writer}\", or migrate those classes and subjects with this schema"),
        ),
        Code::EnumGrew if writer.is_none() => (
            format!(
                "{subject} gained {reader}, which readers using {old} cannot read because their enum has no \
                 default"
            ),
            format!(
                "upgrade all readers before {reader} {} written; a default on {subject} only covers later \
                 additions",
                is_or_are(reader)
            ),
        ),
        Code::EnumGrew => (
            format!(
                "{subject} gained {reader}, which readers using {old} read as the default \"{writer}\"; readers without \
                 a schema of their own get {reader}"
            ),
            format!("upgrade all readers before {reader} {} written", is_or_are(reader)),
        ),
        Code::EnumDefaultHides => (
            format!(
                "{subject} no longer has {writer}; such values written with {old} are silently read as the \
                 default \"{reader}\""
            ),
            format!("keep {writer} in {subject} while such data exists"),
        ),
        Code::DefaultChanged => (
            format!(
                "the default of {subject} changed from {writer} to {reader} since {old}; data without the field \
                 is now read differently"
            ),
            format!("keep the default {writer}, unless data without {name} should change"),
        ),
        Code::DefaultRemoved => (
            format!(
                "the default {writer} of {subject} was removed since {old}; data that predates the field cannot \
                 be read, which {} does not check",
                change.level
            ),
            // Do not suggest the old default: it may be invalid if the type changed.
            format!("add a default to {name}"),
        ),
        Code::AmbiguousUnion if reader.is_none() => (
            format!("{writer} of {old} matches several branches of {subject}; decoders may select the wrong one"),
            format!("keep only one branch that matches {writer}"),
        ),
        Code::AmbiguousUnion if !writer.is_none() => (
            format!("{subject} now also allows {reader}, which readers using {old} read as {writer}"),
            format!("upgrade all readers before {reader} is written"),
        ),
        Code::AmbiguousUnion => (
            format!(
                "several branches of {subject} in {old} were merged into {reader}; some decoders cannot \
                 distinguish them"
            ),
            "keep the branches separate".to_owned(),
        ),
        Code::PrecisionLost if matches!(writer.literal(), "float" | "double") => (
            format!(
                "{subject} changed from {writer} to {reader}; readers using {old} lose precision on large integers"
            ),
            format!("upgrade all readers before writing large integers to {name}"),
        ),
        Code::PrecisionLost => (
            format!("{subject} changed from {writer} to {reader}; large integers written with {old} lose precision"),
            format!("keep type {writer} if {name} contains large integers"),
        ),
        Code::ValuesMayNotFit if reader.literal() == "string" => (
            format!("{subject} changed from bytes to string; non-UTF-8 data written with {old} cannot be read"),
            format!("keep type bytes for {subject}, unless all its data is UTF-8"),
        ),
        Code::ValuesMayNotFit => (
            format!("{subject} changed from string to bytes; readers using {old} cannot read non-UTF-8 data"),
            format!("write only UTF-8 to {name} until no reader uses {old}"),
        ),
        Code::FieldsShift if writer.is_none() => (
            format!(
                "{subject} was added; Java producers with use.latest.version that were built with {old} fail at \
                 their next start"
            ),
            STOP_USING_LATEST.to_owned(),
        ),
        Code::FieldsShift => (
            format!(
                "{subject} has the position that \"{writer}\" had in {old}; older Java producers with \
                 use.latest.version write \"{writer}\" into it, or fail"
            ),
            format!("keep the positions, or {STOP_USING_LATEST}"),
        ),
        _ => return None,
    })
}

/// Returns "is" for one symbol and "are" for several.
fn is_or_are(symbols: &Operand) -> &'static str {
    if symbols.names().len() > 1 { "are" } else { "is" }
}

/// Returns the message and remedy for `Code::RenameWithoutAlias`.
fn rename_message(
    by_name: bool,
    is_readable: bool,
    changes_meaning: bool,
    operands: &Operands,
    change: &Change<'_>,
) -> (String, Remedy) {
    let (Operands { subject, reader, writer }, old) = (operands, change.old_name);
    let removed = match writer.names().len() > 1 {
        true => format!("fields {writer} were removed"),
        false => format!("field {writer} was removed"),
    };
    let writer = writer.names().join("\" or \"");
    let message = format!(
        "{subject} was added and {removed}; if this is a rename, values of \"{writer}\" written with {old} are lost"
    );
    if changes_meaning {
        return (
            message,
            format!("keep field \"{writer}\" as well, because an alias would change what its values mean").into(),
        );
    }
    let remedy = match change.promises(Direction::Forward) {
        // An alias in the new schema does not help old readers.
        true => format!("keep the name \"{writer}\""),
        false if reader.is_none() => format!("add alias \"{writer}\" to {}", subject),
        false => format!("add alias \"{writer}\" to {} and {reader}", subject),
    };
    // If the type changed too, adding only the alias would make the registry reject the schema.
    let remedy = if is_readable { remedy } else { format!("{remedy} and restore the field's type") };
    let remedy = match by_name {
        true => Remedy::edit_or_acknowledge(remedy, Alternative::IfUnrelated("fields")),
        false => Remedy::edit_or_acknowledge(format!("if it was renamed, {remedy}"), Alternative::Otherwise),
    };
    (message, remedy)
}

/// Describes `Code::FullNameChanged` for several types that changed namespace together.
fn namespace_move_message(
    Operands { subject, reader, writer }: &Operands,
    others: usize,
    old: &str,
) -> (String, String) {
    let others = if others == 1 { "1 more type".to_owned() } else { format!("{others} more types") };
    (
        format!(
            "{} \"{writer}\" of {old} was renamed to \"{reader}\", and {others} moved with it; generated classes \
             and record-named subjects depend on the full name",
            subject.keyword()
        ),
        "keep the namespace, or migrate those classes and subjects with this schema".to_owned(),
    )
}

/// Describes the effect of an aliased rename on old readers, which do not have the alias.
fn unknown_name_message(Operands { subject, reader, writer }: &Operands, old: &str) -> String {
    let effect = if reader.is_none() { "fail".to_owned() } else { format!("use the default {reader}") };
    format!("field \"{writer}\" was renamed to {subject}; readers using {old} do not know the new name and {effect}")
}

/// Describes a removed field whose default in the old schema is invalid.
fn invalid_default_message(Operands { subject, writer, .. }: &Operands, old: &str) -> (String, String) {
    (
        format!(
            "{subject} was removed and its default {writer} is invalid for its type; readers using {old} may fail \
             on new data"
        ),
        format!("keep {}, or upgrade all readers before writing with this schema", subject),
    )
}

/// Returns the message and remedy for `Code::LogicalTypeChanged`.
fn logical_type_message(meaning: LogicalEffect, operands: &Operands, old: &str) -> (String, String) {
    let Operands { subject, reader, writer } = operands;
    let what = format!("{subject} changed from {writer} to {reader}");

    match meaning {
        LogicalEffect::Reinterpreted => (
            format!("{what}; the registry ignores logical types, but values written with {old} change meaning"),
            match subject.is_root() {
                true => format!("keep {writer}"),
                _ => format!("keep type {writer} for {subject} and add an optional field for {reader}"),
            },
        ),
        LogicalEffect::Added => {
            let logical = reader;
            (
                format!("{what}; all values written with {old} are now read as {logical}"),
                format!("check that all existing values are valid as {logical}"),
            )
        }
        LogicalEffect::Removed => (
            format!("{what}; the values are unchanged, but the schema no longer states their meaning"),
            format!("keep {writer}, unless all readers know how to interpret the values"),
        ),
        LogicalEffect::MoreDigits => (
            format!("{what}; readers using {old} may receive more digits than they expect"),
            "upgrade all readers before writing values with more digits".to_owned(),
        ),
        LogicalEffect::FewerDigits => (
            format!("{what}; readers using this schema may receive more digits than they expect"),
            format!("keep {writer}, unless all values written with {old} fit"),
        ),
    }
}

#[cfg(test)]
mod detect_tests;
#[cfg(test)]
mod missed_breaks_tests;
