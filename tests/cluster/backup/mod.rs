//! Backups keep every id, and a restore never lets an id stand for another schema.

mod ambiguous_ids;
mod apicurio;
mod compaction;
mod conflicts;
mod files;
mod lost_settings;
mod notices;
mod operator;
mod products;
mod protection;
mod random_losses;
mod reading;
mod recovery;
pub mod spares;
mod stores;
pub mod support;
