//! Adds root cause, data impact, message and source location to the checkers' results. Within `compat`, it depends only
//! on `model`, `check` and `source`.

pub mod avro;
pub mod json;
pub mod locate;
pub mod protobuf;
pub mod sides;
