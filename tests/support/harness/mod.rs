//! Real servers and tools for the tests, the demo and the benchmarks.
//!
//! Everything comes from public package registries and is cached after the first run ([`cache`]). Servers listen on
//! free loopback ports and keep data and logs under `target/tmp` ([`scratch`]). They stop when dropped or when the
//! parent process exits ([`process`]). Failures panic with the log tail.

pub mod apiserver;
pub mod argocd;
pub mod audit;
pub mod black_hole;
pub mod cache;
pub mod chart;
mod compression;
pub mod conda;
pub mod docs;
pub mod go;
pub mod java;
pub mod jwt;
pub mod keycloak;
pub mod node;
pub mod operator;
pub mod pki;
mod ports;
mod preset;
pub mod process;
pub mod programs;
pub mod python;
pub mod registry;
pub mod s3;
pub mod scratch;
pub mod security;
mod target;
mod token_volume;
pub mod tools;
pub mod transcript;
pub mod wait;
pub mod workspace;

pub use apiserver::ApiServer;
pub use audit::AuditEntry;
pub use black_hole::BlackHole;
pub use jwt::TokenIssuer;
pub use keycloak::{Keycloak, OAuthClient};
pub use operator::Operator;
pub use pki::{Identity, Pki};
pub use ports::{free_listener, free_port};
pub use preset::Preset;
pub use process::Process;
pub use registry::{Registry, Release, Request, Storage};
pub use s3::S3;
pub use scratch::Scratch;
pub use security::{Auth, Role, Security, User};
pub use token_volume::TokenVolume;
pub use tools::{Output, helm, helm_offline, kstatus, kubectl};
pub use wait::{TIMEOUT, until, until_next_second};

/// Installs the rustls crypto provider. Idempotent.
#[expect(deprecated, reason = "ring has no post-quantum key exchange, but is the one provider that we build")]
pub fn install_crypto() {
    // The error says that a provider is installed already.
    let _ = rustls::crypto::ring::default_provider().install_default();
}

/// A client for plain HTTP on loopback. It belongs to the runtime of the caller.
pub fn http() -> reqwest::Client {
    http_builder().build().expect("the default client can be built")
}

fn http_builder() -> reqwest::ClientBuilder {
    install_crypto();
    // Without certificates, because loading the system's would take longer than most requests.
    reqwest::Client::builder().no_proxy().timeout(TIMEOUT).tls_certs_only([])
}
