//! Runs this suite on a real node without a container engine: kubelet, containerd, kube-proxy and CoreDNS.
//!
//! This file installs the programs and writes the credentials. The two scripts beside it do the rest.

use std::fs;
use std::os::unix::fs::{MetadataExt, symlink};
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::json;
use test_support::harness::{Pki, Scratch, cache, conda, programs};

use crate::{images, source};

const DEBIAN_PACKAGES: [&str; 11] = [
    "containerd",
    "containernetworking-plugins",
    "iptables",
    "libip4tc2",
    "libip6tc2",
    "libmnl0",
    "libnetfilter-conntrack3",
    "libnfnetlink0",
    "libnftnl11",
    "libxtables12",
    "runc",
];

#[test]
#[ignore = "runs all the other tests; `make test-pod` selects it"]
fn suite_passes_on_a_new_node() {
    let state = match check_machine().and_then(|()| prepare_state()) {
        Ok(state) => state,
        Err(reason) => return programs::skip(&format!("{reason}; see tests/pod/main.rs to use another cluster")),
    };
    let before = machine_state();

    let mut command = Command::new(source("tests/pod/node/isolate.sh"));
    command.arg(state.path()).arg(std::env::current_exe().expect("the test binary has a path"));
    command.arg("--test-threads=1").args(std::env::var("ONLY"));
    let status = command.status().expect("the script can be started");

    // The unpacked images are large. They are missing if the node did not start.
    let _ = fs::remove_dir_all(state.join("lib"));
    assert!(status.success(), "the tests failed; the node's logs are in {}", state.path().display());
    assert_eq!(machine_state(), before, "the node changed the machine");
    assert_eq!(shell_output("find /sys/fs/cgroup -path '*/schema-registrar-node.*' -prune"), "", "cgroups are left");
}

fn check_machine() -> Result<(), String> {
    if fs::metadata("/proc/self").is_ok_and(|process| process.uid() != 0) {
        return Err("a node needs root".to_owned());
    }
    if !Path::new("/sys/fs/cgroup/memory").is_dir() {
        return Err("the node needs the controllers of cgroup v1, and this machine has only v2".to_owned());
    }
    let missing = ["findmnt", "ip", "unshare"].into_iter().find(|tool| programs::on_path(tool).is_none());
    if let Some(tool) = missing {
        return Err(format!("the node needs {tool}, from iproute2 or util-linux"));
    }
    let unshare = Command::new("unshare").args(["--cgroup", "--mount", "--net", "true"]).output();
    let is_allowed = unshare.is_ok_and(|output| output.status.success());
    is_allowed.then_some(()).ok_or("the node needs the right to create namespaces".to_owned())
}

/// What a node that escaped from its namespaces would change.
fn machine_state() -> String {
    shell_output(
        "cat /proc/self/mounts /proc/net/route; ls /sys/class/net; hostname
        cd /proc/sys; cat net/ipv4/ip_forward vm/overcommit_memory kernel/panic",
    )
}

fn shell_output(script: &str) -> String {
    let output = Command::new("sh").args(["-c", script]).output().expect("sh can be started");
    String::from_utf8_lossy(&output.stdout).into_owned()
}

fn prepare_state() -> Result<Scratch, String> {
    let state = Scratch::new("node");
    symlink(unpack_debian_packages()?.join("usr"), state.join("usr")).expect("a new link");
    let servers = conda::install("kubernetes-server", "1.34.3")?;
    let names = ["kube-apiserver", "kube-controller-manager", "kube-proxy", "kube-scheduler", "kubelet"];
    let coredns = conda::install("coredns", "1.8.4")?.join("coredns");
    let others = [coredns, programs::etcd(), programs::kubernetes().kubectl];
    link_all(&state.join("bin"), names.map(|name| servers.join(name)).into_iter().chain(others));
    link_all(&state.join("images"), images::stand_ins());
    // Nothing can be downloaded on the node.
    programs::helm();
    images::servers();
    write_credentials(&state);
    Ok(state)
}

fn link_all(directory: &Path, files: impl IntoIterator<Item = PathBuf>) {
    fs::create_dir(directory).expect("a new directory");
    for file in files {
        symlink(&file, directory.join(file.file_name().expect("a file has a name"))).expect("a new link");
    }
}

/// Unpacks the packages into the cache. Installing them would start containerd on the machine.
fn unpack_debian_packages() -> Result<PathBuf, String> {
    // The package lists are private too, because a new machine may have none.
    const SCRIPT: &str = r#"
        mkdir -p apt/partial
        apt="apt-get -qq -o Dir::State::Lists=$PWD/apt -o Dir::Cache=$PWD/apt"
        $apt update && $apt download "$@" || exit
        for package in *.deb; do dpkg --extract "$package" . || exit; done
        rm -r apt *.deb"#;
    cache::try_ensure("debian-node", |target| {
        let mut shell = Command::new("sh");
        shell.current_dir(target).args(["-c", SCRIPT, "sh"]).args(DEBIAN_PACKAGES);
        let output = shell.output().expect("sh can be started");
        let errors = String::from_utf8_lossy(&output.stderr);
        output.status.success().then_some(()).ok_or(format!("cannot download Debian's containerd: {}", errors.trim()))
    })
}

/// One certificate serves the API server and the kubelet, and one token all of Kubernetes' own programs.
fn write_credentials(state: &Scratch) {
    let pki = Pki::new();
    state.write("ca.crt", pki.ca());
    let names = ["10.200.0.1", "10.96.0.1", "kubernetes.default.svc", "kubernetes.default.svc.cluster.local", "node"];
    let server = pki.server_for(&names);
    for (name, identity) in [("server", server), ("client", pki.client("kube-apiserver"))] {
        state.write(&format!("{name}.crt"), &identity.certificate);
        state.write(&format!("{name}.key"), &identity.key);
    }
    let token = format!("{:032x}", fastrand::u128(..));
    state.write("tokens.csv", &format!("{token},admin,admin,system:masters\n"));
    let cluster = json!({"server": "https://10.200.0.1:6443", "certificate-authority": "/run/node/ca.crt"});
    let kubeconfig = json!({
        "apiVersion": "v1",
        "kind": "Config",
        "clusters": [{"name": "node", "cluster": cluster}],
        "users": [{"name": "admin", "user": {"token": token}}],
        "contexts": [{"name": "node", "context": {"cluster": "node", "user": "admin"}}],
        "current-context": "node",
    });
    state.write("kubeconfig", &kubeconfig.to_string());
}
