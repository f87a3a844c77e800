//! Validation and equivalence of subject names.

use std::borrow::Cow;
use std::fmt;
use std::sync::Arc;

use super::sanitize;

/// The maximum subject length in bytes. Apicurio accepts 255 characters and rejects 600.
pub const MAX_SUBJECT_BYTES: usize = 1024;

/// A validated subject name. It can be created only through [`Subject::parse`].
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Subject(Arc<str>);

/// Why a name cannot be a subject.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SubjectError {
    /// Nothing, or only white space.
    #[error("the subject is empty; name one, such as orders-value")]
    Empty,
    /// Longer than any registry accepts.
    #[error("the subject has {bytes} bytes; the limit is {MAX_SUBJECT_BYTES}")]
    TooLong {
        /// The length in bytes.
        bytes: usize,
    },
    /// A control character. Confluent rejects it with error 42208, and Karapace stores a subject that it cannot read
    /// back.
    #[error("the subject has a control character at byte {at}; registries cannot address it")]
    ControlCharacter {
        /// The byte offset of the character.
        at: usize,
    },
    /// A name that Confluent reserves for the settings of a whole context or registry.
    #[error("{0:?} is reserved for the settings of a whole context or registry; name a single subject")]
    Reserved(String),
    /// The name is `.` or `..`, which URL parsers remove from a path.
    #[error("the subject {0} cannot be addressed in a URL; choose another")]
    DotSegment(String),
}

/// A name that starts with this names its context, as in `:.eu:orders`.
const CONTEXT_START: &str = ":.";

/// These take any name, because a registry's answers and a status may have names that are no valid subjects.
impl Subject {
    /// The explicit prefix of the default context: `:.:orders` is `orders`.
    pub(crate) const DEFAULT_CONTEXT: &str = ":.:";

    /// The scope above all contexts.
    pub(crate) const ALL_CONTEXTS: &str = ":.__GLOBAL:";

    /// Whether a name starts with a context, which may be the default one.
    pub(crate) fn has_context_prefix(name: &str) -> bool {
        name.starts_with(CONTEXT_START)
    }

    /// Splits `:.eu:orders` into `eu` and `orders`. The default context is empty. None without a whole prefix.
    pub(crate) fn split_context(name: &str) -> Option<(&str, &str)> {
        name.strip_prefix(CONTEXT_START)?.split_once(':')
    }

    /// Such as `:.eu:`, which also addresses the context's own settings.
    pub(crate) fn context_prefix(context: &str) -> String {
        format!("{CONTEXT_START}{context}:")
    }

    pub(crate) fn strip_default_context(name: &str) -> &str {
        name.strip_prefix(Subject::DEFAULT_CONTEXT).unwrap_or(name)
    }
}

impl Subject {
    /// Accepts any name that a registry can store and address.
    pub fn parse(name: &str) -> Result<Subject, SubjectError> {
        if name.trim().is_empty() {
            return Err(SubjectError::Empty);
        }
        if name.len() > MAX_SUBJECT_BYTES {
            return Err(SubjectError::TooLong { bytes: name.len() });
        }
        if let Some((at, _)) = name.char_indices().find(|(_, character)| character.is_control()) {
            return Err(SubjectError::ControlCharacter { at });
        }
        // Confluent applies a setting for `:.name:` or `:.name` to the whole context.
        let is_context =
            Subject::has_context_prefix(name) && Subject::split_context(name).is_none_or(|(_, rest)| rest.is_empty());
        if is_context || ["__GLOBAL", "__EMPTY"].contains(&name) || name.starts_with(Subject::ALL_CONTEXTS) {
            return Err(SubjectError::Reserved(name.to_owned()));
        }
        if name == "." || name == ".." {
            return Err(SubjectError::DotSegment(name.to_owned()));
        }
        Ok(Subject(name.into()))
    }

    /// The name as written.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// The name of the context, unless it is the default one.
    pub(crate) fn context(&self) -> Option<&str> {
        let (context, _) = Subject::split_context(&self.0)?;
        (!context.is_empty()).then_some(context)
    }

    /// The name within its context.
    pub(crate) fn without_context(&self) -> &str {
        Subject::split_context(&self.0).map_or(&self.0, |(_, name)| name)
    }

    /// The full name of a subject that this one references. An unqualified name is in this subject's context.
    pub(crate) fn qualify(&self, referenced: &str) -> String {
        match self.context() {
            Some(context) if !Subject::has_context_prefix(referenced) => Subject::context_prefix(context) + referenced,
            _ => Subject::strip_default_context(referenced).to_owned(),
        }
    }

    /// The name for messages, with invisible characters escaped.
    pub fn shown(&self) -> Cow<'_, str> {
        sanitize::name(&self.0)
    }

    /// The name without the default context, which a registry adds by itself: `:.:orders` is `orders`.
    pub fn without_default_context(&self) -> &str {
        Subject::strip_default_context(&self.0)
    }
}

/// The raw name. Messages use [`Subject::shown`].
impl fmt::Display for Subject {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[rstest::rstest]
    #[case("orders", "money", "money")]
    #[case(":.:orders", "money", "money")]
    #[case(":.shop:orders", "money", ":.shop:money")]
    #[case(":.shop:orders", ":.bank:money", ":.bank:money")]
    #[case(":.shop:orders", ":.:money", "money")]
    fn a_reference_inherits_the_context(#[case] from: &str, #[case] to: &str, #[case] expected: &str) {
        assert_eq!(Subject::parse(from).unwrap().qualify(to), expected);
    }
    use rstest::rstest;

    #[rstest]
    #[case::plain("orders-value")]
    #[case::slash_colon_plus_percent_hash("a/b:c+d%e#f")]
    #[case::space_inside("my orders")]
    #[case::not_ascii("größe-値")]
    #[case::in_a_context(":.ctx:orders")]
    fn accepts_subject_names_that_registries_accept(#[case] name: &str) {
        assert_eq!(Subject::parse(name).unwrap().as_str(), name);
    }

    #[rstest]
    #[case::empty("", SubjectError::Empty)]
    #[case::blank("  ", SubjectError::Empty)]
    #[case::newline("a\nb", SubjectError::ControlCharacter { at: 1 })]
    #[case::next_line("a\u{85}", SubjectError::ControlCharacter { at: 1 })]
    #[case::reserved("__GLOBAL", SubjectError::Reserved("__GLOBAL".into()))]
    #[case::dots("..", SubjectError::DotSegment("..".into()))]
    fn rejects_empty_reserved_and_unaddressable_subject_names(#[case] name: &str, #[case] error: SubjectError) {
        assert_eq!(Subject::parse(name), Err(error));
    }

    #[test]
    fn default_context_prefix_is_removed() {
        assert_eq!(Subject::parse(":.:orders").unwrap().without_default_context(), "orders");
    }
}
