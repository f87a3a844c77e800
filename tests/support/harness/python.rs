//! Python with pinned packages.

use std::path::Path;
use std::process::Command;

use super::cache;

/// `requirements` is relative to the repository. The packages are installed into the cache on first use.
pub fn with(requirements: &str) -> Command {
    let file = Path::new(crate::ROOT).join(requirements);
    let version = Command::new("python3").arg("--version").output().expect("python3 starts").stdout;
    let hash = cache::sha256(&[std::fs::read(&file).expect(requirements), version].concat());
    let packages = cache::ensure(&format!("python-{}", &hash[..8]), |target| {
        let mut pip = Command::new("python3");
        pip.args(["-m", "pip", "install", "--quiet", "--disable-pip-version-check", "--target"]).arg(target);
        // Python compiles the few modules that the tests import.
        pip.args(["--no-compile", "--no-warn-conflicts"]);
        assert!(pip.arg("--requirement").arg(&file).status().expect("python3 starts").success(), "pip failed");
    });
    let mut python = Command::new("python3");
    python.env("PYTHONPATH", packages);
    python
}
