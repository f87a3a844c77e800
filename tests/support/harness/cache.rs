//! The user's cache folder, where built servers and downloads are kept by name and version.

use std::fs::{self, File};
use std::io::Write;
use std::path::{Path, PathBuf};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::{Duration, Instant};

use sha2::{Digest, Sha256};

/// `$XDG_CACHE_HOME/schema-registrar`, or `~/.cache/schema-registrar`.
pub fn folder() -> PathBuf {
    let given = std::env::var_os("XDG_CACHE_HOME").filter(|path| Path::new(path).is_absolute()).map(PathBuf::from);
    let cache = given.or_else(|| std::env::home_dir().map(|home| home.join(".cache")));
    cache
        .expect("set HOME or XDG_CACHE_HOME: built servers are kept in the user's cache folder")
        .join("schema-registrar")
}

/// Returns the cache directory `name`, calling `make` to fill it if it is missing.
///
/// Creation is atomic and locked across processes.
pub fn ensure(name: &str, make: impl FnOnce(&Path)) -> PathBuf {
    let Ok(folder) = try_ensure::<std::convert::Infallible>(name, |target| {
        make(target);
        Ok(())
    });
    folder
}

/// Like [`ensure`], for a step that may fail. Failures are not cached.
pub fn try_ensure<E>(name: &str, make: impl FnOnce(&Path) -> Result<(), E>) -> Result<PathBuf, E> {
    let wanted = folder().join(name);
    if wanted.is_dir() {
        return Ok(wanted);
    }
    let _lock = lock(name);
    if wanted.is_dir() {
        return Ok(wanted);
    }
    let partial = folder().join(format!("{name}.partial"));
    if partial.exists() {
        fs::remove_dir_all(&partial).expect("the cache folder is writable");
    }
    fs::create_dir(&partial).expect("the cache folder is writable");
    with_progress(name, || make(&partial))?;
    fs::rename(&partial, &wanted).expect("the cache folder is writable");
    Ok(wanted)
}

/// Takes a lock that is shared between processes and released when the file is dropped.
pub fn lock(name: &str) -> File {
    fs::create_dir_all(folder()).unwrap_or_else(|error| panic!("cannot create {}: {error}", folder().display()));
    let lock = File::create(folder().join(format!("{name}.lock"))).expect("the cache folder is writable");
    lock.lock().expect("the cache folder is on a file system with locks");
    lock
}

/// Reports progress, because a Go build prints nothing for minutes.
fn with_progress<E>(name: &str, install: impl FnOnce() -> Result<(), E>) -> Result<(), E> {
    say(&format!("installing {name} into {} (first run only)", folder().display()));
    let start = Instant::now();
    std::thread::scope(|scope| {
        let (_running, finished) = mpsc::channel::<()>();
        scope.spawn(move || {
            while finished.recv_timeout(Duration::from_secs(15)) == Err(RecvTimeoutError::Timeout) {
                say(&format!("still installing {name} ({} s)", start.elapsed().as_secs()));
            }
        });
        install()
    })?;
    say(&format!("installed {name} in {} s", start.elapsed().as_secs()));
    Ok(())
}

/// Prints progress, bypassing libtest's output capture.
pub fn say(message: &str) {
    let _ = writeln!(std::io::stderr(), "harness: {message}");
}

/// SHA-256 in hexadecimal.
pub fn sha256(bytes: &[u8]) -> String {
    Sha256::digest(bytes).iter().map(|byte| format!("{byte:02x}")).collect()
}
