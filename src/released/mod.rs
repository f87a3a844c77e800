//! Released public paths, and adapters for released signatures. Each parent module re-exports its part, hidden from
//! rustdoc. No other code imports from here.

pub mod compat;
pub mod config_controller;
pub mod config_plan;
pub mod controller;
pub mod findings;
pub mod hint;
pub mod ownership;
pub mod registry;
pub mod schema;
pub mod schema_controller;
