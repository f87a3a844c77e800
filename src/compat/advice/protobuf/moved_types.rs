//! Advice on fields whose type kept its name but is now declared elsewhere.
//!
//! The registry treats the two types as the same, because the wire format has no type names. A type from another
//! package may be unrelated, though.

use std::collections::{HashMap, HashSet};

use super::Adviser;
use super::fields::letters;
use crate::compat::advice::breaks::Breaks;
use crate::compat::advice::code::Code;
use crate::schema::protobuf::{Body, Definition, Field, FieldType, Message, Schema, Target};

/// A type, and the schema that declares it.
#[derive(Clone, Copy)]
pub(super) struct Declared<'a> {
    schema: &'a Schema,
    definition: &'a Definition,
    /// Whether the type is declared in the main file rather than an import.
    is_own: bool,
}

impl<'a> Declared<'a> {
    fn of(field_type: &FieldType, schema: &'a Schema) -> Option<Declared<'a>> {
        let target = field_type.target()?;
        let (schema, id) = schema.target(target);
        let definition = schema.get(id);
        let is_own = matches!(target, Target::Declared(_)) && schema.declares(definition);
        Some(Declared { schema, definition, is_own })
    }

    fn message(&self) -> Option<&'a Message> {
        match &self.definition.body {
            Body::Message(message) => Some(message),
            Body::Enum(_) => None,
        }
    }

    fn full_name(&self) -> String {
        let package = &self.schema.file(self.definition).package;
        let dot = if package.is_empty() { "" } else { "." };
        format!("{package}{dot}{}", self.definition.local_name)
    }
}

impl<'a> Adviser<'a> {
    /// Reports `Code::NumberReused` if a field's type was replaced by an unrelated type of the same name.
    pub(super) fn namesake(&mut self, path: &str, subject: &str, new: &FieldType, old: &FieldType) {
        let (Some(is), Some(was)) = (Declared::of(new, self.new), Declared::of(old, self.old)) else { return };
        let are_own = is.is_own && was.is_own; // the main traversal compares these
        if are_own || is.definition.local_name != was.definition.local_name {
            return;
        }
        let pair = (new.target(), old.target());
        let misread = match self.namesakes.get(&pair) {
            Some(known) => known.clone(),
            None => {
                let found = self.misread(is, was);
                // If the references changed, their types are already compared by name.
                let is_seen = !is.is_own && !was.is_own && !self.new.refers_to_the_same(self.old);
                if found.is_none() && !is_seen {
                    self.moved.push((is, was));
                }
                self.namesakes.insert(pair, found.clone());
                found
            }
        };
        let Some(misread) = misread else { return };
        self.breaks = Breaks::BOTH;
        let (is, was) = (is.full_name(), was.full_name());
        let message = format!(
            "{subject} changed from \"{was}\" to \"{is}\" since {}; {misread}, so data is misread in both \
             directions",
            self.version
        );
        let remedy = format!("keep type \"{was}\" and add a field with an unused number for \"{is}\"");
        self.give(Code::NumberReused, path.to_owned(), message, remedy);
    }

    /// Compares the types that moved, and the types that they use.
    pub(super) fn moved_types(&mut self) {
        while let Some((is, was)) = self.moved.pop() {
            let path = format!("#/{}", is.definition.local_name);
            self.types_of_one_name(&path, (is.schema, is.definition), (was.schema, was.definition));
        }
    }

    /// Searches two messages and their field types for evidence that they are unrelated, and describes it.
    fn misread(&mut self, new: Declared<'a>, old: Declared<'a>) -> Option<String> {
        let (mut next, mut met) = (vec![(new, old)], HashSet::new());
        while let Some((new, old)) = next.pop() {
            let names = (new.full_name(), old.full_name());
            if self.named_in(&names.0, &names.1) {
                return None;
            }
            if names.0 == names.1 || !met.insert(names) {
                continue;
            }
            let (Some(is), Some(was)) = (new.message(), old.message()) else { continue };
            let before: HashMap<i32, &Field> = was.all_fields().map(|field| (field.number, field)).collect();
            let mut both = Vec::new();
            for field in is.all_fields() {
                both.extend(before.get(&field.number).map(|before| (field, *before)));
            }
            both.sort_by_key(|(field, _)| field.number);
            if let Some((is, was)) = both.iter().find(|(is, was)| letters(&is.name) != letters(&was.name)) {
                return Some(format!("number {} changed from \"{}\" to \"{}\"", is.number, was.name, is.name));
            }
            if both.is_empty() && !before.is_empty() && is.size() > 0 {
                return Some("they share no field numbers".to_owned());
            }
            let held = |(is, was): &(&Field, &Field)| {
                Declared::of(&is.field_type, new.schema).zip(Declared::of(&was.field_type, old.schema))
            };
            next.extend(both.iter().filter_map(held));
        }
        None
    }
}

/// The resolved types of a new and an old field.
pub(super) type Targets = (Option<Target>, Option<Target>);
