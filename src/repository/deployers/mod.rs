//! Turns the objects of Flux and Argo CD into environments. The list of kinds and fields is closed.

pub mod argo;
pub mod context;
mod flux;
mod flux_values;
pub mod object;
mod options;
mod source_ignore;
