//! A series as a table. Backups are separated by spaces, oldest first.
//!
//! In a backup, the position of a character is its id. A capital letter is a live schema, and a small one the same
//! schema soft-deleted. `-` is an id that was issued and is gone, `#` a placeholder, and `!` one that is still live.
//! `.` alone is an empty registry. Options follow after commas.

use k8s_openapi::jiff::Timestamp;
use rstest::rstest;

use super::meaning::DigestCache;
use super::snapshot::SnapshotBuilder;
use super::test_data::issued;
use super::timeline::{Declarations, Epoch, Facts, IdHistory, SeriesOwner, Timeline};
use crate::registry::archive::model::{ArchivedVersion, RESERVED_IDS};

fn time(position: usize) -> Timestamp {
    Timestamp::from_millisecond(position as i64).unwrap()
}

fn push_all(mut timeline: Timeline, series: &str) -> Timeline {
    let digests = DigestCache::default();
    for (position, backup) in series.split(' ').enumerate() {
        let parts: Vec<_> = backup.split(',').collect();
        let ids = parts[0].trim_matches('.');
        let has = |option: &str| parts.contains(&option);
        let value = |option: &str| parts.iter().find_map(|part| part.strip_prefix(option));
        let mut builder = SnapshotBuilder::new(&digests);
        for (id, letter) in (1..).zip(ids.chars()).filter(|(_, letter)| *letter != '-') {
            let name = letter.to_ascii_uppercase().to_string();
            let subject = if letter.is_alphabetic() { name.clone() } else { RESERVED_IDS.to_owned() };
            let deleted = letter.is_lowercase() || letter == '#';
            builder.add(&ArchivedVersion {
                subject,
                version: id,
                id,
                schema: format!("{name:?}"),
                deleted,
                ..ArchivedVersion::default()
            });
        }
        let declarations = Declarations {
            outlived_millis: value("outlived=").map(|millis| millis.parse().unwrap()),
            deleted_ids: value("deleted=").unwrap_or_default().parse().unwrap(),
            unlisted_ids: value("unlisted=").unwrap_or_default().parse().unwrap(),
            epoch: value("since=").map(|since| Epoch { name: "accepted".into(), since_millis: since.parse().unwrap() }),
        };
        let facts = Facts {
            taken_at: time(position),
            writer: (!has("manual")).then(|| value("by=").unwrap_or("own").to_owned()),
            is_partial: has("partial"),
            is_importing: has("import"),
            issued: issued(ids.len() as i64),
            declarations: (!has("0.3.0")).then_some(declarations),
        };
        timeline.push(facts, builder.finish(true));
    }
    timeline
}

fn for_operator(series: &str, has_accepted_a_loss: bool) -> Timeline {
    push_all(Timeline::for_operator(SeriesOwner { writer: "own".into(), has_accepted_a_loss }), series)
}

fn sorted(letters: impl Iterator<Item = String>) -> String {
    let mut letters: Vec<_> = letters.collect();
    letters.sort();
    letters.concat()
}

/// `restored` are the schemas that a restore brings back without a question, and `asked` those that need `--missing`.
#[rstest]
#[case::growing("AB ABC", 1, "ABC", "")]
#[case::wiped("ABC .", 0, "ABC", "")]
#[case::wiped_with_its_counter_intact("ABC ---D", 0, "ABCD", "")]
#[case::only_subject_is_replaced("A -B", 1, "B", "A")]
#[case::rolled_back("ABC AB", 0, "ABC", "")]
#[case::oldest_ids_expired("ABC --CD", 1, "CD", "AB")]
#[case::newest_id_purged("ABC AB-", 1, "AB", "C")]
#[case::purged_after_a_soft_delete("ABC AbC A-C", 2, "AC", "")]
#[case::soft_deleted_id_expired_with_a_live_one("AbC --C", 1, "C", "AB")]
#[case::question_stays_open("ABC A-C A-CD", 2, "ACD", "B")]
#[case::deletion_is_declared("ABC A-C A-C,deleted=2 A-CD", 3, "ACD", "")]
#[case::declared_deletion_is_undone("ABC A-C,deleted=2 ABC,deleted=2", 2, "ABC", "")]
#[case::missing_id_is_restored("ABC A-C ABC", 2, "ABC", "")]
#[case::purge_then_wipe("ABC A-C .", 1, "AC", "B")]
#[case::restore_from_statuses_came_first("ABC --C-#", 0, "ABC", "")]
#[case::soft_deleted_id_was_lost_too("aBC -BC-#", 0, "ABC", "")]
#[case::used_on_after_that("ABC --C-# --C-#D", 0, "ABCD", "")]
#[case::restore_is_interrupted("ABC A---!,import", 0, "ABC", "")]
#[case::restore_has_not_left_import_mode("ABC ABC-#,import", 0, "ABC", "")]
#[case::restore_is_finished("ABC A---!,import ABC-#", 2, "ABC", "")]
#[case::restore_was_killed_after_its_lock("ABC A-CD,import A-CD,import", 0, "ACD", "B")]
#[case::import_mode_may_be_a_restore("AB ABC,import", 0, "ABC", "")]
#[case::import_mode_for_good("AB ABC,import ABCD,import", 2, "ABCD", "")]
#[case::counter_only_seemed_to_fall("ABC AB AB-D", 2, "ABD", "C")]
#[case::partial_backup_proves_no_absence("ABC ---D,partial", 0, "ABCD", "")]
#[case::only_partial_backups("A,partial -B,partial", 1, "AB", "")]
#[case::loss_is_accepted("ABC X,since=1 XY,since=1", 2, "XY", "")]
#[case::acceptance_is_recorded_later("ABC,0.3.0 X,0.3.0 XY,0.3.0 -Y,since=1", 3, "Y", "X")]
#[case::first_meaning_is_restored("ABC X ABC-#", 2, "ABC", "")]
#[case::free_id_of_a_rival_is_a_question("A XY A--#", 2, "A", "Y")]
#[case::first_meaning_is_given_up("ABC XBC XBC,deleted=1", 2, "BCX", "")]
#[case::resource_is_renamed("AB,by=old ABC", 1, "ABC", "")]
fn a_restore_takes_what_a_loss_took_and_asks_about_the_rest(
    #[case] series: &str,
    #[case] base: usize,
    #[case] restored: &str,
    #[case] asked: &str,
) {
    let timeline = push_all(Timeline::default(), series);
    let with_fate = |is_wanted: fn(IdHistory) -> bool| {
        sorted(timeline.records().filter(|record| is_wanted(record.fate)).map(|record| record.held.subject.to_string()))
    };

    assert_eq!((timeline.base(), timeline.contested_by()), (Some(base), None));
    assert_eq!(with_fate(|fate| matches!(fate, IdHistory::Held | IdHistory::Lost { .. })), restored);
    assert_eq!(with_fate(|fate| matches!(fate, IdHistory::Missing { .. })), asked);
}

#[rstest]
#[case::used_on_after_a_wipe("ABC X XY", 0, 2)]
#[case::partial_backup_does_not_settle_it("ABC X XY -Y,partial", 0, 3)]
#[case::two_registries_take_turns("ABC XY ABC", 2, 1)]
#[case::two_registries_without_a_common_id("AB ---XY,by=other ---XYZ,by=other AB", 3, 2)]
#[case::other_resource_accepts_a_loss("ABC XY,by=other,since=1", 0, 1)]
fn backups_that_contradict_each_other_need_a_person(#[case] series: &str, #[case] base: usize, #[case] rival: usize) {
    let timeline = push_all(Timeline::default(), series);
    assert_eq!((timeline.base(), timeline.contested_by()), (Some(base), Some(rival)));
}

/// `binding` are the schemas whose absence stops the operator, and `warning` those that only warn.
#[rstest]
#[case::missing_ids_stay_known("ABC A-C", false, "ABC", "")]
#[case::manual_backup_during_a_loss("ABC XYZW,manual", false, "ABC", "")]
#[case::other_resource_writes_later("AB XYZ,by=other", false, "AB", "")]
#[case::only_another_resource_has_written("XYZ,by=other", false, "XYZ", "")]
#[case::own_backup_follows_those_of_another("XYZ,by=other AB", false, "AB", "XYZ")]
#[case::old_purge("ABC,0.3.0 AB-,0.3.0", false, "AB", "C")]
#[case::old_wipe("ABC,0.3.0 .,0.3.0", false, "ABC", "")]
#[case::old_wipe_that_was_outlived("ABC,0.3.0 X,0.3.0", false, "X", "ABC")]
#[case::backup_that_outlived_it_was_pruned("ABC,0.3.0 XY,outlived=1", false, "XY", "ABC")]
#[case::old_manual_backup_during_a_loss("ABC,0.3.0 X,0.3.0,manual", false, "ABC", "")]
#[case::old_wipe_that_was_accepted("ABC,0.3.0 .,0.3.0 XY,0.3.0 -Y,0.3.0", true, "Y", "X")]
fn the_operator_is_stopped_only_by_ids_that_it_can_still_save(
    #[case] series: &str,
    #[case] has_accepted_a_loss: bool,
    #[case] binding: &str,
    #[case] warning: &str,
) {
    let timeline = for_operator(series, has_accepted_a_loss);
    let known = |only_warns| {
        sorted(timeline.known().filter(|known| known.only_warns() == only_warns).map(|known| known.subject.to_owned()))
    };
    assert_eq!((known(false).as_str(), known(true).as_str()), (binding, warning));
}

/// The time is 9.
#[rstest]
#[case::never_accepted("AB", None, false, None)]
#[case::accepted_now("AB", Some("new"), true, Some(("new", 9)))]
#[case::accepted_while_the_operator_was_down("AB", Some("new"), false, Some(("new", 9)))]
#[case::recorded_already("AB X,since=1", Some("accepted"), true, Some(("accepted", 1)))]
#[case::rebuilt_cluster_lacks_the_annotation("AB X,since=1", None, false, Some(("accepted", 1)))]
#[case::accepted_before_the_upgrade("AB,0.3.0 X,0.3.0", Some("old"), false, Some(("old", 1)))]
#[case::accepted_before_the_first_backup("X,0.3.0", Some("old"), false, Some(("old", 0)))]
#[case::accepted_after_the_upgrade("AB,0.3.0", Some("new"), true, Some(("new", 9)))]
fn each_backup_records_the_newest_epoch(
    #[case] series: &str,
    #[case] annotation: Option<&str>,
    #[case] was_set_now: bool,
    #[case] expected: Option<(&str, i64)>,
) {
    let epoch = for_operator(series, annotation.is_some()).next_epoch(annotation, was_set_now, time(9));
    assert_eq!(epoch.as_ref().map(|epoch| (epoch.name.as_str(), epoch.since_millis)), expected);
}

#[rstest]
#[case::declared("AB A-,deleted=2,unlisted=2", "AB")]
#[case::partial_backup_follows("AB A-,deleted=2,unlisted=2 A,partial", "AB")]
#[case::given_up_or_passed("AB A-,deleted=2,unlisted=2 A-,deleted=2", "A")]
fn an_unlisted_id_stays_known_until_a_backup_deletes_it_for_good(#[case] series: &str, #[case] expected: &str) {
    assert_eq!(sorted(for_operator(series, false).known().map(|known| known.subject.to_owned())), expected);
}
