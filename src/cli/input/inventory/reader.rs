//! Reads and classifies files, each git object only once.

use std::collections::HashMap;
use std::hash::{DefaultHasher, Hasher};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use crate::api::SchemaType;
use crate::cli::input::classify::{self, Content, Hint};
use crate::cli::input::idl;
use crate::cli::input::outline::Original;
use crate::cli::input::plain::Body;
use crate::cli::input::project::names_a_subject;
use crate::cli::input::source::InputError;
use crate::cli::input::tree::{Entry, MAX_MIB, Tree};

pub struct Read {
    pub content: Content,
    /// Equal for files that differ at most in their line ends.
    pub digest: u64,
}

/// The schemas of one file. Each has the name of its record, unless it stands for the whole file.
pub type Bodies = Vec<(Option<String>, Rc<Body>)>;

#[derive(Default)]
pub struct Reader {
    files: HashMap<(Rc<str>, PathBuf, Hint), Rc<Read>>,
    compiled: HashMap<idl::Sources, Result<Bodies, String>>,
}

impl Reader {
    pub fn read(&mut self, tree: &dyn Tree, path: &Path, entry: &Entry, hint: Hint) -> Rc<Read> {
        let read = || {
            let name = tree.name(path);
            Rc::new(match tree.read(entry, (MAX_MIB << 20) + 1) {
                Ok(bytes) => {
                    let mut hasher = DefaultHasher::new();
                    let content = classify::classify(path, &name, &bytes, hint);
                    if !matches!(content, Content::Other(_)) {
                        bytes.split(|it| *it == b'\r').for_each(|it| hasher.write(it));
                    }
                    Read { content, digest: hasher.finish() }
                }
                Err(error) => Read {
                    content: Content::Invalid(InputError::Unreadable { file: name, error }.to_string()),
                    digest: 0,
                },
            })
        };
        match &entry.id {
            Some(id) => self.files.entry((id.clone(), path.to_owned(), hint)).or_insert_with(read).clone(),
            None => read(),
        }
    }

    /// Also returns the files that were read.
    pub fn compile(
        &mut self,
        tree: &dyn Tree,
        path: &Path,
        roots: &[PathBuf],
    ) -> Result<(Bodies, Vec<PathBuf>), String> {
        let sources = idl::gather(tree, path, roots)?;
        let compile = || {
            let body =
                |text: &str| Rc::new(Body::new(SchemaType::Avro, text, Some(Original::Idl(sources.own_text.clone()))));
            let all = idl::compile(tree, &sources)?.into_iter().map(|(part, text)| (part, body(&text))).collect();
            Ok(if names_a_subject(&path.file_stem().unwrap_or_default().to_string_lossy()) {
                only_root(all)
            } else {
                all
            })
        };
        Ok((self.compiled.entry(sources.clone()).or_insert_with(compile).clone()?, sources.paths))
    }
}

/// A file that is named after a subject stands for its outermost record. Records outside that one keep their own subjects.
fn only_root(all: Bodies) -> Bodies {
    let Some((_, root)) = all.iter().min_by_key(|it| std::cmp::Reverse(it.1.defines.len())).cloned() else {
        return all;
    };
    let others = all.into_iter().filter(|it| it.0.as_ref().is_some_and(|part| !root.defines.contains(part)));
    [(None, root.clone())].into_iter().chain(others).collect()
}
