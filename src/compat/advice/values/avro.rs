//! The outline of an Avro schema.

use std::collections::HashMap;
use std::rc::Rc;

use super::outline::{BOOLEAN, Content, Field, Link, NUMBER, OBJECT, Outline, Record, TEXT};
use crate::api::SchemaType;
use crate::compat::decoding::avro::logical::{applied_type, unit_of};
use crate::schema::avro::{self, Kind, Primitive, Schema, TypeId};

pub(super) fn outline(schema: &Schema) -> Outline {
    let mut builder = Builder { schema, found: Vec::new(), positions: HashMap::new() };
    let roots = builder.content(schema.root()).links;
    let mut records = Vec::new();
    while let Some(record) = builder.found.get(records.len()).copied() {
        records.push(builder.record(record));
    }
    Outline { format: SchemaType::Avro, records, roots, is_cut: false }
}

struct Builder<'s> {
    schema: &'s Schema,
    found: Vec<&'s avro::Record>,
    positions: HashMap<TypeId, usize>,
}

impl Builder<'_> {
    fn record(&mut self, record: &avro::Record) -> Record {
        let name: Rc<str> = record.name.full().into();
        let field = |(at, field): (usize, &avro::Field)| {
            let mut content = Content::default();
            content.add(self.content(field.kind), "/type", false);
            Field {
                name: field.name.clone(),
                aliases: field.aliases.to_vec(),
                number: None,
                owner: Some(name.clone()),
                step: format!("/fields/{at}"),
                default: field.default.clone(),
                declaration: 0,
                avro_type: Some(field.kind),
                content,
            }
        };
        let fields = record.fields.iter().enumerate().map(field).collect();
        Record { name: Some(name), aliases: record.aliases.iter().map(Into::into).collect(), fields }
    }

    /// The parser limits how deep this recurses.
    fn content(&mut self, id: TypeId) -> Content {
        let mut content = Content { units: unit_of((self.schema, id)).into_iter().collect(), ..Content::default() };
        match self.schema.kind(id) {
            _ if matches!(applied_type((self.schema, id)), Some("decimal" | "big-decimal")) => content.kinds = NUMBER,
            Kind::Primitive(Primitive::Null) | Kind::Unresolved(_) => {}
            Kind::Primitive(Primitive::Boolean) => content.kinds = BOOLEAN,
            Kind::Primitive(Primitive::String | Primitive::Bytes) | Kind::Enum(_) | Kind::Fixed(_) => {
                content.kinds = TEXT
            }
            Kind::Primitive(_) => content.kinds = NUMBER,
            Kind::Array(items) => content.add(self.content(*items), "/items", true),
            Kind::Map(values) => {
                content.kinds = OBJECT;
                content.add(self.content(*values), "/values", false);
            }
            Kind::Union(branches) => {
                for (at, branch) in branches.iter().enumerate() {
                    content.add(self.content(*branch), &format!("/{at}"), false);
                }
            }
            Kind::Record(record) => {
                let position = self.positions.entry(id).or_insert_with(|| {
                    self.found.push(record);
                    self.found.len() - 1
                });
                (content.kinds, content.links) = (OBJECT, vec![Link::to(*position)]);
            }
        }
        content
    }
}
