//! Reads a consumer's pods, and assesses its rollout. The consumer's own reconcile and its producer's both use this.

use super::flagger;
use super::reader::Text;
use super::rollout::{Assessment, Rollout, assess};
use crate::api::{
    ConsumerPods, PodDeclaration, RolloutStatus, SchemaConsumer, SchemaConsumerSpec, SchemaConsumerStatus,
};
use crate::reconcile::{Env, Timings, key_of};
use crate::registry::archive::model::digest;

/// Whether the consumer's pods count. A dry run judges the declared text, which is what will run.
pub fn are_followed(consumer: &SchemaConsumer, env: &Env) -> bool {
    consumer.spec.pods.is_some() && env.run.lists_pods
}

/// None unless the consumer's pods count. `text` is None if it reads with a registered version.
pub async fn assess_rollout(
    consumer: &SchemaConsumer,
    text: Option<&Text>,
    status: Option<&SchemaConsumerStatus>,
    env: &Env,
) -> Option<Assessment> {
    let spec = consumer.spec.pods.as_ref().filter(|_| are_followed(consumer, env))?;
    let mut pods = env.resources.pods(&key_of(consumer).namespace, &flagger::with_primaries(&spec.selector)).await;
    let mut advice = None;
    if let Ok(pods) = &mut pods {
        advice = pods.iter().filter(|pod| !pod.matches(&spec.selector)).find_map(flagger::warning);
        pods.retain(|pod| pod.matches(&spec.selector));
    }
    let record = status.and_then(|status| status.rollout.clone().or_else(|| record_before_edit(spec, text?, status)));
    let assessment = assess(&Rollout {
        spec,
        fingerprint: &fingerprint(&consumer.spec, text),
        record: record.as_ref(),
        pods: pods.as_deref().map_err(|error| *error),
        now: env.now().0,
        grace: Timings::of(&consumer.metadata).grace,
    });
    Some(Assessment { advice, ..assessment })
}

/// If one edit changes the text and first names the pods, they read with the earlier text, unless a label says otherwise.
fn record_before_edit(spec: &ConsumerPods, text: &Text, status: &SchemaConsumerStatus) -> Option<RolloutStatus> {
    let fingerprint = status.fingerprint.clone().filter(|earlier| earlier != text.fingerprint.as_str())?;
    let has_label = spec.current.as_ref().is_some_and(|current| *current != spec.selector);
    let declaration = PodDeclaration { fingerprint, ..PodDeclaration::default() };
    (!has_label).then(|| RolloutStatus { declarations: vec![declaration], ..RolloutStatus::default() })
}

/// Identifies what the application reads with. Pinning a reference to another version changes that, too.
fn fingerprint(spec: &SchemaConsumerSpec, text: Option<&Text>) -> String {
    let own = text.map(|text| text.fingerprint.as_str());
    match own {
        Some(own) if spec.references.is_empty() => own.to_owned(),
        _ => format!("{:032x}", digest(&(own, &spec.references, spec.version))),
    }
}
