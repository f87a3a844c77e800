//! Models what real decoders and validators do with data, whatever a registry's checker says. Pure and bounded.
//!
//! `advice` and `consumer` build their messages on it. It may use `model`, `check`, `explain` and `formats`.

pub mod avro;
pub mod breaks;
pub mod json;
pub mod protobuf;
