//! The compatibility engine: verdicts as the registry would give them, with explanations, hints and advice. No IO.
//!
//! | To | Call |
//! |---|---|
//! | Parse a schema with its references | [`Engine::parse`] |
//! | Check a candidate against earlier versions, under a level | [`Engine::check`] |
//! | Check whether a change breaks a consumer | [`check_consumer`] |
//! | List all differences between two schemas, and find them in the text | [`Engine::diff`], [`locate_findings`] |
//!
//! Verdicts differ between registries and releases, so an [`Engine`] is made for one [`Profile`] of [`PROFILES`].
//!
//! # Example
//!
//! ```
//! use schema_registrar::api::{Level, SchemaType};
//! use schema_registrar::compat::{Answer, CONFLUENT_8_4, Engine, SchemaText, Verdict, check_consumer};
//! use schema_registrar::schema::{Reading, Reference, Version};
//!
//! let money = r#"{"type": "record", "name": "Money", "fields": [{"name": "cents", "type": "long"}]}"#;
//! let references = [Reference { name: "Money", text: money }];
//! let avro = |text| SchemaText::new(SchemaType::Avro, text).with_references(&references);
//! let latest = avro(
//!     r#"{"type": "record", "name": "Order", "fields": [
//!         {"name": "id", "type": "string"}, {"name": "total", "type": "Money"}]}"#,
//! );
//! let candidate = avro(r#"{"type": "record", "name": "Order", "fields": [{"name": "id", "type": "string"}]}"#);
//!
//! // Parse a schema as the registry would.
//! let engine = Engine::new(&CONFLUENT_8_4);
//! assert_eq!(engine.parse(latest, Reading::New)?.schema_type(), SchemaType::Avro);
//!
//! // The candidate removes "total". FULL forbids that, and BACKWARD allows it.
//! let report = engine.check(candidate, &[(Version::FIRST, latest)], Level::Full)?;
//! let Verdict::Incompatible(violations) = &report.verdict else { panic!("{report:?}") };
//! assert_eq!(violations[0].finding.rule().name(), "READER_FIELD_MISSING_DEFAULT_VALUE");
//! assert_eq!(report.under(Level::Backward), Answer::Compatible);
//!
//! // Under either level, it breaks a consumer that reads "total".
//! let reader = avro(r#"{"type": "record", "name": "Order", "fields": [{"name": "total", "type": "Money"}]}"#);
//! let problems = check_consumer(reader, Some(latest), candidate)?;
//! assert_eq!(problems[0].field, "total");
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # Terms
//!
//! A *combination* is a JSON Schema `allOf`, `anyOf` or `oneOf`; a *synthetic* one is built by the registry's loader
//! from sibling keywords. The *operands* of a finding are the arguments of its message. *Standing* advice is
//! informational, and is not caused by a change. To *charge* work is to subtract it from the work budget.

pub(crate) mod advice;
pub(crate) mod assess;
pub(crate) mod check;
pub(crate) mod consumer;
pub(crate) mod decoding;
pub(crate) mod diff;
pub(crate) mod explain;
mod facade;
pub(crate) mod formats;
pub(crate) mod hint;
pub(crate) mod model;
pub(crate) mod source;
pub(crate) mod verdicts;

pub use crate::codes::Code;
pub use advice::{Advice, Loss};
pub use consumer::{Effect, Problem};
pub use explain::locate::{Located, Side};
pub use facade::{
    ConsumerError, Diff, Engine, Finding, Report, SchemaText, Verdict, Violation, check_consumer, locate_findings,
};
pub use formats::{Parsed, Unreadable};
pub use model::direction::{Direction, UpgradeOrder};
pub use model::finding::Failure;
pub use model::profile::{
    ALL as PROFILES, APICURIO_3, CONFLUENT_7_9, CONFLUENT_8_3, CONFLUENT_8_4, CONFLUENT_NEXT, KARAPACE_6, Policy,
    Profile, REDPANDA_25,
};
pub use model::rule::Rule;
pub use verdicts::Answer;

/// The steps behind [`Engine::check`] and [`check_consumer`], for the tests and benchmarks that need one of them alone.
#[doc(hidden)]
pub mod steps {
    pub use super::advice::{Change, frozen, of_change, standing};
    pub use super::consumer::{breaks, parse as parse_for_consumer, problems};
    pub use super::formats::{differences, render};
    pub use super::hint::{Candidate, Older, Terms, suggest};
    pub use super::model::finding::Finding;
    pub use super::model::impact::Impact;
    pub use super::model::levels::Verdict;
    pub use super::verdicts::{Evaluation, Past, evaluate_candidate};
}
