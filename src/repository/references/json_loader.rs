//! Simulates how Confluent binds `$ref`s to a reference list, and extends the list until each binds to the right file.
//!
//! Confluent flattens the lists of all direct and indirect references into one table, in which the first use of a name
//! wins. The root's draft selects the loader. Up to draft 7, each name is resolved against the root's `$id`, even if it
//! comes from another folder. From 2019-09, a `$ref` that equals a name binds to it, whichever file it is in.

use std::collections::{HashMap, HashSet};

use crate::reconcile::history::references::MAX_REFERENCES;
use crate::repository::formats::json_links::{Draft, Link};
use crate::repository::formats::plain::PlainFile;
use crate::repository::paths;
use crate::schema::json::uri;

/// The limit on documents opened for one root. Relative `$id`s can open a file under ever new names.
const MAX_OPENED_DOCUMENTS: usize = 5_000;

const REMEDY: &str = "give each file an absolute $id that mirrors its path";

/// Names, each with the index of its file.
pub type ReferenceList = Vec<(String, usize)>;

pub struct RefEdge<'a> {
    pub link: &'a Link,
    pub target: usize,
}

pub struct RefGraph<'a> {
    pub files: &'a [&'a PlainFile],
    pub edges: &'a [Vec<RefEdge<'a>>],
    /// The finished list of each file.
    pub lists: &'a dyn Fn(usize) -> &'a [(String, usize)],
}

/// Java's `URI.resolve`. A text that is not a URI stays as it is.
pub fn resolve_uri(base: Option<&str>, text: &str) -> String {
    uri::resolve(base, text).unwrap_or_else(|| text.to_owned())
}

/// Whether a URI is absolute and has a path, unlike `urn:a`.
pub fn is_url(text: &str) -> bool {
    uri::is_absolute(text) && text.split_once(':').is_some_and(|(_, rest)| rest.starts_with('/'))
}

fn is_opaque(text: &str) -> bool {
    uri::is_absolute(text) && !is_url(text)
}

/// A name that gives `key` when it is resolved against the root's `$id`.
fn reference_name_for(root_id: Option<&str>, key: &str) -> Option<String> {
    let (id, segments): (Vec<_>, Vec<_>) = (root_id.unwrap_or_default().split('/').collect(), key.split('/').collect());
    let shared = id[..id.len() - 1].iter().zip(&segments).take_while(|(a, b)| a == b).count();
    let relative = "../".repeat(id.len() - 1 - shared) + &segments[shared..].join("/");
    [key.to_owned(), relative].into_iter().find(|name| resolve_uri(root_id, name) == key)
}

/// An open document: its file, or None for the root, its base URI, and its draft.
type OpenDocument = (Option<usize>, Option<String>, Draft);

struct LoaderSimulation<'a> {
    root: &'a PlainFile,
    is_modern: bool,
    /// By key: the name in the list, and its file.
    table: HashMap<String, (String, usize)>,
    /// By URI: the file that the modern loader has registered under it, and the key that it came from.
    loaded: HashMap<String, (Option<usize>, String)>,
    /// By fragment: the document without a base URI that has used it.
    fragments: HashMap<&'a str, Option<usize>>,
}

/// Why the simulation of Confluent's loader stopped.
enum LoaderSimulationStop {
    /// This entry has to come first in the list.
    MustComeFirst(String, usize),
    Impossible(String),
}

impl<'a> RefGraph<'a> {
    pub fn extend_until_refs_bind(
        &self,
        root: &'a PlainFile,
        edges: &'a [RefEdge<'a>],
        mut list: ReferenceList,
    ) -> Result<ReferenceList, String> {
        let mut tried = HashSet::new();
        loop {
            let (name, file) = match self.simulate_loader(root, edges, &list) {
                Ok(()) => return Ok(list),
                Err(LoaderSimulationStop::Impossible(why)) => return Err(why),
                Err(LoaderSimulationStop::MustComeFirst(name, file)) => (name, file),
            };
            let is_taken = list.iter().any(|(listed, listed_file)| *listed == name && *listed_file != file);
            list.retain(|(listed, _)| *listed != name);
            list.insert(0, (name, file));
            if is_taken || !tried.insert(list.clone()) || tried.len() > MAX_REFERENCES {
                return Err(format!(
                    "{:?} would have to mean both {} and another file; {REMEDY}",
                    list[0].0,
                    self.file_display_name(root, Some(file))
                ));
            }
        }
    }

    fn file_display_name(&self, root: &PlainFile, file: Option<usize>) -> String {
        paths::display(&file.map_or(root, |at| self.files[at]).path)
    }

    fn flatten_references(&self, list: &[(String, usize)], seen: &mut HashSet<String>, all: &mut ReferenceList) {
        for (name, file) in list {
            if seen.len() <= MAX_REFERENCES && seen.insert(name.clone()) {
                self.flatten_references((self.lists)(*file), seen, all);
                all.push((name.clone(), *file));
            }
        }
    }

    fn simulate_loader(
        &self,
        root: &'a PlainFile,
        edges: &'a [RefEdge<'a>],
        list: &ReferenceList,
    ) -> Result<(), LoaderSimulationStop> {
        let (id, draft) = (&root.body.links.id, root.body.links.draft.unwrap_or(Draft::Seven));
        let (table, loaded, fragments) = Default::default();
        let mut replay = LoaderSimulation { root, is_modern: draft == Draft::Modern, table, loaded, fragments };
        let mut flat = ReferenceList::new();
        self.flatten_references(list, &mut HashSet::new(), &mut flat);
        if flat.len() > MAX_REFERENCES {
            return Err(LoaderSimulationStop::Impossible(format!(
                "it needs more than {MAX_REFERENCES} references; merge some of the files"
            )));
        }
        for (name, file) in flat {
            if replay.is_modern && !uri::is_absolute(&name) && !name.starts_with('.') {
                replay.table.insert(format!("./{name}"), (name.clone(), file));
            }
            replay.table.insert(resolve_uri(id.as_deref().filter(|_| !replay.is_modern), &name), (name, file));
        }
        replay.loaded.extend(id.iter().map(|id| (id.clone(), (None, id.clone()))));
        let (mut queue, mut done) =
            (std::collections::VecDeque::from([(None, id.clone(), draft)]), HashSet::<OpenDocument>::new());
        while let Some(opened) = queue.pop_front().filter(|_| done.len() < MAX_OPENED_DOCUMENTS) {
            if done.insert(opened.clone()) {
                self.use_fragments(&mut replay, &opened)?;
                // A cycle through the root is reported by the catalog.
                for edge in opened
                    .0
                    .map_or(edges, |at| &self.edges[at])
                    .iter()
                    .filter(|edge| self.files[edge.target].path != root.path)
                {
                    queue.extend(self.follow_ref(&mut replay, &opened, edge)?);
                }
            }
        }
        Ok(())
    }

    /// Detects a clash: up to draft 7, Confluent caches each `#/…` fragment once for all documents without a base URI.
    fn use_fragments(
        &self,
        replay: &mut LoaderSimulation<'a>,
        (file, scope, _): &OpenDocument,
    ) -> Result<(), LoaderSimulationStop> {
        if replay.is_modern || scope.as_deref().is_some_and(|base| !is_opaque(base)) {
            return Ok(());
        }
        for fragment in &file.map_or(replay.root, |at| self.files[at]).body.links.local {
            let first = *replay.fragments.entry(fragment).or_insert(*file);
            if first != *file {
                let [one, other] = [first, *file].map(|at| self.file_display_name(replay.root, at));
                return Err(LoaderSimulationStop::Impossible(format!(
                    "it would confuse {fragment:?} in {one} and in {other}; {REMEDY}"
                )));
            }
        }
        Ok(())
    }

    /// Returns the documents that the `$ref` opens.
    fn follow_ref(
        &self,
        replay: &mut LoaderSimulation<'a>,
        (file, scope, draft): &OpenDocument,
        edge: &RefEdge<'_>,
    ) -> Result<Vec<OpenDocument>, LoaderSimulationStop> {
        let (root, RefEdge { link, target }) = (replay.root, edge);
        let (root_id, links) = (root.body.links.id.as_deref(), &self.files[*target].body.links);
        let impossible = |why: &str| {
            LoaderSimulationStop::Impossible(format!(
                "$ref {:?} in {} {why}",
                link.document,
                self.file_display_name(root, *file)
            ))
        };
        let base = link.scopes.iter().fold(scope.clone(), |base, id| Some(resolve_uri(base.as_deref(), id)));
        let is_literal =
            replay.is_modern && (replay.table.contains_key(&link.document) || !base.as_deref().is_some_and(is_url));
        let key = resolve_uri(base.as_deref().filter(|_| !is_literal), &link.document);
        let own_id = file.and_then(|at| self.files[at].body.links.id.as_deref()).filter(|_| !replay.is_modern);
        if !uri::is_uri(&key) {
            return Err(impossible("is not a URI; write a space as %20"));
        } else if [root_id, own_id].contains(&Some(&key)) {
            return Err(impossible(&format!("resolves to the $id of another file; {REMEDY}")));
        }
        match replay.table.get(&key) {
            Some((_, bound)) if bound == target => {}
            Some((name, _)) => return Err(LoaderSimulationStop::MustComeFirst(name.clone(), *target)),
            None => {
                let name = reference_name_for(root_id.filter(|_| !replay.is_modern), &key);
                return Err(name.map_or_else(
                    || impossible(&format!("cannot be named; {REMEDY}")),
                    |name| LoaderSimulationStop::MustComeFirst(name, *target),
                ));
            }
        }
        if *draft == Draft::Four && links.draft == Some(Draft::Modern) {
            return Err(impossible("leads from draft 4 to draft 2019-09 or later; use one draft"));
        }
        let id = links.id.as_deref();
        let mut inner = id
            .filter(|id| !(replay.is_modern && key.ends_with(id)))
            .map_or(key.clone(), |id| resolve_uri(Some(&key), id));
        if !replay.is_modern {
            let draft = links.draft.unwrap_or(if *draft == Draft::Modern { Draft::Seven } else { *draft });
            let scopes = [inner].into_iter().chain(link.has_fragment.then_some(key));
            return Ok(scopes.map(|scope| (Some(*target), Some(scope), draft)).collect());
        }
        let twice = || impossible(&format!("would load one $id twice; {REMEDY}"));
        if replay.loaded.entry(key.clone()).or_insert((Some(*target), key.clone())).0 != Some(*target) {
            return Err(twice());
        }
        if let Some(id) = id {
            if is_opaque(&key) && !key.ends_with(id) {
                inner = format!("{key}{id}");
            } else if link.has_fragment && !is_opaque(&key) {
                inner = resolve_uri(Some(&key), id);
            }
            let (other, from) = replay.loaded.entry(inner.clone()).or_insert((Some(*target), key.clone()));
            // A document that is entered at a fragment looks up its own fragments under its unresolved `$id`.
            let needs_own_id = link.has_fragment && !uri::is_absolute(id) && !links.local.is_empty();
            if *other != Some(*target) || (*from != key && key != inner) || (needs_own_id && root_id == Some(id)) {
                return Err(twice());
            } else if needs_own_id && replay.table.get(id).is_none_or(|known| known.1 != *target) {
                return Err(LoaderSimulationStop::MustComeFirst(id.to_owned(), *target));
            }
        }
        let scopes = [inner].into_iter().chain(link.has_fragment.then(|| id.map_or(key, str::to_owned)));
        Ok(scopes.map(|scope| (Some(*target), Some(scope), *draft)).collect())
    }
}
