//! Judges a change to a repository, and carries it out for `apply`. The result is a `report`, which `cli` prints.
//!
//! Start with `check` or `apply`. Each gathers the `facts`, lets `decide` turn them into verdicts, and reports those.
//! It may use `repository` and `reconcile`, but parses no flags.

pub mod apply;
pub mod check;
pub mod compare;
pub mod counterexample;
pub mod decide;
pub mod default_base;
pub mod facts;
pub mod gather;
pub mod history;
pub mod input;
pub mod lookup;
pub mod matching;
pub mod plan;
pub mod progress;
pub mod release_table;
pub mod remote;
pub mod report;
