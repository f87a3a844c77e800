//! `apply` needs few requests for each schema, also with a level.

use test_support::harness::workspace::record;

use super::{A, B, C, Setting};

const SCHEMAS: usize = 40;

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
