//! The operator fails over between URLs, slows down on HTTP 429, and honours proxy settings.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use serde_json::json;
use test_support::fake::{Answer, Fake, Fault, Flavour, Logged};
use test_support::harness::free_port;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufStream};
use tokio::net::{TcpListener, TcpStream};

use crate::fixture::orders::V1;
use crate::fixture::plain::Plain;
use crate::fixture::registries::{WRITER, secured_registry};
use crate::fixture::stage::Stage;
use crate::fixture::world::{World, shared};

const REGISTER: &str = "POST /subjects/{}/versions";

#[tokio::test]
async fn a_write_with_an_unknown_outcome_is_read_back_from_the_next_url() {
    for (name, fault, writes) in [("failover-applied", Fault::DoneReset, 1), ("failover-lost", Fault::Reset, 2)] {
        let first = Fake::start(Flavour::Confluent).await;
        let second = first.another_node().await;
        let stage = Stage::bare(shared().await, name, &first.url()).await;
        stage.connect(json!({"urls": [format!("http://127.0.0.1:{}", free_port()), first.url(), second.url()]})).await;
        stage.until_registry_is("default", "True", "Connected").await;
        first.fail(REGISTER, 1, fault);
        stage.apply(&stage.schema("orders", V1)).await;
        stage.until_version("orders", 1).await;

        let url = |it: &Logged| format!("http://{}", it.headers.iter().find(|(name, _)| name == "host").unwrap().1);
        let log: Vec<_> = first.log().into_iter().skip_while(|it| it.route != REGISTER).collect();
        assert_eq!((url(&log[0]), url(&log[1])), (first.url(), second.url()));
        assert_eq!(log[1].route, "GET /subjects/{}/versions/latest");
        assert_eq!(first.count(REGISTER), writes);
        stage.end().await;
    }
}

#[tokio::test]
async fn rate_limiting_delays_a_write_without_showing_in_status() {
    let fake = Fake::start(Flavour::Confluent).await;
    let stage = Stage::bare(shared().await, "rate-limited", &fake.url()).await;
    stage.connect(json!({})).await;
    fake.fail(REGISTER, 1, Fault::Reply(Answer::empty(429).header("Retry-After", "2")));
    fake.fail(REGISTER, 1, Fault::Reply(Answer::empty(429)));
    stage.apply(&stage.schema("orders", V1)).await;
    stage.until_version("orders", 1).await;
    let pauses = fake.pauses(REGISTER);
    assert!(pauses.len() == 2 && pauses[0].as_secs() >= 2 && pauses[1].as_secs() >= 1, "{pauses:?}");
    assert!(stage.record.all().iter().all(|it| it.reason() != "RegistryUnavailable"));
    stage.end().await;
}

#[tokio::test]
async fn https_uses_the_proxy_unless_excluded_and_nothing_needs_a_system_ca_bundle() {
    let (registry, pki) = secured_registry().await;
    let world = World::lease("proxy").await;
    let plain = Fake::start(Flavour::Confluent).await;
    let mut stage = Stage::bare(&world, "proxy", &registry.url()).await;
    stage.registry = Plain::with_client(&registry.url(), registry.http());
    stage.apply_secret("ca", json!({"ca.crt": pki.ca()})).await;
    stage.apply_secret("login", json!({"username": WRITER.name, "password": WRITER.password})).await;
    let auth = json!({"basic": {"secretRef": {"name": "login"}}});
    stage.connect(json!({"tls": {"caRef": {"name": "ca"}}, "auth": auth})).await;
    for (name, no_proxy) in [("proxied", ".svc"), ("direct", "localhost,127.0.0.0/8")] {
        let (proxy, tunnels) = proxy_to(url::Url::parse(&registry.url()).unwrap().port().unwrap()).await;
        let env = [
            ("HTTPS_PROXY", &*proxy),
            ("NO_PROXY", no_proxy),
            ("SSL_CERT_FILE", "/dev/null"),
            ("SSL_CERT_DIR", "/dev/null"),
        ];
        world.restart_operator_with(&[], &env).await;
        stage.apply(&stage.schema(name, V1)).await;
        stage.apply(&stage.registry_resource(name, &plain.url())).await;
        stage.until_version(name, 1).await;
        stage.until_registry_is(name, "True", "Connected").await;
        assert_eq!(tunnels.load(Ordering::SeqCst) > 0, name == "proxied");
    }
    stage.end().await;
}

/// A CONNECT proxy to one loopback port. Returns its URL and the number of tunnels.
async fn proxy_to(port: u16) -> (String, Arc<AtomicUsize>) {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let url = format!("http://{}", listener.local_addr().expect("it is bound"));
    let tunnels = Arc::new(AtomicUsize::new(0));
    let counter = tunnels.clone();
    tokio::spawn(async move {
        while let Ok((client, _)) = listener.accept().await {
            counter.fetch_add(1, Ordering::SeqCst);
            tokio::spawn(async move {
                let (mut client, mut head) = (BufStream::new(client), String::new());
                while client.read_line(&mut head).await? > "\r\n".len() {}
                client.write_all(b"HTTP/1.1 200 OK\r\n\r\n").await?;
                client.flush().await?;
                tokio::io::copy_bidirectional(&mut client, &mut TcpStream::connect(("127.0.0.1", port)).await?).await
            });
        }
    });
    (url, tunnels)
}
