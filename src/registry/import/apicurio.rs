//! Builds the ZIP file that Apicurio's native import reads, and explains its refusal. Pure.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{Cursor, Write};
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use sha2::{Digest, Sha256};
use zip::ZipWriter;
use zip::result::ZipResult;
use zip::write::SimpleFileOptions;

use crate::api::SchemaType;
use crate::registry::archive::apicurio::{DEFAULT_GROUP, DELETED_AT_SOURCE};
use crate::registry::archive::model::{ArchivedReference, ArchivedVersion};
use crate::registry::text::one_line;

const OWNER: &str = "schema-registrar";
/// Starts the name of the folder into which Apicurio unpacks the file.
const UNPACK_FOLDER: &str = "apicurio-import_";

/// The versions of one import. Apicurio links a version only to content of the same file, and fills a subject's
/// `latest` branch only once. All versions of an id, and of a subject, must therefore be in one bundle.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Bundle {
    pub versions: Vec<Arc<ArchivedVersion>>,
    /// Whether it brings only their texts with their ids, and no subject.
    pub has_only_texts: bool,
    /// The ids whose content also has another id. Apicurio skips content with a known hash, so they get another hash.
    pub duplicates: BTreeSet<i64>,
    /// The canonical texts of the ids that have references. Apicurio hashes the others correctly by itself.
    pub canonical_texts: BTreeMap<i64, String>,
}

impl Bundle {
    /// Otherwise the server assigns them.
    pub(super) fn has_global_ids(&self) -> bool {
        self.versions.iter().all(|version| version.global_id.is_some())
    }
}

/// The order of these fields is part of the content's hash.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct NativeReference<'a> {
    group_id: Option<&'a str>,
    artifact_id: String,
    version: String,
    name: &'a str,
}

pub(super) fn zip(bundle: &Bundle, group: Option<&str>) -> ZipResult<Vec<u8>> {
    let group = group.filter(|group| *group != DEFAULT_GROUP);
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    let mut add = |name: String, bytes: &[u8]| -> ZipResult<()> {
        zip.start_file(name, SimpleFileOptions::default())?;
        Ok(zip.write_all(bytes)?)
    };
    // Apicurio reads the file in an older format if the system's version starts with 1 or 2.
    let manifest = json!({"exportVersion": "3.0", "systemName": OWNER, "systemVersion": "3.0.0"});
    add("manifest.Manifest.json".to_owned(), manifest.to_string().as_bytes())?;

    let by_id: BTreeMap<_, _> = bundle.versions.iter().map(|version| (version.id, version)).collect();
    for (id, version) in by_id {
        let content = content(version, group, bundle);
        add(format!("content/{id}.Content.json"), content.to_string().as_bytes())?;
        add(format!("content/{id}.Content.data"), version.schema.as_bytes())?;
    }

    if bundle.has_only_texts {
        return Ok(zip.finish()?.into_inner());
    }
    let mut by_subject = BTreeMap::<_, BTreeMap<_, _>>::new();
    for version in &bundle.versions {
        by_subject.entry(&version.subject).or_default().insert(version.version, version);
    }
    let now = k8s_openapi::jiff::Timestamp::now().as_millisecond();
    // Subject names are not safe as file names, so the folders are numbered.
    for (folder, (subject, versions)) in by_subject.into_iter().enumerate() {
        let mut add_entity = |name: String, mut entity: Value| {
            (entity["groupId"], entity["artifactId"]) = (json!(group), json!(subject));
            (entity["owner"], entity["modifiedBy"]) = (json!(OWNER), json!(OWNER));
            (entity["createdOn"], entity["modifiedOn"]) = (json!(now), json!(now));
            add(format!("artifacts/{folder}/{name}.json"), entity.to_string().as_bytes())
        };
        let schema_type = versions.values().next().map(|version| version.schema_type);
        add_entity("artifact.Artifact".to_owned(), json!({"artifactType": schema_type}))?;
        for (number, version) in &versions {
            let entity = json!({
                "globalId": version.global_id.unwrap_or_default(),
                "version": number.to_string(),
                "versionOrder": number,
                "contentId": version.id,
                "state": if version.deleted { "DISABLED" } else { "ENABLED" },
            });
            add_entity(format!("{number}.ArtifactVersion"), entity)?;
        }
        let numbers: Vec<_> = versions.keys().map(i64::to_string).collect();
        let branch = json!({"branchId": "latest", "systemDefined": true, "versions": numbers});
        add_entity("latest.Branch".to_owned(), branch)?;
    }
    Ok(zip.finish()?.into_inner())
}

fn native_references<'a>(version: &'a ArchivedVersion, group: Option<&'a str>) -> Vec<NativeReference<'a>> {
    let native = |reference: &'a ArchivedReference| NativeReference {
        group_id: group.filter(|group| *group != DEFAULT_GROUP),
        artifact_id: version.target_of(reference).subject,
        version: reference.version.to_string(),
        name: &reference.name,
    };
    version.references.iter().map(native).collect()
}

fn content_type(version: &ArchivedVersion) -> &'static str {
    if version.schema_type == SchemaType::Protobuf { "application/x-protobuf" } else { "application/json" }
}

/// The request that creates a version, and its subject if that is new.
pub(super) fn new_version(version: &ArchivedVersion, group: Option<&str>) -> Value {
    let references = native_references(version, group);
    let content = json!({"content": version.schema, "contentType": content_type(version), "references": references});
    let description = version.deleted.then_some(DELETED_AT_SOURCE);
    json!({
        "artifactId": version.subject,
        "artifactType": version.schema_type,
        "firstVersion": {"version": version.version.to_string(), "description": description, "content": content},
    })
}

fn content(version: &ArchivedVersion, group: Option<&str>, bundle: &Bundle) -> Value {
    let references = native_references(version, group);
    let references = (!references.is_empty()).then(|| serde_json::to_string(&references).unwrap_or_default());
    let hash = |text: &str, salt: &str| {
        let hash = Sha256::new_with_prefix(text).chain_update(references.as_deref().unwrap_or_default());
        hex::encode(hash.chain_update(salt).finalize())
    };
    let is_duplicate = bundle.duplicates.contains(&version.id);
    let salt = if is_duplicate { version.id.to_string() } else { String::new() };
    let is_live = bundle.versions.iter().any(|other| other.id == version.id && !other.deleted);
    let canonical_hash = match is_duplicate && !is_live {
        // A lookup must find the other id, and not this soft-deleted one.
        true => Some(hash(&version.schema, &salt)),
        false => bundle.canonical_texts.get(&version.id).map(|text| hash(text, "")),
    };
    json!({
        "contentId": version.id,
        "contentHash": hash(&version.schema, &salt),
        "canonicalHash": canonical_hash,
        "artifactType": version.schema_type,
        "contentType": content_type(version),
        "serializedReferences": references,
    })
}

/// An error of the native API, which has no `error_code`.
#[derive(Deserialize)]
struct ProblemDetails {
    detail: String,
}

/// Why Apicurio refused an import. None if the body does not say.
///
/// Only the command line imports, from the user's own URL, so quoting the body reveals no other service.
pub(super) fn refusal(body: &[u8]) -> Option<String> {
    let problem: ProblemDetails = serde_json::from_slice(body).ok()?;
    let reason = Some(one_line(&problem.detail)).filter(|reason| !reason.is_empty())?;
    if reason.contains(UNPACK_FOLDER) {
        return Some(format!("{reason}; give Apicurio a writable apicurio.import.work-dir, which is /tmp by default"));
    }
    if reason.starts_with("RuleViolationException") {
        return Some(format!("{reason}; set the subject's level to NONE for this restore, and back afterwards"));
    }
    Some(reason)
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;

    #[rstest]
    #[case::reason(r#"{"title":"t","detail":"Storage is\nread-only.","status":409}"#, Some("Storage is read-only."))]
    #[case::blank_reason(r#"{"detail":" "}"#, None)]
    #[case::other_json(r#"{"message":"m"}"#, None)]
    #[case::web_page("<html>Bad Request</html>", None)]
    fn refusal_is_the_detail_of_a_native_error_on_one_line(#[case] body: &str, #[case] expected: Option<&str>) {
        assert_eq!(refusal(body.as_bytes()).as_deref(), expected);
    }
}
