//! Backups keep every id, and a restore never lets an id stand for another schema.

mod ambiguous_ids;
mod apicurio;
mod clean_ups;
mod compaction;
mod conflicts;
mod evidence;
mod files;
mod gaps;
mod guided;
mod lost_settings;
mod notices;
pub mod operator;
mod placeholders;
mod products;
mod protection;
mod random_losses;
mod reading;
mod recorded_loss;
mod recovery;
mod releases;
mod series;
pub mod spares;
mod store_options;
mod stores;
mod strict_store;
pub mod support;
mod transient;
