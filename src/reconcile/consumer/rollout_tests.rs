//! Tests rollouts as sequences of what the operator sees.

use rstest::rstest;
use serde_json::json;

use super::*;

const MIN_READY: i64 = 300;

fn at(second: i64) -> Timestamp {
    Timestamp::from_second(second).unwrap()
}

/// `LABEL[+TEMPLATE]@CREATED:STATE`. The name is the text before the colon. The states of a Job's pod start with `job-`.
fn pod(notation: &str) -> Pod {
    let (name, state) = notation.split_once(':').unwrap();
    let (label, created) = name.split_once('@').unwrap();
    let (word, since) =
        state.trim_start_matches("job-").split_once('=').unwrap_or((state.trim_start_matches("job-"), "0"));
    let since = at(since.parse().unwrap());
    Pod {
        name: name.to_owned(),
        labels: ["version", "pod-template-hash"]
            .map(str::to_owned)
            .into_iter()
            .zip(label.split('+').map(str::to_owned))
            .collect(),
        created_at: at(created.parse().unwrap()),
        runs_once: state.starts_with("job-"),
        state: match word {
            "starting" => PodState::NotReady,
            "ready" => PodState::Ready { since },
            "terminating" => PodState::Terminating,
            "succeeded" => PodState::Succeeded { at: since },
            "failed" => PodState::Failed,
            other => panic!("unknown state {other}"),
        },
    }
}

/// Each step is `TIME TEXT/CURRENT POD... -> RESULT`. The selector `*` is unset, and the pod `forbidden` is that error.
///
/// A text reads the field of its own name. The fields of the text `invalid` are unknown.
fn play(steps: &[&str], describe: fn(&Assessment) -> String) {
    let mut record = None;
    for step in steps {
        let (seen, expected) = step.split_once(" -> ").unwrap();
        let mut words = seen.split_whitespace();
        let now = at(words.next().unwrap().parse().unwrap());
        let (fingerprint, label) = words.next().unwrap().split_once('/').unwrap();
        let current = (label != "*").then(|| json!({"matchLabels": {"version": label}}));
        let spec = json!({"selector": {}, "current": current, "minReadySeconds": MIN_READY});
        let spec = serde_json::from_value(spec).unwrap();
        let listed: Vec<_> = words.filter(|word| *word != "forbidden").map(pod).collect();
        let pods = if seen.ends_with("forbidden") { Err(PodsError::Forbidden) } else { Ok(&listed[..]) };
        let grace = Duration::from_secs(5);

        let mut first = assess(&Rollout { spec: &spec, fingerprint, record: record.as_ref(), pods, now, grace });

        let result = describe(&first);
        assert_eq!(result, expected, "{step}");
        let fields = (fingerprint != "invalid").then(|| FieldKeys::from([fingerprint.to_owned()]));
        rollout_fields::set(&mut first.record, fields.as_ref(), first.awaited.is_none());
        let second = assess(&Rollout { spec: &spec, fingerprint, record: Some(&first.record), pods, now, grace });
        assert_eq!(
            (&second.record, second.awaited),
            (&first.record, first.awaited),
            "the record must not change again: {step}"
        );
        record = Some(first.record);
    }
}

fn awaited(assessment: &Assessment) -> String {
    match &assessment.awaited {
        None => "rolled out".to_owned(),
        Some(RolloutDelay::EarlierPods { pods, .. }) => format!("earlier {}", pods.first.join(" ")),
        Some(RolloutDelay::UnreadyPods(pods)) => format!("unready {}", pods.first.join(" ")),
        Some(RolloutDelay::MinReady { until }) => format!("until {}", until.as_second()),
        Some(other) => other.reason().to_string(),
    }
}

fn fields_read(assessment: &Assessment) -> String {
    match (&assessment.awaited, &assessment.earlier_fields) {
        (None, _) => "rolled out".to_owned(),
        (_, None) => "everything".to_owned(),
        (_, Some(fields)) => Vec::from_iter(fields.clone()).join(" "),
    }
}

const RUNNING: &str = "1000 old/v1 v1@0:ready=0 -> rolled out";

#[rstest]
#[case::first_install(&[
    "0 old/v1 -> NoPods",
    "1 old/v1 v1@0:starting -> unready v1@0",
    "10 old/v1 v1@0:ready=10 -> until 310",
    "310 old/v1 v1@0:ready=10 -> rolled out",
])]
#[case::rolling_update(&[
    RUNNING,
    "1001 new/v2 v1@0:ready=0 v2@1000:starting -> earlier v1@0",
    "1010 new/v2 v1@0:terminating v2@1000:ready=1010 v2@1010:starting -> earlier v1@0",
    "1015 new/v2 v2@1000:ready=1010 v2@1010:starting -> until 1315",
    "1020 new/v2 v2@1000:ready=1010 v2@1010:ready=1020 -> until 1315",
    "1315 new/v2 v2@1000:ready=1010 v2@1010:ready=1020 -> rolled out",
])]
#[case::failed_rollout_that_helm_rolls_back(&[
    RUNNING,
    "1001 new/v2 v1@0:ready=0 v2@1000:starting -> earlier v1@0",
    "2000 old/v1 v1@0:ready=0 v2@1000:terminating -> earlier v2@1000",
    "2005 old/v1 v1@0:ready=0 -> until 2305",
    "2305 old/v1 v1@0:ready=0 -> rolled out",
])]
#[case::recreate(&[
    RUNNING,
    "1001 new/v2 v1@0:terminating -> earlier v1@0",
    "1005 new/v2 -> NoPods",
    "2000 new/v2 v2@1006:starting -> unready v2@1006",
])]
#[case::crash_restarts_the_time(&[
    "0 new/v2 v2@0:ready=0 -> until 300",
    "299 new/v2 v2@0:ready=290 -> until 590",
])]
#[case::one_pod_crashes_in_a_loop(&[
    "10 new/v2 v2@0:ready=0 v2@1:starting -> until 300",
    "200 new/v2 v2@0:ready=0 v2@1:ready=199 -> until 300",
    "300 new/v2 v2@0:ready=0 v2@1:starting -> rolled out",
])]
#[case::autoscaler_adds_pods(&[
    "200 new/v2 v2@0:ready=0 v2@190:ready=195 -> until 300",
    "300 new/v2 v2@0:ready=0 v2@190:ready=195 v2@299:starting -> rolled out",
])]
#[case::earlier_pod_that_returns_restarts_the_time(&[
    "100 new/v2 v2@0:ready=0 -> until 300",
    "200 new/v2 v2@0:ready=0 v1@199:starting -> earlier v1@199",
    "210 new/v2 forbidden -> PodsUnknown",
    "220 new/v2 v2@0:ready=0 -> until 520",
])]
#[case::running_hook_does_not_stand_for_a_server(&["900 new/v2 v2@0:job-ready=1 v2@5:starting -> unready v2@5"])]
#[case::canary(&[
    RUNNING,
    "9000 new/v2 v1@0:ready=0 v2@1000:ready=1000 -> earlier v1@0",
    "9010 new/v2 v2@1000:ready=1000 v2@9001:starting -> until 9310",
])]
#[case::canary_before_the_declaration(&[RUNNING, "1100 old/v1 v1@0:ready=0 v2@1050:ready=1060 -> earlier v2@1050"])]
#[case::stateful_set_with_a_partition(&[
    RUNNING,
    "5000 new/v2 v1@0:starting v2@1000:ready=1000 -> earlier v1@0",
    "5020 new/v2 v2@5010:ready=5020 v2@1000:ready=1000 -> until 5320",
])]
#[case::cron_job_that_deletes_its_finished_pods(&[
    "100 new/v2 v1@0:job-succeeded=10 -> NoPods",
    "125 new/v2 v1@0:job-succeeded=10 v2@120:job-ready=121 -> until 421",
    "185 new/v2 v2@120:job-succeeded=130 v2@180:job-starting -> until 430",
    "430 new/v2 v2@360:job-succeeded=370 v2@420:job-starting -> rolled out",
    "500 new/v2 -> rolled out",
])]
#[case::old_job_that_still_runs(&["900 new/v2 v1@0:job-ready=0 v2@100:job-succeeded=110 -> earlier v1@0"])]
#[case::failed_job(&["900 new/v2 v2@100:job-failed -> NoPods"])]
#[case::finished_hook_does_not_stand_for_a_server(&["900 new/v2 v2@0:job-succeeded=1 v2@5:starting -> unready v2@5"])]
#[case::scaling_to_zero_and_up_again(&[RUNNING, "1100 old/v1 -> rolled out", "1200 old/v1 v1@1200:starting -> rolled out"])]
#[case::edit_while_scaled_to_zero(&[RUNNING, "1100 new/v2 -> NoPods", "1200 old/v1 -> rolled out"])]
#[case::evicted_pods(&[RUNNING, "2000 new/v2 v1@0:failed v2@1000:failed v2@1100:ready=1100 -> rolled out"])]
#[case::new_label_with_the_same_text(&[
    RUNNING,
    "1101 old/v1 v1@0:ready=0 v2@1100:starting -> earlier v2@1100",
    "1102 old/v2 v1@0:ready=0 v2@1100:starting -> rolled out",
    "1200 old/v2 v1@1190:starting -> rolled out",
])]
#[case::kubectl_rollout_undo(&[
    RUNNING,
    "2000 new/v2 v2@1000:ready=1000 -> rolled out",
    "2110 new/v2 v2@1000:ready=1000 v1@2100:starting -> earlier v1@2100",
    "2200 new/v2 -> NoPods",
    "2310 new/v2 v2@2300:ready=2310 -> until 2610",
])]
#[case::same_label_for_another_text(&[
    RUNNING,
    "1100 new/v1 v1@0:ready=0 -> earlier v1@0",
    "1500 new/v1 v1@1101:ready=1110 -> until 1800",
    "1800 new/v1 v1@1101:ready=1110 -> rolled out",
])]
#[case::rollback_without_a_label(&[
    "1000 old/* v1@0:ready=0 -> rolled out",
    "1100 new/* v1@0:ready=0 -> earlier v1@0",
    "1200 old/* v1@0:ready=0 v1@1101:starting -> earlier v1@1101",
    "1210 old/* v1@0:ready=0 -> until 1510",
    "1510 old/* v1@0:ready=0 -> rolled out",
])]
#[case::selector_is_removed_with_the_edit(&[RUNNING, "1100 new/* v1@0:ready=0 -> earlier v1@0"])]
#[case::label_of_an_earlier_text_is_used_again(&[
    RUNNING,
    "1100 new/v2 v1@0:ready=0 -> earlier v1@0",
    "1200 newer/v1 v1@0:ready=0 -> earlier v1@0",
])]
#[case::pods_may_not_be_read(&[RUNNING, "1100 old/v1 forbidden -> PodsUnknown", "1200 old/v1 -> rolled out"])]
#[case::edit_while_pods_may_not_be_read(&[
    RUNNING,
    "1100 new/v1 forbidden -> PodsUnknown",
    "2000 new/v1 v1@1050:ready=1050 v1@1101:ready=1101 -> earlier v1@1050",
])]
#[case::selector_is_removed_while_pods_may_not_be_read(&[
    RUNNING,
    "1100 new/* forbidden -> PodsUnknown",
    "2000 new/* v1@0:ready=0 -> earlier v1@0",
])]
#[case::new_label_while_pods_may_not_be_read(&[
    RUNNING,
    "1100 new/v2 forbidden -> PodsUnknown",
    "2000 new/v2 v2@1099:ready=1100 -> rolled out",
])]
#[case::undo_after_a_label_was_added(&[
    "1000 old/* v1@0:ready=0 -> rolled out",
    "1100 new/* v1@0:ready=0 -> earlier v1@0",
    "2000 new/v2 v2@1101:ready=1101 -> until 2300",
    "2300 new/v2 v2@1101:ready=1101 -> rolled out",
    "3000 new/v2 v1@2500:ready=2500 -> earlier v1@2500",
])]
#[case::selector_is_widened_to_a_pod_of_an_unknown_label(&[
    RUNNING,
    "2000 old/* v0@1500:ready=1500 -> earlier v0@1500",
])]
#[case::finished_hook_does_not_stand_for_servers_that_are_rolled_back(&[
    "900 new/v2 v2@0:job-succeeded=1 v2@5:terminating -> NoPods",
])]
#[case::evicted_server_that_exits_cleanly(&["900 new/v2 v2@0:succeeded=1 -> NoPods"])]
#[case::undo_without_a_label(&[
    "1000 old/* v1+a@0:ready=0 -> rolled out",
    "1100 new/* v1+a@0:ready=0 -> earlier v1+a@0",
    "1200 new/* v1+b@1101:ready=1110 -> until 1500",
    "2000 new/* v1+a@1300:ready=1310 -> earlier v1+a@1300",
    "3000 new/* v1+b@2100:ready=2110 -> until 3300",
    "3300 new/* v1+b@2100:ready=2110 -> rolled out",
])]
#[case::rollback_of_both_without_a_label(&[
    "1000 old/* v1+a@0:ready=0 -> rolled out",
    "1100 new/* v1+a@0:ready=0 -> earlier v1+a@0",
    "1200 old/* v1+a@1199:starting v1+b@1101:ready=1110 -> earlier v1+b@1101",
    "2000 old/* v1+a@1199:ready=1210 v1+a@1210:ready=1220 -> until 2300",
    "2300 old/* v1+a@1199:ready=1210 v1+a@1210:ready=1220 -> rolled out",
])]
#[case::undo_of_a_recreate_without_a_label(&[
    "1000 old/* v1+a@0:ready=0 -> rolled out",
    "1100 new/* -> NoPods",
    "2000 new/* v1+a@1300:ready=1310 -> earlier v1+a@1300",
    "2100 old/* v1+a@1300:ready=1310 -> until 2400",
    "2400 old/* v1+a@1300:ready=1310 -> rolled out",
])]
fn text_is_rolled_out_once_only_its_pods_run_and_have_been_ready(#[case] steps: &[&str]) {
    play(steps, awaited);
}

#[test]
fn pod_of_a_forgotten_label_counts_as_earlier() {
    let releases = (2..=11).map(|number| format!("2000 old/v{number} -> rolled out"));
    let undo = "3000 old/v11 v1@2500:ready=2500 v2@2500:ready=2500 -> earlier v1@2500".to_owned();
    let steps: Vec<_> = [RUNNING.to_owned()].into_iter().chain(releases).chain([undo]).collect();
    play(&steps.iter().map(String::as_str).collect::<Vec<_>>(), awaited);
}

#[rstest]
#[case::never_rolled_out(&["0 old/v1 v1@0:starting -> everything", "10 new/v2 -> everything"])]
#[case::edits_while_idle(&[RUNNING, "1100 new/v2 -> old", "1200 newer/v3 -> new old"])]
#[case::rolling_update(&[RUNNING, "1100 new/v2 v1@0:ready=0 v2@1090:starting -> old"])]
#[case::rollout_forgets_the_earlier_texts(&[RUNNING, "2000 new/v2 v2@1000:ready=1000 -> rolled out", "2100 newer/v3 -> new"])]
#[case::pods_just_before_their_declaration(&[
    RUNNING,
    "1101 old/v1 v1@0:ready=0 v2@1100:starting -> everything",
    "1102 new/v2 v1@0:ready=0 v2@1100:starting -> old",
])]
#[case::unknown_label(&[RUNNING, "1100 new/v2 v0@1050:starting -> everything", "1200 new/v2 -> everything"])]
#[case::known_template(&["1000 old/* v1+a@0:ready=0 -> rolled out", "1100 new/* v1+a@0:ready=0 -> old"])]
#[case::unknown_template(&["1000 old/* v1+a@0:ready=0 -> rolled out", "1100 new/* v1+b@1050:starting -> everything"])]
#[case::rollback_to_older_pods(&[
    RUNNING,
    "2000 new/v2 v2@1000:ready=1000 -> rolled out",
    "2100 newer/v3 v1@2099:starting -> everything",
    "2200 newer/v3 -> everything",
    "3000 newer/v3 v3@2300:ready=2300 -> rolled out",
    "3100 newest/v4 -> newer",
])]
#[case::text_with_unknown_fields(&[RUNNING, "1100 invalid/v2 -> old", "1200 new/v3 -> everything"])]
#[case::pods_may_not_be_read(&[RUNNING, "1100 new/v2 forbidden -> everything", "1200 new/v2 -> old"])]
fn fields_are_known_while_the_record_accounts_for_every_pod(#[case] steps: &[&str]) {
    play(steps, fields_read);
}

#[test]
fn fields_beyond_the_limits_of_the_record_are_unknown() {
    let long_name = format!("1100 {}/v2 -> old", "x".repeat(129));
    play(&[RUNNING, &long_name, "1200 new/v3 -> everything"], fields_read);

    let edits = (2..=12).map(|number| format!("2000 text{number}/v{number} -> {}", number <= 10));
    let steps: Vec<_> = [RUNNING.replace("rolled out", "false")].into_iter().chain(edits).collect();
    let is_known = |assessment: &Assessment| assessment.earlier_fields.is_some().to_string();
    play(&steps.iter().map(String::as_str).collect::<Vec<_>>(), is_known);
}
