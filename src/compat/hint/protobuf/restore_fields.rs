//! Restores the old declarations of fields, including their oneof membership.

use std::collections::{HashMap, HashSet};

use super::edits::{Edit, apply_edits, remove_fields};
use crate::compat::model::element::Segment;
use crate::compat::model::finding::Finding;
use crate::compat::source::protobuf::{Place, before_brace};
use crate::schema::protobuf::{Definition, Field, Message, Oneof};

/// The `(new, old)` declarations of the fields that a finding affects.
pub(crate) struct AffectedFields<'a>(Vec<(FieldInOneof<'a>, FieldInOneof<'a>)>);

/// A field and its oneof, if any.
type FieldInOneof<'a> = (&'a Field, Option<&'a Oneof>);

impl<'a> AffectedFields<'a> {
    /// Selects the field whose number ends the path, or else the fields that moved into a oneof. Skips fields that
    /// either message lacks.
    pub fn of(new: &'a Message, old: &'a Message, location: &Place<'a>, difference: &Finding) -> AffectedFields<'a> {
        let reported: HashSet<&Segment> = difference.facts.reader.fields().iter().collect();
        let is_affected = |field: &Field| match location.number() {
            Some(number) => field.number == number,
            None => {
                reported.contains(&Segment::Field((*field.name).into()))
                    || reported.contains(&Segment::Number(field.number))
            }
        };
        let before: HashMap<i32, FieldInOneof<'_>> = old.placed_fields().map(|entry| (entry.0.number, entry)).collect();
        let reported = new.placed_fields().filter(|(field, _)| is_affected(field));
        AffectedFields(reported.filter_map(|entry| Some((entry, *before.get(&entry.0.number)?))).collect())
    }

    /// Whether any field changed its name, and so may be a different field.
    pub fn any_renamed(&self) -> bool {
        self.0.iter().any(|((is, _), (was, _))| is.name != was.name)
    }

    /// Describes the fields: `field "a"`, `fields "a", "b"`, `number 1`.
    pub fn describe(&self) -> String {
        let (what, name): (_, fn(&Field) -> String) = match self.any_renamed() {
            true => ("number", |field| field.number.to_string()),
            false => ("field", |field| format!("\"{}\"", field.name)),
        };
        let names: Vec<String> = self.0.iter().map(|((is, _), _)| name(is)).collect();
        format!("{what}{} {}", if names.len() == 1 { "" } else { "s" }, names.join(", "))
    }

    /// Returns the new schema text with the fields restored, or `None` if their oneof was removed.
    pub fn restore(&self, new: &str, old: &str, inside: &Definition, message: &Message) -> Option<String> {
        let oneofs: HashMap<&str, &Oneof> = message.oneofs.iter().map(|oneof| (&*oneof.name, oneof)).collect();
        let (mut edits, mut moved): (Vec<Edit>, _) = (Vec::new(), HashSet::new());
        for ((is, oneof), (was, oneof_before)) in &self.0 {
            let declaration = old.get(was.span.clone())?;
            if oneof.map(|one| &one.name) == oneof_before.map(|one| &one.name) {
                edits.push((is.span.clone(), declaration.to_owned()));
                continue;
            }
            let around = match oneof_before {
                Some(before) => &oneofs.get(&*before.name)?.span,
                None => &inside.span,
            };
            edits.push((before_brace(around), format!("{declaration}\n")));
            moved.insert(is.number);
        }
        edits.extend(remove_fields(message, &moved));
        (!self.0.is_empty()).then(|| apply_edits(new, edits))
    }
}
