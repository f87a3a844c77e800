//! Reverts a Protobuf field or type to its old definition, for findings that have no smaller fix.
//!
//! Callers must verify the result before suggesting it.

use std::ops::Range;

use super::renumber::restore_numbers;
use super::restore_fields::AffectedFields;
use super::shadowing;
use crate::compat::hint::model::Fix;
use crate::compat::model::finding::Finding;
use crate::compat::model::rule::protobuf::Rule;
use crate::compat::source::protobuf::Place;
use crate::schema::protobuf::{Body, Definition, Schema, outline};

/// Returns candidate reverts, smallest first. `old_name` is the display name of the old schema.
pub fn reverts(new: &str, old: &str, old_name: &str, difference: &Finding) -> Vec<Fix> {
    let (Ok(schema), Ok(before)) = (outline(new), outline(old)) else { return Vec::new() };
    let (is, was) = (Place::find(&schema, &difference.path), Place::find(&before, &difference.path));
    // Reverting a new oneof field would only remove it, which is not a useful hint.
    if difference.rule.of_protobuf() == Some(Rule::OneofFieldRemoved) && was.field().is_none() {
        return Vec::new();
    }
    let replaced = |span: &Range<usize>, with: &str| {
        let mut text = new.to_owned();
        text.replace_range(span.clone(), with);
        text
    };
    let mut candidates = Vec::new();
    if let (Some(definition), Some(message), Some(before)) = (is.definition, is.message(), was.message()) {
        let affected = AffectedFields::of(message, before, &is, difference);
        candidates.extend(affected.any_renamed().then(|| restore_numbers(new, (message, before), old_name)).flatten());
        candidates.extend(affected.restore(new, old, definition, message).map(|text| Fix {
            hint: format!("revert {} of message \"{}\" to {old_name}", affected.describe(), definition.local_name),
            text,
        }));
    }
    let named = |schema| named_type(schema, difference);
    for (definition, definition_before) in [(named(&schema), named(&before)), (is.definition, was.definition)] {
        let Some(definition) = definition else { continue };
        let word = format!("{} \"{}\"", kind(definition), definition.local_name);
        candidates.push(match definition_before.filter(|before| before.local_name == definition.local_name) {
            Some(before) => Fix {
                hint: format!("revert {word} to {old_name}"),
                text: replaced(&definition.span, &old[before.span.clone()]),
            },
            None => {
                let text = replaced(&definition.span, "");
                if !shadowing::resolves_as_before(old, new, &text, definition) {
                    continue;
                }
                Fix { hint: format!("remove {word}"), text }
            }
        });
    }
    candidates
}

/// Returns the definition of a field's type, if the type has the same name in both schemas.
fn named_type<'s>(schema: &'s Schema, difference: &Finding) -> Option<&'s Definition> {
    let name = Some(difference.facts.reader.literal())
        .filter(|name| *name == difference.facts.writer.literal() && !name.is_empty())?;
    let local = |definition: &&Definition| definition.file == 0 && name.ends_with(&*definition.local_name);
    schema.definitions().find(local)
}

fn kind(definition: &Definition) -> &'static str {
    match definition.body {
        Body::Message(_) => "message",
        Body::Enum(_) => "enum",
    }
}
