//! `init` writes a project file with which `check` and `generate` work.

use rstest::rstest;
use serde_json::{Value, json};
use test_support::harness::workspace::{Workspace, record};

use crate::cli::repository::{CHECK, GOOD, avro, committed, generate_by_path, json_schema};

const MONEY: &str = "syntax = \"proto3\"; package shop; message Money { int64 units = 1; }";
const ORDER: &str =
    "syntax = \"proto3\"; package shop; import \"shop/money.proto\"; message Order { Money total = 1; }";

async fn subjects(it: &Workspace, path: &str) -> Value {
    let report = it.report(&format!("check {path}")).await;
    report["resources"].as_array().expect("a list").iter().map(|it| it["subject"].clone()).collect()
}

#[rstest]
#[case::maven(&[
    ("a/pom.xml", "<subjects>\n<orders-value>${project.basedir}/src/main/avro/Order.avsc</orders-value></subjects>"),
    ("a/src/main/avro/Order.avsc", &*avro("total:Money")),
    ("b/src/main/avro/Money.avsc", &record("Money", GOOD)),
    ("b/src/test/avro/Invalid.avsc", "{"),
], &["orders-value"])]
#[case::gradle(&[
    ("build.gradle.kts", "register { subject(\"orders-value\", \"src/main/proto/shop/order.proto\", \"PROTOBUF\") }"),
    ("src/main/proto/shop/money.proto", MONEY),
    ("src/main/proto/shop/order.proto", ORDER),
], &["shop/money.proto", "orders-value"])]
#[case::buf(&[
    ("buf.yaml", "version: v2\nmodules: [{path: api, excludes: [api/old]}]"),
    ("api/old/invalid.proto", "message"),
    ("api/shop/money.proto", MONEY),
    ("api/shop/order.proto", ORDER),
], &["shop/money.proto", "shop/order.proto"])]
#[case::folders(&[
    ("contracts/events/a/x: \"y\".json", &*json_schema("string")),
    ("contracts/events/b/1-0-0", &*json_schema("string")),
    ("protos/shop/money.proto", MONEY),
], &["events/a/x: \"y\".json", "events/b/1-0-0", "shop/money.proto"])]
#[case::one_name_in_two_modules(&[
    ("a/src/main/avro/Event.avsc", &*record("A", GOOD)),
    ("b/src/main/avro/Event.avsc", &*record("B", GOOD)),
], &["Event.avsc", "b/src/main/avro/Event.avsc"])]
#[tokio::test]
async fn init_infers_the_subjects_for_each_repository_layout(
    #[case] files: &[(&str, &str)],
    #[case] expected: &[&str],
) {
    let it = committed(files);
    it.expect("init", 0, "schema-registrar generate").await;
    assert_eq!(subjects(&it, ".").await, json!(expected));
    it.expect("generate", 0, &format!("up to date: {}", expected.len())).await;
    it.expect(&format!("{CHECK} --fail-on advice"), 0, "").await;
}

#[tokio::test]
async fn after_init_a_subject_does_not_depend_on_the_path_argument() {
    let it = committed(&[("schemas/shop/Order.avsc", &avro(GOOD))]);
    it.expect("init", 0, "").await;
    for path in [".", "schemas", "schemas/shop"] {
        assert_eq!(subjects(&it, path).await, json!(["shop/Order.avsc"]));
    }
    it.commit();
    it.git("mv schemas/shop schemas/sales");
    it.expect(CHECK, 1, r#"moved away from the rule for "schemas/shop/Order.avsc""#).await;
}

#[tokio::test]
async fn an_existing_project_file_is_never_overwritten() {
    let it = committed(&[("registrar.yaml", "# mine"), ("a.avsc", &avro(GOOD))]);
    it.expect("init", 2, "exists already").await;
    assert_eq!(it.read("registrar.yaml"), "# mine");
}

#[tokio::test]
async fn init_keeps_copies_of_a_schema_and_excludes_build_output() {
    let text = avro(GOOD);
    let names =
        ["app/src/main/avro", "model/src/main/avro", "model/build/resources"].map(|it| format!("{it}/Order.avsc"));
    let it = committed(&[("model/build.gradle", ""), (&names[0], &text), (&names[1], &text), (&names[2], &text)]);
    it.expect("init", 0, "model/build: left out, because it is build output").await;
    assert_eq!(subjects(&it, ".").await, json!(["Order.avsc", names[1]]));
}

#[tokio::test]
async fn init_keeps_the_subjects_and_directory_of_existing_resources() {
    let it = committed(&[("s/x/Money.avsc", &record("Money", GOOD))]);
    it.expect(&format!("{} -d deploy", generate_by_path(&it)), 0, "").await;
    it.write("s/x/a-value.avsc", avro(GOOD));
    it.write("a.yaml", crate::cli::repository::resource("a-value", GOOD));
    it.commit();
    it.expect("init", 0, "s/x/a-value.avsc: left out, because a Schema resource already declares it").await;
    it.expect("generate --check", 0, "up to date: 1").await;
    it.expect(&format!("{CHECK} --fail-on advice"), 0, "2 unchanged").await;
}

#[tokio::test]
async fn init_suggests_the_default_branch_of_the_remote() {
    let workspace = Workspace::new();
    workspace.write("order.avsc", "\"string\"");
    workspace.commit();
    workspace.git("update-ref refs/remotes/origin/master HEAD");
    workspace.git("symbolic-ref refs/remotes/origin/HEAD refs/remotes/origin/master");
    workspace.expect("init", 0, "--against-git origin/master ").await;
}

#[tokio::test]
async fn files_that_are_too_many_for_a_rule_each_are_counted() {
    let repository = committed(&[("schemas/orders-value.avsc", &avro(GOOD))]);
    for number in 0..60 {
        repository.write(&format!("schemas/m{number}.proto"), format!("syntax = \"proto3\"; message M{number} {{}}"));
    }
    repository.expect("init", 0, "Files without a rule: 60.").await;
}

#[tokio::test]
async fn init_names_a_schema_whose_extension_is_not_read() {
    let workspace = committed(&[("schemas/a-value.avsc", &avro(GOOD)), ("schemas/Order.avro", &avro(GOOD))]);

    workspace.expect("init", 0, "schemas/Order.avro: left out, because it looks like a schema").await;

    let rule = "include: [schemas]\nrules: [{files: '*.avro', schemaType: AVRO}]";
    workspace.write("registrar.yaml", rule);
    assert_eq!(subjects(&workspace, ".").await, json!(["Order.avro", "a-value"]));
}

#[tokio::test]
async fn json_schema_with_a_reference_gets_no_rule_for_the_referenced_file() {
    let order = json!({"type": "object", "properties": {"size": {"$ref": "size.json"}}}).to_string();
    let files = [("schemas/orders-value.json", &*order), ("schemas/size.json", &json_schema("string"))];
    let workspace = committed(&[files[0], files[1], ("requirements.txt", "")]);

    let printed = workspace.expect("init", 0, "client.get_schema(schema_id)").await;

    assert!(!printed.contains("only its file name") && !workspace.read("registrar.yaml").contains("size.json"));
}

#[tokio::test]
async fn import_path_that_two_modules_have_gets_no_rule_for_one_subject() {
    let workspace = committed(&[("buf.yaml", "version: v2\nmodules: [{path: a}, {path: b}]")]);
    for module in ["a", "b"] {
        workspace.write(&format!("{module}/shop/money.proto"), MONEY.replace("units", module));
        workspace.write(&format!("{module}/{module}-value.proto"), ORDER);
    }
    workspace.expect("init", 0, "give each import a path of its own").await;

    let checked = workspace.expect("check", 0, "that path is taken by a/shop/money.proto too").await;

    assert!(!checked.contains("start the rules"), "{checked}");
}

#[tokio::test]
async fn root_that_an_import_proves_replaces_the_guess_below_it() {
    let text = |import: &str, name: &str| format!("syntax = \"proto3\"; package billing; {import} message {name} {{}}");
    let workspace = committed(&[
        ("proto/v1/billing/bill.proto", &text("", "Bill")),
        ("proto/v1/billing/bills-value.proto", &text("import \"v1/billing/bill.proto\";", "Billed")),
    ]);
    workspace.expect("init", 0, "  proto: 2 schema files").await;

    workspace.write("proto/v1/billing/tax.proto", text("", "Tax"));
    workspace.write("proto/v1/billing/taxes-value.proto", text("import \"v1/billing/tax.proto\";", "Taxed"));

    let expected = json!(["v1/billing/bill.proto", "bills-value", "v1/billing/tax.proto", "taxes-value"]);
    assert_eq!(subjects(&workspace, ".").await, expected);
}

#[tokio::test]
async fn init_names_an_import_that_has_no_file() {
    let order = ORDER.replace("message", "import \"google/protobuf/any.proto\"; message");
    let printed =
        committed(&[("proto/orders-value.proto", &order)]).expect("init", 0, r#""shop/money.proto" has no file"#).await;
    assert!(!printed.contains("any.proto"), "{printed}");
}

#[rstest]
#[case::avro("schemas/a-value.avsc", &*avro(GOOD), "include", "normalize")]
#[case::protobuf("schemas/a-value.proto", MONEY, "normalize", "avroTypes")]
#[tokio::test]
async fn init_writes_only_the_keys_that_the_formats_need(
    #[case] file: &str,
    #[case] text: &str,
    #[case] needed: &str,
    #[case] other: &str,
) {
    let workspace = committed(&[(file, text), ("Dockerfile", "")]);

    let printed = workspace.expect("init", 0, "generate --kustomization").await;

    let project = workspace.read("registrar.yaml");
    assert!(project.contains(needed) && !project.contains(other), "{project}");
    assert!(printed.contains("check --render --against-git origin/main") && !printed.contains("apply"), "{printed}");
}

#[rstest]
#[case::protoc("Makefile", true)]
#[case::buf_module("proto/buf.yaml", false)]
#[case::buf_template("buf.gen.yaml", false)]
#[tokio::test]
async fn init_prints_the_lookup_of_protobuf_only_without_buf(#[case] file: &str, #[case] looks_up: bool) {
    let workspace = committed(&[
        ("proto/money-value.proto", MONEY),
        (file, "version: v2"),
        ("pom.xml", "<project/>"),
        ("setup.py", ""),
    ]);

    let printed = workspace.expect("init", 0, "use.schema.id=ID").await;

    assert!(printed.contains("OwnIdClient"), "{printed}");
    assert_eq!(printed.matches("normalize.schemas").count(), if looks_up { 2 } else { 0 }, "{printed}");
}

#[tokio::test]
async fn init_prints_only_the_settings_of_the_languages_that_use_kafka() {
    let workspace = committed(&[
        ("schemas/a-value.avsc", &avro(GOOD)),
        ("go.mod", "require github.com/confluentinc/confluent-kafka-go/v2 v2.14.1"),
        ("web/package.json", "{}"),
        ("docs/requirements.txt", "sphinx"),
    ]);

    let printed = workspace.expect("init", 0, "Settings for Go").await;

    assert_eq!(printed.matches("Settings for").count(), 1, "{printed}");
}

#[tokio::test]
async fn failed_write_leaves_no_file() {
    let it = Workspace::new();
    it.write("schemas/orders-value.avsc", record("Order", "id:string"));
    let mut limited = std::process::Command::new("sh");
    limited
        .current_dir(it.0.path())
        .args(["-c", "trap '' XFSZ; ulimit -f 0; exec \"$0\" init"])
        .arg(it.command("").get_program());

    let ran = test_support::harness::tools::run("init", limited, "").await;

    assert!(ran.code == 2 && !it.0.join("registrar.yaml").exists(), "{}", ran.stderr);
}

#[tokio::test]
async fn vendored_file_is_left_out_and_an_edit_of_an_excluded_file_is_named() {
    let order = |fields: &str| {
        format!(
            "syntax = \"proto3\"; message Order {{ {fields} }}\nservice Orders {{ rpc Get(Order) returns (Order); }}"
        )
    };
    let it = committed(&[
        ("vendor/x/lib.proto", MONEY),
        ("schemas/users-value.avsc", &avro(GOOD)),
        ("proto/order.proto", &order("string id = 1; int64 total = 2;")),
    ]);
    it.expect("init", 0, "").await;
    it.commit();
    assert_eq!(subjects(&it, ".").await, json!(["users-value"]));

    it.write("proto/order.proto", order("string id = 2; int64 total = 1;"));

    it.expect("check", 0, "proto/order.proto changed, but registrar.yaml excludes that").await;
}
