//! How Protobuf runtimes read data: wire types, and the names of fields in JSON.

pub mod names;
pub mod types;
