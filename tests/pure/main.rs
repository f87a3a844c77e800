//! Tests that need no server.

mod citations;
mod crd_rules;
mod crds;
mod docs;
mod layers;
mod public_paths;
