//! Compares a Schema's text with its earlier versions, as a registry would. Pure.
//!
//! Start with `text`, whose `TextComparison` takes the place of a registry's answer.

pub mod consumers;
pub mod diff;
pub mod drafts;
pub mod engine;
pub mod fingerprints;
pub mod invalid;
pub mod locations;
pub mod policies;
pub mod precedents;
mod questions;
pub mod reverts;
pub mod rules;
pub mod suspects;
pub mod text;
