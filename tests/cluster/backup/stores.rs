//! A prefix in a real S3 server, or a directory, keeps every good backup.

use test_support::fake::Flavour;
use test_support::harness::S3;
use test_support::harness::workspace::Workspace;

use super::support::*;

#[rstest::rstest]
#[tokio::test]
async fn backup_of_a_wiped_registry_does_not_hide_the_good_one(#[values("s3", "directory")] kind: &str) {
    let Some(store) = S3::start("s3-series").await else { return };
    let ((fake, registry), workspace) = (started(Flavour::Confluent).await, Workspace::new());
    std::fs::create_dir(store.path("prod")).expect("a directory");
    let prefix = match kind {
        "s3" => format!("s3://backups/prod --endpoint {}", store.endpoint()),
        _ => store.path("prod").display().to_string(),
    };
    let backup = format!("backup --to {prefix} {}", flags(registry.url()));
    workspace.expect(&format!("verify {prefix}"), 2, "has no readable backup").await;
    let empty = fake.backup();
    add(&registry, "first", "First", "id:int").await;
    workspace.expect(&backup, 0, "Backed up 1 version ").await;
    fill_portable(&registry).await;
    hard_delete(&registry, "first", 1).await;
    workspace.expect(&backup, 0, "Backed up 10 versions").await;
    workspace.expect(&backup, 0, "Nothing has changed").await;
    let before = dump(&registry).await;

    fake.restore(empty.clone());
    fake.ids_from(50);
    add(&registry, "after-the-wipe", "Late", "id:int").await;
    workspace.expect(&backup, 0, "Backed up 1 version ").await;
    fake.restore(empty);
    std::fs::write(store.path("prod/29990101T000000.000Z-0-manual.jsonl.gz"), b"\x1f\x8b").expect("a cut upload");

    let line = format!("restore {prefix} --apply {}", flags(registry.url()));
    workspace.expect(&line, 1, r#"id 1: "first" version 1, gone between"#).await;
    let output = workspace.expect(&format!("{line} --missing skip"), 0, "Restored 11").await;
    hard_delete(&registry, "after-the-wipe", 1).await;
    assert_same(&dump(&registry).await, &before, "restored");
    for note in ["passed over the newer backups (1)", "is truncated", "took id 50 from"] {
        assert!(output.contains(note), "{note} is not in {output}");
    }
    assert!(output.contains("New schemas get ids above 1050"), "{output}");
    workspace.expect(&format!("verify {prefix} --missing skip"), 1, "The newest backup is damaged").await;
    let oldest = prefix.replacen("/prod", &format!("/prod/{}", store.objects("prod")[0]), 1);
    workspace.expect(&format!("verify {oldest}"), 0, "1 version of 1 subject").await;
}

#[tokio::test]
async fn failing_store_is_reported_and_loses_no_backup() {
    let Some(mut store) = S3::start("s3-failing").await else { return };
    let ((_fake, registry), workspace) = (started(Flavour::Confluent).await, Workspace::new());
    let to = |bucket: &str| {
        format!("backup --to s3://{bucket}/prod --endpoint {} {}", store.endpoint(), flags(registry.url()))
    };
    let (backup, misspelled) = (to("backups"), to("bakups"));
    workspace.expect(&backup, 0, "Backed up").await;
    let before = store.objects("prod");
    add(&registry, "users", "User", "mail:string").await;

    workspace.expect(&misspelled, 2, "cannot list s3://bakups/prod: 404 Not Found: NoSuchBucket").await;
    store.restart(&["--read-only"]).await;
    workspace.expect(&backup, 2, "cannot write s3://backups/prod/").await;
    store.stop();
    workspace.expect(&backup, 2, "cannot list s3://backups/prod: Connection refused").await;

    assert_eq!(store.objects("prod"), before);
}

#[tokio::test]
async fn prefix_of_a_registry_that_was_used_on_after_its_loss_is_ambiguous() {
    let ((fake, registry), workspace) = (started(Flavour::Confluent).await, Workspace::new());
    workspace.write("series/notes.txt", "");
    let (empty, backup) = (fake.backup(), format!("backup --to series {}", flags(registry.url())));
    for name in ["Before", "First", "Second", "Third"] {
        if name == "First" {
            fake.restore(empty.clone());
        }
        add(&registry, name, name, "id:int").await;
        workspace.expect(&backup, 0, "Backed up").await;
    }

    workspace.expect("verify series", 2, "name the backup that your messages need").await;
}
