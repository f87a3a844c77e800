//! Undoes the rename or move of a message and updates references to it. Messages in different scopes may share a name.

use std::collections::HashSet;
use std::ops::Range;

use crate::compat::hint::model::Fix;
use crate::compat::model::direction::Direction;
use crate::compat::model::finding::Finding;
use crate::compat::model::impact::Impact;
use crate::compat::model::operands::Operands;
use crate::compat::model::rule::protobuf::Rule;
use crate::compat::source::protobuf::{Place, before_brace, last_word, type_word};
use crate::schema::protobuf::{Definition, Schema, outline};

/// Returns a fix that restores a message's old name or parent.
pub(crate) fn undo(text: &str, difference: &Finding, direction: Direction) -> Option<Fix> {
    let Operands { subject, reader, writer } = &difference.facts;
    let writer = match difference.rule.of_protobuf()? {
        Rule::MessageRemoved => subject.as_type()?.1,
        Rule::FieldNamedTypeChanged if difference.harm != Impact::Certain => writer.literal(),
        _ => return None,
    };
    let reader = reader.literal();
    let (is, was) = match direction {
        Direction::Backward => (type_word(reader), type_word(writer)),
        Direction::Forward => (type_word(writer), type_word(reader)),
    };
    let (now, before) = (last_word(is), last_word(was));
    if now == before {
        return move_back(text, is, was);
    }
    let schema = outline(text).ok()?;
    let message = resolve_name(&schema, Place::find(&schema, &difference.path).definition, is)?;
    let name = sibling_name(message, before);
    let is_rename = !before.is_empty() && !schema.definitions().any(|definition| *definition.local_name == *name);
    is_rename.then(|| Fix {
        hint: format!("rename message \"{}\" to \"{before}\"", message.local_name),
        text: rename_message(text, &schema, message, before),
    })
}

/// Moves a message back to its old scope. For example, `A.M` goes into `A`.
fn move_back(text: &str, is: &str, was: &str) -> Option<Fix> {
    let schema = outline(text).ok()?;
    let moved = schema.definitions().find(|definition| *definition.local_name == *is)?;
    let declaration = &text[moved.span.clone()];
    let rest = format!("{}{}", &text[..moved.span.start], &text[moved.span.end..]);
    let mut rest = replace_word(&rest, is, was);
    let name = last_word(was);
    let (at, destination) = match (was.rsplit_once('.'), is.rsplit_once('.')) {
        (Some((around, _)), _) => {
            let schema = outline(&rest).ok()?;
            let around = schema.definitions().find(|definition| *definition.local_name == *around)?;
            (before_brace(&around.span).start, format!("into \"{}\"", around.local_name))
        }
        (None, Some((around, _))) => (rest.len(), format!("out of \"{around}\"")),
        (None, None) => return None,
    };
    rest.insert_str(at, &format!("\n{declaration}\n"));
    Some(Fix { hint: format!("move message \"{name}\" {destination}"), text: rest })
}

/// Replaces every whole-word occurrence of `name` with `other`.
fn replace_word(text: &str, name: &str, other: &str) -> String {
    let mut out = String::with_capacity(text.len());
    let mut copied = 0;
    for (at, _) in text.match_indices(name) {
        let end = at + name.len();
        if !text[..at].ends_with(is_identifier_char) && !text[end..].starts_with(is_identifier_char) {
            out.push_str(&text[copied..at]);
            out.push_str(other);
            copied = end;
        }
    }
    out.push_str(&text[copied..]);
    out
}

/// Resolves a type name from within a message. Returns `None` if the file does not declare it.
fn resolve_name<'s>(schema: &'s Schema, inside: Option<&Definition>, written: &str) -> Option<&'s Definition> {
    let package = format!("{}.", schema.main().package);
    let written = written.trim_start_matches('.');
    let written = written.strip_prefix(&package).unwrap_or(written);
    let names: HashSet<&str> = schema.definitions().map(|definition| &*definition.local_name).collect();
    let mut around = inside.map_or("", |definition| &definition.local_name);
    let mut name = joined(around, written);
    while !names.contains(&*name) {
        if around.is_empty() {
            return None;
        }
        around = outer(around);
        name = joined(around, written);
    }
    schema.definitions().find(|definition| *definition.local_name == *name)
}

/// Returns the qualified name of a sibling of `message` called `name`.
fn sibling_name(message: &Definition, name: &str) -> String {
    joined(outer(&message.local_name), name)
}

/// Renames a message and the references to it.
fn rename_message(text: &str, schema: &Schema, message: &Definition, other: &str) -> String {
    let name = &*message.name;
    let outside = outer(&message.local_name);
    let around = schema.definitions().find(|definition| *definition.local_name == *outside);
    let inside = around.map_or(0..text.len(), |around| body(text, around));
    let shadowed_ranges = shadowed_ranges(text, schema, message);
    let mut shadowed_ranges = shadowed_ranges.iter().peekable();
    let (mut out, mut copied, mut hidden_until) = (String::with_capacity(text.len()), 0, 0);
    for (at, _) in text.match_indices(name) {
        while let Some(scope) = shadowed_ranges.next_if(|scope| scope.start <= at) {
            hidden_until = hidden_until.max(scope.end);
        }
        let (before, after) = (&text[..at], &text[at + name.len()..]);
        let is_word = !before.ends_with(is_identifier_char) && !after.starts_with(is_identifier_char);
        let is_it = match before.strip_suffix('.') {
            Some(qualifier) => ends_with_word(qualifier, last_word(qualified_by(schema, message))),
            None => inside.contains(&at) && at >= hidden_until && !after.trim_start().starts_with('='),
        };
        if is_word && is_it {
            out.push_str(&text[copied..at]);
            out.push_str(other);
            copied = at + name.len();
        }
    }
    out.push_str(&text[copied..]);
    out
}

/// Returns, in source order, the bodies of deeper messages that shadow the message's name.
fn shadowed_ranges(text: &str, schema: &Schema, message: &Definition) -> Vec<Range<usize>> {
    let outside = outer(&message.local_name);
    let alike = schema.definitions().filter(|one| one.name == message.name).map(|one| outer(&one.local_name));
    let hiding: HashSet<&str> = alike.filter(|around| around.len() > outside.len()).collect();
    let around = schema.definitions().filter(|one| hiding.contains(&*one.local_name));
    let mut bodies: Vec<_> = around.map(|one| body(text, one)).collect();
    bodies.sort_by_key(|body| body.start);
    bodies
}

fn body(text: &str, definition: &Definition) -> Range<usize> {
    let declaration = text.get(definition.span.clone()).unwrap_or_default();
    definition.span.start + declaration.find('{').unwrap_or_default()..definition.span.end
}

/// Returns the qualifier of a message's name: its parent, or else the package.
fn qualified_by<'s>(schema: &'s Schema, message: &'s Definition) -> &'s str {
    match outer(&message.local_name) {
        "" => &schema.main().package,
        outer => outer,
    }
}

fn ends_with_word(text: &str, word: &str) -> bool {
    text.strip_suffix(word).is_some_and(|before| !before.ends_with(is_identifier_char))
}

fn is_identifier_char(character: char) -> bool {
    character.is_alphanumeric() || character == '_'
}

/// Returns the parent scope: `A.B` for `A.B.C`.
fn outer(local_name: &str) -> &str {
    local_name.rsplit_once('.').map_or("", |(outer, _)| outer)
}

fn joined(outer: &str, name: &str) -> String {
    if outer.is_empty() { name.to_owned() } else { format!("{outer}.{name}") }
}
