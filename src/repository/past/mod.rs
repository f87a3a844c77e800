//! What the working tree is compared with, and the earlier versions of each Schema in it.

mod absence;
pub mod ancestry;
pub mod base;
pub mod checkout;
mod dangling;
pub mod history;
pub mod levels;
pub mod lineage;
pub mod loader;
pub mod matcher;
mod narrow;
pub mod origin;
pub mod policies;
mod relatives;
pub mod removed_schemas;
pub mod removed_settings;
pub mod returns;
pub mod revision;
pub mod schema_past;
pub mod search;
pub mod series;
