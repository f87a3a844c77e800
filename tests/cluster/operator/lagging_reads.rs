//! Reads from a lagging node raise no alarm and repeat no write, whatever the registry makes of a text.

use serde_json::{Value, json};
use test_support::fake::{Fake, Flavour, Request};
use test_support::harness::TIMEOUT;

use crate::fixture::follower::{LoadBalancer, reads_latest};
use crate::fixture::respelled::{Respelled, is_alarm, money};
use crate::fixture::stage::{Stage, with_spec};
use crate::fixture::timings::{SHORTEST_DRIFT_CHECK, outlast_stale_reads, quick};
use crate::fixture::world::World;

const REGISTER: &str = "POST /subjects/{}/versions";

/// A leader and its follower, with the Schema `money` and version 1 of `orders`.
struct Nodes<'w> {
    stage: Stage<'w>,
    leader: Fake,
    balancer: LoadBalancer,
}

impl<'w> Nodes<'w> {
    async fn start(world: &'w World, name: &str, kind: Respelled) -> Nodes<'w> {
        let leader = Fake::start(Flavour::Confluent).await;
        let balancer = LoadBalancer::start(&leader).await;
        let stage = Stage::bare(world, &format!("lag-{name}-{kind:?}").to_lowercase(), &leader.url()).await;
        let nodes = Nodes { stage, leader, balancer };
        nodes.stage.set_timings(outlast_stale_reads);
        nodes.connect(1000).await;
        nodes.apply("money", money()).await;
        nodes.stage.until_version("money", 1).await;
        nodes.apply("orders", kind.spec(1)).await;
        nodes.stage.until_version("orders", 1).await;
        nodes.leader.clear_log();
        nodes
    }

    /// A connection takes new timings only with another spec, such as another `rate`.
    async fn connect(&self, rate: u32) {
        let limits = json!({"requestsPerSecond": rate, "timeoutSeconds": 120});
        let spec = json!({"urls": [self.balancer.url], "limits": limits, "driftCheckSeconds": SHORTEST_DRIFT_CHECK});
        self.stage.connect(spec).await;
    }

    async fn apply(&self, name: &str, spec: Value) {
        self.stage.apply(&with_spec(self.stage.schema(name, ""), spec)).await;
    }

    /// Ends the lag, lets suspicions become alarms, and applies `spec` while the operator is down.
    async fn restart_with(&self, spec: Value) {
        self.stage.world.kill_operator().await;
        self.balancer.follower.catch_up();
        self.stage.set_timings(|timings| *timings = quick());
        self.connect(1001).await;
        self.apply("orders", spec).await;
        self.stage.world.start_operator_again().await;
    }

    async fn end_without_alarm(self, version: i64, writes: usize) {
        let orders = self.stage.until_decided("Schema", "orders").await;
        assert_eq!((orders.reason(), orders.latest()), ("InSync", Some(version)), "{orders}");
        self.stage.until("SchemaRegistry", "default", "intact", TIMEOUT, |registry| registry.is("IdsIntact")).await;
        for snapshot in self.stage.record.all() {
            assert!(!is_alarm(&snapshot), "{snapshot}");
        }
        assert_eq!(self.leader.count(REGISTER), writes);
        // Vetting expects the registry to have the text as it was sent.
        self.stage.end_without_vetting().await;
    }
}

#[rstest::rstest]
#[tokio::test]
async fn version_that_only_the_lookup_shows_is_recorded_in_the_spelling_of_the_registry(
    #[values(Respelled::Import, Respelled::Option, Respelled::Attribute)] kind: Respelled,
) {
    let world = World::lease("lag").await;
    let nodes = Nodes::start(&world, "latest", kind).await;
    nodes.balancer.follower.lag(nodes.leader.backup(), reads_latest);
    nodes.apply("orders", kind.spec(2)).await;
    nodes.stage.until("Schema", "orders", "recorded", TIMEOUT, |orders| orders.applied() == Some(2)).await;

    nodes.restart_with(kind.spec(3)).await;

    nodes.end_without_alarm(3, 2).await;
}

#[rstest::rstest]
#[case::only_the_lookup_shows_it("lookup", Respelled::Import, |request: &Request| request.method == "GET")]
#[case::no_read_shows_it("all", Respelled::Import, |_: &Request| true)]
#[case::no_read_shows_it("all", Respelled::Attribute, |_: &Request| true)]
#[tokio::test]
async fn version_that_was_never_read_is_undone_after_a_revert_and_a_restart(
    #[case] name: &str,
    #[case] kind: Respelled,
    #[case] is_stale: fn(&Request) -> bool,
) {
    let world = World::lease("lag").await;
    let nodes = Nodes::start(&world, name, kind).await;
    nodes.balancer.follower.lag(nodes.leader.backup(), is_stale);
    nodes.apply("orders", kind.spec(2)).await;
    nodes.stage.until_schema_is("orders", "False", "AwaitingReadback").await;
    nodes.apply("orders", kind.spec(1)).await;
    let reverted = nodes.stage.until("Schema", "orders", "observed", TIMEOUT, |_| true).await;
    assert_eq!(reverted.reason(), "AwaitingReadback", "{reverted}");

    nodes.restart_with(kind.spec(1)).await;

    nodes.end_without_alarm(3, 2).await;
}

#[tokio::test]
async fn id_that_one_node_lacks_is_not_reported_missing() {
    let world = World::lease("lag").await;
    let nodes = Nodes::start(&world, "id", Respelled::Import).await;
    let earlier = nodes.leader.backup();
    nodes.apply("orders", Respelled::Import.spec(2)).await;
    let id = nodes.stage.until_version("orders", 2).await.object["status"]["id"].to_string();
    nodes.apply("newer", Respelled::Contract.spec(1)).await;
    nodes.stage.until_version("newer", 1).await;

    let subject = nodes.stage.subject("orders");
    let is_about_orders =
        move |request: &Request| request.subject() == Some(&subject) || request.path.last() == Some(&id);
    nodes.balancer.follower.lag(earlier, is_about_orders);
    nodes.stage.until_schema_is("orders", "False", "AwaitingReadback").await;
    nodes.balancer.follower.until_read(20).await;
    nodes.balancer.follower.catch_up();

    nodes.end_without_alarm(2, 2).await;
}
