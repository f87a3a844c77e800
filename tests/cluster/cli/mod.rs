//! The tests that need more than git: a registry, an API server, Python or a browser.

mod cluster;
mod oauth;
mod output_formats;
mod registry;
