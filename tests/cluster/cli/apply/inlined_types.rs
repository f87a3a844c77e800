//! Shared Avro types are inlined, so each version of a subject has a text of its own, which readers that cache by text need.

use rstest::rstest;
use test_support::harness::Preset;

use super::*;

const MONEY: &str = "schemas/Money.avsc";
const INLINE: &str = "include: [schemas]\navroTypes: Inline";
const NO_KEY: &str = "include: [schemas]";
const REFERENCES: &str = "include: [schemas]\navroTypes: References";
const CHECK: &str = "check --against-git HEAD";

impl Setting {
    async fn with_shared_type(flavour: Flavour, project: &str, part: &str) -> Setting {
        let setting = Setting::on(flavour).await;
        setting.workspace.write("registrar.yaml", project);
        setting.workspace.write(MONEY, record("Money", A));
        setting.commit_orders("total:Money tax:Money");
        setting.apply("--new-registry", 0, part).await;
        setting
    }

    fn has_in_latest_orders(&self, part: &str) -> bool {
        let latest = self.fake.behind("GET", "/subjects/orders-value/versions/latest", Value::Null);
        String::from_utf8_lossy(&latest.body).contains(part)
    }
}

#[rstest]
#[tokio::test]
async fn edit_of_a_shared_type_and_its_revert_change_the_text_of_its_user(
    #[values(Flavour::Confluent, Flavour::Karapace)] flavour: Flavour,
) {
    let setting = Setting::with_shared_type(flavour, NO_KEY, "1 resource: 1 new; 0 warnings").await;

    setting.workspace.write(MONEY, record("Money", "id:string cents:int=0"));
    setting.workspace.expect(CHECK, 0, "; 0 warnings").await;
    setting.workspace.commit();
    setting.apply("", 0, "1 resource: 1 changed; 0 warnings").await;
    assert!(setting.has_in_latest_orders("cents"));

    setting.workspace.git("revert --no-edit HEAD");
    setting.apply("", 0, "orders-value").await;
    assert_eq!(setting.has_in_latest_orders("cents"), matches!(flavour, Flavour::Karapace));
}

/// Each step edits the shared type too, so the commit before it has to match the latest version.
#[rstest]
#[case::references_stay(&[(REFERENCES, true), (NO_KEY, true), (NO_KEY, true)])]
#[case::references_are_ended(&[(REFERENCES, true), (NO_KEY, true), (INLINE, false), (NO_KEY, false), (NO_KEY, false)])]
#[case::references_are_added(&[(NO_KEY, false), (REFERENCES, true)])]
#[case::needless_key(&[(NO_KEY, false), (INLINE, false)])]
#[tokio::test]
async fn subject_keeps_its_form_without_the_key(#[case] steps: &[(&str, bool)]) {
    let setting = Setting::on(Flavour::Karapace).await;
    let mut fields = A.to_owned();
    for (number, (project, is_referenced)) in steps.iter().enumerate() {
        fields += &format!(" f{number}:int=0");
        setting.workspace.write("registrar.yaml", project);
        setting.workspace.write(MONEY, record("Money", &fields));
        setting.commit_orders("total:Money");

        setting.apply("--new-registry", 0, "orders-value").await;

        assert_eq!(setting.has_in_latest_orders("Money.avsc"), *is_referenced, "step {number}");
        setting.workspace.expect(&setting.exact_line("").replacen("apply", "lookup", 1), 0, "orders-value").await;
    }
}

#[tokio::test]
async fn generated_manifest_keeps_its_references_without_the_key() {
    let workspace = Workspace::new();
    workspace.write(MONEY, record("Money", A));
    workspace.write(ORDERS, record("Order", "total:Money"));
    workspace.write("registrar.yaml", format!("{REFERENCES}\noutput: deploy"));
    workspace.expect("generate", 0, "").await;
    workspace.write("schemas/users-value.avsc", record("User", "credit:Money"));

    workspace.write("registrar.yaml", format!("{NO_KEY}\noutput: deploy"));

    workspace.expect("generate", 0, "").await;
    let has_references = |name| workspace.read(&format!("deploy/{name}-value.yaml")).contains("references:");
    assert_eq!((has_references("orders"), has_references("users")), (true, false));
    workspace.expect("check", 0, "").await;
}

#[tokio::test]
async fn break_in_a_shared_type_is_reported_once_and_in_its_own_file() {
    let setting = Setting::with_shared_type(Flavour::Confluent, INLINE, "1 new").await;
    let fields = "{\"name\": \"id\", \"type\": \"string\"},\n  {\"name\": \"cents\", \"type\": \"int\"}";
    setting
        .workspace
        .write(MONEY, format!("{{\"type\": \"record\", \"name\": \"Money\", \"fields\": [\n  {fields}]}}"));

    let checked = setting.workspace.expect(CHECK, 1, "schemas/Money.avsc:3:").await;
    assert_eq!(checked.matches("error[").count(), 1, "{checked}");
    setting.workspace.commit();
    setting.apply_without_writes("", 1, "schemas/Money.avsc:3:").await;
}

#[tokio::test]
async fn key_can_be_added_to_a_project_with_references() {
    let setting = Setting::with_shared_type(Flavour::Confluent, REFERENCES, "2 new").await;

    setting.workspace.write("registrar.yaml", INLINE);
    setting.workspace.expect(CHECK, 0, "1 changed").await;
    setting.workspace.commit();
    setting.apply("", 0, "; 0 warnings").await;

    setting.workspace.write(MONEY, record("Money", "id:string cents:int=0"));
    setting.workspace.commit();
    setting.apply("", 0, "2 changed; 0 warnings").await;
    assert!(setting.has_in_latest_orders("cents"));
}

#[tokio::test]
async fn union_of_events_keeps_its_references() {
    let setting = Setting::new().await;
    setting.workspace.write("registrar.yaml", INLINE);
    setting.workspace.write(MONEY, record("Money", A));
    for event in ["Paid", "Refunded"] {
        setting.workspace.write(&format!("schemas/{event}.avsc"), record(event, "total:Money"));
    }
    setting.workspace.write(ORDERS, r#"["Paid", "Refunded"]"#);
    setting.workspace.commit();

    setting.apply("--new-registry", 0, "4 new; 0 warnings").await;

    assert!(setting.has_in_latest_orders("Paid.avsc"));
}

#[rstest]
#[case::without_the_key("", "id:string cents:int=0", true)]
#[case::references_are_chosen("avroTypes: References", "id:string cents:int=0", false)]
#[case::only_a_doc_changes("", A, false)]
#[tokio::test]
async fn edit_of_a_referenced_type_warns_of_readers_that_cache_by_text(
    #[case] key: &str,
    #[case] fields: &str,
    #[case] warns: bool,
) {
    let setting = Setting::with_shared_type(Flavour::Confluent, REFERENCES, "2 new").await;
    setting.workspace.write("registrar.yaml", format!("include: [schemas]\n{key}"));
    setting.workspace.commit();
    setting.workspace.write(MONEY, record("Money", fields).replacen('{', r#"{"doc": "An amount.", "#, 1));

    let expected = if warns { "warning[SharedTypeChanged]" } else { "; 0 warnings" };
    setting.workspace.expect(&format!("{CHECK} {}", flags(&setting.fake.url())), 0, expected).await;
    setting.workspace.commit();
    setting.apply("", 0, expected).await;
}

#[tokio::test]
async fn two_files_for_one_subject_stay_an_error() {
    let setting = Setting::with_shared_type(Flavour::Confluent, INLINE, "1 new").await;
    setting.workspace.write("schemas/copy/orders-value.avsc", record("Order", A));
    setting.workspace.expect("check", 1, "error[InvalidResource]").await;
}

#[tokio::test]
async fn two_definitions_of_one_shared_type_are_not_mixed() {
    let workspace = Workspace::new();
    workspace.write("registrar.yaml", INLINE);
    for (path, name, fields) in [
        ("a/Money", "Money", "cents:long"),
        ("b/Money", "Money", "cents:string"),
        ("b/Fee", "Fee", "amount:Money"),
        ("a/orders-value", "Order", "total:Money fee:Fee"),
    ] {
        workspace.write(&format!("schemas/{path}.avsc"), record(name, fields));
    }
    workspace.expect("check", 2, "is defined in both").await;
}

#[tokio::test]
async fn event_of_a_union_is_not_told_to_inline() {
    let setting = Setting::with_shared_type(Flavour::Confluent, INLINE, "1 new").await;
    setting.workspace.write("schemas/events-value.avsc", r#"["Order"]"#);
    setting.workspace.commit();
    setting.workspace.write(MONEY, record("Money", B));

    let checked = setting.workspace.expect(CHECK, 0, "one deserializer for each schema id").await;
    assert!(!checked.contains("avroTypes"), "{checked}");
}

#[tokio::test]
async fn new_go_project_gets_no_warning_of_lookups_and_passes_its_revert() {
    let setting = Setting::on(Flavour::Karapace).await;
    let commit = |fields: &str| {
        let text = format!("syntax = \"proto3\";\n// An order.\nmessage Order {{ string id = 1; {fields} }}\n");
        setting.workspace.write("schemas/orders-value.proto", text);
        setting.workspace.commit();
    };
    setting.workspace.write("go.mod", "");
    commit("");
    setting.workspace.expect("init", 0, "Settings for Go").await;
    setting.workspace.commit();
    setting.apply("--new-registry", 0, "; 0 warnings").await;
    commit("string note = 2;");
    setting.apply("", 0, "; 0 warnings").await;

    setting.workspace.git("revert --no-edit HEAD");
    setting.apply("", 0, "version 1").await;
}

/// A record's name does not show which file it came from.
#[rstest]
#[case::of_a_subject("Order")]
#[case::of_a_shared_type("Money")]
#[tokio::test]
async fn record_with_the_same_name_that_no_file_inlines_is_refused(#[case] name: &str) {
    let setting = Setting::with_shared_type(Flavour::Confluent, INLINE, "1 new").await;
    for file in [MONEY, ORDERS] {
        setting.workspace.write(&file.replace("schemas/", "schemas/v1/"), setting.workspace.read(file));
        setting.workspace.remove(file);
    }
    setting.workspace.write(&format!("schemas/v2/{name}.avsc"), record(name, "cents:long"));
    setting.workspace.commit();

    setting.apply_without_writes("", 2, &format!("schemas/v2/{name}.avsc: nothing names its subject")).await;
}

#[tokio::test]
async fn subject_of_another_team_with_the_name_of_a_part_is_left_alone() {
    let setting = Setting::new().await;
    setting.register("Money.avsc", "Money", A);
    setting.workspace.write("registrar.yaml", Preset::OptionalKeys.project_file("include: [schemas]"));
    setting.workspace.write(MONEY, record("Money", B));
    setting.commit_orders("total:Money");

    setting.apply("--new-registry", 0, "1 resource: 1 new; 0 warnings").await;

    assert_eq!(setting.sizes("Money.avsc"), [1]);
    setting.plan("--against-git HEAD", 0, "1 resource: 1 unchanged").await;
}
