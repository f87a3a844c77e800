//! The schemas that a policy judges.

use std::sync::Arc;

use super::scope::PolicyScope;
use super::tags::FieldTags;
use crate::api::SchemaType;
use crate::compat::formats::{self, Parsed};
use crate::compat::model::profile::DEFAULT_PROFILE;
use crate::schema::{Reading, Reference};

/// A version of a subject, or a candidate for one.
#[derive(Clone, Debug)]
pub struct Version {
    /// Its name in messages, such as `version 3`.
    pub name: String,
    pub schema_type: SchemaType,
    pub text: Arc<str>,
    /// Whether the text was converted from Avro IDL, in which a fix is written differently.
    pub is_from_idl: bool,
    /// Direct and indirect references, dependencies first.
    pub imports: Vec<Import>,
    /// The tags in its metadata.
    pub tags: FieldTags,
}

/// A referenced schema.
#[derive(Clone, Debug)]
pub struct Import {
    /// The name that the referring text uses.
    pub name: String,
    pub subject: String,
    /// None if it could not be read.
    pub text: Option<Arc<str>>,
}

/// What came before a candidate.
#[derive(Clone, Debug, Default)]
pub struct PriorVersions {
    /// The version that the candidate follows. Its violations do not count against the candidate.
    pub previous: Option<Version>,
    /// Further versions that producers may be writing, such as one that was soft-deleted after `previous`.
    pub rivals: Vec<Version>,
    /// All other versions, newest first. Only a transitive level needs them.
    pub older: Vec<Version>,
    /// Why some versions that a comparison needs are unknown.
    pub gap: Option<String>,
    /// The live versions that already have the candidate's text.
    pub precedents: Vec<Precedent>,
}

/// A live version with the candidate's text and references.
#[derive(Clone, Debug)]
pub struct Precedent {
    /// The tags in its metadata.
    pub tags: FieldTags,
    /// The policies of the other Schema that has it. None for a version of the candidate's own subject.
    pub elsewhere: Option<PolicyScope>,
}

impl Version {
    pub fn has_unread_import(&self) -> bool {
        self.imports.iter().any(|import| import.text.is_none())
    }

    pub(super) fn references(&self) -> Vec<Reference<'_>> {
        let with_text = self.imports.iter().filter_map(|import| Some((&import.name, import.text.as_deref()?)));
        with_text.map(|(name, text)| Reference { name, text }).collect()
    }

    /// Parses it as leniently as a stored version, because other checks reject an invalid text.
    pub(super) fn parse(&self) -> Result<Parsed, String> {
        if let Some(import) = self.imports.iter().find(|import| import.text.is_none()) {
            return Err(import.why_unread());
        }
        formats::read(self.schema_type, &self.text, &self.references(), Reading::Stored, DEFAULT_PROFILE)
            .map_err(|error| error.to_string())
    }
}

impl Import {
    pub(super) fn why_unread(&self) -> String {
        format!("the text of reference {:?} is not known", self.name)
    }
}
