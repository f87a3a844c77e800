//! The commands read many subjects from one listing, and still notice what other clients have done.

use std::io::Write;

use flate2::Compression;
use flate2::write::GzEncoder;
use rstest::rstest;
use serde_json::json;
use test_support::fake::{Answer, Deployment, Fault};
use test_support::workloads::Workload;

use super::*;

const FILES: usize = 40;
const BY_NAME: &str = "GET /subjects/{}/versions/latest";
const LISTING: &str = "GET /schemas";

async fn one_edit(flavour: Flavour, prefix: &str, level: Option<&str>) -> Workload {
    Workload::few_edits(registry(flavour).await, prefix, FILES, 1, level)
}

#[rstest]
#[case::confluent(Flavour::Confluent84, "", None, 30)]
#[case::context(Flavour::Confluent84, ":.eu:", None, 30)]
#[case::karapace(Flavour::Karapace, "", None, 30)]
#[case::confluent_with_levels(Flavour::Confluent84, "", Some("FULL"), 30 + FILES)]
#[case::karapace_with_levels(Flavour::Karapace, "", Some("FULL"), 30 + FILES)]
#[tokio::test]
async fn unchanged_file_costs_only_the_read_of_its_declared_level(
    #[case] flavour: Flavour,
    #[case] prefix: &str,
    #[case] level: Option<&str>,
    #[case] limit: usize,
) {
    let workload = one_edit(flavour, prefix, level).await;
    let registry = &workload.registry;
    for (command, code) in [("check", 0), ("plan", 3)] {
        registry.clear_log();
        let line = format!("{command} --against-git HEAD~1 {}", flags(&registry.url()));
        workload.workspace.expect(&line, code, "1 changed").await;
        assert!(registry.routes().len() <= limit, "{command}: {:#?}", registry.routes());
    }

    let routes = workload.apply().await;
    assert!(routes.len() <= limit, "{routes:#?}");

    registry.clear_log();
    workload.workspace.expect(&format!("lookup schemas {}", flags(&registry.url())), 0, "s39-value").await;
    assert!(registry.routes().len() <= 10, "lookup: {:#?}", registry.routes());
}

#[rstest]
#[case::confluent(Flavour::Confluent84, "", None)]
#[case::context(Flavour::Confluent84, ":.eu:", None)]
#[case::left_out_of_the_listing(Flavour::Confluent84, "", Some("s2"))]
#[case::karapace(Flavour::Karapace, "", None)]
#[tokio::test]
async fn changes_behind_unchanged_files_are_reported(
    #[case] flavour: Flavour,
    #[case] prefix: &str,
    #[case] filtered_prefix: Option<&'static str>,
) {
    let Workload { workspace, registry, .. } = &one_edit(flavour, prefix, Some("FULL")).await;
    registry.deploy(Deployment { filtered_prefix, ..Deployment::default() });
    let other = json!({"schema": record("S20", "id:string other:int=0")});
    registry.behind("POST", &format!("/subjects/{prefix}s20-value/versions"), other);
    registry.behind("DELETE", &format!("/subjects/{prefix}s21-value/versions/1"), Value::Null);
    registry.behind("PUT", &format!("/config/{prefix}s22-value"), json!({"compatibility": "NONE"}));

    let report = workspace.report(&format!("apply --against-git HEAD~1 {}", flags(&registry.url()))).await;

    let action = |number: usize| {
        let is_meant = |entry: &&Value| entry["subject"] == format!("{prefix}s{number}-value");
        report["resources"].as_array().and_then(|all| all.iter().find(is_meant)).map(|entry| entry["action"].clone())
    };
    let is_unchanged = [20, 21, 22, 23].map(|number| action(number).map(|action| action == "unchanged"));
    assert_eq!(is_unchanged, [false, false, false, true].map(Some), "{report:#}");
    assert!(registry.count(LISTING) > 0);
    assert_eq!(writes(registry), [""; 0]);
}

#[rstest]
#[case::target_on_the_first_page(1)]
#[case::target_on_a_later_page(1000)]
#[tokio::test]
async fn subject_that_has_become_an_alias_is_read_by_name(#[case] others: usize) {
    let workload = one_edit(Flavour::Confluent84, "", None).await;
    (0..others).for_each(|number| workload.registry.store_verbatim(&format!("sz{number:04}"), "AVRO", r#""int""#));
    workload.registry.behind("PUT", "/config/s20-value", json!({"alias": format!("sz{:04}", others - 1)}));

    let ran = workload.workspace.pipe(&workload.line(), "").await;

    assert!(ran.code != 0 && (ran.stdout.clone() + &ran.stderr).contains("alias"), "{}{}", ran.stdout, ran.stderr);
    assert_eq!(workload.registry.count(LISTING), 2);
}

fn packed(body: &[u8]) -> Answer {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
    encoder.write_all(body).expect("memory");
    Answer { body: encoder.finish().expect("memory"), ..Answer::ok(json!([])) }.header("content-encoding", "gzip")
}

#[rstest]
#[case::denied(Answer::error(403, 40301, "User is denied operation"))]
#[case::unknown_to_a_gateway(Answer::error(401, 401, "Unauthorized"))]
#[case::not_gzip(Answer::ok(json!([])).header("content-encoding", "gzip"))]
#[tokio::test]
async fn subjects_are_read_by_name_without_a_listing(#[case] answer: Answer) {
    let workload = one_edit(Flavour::Confluent84, "", None).await;
    workload.registry.fail(LISTING, usize::MAX, Fault::Reply(answer));
    workload.workspace.write(".git/password", "secret");

    let line = format!("{} --username team --password-file .git/password", workload.line());
    workload.workspace.expect(&line, 0, "1 changed").await;

    assert!(workload.registry.count(BY_NAME) >= FILES);
}

#[rstest]
#[case::within_the_limit(0, true)]
#[case::unpacks_beyond_the_limit(4 << 20, false)]
#[tokio::test]
async fn listing_may_be_packed(#[case] padding: usize, #[case] is_used: bool) {
    let workload = one_edit(Flavour::Karapace, "", None).await;
    let listing = workload.registry.behind("GET", "/schemas?latestOnly=true&deleted=true", Value::Null).body;
    workload.registry.fail(LISTING, 1, Fault::Reply(packed(&[listing, vec![b' '; padding]].concat())));

    workload.apply().await;

    let asked = workload.registry.log().into_iter().find(|logged| logged.route == LISTING).expect("a listing");
    assert!(asked.headers.contains(&("accept-encoding".to_owned(), "gzip".to_owned())));
    assert_eq!(workload.registry.count(BY_NAME) < FILES, is_used);
}

#[tokio::test]
async fn few_subjects_are_read_by_name() {
    let workload = Workload::few_edits(registry(Flavour::Confluent84).await, "", 5, 1, None);
    assert!(!workload.apply().await.contains(&LISTING.to_owned()));
}

#[tokio::test]
async fn history_lists_only_the_versions_that_it_shows() {
    let Workload { workspace, registry, .. } = &Workload::edited_subject(registry(Flavour::Confluent84).await, 12, 1);

    workspace.expect(&format!("history orders-value --last 8 {}", flags(&registry.url())), 0, "8 of 12 versions").await;

    let listings = registry.log().into_iter().filter(|logged| logged.route == LISTING);
    let pages = listings.map(|logged| ["offset", "limit"].map(|key| logged.request.param(key).map(str::to_owned)));
    assert_eq!(Vec::from_iter(pages), [[Some("4".to_owned()), Some("8".to_owned())]]);
    assert_eq!(registry.count("GET /subjects/{}/versions/{}"), 0);
}
