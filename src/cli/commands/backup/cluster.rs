//! `restore --cluster`: what can be restored from the Schemas' statuses.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;

use serde::de::DeserializeOwned;

use crate::api::{MissingVersion, Schema, SchemaRegistry};
use crate::backup::contents::{Contents, Summary};
use crate::ids::account::{HighestIssuedIds, IdAnswer};
use crate::ids::known::{Annotations, IdRecord, LastSeen, in_status};
use crate::ids::loss::Loss;
use crate::ids::set::Id;
use crate::reconcile::connection::id_check::respelled::SpecTexts;
use crate::reconcile::connection::id_check::{compare, read};
use crate::reconcile::index::dependencies::config_map_of;
use crate::reconcile::resources::schema_text;
use crate::reconcile::schema::{contract, with_references};
use crate::reconcile::{Connection, ObjectKey, key_of, subject_of};
use crate::registry::BaseUrl;
use crate::registry::archive::model::{ArchivedReference, ArchivedVersion, id_space};
use crate::repository::cluster::api::{ApiServer, ResourceKind};
use crate::repository::error::CommandError;
use crate::schema::CanonicalForm;
use crate::schema::encoding::without_mark;

pub struct RecordedVersions {
    pub contents: Contents,
    /// Names the cluster and its registry resources.
    pub origin: String,
    pub skipped: Vec<SkippedVersion>,
    /// The registry resources whose record of a loss cannot be read, so that the highest lost id is unknown.
    pub damaged_records: Vec<String>,
    /// The Schemas whose statuses count.
    pub schemas: Vec<Schema>,
}

/// A version that cannot be rebuilt from its Schema.
pub struct SkippedVersion {
    pub id: i64,
    pub subject: String,
    /// Names the version, the Schema and the reason.
    pub message: String,
}

/// Reads the Schemas of the registry at `url`, or of the registry resource that `name` names.
pub async fn read_recorded_versions(
    url: &str,
    name: Option<&str>,
    connection: &Connection,
) -> Result<RecordedVersions, CommandError> {
    let has_contexts = connection.reader().has_contexts();
    let server = ApiServer::connect().await?;
    let mut registries: Vec<SchemaRegistry> = list_resources(&server, ("SchemaRegistry", "schemaregistries")).await?;
    registries.extend(list_resources(&server, ("ClusterSchemaRegistry", "clusterschemaregistries")).await?);
    let selected = registries_for_url(&registries, url, name).map_err(CommandError::Cluster)?;
    registries.retain(|registry| selected.contains(&key_of(registry)));
    let annotations: BTreeMap<_, _> =
        registries.iter().map(|registry| (key_of(registry), Annotations::of(registry))).collect();

    let (mut issued, damaged_records) = highest_lost_ids(&registries);
    let mut versions = Vec::new();
    let mut all = Vec::new();
    let mut not_rebuilt = Vec::new();
    let annotations_of = |schema: &Schema| annotations.get(&key_of(schema).registry(&schema.spec.registry_ref));
    let mut schemas: Vec<Schema> = list_resources(&server, ("Schema", "schemas")).await?;
    schemas.retain(|schema| {
        annotations_of(schema)
            .zip(schema.status.as_ref())
            .is_some_and(|(annotations, status)| annotations.counts(status))
    });
    for schema in &schemas {
        let (Some(annotations), Some(status)) = (annotations_of(schema), &schema.status) else { continue };
        let records: Vec<_> = in_status(schema, status, has_contexts).collect();
        raise_to_ids_of(&mut issued, schema, &records, has_contexts);
        for known in records.iter().filter(|known| !annotations.deleted_ids.contains(known.id)) {
            let rebuilt = match known.status_record() {
                Some(recorded) => {
                    declared_text(&server, schema).await?.and_then(|text| rebuild(schema, &recorded, text))
                }
                None if status.earlier_version.is_some_and(|earlier| earlier.id == known.id.number) => {
                    Err("its status has only the id, so restore it from a backup".to_owned())
                }
                None => Err("another client registered it, so only a backup has its text".to_owned()),
            };
            match rebuilt {
                Ok(version) => versions.push((known.last_seen == LastSeen::Gone, Arc::new(version))),
                Err(why) => not_rebuilt.push((*known, SkippedVersion::new(schema, known, &why))),
            }
            all.push(*known);
        }
    }
    let skipped = lacking(not_rebuilt, all, connection).await?;
    if issued.0.is_empty() {
        return Err(CommandError::Cluster(
            "no Schema of this registry has an id in its status; restore from a backup".into(),
        ));
    }
    // A Schema's current version has the first right to its number.
    versions.sort_by_cached_key(|(is_replaced, version)| (version.key(), *is_replaced, version.id));
    let mut versions: Vec<_> = versions.into_iter().map(|(_, version)| version).collect();
    versions.dedup_by_key(|version| (version.key(), version.id));
    let subjects = versions.iter().map(|version| &version.subject).collect::<BTreeSet<_>>().len();
    let summary =
        Summary { has_contexts, subjects, versions: versions.len(), highest_ids: issued.0, ..Summary::default() };
    let resources: Vec<_> = selected.iter().map(namespaced_name).collect();
    Ok(RecordedVersions {
        origin: format!("The Schemas of {} in the cluster at {}", resources.join(", "), server.url),
        contents: Contents { summary, versions, ..Contents::default() },
        skipped,
        damaged_records,
        schemas,
    })
}

/// Gives each rebuilt version the text of the `listed` one with its id, if that is only the registry's spelling of it.
/// The two would otherwise look like a conflict.
pub async fn take_spellings(
    rebuilt: &mut Contents,
    listed: &[Arc<ArchivedVersion>],
    schemas: &[Schema],
    connection: &Connection,
) -> Result<(), CommandError> {
    let has_contexts = connection.reader().has_contexts();
    let listed: HashMap<_, _> = listed.iter().map(|found| ((found.subject.as_str(), found.id), found)).collect();
    let mut owners = HashMap::new();
    for schema in schemas {
        let records = schema.status.iter().flat_map(|status| in_status(schema, status, has_contexts));
        owners.extend(records.map(|known| ((known.subject, known.id.number), schema)));
    }

    let form = |version: &ArchivedVersion| CanonicalForm::read(version.schema_type, &version.schema).ok();
    for version in &mut rebuilt.versions {
        let key = (version.subject.as_str(), version.id);
        let (Some(found), Some(owner)) = (listed.get(&key), owners.get(&key)) else { continue };
        if form(version) == form(found) {
            continue;
        }
        // The text may be from a ConfigMap.
        let mut owner = Schema::clone(owner);
        (owner.spec.schema, owner.spec.schema_from) = (version.schema.clone(), None);
        let mut records = owner.status.iter().flat_map(|status| in_status(&owner, status, has_contexts));
        let Some(known) = records.find(|known| known.id.number == version.id) else { continue };
        if read::served(connection, &known, SpecTexts::Inline).await? == IdAnswer::Same {
            let text = found.schema.clone();
            *version = Arc::new(ArchivedVersion { schema: text, normalize: false, ..ArchivedVersion::clone(version) });
        }
    }
    Ok(())
}

/// Keeps the versions that the registry does not have. A backup may have brought the others back.
async fn lacking(
    not_rebuilt: Vec<(IdRecord<'_>, SkippedVersion)>,
    all: Vec<IdRecord<'_>>,
    connection: &Connection,
) -> Result<Vec<SkippedVersion>, CommandError> {
    let mut lacking = Vec::new();
    let mut in_doubt = Vec::new();
    for (known, skipped) in not_rebuilt {
        match read::served(connection, &known, SpecTexts::Inline).await? {
            IdAnswer::Same => {}
            IdAnswer::MayBeRespelled => in_doubt.push((known.id, skipped)),
            _ => lacking.push(skipped),
        }
    }
    if !in_doubt.is_empty() {
        let observations = compare::observe_known(connection, all, None).await?;
        let is_lacking = |id| observations.iter().any(|found| found.known.id == id && found.served != IdAnswer::Same);
        lacking.extend(in_doubt.into_iter().filter(|(id, _)| is_lacking(*id)).map(|(_, skipped)| skipped));
    }
    Ok(lacking)
}

impl SkippedVersion {
    fn new(schema: &Schema, known: &IdRecord<'_>, why: &str) -> SkippedVersion {
        let (id, subject) = (known.id.number, known.subject.to_owned());
        let name = key_of(schema).qualified();
        let message = format!("{subject:?} version {} (id {id}) of Schema {name}: {why}", known.version);
        SkippedVersion { id, subject, message }
    }
}

/// A recorded loss also knows the highest ids of backups, and of Schemas that have been deleted since. Also returns the
/// names of the resources whose record cannot be read.
fn highest_lost_ids(registries: &[SchemaRegistry]) -> (HighestIssuedIds, Vec<String>) {
    let mut issued = HighestIssuedIds::default();
    let mut damaged = Vec::new();
    for registry in registries {
        let Some(record) = Loss::recorded_in(registry) else { continue };
        match Loss::of_record(&record) {
            Some(loss) => loss.highest_ids.highest_of_each_context().iter().for_each(|id| issued.raise(id)),
            None => damaged.push(namespaced_name(&key_of(registry))),
        }
    }
    (issued, damaged)
}

/// Messages may also carry the ids of the versions that a Schema references.
fn raise_to_ids_of(issued: &mut HighestIssuedIds, schema: &Schema, records: &[IdRecord<'_>], has_contexts: bool) {
    records.iter().for_each(|known| issued.raise(known.id));
    let (Some(status), Some(subject)) = (&schema.status, subject_of(schema)) else { return };
    for reference in &status.references {
        let referenced = subject.qualify(&reference.subject);
        issued.raise(Id { context: id_space(&referenced, has_contexts), number: reference.id });
    }
}

async fn list_resources<K: DeserializeOwned>(server: &ApiServer, kind: ResourceKind) -> Result<Vec<K>, CommandError> {
    let decode = |value: serde_json::Value| {
        let name = value["metadata"]["name"].clone();
        // Leaving it out would let its id be issued again.
        let undecodable =
            |_| format!("cannot decode {} {name}; use the release of schema-registrar that the cluster runs", kind.0);
        serde_json::from_value(value).map_err(undecodable).map_err(CommandError::Cluster)
    };
    server.list_objects(kind).await?.into_iter().flatten().map(decode).collect()
}

/// The registry resources that point to one registry. Another URL is never assumed to be the same registry: with the
/// wrong kubeconfig, one environment's schemas would take the ids of another.
fn registries_for_url(
    all: &[SchemaRegistry],
    url: &str,
    connection: Option<&str>,
) -> Result<BTreeSet<ObjectKey>, String> {
    let addresses = |urls: &[String]| -> BTreeSet<_> {
        urls.iter().flat_map(|url| BaseUrl::parse(url)).map(|url| url.identity()).collect()
    };
    let identity = |registry: &SchemaRegistry| registry.status.as_ref().and_then(|status| status.identity.clone());
    let peers = |one: &SchemaRegistry| -> BTreeSet<_> {
        let is_peer = |other: &&SchemaRegistry| {
            (identity(one).is_some() && identity(one) == identity(other))
                || !addresses(&one.spec.urls).is_disjoint(&addresses(&other.spec.urls))
        };
        all.iter().filter(is_peer).map(key_of).collect()
    };
    let name = |registry: &SchemaRegistry| namespaced_name(&key_of(registry));
    let names = || all.iter().map(name).collect::<Vec<_>>().join(", ");
    if all.is_empty() {
        return Err(
            "the cluster has no SchemaRegistry or ClusterSchemaRegistry; check the current kubeconfig context".into()
        );
    }
    if let Some(connection) = connection {
        let named = all.iter().find(|registry| name(registry) == connection);
        return named.map(peers).ok_or_else(|| format!("--connection {connection:?} is none of {}", names()));
    }
    let given = addresses(&[url.to_owned()]);
    let with_url = all.iter().find(|registry| !addresses(&registry.spec.urls).is_disjoint(&given));
    with_url.map(peers).ok_or_else(|| {
        format!("no registry resource has this URL; check the kubeconfig context, or for a port-forward add --connection with one of {}", names())
    })
}

fn namespaced_name(registry: &ObjectKey) -> String {
    registry.qualified().trim_start_matches('/').to_owned()
}

/// The text in a Schema's spec. The inner error says why it has none.
async fn declared_text(server: &ApiServer, schema: &Schema) -> Result<Result<String, String>, CommandError> {
    let (Some(source), Some(key)) = (&schema.spec.schema_from, config_map_of(schema)) else {
        return Ok(Ok(without_mark(&schema.spec.schema).to_owned()));
    };
    let forbidden = |_| {
        CommandError::Cluster(format!("this account may not get configmap {:?}; grant it that right", key.qualified()))
    };
    let config_map = server.config_map(&key).await?.map_err(forbidden)?;
    let config_map = config_map.and_then(|value| serde_json::from_value(value).ok());
    Ok(schema_text(config_map, &source.config_map_key_ref).map(|(text, _)| text).map_err(|error| error.to_string()))
}

/// A version that the status records, if the spec still is that version.
fn rebuild(schema: &Schema, applied: &MissingVersion, text: String) -> Result<ArchivedVersion, String> {
    let edited = || {
        "its spec has changed since; pause the Schema, put that version's text back in its spec, run this again, and \
         undo the edit before you resume it"
            .to_owned()
    };
    let (spec, subject) = (&schema.spec, subject_of(schema).ok_or_else(edited)?);
    let mut declared = contract::declared(spec);
    let form = CanonicalForm::read(spec.schema_type, &text).map_err(|_| edited())?.with_contract(declared.clone());
    if !with_references(form, &subject, &applied.references).has_fingerprint(&applied.fingerprint) {
        return Err(edited());
    }
    let references = applied.references.iter().cloned().map(|reference| ArchivedReference {
        name: reference.name,
        subject: reference.subject,
        version: reference.version,
        id: Some(reference.id).filter(|id| *id > 0),
    });
    Ok(ArchivedVersion {
        subject: subject.without_default_context().to_owned(),
        version: applied.version,
        id: applied.id,
        schema_type: spec.schema_type,
        schema: text,
        references: references.collect(),
        metadata: declared.remove("metadata"),
        rule_set: declared.remove("ruleSet"),
        normalize: spec.normalize == Some(true),
        ..ArchivedVersion::default()
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    /// Each registry is `namespace host identity`, and is named `default`.
    #[rstest::rstest]
    #[case::only_one_has_another_url(&["a x 1"], None, Err("check the kubeconfig context"))]
    #[case::one_registry_under_two_urls(&["a x 1", "b y 1"], Some("a/default"), Ok("a b"))]
    #[case::by_url(&["a x 1", "b localhost 2", "c y 2"], None, Ok("b c"))]
    #[case::ambiguous(&["a x 1", "b y 2"], None, Err("add --connection with one of a/default, b/default"))]
    #[case::named(&["a x 1", "b y 2"], Some("b/default"), Ok("b"))]
    #[case::unknown_name(&["a x 1"], Some("default"), Err("is none of a/default"))]
    fn the_schemas_of_one_registry_are_selected(
        #[case] registries: &[&str],
        #[case] connection: Option<&str>,
        #[case] expected: Result<&str, &str>,
    ) {
        let registry = |line: &&str| {
            let words: Vec<_> = line.split(' ').collect();
            let (metadata, urls) =
                (json!({"namespace": words[0], "name": "default"}), [format!("http://{}", words[1])]);
            serde_json::from_value(
                json!({"metadata": metadata, "spec": {"urls": urls}, "status": {"identity": words[2]}}),
            )
            .unwrap()
        };
        match (
            registries_for_url(&registries.iter().map(registry).collect::<Vec<_>>(), "http://localhost", connection),
            expected,
        ) {
            (Err(message), Err(part)) => assert!(message.contains(part), "{message}"),
            (selected, _) => {
                let namespaces = selected.unwrap().into_iter().map(|key| key.namespace).collect::<Vec<_>>();
                assert_eq!(Ok(namespaces.join(" ").as_str()), expected);
            }
        }
    }
}
