//! The real API server calls the webhook, with the chart's configuration.

use base64::prelude::{BASE64_STANDARD, Engine};
use serde_json::json;
use test_support::fake::{Difference, Fake, Fault, Flavour};
use test_support::harness::workspace::{manifest, record};
use test_support::harness::{Operator, Pki, Scratch, chart, free_port, until};

use crate::operations::site::{ROOT, Site, TIMEOUT, until_metric};

struct Hooked {
    site: Site,
    files: Scratch,
    pki: Pki,
    url: String,
    operator: Operator,
}

/// Replaces the certificate as the kubelet does, by renaming a link.
fn install_certificate(files: &Scratch, pki: &Pki, version: &str) {
    let identity = pki.server();
    std::fs::create_dir(files.join(version)).expect("a new directory");
    files.write(&format!("{version}/tls.crt"), &identity.certificate);
    files.write(&format!("{version}/tls.key"), &identity.key);
    std::os::unix::fs::symlink(version, files.join("new"))
        .and_then(|()| std::fs::rename(files.join("new"), files.join("data")))
        .expect("a link");
}

impl Hooked {
    async fn new(name: &'static str, flags: &[&str]) -> Hooked {
        Hooked::start(Hooked::install(name).await, flags).await
    }

    async fn install(name: &'static str) -> Site {
        Site::new(name, &["--set=webhook.enabled=true,webhook.failurePolicy=Fail,webhook.secretName=a,webhook.caBundle=b,networkPolicy.enabled=true"]).await
    }

    async fn start(site: Site, flags: &[&str]) -> Hooked {
        let name = site.name;
        let (files, pki, address) = (Scratch::new(name), Pki::new(), format!("127.0.0.1:{}", free_port()));
        install_certificate(&files, &pki, "1");
        let operator = site
            .start(
                &[&["--webhook-listen", &address, "--webhook-cert-dir", &files.join("data").to_string_lossy()], flags]
                    .concat(),
            )
            .await;
        // The test cluster has no Service network.
        let url = format!("https://{address}/validate");
        let patch = json!([{"op": "replace", "path": "/webhooks/0/clientConfig", "value": {"url": url, "caBundle": BASE64_STANDARD.encode(pki.ca())}}]);
        site.kubectl(
            &format!("patch validatingwebhookconfiguration {name}-schema-registrar --type=json -p={patch}"),
            "",
        )
        .await
        .ok();
        let hooked = Hooked { site, files, pki, url, operator };
        hooked.dry_run("", "id:int", 0, "Warning: would register the first version").await;
        assert!(hooked.site.fake.backup().subjects.is_empty());
        hooked.site.apply("a", "id:int").await;
        hooked.site.until("a", "InSync").await;
        hooked
    }

    /// Repeats, because the API server and the operator learn of configuration changes with a delay.
    async fn dry_run(&self, field: &str, fields: &str, code: i32, part: &str) {
        until(part, TIMEOUT, async || {
            let ran =
                self.site.kubectl("apply --dry-run=server -f-", &manifest("a", field, &record("R", fields))).await;
            (ran.code == code && ran.stderr.contains(part)).then_some(()).ok_or(ran.stderr)
        })
        .await;
    }
}

#[tokio::test]
async fn webhook_denies_invalid_input_warns_on_violations_and_allows_during_an_outage() {
    let it = Hooked::new("webhook", &[]).await;
    it.dry_run("", "id:int n:int", 0, "Warning: Incompatible: ").await;
    it.dry_run("", "id:strng", 1, "InvalidSchema").await;
    let rule = json!({"namespaceSelector": {}, "subjects": ["a", "b", "{namespace}.*"], "allow": {"levels": ["FULL"]}});
    it.site.connect(json!({"access": [rule]})).await;
    for (name, code, part) in
        [("billing.a", 1, "matches \"a\", \"b\", \"webhook.*\""), ("webhook.a", 0, "would register")]
    {
        until(part, TIMEOUT, async || {
            let ran = it.site.kubectl("apply --dry-run=server -f-", &manifest(name, "", &record("R", "id:int"))).await;
            (ran.code == code && ran.stderr.contains(part)).then_some(()).ok_or(ran.stderr)
        })
        .await;
    }
    it.dry_run("compatibility: NONE", "id:int", 1, "does not allow compatibility: NONE").await;
    let config =
        "apiVersion: schemaregistrar.dev/v1alpha1\nkind: SubjectConfig\nmetadata: {name: a}\nspec: {mode: IMPORT}";
    assert!(it.site.kubectl("apply -f-", config).await.rejected().contains("does not allow mode"));

    it.site.fake.fail("GET /subjects/{}/versions/latest", usize::MAX, Fault::NeverAnswer);
    it.dry_run("", "id:int n:int", 0, "not checked: the registry did not respond").await;
    it.site.fake.stop();
    it.dry_run("", "id:int n:int", 0, "Warning: not checked").await;
    assert!(it.site.kubectl("apply -f-", &manifest("b", "", "{")).await.rejected().contains("spec.schema is invalid"));
    let unchanged = it.site.kubectl("label rschema a b=c", "").await;
    assert_eq!((unchanged.code, &*unchanged.stderr, it.site.fake.count("POST /subjects/{}/versions")), (0, "", 1));
}

#[tokio::test]
async fn webhook_denies_an_invalid_consumer_and_only_warns_about_breaks() {
    let it = Hooked::new("webhook-consumer", &["--webhook-deny-incompatible"]).await;
    let consumer = |text: &str| {
        manifest("reader", "subject: a\n  enforcement: Block", text).replace("kind: Schema", "kind: SchemaConsumer")
    };
    for (text, code, part) in [
        ("{".to_owned(), 1, "spec.schema is invalid"),
        (record("R", "id:strng"), 1, "spec.schema is invalid"),
        (record("R", "other:int"), 0, "Warning: Unreadable: this consumer reads field \"other\""),
        (record("R", "id:int other:int=0"), 0, "Warning: FieldNotWritten: "),
    ] {
        let ran = it.site.kubectl("apply --dry-run=server -f-", &consumer(&text)).await;
        assert!(ran.code == code && ran.stderr.contains(part), "{text}: {}", ran.stderr);
    }
    let applied = it.site.kubectl("apply -f-", &consumer(&record("R", "id:int"))).await;
    assert_eq!((applied.code, &*applied.stderr), (0, ""));

    // The same apply may update the consumer.
    it.dry_run("", "n:int=0", 0, "Warning: BreaksConsumers: consumer \"").await;

    let of_missing_version = r#"--patch={"spec":{"oldestVersion":7}}"#;
    it.site.kubectl(&format!("patch rconsumer reader --type=merge {of_missing_version}"), "").await.ok();
    it.site.kubectl("wait rconsumer/reader --for=condition=Ready=False --timeout=150s", "").await.ok();
    it.dry_run("", "n:int=0", 0, "cannot be evaluated (VersionMissing)").await;
}

#[tokio::test]
async fn webhook_can_deny_violations_limits_body_size_and_reloads_its_certificate() {
    let it = Hooked::new("webhook-deny", &["--webhook-deny-incompatible"]).await;
    it.dry_run("", "id:int n:int", 1, "replacesFingerprint").await;
    for (enforcement, code, part) in
        [("Warn", 0, "Warning: PolicyViolation: policy"), ("Block", 1, "rejected by policy")]
    {
        it.site
            .connect(json!({"policies": [{"name": "p", "enforcement": enforcement, "fieldNames": "snake_case"}]}))
            .await;
        it.dry_run("", "id:int zipCode:int=0", code, part).await;
    }
    let post = async |pki: &Pki, size| {
        pki.http()
            .build()
            .unwrap()
            .post(&it.url)
            .body(vec![b'['; size])
            .send()
            .await
            .ok()
            .map(|it| it.status().as_u16())
    };
    assert_eq!((post(&it.pki, 100_000).await, post(&it.pki, (4 << 20) + 1).await), (Some(400), Some(413)));
    let renewed = Pki::new();
    install_certificate(&it.files, &renewed, "2");
    assert_eq!((post(&it.pki, 1).await, post(&renewed, 1).await), (None, Some(400)));
}

#[tokio::test]
async fn webhook_reports_an_override_that_the_operator_would_deny() {
    let (name, platform) = ("webhook-override", "webhook-platform");
    let site = Hooked::install(name).await;
    site.kubectl(&format!("create namespace {platform}"), "").await.ok();
    let (path, both) = (format!("{ROOT}/charts/schema-registrar"), format!("{name},{platform}"));
    let values = format!("--set=watchNamespaces={{{both}}}");
    site.api.helm(&["upgrade", chart::NAME, &path, "-n", name, "--reuse-values", &values]).await.ok();
    let it = Hooked::start(site, &[&format!("--watch-namespace={both}")]).await;
    let in_platform = async |line: &str, stdin: &str| it.site.kubectl(&format!("{line} -n {platform}"), stdin).await;
    for (kind, name, spec) in [
        ("SchemaRegistry", "default", json!({"urls": [it.site.fake.url()]})),
        ("SubjectConfig", "a", json!({"compatibility": "FULL"})),
    ] {
        let resource = json!({"apiVersion": "schemaregistrar.dev/v1alpha1", "kind": kind, "metadata": {"name": name}, "spec": spec});
        in_platform("apply -f-", &resource.to_string()).await.ok();
    }
    in_platform("wait --for=condition=Ready rsubject/a --timeout=150s", "").await.ok();
    it.site.apply("a", "id:int n:int").await;
    let rejected = it.site.until("a", "Incompatible").await;
    let status = &rejected["status"];
    assert!(!status.to_string().contains("add to spec"), "{status}");
    let block = json!({"fingerprint": status["candidate"], "replacesFingerprint": status["lastApplied"]["fingerprint"], "reason": "a test"});
    let overriding = manifest("a", &format!("override: {block}"), &record("R", "id:int n:int"));

    let predicted = it.site.kubectl("apply --dry-run=server -f-", &overriding).await.stderr;

    // A denied edit never reaches the operator.
    if it.site.kubectl("apply -f-", &overriding).await.code == 0 {
        it.site.until("a", "AccessDenied").await;
    }
    assert!(predicted.contains("another namespace"), "{predicted}");
}

#[tokio::test]
async fn webhook_allows_policy_edits_to_a_rejected_schema() {
    let it = Hooked::new("webhook-retain", &["--webhook-deny-incompatible"]).await;
    let apply = async |field: &str, fields: &str| {
        it.site.kubectl("apply -f-", &manifest("a", field, &record("R", fields))).await
    };
    // The webhook admits the break while it cannot check it.
    it.site.fake.stop();
    apply("deletionPolicy: HardDelete", "id:string").await.ok();
    it.site.fake.restart().await;
    it.site.until("a", "Incompatible").await;
    it.dry_run("deletionPolicy: Retain", "id:boolean", 1, "Incompatible").await;
    it.dry_run("compatibility: FULL", "id:string", 1, "compatible").await;

    for field in ["deletionPolicy: Retain", "driftPolicy: Ignore"] {
        let ran = apply(field, "id:string").await;
        assert_eq!(ran.code, 0, "{field}: {}", ran.stderr);
    }
}

/// Apicurio's check gives no reason, and for Protobuf the operator's findings are only an estimate.
#[tokio::test]
async fn webhook_warning_omits_an_empty_registry_reason() {
    let mut site = Hooked::install("webhook-reason").await;
    site.fake = Fake::start(Flavour::Apicurio).await;
    site.fake.behind("PUT", "/config", json!({"compatibility": "BACKWARD"}));
    site.connect(json!({})).await;
    let it = Hooked::start(site, &[]).await;
    let apply = async |flags: &str, kind: &str| {
        let text = format!(r#"syntax = "proto3"; message M {{ {kind} id = 1; }}"#);
        it.site.kubectl(&format!("apply {flags}"), &manifest("m", "schemaType: PROTOBUF", &text)).await
    };
    apply("-f-", "int32").await.ok();
    it.site.until("m", "InSync").await;
    it.site.fake.judge(|_| vec![Difference::Words("the type changed".to_owned())]);

    let warning = until("a verdict", TIMEOUT, async || {
        let ran = apply("--dry-run=server -f-", "string").await;
        if ran.stderr.contains("Incompatible") { Ok(ran.stderr) } else { Err(ran.stderr) }
    })
    .await;

    assert!(warning.contains("int32") && !warning.replace(' ', "").contains("reports:;"), "{warning}");
}

#[tokio::test]
async fn a_subject_config_does_not_let_the_engine_overrule_verdict_registry() {
    let it = Hooked::new("webhook-verdict", &["--webhook-deny-incompatible"]).await;
    let configure = async |settings: &str, reason: &str| {
        let config = format!(
            "{{apiVersion: schemaregistrar.dev/v1alpha1, kind: SubjectConfig, metadata: {{name: a}}, spec: {{{settings}}}}}"
        );
        it.site.kubectl("apply -f-", &config).await.ok();
        let wait = format!("wait --timeout=150s --for=jsonpath={{.status.conditions[0].reason}}={reason} rsubject/a");
        it.site.kubectl(&wait, "").await.ok();
    };
    it.site.connect(json!({"verdict": "Registry"})).await;

    // The setting is in force, so the registry's check can be used.
    configure("normalize: true", "InSync").await;
    it.site.fake.judge(|_| vec![Difference::Words("only the registry objects".to_owned())]);
    it.dry_run("", "id:int n:int=0", 1, "Incompatible").await;

    // The setting is only planned, so neither the registry nor the engine may reject the change.
    it.site.connect(json!({"verdict": "Registry", "management": "Observe"})).await;
    configure("normalize: false", "Planned").await;
    let loss = "acknowledge: [{code: AcceptedThoughUnreadable, path: '*', reason: intended}]";
    it.dry_run(loss, "id:int n:int", 0, "would register").await;
}

#[tokio::test]
async fn a_standby_answers_reviews_but_does_not_report_registry_health() {
    let site = Hooked::install("webhook-standby").await;
    let leader = site.start(&["--leader-elect"]).await;
    until_metric(&leader, "registry_up", 1.0).await;

    let standby = Hooked::start(site, &["--leader-elect"]).await;

    assert_eq!(standby.operator.metric("registry_up").await, 0.0);
}

#[tokio::test]
async fn a_stopping_operator_still_denies_after_its_controllers_have_ended() {
    let mut hooked = Hooked::new("webhook-stopping", &["--webhook-deny-incompatible"]).await;
    let health = hooked.operator.url() + "/healthz";
    let stored = hooked.site.until("a", "InSync").await;
    let mut broken = stored.clone();
    broken["spec"]["schema"] = json!(record("R", "id:int n:int"));
    let review = json!({"request": {"uid": "1", "object": broken, "oldObject": stored}}).to_string();
    let client = hooked.pki.http().build().unwrap();

    hooked.operator.signal("TERM");

    // Every request until the port closes is checked. Only a slow machine can make the check time out.
    let mut late_answers = 0;
    until("the webhook's port to close", TIMEOUT, async || {
        let has_stopped = client.get(&health).send().await.is_err();
        let Ok(response) = client.post(&hooked.url).body(review.clone()).send().await else { return Ok(()) };
        let answer = response.text().await.unwrap();
        let is_denial = answer.contains("Incompatible") && answer.contains(r#""allowed":false"#);
        assert!(is_denial || answer.contains("did not respond in time"), "{answer}");
        late_answers += usize::from(has_stopped);
        Err("it still answers")
    })
    .await;
    assert!(late_answers > 0, "it ended together with its controllers");
}
