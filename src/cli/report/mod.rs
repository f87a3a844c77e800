//! The result of `check` and `plan`, and its output formats.

mod machine;
pub mod model;
pub mod render;
mod root;
