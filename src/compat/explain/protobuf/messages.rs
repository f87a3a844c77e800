//! The messages for Protobuf findings: element, change, consequence.

use crate::compat::explain::sides::Sides;
use crate::compat::model::finding::Finding;
use crate::compat::model::impact::Impact;
use crate::compat::model::operands::{Operand, Operands};
use crate::compat::model::rule::protobuf::Rule;
use crate::compat::source::protobuf::{last_step, last_word};

const BY_NAME: &str = "the registry compares messages by name";
const STILL_READABLE: &str = "the data is still readable, but the registry rejects this";

/// Renders a finding.
pub fn render(finding: &Finding, sides: Sides<'_>) -> String {
    let Operands { subject, reader, writer } = &finding.facts;
    let Some(rule) = finding.rule.of_protobuf() else { return format!("{subject}: {}", finding.rule) };
    let (reader_only, writer_only, written_with) = (sides.reader_only(), sides.writer_only(), sides.writer);
    let renamed = || sides.change(quoted(reader), quoted(writer));
    match rule {
        Rule::PackageChanged => {
            format!("{subject} changed {}; the data is the same, but every message has a new full name", renamed())
        }
        Rule::FieldAdded if !writer.is_none() => {
            format!("{subject} is {writer} in {written_with}, but not in {}", sides.reader)
        }
        Rule::MessageAdded | Rule::EnumAdded | Rule::OneofAdded | Rule::OneofFieldAdded => {
            format!("{subject} was {reader_only}")
        }
        Rule::EnumRemoved | Rule::OneofRemoved => format!("{subject} was {writer_only}"),
        Rule::MessageRemoved => message_removed(finding, sides),
        Rule::MessageMoved => format!(
            "{subject} changed position {}, which changes its index in the wire format",
            sides.change(reader, writer)
        ),
        Rule::EnumConstAdded => format!("{subject} (\"{reader}\") was {reader_only}"),
        Rule::EnumConstRemoved => format!("{subject} (\"{writer}\") was {writer_only}"),
        Rule::EnumConstChanged | Rule::FieldNameChanged => format!("{subject} was renamed {}", renamed()),
        Rule::FieldAdded => format!("{subject} was {reader_only}, so it is unset in data written with {written_with}"),
        Rule::FieldRemoved => format!("{subject} was {writer_only}, so readers with {} skip it", sides.reader),
        Rule::RequiredFieldAdded if !writer.is_none() => {
            format!(
                "{subject} is required in {} but {writer} in {written_with}, so data without it cannot be read",
                sides.reader
            )
        }
        Rule::RequiredFieldAdded => format!("required {subject} was {reader_only}, {}", sides.unreadable()),
        Rule::RequiredFieldRemoved => format!("required {subject} was {writer_only}; {STILL_READABLE}"),
        Rule::FieldKindChanged
        | Rule::FieldScalarKindChanged
        | Rule::FieldNamedTypeChanged
        | Rule::FieldNumericLabelChanged
        | Rule::FieldStringOrBytesLabelChanged => field_changed(rule, finding, sides),
        Rule::OneofFieldRemoved => member_removed(finding, sides),
        Rule::OneofFieldMovedToTopLevel => format!("{subject} was moved {} the oneof", sides.pick("out of", "into")),
        Rule::MultipleFieldsMovedToOneof | Rule::FieldMovedToExistingOneof => {
            let fields = if reader.is_none() { "fields of several oneofs".to_owned() } else { reader.to_string() };
            format!(
                "{fields} moved {} {subject}, so if data written with {written_with} sets several of its fields, all but one are lost",
                sides.pick("into", "out of")
            )
        }
    }
}

/// Renders the finding for a message that the reader lacks. If it was renamed or moved, the reader operand is its name
/// in the reader.
fn message_removed(finding: &Finding, sides: Sides<'_>) -> String {
    let (subject, in_reader) = (&finding.facts.subject, finding.facts.reader.literal());
    let in_writer = subject.as_type().map_or("", |(_, name)| name);
    let (old, new) = sides.pick((in_writer, in_reader), (in_reader, in_writer));
    let writer_only = sides.writer_only();
    match in_reader {
        "" if finding.harm == Impact::None => {
            format!("{subject} was {writer_only}; it is only used inside other messages, but the registry rejects this")
        }
        "" => format!("{subject} was {writer_only}, so readers with {} cannot read records of that type", sides.reader),
        imported if imported.starts_with('.') => {
            format!(
                "{subject} was moved {} an imported file, where the registry does not look for it",
                sides.pick("to", "from")
            )
        }
        _ if last_word(old) == last_word(new) => {
            format!("message \"{old}\" was moved to \"{new}\"; the data is the same, but {BY_NAME}")
        }
        _ => format!("message \"{old}\" appears to be renamed to \"{new}\"; the fields are the same, but {BY_NAME}"),
    }
}

/// Renders the finding for a field whose type or label changed.
fn field_changed(rule: Rule, finding: &Finding, sides: Sides<'_>) -> String {
    let Operands { subject, reader, writer } = &finding.facts;
    let change = match &finding.names {
        Some(names) => format!(
            "{subject} changed {}",
            sides.change(format!("{reader} \"{}\"", names.0), format!("{writer} \"{}\"", names.1))
        ),
        None if reader == writer => format!("the definition of {reader} changed in {subject}"),
        None => format!("{subject} changed {}", sides.change(reader, writer)),
    };
    match (rule, finding.harm) {
        (Rule::FieldStringOrBytesLabelChanged, _) => change,
        (Rule::FieldKindChanged, Impact::Possible) => {
            format!("{change}; the registry rejects this even if the wire formats match")
        }
        (Rule::FieldKindChanged | Rule::FieldScalarKindChanged, _) => {
            format!("{change}; the wire formats differ, {}", sides.unreadable())
        }
        (Rule::FieldNamedTypeChanged, impact) if reader != writer => match impact {
            Impact::None => format!("{change}; the data is the same, but {BY_NAME}"),
            Impact::Possible => format!("{change}; {BY_NAME}, and only fields that match can be read"),
            Impact::Certain => {
                format!("{change}; the messages differ, so data written with {} is misread", sides.writer)
            }
        },
        (_, Impact::None) => format!("{change}; {STILL_READABLE}"),
        (Rule::FieldNamedTypeChanged, _) => format!("{change}, {}", sides.unreadable()),
        _ if reader.literal() == "required" => format!("{change}, so data without it cannot be read"),
        _ => format!(
            "{change}, so readers with {} get only the last value, or none if the values are packed",
            sides.reader
        ),
    }
}

/// Renders the finding for a oneof member that the reader lacks, or has outside that oneof.
fn member_removed(finding: &Finding, sides: Sides<'_>) -> String {
    let Operands { subject, reader, .. } = &finding.facts;
    let unset = format!("so readers with {} see the oneof as unset when that field is set", sides.reader);
    match reader {
        Operand::None if finding.harm == Impact::None => {
            format!("{subject} was {}; {STILL_READABLE}", sides.writer_only())
        }
        Operand::None => format!("{subject} was {}, {unset}", sides.writer_only()),
        Operand::Renumbered(number) => {
            format!("{subject} was renumbered {}, {unset}", sides.change(number, last_step(&finding.path)))
        }
        _ if finding.harm == Impact::None => format!("{subject} is {reader} in {}; {STILL_READABLE}", sides.reader),
        _ => format!("{subject} is {reader} in {}; the registry does not let a field change its oneof", sides.reader),
    }
}

fn quoted(name: &Operand) -> String {
    if name.is_none() { "none".to_owned() } else { format!("\"{name}\"") }
}
