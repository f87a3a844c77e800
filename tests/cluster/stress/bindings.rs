//! For random ways in which a platform and a tenant share a registry, `check` and `plan` reject exactly what the operator
//! rejects.

use std::collections::BTreeMap;

use fastrand::Rng;
use serde_json::{Value, json};
use test_support::fake::{Fake, Flavour};
use test_support::harness::TIMEOUT;
use test_support::harness::workspace::{Workspace, record};

use crate::fixture::judge::engine;
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::{Stage, with_spec};
use crate::fixture::world::World;

const LAYOUTS: usize = 40;
const FIELDS: &str = "id:string count:int";
/// A change that is FULL compatible, only BACKWARD, only FORWARD, and neither.
const EDITS: [&str; 4] =
    ["id:string count:int note:int=0", "id:string", "id:string count:int note:int", "id:string count:string"];

/// One registry with one subject. All its resources have the same name.
struct Layout {
    name: String,
    fake: Fake,
    /// The platform's registry resource, and then the tenant's if it has one.
    registries: Vec<Value>,
    config: Option<Value>,
    consumer: Option<Value>,
    before: Value,
    after: Value,
    takes_override: bool,
}

fn one_of<T: Clone>(random: &mut Rng, all: &[T]) -> T {
    all[random.usize(..all.len())].clone()
}

fn reference_to(registry: &Value) -> Value {
    json!({"registryRef": {"kind": registry["kind"], "name": registry["metadata"]["name"]}})
}

fn random_access(platform: &Stage<'_>, tenant: &Stage<'_>, random: &mut Rng) -> Value {
    let only = |stage: &Stage<'_>| json!({"matchLabels": {"kubernetes.io/metadata.name": stage.namespace}});
    let mut allow = json!({"override": random.u8(..3) > 0});
    if random.bool() {
        allow["levels"] = json!(["FULL"]);
    }
    json!([
        {"namespaceSelector": only(tenant), "allow": allow},
        {
            "namespaceSelector": only(platform),
            "resources": ["SubjectConfig", "SchemaConsumer"],
            "allow": {"block": random.bool(), "levels": ["FULL", "FORWARD"]},
        },
    ])
}

fn random_registries(platform: &Stage<'_>, tenant: &Stage<'_>, name: &str, url: &str, random: &mut Rng) -> Vec<Value> {
    let mut shared = platform.registry_resource(name, url);
    if random.bool() {
        shared["spec"]["global"] = json!({"compatibility": one_of(random, &["FULL", "FORWARD"])});
    }
    if random.u8(..5) == 0 {
        shared["spec"]["policies"] = json!([{"name": "full", "enforcement": "Block", "minimumLevel": "FULL"}]);
    }
    if random.u8(..3) > 0 {
        shared["kind"] = json!("ClusterSchemaRegistry");
        shared["metadata"] = json!({"name": name});
        shared["spec"]["access"] = random_access(platform, tenant, random);
        if random.u8(..4) == 0 {
            return vec![shared];
        }
    }
    let mut own = tenant.registry_resource(name, url);
    if random.bool() {
        own["spec"]["urls"] = json!([url.replace("127.0.0.1", "localhost")]);
        own["spec"]["identity"] = json!(name);
        shared["spec"]["identity"] = json!(name);
    }
    vec![shared, own]
}

impl Layout {
    async fn random(platform: &Stage<'_>, tenant: &Stage<'_>, name: String, random: &mut Rng) -> Layout {
        let fake = Fake::start(Flavour::Confluent).await;
        fake.judge(engine(Flavour::Confluent));
        fake.set_cluster_id(&name);
        let registries = random_registries(platform, tenant, &name, &fake.url(), random);

        let of_platform = |kind, mut spec: Value| {
            spec["subject"] = json!(tenant.subject(&name));
            with_spec(platform.resource(kind, &name, spec), reference_to(&registries[0]))
        };
        let config = of_platform("SubjectConfig", json!({"compatibility": one_of(random, &["FULL", "FORWARD"])}));
        let consumer =
            of_platform("SchemaConsumer", json!({"schema": record("Order", FIELDS), "enforcement": "Block"}));

        let reference = reference_to(registries.last().expect("the list is not empty"));
        let schema = |fields| with_spec(tenant.schema(&name, &record("Order", fields)), reference.clone());
        let mut after = schema(one_of(random, &EDITS));
        if random.u8(..3) == 0 {
            after["spec"]["compatibility"] = json!(one_of(random, &["NONE", "NONE", "FULL"]));
        }
        Layout {
            config: random.bool().then_some(config),
            consumer: (random.u8(..3) == 0).then_some(consumer),
            takes_override: random.bool(),
            before: schema(FIELDS),
            after,
            registries,
            name,
            fake,
        }
    }

    fn write_to(&self, workspace: &Workspace) {
        for (directory, schema) in [("before", &self.before), ("after", &self.after)] {
            let resources = self.registries.iter().chain(&self.config).chain(&self.consumer).chain([schema]);
            let documents: Vec<_> = resources.map(Value::to_string).collect();
            workspace.write(&format!("{directory}/{}.yaml", self.name), documents.join("\n---\n"));
        }
    }
}

/// The report on each Schema, by name.
async fn schemas_in_report(workspace: &Workspace, command: &str) -> BTreeMap<String, Value> {
    let report = workspace.report(command).await;
    let entries = report["resources"].as_array().unwrap_or_else(|| panic!("{command}: {report}"));
    let schemas = entries.iter().filter(|entry| entry["kind"] == "Schema");
    schemas.map(|entry| (entry["name"].as_str().expect("a name").to_owned(), entry.clone())).collect()
}

async fn check(workspace: &Workspace, layouts: &[Layout]) -> BTreeMap<String, Value> {
    layouts.iter().for_each(|layout| layout.write_to(workspace));
    schemas_in_report(workspace, "check after --against before").await
}

async fn deploy_first_versions(platform: &Stage<'_>, tenant: &Stage<'_>, layouts: &[Layout]) {
    for layout in layouts {
        platform.apply(&layout.registries[0]).await;
        tenant.apply_all(&layout.registries[1..]).await;
        platform.apply_all(layout.config.as_slice()).await;
        tenant.apply(&layout.before).await;
    }
    platform.kubectl("wait --for=condition=Ready rcregistry,rregistry,rsubject --all --timeout=150s").await;
    for layout in layouts {
        tenant.until_version(&layout.name, 1).await;
        if let Some(consumer) = &layout.consumer {
            platform.apply(consumer).await;
            platform.until_consumer_is(&layout.name, "True", "Readable").await;
        }
    }
}

#[tokio::test]
async fn command_line_and_operator_bind_a_schema_to_the_same_rules() {
    let seed = std::env::var("PROPERTY_SEED").map_or(0, |seed| seed.parse().expect("a number"));
    let mut random = Rng::with_seed(seed);
    let world = World::lease("bindings").await;
    let unused = Fake::start(Flavour::Confluent).await;
    let platform = Stage::bare(&world, "bindings-platform", &unused.url()).await;
    let tenant = Stage::bare(&world, "bindings-tenant", &unused.url()).await;
    let mut layouts = Vec::new();
    for number in 0..LAYOUTS {
        layouts.push(Layout::random(&platform, &tenant, format!("layout-{number}"), &mut random).await);
    }

    let workspace = Workspace::new();
    let offers = check(&workspace, &layouts).await;
    for layout in layouts.iter_mut().filter(|layout| layout.takes_override) {
        let offer = &offers[&layout.name]["override"];
        if offer.is_object() {
            layout.after["spec"]["override"] = json!({
                "fingerprint": offer["fingerprint"],
                "replacesFingerprint": offer["replacesFingerprint"],
                "reason": "a test",
            });
        }
    }
    let checked = check(&workspace, &layouts).await;
    deploy_first_versions(&platform, &tenant, &layouts).await;
    let mut planned = BTreeMap::new();
    for Layout { name, fake, after, .. } in &layouts {
        let command = format!("plan after/{name}.yaml --registry {}", fake.url());
        planned.extend(schemas_in_report(&workspace, &command).await);
        tenant.apply(after).await;
    }

    let mut reasons = BTreeMap::<String, usize>::new();
    let mut differences = Vec::new();
    for Layout { name, .. } in &layouts {
        let is_decided = |schema: &Snapshot| schema.is("Stalled") || schema.is("Ready");
        let outcome = tenant.until("Schema", name, "decided", TIMEOUT, is_decided).await;
        *reasons.entry(outcome.reason().to_owned()).or_default() += 1;
        let expected = if outcome.is("Ready") { "update" } else { "rejected" };
        for (command, entry) in [("check", &checked[name]), ("plan", &planned[name])] {
            if entry["action"] != expected {
                let input = workspace.read(&format!("after/{name}.yaml"));
                differences.push(format!("{command}: {entry}\noperator: {}\n{input}\n", outcome.message()));
            }
        }
    }
    println!("seed {seed}: {reasons:?}");
    assert!(differences.is_empty(), "seed {seed}: {} differences\n{}", differences.len(), differences.join("\n"));
    for reason in ["InSync", "Incompatible", "AccessDenied"] {
        assert!(reasons.contains_key(reason), "the layouts are too alike: {reasons:?}");
    }
    tokio::join!(platform.end_without_vetting(), tenant.end_without_vetting());
}
