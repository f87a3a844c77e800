//! Permits writes only until a deadline, which the leader extends with its lease.

use std::sync::{Arc, Mutex};

use tokio::time::Instant;

use crate::sync::lock;

/// The deadline for writes. Starts closed. Each use checks the clock, so a process that was suspended finds it closed.
#[derive(Clone, Debug, Default)]
pub struct WriteGate(Arc<Mutex<Option<Instant>>>);

impl WriteGate {
    pub fn open_until(&self, deadline: Option<Instant>) {
        *lock(&self.0) = deadline;
    }

    pub fn is_open(&self) -> bool {
        lock(&self.0).is_some_and(|deadline| Instant::now() < deadline)
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::registry::{BaseUrl, Client, ClientConfig};

    #[tokio::test]
    async fn an_expired_gate_stops_a_write_before_it_is_sent() {
        let _ = crate::registry::tls::crypto_provider().install_default();
        let server = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let base = BaseUrl::parse(&format!("http://{}", server.local_addr().unwrap())).unwrap();
        let client = Client::new(ClientConfig {
            base,
            timeout: Duration::from_millis(50),
            requests_per_second: 100,
            max_reply_bytes: 100,
            fallbacks: Vec::new(),
            allow_link_local: false,
            rate_limit_retries: 0,
        });
        client.set_credentials(Default::default()).unwrap();
        let (gate, subject) = (WriteGate::default(), crate::schema::Subject::parse("a").unwrap());
        client.require(gate.clone());
        for (seconds, sent) in [(0, 0), (600, 1)] {
            gate.open_until(Some(Instant::now() + Duration::from_secs(seconds)));
            assert!(client.delete_subject(&subject, false).await.is_err());
            assert_eq!(client.counts().iter().map(|it| it.count).sum::<u64>(), sent);
        }
    }
}
