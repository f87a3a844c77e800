//! Records what a test's commands print and write, for scripts/compare-binaries.sh.

use std::io::Write;
use std::path::{Path, PathBuf};

/// A file in the folder `REGISTRAR_TRANSCRIPTS`.
pub struct Transcript(PathBuf);

impl Transcript {
    /// None unless that variable is set.
    pub fn of_this_test() -> Option<Transcript> {
        let folder = std::env::var_os("REGISTRAR_TRANSCRIPTS")?;
        let thread = std::thread::current();
        Some(Transcript(Path::new(&folder).join(thread.name().expect("a test's thread has its name"))))
    }

    pub fn add(&self, text: &str) {
        let file = std::fs::File::options().create(true).append(true).open(&self.0);
        file.and_then(|mut file| file.write_all(format!("{text}\n").as_bytes())).expect("a transcript");
    }
}
