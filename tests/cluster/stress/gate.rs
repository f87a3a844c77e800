//! For random pairs of manifests, `check` without a registry rejects exactly what the operator rejects, or says that it
//! cannot tell.

use std::collections::BTreeMap;

use fastrand::Rng;
use serde_json::{Value, json};
use test_support::fake::Flavour;
use test_support::harness::workspace::{Workspace, record};
use test_support::harness::{Preset, TIMEOUT};

use crate::fixture::judge::engine;
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::{Stage, with_spec};

const PAIRS: usize = 60;
const LEVELS: [&str; 7] =
    ["NONE", "BACKWARD", "FORWARD", "FULL", "BACKWARD_TRANSITIVE", "FORWARD_TRANSITIVE", "FULL_TRANSITIVE"];
const FORMATS: [&str; 4] = ["AVRO", "AVRO", "JSON", "PROTOBUF"];

#[derive(Clone, Copy, Debug, PartialEq)]
enum Shape {
    Original,
    AddsOptional,
    AddsRequired,
    Removes,
    ChangesType,
    Invalid,
}

const EDITS: [Shape; 8] = {
    use Shape::*;
    [Original, AddsOptional, AddsRequired, Removes, Removes, ChangesType, ChangesType, Invalid]
};

fn text(format: &str, name: &str, shape: Shape, is_open: bool) -> String {
    let fields: &[(&str, &str)] = match shape {
        Shape::Original => &[("id", "string"), ("count", "number")],
        Shape::AddsOptional | Shape::AddsRequired => &[("id", "string"), ("count", "number"), ("note", "string")],
        Shape::Removes => &[("id", "string")],
        Shape::ChangesType => &[("id", "string"), ("count", "string")],
        Shape::Invalid => &[("id", "strng")],
    };
    let is_optional = |field: &str| field == "note" && shape == Shape::AddsOptional;
    let binary = |kind: &str| kind.replace("number", "double");
    match format {
        "AVRO" => {
            let field = |(field, kind): &(&str, &str)| {
                format!("{field}:{}{}", binary(kind), if is_optional(field) { r#"="""# } else { "" })
            };
            record(name, &fields.iter().map(field).collect::<Vec<_>>().join(" "))
        }
        // The fake refuses only a syntax error in these formats.
        _ if shape == Shape::Invalid => "{ id".to_owned(),
        "JSON" => {
            let properties: BTreeMap<_, _> =
                fields.iter().map(|(field, kind)| (field, json!({"type": kind}))).collect();
            let required: Vec<_> = fields.iter().map(|(field, _)| field).filter(|field| !is_optional(field)).collect();
            json!({"type": "object", "properties": properties, "required": required, "additionalProperties": is_open})
                .to_string()
        }
        _ => {
            let lines = fields
                .iter()
                .zip(1..)
                .map(|((field, kind), number)| format!("  {} {field} = {number};\n", binary(kind)));
            format!("syntax = \"proto3\";\nmessage {name} {{\n{}}}\n", lines.collect::<String>())
        }
    }
}

/// The resources of one subject, before and after a change.
#[derive(Debug, Default)]
struct Pair {
    name: String,
    before: Vec<Value>,
    after: Vec<Value>,
    /// Whether the override that `check` offers is added, and whether it then names the right version.
    takes_override: Option<bool>,
}

impl Pair {
    fn random(stage: &Stage<'_>, name: String, random: &mut Rng) -> Pair {
        let format = FORMATS[random.usize(..FORMATS.len())];
        let is_open = random.bool();
        let shapes = [Shape::Original, EDITS[random.usize(..EDITS.len())]];
        let mut schemas = shapes.map(|shape| {
            with_spec(stage.schema(&name, &text(format, "Order", shape, is_open)), json!({"schemaType": format}))
        });
        let mut pair =
            Pair { name, takes_override: (random.u8(..3) == 0).then(|| random.u8(..3) > 0), ..Pair::default() };
        if random.u8(..3) == 0 {
            let consumer = json!({
                "subject": stage.subject(&pair.name),
                "schemaType": format,
                "schema": schemas[0]["spec"]["schema"],
                "enforcement": if random.u8(..4) == 0 { "Warn" } else { "Block" },
            });
            pair.add_to_both(stage.resource("SchemaConsumer", &pair.name, consumer));
        }
        match random.u8(..6) {
            0 if format == "AVRO" => pair.use_reference(stage, &mut schemas, shapes, random),
            1 => pair.use_config_maps(stage, &mut schemas),
            _ => {}
        }
        for (schema, level) in schemas.iter_mut().zip(levels(random)) {
            level.into_iter().for_each(|level| schema["spec"]["compatibility"] = json!(level));
        }
        if random.u8(..3) > 0 {
            pair.add_configs(stage, &mut schemas, random);
        }
        let [before, after] = schemas;
        pair.before.push(before);
        pair.after.push(after);
        pair
    }

    fn add_to_both(&mut self, resource: Value) {
        self.before.push(resource.clone());
        self.after.push(resource);
    }

    /// Moves the edit into a referenced Schema, which accepts it. A pinned reference keeps it from `check`.
    fn use_reference(&mut self, stage: &Stage<'_>, schemas: &mut [Value; 2], shapes: [Shape; 2], random: &mut Rng) {
        let part = format!("{}-part", self.name);
        let mut reference = json!({"name": "Part", "schemaRef": {"name": part}, "follow": "Always"});
        let mut shapes = shapes.map(|shape| if shape == Shape::Invalid { Shape::Original } else { shape });
        let mut fields = ["part:Part", "part:Part"];
        if random.u8(..4) == 0 {
            reference = json!({"name": "Part", "subject": stage.subject(&part), "version": 1});
            (shapes[1], fields[1]) = (Shape::Original, "part:Part more:int");
        }
        for (((schema, shape), fields), revision) in
            schemas.iter_mut().zip(shapes).zip(fields).zip([&mut self.before, &mut self.after])
        {
            revision.clear();
            revision.push(with_spec(
                stage.schema(&part, &text("AVRO", "Part", shape, false)),
                json!({"compatibility": "NONE"}),
            ));
            schema["spec"]["schema"] = json!(record("Order", fields));
            schema["spec"]["references"] = json!([reference]);
        }
    }

    fn use_config_maps(&mut self, stage: &Stage<'_>, schemas: &mut [Value; 2]) {
        for ((schema, suffix), revision) in
            schemas.iter_mut().zip(["old", "new"]).zip([&mut self.before, &mut self.after])
        {
            let name = format!("{}-{suffix}", self.name);
            let text = schema["spec"].as_object_mut().and_then(|spec| spec.remove("schema"));
            let metadata = json!({"name": name, "namespace": stage.namespace});
            revision
                .push(json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": {"text": text}}));
            schema["spec"]["schemaFrom"] = json!({"configMapKeyRef": {"name": name, "key": "text"}});
        }
    }

    /// A SubjectConfig with levels, a policy and groups, which the change may add or edit.
    fn add_configs(&mut self, stage: &Stage<'_>, schemas: &mut [Value; 2], random: &mut Rng) {
        let group = |random: &mut Rng| json!({"properties": {"major": random.u8(1..=2).to_string()}});
        let (has_groups, source) = (random.bool(), ["overrideMetadata", "defaultMetadata", ""][random.usize(..3)]);
        // If a group and a followed reference change together, the result depends on which the operator sees first.
        let has_groups = has_groups && schemas[0]["spec"]["references"].is_null();
        let policy = ["STRICT", "LENIENT"][random.usize(..2)];
        let is_new = random.u8(..5) == 0;
        for (at, level) in levels(random).into_iter().enumerate().skip(is_new.into()) {
            let mut spec = json!({"subject": stage.subject(&self.name), "compatibilityPolicy": policy});
            level.into_iter().for_each(|level| spec["compatibility"] = json!(level));
            if has_groups {
                spec["compatibilityGroup"] = json!("major");
                (!source.is_empty()).then(|| spec[source] = group(random));
            }
            [&mut self.before, &mut self.after][at].push(stage.resource("SubjectConfig", &self.name, spec));
        }
        for schema in schemas.iter_mut().filter(|_| has_groups) {
            random.bool().then(|| schema["spec"]["metadata"] = group(random));
        }
    }

    fn schema_after(&mut self) -> &mut Value {
        self.after.last_mut().expect("it has a Schema")
    }
}

/// A policy for the subject of every second pair. It does not cover a referenced Schema.
fn random_policy(stage: &Stage<'_>, pair: &Pair, random: &mut Rng) -> Option<Value> {
    let rules = [
        // The first level is NONE, which a policy rejects.
        ("minimumLevel", json!(LEVELS[random.usize(1..LEVELS.len())])),
        ("failOn", json!(["NumberNotReserved", "ValuesMayNotFit"])),
        ("require", json!(["Documentation"])),
        ("fields", json!(["count"])),
        ("tags", json!([{"fields": ["NOTE"], "tag": "PII"}])),
    ];
    let enforcement = if random.u8(..5) == 0 { "Warn" } else { "Block" };
    let mut policy = json!({"name": pair.name, "subjects": [stage.subject(&pair.name)], "enforcement": enforcement});
    for (rule, setting) in random.choose_multiple(rules, 2) {
        policy[rule] = setting;
        if random.u8(..6) == 0 {
            policy["exceptions"] = json!([{"subjects": ["*"], "rule": rule, "reason": "a test"}]);
        }
    }
    random.bool().then_some(policy)
}

/// A level before and after, each of which may be unset.
fn levels(random: &mut Rng) -> [Option<&'static str>; 2] {
    let mut level = || random.bool().then(|| LEVELS[random.usize(..LEVELS.len())]);
    let [before, other] = [level(), level()];
    [before, if random.u8(..3) == 0 { other } else { before }]
}

/// The report on each Schema, by name.
async fn check(registry: &Value, pairs: &[Pair]) -> BTreeMap<String, Value> {
    let workspace = Workspace::new();
    for (directory, is_after) in [("before", false), ("after", true)] {
        let resources = pairs.iter().flat_map(|pair| if is_after { &pair.after } else { &pair.before });
        let items: Vec<_> = resources.chain([registry]).collect();
        workspace.write(
            &format!("{directory}/all.json"),
            json!({"apiVersion": "v1", "kind": "List", "items": items}).to_string(),
        );
    }
    let report = workspace.report("check after --against before").await;
    let schemas = report["resources"].as_array().expect("a list").iter().filter(|entry| entry["kind"] == "Schema");
    schemas.map(|entry| (entry["name"].as_str().expect("a name").to_owned(), entry.clone())).collect()
}

/// Applies settings, then referenced Schemas, and then the rest, as one apply with its grace periods would have them.
async fn deploy(stage: &Stage<'_>, resources: &[&Value]) {
    let name = |resource: &Value| resource["metadata"]["name"].as_str().expect("a name").to_owned();
    let of_kind = |kind: &'static str| resources.iter().copied().filter(move |resource| resource["kind"] == kind);
    for config_map in of_kind("ConfigMap") {
        stage.apply_config_map(&name(config_map), config_map["data"].clone()).await;
    }
    stage.apply_all(&of_kind("SubjectConfig").cloned().collect::<Vec<_>>()).await;
    for config in of_kind("SubjectConfig") {
        stage.until_config_is(&name(config), "True", "InSync").await;
    }
    // A Schema is edited before its reference, so that it never follows that under its old spec.
    let (parts, schemas): (Vec<_>, Vec<_>) =
        of_kind("Schema").cloned().partition(|schema| name(schema).ends_with("-part"));
    stage.apply_all(&schemas).await;
    for schema in
        schemas.iter().filter(|schema| stage.record.newest("Schema", &format!("{}-part", name(schema))).is_some())
    {
        stage.until_decided("Schema", &name(schema)).await;
    }
    stage.apply_all(&parts).await;
    for part in &parts {
        stage.until_schema_is(&name(part), "True", "InSync").await;
    }
}

#[rstest::rstest]
#[case::default_level(1, json!({}))]
#[ignore = "too slow for CI; make test-long runs it"]
#[case::global_level(2, json!({"global": {"compatibility": "FORWARD"}}))]
#[tokio::test]
async fn check_rejects_what_the_operator_rejects(#[case] case: u64, #[case] mut settings: Value) {
    let seed = std::env::var("PROPERTY_SEED").map_or(0, |seed| seed.parse().expect("a number")) + case;
    let (stage, fake) = Stage::with_fake(&format!("gate-{case}"), Flavour::Confluent).await;
    let stage = stage.with_preset(Preset::alternating(seed));
    fake.judge(engine(Flavour::Confluent));
    fake.set_cluster_id(&stage.namespace);
    stage.connect_and_wait(settings.clone()).await;
    let mut random = Rng::with_seed(seed);
    let mut pairs: Vec<_> =
        (0..PAIRS).map(|number| Pair::random(&stage, format!("pair-{number}"), &mut random)).collect();
    settings["policies"] = pairs.iter().filter_map(|pair| random_policy(&stage, pair, &mut random)).collect();
    let registry = with_spec(stage.default_registry(), settings.clone());
    let offers = check(&registry, &pairs).await;
    for pair in &mut pairs {
        let offer = &offers[&pair.name]["override"];
        let Some(is_right) = pair.takes_override.filter(|_| offer.is_object()) else { continue };
        let replaces = &offer[if is_right { "replacesFingerprint" } else { "fingerprint" }];
        pair.schema_after()["spec"]["override"] =
            json!({"fingerprint": offer["fingerprint"], "replacesFingerprint": replaces, "reason": "a test"});
    }
    let verdicts = check(&registry, &pairs).await;

    deploy(&stage, &pairs.iter().flat_map(|pair| &pair.before).collect::<Vec<_>>()).await;
    for pair in &pairs {
        stage.until_version(&pair.name, 1).await;
    }
    for consumer in pairs.iter().flat_map(|pair| &pair.before).filter(|resource| resource["kind"] == "SchemaConsumer") {
        stage.apply(consumer).await;
        stage.until_consumer_is(consumer["metadata"]["name"].as_str().unwrap(), "True", "Readable").await;
    }
    // The first versions are older than the policies.
    stage.connect_and_wait(settings).await;
    deploy(&stage, &pairs.iter().flat_map(|pair| &pair.after).collect::<Vec<_>>()).await;

    let (mut counts, mut differences) = (BTreeMap::<_, usize>::new(), Vec::new());
    for pair in &pairs {
        let part = stage.record.newest("Schema", &format!("{}-part", pair.name)).and_then(|part| part.latest());
        let has_followed =
            |schema: &Snapshot| part.is_none_or(|latest| schema.object["status"]["references"][0]["version"] == latest);
        let is_rejected = |schema: &Snapshot| schema.is("Stalled") || schema.reason() == "BreaksConsumers";
        let is_decided = |schema: &Snapshot| is_rejected(schema) || (schema.is("Ready") && has_followed(schema));
        let outcome = stage.until("Schema", &pair.name, "decided", TIMEOUT, is_decided).await;
        let verdict = &verdicts[&pair.name];
        let action = verdict["action"].as_str().unwrap();
        *counts.entry(action).or_default() += 1;
        *counts.entry("by a policy").or_default() += usize::from(outcome.reason() == "PolicyViolation");
        if action != "unknown" && (action == "rejected") != is_rejected(&outcome) {
            differences.push(format!(
                "check: {action}: {}\noperator: {}\nbefore: {}\nafter: {}\n",
                verdict["summary"],
                outcome.message(),
                json!(pair.before),
                json!(pair.after)
            ));
        }
    }
    println!("seed {seed}: {counts:?}");
    assert!(differences.is_empty(), "seed {seed}:\n{}", differences.join("\n"));
    let count = |action| counts.get(action).copied().unwrap_or_default();
    assert!(count("unknown") <= PAIRS / 10, "check cannot tell too often: {counts:?}");
    assert!(count("rejected") >= PAIRS / 10 && count("update") >= PAIRS / 10, "the pairs are too alike: {counts:?}");
    assert!(count("by a policy") > 0, "no policy has blocked a change: {counts:?}");
    stage.end_without_vetting().await;
}
