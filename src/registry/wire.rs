//! The JSON bodies of requests and responses.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::client::{Placement, Submission};

/// Settings by the registry's names.
pub type Settings = BTreeMap<String, serde_json::Value>;

/// The body of a lookup, check or register request. Omits unset keys, which some registries reject.
#[derive(Serialize)]
pub(super) struct CandidateBody<'a> {
    schema: &'a str,
    #[serde(rename = "schemaType", skip_serializing_if = "Option::is_none")]
    schema_type: Option<&'static str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    version: Option<i32>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    references: Vec<ReferenceBody>,
    #[serde(flatten)]
    contract: Option<&'a serde_json::Map<String, serde_json::Value>>,
}

impl<'a> CandidateBody<'a> {
    /// Lookups and checks always use `Placement::Append`.
    pub fn new(submission: impl Into<Submission<'a>>, placement: Placement, names_type: bool) -> Self {
        let Submission { candidate, references, contract } = submission.into();
        let references = references.iter().cloned().map(|reference| ReferenceBody {
            name: reference.name,
            subject: reference.subject,
            version: reference.version,
        });
        CandidateBody {
            references: references.collect(),
            contract,
            schema: &candidate.text,
            schema_type: names_type.then(|| candidate.schema_type.spelling()),
            version: (placement == Placement::MakeLatest).then_some(-1),
        }
    }
}

/// The body of `PUT /config/{subject}`. A GET response calls the same field `compatibilityLevel`.
#[derive(Serialize)]
pub(super) struct SetLevelBody {
    pub compatibility: String,
    #[serde(flatten)]
    pub settings: Settings,
}

/// A version of a subject, from `GET …/versions/{version}` and from a lookup.
#[derive(Deserialize)]
pub(super) struct StoredBody {
    pub subject: String,
    pub version: i64,
    pub id: i64,
    /// Absent for AVRO, and in Apicurio's lookups.
    #[serde(rename = "schemaType")]
    pub schema_type: Option<String>,
    /// Null, or absent, in answers of Karapace to a lookup.
    pub schema: Option<String>,
    pub references: Option<Vec<ReferenceBody>>,
    pub metadata: Option<MetadataBody>,
}

/// A reference to another version.
#[derive(Default, Deserialize, Serialize)]
#[serde(default)]
pub(super) struct ReferenceBody {
    pub name: String,
    pub subject: String,
    pub version: i64,
}

/// The part of a version's metadata that selects its compatibility group.
#[derive(Deserialize)]
pub(super) struct MetadataBody {
    pub properties: Option<BTreeMap<String, serde_json::Value>>,
}

/// The response to a register request. Only Confluent 8.0 and later include the version.
#[derive(Deserialize)]
pub(super) struct RegisteredBody {
    pub id: i64,
}

/// The response to a compatibility check.
#[derive(Deserialize)]
pub(super) struct CheckBody {
    pub is_compatible: bool,
    pub messages: Option<Vec<String>>,
}

/// The response to `GET /config…`. Apicurio 3.3.3 and some releases before Confluent 4 call the field `compatibility`.
#[derive(Deserialize)]
pub(super) struct LevelBody {
    #[serde(rename = "compatibilityLevel")]
    pub compatibility_level: Option<String>,
    pub compatibility: Option<String>,
}

/// The response to `GET /mode…`.
#[derive(Deserialize)]
pub(super) struct ModeBody {
    pub mode: String,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::SchemaType;
    use crate::registry::client::Candidate;
    use rstest::rstest;

    #[rstest]
    #[case::append(Placement::Append, true, r#"{"schema":"\"int\"","schemaType":"AVRO"}"#)]
    #[case::make_latest(Placement::MakeLatest, true, r#"{"schema":"\"int\"","schemaType":"AVRO","version":-1}"#)]
    #[case::without_type(Placement::Append, false, r#"{"schema":"\"int\""}"#)]
    fn request_body_omits_unset_keys(#[case] placement: Placement, #[case] names_type: bool, #[case] body: &str) {
        let candidate = Candidate { schema_type: SchemaType::Avro, text: "\"int\"".into(), normalize: None };
        assert_eq!(serde_json::to_string(&CandidateBody::new(&candidate, placement, names_type)).unwrap(), body);
    }
}
