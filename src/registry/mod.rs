//! The REST client for Kafka schema registries, with rate limits and a circuit breaker.
//!
//! Responses are untrusted until they have been converted into the types here.

pub(crate) mod admin;
pub(crate) mod answers;
pub(crate) mod archive;
pub(crate) mod auth;
mod base_url;
mod breaker;
mod calls;
mod candidate;
mod check;
mod client;
mod config;
pub(crate) mod contract;
pub(crate) mod credentials;
mod denial;
mod diagnosis;
mod error;
mod failover;
pub(crate) mod features;
pub(crate) mod gate;
pub(crate) mod import;
mod limits;
mod listing;
pub(crate) mod network;
pub(crate) mod oauth;
mod probe;
pub(crate) mod products;
pub(crate) mod profile;
pub(crate) mod referrers;
mod register;
mod rejection;
mod release;
mod reply;
mod server_info;
pub(crate) mod settings;
mod subjects;
mod text;
pub(crate) mod tls;
pub(crate) mod token;
mod transport;
mod wire;
pub(crate) mod write_requests;

#[doc(hidden)]
pub use crate::released::registry::*;
pub(crate) use base_url::segment;
pub use base_url::{BaseUrl, BaseUrlError};
pub use breaker::Breaker;
pub use calls::{CallCount, CallCounts, Outcome, Route};
pub use check::Check;
pub use client::{Candidate, Client, ClientConfig, DEFAULT_MAX_REPLY_BYTES, Placement};
pub(crate) use client::{ClientOptions, Submission};
pub use config::{Comparison, LevelInForce, LevelSource, SetLevel};
pub use error::{Cause, Problem, RegistryError, Unknown};
pub use limits::{Bucket, Permit, Permits, Priority};
pub(crate) use probe::Detection;
pub use products::{Capabilities, Implementation};
pub use register::Register;
pub use rejection::{Rejection, Violation};
pub use server_info::{GlobalSettings, ServerInfo};
pub use subjects::{Lookup, Stored, StoredReference};
