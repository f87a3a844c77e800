//! What a publication needs beside the binary: the repository's address, the release notes and the licence notices.

use std::collections::BTreeSet;
use std::fs;
use std::process::Command;

use rstest::rstest;
use serde_json::Value;
use test_support::harness::{Output, Scratch, tools};

use crate::image::source;

/// In two parts, so that `make address` leaves this file alone.
const PLACEHOLDER: &str = concat!("OWN", "ER");

/// A git repository with our scripts, a crate of version 1.2.3 at `url`, its chart, and one further file.
async fn repository(url: &str, file: &str, text: &str) -> Scratch {
    let scratch = Scratch::new("publication");
    scratch.write("Cargo.toml", &format!("[package]\nversion = \"1.2.3\"\nrepository = \"{url}\"\n"));
    fs::create_dir_all(scratch.join("charts/schema-registrar")).expect("the scratch directory is writable");
    scratch.write(
        "charts/schema-registrar/Chart.yaml",
        &format!("home: https://github.com/{PLACEHOLDER}/schema-registrar\n"),
    );
    scratch.write(file, text);
    run(&scratch, r#"git init --quiet && git add --all && cp -R "$SCRIPTS" ."#).await.ok();
    scratch
}

async fn run(repository: &Scratch, script: &str) -> Output {
    let mut shell = Command::new("sh");
    shell.current_dir(repository.path()).env("SCRIPTS", source("scripts")).args(["-c", script]);
    tools::run("sh", shell, "").await
}

#[tokio::test]
async fn address_is_in_lower_case_only_for_the_container_registry() {
    let before = format!(
        "https://github.com/{PLACEHOLDER}/schema-registrar\nuses: {PLACEHOLDER}/schema-registrar@v1\n\
         ghcr.io/{PLACEHOLDER}/schema-registrar:1\noci://ghcr.io/{PLACEHOLDER}/charts/schema-registrar\n\
         `{PLACEHOLDER}` stands for an account.\n"
    );
    let after = "https://github.com/Acme-Corp/Registrar\nuses: Acme-Corp/Registrar@v1\n\
         ghcr.io/acme-corp/registrar:1\noci://ghcr.io/acme-corp/charts/schema-registrar\n";
    let repository = repository("https://github.com/Acme-Corp/Registrar", "a page.md", &before).await;

    // The release workflow runs it again, and expects no change.
    for _ in 0..2 {
        run(&repository, "scripts/address.sh").await.ok();
        assert_eq!(fs::read_to_string(repository.join("a page.md")).unwrap(), after);
    }
}

#[tokio::test]
async fn corrected_address_fails_while_the_files_have_the_misspelt_one() {
    let repository = repository("https://github.com/acne/registrar", "README.md", "").await;
    run(&repository, "scripts/address.sh && sed -i s/acne/acme/ Cargo.toml").await.ok();

    let error = run(&repository, "scripts/address.sh").await.rejected();

    assert!(error.contains("already have another address"), "{error}");
    run(&repository, "git checkout --quiet charts && scripts/address.sh").await.ok();
}

#[rstest]
#[case::not_set(&format!("https://github.com/{PLACEHOLDER}/registrar"), "still has the placeholder")]
#[case::clone_url("https://github.com/acme/registrar.git", "write it as")]
#[case::trailing_slash("https://github.com/acme/registrar/", "write it as")]
#[tokio::test]
async fn unusable_address_changes_nothing(#[case] url: &str, #[case] message: &str) {
    let page = format!("{PLACEHOLDER}/schema-registrar\n");
    let repository = repository(url, "README.md", &page).await;

    let error = run(&repository, "scripts/address.sh").await.rejected();

    assert!(error.contains(message), "{error}");
    assert_eq!(fs::read_to_string(repository.join("README.md")).unwrap(), page);
}

#[tokio::test]
async fn release_notes_are_the_section_of_this_version_with_absolute_links() {
    let changelog = "# Changelog\n## 1.2.30\nLater.\n## 1.2.3\n[a](docs/a.md#b), [b](#c) and [c](https://example.com)\n\
        ### Upgrading\n## 1.2.2\nEarlier.\n";
    let repository = repository("https://github.com/a/b", "CHANGELOG.md", changelog).await;

    let notes = run(&repository, "scripts/release-notes.sh").await.ok();

    let files = "https://github.com/a/b/blob/v1.2.3";
    let links = format!("[a]({files}/docs/a.md#b), [b]({files}/CHANGELOG.md#c) and [c](https://example.com)");
    assert_eq!(notes, format!("{links}\n### Upgrading\n"));
}

#[tokio::test]
async fn version_without_a_section_in_the_changelog_has_no_release_notes() {
    let repository = repository("https://github.com/a/b", "CHANGELOG.md", "## Unreleased\nNew.\n").await;

    let error = run(&repository, "scripts/release-notes.sh").await.rejected();

    assert!(error.contains(r###"no section "## 1.2.3""###), "{error}");
}

#[tokio::test]
async fn notices_name_every_crate_of_the_bill_of_materials() {
    let sbom: Value = tools::run("sbom.sh", Command::new(source("scripts/sbom.sh")), "").await.ok().parse().unwrap();
    let notices = fs::read_to_string(source("THIRD-PARTY-NOTICES.txt")).unwrap();
    let listed: BTreeSet<_> =
        notices.lines().filter_map(|line| line.strip_prefix("  crate ")?.split(' ').next()).collect();

    let crates = sbom["components"].as_array().unwrap().iter().map(|component| component["name"].as_str().unwrap());
    let missing: Vec<_> = crates.filter(|name| !listed.contains(name)).collect();

    assert!(missing.is_empty(), "run `make notices` for {missing:?}");
    for name in ["apache-avro", "object_store"] {
        assert!(notices.contains(&format!("The NOTICE file of {name}:")), "{name}");
    }
}
