//! The steps in the cluster.

use serde_json::json;
use test_support::harness::TIMEOUT;

use super::super::storage::Operation;
use super::super::texts::Spelling;
use super::{Episode, Outcome};
use crate::fixture::stage::with_spec;
use crate::fixture::timings::SHORTEST_DRIFT_CHECK;

/// A Schema in git. Its name is also that of its subject and its record.
#[derive(Clone, Debug)]
pub struct Manifest {
    pub text: u32,
    pub spelling: Spelling,
    pub reverts: bool,
    pub referenced: Option<String>,
}

impl Episode<'_> {
    /// Applies the registry resource, each time with another spec.
    pub(super) async fn apply_registry(&mut self) -> Outcome {
        let limits = json!({"requestsPerSecond": 1000 + self.next_serial(), "timeoutSeconds": 120});
        let mut spec =
            json!({"urls": [self.gateway.url()], "limits": limits, "driftCheckSeconds": SHORTEST_DRIFT_CHECK});
        if self.has_backup {
            let (url, endpoint) = (self.prefix(), self.store.endpoint());
            spec["backup"] = json!({"url": url, "endpoint": endpoint, "secretRef": {"name": "store"}, "keep": 2});
        }
        self.stage.connect(spec).await;
        Outcome::Done
    }

    pub(super) async fn create(&mut self, reverts: bool, referenced: Option<String>) -> Outcome {
        self.add_schema(reverts, referenced).await;
        Outcome::Done
    }

    /// Returns the new Schema's name. A referrer is spelled like the Schema that it references.
    pub(super) async fn add_schema(&mut self, reverts: bool, referenced: Option<String>) -> String {
        let spelling = referenced.as_ref().map_or(Spelling::Avro, |name| self.manifests[name].spelling);
        self.add_schema_in(spelling, reverts, referenced).await
    }

    pub(super) async fn add_schema_in(
        &mut self,
        spelling: Spelling,
        reverts: bool,
        referenced: Option<String>,
    ) -> String {
        self.take_snapshot().await;
        let text = self.next_serial();
        let name = format!("s{text}");
        self.manifests.insert(name.clone(), Manifest { text, spelling, reverts, referenced });
        self.apply_schema(&name).await;
        name
    }

    pub(super) async fn create_referrer(&mut self) -> Outcome {
        let Some(referenced) = self.choose_without_reference() else { return Outcome::Skipped };
        let reverts = self.rng.bool();
        self.create(reverts, Some(referenced)).await
    }

    pub(super) async fn edit(&mut self) -> Outcome {
        let Some(name) = self.rng.choice(self.manifests.keys()).cloned() else { return Outcome::Skipped };
        self.take_snapshot().await;
        let text = self.next_serial();
        self.set_text(&name, text).await;
        Outcome::Done
    }

    pub(super) async fn set_text(&mut self, name: &str, text: u32) {
        self.manifests.get_mut(name).expect("the Schema is in git").text = text;
        self.apply_schema(name).await;
    }

    pub(super) async fn delete_schema(&mut self) -> Outcome {
        let Some(name) = self.choose_unreferenced() else { return Outcome::Skipped };
        self.remove_schema(&name).await;
        Outcome::Done
    }

    pub(super) async fn hard_delete(&mut self) -> Outcome {
        // A stopped connection would keep the finalizer.
        let Some(name) = self.choose_unreferenced().filter(|_| !self.oracle.may_be_stopped) else {
            return Outcome::Skipped;
        };
        self.stage.patch("Schema", &name, json!({"spec": {"deletionPolicy": "HardDelete"}})).await;
        self.settle().await;
        self.remove_schema(&name).await;
        self.check_that_writes_continue().await
    }

    /// Sometimes the operator is killed while it works on a new Schema.
    pub(super) async fn restart_operator(&mut self) -> Outcome {
        if self.rng.bool() {
            self.add_schema(false, None).await;
        }
        self.stage.world.kill_operator().await;
        self.start_operator().await;
        Outcome::Done
    }

    pub(super) async fn rebuild_cluster(&mut self, meanwhile: Option<Operation>) -> Outcome {
        self.stage.world.kill_operator().await;
        self.delete_resources().await;
        if let Some(operation) = meanwhile {
            self.change_storage(operation).await;
        }
        self.apply_registry().await;
        let mut names: Vec<_> = self.manifests.keys().cloned().collect();
        self.rng.shuffle(&mut names);
        for name in names {
            self.apply_schema(&name).await;
        }
        self.start_operator().await;
        Outcome::Done
    }

    /// Deletes the resources from the cluster, but not from git.
    pub(super) async fn delete_resources(&mut self) {
        for name in self.manifests.keys() {
            self.stage.delete("Schema", name).await;
        }
        self.stage.delete("SchemaRegistry", "default").await;
        self.observe().await;
    }

    pub(super) fn choose_without_reference(&mut self) -> Option<String> {
        let names: Vec<_> = self.manifests.iter().filter(|(_, it)| it.referenced.is_none()).collect();
        self.rng.choice(names).map(|(name, _)| name.clone())
    }

    fn choose_unreferenced(&mut self) -> Option<String> {
        let is_referenced = |name: &String| self.manifests.values().any(|it| it.referenced.as_ref() == Some(name));
        let names: Vec<_> = self.manifests.keys().filter(|name| !is_referenced(name)).collect();
        self.rng.choice(names).cloned()
    }

    pub(super) async fn apply_schema(&mut self, name: &str) {
        let manifest = &self.manifests[name];
        self.journal.note(format_args!("  apply {name}: {manifest:?}"));
        let text = manifest.spelling.text(name, manifest.text, manifest.referenced.as_deref());
        let mut fields = json!({"subject": name, "schemaType": manifest.spelling.schema_type()});
        if manifest.spelling == Spelling::Protobuf {
            fields["normalize"] = json!(true);
        }
        if manifest.reverts {
            fields["driftPolicy"] = json!("Revert");
        }
        if let Some(referenced) = &manifest.referenced {
            fields["references"] =
                json!([{"name": manifest.spelling.reference_name(referenced), "schemaRef": {"name": referenced}}]);
        }
        self.stage.apply(&with_spec(self.stage.schema(name, &text), fields)).await;
    }

    async fn remove_schema(&mut self, name: &str) {
        self.journal.note(format_args!("  delete {name}"));
        self.manifests.remove(name);
        self.oracle.delete_status(name);
        if self.stage.try_delete("Schema", name).await.is_some() {
            self.stage.patch("Schema", name, json!({"spec": {"deletionPolicy": "Retain"}})).await;
            self.stage.until_gone("Schema", name).await;
        }
        self.observe().await;
    }

    pub(super) async fn start_operator(&self) {
        self.stage.world.start_operator_again().await;
        self.stage.world.operator().await.ready(TIMEOUT).await;
    }
}
