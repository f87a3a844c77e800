//! Plain schema files: `generate`, `check` and `compare -I`.

use test_support::harness::workspace::{Workspace, record};

#[tokio::test]
async fn references_are_derived_and_only_generated_files_are_replaced() {
    let it = Workspace::new();
    it.write(
        "registrar.yaml",
        "include: [s]\noutput: out\navroTypes: References\nrules: [{files: 'order*', subject: '{stem}-value', compatibility: FULL}]",
    );
    it.write("s/money.avsc", record("shop.Money", "units:long"));
    it.write("s/order.avsc", record("shop.Order", "total:Money"));
    it.write("s/j/a.json", r#"{"type": "object", "properties": {"b": {"$ref": "b.json"}}}"#);
    it.write("s/j/b.json", r#"{"type": "string"}"#);
    it.write("out/own.yaml", "kind: Pod");
    it.expect("generate --check", 1, "out/order-value.yaml: out of date").await;
    it.expect("generate", 0, "up to date: 4").await;
    it.expect("generate --check", 0, "").await;
    assert!(
        ["name: shop.Money", "compatibility: FULL", "schema: |"]
            .iter()
            .all(|part| it.read("out/order-value.yaml").contains(part))
    );
    it.expect("check out", 0, "4 valid").await;
    it.commit();

    it.write("old.avsc", it.read("s/order.avsc"));
    it.expect("compare old.avsc s/order.avsc", 2, "Money").await;
    it.expect("compare -I s old.avsc s/order.avsc", 0, "Compatible").await;
    it.write("s/money.avsc", record("shop.Money", "units:string"));
    assert!(it.expect("check --against-git HEAD", 1, "2 rejected").await.contains("s/money.avsc:2:"));

    it.git("rm --quiet -r s/j");
    assert_eq!(it.expect("generate", 0, "").await.matches("removed").count(), 2);
    it.write("out/order-value.yaml", "mine");
    it.expect("generate", 2, "was not generated").await;
    assert_eq!((&*it.read("out/own.yaml"), &*it.read("out/order-value.yaml")), ("kind: Pod", "mine"));
}

#[tokio::test]
async fn example_project_generates_its_resources() {
    Workspace::new()
        .expect(
            &format!("generate --config {}/examples/generate/registrar.yaml", test_support::ROOT),
            0,
            "name: shop/amount.proto",
        )
        .await;
}

#[rstest::rstest]
#[case::as_sent("", true)]
#[case::normalized("normalize: true", false)]
#[tokio::test]
async fn sorting_the_keys_of_a_json_schema_is_a_warning(#[case] setting: &str, #[case] is_warned: bool) {
    let project = format!("include: [schemas]\n{setting}");
    let as_written = r#"{"type": "object", "properties": {"id": {"type": "string"}}}"#;
    let it = super::repository::committed(&[("registrar.yaml", &project), ("schemas/orders-value.json", as_written)]);
    it.write("schemas/orders-value.json", r#"{"properties": {"id": {"type": "string"}}, "type": "object"}"#);
    assert_eq!(it.expect(super::repository::CHECK, 0, "").await.contains("warning[NotFindable]"), is_warned);
}

#[tokio::test]
async fn without_a_project_it_finds_and_names_files_as_apply_does() {
    let it = Workspace::new();
    it.write("conf/topics/order.avsc", record("Order", "id:string"));
    for line in ["generate", "generate ."] {
        it.expect(line, 2, "conf/topics/order.avsc: nothing names its subject").await;
    }

    it.remove("conf/topics/order.avsc");
    it.write("conf/topics/orders-value.avsc", record("Order", "id:string"));

    it.expect("generate", 0, "subject: orders-value").await;
}

#[cfg(target_os = "linux")]
#[test]
fn full_standard_error_changes_no_result() {
    let it = Workspace::new();
    let exit_code = |line: &str| {
        let full = std::fs::File::options().write(true).open("/dev/full").unwrap();
        it.command(line).stdout(std::process::Stdio::null()).stderr(full).status().unwrap().code()
    };
    assert_eq!(exit_code("generate"), Some(2));

    it.write("registrar.yaml", "include: [s]\noutput: out\nrules: [{files: unused.avsc, subject: unused}]");
    it.write("s/orders-value.avsc", record("Order", "id:string"));

    assert_eq!(exit_code("generate"), Some(0));
    assert!(it.read("out/orders-value.yaml").contains("kind: Schema"));
}
