//! The differences between registries' Avro parsers.

/// The behaviour of a registry's Avro parser.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ParsingRules {
    /// The Avro library that the registry parses with.
    pub library: Library,
    /// `{"type": "Name"}` resolves to that type (Java up to 1.12.1).
    pub unwraps_names: bool,
    /// A new schema must have a value of finite size (Confluent from 8.4.1).
    pub needs_finite_value: bool,
    /// The validation of a new schema and its references.
    pub new: Checks,
    /// The validation of a stored schema.
    pub stored: Checks,
}

/// The libraries that registries parse with.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Library {
    /// Java 1.11: rejects forward references.
    Java1_11,
    /// Java 1.12: names may come later, and an equal definition may be repeated.
    Java1_12,
    /// Python 1.12: like Java 1.11, but with namespace-only lookup, literal aliases, no comments, and no validation of
    /// defaults or field names.
    Python1_12,
}

/// The optional validations of a parser.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Checks {
    /// The letters allowed in names.
    pub letters: Letters,
    /// Type aliases must be valid names.
    pub aliases: bool,
    /// Namespace parts must be valid names.
    pub namespaces: bool,
    /// Defaults must be valid for their types.
    pub defaults: bool,
}

impl Checks {
    /// The most lenient checks: only names are validated, and they may use letters of any script.
    pub const FEWEST: Checks = Checks { letters: Letters::Any, aliases: false, namespaces: false, defaults: false };
    /// All validations.
    pub const ALL: Checks = Checks { letters: Letters::Ascii, aliases: true, namespaces: true, defaults: true };
}

/// Which letters names are made of.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Letters {
    /// A to Z, as the specification says.
    Ascii,
    /// Letters of any script within the Basic Multilingual Plane, which is what Java's `char` can hold.
    Any,
}
