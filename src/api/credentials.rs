//! Authentication, TLS and extra headers of a `SchemaRegistry`.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::common::{DATA_KEY, KeyRef, LocalRef, OBJECT_NAME};

/// The name of a ServiceAccount token. It is a file name too, so it has no slash or dot.
const TOKEN_NAME: &str = r"^[a-z0-9]([-a-z0-9]*[a-z0-9])?$";

/// How the operator authenticates to the registry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(extend("x-kubernetes-validations" = [{
    "rule": "(has(self.basic) ? 1 : 0) + (has(self.bearer) ? 1 : 0) + (has(self.oauth2) ? 1 : 0) <= 1",
    "message": "set at most one of basic, bearer and oauth2",
}]))]
pub struct Auth {
    /// HTTP basic authentication. On Confluent Cloud, the API key and secret.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub basic: Option<BasicAuth>,
    /// A bearer token: a static one, or a token of the operator's ServiceAccount.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub bearer: Option<BearerAuth>,
    /// The OAuth2 client credentials grant. Tokens are renewed before they expire.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub oauth2: Option<OAuth2>,
}

impl Auth {
    /// The name of the ServiceAccount token that is the bearer token or the client assertion.
    pub(crate) fn service_account_token(&self) -> Option<&str> {
        let of_bearer = self.bearer.as_ref().and_then(|bearer| bearer.service_account_token.as_deref());
        of_bearer.or_else(|| self.oauth2.as_ref()?.service_account_token.as_deref())
    }

    pub(crate) fn logical_cluster(&self) -> Option<&str> {
        let of_bearer = self.bearer.as_ref().and_then(|bearer| bearer.logical_cluster.as_deref());
        of_bearer.or_else(|| self.oauth2.as_ref()?.logical_cluster.as_deref())
    }

    pub(crate) fn identity_pool_id(&self) -> Option<&str> {
        let of_bearer = self.bearer.as_ref().and_then(|bearer| bearer.identity_pool_id.as_deref());
        of_bearer.or_else(|| self.oauth2.as_ref()?.identity_pool_id.as_deref())
    }
}

/// HTTP basic authentication.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct BasicAuth {
    /// The Secret with the user name and password.
    pub secret_ref: LocalRef,
    /// The key of the user name. Default: username.
    #[serde(default = "username_key")]
    #[schemars(length(min = 1, max = 253), regex(pattern = DATA_KEY))]
    pub username_key: String,
    /// The key of the password. Default: password.
    #[serde(default = "password_key")]
    #[schemars(length(min = 1, max = 253), regex(pattern = DATA_KEY))]
    pub password_key: String,
}

/// A bearer token.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(extend("x-kubernetes-validations" = [{
    "rule": "has(self.secretRef) != has(self.serviceAccountToken)",
    "message": "set exactly one of secretRef and serviceAccountToken",
}]))]
pub struct BearerAuth {
    /// The Secret with the token.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secret_ref: Option<LocalRef>,
    /// The key of the token. Default: token.
    #[serde(default = "token_key")]
    #[schemars(length(min = 1, max = 253), regex(pattern = DATA_KEY))]
    pub token_key: String,
    /// The name of one of the chart's serviceAccount.tokens, in place of secretRef. Only a ClusterSchemaRegistry may set it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 63), regex(pattern = TOKEN_NAME))]
    pub service_account_token: Option<String>,
    /// The registry's cluster id on Confluent Cloud, such as lsrc-abc123. Sent as the header target-sr-cluster.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 256))]
    pub logical_cluster: Option<String>,
    /// The identity pool on Confluent Cloud, such as pool-abcd. Sent as the header Confluent-Identity-Pool-Id.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 256))]
    pub identity_pool_id: Option<String>,
}

/// The OAuth2 client credentials grant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(extend("x-kubernetes-validations" = [
    {
        "rule": "has(self.clientSecretRef) != has(self.serviceAccountToken)",
        "message": "set exactly one of clientSecretRef and serviceAccountToken",
    },
    {
        "rule": "!has(self.clientId) || !has(self.clientIdRef)",
        "message": "set at most one of clientId and clientIdRef",
    },
    {
        "rule": "!has(self.clientSecretRef) || has(self.clientId) || has(self.clientIdRef)",
        "message": "clientSecretRef needs clientId or clientIdRef",
    },
]))]
pub struct OAuth2 {
    /// The token endpoint of the identity provider.
    #[schemars(length(min = 1, max = 2048), extend("x-kubernetes-validations" = [{
        "rule": r"self.matches(r'^(?i:https?)://[^/?#@\s]+([/?][^#\s]*)?$')",
        "message": "tokenUrl must be an http:// or https:// URL without a user, password or fragment",
    }]))]
    pub token_url: String,
    /// The client id, in place of clientIdRef. With serviceAccountToken, Entra ID needs one and Keycloak does not.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 2048))]
    pub client_id: Option<String>,
    /// The Secret key with the client id.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub client_id_ref: Option<KeyRef>,
    /// The Secret key with the client secret.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub client_secret_ref: Option<KeyRef>,
    /// The name of one of the chart's serviceAccount.tokens, in place of clientSecretRef. It is sent as the client
    /// assertion (RFC 7523). Only a ClusterSchemaRegistry may set it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 63), regex(pattern = TOKEN_NAME))]
    pub service_account_token: Option<String>,
    /// The scopes to request.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 32), extend("items" = {
        "description": "One OAuth2 scope.", "type": "string", "minLength": 1, "maxLength": 512,
    }))]
    pub scopes: Vec<String>,
    /// The API that the token is for, sent as the parameter audience. Auth0 requires it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 2048))]
    pub audience: Option<String>,
    /// Further parameters of the token request, such as resource. Everyone who can read this resource can see them.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[schemars(extend("maxProperties" = 16, "additionalProperties" = {"type": "string", "maxLength": 2048}))]
    pub parameters: BTreeMap<String, String>,
    /// Where the token request carries the client id and secret. Header (default) uses basic authentication
    /// (client_secret_basic). Body uses form parameters (client_secret_post).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub client_authentication: Option<ClientAuthentication>,
    /// The registry's cluster id on Confluent Cloud, such as lsrc-abc123. Sent as the header target-sr-cluster.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 256))]
    pub logical_cluster: Option<String>,
    /// The identity pool on Confluent Cloud, such as pool-abcd. Sent as the header Confluent-Identity-Pool-Id.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 256))]
    pub identity_pool_id: Option<String>,
}

/// Where a token request carries the client id and secret.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(transform = crate::api::vocabulary::leave_the_description_to_the_field)]
pub enum ClientAuthentication {
    /// In the Authorization header.
    #[default]
    Header,
    /// In the form.
    Body,
}

/// TLS settings for https:// URLs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Tls {
    /// The PEM certificates to trust for the registry. Unset: the system's CA bundle.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ca_ref: Option<CaRef>,
    /// A Secret with a certificate and its private key, for mutual TLS.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub client_certificate_ref: Option<ClientCertificateRef>,
    /// The name that the registry's certificate must have. Unset: the host of the URL.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 253))]
    pub server_name: Option<String>,
    /// Accept any certificate from the registry. For testing only; reported as the condition Insecure. Default: false.
    #[serde(default)]
    pub insecure_skip_verify: bool,
}

/// A Secret with a certificate and its private key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ClientCertificateRef {
    /// The name of the Secret.
    #[schemars(length(min = 1, max = 253), regex(pattern = OBJECT_NAME))]
    pub name: String,
    /// The key of the certificate, such as Strimzi's user.crt. Unset: tls.crt.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 253), regex(pattern = DATA_KEY))]
    pub certificate_key: Option<String>,
    /// The key of the private key, such as Strimzi's user.key. Unset: tls.key.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 253), regex(pattern = DATA_KEY))]
    pub private_key_key: Option<String>,
}

/// The location of a CA bundle.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct CaRef {
    /// Secret (default) or ConfigMap.
    #[serde(default)]
    pub kind: DataKind,
    /// The name of the object, in the namespace of this resource.
    #[schemars(length(min = 1, max = 253), regex(pattern = OBJECT_NAME))]
    pub name: String,
    /// The key of the certificates. Default: ca.crt.
    #[serde(default = "ca_key")]
    #[schemars(length(min = 1, max = 253), regex(pattern = DATA_KEY))]
    pub key: String,
}

/// The kinds of object that hold data under keys.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub enum DataKind {
    /// A Secret.
    #[default]
    Secret,
    /// A ConfigMap.
    ConfigMap,
}

impl std::fmt::Display for DataKind {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            DataKind::Secret => "Secret",
            DataKind::ConfigMap => "ConfigMap",
        })
    }
}

/// A header that is sent with every registry request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(extend("x-kubernetes-validations" = [{
    "rule": "has(self.value) != has(self.secretKeyRef)",
    "message": "set exactly one of value and secretKeyRef",
}]))]
pub struct Header {
    /// The name of the header, such as X-Registry-GroupId.
    #[schemars(length(min = 1, max = 256))]
    pub name: String,
    /// A literal value, visible to everyone who can read this resource.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 4096))]
    pub value: Option<String>,
    /// The Secret key with the value.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secret_key_ref: Option<KeyRef>,
}

fn username_key() -> String {
    "username".to_owned()
}

fn password_key() -> String {
    "password".to_owned()
}

fn token_key() -> String {
    "token".to_owned()
}

fn ca_key() -> String {
    "ca.crt".to_owned()
}
