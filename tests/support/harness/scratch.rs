//! Scratch directories and free ports for test servers.

use std::collections::HashSet;
use std::fs;
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::sync::Mutex;

/// A directory under `target/tmp`, named after its user and this process.
///
/// It is kept for debugging. The next run removes the directories of exited processes.
#[derive(Debug)]
pub struct Scratch(PathBuf);

impl Scratch {
    /// Makes the folder `target/tmp/<name>.<number>.<pid>`; two of one name get different numbers.
    pub fn new(name: &str) -> Self {
        let root = &super::target::tmp();
        remove_abandoned(root);
        let pid = std::process::id();
        let mut number = 1;
        loop {
            let folder = root.join(format!("{name}.{number}.{pid}"));
            match fs::create_dir(&folder) {
                Ok(()) => return Self(folder),
                Err(error) if error.kind() == std::io::ErrorKind::AlreadyExists => number += 1,
                Err(error) => panic!("cannot make {}: {error}", folder.display()),
            }
        }
    }

    pub fn path(&self) -> &Path {
        &self.0
    }

    pub fn join(&self, name: &str) -> PathBuf {
        self.0.join(name)
    }

    /// Writes a file into the folder and returns its path.
    pub fn write(&self, name: &str, text: &str) -> PathBuf {
        let path = self.join(name);
        fs::write(&path, text).unwrap_or_else(|error| panic!("cannot write {}: {error}", path.display()));
        path
    }
}

/// Removes the folders of processes that no longer run. Errors are ignored: another run may be removing the same ones.
fn remove_abandoned(root: &Path) {
    for entry in fs::read_dir(root).into_iter().flatten().flatten() {
        let path = entry.path();
        let pid = path.extension().and_then(|pid| pid.to_str()).and_then(|pid| pid.parse::<u32>().ok());
        if pid.is_some_and(|pid| !Path::new("/proc").join(pid.to_string()).exists()) {
            let _ = fs::remove_dir_all(&path);
        }
    }
}

/// A free loopback port, never returned twice in this process.
///
/// It is below the ephemeral range, so that it stays free while a server restarts and a retrying client cannot connect
/// to itself.
pub fn free_port() -> u16 {
    bind_free_port().local_addr().expect("it is bound").port()
}

/// A listener on such a port, for a server in this process. Closing and binding it again can fail, because a child
/// process that starts meanwhile holds the socket for a moment.
pub fn free_listener() -> tokio::net::TcpListener {
    let listener = bind_free_port();
    listener.set_nonblocking(true).and_then(|()| tokio::net::TcpListener::from_std(listener)).expect("a listener")
}

fn bind_free_port() -> TcpListener {
    const RANGE: std::ops::Range<u16> = 20_000..32_000;
    static TAKEN: Mutex<Option<HashSet<u16>>> = Mutex::new(None);
    let mut accepted = TAKEN.lock().expect("no panic while the ports were locked");
    let accepted = accepted.get_or_insert_default();
    for _ in RANGE {
        let port = fastrand::u16(RANGE);
        if accepted.insert(port)
            && let Ok(listener) = TcpListener::bind(("127.0.0.1", port))
        {
            return listener;
        }
    }
    panic!("no port of {RANGE:?} is free on 127.0.0.1");
}
