//! Tests that change global settings, or whose subjects are fixed. Each has an empty registry to itself.
//!
//! [`crate::qualify`] has only one registry, so it runs the tests of every module with this name one at a time.

mod examples;
mod global;
mod inheritance;
