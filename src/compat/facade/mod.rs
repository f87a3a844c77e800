//! The library's entry point: a thin layer over the functions that the operator calls. It decides nothing itself.

mod report;
mod schema_text;

use super::assess::{Detail, Request, Versions, assess_parsed};
use super::consumer::{self, Problem};
use super::formats::{self, Parsed, Unreadable};
use super::hint::model::{Candidate, Terms};
use super::model::budget::Budget;
use super::model::direction::Direction;
use super::model::finding::Failure;
use super::model::profile::{Policy, Profile};
use super::verdicts::Past;
use crate::api::Level;
use crate::schema::{Reading, Version};

pub use report::{Diff, Finding, Report, Verdict, Violation, locate_findings};
pub use schema_text::SchemaText;

/// The number of violations that get a hint, as in a Schema's status. Each hint is verified by another comparison.
const MAX_HINTS: usize = 20;

/// Parses and compares schemas as one registry would. See the [module's example](crate::compat#example).
#[derive(Clone, Copy, Debug)]
pub struct Engine {
    profile: Profile,
    policy: Policy,
    is_key: bool,
}

impl Engine {
    /// An engine with the rules of one registry, for value schemas under [`Policy::Strict`].
    pub fn new(profile: &Profile) -> Engine {
        Engine { profile: *profile, policy: Policy::Strict, is_key: false }
    }

    /// Sets the JSON Schema compatibility policy. Registries without that setting ignore it.
    #[must_use]
    pub fn with_policy(self, policy: Policy) -> Engine {
        Engine { policy, ..self }
    }

    /// Treats the schemas as those of message keys. This affects only advice and losses.
    #[must_use]
    pub fn for_keys(self) -> Engine {
        Engine { is_key: true, ..self }
    }

    /// Parses a schema with its references: strictly for [`Reading::New`], leniently for [`Reading::Stored`].
    ///
    /// # Errors
    ///
    /// If the schema is invalid, or the engine does not support it. [`Unreadable::is_refusal`] tells the two apart.
    pub fn parse(&self, schema: SchemaText<'_>, reading: Reading) -> Result<Parsed, Unreadable> {
        formats::read(schema.schema_type, schema.text, schema.references, reading, &self.profile)
    }

    /// Checks a candidate against a subject's live versions, which may be in any order but must have distinct numbers.
    ///
    /// The versions are parsed one at a time, and the work is bounded. At the limit, the verdict is
    /// [`Verdict::Unsupported`] unless a violation was already found.
    ///
    /// # Errors
    ///
    /// If the registry would reject the candidate as invalid (HTTP 422). A candidate that only the engine cannot parse,
    /// or a version that does not parse, affects the verdict instead.
    pub fn check(
        &self,
        candidate: SchemaText<'_>,
        versions: &[(Version, SchemaText<'_>)],
        level: Level,
    ) -> Result<Report, Unreadable> {
        let parsed = match self.parse(candidate, Reading::New) {
            Err(error) if error.is_refusal() => return Err(error),
            parsed => parsed,
        };
        let SchemaText { schema_type, text, references } = candidate;
        let request = Request {
            candidate: Candidate { schema_type, text, references },
            reading: Reading::New,
            history: &History { versions, candidate },
            terms: Terms { level, profile: &self.profile, policy: self.policy },
            is_key: self.is_key,
            detail: Detail::Violations,
            max_hints: MAX_HINTS,
        };
        Ok(Report::new(assess_parsed(&request, &parsed)))
    }

    /// Lists every difference that the registry's checker finds in one direction, including those that it accepts.
    ///
    /// # Errors
    ///
    /// If the registry fails on this pair, or the engine cannot reproduce its comparison.
    pub fn diff(&self, old: &Parsed, new: &Parsed, direction: Direction) -> Result<Diff, Failure> {
        let (reader, writer) = match direction {
            Direction::Backward => (new, old),
            Direction::Forward => (old, new),
        };
        let comparison = formats::compare(reader, writer, &self.profile, self.policy, &mut Budget::default())?;
        Ok(Diff::new(comparison, direction))
    }
}

/// The earlier versions of [`Engine::check`].
struct History<'a> {
    versions: &'a [(Version, SchemaText<'a>)],
    /// Apicurio parses a stored version with the candidate's references.
    candidate: SchemaText<'a>,
}

impl History<'_> {
    fn get(&self, version: Version) -> Option<SchemaText<'_>> {
        self.versions.iter().find(|(number, _)| *number == version).map(|(_, schema)| *schema)
    }
}

impl Versions for History<'_> {
    fn numbers(&self) -> Vec<Version> {
        let mut numbers: Vec<Version> = self.versions.iter().map(|(number, _)| *number).collect();
        numbers.sort_unstable();
        numbers
    }

    fn text(&self, version: Version) -> Option<&str> {
        self.get(version).map(|schema| schema.text)
    }

    fn parse(&self, version: Version, profile: &Profile) -> Option<Past> {
        let SchemaText { schema_type, text, references } = self.get(version)?;
        let schema = formats::read_stored(schema_type, text, references, self.candidate.references, profile);
        Some(Past { version, schema })
    }

    fn name(&self, version: Version) -> String {
        format!("version {version}")
    }
}

/// The schema that [`check_consumer`] cannot parse.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum ConsumerError {
    /// The consumer's own schema.
    #[error("cannot parse the consumer's schema: {0}")]
    Reader(Unreadable),
    /// The latest version.
    #[error("cannot parse the latest version: {0}")]
    Latest(Unreadable),
    /// The candidate.
    #[error("cannot parse the candidate: {0}")]
    Candidate(Unreadable),
}

/// Returns the problems that a consumer's `reader` schema has with data of `candidate` but not with data of `latest`,
/// worst first. At most 100.
///
/// `latest` is `None` for a subject's first version. A problem with [`Effect::Unknown`](crate::compat::Effect::Unknown) is a
/// warning, not a break. The answer is about data and is the same on every registry, so it needs no [`Engine`].
///
/// # Errors
///
/// If one of the schemas does not parse.
pub fn check_consumer(
    reader: SchemaText<'_>,
    latest: Option<SchemaText<'_>>,
    candidate: SchemaText<'_>,
) -> Result<Vec<Problem>, ConsumerError> {
    let parse =
        |schema: SchemaText<'_>, reading| consumer::parse(schema.schema_type, schema.text, schema.references, reading);
    let reader = parse(reader, Reading::New).map_err(ConsumerError::Reader)?;
    let latest = latest.map(|latest| parse(latest, Reading::Stored)).transpose().map_err(ConsumerError::Latest)?;
    let candidate = parse(candidate, Reading::New).map_err(ConsumerError::Candidate)?;
    Ok(consumer::breaks(&reader, latest.as_ref(), &candidate))
}

#[cfg(test)]
mod tests;
