//! Turns an environment into the objects that it deploys: with kustomize, with Helm, or by reading a directory.

pub mod cached_tree;
pub mod chart;
pub mod definition;
mod dependencies;
mod directory;
pub mod folder_names;
mod helm;
pub mod inputs;
pub mod kustomization;
mod kustomize;
pub mod outputs;
mod program;
pub mod renderer;
mod scratch;
pub mod selection;
pub mod values_files;
