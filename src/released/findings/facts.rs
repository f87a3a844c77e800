//! Converts between typed operands and the strings of release 0.1.0.
//!
//! These strings are a frozen format, independent of message wording. Only callers of the released API reach this parser.

use std::fmt::Write;

use serde::de::IgnoredAny;
use serde_json::Value;

use crate::compat::model::element::{Element, Segment};
use crate::compat::model::json_path;
use crate::compat::model::operands::{Description, Operand, Operands};
use crate::compat::model::rule::{Rule, avro, json, protobuf};

/// The arguments of a difference's message.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Facts {
    /// The element, such as `field currency` or `property id`. Empty for the root.
    pub subject: String,
    /// The reader's type, value or list at that element. May be empty.
    pub reader: String,
    /// The writer's type, value or list at that element. May be empty.
    pub writer: String,
}

pub(super) fn write(Operands { subject, reader, writer }: Operands) -> Facts {
    Facts { subject: write_element(&subject), reader: write_operand(reader), writer: write_operand(writer) }
}

/// Parses released strings into typed operands. Text that would not convert back unchanged is kept verbatim, for
/// display only.
pub(super) fn read(operands: &Facts, rule: Rule, path: &str) -> Operands {
    let operand = |text: &str| {
        let typed = read_operand(text, rule).filter(|it| !text.is_empty() && write_operand(it.clone()) == text);
        typed.unwrap_or_else(|| text.into())
    };
    let element = match rule {
        Rule::Json(_) => read_json_element(&operands.subject, path),
        _ => read_element(&operands.subject),
    };
    let element = Some(element).filter(|it| write_element(it) == operands.subject);
    let element = element.unwrap_or_else(|| Element(vec![Segment::Branch(operands.subject.as_str().into())]));
    Operands::new(element, operand(&operands.reader), operand(&operands.writer))
}

fn write_element(element: &Element) -> String {
    let mut text = String::with_capacity(element.bytes() + 4 * element.0.len());
    for (at, segment) in element.0.iter().enumerate() {
        let of = if at == 0 { "" } else { " of " };
        match (segment, segment.label()) {
            (Segment::IfSet(name), _) => text.extend([" where ", name, " is set"]),
            (Segment::Parent(name), _) => text.extend([of, name]),
            (Segment::Number(number), _) => _ = write!(text, "{of}number {number}"),
            (Segment::Item(index), _) => _ = write!(text, "{of}item {}", index + 1),
            (_, (noun, Some(name))) => text.extend([of, noun, " ", name]),
            (_, (noun, None)) => text.extend([of, noun]),
        }
    }
    text
}

fn read_element(text: &str) -> Element {
    let mut segments = Vec::new();
    for text in text.split_terminator(" of ") {
        let (noun, name) = text.split_once(' ').unwrap_or(("", text));
        let keyword = ["record", "error", "enum", "fixed", "message"].into_iter().find(|it| *it == noun);
        let is_innermost = matches!(segments.last(), None | Some(Segment::Items | Segment::Values));
        segments.push(match (noun, name, name.parse()) {
            ("the", "package", _) => Segment::Package,
            ("", "items", _) if is_innermost => Segment::Items,
            ("", "values", _) if is_innermost => Segment::Values,
            ("field", ..) => Segment::Field(name.into()),
            ("oneof", ..) => Segment::Oneof(name.into()),
            ("number", _, Ok(number)) => Segment::Number(number),
            _ => keyword.map_or_else(|| Segment::Parent(text.into()), |keyword| Segment::Type(keyword, name.into())),
        });
    }
    Element(segments)
}

/// Parses a JSON Schema element. Property names may contain any character, so they are taken from the path.
fn read_json_element(text: &str, path: &str) -> Element {
    let element = json_path::subject(path);
    match text.strip_prefix(&write_element(&element.clone().within(Segment::Branch("".into())))) {
        Some(branch) => element.within(Segment::Branch(branch.into())),
        None => element,
    }
}

fn write_operand(operand: Operand) -> String {
    let field = |it: &Segment| it.label().1.map_or_else(|| write_element(&Element(vec![it.clone()])), str::to_owned);
    match operand {
        Operand::None => String::new(),
        Operand::Literal(text) | Operand::Described(Description::Other(text)) => text,
        Operand::Described(Description::JsonType(name)) => name.to_owned(),
        Operand::Described(description) => description.to_string(),
        Operand::Element(element) => write_element(&element),
        Operand::Names(names, 0) => names.join(", "),
        Operand::Names(names, more) => format!("{}, {more} more", names.join(", ")),
        Operand::Values(values) => values.iter().map(|it| write_value(it)).collect::<Vec<_>>().join(", "),
        Operand::Fields(fields) => fields.iter().map(field).collect::<Vec<_>>().join(", "),
        Operand::InOneof(name) => format!("in oneof {name}"),
        Operand::OutsideOneof(None) => "outside of it".to_owned(),
        Operand::OutsideOneof(Some(field_type)) => format!("outside of it as {field_type}"),
        Operand::Renumbered(number) => format!("number {number}"),
    }
}

/// Parses a typed operand. Returns `None` for plain literal text.
fn read_operand(text: &str, rule: Rule) -> Option<Operand> {
    use avro::Rule as A;
    use json::Rule as J;
    use protobuf::Rule as P;
    let number = |text: &str| text.strip_prefix("number ")?.parse().ok();
    Some(match rule {
        Rule::Avro(A::MissingSymbols | A::Exception)
        | Rule::Json(J::NeededAdded | J::NeededRemoved | J::NeededExtended | J::NeededNarrowed | J::NeededChanged) => {
            let cut = text
                .rsplit_once(", ")
                .and_then(|(names, last)| Some((names, last.strip_suffix(" more")?.parse().ok()?)));
            let (names, more) = cut.unwrap_or((text, 0));
            Operand::Names(names.split(", ").map(str::to_owned).collect(), more)
        }
        Rule::Avro(A::NameMismatch | A::SizeMismatch) | Rule::SchemaTypeChanged => return None,
        Rule::Avro(_) if text.matches(' ').count() == 1 => Operand::Element(read_element(text)),
        Rule::Avro(_) => Operand::prose(text),
        Rule::Protobuf(P::MultipleFieldsMovedToOneof | P::FieldMovedToExistingOneof) => Operand::Fields(
            text.split(", ").map(|it| number(it).map_or_else(|| Segment::Field(it.into()), Segment::Number)).collect(),
        ),
        Rule::Protobuf(_) if text.starts_with("outside of it") => {
            Operand::OutsideOneof(text.strip_prefix("outside of it as ").map(str::to_owned))
        }
        Rule::Protobuf(_) => text
            .strip_prefix("in oneof ")
            .map(|it| Operand::InOneof(it.to_owned()))
            .or(number(text).map(Operand::Renumbered))?,
        Rule::Json(J::EnumExtended | J::EnumNarrowed | J::EnumChanged) => Operand::Values(read_values(text)),
        Rule::Json(J::Bound(..) | J::MultipleOfChanged | J::PatternAdded | J::PatternRemoved | J::PatternChanged) => {
            return None;
        }
        Rule::Json(_) if text == "anything" => Description::Anything.into(),
        Rule::Json(_) => {
            let name = ["string", "integer", "number", "boolean", "null", "object", "array"]
                .into_iter()
                .find(|it| *it == text);
            name.map_or_else(|| Operand::prose(text), |name| Description::JsonType(name).into())
        }
    })
}

/// Renders a JSON value. A string is written without quotes unless it could be mistaken for another value.
fn write_value(json: &str) -> &str {
    let is_plain =
        |it: &&str| !it.is_empty() && !it.contains([' ', ',', '\\']) && serde_json::from_str::<IgnoredAny>(it).is_err();
    json.strip_prefix('"').and_then(|it| it.strip_suffix('"')).filter(is_plain).unwrap_or(json)
}

fn read_values(mut text: &str) -> Vec<String> {
    let mut values = Vec::new();
    while !text.is_empty() {
        let mut stream = serde_json::Deserializer::from_str(text).into_iter::<IgnoredAny>();
        let is_delimited = text.starts_with(['"', '[', '{']) && matches!(stream.next(), Some(Ok(_)));
        let (value, rest) =
            text.split_at(if is_delimited { stream.byte_offset() } else { text.find(", ").unwrap_or(text.len()) });
        values.push(
            serde_json::from_str::<IgnoredAny>(value)
                .map_or_else(|_| Value::from(value).to_string(), |_| value.to_owned()),
        );
        text = rest.strip_prefix(", ").unwrap_or_default();
    }
    values
}
