//! The files of a release, apart from the image and the chart, which the other tests install.

use std::process::Command;

use serde_json::Value;
use test_support::harness::tools;

use crate::dist_file;

#[tokio::test]
async fn checksums_match_and_the_tarball_has_this_version_with_its_notices() {
    let (tarball, unpacked) = (dist_file(".tar.gz"), tempfile::tempdir().unwrap());
    let script = r#"sha256sum --check --quiet SHA256SUMS; tar xzf "$0" -C "$1"; "$1/schema-registrar" --version"#;
    let mut shell = Command::new("sh");
    shell.current_dir(tarball.parent().expect("a directory")).args(["-ec", script]).arg(&tarball).arg(unpacked.path());

    let printed = tools::run("sh", shell, "").await.ok();

    assert_eq!(printed, concat!("schema-registrar ", env!("CARGO_PKG_VERSION"), "\n"));
    assert!(unpacked.path().join("THIRD-PARTY-NOTICES.txt").is_file());
}

#[test]
fn manifest_has_the_namespace_the_crds_and_the_image() {
    let manifest = std::fs::read_to_string(dist_file(".yaml")).unwrap();
    let objects: Vec<Value> = serde_saphyr::from_multiple(&manifest).unwrap();
    let of_kind = |kind: &str| objects.iter().filter(|object| object["kind"] == kind).collect::<Vec<_>>();

    assert_eq!(objects[0]["kind"], "Namespace");
    assert_eq!(of_kind("CustomResourceDefinition").len(), 5);
    let image = &of_kind("Deployment")[0]["spec"]["template"]["spec"]["containers"][0]["image"];
    assert!(image.as_str().unwrap().ends_with(concat!(":", env!("CARGO_PKG_VERSION"))), "{image}");
}

#[test]
fn bill_of_materials_lists_the_crates_of_the_binary_and_not_those_of_the_tests() {
    let sbom: Value = serde_json::from_slice(&std::fs::read(dist_file(".cdx.json")).unwrap()).unwrap();
    let lists = |name: &str| sbom["components"].as_array().unwrap().iter().any(|component| component["name"] == name);

    assert_eq!(sbom["metadata"]["component"]["version"], env!("CARGO_PKG_VERSION"));
    assert!(lists("kube") && lists("rustls") && !lists("rstest"));
}
