//! The decision table of removed declarations. The parent scope has BACKWARD and `normalize`.

use rstest::rstest;
use serde_json::{Value, from_value, json};

use super::Removal::{Deletion, Edit, Global};
use super::*;
use crate::reconcile::settings::record::OtherDeclarations;
use crate::registry::settings::LENIENT;

fn found(own: Value) -> FoundSettings {
    let own_mode = own.get(MODE).map(|mode| from_value(mode.clone()).unwrap());
    let mut own: Option<Settings> = from_value(own).unwrap();
    own.iter_mut().for_each(|own| drop(own.remove(MODE)));
    let parent = from_value(json!({LEVEL: "BACKWARD", "normalize": true})).unwrap();
    FoundSettings { own, own_mode, parent, has_settings: true, has_modes: true, ..FoundSettings::default() }
}

/// `applied` is a level, optionally with `over` the earlier one, or `inherited` if that was inherited.
fn record(applied: &str, removal: Removal) -> Record {
    let words: Vec<_> = applied.split(' ').collect();
    let applied = AppliedSettings {
        level: words[0].parse().ok(),
        earlier_level: words.get(2).map(|level| level.parse().unwrap()),
        was_inherited: words.get(1).map(|word| *word == "inherited"),
        ..AppliedSettings::default()
    };
    Record { applied, removal, resets: Resets::All, ..Record::default() }
}

fn without_resets(record: Record) -> Record {
    Record { resets: Resets::Nothing, ..record }
}

fn by_default(record: Record) -> Record {
    Record { resets: Resets::Recorded, ..record }
}

fn beside(record: Record, others: OtherDeclarations) -> Record {
    Record { others, ..record }
}

fn entry_with(level: Level) -> OtherDeclarations {
    OtherDeclarations { minimum: Some(level), ..OtherDeclarations::default() }
}

fn describe(plan: &RecordPlan) -> String {
    let steps = plan.resets.config.iter().chain(&plan.resets.mode).map(|step| match step {
        Step::Set(_, settings) => format!("set {}", settings.values().filter_map(Value::as_str).collect::<String>()),
        Step::Remove(section) => format!("remove {section:?}"),
    });
    let retained = plan.retained.iter().map(|retained| if retained.is_warning() { "warn" } else { "note" }.to_owned());
    steps.chain(retained).collect::<Vec<_>>().join(", ")
}

#[rstest]
#[case::inherits_again(record("NONE inherited BACKWARD", Edit), "NONE", "remove Config")]
#[case::own_level_returns(record("NONE over FULL", Edit), "NONE", "set FULL")]
#[case::weaker_own_level_does_not_return(record("FULL over NONE", Edit), "FULL", "remove Config")]
#[case::edit_may_loosen(record("FULL inherited BACKWARD", Edit), "FULL", "remove Config")]
#[case::adopted_level_is_tightened(record("NONE", Edit), "NONE", "remove Config")]
#[case::adopted_level_is_not_loosened(record("FULL", Edit), "FULL", "note")]
#[case::changed_by_another_client(record("NONE over FULL", Edit), "FORWARD", "")]
#[case::deletion_tightens(record("NONE over FORWARD", Deletion), "NONE", "set FORWARD")]
#[case::deletion_never_loosens(record("FULL inherited BACKWARD", Deletion), "FULL", "note")]
#[case::deletion_never_turns(record("FORWARD inherited BACKWARD", Deletion), "FORWARD", "warn")]
#[case::global_level_returns(record("NONE over FULL", Global), "NONE", "set FULL")]
#[case::global_level_is_not_loosened(record("FULL over BACKWARD", Global), "FULL", "note")]
#[case::adopted_global_level_gets_the_default(record("NONE", Global), "NONE", "set BACKWARD")]
#[case::looser_level_stays_without_the_right(without_resets(record("NONE over FULL", Edit)), "NONE", "warn")]
#[case::loosening_is_undone_by_default(by_default(record("NONE inherited BACKWARD", Edit)), "NONE", "remove Config")]
#[case::own_level_returns_by_default(by_default(record("NONE over FORWARD", Edit)), "NONE", "set FORWARD")]
#[case::deletion_tightens_by_default(by_default(record("NONE over FULL", Deletion)), "NONE", "set FULL")]
#[case::global_level_returns_by_default(by_default(record("NONE over FULL", Global)), "NONE", "set FULL")]
#[case::stricter_level_stays_by_default(by_default(record("FULL inherited BACKWARD", Edit)), "FULL", "note")]
#[case::other_direction_stays_by_default(by_default(record("FORWARD inherited BACKWARD", Edit)), "FORWARD", "warn")]
#[case::adopted_level_stays_by_default(by_default(record("NONE", Deletion)), "NONE", "warn")]
#[case::apply_needs_no_record(Record { resets: Resets::Tightening, ..record("NONE", Edit) }, "NONE", "remove Config")]
#[case::same_as_inherited(without_resets(record("BACKWARD", Edit)), "BACKWARD", "")]
#[case::denied(Record { denied_levels: vec![Level::Backward], ..record("FULL inherited BACKWARD", Edit) }, "FULL", "note")]
#[case::declared_elsewhere(beside(record("NONE over FULL", Edit), OtherDeclarations { sets_level: true, ..Default::default() }), "NONE", "")]
#[case::stricter_than_an_entry(beside(record("NONE over FULL", Edit), entry_with(Level::Backward)), "NONE", "set FULL")]
#[case::tightened_by_an_entry(
    beside(record("NONE inherited BACKWARD", Edit), entry_with(Level::Full)),
    "NONE",
    "set FULL"
)]
#[case::other_direction_than_an_entry(
    beside(record("NONE over FULL", Edit), entry_with(Level::BackwardTransitive)),
    "NONE",
    "set FULL"
)]
#[case::entry_cannot_replace_it(
    beside(record("FORWARD", Edit), entry_with(Level::BackwardTransitive)),
    "FORWARD",
    "warn"
)]
#[case::left_to_an_entry(beside(without_resets(record("NONE", Edit)), entry_with(Level::Backward)), "NONE", "")]
#[case::still_declared_by_an_entry(
    beside(without_resets(record("NONE", Deletion)), entry_with(Level::None)),
    "NONE",
    ""
)]
fn removed_level(#[case] record: Record, #[case] own: &str, #[case] expected: &str) {
    let plan = record.plan(&Settings::new(), &found(json!({LEVEL: own, "normalize": true})));

    assert_eq!(describe(&plan), expected);
    let is_kept = !["", "note"].contains(&expected);
    assert_eq!(plan.applied, if is_kept { record.applied } else { AppliedSettings::default() });
}

#[test]
fn record_outlasts_a_parent_that_has_the_same_loose_level() {
    let record = without_resets(record("NONE inherited BACKWARD", Edit));
    let found = FoundSettings { parent: Some(only_level(Level::None)), ..found(json!({LEVEL: "NONE"})) };
    assert_eq!(record.plan(&Settings::new(), &found).applied, record.applied);
}

#[rstest]
#[case::put_off(Edit, json!({}), "warn")]
#[case::thawed(Edit, json!({MODE: "READWRITE"}), "remove Config")]
#[case::deletion_waits(Deletion, json!({}), "remove Config")]
fn reset_of_a_frozen_scope(#[case] removal: Removal, #[case] declared: Value, #[case] expected: &str) {
    let found = FoundSettings { mode: Some(Mode::Readonly), ..found(json!({LEVEL: "NONE"})) };
    let record = by_default(record("NONE inherited BACKWARD", removal));

    let plan = record.plan(&from_value(declared).unwrap(), &found);

    assert_eq!((describe(&plan).as_str(), plan.applied), (expected, record.applied));
}

#[test]
fn other_direction_is_forgotten_once_the_parent_has_taken_the_same_one() {
    let mut found = found(json!({LEVEL: "FORWARD"}));
    found.parent = Some(only_level(Level::Forward));
    let plan = by_default(record("FORWARD inherited BACKWARD", Edit)).plan(&Settings::new(), &found);
    assert_eq!(plan, RecordPlan::default());
}

#[test]
fn global_none_without_a_record_is_reported_on_apicurio() {
    let found = FoundSettings { hides_unset: true, parent: None, ..found(json!({LEVEL: "NONE"})) };
    assert_eq!(describe(&record("NONE", Global).plan(&Settings::new(), &found)), "warn");
}

#[rstest]
#[case::another_clients(json!({}), json!({LEVEL: "NONE", "normalize": false}))]
#[case::still_declared(json!({"normalize": true}), json!({LEVEL: "NONE", "normalize": true}))]
fn reset_of_the_level_keeps_other_settings(#[case] declared: Value, #[case] own: Value) {
    let plan = record("NONE", Edit).plan(&from_value(declared).unwrap(), &found(own));
    assert_eq!(describe(&plan), "set BACKWARD");
}

#[rstest]
#[case::ours("", Some(true), "BACKWARD", "remove Config")]
#[case::adopted("", Some(false), "BACKWARD", "warn")]
#[case::never_declared("", None, "BACKWARD", "")]
#[case::with_an_inherited_level("NONE inherited BACKWARD", Some(true), "NONE", "remove Config")]
#[case::with_an_own_level("NONE over FULL", Some(true), "NONE", "set FULL")]
fn removed_lenient(#[case] level: &str, #[case] lenient: Option<bool>, #[case] own: &str, #[case] expected: &str) {
    let mut record = by_default(record(level, Edit));
    record.applied.lenient = lenient;
    record.copies = vec![entry(LEVEL, &json!("BACKWARD"))];

    let plan = record.plan(&Settings::new(), &found(json!({LEVEL: own, POLICY: LENIENT, "normalize": true})));

    assert_eq!(describe(&plan), expected);
    assert_eq!(plan.resets.requested.get(POLICY), lenient.filter(|ours| *ours).map(|_| &Value::Null));
}

#[rstest]
#[case::edit(record("", Edit), "READONLY", "remove Mode")]
#[case::global(record("", Global), "READONLY", "set READWRITE")]
#[case::deletion(record("", Deletion), "READONLY", "warn")]
#[case::by_default(by_default(record("", Edit)), "READONLY", "warn")]
#[case::changed_by_another_client(record("", Edit), "IMPORT", "")]
fn removed_read_only_mode(#[case] mut record: Record, #[case] own: &str, #[case] expected: &str) {
    record.applied.mode = Some(Mode::Readonly);
    assert_eq!(describe(&record.plan(&Settings::new(), &found(json!({MODE: own})))), expected);
}

#[rstest]
#[case::adopted(json!({}), json!({LEVEL: "NONE"}), json!({"level": "NONE"}))]
#[case::inherited(json!({}), json!(null), json!({"pendingLevel": "NONE", "earlierLevel": "BACKWARD", "wasInherited": true}))]
#[case::edit_of_an_adopted_level(json!({"level": "FULL"}), json!({LEVEL: "FULL"}), json!({"level": "FULL", "pendingLevel": "NONE", "earlierLevel": "FULL", "wasInherited": false}))]
#[case::later_edit(json!({"level": "FULL", "earlierLevel": "FORWARD"}), json!({LEVEL: "FULL"}), json!({"level": "FULL", "pendingLevel": "NONE", "earlierLevel": "FORWARD"}))]
#[case::read_back(json!({"pendingLevel": "NONE", "earlierLevel": "FULL"}), json!({LEVEL: "NONE"}), json!({"level": "NONE", "earlierLevel": "FULL"}))]
#[case::unconfirmed_write_of_an_earlier_spec(json!({"pendingLevel": "FULL", "earlierLevel": "FORWARD"}), json!({LEVEL: "FULL"}), json!({"level": "FULL", "pendingLevel": "NONE", "earlierLevel": "FORWARD"}))]
#[case::drift(json!({"level": "NONE"}), json!({LEVEL: "FULL"}), json!({"level": "NONE"}))]
fn record_of_a_declared_none(#[case] before: Value, #[case] own: Value, #[case] expected: Value) {
    let record = Record { applied: from_value(before).unwrap(), ..Record::default() };
    assert_eq!(json!(record.plan(&only_level(Level::None), &found(own)).applied), expected);
}
