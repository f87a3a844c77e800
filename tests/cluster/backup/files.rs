//! Version 1 of the file format keeps opening, and a file that is not intact is refused before any request.

use std::io::{Read, Write};

use flate2::{Compression, read::GzDecoder, write::GzEncoder};
use serde_json::json;
use test_support::fake::Flavour;
use test_support::harness::workspace::Workspace;

use super::support::*;

/// A backup of [`fill_confluent`] on Confluent 8.3.1. Never replace it: a new format gets a new fixture.
const VERSION_1: &[u8] = include_bytes!("version-1.jsonl.gz");

fn text() -> String {
    let mut text = String::new();
    GzDecoder::new(VERSION_1).read_to_string(&mut text).expect("gzip");
    text
}

fn gzip(bytes: impl AsRef<[u8]>) -> Vec<u8> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
    encoder.write_all(bytes.as_ref()).and_then(|()| encoder.finish()).expect("it is in memory")
}

fn without_line(part: &str) -> Vec<u8> {
    gzip(text().split_inclusive('\n').filter(|line| !line.contains(part)).collect::<String>())
}

#[rstest::rstest]
#[case::as_written(VERSION_1.to_vec())]
#[case::unpacked(text().into_bytes())]
#[case::saved_on_windows(format!("\u{feff}{}\r\n", text().replace('\n', "\r\n")).into_bytes())]
#[case::unpacked_by_powershell(format!("\u{feff}{}", text()).encode_utf16().flat_map(u16::to_le_bytes).collect())]
#[case::without_the_last_line_end(gzip(text().trim_end()))]
#[tokio::test]
async fn format_version_1_is_restored(#[case] file: Vec<u8>) {
    let ((_fake, expected), (_target_fake, target)) =
        (started(Flavour::Confluent).await, started(Flavour::Confluent).await);
    let (deleted_id, workspace) = (fill_confluent(&expected).await, Workspace::new());
    workspace.write(FILE, file);
    let summary = &workspace.report(&format!("verify {FILE}")).await["backup"];
    assert_eq!((&summary["release"], &summary["highestIds"]), (&json!("8.3.1"), &json!({"": deleted_id, ":.eu:": 2})));

    workspace.expect(&restore(target.url(), "--apply"), 0, "Restored 17 versions").await;

    assert_same(&dump(&target).await, &dump(&expected).await, "restored");
}

/// That release's operator wrote the prefix on Confluent 8.3.1. The last version that it registered is of `orders`.
#[rstest::rstest]
#[case("0.4.0", 5)]
#[case("0.5.0", 6)]
#[case("0.6.0", 11)]
#[case("0.7.0", 17)]
#[case("0.8.0", 17)]
#[tokio::test]
async fn prefix_of_an_earlier_release_is_restored(#[case] release: &str, #[case] versions: usize) {
    let prefix = format!("{}/tests/cluster/backup/prefix-{release}", env!("CARGO_MANIFEST_DIR"));
    let ((_fake, target), workspace) = (started(Flavour::Confluent).await, Workspace::new());
    let arguments = format!("{prefix} {}", flags(target.url()));

    workspace.expect(&format!("restore {arguments} --apply"), 0, &format!("Restored {versions} versions")).await;

    assert_eq!(target.version("orders", 2).await.unwrap()["id"], versions);
    workspace.expect(&format!("verify {arguments}"), 0, "").await;
}

#[rstest::rstest]
#[case::empty(Vec::new(), "is empty")]
#[case::cut_in_the_middle(VERSION_1[..VERSION_1.len() / 2].to_vec(), "is truncated")]
#[case::cut_in_the_gzip_trailer(VERSION_1[..VERSION_1.len() - 2].to_vec(), "is truncated")]
#[case::cut_within_a_line(text().as_bytes()[..900].to_vec(), "is truncated")]
#[case::cut_after_a_line(without_line("sha256"), "is truncated")]
#[case::id_edited(gzip(text().replacen(r#""id":1,"#, r#""id":7,"#, 1)), "does not match its checksum")]
#[case::version_removed(without_line("Retired"), "does not match its checksum")]
#[case::two_backups([VERSION_1, VERSION_1].concat(), "does not match its checksum")]
#[case::line_broken(gzip(text().replacen(r#""type":"version""#, "", 1)), "is damaged (line 2 is not valid)")]
#[case::newer(gzip(text().replace(r#""formatVersion":1"#, r#""formatVersion":2"#)), "has format version 2")]
#[case::another_file(b"apiVersion: v1\n".to_vec(), "is not a backup")]
#[case::endless_line(gzip(vec![b' '; 1 << 20]).repeat(2000), "line 1 has more than 8 MiB")]
#[case::endless_blank_lines(gzip(vec![b'\n'; 1 << 20]).repeat(2000), "is too large")]
#[tokio::test]
async fn file_that_is_not_intact_is_refused_with_the_cause(#[case] file: Vec<u8>, #[case] cause: &str) {
    let ((fake, target), workspace) = (started(Flavour::Confluent).await, Workspace::new());
    workspace.write(FILE, file);

    workspace.expect(&restore(target.url(), "--apply"), 2, cause).await;

    assert_eq!(fake.routes(), [""; 0]);
}

#[tokio::test]
async fn oversized_file_is_refused() {
    let workspace = Workspace::new();
    std::fs::File::create(workspace.0.join(FILE)).and_then(|file| file.set_len(64 << 30)).expect("a sparse file");

    workspace.expect(&format!("verify {FILE}"), 2, "is too large: a backup has at most 128 MiB").await;
    workspace.remove(FILE);
}

#[tokio::test]
async fn backup_replaces_only_a_backup_whose_ids_it_has_too() {
    let (fake, registry) = started(Flavour::Confluent).await;
    let empty = fake.backup();
    add(&registry, "users", "User", "mail:string").await;
    let workspace = back_up(registry.url()).await;
    let to = |name: &str| format!("backup --to {name} {}", flags(registry.url()));
    add(&registry, "orders", "Order", "id:string").await;
    workspace.expect(&to(FILE), 0, "2 versions").await;
    workspace.write("notes.txt", "keep me");

    fake.restore(empty);

    workspace.expect(&to(FILE), 2, "has 2 ids that the new backup lacks, so it is not replaced").await;
    workspace.expect(&to("notes.txt"), 2, "is not a readable backup, so it is not replaced").await;
    workspace.expect(&format!("verify {FILE}"), 0, "2 versions").await;
    assert_eq!(workspace.read("notes.txt"), "keep me");
}
