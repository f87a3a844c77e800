//! The watch caches, and the reads that bypass them.

pub mod api_reads;
pub mod cluster;
pub mod config_map_watch;
pub mod config_maps;
pub mod forbidden;
pub mod namespaces;
mod pods;
pub mod stores;
pub mod unlisted;
pub mod watch;
