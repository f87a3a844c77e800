//! A level whose declaration is removed is put back if that tightens it, and otherwise stays with a warning.

use rstest::rstest;
use serde_json::{Value, json};
use test_support::fake::{Fake, Fault, Flavour};
use test_support::harness::{TIMEOUT, until};

use crate::fixture::judge::engine;
use crate::fixture::orders::{V1, WITH_CURRENCY};
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::Stage;
use crate::fixture::timings::SHORTEST_DRIFT_CHECK;
use crate::fixture::world::{World, shared};

/// A subject with one version, on a fake of its own.
pub struct Levels<'a> {
    pub stage: Stage<'a>,
    pub fake: Fake,
    pub subject: String,
    resets: bool,
}

impl<'a> Levels<'a> {
    pub async fn new(world: &'a World, namespace: &str, flavour: Flavour, resets: bool) -> Levels<'a> {
        let fake = Fake::start(flavour).await;
        fake.judge(engine(flavour));
        let stage = Stage::bare(world, namespace, &fake.url()).await;
        let levels = Levels { subject: stage.subject("orders"), stage, fake, resets };
        levels.connect(json!({})).await;
        levels.stage.register("orders", V1, 1).await;
        levels
    }

    pub async fn connect(&self, mut fields: Value) {
        fields["driftCheckSeconds"] = json!(SHORTEST_DRIFT_CHECK);
        fields["identity"] = json!(self.stage.namespace);
        if self.resets {
            fields["resetRemovedSettings"] = json!(true);
        }
        self.stage.connect_and_wait(fields).await;
    }

    pub async fn level(&self) -> Value {
        self.stage.registry.effective_config(&self.subject).await["compatibilityLevel"].take()
    }

    pub async fn until_level(&self, expected: &str) {
        until(expected, TIMEOUT, async || match self.level().await {
            level if level == expected => Ok(()),
            level => Err(level),
        })
        .await;
    }

    /// Declares a level in one of four places, or removes it from there.
    pub async fn declare(&self, place: &str, level: Option<&str>) {
        let fields = level.map_or(json!({}), |level| json!({"compatibility": level}));
        match (place, level) {
            ("schema", _) => self.stage.apply_schema("orders", V1, fields).await,
            ("config", Some(_)) => self.stage.apply_config("orders", fields).await,
            ("config", None) => self.stage.delete("SubjectConfig", "orders").await,
            ("entry", Some(_)) => {
                self.connect(json!({"levels": [{"subjects": ["*"], "compatibility": level, "loosen": true}]})).await;
            }
            ("global", Some(_)) => self.connect(json!({"global": fields})).await,
            _ => self.connect(json!({})).await,
        }
    }

    /// Declares a NONE that another client has set before.
    async fn adopt_none(&self, place: &str) {
        self.stage.registry.set_level(&self.subject, "NONE").await;
        self.declare(place, Some("NONE")).await;
        let kind = if place == "schema" { "Schema" } else { "SubjectConfig" };
        let is_recorded = |seen: &Snapshot| seen.text("/status/appliedSettings/level") == "NONE";
        let adopted = self.stage.until(kind, "orders", "recorded", TIMEOUT, is_recorded).await;
        assert!(adopted.object["metadata"]["finalizers"].is_null(), "{adopted}");
    }

    /// Waits for the Warning that a level was loosened, on the resource of that place.
    pub async fn until_loosened(&self, place: &str, levels: &str) {
        let (kind, name, event) = match place {
            "schema" => ("Schema", "orders", "Warning LevelLoosened"),
            "config" => ("SubjectConfig", "orders", "Warning LevelLoosened"),
            "entry" => ("SchemaRegistry", "default", "Warning LevelsLoosened"),
            _ => ("SchemaRegistry", "default", "Warning LevelLoosened"),
        };
        let event = self.stage.until_event(kind, name, event).await;
        assert!(event.contains(levels), "{event}");
    }
}

#[rstest]
#[tokio::test]
async fn revert_of_a_loosening_restores_the_level(
    #[values("schema", "config", "entry", "global")] place: &str,
    #[values(Flavour::Confluent, Flavour::Karapace)] flavour: Flavour,
) {
    let namespace = format!("reset-{place}-{flavour:?}").to_lowercase();
    let levels = Levels::new(shared().await, &namespace, flavour, false).await;
    levels.declare(place, Some("NONE")).await;
    levels.until_loosened(place, "from BACKWARD to NONE").await;

    levels.declare(place, None).await;

    levels.until_level("BACKWARD").await;
    assert_eq!(levels.stage.registry.level(&levels.subject).await, None);
    assert_eq!(levels.stage.registry.register(&levels.subject, "AVRO", WITH_CURRENCY).await.status, 409);
    levels.stage.end().await;
}

#[rstest]
#[tokio::test]
async fn earlier_level_of_the_subject_returns(#[values("schema", "config")] place: &str) {
    let levels = Levels::new(shared().await, &format!("reset-own-{place}"), Flavour::Confluent, false).await;
    levels.stage.registry.set_level(&levels.subject, "FULL_TRANSITIVE").await;
    levels.declare(place, Some("NONE")).await;
    levels.until_loosened(place, "from FULL_TRANSITIVE to NONE").await;

    levels.declare(place, None).await;

    levels.until_level("FULL_TRANSITIVE").await;
    levels.stage.end().await;
}

#[rstest]
#[tokio::test]
async fn level_that_the_subject_already_had_stays(#[values("schema", "config")] place: &str) {
    let levels = Levels::new(shared().await, &format!("retain-{place}"), Flavour::Confluent, false).await;
    levels.adopt_none(place).await;
    levels.fake.clear_log();

    levels.declare(place, None).await;

    let (kind, name) = if place == "schema" { ("Schema", "orders") } else { ("SchemaRegistry", "default") };
    let event = levels.stage.until_event(kind, name, "Warning LevelRetained").await;
    assert!(event.contains("the level NONE"), "{event}");
    levels.stage.pass_drift_checks().await;
    assert!(levels.fake.log().iter().all(|logged| !logged.request.is_write()));
    levels.stage.end().await;
}

#[rstest]
#[tokio::test]
async fn change_passes_both_directions_after_the_revert_of_one(#[values("schema", "config")] place: &str) {
    let levels = Levels::new(shared().await, &format!("turned-{place}"), Flavour::Confluent, false).await;
    let stage = &levels.stage;
    levels.declare(place, Some("FORWARD")).await;
    levels.until_loosened(place, "from BACKWARD to FORWARD").await;
    levels.declare(place, None).await;
    stage.pass_drift_checks().await;

    stage.apply(&stage.schema("orders", WITH_CURRENCY)).await;

    stage.until_message("Schema", "orders", "the subject's earlier level requires BACKWARD").await;
    assert_eq!(levels.level().await, "FORWARD");
    stage.apply_schema("orders", WITH_CURRENCY, json!({"compatibility": "FORWARD"})).await;
    stage.until_version("orders", 2).await;
    levels.stage.end().await;
}

#[rstest]
#[tokio::test]
async fn revert_ends_lenient(#[values("edit", "deletion")] removal: &str) {
    let levels = Levels::new(shared().await, &format!("lenient-{removal}"), Flavour::Confluent, false).await;
    let Levels { stage, subject, .. } = &levels;
    stage.apply_config("orders", json!({"compatibilityPolicy": "LENIENT"})).await;
    stage.until_config_is("orders", "True", "InSync").await;

    match removal {
        "edit" => stage.apply_config("orders", json!({"normalize": true})).await,
        _ => stage.delete("SubjectConfig", "orders").await,
    }

    until("no LENIENT", TIMEOUT, async || match stage.registry.effective_config(subject).await {
        config if config["compatibilityPolicy"] == "LENIENT" => Err(config),
        _ => Ok(()),
    })
    .await;
    levels.stage.end().await;
}

#[rstest]
#[tokio::test]
async fn removed_read_only_mode_is_reset_or_reported(#[values(true, false)] resets: bool) {
    let levels = Levels::new(shared().await, &format!("reset-mode-{resets}"), Flavour::Confluent, resets).await;
    let Levels { stage, subject, .. } = &levels;
    stage.apply_config("orders", json!({"compatibility": "FULL", "mode": "READONLY"})).await;
    stage.until_config_is("orders", "True", "InSync").await;

    stage.apply_config("orders", json!({"compatibility": "FULL"})).await;

    let config = stage.until_config_is("orders", "True", "InSync").await;
    assert_eq!(stage.registry.mode(subject).await.as_deref(), (!resets).then_some("READONLY"));
    assert_eq!(config.advice("ModeRetained").is_some(), !resets, "{config}");
    levels.stage.end().await;
}

#[tokio::test]
async fn level_that_another_client_has_changed_is_not_reset() {
    let levels = Levels::new(shared().await, "reset-foreign", Flavour::Confluent, false).await;
    levels.adopt_none("schema").await;
    levels.declare("schema", None).await;
    levels.stage.until_event("Schema", "orders", "Warning LevelRetained").await;
    levels.stage.registry.set_level(&levels.subject, "FORWARD").await;

    let levels = Levels { resets: true, ..levels };
    levels.connect(json!({})).await;

    levels.stage.until("Schema", "orders", "silent", TIMEOUT, |schema| schema.advice("LevelRetained").is_none()).await;
    levels.stage.pass_drift_checks().await;
    assert_eq!(levels.level().await, "FORWARD");
    levels.stage.end().await;
}

#[tokio::test]
async fn none_of_a_subject_config_does_not_outlast_a_global_none() {
    let levels = Levels::new(shared().await, "reset-both", Flavour::Confluent, false).await;
    levels.declare("global", Some("NONE")).await;
    levels.declare("config", Some("NONE")).await;
    levels.stage.until_config_is("orders", "True", "InSync").await;

    levels.declare("config", None).await;
    levels.stage.pass_drift_checks().await;
    levels.declare("global", None).await;

    levels.until_level("BACKWARD").await;
    levels.stage.end().await;
}

#[tokio::test]
async fn reinstall_does_not_keep_the_none_of_the_deleted_schema() {
    let levels = Levels::new(shared().await, "reset-reinstall", Flavour::Confluent, false).await;
    levels.declare("schema", Some("NONE")).await;
    levels.until_level("NONE").await;
    levels.stage.until_version("orders", 1).await;

    levels.stage.delete("Schema", "orders").await;
    levels.stage.register("orders", V1, 1).await;

    levels.until_level("BACKWARD").await;
    levels.stage.apply_schema("orders", WITH_CURRENCY, json!({})).await;
    levels.stage.until_schema_is("orders", "False", "Incompatible").await;
    levels.stage.end().await;
}

#[tokio::test]
async fn pause_does_not_keep_a_looser_subject_config_from_being_deleted() {
    let levels = Levels::new(shared().await, "reset-paused", Flavour::Confluent, false).await;
    let stage = &levels.stage;
    levels.declare("config", Some("NONE")).await;
    stage
        .until("SubjectConfig", "orders", "held", TIMEOUT, |config| config.object["metadata"]["finalizers"].is_array())
        .await;
    stage.kubectl("annotate rregistry default schemaregistrar.dev/paused=true").await;
    stage.until("SubjectConfig", "orders", "paused", TIMEOUT, |config| config.reason() == "Paused").await;

    assert!(stage.try_delete("SubjectConfig", "orders").await.is_none());

    stage.until_event("SubjectConfig", "orders", "Warning LeftInRegistry").await;
    stage.kubectl("annotate rregistry default schemaregistrar.dev/paused-").await;
    levels.until_level("BACKWARD").await;
    levels.stage.end().await;
}

#[tokio::test]
async fn warning_for_a_deleted_resource_survives_an_edit_of_the_registry_resource() {
    let levels = Levels::new(shared().await, "retain-edited", Flavour::Confluent, false).await;
    levels.adopt_none("config").await;
    levels.fake.fail("GET /config/{}", usize::MAX, Fault::Hold);

    levels.declare("config", None).await;
    levels.connect(json!({"limits": {"maxInFlight": 7}})).await;
    levels.fake.heal();
    levels.fake.release();

    levels.stage.until_event("SchemaRegistry", "default", "Warning LevelRetained").await;
    levels.stage.end().await;
}

/// Every place declares FULL for a subject of its own. The SubjectConfig `loose` has a finalizer, to restore FULL.
async fn delete_strict_declarations(world: &World, what: &str) {
    let levels = Levels::new(world, &format!("delete-{what}"), Flavour::Confluent, true).await;
    let Levels { stage, fake, .. } = &levels;
    let subjects = ["orders", "configured", "matched", "loose"].map(|name| stage.subject(name));
    subjects[1..].iter().for_each(|subject| fake.store_verbatim(subject, "AVRO", V1));
    let entry = json!({"subjects": [subjects[2]], "compatibility": "FULL_TRANSITIVE", "loosen": true});
    levels.connect(json!({"global": {"compatibility": "FULL"}, "levels": [entry]})).await;
    levels.declare("schema", Some("FULL_TRANSITIVE")).await;
    stage.apply_all(&[stage.config("configured", "FULL_TRANSITIVE"), stage.config("loose", "NONE")]).await;
    stage.until_all_are_ready(3).await;
    levels.until_level("FULL_TRANSITIVE").await;
    stage.until("SchemaRegistry", "default", "applied", TIMEOUT, |registry| registry.is("LevelsApplied")).await;
    stage
        .until("SubjectConfig", "loose", "held", TIMEOUT, |config| config.object["metadata"]["finalizers"].is_array())
        .await;

    stage.apply_config("reset", json!({"compatibility": "FULL_TRANSITIVE", "deletionPolicy": "Reset"})).await;
    stage.until_config_is("reset", "True", "InSync").await;

    if what == "registry" {
        stage.delete("SchemaRegistry", "default").await;
        stage.delete("SubjectConfig", "loose").await;
    }
    stage.delete_namespace().await;
    stage.until_disconnected().await;

    for subject in &subjects[..3] {
        assert_eq!(stage.registry.level(subject).await.as_deref(), Some("FULL_TRANSITIVE"), "{subject}");
    }
    assert_eq!(stage.registry.get("/config").await["compatibilityLevel"], "FULL");
    assert_eq!(stage.registry.level(&subjects[3]).await, None, "{what}");
    // Only `deletionPolicy: Reset` loosens, and the Namespace gets its warning.
    let events =
        stage.kubectl(&format!("get events -A --field-selector=involvedObject.name={}", stage.namespace)).await;
    assert!(events.contains("LevelLoosened") && events.contains(&stage.subject("reset")), "{events}");
    levels.stage.end_without_vetting().await;
}

#[tokio::test]
async fn deleting_a_namespace_or_a_registry_resource_loosens_nothing() {
    let world = World::lease("deleted-levels").await;
    futures::future::join_all(["namespace", "registry"].map(|what| delete_strict_declarations(&world, what))).await;
}

/// The statuses of release 0.5.0 have no record, so nothing is known to have been removed.
#[tokio::test]
async fn operator_without_records_writes_only_declared_levels() {
    let world = World::lease("levels-upgrade").await;
    let levels = Levels::new(&world, "levels-upgrade", Flavour::Confluent, false).await;
    let Levels { stage, fake, .. } = &levels;
    levels.declare("schema", Some("NONE")).await;
    stage.apply(&stage.config("payments", "FULL")).await;
    stage.until_schema_is("orders", "True", "InSync").await;
    stage.until_config_is("payments", "True", "InSync").await;
    world.kill_operator().await;
    for resource in ["rschema/orders", "rsubject/payments"] {
        let patch = json!({"status": {"appliedSettings": null}});
        stage.kubectl(&format!("patch {resource} --subresource=status --type=merge --patch={patch}")).await;
    }
    levels.declare("schema", None).await;
    stage.patch("SchemaRegistry", "default", json!({"spec": {"resetRemovedSettings": true}})).await;
    fake.clear_log();

    world.restart_operator_with(&[], &[]).await;

    assert!(stage.until_schema_is("orders", "True", "InSync").await.advice("UndeclaredLevelNone").is_some());
    stage.pass_drift_checks().await;
    assert!(fake.log().iter().all(|logged| !logged.request.is_write()));
    levels.stage.end().await;
}
