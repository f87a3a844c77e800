//! The entry point: parses arguments, and installs the allocator and the TLS provider.

use std::process::ExitCode;

use clap::Parser;
use schema_registrar::cli::{self, Arguments};

/// Parsing makes many small allocations, at which the system's allocator is slower. Users of the library choose their own.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

#[expect(deprecated, reason = "ring has no post-quantum key exchange, but is the one provider that we build")]
fn main() -> ExitCode {
    let arguments = Arguments::parse();
    if std::env::args_os().nth(1).is_some_and(|command| command == "run" || command == "apply") {
        // By default the allocator keeps freed pages for a while. That saves processor time and raises the peak memory,
        // which is a bad trade for the commands that mostly wait for a registry.
        mimalloc::option_set(mimalloc::sys::mi_option_purge_delay, 0);
    }
    if rustls::crypto::ring::default_provider().install_default().is_err() {
        eprintln!("schema-registrar: another TLS provider is already installed");
        return ExitCode::FAILURE;
    }
    cli::main(arguments)
}
