//! Versions and settings in a form that does not depend on the product. Backup files store these types.

use std::fmt;

use serde::{Deserialize, Serialize};
use serde_json::Value;
use sha2::{Digest, Sha256};
use wildmatch::WildMatch;

use crate::api::SchemaType;
use crate::registry::admin::SettingsScope;
use crate::registry::settings::Settings;
use crate::registry::{Stored, StoredReference};
use crate::schema::Subject;
use crate::schema::{SchemaId, Version};

/// The scope of `/config` and `/mode`. It covers the default context.
pub const GLOBAL: &str = "";
/// The scope above all contexts.
pub const ALL_CONTEXTS: &str = Subject::ALL_CONTEXTS;

/// The subject, in each context, of the placeholders with which a restore reserves ids.
pub const RESERVED_IDS: &str = "schema-registrar.reserved-ids";

pub const IMPORT: &str = "IMPORT";
pub const READONLY_OVERRIDE: &str = "READONLY_OVERRIDE";
pub const READWRITE: &str = "READWRITE";

/// A version with everything that is needed to import it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ArchivedVersion {
    pub subject: String,
    pub version: i64,
    pub id: i64,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub guid: Option<String>,
    /// Apicurio's id of the version. Its own serializers can write that into messages instead.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub global_id: Option<i64>,
    pub schema_type: SchemaType,
    pub schema: String,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub references: Vec<ArchivedReference>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub metadata: Option<Value>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rule_set: Option<Value>,
    pub deleted: bool,
    /// Whether the registry has to normalize the text. A text that was read from a registry never needs that.
    #[serde(skip)]
    pub normalize: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ArchivedReference {
    pub name: String,
    /// An unqualified name is in the context of the referring version.
    pub subject: String,
    pub version: i64,
    /// The id that the referenced version must have. Only a Schema's status records it.
    #[serde(skip)]
    pub id: Option<i64>,
}

/// The full name of a subject, and a version number.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub struct VersionKey {
    pub subject: String,
    pub version: i64,
}

impl fmt::Display for VersionKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?} version {}", self.subject, self.version)
    }
}

impl ArchivedVersion {
    /// None if its number is not that of a version.
    pub fn into_stored(self) -> Option<Stored> {
        let reference = |ArchivedReference { name, subject, version, .. }| StoredReference {
            name,
            subject,
            version: Version::new(version),
        };
        Some(Stored {
            subject: self.subject,
            version: Version::new(self.version)?,
            id: SchemaId(self.id),
            schema_type: self.schema_type,
            text: self.schema.into(),
            references: self.references.into_iter().map(reference).collect(),
            properties: Default::default(),
        })
    }

    pub fn key(&self) -> VersionKey {
        VersionKey { subject: self.subject.clone(), version: self.version }
    }

    /// Equal for versions that have the same type, text and references.
    pub fn content_digest(&self) -> u128 {
        digest(&(self.schema_type, &self.schema, self.referenced().collect::<Vec<_>>()))
    }

    /// The version that one of its references points to.
    pub fn target_of(&self, reference: &ArchivedReference) -> VersionKey {
        let subject = match reference.subject.strip_prefix(Subject::DEFAULT_CONTEXT) {
            Some(in_default_context) => in_default_context.to_owned(),
            None if Subject::has_context_prefix(&reference.subject) => reference.subject.clone(),
            None => format!("{}{}", context_scope(&self.subject), reference.subject),
        };
        VersionKey { subject, version: reference.version }
    }

    /// The versions that it references by number.
    pub fn referenced(&self) -> impl Iterator<Item = VersionKey> {
        self.references.iter().filter(|reference| reference.version > 0).map(|reference| self.target_of(reference))
    }
}

/// The settings that one scope has of its own.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct OwnSettings {
    #[serde(default, skip_serializing_if = "Settings::is_empty")]
    pub config: Settings,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mode: Option<String>,
}

/// The scope of a subject's context, such as `:.eu:`, or [`GLOBAL`] for the default context.
pub fn context_scope(subject: &str) -> &str {
    match Subject::split_context(subject) {
        None | Some(("", _)) => GLOBAL,
        Some((_, name)) => &subject[..subject.len() - name.len()],
    }
}

/// The scope in which a subject's ids are unique.
pub fn id_space(subject: &str, has_contexts: bool) -> &str {
    if has_contexts { context_scope(subject) } else { GLOBAL }
}

pub fn matches_any(patterns: &[String], subject: &str) -> bool {
    patterns.iter().any(|pattern| WildMatch::new(pattern).matches(subject))
}

/// A hash of a value's JSON.
pub fn digest(value: &impl Serialize) -> u128 {
    let hash = Sha256::digest(serde_json::to_vec(value).unwrap_or_default());
    hash.iter().take(16).fold(0, |digest, byte| digest << 8 | u128::from(*byte))
}

/// Whether a scope is a subject, and not the registry or a context.
pub fn is_subject(scope: &str) -> bool {
    context_scope(scope) != scope
}

/// Names a scope in a message.
pub fn describe_scope(scope: &str) -> String {
    match scope {
        GLOBAL => "the registry".to_owned(),
        _ if is_subject(scope) => format!("subject {scope:?}"),
        _ => format!("context {scope:?}"),
    }
}

/// A scope that requests can address.
pub(in crate::registry) enum Addressed<'a> {
    Wide(SettingsScope<'a>),
    Subject(Subject),
}

impl<'a> Addressed<'a> {
    /// None for a subject name that cannot be put in a URL.
    pub fn parse(scope: &'a str) -> Option<Addressed<'a>> {
        match scope {
            GLOBAL => Some(Addressed::Wide(SettingsScope::Global)),
            _ if is_subject(scope) => Subject::parse(scope).ok().map(Addressed::Subject),
            _ => Subject::split_context(scope).map(|(context, _)| Addressed::Wide(SettingsScope::Context(context))),
        }
    }

    pub fn scope(&self) -> SettingsScope<'_> {
        match self {
            Addressed::Wide(scope) => *scope,
            Addressed::Subject(subject) => SettingsScope::Subject(subject),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[rstest::rstest]
    #[case::default_context("orders", "money", "money")]
    #[case::own_context(":.eu:orders", "money", ":.eu:money")]
    #[case::other_context("orders", ":.eu:money", ":.eu:money")]
    #[case::explicit_default_context(":.eu:orders", ":.:money", "money")]
    fn a_reference_is_relative_to_the_context(#[case] from: &str, #[case] to: &str, #[case] expected: &str) {
        let referrer = ArchivedVersion { subject: from.into(), ..ArchivedVersion::default() };
        let reference = ArchivedReference { subject: to.into(), ..ArchivedReference::default() };
        assert_eq!(referrer.target_of(&reference).subject, expected);
    }
}
