//! The tests of the command line that need more than git: a registry, an API server, Python or a browser.

pub mod apply;
pub mod cases;
mod ci_events;
mod cluster;
mod command_config;
mod connection_messages;
mod deployers;
mod examples;
mod init_registry;
mod legacy_texts;
mod lookup;
mod oauth;
mod other_tools;
mod output_formats;
mod project_subjects;
pub mod registry;
mod unknown_answers;

/// The Python packages that read the output formats.
pub const REQUIREMENTS: &str = "tests/cluster/cli/requirements.txt";
