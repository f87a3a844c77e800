//! `SchemaRegistry`: a connection to one registry, and its registry-wide settings.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition;
use kube::{CustomResource, KubeSchema};
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Serialize};

use super::access::AccessRule;
use super::backup::{BackupSpec, BackupStatus};
use super::common::conditions_schema;
use super::credentials::{Auth, Header, Tls};
use super::levels::{AppliedSettings, LevelEntry, LevelEntryStatus, LoosenedSubject};
use super::policy::SchemaPolicy;
use super::recorded::LossStatus;
use super::schema::AdviceStatus;
use super::unanswered::UnansweredWrite;
use super::vocabulary::{Level, Mode};

/// The rule that only a SchemaRegistry has. Its author could send the operator's token to any URL.
pub(super) const NO_OPERATOR_TOKEN: &str = "!has(self.auth) || !((has(self.auth.bearer) && \
    has(self.auth.bearer.serviceAccountToken)) || (has(self.auth.oauth2) && has(self.auth.oauth2.serviceAccountToken)))";

/// A connection to one Kafka Schema Registry. Schemas and SubjectConfigs of the same namespace name it in registryRef.
#[derive(CustomResource, KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[kube(
    group = "schemaregistrar.dev",
    version = "v1alpha1",
    kind = "SchemaRegistry",
    plural = "schemaregistries",
    namespaced,
    status = "SchemaRegistryStatus",
    shortname = "rregistry",
    category = "registrar",
    doc = "A connection to one Kafka Schema Registry. Schemas and SubjectConfigs of the same namespace name it in registryRef.",
    printcolumn(name = "Ready", type_ = "string", json_path = ".status.conditions[?(@.type==\"Ready\")].status"),
    printcolumn(name = "Implementation", type_ = "string", json_path = ".status.implementation.name"),
    printcolumn(name = "Version", type_ = "string", json_path = ".status.implementation.version"),
    printcolumn(name = "Level", type_ = "string", json_path = ".status.compatibility"),
    printcolumn(name = "Reason", type_ = "string", json_path = ".status.conditions[?(@.type==\"Ready\")].reason"),
    printcolumn(name = "Intact", type_ = "string", json_path = ".status.conditions[?(@.type==\"IdsIntact\")].status"),
    printcolumn(name = "Age", type_ = "date", json_path = ".metadata.creationTimestamp"),
    printcolumn(name = "URL", type_ = "string", json_path = ".spec.urls[0]", priority = 1),
    printcolumn(name = "Management", type_ = "string", json_path = ".spec.management", priority = 1),
    printcolumn(
        name = "Message",
        type_ = "string",
        json_path = ".status.conditions[?(@.type==\"Ready\")].message",
        priority = 1
    )
)]
#[x_kube(validation = (
    "has(self.context) == has(oldSelf.context) && (!has(self.context) || self.context == oldSelf.context)",
    "context is immutable, because changing it would move every subject; create another registry resource"
))]
#[x_kube(validation = (
    "!(has(self.disposable) && self.disposable && has(self.backup))",
    "a disposable registry is not backed up; remove either disposable or backup"
))]
#[x_kube(validation = (
    NO_OPERATOR_TOKEN,
    "only a ClusterSchemaRegistry may use serviceAccountToken; use one of those, or a Secret of this namespace"
))]
#[serde(rename_all = "camelCase")]
pub struct SchemaRegistrySpec {
    /// 1 to 8 base URLs of one registry, such as http://registry.kafka:8081. When one fails, the next is used. A path
    /// prefix is kept, as in http://apicurio.kafka:8080/apis/ccompat/v7. A user or password in the URL is rejected.
    #[schemars(schema_with = "urls_schema")]
    pub urls: Vec<String>,

    /// The name by which subject ownership identifies this registry. Set it if two registries report the same cluster id, to
    /// the same value on all resources for one registry. Unset: the cluster id, or else the URL.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 253))]
    pub identity: Option<String>,

    /// Credentials: at most one of basic, bearer and oauth2. Secrets used for auth, headers or a client certificate must be
    /// in the namespace of a SchemaRegistry, or in the operator's for a ClusterSchemaRegistry, and have the label schemaregistrar.dev/credentials: "true".
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub auth: Option<Auth>,

    /// TLS settings for https:// URLs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tls: Option<Tls>,

    /// Extra headers for every registry request, at most 16.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16))]
    pub headers: Vec<Header>,

    /// Whether the operator writes to the registry. Full (default): it applies the resources. Observe: it only reports
    /// planned changes, in the column PLAN (-o wide).
    #[serde(default)]
    pub management: Management,

    /// The registry product: Auto, Confluent, Karapace, Redpanda or Apicurio. Auto (default) detects it. Set it if a
    /// gateway prevents detection.
    #[serde(default)]
    pub implementation: ImplementationChoice,

    /// The checks that a change must pass. Auto (default): the registry's, and the operator's if it knows the
    /// registry's rules. Both: the operator's too, even for an unrecognised release. Registry: only the registry's; the
    /// operator just explains.
    #[serde(default)]
    pub verdict: VerdictChoice,

    /// The load that the operator may put on the registry.
    #[serde(default)]
    pub limits: Limits,

    /// Seconds between drift checks of a subject that is in sync, or up to 10% less. Default 600, 5 to 86,400.
    #[serde(default = "default_drift_check_seconds")]
    #[schemars(range(min = 5, max = 86400))]
    pub drift_check_seconds: i32,
    /// Primary (default) or Replica. A replica is fed by another system and never written to; a Schema is Ready once
    /// its version has arrived.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub role: Option<Role>,
    /// The schema context of every subject of this connection, such as staging. Immutable.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 200), regex(pattern = r"^\.?[A-Za-z0-9_][-.A-Za-z0-9_]*$"))]
    pub context: Option<String>,
    /// Settings of the whole registry, or of spec.context if that is set. Unset fields are not managed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub global: Option<GlobalConfig>,
    /// Levels for groups of subjects, including those that other clients create. The first matching entry applies,
    /// unless a SubjectConfig sets the subject's level.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64))]
    pub levels: Vec<LevelEntry>,
    /// Whether removing a declaration may also loosen a level, or lift a read-only mode. That can register a change that
    /// was rejected. Default false: a removal only undoes a loosening.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reset_removed_settings: Option<bool>,
    /// The namespaces that may use this registry, and their permissions. One rule must permit everything that a
    /// resource declares. Unset: nobody may use a ClusterSchemaRegistry. A SchemaRegistry serves only its own namespace,
    /// which these rules can restrict further.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 256))]
    pub access: Option<Vec<AccessRule>>,
    /// Standards for new versions. Every policy that matches a subject applies. Those of a ClusterSchemaRegistry also
    /// apply to each SchemaRegistry for the same registry.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 256), extend("x-kubernetes-list-type" = "map", "x-kubernetes-list-map-keys" = ["name"]))]
    pub policies: Vec<SchemaPolicy>,
    /// Backs up the whole registry, with its ids, to an object store. The operator never restores.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub backup: Option<BackupSpec>,
    /// Whether the registry's data does not matter, as in one that is wiped every night. Lost ids are then not looked
    /// for, and Schemas register their lost versions again under new ids. Old messages may be misread.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub disposable: Option<bool>,

    /// The subjects that applications delete permanently by themselves. These are patterns, as in a policy. An id of only
    /// such subjects counts as deleted on purpose if it disappears while the registry's counter is past it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64), inner(length(min = 1, max = 1024)))]
    pub transient_subjects: Vec<String>,
}

impl SchemaRegistrySpec {
    /// Whether requests identify an account, whose rights may be limited.
    pub(crate) fn has_account(&self) -> bool {
        self.auth.is_some() || self.tls.as_ref().is_some_and(|tls| tls.client_certificate_ref.is_some())
    }

    pub(crate) fn resets_removed_settings(&self) -> bool {
        self.reset_removed_settings == Some(true)
    }

    /// Whether access rules or policies may depend on the labels of a namespace.
    pub(crate) fn selects_namespaces(&self) -> bool {
        self.access.is_some() || self.policies.iter().any(|policy| policy.namespace_selector.is_some())
    }

    /// The spec without its policies, which concern neither the connection nor a Schema that is in sync.
    pub(crate) fn without_policies(&self) -> SchemaRegistrySpec {
        SchemaRegistrySpec { policies: Vec::new(), ..self.clone() }
    }
}

/// Whether a registry is a copy of another one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(transform = crate::api::vocabulary::leave_the_description_to_the_field)]
pub enum Role {
    /// The registry accepts writes.
    #[default]
    Primary,
    /// Another system replicates into it.
    Replica,
}

/// The settings that subjects inherit.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct GlobalConfig {
    /// The level of subjects that have none of their own.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub compatibility: Option<Level>,
    /// The mode of subjects that have none of their own. IMPORT is set with force=true, so it also applies to a registry
    /// that has versions, and deletes none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mode: Option<Mode>,
    /// Whether schemas are normalized on registration and lookup (Confluent).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub normalize: Option<bool>,
}

/// Uses CEL rules, because the error for a pattern would echo a password in the URL.
fn urls_schema(_: &mut SchemaGenerator) -> Schema {
    json_schema!({
        "type": "array",
        "minItems": 1,
        "maxItems": 8,
        "items": {
            "description": "A base URL: http or https, host, port and path.",
            "type": "string",
            "minLength": 1,
            "maxLength": 2048,
            "x-kubernetes-validations": [
                {
                    "rule": r"self.matches(r'^(?i:https?)://[^/?#\s]')",
                    "message": "a URL must start with http:// or https:// and a host, such as http://registry.kafka:8081",
                },
                {
                    "rule": "!self.contains('@')",
                    "message": "a URL must not contain a user or password; use spec.auth",
                },
                {
                    "rule": r"!self.matches(r'[?#\s]')",
                    "message": "a URL must not contain a query, fragment or whitespace; use the registry's base URL",
                },
                {
                    "rule": "isURL(self) && url(self).getHostname() != ''",
                    "message": "not a valid URL; expected a form like http://registry.kafka:8081",
                },
                {
                    "rule": "!isURL(self) || url(self).getPort() == '' || (url(self).getPort().size() <= 5 && int(url(self).getPort()) >= 1 && int(url(self).getPort()) <= 65535)",
                    "message": "the port must be a number from 1 to 65535",
                },
                {
                    "rule": r"!self.matches(r'(?i)/contexts/([.:]|%2e|%3a)')",
                    "message": "a URL must not contain a context; remove everything from /contexts/ on, and set spec.context",
                },
            ],
        },
    })
}

/// Whether the operator writes to the registry.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum Management {
    /// The resources are applied to the registry.
    #[default]
    Full,
    /// Everything is planned and reported, nothing is written.
    Observe,
}

/// The checks that a change must pass.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum VerdictChoice {
    /// Both where the registry's rules are known, else the registry.
    #[default]
    Auto,
    /// The registry and the operator's own check.
    Both,
    /// The registry alone.
    Registry,
}

/// The registry product.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum ImplementationChoice {
    /// Detected by probing the registry.
    #[default]
    Auto,
    /// Confluent Schema Registry.
    Confluent,
    /// Aiven's Karapace.
    Karapace,
    /// The registry in Redpanda.
    Redpanda,
    /// Apicurio Registry, through its Confluent-compatible API.
    Apicurio,
}

/// Limits on the load on one registry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Limits {
    /// The maximum average request rate. Default 1,000, 1 to 100,000. Confluent Cloud gets 20 instead, unless you set a
    /// value other than 100 or 1,000.
    #[serde(default = "default_requests_per_second")]
    #[schemars(range(min = 1, max = 100000))]
    pub requests_per_second: i32,
    /// The maximum number of subjects reconciled concurrently. Default 16, 1 to 1,024.
    #[serde(default = "default_max_in_flight")]
    #[schemars(range(min = 1, max = 1024))]
    pub max_in_flight: i32,
    /// The timeout of one request, in seconds. Default 15, 1 to 120.
    #[serde(default = "default_timeout_seconds")]
    #[schemars(range(min = 1, max = 120))]
    pub timeout_seconds: i32,
}

impl Default for Limits {
    fn default() -> Self {
        Limits {
            requests_per_second: default_requests_per_second(),
            max_in_flight: default_max_in_flight(),
            timeout_seconds: default_timeout_seconds(),
        }
    }
}

fn default_drift_check_seconds() -> i32 {
    600
}

fn default_requests_per_second() -> i32 {
    1000
}

fn default_max_in_flight() -> i32 {
    16
}

fn default_timeout_seconds() -> i32 {
    15
}

/// The observed state of the registry.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct SchemaRegistryStatus {
    /// The generation that the status describes; -1 before the first reconcile.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub observed_generation: Option<i64>,

    /// The detected registry product.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub implementation: Option<ImplementationStatus>,

    /// Identifies the registry across resources. It is spec.identity, else its cluster id, else its URL.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 2048))]
    pub identity: Option<String>,

    /// The compatibility level of subjects that have none of their own.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub compatibility: Option<Level>,

    /// The mode of subjects that have none of their own.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mode: Option<Mode>,

    /// The result of each entry of spec.levels at the last drift check. The condition LevelsApplied sums them up.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64))]
    pub levels: Vec<LevelEntryStatus>,

    /// Digests of the inherited settings that were copied to the subjects of spec.levels.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16), inner(length(max = 64)))]
    pub inherited_settings: Vec<String>,

    /// The level and mode that spec.global has applied, and the level before it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub applied_settings: Option<AppliedSettings>,

    /// The writes of the last hour that have got no answer yet. If one arrives late, it is this resource's own.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 8))]
    pub unanswered_writes: Vec<UnansweredWrite>,

    /// The entries of spec.levels with loosen. A removed one stays here while a subject keeps its looser level.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 128))]
    pub loosening_levels: Vec<LevelEntry>,

    /// The first 128 subjects whose level a Schema has loosened. It may be deleted while no operator runs.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 128))]
    pub loosened_subjects: Vec<LoosenedSubject>,

    /// Warnings about the settings that outlive their declaration.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 32))]
    pub advice: Vec<AdviceStatus>,

    /// The newest backup. Absent without spec.backup.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub backup: Option<BackupStatus>,

    /// The record of a loss, for as long as it stops writes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub loss: Option<LossStatus>,

    /// Ready is always present after the first connection attempt. Stalled (a user has to act) and Reconciling (in
    /// progress) are present while true, and BackedUp is present with spec.backup. IdsIntact says whether every known
    /// schema id still stands for its schema. LossRecorded is present during a loss, and holds the operator's record of it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(schema_with = "conditions_schema")]
    pub conditions: Vec<Condition>,
}

/// The detected registry product.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ImplementationStatus {
    /// The rule set that the operator's compatibility check uses.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 64))]
    pub profile: Option<String>,
    /// The product: Confluent, Karapace, Redpanda, Apicurio or Unknown.
    #[schemars(length(max = 64))]
    pub name: String,
    /// The release, if the registry reports it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 128))]
    pub version: Option<String>,
}
