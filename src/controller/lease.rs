//! Leader election with a Lease. Expiry is measured on the local clock, so clock skew does not matter.
//!
//! kube-lease-manager does not expose its last renewal, which the write gate needs, and its standby sleeps until the
//! lease expires even if it was released.
//!
//! Registry writes are allowed until a deadline, which each renewal extends. `open_until(None)` ends them.

use std::time::Duration;

use k8s_openapi::api::authentication::v1::SelfSubjectReview;
use k8s_openapi::api::coordination::v1::{Lease, LeaseSpec};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::{MicroTime, OwnerReference};
use k8s_openapi::jiff::Timestamp;
use kube::{Api, Client, ResourceExt};
use tokio::time::{Instant, sleep, timeout, timeout_at};

use super::api_failures::{is_outage, log_failure};
use super::cache::api_reads::own_namespace;
use crate::registry::gate::WriteGate;

/// A standby takes over a lease that has not changed for this long.
const LEASE_DURATION: Duration = Duration::from_secs(12);
/// The leader may write for this long after it began its last successful renewal.
const WRITE_WINDOW: Duration = Duration::from_secs(10);
const RENEW_INTERVAL: Duration = Duration::from_secs(2);
const RETRY_INTERVAL: Duration = Duration::from_secs(1);
const REQUEST_TIMEOUT: Duration = Duration::from_secs(4);

/// One replica's part in the election.
pub struct Elector {
    api: Api<Lease>,
    name: String,
    identity: String,
    observed: Option<ObservedLease>,
    /// False once it has turned out that the lease cannot get an ownerReference.
    may_set_owner: bool,
    /// Why the last renewal failed. It is logged when the lease is lost, because warnings are rate-limited in an
    /// outage.
    last_failure: Option<String>,
}

/// The lease as last read.
struct ObservedLease {
    spec: Option<LeaseSpec>,
    unchanged_since: Instant,
}

impl Elector {
    pub fn new(client: &Client, name: &str) -> Elector {
        let identity = format!("{}_{:016x}", std::env::var("POD_NAME").unwrap_or_default(), fastrand::u64(..));
        Elector {
            api: Api::namespaced(client.clone(), &own_namespace(client)),
            name: name.to_owned(),
            identity,
            observed: None,
            may_set_owner: true,
            last_failure: None,
        }
    }

    /// Waits for the lease, calls `on_acquired`, and keeps the gate open. Returns when the lease is lost.
    pub async fn lead(&mut self, gate: &WriteGate, on_acquired: impl FnOnce()) {
        let mut deadline = self.acquire(Duration::ZERO, None).await;
        gate.open_until(Some(deadline));
        tracing::info!(lease = self.name, "became the leader");
        on_acquired();
        while let Ok(next) = timeout_at(deadline, self.acquire(RENEW_INTERVAL, Some(gate))).await
            && gate.is_open()
        {
            deadline = next;
            gate.open_until(Some(deadline));
        }
        tracing::warn!(lease = self.name, error = self.last_failure, "lost the lease; continuing as a standby");
    }

    /// Waits for `pause`, then retries until the lease is acquired or renewed. Returns until when writes are allowed.
    ///
    /// The leader passes its `gate`, which is closed as soon as another replica turns out to hold the lease.
    async fn acquire(&mut self, mut pause: Duration, gate: Option<&WriteGate>) -> Instant {
        loop {
            sleep(pause).await;
            pause = RETRY_INTERVAL;
            let started = Instant::now();
            self.last_failure = match timeout(REQUEST_TIMEOUT, self.try_acquire()).await {
                Ok(Ok(true)) => {
                    self.last_failure = None;
                    return started + WRITE_WINDOW;
                }
                Ok(Ok(false)) => {
                    if let Some(gate) = gate {
                        gate.open_until(None);
                    }
                    None
                }
                // Two replicas wrote at once, which is how an election ends. The next read shows who has won.
                Ok(Err(kube::Error::Api(status))) if status.code == 409 => Some(status.message),
                Ok(Err(error)) => {
                    log_failure!(error, lease = self.name, "cannot acquire or renew the lease; retrying");
                    Some(error.to_string())
                }
                Err(elapsed) => {
                    log_failure!(elapsed, lease = self.name, "the lease request timed out; retrying");
                    Some(elapsed.to_string())
                }
            };
        }
    }

    /// Acquires or renews the lease. Returns false if another replica may still hold it.
    async fn try_acquire(&mut self) -> kube::Result<bool> {
        let mut lease = self.api.get_opt(&self.name).await?.unwrap_or_default();
        let exists = lease.metadata.uid.is_some();
        let is_first_read = self.observed.is_none();
        let unchanged_since = self.observe(&lease);

        let spec = lease.spec.get_or_insert_default();
        let now = Some(MicroTime(Timestamp::now()));
        if spec.holder_identity.as_ref() != Some(&self.identity) {
            // A lease that is missing after the first read may have been deleted while its holder still writes, so it
            // has to expire.
            let is_free = spec.holder_identity.as_ref().is_none_or(String::is_empty) && (exists || is_first_read);
            if !is_free && unchanged_since.elapsed() < LEASE_DURATION {
                return Ok(false);
            }
            spec.holder_identity = Some(self.identity.clone());
            spec.acquire_time = now.clone();
        }
        spec.renew_time = now;
        spec.lease_duration_seconds = Some(LEASE_DURATION.as_secs() as i32);
        lease.metadata.name = Some(self.name.clone());

        // Make the ServiceAccount own the lease, so that an uninstall garbage-collects it. By then the operator has
        // lost the permission to release it.
        if self.may_set_owner && lease.owner_references().is_empty() {
            let owner = self.find_owner().await;
            lease.owner_references_mut().extend(owner);
        }

        // The resourceVersion lets only one of two candidates succeed.
        let params = Default::default();
        let written = if exists {
            self.api.replace(&self.name, &params, &lease).await
        } else {
            self.api.create(&params, &lease).await
        };
        // Some clusters let only an account that may delete an object give it an owner, so retry without one.
        if matches!(&written, Err(kube::Error::Api(status)) if status.code == 403) {
            self.may_set_owner = false;
        }
        written.map(|_| true)
    }

    /// Remembers the lease that was just read. Returns since when it has been unchanged.
    fn observe(&mut self, lease: &Lease) -> Instant {
        if let Some(observed) = &self.observed
            && observed.spec == lease.spec
        {
            return observed.unchanged_since;
        }
        let now = Instant::now();
        self.observed = Some(ObservedLease { spec: lease.spec.clone(), unchanged_since: now });
        now
    }

    /// Finds the ServiceAccount that should own the lease. After an outage or a timeout, the next renewal asks again.
    /// Any other answer is final.
    async fn find_owner(&mut self) -> Option<OwnerReference> {
        // Half of the time is left for writing the lease.
        let answer = timeout(REQUEST_TIMEOUT / 2, own_service_account(self.api.clone().into_client())).await.ok()?;
        match answer {
            Ok(account) => {
                self.may_set_owner = account.is_some();
                account
            }
            Err(error) => {
                self.may_set_owner = is_outage(&error);
                None
            }
        }
    }

    /// Lets a standby take over at once. The gate must be closed.
    pub async fn release(&self) {
        // If this fails, the lease expires instead.
        let _ = timeout(REQUEST_TIMEOUT, self.try_release()).await;
    }

    async fn try_release(&self) -> kube::Result<()> {
        let mut lease = self.api.get(&self.name).await?;
        if let Some(spec) = &mut lease.spec
            && spec.holder_identity.as_ref() == Some(&self.identity)
        {
            spec.holder_identity = None;
            self.api.replace(&self.name, &Default::default(), &lease).await?;
        }
        Ok(())
    }
}

/// The ServiceAccount that the client acts as, if it is in the lease's namespace.
async fn own_service_account(client: Client) -> kube::Result<Option<OwnerReference>> {
    let prefix = format!("system:serviceaccount:{}:", own_namespace(&client));
    let review = Api::<SelfSubjectReview>::all(client).create(&Default::default(), &Default::default()).await?;
    let user = review.status.and_then(|status| status.user_info);
    Ok(user.and_then(|user| {
        Some(OwnerReference {
            api_version: "v1".to_owned(),
            kind: "ServiceAccount".to_owned(),
            name: user.username?.strip_prefix(&prefix)?.to_owned(),
            uid: user.uid?,
            ..OwnerReference::default()
        })
    }))
}
