//! Runs `schema-registrar plan` before an apply, and compares its report with the writes that follow.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};
use test_support::harness::workspace::Workspace;

use super::{Fleet, Invariant};
use crate::stress::histories::actions::Change;
use crate::stress::histories::gateway::Write;
use crate::stress::histories::journal::Journal;
use crate::stress::histories::model::ABSENT_NAME;
use crate::stress::histories::registry::State;
use crate::stress::histories::subjects::{Resource, Role, Scope, Subject};

pub struct Prediction {
    entries: BTreeMap<Resource, Value>,
    /// The scopes whose outcome `plan` cannot predict from its input.
    unseen: BTreeSet<Scope>,
    changed: BTreeSet<Scope>,
    /// The scopes whose Schema had a change pending before the apply.
    pending: BTreeSet<Scope>,
}

impl Prediction {
    /// Plans the whole fleet as it will be after these changes, with the statuses that it has now.
    pub async fn of(changes: &[&Change], fleet: Fleet<'_>, url: &str) -> Prediction {
        let (mut input, mut unseen) = (String::new(), BTreeSet::new());
        for resource in Resource::all() {
            let mut spec = fleet.model.current(resource).map(|it| &it.spec);
            let mut is_deleted = fleet.is_terminating(resource);
            for change in changes {
                match change {
                    Change::Apply(it, new) if *it == resource => spec = Some(new),
                    Change::Delete(it, _) if *it == resource => (spec, is_deleted) = (None, true),
                    _ => {}
                }
            }
            if is_deleted && !resource.is_consumer() {
                unseen.insert(resource.scope());
            }
            let Some(spec) = spec else { continue };
            if resource.is_consumer() {
                input.extend(config_map(resource, spec, changes, fleet).map(|manifest| format!("---\n{manifest}\n")));
            }
            // Without its registry resource, `plan` cannot tell which context a consumer reads.
            if let (Resource::Consumer(subject, _), true) = (resource, spec["registryRef"]["name"] == ABSENT_NAME) {
                unseen.insert(Scope::Subject(subject));
                continue;
            }
            let mut manifest = fleet.stage.resource(resource.kind(), &resource.name(), spec.clone());
            match fleet.object(resource) {
                Some(old) => {
                    manifest["status"] = old.object["status"].clone();
                    manifest["metadata"]["uid"] = old.uid().into();
                    manifest["metadata"]["generation"] =
                        json!(old.generation() + i64::from(old.object["spec"] != *spec));
                }
                // Without a status, `plan` says that it assumes the Schema to own its subject.
                None if spec["adoption"] != "Update" && fleet.state.at(resource.scope()).latest().is_some() => {
                    unseen.insert(resource.scope());
                }
                None => {}
            }
            input += &format!("---\n{manifest}\n");
        }
        let line = format!("plan - -o json --requests-per-second 5000 --timeout 120 --registry {url}");
        let output = Workspace::new().pipe(&line, &input).await;
        let report: Value = serde_json::from_str(&output.stdout).unwrap_or_else(|_| panic!("no report: {output:?}"));
        let entry = |resource: Resource| {
            let mut all = report["resources"].as_array()?.iter();
            Some((resource, all.find(|it| it["kind"] == resource.kind() && it["name"] == resource.name())?.clone()))
        };
        let entries = Resource::all().filter(|it| !it.is_consumer()).filter_map(entry).collect();
        let changed = changes.iter().filter_map(|it| match it {
            Change::Apply(it, _) | Change::SetConfigMap(it, _) | Change::Delete(it @ Resource::Consumer(..), _) => {
                Some(it.scope())
            }
            _ => None,
        });
        let is_pending = |it: &Resource| fleet.object(*it).is_some() && !fleet.is_in_sync(*it);
        let pending = Subject::all().map(Resource::Schema).filter(is_pending).map(Resource::scope).collect();
        Prediction { entries, unseen, changed: changed.collect(), pending }
    }

    /// `lagging` has the scopes whose copies of inherited settings were due for an update at some time in the round.
    pub fn check(&self, writes: &[Write], lagging: &BTreeSet<Scope>, fleet: Fleet<'_>, journal: &mut Journal) {
        for scope in Scope::all().filter(|it| self.covers(*it) && !self.depends_on_timing(*it, writes)) {
            let entries: Vec<_> = self.entries.iter().filter(|(it, _)| it.scope() == scope).collect();
            if entries.is_empty() || entries.iter().any(|(_, it)| it["action"] == "unknown") {
                continue;
            }
            let writes: Vec<_> = writes.iter().filter(|it| it.scope == Some(scope) && it.is_accepted()).collect();
            let (registers, configures) =
                (writes.iter().any(|it| it.is_registration()), writes.iter().any(|it| it.is_of_settings()));
            let announces = |entry: &Value| entry["action"] == "create" || entry["action"] == "update";
            let is_true = |resource: Resource, entry: &Value| match resource {
                Resource::Schema(subject) if announces(entry) => {
                    let has_text =
                        fleet.state.of(subject).latest().map(|it| it.text) == fleet.model.last(resource).text();
                    // A Schema that has drifted keeps its settings up to date, and its text stays unregistered.
                    let is_of_settings = entry["summary"].as_str().is_some_and(|it| {
                        ["would set the level", "would pin the level"].iter().any(|start| it.starts_with(start))
                    });
                    (has_text || (is_of_settings && !registers))
                        && (registers || configures || lagging.contains(&scope))
                }
                Resource::Schema(_) => !registers && (entry["action"] != "rejected" || !fleet.is_ready(resource)),
                _ => !announces(entry) || configures || lagging.contains(&scope),
            };
            // A rejected resource fails the plan, whichever of its settings would be written first.
            let mentions_settings = entries.iter().any(|(_, it)| announces(it) || it["action"] == "rejected");
            let holds = entries.iter().all(|(resource, entry)| is_true(**resource, entry))
                && (!configures || mentions_settings || lagging.contains(&scope));
            journal.check(Invariant::PlanPredictsWrites, holds, || {
                let said = entries.iter().map(|(resource, it)| {
                    let reason = fleet.object(**resource).map(|it| it.reason().to_owned()).unwrap_or_default();
                    format!(
                        "{resource} is {} ({} {}), and became {reason}",
                        it["action"], it["summary"], it["findings"][0]["message"]
                    )
                });
                let writes: Vec<_> = writes.iter().map(ToString::to_string).collect();
                format!("plan said: {}; the writes were {writes:?}", said.collect::<Vec<_>>().join("; "))
            });
        }
    }

    /// Whether the operator may act on a change of the referent before it sees the subject's own, or the reverse.
    fn depends_on_timing(&self, scope: Scope, writes: &[Write]) -> bool {
        let Scope::Subject(subject) = scope else { return false };
        let Some(referent) = subject.referent().filter(|_| self.changed.contains(&scope)) else { return false };
        let field_type = |state: &State| state.of(referent).latest().map(|it| it.text.field_type);
        let mut moves = writes.iter().filter(|it| it.before.of(referent).latest() != it.after.of(referent).latest());
        self.pending.contains(&scope) && self.changed.contains(&Scope::Subject(referent))
            || moves.any(|it| subject.role == Role::Follower || field_type(&it.before) != field_type(&it.after))
    }

    fn covers(&self, scope: Scope) -> bool {
        let referent = if let Scope::Subject(subject) = scope { Subject::referent(subject) } else { None };
        !self.unseen.contains(&scope) && referent.is_none_or(|it| !self.unseen.contains(&Scope::Subject(it)))
    }
}

/// The ConfigMap that a consumer with this spec has after the changes.
fn config_map(consumer: Resource, spec: &Value, changes: &[&Change], fleet: Fleet<'_>) -> Option<Value> {
    let written = changes.iter().find_map(|change| match change {
        Change::SetConfigMap(owner, text) if *owner == consumer => Some(text.clone()),
        _ => None,
    });
    let text = written.unwrap_or_else(|| fleet.model.last(consumer).config_map_for(spec))?;
    let metadata = json!({"name": spec["schemaFrom"]["configMapKeyRef"]["name"], "namespace": fleet.stage.namespace});
    Some(json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": {"text": text}}))
}
