//! Reads the working tree, its environments and the base, and splits them into the units that are judged separately.
//!
//! Start with `read`. `gaps` reports the changes that will get no verdict, and `invalid` says why a text is not valid.

mod cross_environment;
mod environments;
mod former;
mod gaps;
mod in_place;
pub mod needed;
pub mod options;
mod platform;
pub mod possible;
pub mod read;
pub mod registered_forms;
pub mod revisions;
mod selection;
pub mod units;
pub mod unrendered;
mod without_deployer;
