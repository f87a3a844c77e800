//! Backups keep every id, and a restore never lets an id stand for another schema.
//!
//! A test that names an object store must pass an endpoint and static keys. Without keys, the client asks a cloud's
//! metadata address.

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
mod merged_settings;
mod notices;
pub mod operator;
mod parts;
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
