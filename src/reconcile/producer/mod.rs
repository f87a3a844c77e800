//! Whether a serializer with `auto.register.schemas=false` finds its schema, and what stands in the way.
//!
//! Start with `requests`. Only `lookup` does IO; `check` uses the rest without a registry.

pub mod java_strings;
pub mod lookup;
pub mod messages;
pub mod obstacle;
pub mod requests;
pub mod running_builds;
