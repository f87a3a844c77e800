//! The library names no item of a feature that only the tests enable in a direct dependency.
//!
//! Cargo enables those in every build that has a test, so neither the suites nor `make clippy` would notice their use.

use std::collections::BTreeSet;
use std::process::Command;

use super::layers::paths_outside_tests;
use super::repository::ROOT;

/// Each such feature of a direct dependency, and the paths of the items that it adds.
const TEST_ONLY: &[(&str, &[&str])] = &[
    ("schema-registrar/test-timings", &[]),
    ("serde_json/float_roundtrip", &[]),
    ("tokio/process", &["tokio::process"]),
    ("tokio/test-util", &["time::advance", "time::pause", "time::resume"]),
];

/// The package and its direct dependencies of these kinds, each with its enabled features.
fn dependencies(kinds: &str) -> Vec<(String, String)> {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.current_dir(ROOT).args(["tree", "--frozen", "--depth=1", "--prefix=none", "--format={p}|{f}|"]);
    let output = cargo.args(["--edges", kinds]).output().expect("cargo starts");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let parse = |line: &str| Some((line.split(' ').next()?.to_owned(), line.split('|').nth(1)?.to_owned()));
    String::from_utf8_lossy(&output.stdout).lines().filter_map(parse).collect()
}

#[test]
fn every_feature_that_only_tests_enable_is_listed() {
    let of_product = dependencies("normal");
    let mut test_only = BTreeSet::new();
    for (name, features) in dependencies("normal,dev") {
        let Some((_, enabled)) = of_product.iter().find(|(other, _)| *other == name) else { continue };
        let added = features.split(',').filter(|feature| !enabled.split(',').any(|other| other == *feature));
        test_only.extend(added.map(|feature| format!("{name}/{feature}")));
    }

    let listed = TEST_ONLY.iter().map(|(feature, _)| feature.to_string()).collect();
    assert_eq!(test_only, listed, "run `cargo check`, and then update TEST_ONLY");
}

#[test]
fn the_library_names_no_item_of_those_features() {
    for (feature, items) in TEST_ONLY {
        let used = paths_outside_tests().find(|path| items.iter().any(|item| path.contains(item)));
        assert_eq!(used, None, "enable {feature} under [dependencies]");
    }
}
