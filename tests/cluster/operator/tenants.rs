//! Two Confluent Cloud environments behind one host name are two registries.

use std::sync::Arc;

use axum::http::{StatusCode, header};
use serde_json::{Value, json};
use test_support::fake::{Fake, Flavour};
use test_support::harness::TIMEOUT;

use crate::fixture::orders::{V1, WITH_COUPON};
use crate::fixture::stage::Stage;
use crate::fixture::world::World;

const HEADER: &str = "target-sr-cluster";

/// A host that selects one of the environments "0" and "1" by a header, and reports one cluster id for both.
async fn host(environments: Arc<[Fake; 2]>) -> String {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let url = format!("http://{}", listener.local_addr().expect("it is bound"));
    let serve = async move |request: axum::extract::Request| {
        let (parts, body) = request.into_parts();
        let body = axum::body::to_bytes(body, usize::MAX).await.unwrap_or_default();
        let fake = &environments[usize::from(parts.headers[HEADER] == "1")];
        let body: Value = serde_json::from_slice(&body).unwrap_or_default();
        let answer = fake.behind(parts.method.as_str(), &parts.uri.to_string(), body);
        let status = StatusCode::from_u16(answer.status).expect("a status");
        (status, [(header::CONTENT_TYPE, "application/json")], answer.body)
    };
    tokio::spawn(axum::serve(listener, axum::Router::new().fallback(serve)).into_future());
    url
}

fn connection(url: &str, environment: &str) -> Value {
    json!({"urls": [url], "identity": environment, "headers": [{"name": HEADER, "value": environment}], "driftCheckSeconds": 5})
}

async fn two_environments(name: &str) -> (World, Arc<[Fake; 2]>, String) {
    let fakes = Arc::new([Fake::start(Flavour::Confluent).await, Fake::start(Flavour::Confluent).await]);
    (World::lease(name).await, fakes.clone(), host(fakes).await)
}

#[tokio::test]
async fn a_wiped_environment_is_noticed_and_does_not_stop_the_other() {
    let (world, fakes, url) = two_environments("environments").await;
    let (wiped, intact) = (
        Stage::bare(&world, "wiped-environment", &fakes[0].url()).await,
        Stage::bare(&world, "intact", &fakes[1].url()).await,
    );
    let empty = fakes[0].backup();
    for (stage, environment) in [(&wiped, "0"), (&intact, "1")] {
        stage.connect(connection(&url, environment)).await;
        stage.apply_schema("orders", V1, json!({"subject": "orders"})).await;
        stage.until_version("orders", 1).await;
    }
    wiped.register("more", WITH_COUPON, 1).await;
    wiped.register("most", &WITH_COUPON.replace("coupon", "note"), 1).await;

    fakes[0].restore(empty);

    wiped.until_registry_is("default", "False", "RegistryIdentityChanged").await;
    intact.apply(&intact.schema("new", WITH_COUPON)).await;
    let judged = intact.until("Schema", "new", "judged", TIMEOUT, |it| it.is("Ready") || it.is("Stalled")).await;
    assert!(judged.is("Ready"), "{judged}");
    tokio::join!(wiped.end_without_vetting(), intact.end());
}

#[tokio::test]
async fn access_rules_of_one_cloud_environment_do_not_apply_to_another() {
    let (world, fakes, url) = two_environments("environment-rules").await;
    let team = Stage::bare(&world, "team", &fakes[1].url()).await;
    team.apply_all(&[team.resource("ClusterSchemaRegistry", "production", connection(&url, "0"))]).await;
    team.kubectl("wait --for=condition=Ready rcregistry/production --timeout=150s").await;
    let mut disguised = connection(&url, "0");
    disguised["identity"] = json!("mine");

    for (name, spec, reason) in [("own", connection(&url, "1"), "InSync"), ("disguised", disguised, "AccessDenied")] {
        team.apply(&team.resource("SchemaRegistry", name, spec)).await;
        team.apply_schema(name, V1, json!({"registryRef": {"name": name}})).await;
        let judged = team.until("Schema", name, "judged", TIMEOUT, |it| it.is("Ready") || it.is("Stalled")).await;
        assert_eq!(judged.reason(), reason, "{judged}");
    }

    assert!(fakes[0].backup().subjects.is_empty());
    team.end().await;
}
