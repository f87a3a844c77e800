//! The commands with an account that may only read, or may write subjects but not their settings.

use rstest::rstest;
use test_support::fake::{Answer, Deployment, Fault};

use super::*;
use crate::fixture::registries::{READER, secured_registry};

const CHECKS: [&str; 2] = ["POST /compatibility/subjects/{}/versions", "POST /compatibility/subjects/{}/versions/{}"];
const READS_OF_SETTINGS: [&str; 4] = ["GET /config", "GET /config/{}", "GET /mode", "GET /mode/{}"];
const BROKEN: &str = "id:string b:int";
const NOTE: &str = "this account may not use the registry's compatibility check, so schema-registrar decided";

impl Setting {
    fn deny(&self, routes: &[&str]) {
        for route in routes {
            self.fake.fail(route, usize::MAX, Fault::Reply(Answer::error(403, 40301, "User is denied operation")));
        }
    }

    async fn check_edit(&self, fields: &str, code: i32, part: &str) -> String {
        self.workspace.write(ORDERS, record("Order", fields));
        self.workspace.expect(&format!("check --against-git HEAD {}", flags(&self.fake.url())), code, part).await
    }

    fn declare(&self, level: &str) {
        self.workspace.write("registrar.yaml", format!("include: [schemas]\ncompatibility: {level}"));
    }

    /// The flags of an account. The fake takes any password.
    fn login(&self) -> &'static str {
        self.workspace.write(".git/password", "secret");
        "--username team --password-file .git/password"
    }
}

#[rstest]
#[tokio::test]
async fn reader_gets_a_verdict(#[values(true, false)] may_read_settings: bool) {
    let setting = Setting::with_history(&[A]).await;
    setting.deny(&CHECKS);
    setting.deny(if may_read_settings { &[] } else { &READS_OF_SETTINGS });

    let accepted = setting.check_edit(B, 0, NOTE).await;
    assert_eq!(accepted.contains("assumed BACKWARD"), !may_read_settings, "{accepted}");
    setting.check_edit(BROKEN, 1, r#"field "b" was added without a default"#).await;
}

#[tokio::test]
async fn reader_gets_the_verdict_of_apicurio_under_a_transitive_level() {
    let (registry, pki) = secured_registry().await;
    let admin = crate::fixture::plain::Plain::with_client(&registry.url(), registry.http());
    admin.register("readers-value", "AVRO", &record("Order", A)).await.ok();
    admin.set_level("readers-value", "BACKWARD_TRANSITIVE").await;
    let workspace = Workspace::new();
    workspace.write(".git/password", READER.password);
    workspace.write(".git/ca.pem", pki.ca());
    let login = format!("--username {} --password-file .git/password --ca-file .git/ca.pem", READER.name);

    for (fields, code) in [(B, 0), (BROKEN, 1)] {
        workspace.write("readers-value.avsc", record("Order", fields));
        let output =
            workspace.expect(&format!("check {} {login}", flags(&registry.url())), code, "readers-value").await;
        assert!(!output.contains(NOTE), "{output}");
    }
}

#[rstest]
#[case::may_read_settings(&["PUT /config/{}"])]
#[case::may_not(&READS_OF_SETTINGS)]
#[tokio::test]
async fn level_that_the_account_may_not_set_is_enforced_and_not_reported_as_written(#[case] denied: &[&str]) {
    let setting = Setting::new().await;
    setting.deny(denied);
    setting.declare("FULL");
    setting.commit_orders("id:string note:string");

    let first = setting.apply("--new-registry", 0, "warning[LevelNotSet]: the level FULL was not set").await;
    assert!(first.contains("registered: version 1") && !first.contains(", level FULL"), "{first}");
    setting.commit_orders("id:string note:string b:int=0");
    let second = setting.apply("", 0, "registered: version 2").await;
    assert!(!second.contains("changed the level"), "{second}");
    // The registry's own BACKWARD would accept this.
    setting.commit_orders(B);
    setting.apply("", 1, "FULL").await;
    assert_eq!((setting.sizes("orders-value"), setting.level("orders-value")), (vec![2, 3], None));
}

#[tokio::test]
async fn declared_level_that_the_subject_inherits_needs_no_right() {
    let setting = Setting::new().await;
    setting.deny(&["PUT /config/{}"]);
    setting.declare("BACKWARD");
    for (fields, flag, part) in [(A, "--new-registry", "1 new; 0 warnings"), (B, "", "1 changed; 0 warnings")] {
        setting.commit_orders(fields);
        setting.apply(flag, 0, part).await;
    }
    setting.apply("", 0, "1 unchanged; 0 warnings").await;
}

#[tokio::test]
async fn denial_names_the_request_and_the_right() {
    let setting = Setting::with_history(&[A]).await;
    setting.deny(&["POST /subjects/{}/versions"]);
    setting.commit_orders(B);
    setting.apply("", 2, r#"POST /subjects/{subject}/versions needs the right to write subject "orders-value""#).await;
}

#[tokio::test]
async fn account_connects_although_it_may_use_no_global_route() {
    let setting = Setting::with_history(&[A]).await;
    setting.deny(&["GET /config", "GET /schemas/types"]);
    setting.commit_orders(B);
    setting.apply("", 0, "registered: version 2").await;
}

#[tokio::test]
async fn registry_that_looks_empty_names_access_as_a_cause() {
    let setting = Setting::on(Flavour::Karapace).await;
    setting.register("other-value", "Other", A);
    setting.fake.hide(&["other-value"]);
    setting.commit_orders(A);
    setting.apply_without_writes(setting.login(), 2, "as far as this account may see").await;
}

#[tokio::test]
async fn command_waits_out_a_long_retry_after() {
    let setting = Setting::with_history(&[A]).await;
    let limited = Answer::error(429, 429, "slow down").header("Retry-After", "6");
    setting.fake.fail("GET /subjects/{}/versions/latest", 1, Fault::Reply(limited));
    setting.workspace.expect(&format!("plan {}", flags(&setting.fake.url())), 0, "1 unchanged").await;
}

#[tokio::test]
async fn client_properties_send_their_headers_and_no_placeholder() {
    let setting = Setting::with_history(&[A]).await;
    let url = format!("schema.registry.url={}\n", setting.fake.url());
    setting.workspace.write(".git/client", format!("{url}request.header.X-Tenant=shop"));
    setting.fake.clear_log();
    setting.workspace.expect("plan --command-config .git/client", 0, "").await;
    let header = ("x-tenant".to_owned(), "shop".to_owned());
    assert!(setting.fake.log().iter().all(|logged| logged.headers.contains(&header)));

    setting.workspace.write(".git/client", format!("{url}basic.auth.user.info=team:${{vault:kafka:password}}"));
    setting.workspace.expect("plan --command-config .git/client", 2, "uses a config provider").await;
}

#[tokio::test]
async fn level_that_a_commit_declares_and_the_account_may_not_set_is_a_visible_warning() {
    let setting = Setting::with_history(&[A]).await;
    setting.deny(&["PUT /config/{}"]);
    setting.declare("FULL");
    setting.workspace.commit();
    setting.apply("--against-git HEAD~1", 0, "warning[LevelNotSet]").await;
}

#[tokio::test]
async fn commands_name_access_when_an_unknown_release_of_karapace_hides_a_subject() {
    let setting = Setting::on(Flavour::Karapace).await;
    setting.fake.deploy(Deployment::of_release([7, 0, 0]));
    setting.commit_orders(A);
    setting.workspace.write("schemas/visible-value.avsc", record("Visible", A));
    setting.workspace.commit();
    setting.apply("--new-registry", 0, "registered").await;
    setting.fake.hide(&["orders-value"]);
    setting.workspace.write(ORDERS, record("Order", B));

    for (command, code) in [
        ("check --against-git HEAD --fail-on SubjectNotRegistered", 1),
        ("plan", 3),
        ("history orders-value", 2),
        ("export --dir .git/exported --subject orders-*", 2),
        ("init schemas", 0),
    ] {
        let line = format!("{command} {} {}", flags(&setting.fake.url()), setting.login());
        setting.workspace.expect(&line, code, "if the account may not read a subject").await;
    }
}

#[tokio::test]
async fn token_endpoint_that_expects_the_secret_as_java_sends_it_accepts_the_login() {
    let setting = Setting::with_history(&[A]).await;
    let token = async |headers: axum::http::HeaderMap| {
        // `team:a+b=`, without percent-encoding.
        if headers["authorization"] == "Basic dGVhbTphK2I9" {
            (axum::http::StatusCode::OK, r#"{"access_token": "token"}"#)
        } else {
            (axum::http::StatusCode::UNAUTHORIZED, r#"{"error": "invalid_client"}"#)
        }
    };
    let listener = test_support::harness::free_listener();
    let url = format!("http://{}/token", listener.local_addr().unwrap());
    let server = tokio::spawn(async move { drop(axum::serve(listener, axum::Router::new().fallback(token)).await) });
    let login =
        "bearer.auth.credentials.source=OAUTHBEARER\nbearer.auth.client.id=team\nbearer.auth.client.secret=a+b=";
    setting.workspace.write(".git/client", format!("{login}\nbearer.auth.issuer.endpoint.url={url}"));

    let plan = format!("plan {} --command-config .git/client", flags(&setting.fake.url()));
    setting.workspace.expect(&plan, 0, "1 unchanged").await;
    server.abort();
}
