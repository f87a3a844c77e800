//! The requests that read a whole registry through the Confluent API. HTTP 403 is always an error.

use std::collections::BTreeSet;

use serde::Deserialize;
use serde_json::Value;

use super::model::{
    ALL_CONTEXTS, Addressed, ArchivedReference, ArchivedVersion, GLOBAL, OwnSettings, READONLY_OVERRIDE, context_scope,
    is_subject,
};
use crate::api::SchemaType;
use crate::registry::admin::{MODE, Section, SettingsScope, VERSIONS, level_of};
use crate::registry::base_url::segment;
use crate::registry::calls::Route;
use crate::registry::client::Client;
use crate::registry::error::RegistryError;
use crate::registry::own_config::OwnLevel;
use crate::registry::products::Dialect;
use crate::registry::reply::Reply;
use crate::registry::settings::Settings;
use crate::registry::subjects::{another, successful};
use crate::registry::transport::versions_path;
use crate::schema::Subject;

/// The largest page that Confluent and Apicurio return.
pub const PAGE: usize = 1000;
/// Stops paging against a registry that never ends a list.
pub const MAX_VERSIONS: usize = 500_000;

/// A subject that has no mode of its own.
const UNUSED_SUBJECT: &str = "schema-registrar.unused";

/// A client that can only read. Its errors do not open the circuit breaker, so a backup cannot suspend reconciles.
#[derive(Clone)]
pub struct Reader(pub(super) Client);

/// An entry of `GET /schemas`.
pub struct ListedVersion {
    pub version: ArchivedVersion,
    /// Karapace, and Confluent before 8.0, do not say whether an entry is soft-deleted.
    pub is_deletion_known: bool,
}

/// A schema in any response. The response for an id has no subject, version and id.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Body {
    subject: Option<String>,
    version: Option<i64>,
    id: Option<i64>,
    guid: Option<String>,
    schema_type: Option<SchemaType>,
    schema: String,
    references: Option<Vec<ArchivedReference>>,
    metadata: Option<Value>,
    rule_set: Option<Value>,
    deleted: Option<bool>,
}

impl Client {
    pub(crate) fn reader(&self) -> Reader {
        Reader(self.clone())
    }
}

impl Reader {
    pub fn dialect(&self) -> Dialect {
        self.0.dialect()
    }

    pub fn has_contexts(&self) -> bool {
        !self.0.lacks_contexts()
    }

    pub async fn is_loading(&self) -> Result<bool, RegistryError> {
        self.0.is_loading().await
    }

    /// One page of all versions of all contexts. None if the registry has no such list.
    pub async fn page(
        &self,
        offset: usize,
        limit: usize,
        deleted: bool,
    ) -> Result<Option<Vec<ListedVersion>>, RegistryError> {
        let query = format!("deleted={deleted}&subjectPrefix={}&offset={offset}&limit={limit}", segment(":*:"));
        let reply = self.0.get(Route::SCHEMAS, "/schemas", &query).await?;
        if self.0.confirms_missing_route(&reply).await? {
            return Ok(None);
        }
        if reply.status != 200 {
            return Err(reply.error());
        }
        let listed = |body: Body| {
            let is_deletion_known = body.deleted.is_some();
            Some(ListedVersion { version: self.archived(body)?, is_deletion_known })
        };
        Ok(reply.list()?.into_iter().map(listed).collect())
    }

    /// All subjects, including the soft-deleted ones.
    pub async fn subjects(&self) -> Result<BTreeSet<String>, RegistryError> {
        let mut all = BTreeSet::new();
        while all.len() <= MAX_VERSIONS {
            let known = all.len();
            let query = format!("deleted=true&offset={known}&limit={PAGE}");
            let reply = self.0.get(Route::SUBJECTS, "/subjects", &query).await?;
            if reply.status != 200 {
                return Err(reply.error());
            }
            all.extend(reply.list::<String>()?);
            if all.len() == known {
                break;
            }
        }
        Ok(all)
    }

    /// The scopes of the contexts other than the default one.
    pub async fn contexts(&self) -> Result<Vec<String>, RegistryError> {
        let names: Vec<String> = self.0.list("/contexts", "/contexts", "").await?;
        let named = names.iter().map(|name| name.trim_matches([':', '.'])).filter(|name| !name.is_empty());
        Ok(named.map(Subject::context_prefix).collect())
    }

    /// The version numbers of a subject, with or without the soft-deleted ones.
    pub async fn version_numbers(&self, subject: &Subject, deleted: bool) -> Result<BTreeSet<i64>, RegistryError> {
        let (path, query) = (versions_path(subject, None), format!("deleted={deleted}"));
        Ok(self.0.list(VERSIONS, &path, &query).await?.into_iter().collect())
    }

    /// One version, live or soft-deleted. Only Confluent since 8.0 says which of the two it is.
    pub async fn version(&self, subject: &Subject, number: i64) -> Result<Option<ArchivedVersion>, RegistryError> {
        let path = versions_path(subject, Some(&number.to_string()));
        let reply = self.0.get(Route::VERSION, &path, "deleted=true").await?;
        if reply.is_not_found() {
            return Ok(None);
        }
        match self.archived(successful(&reply)?) {
            Some(found) if found.subject != subject.as_str() => Err(another(&reply, subject, &found.subject)),
            found => Ok(found),
        }
    }

    /// The schema that clients get for the id of `like`, which also supplies the subject and version.
    pub async fn by_id(&self, like: &ArchivedVersion) -> Result<Option<ArchivedVersion>, RegistryError> {
        let Some(reply) = self.id_reply(context_scope(&like.subject), like.id, false).await? else { return Ok(None) };
        let (subject, version, id) = (Some(like.subject.clone()), Some(like.version), Some(like.id));
        Ok(self.archived(Body { subject, version, id, ..successful(&reply)? }))
    }

    /// The highest id that a context has issued, even if it was permanently deleted. `id` must exist in the context.
    pub async fn highest_id(&self, context: &str, id: i64) -> Result<Option<i64>, RegistryError> {
        let Some(reply) = self.id_reply(context, id, true).await? else { return Ok(None) };
        Ok(successful::<Value>(&reply)?["maxId"].as_i64())
    }

    async fn id_reply(&self, context: &str, id: i64, fetch_max_id: bool) -> Result<Option<Reply>, RegistryError> {
        let mut query = format!("fetchMaxId={fetch_max_id}");
        if context != GLOBAL && self.has_contexts() {
            query += &format!("&subject={}", segment(context));
        }
        let path = format!("/schemas/ids/{id}");
        let reply = self.0.get(Route("GET", "/schemas/ids/{id}"), &path, &query).await?;
        let is_unknown =
            reply.is_not_found() || (reply.status == 403 && self.dialect().listing.unknown_id_may_be_forbidden);
        Ok((!is_unknown).then_some(reply))
    }

    /// A scope's own config and mode, from the Confluent API. A config has no level if it is known to inherit one.
    pub async fn settings(&self, name: &str) -> Result<OwnSettings, RegistryError> {
        let Some(addressed) = Addressed::parse(name) else { return Ok(OwnSettings::default()) };
        let scope = addressed.scope();
        let read = async |section, inherits| match self.0.read_settings(section, scope, inherits).await {
            // A backup names a route that a gateway hides among its gaps.
            Err(error) if error.is_missing_route() && self.0.lacks_route(section, scope).await? => Ok(Settings::new()),
            result => result,
        };
        // Two reads of a scope also differ if somebody wrote between them, which a third one shows.
        let confirmed = async |section, reported: Settings, own: Settings| {
            let again = if own == reported { reported.clone() } else { read(section, false).await? };
            Ok::<_, RegistryError>(if again == reported { own } else { again })
        };
        let own_mode = async || {
            let reported = read(Section::Mode, false).await?;
            // Without a mode of its own, the global scope reads as the server's default even if it inherits another.
            let is_own = name != GLOBAL || reported == read(Section::Mode, true).await?;
            confirmed(Section::Mode, reported.clone(), if is_own { reported } else { Settings::new() }).await
        };

        let reported = read(Section::Config, false).await?;
        let mut config = Settings::new();
        if !reported.is_empty() {
            let own = self.0.own_config(scope, reported.clone(), None).await?;
            // An older Confluent behind a gateway reads like this without a global config.
            let mut may_be_absent = own.level == OwnLevel::Unknown && own.settings.len() == 1;
            if may_be_absent && let Some(top) = Addressed::parse(ALL_CONTEXTS) {
                let inherited = self.0.read_settings(Section::Config, top.scope(), false).await?;
                may_be_absent = level_of(&inherited) == level_of(&own.settings);
            }
            config = confirmed(Section::Config, reported, if may_be_absent { config } else { own.settings }).await?;
        }
        let listing = self.dialect().listing;
        let mode = if listing.has_modes { own_mode().await?.remove(MODE) } else { None };
        // Google's registry reports NONE for a scope without a mode.
        let mode = mode.as_ref().and_then(Value::as_str).filter(|mode| *mode != "NONE").map(str::to_owned);
        if listing.subjects_report_global_mode && is_subject(name) && mode.is_some() {
            let global = self.0.read_settings(Section::Mode, SettingsScope::Global, false).await?;
            let is_global = global.get(MODE).and_then(Value::as_str) == mode.as_deref();
            return Ok(OwnSettings { config, mode: mode.filter(|_| !is_global) });
        }
        Ok(OwnSettings { config, mode })
    }

    /// Whether the route for the settings of subjects is missing, as behind some gateways.
    pub async fn lacks_route(&self, section: Section) -> Result<bool, RegistryError> {
        let Some(unused) = Addressed::parse(UNUSED_SUBJECT) else { return Ok(true) };
        self.0.lacks_route(section, unused.scope()).await
    }

    /// Whether it reports a global READONLY_OVERRIDE as each scope's own mode, as Confluent did until 8.0.3 and 8.1.1.
    pub async fn hides_modes(&self) -> Result<bool, RegistryError> {
        Ok(self.settings(UNUSED_SUBJECT).await?.mode.as_deref() == Some(READONLY_OVERRIDE))
    }

    fn archived(&self, body: Body) -> Option<ArchivedVersion> {
        let subject = body.subject?;
        let references = self.absolute(&subject, body.references.unwrap_or_default());
        Some(ArchivedVersion {
            subject,
            version: body.version?,
            id: body.id?,
            guid: body.guid,
            global_id: None,
            schema_type: body.schema_type.unwrap_or_default(),
            schema: body.schema,
            references,
            metadata: body.metadata,
            rule_set: body.rule_set,
            deleted: body.deleted.unwrap_or_default(),
            normalize: false,
        })
    }

    /// Without contexts, a reference is not relative to a prefix like `:.eu:` in the referring subject's name.
    pub(super) fn absolute(&self, from: &str, mut references: Vec<ArchivedReference>) -> Vec<ArchivedReference> {
        if !self.has_contexts() && context_scope(from) != GLOBAL {
            let unqualified =
                references.iter_mut().filter(|reference| !Subject::has_context_prefix(&reference.subject));
            unqualified.for_each(|reference| reference.subject.insert_str(0, Subject::DEFAULT_CONTEXT));
        }
        references
    }
}
