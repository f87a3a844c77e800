//! Structural equality of messages, ignoring their names and locations.

use std::collections::{HashMap, HashSet};

use super::node::{MessageNode, Node, messages};
use crate::schema::protobuf::{Body, Field, FieldType, Label, Message, Named, Schema, Target};

/// The limit on fields compared. Beyond it, messages count as different.
const MAX_WORK: usize = 1 << 18;

/// Memoized results for `(reader, writer)` pairs.
#[derive(Default)]
pub(crate) struct Equivalence {
    alike: HashSet<(Target, Target)>,
    unlike: HashSet<(Target, Target)>,
    /// Cached results of [`Equivalence::may_be_one`].
    akin: HashMap<(Target, Target), bool>,
    pub work: usize,
}

/// Pairs whose equality is still to be checked.
type Pairs<'a> = Vec<(MessageNode<'a>, MessageNode<'a>)>;

impl Equivalence {
    pub fn is_spent(&self) -> bool {
        self.work > MAX_WORK
    }

    /// Whether all fields have equal names, numbers, types and oneofs, recursively.
    pub fn is_same(&mut self, reader: MessageNode<'_>, writer: MessageNode<'_>) -> bool {
        let root = (reader.node.target, writer.node.target);
        let mut met = HashSet::new();
        let mut next = vec![(reader, writer)];
        while let Some((reader, writer)) = next.pop() {
            let pair = (reader.node.target, writer.node.target);
            if self.alike.contains(&pair) || !met.insert(pair) {
                continue;
            }
            self.work += 1 + reader.message.size() + writer.message.size();
            if self.is_spent() || self.unlike.contains(&pair) || !are_alike(&reader, &writer, &mut next) {
                self.unlike.extend([root, pair]);
                return false;
            }
        }
        self.alike.extend(met);
        true
    }

    /// Whether two messages are the same one, renamed or moved. Empty messages must also have the same name.
    pub fn is_one(&mut self, reader: MessageNode<'_>, writer: MessageNode<'_>) -> bool {
        let has_its_name = reader.node.definition.name == writer.node.definition.name;
        (has_its_name || writer.message.size() > 0) && self.is_same(reader, writer)
    }

    /// Whether two differing messages are similar enough to be versions of the same one. True once the budget is spent.
    pub fn may_be_one(&mut self, reader: MessageNode<'_>, writer: MessageNode<'_>) -> bool {
        let pair = (reader.node.target, writer.node.target);
        if let Some(known) = self.akin.get(&pair) {
            return *known;
        }
        self.work += reader.message.size() + writer.message.size();
        let may_be_one = self.is_spent() || have_much_in_common(reader.message, writer.message);
        self.akin.insert(pair, may_be_one);
        may_be_one
    }
}

/// Whether at least half of the shared numbers have equal names, or one message is empty.
fn have_much_in_common(reader: &Message, writer: &Message) -> bool {
    let names: HashMap<i32, &str> = writer.all_fields().map(|field| (field.number, &*field.name)).collect();
    let shared = reader.all_fields().filter_map(|field| Some((&*field.name, *names.get(&field.number)?)));
    let (same, others): (Vec<_>, Vec<_>) = shared.partition(|(is, was)| is == was);
    names.is_empty() || reader.size() == 0 || !same.is_empty() && same.len() >= others.len()
}

/// Compares one level, and queues referenced and nested messages.
fn are_alike<'a>(reader: &MessageNode<'a>, writer: &MessageNode<'a>, next: &mut Pairs<'a>) -> bool {
    let is_proto3 = |node: Node<'_>| node.schema.file(node.definition).proto3;
    let (after, before) = (fields(reader), fields(writer));
    let (inner, inner_before) = (messages(&reader.nested()), messages(&writer.nested()));
    let has_groups = !reader.message.groups.is_empty() || !writer.message.groups.is_empty();
    if is_proto3(reader.node) != is_proto3(writer.node)
        || has_groups
        || after.len() != before.len()
        || inner.len() != inner_before.len()
    {
        return false;
    }
    next.extend(inner.into_iter().zip(inner_before));
    let schemas = (reader.node.schema, writer.node.schema);
    after.iter().zip(&before).all(|((is, oneof), (was, old_oneof))| {
        let shape = |field: &Field| {
            let (is_repeated, is_required) =
                (field.label == Some(Label::Repeated), field.label == Some(Label::Required));
            (field.number, is_repeated, is_required, is_repeated && field.is_packed)
        };
        oneof == old_oneof
            && is.name == was.name
            && shape(is) == shape(was)
            && have_the_same_type(schemas, &is.field_type, &was.field_type, next)
    })
}

/// A message's fields in number order, each with the name of its oneof.
fn fields<'a>(of: &MessageNode<'a>) -> Vec<(&'a Field, Option<&'a str>)> {
    let placed = of.message.placed_fields().map(|(field, oneof)| (field, oneof.map(|oneof| &*oneof.name)));
    let mut fields: Vec<_> = placed.collect();
    fields.sort_by_key(|(field, _)| field.number);
    fields
}

fn have_the_same_type<'a>(
    schemas: (&'a Schema, &'a Schema),
    reader: &'a FieldType,
    writer: &'a FieldType,
    next: &mut Pairs<'a>,
) -> bool {
    match (reader, writer) {
        (FieldType::Scalar(is), FieldType::Scalar(was)) => is == was,
        (FieldType::Map(is), FieldType::Map(was)) => {
            have_the_same_type(schemas, &is.0, &was.0, next) && have_the_same_type(schemas, &is.1, &was.1, next)
        }
        (FieldType::Named(is), FieldType::Named(was)) => name_the_same(schemas, is, was, next),
        _ => false,
    }
}

fn name_the_same<'a>(schemas: (&'a Schema, &'a Schema), is: &Named, was: &Named, next: &mut Pairs<'a>) -> bool {
    let (Some(is), Some(was)) = (is.target, was.target) else { return is.written == was.written };
    let (is, was) = (Node::new(schemas.0, is), Node::new(schemas.1, was));
    match (&is.definition.body, &was.definition.body) {
        (Body::Message(message), Body::Message(before)) => {
            next.push((MessageNode { node: is, message }, MessageNode { node: was, message: before }));
            true
        }
        (Body::Enum(constants), Body::Enum(before)) => {
            let (after, before) = (constants.constants.iter(), before.constants.iter());
            after.map(|one| (one.number, &one.name)).eq(before.map(|one| (one.number, &one.name)))
        }
        _ => false,
    }
}
