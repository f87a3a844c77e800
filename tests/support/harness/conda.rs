//! Prebuilt programs from conda-forge.

use std::path::PathBuf;
use std::process::Command;

use super::{cache, programs};

/// Installs a package into the cache, once, and returns its `bin` directory.
pub fn install(package: &str, version: &str) -> Result<PathBuf, String> {
    let name = format!("conda-{package}-{version}");
    let bin = cache::folder().join(&name).join("env/bin");
    if bin.is_dir() {
        return Ok(bin);
    }
    let client = ["micromamba", "mamba", "conda"].into_iter().find_map(programs::on_path);
    let client = client.ok_or("micromamba, mamba and conda are not on PATH")?;
    // The cache renames the environment afterwards. That is safe because these programs use relative library paths.
    cache::try_ensure(&name, |target| {
        // Concurrent installs would race in the client's own package cache.
        let _lock = cache::lock("conda");
        let mut command = Command::new(&client);
        command.args(["create", "--yes", "--quiet", "--override-channels", "--channel=conda-forge", "--prefix"]);
        command.arg(target.join("env")).arg(format!("{package}={version}"));
        let output = command.output().map_err(|error| format!("cannot run {}: {error}", client.display()))?;
        if output.status.success() {
            return Ok(());
        }
        let stderr = String::from_utf8_lossy(&output.stderr);
        Err(format!("cannot install {package} {version} from conda-forge: {}", stderr.trim()))
    })?;
    Ok(bin)
}
