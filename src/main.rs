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
    if rustls::crypto::ring::default_provider().install_default().is_err() {
        eprintln!("schema-registrar: another TLS provider is already installed");
        return ExitCode::FAILURE;
    }
    cli::main(arguments)
}
