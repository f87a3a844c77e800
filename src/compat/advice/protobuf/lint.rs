//! Finds constructs that the registry accepts but protoc rejects (`Code::InvalidElsewhere`).

use std::collections::{HashMap, HashSet};

use super::scope::Scope;
use super::{Slot, slots};
use crate::codes::Code;
use crate::compat::advice::collector::Collector;
use crate::compat::advice::messages::advice;
use crate::compat::advice::model::Advice;
use crate::compat::decoding::protobuf::names::json_name;
use crate::compat::model::finding_id::FindingId;
use crate::schema::protobuf::{Body, Definition, Enum, Field, FieldType, Message, Oneof, Schema, TypeId};

/// The largest valid field number.
const MAX_NUMBER: i32 = (1 << 29) - 1;

/// Reports constructs that protoc rejects.
pub(in crate::compat::advice) fn of_schema(schema: &Schema) -> Vec<Advice> {
    let mut lint = Linter { schema, imported: schema.imported(), collector: Collector::new() };
    let mut next: Vec<(String, TypeId)> = schema.main().types.iter().rev().map(|id| ("#".to_owned(), *id)).collect();
    lint.scope("#", None, &schema.main().types);
    while let Some((around, id)) = next.pop() {
        if lint.collector.is_full() {
            break;
        }
        let definition = schema.get(id);
        let path = format!("{around}/{}", definition.name);
        match &definition.body {
            Body::Message(message) => {
                lint.scope(&path, Some((definition, message)), &message.nested);
                lint.message(&path, definition, message);
                next.extend(message.nested.iter().rev().map(|id| (path.clone(), *id)));
            }
            Body::Enum(constants) => lint.constants(&path, definition, constants),
        }
    }
    lint.collector.into_vec()
}

struct Linter<'a> {
    schema: &'a Schema,
    /// Paths of the files that the schema imports.
    imported: HashSet<&'a str>,
    collector: Collector<Advice>,
}

impl<'a> Linter<'a> {
    fn report(&mut self, path: String, what: &str, reason: &str, remedy: String) {
        let message = format!("{what} is rejected by protoc: {reason}");
        let id = FindingId::of(&[&path, &what]);
        self.collector.push(advice(Code::InvalidElsewhere, path, message, remedy).about(id));
    }

    /// Reports duplicate names within a scope.
    fn scope(&mut self, path: &str, around: Option<(&'a Definition, &'a Message)>, types: &[TypeId]) {
        for (name, first, second) in Scope::of(self.schema, around, types).duplicates() {
            if self.collector.is_full() {
                return;
            }
            let reason = format!("{first} has the same name in the same scope");
            self.report(format!("{path}/{name}"), &second, &reason, "rename one of them".to_owned());
        }
    }

    fn message(&mut self, path: &str, definition: &Definition, message: &'a Message) {
        let inside = &definition.local_name;
        self.fields(path, inside, message);
        for oneof in message.oneofs.iter().filter(|oneof| oneof.fields.is_empty() && message.groups.is_empty()) {
            let what = format!("oneof \"{inside}.{}\"", oneof.name);
            self.report(format!("{path}/{}", oneof.name), &what, "it has no fields", "remove it".to_owned());
        }
        for group in message.groups.iter().filter(|_| self.schema.main().proto3) {
            let what = format!("group \"{inside}.{}\"", group.name);
            let remedy = "use a message field instead".to_owned();
            self.report(format!("{path}/{}", group.number), &what, "proto3 does not support groups", remedy);
        }
    }

    fn fields(&mut self, path: &str, inside: &str, message: &'a Message) {
        let slots = slots(message);
        let (mut names, mut json_names) = (HashSet::new(), HashMap::new());
        for (field, oneof) in message.placed_fields() {
            if self.collector.is_full() {
                return;
            }
            let name = &field.name;
            let is_second = !names.insert(&**name);
            let duplicate = is_second.then(|| "another field has the same name".to_owned());
            let first_in_json = json_names.insert(json_name(field), name).filter(|_| self.schema.main().proto3);
            let in_json = first_in_json.map(|first| format!("field \"{first}\" has the same JSON name"));
            let (path, what) = (format!("{path}/{}", field.number), format!("field \"{inside}.{name}\""));
            if let Some(reason) = number_error(field, message, slots.get(&field.number)).or(duplicate).or(in_json) {
                self.report(path, &what, &reason, format!("give \"{name}\" a valid, unique number and name"));
            } else if let Some((reason, remedy)) = self.type_error(field, oneof) {
                self.report(path, &what, &reason, remedy);
            }
        }
    }

    /// Returns the reason and remedy if protoc rejects a field's type or default.
    fn type_error(&mut self, field: &Field, oneof: Option<&Oneof>) -> Option<(String, String)> {
        let value_type = match &field.field_type {
            FieldType::Map(_) if oneof.is_some() => {
                return Some(("a oneof cannot contain a map".to_owned(), "move it out of the oneof".to_owned()));
            }
            FieldType::Map(entry) => &entry.1,
            other => other,
        };
        if field.default().is_some() && self.schema.main().proto3 {
            return Some(("proto3 does not support defaults".to_owned(), "remove the default".to_owned()));
        }
        let FieldType::Named(named) = value_type else { return None };
        let path = self.schema.path_of(named.target?).filter(|path| !self.imported.contains(&**path))?;
        Some((
            format!("\"{}\" is declared in \"{path}\", which is not imported", named.written),
            format!("add import \"{path}\";"),
        ))
    }

    fn constants(&mut self, path: &str, definition: &Definition, constants: &Enum) {
        let what = format!("enum \"{}\"", definition.local_name);
        let Some(first) = constants.constants.first() else {
            return self.report(
                path.to_owned(),
                &what,
                "it has no values",
                format!("add a value with number 0 to {what}"),
            );
        };
        // proto3 reads an unset enum field as 0.
        if self.schema.main().proto3 && first.number != 0 {
            let reason = format!("its first value \"{}\" is {}, but proto3 requires 0", first.name, first.number);
            self.report(path.to_owned(), &what, &reason, format!("put a value with number 0 first in {what}"));
        }
        let mut numbers = HashMap::new();
        for constant in &constants.constants {
            if self.collector.is_full() {
                return;
            }
            let (name, number) = (&constant.name, constant.number);
            let before = numbers.insert(number, name).filter(|_| !constants.allow_alias);
            let (reason, remedy) = match before {
                Some(before) => (
                    format!("number {number} is already used by \"{before}\""),
                    format!("give \"{name}\" a unique number, or set option allow_alias"),
                ),
                None if constants.reserved.has_number(number) => {
                    (format!("number {number} is reserved"), format!("give \"{name}\" an unused number"))
                }
                None => continue,
            };
            self.report(format!("{path}/{number}"), &format!("value \"{name}\" of {what}"), &reason, remedy);
        }
    }
}

/// Returns the reason if protoc rejects a field's number or name. `first` is the first member with that number.
fn number_error(field: &Field, message: &Message, first: Option<&Slot<'_>>) -> Option<String> {
    let (name, number) = (&field.name, field.number);
    match first.map(Slot::name) {
        Some(first) if *first != **name => Some(format!("number {number} is already used by field \"{first}\"")),
        _ if !(1..=MAX_NUMBER).contains(&number) => Some(format!("{number} is not a valid field number")),
        _ if (19_000..20_000).contains(&number) => {
            Some(format!("number {number} is reserved for the Protobuf implementation"))
        }
        _ if message.reserved.has_number(number) => Some(format!("number {number} is reserved")),
        _ if message.reserved.has_name(name) => Some(format!("the name \"{name}\" is reserved")),
        _ => None,
    }
}
