//! Classifies connection failures, and explains the ones that a user can fix.

use std::error::Error;
use std::io;
use std::time::Duration;

use rustls::pki_types::alg_id;
use rustls::{AlertDescription, CertificateError};
use url::Url;

use super::dns::is_in_pod;
use super::error::Cause;
use super::network::{LinkLocalError, PROXY, host_and_port};

/// The handshake only improves a message, so it must not delay that for long.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(2);

/// What a user can do about a connection failure. Retries and failover depend only on its [`Cause`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub(super) enum Diagnosis {
    #[error("its certificate is not signed by a trusted CA; set spec.tls.caRef to the CA that issued it")]
    UntrustedCertificate,
    #[error(
        "its certificate is for another host name or has no subjectAltName; use one of its subjectAltNames in the URL or spec.tls.serverName, or reissue it"
    )]
    NameMismatch,
    #[error("its certificate is not X.509 version 3; reissue it with a subjectAltName")]
    OldVersion,
    #[error(
        "its certificate chain uses {0}, which schema-registrar cannot verify; reissue it with RSA, P-256 or P-384, and SHA-256 or SHA-384"
    )]
    UnsupportedAlgorithm(&'static str),
    #[error("its certificate has expired or is not valid yet; renew it")]
    Expired,
    #[error("it requires a client certificate that it trusts; check spec.tls.clientCertificateRef")]
    ClientCertificate,
    #[error(
        "it requires a client certificate (spec.tls.clientCertificateRef), has a P-521 key, or supports no modern TLS cipher"
    )]
    HandshakeRejected,
    #[error("this port does not use TLS; check the port, or change the URL to http://")]
    NotTls,
    #[error("this port uses TLS; change the URL to https://")]
    NotHttp,
    #[error("it closed the connection without an answer; check that the registry is running on this port")]
    Closed,
    #[error(
        "it closed the connection without an answer; check that the registry is running on this port; in a service mesh, an init container needs native sidecars"
    )]
    ClosedInPod,
    #[error("the DNS lookup failed; check the host name in the URL")]
    Dns,
    #[error(
        "the DNS lookup failed; write a Service's name as NAME.NAMESPACE, because a short name works only in the namespace where schema-registrar runs"
    )]
    ShortName,
    #[error("the connection goes through HTTPS_PROXY; check the proxy, or add the host to NO_PROXY")]
    Proxy,
    #[error(transparent)]
    LinkLocal(LinkLocalError),
}

/// Classifies a failed request by its source errors. reqwest's own message is not used: it contains the whole URL.
pub(super) fn diagnose(error: &reqwest::Error, url: &Url) -> (Cause, Option<Diagnosis>) {
    if let Some(tls) = find::<rustls::Error>(error) {
        return (Cause::Tls, of_tls(tls));
    }
    if let Some(refused) = find::<LinkLocalError>(error) {
        return (Cause::Other, Some(Diagnosis::LinkLocal(*refused)));
    }
    let cause = cause(error);
    let diagnosis = match cause {
        _ if error.is_connect() && PROXY.for_url(url.as_str()).is_some() => Some(Diagnosis::Proxy),
        Cause::Dns if is_in_pod() && url.domain().is_some_and(|host| !host.contains('.')) => Some(Diagnosis::ShortName),
        Cause::Dns => Some(Diagnosis::Dns),
        Cause::Reset if is_in_pod() => Some(Diagnosis::ClosedInPod),
        Cause::Reset => Some(Diagnosis::Closed),
        _ => None,
    };
    (cause, diagnosis)
}

/// Whether the port of an `http://` URL answers a TLS handshake. Some TLS servers only close a plain connection, like a
/// proxy without a backend. The request has no credentials.
pub(super) async fn speaks_tls(http: &reqwest::Client, url: &Url) -> bool {
    let secure = format!("https://{}/", host_and_port(url));
    if url.scheme() != "http" || PROXY.for_url(&secure).is_some() {
        return false;
    }
    match http.head(secure).timeout(HANDSHAKE_TIMEOUT).send().await {
        Ok(_) => true,
        Err(error) => find::<rustls::Error>(&error).is_some_and(|tls| of_tls(tls) != Some(Diagnosis::NotTls)),
    }
}

fn cause(error: &reqwest::Error) -> Cause {
    use io::ErrorKind::{BrokenPipe, ConnectionAborted, ConnectionRefused, ConnectionReset, TimedOut, UnexpectedEof};
    if error.is_timeout() {
        return Cause::Timeout;
    }
    let known = sources(error).find_map(|source| match source.downcast_ref::<io::Error>().map(io::Error::kind) {
        Some(ConnectionRefused) => Some(Cause::Refused),
        Some(ConnectionReset | ConnectionAborted | BrokenPipe | UnexpectedEof) => Some(Cause::Reset),
        Some(TimedOut) => Some(Cause::Timeout),
        // The resolver's error type is private.
        _ => source.to_string().starts_with("dns error").then_some(Cause::Dns),
    });
    known.unwrap_or(if error.is_connect() { Cause::Other } else { Cause::Reset })
}

fn of_tls(error: &rustls::Error) -> Option<Diagnosis> {
    use {AlertDescription as Alert, CertificateError as Invalid};
    Some(match error {
        rustls::Error::InvalidCertificate(invalid) => match invalid {
            Invalid::NotValidForName | Invalid::NotValidForNameContext { .. } => Diagnosis::NameMismatch,
            Invalid::Expired
            | Invalid::ExpiredContext { .. }
            | Invalid::NotValidYet
            | Invalid::NotValidYetContext { .. } => Diagnosis::Expired,
            Invalid::UnsupportedSignatureAlgorithmContext { signature_algorithm_id, .. } => {
                Diagnosis::UnsupportedAlgorithm(algorithm_name(signature_algorithm_id))
            }
            Invalid::UnsupportedSignatureAlgorithmForPublicKeyContext { public_key_algorithm_id, .. } => {
                Diagnosis::UnsupportedAlgorithm(algorithm_name(public_key_algorithm_id))
            }
            // rustls has no variant for this.
            Invalid::Other(other) if format!("{other:?}").contains("UnsupportedCertVersion") => Diagnosis::OldVersion,
            _ => Diagnosis::UntrustedCertificate,
        },
        rustls::Error::AlertReceived(
            Alert::CertificateRequired
            | Alert::BadCertificate
            | Alert::CertificateUnknown
            | Alert::CertificateExpired
            | Alert::UnknownCA
            | Alert::DecryptError,
        ) => Diagnosis::ClientCertificate,
        rustls::Error::AlertReceived(Alert::HandshakeFailure) => Diagnosis::HandshakeRejected,
        rustls::Error::InvalidMessage(_) => Diagnosis::NotTls,
        _ => return None,
    })
}

/// Names those that private CAs use and ring lacks (<https://github.com/rustls/rustls/issues/1367>).
fn algorithm_name(id: &[u8]) -> &'static str {
    if id == &*alg_id::ECDSA_P521 {
        "a P-521 key"
    } else if id == &*alg_id::ECDSA_SHA512 {
        "ECDSA with SHA-512"
    } else {
        "an old or rare algorithm, such as SHA-1"
    }
}

/// Whether a reply is the error page of a TLS server (nginx, Go, Tomcat, Apache) that received plain HTTP.
pub(super) fn demands_tls(status: u16, body: &[u8]) -> bool {
    const PHRASES: [&str; 4] = ["sent to HTTPS port", "to an HTTPS server", "port requires TLS", "SSL-enabled server"];
    status == 400
        && !body.starts_with(b"{")
        && PHRASES.iter().any(|phrase| String::from_utf8_lossy(body).contains(phrase))
}

fn find<T: Error + 'static>(error: &reqwest::Error) -> Option<&T> {
    sources(error).find_map(|source| source.downcast_ref())
}

/// `io::Error::source` skips the error that it wraps, so that one is unwrapped explicitly.
fn sources(error: &reqwest::Error) -> impl Iterator<Item = &(dyn Error + 'static)> {
    std::iter::successors(error.source(), |&error| match error.downcast_ref::<io::Error>() {
        Some(error) => error.get_ref().map(|inner| inner as &(dyn Error + 'static)),
        None => error.source(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each file has a server's certificate, and then that of its CA.
    #[rstest::rstest]
    #[case(include_bytes!("certificates/p521.pem"), "a P-521 key")]
    #[case(include_bytes!("certificates/sha512.pem"), "ECDSA with SHA-512")]
    fn unsupported_algorithm_is_named_instead_of_the_ca(#[case] pem: &[u8], #[case] name: &'static str) {
        use rustls::client::WebPkiServerVerifier;
        use rustls::client::danger::ServerCertVerifier;
        use rustls::pki_types::pem::PemObject;
        use rustls::pki_types::{CertificateDer, UnixTime};

        let chain: Vec<_> = CertificateDer::pem_slice_iter(pem).map(Result::unwrap).collect();
        let mut roots = rustls::RootCertStore::empty();
        roots.add(chain[1].clone()).unwrap();
        let provider = crate::registry::tls::crypto_provider();
        let verifier = WebPkiServerVerifier::builder_with_provider(roots.into(), provider.into()).build().unwrap();
        let in_2030 = UnixTime::since_unix_epoch(Duration::from_secs(1_900_000_000));

        let result = verifier.verify_server_cert(&chain[0], &[], &"registry".try_into().unwrap(), &[], in_2030);

        assert_eq!(of_tls(&result.unwrap_err()), Some(Diagnosis::UnsupportedAlgorithm(name)));
    }
}
