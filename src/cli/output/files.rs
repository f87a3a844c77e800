//! Writes resources to files.

use std::fs::File;
use std::io::Write;
use std::path::Path;

use serde_json::Value;

use super::escape_controls_in_json;
use crate::repository::error::CommandError;
use crate::repository::formats::source::read_text;
use crate::repository::paths;

/// YAML that is read back as the same value; otherwise JSON, which is YAML too.
pub fn to_lossless_yaml(resource: &Value) -> String {
    let is_exact = |text: &String| {
        !text.contains(['\u{85}', '\u{2028}', '\u{2029}'])
            && serde_saphyr::from_str::<Value>(text).is_ok_and(|parsed| parsed == *resource)
    };
    serde_saphyr::to_string(resource)
        .ok()
        .filter(is_exact)
        .unwrap_or_else(|| escape_controls_in_json(&format!("{resource:#}\n")))
}

/// The content of a file, whatever line endings git gave it. None if it does not exist.
pub fn read_existing_file(path: &Path) -> Option<String> {
    path.symlink_metadata().ok().map(|_| read_text(path, 8).unwrap_or_default())
}

/// Renders an HTML template into a file. Refuses to overwrite a file that is not such a page.
pub fn write_page(path: &Path, template: &str, data: &impl serde::Serialize) -> Result<(), CommandError> {
    if read_existing_file(path).is_some_and(|existing| !existing.is_empty() && !existing.starts_with("<!doctype html>"))
    {
        return Err(CommandError::for_file(path, "exists and is not a page of this program; name another file"));
    }
    // The template's `.html` extension turns on escaping.
    let page = minijinja::Environment::new().render_named_str("page.html", template, minijinja::value::Serde(data));
    write_atomically(path, &page.map_err(|error| CommandError::for_file(path, error))?)
}

/// Replaces a file atomically.
pub fn write_atomically(path: &Path, text: &str) -> Result<(), CommandError> {
    let write = || -> std::io::Result<()> {
        let directory = paths::parent(path);
        std::fs::create_dir_all(directory)?;
        // tempfile's own files are readable only by their owner.
        let mut temporary = tempfile::Builder::new().make_in(directory, |path| File::create_new(path))?;
        temporary.write_all(text.as_bytes())?;
        temporary.persist(path)?;
        Ok(())
    };
    write().map_err(|error| CommandError::for_file(path, format!("cannot write it: {error}")))
}
