//! Classifies connection failures, and explains the ones that a user can fix.

use std::error::Error;
use std::io;

use rustls::{AlertDescription, CertificateError};
use url::Url;

use super::error::Cause;
use super::network::{LinkLocalError, PROXY};

/// A more specific explanation than [`Cause`], which is public and cannot gain variants.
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
    #[error("its certificate has expired or is not valid yet; renew it")]
    Expired,
    #[error("it requires a client certificate that it trusts; check spec.tls.clientCertificateRef")]
    ClientCertificate,
    #[error("it requires a client certificate (spec.tls.clientCertificateRef), or supports no modern TLS cipher")]
    HandshakeRejected,
    #[error("this port does not use TLS; check the port, or change the URL to http://")]
    NotTls,
    #[error("it did not answer plain HTTP; if this port uses TLS, change the URL to https://")]
    NotHttp,
    #[error(
        "it did not answer plain HTTP; if this port uses TLS, change the URL to https://; in a service mesh, an init container needs native sidecars"
    )]
    NotHttpInPod,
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
        Cause::Reset if url.scheme() == "http" && is_in_pod() => Some(Diagnosis::NotHttpInPod),
        Cause::Reset if url.scheme() == "http" => Some(Diagnosis::NotHttp),
        _ => None,
    };
    (cause, diagnosis)
}

fn is_in_pod() -> bool {
    std::env::var_os("KUBERNETES_SERVICE_HOST").is_some()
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
