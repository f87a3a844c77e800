//! A throwaway certificate authority.

use rcgen::{
    BasicConstraints, CertificateParams, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair, KeyUsagePurpose,
};

/// A private CA. Every instance has its own name and key.
#[derive(Debug)]
pub struct Pki {
    issuer: Issuer<'static, KeyPair>,
    ca: String,
}

/// A certificate and its private key.
#[derive(Debug, Clone)]
pub struct Identity {
    /// The certificate, as PEM.
    pub certificate: String,
    /// The PKCS #8 key, as PEM.
    pub key: String,
}

impl Pki {
    /// Generates a CA.
    pub fn new() -> Self {
        let mut params = CertificateParams::default();
        params.distinguished_name.push(DnType::CommonName, format!("Test CA {:08x}", fastrand::u32(..)));
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        params.key_usages = vec![KeyUsagePurpose::KeyCertSign];
        let key = KeyPair::generate().expect("a key can be generated");
        let ca = params.self_signed(&key).expect("the CA parameters are valid").pem();
        Self { issuer: Issuer::new(params, key), ca }
    }

    /// The CA certificate, as PEM.
    pub fn ca(&self) -> &str {
        &self.ca
    }

    /// Issues a server certificate for `localhost` and `127.0.0.1`.
    pub fn server(&self) -> Identity {
        self.server_for(&["localhost", "127.0.0.1"])
    }

    /// Issues a server certificate for the given DNS names and IP addresses.
    pub fn server_for(&self, hosts: &[&str]) -> Identity {
        self.issue("server", hosts, ExtendedKeyUsagePurpose::ServerAuth)
    }

    /// Issues a client certificate.
    pub fn client(&self, common_name: &str) -> Identity {
        self.issue(common_name, &[], ExtendedKeyUsagePurpose::ClientAuth)
    }

    /// An HTTP client builder that trusts only this CA.
    pub fn http(&self) -> reqwest::ClientBuilder {
        trust(super::http_builder(), &self.ca)
    }

    fn issue(&self, common_name: &str, hosts: &[&str], usage: ExtendedKeyUsagePurpose) -> Identity {
        let hosts: Vec<String> = hosts.iter().map(ToString::to_string).collect();
        let mut params = CertificateParams::new(hosts).expect("the host names are valid");
        params.distinguished_name.push(DnType::CommonName, common_name);
        params.extended_key_usages = vec![usage];
        params.use_authority_key_identifier_extension = true;
        let key = KeyPair::generate().expect("a key can be generated");
        let certificate = params.signed_by(&key, &self.issuer).expect("the certificate parameters are valid");
        Identity { certificate: certificate.pem(), key: key.serialize_pem() }
    }
}

impl Default for Pki {
    fn default() -> Self {
        Self::new()
    }
}

impl From<&Identity> for reqwest::Identity {
    fn from(Identity { certificate, key }: &Identity) -> Self {
        Self::from_pem(format!("{certificate}{key}").as_bytes()).expect("the identity is valid PEM")
    }
}

pub(super) fn trust(client: reqwest::ClientBuilder, ca: &str) -> reqwest::ClientBuilder {
    client.tls_certs_only([reqwest::Certificate::from_pem(ca.as_bytes()).expect("the CA is valid PEM")])
}
