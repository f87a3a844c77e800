//! A proxy makes the API server fail in several ways.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Instant;

use axum::body::Body;
use axum::response::Response;
use futures::{StreamExt, stream};
use http_body_util::BodyExt;
use serde_json::json;
use test_support::harness::{self, Operator, Scratch, apiserver, chart, until};
use tokio::sync::watch;

use crate::operations::site::{Site, TIMEOUT, until_metric};

const HEALTHY: u16 = 200;
/// The mode in which the proxy never answers. Connections that it affects never recover.
const BLACK_HOLE: u16 = 0;
/// A fault lasts until the watch of Schemas has been retried this often.
const WATCH_RETRIES: usize = 4;
/// More requests a second than this are a hot loop. A slow machine only lowers the rate. After HTTP 410, six kinds are
/// listed and watched four times, which with the shortest backoff makes about 35.
const HOT_LOOP_RATE: f64 = 50.0;

/// The requests that have reached the proxy.
#[derive(Default)]
struct Requests {
    all: AtomicUsize,
    schema_watches: AtomicUsize,
}

impl Requests {
    fn count(&self, uri: &str) {
        let is_schema_watch = uri.contains("/schemas?") && uri.contains("watch=true");
        self.all.fetch_add(1, Ordering::Relaxed);
        self.schema_watches.fetch_add(usize::from(is_schema_watch), Ordering::Relaxed);
    }

    fn reset(&self) {
        self.all.store(0, Ordering::Relaxed);
        self.schema_watches.store(0, Ordering::Relaxed);
    }
}

/// A kubeconfig for a proxy that listens here.
pub fn kubeconfig(scratch: &Scratch, listener: &tokio::net::TcpListener) -> std::path::PathBuf {
    let server = format!("http://{}", listener.local_addr().expect("it is bound"));
    let config = json!({
        "clusters": [{"name": "a", "cluster": {"server": server}}],
        "contexts": [{"name": "a", "context": {"cluster": "a"}}],
        "current-context": "a",
    });
    scratch.write("kubeconfig", &config.to_string())
}

async fn forward(request: axum::extract::Request, client: kube::Client, mut mode: watch::Receiver<u16>) -> Response {
    let code = *mode.borrow_and_update();
    let status = json!({"kind": "Status", "apiVersion": "v1", "status": "Failure", "message": "injected", "reason": "Injected", "code": code});
    match code {
        BLACK_HOLE => std::future::pending().await,
        410 if request.uri().to_string().contains("watch=true") => {
            return Response::new(format!("{}\n", json!({"type": "ERROR", "object": status})).into());
        }
        HEALTHY | 410 => {}
        _ => return Response::builder().status(code).body(status.to_string().into()).expect("a response"),
    }
    let (parts, body) = request.into_parts();
    let body = axum::body::to_bytes(body, usize::MAX).await.unwrap_or_default();
    let response = client.send(http::Request::from_parts(parts, body.into())).await.expect("the API server responds");
    let later = mode.clone();
    let hang =
        stream::once(async move { stream::pending().take(usize::from(*later.borrow() == BLACK_HOLE)) }).flatten();
    response.map(|body| {
        Body::from_stream(body.into_data_stream().take_until(async move { mode.changed().await }).chain(hang))
    })
}

#[rstest::rstest]
#[case("gone", 410)]
#[case("throttled", 429)]
#[case("failing", 500)]
#[case("unauthorized", 401)]
#[case("silent", BLACK_HOLE)]
#[tokio::test]
async fn operator_recovers_from_api_server_faults_without_a_hot_loop(
    #[case] name: &'static str,
    #[case] fault: u16,
    #[values(false, true)] elects: bool,
) {
    let site = Site::new(format!("{name}-{elects}").leak(), &[]).await;
    let client = apiserver::client(&site.api.service_account(site.name, chart::NAME).await).await;
    let ((mode, receiver), requests) = (watch::channel(HEALTHY), Arc::new(Requests::default()));
    let (listener, counter) = (tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap(), requests.clone());
    let scratch = Scratch::new(name);
    let kubeconfig = kubeconfig(&scratch, &listener);
    let routes = axum::Router::new().fallback(move |request: axum::extract::Request| {
        counter.count(&request.uri().to_string());
        forward(request, client, receiver)
    });
    tokio::spawn(axum::serve(listener, routes).into_future());
    let mut operator = site.start_as(&kubeconfig, &["--leader-elect"][..usize::from(elects)]).await;
    site.apply("a", "id:int").await;
    site.until("a", "InSync").await;

    requests.reset();
    let start = Instant::now();
    mode.send_replace(fault);
    site.apply("a", "id:int n:int=0").await;
    if fault != BLACK_HOLE {
        until("the watch to be retried", TIMEOUT, async || match requests.schema_watches.load(Ordering::Relaxed) {
            WATCH_RETRIES.. => Ok(()),
            retries => Err(format!("{retries} retries")),
        })
        .await;
    }
    // HTTP 410 affects only watches, and so not the lease.
    if elects && fault != 410 {
        let leads = async || operator.metric("schema_registrar_leader ").await > 0.0;
        until("the lease to expire", TIMEOUT, async || (!leads().await).then_some(()).ok_or("it leads")).await;
    }
    if fault != BLACK_HOLE {
        let rate = requests.all.load(Ordering::Relaxed) as f64 / start.elapsed().as_secs_f64();
        assert!(rate < HOT_LOOP_RATE, "{rate:.0} requests a second");
    }
    if fault == 401 {
        let status = async || harness::http().get(operator.url() + "/readyz").send().await.unwrap().status();
        until("/readyz to fail", TIMEOUT, async || (status().await == 503).then_some(()).ok_or("it succeeds")).await;
    }
    mode.send_replace(HEALTHY);
    assert_eq!(site.until("a", "InSync").await["status"]["latestVersion"], 2);
    operator.ready(TIMEOUT).await;
}

#[tokio::test]
async fn replica_that_loses_the_race_for_the_lease_logs_no_warning() {
    let site = Site::new("lease-race", &[]).await;
    let client = apiserver::client(&site.api.service_account(site.name, chart::NAME).await).await;
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let scratch = Scratch::new("lease-race");
    let kubeconfig = kubeconfig(&scratch, &listener);
    let (healthy, conflict, writes) = (watch::channel(HEALTHY), watch::channel(409), Arc::new(AtomicUsize::new(0)));
    let modes = (healthy.1, conflict.1);
    let routes = axum::Router::new().fallback(move |request: axum::extract::Request| {
        let is_lease_write = request.uri().path().contains("/leases") && request.method() != http::Method::GET;
        let loses = is_lease_write && writes.fetch_add(1, Ordering::Relaxed) == 0;
        forward(request, client, if loses { modes.1 } else { modes.0 })
    });
    tokio::spawn(axum::serve(listener, routes).into_future());

    let operator = site.start_as(&kubeconfig, &["--leader-elect"]).await;

    until_metric(&operator, "schema_registrar_leader ", 1.0).await;
    let log = operator.log_tail();
    assert!(log.contains("starting") && !log.contains("cannot acquire"), "{log}");
}

#[tokio::test]
async fn an_outage_of_the_api_server_logs_a_few_warnings_and_no_error() {
    let scratch = Scratch::new("outage-log");
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let log = scratch.join("operator.log");
    let started = std::time::Instant::now();
    let _operator = Operator::start(&kubeconfig(&scratch, &listener), &[], &log);

    for _ in 0..20 {
        drop(tokio::time::timeout(TIMEOUT, listener.accept()).await.expect("the operator retries"));
    }

    let log = std::fs::read_to_string(log).unwrap();
    let allowed = 1 + started.elapsed().as_secs() as usize / 10;
    assert!((1..=allowed).contains(&log.matches("WARN").count()) && !log.contains("ERROR"), "{log}");
}

#[tokio::test]
async fn lease_gets_its_owner_although_the_first_review_fails() {
    let site = Site::new("late-owner", &[]).await;
    let client = apiserver::client(&site.api.service_account(site.name, chart::NAME).await).await;
    let (scratch, listener) = (Scratch::new(site.name), tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap());
    let kubeconfig = kubeconfig(&scratch, &listener);
    let ((_healthy, healthy), (_failing, failing)) = (watch::channel(HEALTHY), watch::channel(503));
    let reviews = Arc::new(AtomicUsize::new(0));
    let routes = axum::Router::new().fallback(move |request: axum::extract::Request| {
        let is_review = request.uri().path().ends_with("/selfsubjectreviews");
        let is_first_review = is_review && reviews.fetch_add(1, Ordering::Relaxed) == 0;
        forward(request, client, if is_first_review { failing } else { healthy })
    });
    tokio::spawn(axum::serve(listener, routes).into_future());

    let _operator = site.start_as(&kubeconfig, &["--leader-elect"]).await;

    until("the lease to get an owner", TIMEOUT, async || {
        let owner = site.kubectl("get lease schema-registrar -ojsonpath={.metadata.ownerReferences[*].name}", "").await;
        (owner.stdout == chart::NAME).then_some(()).ok_or(owner.stderr)
    })
    .await;
}
