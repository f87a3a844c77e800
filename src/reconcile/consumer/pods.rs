//! Reads a consumer's pods, and assesses its rollout. The consumer's own reconcile and its producer's both use this.

use super::reader::Text;
use super::rollout::{Assessment, Rollout, assess};
use crate::api::{SchemaConsumer, SchemaConsumerSpec, SchemaConsumerStatus};
use crate::reconcile::{Env, RunMode, Timings, key_of};
use crate::registry::archive::model::digest;

/// Whether the consumer's pods count. A dry run judges the declared text, which is what will run.
pub fn are_followed(consumer: &SchemaConsumer, env: &Env) -> bool {
    consumer.spec.pods.is_some() && env.mode == RunMode::Continuous
}

/// None unless the consumer's pods count. `text` is None if it reads with a registered version.
pub async fn assess_rollout(
    consumer: &SchemaConsumer,
    text: Option<&Text>,
    status: Option<&SchemaConsumerStatus>,
    env: &Env,
) -> Option<Assessment> {
    let spec = consumer.spec.pods.as_ref().filter(|_| are_followed(consumer, env))?;
    let pods = env.resources.pods(&key_of(consumer).namespace, &spec.selector).await;
    Some(assess(&Rollout {
        spec,
        fingerprint: &fingerprint(&consumer.spec, text),
        record: status.and_then(|status| status.rollout.as_ref()),
        pods: pods.as_deref().map_err(|error| *error),
        now: env.now().0,
        grace: Timings::of(&consumer.metadata).grace,
    }))
}

/// Identifies what the application reads with. Pinning a reference to another version changes that, too.
fn fingerprint(spec: &SchemaConsumerSpec, text: Option<&Text>) -> String {
    let own = text.map(|text| text.fingerprint.as_str());
    match own {
        Some(own) if spec.references.is_empty() => own.to_owned(),
        _ => format!("{:032x}", digest(&(own, &spec.references, spec.version))),
    }
}
