//! Advice on fields whose type kept its name but is now declared elsewhere.
//!
//! The registry treats the two types as the same, because the wire format has no type names. A type from another
//! package may be unrelated, though.

use std::collections::{HashMap, HashSet};

use super::Adviser;
use crate::codes::Code;
use crate::compat::advice::model::Misread;
use crate::compat::decoding::breaks::Breaks;
use crate::compat::decoding::protobuf::names::normalize_name;
use crate::schema::protobuf::{Body, Definition, Field, FieldType, Message, Schema, Target};

/// A type, and the schema that declares it.
#[derive(Clone, Copy)]
pub(super) struct DeclaredType<'a> {
    schema: &'a Schema,
    definition: &'a Definition,
    /// Whether the type is declared in the main file rather than an import.
    is_local: bool,
}

impl<'a> DeclaredType<'a> {
    fn of(field_type: &FieldType, schema: &'a Schema) -> Option<DeclaredType<'a>> {
        let target = field_type.target()?;
        let (schema, id) = schema.target(target);
        let definition = schema.get(id);
        let is_local = matches!(target, Target::Declared(_)) && schema.declares(definition);
        Some(DeclaredType { schema, definition, is_local })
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
    pub(super) fn check_same_named_type(
        &mut self,
        path: &str,
        subject: &str,
        fields: [&Field; 2],
        misread: impl FnOnce() -> Misread,
    ) {
        let [new, old] = fields.map(|field| &field.field_type);
        let (Some(is), Some(was)) = (DeclaredType::of(new, self.new), DeclaredType::of(old, self.old)) else { return };
        let both_local = is.is_local && was.is_local; // the main traversal compares these
        if both_local || is.definition.local_name != was.definition.local_name {
            return;
        }
        let pair = (new.target(), old.target());
        let mismatch = match self.mismatch_cache.get(&pair) {
            Some(known) => known.clone(),
            None => {
                let found = self.mismatch(is, was);
                // If the references changed, their types are already compared by name.
                let is_seen = !is.is_local && !was.is_local && !self.new.refers_to_the_same(self.old);
                if found.is_none() && !is_seen {
                    self.moved.push((is, was));
                }
                self.mismatch_cache.insert(pair, found.clone());
                found
            }
        };
        let Some(mismatch) = mismatch else { return };
        self.breaks = Breaks::BOTH;
        let (is, was) = (is.full_name(), was.full_name());
        let message = format!(
            "{subject} changed from \"{was}\" to \"{is}\" since {}; {mismatch}, so data is misread in both \
             directions",
            self.version
        );
        let remedy = format!("keep type \"{was}\" and add a field with an unused number for \"{is}\"");
        self.report_misread(Code::NumberReused, path.to_owned(), message, remedy, Some(misread()));
    }

    /// Compares the types that moved, and the types that they use.
    pub(super) fn compare_moved_types(&mut self) {
        while let Some((is, was)) = self.moved.pop() {
            let path = format!("#/{}", is.definition.local_name);
            self.compare_definitions(&path, (is.schema, is.definition), (was.schema, was.definition));
        }
    }

    /// Searches two messages and their field types for evidence that they are unrelated, and describes it.
    fn mismatch(&mut self, new: DeclaredType<'a>, old: DeclaredType<'a>) -> Option<String> {
        let (mut next, mut visited) = (vec![(new, old)], HashSet::new());
        while let Some((new, old)) = next.pop() {
            let names = (new.full_name(), old.full_name());
            if self.charge_name(&names.0, &names.1) {
                return None;
            }
            if names.0 == names.1 || !visited.insert(names) {
                continue;
            }
            let (Some(is), Some(was)) = (new.message(), old.message()) else { continue };
            let before: HashMap<i32, &Field> = was.all_fields().map(|field| (field.number, field)).collect();
            let mut both = Vec::new();
            for field in is.all_fields() {
                both.extend(before.get(&field.number).map(|before| (field, *before)));
            }
            both.sort_by_key(|(field, _)| field.number);
            if let Some((is, was)) = both.iter().find(|(is, was)| normalize_name(&is.name) != normalize_name(&was.name))
            {
                return Some(format!("number {} changed from \"{}\" to \"{}\"", is.number, was.name, is.name));
            }
            if both.is_empty() && !before.is_empty() && is.size() > 0 {
                return Some("they share no field numbers".to_owned());
            }
            let field_types = |(is, was): &(&Field, &Field)| {
                DeclaredType::of(&is.field_type, new.schema).zip(DeclaredType::of(&was.field_type, old.schema))
            };
            next.extend(both.iter().filter_map(field_types));
        }
        None
    }
}

/// The resolved types of a new and an old field.
pub(super) type TargetPair = (Option<Target>, Option<Target>);
