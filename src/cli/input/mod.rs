//! Reads schemas and resources from files, directories and git.
//!
//! A [`tree::Tree`] lists the files of one revision, `classify` says what each holds, and `inventory` turns them into
//! resources. The working tree and every base go through the same steps.

pub mod catalog;
pub mod classify;
pub mod cluster;
pub mod consumers;
pub mod document;
pub mod flux;
mod idl;
pub mod inventory;
pub mod json_links;
pub mod manifest;
pub mod outline;
pub mod paths;
pub mod pinpoint;
pub mod plain;
pub mod position;
pub mod project;
pub mod projects;
pub mod references;
pub mod resource;
pub mod sets;
mod shape;
pub mod source;
pub mod tree;
mod unwrap;
pub mod validate;
