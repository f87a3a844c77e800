//! Compares a Schema's text with its earlier versions. Pure.

pub mod diff;
pub mod drafts;
pub mod invalid;
pub mod locations;
pub mod reverts;
pub mod rules;
