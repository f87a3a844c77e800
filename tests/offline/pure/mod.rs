//! Tests that need no server.

mod citations;
mod crd_rules;
mod crds;
mod docs;
mod features;
mod json_schemas;
mod layers;
mod links;
mod repository;
