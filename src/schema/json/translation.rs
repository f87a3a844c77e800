//! The differences between releases in how Confluent loads the drafts 2019-09 and 2020-12.
//!
//! Source: <https://github.com/confluentinc/schema-registry/blob/v8.4.2/json-schema-provider/src/main/java/io/confluent/kafka/schemaregistry/json/schema/SchemaTranslator.java>

/// The behaviour of a release's translation from json-sKema's model to the checker's.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Translation {
    /// A keyword joins its type in a list of types, also if a sibling such as `format` or `enum` belongs to none.
    pub always_merges_into_types: bool,
    /// `default: null` is a default.
    pub keeps_null_default: bool,
    /// A `default` beside a lone `$ref` is kept.
    pub keeps_default_of_reference: bool,
    /// The `$id` of the root is kept.
    pub keeps_root_id: bool,
}

impl Translation {
    /// Up to 8.4.0.
    pub const OLDER: Translation = Translation {
        always_merges_into_types: false,
        keeps_null_default: false,
        keeps_default_of_reference: false,
        keeps_root_id: false,
    };

    /// From 8.4.1.
    pub const NEWER: Translation = Translation {
        always_merges_into_types: true,
        keeps_null_default: true,
        keeps_default_of_reference: true,
        keeps_root_id: true,
    };
}
