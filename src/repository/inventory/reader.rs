//! Reads and classifies files, each content only once.

use std::collections::HashMap;
use std::hash::{DefaultHasher, Hasher};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use sha2::{Digest, Sha256};

use super::classify::{self, FileContent, Hint};
use super::idl;
use crate::api::SchemaType;
use crate::repository::formats::file_names::is_candidate;
use crate::repository::formats::outline::OriginalText;
use crate::repository::formats::pinpoint::Located;
use crate::repository::formats::plain::SchemaBody;
use crate::repository::formats::source::InputError;
use crate::repository::project::names_a_subject;
use crate::repository::tree::changes::Changes;
use crate::repository::tree::{Entry, Listing, MAX_MIB, Tree};

/// The size limit for caching by content hash. Larger files are mostly data, which is quicker to classify than to hash.
const MAX_HASHED_BYTES: usize = 1 << 18;

pub struct ClassifiedFile {
    pub content: FileContent,
    /// A hash of the content that ignores line endings.
    pub digest: u64,
}

/// The schemas of one file. Each has the name of its record, unless it stands for the whole file.
pub type SchemaBodies = Vec<(Option<String>, Rc<SchemaBody>)>;

#[derive(Default)]
pub struct FileClassifier {
    by_id: HashMap<(Rc<str>, PathBuf, Hint), Rc<ClassifiedFile>>,
    /// Files on disk, by their real path and the path that leads there.
    by_location: HashMap<(PathBuf, PathBuf, Hint), Rc<ClassifiedFile>>,
    by_content: HashMap<([u8; 32], String, Hint), Rc<ClassifiedFile>>,
    compiled: HashMap<idl::Sources, Result<SchemaBodies, Located>>,
}

impl ClassifiedFile {
    fn classify_file(path: &Path, name: &str, bytes: &[u8], hint: Hint) -> Rc<ClassifiedFile> {
        let (content, mut hasher) = (classify::classify_file(path, name, bytes, hint), DefaultHasher::new());
        if !matches!(content, FileContent::Other(_)) {
            bytes.split(|byte| *byte == b'\r').for_each(|part| hasher.write(part));
        }
        Rc::new(ClassifiedFile { content, digest: hasher.finish() })
    }
}

impl FileClassifier {
    /// Lets a tree prepare the candidate files that have not been read yet.
    pub fn read_ahead(&self, tree: &dyn Tree, listing: &Listing) {
        let is_needed = |(path, entry): &(&PathBuf, &Entry)| {
            let is_new = |id| !self.by_id.contains_key(&(id, path.to_path_buf(), Hint::default()));
            entry.id.clone().is_some_and(is_new) && is_candidate(path)
        };
        let entries: Vec<_> = listing.iter().filter(is_needed).map(|(_, entry)| entry).collect();
        if entries.len() > 1 {
            tree.read_ahead(&entries);
        }
    }

    pub fn read_and_classify(&mut self, tree: &dyn Tree, path: &Path, entry: &Entry, hint: Hint) -> Rc<ClassifiedFile> {
        let key = entry.id.clone().map(|id| (id, path.to_owned(), hint));
        if let Some(known) = key.as_ref().and_then(|key| self.by_id.get(key)) {
            return known.clone();
        }
        let location = entry.id.is_none().then(|| (entry.real.clone(), path.to_owned(), hint));
        if let Some(known) = location.as_ref().and_then(|location| self.by_location.get(location)) {
            return known.clone();
        }
        let name = tree.name(path);
        let read = match tree.read(entry, (MAX_MIB << 20) + 1) {
            // Cache by content, because most files are the same on disk and in the base.
            Ok(bytes) if bytes.len() <= MAX_HASHED_BYTES => {
                let key = (Sha256::digest(&bytes).into(), name.clone(), hint);
                self.by_content
                    .entry(key)
                    .or_insert_with(|| ClassifiedFile::classify_file(path, &name, &bytes, hint))
                    .clone()
            }
            Ok(bytes) => ClassifiedFile::classify_file(path, &name, &bytes, hint),
            Err(error) => Rc::new(ClassifiedFile {
                content: FileContent::Invalid(InputError::Unreadable { file: name, error }.to_string()),
                digest: 0,
            }),
        };
        self.by_id.extend(key.map(|key| (key, read.clone())));
        self.by_location.extend(location.map(|location| (location, read.clone())));
        read
    }

    /// The files on disk that have only our resources, each with their number.
    pub fn files_with_only_our_resources(&self) -> HashMap<PathBuf, usize> {
        let count = |read: &ClassifiedFile| match &read.content {
            FileContent::Resources { all, is_only_ours: true, .. } => Some(all.len()),
            _ => None,
        };
        self.by_location.iter().filter_map(|((_, path, _), read)| Some((path.clone(), count(read)?))).collect()
    }

    /// Whether a file with resources differs in another tree, which is then read anyway. None for any other file.
    pub fn compare_resources(&mut self, path: &Path, own: &Entry, other: (&dyn Tree, &Entry)) -> Option<bool> {
        let known = self.by_location.get(&(own.real.clone(), path.to_owned(), Hint::default()))?;
        let digest = matches!(known.content, FileContent::Resources { .. }).then_some(known.digest)?;
        Some(self.read_and_classify(other.0, path, other.1, Hint::default()).digest != digest)
    }

    /// Spares reading the unrelated files of a commit that the working tree has unchanged.
    pub fn reuse_unchanged(&mut self, commit: &dyn Tree, changes: &Changes) {
        for ((real, path, hint), read) in &self.by_location {
            if matches!(read.content, FileContent::Other(_)) && real == path && !changes.lists(path) {
                let key = commit.file(path).and_then(|entry| Some((entry.id?, path.clone(), *hint)));
                self.by_id.extend(key.map(|key| (key, read.clone())));
            }
        }
    }

    /// Compiles an Avro IDL file. Also returns the files that were read.
    pub fn compile_idl_file(
        &mut self,
        tree: &dyn Tree,
        path: &Path,
        roots: &[PathBuf],
    ) -> Result<(SchemaBodies, Vec<PathBuf>), Located> {
        let sources = idl::collect_imports(tree, path, roots)?;
        let compile = || {
            let body = |text: &str| {
                let body = SchemaBody::new(SchemaType::Avro, text, Some(OriginalText::Idl(sources.own_text.clone())));
                Rc::new(SchemaBody { had_crlf_in_doc: sources.has_crlf_in_doc && text.contains("\\n"), ..body })
            };
            let all = idl::compile_idl(tree, &sources)?.into_iter().map(|(part, text)| (part, body(&text))).collect();
            Ok(if names_a_subject(&path.file_stem().unwrap_or_default().to_string_lossy()) {
                name_outermost_record(all)
            } else {
                all
            })
        };
        Ok((self.compiled.entry(sources.clone()).or_insert_with(compile).clone()?, sources.paths))
    }
}

/// For an IDL file that is named after a subject: its outermost record gets that subject. Records outside that one keep
/// their own subjects.
fn name_outermost_record(all: SchemaBodies) -> SchemaBodies {
    let Some((_, root)) = all.iter().min_by_key(|(_, body)| std::cmp::Reverse(body.defines.len())).cloned() else {
        return all;
    };
    let others = all.into_iter().filter(|(part, _)| part.as_ref().is_some_and(|record| !root.defines.contains(record)));
    [(None, root.clone())].into_iter().chain(others).collect()
}
