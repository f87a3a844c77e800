//! Splits a Protobuf schema into messages, fields, enums, enum values and the remaining text.

use super::Content;
use crate::schema::protobuf::{Body, Field, Message, Schema, outline};

/// Adds the elements of a schema to `content`. Returns `None` if it does not parse.
pub(crate) fn collect_elements(text: &str, content: &mut Content) -> Option<()> {
    let schema = outline(text).ok()?;
    let file = schema.main();
    content.add("the package".to_owned(), file.package.to_string());
    let mut around = text.to_owned();
    for id in &file.types {
        let definition = schema.get(*id);
        // Types are handled below. Overwrite them with spaces so that spans stay valid.
        if let Some(covered) = text.get(definition.span.clone()) {
            around.replace_range(definition.span.clone(), &" ".repeat(covered.len()));
        }
    }
    content.add("the text outside messages and enums".to_owned(), normalize_text(&around));
    let mut next = file.types.clone();
    while let Some(id) = next.pop() {
        let definition = schema.get(id);
        match &definition.body {
            Body::Message(message) => {
                next.extend(&message.nested);
                add_fields(&definition.local_name, message, text, content);
                content.add(
                    format_args!("message \"{}\"", definition.local_name),
                    rest(&schema, text, definition.span.clone(), message),
                );
            }
            Body::Enum(values) => {
                for value in &values.constants {
                    content.add(
                        format_args!("value \"{}\" of enum \"{}\"", value.name, definition.local_name),
                        value.number.to_string(),
                    );
                }
                let reserved = format!("{:?}", values.reserved);
                content.add(format_args!("enum \"{}\"", definition.local_name), reserved);
            }
        }
    }
    Some(())
}

fn add_fields(name: &str, message: &Message, text: &str, content: &mut Content) {
    let mut field = |field: &Field, oneof: &str| {
        let definition = text.get(field.span.clone()).map(normalize_text).unwrap_or_default();
        content.add(
            format_args!("field \"{name}.{}\" = {}", field.name, field.number),
            format_args!("{oneof} {definition}"),
        );
    };
    message.fields.iter().for_each(|one| field(one, ""));
    for oneof in &message.oneofs {
        oneof.fields.iter().for_each(|one| field(one, &oneof.name));
    }
}

/// Returns a message's text without its fields and nested types: reservations, options and groups.
fn rest(schema: &Schema, text: &str, span: std::ops::Range<usize>, message: &Message) -> String {
    let fields = message.fields.iter().chain(message.oneofs.iter().flat_map(|oneof| &oneof.fields));
    let mut covered: Vec<_> = fields.map(|field| field.span.clone()).collect();
    covered.extend(message.nested.iter().map(|id| schema.get(*id).span.clone()));
    covered.sort_by_key(|span| span.start);
    let (mut rest, mut at) = (String::new(), span.start);
    for inner in covered {
        rest.push_str(text.get(at..inner.start).unwrap_or_default());
        at = at.max(inner.end);
    }
    rest.push_str(text.get(at..span.end).unwrap_or_default());
    normalize_text(&rest)
}

/// Collapses whitespace and drops semicolons, which a field's span may or may not include.
fn normalize_text(text: &str) -> String {
    text.replace(';', " ").split_whitespace().collect::<Vec<_>>().join(" ")
}
