//! The baselines: bare loops that handle 16 Schemas at a time.

use std::time::Instant;

use futures::{StreamExt, stream};
use kube::Api;
use kube::api::{Patch, PatchParams};
use reqwest::header::CONTENT_TYPE;
use schema_registrar::api::Schema;
use serde_json::{Value, json};

use super::cost::Cost;
use super::{SCHEMAS, Servers, clean_up, delete_subjects, fill, harness, run_name, subject, text};

pub(crate) const AT_ONCE: usize = 16;

/// The baseline that only registers each schema.
pub(crate) async fn register(servers: &Servers) -> Cost {
    let (name, http) = (run_name("register"), harness::http());
    let bodies = bodies(&name);
    let seconds = time_each(async |number| {
        post(&http, format!("{}/subjects/{}/versions", servers.url, subject(&name, number)), &bodies[number]).await;
    })
    .await;
    clean_up(servers, &name).await;
    cost(seconds, 1.0, 0.0)
}

/// The seconds that it takes to register some schemas, and to set the level of each.
pub(crate) async fn register_with_level(servers: &Servers, count: usize) -> f64 {
    let name = run_name("level");
    let http = harness::http();
    let bodies = bodies(&name);
    let handle = async |number: usize| {
        let subject = subject(&name, number);
        post(&http, format!("{}/subjects/{subject}/versions", servers.url), &bodies[number]).await;
        let request = http.put(format!("{}/config/{subject}", servers.url)).header(CONTENT_TYPE, "application/json");
        let answer = request.body(r#"{"compatibility": "FULL"}"#).send().await;
        answer.and_then(reqwest::Response::error_for_status).expect("the level is set").bytes().await.expect("a body");
    };
    let started = Instant::now();
    stream::iter(0..count).for_each_concurrent(AT_ONCE, &handle).await;
    let seconds = started.elapsed().as_secs_f64();
    delete_subjects(servers, &name, count).await;
    seconds
}

/// The least that an operator does: registers, reads the version back and writes a status.
pub(crate) async fn register_and_report(servers: &Servers) -> Cost {
    let (name, http) = (run_name("report"), harness::http());
    let (bodies, api) = (bodies(&name), Api::namespaced(servers.client.clone(), &name));
    fill(servers, &name).await;
    let seconds =
        time_each(async |number| one(&http, &servers.url, &api, subject(&name, number), number, &bodies[number]).await)
            .await;
    clean_up(servers, &name).await;
    cost(seconds, 2.0, 1.0)
}

/// The request bodies. They are built before the clock starts, like the operator's Schemas.
fn bodies(name: &str) -> Vec<String> {
    (0..SCHEMAS).map(|number| json!({ "schema": text(name, number) }).to_string()).collect()
}

fn cost(seconds: f64, registry_calls: f64, api_writes: f64) -> Cost {
    // This process does other work too, so its memory and CPU time are not comparable.
    Cost { seconds, registry_calls, api_writes, peak_mib: f64::NAN, cpu_seconds: f64::NAN }
}

/// The seconds that it takes to handle every Schema.
async fn time_each(handle: impl AsyncFn(usize)) -> f64 {
    let started = Instant::now();
    stream::iter(0..SCHEMAS).for_each_concurrent(AT_ONCE, |number| handle(number)).await;
    started.elapsed().as_secs_f64()
}

async fn one(http: &reqwest::Client, url: &str, api: &Api<Schema>, subject: String, number: usize, body: &str) {
    let registered = post(http, format!("{url}/subjects/{subject}/versions"), body).await;
    let found = post(http, format!("{url}/subjects/{subject}"), body).await;
    let status = json!({ "status": {
        "observedGeneration": 1, "subject": subject, "id": registered["id"], "latestVersion": found["version"],
        "conditions": [{
            "type": "Ready", "status": "True", "reason": "InSync", "message": "in sync", "observedGeneration": 1,
            "lastTransitionTime": "2026-01-01T00:00:00Z",
        }],
    } });
    let name = format!("s{number}");
    api.patch_status(&name, &PatchParams::default(), &Patch::Merge(status)).await.expect("a status is written");
}

pub(crate) async fn post(http: &reqwest::Client, url: String, body: &str) -> Value {
    let request = http.post(url).header(CONTENT_TYPE, "application/vnd.schemaregistry.v1+json").body(body.to_owned());
    let answer = request.send().await.and_then(reqwest::Response::error_for_status).expect("the registry accepts it");
    serde_json::from_slice(&answer.bytes().await.expect("the answer is read")).expect("the answer is JSON")
}
