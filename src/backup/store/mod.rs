//! Keeps a series of backups under one prefix of an object store, or in a directory.

pub mod assemble;
pub mod connect;
pub mod error;
pub mod followed;
mod http;
pub mod keys;
pub mod series;
