//! Referenced schemas and the parse mode.

/// A schema that another one refers to.
#[derive(Clone, Copy, Debug)]
pub struct Reference<'a> {
    /// The name that the referring schema uses: a full name, an import or a `$ref`.
    pub name: &'a str,
    /// Its text.
    pub text: &'a str,
}

impl<'a> Reference<'a> {
    /// A JSON Schema reference whose text is not known.
    pub(crate) fn by_name(name: &'a str) -> Reference<'a> {
        Reference { name, text: "{}" }
    }
}

/// The parse mode.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reading {
    /// Strict, as for a newly registered schema.
    New,
    /// Lenient, as for a stored schema.
    Stored,
}
