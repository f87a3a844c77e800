//! The flags for OAuth2 and for tokens in files, with a fake that plays the token endpoint.

use rstest::rstest;
use serde_json::json;
use test_support::fake::{Answer, Fake, Fault, Flavour};
use test_support::harness::workspace::Workspace;
use test_support::harness::{Process, TIMEOUT, operator, tools, until};

/// Runs `plan` against a token endpoint that always gives `answer`. Returns the output and the endpoint.
async fn plan(answer: Answer, flags: &str, code: i32) -> (String, Fake) {
    let (registry, provider) = (Fake::start(Flavour::Confluent).await, Fake::start(Flavour::Confluent).await);
    provider.fail("POST /token", usize::MAX, Fault::Reply(answer));
    let it = Workspace::new();
    it.write("a.avsc", "\"int\"");
    it.write("secret", "canary&=");
    let (registry_url, token_url) = (registry.url(), provider.url() + "/token");
    let line =
        format!("plan --registry {registry_url} --username ci --password-file secret --oauth2-token-url {token_url}");
    (it.expect(&(line + flags), code, "").await, provider)
}

#[rstest]
#[case::defaults("", "", true)]
#[case::audience(" --oauth2-audience https://sr", "&audience=https%3A%2F%2Fsr", true)]
#[case::parameters(" --oauth2-parameter resource=a=b --oauth2-parameter org=x", "&org=x&resource=a%3Db", true)]
#[case::body(" --oauth2-client-authentication Body", "&client_id=ci&client_secret=canary%26%3D", false)]
#[tokio::test]
async fn the_token_request_follows_the_flags(#[case] flags: &str, #[case] form: &str, #[case] has_header: bool) {
    let (_, provider) = plan(Answer::ok(json!({"access_token": "token"})), flags, 3).await;

    let sent = provider.log().pop().unwrap();
    assert_eq!(String::from_utf8(sent.request.body).unwrap(), format!("grant_type=client_credentials{form}"));
    assert_eq!(sent.headers.iter().any(|(name, _)| name == "authorization"), has_header);
}

#[rstest]
#[case::auth0(403, "access_denied", "set an audience")]
#[case::okta(400, "invalid_dpop_proof", "Require Demonstrating Proof of Possession")]
#[tokio::test]
async fn a_rejected_client_is_reported_with_the_token_endpoint_and_its_code(
    #[case] status: u16,
    #[case] code: &str,
    #[case] remedy: &str,
) {
    let answer = Answer::json(status, json!({"error": code, "error_description": "canary&="}));

    let (output, provider) = plan(answer, "", 2).await;

    let host = provider.url().replace("http://", "");
    let cause = format!("token endpoint {host} rejected the OAuth2 client (HTTP {status}, {code})");
    assert!(output.contains(&cause) && output.contains(remedy) && !output.contains("canary"), "{output}");
}

#[rstest]
#[case::set("https://sr", "Body", "&client_id=ci&client_secret=secret&audience=https%3A%2F%2Fsr")]
#[case::empty("", "", "")]
#[tokio::test]
async fn variables_replace_the_flags_and_empty_ones_count_as_unset(
    #[case] audience: &str,
    #[case] authentication: &str,
    #[case] form: &str,
) {
    let (registry, provider) = (Fake::start(Flavour::Confluent).await, Fake::start(Flavour::Confluent).await);
    provider.fail("POST /token", usize::MAX, Fault::Reply(Answer::ok(json!({"access_token": "token"}))));
    let workspace = Workspace::new();
    workspace.write("a.avsc", "\"int\"");
    let run = async |line: &str| {
        let mut command = tools::outside_ci(operator::binary());
        command.current_dir(workspace.0.path()).args(line.split(' ')).env("SCHEMA_REGISTRAR_PASSWORD", "secret");
        command.env("SCHEMA_REGISTRAR_OAUTH2_AUDIENCE", audience);
        command.env("SCHEMA_REGISTRAR_OAUTH2_CLIENT_AUTHENTICATION", authentication);
        tools::run("schema-registrar", command, "").await
    };

    run("check").await.ok();
    run(&format!("check --registry {} --username ci --oauth2-token-url {}/token", registry.url(), provider.url()))
        .await
        .ok();

    let sent = String::from_utf8(provider.log().pop().unwrap().request.body).unwrap();
    let parameters = |form: &str| form.split('&').map(str::to_owned).collect::<std::collections::BTreeSet<_>>();
    assert_eq!(parameters(&sent), parameters(&format!("grant_type=client_credentials{form}")));
}

#[rstest]
#[case::without_a_client_id("", "")]
#[case::with_one(" --username ci", "&client_id=ci")]
#[tokio::test]
async fn assertion_from_a_file_replaces_the_client_secret(#[case] flags: &str, #[case] client: &str) {
    let (registry, provider) = (Fake::start(Flavour::Confluent).await, Fake::start(Flavour::Confluent).await);
    let rejection = Answer::json(401, json!({"error": "invalid_client", "error_description": "canary"}));
    provider.fail("POST /token", 1, Fault::Reply(rejection));
    let workspace = Workspace::new();
    workspace.write("a.avsc", "\"int\"");
    // Its claims are {"exp":1700000000}.
    workspace.write("token", "\u{feff}canary.eyJleHAiOjE3MDAwMDAwMDB9.canary\r\n");
    let (registry, token_url) = (registry.url(), provider.url() + "/token");
    let line =
        format!("plan --registry {registry} --oauth2-token-url {token_url} --oauth2-assertion-file token{flags}");

    let output = workspace.expect(&line, 2, "the token expired at 2023-11-14T22:13:20Z").await;

    assert!(!output.contains("canary"), "{output}");
    let sent = String::from_utf8(provider.log().pop().unwrap().request.body).unwrap();
    let expected = format!("grant_type=client_credentials{client}&client_assertion_type=urn");
    assert!(sent.starts_with(&expected) && sent.ends_with("=canary.eyJleHAiOjE3MDAwMDAwMDB9.canary"), "{sent}");
}

#[tokio::test]
async fn waiting_command_picks_up_a_renewed_token() {
    let (registry, workspace) = (Fake::start(Flavour::Confluent).await, Workspace::new());
    workspace.write("a-value.avsc", "\"int\"");
    workspace.write("token", "first");
    let command = workspace.command(&format!("lookup . --wait 600 --registry {} --token-file token", registry.url()));
    let _lookup = Process::start("lookup", command, &workspace.0.join(".git/log"));

    for token in ["first", "second"] {
        workspace.write("token", token);
        let header = ("authorization".to_owned(), format!("Bearer {token}"));
        let is_sent = || registry.log().iter().any(|request| request.headers.contains(&header));
        until(token, TIMEOUT, async || is_sent().then_some(()).ok_or("it was not sent")).await;
    }
}
