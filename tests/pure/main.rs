//! What can be told without any server.

mod crd_rules;
mod crds;
mod docs;
mod layers;
mod public_paths;
