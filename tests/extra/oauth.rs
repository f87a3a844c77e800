//! OAuth2 client credentials against real Keycloak and Apicurio Registry: `make test-oauth`.

use std::time::Duration;

use reqwest::StatusCode;
use serde_json::{Value, json};
use test_support::harness::{
    self, ApiServer, Auth, Keycloak, OAuthClient, Registry, Role, Security, TIMEOUT, chart, until,
};

#[tokio::test]
async fn the_operator_renews_expired_tokens_and_follows_a_corrected_secret() {
    let client = OAuthClient {
        id: "operator",
        secret: "canary+/:=secret",
        role: Role::Developer,
        token_lifetime: Duration::from_secs(5),
    };
    let keycloak = Keycloak::start("oauth-keycloak", &[client]).await;
    let security = Security { auth: Auth::Oidc(&keycloak), ..Security::default() };
    let registry = Registry::start_secured("oauth-registry", security).await;
    let server = ApiServer::start("oauth").await;
    chart::install(&server).await;
    let _operator = chart::start_operator(&server).await;
    let apply = async |object: Value| server.kubectl(&["apply", "-f", "-"], &object.to_string()).await.ok();
    let wait = async |condition, object| {
        let message = "--output=jsonpath={.status.conditions[0].message}";
        server.kubectl(&["wait", "--timeout=150s", "--for", condition, object, message], "").await.ok()
    };
    let secret = |value| {
        let metadata = json!({"name": "sr", "labels": {"schemaregistrar.dev/credentials": "true"}});
        let data = json!({"id": client.id, "secret": value});
        json!({"apiVersion": "v1", "kind": "Secret", "metadata": metadata, "stringData": data})
    };
    let resource = |kind, name, spec: Value| {
        let version = "schemaregistrar.dev/v1alpha1";
        json!({"apiVersion": version, "kind": kind, "metadata": {"name": name}, "spec": spec})
    };
    let key = |key| json!({"name": "sr", "key": key});
    let connection = |authentication: Option<&str>| {
        let oauth2 = json!({
            "tokenUrl": keycloak.token_url(), "clientIdRef": key("id"), "clientSecretRef": key("secret"),
            "clientAuthentication": authentication,
        });
        resource("SchemaRegistry", "default", json!({"urls": [registry.url()], "auth": {"oauth2": oauth2}}))
    };

    apply(secret("canary-wrong")).await;
    apply(connection(None)).await;
    let rejected = wait("jsonpath={.status.conditions[0].reason}=RegistryUnauthorized", "rregistry/default").await;
    assert!(rejected.contains("token endpoint") && rejected.contains("(HTTP 401, unauthorized_client)"), "{rejected}");
    apply(secret(client.secret)).await;
    apply(resource("Schema", "before", json!({"schema": r#""int""#}))).await;
    wait("condition=Ready", "rschema/before").await;
    assert_eq!(keycloak.logins_rejected(client.id), 1);

    // This token is newer than the operator's, so that one has expired when this one has.
    let token = keycloak.token(client.id, client.secret).await.unwrap();
    let issued = keycloak.tokens_issued(client.id);
    until("the token to expire", TIMEOUT, async || {
        let status =
            harness::http().get(registry.url() + "/subjects").bearer_auth(&token).send().await.unwrap().status();
        (status == StatusCode::UNAUTHORIZED).then_some(()).ok_or(status)
    })
    .await;
    apply(resource("Schema", "after", json!({"schema": r#""long""#}))).await;
    wait("condition=Ready", "rschema/after").await;
    assert!(keycloak.tokens_issued(client.id) > issued);

    // The secret has characters that a form must escape.
    let issued = keycloak.tokens_issued(client.id);
    apply(connection(Some("Body"))).await;
    wait("jsonpath={.status.observedGeneration}=2", "rregistry/default").await;
    apply(resource("Schema", "body", json!({"schema": r#""string""#}))).await;
    wait("condition=Ready", "rschema/body").await;
    assert!(keycloak.tokens_issued(client.id) > issued);
    assert_eq!(keycloak.logins_rejected(client.id), 1);
    assert!(!std::fs::read_to_string(server.folder().join("operator.log")).unwrap().contains("canary"));
}
