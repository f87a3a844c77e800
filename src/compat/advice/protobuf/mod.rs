//! Protobuf: A5, A9 to A13 and A24, and what the registry does not compare (compat.md §2.3).
//!
//! Messages and enums are taken in pairs by name, as the registry does; fields by number, in or out of oneofs. Each
//! pair is looked at once, also of what is declared in references that changed.

mod defaults;
mod enums;
mod fields;
mod lint;
#[cfg(test)]
mod lint_tests;
mod moved_types;
mod numbers;
mod scope;
#[cfg(test)]
mod tests;
mod types;
mod uncompared;

use std::collections::{HashMap, HashSet};

use super::breaks::Breaks;
use super::code::Code;
use super::collector::Given;
use super::comparison::Compared;
use super::messages::{advice, listed};
use super::model::{Advice, Change};
use crate::compat::model::direction::Direction;
use crate::compat::model::rule::protobuf::Rule;
use crate::schema::protobuf::{Body, Definition, Field, FieldType, Group, Message, Oneof, Schema, Target, TypeId};
use moved_types::{Declared, Targets};
use types::Held;

pub(super) use lint::of_schema;

/// How many bytes of paths and of messages' names are put together, at most: for each field, changed or not.
const MAX_NAMED: usize = 16 << 20;

/// What a change caused.
pub(super) fn of_change(change: &Change<'_>, compared: &mut Compared, new: &Schema, old: &Schema) -> Vec<Advice> {
    let adviser = Adviser::walked(change, new, old);
    compared.deny(adviser.breaks);
    let mut given = adviser.given.into_vec();
    given.extend(level_refuses_additions(change, compared));
    let before = of_schema(old);
    given.extend(of_schema(new).into_iter().filter(|one| !before.iter().any(|other| other.message == one.message)));
    given
}

/// What is true of the two, though no change is to blame.
pub(super) fn standing(change: &Change<'_>, new: &Schema, old: &Schema) -> Vec<Advice> {
    Adviser::walked(change, new, old).standing.into_vec()
}

/// A13: read the other way round, what is new was removed.
fn level_refuses_additions(change: &Change<'_>, compared: &Compared) -> Option<Advice> {
    if !change.promises(Direction::Forward) {
        return None;
    }
    let refused = compared.differences(Direction::Forward).iter();
    // What old readers have by another name, or elsewhere, is no addition.
    let mut refused = refused.filter(|one| match one.rule.of_protobuf() {
        Some(Rule::MessageRemoved | Rule::OneofFieldRemoved) => one.facts.reader.is_none(),
        _ => false,
    });
    let first = refused.next()?;
    let mut subjects = vec![first.facts.subject.to_string()];
    subjects.extend(refused.map(|one| one.facts.subject.to_string()));
    let (level, old) = (change.level, change.old_name);
    let message = format!(
        "level {level} refuses every new message and every new member of a oneof, here {}: readers with {old} do not \
         know them",
        listed(&subjects)
    );
    Some(advice(Code::LevelRefusesAdditions, first.path.clone(), message, "set BACKWARD_TRANSITIVE for Protobuf"))
}

struct Adviser<'a> {
    change: &'a Change<'a>,
    new: &'a Schema,
    old: &'a Schema,
    /// `version 3`
    version: String,
    given: Given<Advice>,
    standing: Given<Advice>,
    /// Who loses or misreads something that the registry lets pass.
    breaks: Breaks,
    /// Fields that no longer tell unset from zero: path and subject.
    presence: Vec<(String, String)>,
    /// What tells that two types of the same name are two things, where something does.
    namesakes: HashMap<Targets, Option<String>>,
    /// What is lost between two enums, by where they are.
    lost: HashMap<[usize; 2], Option<String>>,
    /// Types that moved between the schema and what it imports, and are to be looked at, the new one first.
    moved: Vec<(Declared<'a>, Declared<'a>)>,
    /// How many bytes were put together, see [`MAX_NAMED`].
    named: usize,
}

impl<'a> Adviser<'a> {
    fn walked(change: &'a Change<'a>, new: &'a Schema, old: &'a Schema) -> Adviser<'a> {
        let version = change.old_name.to_owned();
        let (given, standing, breaks) = (Given::new(), Given::new(), Breaks::NOBODY);
        let mut adviser = Adviser {
            change,
            new,
            old,
            version,
            given,
            standing,
            breaks,
            presence: Vec::new(),
            namesakes: HashMap::new(),
            lost: HashMap::new(),
            moved: Vec::new(),
            named: 0,
        };
        adviser.siblings("#".to_owned(), new.main().types.clone(), old.main().types.clone());
        if !new.refers_to_the_same(old) {
            adviser.siblings("#".to_owned(), used_imports(new), used_imports(old));
        }
        adviser.moved_types();
        adviser.extensions();
        adviser.presence_dropped();
        adviser
    }

    /// Types that stand side by side, and what is nested in them.
    fn siblings(&mut self, path: String, new: Vec<TypeId>, old: Vec<TypeId>) {
        let mut next = vec![(path, new, old)];
        while let Some((path, new, old)) = next.pop() {
            if self.is_done() {
                return;
            }
            let before: HashMap<&str, &Definition> = named(self.old, &old).collect();
            for (name, after) in named(self.new, &new) {
                let Some(before) = before.get(name) else { continue };
                let path = format!("{path}/{name}");
                self.types_of_one_name(&path, (self.new, after), (self.old, before));
                if let (Body::Message(new), Body::Message(old)) = (&after.body, &before.body) {
                    next.push((path, new.nested.clone(), old.nested.clone()));
                }
            }
        }
    }

    /// Each with the schema that declares it.
    fn types_of_one_name(
        &mut self,
        path: &str,
        (new, after): (&'a Schema, &'a Definition),
        (old, before): (&'a Schema, &'a Definition),
    ) {
        match (&after.body, &before.body) {
            (Body::Message(is), Body::Message(was)) => self.messages(path, &after.local_name, is, was),
            (Body::Enum(is), Body::Enum(was)) => {
                // Enums of proto3 take any number.
                let is_closed = |schema: &Schema, of: &Definition| !schema.file(of).proto3;
                let closed = Breaks { backward: is_closed(new, after), forward: is_closed(old, before) };
                self.constants(path, &after.local_name, is, was, closed);
            }
            _ => {}
        }
    }

    fn messages(&mut self, path: &str, name: &str, new: &'a Message, old: &'a Message) {
        let (after, before) = (slots(new), slots(old));
        self.fields(path, name, &after, &before);
        self.oneofs(path, name, new, old);
        let names = |message: &'a Message, slots: &Slots<'a>| {
            let mut names: Vec<(i32, &'a str)> = slots.values().map(|slot| (slot.number(), slot.name())).collect();
            names.sort_unstable();
            numbers::Names::of(names, &message.reserved, &message.extensions)
        };
        let of = numbers::Owner { path, name, is_enum: false };
        let schemas = (self.new, self.old);
        let is_read = |number: i32, was: i32| match (&after[&number], &before[&was]) {
            (Slot::Field { field, .. }, Slot::Field { field: before, .. }) => {
                Held::of(&field.field_type, schemas.0).is_alike(&Held::of(&before.field_type, schemas.1))
            }
            (after, before) => matches!((after, before), (Slot::Group(_), Slot::Group(_))),
        };
        self.numbers(&of, &names(new, &after), &names(old, &before), &is_read);
    }

    fn give(&mut self, code: Code, path: String, message: String, remedy: String) {
        let given = if code.is_standing() { &mut self.standing } else { &mut self.given };
        given.push(advice(code, path, message, remedy));
    }

    /// Whether nothing more is told once one more thing of a message or enum was named.
    fn named_in(&mut self, path: &str, name: &str) -> bool {
        self.named += path.len() + name.len();
        self.is_done()
    }

    fn is_done(&self) -> bool {
        self.given.is_full() || self.named > MAX_NAMED
    }
}

/// The top-level types of references that the schema's own messages use, directly or indirectly.
fn used_imports(schema: &Schema) -> Vec<TypeId> {
    let mut next: Vec<TypeId> = schema.ids().filter(|id| schema.declares(schema.get(*id))).collect();
    // A file without types stands for the files that it imports.
    let uses_all = next.is_empty();
    let (mut visited, mut used) = (HashSet::new(), HashSet::new());
    while let Some(id) = next.pop() {
        let definition = schema.get(id);
        used.insert((definition.file, definition.local_name.split('.').next()));
        let (true, Body::Message(message)) = (visited.insert(id), &definition.body) else { continue };
        for field in message.all_fields().chain(message.groups.iter().flat_map(|group| &group.fields)) {
            let value = if let FieldType::Map(entry) = &field.field_type { &entry.1 } else { &field.field_type };
            if let Some(Target::Declared(target)) = value.target() {
                next.push(target);
            }
        }
    }
    let all = schema.references().iter().flat_map(|file| file.types.iter().copied());
    all.filter(|id| uses_all || used.contains(&(schema.get(*id).file, Some(&*schema.get(*id).name)))).collect()
}

/// The types with these numbers, by name; the last of several.
fn named<'a>(schema: &'a Schema, types: &[TypeId]) -> impl Iterator<Item = (&'a str, &'a Definition)> {
    types.iter().map(|id| schema.get(*id)).map(|definition| (&*definition.name, definition))
}

/// What a number of a message stands for.
#[derive(Clone, Copy)]
enum Slot<'a> {
    Field { field: &'a Field, oneof: Option<&'a Oneof> },
    Group(&'a Group),
}

impl<'a> Slot<'a> {
    fn number(&self) -> i32 {
        match self {
            Slot::Field { field, .. } => field.number,
            Slot::Group(group) => group.number,
        }
    }

    fn name(&self) -> &'a str {
        match self {
            Slot::Field { field, .. } => &field.name,
            Slot::Group(group) => &group.field_name,
        }
    }
}

type Slots<'a> = HashMap<i32, Slot<'a>>;

/// What the numbers of a message stand for; the first of several.
fn slots(message: &Message) -> Slots<'_> {
    let mut slots = HashMap::with_capacity(message.size());
    for (field, oneof) in message.placed_fields() {
        slots.entry(field.number).or_insert(Slot::Field { field, oneof });
    }
    for group in &message.groups {
        slots.entry(group.number).or_insert(Slot::Group(group));
    }
    slots
}
