//! Fields whose type is declared elsewhere now, under the same name. The registry takes one for the other, since bytes name
//! no types: one of another package may be another thing.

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
    /// In the text at hand, not in what it imports.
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
    /// A9, of two fields of one number.
    pub(super) fn namesake(&mut self, path: &str, subject: &str, new: &FieldType, old: &FieldType) {
        let (Some(is), Some(was)) = (Declared::of(new, self.new), Declared::of(old, self.old)) else { return };
        let are_own = is.is_own && was.is_own; // those are looked at anyway
        if are_own || is.definition.local_name != was.definition.local_name {
            return;
        }
        let pair = (new.target(), old.target());
        let misread = match self.namesakes.get(&pair) {
            Some(known) => known.clone(),
            None => {
                let found = self.misread(is, was);
                // Where references changed, what they declare is looked at by name.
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
            "{subject} is {is} now, and {was} in {}: {misread}, so what is written as one is misread as the other",
            self.version
        );
        let remedy = format!("keep {was}, and give a field of type {is} a number that was never used");
        self.give(Code::NumberReused, path.to_owned(), message, remedy);
    }

    /// Looks at the types that moved, and at those that these hold.
    pub(super) fn moved_types(&mut self) {
        while let Some((is, was)) = self.moved.pop() {
            let path = format!("#/{}", is.definition.local_name);
            self.types_of_one_name(&path, (is.schema, is.definition), (was.schema, was.definition));
        }
    }

    /// What tells that two messages are two things, in them or in what they hold.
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
                return Some(format!("number {} is {} in one and {} in the other", is.number, is.name, was.name));
            }
            if both.is_empty() && !before.is_empty() && is.size() > 0 {
                return Some("they have no number in common".to_owned());
            }
            let held = |(is, was): &(&Field, &Field)| {
                Declared::of(&is.field_type, new.schema).zip(Declared::of(&was.field_type, old.schema))
            };
            next.extend(both.iter().filter_map(held));
        }
        None
    }
}

/// Two types that fields hold.
pub(super) type Targets = (Option<Target>, Option<Target>);
