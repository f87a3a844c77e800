//! Whether a registry has contexts and data contracts.

/// The features that [`Capabilities`](super::Capabilities), which cannot gain fields, does not cover.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Features {
    pub contexts: Contexts,
    pub contracts: Contracts,
}

/// The meaning of the prefix `:.name:` in a subject.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Contexts {
    /// It selects a context, which has its own ids, level and mode.
    Present,
    /// It is just the start of the name.
    Absent,
    /// The account may not find out. References are written for contexts, and no context's settings are used.
    Unknown,
}

/// The parts of a data contract that a registry accepts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Contracts {
    /// Metadata and rule sets. Some editions silently drop the rules.
    All,
    /// Only `metadata.properties`. Any other part fails the request.
    Properties,
    None,
}
