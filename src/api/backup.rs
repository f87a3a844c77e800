//! `spec.backup` and `status.backup` of a registry resource.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::common::LocalRef;

/// Where and how often a registry is backed up.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(extend("x-kubernetes-validations" = [{
    "rule": "has(self.secretRef) != (has(self.workloadIdentity) && self.workloadIdentity)",
    "message": "set either secretRef or workloadIdentity: true",
}]))]
pub struct BackupSpec {
    /// A bucket and a prefix, such as s3://backups/registry-prod. The schemes are s3, gs and az.
    #[schemars(length(max = 512), regex(pattern = r"^(s3|gs|az)://[-._A-Za-z0-9]+(/[-._=/A-Za-z0-9]*)?$"))]
    pub url: String,
    /// The URL of the store, such as https://minio.example.com. Unset: the cloud provider's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 512))]
    pub endpoint: Option<String>,
    /// The region of an S3 bucket. Unset: us-east-1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 64), regex(pattern = r"^[-._A-Za-z0-9]+$"))]
    pub region: Option<String>,
    /// A Secret with the store's keys, such as AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. It needs the label
    /// schemaregistrar.dev/credentials: "true".
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secret_ref: Option<LocalRef>,
    /// Whether to use the operator's own cloud identity instead of a Secret. Only a ClusterSchemaRegistry may.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub workload_identity: Option<bool>,
    /// Seconds between backups. One also starts within a minute of each new version of a Schema. Default 3,600, 60 to
    /// 604,800.
    #[serde(default = "default_interval_seconds")]
    #[schemars(range(min = 60, max = 604800))]
    pub interval_seconds: i32,
    /// The number of backups to keep. An older one also stays while it is the newest that holds some id. Default 30, 1
    /// to 1,000.
    #[serde(default = "default_keep")]
    #[schemars(range(min = 1, max = 1000))]
    pub keep: i32,
}

fn default_interval_seconds() -> i32 {
    3600
}

fn default_keep() -> i32 {
    30
}

/// The newest backup.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct BackupStatus {
    /// The URL of the object.
    #[schemars(length(max = 1024))]
    pub object: String,
    /// When it was taken. It stays while the registry does not change.
    #[schemars(length(max = 64))]
    pub time: String,
    /// The number of subjects.
    pub subjects: i64,
    /// The number of versions, including soft-deleted ones.
    pub versions: i64,
    /// The highest id that the registry had issued, in any context.
    pub highest_id: i64,
    /// The highest id of each context, such as 12,:.eu:3. Absent if the list is too long.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 4096))]
    pub highest_ids: Option<String>,
}
