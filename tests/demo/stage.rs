//! The servers of the demo: a control plane with the chart installed, a registry, and the operator as the chart's ServiceAccount.

use std::path::Path;
use std::time::Instant;

use super::harness::{ApiServer, Auth, Operator, Pki, Registry, Role, Security, User, chart};
use super::screen::Screen;
use super::shell::Failure;

/// The registry account of the operator.
pub const ACCOUNT: User = User { name: "registrar", password: "demo-password", role: Role::Admin };

/// The servers, declared in shutdown order.
#[derive(Debug)]
pub struct Stage {
    operator: Operator,
    /// The CA of the registry's certificate, as PEM.
    pub ca: String,
    /// The registry; its registry-wide level is BACKWARD.
    pub registry: Registry,
    pub server: ApiServer,
}

impl Stage {
    /// Starts everything and waits until it is ready.
    pub async fn set(screen: &Screen) -> Self {
        let started = |what: &str, begun: Instant| {
            screen.line(&format!("{what:<70}{:>5.1} s", begun.elapsed().as_secs_f64()));
        };
        let begun = Instant::now();
        let server = ApiServer::start("demo").await;
        started("etcd, kube-apiserver, kube-controller-manager", begun);
        let begun = Instant::now();
        let pki = Pki::new();
        let security = Security { tls: Some(&pki), auth: Auth::Basic(&[ACCOUNT]), ..Security::default() };
        let registry = Registry::start_secured("demo-registry", security).await;
        registry.set_global_level("BACKWARD").await;
        started("Apicurio Registry 3.3.3 with TLS and basic auth, level BACKWARD", begun);
        let begun = Instant::now();
        chart::install(&server).await;
        started("the Helm chart: CRDs, ServiceAccount, RBAC", begun);
        let begun = Instant::now();
        let operator = chart::start_operator(&server).await;
        started("the operator, as that ServiceAccount", begun);
        Self { operator, ca: pki.ca().to_owned(), registry, server }
    }

    /// The base URL of the health and metrics endpoints.
    pub fn operator_url(&self) -> String {
        self.operator.url()
    }

    /// The log directory.
    pub fn folder(&self) -> &Path {
        self.server.folder()
    }

    /// Fails if the operator has exited.
    pub fn operator_runs(&mut self) -> Result<(), Failure> {
        match self.operator.ended() {
            None => Ok(()),
            Some(status) => Err(Failure::new(format!("the operator exited, {status}:\n{}", self.operator.log_tail()))),
        }
    }
}
