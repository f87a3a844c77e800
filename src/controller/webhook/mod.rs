//! The optional validating webhook. It is advisory: the reconcile checks everything again.

mod decision;
pub mod server;
