//! Measures the operator with 1,000 and 10,000 Schemas of 4 KiB, on a real API server and the emulated Confluent.

#[path = "../tests/fake/mod.rs"]
mod fake;
#[path = "../tests/harness/mod.rs"]
mod harness;

use std::time::{Duration, Instant};

use fake::{Fake, Flavour};
use futures::{StreamExt, stream};
use harness::{ApiServer, Operator, chart};
use kube::Api;
use schema_registrar::api::Schema;
use serde_json::json;

const LEADER: &str = "schema_registrar_leader ";
const TIMEOUT: Duration = Duration::from_secs(900);

async fn create(api: &Api<Schema>, at: usize) {
    // Random names keep the text from compressing unrealistically well.
    let mut rng = fastrand::Rng::with_seed(at as u64);
    let mut name = || (0..12).map(|_| rng.lowercase()).collect::<String>();
    let fields: Vec<_> =
        (0..64).map(|_| json!({"name": name(), "type": ["null", "string"], "default": null})).collect();
    let text = json!({"type": "record", "name": format!("R{at}"), "fields": fields}).to_string();
    let spec = serde_json::from_value(json!({"schema": text})).expect("a spec");
    api.create(&Default::default(), &Schema::new(&format!("s{at}"), spec)).await.expect("it is created");
}

async fn connect(server: &ApiServer, fake: &Fake, rate: u32) {
    let spec = json!({"urls": [fake.url()], "limits": {"requestsPerSecond": rate}});
    let registry = json!({"apiVersion": "schemaregistrar.dev/v1alpha1", "kind": "SchemaRegistry", "metadata": {"name": "default"}, "spec": spec});
    server.kubectl(&["apply", "-f-"], &registry.to_string()).await.ok();
}

async fn start(server: &ApiServer) -> Operator {
    chart::start_operator_with(server, &["--log=warn", "--leader-elect"], &[("POD_NAMESPACE", chart::NAME)]).await
}

/// Scrapes cost the operator CPU time, so they are `pause` milliseconds apart.
async fn reach(operator: &Operator, metric: &str, count: usize, pause: u64) {
    harness::until(metric, TIMEOUT, async || {
        tokio::time::sleep(Duration::from_millis(pause)).await;
        let value = operator.metric(metric).await;
        (value >= count as f64).then_some(()).ok_or(value)
    })
    .await;
}

/// Prints one row, and returns the CPU seconds to converge.
async fn measure(count: usize) -> f64 {
    let (server, fake) = (ApiServer::start("scale").await, Fake::start(Flavour::Confluent).await);
    chart::install(&server).await;
    connect(&server, &fake, 100_000).await;
    let api = Api::namespaced(server.client().await, "default");
    stream::iter(0..count).for_each_concurrent(16, |at| create(&api, at)).await;
    let mut first = start(&server).await;
    reach(&first, "reason=\"InSync\"", count, 2000).await;
    let (cpu, memory) = (first.cpu().as_secs_f64(), first.peak_memory());
    first.sigterm(TIMEOUT).await;

    connect(&server, &fake, 100).await;
    fake.clear_log();
    let restarted = Instant::now();
    let mut leader = start(&server).await;
    let created = Instant::now();
    create(&api, count).await;
    let id = async || api.get(&format!("s{count}")).await.ok().and_then(|it| it.status?.id).ok_or("not registered");
    harness::until("the new Schema", TIMEOUT, id).await;
    let new = created.elapsed();
    reach(&leader, "reconciles_total{kind=\"Schema\"", count + 1, 200).await;
    let (restart, memory) = (restarted.elapsed(), memory.max(leader.peak_memory()) >> 20);
    print!("| {count} | {memory} MiB | {cpu:.1} s | {restart:.1?} | {} | {new:.0?} |", fake.log().len());
    for signal in ["TERM", "KILL"] {
        let (standby, signalled) = (start(&server).await, Instant::now());
        leader.signal(signal);
        reach(&standby, LEADER, 1, 0).await;
        print!(" {:.1?} |", signalled.elapsed());
        leader = standby;
    }
    println!();
    cpu
}

#[tokio::main]
async fn main() {
    println!(
        "| Schemas | Peak memory | CPU to converge | Restart verified | Requests at restart | New Schema meanwhile | Handover, SIGTERM | Handover, SIGKILL |\n{}|",
        "|---".repeat(8)
    );
    let (small, large) = (measure(1_000).await, measure(10_000).await);
    println!("CPU ratio: {:.1}", large / small);
}
