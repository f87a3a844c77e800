//! The outline of a Protobuf schema. Each message of the file itself is a root, because any may be sent.

use std::collections::HashMap;
use std::rc::Rc;

use super::outline::{BOOLEAN, Content, Field, Link, NUMBER, OBJECT, Outline, Record, TEXT};
use crate::api::SchemaType;
use crate::schema::protobuf::{self, Body, FieldType, Message, Scalar, Schema, Target, TypeId};

const NUMBER_WRAPPERS: [&str; 4] = ["Int32Value", "Int64Value", "FloatValue", "DoubleValue"];

pub(super) fn outline(schema: &Schema) -> Outline {
    let mut builder = Builder { schema, found: Vec::new(), positions: HashMap::new() };
    // A file without types stands for its imports.
    let own = schema.ids().filter(|id| schema.declares(schema.get(*id)) || schema.main().types.is_empty());
    let roots = own.flat_map(|id| builder.declared(id).links).collect();
    let mut records = Vec::new();
    while let Some((name, message)) = builder.found.get(records.len()).copied() {
        records.push(builder.record(name.into(), message));
    }
    Outline { format: SchemaType::Protobuf, records, roots, is_cut: false }
}

struct Builder<'s> {
    schema: &'s Schema,
    found: Vec<(&'s str, &'s Message)>,
    positions: HashMap<TypeId, usize>,
}

impl Builder<'_> {
    fn record(&mut self, name: Rc<str>, message: &Message) -> Record {
        let field = |field: &protobuf::Field| Field {
            name: field.name.clone(),
            number: Some(field.number),
            owner: Some(name.clone()),
            step: format!("/{}", field.number),
            content: self.content(&field.field_type),
            ..Field::default()
        };
        let fields = message.all_fields().map(field).collect();
        Record { name: Some(name), aliases: Vec::new(), fields }
    }

    fn content(&mut self, field_type: &FieldType) -> Content {
        match (field_type, field_type.target()) {
            (FieldType::Scalar(Scalar::Bool), _) => Content::of(BOOLEAN),
            (FieldType::Scalar(Scalar::String | Scalar::Bytes), _) => Content::of(TEXT),
            (FieldType::Scalar(_), _) => Content::of(NUMBER),
            (FieldType::Map(entry), _) => {
                let values = self.content(&entry.1);
                Content { kinds: values.kinds | OBJECT, ..values }
            }
            (_, Some(Target::Declared(id))) => self.declared(id),
            (FieldType::Named(named), _) if NUMBER_WRAPPERS.iter().any(|name| named.written.ends_with(name)) => {
                Content::of(NUMBER)
            }
            _ => Content::of(OBJECT),
        }
    }

    fn declared(&mut self, id: TypeId) -> Content {
        let definition = self.schema.get(id);
        let Body::Message(message) = &definition.body else { return Content::of(TEXT) };
        let position = self.positions.entry(id).or_insert_with(|| {
            self.found.push((&definition.local_name, message));
            self.found.len() - 1
        });
        Content { links: vec![Link::to(*position)], ..Content::of(OBJECT) }
    }
}
