//! Builds the graph of how a Protobuf reader decodes a writer's data. Top-level messages are paired by name, and
//! everything below them by number.

mod conventions;
mod enums;
mod numbers;
mod roots;
mod rules;
mod slots;

use std::collections::{HashMap, HashSet};

use super::cause::{Cause, Need};
use super::conventions::Convention;
use super::graph::{Graph, NodeId, Part, ROOT, Source, Step};
use super::text::quoted;
use crate::compat::decoding::protobuf::types::ResolvedType;
use crate::schema::protobuf::{Enum, Schema};
use enums::UnknownNumber;
pub(super) use numbers::numbered_fields;
use slots::{Container, Slot, Value};

/// The cost of indexing a field or an enum value, besides its name.
const BYTES_PER_MEMBER: usize = 64;

pub(super) fn resolve(reader: &Schema, writer: &Schema) -> Graph {
    let mut builder = Builder::default();
    builder.graph.add();
    let (roots, writer_roots) = (roots::roots(reader), roots::roots(writer));
    let namesakes = roots::namesakes(reader, &roots, writer, &writer_roots);
    let paired = namesakes.iter().flatten().copied().collect();
    builder.graph.rely_on(ROOT, conventions::of_file(writer, &writer_roots, &paired));
    let first_written = roots::top_level_messages(writer).first().copied();
    for (id, namesake) in roots.iter().zip(namesakes) {
        let (read, written) = (reader.get(*id), namesake.map(|id| writer.get(id)));
        let to = match Container::of(reader, read).zip(written.and_then(|written| Container::of(writer, written))) {
            Some((read, written)) => builder.pair(read, written),
            None => builder
                .graph
                .add_with(Cause::MessageMissing { name: quoted(&read.local_name), is_first: *id == roots[0] }),
        };
        if let Some(namesake) = namesake {
            builder.graph.rely_on(to, conventions::java_class((reader, *id), (writer, namesake)));
            if Some(namesake) == first_written {
                builder.graph.rely_on(to, Convention::FirstMessage);
            }
        }
        let source = written.filter(|_| writer_roots != namesake.as_slice());
        let source =
            source.map(|written| Source { name: written.local_name.to_string(), type_name: "message".to_owned() });
        builder.graph.link(
            ROOT,
            Step::Message { name: read.local_name.to_string(), is_in_path: roots.len() > 1, source },
            to,
        );
    }
    while let Some((node, read, written)) = builder.pending.pop() {
        builder.expand(node, read, written);
    }
    builder.graph
}

#[derive(Default)]
struct Builder<'s> {
    graph: Graph,
    /// The node of each pair of containers, by their addresses.
    nodes: HashMap<(usize, usize), NodeId>,
    /// The node of each pair of enums, which many fields may share.
    enums: HashMap<(*const Enum, *const Enum, UnknownNumber), NodeId>,
    pending: Vec<(NodeId, Container<'s>, Container<'s>)>,
}

impl<'s> Builder<'s> {
    fn pair(&mut self, reader: Container<'s>, writer: Container<'s>) -> NodeId {
        *self.nodes.entry((reader.address(), writer.address())).or_insert_with(|| {
            let node = self.graph.add();
            self.pending.push((node, reader, writer));
            node
        })
    }

    fn expand(&mut self, node: NodeId, reader: Container<'s>, writer: Container<'s>) {
        if self.graph.is_full() {
            return self.graph.report(node, Cause::TooComplex);
        }
        let (read, written) = (reader.slots(), writer.slots());
        self.graph.charge(written.iter().map(|slot| BYTES_PER_MEMBER + slot.name.len()).sum());
        // Registries accept duplicate numbers. The first wins on both sides.
        let by_number: HashMap<i32, &Slot<'s>> = written.iter().rev().map(|slot| (slot.number, slot)).collect();
        let mut message = rules::MessageRules::new(&read, &written, writer.is_proto3);
        let mut numbers = HashSet::new();
        for slot in read.iter().filter(|slot| numbers.insert(slot.number)) {
            let written = by_number.get(&slot.number);
            let to = match written {
                Some(written) => {
                    let mut causes = message.compare(slot, written);
                    // protoc generates the field names of a map entry, so ignore differences in them.
                    let is_entry = reader.is_map_entry() || writer.is_map_entry();
                    causes.retain(|cause| !is_entry || !matches!(cause, Cause::FieldName { .. }));
                    let field = self.field(slot, written, causes);
                    for convention in conventions::of_field(slot, written, writer.is_proto3) {
                        self.graph.rely_on(field, convention);
                    }
                    field
                }
                None => self.graph.add_with(Cause::missing(if slot.is_required() {
                    Need::Required
                } else {
                    Need::Optional
                })),
            };
            let step = match reader.is_map_entry() {
                true => Step::inside(if slot.number == 1 { Part::Keys } else { Part::Values }),
                false => {
                    let source = written.map(|slot| Source { name: slot.name.to_owned(), type_name: slot.type_name() });
                    Step::Field { name: slot.name.to_owned(), source }
                }
            };
            self.graph.link(node, step, to);
        }
    }

    /// Adds the node of a field that both sides have. `causes` are those that do not depend on its type.
    fn field(&mut self, reader: &Slot<'s>, writer: &Slot<'s>, mut causes: Vec<Cause>) -> NodeId {
        let node = self.graph.add();
        let mismatch = rules::compare_types(reader, writer);
        let content = match (reader.value, writer.value) {
            _ if mismatch.is_some() => None,
            // Treat an unchanged well-known type, such as Timestamp, as a single value without fields.
            (Value::Nested { container, is_well_known: true, .. }, Value::Nested { container: other, .. })
                if container.address() == other.address() =>
            {
                None
            }
            (Value::Nested { container, .. }, Value::Nested { container: other, .. }) => {
                Some(self.pair(container, other))
            }
            (Value::Enum { resolved, is_closed }, Value::Enum { resolved: other, .. }) => {
                let unknown = match (is_closed, reader.is_required()) {
                    (false, _) => UnknownNumber::Kept,
                    (true, false) => UnknownNumber::Unset,
                    (true, true) => UnknownNumber::Rejected,
                };
                self.enums(resolved, other, unknown)
            }
            _ => None,
        };
        // Comparing an enum with a scalar, or finding a default in it, scans its values.
        for value in [reader.value, writer.value] {
            if let Some(ResolvedType::Enum(_, of)) = value.resolved() {
                self.graph.charge(of.constants.len() / 4);
            }
        }
        if mismatch.as_ref().is_some_and(Cause::rejects_all) {
            causes.clear();
        }
        for cause in mismatch.into_iter().chain(causes) {
            self.graph.report(node, cause);
        }
        if let Some(content) = content {
            self.graph.link(node, Step::Branch { target: Some(0), label: String::new() }, content);
        }
        node
    }

    fn enums(&mut self, reader: ResolvedType<'s>, writer: ResolvedType<'s>, unknown: UnknownNumber) -> Option<NodeId> {
        let (ResolvedType::Enum(name, read), ResolvedType::Enum(other, written)) = (reader, writer) else {
            return None;
        };
        let graph = &mut self.graph;
        Some(*self.enums.entry((read, written, unknown)).or_insert_with(|| {
            if graph.is_full() {
                return graph.add_with(Cause::TooComplex);
            }
            let constants = read.constants.iter().chain(&written.constants);
            graph.charge(
                name.len() + other.len() + constants.map(|it| 4 * (BYTES_PER_MEMBER + it.name.len())).sum::<usize>(),
            );
            let node = graph.add();
            for cause in enums::compare((name, read), (other, written), unknown) {
                graph.report(node, cause);
            }
            node
        }))
    }
}
