//! Finds the file behind each JSON Schema `$ref`, and the names under which Confluent has to know those files.

use std::collections::{HashMap, HashSet};
use std::path::{Path, PathBuf};

use percent_encoding::percent_decode_str;

use super::json_loader::{self, RefEdge, RefGraph, ReferenceList, resolve_uri};
use crate::api::SchemaType;
use crate::repository::formats::plain::{PlainFile, References, ResolvedReferences};
use crate::repository::paths;
use crate::schema::json::uri;

/// The longest chain of files. Planning recurses along it.
const MAX_DEPTH: usize = 100;

pub struct Resolver<'a> {
    files: Vec<&'a PlainFile>,
    by_path: HashMap<&'a Path, usize>,
    by_name: HashMap<&'a str, Vec<usize>>,
    by_id: HashMap<&'a str, Vec<usize>>,
    edges: Vec<Vec<RefEdge<'a>>>,
    plans: Vec<Option<ReferencePlan>>,
}

/// A reference list, and why Confluent would not resolve it to the right files.
type ReferencePlan = (ReferenceList, Option<String>);

impl<'a> Resolver<'a> {
    pub fn new(all: &[&'a PlainFile]) -> Resolver<'a> {
        let files: Vec<_> = all.iter().copied().filter(|file| file.body.schema_type == SchemaType::Json).collect();
        let (by_path, by_name, by_id, edges, plans) = Default::default();
        let mut resolver = Resolver { files, by_path, by_name, by_id, edges, plans };
        for (at, file) in resolver.files.iter().enumerate() {
            resolver.by_path.insert(&file.path, at);
            resolver.by_name.entry(&file.name).or_default().push(at);
            file.body.links.id.iter().for_each(|id| resolver.by_id.entry(id).or_default().push(at));
        }
        resolver.edges = resolver.files.iter().map(|file| resolver.edges_of(file)).collect();
        // Keep reference names as written where possible. Absolute names solve more cases, but only if every referenced
        // file uses them too.
        let mut absolute = HashSet::new();
        resolver.plan_all(&absolute);
        let mut pending: Vec<_> = (0..resolver.files.len())
            .filter(|at| resolver.plans[*at].as_ref().is_some_and(|(_, problem)| problem.is_some()))
            .collect();
        while let Some(at) = pending.pop() {
            if absolute.insert(at) {
                pending.extend(resolver.edges[at].iter().map(|edge| edge.target));
            }
        }
        if !absolute.is_empty() {
            resolver.plan_all(&absolute);
        }
        resolver
    }

    /// The reference list of a file. `from` may be a file outside the index.
    pub fn resolve_references(&self, from: &PlainFile) -> ResolvedReferences<'a> {
        let known = self
            .by_path
            .get(&*from.path)
            .filter(|at| self.files[**at].name == from.name && self.files[**at].body.text == from.body.text);
        let (list, problem) = known
            .and_then(|at| self.plans[*at].clone())
            .unwrap_or_else(|| self.plan_references(from, &self.edges_of(from), false));
        let references: References<'a> = list.into_iter().map(|(name, at)| (name, self.files[at])).collect();
        (references, problem)
    }

    /// The `$ref`s that lead to other files. The parser reports those that lead nowhere.
    fn edges_of<'f>(&self, from: &'f PlainFile) -> Vec<RefEdge<'f>> {
        let links = &from.body.links;
        let edge = |link: &'f crate::repository::formats::json_links::Link| {
            let base = link.scopes.iter().fold(links.id.clone(), |base, id| Some(resolve_uri(base.as_deref(), id)));
            let address = resolve_uri(base.as_deref(), &link.document);
            let by_path = self.find_file_by_path(from, &link.document).filter(|at| self.files[*at].path != from.path);
            let is_own = links.addresses.contains(&address) && (by_path.is_none() || uri::is_absolute(&address));
            let by_id = |id: &str| {
                let others =
                    self.by_id.get(id)?.iter().copied().filter(|at| self.files[*at].path != from.path).collect();
                let nearness = |at: &usize| {
                    (
                        Some(*at) == by_path,
                        paths::common_prefix_length(&self.files[*at].path, &from.path),
                        self.files[*at].body.original.is_none(),
                    )
                };
                paths::highest_scoring(others, nearness).first().copied()
            };
            // Prefer the path to a relative `$id`, which is often only a file name.
            let by_address = by_id(&address);
            let target = by_address
                .filter(|_| uri::is_absolute(&address))
                .or(by_path)
                .or(by_address)
                .or_else(|| by_id(&link.document));
            Some(RefEdge { link, target: target.filter(|_| !is_own)? })
        };
        links.all.iter().filter_map(edge).collect()
    }

    /// Reads a `$ref` as a path: beside the file, or else below an include directory.
    fn find_file_by_path(&self, from: &PlainFile, document: &str) -> Option<usize> {
        let relative = as_path(document)?;
        let below_root = |name: &Path| {
            let all = self.by_name.get(name.to_str()?.trim_start_matches('/'))?.clone();
            paths::highest_scoring(all, |at| paths::common_prefix_length(&self.files[*at].path, &from.path))
                .first()
                .copied()
        };
        let beside = self.by_path.get(&*paths::normalize(&from.path.with_file_name(&relative))).copied();
        beside
            .or_else(|| below_root(&paths::normalize(&Path::new(&from.name).with_file_name(&relative))))
            .or_else(|| below_root(&relative))
    }

    fn plan_all(&mut self, absolute: &HashSet<usize>) {
        self.plans = vec![None; self.files.len()];
        (0..self.files.len()).for_each(|at| self.plan_with_dependencies(at, absolute, 0));
    }

    fn plan_with_dependencies(&mut self, at: usize, absolute: &HashSet<usize>, depth: usize) {
        if self.plans[at].is_some() || depth > MAX_DEPTH {
            return;
        }
        // This placeholder stops the recursion in a cycle. The catalog reports the cycle later.
        self.plans[at] = Some(ReferencePlan::default());
        for target in self.edges[at].iter().map(|edge| edge.target).collect::<Vec<_>>() {
            self.plan_with_dependencies(target, absolute, depth + 1);
        }
        self.plans[at] = Some(self.plan_references(self.files[at], &self.edges[at], absolute.contains(&at)));
    }

    fn plan_references(&self, root: &PlainFile, edges: &[RefEdge<'_>], is_absolute: bool) -> ReferencePlan {
        let name = |edge: &RefEdge<'_>| {
            let base = edge
                .link
                .scopes
                .iter()
                .fold(root.body.links.id.clone(), |base, id| Some(resolve_uri(base.as_deref(), id)));
            resolve_uri(base.as_deref().filter(|base| is_absolute && json_loader::is_url(base)), &edge.link.document)
        };
        let mut direct: ReferenceList = edges.iter().map(|edge| (name(edge), edge.target)).collect();
        direct.sort();
        direct.dedup_by(|a, b| a.0 == b.0);
        let lists = |at: usize| self.plans[at].as_ref().map_or(&[][..], |(list, _)| list);
        match (RefGraph { files: &self.files, edges: &self.edges, lists: &lists }).extend_until_refs_bind(
            root,
            edges,
            direct.clone(),
        ) {
            Ok(list) => (list, None),
            Err(why) => (direct, Some(format!("Confluent cannot resolve its references: {why}"))),
        }
    }
}

/// A relative or `file:` reference as a path.
pub fn as_path(document: &str) -> Option<PathBuf> {
    let path = document
        .strip_prefix("file://")
        .or(document.strip_prefix("file:"))
        .or(uri::scheme(document).is_none().then_some(document))?;
    Some(PathBuf::from(&*percent_decode_str(path).decode_utf8_lossy()))
}
