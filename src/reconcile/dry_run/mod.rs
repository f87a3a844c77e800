//! Plans without writing: for the command line and the webhook.

pub mod loaded;
pub mod manifests;
pub mod one_shot;
pub mod order;
pub mod prediction;
pub mod preview;
