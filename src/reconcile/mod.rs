//! Reconcile decisions over plain data. May use `api`, `schema` and `registry`, but no Kubernetes client.

pub mod cached;
pub mod common;
pub mod connection;
pub mod dry_run;
pub mod env;
pub mod failure;
pub mod history;
pub mod index;
pub mod installation;
pub mod resources;
pub mod retry;
pub mod schema;
pub mod settings;
pub mod subject_config;
pub mod timeouts;
