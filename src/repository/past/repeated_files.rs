//! Finds the schema files that may have returned to an earlier text. It reads only those files, and loads no revision.

use std::collections::{HashMap, HashSet};
use std::path::{Path, PathBuf};

use super::base::Base;
use super::origin::{BaseOrigin, Branch};
use crate::api::SchemaType;
use crate::repository::error::CommandError;
use crate::repository::formats::file_names::is_candidate;
use crate::repository::paths::file_name;
use crate::repository::tree::git::{BlobReader, ChangedPath, Log};
use crate::repository::tree::{MAX_MIB, Tree};
use crate::schema::{CanonicalForm, Fingerprint};

/// Git compares each commit with each path, so more paths are slower than none.
const MAX_PATHS: usize = 64;
const LINK_MODE: &str = "120000";

/// Each file with the ids of its earlier blobs, newest first. None if it has a past that the log does not show.
type Blobs<'a> = HashMap<&'a Path, Option<Vec<String>>>;

impl Base {
    /// Those of `files` that may have had one text twice, in the history of the base or in `working_tree`.
    pub fn repeated_files(
        &self,
        files: &HashMap<PathBuf, SchemaType>,
        working_tree: &dyn Tree,
    ) -> Result<HashSet<PathBuf>, CommandError> {
        let BaseOrigin::Git(Branch { tip, hash: Some(hash), .. }) = &self.origin else { return Ok(HashSet::new()) };
        let is_own = |file: &&Path| file.starts_with(&tip.top) && !file.is_symlink();
        let (own, outside): (Vec<_>, Vec<_>) = files.keys().map(PathBuf::as_path).partition(is_own);
        let mut repeated: HashSet<_> = outside.into_iter().map(Path::to_owned).collect();
        if own.is_empty() {
            return Ok(repeated);
        }
        let mut reader = BlobReader::open(&tip.top)?;
        for (file, blobs) in earlier_blobs(&tip.top, hash, &own)? {
            let is_repeated = blobs.is_none_or(|blobs| {
                if blobs.is_empty() {
                    return false;
                }
                let present =
                    [working_tree, tip].into_iter().map(|tree| Some(tree.text(file, MAX_MIB)?.ok()?.to_string()));
                let earlier = blobs.iter().map(|id| String::from_utf8(reader.read(id, MAX_MIB << 20).ok()?).ok());
                let fingerprint =
                    |text: Option<String>| Some(CanonicalForm::read(files[file], &text?).ok()?.fingerprint());
                // A text that needs a conversion, such as Avro IDL, is left to the full search.
                present.chain(earlier).map(fingerprint).collect::<Option<_>>().is_none_or(has_repetition)
            });
            repeated.extend(is_repeated.then(|| file.to_owned()));
        }
        Ok(repeated)
    }
}

fn has_repetition(mut texts: Vec<Fingerprint>) -> bool {
    texts.dedup();
    let mut seen = HashSet::new();
    !texts.iter().all(|text| seen.insert(text.as_str()))
}

fn earlier_blobs<'a>(top: &Path, hash: &str, files: &[&'a Path]) -> Result<Blobs<'a>, CommandError> {
    let mut blobs: Blobs<'_> = files.iter().map(|file| (*file, None)).collect();
    let mut by_path: HashMap<_, _> = files.iter().map(|file| (file.to_path_buf(), *file)).collect();
    let open = |start: &str, by_path: &HashMap<PathBuf, _>| {
        let names = by_path.keys().filter(|_| by_path.len() <= MAX_PATHS).map(|path| file_name(path));
        Log::open(top, start, &Vec::from_iter(names))
    };
    let mut deleted = Vec::new();
    let mut log = open(hash, &by_path)?;
    while let Some(entry) = log.next_commit()? {
        let mut moves = Vec::new();
        for change in &entry.changes {
            let Some(&file) = by_path.get(&change.path) else {
                deleted.extend(change.is_deleted.then(|| change.path.clone()));
                continue;
            };
            let sources = if change.before.is_some() { vec![change] } else { possible_sources(change, &entry.changes) };
            let known = blobs.entry(file).or_default();
            match sources[..] {
                [] => _ = known.get_or_insert_default(),
                [ChangedPath { path, before: Some((mode, id)), .. }] if mode != LINK_MODE => {
                    known.get_or_insert_default().push(id.clone());
                    moves.extend((*path != change.path).then(|| (path.clone(), file)));
                }
                _ => {
                    *known = None;
                    by_path.retain(|_, other| *other != file);
                }
            }
        }
        if !moves.is_empty() {
            for (path, file) in moves {
                // Two files come from one.
                if let Some(displaced) = by_path.insert(path, file).filter(|other| *other != file) {
                    blobs.insert(displaced, None);
                    by_path.retain(|_, other| *other != displaced);
                }
            }
            log = open(&format!("{}^", entry.commit), &by_path)?;
        }
    }
    // One commit may have deleted a file, and a later one added it in another directory.
    let names: HashSet<_> =
        deleted.iter().filter(|path| !by_path.contains_key(*path)).map(|path| file_name(path)).collect();
    blobs.extend(by_path.iter().filter(|(path, _)| names.contains(file_name(path))).map(|(_, file)| (*file, None)));
    Ok(blobs)
}

/// The deleted files that an `added` one may continue.
fn possible_sources<'a>(added: &ChangedPath, changes: &'a [ChangedPath]) -> Vec<&'a ChangedPath> {
    let deleted = changes.iter().filter(|other| other.is_deleted && is_candidate(&other.path));
    let namesakes: Vec<_> = deleted.clone().filter(|other| other.path.file_name() == added.path.file_name()).collect();
    if namesakes.is_empty() { deleted.collect() } else { namesakes }
}
