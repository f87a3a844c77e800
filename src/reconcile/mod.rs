//! Reconcile decisions over plain data. May use `api`, `schema` and `registry`, but no Kubernetes client.

#![allow(missing_docs, reason = "only `one_shot` is public outside the hidden, released aliases")]

pub mod apply;
pub(crate) mod bindings;
pub mod cached;
pub mod common;
pub mod connection;
pub mod consumer;
pub mod dry_run;
pub mod env;
pub mod failure;
pub mod guarded;
pub mod history;
pub mod index;
pub mod installation;
pub(crate) mod levels;
pub(crate) mod other_levels;
pub(crate) mod producer;
pub(crate) mod recorder;
pub mod resources;
pub mod retries;
pub mod run_settings;
pub mod schema;
pub mod settings;
pub mod subject_config;
pub mod timings;
pub(crate) mod unanswered;

pub use bindings::request::Managed;
pub use cached::{CachedConsumer, CachedSchema};
pub use common::conditions::{ConditionStatus, Progress, Verdict, conditions, frozen, has_reason, one_line};
pub use common::input_error::InputError;
pub use common::naming::context_of;
pub use common::object::{ObjectKey, is_paused, key_of, registry_name};
pub use common::state::{ObjectState, WrittenStatus, newest, within_the_hour};
pub use connection::Connection;
pub use connection::session::{NoSession, Session};
pub use connection::writer::Writer;
pub use env::Env;
pub use failure::{RegistryFailure, Result};
pub use guarded::Guarded;
pub use index::dependencies::subject_of;
pub use index::ownership::Claim;
pub use resources::{NamespaceInfo, Resources};
pub use retries::{FAILURE_TRIES, FailedWrite, Failures, backoff};
pub use run_settings::RunSettings;
pub use timings::Timings;
