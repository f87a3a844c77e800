//! Node packages at the versions of a lock file.

use std::path::{Path, PathBuf};
use std::process::Command;

use super::cache;

const FILES: [&str; 2] = ["package.json", "package-lock.json"];

/// The `node_modules` for the package in `folder`. It is installed into the cache on first use.
pub fn modules(folder: &Path) -> PathBuf {
    let hash = cache::sha256(&FILES.map(|name| std::fs::read(folder.join(name)).expect(name)).concat());
    let installed = cache::ensure(&format!("node-{}", &hash[..8]), |target| {
        for name in FILES {
            std::fs::copy(folder.join(name), target.join(name)).expect(name);
        }
        let mut npm = Command::new("npm");
        npm.current_dir(target).args(["ci", "--silent", "--ignore-scripts", "--no-audit", "--no-fund"]);
        assert!(npm.status().expect("npm starts").success(), "npm ci failed");
    });
    installed.join("node_modules")
}
