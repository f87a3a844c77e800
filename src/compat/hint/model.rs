//! The inputs and the result of suggesting a fix.

use crate::api::{Level, SchemaType};
use crate::compat::formats::Parsed;
use crate::compat::model::profile::{Policy, Profile};
use crate::schema::{Reference, Version};

/// An edit to the new schema that may fix a violation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fix {
    /// The description, such as `add a default to field "currency"`.
    pub hint: String,
    /// The edited schema text.
    pub text: String,
}

/// The new schema to suggest fixes for.
#[derive(Clone, Copy, Debug)]
pub struct Candidate<'a> {
    /// The schema format.
    pub schema_type: SchemaType,
    /// The schema text.
    pub text: &'a str,
    /// The referenced schemas.
    pub references: &'a [Reference<'a>],
}

/// An earlier version that the candidate is compared with.
#[derive(Clone, Copy, Debug)]
pub struct Older<'a> {
    /// The version number.
    pub version: Version,
    /// The parsed schema.
    pub schema: &'a Parsed,
    /// The schema text.
    pub text: &'a str,
    /// The display name, such as `version 3` or `the old schema`.
    pub name: &'a str,
}

/// The settings under which a fix must be compatible.
#[derive(Clone, Copy, Debug)]
pub struct Terms<'a> {
    /// The effective compatibility level.
    pub level: Level,
    /// The registry's rules.
    pub profile: &'a Profile,
    /// The subject's JSON Schema compatibility policy.
    pub policy: Policy,
}

impl Terms<'_> {
    /// Returns the effective policy. Some registry releases support only STRICT.
    pub(crate) fn effective_policy(&self) -> Policy {
        self.profile.json.map_or(Policy::Strict, |rules| rules.policy(self.policy))
    }
}
