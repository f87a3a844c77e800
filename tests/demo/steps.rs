//! The demo's steps. Each runs a user's commands and checks the result.

use serde_json::{Value, json};
use test_support::harness::{Request, User, chart};

use super::servers::{ACCOUNT, Servers};
use super::shell::{Failure, Shell};
use super::{consumers, recovery};

const ORDERS: &str = "examples/orders-value.yaml";

pub async fn run(shell: &Shell, servers: &mut Servers) -> Result<(), Failure> {
    credentials(shell, servers).await?;
    first_version(shell).await?;
    compatible_change(shell).await?;
    incompatible_change(shell).await?;
    fix(shell).await?;
    imports(shell).await?;
    formatting(shell, servers).await?;
    stricter_level(shell).await?;
    intended_break(shell).await?;
    restored_level(shell).await?;
    external_change(shell, servers).await?;
    adoption(shell, servers).await?;
    consumers::run(shell).await?;
    recovery::run(shell, servers).await?;

    check_whole_run(shell, servers)
}

async fn credentials(shell: &Shell, servers: &Servers) -> Result<(), Failure> {
    let file = "examples/registry.yaml";
    shell.screen.step(
        "Credentials",
        "The registry has a private CA and needs a password. The password goes into a labelled Secret.",
    );
    let User { name, password, .. } = ACCOUNT;
    shell.checkout.write("ca.crt", &servers.ca)?;
    shell.checkout.write("login.env", &format!("username={name}\npassword={password}\n"))?;
    shell.checkout.write("curlrc", &format!("cacert = ca.crt\nuser = {name}:{password}\n"))?;
    shell.run("kubectl create configmap registry-ca --from-file=ca.crt").await?;
    shell.run("kubectl create secret generic registry --from-env-file=login.env").await?;
    shell.run("kubectl label secret registry schemaregistrar.dev/credentials=true").await?;
    let secured =
        "spec:\n  auth: {basic: {secretRef: {name: registry}}}\n  tls: {caRef: {kind: ConfigMap, name: registry-ca}}";
    shell.edit(file, "spec:", secured)?;
    shell.checkout.edit("examples/registry-observe.yaml", "spec:", secured)?;
    apply(shell, file).await?;
    shell.run(&ready("rregistry/default")).await?;
    shell.screen.blank_line();
    shell.check("the operator is connected", reason(&shell.object("rregistry", "default").await?), "Connected")
}

async fn imports(shell: &Shell) -> Result<(), Failure> {
    let (refunds, money) = ("examples/references/refunds-value.yaml", "examples/references/money.yaml");
    shell.screen.step("Protobuf imports, in the wrong order", "A schema is applied before the file that it imports.");
    apply(shell, refunds).await?;
    shell.run_silently("kubectl wait --for=condition=Reconciling --timeout=2m rschema/refunds-value").await?;
    shell.run("kubectl get rschema refunds-value --output=jsonpath={.status.conditions[0].message}").await?;
    apply(shell, money).await?;
    shell.run(&ready("rschema/refunds-value")).await?;
    shell.run("kubectl get rschema money refunds-value").await?;
    let stored = shell.curl("/subjects/refunds-value/versions/1").await?;
    shell.screen.blank_line();
    let expected = json!([{"name": "shop/money.proto", "subject": "shop/money.proto", "version": 1}]);
    shell.check("refunds-value references version 1 of money", &stored["references"], &expected)?;

    shell
        .screen
        .step("A breaking change in the import", "It is rejected, and status lists the dependents it would break.");
    shell.edit(money, "int64 cents", "string cents")?;
    apply(shell, money).await?;
    shell.run(&stalled("rschema/money")).await?;
    shell.run("kubectl get rschema money refunds-value").await?;
    let broken = shell.run("kubectl get rschema money --output=jsonpath={.status.brokenDependents}").await?;
    shell.screen.blank_line();
    shell.check("money still has one version", shell.versions("shop%2Fmoney.proto").await?, json!([1]))?;
    shell.check("refunds-value is listed", broken.contains("refunds-value"), true)
}

async fn first_version(shell: &Shell) -> Result<(), Failure> {
    shell.screen.step("A first version", "Apply a directory that declares the registry and its schemas.");
    // The default of ten minutes is long for a demo.
    shell.edit("examples/registry.yaml", "driftCheckSeconds: 600", "driftCheckSeconds: 5")?;
    shell.run("kubectl apply -f examples/").await?;
    shell.run_silently("kubectl wait --for=condition=Ready --timeout=2m --all rregistry,rschema,rsubject").await?;
    shell.run("kubectl get registrar").await?;
    shell.screen.blank_line();
    shell.check("orders-value has version 1", shell.versions("orders-value").await?, json!([1]))?;
    for (kind, claim, expected) in [
        ("rregistry", "registries are connected", "Connected"),
        ("rschema", "Schemas are in sync", "InSync"),
        ("rsubject", "SubjectConfigs are in sync", "InSync"),
    ] {
        let all = items(&shell.run_silently(&format!("kubectl get {kind} --output=json")).await?)?;
        let others: Vec<_> = all.iter().map(reason).filter(|reason| *reason != expected).collect();
        shell.check(&format!("all {} {claim}", all.len()), (all.is_empty(), others), (false, Vec::new()))?;
    }
    Ok(())
}

async fn compatible_change(shell: &Shell) -> Result<(), Failure> {
    shell.screen.step("A compatible change", "A new field with a default: orders without it can still be read.");
    shell.edit(ORDERS, PLACED_AT, &format!("{NOTE}\n        {PLACED_AT}"))?;
    apply(shell, ORDERS).await?;
    shell.run(&ready("rschema/orders-value")).await?;
    shell.run("kubectl get rschema orders-value").await?;
    shell.screen.blank_line();
    shell.check("orders-value has versions 1 and 2", shell.versions("orders-value").await?, json!([1, 2]))
}

async fn incompatible_change(shell: &Shell) -> Result<(), Failure> {
    let description = "A new field without a default: consumers could not read existing orders.";
    shell.screen.start_recording();
    shell.screen.step("An incompatible change", description);
    shell.edit(ORDERS, PLACED_AT, &format!("{CURRENCY}\n        {PLACED_AT}"))?;
    apply(shell, ORDERS).await?;
    shell.run(&stalled("rschema/orders-value")).await?;
    shell.run("kubectl get rschema orders-value").await?;
    shell.run("kubectl get rschema orders-value --output=jsonpath={.status.conditions[0].message}").await?;
    shell.screen.stop_recording();
    let described = shell.run("kubectl describe rschema orders-value").await?;
    let versions = shell.curl("/subjects/orders-value/versions").await?;
    shell.screen.blank_line();
    shell.check("the registry still has versions 1 and 2", versions, json!([1, 2]))?;
    let schema = shell.object("rschema", "orders-value").await?;
    shell.check("Ready is False, Incompatible", reason(&schema), "Incompatible")?;
    let violation = &schema["status"]["compatibility"]["violations"][0];
    let (rule, message) = (violation["rule"].as_str(), violation["message"].as_str().unwrap_or_default());
    shell.check("the status names the rule", rule, Some("READER_FIELD_MISSING_DEFAULT_VALUE"))?;
    shell.check("and the field", message.contains("currency"), true)?;
    shell.check("kubectl describe shows it", described.contains(message), true)
}

async fn fix(shell: &Shell) -> Result<(), Failure> {
    shell.screen.step("The fix", "The field gets a default.");
    shell.edit(ORDERS, CURRENCY, CURRENCY_WITH_DEFAULT)?;
    apply(shell, ORDERS).await?;
    shell.run(&ready("rschema/orders-value")).await?;
    shell.run("kubectl get rschema orders-value").await?;
    shell.screen.blank_line();
    shell.check("orders-value has versions 1, 2 and 3", shell.versions("orders-value").await?, json!([1, 2, 3]))?;
    let schema = shell.object("rschema", "orders-value").await?;
    shell.check("it is compatible again", condition(&schema, "Compatible")["status"].as_str(), Some("True"))?;
    shell.check("and no longer stalled", condition(&schema, "Stalled"), &Value::Null)
}

async fn formatting(shell: &Shell, servers: &Servers) -> Result<(), Failure> {
    shell.screen.step("Only formatting changes", "Reformatting a schema does not create a version.");
    let before = writes(servers).await;
    shell.edit(ORDERS, CURRENCY_WITH_DEFAULT, CURRENCY_REFORMATTED)?;
    apply(shell, ORDERS).await?;
    shell.run(&ready("rschema/orders-value")).await?;
    shell.run("kubectl get rschema orders-value").await?;
    shell.screen.blank_line();
    let versions = shell.versions("orders-value").await?;
    shell.check("orders-value still has versions 1, 2 and 3", versions, json!([1, 2, 3]))?;
    shell.check("the registry was not written to", writes(servers).await, before)
}

async fn stricter_level(shell: &Shell) -> Result<(), Failure> {
    let file = "examples/orders-value-level.yaml";
    shell.screen.step("A stricter level", "From now on old readers must be able to read new orders, too.");
    shell.edit(file, "compatibility: BACKWARD", "compatibility: FULL")?;
    apply(shell, file).await?;
    shell.run(&ready("rsubject/orders-value")).await?;
    let level = "kubectl wait --for=jsonpath={.status.compatibility.level}=FULL --timeout=2m rschema/orders-value";
    shell.run_silently(level).await?;
    shell.run("kubectl get rsubject,rschema orders-value").await?;
    let config = shell.curl("/config/orders-value").await?;
    shell.screen.blank_line();
    shell.check("the registry's level of orders-value is FULL", &config["compatibilityLevel"], &json!("FULL"))
}

async fn intended_break(shell: &Shell) -> Result<(), Failure> {
    let file = "examples/shipments.yaml";
    let description = "Schema and level change in one apply; the level is set before the schema is checked.";
    shell.screen.step("A breaking change, on purpose", description);
    shell.edit(file, "compatibility: FULL_TRANSITIVE", "compatibility: NONE")?;
    shell.edit(file, WEIGHT_AS_TEXT, WEIGHT_AS_NUMBER)?;
    apply(shell, file).await?;
    shell.run(&ready("rschema/shipments-value")).await?;
    shell.run("kubectl get rsubject,rschema shipments-value").await?;
    shell.screen.blank_line();
    shell.check("shipments-value has versions 1 and 2", shell.versions("shipments-value").await?, json!([1, 2]))?;
    let warnings = "kubectl get events --output=json --field-selector=type=Warning,involvedObject.name=shipments-value";
    let warnings = items(&shell.run_silently(warnings).await?)?;
    let reasons: Vec<_> = warnings.iter().map(|event| &event["reason"]).collect();
    shell.check(
        "the change was never rejected, and the looser level has a warning",
        json!(reasons),
        json!(["LevelLoosened"]),
    )
}

async fn restored_level(shell: &Shell) -> Result<(), Failure> {
    let file = "examples/shipments.yaml";
    let description = "The next commit restores the level. Status reports the versions that violate it.";
    shell.screen.step("Restoring the level", description);
    shell.edit(file, "compatibility: NONE", "compatibility: FULL_TRANSITIVE")?;
    apply(shell, file).await?;
    shell.run(&ready("rsubject/shipments-value")).await?;
    shell.run("kubectl get rsubject shipments-value --output=jsonpath={.status.history.summary}").await?;
    let config = shell.object("rsubject", "shipments-value").await?;
    let (history, effective) = (&config["status"]["history"], &config["status"]["compatibility"]["level"]);
    shell.screen.blank_line();
    shell.check("FULL_TRANSITIVE is in force", effective, &json!("FULL_TRANSITIVE"))?;
    let broken = &history["violations"][0];
    shell.check("version 2 is reported as a violation", &broken["version"], &json!(2))?;
    let is_frozen = history["advice"].to_string().contains("SubjectFrozen");
    shell.check("status explains that no new schema can pass, and how to fix that", is_frozen, true)
}

async fn external_change(shell: &Shell, servers: &Servers) -> Result<(), Failure> {
    let description =
        "Someone registers a version by hand. (Drift is checked every 5 s here, every 10 min by default.)";
    shell.screen.step("An external change", description);
    let text = schema_text(&shell.checkout.read(ORDERS)?).replace(PLACED_AT, &format!("{CHANNEL}\n{PLACED_AT}"));
    shell.checkout.write("by-hand.json", &json!({"schema": text}).to_string())?;
    shell.curl_register("orders-value", "by-hand.json").await?;
    let before = writes(servers).await;
    shell.run(&stalled("rschema/orders-value")).await?;
    shell.run("kubectl get rschema orders-value").await?;
    shell.run("kubectl events --for=schema/orders-value").await?;
    shell.screen.blank_line();
    let schema = shell.object("rschema", "orders-value").await?;
    shell.check("Ready is False, Drifted", reason(&schema), "Drifted")?;
    let message = condition(&schema, "Ready")["message"].as_str().unwrap_or_default();
    shell.check("the message names version 4", message.contains("version 4"), true)?;
    shell.check("version 4 is unchanged", shell.versions("orders-value").await?, json!([1, 2, 3, 4]))?;
    shell.check("the registry was not written to", writes(servers).await, before)
}

async fn adoption(shell: &Shell, servers: &Servers) -> Result<(), Failure> {
    shell.screen.step("Adopting the change", "The team keeps that version by copying its change into the manifest.");
    let before = writes(servers).await;
    shell.edit(ORDERS, PLACED_AT, &format!("{CHANNEL}\n        {PLACED_AT}"))?;
    apply(shell, ORDERS).await?;
    shell.run(&ready("rschema/orders-value")).await?;
    shell.run("kubectl get rschema orders-value").await?;
    shell.screen.blank_line();
    let schema = shell.object("rschema", "orders-value").await?;
    let (latest, expected) = (&schema["status"]["latestVersion"], json!(4));
    shell.check("orders-value is in sync at version 4", (reason(&schema), latest), ("InSync", &expected))?;
    shell.check("the registry was not written to", writes(servers).await, before)
}

/// Checks invariants of the whole run.
fn check_whole_run(shell: &Shell, servers: &mut Servers) -> Result<(), Failure> {
    shell.screen.title("Throughout the demo");
    servers.check_operator_is_running()?;
    shell.screen.checked("the operator kept running");
    let requests = servers.kubernetes.audit().into_iter().filter(|entry| entry.user == chart::USER);
    let (forbidden, allowed): (Vec<_>, Vec<_>) = requests.partition(|entry| entry.code == 403);
    let claim = format!("none of its {} requests to the API server was forbidden", allowed.len());
    shell.check(&claim, forbidden, Vec::new())
}

pub async fn apply(shell: &Shell, file: &str) -> Result<String, Failure> {
    shell.run(&format!("kubectl apply -f {file}")).await
}

pub fn ready(resources: &str) -> String {
    format!("kubectl wait --for=condition=Ready --timeout=2m {resources}")
}

pub fn stalled(resources: &str) -> String {
    format!("kubectl wait --for=condition=Stalled --timeout=2m {resources}")
}

const PLACED_AT: &str = r#"{"name": "placedAt", "type": {"type": "long", "logicalType": "timestamp-millis"}}"#;
const NOTE: &str = r#"{"name": "note", "type": ["null", "string"], "default": null},"#;
const CURRENCY: &str = r#"{"name": "currency", "type": "string"},"#;
const CURRENCY_WITH_DEFAULT: &str = r#"{"name": "currency", "type": "string", "default": "EUR"},"#;
const CHANNEL: &str = r#"{"name": "channel", "type": "string", "default": "web"},"#;

const CURRENCY_REFORMATTED: &str = "{
          \"name\": \"currency\",
          \"default\": \"EUR\",
          \"type\": \"string\"
        },";
const WEIGHT_AS_TEXT: &str = r#"{"name": "weight", "type": "string"}"#;
const WEIGHT_AS_NUMBER: &str = r#"{"name": "weight", "type": "double"}"#;

/// Counts register requests for orders-value.
async fn writes(servers: &Servers) -> usize {
    let registers_orders = |request: &Request| request.is_write() && request.path.contains("/subjects/orders-value/");
    servers.registry.requests_so_far().await.iter().filter(|request| registers_orders(request)).count()
}

/// Extracts the schema text, which must be the manifest's last field.
fn schema_text(file: &str) -> String {
    file.split_once("schema: |\n").map_or(file, |(_, text)| text).to_owned()
}

fn items(list: &str) -> Result<Vec<Value>, Failure> {
    let list: Value = serde_json::from_str(list)?;
    Ok(list["items"].as_array().cloned().unwrap_or_default())
}

fn condition<'a>(object: &'a Value, name: &str) -> &'a Value {
    let all = object["status"]["conditions"].as_array().map(Vec::as_slice).unwrap_or_default();
    all.iter().find(|condition| condition["type"] == name).unwrap_or(&Value::Null)
}

pub fn reason(object: &Value) -> &str {
    condition(object, "Ready")["reason"].as_str().unwrap_or_default()
}
