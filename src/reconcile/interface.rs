//! What `gate` may use of `reconcile`, beside the items at its root. It imports no other path.

// Running the operator's loop, with or without its writes.
pub(crate) use super::apply::{AppliedRecord, ApplyResult, JobOutcome, Registration, Run};
pub(crate) use super::connection::assumed_versions::{AssumedVersion, AssumedVersions};
pub(crate) use super::connection::version_cache::PLANNED_ID;
pub(crate) use super::dry_run::loaded::connect_only;
pub(crate) use super::dry_run::manifests::Manifests;
pub(crate) use super::dry_run::one_shot::{self, Planned, Predictions};
pub(crate) use super::dry_run::prediction::{ExpectedAction, Prediction};
pub(crate) use super::env::GivenPolicies;

// Which rules bind a resource.
pub(crate) use super::bindings::access::{Denied, denial};
pub(crate) use super::bindings::entries::MatchedEntry;
pub(crate) use super::bindings::floors::SettingsWrite;
pub(crate) use super::bindings::levels::Declarer;
pub(crate) use super::bindings::registries::{Access, RegistryResource, may_override};
pub(crate) use super::bindings::subject_pattern::find_ambiguous;
pub(crate) use super::common::force::ForceMark;
pub(crate) use super::common::naming::{in_context, is_key, record_name};
pub(crate) use super::connection::registry_id::RegistryId;
pub(crate) use super::other_levels::{RepositoryLevels, UnreadableFile};

// Levels and other settings.
pub(crate) use super::history::new_level;
pub(crate) use super::levels::plan::SubjectOutcome;
pub(crate) use super::levels::removed::{replace_level, reset, reset_entries};
pub(crate) use super::levels::summary::Summary;
pub(crate) use super::levels::sweep::Sweep;
pub(crate) use super::settings::level::{list_changes, list_loosenings_by_entries};
pub(crate) use super::settings::{LevelChange, Removal, Resets, Tracker, declared, global, only_level};

// Comparing a text with versions, and with consumers.
pub(crate) use super::consumer::impact::{self, AffectedConsumer, Consumer, ParsedChange, Predecessors};
pub(crate) use super::consumer::readability::{self, Writer, parse_reader};
pub(crate) use super::consumer::source::ConsumerSchema;
pub(crate) use super::history::for_policies::policy_version;
pub(crate) use super::history::references::{self, NamedReference, Unresolved, borrowed};
pub(crate) use super::history::{History, MAX_VERSIONS, Texts, next_group};
pub(crate) use super::schema::answer::ParsedTexts;
pub(crate) use super::schema::contract::{self, Difference};
pub(crate) use super::schema::evaluate::ComparisonInput;
pub(crate) use super::schema::observe::equality::ContractMatch;
pub(crate) use super::schema::references::pinned_version;
pub(crate) use super::schema::unusable::{UnusableText, unusable_text};
pub(crate) use super::schema::{Evaluation, Explained, references_of, with_references};

// Whether producers find their schema.
pub(crate) use super::producer::java_strings::{change_of_java_strings, has_java_strings};
pub(crate) use super::producer::obstacle::LookupProblem;
pub(crate) use super::producer::requests::Requests;
pub(crate) use super::producer::running_builds::{
    CONTRACT_SETTINGS, NORMALIZE, contract_setting, is_import_path, normalizes,
};

// The operator's advice.
pub(crate) use super::common::messages::{CHECK_ACCESS, shell_quote};
pub(crate) use super::consumer::advice;
pub(crate) use super::consumer::status::block_not_allowed;
pub(crate) use super::schema::overrides::{foreign_level, under_logical_policy};
pub(crate) use super::schema::report::advice::{behind_effect, is_accepted};
pub(crate) use super::schema::report::earlier_version::latest_producers;
pub(crate) use super::schema::report::losses::MAX_ACKNOWLEDGED;
