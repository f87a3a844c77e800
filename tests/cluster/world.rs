//! The test cluster: an API server with the chart installed, and the operator running as the chart's ServiceAccount.
//!
//! Most tests share one cluster and registry, isolated by namespace. Tests that kill a process start their own.

use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::Duration;

use tokio::sync::{Mutex, MutexGuard, OnceCell};

use crate::harness::{ApiServer, AuditEntry, Operator, Registry, Release, Storage, chart};

/// Generous, to allow for a loaded machine.
pub const TIMEOUT: Duration = Duration::from_secs(150);

/// An API server and its operator. Stopped when dropped.
#[derive(Debug)]
pub struct World {
    // Declared first so that it is dropped before the API server.
    operator: Mutex<Operator>,
    pub server: ApiServer,
    was_killed: AtomicBool,
    excused: AtomicUsize,
    kubeconfig: PathBuf,
}

impl World {
    /// Starts a cluster and waits for the operator. `name` names its scratch directory.
    pub async fn start(name: &str) -> Self {
        let server = ApiServer::start(name).await;
        chart::install(&server).await;
        let kubeconfig = server.service_account(chart::NAME, chart::NAME).await;
        let operator = Mutex::new(start_operator(&server, &kubeconfig));
        let (was_killed, excused) = Default::default();
        let world = Self { server, operator, was_killed, excused, kubeconfig };
        world.operator().await.ready(TIMEOUT).await;
        world
    }

    pub async fn operator(&self) -> MutexGuard<'_, Operator> {
        self.operator.lock().await
    }

    /// SIGKILL for the operator.
    pub async fn kill_operator(&self) {
        self.was_killed.store(true, Ordering::SeqCst);
        self.operator().await.sigkill();
    }

    /// Starts the operator again after it was killed. Does not wait for it.
    pub async fn start_operator_again(&self) {
        *self.operator().await = start_operator(&self.server, &self.kubeconfig);
        self.was_killed.store(false, Ordering::SeqCst);
    }

    /// Restarts the operator with other arguments and environment variables.
    pub async fn restart_operator_with(&self, arguments: &[&str], env: &[(&str, &str)]) {
        let mut operator = self.operator().await;
        operator.sigkill();
        *operator =
            Operator::start_with_env(&self.kubeconfig, arguments, env, &self.server.folder().join("operator.log"));
        operator.ready(TIMEOUT).await;
    }

    /// The operator's log so far.
    pub fn log(&self) -> String {
        let log = std::fs::read(self.server.folder().join("operator.log")).expect("the log is readable");
        String::from_utf8_lossy(&log).into_owned()
    }

    /// Panics with the log tail if the operator has exited.
    pub async fn assert_operator_runs(&self) {
        let mut operator = self.operator().await;
        let ended = operator.ended().filter(|_| !self.was_killed.load(Ordering::SeqCst));
        assert!(ended.is_none(), "the operator has ended, {ended:?}; its log ends:\n{}", operator.log_tail());
    }

    /// Counts a namespace's registry calls since the operator started. `method` and `route` are prefixes.
    pub async fn calls(&self, namespace: &str, method: &str, route: &str) -> u64 {
        let metrics = self.operator().await.metrics().await;
        let parts = [format!("namespace=\"{namespace}\""), format!("method=\"{method}"), format!("route=\"{route}")];
        let counted = metrics.lines().filter(|line| line.starts_with("schema_registrar_registry_calls_total{"));
        let counted = counted.filter(|line| parts.iter().all(|part| line.contains(part)));
        counted.map(|line| line.rsplit(' ').next().and_then(|count| count.parse::<u64>().ok()).expect("a count")).sum()
    }

    /// The operator's completed API server requests.
    pub fn asked_by_operator(&self) -> Vec<AuditEntry> {
        self.server.audit_of(chart::USER)
    }

    /// Asserts that RBAC denied none of the operator's requests.
    pub fn assert_nothing_forbidden(&self) {
        let asked = self.forbidden().split_off(self.excused.load(Ordering::SeqCst));
        // On a slow machine an event may be emitted in a terminating namespace, which forbids creation.
        let is_late = |entry: &AuditEntry| {
            (entry.namespace == "going" || entry.namespace.starts_with("delete-")) && entry.resource == "events"
        };
        let forbidden: Vec<_> = asked.into_iter().filter(|entry| !is_late(entry)).collect();

        assert!(forbidden.is_empty(), "the operator asked for what it may not: {forbidden:#?}");
    }

    /// Makes [`assert_nothing_forbidden`](Self::assert_nothing_forbidden) ignore earlier requests. A restarted API
    /// server denies everything until it has loaded RBAC.
    pub fn excuse_forbidden(&self) {
        self.excused.store(self.forbidden().len(), Ordering::SeqCst);
    }

    fn forbidden(&self) -> Vec<AuditEntry> {
        crate::harness::audit::read_forbidden(&self.server.folder().join("audit.log"), chart::USER)
    }
}

/// The cluster shared by non-disruptive tests.
pub async fn shared() -> &'static World {
    static WORLD: OnceCell<World> = OnceCell::const_new();
    WORLD.get_or_init(|| World::start("cluster")).await
}

/// The registry shared by non-disruptive tests: release 3.3.3 with the global level BACKWARD.
pub async fn shared_registry() -> &'static Registry {
    static REGISTRY: OnceCell<Registry> = OnceCell::const_new();
    REGISTRY
        .get_or_init(async || {
            let registry = Registry::start("cluster-registry", Release::V3_3_3, Storage::Memory).await;
            registry.set_global_level("BACKWARD").await;
            registry
        })
        .await
}

/// Names the registry of the behaviour suite. Only [`crate::qualify`] sets it, after checking that the registry is empty.
pub const REGISTRY_VARIABLE: &str = "BEHAVIOUR_REGISTRY";

/// The URL of the registry under test.
pub async fn registry_url() -> String {
    match std::env::var(REGISTRY_VARIABLE) {
        Ok(url) => url,
        Err(_) => shared_registry().await.url(),
    }
}

fn start_operator(server: &ApiServer, kubeconfig: &Path) -> Operator {
    Operator::start(kubeconfig, &["--log=info,schema_registrar=debug"], &server.folder().join("operator.log"))
}
