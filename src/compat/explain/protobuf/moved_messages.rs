//! Recognises renamed and moved messages, which the registry reports as one removal and one addition.

use std::collections::{HashMap, HashSet};

use crate::compat::check::protobuf::checker::OneSided;
use crate::compat::check::protobuf::equivalence::Equivalence;
use crate::compat::check::protobuf::node::{MessageNode, Node, messages, own};
use crate::compat::model::finding::Finding;
use crate::compat::model::impact::Impact;
use crate::schema::protobuf::{Definition, Schema, Target};

/// With more new messages than this, renames are not searched for.
const MAX_CAME: usize = 5_000;

impl OneSided {
    /// Finds removed messages that the reader has under another name or in an import, and adds that name to their
    /// findings.
    pub fn note(&self, reported: &mut [Finding], same: &mut Equivalence, reader: &Schema, writer: &Schema) {
        if self.removed.is_empty() || self.added.len() > MAX_CAME {
            return;
        }
        let of_name = by_name(reader);
        let parts = parts(writer);
        let mut of_fields: HashMap<Vec<(i32, &str)>, Vec<MessageNode<'_>>> = HashMap::new();
        for message in self.added.iter().rev().filter_map(|target| message(reader, *target)) {
            of_fields.entry(fields(&message)).or_default().push(message);
        }
        for (at, target) in &self.removed {
            if same.is_spent() {
                return;
            }
            let (Some(difference), Some(removed)) = (reported.get_mut(*at), message(writer, *target)) else { continue };
            let mut elsewhere = of_name.get(&*removed.node.definition.name).into_iter().flatten().copied();
            let imported = elsewhere.clone().find(|is| has_full_name(reader, is, writer, &removed));
            let found = elsewhere.find(|is| same.is_one(*is, removed)).or_else(|| {
                let renamed = of_fields.get_mut(&fields(&removed))?;
                renamed.pop_if(|is| same.is_one(*is, removed))
            });
            match found {
                Some(found) => {
                    difference.harm = Impact::None;
                    difference.facts.reader = name_in(reader, found.node.definition).into();
                }
                None => {
                    // A message that is only a field type is harmless to remove: readers skip that field, or it has its
                    // own finding.
                    if is_part(&removed, &parts) {
                        difference.harm = Impact::None;
                    }
                    difference.facts.reader =
                        imported.map_or_else(String::new, |is| name_in(reader, is.node.definition)).into();
                }
            }
        }
    }
}

/// Whether an imported message has the removed one's full name.
fn has_full_name(reader: &Schema, is: &MessageNode<'_>, writer: &Schema, removed: &MessageNode<'_>) -> bool {
    let (is, removed) = (is.node.definition, removed.node.definition);
    !reader.declares(is)
        && is.local_name == removed.local_name
        && reader.file(is).package == writer.file(removed).package
}

/// Returns a message's name within the schema. An imported message gets its full name, with a leading dot.
fn name_in(schema: &Schema, message: &Definition) -> String {
    match (schema.declares(message), &*schema.file(message).package) {
        (true, _) => message.local_name.to_string(),
        (false, "") => format!(".{}", message.local_name),
        (false, package) => format!(".{package}.{}", message.local_name),
    }
}

/// The messages that are only used as field types. The first message always counts as a record type.
fn parts(schema: &Schema) -> HashSet<Target> {
    let all = messages(&crate::compat::check::protobuf::node::all(schema));
    let held = all.iter().flat_map(|of| {
        let around = &*of.node.definition.local_name;
        let targets = of.message.all_fields().filter_map(|field| field.field_type.target());
        targets.filter(move |target| !is_within(around, &Node::new(schema, *target).definition.local_name))
    });
    let mut parts: HashSet<Target> = held.collect();
    if let Some(first) = messages(&own(schema)).first() {
        parts.remove(&first.node.target);
    }
    parts
}

/// Whether `name` is the message `outer` or a type nested in it.
fn is_within(name: &str, outer: &str) -> bool {
    name.strip_prefix(outer).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
}

/// Whether a message and its nested messages are only used as field types.
fn is_part(removed: &MessageNode<'_>, parts: &HashSet<Target>) -> bool {
    let mut next = vec![*removed];
    while let Some(message) = next.pop() {
        if !parts.contains(&message.node.target) {
            return false;
        }
        next.extend(messages(&message.nested()));
    }
    true
}

fn by_name(schema: &Schema) -> HashMap<&str, Vec<MessageNode<'_>>> {
    let mut of_name: HashMap<&str, Vec<MessageNode<'_>>> = HashMap::new();
    for message in messages(&crate::compat::check::protobuf::node::all(schema)) {
        of_name.entry(&message.node.definition.name).or_default().push(message);
    }
    of_name
}

fn message(schema: &Schema, target: Target) -> Option<MessageNode<'_>> {
    messages(&[Node::new(schema, target)]).pop()
}

/// The number and name of each field.
fn fields<'a>(of: &MessageNode<'a>) -> Vec<(i32, &'a str)> {
    let mut fields: Vec<_> = of.message.all_fields().map(|one| (one.number, &*one.name)).collect();
    fields.sort_unstable();
    fields
}
