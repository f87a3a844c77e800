//! Finds the changed schema texts that got no verdict.

use std::cell::LazyCell;
use std::collections::HashSet;
use std::path::{Path, PathBuf};

use super::judged::{JudgedTexts, comparable_form};
use crate::repository::environments::relevance::Change;
use crate::repository::formats::document::API_VERSION_PREFIX;
use crate::repository::formats::embedded::{EmbeddedText, MAX_JSON_FINDS, find_texts, search};
use crate::repository::formats::file_names::is_schema_name;
use crate::repository::formats::source::{self, InputError, extension};
use crate::repository::paths;
use crate::repository::tree::{MAX_MIB, Tree};

/// Prose and program code, whose examples and test data are not deployed.
const UNDEPLOYED_EXTENSIONS: &str = "md mdx rst adoc html svg ipynb avpr lock log snap java kt scala groovy go py rb rs js mjs jsx ts \
    tsx cs c h cc cpp php swift ex exs clj dart";

pub struct UnjudgedText {
    pub file: PathBuf,
    pub current: EmbeddedText,
    /// The text at the same place before the change.
    pub earlier: Option<EmbeddedText>,
}

#[derive(Default)]
pub struct Unjudged {
    pub texts: Vec<UnjudgedText>,
    /// The files that may have further texts, each with the reason why it was not searched to its end.
    pub unsearched: Vec<(PathBuf, String)>,
}

/// Whether a file may be an input of some deployment tool.
pub fn may_be_deployed(file: &Path) -> bool {
    let extension = extension(file);
    let describes_an_api = ["asyncapi", "openapi"].iter().any(|start| paths::file_name(file).starts_with(start));
    let is_prose = extension == "txt" && file.iter().any(|folder| folder == "docs");
    !is_schema_name(file)
        && !describes_an_api
        && !is_prose
        && !UNDEPLOYED_EXTENSIONS.split(' ').any(|known| known == extension)
}

/// `files` are the changed files to look at.
pub fn unjudged_texts(files: &[&PathBuf], change: &Change<'_>, judged: &JudgedTexts) -> Unjudged {
    let earlier_texts = |file: &Path| find_texts(file, &change.before.text(file));
    let of_deleted_files = LazyCell::new(|| {
        let deleted = change.changes.files().filter(|file| may_be_deployed(file) && !change.head.has_file(file));
        deleted.flat_map(|file| earlier_texts(file)).map(|old| comparable_form(&old.text)).collect::<HashSet<_>>()
    });
    let mut unjudged = Unjudged::default();
    for file in files.iter().filter(|file| may_be_deployed(file)) {
        let text = change.head.text(file);
        let has_only_judged_resources =
            !text.contains("{{") && (1..=judged.resources_from(file)).contains(&text.matches("apiVersion").count());
        if has_only_judged_resources {
            continue;
        }
        if text.is_empty() || text.len() as u64 > source::MAX_MIB << 20 {
            unjudged.unsearched.extend(why_unreadable(file, change.head.tree).map(|why| ((*file).clone(), why)));
            continue;
        }
        let found = search(file, &text);
        if !found.is_complete {
            let why = format!("it has more than {MAX_JSON_FINDS} schemas or invalid JSON objects");
            unjudged.unsearched.push(((*file).clone(), why));
        }
        let current = found.texts;
        let mut earlier = if current.is_empty() { Vec::new() } else { earlier_texts(file) };
        let earlier_forms: Vec<_> = earlier.iter().map(|old| comparable_form(&old.text)).collect();
        let is_moved = |form: &String| match change.before.has_file(file) {
            true => earlier_forms.contains(form),
            false => of_deleted_files.contains(form),
        };
        let mut changed_forms = Vec::new();
        for current in current {
            let form = comparable_form(&current.text);
            let earlier = earlier.iter().position(|old| old.place == current.place).map(|at| earlier.swap_remove(at));
            if earlier.as_ref().map_or_else(|| is_moved(&form), |old| comparable_form(&old.text) == form) {
                continue;
            }
            // One verdict does not cover a second copy of the text, which may go to another cluster.
            let copies = changed_forms.iter().filter(|known| **known == form).count();
            changed_forms.push(form);
            if judged.count(file, &current.text) <= copies {
                unjudged.texts.push(UnjudgedText { file: (*file).clone(), current, earlier });
            }
        }
    }
    unjudged
}

/// None for a file that is readable or deleted, or that cannot have a schema.
fn why_unreadable(file: &Path, tree: &dyn Tree) -> Option<String> {
    let error = tree.text(file, source::MAX_MIB)?.err()?;
    if tree.read(&tree.file(file)?, MAX_MIB << 20).is_ok_and(|bytes| !may_have_schema(&bytes)) {
        return None;
    }
    match error {
        InputError::TooLarge { mib, .. } => Some(format!("it is larger than {mib} MiB")),
        InputError::NotUtf8 { line, .. } => Some(format!("line {line} is not UTF-8")),
        other => Some(other.to_string()),
    }
}

/// `bytes` are a whole file, or its start if they reach the limit. A null byte near the start marks a binary file.
fn may_have_schema(bytes: &[u8]) -> bool {
    const WORDS: [&str; 6] = ["fields", "symbols", "properties", "schema", "Schema", "message "];
    let is_binary = bytes.iter().take(8000).any(|byte| *byte == 0);
    let text = String::from_utf8_lossy(bytes);
    !is_binary && (bytes.len() as u64 >= MAX_MIB << 20 || WORDS.iter().any(|word| text.contains(word)))
}

/// Whether a file that still exists has fewer schema texts. What was deployed with one now gets another, or none.
pub fn has_lost_a_text(file: &Path, change: &Change<'_>) -> bool {
    let count = |text: &str| if text.len() as u64 > source::MAX_MIB << 20 { 0 } else { find_texts(file, text).len() };
    let before = if may_be_deployed(file) && change.head.has_file(file) { count(&change.before.text(file)) } else { 0 };
    before > 0 && count(&change.head.text(file)) < before
}

/// Whether a text declares a resource that has a schema or a level.
pub fn declares_our_kinds(text: &str) -> bool {
    text.contains(API_VERSION_PREFIX) && declared_kinds(text).next().is_some()
}

/// Those of Schema, SubjectConfig and SchemaConsumer that are the value of a `kind`, in any notation.
pub fn declared_kinds(text: &str) -> impl Iterator<Item = &str> {
    let values = text.split("kind").skip(1).map(|rest| rest.trim_start_matches([' ', ':', '=', '"', '\'']));
    let words = values.filter_map(|value| value.split(|letter: char| !letter.is_alphanumeric()).next());
    words.filter(|kind| matches!(*kind, "Schema" | "SubjectConfig" | "SchemaConsumer"))
}
