//! What the Avro library names (compat.md §1.3). All of it breaks readers.

/// A difference that the library has a name for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Rule {
    /// Two named types have other names, and the reader's has no alias for the writer's.
    NameMismatch,
    /// Two fixed types are of other sizes.
    SizeMismatch,
    /// The reader's enum lacks symbols of the writer's, and has no default.
    MissingSymbols,
    /// The writer lacks a field of the reader, and that has no default.
    MissingDefault,
    /// Types of two kinds, or a primitive that is not promoted.
    TypeMismatch,
    /// No branch of the reader's union reads what the writer may write.
    MissingBranch,
    /// The library fails instead of answering, which registries take as incompatible. The name is ours.
    Exception,
}

impl Rule {
    /// As the library writes it.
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
