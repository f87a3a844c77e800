//! Adds root cause, data impact, message and location to the checkers' results. May use `model`, `check` and `source`.

pub mod avro;
pub mod json;
pub mod locate;
pub mod protobuf;
pub mod sides;
