//! The restore's plan as tables. A version is `subject/number=id:schema`, with `!` if it is soft-deleted, and with
//! `>subject` if it references version 1 of that subject. A setting is `scope=value`, where `*` is the global scope.

use std::collections::BTreeMap;
use std::sync::Arc;

use rstest::rstest;
use serde_json::json;

use super::lost::lost_settings;
use super::modes::{live_note, mode_note, spare_note};
use super::plan::{Options, Plan, plan};
use super::target::{Method, Target};
use crate::backup::contents::{Contents, Scopes, Summary};
use crate::registry::Implementation;
use crate::registry::archive::model::{ArchivedReference, ArchivedVersion, VersionKey};
use crate::registry::import::write::Write;
use crate::registry::products::Contracts;
use crate::registry::products::Dialect;

const RESERVED: &str = "schema-registrar.reserved-ids";

fn version(word: &str) -> Arc<ArchivedVersion> {
    let (word, referenced) = word.split_once('>').map_or((word, None), |(word, to)| (word, Some(to)));
    let (subject, rest) = word.split_once('/').unwrap();
    let parts: Vec<_> = rest.trim_end_matches('!').split(['=', ':']).collect();
    let reference = |to: &str| ArchivedReference { name: to.into(), subject: to.into(), version: 1, id: None };
    let (subject, schema) = match subject {
        // The text of release 0.3.0.
        "reserved" => (
            RESERVED,
            format!(
                r#"{{"type":"record","name":"ReservedId{}","fields":[{{"name":"reserved","type":[]}}]}}"#,
                parts[1]
            ),
        ),
        _ => (subject, json!({"type": "record", "name": parts[2], "fields": []}).to_string()),
    };
    Arc::new(ArchivedVersion {
        subject: subject.into(),
        version: parts[0].parse().unwrap(),
        id: parts[1].parse().unwrap(),
        schema,
        references: referenced.map(reference).into_iter().collect(),
        deleted: word.ends_with('!'),
        ..ArchivedVersion::default()
    })
}

fn full_name(scope: &str) -> String {
    match scope {
        "*" => String::new(),
        "mode-note" => mode_note("a"),
        "live-note" => live_note(&VersionKey { subject: "a".into(), version: 1 }),
        "spare-note" => spare_note(&version("a/1=1:A")),
        "reserved" => RESERVED.into(),
        _ => scope.into(),
    }
}

fn short_name(scope: &str) -> &str {
    ["*", "mode-note", "live-note", "spare-note", "reserved"]
        .into_iter()
        .find(|short| full_name(short) == scope)
        .unwrap_or(scope)
}

fn contents(words: &str) -> Contents {
    let (versions, settings): (Vec<_>, Vec<_>) = words.split_whitespace().partition(|word| word.contains('/'));
    let versions: Vec<_> = versions.into_iter().map(version).collect();
    let mut scopes = Scopes::new();
    for (scope, value) in settings.into_iter().filter_map(|word| word.split_once('=')) {
        let own = scopes.entry(full_name(scope)).or_default();
        match value {
            "READONLY" | "READWRITE" | "IMPORT" => own.mode = Some(value.into()),
            "alias" => _ = own.config.insert("alias".into(), json!("other")),
            "normalize" => _ = own.config.insert("normalize".into(), json!(true)),
            level => _ = own.config.insert("compatibility".into(), json!(level)),
        }
    }
    let highest_ids =
        versions.iter().map(|version| version.id).max().map(|id| (String::new(), id)).into_iter().collect();
    let summary = Summary { product: "Confluent".into(), has_contexts: true, highest_ids, ..Summary::default() };
    Contents { summary, versions, scopes }
}

fn target(product: Implementation, words: &str) -> Target {
    let Contents { summary, versions, scopes } = contents(words);
    let dialect = Dialect::of(product, None);
    Target {
        dialect,
        method: if product == Implementation::Apicurio { Method::Native } else { Method::ImportMode },
        has_contexts: product == Implementation::Confluent,
        contracts: dialect.capabilities.contracts,
        is_known_to_store_rules: false,
        versions,
        unlisted: Vec::new(),
        highest_ids: summary.highest_ids,
        scopes,
        sent_early: Vec::new(),
        awaiting_deletion: Default::default(),
        imported: Default::default(),
        rejections: BTreeMap::new(),
    }
}

fn planned(wanted: &Contents, target: &Target) -> Plan {
    plan(wanted, target, Options { id_margin: 100, ..Options::default() })
}

/// `+` is an import, and `-` a soft delete.
fn written(plan: &Plan) -> String {
    let word = |write: &Write| match write {
        Write::Mode { scope, mode } => format!("{}={}", short_name(scope), mode.as_deref().unwrap_or_default()),
        Write::Config { scope, .. } => format!("config({})", short_name(scope)),
        Write::Import(version) => format!("+{}/{}", short_name(&version.subject), version.version),
        Write::SoftDelete(key) => format!("-{}/{}", short_name(&key.subject), key.version),
        Write::Bundle(bundle) if bundle.has_only_texts => format!("texts({})", bundle.versions.len()),
        Write::Bundle(bundle) => format!("bundle({})", bundle.versions.len()),
        Write::Append(version) => format!("append({}/{})", version.subject, version.version),
    };
    plan.writes().map(word).collect::<Vec<_>>().join(" ")
}

#[rstest]
#[case::nothing_is_missing("a/1=1:A", "a/1=1:A b/1=2:B", "")]
#[case::ids_are_reserved_first("a/1=1:A", "", "*=IMPORT +reserved/101 -reserved/101 +a/1 *=READWRITE")]
#[case::counter_is_high_enough("a/1=1:A", "z/1=500:Z", "*=IMPORT +a/1 *=READWRITE")]
#[case::references_first("a/1=1:A>b b/1=2:B", "z/1=500:Z", "*=IMPORT +b/1 +a/1 *=READWRITE")]
#[case::referrers_are_deleted_first("a/1=1:A! b/1=2:B!>a", "z/1=500:Z", "*=IMPORT +a/1 +b/1 -b/1 -a/1 *=READWRITE")]
#[case::config_follows_imports("a/1=1:A a=normalize", "z/1=500:Z", "*=IMPORT +a/1 config(a) *=READWRITE")]
#[case::modes_come_last("a/1=1:A a=READONLY *=READONLY", "z/1=500:Z", "*=IMPORT +a/1 a=READONLY *=READONLY")]
#[case::default_global_level_counts_as_unset("*=FULL", "*=BACKWARD", "config(*)")]
#[case::other_settings_stay("a/1=1:A a=FULL *=FULL a=READONLY", "a/1=1:A a=NONE *=NONE a=READWRITE", "")]
#[case::read_only_subject_is_opened_for_its_config(
    "a/1=1:A a=FULL a=READONLY",
    "a/1=1:A a=READONLY",
    "a=IMPORT config(a) a=READONLY"
)]
#[case::deleted_version_is_not_revived("a/1=1:A", "a/1=1:A!", "")]
#[case::live_version_is_not_deleted("a/1=1:A!", "a/1=1:A", "")]
#[case::live_version_gets_a_note(
    "a/1=1:A! b/1=2:B",
    "a/1=1:A z/1=500:Z",
    "live-note=READWRITE *=IMPORT +b/1 *=READWRITE live-note="
)]
#[case::own_mode_gets_a_note(
    "a/1=1:A",
    "z/1=500:Z a=READONLY",
    "mode-note=READONLY *=IMPORT a=IMPORT +a/1 a=READONLY *=READWRITE mode-note="
)]
#[case::resumed_before_the_deletes("a/1=1:A!", "a/1=1:A reserved/101=101 *=IMPORT", "-reserved/101 -a/1 *=READWRITE")]
#[case::resumed_with_a_live_note("a/1=1:A!", "a/1=1:A *=IMPORT live-note=READWRITE", "*=READWRITE live-note=")]
#[case::resumed_with_a_mode_note("a/1=1:A", "a/1=1:A a=IMPORT mode-note=READONLY", "a=READONLY mode-note=")]
#[case::only_a_note_is_left("a/1=1:A", "a/1=1:A a=READONLY mode-note=READONLY", "mode-note=")]
#[case::backup_was_in_import_mode("a/1=1:A *=IMPORT", "a/1=1:A *=IMPORT", "")]
fn a_whole_restore_writes_only_what_is_missing(#[case] backup: &str, #[case] found: &str, #[case] expected: &str) {
    assert_eq!(written(&planned(&contents(backup), &target(Implementation::Confluent, found))), expected);
}

#[rstest]
#[case::shared_id("a/1=1:A", "b/1=1:A", "append(a/1)")]
#[case::shared_id_among_others("a/1=1:A a/2=2:B c/1=3:C", "b/1=1:A", "bundle(1) texts(1) append(a/1) append(a/2)")]
#[case::text_comes_with_another_subject("a/1=1:A a/2=2:B c/1=2:B", "b/1=1:A", "bundle(1) append(a/1) append(a/2)")]
#[case::newer_version("a/1=1:A a/2=2:B", "a/1=1:A", "texts(1) append(a/2)")]
#[case::reference_comes_first(
    "a/1=1:A>c a/2=2:B c/1=3:C",
    "b/1=2:B d/1=3:C",
    "texts(1) append(c/1) append(a/1) append(a/2)"
)]
#[case::text_has_two_ids("a/1=1:A", "b/1=1:A c/1=2:A", "")]
#[case::soft_deleted_version("a/1=1:A! a/2=2:B", "b/1=1:A", "texts(1) append(a/1) -a/1 append(a/2)")]
fn apicurio_gets_one_by_one_what_its_import_cannot_add(
    #[case] backup: &str,
    #[case] found: &str,
    #[case] expected: &str,
) {
    let target = target(Implementation::Apicurio, &format!("{found} z/1=500:Z"));
    assert_eq!(written(&planned(&contents(backup), &target)), expected);
}

fn planned_part(part: &Contents, target: &Target) -> Plan {
    plan(part, target, Options { id_margin: 100, trusts_issued_ids: true, ..Options::default() })
}

#[rstest]
#[case::target_has_issued_every_id("c/1=3:C", "a=IMPORT b=IMPORT +b/1 +a/1 a= b=")]
#[case::empty_target("", "a=IMPORT b=IMPORT reserved=IMPORT +reserved/103 -reserved/103 +b/1 +a/1 a= b= reserved=")]
fn a_part_locks_only_its_subjects_and_reserves_the_ids_of_the_others(#[case] found: &str, #[case] expected: &str) {
    let part = contents("a/1=1:A>b b/1=2:B c/1=3:C a=FULL *=FULL").select(&[1], &[]);
    assert_eq!(written(&planned_part(&part, &target(Implementation::Confluent, found))), expected);
}

#[rstest]
#[case::new_subject_gets_its_config("b=NONE", "", "config(b)")]
#[case::existing_one_is_not_loosened("b=NONE", "b/1=2:B", "")]
#[case::existing_one_keeps_inheriting("b=BACKWARD b=normalize", "b/1=2:B", "")]
#[case::interrupted_move_is_completed("b=FULL", "b/1=2:B", "config(b)")]
fn a_part_loosens_no_subject_that_it_only_references(
    #[case] source: &str,
    #[case] found: &str,
    #[case] expected: &str,
) {
    let part = contents(&format!("a/1=1:A>b b/1=2:B {source}")).select(&[], &["a".to_owned()]);
    let writes = written(&planned_part(&part, &target(Implementation::Confluent, found)));
    assert_eq!(writes.split(' ').find(|write| write.starts_with("config")).unwrap_or_default(), expected);
}

/// `expected` has the config that is written, and what `verify` says before that.
#[rstest]
#[case::same_level("*=FULL", "*=FULL", json!([null, []]))]
#[case::level_that_includes_it("*=BACKWARD", "*=FULL_TRANSITIVE", json!([null, []]))]
#[case::none_is_included_in_all("*=NONE", "", json!([null, []]))]
#[case::looser_level("*=FULL", "", json!([{"compatibility": "FULL"}, [r#"inherited compatibility "FULL", and has "BACKWARD""#]]))]
#[case::other_direction("*=FORWARD", "*=BACKWARD", json!([{"compatibility": "FORWARD"}, [r#"inherited compatibility "FORWARD", and has "BACKWARD""#]]))]
#[case::default_of_the_source("", "*=NONE", json!([{"compatibility": "BACKWARD"}, [r#"inherited compatibility "BACKWARD", and has "NONE""#]]))]
#[case::settings_of_the_target_are_copied(
    "*=FULL",
    "*=NONE *=normalize",
    json!([{"compatibility": "FULL", "normalize": true}, [r#"inherited compatibility "FULL", and has "NONE""#]])
)]
#[case::setting_of_the_source_keeps_the_stricter_level(
    "*=BACKWARD *=normalize",
    "*=FULL",
    json!([{"compatibility": "FULL", "normalize": true}, ["inherited normalize true, and has none"]])
)]
#[case::own_config_inherits_nothing("*=FULL a=NONE", "a=NONE", json!([null, []]))]
#[case::config_of_the_target_stays("*=FULL", "a=NONE", json!([null, [r#"inherited compatibility "FULL", and has "NONE""#]]))]
fn a_part_keeps_what_its_subjects_inherited(
    #[case] source: &str,
    #[case] found: &str,
    #[case] expected: serde_json::Value,
) {
    let part = contents(&format!("a/1=1:A {source}")).select(&[], &["a".to_owned()]);
    let target = target(Implementation::Confluent, &format!("a/1=1:A {found}"));
    let plan = planned_part(&part, &target);
    let config =
        plan.writes().find_map(|write| if let Write::Config { config, .. } = write { Some(config) } else { None });
    let lost: Vec<_> = lost_settings(&part, &target).iter().map(|line| line.replace("subject \"a\" ", "")).collect();
    assert_eq!(json!([config, lost]), expected);
}

#[rstest]
#[case::no_margin(1, 0, None)]
#[case::deleted_highest_id_is_not_the_placeholder(5, 0, Some(6))]
#[case::margin_counts_from_the_deleted_id(5, 10, Some(15))]
#[case::end_of_the_range(i64::from(i32::MAX) - 1, 10, Some(i64::from(i32::MAX)))]
#[case::no_id_is_left(i64::from(i32::MAX), 10, None)]
fn the_placeholder_is_above_every_issued_id(
    #[case] highest: i64,
    #[case] id_margin: u32,
    #[case] expected: Option<i64>,
) {
    let mut backup = contents("a/1=1:A");
    backup.summary.highest_ids.insert(String::new(), highest);
    let plan = plan(&backup, &target(Implementation::Confluent, ""), Options { id_margin, ..Options::default() });
    assert_eq!(plan.reservations.first().map(|placeholder| placeholder.id), expected);
}

#[rstest]
#[case::id_has_another_schema(Implementation::Confluent, "a/1=1:A", "b/1=1:B", "Id")]
#[case::id_has_a_deleted_schema(Implementation::Confluent, "a/1=1:A", "b/1=1:B!", "Id")]
#[case::id_has_other_references(Implementation::Confluent, "a/1=1:A>b b/1=2:B", "a/1=1:A>c", "Id")]
#[case::no_spare_number_is_left(Implementation::Confluent, "a/1=1:A", "a/1=2:A a/2147483647=3:B", "Version")]
#[case::two_wanted_schemas_for_one_id(Implementation::Confluent, "a/1=1:A b/1=1:B", "", "Id")]
#[case::reference_has_a_conflict(Implementation::Confluent, "a/1=1:A b/1=2:B>a", "c/1=1:C", "Id Reference")]
#[case::referrer_resolves_to_another_schema(Implementation::Confluent, "a/1=1:A b/1=2:B>a", "a/1=3:C b/1=2:B>a", "Id")]
#[case::referrer_resolves_to_the_same_schema(Implementation::Confluent, "a/1=1:A b/1=2:B>a", "a/1=3:A b/1=2:B>a", "")]
#[case::referrer_of_a_spare_on_karapace(Implementation::Karapace, "a/1=1:A b/1=2:B>a", "a/1=3:C", "SpareReference")]
#[case::alias(Implementation::Confluent, "a/1=1:A", "a=alias", "Alias")]
#[case::would_purge(Implementation::Confluent, "a/2=1:A", "a/1=1:A!", "PurgesDeleted")]
#[case::shared_id(Implementation::Confluent, "a/1=1:A", "b/1=1:A", "")]
#[case::shared_id_on_apicurio(Implementation::Apicurio, "a/2=1:A", "b/1=1:A", "SharedId")]
fn an_import_that_would_change_the_target_is_a_conflict(
    #[case] product: Implementation,
    #[case] backup: &str,
    #[case] found: &str,
    #[case] expected: &str,
) {
    let plan = planned(&contents(backup), &target(product, found));
    let kinds =
        plan.conflicts.iter().map(|conflict| format!("{:?}", conflict.kind).split('(').take(1).collect::<String>());
    assert_eq!(kinds.collect::<Vec<_>>().join(" "), expected);
    assert!(plan.conflicts.iter().all(|conflict| !plan.imports.contains(&conflict.wanted)));
    assert_eq!(plan.is_blocked(Options { accepts_loss: true, ..Options::default() }), !expected.is_empty());
}

#[rstest]
#[case::same_product(Implementation::Confluent, "a/1=1:A a=normalize a=READONLY", "", "")]
#[case::target_normalizes(Implementation::Confluent, "a/1=1:A", "*=normalize", "Text")]
#[case::text_may_predate_normalize(Implementation::Confluent, "a/1=1:A a=normalize", "a=normalize", "Text")]
#[case::live_referrer(Implementation::Confluent, "a/1=1:A! b/1=2:B>a", "", "Deletion")]
#[case::deleted_referrer_on_karapace(Implementation::Karapace, "a/1=1:A! b/1=2:B!>a", "", "Text Deletion")]
#[case::context(Implementation::Apicurio, ":.eu:a/1=1:A b/1=1:B>:.eu:a", "", "Context Reference")]
#[case::settings(Implementation::Apicurio, "a/1=1:A a=normalize a=READONLY *=READWRITE", "", "Settings Mode")]
#[case::newer_version_on_apicurio(Implementation::Apicurio, "a/1=1:A a/3=2:B", "a/1=1:A", "NotLatest")]
#[case::older_version_on_apicurio(Implementation::Apicurio, "a/1=1:A a/2=2:B", "a/2=2:B", "")]
fn what_the_target_cannot_hold_is_a_loss(
    #[case] product: Implementation,
    #[case] backup: &str,
    #[case] found: &str,
    #[case] expected: &str,
) {
    let plan = planned(&contents(backup), &target(product, found));
    assert_eq!(plan.losses.keys().map(|loss| format!("{loss:?}")).collect::<Vec<_>>().join(" "), expected);
    assert_eq!(plan.is_blocked(Options::default()), !expected.is_empty());
}

#[test]
fn versions_that_share_a_subject_or_an_id_stay_in_one_bundle() {
    let long = (1..=199).map(|number| format!("a/{number}={number}:A{number} ")).collect::<String>();
    let backup = contents(&format!("{long} b/1=200:B c/1=1:A1 c/2=201:C"));
    assert_eq!(written(&planned(&backup, &target(Implementation::Apicurio, ""))), "bundle(1) bundle(1) bundle(201)");
}

#[rstest]
#[case::number_is_taken("a/1=1:A", "a/1=500:Z", "spare-note=READWRITE *=IMPORT +a/2 -a/2 *=READWRITE spare-note=")]
#[case::above_the_backups_numbers(
    "a/1=1:A a/2=2:B",
    "a/1=500:Z",
    "spare-note=READWRITE *=IMPORT +a/2 +a/3 -a/3 *=READWRITE spare-note="
)]
#[case::deleted_before_its_referrer_comes(
    "a/1=1:A b/1=2:B>a",
    "a/1=500:Z",
    "spare-note=READWRITE *=IMPORT +a/2 -a/2 +b/1 *=READWRITE spare-note="
)]
#[case::first_in_the_list_has_the_number(
    "a/1=2:B a/1=1:A",
    "z/1=500:Z",
    "spare-note=READWRITE *=IMPORT +a/1 +a/2 -a/2 *=READWRITE spare-note="
)]
#[case::another_version_brings_the_id_back("a/1=1:A a/2=1:A", "a/1=500:Z", "*=IMPORT +a/2 *=READWRITE")]
#[case::resumed_before_the_delete(
    "a/1=1:A b/1=2:B>a",
    "a/1=500:Z a/2=1:A *=IMPORT spare-note=READWRITE",
    "-a/2 +b/1 *=READWRITE spare-note="
)]
#[case::resumed_after_somebody_left_import_mode(
    "a/1=1:A",
    "a/1=500:Z a/2=1:A spare-note=READWRITE",
    "*=IMPORT -a/2 *=READWRITE spare-note="
)]
#[case::live_version_without_a_note_is_no_spare("a/1=1:A", "a/1=500:Z a/2=1:A *=IMPORT", "*=READWRITE")]
#[case::second_run("a/1=1:A", "a/1=500:Z a/2=1:A!", "")]
fn a_free_id_whose_number_is_taken_gets_a_spare(#[case] backup: &str, #[case] found: &str, #[case] expected: &str) {
    let plan = planned(&contents(backup), &target(Implementation::Confluent, found));
    assert_eq!((written(&plan).as_str(), plan.is_blocked(Options::default())), (expected, false));
}

#[rstest]
#[case::to_a_new_spare(Implementation::Confluent, "a/1=1:A b/1=2:B>a", None, "a/1=500:Z", 2)]
#[case::to_the_first_of_a_number(Implementation::Confluent, "a/1=3:C a/1=1:A b/1=2:B>a", None, "", 1)]
#[case::to_the_id_that_it_names(Implementation::Confluent, "a/1=3:C a/1=1:A b/1=2:B>a", Some(1), "", 2)]
#[case::to_a_spare_that_only_the_target_has(Implementation::Confluent, "b/1=2:B>a", Some(1), "a/1=500:Z a/7=1:A!", 7)]
#[case::to_the_same_schema_on_karapace(Implementation::Karapace, "a/1=1:A b/1=2:B>a", None, "a/1=500:A", 1)]
fn a_reference_follows_its_id(
    #[case] product: Implementation,
    #[case] backup: &str,
    #[case] referenced_id: Option<i64>,
    #[case] found: &str,
    #[case] expected_number: i64,
) {
    let mut backup = contents(backup);
    Arc::make_mut(backup.versions.last_mut().unwrap()).references[0].id = referenced_id;
    let mut target = target(product, found);

    let plan = planned(&backup, &target);

    assert_eq!(plan.imports.last().unwrap().references[0].version, expected_number);
    target.versions.extend(plan.imports);
    let second = planned(&backup, &target);
    assert_eq!((second.present, second.conflicts), (backup.versions.len(), Vec::new()));
}

#[test]
fn karapace_gets_a_live_version_again_after_a_spare_with_its_schema() {
    let target = Target { method: Method::Topic, ..target(Implementation::Karapace, "a/1=500:A a/2=501:B") };
    assert_eq!(written(&planned(&contents("a/1=1:A"), &target)), "+a/3 +a/1");
}

#[rstest]
#[case::reissued("a/1=1:A b/1=1:A", "c/1=1:C", &[1])]
#[case::referrer_of_a_reissued_id("a/1=1:A b/1=2:B>a", "c/1=1:C", &[1, 2])]
#[case::alias("a/1=1:A", "a=alias", &[1])]
#[case::another_subject_brings_the_id_back("a/1=1:A b/1=1:A", "a=alias", &[])]
#[case::soft_deleted_version_has_the_id("a/2=1:A", "a/1=1:A!", &[])]
fn only_some_conflicts_cost_an_id(#[case] backup: &str, #[case] found: &str, #[case] expected: &[i64]) {
    let plan = planned(&contents(backup), &target(Implementation::Confluent, found));
    assert!(!plan.conflicts.is_empty());
    assert_eq!(plan.unrestored.iter().map(|version| version.id).collect::<Vec<_>>(), expected);
}

#[rstest]
#[case::same(Implementation::Confluent, "a/1=1:A a=FULL *=NONE", "a/1=1:A a=FULL a=normalize *=NONE", 0)]
#[case::level_is_gone(Implementation::Confluent, "a/1=1:A a=FULL", "a/1=1:A *=FULL", 1)]
#[case::level_is_another(Implementation::Karapace, "*=FULL", "*=BACKWARD", 1)]
#[case::other_config_is_gone(Implementation::Confluent, "a=FULL a=normalize", "a=FULL", 1)]
#[case::product_lacks_the_setting(Implementation::Karapace, "a=FULL a=normalize", "a=FULL", 0)]
#[case::product_lacks_the_context(Implementation::Apicurio, ":.eu:=FULL", "", 0)]
#[case::modes_do_not_count(Implementation::Confluent, "*=READONLY", "*=READWRITE", 0)]
fn a_config_is_lost_only_if_the_target_could_hold_it(
    #[case] product: Implementation,
    #[case] backup: &str,
    #[case] found: &str,
    #[case] expected: usize,
) {
    assert_eq!(lost_settings(&contents(backup), &target(product, found)).len(), expected);
}

#[rstest]
#[case::confluent(Contracts::All, 2)]
#[case::redpanda(Contracts::Properties, 1)]
#[case::karapace(Contracts::None, 0)]
fn rules_and_metadata_are_lost_only_if_the_target_could_hold_them(
    #[case] contracts: Contracts,
    #[case] expected: usize,
) {
    let target = |words| Target { contracts, ..target(Implementation::Confluent, words) };
    let mut backup = contents("a/1=1:A");
    let version = Arc::make_mut(&mut backup.versions[0]);
    version.metadata = Some(json!({"properties": {"owner": "billing"}}));
    version.rule_set = Some(json!({"domainRules": [{"name": "encrypt"}]}));

    assert_eq!(lost_settings(&backup, &target("a/1=1:A")).len(), expected);
    assert!(lost_settings(&backup, &Target { versions: backup.versions.clone(), ..target("") }).is_empty());
}

#[rstest]
#[case::ordinary("a/1=1:A a/2=2:B", "a/1=1:A", "")]
#[case::backup_from_import_mode("a/1=1:A *=IMPORT", "", "the registry stays in IMPORT mode")]
#[case::subject_in_import_mode("a/1=1:A a=IMPORT", "", r#"subject "a" stays in IMPORT mode"#)]
#[case::own_mode_wins("a/1=1:A *=IMPORT", "*=READONLY", "")]
#[case::newer_version_is_displaced(
    "a/1=1:A a/2=2:B",
    "a/1=500:Z",
    r#"the latest version of "a" changes from 1 (id 500)"#
)]
fn a_surprising_effect_gets_a_notice(#[case] backup: &str, #[case] found: &str, #[case] expected: &str) {
    let plan = planned(&contents(backup), &target(Implementation::Confluent, found));
    let notices: String = plan.notices.iter().map(ToString::to_string).collect();
    assert!(notices.starts_with(expected) && notices.is_empty() == expected.is_empty(), "{notices}");
}
