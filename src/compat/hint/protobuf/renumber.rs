//! Restores old field numbers. Authors who insert a field often renumber the ones after it.

use std::collections::{HashMap, HashSet};

use super::edits::{Edit, apply_edits};
use crate::compat::hint::model::Fix;
use crate::compat::model::direction::Direction;
use crate::compat::model::finding::Finding;
use crate::compat::model::operands::Operand;
use crate::compat::source::protobuf::{Place, last_step};
use crate::schema::protobuf::{Field, Message, outline};

/// Restores a message's old field numbers and gives colliding new fields unused ones. `old_name` is the display name of
/// the old schema.
pub(crate) fn restore_numbers(text: &str, (new, old): (&Message, &Message), old_name: &str) -> Option<Fix> {
    let numbers: HashMap<&str, i32> = old.all_fields().map(|field| (&*field.name, field.number)).collect();
    let used: HashSet<i32> = numbers.values().copied().collect();
    let mut last = new.all_fields().map(|field| field.number).chain(used.iter().copied()).max()?;
    let (mut kept, mut fresh, mut edits) = (Vec::new(), Vec::new(), Vec::new());
    for field in new.all_fields() {
        let number = match numbers.get(&*field.name) {
            Some(number) if *number == field.number => continue,
            Some(number) => {
                kept.push((*number, &*field.name));
                *number
            }
            None if used.contains(&field.number) => {
                fresh.push(&*field.name);
                last = last.checked_add(1)?;
                last
            }
            None => continue,
        };
        edits.push((field, number));
    }
    let edits: Option<Vec<Edit>> = edits.into_iter().map(|(field, number)| with_number(text, field, number)).collect();
    Some(Fix { hint: hint(&kept, &fresh, old_name)?, text: apply_edits(text, edits?) })
}

/// Describes the fix. Fields in `kept` get their old numbers back; those in `fresh` get unused ones.
fn hint(kept: &[(i32, &str)], fresh: &[&str], old_name: &str) -> Option<String> {
    let keep = match kept {
        [] => None,
        [(number, name)] => Some(format!("keep number {number} for field \"{name}\"")),
        _ => Some(format!("keep the field numbers from {old_name}")),
    };
    let give = match fresh {
        [] => None,
        [name] => Some(format!("give field \"{name}\" an unused number")),
        _ => Some("give the new fields unused numbers".to_owned()),
    };
    match (keep, give) {
        (Some(keep), Some(give)) => Some(format!("{keep}, and {give}")),
        (keep, give) => keep.or(give),
    }
}

fn with_number(text: &str, field: &Field, number: i32) -> Option<Edit> {
    // The declaration looks like `int32 a = 1;`.
    let declaration = text.get(field.span.clone())?;
    let start = declaration.find('=')? + 1;
    let end = start + declaration[start..].find([';', '['])?;
    Some((field.span.start + start..field.span.start + end, format!(" {number} ")))
}

/// Restores the number of a renumbered oneof field.
pub(crate) fn undo(text: &str, difference: &Finding, direction: Direction) -> Option<Fix> {
    let Operand::Renumbered(reader) = difference.facts.reader else { return None };
    let writer = last_step(&difference.path).parse().ok()?;
    let (is, was) = if direction == Direction::Backward { (reader, writer) } else { (writer, reader) };
    let schema = outline(text).ok()?;
    let location = Place::find(&schema, &difference.path);
    let field = location.oneof()?.fields.iter().find(|field| field.number == is)?;
    Some(Fix {
        hint: hint(&[(was, &field.name)], &[], "")?,
        text: apply_edits(text, vec![with_number(text, field, was)?]),
    })
}
