//! Servers and tools that are built from Go modules, at the versions in the `go.mod` files beside this file.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use super::cache;

/// Settings of Go's runtime. On a machine that many processes share, idle threads and garbage collection would use a
/// large part of their CPU time. A short run collects garbage only near its memory limit.
pub const SHORT_RUN: [(&str, &str); 3] = [("GOMAXPROCS", "1"), ("GOGC", "off"), ("GOMEMLIMIT", "256MiB")];
pub const LONG_RUN: [(&str, &str); 2] = [("GOMAXPROCS", "1"), ("GOGC", "400")];

/// Compiler flags. A tool runs briefly, so it is not optimised, which halves its build time.
const SERVER: &str = "-dwarf=false";
const TOOL: &str = "-dwarf=false -N -l";

pub fn build_etcd() -> PathBuf {
    let module = Module::read("etcd", "go.etcd.io/etcd/server/v3");
    module.built(&["go.etcd.io/etcd/server/v3"], "", SERVER).join("server")
}

/// The directory with kube-apiserver, kube-controller-manager and kubectl.
pub fn build_kubernetes() -> PathBuf {
    let module = Module::read("kubernetes", "k8s.io/kubernetes");
    let commands =
        ["kube-apiserver", "kube-controller-manager", "kubectl"].map(|name| format!("k8s.io/kubernetes/cmd/{name}"));
    // Without these the servers do not know their own version, and Helm and others ask for it.
    let (major, minor) = module.major_and_minor();
    let version = &module.version;
    let flags = ["k8s.io/component-base/version", "k8s.io/client-go/pkg/version"].map(|package| {
        format!("-X {package}.gitVersion={version} -X {package}.gitMajor={major} -X {package}.gitMinor={minor}")
    });
    module.built(&commands.each_ref().map(String::as_str), &flags.join(" "), SERVER)
}

pub fn build_helm() -> PathBuf {
    Module::read("helm", "helm.sh/helm/v4").built(&["helm.sh/helm/v4/cmd/helm"], "", SERVER).join("helm")
}

/// The oracle for status, see `go/kstatus/main.go`.
pub fn kstatus() -> PathBuf {
    Module::read("kstatus", "sigs.k8s.io/cli-utils").built_tool()
}

/// Argo CD's Lua interpreter, see `go/lua/main.go`.
pub fn lua() -> PathBuf {
    Module::read("lua", "github.com/yuin/gopher-lua").built_tool()
}

/// Flux's apply library, see `go/flux/main.go`.
pub fn flux() -> PathBuf {
    Module::read("flux", "github.com/fluxcd/pkg/ssa").built_tool()
}

/// The downloader for Maven repositories, see `go/maven/main.go`.
pub fn maven() -> PathBuf {
    Module::read("maven", "github.com/google/osv-scalibr").built_tool()
}

/// The RSA key generator, see `go/rsakey/main.go`. It has no dependencies, so the `go` directive is its version.
pub fn rsakey() -> PathBuf {
    Module::read("rsakey", "go").built_tool()
}

/// The mutual TLS proxy, see `go/mtlsproxy/main.go`.
pub fn mtlsproxy() -> PathBuf {
    Module::read("mtlsproxy", "go").built_tool()
}

/// Confluent's Go client, see `go/kafkaclient/main.go`.
pub fn kafka_client() -> PathBuf {
    Module { uses_c: true, ..Module::read("kafkaclient", "github.com/confluentinc/confluent-kafka-go/v2") }.built_tool()
}

/// One folder of `tests/support/harness/go`.
struct Module {
    name: &'static str,
    folder: PathBuf,
    /// The version of the module's main dependency.
    version: String,
    uses_c: bool,
}

impl Module {
    fn read(name: &'static str, dependency: &str) -> Self {
        let folder = Path::new(crate::ROOT).join("tests/support/harness/go").join(name);
        let requirements =
            fs::read_to_string(folder.join("go.mod")).expect("each folder of tests/support/harness/go has a go.mod");
        let version = requirements.lines().find_map(|line| {
            let (path, rest) = line.trim().trim_start_matches("require ").split_once(' ')?;
            (path == dependency && !rest.starts_with("=>")).then(|| rest.split(' ').next().unwrap_or(rest).to_owned())
        });
        let version = version.unwrap_or_else(|| panic!("{}/go.mod does not require {dependency}", folder.display()));
        Self { name, folder, version, uses_c: false }
    }

    /// `("1", "34")` of `v1.34.4`.
    fn major_and_minor(&self) -> (&str, &str) {
        let mut parts = self.version.trim_start_matches('v').split('.');
        (parts.next().unwrap_or_default(), parts.next().unwrap_or_default())
    }

    /// The executable of the folder's own `main.go`, built on first use.
    fn built_tool(&self) -> PathBuf {
        self.built(&["."], "", TOOL).join(self.name)
    }

    /// The cache directory with the packages' executables, built on first use.
    fn built(&self, packages: &[&str], link_flags: &str, compiler_flags: &str) -> PathBuf {
        let sources = ["go.mod", "go.sum", "main.go"].map(|file| fs::read(self.folder.join(file)).unwrap_or_default());
        let hash = cache::sha256(&[&sources.concat(), link_flags.as_bytes()].concat());
        cache::ensure(&format!("{}-{}-{}", self.name, self.version, &hash[..8]), |target| {
            let mut go = Command::new("go");
            go.current_dir(&self.folder)
                .env("CGO_ENABLED", if self.uses_c { "1" } else { "0" })
                .args(["build", "-trimpath"]);
            go.arg(format!("-gcflags=all={compiler_flags}")).env("GOGC", "400");
            go.arg(format!("-ldflags=-s -w {link_flags}")).arg("-o").arg(target).args(packages);
            let status = go.status().unwrap_or_else(|error| {
                panic!("{} is built with Go, and `go` does not start ({error}); install Go", self.name)
            });
            assert!(status.success(), "{} {} could not be built with Go: {status}, see above", self.name, self.version);
        })
    }
}
