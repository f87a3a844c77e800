//! Every read of a registry. Each result is recorded in the circuit breaker.
//!
//! `track` does the recording. [`Stored`] is a version as reconciles use it, and [`ArchivedVersion`] is a version as
//! backups hold it.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::assumed_versions::AssumedVersion;
use crate::api::{Level, Mode};
use crate::ids::set::Id;
use crate::reconcile::{Connection, Result, context_of};
use crate::registry::Candidate;
use crate::registry::admin::{Section, SettingsScope, level_of, mode_of};
use crate::registry::answers::Answers;
use crate::registry::archive::model::{ArchivedVersion, VersionKey};
use crate::registry::archive::reader::Reader;
use crate::registry::contract::Contract;
use crate::registry::gate::WriteGate;
use crate::registry::own_config::OwnConfig;
use crate::registry::products::{Contexts, Contracts, Quirks};
use crate::registry::referrers::Referrers;
use crate::registry::settings::Settings;
use crate::registry::{
    CallCount, Capabilities, Check, GlobalSettings, LevelInForce, LevelSource, Lookup, RegistryError, Stored,
    Submission,
};
use crate::schema::remote_refs::fetched_url;
use crate::schema::{Reference, Subject, Version};

/// Values for the `inherit` argument of `read_settings`.
const WITH_INHERITED: bool = true;
const OWN_ONLY: bool = false;

/// Defines methods that call the client's method of the same name.
macro_rules! tracked {
    ($($name:ident($($argument:ident: $type:ty),*) -> $result:ty;)*) => {$(
        pub async fn $name(&self, $($argument: $type),*) -> Result<$result> {
            self.track(self.client.$name($($argument),*).await)
        }
    )*};
}

impl Connection {
    tracked! {
        versions_with_deleted(subject: &Subject) -> Vec<i64>;
        highest_version(subject: &Subject) -> Option<i64>;
        referrers(subject: &Subject, latest: Version) -> Option<Referrers>;
        mode(subject: &Subject) -> Mode;
        effective_settings(subject: &Subject) -> Settings;
        read_settings(section: Section, scope: SettingsScope<'_>, inherit: bool) -> Settings;
        own_config(scope: SettingsScope<'_>, reported: Settings, wider: Option<Level>) -> OwnConfig;
        is_known_to_store_rules(rule_type: &str) -> bool;
        subjects() -> Option<BTreeSet<String>>;
        all_versions() -> Vec<Stored>;
    }

    pub(crate) fn assumed_versions(&self, subject: &Subject) -> &[AssumedVersion] {
        self.assumed.get().map_or(&[], |assumed| assumed.of(subject))
    }

    fn assumed_version(&self, subject: &Subject, version: Version) -> Option<&AssumedVersion> {
        self.assumed_versions(subject).iter().find(|assumed| assumed.stored.version == version)
    }

    pub async fn versions(&self, subject: &Subject) -> Result<Vec<Version>> {
        let mut versions = self.track(self.client.versions(subject).await)?;
        versions.extend(self.assumed_versions(subject).iter().map(|assumed| assumed.stored.version));
        Ok(versions)
    }

    pub async fn contract(&self, subject: &Subject, version: Version) -> Result<Contract> {
        match self.assumed_version(subject, version) {
            Some(assumed) => Ok(assumed.contract.clone()),
            None => self.track(self.client.contract(subject, version).await),
        }
    }

    pub async fn latest(&self, subject: &Subject) -> Result<Option<Stored>> {
        if let Some(assumed) = self.assumed_versions(subject).last() {
            return Ok(Some(assumed.stored.clone()));
        }
        // The listing only saves requests. If it fails, the subject is read instead.
        let list_subjects = async { Box::pin(self.subjects()).await.unwrap_or(None) };
        if self.absences.lacks(subject, list_subjects).await {
            self.confirm_absence(subject).await?;
            return Ok(None);
        }
        let latest = self.track(self.client.latest(subject).await)?;
        if latest.is_none() {
            self.confirm_absence(subject).await?;
            self.absences.record_miss();
        }
        Ok(latest)
    }

    pub async fn version(&self, subject: &Subject, version: Version) -> Result<Option<Stored>> {
        if let Some(assumed) = self.assumed_version(subject, version) {
            return Ok(Some(assumed.stored.clone()));
        }
        let stored = self.track(self.client.version(subject, version).await)?;
        if stored.is_none() {
            self.confirm_absence(subject).await?;
        }
        Ok(stored)
    }

    /// Fails if the registry has answered "not found" only because this account may not read the subject.
    pub async fn confirm_absence(&self, subject: &Subject) -> Result<()> {
        if !self.may_hide_subjects() || self.absence_may_be_a_denial() {
            return Ok(());
        }
        self.track(Box::pin(self.client.expect_read_access(subject)).await)
    }

    /// Like [`track`](Self::track), but returns the client's error for callers that match on it.
    fn track_raw<T>(&self, result: Result<T, RegistryError>) -> Result<T, RegistryError> {
        self.record(&result);
        result
    }

    /// Like [`track`](Self::track), but turns HTTP 403 into None.
    fn track_unless_forbidden<T>(&self, result: Result<T, RegistryError>) -> Result<Option<T>> {
        match result {
            Err(RegistryError::Forbidden { .. }) => Ok(None),
            result => self.track(result).map(Some),
        }
    }

    /// Like [`effective_settings`](Self::effective_settings), for a reader from whom a gateway may hide that route.
    pub(crate) async fn settings_if_exposed(&self, subject: &Subject) -> Result<Settings> {
        match self.client.effective_settings(subject).await {
            Err(error) if error.is_missing_route() => Ok(Settings::new()),
            result => self.track(result),
        }
    }

    pub async fn ping(&self) -> Result<(), RegistryError> {
        self.track_raw(self.client.ping().await)
    }

    /// Whether the registry is still loading its storage. Most products need no request, so only errors are recorded.
    pub async fn is_loading(&self) -> Result<bool> {
        let read = async { self.client.is_loading().await.or_else(|error| self.track(Err(error))) };
        self.is_loading.get(Box::pin(read)).await
    }

    pub(crate) async fn lookup(
        &self,
        subject: &Subject,
        submission: Submission<'_>,
        normalize: bool,
    ) -> Result<Lookup, RegistryError> {
        let Candidate { schema_type, text, .. } = submission.candidate;
        let references: Vec<_> = submission.references.iter().map(|known| Reference::by_name(&known.name)).collect();
        // The registry would fetch that URL for anyone who can propose a text. Callers compare the texts themselves too.
        if fetched_url(*schema_type, text, &references).is_some() {
            return Ok(Lookup::Absent);
        }
        self.lookup_registered(subject, submission, normalize).await
    }

    /// Like [`lookup`](Self::lookup), for a text that the registry has already.
    pub(crate) async fn lookup_registered(
        &self,
        subject: &Subject,
        submission: Submission<'_>,
        normalize: bool,
    ) -> Result<Lookup, RegistryError> {
        self.track_raw(self.client.lookup_submission(subject, submission, normalize).await)
    }

    pub(crate) async fn check(
        &self,
        subject: &Subject,
        submission: Submission<'_>,
        level: Level,
    ) -> Result<Check, RegistryError> {
        self.track_raw(self.client.check_submission(subject, submission, level).await)
    }

    pub async fn latest_page(&self, offset: usize, limit: usize) -> Result<Vec<Stored>, RegistryError> {
        self.client.latest_page(context_of(&self.resource.spec), offset, limit).await
    }

    /// Prepares a command for reading these subjects.
    pub(crate) async fn prefetch(&self, subjects: &[Subject]) {
        Box::pin(self.client.prefetch(subjects)).await;
    }

    /// Whether [`prefetch`](Self::prefetch) has found the subject's latest version.
    pub(crate) fn is_listed(&self, subject: &Subject) -> bool {
        self.client.is_listed(subject)
    }

    /// Up to `most` of the last versions in `live`, which starts with the subject's first live version.
    pub(crate) async fn list_versions(&self, subject: &Subject, live: &[Version], most: usize) -> Vec<Stored> {
        let Some(last) = live.last() else { return Vec::new() };
        Box::pin(self.client.versions_up_to(subject, *last, live.len(), most)).await
    }

    /// Whether a subject has its own versions. An alias has none.
    pub async fn has_versions(&self, subject: &Subject) -> Result<bool> {
        match self.client.latest(subject).await {
            Err(RegistryError::AnotherSubject { .. }) => Ok(false),
            result => Ok(self.track(result)?.is_some()),
        }
    }

    /// The subject that this one is an alias of. An alias that is not a valid subject name counts as none.
    pub async fn alias_target(&self, subject: &Subject) -> Result<Option<Subject>> {
        let settings = self.read_settings(Section::Config, SettingsScope::Subject(subject), OWN_ONLY).await?;
        let alias = settings.get("alias").and_then(|alias| alias.as_str()).filter(|alias| !alias.is_empty());
        Ok(alias.and_then(|alias| Subject::parse(&subject.qualify(alias)).ok()))
    }

    /// A version, even a soft-deleted one.
    pub async fn version_even_if_deleted(&self, subject: &Subject, number: i64) -> Result<Option<Stored>> {
        Ok(self.archived(subject, number).await?.and_then(ArchivedVersion::into_stored))
    }

    /// Like [`version_even_if_deleted`](Self::version_even_if_deleted), with the version's contract.
    pub async fn archived(&self, subject: &Subject, number: i64) -> Result<Option<ArchivedVersion>> {
        let reader = self.reader();
        match self.track(reader.version(subject, number).await)? {
            // Apicurio may have it as a disabled version, which its native API serves.
            None if reader.dialect().has_native_api() => {
                Ok(self.track_unless_forbidden(reader.disabled_version(subject.as_str(), number).await)?.flatten())
            }
            found => Ok(found),
        }
    }

    /// The schema that has the id of `wanted`. HTTP 403 counts as not found, because a registry with ACLs may return it
    /// for an unknown id.
    pub async fn schema_by_id(&self, wanted: &ArchivedVersion) -> Result<Option<ArchivedVersion>> {
        Ok(self.track_unless_forbidden(self.reader().by_id(wanted).await)?.flatten())
    }

    /// The schema that has the id of `wanted`, from Apicurio's native API.
    pub async fn content_by_id(&self, wanted: ArchivedVersion) -> Result<Option<ArchivedVersion>> {
        self.track(self.reader().content(wanted).await)
    }

    /// The id of a version, even a soft-deleted one.
    pub async fn id_of_version(&self, key: &VersionKey) -> Result<Option<i64>> {
        // A reference to the latest version has the number -1, and an invalid subject has no versions.
        if key.version <= 0 {
            return Ok(None);
        }
        let Ok(subject) = Subject::parse(&key.subject) else { return Ok(None) };

        let version = self.track(self.reader().version(&subject, key.version).await)?;
        Ok(version.map(|version| version.id))
    }

    /// The highest id that the context of an existing id has issued, if the registry reports it.
    pub async fn reported_highest_id(&self, existing: Id<'_>) -> Result<Option<i64>> {
        Ok(self.track_unless_forbidden(self.reader().highest_id(existing.context, existing.number).await)?.flatten())
    }

    /// A scope's effective settings; None if the account may not read them.
    pub async fn inherited(&self, section: Section, scope: SettingsScope<'_>) -> Result<Option<Settings>> {
        let settings = self.track_unless_forbidden(self.client.read_settings(section, scope, WITH_INHERITED).await)?;
        Ok(settings.filter(|settings| !settings.is_empty()))
    }

    /// A subject's effective level; None if it inherits one that the account may not read.
    pub async fn level(&self, subject: &Subject, global: &GlobalSettings) -> Result<Option<LevelInForce>> {
        Ok(self.level_and_config(subject, global, None).await?.0)
    }

    /// Like [`level`](Self::level), with the subject's own config. That may be None if it has the `expected` level.
    pub(crate) async fn level_and_config(
        &self,
        subject: &Subject,
        global: &GlobalSettings,
        expected: Option<Level>,
    ) -> Result<(Option<LevelInForce>, Option<OwnConfig>)> {
        let (level, config) = self.track(self.client.level_and_config(subject, global, expected).await)?;
        // `RegistryDefault` is only an assumption, made when no level could be read.
        let is_known = level.source != LevelSource::RegistryDefault;
        Ok((is_known.then_some(level), config))
    }

    /// The level and mode that this connection's subjects inherit.
    pub async fn global(&self) -> Result<GlobalSettings> {
        let contexts = self.client.capabilities().contexts;
        let result = match self.client.global().await {
            Ok(global) => self.settings_of_context(global, contexts).await,
            Err(error) => Err(error),
        };
        self.track(result)
    }

    /// Replaces the global settings with those of the connection's context, because a context does not inherit them.
    pub(super) async fn settings_of_context(
        &self,
        global: GlobalSettings,
        contexts: Contexts,
    ) -> Result<GlobalSettings, RegistryError> {
        let Some(context) = context_of(&self.resource.spec) else { return Ok(global) };
        if contexts != Contexts::Present {
            return Ok(global);
        }

        let level = match self.read_context_section(context, Section::Config).await? {
            Some(config) => level_of(&config).or(global.level),
            None => None,
        };
        let mode = match self.read_context_section(context, Section::Mode).await? {
            Some(settings) => mode_of(&settings).unwrap_or(global.mode),
            None => global.mode,
        };
        Ok(GlobalSettings { level, mode })
    }

    /// Reads the config or the mode of a context. Returns None if the account may not read it.
    async fn read_context_section(&self, context: &str, section: Section) -> Result<Option<Settings>, RegistryError> {
        match self.client.read_settings(section, SettingsScope::Context(context), WITH_INHERITED).await {
            Err(RegistryError::Forbidden { .. }) => Ok(None),
            result => result.map(Some),
        }
    }

    /// Returns the reader that backups use. Its requests do not affect the circuit breaker.
    pub(crate) fn reader(&self) -> Reader {
        self.client.reader()
    }

    pub fn capabilities(&self) -> Capabilities {
        self.client.capabilities()
    }

    pub fn quirks(&self) -> Quirks {
        self.client.dialect().quirks
    }

    pub fn has_settings(&self) -> bool {
        self.client.has_settings()
    }

    /// Whether a context has its own level and mode.
    pub fn has_contexts(&self) -> bool {
        self.client.capabilities().contexts == Contexts::Present
    }

    /// The registry's support for data contracts: the metadata and rules of a version.
    pub(crate) fn contracts(&self) -> Contracts {
        self.client.capabilities().contracts
    }

    /// Allows further writes only while `gate` is open, that is, while this replica is the leader.
    pub fn require(&self, gate: WriteGate) {
        self.client.require(gate);
    }

    /// A command cannot try again later, and has no background work.
    pub fn pace_for_a_command(&self) {
        self.permits.lift_background_rate();
        self.client.wait_for_rate_limits();
    }

    pub(crate) fn share_answers(&self, answers: Arc<Answers>) {
        self.client.share_answers(answers);
    }

    /// Whether a list of subjects may lack some that this account may not read.
    pub fn may_filter_lists(&self) -> bool {
        self.resource.spec.has_account() && self.client.dialect().listing.may_be_filtered
    }

    /// Whether "not found" may mean that this account has no access.
    pub fn may_hide_subjects(&self) -> bool {
        self.resource.spec.has_account() && self.quirks().not_found_may_be_forbidden
    }

    /// Whether that remains possible for a subject that was read by its name.
    pub fn absence_may_be_a_denial(&self) -> bool {
        self.may_hide_subjects() && !self.client.dialect().quirks.invalid_version_shows_access
    }

    /// The request counters by method, path and outcome.
    pub fn counts(&self) -> Vec<CallCount> {
        self.client.counts()
    }

    pub fn latency(&self) -> prometheus_client::metrics::histogram::Histogram {
        self.client.latency().clone()
    }
}
