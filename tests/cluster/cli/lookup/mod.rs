//! `lookup` finds the version that a file is, waits for it, and never writes.

mod images;

use reqwest::Method;
use rstest::rstest;
use serde_json::{Value, json};
use test_support::fake::{Answer, Fake, Fault, Flavour};
use test_support::harness::workspace::{Workspace, manifest, record};
use test_support::harness::{Process, TIMEOUT, until};

use crate::backup::support::flags;
use crate::cli::apply::writes;
use crate::fixture::plain::Plain;
use crate::fixture::registries::shared_registry;

const ORDERS: &str = "schemas/orders-value.avsc";
const VERSIONS: &str = "GET /subjects/{}/versions";
/// The fields of three versions, each of which can read the others.
const A: &str = "id:string";
const B: &str = "id:string b:int=0";
const C: &str = "id:string b:int=0 c:int=0";

/// A directory of files and a registry.
struct Setting {
    workspace: Workspace,
    registry: Plain,
}

impl Setting {
    fn new(url: &str) -> Setting {
        Setting { workspace: Workspace::new(), registry: Plain::new(url) }
    }

    /// A registry with these versions of `orders-value`, and a file with the fields `local`.
    async fn with_orders(flavour: Flavour, versions: &[&str], local: &str) -> (Setting, Fake) {
        let fake = Fake::start(flavour).await;
        fake.ids_from(101);
        let setting = Setting::new(&fake.url());
        for fields in versions {
            setting.register("orders-value", &record("Order", fields), json!([])).await;
        }
        setting.workspace.write(ORDERS, record("Order", local));
        fake.clear_log();
        (setting, fake)
    }

    /// Returns the id.
    async fn register(&self, subject: &str, text: &str, references: Value) -> Value {
        self.registry.register_referring(subject, "AVRO", text, references).await.ok()["id"].clone()
    }

    fn line(&self, more: &str) -> String {
        format!("lookup {more} {}", flags(self.registry.url()))
    }

    async fn expect(&self, more: &str, code: i32, part: &str) -> String {
        self.workspace.expect(&self.line(more), code, part).await
    }

    /// The result for the only schema that is looked up.
    async fn result(&self, more: &str) -> Value {
        let report = self.workspace.report(&self.line(more)).await;
        assert_eq!(report["schemas"].as_array().map(Vec::len), Some(1), "{report}");
        report["schemas"][0].clone()
    }

    fn start_waiting(&self) -> Process {
        let command = self.workspace.command(&self.line("schemas --wait 600 --ids-to ids"));
        Process::start("lookup", command, &self.workspace.0.join("log"))
    }

    async fn until_logged(&self, part: &str) {
        until(part, TIMEOUT, async || {
            let log = self.workspace.read("log");
            if log.contains(part) { Ok(()) } else { Err(log) }
        })
        .await;
    }
}

fn money(version: i64, subject: &str) -> Value {
    json!([{"name": "Money", "subject": subject, "version": version}])
}

#[rstest]
#[tokio::test]
async fn current_schema_takes_at_most_eight_requests_and_no_write(
    #[values(Flavour::Confluent, Flavour::Karapace, Flavour::Apicurio, Flavour::Redpanda)] flavour: Flavour,
) {
    let (setting, fake) = Setting::with_orders(flavour, &[A, B, C], C).await;

    let output = setting.expect("schemas", 0, "").await;

    assert_eq!(output, "SUBJECT       VERSION  ID   FILE\norders-value  3        103  schemas/orders-value.avsc\n");
    assert!(fake.routes().len() <= 8, "{:#?}", fake.routes());
    assert_eq!(writes(&fake), [""; 0]);
}

/// Runs on the fakes and on a real Apicurio.
async fn old_files_get_their_own_id(url: &str) {
    let setting = Setting::new(url);
    let (subject, shared) = ("lookup-old-value", "lookup-old-money");
    setting.registry.set_level(subject, "NONE").await;
    let order = record("Order", "total:Money");
    setting.register(shared, &record("Money", A), json!([])).await;
    let first = setting.register(subject, &order, money(1, shared)).await;
    setting.register(shared, &record("Money", B), json!([])).await;
    let second = setting.register(subject, &record("Order", "total:Money b:int=0"), money(2, shared)).await;
    setting.workspace.write("schemas/lookup-old-value.avsc", &order);

    setting.workspace.write("schemas/money.avsc", record("Money", A));
    let result = setting.result("schemas").await;
    assert_eq!((&result["id"], &result["latestVersion"]), (&first, &json!(2)), "{result}");

    setting.workspace.write("schemas/money.avsc", record("Money", B));
    setting.expect("schemas", 1, r#"version 1 has its text, but with another "Money""#).await;

    setting.workspace.write("schemas/lookup-old-value.avsc", record("Order", "total:Money b:int=0"));
    assert_eq!(setting.result("schemas").await["id"], second);

    setting.registry.send(Method::DELETE, &format!("/subjects/{subject}/versions/2"), None).await.ok();
    setting.expect("schemas", 1, r#"compared with the latest, version 1, it adds field "b""#).await;
}

#[rstest]
#[tokio::test]
async fn shared_types_are_compared_by_content(#[values(Flavour::Confluent, Flavour::Karapace)] flavour: Flavour) {
    old_files_get_their_own_id(&Fake::start(flavour).await.url()).await;
}

#[tokio::test]
async fn shared_types_are_compared_by_content_on_apicurio() {
    old_files_get_their_own_id(&shared_registry().await.url()).await;
}

#[tokio::test]
async fn apicurio_ignores_a_doc_but_another_order_never_matches() {
    let setting = Setting::new(&shared_registry().await.url());
    let (subject, shared) = ("lookup-doc-value", "lookup-doc-money");
    let order = record("Order", "total:Money b:int");
    let currency = |symbols: [&str; 2]| json!({"type": "enum", "name": "Money", "symbols": symbols}).to_string();
    let with_doc = |text: &str| text.replacen('{', r#"{"doc": "new", "#, 1);
    setting.register(shared, &currency(["EUR", "USD"]), json!([])).await;
    let id = setting.register(subject, &order, money(1, shared)).await;
    let look_up = async |order: String, shared_type: String| {
        setting.workspace.write("schemas/lookup-doc-value.avsc", order);
        setting.workspace.write("schemas/money.avsc", shared_type);
        setting.result("schemas").await
    };

    let edited = look_up(with_doc(&order), with_doc(&currency(["EUR", "USD"]))).await;
    assert_eq!((&edited["id"], &edited["equal"]), (&id, &json!(false)), "{edited}");
    assert_eq!(look_up(order.clone(), currency(["USD", "EUR"])).await["found"], false);
    assert_eq!(look_up(record("Order", "b:int total:Money"), currency(["EUR", "USD"])).await["found"], false);
}

#[tokio::test]
async fn another_order_is_rejected_even_if_the_registry_accepts_it() {
    let (setting, fake) = Setting::with_orders(Flavour::Confluent, &[B], "b:int=0 id:string").await;
    let stored = fake.behind("GET", "/subjects/orders-value/versions/1", Value::Null);
    fake.fail("POST /subjects/{}", usize::MAX, Fault::Reply(stored));

    setting.expect("schemas", 1, "version 1 has its fields, symbols or messages in another order").await;
}

#[tokio::test]
async fn reverted_schema_is_its_newest_version() {
    let (setting, _fake) = Setting::with_orders(Flavour::Confluent, &[A, B], A).await;
    setting.registry.post("orders-value", json!({"schema": record("Order", A), "version": -1})).await.ok();

    assert_eq!(setting.result("schemas").await["version"], 3);
}

#[tokio::test]
async fn manifest_matches_only_a_version_with_its_metadata_and_rules() {
    let (setting, _fake) = Setting::with_orders(Flavour::Confluent, &[], A).await;
    let text = record("Order", A);
    for owner in ["shop", "bank"] {
        let body = json!({"schema": text, "metadata": {"properties": {"owner": owner}}});
        setting.registry.post("orders-value", body).await.ok();
    }
    let write = |field: &str| setting.workspace.write("orders.yaml", manifest("orders-value", field, &text));

    write("metadata: {properties: {owner: shop}}");
    assert_eq!(setting.result("orders.yaml").await["version"], 1);
    write("metadata: {properties: {owner: other}}");
    setting.expect("orders.yaml", 1, r#"the manifest changes property "owner""#).await;
    write("ruleSet: {domainRules: [{name: hide, kind: TRANSFORM, mode: WRITEREAD, type: ENCRYPT}]}");
    setting.expect("orders.yaml", 1, r#"the manifest adds rule "hide""#).await;
}

#[tokio::test]
async fn pinned_reference_must_be_the_registered_one() {
    let (setting, _fake) = Setting::with_orders(Flavour::Confluent, &[], A).await;
    let text = record("Order", "total:Money");
    for (version, fields) in [(1, A), (2, B)] {
        setting.register("money", &record("Money", fields), json!([])).await;
        setting.register("orders-value", &text, money(version, "money")).await;
    }
    let references = format!("references: {}", money(1, "money"));
    setting.workspace.write("orders.yaml", manifest("orders-value", &references, &text));

    assert_eq!(setting.result("orders.yaml").await["version"], 1);
}

#[rstest]
#[case::without_a_project(None, "orders-value.avsc", &["orders-value"])]
#[case::project_names_no_shared_type(Some("rules: [{files: order.avsc, subject: orders-value}]"), "order.avsc", &["orders-value"])]
#[case::project_names_the_shared_type(Some("rules: [{files: '*/money.avsc', subject: money}]"), "orders-value.avsc", &["money", "orders-value"])]
#[tokio::test]
async fn each_file_of_a_kubelet_volume_counts_once(
    #[case] project: Option<&str>,
    #[case] file: &str,
    #[case] subjects: &[&str],
) {
    let (setting, _fake) = Setting::with_orders(Flavour::Confluent, &[], A).await;
    setting.register("money", &record("Money", A), json!([])).await;
    setting.register("orders-value", &record("Order", "total:Money"), money(1, "money")).await;
    let Setting { workspace, .. } = &setting;
    let data = "..2027_01_01_08_00_00.123";
    workspace.write(&format!("volume/{data}/{file}"), record("Order", "total:Money"));
    workspace.write(&format!("volume/{data}/common/money.avsc"), record("Money", A));
    workspace.link("volume/..data", data);
    for name in [file, "common"] {
        workspace.link(&format!("volume/{name}"), &format!("..data/{name}"));
    }
    if let Some(rules) = project {
        workspace.write(&format!("volume/{data}/registrar.yaml"), format!("include: [.]\n{rules}\n"));
        workspace.link("volume/registrar.yaml", "..data/registrar.yaml");
    }

    let output = setting.expect("volume", 0, "").await;

    let first_column: Vec<_> = output.lines().skip(1).filter_map(|line| line.split(' ').next()).collect();
    assert_eq!(first_column, subjects, "{output}");
}

#[tokio::test]
async fn naming_one_file_of_a_project_leaves_out_the_others() {
    let (setting, _fake) = Setting::with_orders(Flavour::Confluent, &[A], A).await;
    setting.workspace.write("registrar.yaml", "include: [schemas]\n");
    setting.workspace.write("schemas/payments-value.avsc", record("Payment", A));

    assert_eq!(setting.result(ORDERS).await["id"], 101);
    setting.expect("schemas --ids-to ids", 1, r#"subject "payments-value" has no versions; check that name"#).await;
    assert!(!setting.workspace.0.join("ids").exists(), "ids are written only when all are found");
    setting.expect("schemas --subject orders-value", 2, "--subject needs a single schema, but there are 2").await;
}

#[tokio::test]
async fn subject_of_an_idl_file_belongs_to_its_outer_record() {
    let (setting, _fake) = Setting::with_orders(Flavour::Confluent, &[], A).await;
    let inner: Value = record("Money", A).parse().unwrap();
    let order = json!({"type": "record", "name": "Order", "fields": [{"name": "total", "type": inner}]});
    setting.register("a/b", &order.to_string(), json!([])).await;
    setting.workspace.write("shop.avdl", "protocol Shop { record Money { string id; } record Order { Money total; } }");

    setting.expect("shop.avdl", 1, "pass --subject").await;
    setting.expect("shop.avdl --subject a/b --ids-to ids", 0, "").await;
    assert_eq!(setting.workspace.read("ids/a%2Fb"), "101");
}

#[rstest]
#[tokio::test]
async fn only_the_subject_needs_to_be_readable(#[values(401, 403)] status: u16) {
    let (setting, fake) = Setting::with_orders(Flavour::Confluent, &[A, B], A).await;
    for route in [VERSIONS, "GET /subjects/{}/versions/{}"] {
        fake.fail(route, usize::MAX, Fault::Delay(Default::default()));
    }
    fake.fail("*", usize::MAX, Fault::Reply(Answer::empty(status)));

    setting.expect("schemas", 0, "(the latest is version 2)").await;
}

#[rstest]
#[case::missing_file("absent.avsc", "absent.avsc: no such file or directory")]
#[case::no_schema("empty", "empty: found no schema")]
#[case::syntax_error("cut-value.avsc", "cut-value.avsc:1:")]
#[case::missing_shared_type("lone-value.avsc", "define it, or add the schema that does")]
#[case::denied_subject("schemas --wait 600", r#"the registry denied access to subject "orders-value""#)]
#[tokio::test]
async fn error_is_one_line(#[case] arguments: &str, #[case] expected: &str) {
    let (setting, fake) = Setting::with_orders(Flavour::Confluent, &[A], A).await;
    setting.workspace.write("empty/README.md", "");
    setting.workspace.write("cut-value.avsc", r#"{"type": "record","#);
    setting.workspace.write("lone-value.avsc", record("Order", "total:Money"));
    fake.fail("*", usize::MAX, Fault::Reply(Answer::error(403, 40301, "denied")));

    let output = setting.expect(arguments, 2, expected).await;

    assert_eq!(output.lines().count(), 1, "{output}");
}

#[tokio::test]
async fn registry_that_is_down_is_one_line() {
    let (setting, fake) = Setting::with_orders(Flavour::Confluent, &[A], A).await;
    fake.stop();

    let output = setting.expect("schemas", 2, "connection refused").await;

    assert_eq!(output.lines().count(), 1, "{output}");
}

#[tokio::test]
async fn wait_lasts_through_an_outage_and_reads_old_versions_once() {
    let (setting, fake) = Setting::with_orders(Flavour::Confluent, &[A, B], C).await;
    fake.stop();
    let mut process = setting.start_waiting();
    setting.until_logged("connection refused").await;
    fake.restart().await;
    fake.until_count(VERSIONS, 2).await;

    fake.behind("POST", "/subjects/orders-value/versions", json!({"schema": record("Order", C)}));

    assert_eq!(process.exit(TIMEOUT).await.code(), Some(0));
    assert_eq!(setting.workspace.read("ids/orders-value"), "103");
    let log = setting.workspace.read("log");
    assert_eq!(log.matches("waiting up to 600 s").count(), 2, "{log}");
    let reads_of_the_first = fake.log().into_iter().filter(|logged| logged.request.path.ends_with(&["1".to_owned()]));
    assert_eq!(reads_of_the_first.count(), 1);
    assert_eq!(writes(&fake), [""; 0]);
}

#[tokio::test]
async fn wait_notices_version_numbers_that_are_used_again() {
    let (setting, fake) = Setting::with_orders(Flavour::Confluent, &[A, B], "id:string d:int=0").await;
    let (_, rebuilt) = Setting::with_orders(Flavour::Confluent, &[], A).await;
    rebuilt.ids_from(201);
    for fields in ["id:string d:int=0", C] {
        rebuilt.behind("POST", "/subjects/orders-value/versions", json!({"schema": record("Order", fields)}));
    }
    let mut process = setting.start_waiting();
    setting.until_logged("waiting").await;

    fake.restore(rebuilt.backup());

    assert_eq!(process.exit(TIMEOUT).await.code(), Some(0));
    assert_eq!(setting.workspace.read("ids/orders-value"), "201");
}

/// An exit code shows that a handler ran. Without one, process 1 of a container would ignore the signal.
#[tokio::test]
async fn sigterm_ends_a_request_that_hangs() {
    let (setting, fake) = Setting::with_orders(Flavour::Confluent, &[A], A).await;
    fake.fail(VERSIONS, 1, Fault::NeverAnswer);
    let mut process = setting.start_waiting();
    fake.until_count(VERSIONS, 1).await;

    assert_eq!(process.terminate(TIMEOUT).await.code(), Some(2));
    assert!(!setting.workspace.0.join("ids").exists());
}

#[tokio::test]
async fn failed_lookup_leaves_no_id_of_an_earlier_text() {
    let (setting, _fake) = Setting::with_orders(Flavour::Confluent, &[A], B).await;
    setting.workspace.write("ids/orders-value", "1");
    setting.workspace.write("ids/other-value", "2");

    setting.expect("schemas --ids-to ids", 1, "not found").await;

    assert!(!setting.workspace.0.join("ids/orders-value").exists());
    assert_eq!(setting.workspace.read("ids/other-value"), "2");
}
