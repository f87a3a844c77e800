//! The input of the entry point: a schema that is not parsed yet.

use crate::api::SchemaType;
use crate::schema::Reference;

/// A schema's text, with its format and the schemas that it references.
#[derive(Clone, Copy, Debug)]
pub struct SchemaText<'a> {
    pub(super) schema_type: SchemaType,
    pub(super) text: &'a str,
    pub(super) references: &'a [Reference<'a>],
}

impl<'a> SchemaText<'a> {
    /// A schema without references.
    pub fn new(schema_type: SchemaType, text: &'a str) -> SchemaText<'a> {
        SchemaText { schema_type, text, references: &[] }
    }

    /// Sets the referenced schemas, including indirect ones. The engine never fetches any.
    #[must_use]
    pub fn with_references(self, references: &'a [Reference<'a>]) -> SchemaText<'a> {
        SchemaText { references, ..self }
    }
}
