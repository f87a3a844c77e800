//! The image and the chart that `make dist` wrote, in real pods. `make test-pod` runs these tests, one at a time.
//!
//! They use no `Scratch`: it is named after a process id, and the node has its own, so other runs would remove it.
//!
//! By default they start a node of their own, which has no route to the outside. That needs root, cgroup v1, `apt-get`,
//! iproute2 and util-linux; otherwise the suite is skipped. The node's logs stay in `target/tmp/node.*/logs`.
//!
//! They also run on any cluster that you can afford to lose. They delete namespaces, and every resource of our kinds.
//! `LOAD_IMAGE` is a command that takes an image tarball, and makes the image available on every node. The GitHub
//! workflow uses kind like this, which has never been run:
//!
//! ```text
//! kind create cluster --kubeconfig /tmp/kind.yaml
//! KUBECONFIG=/tmp/kind.yaml make test-pod DISPOSABLE_CLUSTER=yes LOAD_IMAGE="kind load image-archive"
//! ```

// Setup failures fail the test.
#![allow(clippy::panic)]

mod availability;
mod backup;
mod cluster;
mod consumer_chart;
mod dist;
mod environment;
mod hardened;
mod images;
mod install;
mod node;
mod producer;
mod producer_image;

use std::path::{Path, PathBuf};
use std::process::Command;

use test_support::harness::tools;

/// The path of a file in the repository.
fn source(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join(path)
}

/// An editable copy of a folder of the repository.
async fn copy_of(folder: &str) -> tempfile::TempDir {
    let target = tempfile::tempdir().expect("a temporary folder");
    let mut copy = Command::new("cp");
    copy.arg("-R").arg(source(folder).join(".")).arg(target.path());
    tools::run("cp", copy, "").await.ok();
    target
}

/// The file that `make dist` wrote whose name has this ending.
fn dist_file(ending: &str) -> PathBuf {
    let directory = Path::new(env!("CARGO_TARGET_TMPDIR")).with_file_name("dist");
    let checksums = std::fs::read_to_string(directory.join("SHA256SUMS")).expect("`make dist` has run");
    let name = checksums.split_whitespace().find(|word| word.ends_with(ending));
    directory.join(name.unwrap_or_else(|| panic!("`make dist` wrote no file that ends in {ending}")))
}
