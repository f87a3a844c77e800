//! Restores the old declarations of fields, including their oneof membership.

use std::collections::{HashMap, HashSet};

use super::edits::{Edit, edited, taken_out};
use crate::compat::model::element::Segment;
use crate::compat::model::finding::Finding;
use crate::compat::source::protobuf::{Place, before_brace};
use crate::schema::protobuf::{Definition, Field, Message, Oneof};

/// The `(new, old)` declarations of the fields that a finding affects.
pub(crate) struct Kept<'a>(Vec<(Spot<'a>, Spot<'a>)>);

/// A field and its oneof, if any.
type Spot<'a> = (&'a Field, Option<&'a Oneof>);

impl<'a> Kept<'a> {
    /// Selects the field whose number ends the path, or else the fields that moved into a oneof. Skips fields that
    /// either message lacks.
    pub fn of(new: &'a Message, old: &'a Message, place: &Place<'a>, difference: &Finding) -> Kept<'a> {
        let told: HashSet<&Segment> = difference.facts.reader.fields().iter().collect();
        let is_told = |field: &Field| match place.number() {
            Some(number) => field.number == number,
            None => {
                told.contains(&Segment::Field((*field.name).into())) || told.contains(&Segment::Number(field.number))
            }
        };
        let before: HashMap<i32, Spot<'_>> = old.placed_fields().map(|spot| (spot.0.number, spot)).collect();
        let told = new.placed_fields().filter(|(field, _)| is_told(field));
        Kept(told.filter_map(|spot| Some((spot, *before.get(&spot.0.number)?))).collect())
    }

    /// Whether any field changed its name, and so may be a different field.
    pub fn has_two_names(&self) -> bool {
        self.0.iter().any(|((is, _), (was, _))| is.name != was.name)
    }

    /// Describes the fields: `field "a"`, `fields "a", "b"`, `number 1`.
    pub fn told(&self) -> String {
        let (what, name): (_, fn(&Field) -> String) = match self.has_two_names() {
            true => ("number", |field| field.number.to_string()),
            false => ("field", |field| format!("\"{}\"", field.name)),
        };
        let names: Vec<String> = self.0.iter().map(|((is, _), _)| name(is)).collect();
        format!("{what}{} {}", if names.len() == 1 { "" } else { "s" }, names.join(", "))
    }

    /// Returns the new schema text with the fields restored, or `None` if their oneof was removed.
    pub fn text(&self, new: &str, old: &str, inside: &Definition, message: &Message) -> Option<String> {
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
        edits.extend(taken_out(message, &moved));
        (!self.0.is_empty()).then(|| edited(new, edits))
    }
}
