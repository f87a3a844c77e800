//! Verifies every status that the operator writes in any test.
//!
//! The three oracles are independent: Flux's condition rules (FAIL0001 to FAIL0007), kstatus, and the registry.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use serde_json::{Value, json};

use super::plain::Plain;
use super::snapshot::Snapshot;
use crate::harness;

/// Reasons that require user action.
const REFUSED: [&str; 12] = [
    "Incompatible",
    "BreaksConsumers",
    "SchemaTypeMismatch",
    "InvalidSchema",
    "InvalidSubject",
    "NotLatest",
    "NotAdopted",
    "OverwritesForeign",
    "Drifted",
    "VersionMissing",
    "SubjectConflict",
    "RegistryReadOnly",
];

/// Conditions with negative polarity.
const NEGATIVE: [&str; 3] = ["Stalled", "Reconciling", "Drifted"];

/// Tracks which snapshots have been verified.
#[derive(Debug, Default)]
pub struct Truth {
    vetted: usize,
    held: HashSet<(String, i64, String)>,
}

impl Truth {
    /// Verifies the snapshots recorded since the last call.
    pub async fn vet(&mut self, record: &[Arc<Snapshot>], registry: &Plain) {
        let new = &record[self.vetted..];
        self.vetted = record.len();
        written_by_operator(record).for_each(conditions_are_sound);
        new.iter().for_each(|snapshot| speaks_of_itself(snapshot));
        let objects: Vec<_> = new.iter().map(|snapshot| snapshot.without_text()).collect();
        let judged = harness::kstatus(&objects).await;
        let health = harness::argocd::run(&harness::argocd::customization("health", "Schema"), &objects).await;
        new.iter()
            .zip(&judged)
            .zip(health)
            .for_each(|((snapshot, status), health)| argo_agrees(snapshot, status, &health));
        for (snapshot, status) in new.iter().zip(&judged).filter(|(snapshot, _)| !snapshot.gone) {
            waits_end_when_they_should(snapshot, status);
            if status == "Current" && snapshot.kind == "Schema" && is_plain_in_sync(snapshot) {
                self.registry_holds(snapshot, registry).await;
            }
        }
    }

    /// Asserts that the reported version and id exist in the registry and match the spec.
    async fn registry_holds(&mut self, snapshot: &Snapshot, registry: &Plain) {
        let (subject, text) = (snapshot.text("/spec/subject").to_owned(), snapshot.text("/spec/schema").to_owned());
        let text = text.trim_start_matches('\u{feff}').to_owned();
        let version = snapshot.latest().unwrap_or_else(|| panic!("Ready, and no version is named: {snapshot}"));
        if !self.held.insert((subject.clone(), version, text.clone())) {
            return;
        }
        let stored = registry.version(&subject, version).await;
        let stored = stored.unwrap_or_else(|| panic!("Ready, and the registry has no version {version}: {snapshot}"));
        assert_eq!(stored["id"], snapshot.object["status"]["id"], "another id than the registry's: {snapshot}");
        let schema_type = snapshot.text("/spec/schemaType");
        let same_text = same_json(stored["schema"].as_str().unwrap_or_default(), &text);
        let references = without_ids(&snapshot.object["status"]["references"]);
        // The text of a ConfigMap is not recorded; its tests compare it themselves.
        let same_text = same_text || snapshot.object["spec"]["schemaFrom"].is_object();
        let same = (same_text && references == without_ids(&stored["references"]))
            || registry.lookup(&subject, schema_type, &text, &references).await == Some(version);
        assert!(same, "Ready, and version {version} is another schema, {stored}: {snapshot}\n{text}");
    }
}

/// The versions whose status differs from that of the version before.
fn written_by_operator(record: &[Arc<Snapshot>]) -> impl Iterator<Item = &Snapshot> {
    let mut before: HashMap<&str, &Value> = HashMap::new();
    record.iter().map(AsRef::as_ref).filter(move |snapshot: &&Snapshot| {
        let status = &snapshot.object["status"];
        before.insert(snapshot.uid(), status) != Some(status) && snapshot.observed() != -1
    })
}

/// Checks FAIL0001 to FAIL0007. All conditions must have the status's observed generation, which may lag the spec.
fn conditions_are_sound(snapshot: &Snapshot) {
    let hold = |rule: &str, holds: bool| assert!(holds, "{rule}: {snapshot}");
    let negative = NEGATIVE.into_iter().any(|condition| snapshot.is(condition));
    hold("FAIL0001, Ready is always there", snapshot.condition("Ready").is_some());
    hold("FAIL0002, nothing negative is true beside Ready", !(snapshot.is("Ready") && negative));
    hold("FAIL0003, what reconciles is not Ready", !(snapshot.is("Ready") && snapshot.is("Reconciling")));
    hold("FAIL0004, what is stalled is not Ready", !snapshot.is("Stalled") || snapshot.state("Ready") == "False");
    hold("FAIL0005, never stalled and reconciling", !(snapshot.is("Stalled") && snapshot.is("Reconciling")));
    hold("FAIL0006, nothing of the future is observed", snapshot.observed() <= snapshot.generation());
    let mut of = snapshot.conditions().iter().map(|condition| condition["observedGeneration"].as_i64());
    hold("FAIL0007, Ready, like all else, is of the generation observed", of.all(|it| it == Some(snapshot.observed())));
    let present_means_true = NEGATIVE.into_iter().all(|it| snapshot.condition(it).is_none() || snapshot.is(it));
    hold("a negative condition is there only while it is true", present_means_true);
}

/// Asserts that the status describes this object, not a predecessor with the same name.
fn speaks_of_itself(snapshot: &Snapshot) {
    let (reported, asked) = (snapshot.text("/status/subject"), snapshot.text("/spec/subject"));
    assert!(
        reported.is_empty() || asked.is_empty() || reported == asked,
        "the status speaks of another subject: {snapshot}"
    );
}

fn argo_agrees(snapshot: &Snapshot, kstatus: &str, health: &Value) {
    let expected = match (snapshot.reason(), kstatus) {
        (_, "Terminating") => return,
        ("Paused", _) => "Suspended",
        ("Planned", _) if snapshot.is_observed() => "Suspended",
        (_, "Current") => "Healthy",
        (_, "Failed") => "Degraded",
        _ => "Progressing",
    };
    assert_eq!(health["status"], expected, "Argo CD: {snapshot}");
}

/// kstatus must report unreconciled objects as InProgress and rejected ones as Failed.
fn waits_end_when_they_should(snapshot: &Snapshot, status: &str) {
    let expected = |expected: &str| assert_eq!(status, expected, "kstatus: {snapshot}");
    if !snapshot.text("/metadata/deletionTimestamp").is_empty() {
        expected("Terminating");
    } else if !snapshot.is_observed() {
        expected("InProgress");
    } else if (snapshot.kind, snapshot.reason()) == ("SchemaConsumer", "VersionMissing") {
        // The version may be part of the same apply, so it gets time to appear.
        assert_ne!(status, "Current", "kstatus: {snapshot}");
    } else if REFUSED.contains(&snapshot.reason()) {
        expected("Failed");
    } else if status == "Current" {
        assert!(snapshot.is("Ready"), "kstatus sees what is not Ready as done: {snapshot}");
    }
    if status == "Current" && snapshot.kind == "SubjectConfig" {
        let (asked, reported) = (snapshot.text("/spec/compatibility"), snapshot.text("/status/compatibility/level"));
        assert_eq!(asked, reported, "Ready, and another level is in force: {snapshot}");
    }
}

/// Neither Superseded nor RegistryIgnoredChange: the latest version is the spec, as it is.
fn is_plain_in_sync(snapshot: &Snapshot) -> bool {
    let advice = snapshot.object.pointer("/status/advice").and_then(Value::as_array);
    snapshot.reason() == "InSync"
        && !advice.is_some_and(|advice| advice.iter().any(|it| it["code"] == "RegistryIgnoredChange"))
}

fn without_ids(references: &Value) -> Value {
    let all = references.as_array().into_iter().flatten();
    all.map(|it| json!({"name": it["name"], "subject": it["subject"], "version": it["version"]})).collect()
}

fn same_json(a: &str, b: &str) -> bool {
    matches!((serde_json::from_str::<Value>(a), serde_json::from_str::<Value>(b)), (Ok(a), Ok(b)) if a == b)
}
