//! Requests that change settings or delete a subject, and the reads that they depend on.

use serde_json::{Value, json};

use super::base_url::segment;
use super::calls::Route;
use super::client::Client;
use super::config::SetLevel;
use super::error::RegistryError;
use super::reply::Reply;
use super::subjects::successful;
use super::transport::versions_path;
use super::wire::Settings;
use crate::api::Level;
use crate::schema::Subject;

/// The key of the level in [`Settings`].
pub const LEVEL: &str = "compatibility";
/// The key of the compatibility policy in [`Settings`].
pub const POLICY: &str = "compatibilityPolicy";
/// The key of the mode in [`Settings`].
pub const MODE: &str = "mode";

/// The settings that an empty text removes.
const TEXT_SETTINGS: [&str; 2] = ["alias", "compatibilityGroup"];

pub(super) const VERSIONS: &str = "/subjects/{subject}/versions";

const ASSOCIATED: &str = "the subject is associated with a topic, which GET /associations/subjects/SUBJECT names; \
    delete that association once the topic is no longer used";

/// The owner of a group of settings.
#[derive(Clone, Copy, Debug)]
pub enum SettingsScope<'a> {
    Global,
    Context(&'a str),
    Subject(&'a Subject),
}

impl std::fmt::Display for SettingsScope<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            SettingsScope::Global => f.write_str("the global scope"),
            SettingsScope::Context(context) => write!(f, "context {context:?}"),
            SettingsScope::Subject(subject) => write!(f, "subject {:?}", subject.as_str()),
        }
    }
}

/// The two endpoints that store settings: `/config` and `/mode`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Section {
    Config,
    Mode,
}

/// The registry's decision on a write.
#[derive(Debug, PartialEq, Eq)]
pub enum WriteResult {
    Done,
    /// The subject or setting does not exist.
    Absent,
    /// Another schema references the subject.
    Referenced,
    ReadOnly(String),
    Rejected(String),
    /// The registry has answered with an internal error, and may or may not have applied the write.
    Failed(String),
    /// The write got no answer, and may still be applied.
    Unanswered(String),
}

pub fn level_of(settings: &Settings) -> Option<Level> {
    settings.get(LEVEL)?.as_str()?.parse().ok()
}

pub fn mode_of(settings: &Settings) -> Option<crate::api::Mode> {
    settings.get(MODE)?.as_str()?.parse().ok()
}

impl Client {
    pub(super) async fn settings_request(
        &self,
        method: &'static str,
        section: Section,
        scope: SettingsScope<'_>,
        query: &str,
        body: Option<Value>,
    ) -> Result<Reply, RegistryError> {
        let [root, template] = match section {
            Section::Config => ["/config", "/config/{subject}"],
            Section::Mode => ["/mode", "/mode/{subject}"],
        };
        let name = match scope {
            SettingsScope::Global => return self.request(Route(method, root), root, query, body).await,
            SettingsScope::Context(context) => Subject::context_prefix(context),
            SettingsScope::Subject(subject) => subject.to_string(),
        };
        let reply = self.request(Route(method, template), &format!("{root}/{}", segment(&name)), query, body).await?;
        if let SettingsScope::Subject(subject) = scope { reply.about(subject) } else { Ok(reply) }
    }

    /// A scope's own settings or, with `inherit`, its effective ones. Empty if there are none.
    pub(crate) async fn read_settings(
        &self,
        section: Section,
        scope: SettingsScope<'_>,
        inherit: bool,
    ) -> Result<Settings, RegistryError> {
        let reply = self
            .settings_request(
                "GET",
                section,
                scope,
                if inherit { crate::registry::config::EFFECTIVE } else { "" },
                None,
            )
            .await?;
        // Every registry has `/config`, but not every one has `/mode`.
        let lacks_modes = section == Section::Mode && self.confirms_missing_route(&reply).await?;
        if reply.is_not_found() || lacks_modes || reply.status == 204 {
            return Ok(Settings::new());
        }
        section_in(&reply)
    }

    /// Whether the route of these settings is missing.
    pub(crate) async fn lacks_route(&self, section: Section, scope: SettingsScope<'_>) -> Result<bool, RegistryError> {
        self.confirms_missing_route(&self.settings_request("GET", section, scope, "", None).await?).await
    }

    /// Merges settings into a scope. Null removes one.
    pub(crate) async fn put_settings(
        &self,
        section: Section,
        scope: SettingsScope<'_>,
        settings: &Settings,
    ) -> Result<WriteResult, RegistryError> {
        let settings = &self.with_effective_removals(settings.clone());
        if let (SettingsScope::Subject(subject), Some(level)) = (scope, level_of(settings)) {
            let others = settings.clone().into_iter().filter(|(name, _)| name != LEVEL).collect();
            return Ok(match self.set_config(subject, level, &others).await? {
                SetLevel::Stored => WriteResult::Done,
                SetLevel::SubjectMissing => WriteResult::Absent,
                SetLevel::ReadOnly { message } => WriteResult::ReadOnly(message),
                SetLevel::Refused { message } => WriteResult::Rejected(message),
            });
        }
        // Without force, IMPORT permanently deletes the scope's soft-deleted versions.
        let query = if settings.get(MODE).is_some_and(|mode| mode == "IMPORT") { "force=true" } else { "" };
        written(&self.settings_request("PUT", section, scope, query, Some(json!(settings))).await?)
    }

    fn with_effective_removals(&self, mut settings: Settings) -> Settings {
        if self.dialect().quirks.ignores_null_settings {
            let texts = settings.iter_mut().filter(|(name, _)| TEXT_SETTINGS.contains(&name.as_str()));
            texts.filter(|(_, value)| value.is_null()).for_each(|(_, value)| *value = json!(""));
        }
        settings
    }

    pub(crate) async fn delete_settings(
        &self,
        section: Section,
        scope: SettingsScope<'_>,
    ) -> Result<WriteResult, RegistryError> {
        written(&self.settings_request("DELETE", section, scope, "", None).await?)
    }

    /// Deletes a subject. A permanent delete needs a soft delete first.
    pub(crate) async fn delete_subject(
        &self,
        subject: &Subject,
        permanent: bool,
    ) -> Result<WriteResult, RegistryError> {
        let (path, query) =
            (format!("/subjects/{}", segment(subject.as_str())), if permanent { "permanent=true" } else { "" });
        let result = written(&self.request(Route("DELETE", "/subjects/{subject}"), &path, query, None).await?)?;
        if result != WriteResult::Referenced || permanent || !self.dialect().quirks.deleted_referrer_blocks_subject {
            return Ok(result);
        }
        for version in self.versions(subject).await? {
            let result =
                written(&self.request(Route::DELETE_VERSION, &format!("{path}/versions/{version}"), "", None).await?)?;
            if result != WriteResult::Done {
                return Ok(result);
            }
        }
        Ok(WriteResult::Done)
    }

    /// The highest version number, including soft-deleted versions.
    pub(crate) async fn highest_version(&self, subject: &Subject) -> Result<Option<i64>, RegistryError> {
        Ok(self.versions_with_deleted(subject).await?.into_iter().max())
    }

    /// The version numbers, including those of soft-deleted versions.
    pub(crate) async fn versions_with_deleted(&self, subject: &Subject) -> Result<Vec<i64>, RegistryError> {
        self.list(VERSIONS, &versions_path(subject, None), "deleted=true").await
    }

    /// Gets a JSON list. Empty if the subject or the id does not exist. Every registry lists versions, but may lack another route.
    pub(super) async fn list<T: serde::de::DeserializeOwned>(
        &self,
        template: &'static str,
        path: &str,
        query: &str,
    ) -> Result<Vec<T>, RegistryError> {
        let reply = self.get(Route("GET", template), path, query).await?;
        match reply.status {
            200 => reply.list(),
            _ if reply.is_not_found() => Ok(Vec::new()),
            _ if template != VERSIONS && self.confirms_missing_route(&reply).await? => Ok(Vec::new()),
            _ => Err(reply.error()),
        }
    }
}

/// The settings in a response, with the level under the name that requests use.
pub(super) fn section_in(reply: &Reply) -> Result<Settings, RegistryError> {
    let mut settings: Settings = successful(reply)?;
    if let Some(level) = settings.remove("compatibilityLevel") {
        settings.insert("compatibility".to_owned(), level);
    }
    settings.retain(|_, value| !value.is_null());
    Ok(settings)
}

pub(super) fn written(reply: &Reply) -> Result<WriteResult, RegistryError> {
    match (reply.status, reply.code()) {
        (200..300, _) => Ok(WriteResult::Done),
        (_, Some(40401 | 40404 | 40408 | 40409)) => Ok(WriteResult::Absent),
        (_, Some(42206)) => Ok(WriteResult::Referenced),
        (_, Some(40904 | 40905 | 40908)) => Ok(WriteResult::Rejected(ASSOCIATED.to_owned())),
        (_, Some(42205)) if reply.message().contains("read-only") => Ok(WriteResult::ReadOnly(reply.short_message())),
        _ if reply.rejects_content() || reply.is_known_conflict() || reply.is_not_found() => {
            Ok(WriteResult::Rejected(reply.summary()))
        }
        // Karapace cannot set a mode, and not every release can remove a global setting.
        _ if reply.is_missing_route() && reply.has_registry_body() => Ok(WriteResult::Rejected(reply.summary())),
        _ if reply.is_candidate_failure() => Ok(WriteResult::Failed(reply.summary())),
        _ => Err(reply.write_error()),
    }
}
