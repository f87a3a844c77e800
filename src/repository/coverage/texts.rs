//! Finds the changed schema texts that got no verdict, such as a schema in a values file that no environment uses.

use std::cell::OnceCell;
use std::collections::HashSet;
use std::path::{Path, PathBuf};

use super::judged::{JudgedTexts, comparable_form};
use crate::repository::environments::relevance::ChangedRevisions;
use crate::repository::formats::document::API_VERSION_PREFIX;
use crate::repository::formats::embedded::{EmbeddedText, MAX_JSON_FINDS, find_texts, search};
use crate::repository::formats::file_names::is_schema_name;
use crate::repository::formats::source::{self, InputError, extension};
use crate::repository::paths;
use crate::repository::tree::{MAX_MIB, Tree};
use crate::schema::encoding::decode_lossy;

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
pub struct UncheckedTexts {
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

/// Searches the changed `files` for schema texts that changed and are not among the `judged` ones.
pub fn unjudged_texts(files: &[&PathBuf], change: &ChangedRevisions<'_>, judged: &JudgedTexts) -> UncheckedTexts {
    let mut search = TextSearch { change, judged, deleted_forms: OnceCell::new(), unjudged: UncheckedTexts::default() };
    for file in files.iter().filter(|file| may_be_deployed(file)) {
        search.search_file(file);
    }
    search.unjudged
}

struct TextSearch<'a> {
    change: &'a ChangedRevisions<'a>,
    judged: &'a JudgedTexts,
    /// The comparable form of each text in a deleted file.
    deleted_forms: OnceCell<HashSet<String>>,
    unjudged: UncheckedTexts,
}

impl TextSearch<'_> {
    fn search_file(&mut self, file: &Path) {
        let text = self.change.head.text(file);
        if self.has_only_judged_resources(file, &text) {
            return;
        }
        // An unreadable file also has an empty text.
        if text.is_empty() || is_too_large(&text) {
            if let Some(why) = why_unreadable(file, self.change.head.tree) {
                self.unjudged.unsearched.push((file.to_owned(), why));
            }
            return;
        }

        let found = search(file, &text);
        if !found.is_complete {
            let why = format!("it has more than {MAX_JSON_FINDS} schemas or invalid JSON objects");
            self.unjudged.unsearched.push((file.to_owned(), why));
        }
        if !found.texts.is_empty() {
            self.add_changed_texts(file, found.texts);
        }
    }

    fn has_only_judged_resources(&self, file: &Path, text: &str) -> bool {
        let is_template = text.contains("{{");
        if is_template {
            return false;
        }
        let resource_count = text.matches("apiVersion").count();
        resource_count > 0 && resource_count <= self.judged.resources_from(file)
    }

    /// Adds those of a file's texts that changed and got no verdict. A text that only moved has not changed.
    fn add_changed_texts(&mut self, file: &Path, current_texts: Vec<EmbeddedText>) {
        let mut earlier_texts = self.earlier_texts(file);
        let earlier_forms: Vec<_> = earlier_texts.iter().map(|old| comparable_form(&old.text)).collect();
        let mut changed_forms = Vec::new();
        for current in current_texts {
            let form = comparable_form(&current.text);
            let same_place = earlier_texts.iter().position(|old| old.place == current.place);
            let earlier = same_place.map(|index| earlier_texts.swap_remove(index));
            // Compare with the same place, or else with the rest of the file. A new file may be a deleted one, renamed.
            let is_unchanged = match &earlier {
                Some(old) => comparable_form(&old.text) == form,
                None if self.change.before.has_file(file) => earlier_forms.contains(&form),
                None => self.deleted_forms().contains(&form),
            };
            if is_unchanged {
                continue;
            }

            // One verdict does not cover a second copy of the text, which may go to another cluster.
            let previous_copies = changed_forms.iter().filter(|known| **known == form).count();
            changed_forms.push(form);
            if self.judged.count(file, &current.text) <= previous_copies {
                self.unjudged.texts.push(UnjudgedText { file: file.to_owned(), current, earlier });
            }
        }
    }

    fn earlier_texts(&self, file: &Path) -> Vec<EmbeddedText> {
        find_texts(file, &self.change.before.text(file))
    }

    fn deleted_forms(&self) -> &HashSet<String> {
        self.deleted_forms.get_or_init(|| {
            let changed = self.change.changes.files();
            let deleted = changed.filter(|file| may_be_deployed(file) && !self.change.head.has_file(file));
            deleted.flat_map(|file| self.earlier_texts(file)).map(|old| comparable_form(&old.text)).collect()
        })
    }
}

fn is_too_large(text: &str) -> bool {
    text.len() as u64 > source::MAX_MIB << 20
}

/// Explains why a file cannot be searched. None if it is readable or deleted, or cannot have a schema.
fn why_unreadable(file: &Path, tree: &dyn Tree) -> Option<String> {
    let Some(Err(error)) = tree.text(file, source::MAX_MIB) else { return None };
    // Read the raw bytes up to the higher limit for any file, so that images and data are not reported.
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
    // As many as git looks at.
    const BINARY_PROBE_BYTES: usize = 8000;
    const WORDS: [&str; 6] = ["fields", "symbols", "properties", "schema", "Schema", "message "];
    // An Avro data file starts with its schema, which may be longer than that.
    let is_binary = bytes.starts_with(b"Obj\x01") || bytes.iter().take(BINARY_PROBE_BYTES).any(|byte| *byte == 0);
    let text = decode_lossy(bytes);
    !is_binary && (bytes.len() as u64 >= MAX_MIB << 20 || WORDS.iter().any(|word| text.contains(word)))
}

/// Whether a file still exists, but has fewer schema texts. A Schema that used one now gets another text, or none.
pub fn has_lost_a_text(file: &Path, change: &ChangedRevisions<'_>) -> bool {
    if !may_be_deployed(file) || !change.head.has_file(file) {
        return false;
    }
    let count_texts = |content: &str| if is_too_large(content) { 0 } else { find_texts(file, content).len() };
    let earlier_count = count_texts(&change.before.text(file));
    earlier_count > 0 && count_texts(&change.head.text(file)) < earlier_count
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
