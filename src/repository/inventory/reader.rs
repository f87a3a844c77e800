//! Reads and classifies files, each content only once.
//!
//! A command reads the same files from several trees: the disk, and commits in git. Most are equal in all of them.

use std::collections::HashMap;
use std::hash::{DefaultHasher, Hasher};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use sha2::{Digest, Sha256};

use super::classify::{self, FileContent, Hint};
use super::idl;
use super::inlining::InlinedTexts;
use crate::api::SchemaType;
use crate::repository::formats::file_names::is_candidate;
use crate::repository::formats::outline::{IdlText, OriginalText};
use crate::repository::formats::pinpoint::Located;
use crate::repository::formats::plain::SchemaBody;
use crate::repository::formats::source::InputError;
use crate::repository::paths;
use crate::repository::project::names_a_subject;
use crate::repository::tree::changes::Changes;
use crate::repository::tree::{MAX_MIB, Tree, TreeEntry, TreeListing, unread};

/// The size limit for caching by content hash. Larger files are mostly data, which is quicker to classify than to hash.
const MAX_HASHED_BYTES: usize = 256 * 1024;

const FILTERED: &str = "a git filter such as LFS stores it; name it to check it";

pub struct ClassifiedFile {
    pub content: FileContent,
    /// A hash of the content that ignores line endings. It says nothing for an unrelated or unreadable file.
    pub digest: u64,
}

/// The schemas of one file. Each has the name of its record, unless it stands for the whole file.
pub type SchemaBodies = Vec<(Option<String>, Rc<SchemaBody>)>;

#[derive(Default)]
pub struct FileClassifier {
    /// Files in a commit, by their object id.
    by_id: HashMap<CacheKey<Rc<str>>, Rc<ClassifiedFile>>,
    /// Files on disk, by their real path.
    by_location: HashMap<CacheKey<PathBuf>, Rc<ClassifiedFile>>,
    /// Small files from any tree, because most are the same on disk and in the base.
    by_content: HashMap<ContentKey, Rc<ClassifiedFile>>,
    /// Compiled Avro IDL files.
    compiled: HashMap<idl::IdlFiles, Result<SchemaBodies, Located>>,
    pub(super) inlined: InlinedTexts,
}

/// Where a file's bytes come from, with the other inputs of its classification.
#[derive(PartialEq, Eq, Hash)]
struct CacheKey<T> {
    origin: T,
    path: PathBuf,
    hint: Hint,
}

impl<T> CacheKey<T> {
    fn new(origin: T, path: &Path, hint: Hint) -> Self {
        CacheKey { origin, path: path.to_owned(), hint }
    }
}

#[derive(PartialEq, Eq, Hash)]
struct ContentKey {
    sha256: [u8; 32],
    name: String,
    hint: Hint,
}

impl ClassifiedFile {
    fn classify_file(path: &Path, name: &str, bytes: &[u8], hint: Hint) -> Rc<ClassifiedFile> {
        let content = classify::classify_file(path, name, bytes, hint);
        let mut hasher = DefaultHasher::new();
        if !matches!(content, FileContent::Other(_)) {
            for part in bytes.split(|byte| *byte == b'\r') {
                hasher.write(part);
            }
        }
        Rc::new(ClassifiedFile { content, digest: hasher.finish() })
    }
}

impl FileClassifier {
    /// Lets a commit fetch its uncached schema, JSON and YAML files from git in one batch.
    pub fn read_ahead(&self, tree: &dyn Tree, listing: &TreeListing) {
        let mut entries = Vec::new();
        for (path, entry) in listing {
            let Some(id) = &entry.id else { continue };
            let is_cached = self.by_id.contains_key(&CacheKey::new(id.clone(), path, Hint::default()));
            if !is_cached && is_candidate(path) {
                entries.push(entry);
            }
        }
        if entries.len() > 1 {
            tree.read_ahead(&entries);
        }
    }

    /// Classifies a file, or returns the cached result. A read error becomes [`FileContent::Invalid`].
    pub fn read_and_classify(
        &mut self,
        tree: &dyn Tree,
        path: &Path,
        entry: &TreeEntry,
        hint: Hint,
        is_included: bool,
    ) -> Rc<ClassifiedFile> {
        let on_disk = CacheKey::new(entry.real.clone(), path, hint);
        let in_commit = entry.id.clone().map(|id| CacheKey::new(id, path, hint));
        let known = in_commit.as_ref().map_or_else(|| self.by_location.get(&on_disk), |key| self.by_id.get(key));
        if let Some(known) = known {
            return known.clone();
        }

        // One byte more than the limit shows that a file is too large.
        let mut bytes = tree.read(entry, (MAX_MIB << 20) + 1);
        if bytes.as_ref().is_ok_and(|stored| tree.is_filtered(entry, stored)) {
            // Most such files are data, which may be large and remote.
            let is_used =
                self.by_location.get(&on_disk).is_some_and(|own| !matches!(own.content, FileContent::Other(_)));
            if !(is_included || is_used || classify::is_input_by_name(path, hint)) {
                return Rc::new(ClassifiedFile { content: FileContent::Other(FILTERED.into()), digest: 0 });
            }
            bytes = tree.read_filtered(entry);
        }
        // Each read has to log that git has failed.
        let is_final = !bytes.as_ref().is_err_and(unread::is_logged);
        let classified = classify_bytes(tree.name(path), path, bytes, hint, &mut self.by_content);
        if is_final {
            match in_commit {
                Some(key) => self.by_id.insert(key, classified.clone()),
                None => self.by_location.insert(on_disk, classified.clone()),
            };
        }
        classified
    }

    /// The files on disk that have only this operator's resources, each with the number of those.
    pub fn files_with_only_our_resources(&self) -> HashMap<PathBuf, usize> {
        let mut counts = HashMap::new();
        for (key, read) in &self.by_location {
            if let FileContent::Resources { all, is_only_ours: true, .. } = &read.content {
                counts.insert(key.path.clone(), all.len());
            }
        }
        counts
    }

    /// Returns whether a file on disk differs in another tree. None unless the file is known to hold resources.
    pub fn compare_resources(&mut self, path: &Path, own: &TreeEntry, other: (&dyn Tree, &TreeEntry)) -> Option<bool> {
        let known = self.by_location.get(&CacheKey::new(own.real.clone(), path, Hint::default()))?;
        if !matches!(known.content, FileContent::Resources { .. }) {
            return None;
        }
        let own_digest = known.digest;
        let (other_tree, other_entry) = other;
        Some(
            self.read_and_classify(other_tree, path, other_entry, Hint::default(), /* is_included */ false).digest
                != own_digest,
        )
    }

    /// Caches the unrelated files on disk for `commit` too, if they are unchanged, so that they are not read again.
    pub fn reuse_unchanged(&mut self, commit: &dyn Tree, changes: &Changes) {
        for (CacheKey { origin: real, path, hint }, read) in &self.by_location {
            if matches!(read.content, FileContent::Other(_))
                && real == path
                && !changes.lists(path)
                && let Some(id) = commit.file(path).and_then(|entry| entry.id)
            {
                self.by_id.insert(CacheKey::new(id, path, *hint), read.clone());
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
        let compiled = self.compiled.entry(sources.clone()).or_insert_with(|| compile_bodies(tree, path, &sources));
        Ok((compiled.clone()?, sources.paths))
    }
}

/// Classifies a file unless `by_content` has the result.
fn classify_bytes(
    name: String,
    path: &Path,
    bytes: std::io::Result<Vec<u8>>,
    hint: Hint,
    by_content: &mut HashMap<ContentKey, Rc<ClassifiedFile>>,
) -> Rc<ClassifiedFile> {
    let bytes = match bytes {
        Ok(bytes) => bytes,
        Err(error) => {
            let content = FileContent::Invalid(InputError::Unreadable { file: name, error }.to_string());
            return Rc::new(ClassifiedFile { content, digest: 0 });
        }
    };

    let classify = || ClassifiedFile::classify_file(path, &name, &bytes, hint);
    if bytes.len() > MAX_HASHED_BYTES {
        return classify();
    }
    let key = ContentKey { sha256: Sha256::digest(&bytes).into(), name: name.clone(), hint };
    by_content.entry(key).or_insert_with(classify).clone()
}

fn compile_bodies(tree: &dyn Tree, path: &Path, sources: &idl::IdlFiles) -> Result<SchemaBodies, Located> {
    let mut bodies = SchemaBodies::new();
    let originals = sources.paths.iter().zip(&sources.originals);
    let originals: Rc<[_]> =
        originals.map(|(path, text)| IdlText { name: paths::display(path), text: text.clone() }).collect();
    for (record, text) in idl::compile_idl(tree, sources)? {
        let mut body = SchemaBody::new(SchemaType::Avro, &text, Some(OriginalText::Idl(originals.clone())));
        // Only a schema with a multi-line doc, and so an escaped line break in its JSON, is affected.
        body.had_crlf_in_doc = sources.has_crlf_in_doc && text.contains("\\n");
        bodies.push((record, Rc::new(body)));
    }
    let stem = path.file_stem().unwrap_or_default().to_string_lossy();
    Ok(if names_a_subject(&stem) { name_outermost_record(bodies) } else { bodies })
}

/// For an IDL file such as `orders-value.avdl`, lets the outermost record stand for the whole file, and so get its
/// subject. That is the first record that defines the most types. Records nested in it are dropped, and others stay.
fn name_outermost_record(all: SchemaBodies) -> SchemaBodies {
    // `max_by_key` would pick the last of equals.
    let Some((_, root)) = all.iter().min_by_key(|(_, body)| std::cmp::Reverse(body.defines.len())).cloned() else {
        return all;
    };
    let others = all.into_iter().filter(|(part, _)| part.as_ref().is_some_and(|record| !root.defines.contains(record)));
    [(None, root.clone())].into_iter().chain(others).collect()
}
