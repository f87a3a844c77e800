//! A registry of each product, with an account for each role.

use test_support::fake::{Fake, Flavour, Role};

use crate::fixture::judge::engine;
use crate::fixture::plain::Plain;
use crate::fixture::registries::{READER, WRITER, secured_registry};
use crate::qualify::proxy::Proxy;

/// The accounts have their role for the subjects with this prefix. Apicurio's roles cover all subjects.
const PREFIX: &str = "team-";
const USERS: [&str; 3] = ["reader", "writer", "owner"];
const PASSWORD: &str = "secret";
const RECORDING: &str =
    concat!(env!("CARGO_MANIFEST_DIR"), "/tests/support/fake/recordings/roles-karapace-6.2.0.jsonl");

pub struct SecuredRegistry {
    pub product: Flavour,
    pub url: String,
    /// The CA of the registry's certificate, if it uses TLS.
    pub ca: Option<&'static str>,
    pub administrator: Plain,
    server: Server,
}

enum Server {
    Apicurio,
    Fake { _running: Fake },
    RecordedKarapace(Proxy),
}

pub fn add_accounts(fake: &Fake) {
    for role in [Role::Reader, Role::Writer, Role::Owner] {
        fake.add_account(USERS[role as usize], role, PREFIX);
    }
}

impl SecuredRegistry {
    pub async fn start(product: Flavour) -> SecuredRegistry {
        if product == Flavour::Apicurio {
            let (registry, pki) = secured_registry().await;
            let administrator = Plain::with_client(&registry.url(), registry.http());
            let ca = Some(pki.ca());
            return SecuredRegistry { product, url: registry.url(), ca, administrator, server: Server::Apicurio };
        }
        let (url, server) = match std::env::var("ROLES_KARAPACE_URL") {
            Ok(url) if product == Flavour::Karapace => {
                let proxy = Proxy::start(&url, true).await.expect("a proxy");
                (proxy.url(), Server::RecordedKarapace(proxy))
            }
            _ => {
                let fake = Fake::start(product).await;
                fake.judge(engine(product));
                fake.set_cluster_id("roles");
                add_accounts(&fake);
                (fake.url(), Server::Fake { _running: fake })
            }
        };
        let administrator = Plain::new(&url.replace("://", &format!("://administrator:{PASSWORD}@")));
        SecuredRegistry { product, url, ca: None, administrator, server }
    }

    /// The user and the password.
    pub fn login(&self, role: Role) -> (&'static str, &'static str) {
        match (self.product, role) {
            (Flavour::Apicurio, Role::Reader) => (READER.name, READER.password),
            (Flavour::Apicurio, _) => (WRITER.name, WRITER.password),
            _ => (USERS[role as usize], PASSWORD),
        }
    }

    /// Whether the product has no separate right for a subject's settings and its deletion.
    pub fn writers_are_owners(&self) -> bool {
        matches!(self.product, Flavour::Karapace | Flavour::Apicurio)
    }

    pub fn limits_accounts_to_subjects(&self) -> bool {
        self.product != Flavour::Apicurio
    }

    pub async fn save_recording(&self) {
        if let Server::RecordedKarapace(proxy) = &self.server {
            std::fs::write(RECORDING, proxy.recording().await).expect("the recording is written");
        }
    }
}
