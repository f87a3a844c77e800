//! A schema with the texts of its references: the input of every question about consumers. Pure.

use std::sync::Arc;

use crate::api::{ImportedSchema, SchemaType};
use crate::compat::consumer;
use crate::compat::formats::{Parsed, Unreadable};
use crate::reconcile::history::references::{NamedReference, borrowed};
use crate::registry::Stored;
use crate::schema::encoding::without_mark;
use crate::schema::{Reading, SchemaId, Version};

#[derive(Clone, Debug)]
pub struct ConsumerSchema {
    pub schema_type: SchemaType,
    pub text: Arc<str>,
    /// Direct and indirect references.
    pub references: Vec<NamedReference>,
    pub reading: Reading,
}

impl ConsumerSchema {
    /// A registered version, which is parsed leniently.
    pub fn stored(stored: &Stored, references: Vec<NamedReference>) -> ConsumerSchema {
        ConsumerSchema {
            schema_type: stored.schema_type,
            text: stored.text.clone(),
            references,
            reading: Reading::Stored,
        }
    }

    /// Adds a consumer's own copies of other schemas. They belong to no subject.
    pub fn with_imports(mut self, imports: &[ImportedSchema]) -> ConsumerSchema {
        let named = |import: &ImportedSchema| NamedReference {
            name: import.name.clone(),
            stored: Stored {
                subject: String::new(),
                version: Version::FIRST,
                id: SchemaId(0),
                schema_type: self.schema_type,
                text: without_mark(&import.schema).into(),
                references: Vec::new(),
                properties: Default::default(),
            },
        };
        let imported: Vec<_> = imports.iter().map(named).collect();
        self.references.retain(|referenced| imports.iter().all(|import| import.name != referenced.name));
        self.references.extend(imported);
        self
    }

    pub fn parse(&self) -> Result<Parsed, Unreadable> {
        consumer::parse(self.schema_type, &self.text, &borrowed(&self.references), self.reading)
    }

    /// Whether it is known to read all data of `writer`, whatever a registry's rules say.
    pub fn reads_data_of(&self, writer: &ConsumerSchema) -> bool {
        let (Ok(reader), Ok(writer)) = (self.parse(), writer.parse()) else { return false };
        !consumer::problems(&reader, &writer).iter().any(consumer::Problem::may_prevent_reading)
    }

    /// The fields that it declares as a reader. None if they are unknown.
    pub fn declared_fields(&self) -> Option<consumer::FieldKeys> {
        let referenced = self.references.iter().map(|named| &*named.stored.text);
        consumer::declared_fields(&self.parse().ok()?, referenced.chain([&*self.text]))
    }

    /// The version of a subject that this schema references, directly or indirectly.
    pub fn referenced_version(&self, subject: &str) -> Option<Version> {
        self.references.iter().find(|named| named.stored.subject == subject).map(|named| named.stored.version)
    }

    pub fn bytes(&self) -> usize {
        self.text.len() + self.references.iter().map(|reference| reference.stored.text.len()).sum::<usize>()
    }
}
