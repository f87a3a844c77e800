//! The texts that a schema was parsed from.

use super::translation::Translation;
use crate::schema::reference::Reference;

/// The texts that a schema was read from.
#[derive(Clone, Debug, Default)]
pub(crate) struct Source {
    pub(super) text: Box<str>,
    /// The name and text of each reference.
    pub(super) references: Box<[(Box<str>, Box<str>)]>,
    pub(super) translation: Translation,
}

impl Source {
    pub(crate) fn of(text: &str, references: &[Reference<'_>], translation: Translation) -> Source {
        let references = references.iter().map(|reference| (reference.name.into(), reference.text.into()));
        Source { text: text.into(), references: references.collect(), translation }
    }

    pub(super) fn references(&self) -> Vec<Reference<'_>> {
        self.references.iter().map(|(name, text)| Reference { name, text }).collect()
    }
}
