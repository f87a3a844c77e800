//! What kustomize and Helm read, and how they are run.

pub mod chart;
pub mod command;
pub mod definition;
pub mod inputs;
pub mod kustomization;
pub mod program;
