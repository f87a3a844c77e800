//! Decides whether a consumer's text is rolled out. Pure: a function of its pods, its record and the time.

use std::collections::BTreeSet;
use std::time::Duration;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use k8s_openapi::jiff::{SignedDuration, Timestamp};

use super::rollout_fields;
use crate::api::{ConsumerPods, EarlierPods, LabelOperator, PodDeclaration, PodSelector, Reason, RolloutStatus};
use crate::compat::consumer::FieldKeys;
use crate::findings::Warning;
use crate::matching::{Labels, has_labels};

/// The CRD's limit for `status.rollout.declarations`.
const MAX_DECLARATIONS: usize = 10;
/// The CRD's limit for each list of templates.
const MAX_TEMPLATES: usize = 8;
/// The number of pods that a message names.
const MAX_NAMED: usize = 3;

/// All that the operator keeps of a pod, for the duration of one reconcile.
#[derive(Clone, Debug)]
pub struct Pod {
    pub name: String,
    pub labels: Labels,
    pub created_at: Timestamp,
    pub state: PodState,
    /// Whether it is meant to end, like the pod of a Job.
    pub runs_once: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PodState {
    NotReady,
    Ready {
        since: Timestamp,
    },
    /// It may still read, but says nothing about the health of its version.
    Terminating,
    Succeeded {
        at: Timestamp,
    },
    Failed,
}

/// Why a consumer's pods are unknown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PodsError {
    Forbidden,
    InvalidSelector,
    Unavailable,
}

/// Why a text is not rolled out.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RolloutDelay {
    /// These pods may read with another text.
    /// `match_current` is true if `current` selects some of them, so that only their age or template excludes them.
    EarlierPods {
        pods: PodNames,
        match_current: bool,
    },
    /// No current pod is Ready.
    UnreadyPods(PodNames),
    /// A current pod is Ready, but the rollout may still be undone.
    MinReady {
        until: Timestamp,
    },
    NoPods,
    Unknown(PodsError),
    /// The pods show the rollout, but the consumer's status does not record it.
    Unrecorded,
}

/// The first few of some pods, in the order of their names.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PodNames {
    pub first: Vec<String>,
    pub count: usize,
}

/// The input of [`assess`].
pub struct Rollout<'a> {
    pub spec: &'a ConsumerPods,
    /// Identifies the text that the consumer declares now.
    pub fingerprint: &'a str,
    pub record: Option<&'a RolloutStatus>,
    /// The pods that `spec.selector` selects.
    pub pods: Result<&'a [Pod], PodsError>,
    pub now: Timestamp,
    /// How long after a workload its consumer may arrive, if both are part of one apply.
    pub grace: Duration,
}

#[derive(Clone, Debug)]
pub struct Assessment {
    pub record: RolloutStatus,
    /// None if the text is rolled out.
    pub awaited: Option<RolloutDelay>,
    /// The fields of the other texts that pods may read with, up to this assessment. None if they are unknown.
    pub earlier_fields: Option<FieldKeys>,
    /// The warning about pods that the selector omits.
    pub advice: Option<Warning>,
}

pub fn assess(rollout: &Rollout<'_>) -> Assessment {
    let mut record = rollout.record.cloned().unwrap_or_default();
    declare(&mut record, rollout);
    rollout_fields::declare(&mut record.schemas, rollout.fingerprint);
    let earlier_fields = earlier_fields(&mut record, rollout);
    let awaited = match rollout.pods {
        Ok(pods) => {
            record_templates(&mut record, pods);
            await_earlier_pods(&mut record, pods, rollout).or_else(|| await_current_pods(&mut record, pods, rollout))
        }
        Err(error) => Some(RolloutDelay::Unknown(error)),
    };
    if awaited.is_none() {
        rollout_fields::restart(&mut record.schemas, rollout.fingerprint, /* is_rolled_out */ true);
    }
    Assessment { record, awaited, earlier_fields, advice: None }
}

/// The recorded fields of the other texts, if the record accounts for every pod.
fn earlier_fields(record: &mut RolloutStatus, rollout: &Rollout<'_>) -> Option<FieldKeys> {
    let running = rollout.pods.ok()?.iter().filter(|pod| pod.can_run());
    let unknown: Vec<_> = running.filter(|pod| !has_known_revision(pod, record, rollout.fingerprint)).collect();
    if unknown.is_empty() {
        return rollout_fields::of_other_texts(&record.schemas, rollout.fingerprint);
    }
    // Its workload may start such a pod again, so the record stays void until the next rollout.
    let may_be_declared_soon = |pod: &&Pod| text_of(pod, record).is_none() && rollout.is_within_grace(pod.created_at);
    if !unknown.iter().all(may_be_declared_soon) {
        rollout_fields::restart(&mut record.schemas, rollout.fingerprint, /* is_rolled_out */ false);
    }
    None
}

/// Whether a pod reads with the declared text, or with one in `record.schemas`.
fn has_known_revision(pod: &Pod, record: &RolloutStatus, declared: &str) -> bool {
    let Some(declaration) = declaration_of(pod, record) else { return false };
    let is_template_known = pod.template().is_none_or(|template| declaration.templates.contains(template));
    declaration.fingerprint == declared
        || (is_template_known && rollout_fields::contains(&record.schemas, &declaration.fingerprint))
}

/// Adds the declared text and selector to the record, if either is new.
fn declare(record: &mut RolloutStatus, rollout: &Rollout<'_>) {
    let current = rollout.spec.current.clone().unwrap_or_default();
    match record.declarations.last() {
        Some(last) if last.fingerprint == rollout.fingerprint && last.current == current => return,
        Some(last) if last.fingerprint == rollout.fingerprint => {}
        _ => record.succeeded_at = None,
    }
    let declaration = declaration(record, current, rollout);
    // An earlier selector that overlaps would go on claiming the pods that the new one leaves out.
    record.declarations.retain(|earlier| match earlier.current == declaration.current {
        true => declaration.created_after.is_some() || !declaration.earlier_templates.is_empty(),
        false => !may_overlap(&earlier.current, &declaration.current),
    });
    record.declarations.push(declaration);
    record.declarations.drain(..record.declarations.len().saturating_sub(MAX_DECLARATIONS));
}

/// Declares the text for the pods that `current` selects, apart from those that may read with another one.
fn declaration(record: &RolloutStatus, current: PodSelector, rollout: &Rollout<'_>) -> PodDeclaration {
    // Only a selector that no earlier pod can match proves anything about a pod that is not known.
    let is_ambiguous = record.declarations.iter().any(|earlier| may_overlap(&earlier.current, &current));
    // An edit does not change what a running pod reads with.
    let is_earlier = |pod: &&Pod| text_of(pod, record).map_or(is_ambiguous, |text| text != rollout.fingerprint);
    let selected = rollout.pods.unwrap_or_default().iter().filter(|pod| pod.matches(&current));
    let earlier: Vec<_> = selected.filter(is_earlier).collect();
    let created_after = match rollout.pods {
        // Using the pods' own times avoids comparing two clocks.
        Ok(_) => earlier.iter().map(|pod| pod.created_at).max(),
        Err(_) => is_ambiguous.then_some(rollout.now),
    };
    // With the strategy Recreate, the earlier pods may be gone already.
    let is_other =
        |other: &&PodDeclaration| other.fingerprint != rollout.fingerprint && may_overlap(&other.current, &current);
    let recorded = record.declarations.iter().filter(is_other).flat_map(|other| &other.templates);
    let mut earlier_templates = Vec::new();
    add_templates(&mut earlier_templates, recorded.chain(earlier.iter().filter_map(|pod| pod.template())));
    PodDeclaration {
        created_after: created_after.map(whole_seconds),
        earlier_templates,
        current,
        fingerprint: rollout.fingerprint.to_owned(),
        templates: Vec::new(),
    }
}

/// Notes the templates of the pods that the newest declaration applies to.
fn record_templates(record: &mut RolloutStatus, pods: &[Pod]) {
    let Some(newest) = record.declarations.last_mut() else { return };
    // A fixed selection, so that more templates than the limit do not change the record at every list.
    let seen: BTreeSet<_> = pods.iter().filter(|pod| pod.is_declared_by(newest)).filter_map(Pod::template).collect();
    add_templates(&mut newest.templates, seen.into_iter().take(MAX_TEMPLATES));
}

/// Appends these templates, and forgets the oldest beyond the limit.
fn add_templates<'a>(all: &mut Vec<String>, added: impl Iterator<Item = &'a String>) {
    for template in added {
        all.retain(|known| known != template);
        all.push(template.clone());
    }
    all.drain(..all.len().saturating_sub(MAX_TEMPLATES));
}

/// False if the selectors require different values of one label.
fn may_overlap(one: &PodSelector, other: &PodSelector) -> bool {
    !required_values(one).any(|(key, values)| {
        required_values(other)
            .any(|(other_key, others)| key == other_key && !values.iter().any(|value| others.contains(value)))
    })
}

/// Each label that a selector limits to some values.
fn required_values(selector: &PodSelector) -> impl Iterator<Item = (&String, &[String])> {
    let labels = selector.match_labels.iter().flatten().map(|(key, value)| (key, std::slice::from_ref(value)));
    let sets = selector.match_expressions.iter().flatten().filter(|set| set.operator == LabelOperator::In);
    labels.chain(sets.map(|set| (&set.key, set.values.as_deref().unwrap_or_default())))
}

/// The fingerprint of the text that a pod reads with, if the record knows it.
fn text_of<'a>(pod: &Pod, record: &'a RolloutStatus) -> Option<&'a str> {
    Some(&declaration_of(pod, record)?.fingerprint)
}

fn declaration_of<'a>(pod: &Pod, record: &'a RolloutStatus) -> Option<&'a PodDeclaration> {
    record.declarations.iter().rfind(|declaration| pod.is_declared_by(declaration))
}

fn await_earlier_pods(record: &mut RolloutStatus, pods: &[Pod], rollout: &Rollout<'_>) -> Option<RolloutDelay> {
    let is_earlier = |pod: &&Pod| pod.can_run() && text_of(pod, record) != Some(rollout.fingerprint);
    let earlier: Vec<_> = pods.iter().filter(is_earlier).collect();
    let oldest = earlier.iter().map(|pod| pod.created_at).min()?;
    if !rollout.is_within_grace(oldest) {
        record.rolled_out = None;
    }
    record.succeeded_at = None;
    record.earlier_pods = Some(EarlierPods { running: true, gone_at: None });
    let current = rollout.spec.current.clone().unwrap_or_default();
    let match_current = earlier.iter().any(|pod| pod.matches(&current));
    Some(RolloutDelay::EarlierPods { pods: PodNames::of(earlier), match_current })
}

fn await_current_pods(record: &mut RolloutStatus, pods: &[Pod], rollout: &Rollout<'_>) -> Option<RolloutDelay> {
    if record.rolled_out.as_deref() == Some(rollout.fingerprint) {
        record.earlier_pods = None;
        return None;
    }
    // Recording each time that an earlier pod is seen would write the status at every list.
    if record.earlier_pods.as_ref().is_some_and(|earlier| earlier.running) {
        record.earlier_pods = Some(EarlierPods { running: false, gone_at: Some(whole_seconds(rollout.now)) });
    }
    let current: Vec<_> = pods.iter().filter(|pod| text_of(pod, record) == Some(rollout.fingerprint)).collect();
    // The time is recorded, because a CronJob deletes its finished pods.
    let recorded_success = record.succeeded_at.as_ref().map(|time| time.0);
    let succeeded_at = current.iter().filter_map(|pod| pod.succeeded_at()).chain(recorded_success).min();
    record.succeeded_at = succeeded_at.map(Time);

    let healthy_since = match healthy_since(&current, succeeded_at) {
        Ok(since) => since,
        Err(awaited) => return Some(awaited),
    };
    let earlier_gone_at = record.earlier_pods.as_ref().and_then(|earlier| earlier.gone_at.as_ref());
    let since = earlier_gone_at.map_or(healthy_since, |gone_at| healthy_since.max(gone_at.0));
    let min_ready = SignedDuration::from_secs(rollout.spec.min_ready_seconds.into());
    let until = since.saturating_add(min_ready).unwrap_or(Timestamp::MAX);
    if rollout.now < until {
        return Some(RolloutDelay::MinReady { until });
    }
    record.rolled_out = Some(rollout.fingerprint.to_owned());
    record.succeeded_at = None;
    record.earlier_pods = None;
    None
}

/// Since when one of the current pods has worked. The others may be starting or crashing.
fn healthy_since(current: &[&Pod], succeeded_at: Option<Timestamp>) -> Result<Timestamp, RolloutDelay> {
    // A finished migration says nothing about servers that have failed or are being replaced.
    let has_servers = current.iter().any(|pod| !pod.runs_once);
    // A CronJob always has a young pod, so one success stands for its later runs.
    if !has_servers && let Some(succeeded_at) = succeeded_at {
        return Ok(succeeded_at);
    }
    let deciding = current.iter().copied().filter(|pod| !(has_servers && pod.runs_once));
    if let Some(ready_since) = deciding.clone().filter_map(Pod::ready_since).min() {
        return Ok(ready_since);
    }
    let unready: Vec<_> = deciding.filter(|pod| pod.state == PodState::NotReady).collect();
    Err(if unready.is_empty() { RolloutDelay::NoPods } else { RolloutDelay::UnreadyPods(PodNames::of(unready)) })
}

/// The API server stores times in whole seconds.
fn whole_seconds(time: Timestamp) -> Time {
    Time(Timestamp::from_second(time.as_second()).unwrap_or(time))
}

impl Rollout<'_> {
    /// A very young pod may have a new version label that the consumer is about to declare.
    fn is_within_grace(&self, created_at: Timestamp) -> bool {
        self.now.duration_since(created_at) < SignedDuration::try_from(self.grace).unwrap_or_default()
    }
}

impl Pod {
    pub fn matches(&self, selector: &PodSelector) -> bool {
        has_labels(&self.labels, selector.match_labels.as_ref(), selector.match_expressions.as_deref())
    }

    fn is_declared_by(&self, declaration: &PodDeclaration) -> bool {
        self.matches(&declaration.current)
            && declaration.created_after.as_ref().is_none_or(|after| self.created_at > after.0)
            && self.template().is_none_or(|template| !declaration.earlier_templates.contains(template))
    }

    /// The revision of its template, if a Deployment, a StatefulSet, a DaemonSet or an Argo Rollout created it.
    fn template(&self) -> Option<&String> {
        const LABELS: [&str; 3] = ["pod-template-hash", "controller-revision-hash", "rollouts-pod-template-hash"];
        LABELS.into_iter().find_map(|label| self.labels.get(label))
    }

    fn can_run(&self) -> bool {
        !matches!(self.state, PodState::Succeeded { .. } | PodState::Failed)
    }

    fn ready_since(&self) -> Option<Timestamp> {
        if let PodState::Ready { since } = self.state { Some(since) } else { None }
    }

    fn succeeded_at(&self) -> Option<Timestamp> {
        match self.state {
            // A server that is evicted may exit cleanly too.
            PodState::Succeeded { at } if self.runs_once => Some(at),
            _ => None,
        }
    }
}

impl PodNames {
    fn of(mut pods: Vec<&Pod>) -> PodNames {
        pods.sort_by_key(|pod| &pod.name);
        PodNames { first: pods.iter().take(MAX_NAMED).map(|pod| pod.name.clone()).collect(), count: pods.len() }
    }
}

impl RolloutDelay {
    /// The reason of the condition RolledOut.
    pub fn reason(&self) -> Reason {
        match self {
            RolloutDelay::NoPods => Reason::NoPods,
            RolloutDelay::Unknown(_) => Reason::PodsUnknown,
            _ => Reason::RolloutPending,
        }
    }

    /// Whether a user has to act.
    pub fn is_stalled(&self) -> bool {
        matches!(self, RolloutDelay::NoPods | RolloutDelay::Unknown(PodsError::Forbidden | PodsError::InvalidSelector))
    }
}

#[cfg(test)]
#[path = "rollout_tests.rs"]
mod tests;
