//! One access rule serves every team, and a team can correct a `registryRef` that it forgot.

use serde_json::{Value, json};
use test_support::fake::{Fake, Fault, Flavour};
use test_support::harness::workspace::{Workspace, record};
use test_support::harness::{TIMEOUT, until};

use crate::behaviour::predictions::{plan_command, prediction};
use crate::fixture::orders::V1;
use crate::fixture::stage::{Stage, with_spec};
use crate::fixture::world::World;

fn shared() -> Value {
    json!({"registryRef": {"kind": "ClusterSchemaRegistry", "name": "main"}})
}

fn registry(stage: &Stage<'_>, fields: Value) -> Value {
    let mut registry = stage.resource("ClusterSchemaRegistry", "main", json!({"urls": [stage.registry.url()]}));
    registry["metadata"] = json!({"name": "main"});
    with_spec(registry, fields)
}

fn for_everyone(patterns: &[&str]) -> Value {
    json!({"access": [{"namespaceSelector": {}, "subjects": patterns}]})
}

#[tokio::test]
async fn one_rule_gives_each_namespace_only_its_own_subjects() {
    let (world, fake) = (World::lease("teams").await, Fake::start(Flavour::Confluent).await);
    let team = Stage::bare(&world, "retail", &fake.url()).await;
    let main = registry(&team, for_everyone(&["{namespace}.*"]));
    team.apply(&main).await;
    let europe = Stage::bare(&world, "retail-eu", &fake.url()).await;

    // The older claim does not make the other namespace the owner.
    let foreign = with_spec(with_spec(team.schema("foreign", V1), shared()), json!({"subject": "retail-eu.orders"}));
    team.apply(&foreign).await;
    let denied = team.until_schema_is("foreign", "False", "AccessDenied").await;
    assert!(denied.message().contains(r#"whose subject matches "retail.*""#), "{denied}");
    for stage in [&team, &europe] {
        stage.apply_schema("orders", V1, shared()).await;
        stage.until_version("orders", 1).await;
    }

    let own = with_spec(team.schema("new", V1), shared());
    for (command, accepted) in [("check", "valid"), (&plan_command(&team), "create")] {
        for (schema, action) in [(&foreign, "rejected"), (&own, accepted)] {
            let predicted = prediction(command, &[main.clone(), schema.clone()], "Schema").await;
            assert!(predicted.is(action), "{command}: {predicted}");
        }
    }

    // This pattern would give "retail-eu.orders" to both namespaces. It is reported, and the other one still holds.
    let ambiguous = registry(&team, for_everyone(&["{namespace}.*", "{namespace}-*"]));
    let predicted = prediction("check", std::slice::from_ref(&ambiguous), "ClusterSchemaRegistry").await;
    assert!(predicted.is("rejected") && predicted.to_string().contains("grants nothing"), "{predicted}");
    team.apply(&ambiguous).await;
    team.kubectl("wait --timeout=150s --for=jsonpath={.status.conditions[0].reason}=InvalidResource rcregistry/main")
        .await;
    assert_eq!(team.recheck("foreign").await.reason(), "AccessDenied");
    team.apply(&own).await;
    team.until_version("new", 1).await;
    team.apply(&main).await;
    team.kubectl("wait --timeout=150s --for=condition=Ready rcregistry/main").await;
    tokio::join!(team.end(), europe.end());
}

#[tokio::test]
async fn forgotten_registry_ref_is_corrected_in_place_and_is_then_immutable() {
    let (world, fake) = (World::lease("forgot").await, Fake::start(Flavour::Confluent).await);
    let stage = Stage::bare(&world, "forgot", &fake.url()).await;
    stage.apply(&with_spec(registry(&stage, for_everyone(&["{namespace}.*"])), json!({"context": "eu"}))).await;
    let references = json!({"references": [{"name": "Money", "schemaRef": {"name": "money"}}]});
    let forgotten = [
        with_spec(stage.schema("orders", &record("Order", "total:Money")), references),
        stage.schema("money", &record("Money", "cents:long")),
        stage.config("orders", "FULL"),
    ];
    let corrected = forgotten.clone().map(|resource| with_spec(resource, shared()));
    let yaml = |resources: &[Value]| resources.iter().map(Value::to_string).collect::<Vec<_>>().join("\n---\n");
    let repository = Workspace::new();
    repository.use_cluster(world.server.admin());
    repository.write("schemas.yaml", yaml(&forgotten));
    repository.commit();
    let checked = repository.expect("check --cluster --fail-on advice", 1, "error[RegistryNotFound]").await;
    assert!(checked.contains("use registryRef: {kind: ClusterSchemaRegistry, name: main}"), "{checked}");
    stage.apply_all(&forgotten).await;
    stage.until_config_is("orders", "False", "RegistryNotFound").await;
    stage.until_schema_is("money", "False", "RegistryNotFound").await;
    let waiting = stage.until_schema_is("orders", "False", "RegistryNotFound").await;
    assert!(waiting.message().ends_with("name: main}; set that in the spec, and apply it again"), "{waiting}");

    stage.apply(&stage.consumer("reader", json!({"schema": V1}))).await;
    let reader = stage.until_consumer_is("reader", "False", "RegistryNotFound").await;
    assert_eq!(reader.message(), waiting.message());
    stage.delete("SchemaConsumer", "reader").await;

    repository.write("schemas.yaml", yaml(&corrected));
    repository.expect("check --against-git HEAD --fail-on advice", 0, "RegistryRefChanged").await;
    repository.expect("check --against-git HEAD --cluster", 0, "0 warnings").await;
    repository.commit();
    stage.apply_all(&corrected).await;
    stage.until_version("orders", 1).await;
    stage.until_config_is("orders", "True", "InSync").await;
    assert_eq!(stage.registry.level(":.eu:forgot.orders").await.as_deref(), Some("FULL"));

    // The revert is refused, even while the registry resource is missing.
    repository.write("schemas.yaml", yaml(&forgotten));
    repository
        .expect("check --against-git HEAD --cluster", 1, "registryRef is immutable; restore it, or take two")
        .await;
    repository.commit();
    repository.write("schemas.yaml", yaml(&corrected));
    repository.expect("check --against-git HEAD --cluster", 0, "0 warnings").await;
    stage.kubectl("delete rcregistry main").await;
    let orphan = stage.until_schema_is("orders", "False", "RegistryNotFound").await;
    assert!(!orphan.message().contains("registryRef"), "{orphan}");
    stage.until_config_is("orders", "False", "RegistryNotFound").await;
    for resource in [&forgotten[0], &forgotten[2]] {
        let apply = ["apply", "--server-side", "--force-conflicts", "--field-manager=user", "-f-"];
        let rejection = world.server.kubectl(&apply, &resource.to_string()).await.rejected();
        assert!(rejection.contains("registryRef is immutable"), "{rejection}");
    }
    stage.end_without_vetting().await;
}

/// The other registry would seem to have lost the recorded id, and would stop writing for every team.
#[tokio::test]
async fn correction_during_the_first_write_carries_no_record_to_the_other_registry() {
    let (stage, right) = Stage::with_fake("corrected-late", Flavour::Confluent).await;
    let wrong = Fake::start(Flavour::Confluent).await;
    wrong.set_cluster_id("wrong");
    wrong.ids_from(900);
    stage.apply_schema("orders", V1, json!({"registryRef": {"name": "wrong"}})).await;
    stage.until_schema_is("orders", "False", "RegistryNotFound").await;
    wrong.fail("POST /subjects/{}/versions", 1, Fault::Hold);
    stage.apply(&stage.registry_resource("wrong", &wrong.url())).await;
    wrong.until_count("POST /subjects/{}/versions", 1).await;

    stage.apply(&stage.schema("orders", V1)).await;
    wrong.release();

    let registered = stage.until_version("orders", 1).await;
    until("the right registry to have it", TIMEOUT, async || {
        let count = right.count("POST /subjects/{}/versions");
        (count == 1).then_some(()).ok_or(count)
    })
    .await;
    let statuses = stage.record.all();
    assert!(statuses.iter().all(|status| status.object["status"]["id"] != 900), "{registered}");
    stage.end().await;
}

#[tokio::test]
async fn check_of_a_correction_against_the_cluster_says_how_to_pass_without_credentials() {
    let (world, fake) = (World::lease("forgot-check").await, Fake::start(Flavour::Confluent).await);
    let stage = Stage::bare(&world, "forgot-check", &fake.url()).await;
    let (forgotten, repository) = (stage.schema("orders", V1), Workspace::new());
    stage.apply_all(&[registry(&stage, for_everyone(&["{namespace}.*"])), forgotten.clone()]).await;
    stage.until_schema_is("orders", "False", "RegistryNotFound").await;
    repository.use_cluster(world.server.admin());
    repository.write("orders.yaml", forgotten.to_string());
    repository.commit();

    repository.write("orders.yaml", with_spec(forgotten, shared()).to_string());

    repository.expect("check --cluster", 2, "add --registry, or --against-git").await;
    repository.expect("check --cluster --against-git HEAD", 0, "0 warnings").await;
    stage.end().await;
}

#[tokio::test]
async fn rule_without_levels_lets_no_team_loosen_what_others_rely_on() {
    let (world, fake) = (World::lease("floors").await, Fake::start(Flavour::Confluent).await);
    let team = Stage::bare(&world, "floors", &fake.url()).await;
    let other = Stage::bare(&world, "floors-other", &fake.url()).await;
    let main = with_spec(registry(&team, for_everyone(&["*"])), json!({"global": {"compatibility": "BACKWARD"}}));
    team.apply(&main).await;
    let at = |name, level: &str| with_spec(with_spec(team.schema(name, V1), shared()), json!({"compatibility": level}));
    team.apply(&at("orders", "FULL_TRANSITIVE")).await;
    team.until_version("orders", 1).await;
    let subject = team.subject("orders");

    let foreign = with_spec(with_spec(other.config("orders", "FULL"), shared()), json!({"subject": subject}));
    other.apply(&foreign).await;
    let denied = other.until_config_is("orders", "False", "AccessDenied").await;
    assert!(denied.message().contains(r#"FULL_TRANSITIVE of Schema "floors/orders""#), "{denied}");
    team.apply(&at("orders", "NONE")).await;
    team.until_message("Schema", "orders", "the global level BACKWARD").await;
    assert_eq!(team.registry.level(&subject).await.as_deref(), Some("FULL_TRANSITIVE"));

    // The advice works, and a level that is in force outlasts the permission.
    let listed = json!({"access": [{"namespaceSelector": {}, "allow": {"levels": ["NONE"]}}]});
    team.apply(&with_spec(main.clone(), listed)).await;
    team.until_schema_is("orders", "True", "InSync").await;
    other.delete("SubjectConfig", "orders").await;
    team.apply(&main).await;
    assert_eq!(team.recheck("orders").await.reason(), "InSync");
    assert_eq!(team.registry.level(&subject).await.as_deref(), Some("NONE"));
    other.end_without_vetting().await;
    team.end_without_vetting().await;
}

#[tokio::test]
async fn denied_edit_of_a_subject_config_leaves_its_level_in_force() {
    let (world, fake) = (World::lease("denied-edit").await, Fake::start(Flavour::Confluent).await);
    let team = Stage::bare(&world, "denied-edit", &fake.url()).await;
    team.apply(&with_spec(registry(&team, for_everyone(&["*"])), json!({"global": {"compatibility": "BACKWARD"}})))
        .await;
    let subject = team.subject("orders");
    let config = |level| with_spec(with_spec(team.config("orders", level), shared()), json!({"subject": subject}));
    team.apply(&with_spec(with_spec(team.schema("orders", V1), shared()), json!({"compatibility": "BACKWARD"}))).await;
    team.until_version("orders", 1).await;
    team.apply(&config("FULL")).await;
    team.until_config_is("orders", "True", "InSync").await;

    team.apply(&config("NONE")).await;

    team.until_config_is("orders", "False", "AccessDenied").await;
    team.recheck("orders").await;
    assert_eq!(team.registry.level(&subject).await.as_deref(), Some("FULL"));
    team.end_without_vetting().await;
}
