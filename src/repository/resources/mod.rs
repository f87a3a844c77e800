//! The resources of one revision, and how they relate to each other. No IO.

mod bindings;
pub mod catalog;
pub mod consumers;
pub mod context;
pub mod deployed;
pub mod flux;
pub mod kind;
pub mod parsed;
pub mod place;
pub mod resource;
pub mod sets;
