//! Advice for Protobuf: numbers, names, labels, types, defaults and constructs that the registry does not compare.
//!
//! Messages and enums are paired by name, as in the registry. Fields are paired by number, regardless of oneofs. Each
//! pair is visited once, including types from changed references.

mod defaults;
mod duplicates;
mod enum_fields;
mod enums;
mod fields;
mod history;
mod lint;
#[cfg(test)]
mod lint_tests;
mod moved_types;
mod numbers;
mod positions;
mod scope;
#[cfg(test)]
mod tests;
mod uncompared;

use std::collections::{HashMap, HashSet};
use std::rc::Rc;

use super::collector::Collector;
use super::comparison::Compared;
use super::messages::{advice, listed};
use super::model::{Advice, Change, Found, Misread};
use crate::codes::Code;
use crate::compat::decoding::breaks::Breaks;
use crate::compat::decoding::protobuf::types::ResolvedType;
use crate::compat::model::direction::Direction;
use crate::compat::model::rule::protobuf::Rule;
use crate::findings::Remedy;
use crate::schema::protobuf::{Body, Definition, Field, FieldType, Group, Message, Oneof, Schema, Target, TypeId};
use enum_fields::EnumReading;
use moved_types::{DeclaredType, TargetPair};

pub(crate) use duplicates::duplicate_member;
pub(crate) use history::{AddedNumbers, review_added_numbers};
pub(super) use lint::of_schema;

/// Limit on the total bytes of paths and message names, which are built for every field, changed or not.
const MAX_NAME_BYTES: usize = 16 << 20;

/// Returns the advice that a change causes.
pub(super) fn of_change(change: &Change<'_>, compared: &mut Compared, new: &Schema, old: &Schema) -> Found {
    let adviser = Adviser::run(change, new, old);
    compared.deny(adviser.breaks);
    let mut found = adviser.into_found();
    found.advice.extend(level_rejects_additions(change, compared));
    found.advice.extend(positions::first_moved_message(new, old, change.old_name));
    found.advice.extend(Advice::without(of_schema(new), &of_schema(old)));
    found
}

/// The advice that may be a loss. [`review_added_numbers`] finds the reused numbers of all versions at once.
pub(super) fn misreadings(change: &Change<'_>, new: &Schema, old: &Schema) -> Found {
    let mut found = Adviser::run(change, new, old).into_found();
    found.advice.retain(|advice| !matches!(advice.code, Code::NumberReused | Code::ReservedReused));
    found
}

/// Returns the standing (informational) advice for two schemas.
pub(super) fn standing(change: &Change<'_>, new: &Schema, old: &Schema) -> Vec<Advice> {
    Adviser::run(change, new, old).standing.into_vec()
}

/// Reports `Code::LevelRefusesAdditions`: the forward check sees each addition as a removal.
fn level_rejects_additions(change: &Change<'_>, compared: &Compared) -> Option<Advice> {
    if !change.promises(Direction::Forward) {
        return None;
    }
    let rejected = compared.differences(Direction::Forward).iter();
    // Renamed and moved elements are not additions.
    let mut rejected = rejected.filter(|one| match one.rule.of_protobuf() {
        Some(Rule::MessageRemoved | Rule::OneofFieldRemoved) => one.facts.reader.is_none(),
        _ => false,
    });
    let first = rejected.next()?;
    let mut elements = vec![first.facts.subject.to_string()];
    elements.extend(rejected.map(|one| one.facts.subject.to_string()));
    let (level, old) = (change.level, change.old_name);
    let message = format!(
        "{level} rejects all new messages and oneof fields, here {}, because readers using {old} do not know them",
        listed(&elements)
    );
    Some(advice(Code::LevelRefusesAdditions, first.path.clone(), message, "set BACKWARD_TRANSITIVE for Protobuf"))
}

struct Adviser<'a> {
    change: &'a Change<'a>,
    new: &'a Schema,
    old: &'a Schema,
    /// Display name of the old schema, such as `version 3`.
    version: String,
    collector: Collector<Advice>,
    standing: Collector<Advice>,
    /// Directions in which data is lost or misread although the registry accepts the change.
    breaks: Breaks,
    /// The path and description of each field that lost explicit presence.
    presence: Vec<(String, String)>,
    /// Cached evidence, if any, that two types of the same name are unrelated.
    mismatch_cache: HashMap<TargetPair, Option<String>>,
    /// How a reader's enum treats a writer's, keyed by their addresses.
    enum_cache: HashMap<[usize; 2], Rc<EnumReading>>,
    /// Queue of `(new, old)` types that moved between the schema and its imports.
    moved: Vec<(DeclaredType<'a>, DeclaredType<'a>)>,
    /// Bytes counted towards [`MAX_NAME_BYTES`].
    name_bytes: usize,
}

impl<'a> Adviser<'a> {
    fn run(change: &'a Change<'a>, new: &'a Schema, old: &'a Schema) -> Adviser<'a> {
        let version = change.old_name.to_owned();
        let (collector, standing, breaks) = (Collector::new(), Collector::new(), Breaks::NOBODY);
        let mut adviser = Adviser {
            change,
            new,
            old,
            version,
            collector,
            standing,
            breaks,
            presence: Vec::new(),
            mismatch_cache: HashMap::new(),
            enum_cache: HashMap::new(),
            moved: Vec::new(),
            name_bytes: 0,
        };
        adviser.compare_scope("#".to_owned(), own_types(new, old), own_types(old, new));
        if !new.refers_to_the_same(old) {
            adviser.compare_scope("#".to_owned(), used_imports(new), used_imports(old));
        }
        adviser.compare_moved_types();
        adviser.compare_extensions();
        adviser.presence_dropped();
        adviser
    }

    /// Pairs the types of one scope by name and compares them, including nested types.
    fn compare_scope(&mut self, path: String, new: Vec<TypeId>, old: Vec<TypeId>) {
        let mut next = vec![(path, new, old)];
        while let Some((path, new, old)) = next.pop() {
            if self.is_done() {
                return;
            }
            for (after, before) in paired((self.new, &new), (self.old, &old)) {
                let path = format!("{path}/{}", after.name);
                self.compare_definitions(&path, (self.new, after), (self.old, before));
                if let (Body::Message(new), Body::Message(old)) = (&after.body, &before.body) {
                    next.push((path, new.nested.clone(), old.nested.clone()));
                }
            }
        }
    }

    /// Compares two definitions of the same name, each given with its declaring schema.
    fn compare_definitions(
        &mut self,
        path: &str,
        (new, after): (&'a Schema, &'a Definition),
        (old, before): (&'a Schema, &'a Definition),
    ) {
        match (&after.body, &before.body) {
            (Body::Message(is), Body::Message(was)) => self.compare_messages(path, &after.local_name, is, was),
            (Body::Enum(is), Body::Enum(was)) => {
                // proto3 enums are open: they accept any number.
                let is_closed = |schema: &Schema, of: &Definition| !schema.file(of).proto3;
                let closed = Breaks { backward: is_closed(new, after), forward: is_closed(old, before) };
                self.compare_enums(path, &after.local_name, is, was, closed);
            }
            _ => {}
        }
    }

    fn compare_messages(&mut self, path: &str, name: &str, new: &'a Message, old: &'a Message) {
        let (after, mut before) = (slots(new), slots(old));
        // A number that two fields had belongs to neither, so its correction loses nothing.
        for field in old.all_fields() {
            if before.get(&field.number).is_some_and(|slot| slot.name() != &*field.name) {
                before.remove(&field.number);
            }
        }
        self.compare_fields(path, name, &after, &before);
        self.compare_oneofs(path, name, new, old);
        let names = |message: &'a Message, slots: &Slots<'a>| {
            let mut names: Vec<(i32, &'a str)> = slots.values().map(|slot| (slot.number(), slot.name())).collect();
            names.sort_unstable();
            numbers::NumberTable::of(names, &message.reserved, &message.extensions)
        };
        let of = numbers::ParentType { path, name, is_enum: false };
        let schemas = (self.new, self.old);
        let is_read = |number: i32, was: i32| match (&after[&number], &before[&was]) {
            (Slot::Field { field, .. }, Slot::Field { field: before, .. }) => {
                ResolvedType::of(&field.field_type, schemas.0)
                    .is_readable_as(&ResolvedType::of(&before.field_type, schemas.1))
            }
            (after, before) => matches!((after, before), (Slot::Group(_), Slot::Group(_))),
        };
        self.compare_numbers(&of, &names(new, &after), &names(old, &before), &is_read);
    }

    fn report(&mut self, code: Code, path: String, message: String, remedy: impl Into<Remedy>) {
        let collector = if code.is_standing() { &mut self.standing } else { &mut self.collector };
        collector.push(advice(code, path, message, remedy));
    }

    /// Reports advice about values that some readers do not get, if there are any.
    fn report_misread(
        &mut self,
        code: Code,
        path: String,
        message: String,
        remedy: impl Into<Remedy>,
        misread: Option<Misread>,
    ) {
        self.collector.push(advice(code, path, message, remedy).misreading(misread));
    }

    /// Counts a path and a name towards the limit. Returns true if the traversal should stop.
    fn charge_name(&mut self, path: &str, name: &str) -> bool {
        self.name_bytes += path.len() + name.len();
        self.is_done()
    }

    fn is_done(&self) -> bool {
        self.collector.is_exhausted() || self.name_bytes > MAX_NAME_BYTES
    }

    fn into_found(self) -> Found {
        let is_cut = self.is_done();
        self.collector.into_found(is_cut)
    }
}

/// Lists names in double quotes: `"a", "b" and "c"`.
fn quoted_list(names: &[&str]) -> String {
    listed(&names.iter().map(|name| format!("\"{name}\"")).collect::<Vec<_>>())
}

/// The top-level types of the main file. If it only re-exports a file, and the other schema declares types, those of that
/// file: registries may accept such a move. [`used_imports`] covers two schemas that both re-export.
fn own_types(schema: &Schema, other: &Schema) -> Vec<TypeId> {
    let contents = match schema.reexported() {
        Some(contents) if !other.main().types.is_empty() => contents,
        _ => schema.contents(),
    };
    let declared = |target| if let Target::Declared(id) = target { Some(id) } else { None };
    contents.types.into_iter().filter_map(declared).collect()
}

/// The top-level types of references that the schema's own messages use, directly or indirectly.
fn used_imports(schema: &Schema) -> Vec<TypeId> {
    let mut next: Vec<TypeId> = schema.ids().filter(|id| schema.declares(schema.get(*id))).collect();
    // A file without types re-exports its imports.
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

/// Pairs each new type with the old one of its name. Imports may have one name in several packages, so a type of
/// another package is taken only if it is gone from there.
fn paired<'a>(new: (&'a Schema, &[TypeId]), old: (&'a Schema, &[TypeId])) -> Vec<(&'a Definition, &'a Definition)> {
    let keyed = |(schema, types): (&'a Schema, &[TypeId])| -> Vec<_> {
        let definitions = types.iter().map(|id| schema.get(*id));
        definitions.map(|definition| ((&schema.file(definition).package, &definition.name), definition)).collect()
    };
    let (new, old) = (keyed(new), keyed(old));
    let kept: HashSet<_> = new.iter().map(|(key, _)| *key).collect();
    let gone: HashMap<_, _> =
        old.iter().filter(|(key, _)| !kept.contains(key)).map(|(key, was)| (key.1, *was)).collect();
    let old: HashMap<_, _> = old.into_iter().collect();
    new.into_iter().filter_map(|(key, is)| Some((is, *old.get(&key).or_else(|| gone.get(key.1))?))).collect()
}

/// The field or group that uses a number.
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

/// Indexes a message's fields and groups by number. The first duplicate wins.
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
