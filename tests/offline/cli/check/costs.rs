//! `check` costs what its change costs, whatever else the repository holds.

use serde_json::json;
use test_support::harness::workspace::{Workspace, record};

use crate::cli::repository::{CHECK, committed};

const PROJECT: (&str, &str) = ("registrar.yaml", "include: [schemas]\n");

#[tokio::test]
async fn users_of_a_type_that_is_too_large_hold_no_copy_of_it() {
    let large = json!({"type": "record", "name": "Large", "doc": "x".repeat(2 << 20), "fields": []}).to_string();
    let workspace =
        committed(&[PROJECT, ("schemas/Large.avsc", &large), ("schemas/a-value.avsc", &record("A", "n:int"))]);
    for number in 0..50 {
        workspace.write(&format!("schemas/u{number}-value.avsc"), record(&format!("U{number}"), "large:Large"));
    }
    workspace.expect(CHECK, 1, r#"with the shared type "Large" written out, it is larger than 1 MiB"#).await;
    workspace.commit();
    workspace.write("schemas/a-value.avsc", record("A", "n:int id:int=0"));

    let (_, mebibytes) = workspace.measure(CHECK).await;

    assert!(mebibytes < 200, "{mebibytes} MiB");
}

/// The first text of `Order` uses a shared type, so only that commit needs the other files.
#[tokio::test]
async fn transitive_level_reaches_a_version_that_needs_another_file() {
    let order = "schemas/order-value.avsc";
    let workspace = Workspace::with_history(3, 0, 0);
    workspace.write("schemas/Money.avsc", record("Money", "cents:long"));
    for fields in ["id:int total:Money", "id:int", "id:int note:int=0"] {
        workspace.write(order, record("Order", fields));
        workspace.commit();
    }
    workspace.write(order, record("Order", "id:int note:int=0 total:int=0"));

    workspace.expect(CHECK, 1, r#"changed from record "Money" to int"#).await;
}
