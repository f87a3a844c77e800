//! Compatibility levels and modes: of a subject, and of the registry as a whole.

use std::fmt;

use super::base_url::segment;
use super::calls::Route;
use super::client::Client;
use super::error::{Problem, RegistryError};
use super::products::Capabilities;
use super::reply::Reply;
use super::server_info::GlobalSettings;
use super::subjects::successful;
use super::wire::{LevelBody, ModeBody, SetLevelBody, Settings};
use crate::api::{Level, Mode};
use crate::schema::Subject;

/// Requests the effective value, including an inherited one.
pub(super) const EFFECTIVE: &str = "defaultToGlobal=true";

/// The effective level of a subject.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LevelInForce {
    /// The level.
    pub level: Level,
    /// Its source.
    pub source: LevelSource,
    /// The subject's own level. One that the registry does not tell from an inherited one counts as set, and has the source
    /// `Global`: NONE on Apicurio, and BACKWARD where Confluent merges scopes.
    pub own: Option<Level>,
}

impl LevelInForce {
    /// Whether the subject follows its parent scope. An own level that cannot be seen is only assumed if it is NONE.
    pub(crate) fn is_inherited(self) -> bool {
        self.own.is_none() || (self.source == LevelSource::Global && self.level != Level::None)
    }
}

/// The source of an effective level.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LevelSource {
    /// The subject's own.
    Subject,
    /// The global or context config.
    Global,
    /// Nothing is set or reported, so BACKWARD is assumed.
    RegistryDefault,
    /// A declared level that is not written because of `management: Observe`.
    Planned,
}

impl fmt::Display for LevelSource {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            LevelSource::Subject => "Subject",
            LevelSource::Global => "Global",
            LevelSource::RegistryDefault => "RegistryDefault",
            LevelSource::Planned => "Planned",
        })
    }
}

/// Confluent's comparison settings besides the level.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Comparison {
    /// Whether JSON Schema's content models may be opened and closed: the policy is LENIENT, or one that may include it.
    pub is_lenient: bool,
    /// The name of the policy, if it adds the checks for Flink and Iceberg.
    pub logical_policy: Option<&'static str>,
    /// The metadata property that partitions versions into compatibility groups.
    pub group: Option<String>,
}

/// The result of a config write.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SetLevel {
    /// The write was accepted.
    Stored,
    /// The subject needs a version first.
    SubjectMissing,
    /// The registry or the subject is read-only.
    ReadOnly {
        /// The registry's message.
        message: String,
    },
    /// The value was rejected.
    Refused {
        /// The registry's message.
        message: String,
    },
}

impl Client {
    /// Sets a subject's level. After [`RegistryError::OutcomeUnknown`], read it back before retrying.
    /// [`Client::set_level`], with other settings in the same request.
    pub async fn set_config(
        &self,
        subject: &Subject,
        level: Level,
        settings: &Settings,
    ) -> Result<SetLevel, RegistryError> {
        let mut reply = self.put_level(subject, level, settings).await?;
        // Apicurio returns 409/0 "rule already exists" for concurrent writes.
        if reply.status == 409 && reply.code() == Some(0) {
            reply = self.put_level(subject, level, settings).await?;
        }
        let message = || reply.short_message();
        match (reply.status, reply.code()) {
            (200..300, _) => Ok(SetLevel::Stored),
            (404, Some(40401)) if self.dialect().quirks.not_found_may_be_forbidden => Err(reply.denied()),
            (404, _) if reply.is_not_found() => Ok(SetLevel::SubjectMissing),
            (422, Some(42205)) => Ok(SetLevel::ReadOnly { message: message() }),
            // Apicurio's read-only storage has no error code.
            (409, _) if reply.message().contains("read-only") => Ok(SetLevel::ReadOnly { message: message() }),
            _ if reply.rejects_content() => Ok(SetLevel::Refused { message: reply.summary() }),
            // Apicurio before 3.3 fails on a level that it does not know.
            (500, _) if reply.is_candidate_failure() && self.dialect().quirks.unknown_level_is_500 => {
                Ok(SetLevel::Refused { message: reply.summary() })
            }
            _ => Err(reply.write_error()),
        }
    }

    async fn put_level(&self, subject: &Subject, level: Level, settings: &Settings) -> Result<Reply, RegistryError> {
        let body = SetLevelBody { compatibility: level.to_string(), settings: settings.clone() };
        self.send_json(Route::SET_LEVEL, &format!("/config/{}", segment(subject.as_str())), "", &body)
            .await?
            .about(subject)
    }

    /// The effective mode of a subject. Makes no request if the registry does not enforce modes.
    pub async fn mode(&self, subject: &Subject) -> Result<Mode, RegistryError> {
        if !self.capabilities().enforces_mode {
            return Ok(Mode::Readwrite);
        }
        let reply =
            self.get_of(subject, Route::GET_MODE, &format!("/mode/{}", segment(subject.as_str())), EFFECTIVE).await?;
        if reply.status == 204 || self.confirms_missing_route(&reply).await? {
            // A gateway's page says nothing about later requests.
            if reply.is_from_registry() || reply.has_registry_body() {
                self.update(|known| known.enforces_mode = false);
            }
            return Ok(Mode::Readwrite);
        }
        // If the account may not read the mode, the write itself reports a read-only subject.
        if reply.is_not_found() || reply.status == 403 {
            return Ok(Mode::Readwrite);
        }
        mode_in(&reply)
    }

    /// The registry-wide settings.
    pub async fn global(&self) -> Result<GlobalSettings, RegistryError> {
        self.global_of(&self.capabilities()).await
    }

    pub(super) async fn global_of(&self, capabilities: &Capabilities) -> Result<GlobalSettings, RegistryError> {
        // Only `defaultToGlobal` reveals a level set on Confluent's `:.__GLOBAL:` context.
        let reply = self.get(Route::GET_GLOBAL_LEVEL, "/config", EFFECTIVE).await?;
        // An account may write subjects without access to the global config.
        let level = if reply.status == 403 { None } else { Some(level_in(&reply)?) };
        let mode = if capabilities.enforces_mode { self.global_mode().await? } else { Mode::Readwrite };
        Ok(GlobalSettings { level, mode })
    }

    async fn global_mode(&self) -> Result<Mode, RegistryError> {
        let reply = self.get(Route::GET_GLOBAL_MODE, "/mode", EFFECTIVE).await?;
        if has_no_modes(&reply) || reply.is_not_found() || reply.status == 403 {
            return Ok(Mode::Readwrite);
        }
        mode_in(&reply)
    }
}

/// Whether the response means that the registry has no mode API. Apicurio 3.0.9 returns 204 or 404, others 405.
fn has_no_modes(reply: &Reply) -> bool {
    reply.status == 204 || reply.is_missing_route()
}

pub(super) fn level_in(reply: &Reply) -> Result<Level, RegistryError> {
    let body: LevelBody = successful(reply)?;
    let word = body.compatibility_level.or(body.compatibility).unwrap_or_default();
    word.parse().map_err(|_| reply.unexpected(Problem::NotTheJson(reply.status, "unknown level".to_owned())))
}

fn mode_in(reply: &Reply) -> Result<Mode, RegistryError> {
    let body: ModeBody = successful(reply)?;
    body.mode.parse().map_err(|_| reply.unexpected(Problem::NotTheJson(reply.status, "unknown mode".to_owned())))
}
