//! The files of a release, apart from the image and the chart, which the other tests install.

use std::process::Command;

use test_support::harness::tools;

use crate::dist_file;

#[tokio::test]
async fn checksums_match_and_the_unpacked_binary_is_this_version() {
    let (tarball, unpacked) = (dist_file(".tar.gz"), tempfile::tempdir().unwrap());
    let script = r#"sha256sum --check --quiet SHA256SUMS; tar xzf "$0" -C "$1"; "$1/schema-registrar" --version"#;
    let mut shell = Command::new("sh");
    shell.current_dir(tarball.parent().expect("a directory")).args(["-ec", script]).arg(&tarball).arg(unpacked.path());

    let printed = tools::run("sh", shell, "").await.ok();

    assert_eq!(printed, concat!("schema-registrar ", env!("CARGO_PKG_VERSION"), "\n"));
}
