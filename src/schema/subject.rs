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
            name.strip_prefix(":.").is_some_and(|rest| rest.split_once(':').is_none_or(|it| it.1.is_empty()));
        if is_context || ["__GLOBAL", "__EMPTY"].contains(&name) || name.starts_with(":.__GLOBAL:") {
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
        Some(self.0.strip_prefix(":.")?.split_once(':')?.0).filter(|context| !context.is_empty())
    }

    /// The name within its context.
    pub(crate) fn without_context(&self) -> &str {
        self.0.strip_prefix(":.").and_then(|rest| rest.split_once(':')).map_or(&self.0, |(_, name)| name)
    }

    /// The full name of a subject that this one references. An unqualified name is in this subject's context.
    pub(crate) fn qualify(&self, referenced: &str) -> String {
        match self.context() {
            Some(context) if !referenced.starts_with(":.") => format!(":.{context}:{referenced}"),
            _ => referenced.strip_prefix(":.:").unwrap_or(referenced).to_owned(),
        }
    }

    /// The name for messages, with invisible characters escaped.
    pub fn shown(&self) -> Cow<'_, str> {
        sanitize::name(&self.0)
    }

    /// The name without the default context, which a registry adds by itself: `:.:orders` is `orders`.
    pub fn without_default_context(&self) -> &str {
        match self.0.strip_prefix(":.:") {
            Some("") | None => &self.0,
            Some(rest) => rest,
        }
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
