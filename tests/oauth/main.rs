//! OAuth2 client credentials against real Keycloak and Apicurio Registry: `make test-oauth`.

#[path = "../bed/mod.rs"]
mod bed;

use std::time::Duration;

use bed::{Auth, Keycloak, OAuthClient, Registry, Role, Security, until};
use reqwest::StatusCode;

#[tokio::test]
async fn the_registry_accepts_a_keycloak_token_until_it_expires() {
    let client =
        OAuthClient { id: "operator", secret: "secret", role: Role::Developer, token_lifetime: Duration::from_secs(5) };
    let keycloak = Keycloak::start("oauth-keycloak", &[client]).await;
    let security = Security { auth: Auth::Oidc(&keycloak), ..Security::default() };
    let registry = Registry::start_secured("oauth-registry", security).await;
    registry.set_global_level("BACKWARD").await;
    let http = bed::http();
    let list =
        async |token: &str| http.get(registry.url() + "/subjects").bearer_auth(token).send().await.unwrap().status();

    assert_eq!(keycloak.token(client.id, "wrong").await, Err(StatusCode::UNAUTHORIZED));
    let token = keycloak.token(client.id, client.secret).await.unwrap();
    assert_eq!(list(&token).await, StatusCode::OK);
    until("the token to expire", Duration::from_secs(20), async || match list(&token).await {
        StatusCode::UNAUTHORIZED => Ok(()),
        status => Err(status),
    })
    .await;
    assert_eq!((keycloak.tokens_issued(client.id), keycloak.logins_rejected(client.id)), (1, 1));
    assert_eq!(list(&keycloak.token(client.id, client.secret).await.unwrap()).await, StatusCode::OK);
}
