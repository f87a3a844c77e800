//! An editable copy of `examples/` that points at the demo's registry.

use std::fs;
use std::path::{Path, PathBuf};

use super::shell::Failure;

/// The URL in the examples.
const PLACEHOLDER: &str = "http://localhost:8081";

/// The working directory of the demo, which contains the copy of `examples`.
#[derive(Debug)]
pub struct Checkout(PathBuf);

/// The lines changed by an edit.
#[derive(Debug, PartialEq, Eq)]
pub struct Edit {
    pub removed: Vec<String>,
    pub added: Vec<String>,
}

impl Checkout {
    /// Copies the examples to `folder`, which must not exist.
    pub fn create(folder: PathBuf, registry: &str) -> Result<Self, Failure> {
        copy(&Path::new(env!("CARGO_MANIFEST_DIR")).join("examples"), &folder.join("examples"), registry)?;
        Ok(Self(folder))
    }

    /// The parent directory of `examples`.
    pub fn folder(&self) -> &Path {
        &self.0
    }

    /// Replaces the only occurrence of `old` in a file.
    pub fn edit(&self, file: &str, old: &str, new: &str) -> Result<Edit, Failure> {
        let path = self.0.join(file);
        let before = fs::read_to_string(&path)?;
        let matches = before.matches(old).count();
        if matches != 1 {
            return Err(Failure::new(format!("expected one match in {file}, found {matches}: {old}")));
        }
        let after = before.replacen(old, new, 1);
        fs::write(&path, &after)?;
        Ok(difference(&before, &after))
    }

    /// Writes a file beside the examples.
    pub fn write(&self, file: &str, text: &str) -> Result<(), Failure> {
        Ok(fs::write(self.0.join(file), text)?)
    }

    pub fn read(&self, file: &str) -> Result<String, Failure> {
        Ok(fs::read_to_string(self.0.join(file))?)
    }
}

fn copy(from: &Path, to: &Path, registry: &str) -> Result<(), Failure> {
    if from.is_file() {
        return Ok(fs::write(to, fs::read_to_string(from)?.replace(PLACEHOLDER, registry))?);
    }
    fs::create_dir_all(to)?;
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        copy(&entry.path(), &to.join(entry.file_name()), registry)?;
    }
    Ok(())
}

/// The lines between the common prefix and the common suffix.
fn difference(before: &str, after: &str) -> Edit {
    let (before, after): (Vec<&str>, Vec<&str>) = (before.lines().collect(), after.lines().collect());
    let same = |(a, b): &(&&str, &&str)| a == b;
    let head = before.iter().zip(&after).take_while(same).count();
    let (before, after) = (&before[head..], &after[head..]);
    let tail = before.iter().rev().zip(after.iter().rev()).take_while(same).count();
    let middle = |lines: &[&str]| lines[..lines.len() - tail].iter().map(|line| (*line).to_owned()).collect();
    Edit { removed: middle(before), added: middle(after) }
}
