//! The inputs and the result of suggesting a fix.

use crate::api::{Level, SchemaType};
use crate::compat::formats::Parsed;
use crate::compat::model::profile::{Policy, Profile};
use crate::schema::{Reference, Version};

/// A change of the newer schema that may mend a difference.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mended {
    /// The change in words: `give currency a default`.
    pub hint: String,
    /// The schema's text with the change made.
    pub text: String,
}

/// The text of a newer schema.
#[derive(Clone, Copy, Debug)]
pub struct Candidate<'a> {
    /// Its type.
    pub schema_type: SchemaType,
    /// Its text.
    pub text: &'a str,
    /// What it refers to.
    pub references: &'a [Reference<'a>],
}

/// An older schema.
#[derive(Clone, Copy, Debug)]
pub struct Older<'a> {
    /// Its version.
    pub version: Version,
    /// What it says.
    pub schema: &'a Parsed,
    /// Its text.
    pub text: &'a str,
    /// What it is called: `version 3`, `the old schema`.
    pub name: &'a str,
}

/// What a change has to pass.
#[derive(Clone, Copy, Debug)]
pub struct Terms<'a> {
    /// The level in force.
    pub level: Level,
    /// The registry's rules.
    pub profile: &'a Profile,
    /// The subject's.
    pub policy: Policy,
}

impl Terms<'_> {
    /// Not every release knows another than the strict one.
    pub(crate) fn policy_in_force(&self) -> Policy {
        self.profile.json.map_or(Policy::Strict, |rules| rules.policy(self.policy))
    }
}
