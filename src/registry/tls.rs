//! TLS settings of a registry connection: trusted CAs, client certificate and expected server name.

use std::sync::{Arc, LazyLock};

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::{verify_server_cert_signed_by_trust_anchor, verify_server_name};
use rustls::crypto::{WebPkiSupportedAlgorithms, ring, verify_tls12_signature, verify_tls13_signature};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls::{CertificateError, ClientConfig, DigitallySignedStruct, Error, RootCertStore, SignatureScheme};

/// Loaded at the first handshake that needs it, so plain HTTP works without a CA bundle.
static SYSTEM_ROOTS: LazyLock<RootCertStore> = LazyLock::new(|| {
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
    roots
});

/// Malformed PEM input. Parser errors are not included, because they quote the input.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PemError {
    #[error("is not a valid PEM certificate; it must start with -----BEGIN CERTIFICATE-----")]
    Certificate,
    #[error("is not an unencrypted PEM private key (RSA, ECDSA P-256 or P-384, or Ed25519)")]
    Key,
    #[error("does not match the first certificate in tls.crt")]
    KeyMismatch,
}

/// Parsed TLS settings. The default trusts the system's CA bundle.
#[derive(Clone, Debug, Default)]
pub struct TlsSettings {
    /// Replaces the system's CA bundle unless empty.
    pub ca: Vec<CertificateDer<'static>>,
    pub identity: Option<Arc<CertifiedKey>>,
    pub server_name: Option<ServerName<'static>>,
    pub skip_verify: bool,
}

/// Parses one or more certificates.
pub fn certificates(pem: &str) -> Result<Vec<CertificateDer<'static>>, PemError> {
    let all: Vec<_> = CertificateDer::pem_slice_iter(pem.as_bytes()).collect::<Result<_, _>>().unwrap_or_default();
    let (valid, _) = RootCertStore::empty().add_parsable_certificates(all.iter().cloned());
    if valid == 0 { Err(PemError::Certificate) } else { Ok(all) }
}

/// Combines a client certificate chain with its private key.
pub fn identity(chain: Vec<CertificateDer<'static>>, key_pem: &str) -> Result<Arc<CertifiedKey>, PemError> {
    let key = PrivateKeyDer::from_pem_slice(key_pem.as_bytes()).map_err(|_| PemError::Key)?;
    let identity = CertifiedKey::new(chain, ring::sign::any_supported_type(&key).map_err(|_| PemError::Key)?);
    match identity.keys_match() {
        Err(Error::InconsistentKeys(rustls::InconsistentKeys::KeyMismatch)) => Err(PemError::KeyMismatch),
        // rustls cannot parse X.509 v1 certificates, but servers accept them from clients.
        _ => Ok(Arc::new(identity)),
    }
}

#[expect(deprecated, reason = "ring has no post-quantum key exchange, but is the one provider that we build")]
pub(crate) fn crypto_provider() -> rustls::crypto::CryptoProvider {
    ring::default_provider()
}

impl TlsSettings {
    pub(super) fn for_registry(&self) -> Result<ClientConfig, Error> {
        self.clone().into_config(self.ca.is_empty())
    }

    /// An identity provider or an object store often has a public certificate, and is always verified.
    pub(crate) fn for_other_host(&self) -> Result<ClientConfig, Error> {
        TlsSettings { server_name: None, skip_verify: false, ..self.clone() }.into_config(true)
    }

    fn into_config(mut self, trust_system: bool) -> Result<ClientConfig, Error> {
        let provider = Arc::new(crypto_provider());
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(self.ca.iter().cloned());
        let (identity, algorithms) = (self.identity.take(), provider.signature_verification_algorithms);
        let builder = ClientConfig::builder_with_provider(provider)
            .with_safe_default_protocol_versions()?
            .dangerous()
            .with_custom_certificate_verifier(Arc::new(Verifier { settings: self, roots, trust_system, algorithms }));
        Ok(match identity {
            Some(identity) => builder.with_client_cert_resolver(Arc::new(SingleCertAndKey::from(identity))),
            None => builder.with_no_client_auth(),
        })
    }
}

/// Applies the settings to the chain, name and signature checks of rustls.
#[derive(Debug)]
struct Verifier {
    settings: TlsSettings,
    roots: RootCertStore,
    trust_system: bool,
    algorithms: WebPkiSupportedAlgorithms,
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        leaf: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        host: &ServerName<'_>,
        _ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        if self.settings.skip_verify {
            return Ok(ServerCertVerified::assertion());
        }
        let parsed = ParsedCertificate::try_from(leaf)?;
        let verify =
            |roots| verify_server_cert_signed_by_trust_anchor(&parsed, roots, intermediates, now, self.algorithms.all);
        match verify(&self.roots) {
            // `openssl req -x509` marks a self-signed certificate as a CA, which rustls rejects as a leaf.
            // Accept it if it is itself in the bundle. Expiry is checked first and is a different error.
            Err(Error::InvalidCertificate(CertificateError::Other(_))) if self.settings.ca.contains(leaf) => {}
            Err(_) if self.trust_system => verify(&SYSTEM_ROOTS)?,
            result => result?,
        }
        verify_server_name(&parsed, self.settings.server_name.as_ref().unwrap_or(host))?;
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        leaf: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls12_signature(message, leaf, signature, &self.algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        leaf: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls13_signature(message, leaf, signature, &self.algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}

#[cfg(test)]
mod tests {
    use rcgen::{BasicConstraints, CertificateParams, IsCa, KeyPair, date_time_ymd};
    use rstest::rstest;

    use super::*;

    fn self_signed(expires: i32) -> (Vec<CertificateDer<'static>>, String) {
        let mut params = CertificateParams::new(["registry".to_owned()]).unwrap();
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        params.not_after = date_time_ymd(expires, 1, 1);
        let key = KeyPair::generate().unwrap();
        (certificates(&params.self_signed(&key).unwrap().pem()).unwrap(), key.serialize_pem())
    }

    #[rstest]
    #[case::trusted(true, 4000, "registry", None, true)]
    #[case::not_in_the_bundle(false, 4000, "registry", None, false)]
    #[case::expired(true, 2000, "registry", None, false)]
    #[case::other_host(true, 4000, "other", None, false)]
    #[case::server_name(true, 4000, "other", Some("registry"), true)]
    #[case::wrong_server_name(true, 4000, "registry", Some("other"), false)]
    fn a_self_signed_certificate_is_verified(
        #[case] in_bundle: bool,
        #[case] expires: i32,
        #[case] host: &str,
        #[case] server_name: Option<&'static str>,
        #[case] accepted: bool,
    ) {
        let (leaf, _) = self_signed(expires);
        let ca = if in_bundle { leaf.clone() } else { self_signed(expires).0 };
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(ca.clone());
        let server_name = server_name.map(|name| name.try_into().unwrap());
        let settings = TlsSettings { ca, server_name, ..TlsSettings::default() };
        let algorithms = crypto_provider().signature_verification_algorithms;
        let verifier = Verifier { settings, roots, trust_system: false, algorithms };
        let result = verifier.verify_server_cert(&leaf[0], &[], &host.try_into().unwrap(), &[], UnixTime::now());
        assert_eq!(result.is_ok(), accepted, "{result:?}");
    }

    #[test]
    fn a_client_key_must_match_its_certificate() {
        let ((chain, key), (_, other)) = (self_signed(4000), self_signed(4000));
        assert!(identity(chain.clone(), &key.replace('\n', "\r\n")).is_ok());
        assert_eq!(identity(chain.clone(), &other).err(), Some(PemError::KeyMismatch));
        assert_eq!(identity(chain, "key").err(), Some(PemError::Key));
    }
}
