//! Kustomize overlays and Helm charts. Rendering one is another way to turn a revision into an inventory.

pub mod discovery;
pub mod render;
mod sources;
pub mod unchecked;
