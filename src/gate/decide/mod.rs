//! Turns the facts about a unit into verdicts. Pure, and the only module that creates actions and findings.
//!
//! Each resource passes three steps, and none changes the result of an earlier one:
//!
//! 1. `assess` says what validation, and then the base or the registry, make of it.
//! 2. The first rule of `exceptions` that applies gives it another action.
//! 3. Each rule of `findings` adds its errors and warnings, or does not.
//!
//! `unit` runs these steps, and builds each verdict in one piece.

mod already_invalid;
mod assess;
mod assessment;
mod case;
pub mod diagnostic;
mod exceptions;
pub mod files;
mod findings;
mod finishing;
mod moved_files;
pub mod notes;
mod offer;
mod producers;
mod reader;
mod reasons;
mod refusal_warnings;
pub mod refusals;
mod releases;
mod removed;
mod resets;
mod rule;
mod shown;

#[cfg(test)]
mod tests;
pub mod unchecked;
pub mod unit;
pub mod unnamed;
mod unread;
pub mod verdict;
mod warnings;
mod written;
