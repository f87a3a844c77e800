//! Checks whether a producer that is built from the spec would find its schema in the registry. Reads only.
//!
//! With `auto.register.schemas=false`, a serializer looks its schema up, and fails on a miss. That can happen
//! although the schema is registered, for example if it was stored normalized. For a registered spec, this module sends
//! the serializer's requests. For a pending one, it predicts the result from the texts.
//!
//! `LookupResult` is a result whose error means that the registry could not be asked, or did not answer.

use super::hidden_versions;
use crate::api::{ManagedKind, Schema, SchemaType};
use crate::reconcile::producer::java_strings::{change_of_java_strings, has_java_strings};
use crate::reconcile::producer::lookup::{self, Answer, LookupResult, NoAnswerReason};
use crate::reconcile::producer::obstacle::LookupProblem;
use crate::reconcile::producer::requests::Requests;
use crate::reconcile::producer::running_builds::{NORMALIZE, contract_setting, is_import_path, normalizes};
use crate::reconcile::schema::observed::{Findability, Latest};
use crate::reconcile::schema::{Observed, SchemaState, Target};
use crate::reconcile::{key_of, settings};
use crate::registry::Stored;
use crate::registry::settings::Settings;

/// Lists the obstacles that would make a producer's lookup fail.
pub async fn observe(
    schema: &Schema,
    observed: &Observed,
    target: &Target,
    was_just_registered: bool,
    state: &mut SchemaState,
) -> LookupResult<Findability> {
    let session = &target.session;
    let requests = lookup::requests_for(session, target.as_stored()).await?;
    let producer = Producer { target, requests, declared: declared_settings(schema, target) };
    let mut found = match observed.latest() {
        latest if producer.format() == SchemaType::Protobuf && !producer.is_on_confluent() => producer.needs_id(latest),
        Some(latest) if latest.is_spec() && !observed.settings.normalize_due => {
            producer.check_registered(latest, was_just_registered).await?
        }
        latest => producer.check_candidate(latest).await?,
    };
    let is_declared =
        |subject: &str| !session.env.claimants(ManagedKind::Schema, subject, &session.registry_id()).is_empty();
    if let Some(miss) = producer.missed_avro_references(observed.latest()) {
        // No spelling would be found.
        found.obstacles.retain(|obstacle| !matches!(obstacle, LookupProblem::Respelled { .. }));
        found.obstacles.push(miss);
    }
    let is_registered = observed.latest().is_some_and(|latest| latest.is_spec() && latest.has_java_strings);
    if is_registered
        && producer.format() == SchemaType::Avro
        && !found.obstacles.contains(&LookupProblem::SomeJavaStrings)
    {
        found.obstacles.push(LookupProblem::JavaStringsRegistered);
    }
    found.obstacles.extend(hidden_versions::observe(observed, target, state).await?);
    found.obstacles.extend(producer.requests.messages_without_subject(is_declared));
    Ok(found)
}

/// The settings that the resources give the subject. In a dry run, the registry may not have them yet.
fn declared_settings(schema: &Schema, target: &Target) -> Settings {
    let env = &target.session.env;
    let mut all = settings::declared(&target.session.connection.resource.spec.global);
    if let Some(key) = env.config_of(&key_of(schema)) {
        all.extend(env.with_config(&key, |config| settings::declared(&config.spec)).unwrap_or_default());
    }
    all
}

/// A producer that is built from the spec, and normalizes if the spec does.
struct Producer<'a> {
    target: &'a Target,
    /// The lookups that its serializer sends, for the imports and for its `own` text.
    requests: Requests,
    /// See [`declared_settings`].
    declared: Settings,
}

impl Producer<'_> {
    /// Predicts the obstacles for a spec that is not registered yet.
    async fn check_candidate(&self, latest: Option<&Latest>) -> LookupResult<Findability> {
        let mut obstacles = self.requests.obstacles();
        obstacles.extend(self.predicted_normalization().await?);
        if obstacles.is_empty() {
            obstacles.extend(self.check_imports().await?);
        }
        // Avro classes that are generated with `stringType=String` add a property to the schema that they look up.
        if let Some(latest) = latest {
            let candidate_has_java_strings = has_java_strings(&self.target.candidate.text);
            obstacles.extend(change_of_java_strings(latest.has_java_strings, candidate_has_java_strings));
        }
        Ok(Findability { obstacles, ..Findability::default() })
    }

    /// Our lookups have the file's spelling and not a serializer's, so they would prove nothing, and none is sent.
    fn needs_id(&self, latest: Option<&Latest>) -> Findability {
        let is_for_status = self.target.session.env.run.stores_statuses;
        let id = latest.filter(|latest| is_for_status && latest.is_spec()).map(|latest| latest.id);
        let is_new = latest.is_none_or(|latest| latest.schema_type != SchemaType::Protobuf);
        Findability { obstacles: self.requests.obstacles_outside_confluent(id, is_new), ..Findability::default() }
    }

    /// No request can show this miss, because ours have the references.
    fn missed_avro_references(&self, latest: Option<&Latest>) -> Option<LookupProblem> {
        let (session, own) = (&self.target.session, &self.requests.own.expected);
        // The producers of a union take its id.
        let is_union = own.text.trim_start().starts_with('[');
        let has_shared_types = self.format() == SchemaType::Avro && !own.references.is_empty() && !is_union;
        (has_shared_types && session.quirks().misses_avro_with_references).then(|| {
            LookupProblem::AvroReferencesMissed {
                registry: session.server.dialect().name,
                is_new: !latest.is_some_and(|latest| latest.is_spec() || latest.refers),
            }
        })
    }

    /// Looks up the imports of a new text, unless a dry run has only planned one of them.
    async fn check_imports(&self) -> LookupResult<Option<LookupProblem>> {
        if self.requests.imports.is_empty() || self.target.has_planned_reference() {
            return Ok(None);
        }
        match self.send(self.normalizes_lookups()).await? {
            Answer::StoppedAtImport(obstacle) => Ok(Some(obstacle)),
            Answer::Found(_) | Answer::Absent => Ok(None),
        }
    }

    /// Finds the obstacles for a spec that is the latest version.
    async fn check_registered(&self, latest: &Latest, was_just_registered: bool) -> LookupResult<Findability> {
        let mut found = Findability { obstacles: self.requests.obstacles(), ..Findability::default() };
        let is_worth_asking = found.obstacles.is_empty() && self.may_miss(latest, was_just_registered);
        // Our lookup sends the file's own spelling, so it cannot show what a Protobuf serializer would get.
        if self.format() == SchemaType::Protobuf {
            found.obstacles.extend(self.predicted_normalization().await?);
        }
        if !is_worth_asking {
            return Ok(found);
        }
        match self.send(self.normalizes_lookups()).await? {
            Answer::Found(version) => {
                let is_import = self.target.references_by_lookup() && is_import_path(self.target.subject.as_str());
                if is_import && version < latest.version {
                    found.older_version = Some(version);
                }
                found.obstacles.extend(self.avro_without_normalization().await?);
                found.obstacles.extend(self.ending_normalization().await?);
            }
            // The predicted obstacle already explains the miss.
            _ if !found.obstacles.is_empty() => {}
            Answer::StoppedAtImport(obstacle) => found.obstacles.push(obstacle),
            Answer::Absent => found.obstacles.extend(self.explain_miss(latest).await?),
        }
        Ok(found)
    }

    /// Whether the lookup could miss, and so is worth a request.
    fn may_miss(&self, latest: &Latest, was_just_registered: bool) -> bool {
        if !self.is_on_confluent() {
            return latest.is_respelled && !was_just_registered;
        }
        match self.format() {
            SchemaType::Protobuf => true,
            SchemaType::Avro if self.spec_normalizes() => true,
            _ if was_just_registered => false,
            _ => {
                latest.is_respelled
                    || self.requests.own.depends_on_normalization()
                    || contract_setting(&self.declared).is_some()
            }
        }
    }

    /// Predicts a miss that depends on normalization, unless the registry normalizes every request.
    async fn predicted_normalization(&self) -> LookupResult<Option<LookupProblem>> {
        let obstacle = self.requests.normalization_obstacle(self.spec_normalizes());
        if obstacle.is_none() || !self.is_on_confluent() {
            return Ok(None);
        }
        let registry_normalizes = match normalizes(&self.declared) {
            Some(is_on) => is_on,
            None => normalizes(&self.effective_settings().await?) == Some(true),
        };
        Ok(if registry_normalizes { None } else { obstacle })
    }

    /// Checks whether a normalized Avro schema is found without `normalize.schemas`, which Avro producers rarely set.
    async fn avro_without_normalization(&self) -> LookupResult<Option<LookupProblem>> {
        let is_normalized_avro = self.format() == SchemaType::Avro && self.spec_normalizes();
        let is_missed = is_normalized_avro && self.send(/* normalize */ false).await? == Answer::Absent;
        Ok(is_missed.then_some(LookupProblem::StoredNormalized))
    }

    /// Checks whether a successful lookup relies on a `normalize` setting that is about to be turned off.
    async fn ending_normalization(&self) -> LookupResult<Option<LookupProblem>> {
        let is_ending = normalizes(&self.declared) == Some(false)
            && self.requests.own.depends_on_normalization()
            && normalizes(&self.effective_settings().await?) == Some(true);
        Ok(is_ending.then_some(LookupProblem::NormalizationEnds))
    }

    /// Finds the reason why the lookup misses a registered schema.
    async fn explain_miss(&self, latest: &Latest) -> LookupResult<Option<LookupProblem>> {
        let format = self.format();
        if !self.is_on_confluent() {
            let is_missed = self.send(!self.normalizes_lookups()).await? == Answer::Absent;
            return Ok(is_missed.then_some(LookupProblem::Respelled { format, normalizing_helps: false }));
        }

        let effective = self.effective_settings().await?;
        let hidden_by =
            |setting| LookupProblem::HiddenBySetting { setting, versions: format!("version {}", latest.version) };
        // A setting such as `defaultMetadata` adds a data contract to each lookup, which this version may lack.
        if let Some(setting) = contract_setting(&effective) {
            let own = Stored { version: latest.version, ..self.target.as_stored() };
            if lookup::finds_with_own_contract(&self.target.session.connection, &own, self.normalizes_lookups()).await?
            {
                return Ok(Some(hidden_by(setting)));
            }
        }

        Ok(match (normalizes(&self.declared), normalizes(&effective)) {
            // The setting is about to be turned off.
            (Some(false), Some(true)) => None,
            (Some(true), _) | (_, Some(true)) => Some(hidden_by(NORMALIZE)),
            _ if self.spec_normalizes() => Some(LookupProblem::StoredUnnormalized(format)),
            _ => {
                // `spec.normalize` registers no new version of an Avro text.
                let normalizing_helps =
                    format != SchemaType::Avro || self.send(/* normalize */ true).await? != Answer::Absent;
                Some(LookupProblem::Respelled { format, normalizing_helps })
            }
        })
    }

    async fn send(&self, normalize: bool) -> LookupResult<Answer> {
        // Requests with this text keep timing out.
        if !self.target.may_send {
            return Err(NoAnswerReason::NotAskable);
        }
        let session = &self.target.session;
        let known = &session.env.import_lookups;
        known.expire(session.connection.drift_check);
        lookup::send(&session.connection, &self.requests, normalize, Some(known)).await
    }

    async fn effective_settings(&self) -> LookupResult<Settings> {
        Ok(self.target.effective_settings().await?)
    }

    fn format(&self) -> SchemaType {
        self.target.candidate.schema_type
    }

    fn is_on_confluent(&self) -> bool {
        self.target.session.quirks().normalizes_like_confluent
    }

    fn spec_normalizes(&self) -> bool {
        self.target.candidate.normalize == Some(true)
    }

    fn normalizes_lookups(&self) -> bool {
        self.spec_normalizes() || normalizes(&self.declared) == Some(true)
    }
}
