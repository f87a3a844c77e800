//! Finds the environments of a revision, and turns each into an inventory.
//!
//! An environment is a kustomization, a chart with its values, or a directory of manifests that is deployed as a
//! whole. A deployer is the Flux Kustomization, HelmRelease or Argo CD Application that applies one.

pub mod deployed;
pub mod discovery;
pub mod earlier;
mod names;
mod other_tools;
mod parent;
pub mod relevance;
mod remote_releases;
pub mod render;
mod sources;
pub mod suggestion;
pub mod unchecked;
pub mod unknown_values;
