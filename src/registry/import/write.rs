//! One write of a restore, and its request.

use std::fmt;
use std::sync::Arc;

use serde_json::{Value, json};

use super::apicurio::{self, Bundle};
use crate::registry::admin::{MODE, Section, WriteResult, written};
use crate::registry::archive::apicurio::{DEFAULT_GROUP, NATIVE};
use crate::registry::archive::model::{Addressed, ArchivedVersion, VersionKey, describe_scope};
use crate::registry::base_url::segment;
use crate::registry::calls::Route;
use crate::registry::client::Client;
use crate::registry::error::RegistryError;
use crate::registry::settings::Settings;
use crate::registry::transport::versions_path;
use crate::registry::wire::RegisteredBody;
use crate::schema::Subject;

const ALREADY_SOFT_DELETED: i64 = 40406;

#[derive(Clone, Debug, PartialEq)]
pub enum Write {
    /// Sets a scope's own mode, or removes it.
    Mode {
        scope: String,
        mode: Option<String>,
    },
    Config {
        scope: String,
        config: Settings,
    },
    /// Imports a version as a live one. Its subject must be in IMPORT mode.
    Import(Arc<ArchivedVersion>),
    SoftDelete(VersionKey),
    /// Imports versions through Apicurio's native API.
    Bundle(Bundle),
    /// Creates the next version of a subject through that API. It gets the id that Apicurio has for its text.
    Append(Arc<ArchivedVersion>),
}

/// The registry's answer. Success proves nothing until the write has been read back.
#[derive(Debug, PartialEq)]
pub enum Answer {
    Accepted,
    Rejected(String),
    /// The account may not make this write.
    Forbidden(String),
    /// The registry ignored the id, and stored the version under this one.
    OtherId(i64),
}

impl fmt::Display for Write {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Write::Mode { scope, mode: Some(mode) } => write!(f, "set the mode of {} to {mode}", describe_scope(scope)),
            Write::Mode { scope, mode: None } => write!(f, "remove the mode of {}", describe_scope(scope)),
            Write::Config { scope, config } => {
                write!(f, "set the config of {} to {}", describe_scope(scope), json!(config))
            }
            Write::Import(version) => write!(f, "import {} with id {}", version.key(), version.id),
            Write::SoftDelete(key) => write!(f, "soft-delete {key}"),
            Write::Bundle(bundle) => {
                let noun = if bundle.has_only_texts { "text" } else { "version" };
                let count = bundle.versions.len();
                write!(f, "import {count} {noun}{} through the native API", if count == 1 { "" } else { "s" })
            }
            Write::Append(version) => write!(f, "create {} with id {}", version.key(), version.id),
        }
    }
}

impl Client {
    pub(crate) async fn send_write(&self, write: &Write) -> Result<Answer, RegistryError> {
        match self.answer_to(write).await {
            Err(RegistryError::Forbidden { status, message, .. }) => {
                let reason = format!("access is denied ({status}): {message}");
                Ok(Answer::Forbidden(format!("{}; give this account that right", reason.trim_end_matches([' ', '.']))))
            }
            Err(RegistryError::SubjectRefused { why, .. }) => {
                Ok(Answer::Rejected(format!("its name is refused: {why}")))
            }
            answer => answer,
        }
    }

    async fn answer_to(&self, write: &Write) -> Result<Answer, RegistryError> {
        let unaddressable = || Ok(Answer::Rejected("its subject name cannot be put in a URL".to_owned()));
        let written = match write {
            Write::Mode { scope, mode } => {
                let Some(addressed) = Addressed::parse(scope) else { return unaddressable() };
                let settings = mode.as_ref().map(|mode| Settings::from([(MODE.to_owned(), json!(mode))]));
                match settings {
                    Some(settings) => self.put_settings(Section::Mode, addressed.scope(), &settings).await?,
                    None => self.delete_settings(Section::Mode, addressed.scope()).await?,
                }
            }
            Write::Config { scope, config } => {
                let Some(addressed) = Addressed::parse(scope) else { return unaddressable() };
                self.put_settings(Section::Config, addressed.scope(), config).await?
            }
            Write::Import(version) => {
                let Ok(subject) = Subject::parse(&version.subject) else { return unaddressable() };
                return self.import(&subject, version).await;
            }
            Write::SoftDelete(key) => {
                let Ok(subject) = Subject::parse(&key.subject) else { return unaddressable() };
                let path = versions_path(&subject, Some(&key.version.to_string()));
                let reply = self.request(Route::DELETE_VERSION, &path, "", None).await?;
                // A request of an interrupted run may have arrived late.
                if reply.code() == Some(ALREADY_SOFT_DELETED) { WriteResult::Done } else { written(&reply)? }
            }
            Write::Bundle(bundle) => return self.import_bundle(bundle).await,
            Write::Append(version) => return self.append(version).await,
        };
        Ok(match written {
            WriteResult::Done => Answer::Accepted,
            WriteResult::Absent if matches!(write, Write::Mode { mode: None, .. }) => Answer::Accepted,
            WriteResult::Absent => Answer::Rejected("it does not exist".to_owned()),
            WriteResult::Referenced => Answer::Rejected("a live version references it".to_owned()),
            WriteResult::ReadOnly(why)
            | WriteResult::Rejected(why)
            | WriteResult::Failed(why)
            | WriteResult::Unanswered(why) => Answer::Rejected(why),
        })
    }

    async fn import(&self, subject: &Subject, version: &ArchivedVersion) -> Result<Answer, RegistryError> {
        let mut body = json!({
            "id": version.id,
            "version": version.version,
            "schemaType": version.schema_type,
            "schema": version.schema,
        });
        let references = version.references.iter().map(|reference| {
            let referenced = self.spelling(subject, &reference.subject);
            json!({"name": reference.name, "subject": referenced, "version": reference.version})
        });
        let references = (!version.references.is_empty()).then(|| references.collect::<Value>());
        let optional = [("references", &references), ("metadata", &version.metadata), ("ruleSet", &version.rule_set)];
        for (key, value) in optional {
            if let Some(value) = value {
                body[key] = value.clone();
            }
        }
        let query = if version.normalize { "normalize=true" } else { "" };
        let reply = self.request(Route::REGISTER, &versions_path(subject, None), query, Some(body)).await?;
        match reply.status {
            200..300 => {
                let id = reply.object::<RegisteredBody>().map_err(|_| reply.unreadable_write())?.id;
                Ok(if id == version.id { Answer::Accepted } else { Answer::OtherId(id) })
            }
            // Confluent Cloud's quota.
            422 if reply.code() == Some(403) => Ok(Answer::Rejected(reply.about_schema())),
            _ if reply.rejects_content() || reply.is_known_conflict() => Ok(Answer::Rejected(reply.about_schema())),
            _ => Err(reply.write_error()),
        }
    }

    async fn append(&self, version: &ArchivedVersion) -> Result<Answer, RegistryError> {
        let group = self.group()?;
        let path = format!("{NATIVE}/groups/{}/artifacts", segment(group.as_deref().unwrap_or(DEFAULT_GROUP)));
        let body = apicurio::new_version(version, group.as_deref());
        let route = Route("POST", "/groups/{group}/artifacts");
        let reply = self.send_native(route, &path, "ifExists=CREATE_VERSION", &body).await?;
        match reply.status {
            200..300 => {
                let created = reply.object::<Value>().map_err(|_| reply.unreadable_write())?;
                let id = created["version"]["contentId"].as_i64().ok_or_else(|| reply.unreadable_write())?;
                Ok(if id == version.id { Answer::Accepted } else { Answer::OtherId(id) })
            }
            400 | 409 | 500 => apicurio::refusal(&reply.body).map(Answer::Rejected).ok_or_else(|| reply.write_error()),
            _ => Err(reply.write_error()),
        }
    }

    async fn import_bundle(&self, bundle: &Bundle) -> Result<Answer, RegistryError> {
        let zip = match apicurio::zip(bundle, self.group()?.as_deref()) {
            Ok(zip) => zip,
            Err(error) => return Ok(Answer::Rejected(format!("cannot build the ZIP file: {error}"))),
        };
        let (route, path) = (Route("POST", "/admin/import"), format!("{NATIVE}/admin/import"));
        let reply = self.upload(route, &path, "requireEmptyRegistry=false", zip, bundle.has_global_ids()).await?;
        match reply.status {
            200..300 => Ok(Answer::Accepted),
            400 | 409 | 500 => apicurio::refusal(&reply.body).map(Answer::Rejected).ok_or_else(|| reply.write_error()),
            _ => Err(reply.write_error()),
        }
    }
}
