//! `apply` refuses an input that it cannot place, and writes only what is named.

use rstest::rstest;
use test_support::harness::tools;
use test_support::harness::workspace::manifest;

use super::*;

fn schema(name: &str, field: &str) -> String {
    manifest(name, field, &record("Order", A))
}

fn orders() -> (&'static str, String) {
    ("orders.yaml", schema("orders-value", "schemaType: AVRO"))
}

fn registry_with(field: &str) -> (&'static str, String) {
    ("registry.yaml", resource("SchemaRegistry", "default", &format!("urls: ['http://a'], {field}")))
}

#[rstest]
#[case::several_registries(&[orders(), ("b.yaml", schema("b", "registryRef: {name: other}"))], "select one with --registry-name")]
#[case::observed(&[orders(), registry_with("management: Observe")], "has management: Observe")]
#[case::replica(&[orders(), registry_with("role: Replica")], "has role: Replica")]
#[case::unnamed_subject(&[("Order.avsc", record("Order", A))], "nothing names its subject")]
#[case::variable_in_the_subject(&[("a.yaml", schema("a", "subject: ${ENV}.orders"))], "spec.subject has a variable")]
#[case::variable_in_the_level(&[("a.yaml", schema("a", "compatibility: ${LEVEL}"))], "spec.compatibility has a variable")]
#[case::variable_in_the_context(&[orders(), registry_with("context: '${TENANT}'")], "spec.context has a variable")]
#[case::reference_below_the_named_path(
    &[
        ("schemas/orders-value.json", r#"{"$ref": "money.json"}"#.into()),
        ("schemas/money.json", r#"{"type": "string"}"#.into()),
    ],
    "would depend on the path that you name"
)]
#[case::everything_is_paused(
    &[("b.yaml", schema("b, annotations: {schemaregistrar.dev/paused: 'true'}", "schemaType: AVRO"))],
    "found nothing to apply; b.yaml is skipped, because it is paused"
)]
#[case::two_global_levels(
    &[
        ("a/registrar.yaml", "include: [.]\nglobalCompatibility: NONE\n".into()), ("a/a-value.avsc", record("A", A)),
        ("b/registrar.yaml", "include: [.]\nglobalCompatibility: FULL\n".into()), ("b/b-value.avsc", record("B", A)),
    ],
    "a registry has only one"
)]
#[case::template(
    &[orders(), ("chart/Chart.yaml", "apiVersion: v2\nname: a\nversion: 1.0.0\n".into()), ("chart/templates/a.yaml", schema("a", "subject: {{ .Values.topic }}"))],
    "it is a Helm template; add --render"
)]
#[case::renaming_kustomization(
    &[orders(), ("kustomization.yaml", "resources: [orders.yaml]\nnamePrefix: eu-\n".into())],
    "kustomization.yaml changes the resources when they are deployed"
)]
#[tokio::test]
async fn unplaceable_input_is_refused(#[case] files: &[(&str, String)], #[case] message: &str) {
    let setting = Setting::new().await;
    files.iter().for_each(|(name, text)| setting.workspace.write(name, text));
    setting.workspace.commit();

    setting.apply_without_writes("--new-registry", 2, message).await;
}

#[rstest]
#[case::one_of_several_registries(&[orders(), ("b.yaml", schema("b", "registryRef: {name: other}"))], "--registry-name default")]
#[case::variable_in_the_url(&[orders(), ("r.yaml", resource("SchemaRegistry", "default", "urls: ['${URL}']"))], "")]
#[case::plain_kustomization(&[orders(), ("kustomization.yaml", "resources: [orders.yaml]\nnamespace: a\n".into())], "")]
#[case::file_beside_the_resources(&[orders(), ("api/users-value.avsc", record("User", A))], "")]
#[case::paused_resource(
    &[orders(), ("b.yaml", schema("b, annotations: {schemaregistrar.dev/paused: 'true'}", "schemaType: AVRO"))], ""
)]
#[case::named_file_of_a_project(
    &[("registrar.yaml", "include: [schemas]\n".into()), (ORDERS, record("Order", A)), ("schemas/b-value.avsc", record("B", A))],
    ORDERS
)]
#[tokio::test]
async fn only_the_selected_subject_is_written(#[case] files: &[(&str, String)], #[case] more: &str) {
    let setting = Setting::new().await;
    files.iter().for_each(|(name, text)| setting.workspace.write(name, text));
    setting.workspace.commit();

    setting.apply(&format!("--new-registry {more}"), 0, "1 new").await;

    assert_eq!(setting.fake.backup().subjects.into_keys().collect::<Vec<_>>(), ["orders-value"]);
}

#[tokio::test]
async fn reference_outside_the_named_paths_is_not_written() {
    let setting = Setting::new().await;
    setting.workspace.write("registrar.yaml", REFERENCES);
    setting.workspace.write("schemas/Money.avsc", record("Money", "cents:long"));
    setting.workspace.write(ORDERS, record("Order", "total:Money"));
    setting.workspace.commit();

    setting.apply_without_writes(&format!("{ORDERS} --new-registry"), 2, "Money.avsc is needed and differs").await;
}

#[rstest]
#[case::level("SubjectConfig", "compatibility: Full")]
#[case::consumer("SchemaConsumer", "subject: orders-value, version: 1, enforcement: Block, contakt: a")]
#[tokio::test]
async fn invalid_setting_outside_the_named_paths_is_refused(#[case] kind: &str, #[case] spec: &str) {
    let setting = Setting::new().await;
    setting.workspace.write("registrar.yaml", "include: [.]\n");
    setting.workspace.write("own/orders.yaml", orders().1);
    setting.workspace.write("other/setting.yaml", resource(kind, "orders-value", spec));
    setting.workspace.commit();

    setting.apply_without_writes("own --new-registry", 2, "may concern the applied subjects, but is invalid").await;
}

#[tokio::test]
async fn outdated_generated_file_is_refused() {
    let setting = Setting::new().await;
    setting.workspace.write("registrar.yaml", "include: [schemas]\noutput: manifests\n");
    setting.workspace.write(ORDERS, record("Order", A));
    setting.workspace.expect("generate", 0, "").await;
    setting.workspace.commit();
    setting.apply("manifests --new-registry", 0, "1 new").await;
    setting.workspace.write(ORDERS, record("Order", B));
    setting.workspace.commit();

    setting.apply_without_writes("", 2, "run schema-registrar generate").await;
}

#[tokio::test]
async fn variable_does_not_name_the_registry() {
    let setting = Setting::new().await;
    setting.commit_orders(A);
    let mut command = setting.workspace.command("apply --new-registry");
    command.env("SCHEMA_REGISTRAR_REGISTRY", setting.fake.url());

    let output = tools::run("schema-registrar", command, "").await;

    assert!(output.code == 2 && output.stderr.contains("--registry <URL>"), "{}", output.stderr);
    assert_eq!(setting.fake.routes(), [""; 0]);
}

#[tokio::test]
async fn compose_service_prints_what_its_guide_shows_and_registers_an_edit() {
    let read = |file: &str| std::fs::read_to_string(format!("{}/{file}", test_support::ROOT)).unwrap();
    let compose: Value = serde_saphyr::from_str(&read("examples/compose/compose.yaml")).unwrap();
    let (setting, guide) = (Setting::new().await, read("docs/guides/plain-files.md"));
    let context = compose["services"]["schemas"]["build"].as_str().expect("a fresh clone has no image");
    assert!(read(&format!("examples/compose/{context}/Dockerfile")).contains("ENTRYPOINT"));
    let command = compose["services"]["schemas"]["command"].as_str().unwrap();
    for file in [ORDERS, "schemas/Money.avsc"] {
        setting.workspace.write(file, read(&format!("examples/compose/{file}")));
    }
    let line = command.replace("http://registry:8081", &setting.fake.url());

    let output = setting.workspace.expect(&line, 0, "1 new").await;

    assert!(guide.contains(&output) && guide.contains(command), "{output}");
    setting.workspace.write("schemas/Money.avsc", record("shop.Money", "cents:long unit:int=0"));
    setting.workspace.expect(&line, 0, "1 changed").await;
}

#[tokio::test]
async fn file_name_that_init_left_as_a_subject_is_pointed_out() {
    let setting = Setting::new().await;
    setting.workspace.write("schemas/Money.avsc", record("Money", "cents:long"));
    setting.workspace.write("schemas/Order.avsc", record("Order", "total:Money"));
    setting.workspace.expect("init", 0, "The subject of 1 file is only its file name").await;
    setting.workspace.commit();

    let output =
        setting.apply("--new-registry", 0, r#"serializers do not look for the subject "Order.avsc" by default;"#).await;
    assert!(output.contains("1 new"), "{output}");

    assert!(!setting.apply("", 0, "1 unchanged").await.contains("serializers"));
}

#[tokio::test]
async fn plan_and_apply_do_not_read_fail_on() {
    let setting = Setting::with_history(&["id:string note:int=0"]).await;
    setting.workspace.write("registrar.yaml", "include: [schemas]\nfailOn: [advice, CodeOfANewerRelease]\n");
    setting.commit_orders("id:string remark:int=0");

    let plan = format!("plan --against-git HEAD~1 {}", super::flags(&setting.fake.url()));
    setting.workspace.expect(&plan, 3, "RenameWithoutAlias").await;
    setting.apply("", 0, "RenameWithoutAlias").await;
}

#[tokio::test]
async fn attribute_that_avros_parser_drops_is_no_difference() {
    let setting = Setting::new().await;
    let order = |doc: &str| {
        let counts = serde_json::json!({"type": "map", "values": {"type": "int", "doc": doc}, "doc": doc});
        serde_json::json!({"type": "record", "name": "Order", "fields": [{"name": "counts", "type": counts}]})
            .to_string()
    };
    setting.workspace.write(super::ORDERS, order("a"));
    setting.workspace.commit();
    setting.apply("--new-registry --verbose", 0, "; 0 warnings").await;

    setting.workspace.write(super::ORDERS, order("b"));
    setting.workspace.commit();

    setting.apply("--verbose", 0, "1 unchanged; 0 warnings").await;
}

#[tokio::test]
async fn consumer_does_not_hide_that_every_schema_is_skipped() {
    let setting = Setting::with_history(&[A]).await;
    setting.workspace.write("reader/order.avsc", record("Order", A));
    setting
        .workspace
        .write("registrar.yaml", "consumers: [{name: invoicing, file: reader/order.avsc, subject: orders-value}]");
    setting.commit_orders(B);

    setting.apply_without_writes("", 2, "list its directory under include in registrar.yaml").await;
    let project = setting.workspace.read("registrar.yaml");
    setting.workspace.write("registrar.yaml", format!("include: [schemas]\n{project}"));
    setting.workspace.commit();
    setting.apply("", 0, "registered: version 2").await;
}

#[tokio::test]
async fn file_that_is_added_after_init_does_not_get_its_path_as_its_subject() {
    let setting = Setting::with_history(&[A]).await;
    setting.workspace.expect(&format!("init {}", flags(&setting.fake.url())), 0, "").await;
    setting.workspace.write("schemas/Clicks.avsc", record("Click", A));
    setting.workspace.commit();

    setting.apply_without_writes("", 2, "Clicks.avsc").await;
}
