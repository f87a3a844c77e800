//! The subject and the candidate of one reconcile, with the registry session that serves them.

use std::sync::Arc;

use super::Observed;
use super::contract::{accepted, completed};
use super::timeouts::TimedOut;
use crate::api::{Level, ReferenceStatus, Schema, SchemaType};
use crate::reconcile::connection::subject_lock::SubjectGuard;
use crate::reconcile::connection::version_cache::PLANNED_ID;
use crate::reconcile::history::references::{self, NamedReference, Unresolved};
use crate::reconcile::history::{self, History, Texts};
use crate::reconcile::{Env, Result, Session, key_of};
use crate::registry::contract::Contract;
use crate::registry::own_config::OwnConfig;
use crate::registry::settings::{Settings, next_property};
use crate::registry::{Candidate, Lookup, RegistryError, Stored, StoredReference, Submission};
use crate::schema::{CanonicalForm, Subject, Version};
use crate::sync::lock;

/// The metadata property that lists the field names which `validateFields` forbids.
pub const RESERVED: &str = "confluent:reserved";

fn reserved_names(contract: &Contract) -> Option<String> {
    contract.get("metadata")?["properties"][RESERVED].as_str().map(str::to_owned)
}

/// The level that a Schema, or else its SubjectConfig, declares.
pub fn declared_level_of(schema: &Schema, env: &Env) -> Option<Level> {
    let of_config = || env.with_config(&env.config_of(&key_of(schema))?, |config| config.spec.compatibility)?;
    schema.spec.compatibility.or_else(of_config)
}

/// Where and what to register.
pub struct Target {
    pub session: Session,
    pub subject: Subject,
    pub candidate: Candidate,
    /// The declared metadata and rule set.
    pub contract: Contract,
    /// Whether the schema describes record keys, as opposed to values.
    pub is_key: bool,
    /// Whether a manifest without a status is assumed to have registered the latest version.
    pub is_assumed_owner: bool,
    /// The settings that a dry run would write first.
    pub planned: Settings,
    /// The subject's own config, as it was read with its level. None once this reconcile may have changed it.
    pub own_config: std::sync::Mutex<Option<OwnConfig>>,
    /// The level that a resource declares for the subject.
    pub declared_level: Option<Level>,
    /// The result of [`Target::effective_settings`].
    pub known_settings: std::sync::Mutex<Option<Settings>>,
    /// The live versions, if a command has listed them since it last read the latest one.
    pub known_versions: std::sync::Mutex<Option<Vec<Version>>>,
    /// The candidate's direct references.
    pub references: Vec<ReferenceStatus>,
    /// The canonical form of the candidate and its references.
    pub form: Arc<CanonicalForm>,
    /// The form in which the registry stores the candidate, if that is known to be another one.
    pub spelling: std::sync::OnceLock<CanonicalForm>,
    /// The inputs of the first compatibility check, kept to show a violation in its source text.
    pub compared: std::sync::OnceLock<Arc<crate::reconcile::schema::evaluate::ComparisonInput>>,
    /// False if requests with this text keep timing out, so that it is no longer sent.
    pub may_send: bool,
    pub timed_out: TimedOut,
    /// Excludes other reconciles of the subject.
    pub _lock: SubjectGuard,
}

/// The part of a [`Target`] that its level needs. It exists without a usable text.
#[derive(Clone, Copy)]
pub struct LevelTarget<'a> {
    pub session: &'a Session,
    pub subject: &'a Subject,
    pub own_config: &'a std::sync::Mutex<Option<OwnConfig>>,
    pub declared_level: Option<Level>,
    pub planned: &'a Settings,
}

impl Target {
    pub fn for_level(&self) -> LevelTarget<'_> {
        let Target { session, subject, own_config, planned, .. } = self;
        LevelTarget { session, subject, own_config, declared_level: self.declared_level, planned }
    }

    /// The live versions of the subject.
    pub async fn versions(&self) -> Result<Vec<Version>> {
        self.session.connection.versions(&self.subject).await
    }

    /// One version of the subject, if it is live.
    pub async fn version(&self, version: Version) -> Result<Option<Stored>> {
        self.session.connection.version(&self.subject, version).await
    }

    /// The metadata and rule set of a version.
    pub async fn stored_contract(&self, version: Version) -> Result<Contract> {
        self.session.connection.contract(&self.subject, version).await
    }

    /// The contract for a register request. Has only the parts that the registry accepts.
    pub async fn contract_to_send(&self, observed: &Observed) -> Result<Contract> {
        let contract = accepted(&self.contract, self.session.connection.contracts());
        Ok(match observed.latest() {
            Some(latest) if !contract.is_empty() => {
                completed(&contract, &self.stored_contract(latest.version).await?, &observed.contract.undeclared)
            }
            _ => contract,
        })
    }

    /// The settings in force for the subject. They are read once, and again after this reconcile has written its level.
    pub async fn effective_settings(&self) -> Result<Settings> {
        if let Some(known) = lock(&self.known_settings).clone() {
            return Ok(known);
        }
        let Session { env, server, connection, .. } = &self.session;
        // The Schemas of a command share their reads of the global config.
        let is_probed = !env.run.watches_resources && self.subject.context().is_none() && server.global.level.is_some();
        let settings = if is_probed {
            self.own_or_parent_settings().await?
        } else {
            connection.effective_settings(&self.subject).await?
        };
        *lock(&self.known_settings) = Some(settings.clone());
        Ok(settings)
    }

    /// The settings in force for the subject. One without a config needs no request of its own.
    async fn own_or_parent_settings(&self) -> Result<Settings> {
        let connection = &self.session.connection;
        if let Some(in_force) = lock(&self.own_config).as_ref().and_then(|own| own.in_force.clone()) {
            return Ok(in_force);
        }
        let inherits =
            connection.has_settings() && lock(&self.own_config).as_ref().is_some_and(|own| own.settings.is_empty());
        if inherits && let Some(parent) = self.session.parent_config(&self.subject).await? {
            return Ok(parent);
        }
        connection.effective_settings(&self.subject).await
    }

    /// The field names that the next version would reserve. None if `validateFields` is off, or if neither the latest
    /// nor the next version reserves any.
    pub async fn reserved_fields(&self, observed: &Observed, planned: &Settings) -> Result<Option<String>> {
        let mut settings = self.own_or_parent_settings().await?;
        settings.extend(planned.clone());
        if settings.get("validateFields") != Some(&true.into()) {
            return Ok(None);
        }

        let stored = match observed.latest() {
            Some(latest) => reserved_names(&self.stored_contract(latest.version).await?),
            None => None,
        };
        let sent = self.contract_to_send(observed).await?;
        // A request without metadata inherits that of the latest version.
        let own = if sent.contains_key("metadata") { reserved_names(&sent) } else { stored.clone() };
        match next_property(&settings, RESERVED, own) {
            // The next version drops all reserved names.
            None if stored.is_some() => Ok(Some(String::new())),
            names => Ok(names),
        }
    }

    /// Asks the registry which version equals the candidate with these references.
    pub async fn lookup(&self, references: &[ReferenceStatus]) -> Result<Option<Version>> {
        self.lookup_with(references, None).await
    }

    /// [`Target::lookup`] for a version with this contract.
    pub async fn lookup_with(
        &self,
        references: &[ReferenceStatus],
        contract: Option<&Contract>,
    ) -> Result<Option<Version>> {
        if !self.may_send || self.follows_assumed_version() {
            return Ok(None);
        }
        let connection = &self.session.connection;
        let submission = Submission { references, contract, ..self.submission() };
        let normalize = self.candidate.normalize.unwrap_or(false);
        // Try both normalize settings, because a lookup with one can miss a version that was stored with the other.
        for normalize in [normalize, !normalize] {
            let result = connection.lookup(&self.subject, submission, normalize).await;
            self.timed_out.record(&result);
            // The register call will hit the same error, and its failures are counted.
            if let Err(RegistryError::CandidateFailed { .. }) = result {
                break;
            }
            match result.map_err(|error| connection.describe(&error))? {
                Lookup::Found(version) => return Ok(Some(version)),
                Lookup::Absent => {}
                Lookup::Invalid(_) => break,
            }
        }
        Ok(None)
    }

    /// Whether the spec is a JSON Schema of a draft that the registry cannot compare.
    pub fn has_unsupported_draft(&self) -> bool {
        let uses = |draft| self.candidate.text.contains(&format!("json-schema.org/draft/{draft}/schema"));
        self.session.quirks().fails_on_newer_drafts
            && self.candidate.schema_type == SchemaType::Json
            && (uses("2019-09") || uses("2020-12"))
    }

    /// Whether a Protobuf import is referenced at the version that a lookup of its text returns, as serializers do. The
    /// candidate may then equal an older version, so the registry must be able to make that one the latest again.
    pub(crate) fn references_by_lookup(&self) -> bool {
        self.candidate.schema_type == SchemaType::Protobuf
            && self.session.quirks().normalizes_like_confluent
            && self.session.connection.capabilities().make_latest
    }

    /// Whether it references a version that a dry run only planned. The registry can neither look it up nor check it.
    pub fn has_planned_reference(&self) -> bool {
        self.references.iter().any(|reference| reference.id == PLANNED_ID.0)
    }

    /// Whether a dry run only assumes the subject's latest version, so that the registry cannot compare with it.
    pub(crate) fn follows_assumed_version(&self) -> bool {
        !self.session.connection.assumed_versions(&self.subject).is_empty()
    }

    /// The versions that the candidate is compared with.
    pub async fn history(&self, texts: &mut Texts) -> Result<History> {
        let known = lock(&self.known_versions).clone();
        let live = match known {
            Some(known) => known,
            None => self.versions().await?,
        };
        let mut settings = self.effective_settings().await?;
        settings.extend(self.planned.clone());
        let history = history::read_versions(&self.session.connection, &self.subject, &live, texts).await?;
        Ok(history.compared_under(&settings, self.contract.get("metadata"), self.session.quirks().policy_of_logical()))
    }

    pub fn submission(&self) -> Submission<'_> {
        Submission { candidate: &self.candidate, references: &self.references, contract: None }
    }

    /// The candidate as a version of the subject. It may not be registered yet, so its number and id mean nothing.
    pub fn as_stored(&self) -> Stored {
        Stored {
            subject: self.subject.without_default_context().to_owned(),
            version: Version::FIRST,
            id: PLANNED_ID,
            schema_type: self.candidate.schema_type,
            text: self.candidate.text.clone(),
            references: self.stored_references(),
            properties: Default::default(),
        }
    }

    /// The direct references, as the registry would store them.
    pub fn stored_references(&self) -> Vec<StoredReference> {
        let all = self.references.iter().cloned();
        all.map(|reference| StoredReference {
            name: reference.name,
            subject: reference.subject,
            version: Version::new(reference.version),
        })
        .collect()
    }

    /// Every version that the candidate references, directly or indirectly. The outer error is transient, and the inner
    /// one says why a reference cannot be resolved.
    pub async fn referenced(&self) -> Result<Result<Vec<NamedReference>, Unresolved>> {
        references::resolve(self.subject.as_str(), &self.stored_references(), &self.session.connection, None).await
    }
}
