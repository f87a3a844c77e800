//! The decision table of settings, from a goal and a scope's state to the next step.

use std::time::Duration;

use rstest::rstest;
use serde_json::{Value, from_value, json};

use super::*;
use crate::api::Level;
use crate::reconcile::settings::goal::SettingsGoal;
use crate::reconcile::settings::inheritance::{CopyRecord, Inheritance};
use crate::registry::admin::LEVEL;

/// A writable scope on Confluent whose parent has FULL and `normalize`.
fn confluent(own: Value) -> FoundSettings {
    let parent = from_value(json!({LEVEL: "FULL", "normalize": true})).unwrap();
    FoundSettings {
        own: from_value(own).unwrap(),
        parent,
        mode: Some(Mode::Readwrite),
        has_settings: true,
        has_modes: true,
        ..FoundSettings::default()
    }
}

fn apicurio(own: &str) -> FoundSettings {
    let [own, parent] = [own, "FULL"].map(|level| from_value(json!({LEVEL: level})).unwrap());
    FoundSettings { own, parent, hides_unset: true, ..FoundSettings::default() }
}

fn in_mode(own_mode: Option<Mode>, mode: Mode, found: FoundSettings) -> FoundSettings {
    FoundSettings { own_mode, mode: Some(mode), ..found }
}

fn declared(settings: Value) -> SettingsGoal {
    SettingsGoal::Declared(from_value(settings).unwrap(), None)
}

fn reset(settings: Value) -> SettingsGoal {
    let copies =
        Inheritance::of(&confluent(json!(null)), &from_value(settings.clone()).unwrap(), &CopyRecord::default()).copies;
    SettingsGoal::Reset(from_value(settings).unwrap(), copies.unwrap())
}

fn restored(was_inherited: bool) -> SettingsGoal {
    SettingsGoal::Restored { level: if was_inherited { Level::Full } else { Level::Forward }, was_inherited }
}

fn config(settings: Value) -> Decision {
    Decision::Write(Step::Set(Section::Config, from_value(settings).unwrap()))
}

fn mode(mode: &str) -> Decision {
    Decision::Write(Step::Set(Section::Mode, from_value(json!({MODE: mode})).unwrap()))
}

const DONE: Decision = Decision::InSync(Vec::new());
const REMOVE_CONFIG: Decision = Decision::Write(Step::Remove(Section::Config));
const REMOVE_MODE: Decision = Decision::Write(Step::Remove(Section::Mode));
const READONLY: Mode = Mode::Readonly;
const READWRITE: Mode = Mode::Readwrite;

#[rstest]
#[case::first_config_keeps_the_inherited_level(declared(json!({"validateFields": true})), confluent(json!(null)), config(json!({LEVEL: "FULL", "normalize": true, "validateFields": true})))]
#[case::first_level_keeps_the_inherited_settings(declared(json!({LEVEL: "NONE"})), confluent(json!(null)), config(json!({LEVEL: "NONE", "normalize": true})))]
#[case::existing_config_gets_only_the_difference(declared(json!({LEVEL: "NONE", "normalize": false})), confluent(json!({LEVEL: "FULL", "normalize": false})), config(json!({LEVEL: "NONE"})))]
#[case::removing_an_absent_setting_creates_no_config(declared(json!({"alias": null})), confluent(json!(null)), DONE)]
#[case::a_mode_creates_no_config(declared(json!({MODE: "READONLY"})), confluent(json!(null)), mode("READONLY"))]
#[case::config_before_a_read_only_mode(declared(json!({LEVEL: "NONE", MODE: "READONLY"})), confluent(json!({LEVEL: "FULL"})), config(json!({LEVEL: "NONE"})))]
#[case::writable_mode_before_config(declared(json!({LEVEL: "NONE", MODE: "READWRITE"})), in_mode(None, READONLY, confluent(json!(null))), mode("READWRITE"))]
#[case::inherited_read_only(declared(json!({LEVEL: "NONE"})), in_mode(None, READONLY, confluent(json!(null))), Decision::ReadOnly(READONLY))]
#[case::declared_read_only_is_never_lifted(declared(json!({LEVEL: "NONE", MODE: "READONLY"})), in_mode(Some(READONLY), READONLY, confluent(json!(null))), Decision::ReadOnly(READONLY))]
#[case::import_allows_config(declared(json!({LEVEL: "NONE"})), in_mode(None, Mode::Import, confluent(json!({LEVEL: "FULL"}))), config(json!({LEVEL: "NONE"})))]
#[case::unsupported(declared(json!({LEVEL: "FULL", "normalize": true, "validateFields": false})), apicurio("FULL"), Decision::NotHeld(vec!["normalize".into()]))]
#[case::reset_removes_the_config_with_its_copies(reset(json!({LEVEL: "NONE"})), confluent(json!({LEVEL: "NONE", "normalize": true})), REMOVE_CONFIG)]
#[case::reset_keeps_another_clients_setting(reset(json!({LEVEL: "NONE"})), confluent(json!({LEVEL: "NONE", "validateFields": true})), config(json!({LEVEL: "FULL"})))]
#[case::reset_keeps_another_clients_value(reset(json!({LEVEL: "NONE"})), confluent(json!({LEVEL: "FORWARD"})), DONE)]
#[case::reset_keeps_a_writable_mode_until_last(reset(json!({LEVEL: "NONE", MODE: "READWRITE"})), in_mode(Some(READWRITE), READWRITE, confluent(json!({LEVEL: "NONE"}))), REMOVE_CONFIG)]
#[case::reset_then_removes_the_mode(reset(json!({LEVEL: "NONE", MODE: "READWRITE"})), in_mode(Some(READWRITE), READWRITE, confluent(json!(null))), REMOVE_MODE)]
#[case::reset_removes_a_read_only_mode_first(reset(json!({LEVEL: "NONE", MODE: "READONLY"})), in_mode(Some(READONLY), READONLY, confluent(json!({LEVEL: "NONE"}))), REMOVE_MODE)]
#[case::reset_under_an_inherited_read_only(reset(json!({LEVEL: "NONE"})), in_mode(None, READONLY, confluent(json!({LEVEL: "NONE"}))), Decision::ReadOnly(READONLY))]
#[case::reset_of_none_on_apicurio_starts_with_a_level(reset(json!({LEVEL: "NONE"})), apicurio("NONE"), config(json!({LEVEL: "FULL"})))]
#[case::reset_of_none_on_apicurio_continues(reset(json!({LEVEL: "NONE"})), apicurio("FULL"), REMOVE_CONFIG)]
#[case::restore_own_level(restored(false), confluent(json!({LEVEL: "NONE"})), config(json!({LEVEL: "FORWARD"})))]
#[case::restore_inherited_level(restored(true), confluent(json!({LEVEL: "NONE", "normalize": true})), REMOVE_CONFIG)]
#[case::restore_continues_after_the_level(restored(true), confluent(json!({LEVEL: "FULL", "normalize": true})), REMOVE_CONFIG)]
#[case::restore_keeps_another_clients_setting(restored(true), confluent(json!({LEVEL: "NONE", "normalize": false})), config(json!({LEVEL: "FULL"})))]
#[case::restore_keeps_another_clients_level(restored(true), confluent(json!({LEVEL: "BACKWARD"})), DONE)]
#[case::restore_of_a_level_that_was_not_lowered(restored(true), confluent(json!(null)), DONE)]
fn next_settings_write_is_derived_from_the_goal_and_the_current_state(
    #[case] goal: SettingsGoal,
    #[case] found: FoundSettings,
    #[case] expected: Decision,
) {
    assert_eq!(plan(&goal.changes(&found), &found, Management::Full, |_| Attempt::Due), expected);
}

fn failed() -> FailedWrite {
    FailedWrite { times: 1, message: "500".into(), rest: Some(Duration::from_secs(1)) }
}

#[rstest]
#[case::unread(declared(json!({LEVEL: "NONE"})), confluent(json!(null)), Attempt::Unread, Decision::Readback)]
#[case::failed(declared(json!({LEVEL: "NONE"})), confluent(json!(null)), Attempt::Failed(failed()), Decision::Failing(failed()))]
#[case::ignored(declared(json!({LEVEL: "NONE"})), confluent(json!(null)), Attempt::Ignored, Decision::NotHeld(vec![LEVEL.into()]))]
#[case::ignored_config_does_not_hold_back_the_mode(declared(json!({LEVEL: "NONE", MODE: "READONLY"})), confluent(json!(null)), Attempt::Ignored, mode("READONLY"))]
#[case::ignored_copy_is_only_advice(
    SettingsGoal::Declared(from_value(json!({LEVEL: "NONE"})).unwrap(), Some(CopyRecord { recorded: Some(Vec::new()), ..CopyRecord::default() })),
    confluent(json!({LEVEL: "NONE"})), Attempt::Ignored, Decision::InSync(vec!["normalize".into()])
)]
#[case::removed_level_that_looks_set(restored(true), apicurio("FULL"), Attempt::Unread, DONE)]
fn an_earlier_config_write_is_not_repeated(
    #[case] goal: SettingsGoal,
    #[case] found: FoundSettings,
    #[case] attempt: Attempt,
    #[case] expected: Decision,
) {
    let changes = goal.changes(&found);
    let of_config = |step: &Step| if changes.config.as_ref() == Some(step) { attempt.clone() } else { Attempt::Due };
    assert_eq!(plan(&changes, &found, Management::Full, of_config), expected);
}

#[rstest]
#[case::pending(READWRITE, Decision::Planned)]
#[case::read_only(READONLY, Decision::ReadOnly(READONLY))]
fn observe_reports_the_same_obstacles_and_writes_nothing(#[case] mode: Mode, #[case] expected: Decision) {
    let found = in_mode(None, mode, confluent(json!(null)));
    let changes = declared(json!({LEVEL: "NONE"})).changes(&found);
    assert_eq!(plan(&changes, &found, Management::Observe, |_| Attempt::Due), expected);
}
