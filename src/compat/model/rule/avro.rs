//! The incompatibility types of the Avro library. All are breaking.

/// An incompatibility type of the Avro library.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Rule {
    /// The names differ, and the reader has no alias for the writer's.
    NameMismatch,
    /// The sizes of two fixed types differ.
    SizeMismatch,
    /// The reader's enum lacks some of the writer's symbols, and has no default.
    MissingSymbols,
    /// The writer lacks a field that has no default in the reader.
    MissingDefault,
    /// The types are of different kinds, or are primitives without a promotion.
    TypeMismatch,
    /// No branch of the reader's union reads what the writer may write.
    MissingBranch,
    /// Java's checker throws, which registries report as incompatible. The rule name is ours.
    Exception,
}

impl Rule {
    /// The rule's name as Java's Avro library reports it.
    pub fn name(self) -> &'static str {
        match self {
            Rule::NameMismatch => "NAME_MISMATCH",
            Rule::SizeMismatch => "FIXED_SIZE_MISMATCH",
            Rule::MissingSymbols => "MISSING_ENUM_SYMBOLS",
            Rule::MissingDefault => "READER_FIELD_MISSING_DEFAULT_VALUE",
            Rule::TypeMismatch => "TYPE_MISMATCH",
            Rule::MissingBranch => "MISSING_UNION_BRANCH",
            Rule::Exception => "EXCEPTION",
        }
    }
}
