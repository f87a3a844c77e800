//! Probes a registry for its product, capabilities and global settings, and caches them in the connection.

use std::sync::Arc;

use super::Connection;
use crate::api::ImplementationChoice;
use crate::reconcile::Result;
use crate::registry::{Breaker, Detection, Implementation, RegistryError, ServerInfo};

/// A gateway may fail on the routes that identify the product. After this many failed probes, those errors are ignored
/// if `spec.implementation` declares the product.
const DETECTION_TRIES: u32 = 3;

impl Connection {
    /// Whether the user has declared the product, or its host shows it.
    pub(crate) fn is_product_certain(&self) -> bool {
        self.implementation != ImplementationChoice::Auto || self.client.base().is_confluent_cloud()
    }

    /// Detects the product and its capabilities.
    pub async fn probe(&self) -> Result<Arc<ServerInfo>> {
        let keeps_failing = self.state().failed_probes >= DETECTION_TRIES;
        let is_declared = self.implementation != ImplementationChoice::Auto;
        let detection = if keeps_failing && is_declared { Detection::BestEffort } else { Detection::Required };
        let result = self.detect(detection).await;

        // If the probe succeeds without the detection routes, declaring the product would fix it.
        let mut hint = None;
        if keeps_failing && !is_declared && is_server_error(&result) && self.detect(Detection::BestEffort).await.is_ok()
        {
            hint = Some(", but only on the routes that identify its product; set spec.implementation");
        }
        self.record_probe(result, hint)
    }

    /// Like [`probe`](Self::probe), but for the CLI, which cannot retry later. If detection fails twice, the product is
    /// unknown.
    pub async fn probe_once(&self) -> Result<Arc<ServerInfo>> {
        let mut result = self.detect(Detection::Required).await;
        if is_server_error(&result) {
            result = self.detect(Detection::BestEffort).await;
        }
        self.record_probe(result, None)
    }

    /// Like [`probe`](Self::probe), but retries server errors immediately, to reach the result that the operator would
    /// reach over several probes.
    pub async fn probe_repeatedly(&self) -> Result<Arc<ServerInfo>> {
        for _ in 0..DETECTION_TRIES {
            let result = self.detect(Detection::Required).await;
            if !is_server_error(&result) {
                return self.record_probe(result, None);
            }
            self.state().failed_probes += 1;
        }
        self.probe().await
    }

    /// Replaces the probe for a caller that may read nothing but some subjects. It reads no settings, and leaves the
    /// product unknown if it cannot be detected. Makes no request once that has been settled.
    pub(crate) async fn identify(&self) {
        let is_settled = *self.probed.borrow();
        if !is_settled && self.client.learn_product(Implementation::declared(self.implementation)).await.is_ok() {
            self.probed.send_replace(true);
        }
    }

    /// Records the result of a probe. A `hint` is appended to the message of an error.
    fn record_probe(&self, result: Result<ServerInfo, RegistryError>, hint: Option<&str>) -> Result<Arc<ServerInfo>> {
        self.record(&result);
        let server = match result {
            Ok(server) => {
                self.state().failed_probes = 0;
                Ok(self.store_server(server))
            }
            Err(error) => {
                let mut failure = self.describe(&error);
                if let Some(hint) = hint {
                    failure.message += hint;
                }
                let mut state = self.state();
                state.failure = Some(failure.clone());
                state.failed_probes = state.failed_probes.saturating_add(1);
                Err(failure)
            }
        };
        self.probed.send_replace(true);
        server
    }

    async fn detect(&self, detection: Detection) -> Result<ServerInfo, RegistryError> {
        let mut server = self.client.probe(detection).await?;
        let detected = server.dialect();
        server.implementation = Implementation::declared(self.implementation).unwrap_or(server.implementation);
        server.capabilities = match server.implementation {
            // A probe that finds no product keeps the known one, and so its capabilities.
            Implementation::Unknown => self.cached_server().map_or(server.capabilities, |known| known.capabilities),
            _ => self.client.detect_capabilities(server.dialect(), detection).await?,
        };
        server.global = self.settings_of_context(server.global, server.capabilities.contexts).await?;
        let ignores_group = self.client.ignores_group(detected).await?;
        self.state().ignores_group = ignores_group;
        Ok(server)
    }

    /// Caches the server info of a successful probe, combined with earlier probes.
    pub(super) fn store_server(&self, mut server: ServerInfo) -> Arc<ServerInfo> {
        let mut state = self.state();
        if let Some(known) = &state.server {
            server = server.or_known(known);
        }
        self.client.learn(&server);
        if state.server.is_none() {
            // The first probe is retried even while the circuit breaker is open, so its success has to reset the
            // breaker.
            state.breaker = Breaker::new();
        }
        let server = Arc::new(server);
        state.server = Some(server.clone());
        state.global_error = None;
        server
    }
}

fn is_server_error<T>(result: &Result<T, RegistryError>) -> bool {
    matches!(result, Err(RegistryError::Failing { .. } | RegistryError::Overloaded { .. }))
}
