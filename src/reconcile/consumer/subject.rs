//! Reads the versions that a consumer is checked against, and shares that read with the subject's other consumers.

use std::time::Duration;

use tokio::time::Instant;

use super::fault::Fault;
use super::owner::LatestInStatus;
use super::readability::{Writer, versions_in_data};
use super::source::ConsumerSchema;
use crate::api::{Level, Reason, SchemaConsumerSpec};
use crate::reconcile::connection::subject_views::SubjectView;
use crate::reconcile::history::{MAX_BYTES, MAX_VERSIONS, references};
use crate::reconcile::{Connection, RegistryFailure, Result, Session};
use crate::registry::Stored;
use crate::schema::{SchemaId, Subject, Version};

/// How many versions back a field that the latest one lacks is looked for.
const MAX_EARLIER: usize = 10;

/// The subject as one consumer needs it.
pub struct SubjectRead {
    pub latest: (Version, SchemaId),
    /// The subject's level, if it determines which versions the consumer must read.
    pub level: Option<Level>,
    /// The versions in the consumer's data, oldest first.
    pub writers: Vec<Writer>,
    /// The version in `spec.version`.
    pub reader: Option<Stored>,
}

/// Which cached read of the subject a consumer may use.
#[derive(Clone, Copy)]
pub struct CacheUse {
    /// A recent read that started at or after this time.
    pub since: Option<Instant>,
    /// Or a read from the last drift check interval that found this state.
    pub reported: Option<LatestInStatus>,
}

impl CacheUse {
    fn allows(&self, view: &SubjectView, drift_check: Duration) -> bool {
        let latest = view.live.last().and_then(|version| view.versions.get(version));
        let agrees = |(reported, latest): (LatestInStatus, &Stored)| {
            (latest.version.number(), latest.id.0) == (reported.version, reported.id)
                && view.level.is_none_or(|level| level == reported.level)
        };
        view.is_recent(self.since)
            || (view.started.elapsed() < drift_check && self.reported.zip(latest).is_some_and(agrees))
    }
}

/// Reads the subject for one consumer.
pub async fn read(
    spec: &SchemaConsumerSpec,
    subject: &Subject,
    session: &Session,
    reuse: CacheUse,
) -> Result<SubjectRead, Fault> {
    let is_usable = |view: &SubjectView| reuse.allows(view, session.connection.drift_check);
    with_view(subject, session, is_usable, async |view| complete(view, spec, subject, session).await).await
}

/// The last few live versions before `latest`, newest first, from the read that has just found `latest`.
pub async fn before(latest: Version, subject: &Subject, session: &Session) -> Result<Vec<Writer>, Fault> {
    let read = async |view: &mut SubjectView| {
        let versions: Vec<_> =
            view.live.iter().rev().copied().filter(|live| *live < latest).take(MAX_EARLIER).collect();
        let mut writers = Vec::new();
        for version in versions {
            let stored = stored(view, subject, version, session).await?;
            writers.push(writer(version, source(&stored, session).await?));
        }
        Ok(writers)
    };
    with_view(subject, session, |view| view.live.contains(&latest), read).await
}

/// Works on the cached read of a subject if that is usable, and otherwise on a new one.
async fn with_view<T>(
    subject: &Subject,
    session: &Session,
    is_usable: impl FnOnce(&SubjectView) -> bool,
    work: impl AsyncFnOnce(&mut SubjectView) -> Result<T, Fault>,
) -> Result<T, Fault> {
    // While the lock is held, no override can have lowered the level temporarily.
    let (_lock, connection) = (session.lock(subject).await, &session.connection);
    let mut view = match connection.views.take(subject).filter(is_usable) {
        Some(view) => view,
        None => start(subject, connection).await?,
    };
    let result = work(&mut view).await;
    if !matches!(result, Err(Fault::Registry(_))) {
        connection.views.put(subject, view);
    }
    result
}

/// Starts a new read of the subject. In a dry run, it includes the version that the subject's Schema would register.
async fn start(subject: &Subject, connection: &Connection) -> Result<SubjectView> {
    let (started, planned) = (Instant::now(), connection.versions.planned(subject));
    let mut live = connection.versions(subject).await?;
    if live.is_empty() {
        connection.confirm_absence(subject).await?;
    }
    live.extend(planned.as_ref().map(|planned| planned.version));
    Ok(SubjectView {
        started,
        live,
        level: None,
        versions: planned.into_iter().map(|planned| (planned.version, planned)).collect(),
    })
}

async fn complete(
    view: &mut SubjectView,
    spec: &SchemaConsumerSpec,
    subject: &Subject,
    session: &Session,
) -> Result<SubjectRead, Fault> {
    let uses_level = spec.oldest_version.is_none() && !view.live.is_empty();
    if uses_level && view.level.is_none() {
        view.level = Some(level(subject, session).await?);
    }
    let level = view.level.flatten().filter(|_| uses_level);
    let in_data = versions_in_data(spec, subject.as_str(), &view.live, level)?.to_vec();
    let (mut writers, mut bytes, mut latest) = (Vec::new(), 0, None);
    for version in in_data.into_iter().rev() {
        let source = if writers.len() < MAX_VERSIONS && bytes < MAX_BYTES {
            let stored = stored(view, subject, version, session).await?;
            latest = latest.or(Some((version, stored.id)));
            source(&stored, session).await?
        } else {
            Err("the history exceeds the size limit".to_owned())
        };
        bytes += source.as_ref().map_or(0, ConsumerSchema::bytes);
        writers.push(writer(version, source));
    }
    writers.reverse();
    let reader = match spec.version.and_then(|number| Version::new(number.into())) {
        Some(version) => Some(stored(view, subject, version, session).await?),
        None => None,
    };
    let latest = latest.ok_or_else(|| Fault::SubjectMissing(subject.to_string()))?;
    Ok(SubjectRead { latest, level, writers, reader })
}

/// A version with its references, or why those cannot be read.
async fn source(stored: &Stored, session: &Session) -> Result<Result<ConsumerSchema, String>> {
    let all = references::resolve(&stored.subject, &stored.references, &session.connection, None).await?;
    Ok(all.map(|references| ConsumerSchema::stored(stored, references)).map_err(|why| why.to_string()))
}

fn writer(version: Version, source: Result<ConsumerSchema, String>) -> Writer {
    Writer { version, name: format!("version {version}"), source }
}

/// The subject's effective level. None if the account may not read it.
async fn level(subject: &Subject, session: &Session) -> Result<Option<Level>> {
    match session.connection.level(subject, &session.server.global).await {
        Err(failure) if failure.reason == Reason::RegistryUnauthorized && failure.is_of_subject => Ok(None),
        result => Ok(result?.map(|in_force| in_force.level)),
    }
}

async fn stored(view: &mut SubjectView, subject: &Subject, version: Version, session: &Session) -> Result<Stored> {
    if let Some(known) = view.versions.get(&version) {
        return Ok(known.clone());
    }
    let stored = session.connection.version(subject, version).await?.ok_or_else(|| {
        let message =
            format!("the registry lists version {version} of subject {:?}, but does not return it", subject.as_str());
        RegistryFailure::transient(Reason::AwaitingReadback, message)
    })?;
    view.versions.insert(version, stored.clone());
    Ok(stored)
}
