//! `apply` needs few requests for each schema, also with a level, and `plan` hardly more.

use std::collections::BTreeMap;

use rstest::rstest;
use test_support::fake::Flavour;
use test_support::harness::Preset;
use test_support::harness::workspace::record;

use super::{A, B, C, ORDERS, Setting};

const SCHEMAS: usize = 40;
const VERSIONS: usize = 40;
/// The requests that a run needs whatever its size, mostly to recognise the registry.
const OF_THE_RUN: usize = 12;

#[tokio::test]
async fn new_schema_takes_nine_requests_and_an_unchanged_one_two() {
    let setting = Setting::new().await;
    setting.workspace.write("registrar.yaml", "include: [schemas]\ncompatibility: FULL\n");
    let apply = async |count, fields| {
        for number in 0..count {
            setting.workspace.write(&format!("schemas/s{number}-value.avsc"), record(&format!("S{number}"), fields));
        }
        setting.workspace.commit();
        setting.fake.clear_log();
        setting.apply("--new-registry", 0, "registered").await;
        setting.fake.routes()
    };

    // The rest are the probes, and the reads that concurrent writes share.
    let first = apply(SCHEMAS, A).await;
    assert!(first.len() <= 9 * SCHEMAS + 80, "{}: {first:#?}", first.len());

    apply(SCHEMAS, B).await;
    let one_edit = apply(1, C).await;
    assert!(one_edit.len() <= 2 * SCHEMAS + 65, "{}: {one_edit:#?}", one_edit.len());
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

/// Applies the files, and asserts that this takes at most `limit` requests for the files.
async fn apply_within(setting: &Setting, limit: usize, part: &str) {
    setting.workspace.commit();
    setting.fake.clear_log();
    setting.apply("", 0, part).await;
    let routes = setting.fake.routes();
    let limit = limit + OF_THE_RUN;
    let mut by_route = BTreeMap::<_, usize>::new();
    routes.iter().for_each(|route| *by_route.entry(route).or_default() += 1);
    assert!(routes.len() <= limit, "{} requests, against {limit}: {by_route:#?}", routes.len());
}

/// Writes a Protobuf file whose message has a field for each import, and `more` fields.
fn write_proto(setting: &Setting, name: &str, imports: &[String], more: &str) {
    let lines: String = imports.iter().map(|import| format!("import \"{import}.proto\";\n")).collect();
    let field = |(index, import): (usize, &String)| format!("  M{import} field{index} = {};\n", index + 2);
    let fields: String = imports.iter().enumerate().map(field).collect();
    let text = format!("syntax = \"proto3\";\n{lines}message M{name} {{\n  string id = 1;\n{fields}{more}}}\n");
    setting.workspace.write(&format!("schemas/{name}.proto"), text);
}

async fn protobuf_project() -> Setting {
    let setting = Setting::new().await;
    setting
        .workspace
        .write("registrar.yaml", "include: [schemas]\nrules:\n- {files: '*.proto', subject: '{stem}.proto'}\n");
    setting
}

async fn register_all(setting: &Setting) {
    setting.workspace.commit();
    setting.apply("--new-registry", 0, "registered").await;
}

#[rstest]
#[case::layers(6, 5)]
#[case::chain(30, 1)]
#[tokio::test]
async fn unchanged_file_with_imports_takes_six_requests(#[case] layers: usize, #[case] width: usize) {
    let setting = protobuf_project().await;
    // The importers come first in the order of the names.
    let name = |layer: usize, index: usize| format!("l{}n{}", 99 - layer, index % width);
    for layer in 0..layers {
        for index in 0..width {
            let imported = if layer == 0 { 0..0 } else { index..index + width.min(3) };
            write_proto(&setting, &name(layer, index), &Vec::from_iter(imported.map(|at| name(layer - 1, at))), "");
        }
    }
    register_all(&setting).await;

    apply_within(&setting, 6 * layers * width, "30 unchanged").await;
}

#[tokio::test]
async fn importer_of_an_edited_type_takes_twenty_two_requests() {
    let setting = protobuf_project().await;
    write_proto(&setting, "shared", &[], "");
    for number in 0..SCHEMAS {
        write_proto(&setting, &format!("event{number}"), &["shared".to_owned()], "");
    }
    register_all(&setting).await;

    write_proto(&setting, "shared", &[], "  string note = 9;\n");
    apply_within(&setting, 22 * SCHEMAS, "41 changed").await;
}

#[tokio::test]
async fn edited_file_takes_twenty_requests() {
    let setting = Setting::new().await;
    let write = |fields| {
        for number in 0..SCHEMAS {
            setting.workspace.write(&format!("schemas/s{number}-value.avsc"), record(&format!("S{number}"), fields));
        }
    };
    setting.workspace.write("registrar.yaml", "include: [schemas]\n");
    write(A);
    register_all(&setting).await;

    write(B);
    apply_within(&setting, 20 * SCHEMAS, "40 changed").await;
}

#[rstest]
#[case::edit(VERSIONS + 1, "")]
#[case::stricter_level(VERSIONS, "compatibility: FULL")]
#[tokio::test]
async fn change_of_a_long_lived_subject_reads_each_version_once(#[case] fields: usize, #[case] key: &str) {
    let setting = Setting::new().await;
    let first_fields = |count| Vec::from_iter((0..count).map(|number| format!("f{number}:int=0"))).join(" ");
    setting.workspace.write("registrar.yaml", "include: [schemas]\n");
    for count in 1..=VERSIONS {
        setting.commit_orders(&first_fields(count));
        setting.register("orders-value", "Order", &first_fields(count));
    }

    setting.workspace.write("registrar.yaml", format!("include: [schemas]\n{key}\n"));
    setting.workspace.write(ORDERS, record("Order", &first_fields(fields)));
    apply_within(&setting, 20 + VERSIONS, "1 changed").await;
}
