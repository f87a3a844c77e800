//! Renders the description and the fixes of each cause.

use super::cause::{Cause, Need};
use super::graph::Part;
use super::text::{listed, quoted_path};

/// Names a place in the data: `field "a.b"`, `the items of field "tags"`.
pub(super) fn place(field: &str, part: Part) -> String {
    let whole =
        if field.is_empty() { "the top-level value".to_owned() } else { format!("field {}", quoted_path(field)) };
    match part {
        Part::Whole => whole,
        Part::Items => format!("the items of {whole}"),
        Part::Keys => format!("the keys of {whole}"),
        Part::Values => format!("the values of {whole}"),
    }
}

pub(super) fn describe(cause: &Cause, place: &str, version: &str, is_change: bool) -> String {
    let lacks = if is_change { "no longer writes" } else { "does not write" };
    match cause {
        Cause::Format { reader, writer } => format!("reads {reader}, but {version} is {writer}"),
        Cause::Missing { need, record_alias } => {
            let need = match need {
                Need::Optional | Need::HasDefault => "",
                Need::NoDefault => ", and has no default for it",
                Need::InvalidDefault => ", and has no valid default for it",
                Need::Required => "; the consumer requires it",
            };
            let alias = record_alias.as_ref().map(|name| {
                format!("; the field's alias is ignored because its record is neither named nor aliased {name}")
            });
            format!("reads {place}, which {version} {lacks}{need}{}", alias.unwrap_or_default())
        }
        Cause::MessageMissing { name, .. } => format!("reads message {name}, which {version} {lacks}"),
        Cause::OtherMessageRemoved { name } => {
            format!("declares message {name}, which {version} removes; that matters only if it is sent on its own")
        }
        Cause::MessageAdded { name } => format!(
            "lacks message {name}, which {version} adds; if that is sent, a deserializer with a fixed type misreads it"
        ),
        Cause::JavaClassChanged { before, after } => {
            format!("fails if it uses derive.type, because {version} changes the Java class from {before} to {after}")
        }
        Cause::PresenceLost => format!("tells zero from unset in {place}, but {version} no longer sends zero"),
        Cause::DefaultChanged { before, after } => format!(
            "reads {place}, whose default {version} changes from {before} to {after}, so an unset value is misread"
        ),
        Cause::SymbolReplaced { removed, added, default } => {
            format!("reads {added} in {place} as the default {default}, and {version} writes it instead of {removed}")
        }
        Cause::RecordRenamed { before, after, has_alias: true } => format!(
            "has only an alias for {after}, to which {version} renames record {before}, so Java's specific reader \
             needs specific.avro.value.type"
        ),
        Cause::RecordRenamed { before, after, .. } => {
            format!("reads record {before}, which {version} renames to {after}, so clients that go by its name fail")
        }
        Cause::MayBeOmitted => format!("requires {place}, which {version} may omit"),
        Cause::Type { reader, writer, is_branch } => {
            let writes = if *is_branch { "can write" } else { "writes" };
            format!("reads {place} as {reader}, but {version} {writes} {}", listed(writer.iter(), "or"))
        }
        Cause::NoBranch { writer } => format!("has no branch in {place} for {writer}, which {version} can write"),
        Cause::SeveralBranches => format!("has a oneOf in {place}, and data of {version} matches several branches"),
        Cause::Values { values, is_rejected } => {
            let (noun, so) = (
                if values.len() == 1 { "value" } else { "values" },
                if *is_rejected { "" } else { ", so the field is read as unset" },
            );
            format!("reads {place} without the {noun} {}, which {version} can write{so}", listed(values.iter(), "and"))
        }
        Cause::Meaning { reader, writer } => {
            format!("reads {place} as {reader}, but {version} writes {writer}, so values are misread")
        }
        Cause::MeaningChanged { before, after } => {
            format!("reads {place} without a logical type, and {version} changes it from {before} to {after}")
        }
        Cause::Lossy { reader, writer, loss, .. } => {
            format!("reads {place} as {reader}, but {version} writes {writer}, so {loss}")
        }
        Cause::Repeated { is_packed } => {
            let (list, so) = match is_packed {
                true => ("a packed list", "it is skipped or rejected"),
                false => ("a list", "only one value arrives"),
            };
            format!("reads {place} as a single value, but {version} writes {list}, so {so}")
        }
        Cause::Oneof { other } => {
            format!("reads {place} in a oneof with {other}, but {version} can set both, so one value is lost")
        }
        Cause::ZeroOmitted { default } => {
            format!("reads {place} with the default {default}, but {version} omits zero values, so they are misread")
        }
        Cause::FieldName { number, writer, is_reuse, .. } => {
            let doubt = if *is_reuse { "" } else { "; unless that is a rename, values are misread" };
            format!("reads number {number} as {place}, but {version} uses that number for {writer}{doubt}")
        }
        Cause::ValueName { number, reader, writer, is_reuse } => {
            let doubt = if *is_reuse { "" } else { "; unless that is a rename, values are misread" };
            format!("reads value {number} in {place} as {reader}, but {version} uses that number for {writer}{doubt}")
        }
        Cause::Opaque { reader, writer } => {
            format!("reads {place} as {reader}, and {version} writes {writer}, whose content cannot be compared")
        }
        Cause::AliasConflict { name } => {
            format!("has an alias that conflicts with {name} of {version}, so Java's Avro library reads no data")
        }
        Cause::AliasCapture { writer, reader } => {
            format!("reads type {writer} of {version} in {place} as {reader}, because of an alias")
        }
        Cause::RecordName { reader, writer, is_branch: true } => format!(
            "has no branch in {place} for record {writer}, which {version} can write, so it is rejected or read as {reader}"
        ),
        Cause::RecordName { reader, writer, .. } => format!(
            "reads {place} as record {reader}, but {version} names it {writer}, which some Avro libraries reject"
        ),
        Cause::Forbidden => format!("does not allow {place}, which {version} writes"),
        Cause::KeysForbidden => format!("allows only declared properties in {place}, but {version} writes a map"),
        Cause::Keyword { keyword, value, unproven } => {
            let constraint = constraint(keyword, value.as_deref());
            match unproven {
                None => format!("checks {constraint} on {place}, which {version} does not guarantee"),
                Some(_) => format!("checks {constraint} on {place}, which cannot be verified for {version}"),
            }
        }
        Cause::TooComplex => format!("cannot be fully compared with {version}, because the schemas are too complex"),
    }
}

pub(super) fn producer_fix(cause: &Cause) -> String {
    match cause {
        Cause::Format { reader, .. } => format!("keep the schema type {reader}"),
        Cause::Missing { .. } => "keep the field".to_owned(),
        Cause::MessageMissing { .. } | Cause::OtherMessageRemoved { .. } => "keep the message".to_owned(),
        Cause::MessageAdded { name } => format!("do not send message {name} to this topic"),
        Cause::JavaClassChanged { before, .. } => format!("keep the class {before}"),
        Cause::DefaultChanged { before, .. } => format!("keep the default {before}"),
        Cause::SymbolReplaced { removed, .. } => format!("keep the symbol {removed}"),
        Cause::RecordRenamed { before, .. } => format!("keep the name {before}"),
        Cause::MayBeOmitted => "make the field required".to_owned(),
        Cause::Type { writer, is_branch: true, .. } => format!("do not allow {}", listed(writer.iter(), "or")),
        Cause::NoBranch { .. } => "leave out that branch".to_owned(),
        Cause::Type { reader, .. }
        | Cause::Meaning { reader, .. }
        | Cause::Lossy { reader, .. }
        | Cause::Opaque { reader, .. } => format!("write it as {reader}"),
        Cause::MeaningChanged { before, .. } => format!("keep {before}"),
        Cause::Values { values, .. } => format!("leave out {}", listed(values.iter(), "and")),
        Cause::Repeated { .. } => "keep the field singular, and add a new field for the list".to_owned(),
        Cause::Oneof { .. } => "keep both fields in one oneof".to_owned(),
        Cause::ZeroOmitted { .. } | Cause::PresenceLost => "mark the field optional".to_owned(),
        Cause::FieldName { .. } => "keep the field's name and number, and give new fields unused numbers".to_owned(),
        Cause::ValueName { .. } => "keep the value's name and number, and give new values unused numbers".to_owned(),
        Cause::AliasConflict { name } => format!("leave out {name}"),
        Cause::AliasCapture { writer, .. } => format!("leave out type {writer}"),
        Cause::RecordName { writer, is_branch: true, .. } => format!("leave out record {writer}"),
        Cause::RecordName { reader, .. } => format!("keep the name {reader}"),
        Cause::SeveralBranches => "keep the properties that tell the branches apart".to_owned(),
        Cause::Forbidden => "leave out the field".to_owned(),
        Cause::KeysForbidden => "declare each property instead of a map".to_owned(),
        Cause::Keyword { keyword, value, .. } => {
            format!("add the constraint {}", constraint(keyword, value.as_deref()))
        }
        Cause::TooComplex => "test the change with the consumer".to_owned(),
    }
}

/// Describes what the consumer can do. `is_filled` means that the latest version writes the field, so that a default
/// would only hide the loss.
pub(super) fn consumer_fix(cause: &Cause, is_filled: bool) -> String {
    match cause {
        Cause::Format { writer, .. } => format!("read the subject as {writer}"),
        Cause::Missing { record_alias: Some(name), .. } => format!("add the alias {name} to the field's record"),
        Cause::Missing { need: Need::HasDefault | Need::NoDefault | Need::InvalidDefault, .. } if is_filled => {
            "remove the field, or give it its new name and keep the old one as an alias; a deserializer without a \
             reader schema ignores aliases, so its code must accept both names"
                .to_owned()
        }
        Cause::Missing { need: Need::Required | Need::Optional, .. } if is_filled => {
            "remove the field; if another field replaces it, the code must read both, because older records have only \
             this one"
                .to_owned()
        }
        Cause::Missing { need: Need::Optional | Need::HasDefault, .. } => "remove the field".to_owned(),
        Cause::Missing { need: Need::NoDefault, .. } => "give the field a default, or remove it".to_owned(),
        Cause::Missing { need: Need::InvalidDefault, .. } => "give the field a valid default, or remove it".to_owned(),
        Cause::Missing { need: Need::Required, .. } => "make the field optional, or remove it".to_owned(),
        Cause::MessageMissing { .. } | Cause::OtherMessageRemoved { .. } => "remove the message".to_owned(),
        Cause::MessageAdded { name } => format!("declare message {name}, and check the type of each record"),
        Cause::JavaClassChanged { .. } => "set specific.protobuf.value.type".to_owned(),
        Cause::PresenceLost => "treat an unset value as zero".to_owned(),
        Cause::DefaultChanged { after, .. } => format!("change the default to {after}"),
        Cause::SymbolReplaced { added, .. } => format!("add {added} to the enum"),
        Cause::RecordRenamed { before, after, .. } => format!(
            "name the record {after} with the alias {before}; Java's specific reader also needs \
             specific.avro.value.type to read both"
        ),
        Cause::MayBeOmitted => "make the field optional".to_owned(),
        Cause::Type { writer, is_branch: true, .. } => format!("also accept {}", listed(writer.iter(), "and")),
        Cause::Type { writer, .. } => format!("change the type to {}", listed(writer.iter(), "or")),
        Cause::NoBranch { .. } => "add that branch".to_owned(),
        Cause::Meaning { writer, .. }
        | Cause::Lossy { writer, .. }
        | Cause::Opaque { writer, .. }
        | Cause::MeaningChanged { after: writer, .. } => format!("change the type to {writer}"),
        Cause::Values { values, .. } => format!("add {} to the enum", listed(values.iter(), "and")),
        Cause::Repeated { .. } => "make the field repeated".to_owned(),
        Cause::Oneof { .. } => "move the field out of the oneof".to_owned(),
        Cause::ZeroOmitted { .. } => "remove the field's default".to_owned(),
        Cause::FieldName { number, writer, .. } => format!("declare number {number} as {writer}, or remove the field"),
        Cause::ValueName { number, writer, .. } => format!("declare value {number} as {writer}"),
        Cause::AliasConflict { .. } => "remove that alias".to_owned(),
        Cause::AliasCapture { writer, .. } => format!("remove the alias {writer}"),
        Cause::RecordName { writer, is_branch: true, .. } => format!("also accept record {writer}"),
        Cause::RecordName { writer, .. } => format!("name the record {writer}, or add that name as its alias"),
        Cause::Forbidden => {
            "declare the field, or remove additionalProperties: false if the code ignores unknown fields, as zod does"
                .to_owned()
        }
        Cause::KeysForbidden => "allow additional properties".to_owned(),
        Cause::SeveralBranches => "use anyOf instead of oneOf".to_owned(),
        Cause::Keyword { keyword, .. } => format!("remove the constraint \"{keyword}\""),
        Cause::TooComplex => "declare only the fields that the application uses".to_owned(),
    }
}

/// A keyword with its value, if that is short: `"maxLength": 10`.
fn constraint(keyword: &str, value: Option<&str>) -> String {
    value.map_or_else(|| format!("\"{keyword}\""), |value| format!("\"{keyword}\": {value}"))
}
