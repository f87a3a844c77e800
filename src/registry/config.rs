//! Compatibility levels and modes: of a subject, and of the registry as a whole.

use std::fmt;

use super::base_url::segment;
use super::calls::Route;
use super::client::Client;
use super::error::{Problem, RegistryError};
use super::reply::Reply;
use super::server_info::Capabilities;
use super::settings::Settings;
use super::subjects::successful;
use super::wire::{LevelBody, ModeBody, SetLevelBody};
use crate::api::{Level, Mode};
use crate::schema::Subject;

/// Asks a registry for what is in force, not only for what is set right there.
pub(super) const EFFECTIVE: &str = "defaultToGlobal=true";

/// The settings of a registry as a whole.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct GlobalSettings {
    /// The level of subjects without one of their own; none if the registry does not say.
    pub level: Option<Level>,
    /// What the registry lets clients do; READWRITE where it has no modes or does not enforce them.
    pub mode: Mode,
}

/// The level that a subject's next version is held to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LevelInForce {
    /// The level.
    pub level: Level,
    /// Where it comes from.
    pub source: LevelSource,
    /// The subject's own level. A registry that answers NONE for both "unset" and "NONE" (Apicurio) counts as set.
    pub own: Option<Level>,
}

/// Where a level comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LevelSource {
    /// The subject's own.
    Subject,
    /// Above the subject: the registry's, or its context's.
    Global,
    /// Nothing is set, and the registry does not say what then holds: BACKWARD, which all of them start with.
    RegistryDefault,
    /// A SubjectConfig's, which `management: Observe` keeps from being set.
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

/// How a subject's versions are compared, apart from the level. Confluent alone lets that be set.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Comparison {
    /// Whether JSON Schema's content models may be opened and closed (`compatibilityPolicy: LENIENT`).
    pub is_lenient: bool,
    /// The property of a version's metadata whose value tells which versions are compared with each other.
    pub group: Option<String>,
}

/// What the registry did with a level.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SetLevel {
    /// It stored it.
    Stored,
    /// It takes no level before the subject's first version.
    SubjectMissing,
    /// The registry, or the subject, takes no writes now.
    ReadOnly {
        /// In its words.
        message: String,
    },
    /// It does not take this level.
    Refused {
        /// In its words.
        message: String,
    },
}

impl Client {
    /// Gives a subject a level of its own.
    ///
    /// An error of kind [`RegistryError::OutcomeUnknown`] means that it may have been stored: read it back first.
    pub async fn set_level(&self, subject: &Subject, level: Level) -> Result<SetLevel, RegistryError> {
        self.set_config(subject, level, &Settings::new()).await
    }

    /// [`Client::set_level`], with other settings in the same request.
    pub(crate) async fn set_config(
        &self,
        subject: &Subject,
        level: Level,
        settings: &Settings,
    ) -> Result<SetLevel, RegistryError> {
        let mut reply = self.put_level(subject, level, settings).await?;
        // Apicurio answers 409/0 "rule already exists" to one of two that set a level at the same moment.
        if reply.status == 409 && reply.code() == Some(0) {
            reply = self.put_level(subject, level, settings).await?;
        }
        let message = || reply.short_message();
        match (reply.status, reply.code()) {
            (200..300, _) => Ok(SetLevel::Stored),
            (404, Some(40401)) if self.capabilities().not_found_may_be_forbidden => {
                Err(RegistryError::Forbidden { host: reply.host.clone(), status: reply.status, message: message() })
            }
            (404, _) if reply.is_not_found() => Ok(SetLevel::SubjectMissing),
            (422, Some(42205)) => Ok(SetLevel::ReadOnly { message: message() }),
            // Only its words tell a read-only storage of Apicurio.
            (409, _) if reply.message().contains("read-only") => Ok(SetLevel::ReadOnly { message: message() }),
            (400 | 422, _) => Ok(SetLevel::Refused { message: reply.told() }),
            // Apicurio before 3.3 fails on a level that it does not know.
            (500, _) if reply.is_candidate_failure() && self.capabilities().unknown_level_is_500 => {
                Ok(SetLevel::Refused { message: reply.told() })
            }
            _ => Err(reply.write_error()),
        }
    }

    async fn put_level(&self, subject: &Subject, level: Level, settings: &Settings) -> Result<Reply, RegistryError> {
        let body = SetLevelBody { compatibility: level.to_string(), settings: settings.clone() };
        self.send_json(Route::SetLevel, &format!("/config/{}", segment(subject.as_str())), "", &body)
            .await?
            .about(subject)
    }

    /// What a subject may be used for: its own mode, or the one above it. No call is made where modes are known not to be
    /// enforced.
    pub async fn mode(&self, subject: &Subject) -> Result<Mode, RegistryError> {
        if !self.capabilities().enforces_mode {
            return Ok(Mode::Readwrite);
        }
        let reply =
            self.get_of(subject, Route::GetMode, &format!("/mode/{}", segment(subject.as_str())), EFFECTIVE).await?;
        if has_no_modes(&reply) {
            self.update(|known| known.enforces_mode = false);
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
        // Of what is in force: a level set for all contexts of Confluent (`:.__GLOBAL:`) shows only so.
        let reply = self.get(Route::GetGlobalLevel, "/config", EFFECTIVE).await?;
        // Who may write a subject need not be allowed to read this.
        let level = if reply.status == 403 { None } else { Some(level_in(&reply)?) };
        let mode = if capabilities.enforces_mode { self.global_mode().await? } else { Mode::Readwrite };
        Ok(GlobalSettings { level, mode })
    }

    async fn global_mode(&self) -> Result<Mode, RegistryError> {
        let reply = self.get(Route::GetGlobalMode, "/mode", EFFECTIVE).await?;
        if has_no_modes(&reply) || reply.is_not_found() || reply.status == 403 {
            return Ok(Mode::Readwrite);
        }
        mode_in(&reply)
    }
}

/// Apicurio 3.0.9 answers 204, or 404; others 405.
fn has_no_modes(reply: &Reply) -> bool {
    reply.status == 204 || reply.is_missing_route()
}

pub(super) fn level_in(reply: &Reply) -> Result<Level, RegistryError> {
    let body: LevelBody = successful(reply)?;
    let word = body.compatibility_level.or(body.compatibility).unwrap_or_default();
    word.parse().map_err(|_| reply.unexpected(Problem::NotTheJson(reply.status, "no level that is known".to_owned())))
}

fn mode_in(reply: &Reply) -> Result<Mode, RegistryError> {
    let body: ModeBody = successful(reply)?;
    body.mode
        .parse()
        .map_err(|_| reply.unexpected(Problem::NotTheJson(reply.status, "no mode that is known".to_owned())))
}
