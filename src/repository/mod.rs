//! Reads schemas and resources from files, directories and git.
//!
//! A [`tree::Tree`] lists the files of one revision, and `inventory` or `environments` turns them into resources. The
//! working tree and every base go through the same steps. docs/architecture.md has the order of these modules.

pub mod avro_forms;
pub mod cluster;
pub mod coverage;
pub mod deployers;
pub mod environments;
pub mod error;
pub mod formats;
pub mod inventory;
pub mod past;
pub mod paths;
pub mod project;
pub mod references;
pub mod renderers;
pub mod resources;
pub mod scope;
pub mod tree;
