//! The platform's manifest keeps five promises, also with the recipes that the teams use with it.

use rstest::rstest;
use schema_registrar::api::Level;
use serde_json::{Value, json};
use test_support::fake::{Answer, Fake, Fault, Flavour};
use test_support::harness::workspace::{Workspace, consumer, record};
use test_support::harness::{S3, TIMEOUT, s3, until};

use super::producer::{check, check_out_platform, commit, example, render_all};
use super::root;
use crate::backup::support::add;
use crate::behaviour::predictions::prediction;
use crate::fixture::judge::engine;
use crate::fixture::orders::V1;
use crate::fixture::stage::{Stage, with_spec};
use crate::fixture::world::World;

/// The manifest, after the one edit that changes the global level.
pub fn manifest(level: &str) -> String {
    let text = std::fs::read_to_string(root().join("examples/platform/shared-registry.yaml")).expect("the example");
    assert_eq!(text.matches("BACKWARD}").count(), 1);
    text.replace("BACKWARD}", &format!("{level}}}"))
}

/// A registry resource of the manifest, for a server without a login.
fn registry(name: &str, level: &str, url: &str) -> Value {
    let all: Vec<Value> = serde_saphyr::from_multiple(&manifest(level)).expect("YAML");
    let mut registry = all.into_iter().find(|registry| registry["metadata"]["name"] == name).expect(name);
    registry["spec"].as_object_mut().expect("a spec").remove("auth");
    with_spec(registry, json!({"urls": [url]}))
}

fn on_main(mut fields: Value) -> Value {
    fields["registryRef"] = json!({"kind": "ClusterSchemaRegistry", "name": "main"});
    fields
}

async fn team<'a>(world: &'a World, namespace: &str, level: &str) -> (Stage<'a>, Fake) {
    let fake = Fake::start(Flavour::Confluent).await;
    fake.judge(engine(Flavour::Confluent));
    let stage = Stage::bare(world, namespace, &fake.url()).await;
    stage.apply(&registry("main", level, &fake.url())).await;
    stage.kubectl("wait --timeout=150s --for=condition=Ready rcregistry/main").await;
    (stage, fake)
}

#[tokio::test]
async fn no_team_declares_less_than_the_platforms_level() {
    let world = World::lease("platform-level").await;
    let (stage, _fake) = team(&world, "platform-level", "FULL_TRANSITIVE").await;
    let (whole, without_field) = (record("Order", "id:int total:int"), record("Order", "id:int"));
    stage.apply_schema("orders", &whole, on_main(json!({}))).await;
    stage.until_version("orders", 1).await;

    stage.apply_schema("orders", &without_field, on_main(json!({"compatibility": "BACKWARD"}))).await;
    assert_eq!(stage.until_decided("Schema", "orders").await.reason(), "AccessDenied");
    stage.apply_schema("orders", &without_field, on_main(json!({}))).await;
    stage.until_schema_is("orders", "False", "Incompatible").await;

    stage.apply_schema("orders", &whole, on_main(json!({}))).await;
    stage.until_version("orders", 1).await;
    assert_eq!(stage.registry.level(&stage.subject("orders")).await, None, "a subject gets no level of its own");
    for global in Level::ALL {
        let main = registry("main", &global.to_string(), "http://a");
        for rule in main["spec"]["access"].as_array().unwrap() {
            let allowed: Vec<Level> = serde_json::from_value(rule["allow"]["levels"].clone()).unwrap();
            assert!(allowed.contains(&global) && allowed.iter().all(|level| level.implies(global)), "{global}");
        }
    }
    stage.end().await;
}

#[tokio::test]
async fn json_schema_team_can_add_a_property() {
    let world = World::lease("platform-json").await;
    let (stage, fake) = team(&world, "platform-json", "BACKWARD").await;
    let config = |policy: &str| {
        let spec = json!({"subject": stage.subject("carts"), "compatibilityPolicy": policy});
        stage.resource("SubjectConfig", "carts", on_main(spec))
    };
    let cart = |properties: Value| {
        let text = json!({"type": "object", "properties": properties}).to_string();
        with_spec(stage.schema("carts", &text), on_main(json!({"schemaType": "JSON"})))
    };
    stage.apply(&cart(json!({"id": {"type": "string"}}))).await;
    stage.until_version("carts", 1).await;
    stage.apply(&cart(json!({"id": {"type": "string"}, "note": {"type": "string"}}))).await;
    stage.until_schema_is("carts", "False", "Incompatible").await;

    stage.apply(&config("LENIENT")).await;

    assert_eq!(stage.until_decided("SubjectConfig", "carts").await.reason(), "InSync");
    stage.until_version("carts", 2).await;
    let mut main = registry("main", "BACKWARD", &fake.url());
    let predicted = prediction("check", &[main.clone(), config("LENIENT")], "SubjectConfig").await;
    assert!(predicted.is("valid"), "{predicted}");

    // The platform withdraws the permission, and the team goes back.
    main["spec"]["access"][0]["allow"].as_object_mut().unwrap().remove("compatibilityPolicies");
    stage.apply(&main).await;
    let denied = stage.until_config_is("carts", "False", "AccessDenied").await;
    assert!(denied.message().ends_with("list it in allow.compatibilityPolicies"), "{denied}");
    let predicted = prediction("check", &[main, config("LENIENT")], "SubjectConfig").await;
    assert!(predicted.is("rejected") && predicted.to_string().contains("allow.compatibilityPolicies"), "{predicted}");
    stage.apply(&config("STRICT")).await;
    stage.until_config_is("carts", "True", "InSync").await;
    stage.end_without_vetting().await;
}

#[rstest]
#[case::declared_from_the_start(true)]
#[case::declared_later(false)]
#[tokio::test]
async fn json_schema_team_follows_the_global_level_once_it_has_removed_its_own(#[case] is_first: bool) {
    let name = format!("platform-follows-{is_first}");
    let world = World::lease(&name).await;
    let (stage, fake) = team(&world, &name, "BACKWARD").await;
    let subject = stage.subject("carts");
    let cart = |mut fields: Value| {
        fields["schemaType"] = json!("JSON");
        with_spec(stage.schema("carts", r#"{"type":"object","properties":{"id":{"type":"string"}}}"#), on_main(fields))
    };
    let set_global = async |level: &str| {
        stage.apply(&with_spec(registry("main", level, &fake.url()), json!({"driftCheckSeconds": 5}))).await;
    };
    let until_level = async |level: &str| {
        until(level, TIMEOUT, async || match stage.registry.level(&subject).await {
            Some(own) if own == level => Ok(()),
            other => Err(format!("{other:?}")),
        })
        .await;
    };
    let declared = json!({"compatibility": "BACKWARD"});
    stage.apply(&cart(if is_first { declared.clone() } else { json!({}) })).await;
    assert!(stage.until_version("carts", 1).await.advice("ModelLeftOpen").is_some());
    let lenient = json!({"subject": subject, "compatibilityPolicy": "LENIENT"});
    stage.apply(&stage.resource("SubjectConfig", "carts", on_main(lenient))).await;
    stage.until_config_is("carts", "True", "InSync").await;
    stage.apply(&cart(declared)).await;
    stage.until_version("carts", 1).await;
    set_global("FULL").await;
    stage.until_schema_is("carts", "False", "AccessDenied").await;

    stage.apply(&cart(json!({}))).await;

    until_level("FULL").await;
    stage.until_version("carts", 1).await;
    set_global("FULL_TRANSITIVE").await;
    until_level("FULL_TRANSITIVE").await;
    stage.until("Schema", "carts", "no outdated advice", TIMEOUT, |it| it.advice("ModelLeftOpen").is_none()).await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn previews_with_productions_url_write_nothing_until_it_is_corrected() {
    let world = World::lease("platform-same-url").await;
    let (stage, production) = team(&world, "platform-same-url", "BACKWARD").await;
    let previews = Fake::start(Flavour::Confluent).await;
    let (right, wrong) =
        (registry("previews", "BACKWARD", &previews.url()), registry("previews", "BACKWARD", &production.url()));
    let reference = json!({"kind": "ClusterSchemaRegistry", "name": "previews"});
    let fields = json!({"subject": format!("{}orders-value", stage.context()), "registryRef": reference});
    stage.apply(&right).await;
    stage.apply_schema("draft", V1, fields).await;
    stage.until_version("draft", 1).await;

    stage.apply(&wrong).await;

    let denied = stage.until_schema_is("draft", "False", "AccessDenied").await;
    assert!(denied.message().contains(r#"has the URL of ClusterSchemaRegistry "main""#), "{denied}");
    let is_invalid = "jsonpath={.status.conditions[0].reason}=InvalidResource";
    stage.kubectl(&format!("wait --timeout=150s --for={is_invalid} rcregistry/previews")).await;
    assert!(production.backup().subjects.is_empty());
    stage.apply(&right).await;
    stage.until_version("draft", 1).await;
    stage.kubectl("wait --timeout=150s --for=condition=Ready rcregistry/previews").await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn swapped_urls_put_no_draft_into_production() {
    let world = World::lease("platform-swapped").await;
    let (stage, production) = team(&world, "platform-swapped", "BACKWARD").await;
    let previews = Fake::start(Flavour::Confluent).await;
    let connect = async |of_main: &Fake, of_previews: &Fake| {
        stage.apply(&registry("main", "BACKWARD", &of_main.url())).await;
        stage.apply(&registry("previews", "BACKWARD", &of_previews.url())).await;
    };
    connect(&production, &previews).await;
    stage.apply_schema("orders", V1, on_main(json!({}))).await;
    stage.until_version("orders", 1).await;
    // The draft has production's text, version and id.
    let reference = json!({"kind": "ClusterSchemaRegistry", "name": "previews"});
    let subject = format!("{}{}", stage.context(), stage.subject("orders"));
    stage.apply_schema("draft", V1, json!({"subject": subject, "registryRef": reference})).await;
    stage.until_version("draft", 1).await;
    stage.apply_schema("second", V1, json!({"subject": format!("{subject}-2"), "registryRef": reference})).await;
    stage.until_version("second", 1).await;

    // At first a gateway rejects the read that would show whose server it is.
    production.fail(&stage.subject("orders"), usize::MAX, Fault::Reply(Answer::text(400, "text/html", "<html>")));
    connect(&previews, &production).await;

    stage.until_message("Schema", "draft", "status 400").await;
    production.heal();
    stage.until_message("Schema", "draft", r#"has the schemas of ClusterSchemaRegistry "main""#).await;
    assert_eq!(Vec::from_iter(production.backup().subjects.into_keys()), [stage.subject("orders")]);
    connect(&production, &previews).await;
    for name in ["orders", "draft", "second"] {
        stage.until_version(name, 1).await;
    }
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn check_rejects_previews_with_productions_url() {
    let workspace = Workspace::new();
    workspace.write("platform.yaml", manifest("BACKWARD").replace("preview-registry.", "schema-registry."));

    workspace.expect("check platform.yaml", 1, "give it a server of its own").await;
}

#[tokio::test]
async fn preview_never_answers_production() {
    const SUBJECT: &str = "shop.receipts-value";
    let world = World::lease("platform-preview").await;
    let (stage, production) = team(&world, "platform-preview", "BACKWARD").await;
    let in_context = format!("{}{SUBJECT}", stage.context());
    let is_found = async |text: &str| stage.registry.lookup(SUBJECT, "AVRO", text, &json!([])).await.is_some();
    add(&stage.registry, SUBJECT, "shop.Receipt", "id:int").await;

    // A preview that still names production's registry.
    stage.apply_schema("draft", V1, on_main(json!({"subject": in_context}))).await;
    let decided = stage.until_decided("Schema", "draft").await;
    assert!(!is_found(V1).await && decided.reason() == "AccessDenied", "{decided}");

    let previews = Fake::start(Flavour::Confluent).await;
    previews.judge(engine(Flavour::Confluent));
    previews.set_cluster_id("previews");
    stage.apply(&registry("previews", "BACKWARD", &previews.url())).await;
    let service = example().await;
    let [base, overlay] = ["base", "preview"].map(|folder| format!("kustomize/{folder}/kustomization.yaml"));
    service.write(&overlay, service.read(&overlay).replace(": preview ", &format!(": {} ", stage.namespace)));
    service.write(&base, service.read(&base).replace("resources:\n", "resources:\n  - reader.yaml\n"));
    service.write("kustomize/base/reader.yaml", consumer("reader", "billing.invoices-value", "", V1));

    // The second commit breaks the first, and the third reverts it.
    for fields in ["cents:long", "cents:string", "cents:long"] {
        service.write("schemas/Money.avsc", record("shop.Money", fields));
        service.expect("generate", 0, "").await;
        let mut ours = render_all(&service, "kubectl kustomize kustomize/preview").await;
        ours.retain(|object| object["kind"] != "Deployment");
        assert_eq!(ours.len(), 1, "only the Schema: {ours:?}");
        stage.apply(&ours[0]).await;

        let ready = stage.until_decided("Schema", SUBJECT).await;
        assert!(ready.is("Ready"), "{ready}");
        assert!(!is_found(ours[0]["spec"]["schema"].as_str().unwrap()).await);
    }
    assert_eq!(Vec::from_iter(production.backup().subjects.into_keys()), [SUBJECT]);
    assert_eq!(Vec::from_iter(previews.backup().subjects.into_keys()), [in_context]);
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn clean_up_of_a_connector_stops_nobody() {
    const SUBJECT: &str = "test-connector.orders-value";
    let Some(store) = S3::start("s3-platform").await else { return };
    let world = World::lease("platform-clean-up").await;
    world.restart_operator_with(&[], &[("POD_NAMESPACE", "platform-clean-up")]).await;
    let (stage, fake) = team(&world, "platform-clean-up", "BACKWARD").await;
    stage.apply_secret("store", json!(std::collections::BTreeMap::from(s3::KEYS))).await;
    // Each new value of `keep` is an edit, which causes a backup.
    let back_up = async |keep: u32, versions: u32| {
        let backup = crate::backup::operator::spec(&store, keep);
        stage.apply(&with_spec(registry("main", "BACKWARD", &fake.url()), backup)).await;
        let has_versions = format!("jsonpath={{.status.backup.versions}}={versions}");
        stage.kubectl(&format!("wait --timeout=150s --for={has_versions} rcregistry/main")).await;
    };
    stage.apply_schema("orders", V1, on_main(json!({}))).await;
    stage.until_version("orders", 1).await;
    add(&stage.registry, SUBJECT, "Row", "id:int").await;
    back_up(30, 2).await;

    // No backup sees the subject soft-deleted. Compaction then lowers the registry's highest id.
    let mut purged = fake.backup();
    purged.subjects.remove(SUBJECT);
    fake.restore(purged);
    back_up(29, 1).await;
    fake.compact();

    stage.apply_schema("users", &record("User", "id:int"), on_main(json!({}))).await;
    assert_eq!(stage.until_decided("Schema", "users").await.reason(), "InSync");
    stage.end_without_vetting().await;
}

async fn edit_money(service: &Workspace, fields: &str) {
    service.write("schemas/Money.avsc", record("shop.Money", fields));
    service.expect("generate", 0, "").await;
}

#[rstest]
#[case::level_accepts("BACKWARD", "cents:long", 0)]
#[case::level_rejects("FULL_TRANSITIVE", "cents:long", 1)]
#[case::other_direction("FORWARD", "cents:long currency:string vat:long", 0)]
#[tokio::test]
async fn teams_check_knows_the_level(#[case] level: &str, #[case] fields: &str, #[case] code: i32) {
    let service = example().await;
    check_out_platform(&service, &manifest(level)).await;

    edit_money(&service, fields).await;

    let (found, output) = check(&service).await;
    assert!(found == code && output.contains("; 0 warnings"), "{output}");
}

#[tokio::test]
async fn teams_check_knows_the_rules_also_after_the_platform_has_upgraded() {
    let service = example().await;
    let newer = manifest("BACKWARD").replace("        deletionPolicies", "        quota: 3\n        deletionPolicies");
    check_out_platform(&service, &newer).await;

    edit_money(&service, "cents:long currency:string vat:long=0").await;
    let (code, output) = check(&service).await;
    assert!(code == 0 && output.contains("2 compared") && output.contains("1 AlreadyInvalid"), "{output}");

    service.write("schemas/billing.refunds-value.avsc", record("shop.Refund", "id:int"));
    service.expect("generate", 0, "").await;
    let (code, output) = check(&service).await;
    assert!(code == 1 && output.contains("error[AccessDenied]"), "{output}");
}

/// Flux's objects are usually in another repository, so nothing here says that the base is deployed.
#[rstest]
#[case::argo_cd(true, "refunds-value")]
#[case::flux(false, "refunds-value")]
#[case::argo_cd_with_the_prefix_of_another_team(true, "billing.refunds-value")]
#[case::flux_with_the_prefix_of_another_team(false, "billing.refunds-value")]
#[tokio::test]
async fn teams_check_fails_a_denied_subject_and_passes_its_correction(#[case] has_deployer: bool, #[case] wrong: &str) {
    let service = example().await;
    if !has_deployer {
        service.git("rm --quiet -r argocd");
        commit(&service);
    }
    let project = service.read("registrar.yaml");
    let name = async |subject: &str| {
        let rule = format!("rules:\n  - {{files: schemas/Refund.avsc, subject: {subject}}}\n");
        service.write("registrar.yaml", project.replace("rules:\n", &rule));
        service.expect("generate", 0, "").await;
        check(&service).await
    };
    service.write("schemas/Refund.avsc", record("shop.Refund", "id:int"));

    let (code, output) = name(wrong).await;
    assert!(code == 1 && output.contains("error[AccessDenied]"), "{output}");
    commit(&service);

    let (mut code, mut output) = name("shop.refunds-value").await;
    // A schema file has no namespace, so the rules seem to permit any team's prefix.
    if wrong.contains('.') {
        let line = output.split("if this is intended, add ").nth(1).and_then(|rest| rest.split(" to the list").next());
        let acknowledged = format!("{}acknowledge:\n  - {}\n", service.read("registrar.yaml"), line.expect(&output));
        service.write("registrar.yaml", acknowledged);
        (code, output) = check(&service).await;
    }
    assert!(code == 0 && output.contains("; 0 warnings"), "{output}");
}

/// Before the first `generate`, only the preview's overlay mentions our resources, so `init` lists only that one.
#[tokio::test]
async fn teams_check_judges_the_base_if_only_the_preview_is_listed() {
    let service = example().await;
    service.git("rm --quiet -r argocd");
    let listed = "environments: [{name: preview, kustomize: kustomize/preview}]\n";
    service.write("registrar.yaml", service.read("registrar.yaml") + listed);
    commit(&service);

    service.write("schemas/billing.refunds-value.avsc", record("shop.Refund", "id:int"));
    service.expect("generate", 0, "").await;

    let (code, output) = check(&service).await;
    assert!(code == 1 && output.contains("error[AccessDenied]"), "{output}");
}
