//! The watch caches, and the reads that bypass them.

pub mod api_reads;
pub mod cluster;
pub mod cluster_registry_watch;
pub mod config_map_watch;
pub mod config_maps;
pub mod consumer_watch;
pub mod forbidden;
pub mod namespaces;
mod pods;
pub mod stores;
