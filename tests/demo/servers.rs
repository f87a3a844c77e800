//! The servers of the demo and the sandbox: a control plane with the chart installed, a registry, and the operator as the chart's ServiceAccount.

use std::path::Path;
use std::time::Instant;

use test_support::harness::{ApiServer, Auth, Operator, Pki, Registry, Role, Security, User, chart};

use super::screen::Screen;
use super::shell::Failure;

/// The registry account of the operator.
pub const ACCOUNT: User = User { name: "registrar", password: "demo-password", role: Role::Admin };

/// The servers, declared in shutdown order.
#[derive(Debug)]
pub struct Servers {
    operator: Operator,
    /// The CA of the registry's certificate, as PEM.
    pub ca: String,
    /// The registry; its registry-wide level is BACKWARD.
    pub registry: Registry,
    pub kubernetes: ApiServer,
}

impl Servers {
    /// Starts everything and waits until it is ready.
    pub async fn start(screen: &Screen) -> Self {
        let report = |name: &str, start: Instant| {
            screen.line(&format!("{name:<70}{:>5.1} s", start.elapsed().as_secs_f64()));
        };
        let start = Instant::now();
        let kubernetes = ApiServer::start("demo").await;
        report("etcd, kube-apiserver, kube-controller-manager", start);
        let start = Instant::now();
        let pki = Pki::new();
        let security = Security { tls: Some(&pki), auth: Auth::Basic(&[ACCOUNT]), ..Security::default() };
        let registry = Registry::start_secured("demo-registry", security).await;
        registry.set_global_level("BACKWARD").await;
        report("Apicurio Registry 3.3.3 with TLS and basic auth, level BACKWARD", start);
        let start = Instant::now();
        chart::install(&kubernetes).await;
        report("the Helm chart: CRDs, ServiceAccount, RBAC", start);
        let start = Instant::now();
        let operator = chart::start_operator(&kubernetes).await;
        report("the operator, as that ServiceAccount", start);
        Self { operator, ca: pki.ca().to_owned(), registry, kubernetes }
    }

    /// The base URL of the health and metrics endpoints.
    pub fn operator_url(&self) -> String {
        self.operator.url()
    }

    /// The log directory.
    pub fn folder(&self) -> &Path {
        self.kubernetes.folder()
    }

    /// Fails if the operator has exited.
    pub fn check_operator_is_running(&mut self) -> Result<(), Failure> {
        match self.operator.ended() {
            None => Ok(()),
            Some(status) => Err(Failure::new(format!("the operator exited, {status}:\n{}", self.operator.log_tail()))),
        }
    }
}
