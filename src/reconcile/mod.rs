//! Reconcile decisions over plain data. May use `api`, `schema` and `registry`, but no Kubernetes client.

pub mod credentials;
pub mod inheritance;
pub mod input_error;
pub mod references;
