//! Locates servers and tools: in `KUBEBUILDER_ASSETS`, else from conda-forge, else built with Go.
//!
//! Each program is resolved separately and on first use, because envtest's assets lack kube-controller-manager and Helm.
//! The conda-forge versions here and the Go versions in `tests/support/harness/go` are pinned separately.

use std::env;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use super::{cache, conda, go};

/// The Kubernetes executables.
#[derive(Debug, Clone)]
pub struct Kubernetes {
    pub apiserver: PathBuf,
    pub controller_manager: PathBuf,
    pub kubectl: PathBuf,
}

/// kube-apiserver, kube-controller-manager and kubectl.
pub fn kubernetes() -> Kubernetes {
    static FOUND: OnceLock<Kubernetes> = OnceLock::new();
    let find = |name, package| resolve(name, package, "1.34.3", || go::build_kubernetes().join(name));
    let found = FOUND.get_or_init(|| Kubernetes {
        apiserver: find("kube-apiserver", "kubernetes-server"),
        controller_manager: find("kube-controller-manager", "kubernetes-server"),
        kubectl: find("kubectl", "kubernetes-client"),
    });
    found.clone()
}

pub fn etcd() -> PathBuf {
    static FOUND: OnceLock<PathBuf> = OnceLock::new();
    FOUND.get_or_init(|| resolve("etcd", "etcd", "3.4.16", go::build_etcd)).clone()
}

pub fn helm() -> PathBuf {
    static FOUND: OnceLock<PathBuf> = OnceLock::new();
    FOUND.get_or_init(|| resolve("helm", "kubernetes-helm", "4.2.0", go::build_helm)).clone()
}

fn resolve(name: &str, package: &str, version: &str, build: impl FnOnce() -> PathBuf) -> PathBuf {
    if let Some(assets) = env::var_os("KUBEBUILDER_ASSETS").filter(|assets| !assets.is_empty()) {
        let directory = std::path::absolute(&assets);
        let program = directory.unwrap_or_else(|error| panic!("KUBEBUILDER_ASSETS={assets:?}: {error}")).join(name);
        if program.is_file() {
            return program;
        }
    }
    conda::install(package, version).map(|bin| bin.join(name)).unwrap_or_else(|reason| {
        cache::say(&format!("using the Go build of {name}: {reason}"));
        build()
    })
}

/// A tool from PATH, else from conda-forge. If neither has it, the calling test is [skipped](skip).
pub fn optional(name: &str, package: &str, version: &str) -> Option<PathBuf> {
    on_path(name).or_else(|| {
        let installed = conda::install(package, version).map(|bin| bin.join(name));
        installed.inspect_err(|reason| skip(&format!("{name} is not installed; {reason}"))).ok()
    })
}

/// Like [`optional`], for a self-contained tool that only Debian packages. It is unpacked into the cache, not installed.
pub fn from_debian(name: &str, package: &str) -> Option<PathBuf> {
    let unpack = |target: &Path| {
        let mut shell = std::process::Command::new("sh");
        shell.current_dir(target).args(["-c", r#"apt-get download "$0" && dpkg -x ./*.deb ."#, package]);
        shell
            .output()
            .ok()
            .filter(|it| it.status.success())
            .map(drop)
            .ok_or_else(|| skip(&format!("{name} is not installed, and apt-get cannot download {package}")))
    };
    on_path(name)
        .or_else(|| Some(cache::try_ensure(&format!("debian-{package}"), unpack).ok()?.join("usr/bin").join(name)))
}

/// Reports that the calling test cannot run on this machine. Panics in CI, where every test must run.
pub fn skip(reason: &str) {
    let in_ci = env::var("CI").is_ok_and(|value| !matches!(value.as_str(), "" | "0" | "false"));
    assert!(!in_ci, "tests are not skipped in CI: {reason}");
    cache::say(&format!("SKIPPED {}: {reason}", std::thread::current().name().unwrap_or("test")));
}

/// The first file with this name on PATH.
pub fn on_path(name: &str) -> Option<PathBuf> {
    env::split_paths(&env::var_os("PATH")?).map(|directory| directory.join(name)).find(|file| file.is_file())
}
