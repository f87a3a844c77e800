//! One module for each command: its flags, and then the calls that carry it out.

pub mod apply;
pub mod audit;
pub mod backup;
pub mod check;
pub mod compare;
pub mod explain;
pub mod export;
pub mod generate;
pub mod history;
pub mod init;
pub mod lookup;
pub mod operator;
pub mod usage;

#[cfg(test)]
mod facts_tests;
#[cfg(test)]
mod parse_count_tests;
