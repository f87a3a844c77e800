//! A prefix stands for all of its backups: an id of any of them is restored, asked about, or was given up.

use serde_json::json;
use test_support::fake::{Fake, Flavour, Store};
use test_support::harness::workspace::Workspace;

use super::support::*;
use crate::fixture::plain::Plain;

/// A registry, and a directory with its backups.
struct Site {
    fake: Fake,
    registry: Plain,
    workspace: Workspace,
    empty: Store,
}

impl Site {
    /// Registers a subject for each name, and takes a backup.
    async fn with(flavour: Flavour, names: &[&str]) -> Site {
        let ((fake, registry), workspace) = (started(flavour).await, Workspace::new());
        workspace.write("series/notes.txt", "");
        let site = Site { empty: fake.backup(), fake, registry, workspace };
        site.add(names).await;
        site.expect("backup --to series", 0, "Backed up").await;
        site
    }

    async fn add(&self, names: &[&str]) {
        for name in names {
            add(&self.registry, name, name, "id:int").await;
        }
    }

    fn lose(&self, names: &[&str]) {
        let mut left = self.fake.backup();
        left.subjects.retain(|subject, _| !names.contains(&subject.as_str()));
        self.fake.restore(left);
    }

    async fn expect(&self, line: &str, code: i32, part: &str) -> String {
        self.workspace.expect(&format!("{line} {}", flags(self.registry.url())), code, part).await
    }

    async fn name_of(&self, id: i64) -> String {
        let schema = self.registry.get(&format!("/schemas/ids/{id}")).await["schema"].take();
        serde_json::from_str::<serde_json::Value>(schema.as_str().expect("a text")).expect("JSON")["name"].to_string()
    }
}

#[tokio::test]
async fn ids_that_only_older_backups_hold_need_a_decision() {
    let site = Site::with(Flavour::Confluent, &["A", "B", "C"]).await;
    site.lose(&["A", "B"]);
    site.add(&["D"]).await;
    site.expect("backup --to series", 0, "Backed up").await;
    let written = writes(&site.fake);

    for line in ["verify series", "restore series", "restore series --apply"] {
        let output = site.expect(line, 1, "Add --missing restore if they were lost").await;
        assert!(output.contains(r#"id 2: "B" version 1, gone between 20"#), "{output}");
    }
    site.workspace.expect("verify series", 1, "Only in older backups, and nothing says why (2)").await;
    assert_eq!(writes(&site.fake), written);
    site.expect("verify series --missing skip", 0, "Every id").await;
    site.expect("restore series --missing skip", 0, "Nothing to restore").await;
    site.expect("verify series --missing restore", 1, "Missing (2)").await;

    site.expect("restore series --id 1 --apply", 0, "Restored 1 version").await;
    let report = site.workspace.report(&format!("verify series {}", flags(site.registry.url()))).await;
    assert_eq!((&report["verified"], &report["undecided"][0]["id"]), (&json!(false), &json!(2)));
    site.expect("restore series --missing restore --apply", 0, "Restored 1 version").await;
    site.expect("verify series", 0, "Every id").await;
}

#[tokio::test]
async fn deletion_that_a_backup_records_is_not_asked_about_again() {
    let site = Site::with(Flavour::Confluent, &["A", "B", "C"]).await;
    hard_delete(&site.registry, "B", 1).await;
    site.expect("backup --to series", 0, "if they were deleted on purpose, run this again with --deleted-ids 2").await;

    site.expect("backup --to series --deleted-ids 2", 0, "Backed up").await;

    site.expect("backup --to series", 0, "Nothing has changed").await;
    site.fake.restore(site.empty.clone());
    site.expect("restore series --apply", 0, "Restored 2 versions").await;
    site.expect("restore series --id 2 --apply", 0, "Restored 1 version").await;
}

#[rstest::rstest]
#[case::after_a_soft_delete(Flavour::Confluent, true)]
#[case::that_karapace_still_serves(Flavour::Karapace, false)]
#[tokio::test]
async fn evident_purge_needs_no_decision(#[case] flavour: Flavour, #[case] is_soft_delete_backed_up: bool) {
    let site = Site::with(flavour, &["A", "B", "C"]).await;
    site.registry.delete("B").await;
    if is_soft_delete_backed_up {
        site.expect("backup --to series", 0, "Backed up").await;
    }
    site.registry.send(reqwest::Method::DELETE, "/subjects/B?permanent=true", None).await.ok();

    let output = site.expect("backup --to series", 0, "Backed up").await;

    assert!(!output.contains("--deleted-ids"), "{output}");
    site.workspace.expect("verify series", 0, "intact").await;
    site.expect("verify series", 0, "left out id 2 as deleted permanently").await;
}

#[rstest::rstest]
#[case::interrupted(true)]
#[case::from_the_statuses(false)]
#[tokio::test]
async fn backup_from_during_a_restore_does_not_hide_the_rest(#[case] is_interrupted: bool) {
    let site = Site::with(Flavour::Confluent, &["A", "B", "C"]).await;
    site.expect("restore series", 0, "Nothing to restore").await;
    site.fake.restore(site.empty.clone());
    site.expect("restore series --apply", 0, "Restored 3").await;
    site.lose(&["A", "B"]);
    match is_interrupted {
        true => site.registry.put("/mode?force=true", json!({"mode": "IMPORT"})).await,
        false => site.add(&["D"]).await,
    }
    site.expect("backup --to series", 0, "Backed up").await;

    site.expect("restore series --apply", 0, "Restored 2 versions").await;

    assert_eq!(site.registry.get("/mode").await["mode"], "READWRITE");
    site.fake.restore(site.empty.clone());
    site.expect("restore series --apply", 0, if is_interrupted { "Restored 3" } else { "Restored 4" }).await;
}

#[tokio::test]
async fn both_ids_of_a_version_that_was_registered_again_decode() {
    let site = Site::with(Flavour::Confluent, &["A", "B"]).await;
    site.lose(&["A"]);
    site.add(&["A"]).await;
    site.expect("backup --to series", 0, "Backed up").await;
    site.fake.restore(site.empty.clone());

    site.expect("restore series --missing restore --apply", 0, "Restored 3 versions").await;

    assert_eq!([site.name_of(1).await, site.name_of(3).await], [r#""A""#; 2]);
    assert_eq!(site.registry.version("A", "latest").await.unwrap()["id"], 3);
    site.expect("verify series", 0, "Every id").await;
}

#[rstest::rstest]
#[case::one_backup_of_another_registry(false)]
#[case::followed_by_a_partial_backup(true)]
#[tokio::test]
async fn prefix_with_two_meanings_of_an_id_asks_until_one_is_restored(#[case] has_partial: bool) {
    let site = Site::with(Flavour::Confluent, &["A", "B"]).await;
    let first =
        std::fs::read_dir(site.workspace.0.join("series")).unwrap().flatten().map(|file| file.path()).min().unwrap();
    site.fake.restore(site.empty.clone());
    site.add(&["X"]).await;
    site.expect("backup --to series", 0, "stop the producers").await;
    if has_partial {
        site.expect("backup --to series --subject X", 0, "").await;
    }

    site.workspace.expect("verify series", 2, "name the backup that your messages need").await;

    site.fake.restore(site.empty.clone());
    site.expect(&format!("restore {} --apply", first.display()), 0, "Restored 2").await;
    site.expect("backup --to series", 0, "Backed up").await;
    site.expect("verify series", 0, "Every id").await;
}
