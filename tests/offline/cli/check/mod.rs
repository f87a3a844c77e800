//! `check` without a registry, on repositories as teams keep them.

mod bases;
mod basics;
mod bindings;
mod checkouts;
mod consumers;
mod corrections;
mod drafts;
mod fail_on;
mod files;
mod flux;
mod formats;
mod hidden_breaks;
mod json_references;
mod lenient;
mod levels;
mod losses;
mod moved_files;
mod numbered_files;
mod output;
mod policies;
mod producers;
mod projects;
mod quiet;
mod remedies;
mod reverts;
