//! A secured registry accepts the right credentials and rejects all others.

use std::time::{Duration, SystemTime};

use reqwest::RequestBuilder;
use test_support::harness::{self, Auth, Pki, Registry, Role, Security, TokenIssuer, User};

async fn status(request: RequestBuilder) -> u16 {
    request.send().await.expect("the registry responds").status().as_u16()
}

fn register(client: &reqwest::Client, registry: &Registry) -> RequestBuilder {
    let request = client.post(registry.url() + "/subjects/orders/versions");
    request.header("content-type", "application/json").body(r#"{"schema": "\"string\""}"#)
}

async fn assert_admin_access(registry: &Registry) {
    registry.set_global_level("BACKWARD").await;
    let requests = registry.requests_so_far().await;
    assert!(requests.iter().any(|request| request.method == "PUT" && request.status == 200), "{requests:?}");
}

#[tokio::test]
async fn tls_and_basic_auth_are_enforced_after_a_restart() {
    let pki = Pki::new();
    let users = [
        User { name: "writer", password: "with space:and=signs", role: Role::Developer },
        User { name: "reader", password: "secret", role: Role::ReadOnly },
    ];
    let security = Security { tls: Some(&pki), auth: Auth::Basic(&users), ..Security::default() };
    let registry = Registry::start_secured("harness-basic", security).await;
    registry.restart().await;
    assert_admin_access(&registry).await;

    let client = pki.http().build().unwrap();
    let login = |name, password| register(&client, &registry).basic_auth(name, Some(password));
    assert_eq!(status(login("writer", users[0].password)).await, 200);
    assert_eq!(status(login("reader", "secret")).await, 403);
    assert_eq!(status(login("writer", "wrong")).await, 401);
    assert_eq!(status(register(&client, &registry)).await, 401);

    let by_name = registry.url().replace("127.0.0.1", "localhost") + "/subjects";
    assert_eq!(status(registry.http().get(by_name)).await, 200);
    let error = register(&Pki::new().http().build().unwrap(), &registry).send().await.unwrap_err();
    assert!(format!("{error:?}").contains("UnknownIssuer"), "{error:?}");
}

#[tokio::test]
async fn a_client_certificate_is_required() {
    let pki = Pki::new();
    let security = Security { tls: Some(&pki), client_ca: Some(&pki), ..Security::default() };
    let registry = Registry::start_secured("harness-mtls", security).await;
    assert_admin_access(&registry).await;

    let issued_by = |ca: &Pki| pki.http().identity((&ca.client("operator")).into()).build().unwrap();
    assert_eq!(status(register(&issued_by(&pki), &registry)).await, 200);
    register(&issued_by(&Pki::new()), &registry).send().await.expect_err("the certificate is from another CA");
    register(&pki.http().build().unwrap(), &registry).send().await.expect_err("there is no certificate");
}

#[tokio::test]
async fn a_client_certificate_does_not_replace_a_password() {
    let pki = Pki::new();
    let security = Security { tls: Some(&pki), client_ca: Some(&pki), auth: Auth::Basic(&[]) };
    let registry = Registry::start_secured("harness-mtls-basic", security).await;
    assert_admin_access(&registry).await;

    let client = pki.http().identity((&pki.client("operator")).into()).build().unwrap();
    assert_eq!(status(register(&client, &registry)).await, 401);
}

#[tokio::test]
async fn bearer_tokens_are_verified() {
    let issuer = TokenIssuer::new();
    let security = Security { auth: Auth::Bearer(&issuer), ..Security::default() };
    let registry = Registry::start_secured("harness-bearer", security).await;
    assert_admin_access(&registry).await;

    let with = |token: String| register(&harness::http(), &registry).bearer_auth(token);
    let past = SystemTime::now() - Duration::from_secs(60);
    assert_eq!(status(with(issuer.token("operator", Role::Developer))).await, 200);
    assert_eq!(status(with(issuer.token("operator", Role::ReadOnly))).await, 403);
    assert_eq!(status(with(issuer.token_until("operator", Role::Developer, past))).await, 401);
    assert_eq!(status(with(TokenIssuer::new().token("operator", Role::Developer))).await, 401);
    assert_eq!(status(register(&harness::http(), &registry)).await, 401);
}
