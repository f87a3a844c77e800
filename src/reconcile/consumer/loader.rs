//! Loads the schemas of a subject's consumers for its producer. Reads only.

use std::collections::HashMap;

use futures::{StreamExt, stream};

use super::fault::{Fault, Gap};
use super::impact::{Consumer, Pods};
use super::pods;
use super::readability::versions_in_data;
use super::reader::{self, IfPending, Reader, Resolver, Text};
use super::rollout::RolloutDelay;
use super::source::ConsumerSchema;
use crate::api::{Enforcement, Reason, SchemaConsumer, condition, find_condition};
use crate::compat::consumer::FieldKeys;
use crate::reconcile::common::deadline::is_waiting;
use crate::reconcile::{Result, Session};
use crate::registry::Stored;
use crate::schema::{Subject, Version};

/// The number of consumers whose ConfigMaps and references are read at once.
const CONCURRENCY: usize = 8;

/// A consumer with its schema, or the reason why it has none.
pub type LoadedConsumer = (Consumer, std::result::Result<Reader, Gap>);

/// The result of [`reader::text`].
type OwnText = std::result::Result<Option<Text>, Fault>;

pub struct Loader<'a> {
    resolver: Resolver<'a>,
    /// The subject's live versions. Read only once a consumer names a version number.
    live: Option<Vec<Version>>,
    /// The versions that consumers read with.
    registered: HashMap<i32, Stored>,
    /// Whether the change is still to be registered, so that rollouts matter.
    is_pending: bool,
}

impl<'a> Loader<'a> {
    pub fn new(
        session: &'a Session,
        subject: &'a Subject,
        latest: Option<&'a ConsumerSchema>,
        is_pending: bool,
    ) -> Loader<'a> {
        let resolver = Resolver { session, subject, latest, if_pending: IfPending::UseLastApplied };
        Loader { resolver, live: None, registered: HashMap::new(), is_pending }
    }

    /// Loads a batch of consumers, without those that have been deleted.
    pub async fn load(&mut self, batch: &[Consumer]) -> Result<Vec<LoadedConsumer>> {
        let resources = &self.resolver.session.env.resources;
        let unpack = |consumer: &Consumer| {
            let decoded = resources.consumer(&consumer.key)?.0.as_ref().ok().map(|cached| cached.unpack());
            Some((consumer.clone(), decoded))
        };
        let all: Vec<_> = batch.iter().filter_map(unpack).collect();
        for resource in all.iter().filter_map(|(_, resource)| resource.as_ref()).filter(|own| names_version(own)) {
            self.read_versions(resource.spec.version).await?;
        }
        let this = &*self;
        let load = |(mut consumer, resource): (Consumer, Option<SchemaConsumer>)| async move {
            let reader = match resource {
                Some(resource) => {
                    let text = reader::text(&resource, &this.resolver.session.env).await;
                    if this.is_pending && consumer.enforcement == Enforcement::Block {
                        (consumer.pods, consumer.earlier_fields) = this.pods(&resource, &text).await;
                    }
                    this.reader_or_gap(&consumer, &resource, text).await
                }
                None => Err(Gap { reason: Some(Reason::InvalidResource), is_stalled: false }),
            };
            (consumer, reader)
        };
        Ok(stream::iter(all).map(load).buffered(CONCURRENCY).collect().await)
    }

    /// Reads the list of versions and the version `number`, each at most once.
    async fn read_versions(&mut self, number: Option<i32>) -> Result<()> {
        let Resolver { session, subject, .. } = self.resolver;
        if self.live.is_none() {
            self.live = Some(session.connection.versions(subject).await?);
        }
        if let Some(number) = number.filter(|number| !self.registered.contains_key(number))
            && let Some(version) = self.live.iter().flatten().find(|live| live.number() == i64::from(number))
            && let Some(stored) = session.connection.version(subject, *version).await?
        {
            self.registered.insert(number, stored);
        }
        Ok(())
    }

    /// A rollout counts once the consumer's status records it, and its pods still show it. Also returns
    /// [`Consumer::earlier_fields`].
    async fn pods(&self, consumer: &SchemaConsumer, text: &OwnText) -> (Pods, Option<FieldKeys>) {
        let (env, status) = (&self.resolver.session.env, consumer.status.as_ref());
        let Ok(text) = text else {
            return (if pods::are_followed(consumer, env) { Pods::Unassessed } else { Pods::AsDeclared }, None);
        };
        let Some(assessment) = pods::assess_rollout(consumer, text.as_ref(), status, env).await else {
            return (Pods::AsDeclared, None);
        };
        let recorded = status.and_then(|status| status.rollout.as_ref());
        let is_recorded = match assessment.awaited {
            None => recorded.is_some_and(|recorded| recorded.rolled_out == assessment.record.rolled_out),
            // Until the start of the wait is recorded, its end moves with the clock.
            Some(RolloutDelay::MinReady { .. }) => {
                recorded.is_none_or(|recorded| recorded.earlier_pods == assessment.record.earlier_pods)
            }
            Some(_) => true,
        };
        let awaited = if is_recorded { assessment.awaited } else { Some(RolloutDelay::Unrecorded) };
        (awaited.map_or(Pods::AsDeclared, Pods::Awaited), assessment.earlier_fields)
    }

    async fn reader_or_gap(
        &self,
        consumer: &Consumer,
        resource: &SchemaConsumer,
        text: OwnText,
    ) -> std::result::Result<Reader, Gap> {
        let session = self.resolver.session;
        // The consumer's own reconcile decides when something has been missing for too long.
        let status = resource.status.as_ref().filter(|own| own.observed_generation == resource.metadata.generation);
        let timed_out = !session.env.run.watches_resources
            || status.is_some_and(|own| {
                find_condition(&own.conditions, condition::STALLED).is_some() && !is_waiting(&own.conditions)
            });
        let registry = consumer.key.registry(&resource.spec.registry_ref);
        if let Some(reason) = session.env.why_registry_is_unknown(&registry, &session.registry_id()) {
            return Err(Gap { reason: Some(reason), is_stalled: timed_out });
        }
        self.reader(resource, text).await.map_err(|fault| fault.gap(timed_out))
    }

    async fn reader(&self, consumer: &SchemaConsumer, text: OwnText) -> std::result::Result<Reader, Fault> {
        let (Resolver { session, subject, .. }, spec) = (self.resolver, &consumer.spec);
        if let Some(live) = self.live.as_ref().filter(|_| names_version(consumer)) {
            versions_in_data(spec, subject.as_str(), live, None)?;
        }
        if let Some(text) = text? {
            return self.resolver.with_references(consumer, &text, consumer.status.as_ref()).await;
        }
        let stored = spec.version.and_then(|number| self.registered.get(&number));
        let stored = stored.ok_or_else(|| Fault::SubjectMissing(subject.to_string()))?;
        reader::of_version(stored, &session.connection).await
    }
}

fn names_version(consumer: &SchemaConsumer) -> bool {
    consumer.spec.version.or(consumer.spec.oldest_version).is_some()
}
