//! `apply` needs few requests for each schema, also with a level, and `plan` hardly more.

use std::collections::BTreeMap;

use rstest::rstest;
use test_support::fake::{Fake, Flavour};
use test_support::harness::Preset;
use test_support::harness::workspace::record;
use test_support::workloads::Workload;

use super::{A, B, Setting, registry};

const SCHEMAS: usize = 40;
const VERSIONS: usize = 40;

/// The probes, the listings, and the reads that concurrent writes share.
const SHARED: usize = 60;

#[rstest]
#[tokio::test]
async fn new_file_with_a_level_takes_eight_requests(#[values("BACKWARD", "FULL")] level: &str) {
    // Only beyond 100 new subjects does a list of names save the plan's read of each.
    apply_within(Workload::new_files(confluent().await, SCHEMAS, level), (7 + 1) * SCHEMAS + 20).await;
}

#[rstest]
#[case::defaults(Flavour::Confluent, Preset::Defaults, "", "")]
#[case::pull_request(Flavour::Confluent, Preset::OptionalKeys, "compatibility: FULL", "--against-git HEAD~1")]
#[tokio::test]
async fn plan_reads_the_registry_once(
    #[case] flavour: Flavour,
    #[case] preset: Preset,
    #[case] key: &str,
    #[case] base: &str,
) {
    let setting = Setting::on(flavour).await;
    setting.workspace.write("registrar.yaml", preset.project_file(&format!("include: [schemas]\n{key}\n")));
    for number in 0..SCHEMAS {
        setting.workspace.write(&format!("schemas/s{number}-value.avsc"), record(&format!("S{number}"), A));
    }
    setting.commit_orders(A);
    setting.apply("--new-registry", 0, "registered").await;
    setting.commit_orders(B);

    setting.fake.clear_log();
    setting.plan(base, 3, "1 changed").await;
    let of_plan = setting.fake.routes();
    setting.fake.clear_log();
    setting.apply(base, 0, "1 changed").await;
    let of_apply = setting.fake.routes().len();

    assert!(10 * of_plan.len() <= 12 * of_apply, "{} against {of_apply}: {of_plan:#?}", of_plan.len());
}

async fn confluent() -> Fake {
    registry(Flavour::Confluent84).await
}

async fn apply_within(workload: Workload, limit: usize) {
    let routes = workload.apply().await;
    let mut by_route = BTreeMap::<_, usize>::new();
    routes.iter().for_each(|route| *by_route.entry(route).or_default() += 1);
    assert!(routes.len() <= limit, "{} requests, against {limit}: {by_route:#?}", routes.len());
}

#[rstest]
#[case::layers(6, 5)]
#[case::chain(30, 1)]
#[tokio::test]
async fn new_file_with_imports_takes_fifteen_requests(#[case] layers: usize, #[case] width: usize) {
    apply_within(Workload::new_imports(confluent().await, layers, width), 15 * layers * width).await;
}

#[rstest]
#[case::layers(6, 5)]
#[case::chain(30, 1)]
#[tokio::test]
async fn unchanged_file_with_imports_takes_six_requests(#[case] layers: usize, #[case] width: usize) {
    apply_within(Workload::unchanged_imports(confluent().await, layers, width).await, 6 * layers * width).await;
}

#[tokio::test]
async fn importer_of_an_edited_type_takes_twenty_requests() {
    apply_within(Workload::edited_import(confluent().await, SCHEMAS).await, 20 * SCHEMAS).await;
}

#[rstest]
#[tokio::test]
async fn edited_file_takes_nine_requests(#[values(None, Some("FULL"))] level: Option<&str>) {
    apply_within(Workload::few_edits(confluent().await, "", SCHEMAS, SCHEMAS, level), 9 * SCHEMAS + SHARED).await;
}

#[rstest]
#[case::small_texts(1)]
#[case::more_text_than_the_operator_keeps(600)]
#[tokio::test]
async fn edit_of_a_long_lived_subject_lists_its_versions(#[case] name_length: usize) {
    let with_two_versions = Workload::edited_subject(confluent().await, 2, name_length).apply().await.len();
    apply_within(Workload::edited_subject(confluent().await, VERSIONS, name_length), with_two_versions + 5).await;
}

#[tokio::test]
async fn stricter_level_lists_the_versions() {
    apply_within(Workload::stricter_level(confluent().await, VERSIONS), 30).await;
}
