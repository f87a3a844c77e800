//! Whether the shared types of an Avro file are referenced or inlined, where `avroTypes` does not say. Pure.
//!
//! A subject keeps the form that it has, because some registries give the other form a new id. Any other is inlined.

use std::collections::HashMap;

use crate::api::SchemaType;
use crate::schema::{CanonicalForm, Fingerprint};

#[derive(Clone, Debug, Default)]
pub struct AvroForms {
    /// What a registry has, by the subject that a project gives the file.
    pub registered: HashMap<String, RegisteredForms>,
    /// Whether a file is referenced if neither a manifest nor a registry shows its form.
    pub assumes_references: bool,
}

#[derive(Clone, Debug, Default)]
pub struct RegisteredForms {
    pub is_latest_referenced: bool,
    /// For a subject that has changed its form: whether each version has references, by its inlined text.
    pub by_content: HashMap<Fingerprint, bool>,
}

impl AvroForms {
    /// For a command that matches or shows the files as they are written.
    pub fn as_written() -> AvroForms {
        AvroForms { assumes_references: true, ..AvroForms::default() }
    }

    /// Whether a subject's text has references. None if the registry has no version, or was not asked.
    pub fn is_referenced(&self, subject: &str, inlined: &str) -> Option<bool> {
        let forms = self.registered.get(subject)?;
        let of_version = || forms.by_content.get(&content_of(inlined)?).copied();
        let of_version = if forms.by_content.is_empty() { None } else { of_version() };
        Some(of_version.unwrap_or(forms.is_latest_referenced))
    }
}

/// The key of [`RegisteredForms::by_content`].
pub fn content_of(inlined: &str) -> Option<Fingerprint> {
    Some(CanonicalForm::read(SchemaType::Avro, inlined).ok()?.fingerprint())
}
