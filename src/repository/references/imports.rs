//! Derives references between plain schema files from imports, named types and `$ref`.

use std::collections::{BTreeSet, HashMap};
use std::path::{Path, PathBuf};

use super::json_refs::Resolver;
use crate::api::SchemaType;
use crate::repository::formats::plain::{PlainFile, References, ResolvedReferences};
use crate::repository::paths;

/// The files by every name that they can be referenced by.
pub struct ImportIndex<'a> {
    by_name: HashMap<&'a str, Vec<&'a PlainFile>>,
    by_path: HashMap<&'a Path, &'a PlainFile>,
    /// Further directories that Protobuf imports are relative to.
    import_roots: &'a [PathBuf],
    json: Resolver<'a>,
}

impl<'a> ImportIndex<'a> {
    pub fn new(files: &[&'a PlainFile], import_roots: &'a [PathBuf]) -> ImportIndex<'a> {
        let mut by_name: HashMap<&str, Vec<_>> = HashMap::new();
        for file in files {
            for name in file.body.defines.iter().filter(|defined| **defined != file.name).chain([&file.name]) {
                by_name.entry(name).or_default().push(*file);
            }
        }
        let by_path = files.iter().map(|file| (&*file.path, *file)).collect();
        ImportIndex { by_name, by_path, import_roots, json: Resolver::new(files) }
    }

    /// The references of a file. Unknown names are left for the parser to report.
    pub fn resolve_references(&self, from: &PlainFile) -> ResolvedReferences<'a> {
        if from.body.schema_type == SchemaType::Json {
            return self.json.resolve_references(from);
        }
        let (mut all, mut problem) = (References::new(), None);
        for name in from.body.uses.difference(&from.body.defines) {
            let found = self.files_matching_import(from, name);
            let Some(file) = found.first() else { continue };
            problem = ambiguity(name, &found).or(problem);
            let record = file.body.record.as_ref().filter(|_| file.body.schema_type == SchemaType::Avro);
            all.push((record.unwrap_or(name).clone(), file));
        }
        all.sort_by(|a, b| a.0.cmp(&b.0));
        all.dedup_by(|a, b| a.0 == b.0);
        (all, problem)
    }

    /// The file that defines a name which `from` uses. Fails if there are different ones.
    pub fn unique_definer(&self, from: &PlainFile, name: &str) -> Result<Option<&'a PlainFile>, String> {
        let found = self.files_matching_import(from, name);
        ambiguity(name, &found).map_or(Ok(found.first().copied()), Err)
    }

    fn files_matching_import(&self, from: &PlainFile, name: &str) -> Vec<&'a PlainFile> {
        let mut found = self.by_name.get(name).cloned().unwrap_or_default();
        if found.is_empty() && from.body.schema_type == SchemaType::Protobuf {
            // Without a declared root, protoc is run from a directory above the importing file.
            let at = |root: &Path| self.by_path.get(&*root.join(name)).copied();
            found.extend(self.import_roots.iter().filter_map(|root| at(root)));
            if found.is_empty() {
                found.extend(from.path.ancestors().skip(1).filter_map(at).find(|file| file.path != from.path));
            }
        }
        found.retain(|file| file.body.schema_type == from.body.schema_type && file.path != from.path);
        // Prefer a type's own file to files that repeat its definition; after that, prefer the nearest file.
        paths::highest_scoring(found, |file| {
            (
                file.body.original.is_none(),
                file.body.record.as_deref() == Some(name),
                paths::common_prefix_length(&file.path, &from.path),
            )
        })
    }

    /// The direct and indirect references of a file that are not in `seen`, dependencies first.
    pub fn dependency_closure(&self, from: &PlainFile, seen: &mut BTreeSet<String>) -> Result<References<'a>, String> {
        let (direct, problem) = self.resolve_references(from);
        let mut all = problem.map_or(Ok(Vec::new()), Err)?;
        for (name, file) in direct {
            if seen.insert(name.clone()) {
                all.extend(self.dependency_closure(file, seen)?);
                all.push((name, file));
            }
        }
        Ok(all)
    }
}

/// The error if the files that define a name differ.
pub(super) fn ambiguity(name: &str, definers: &[&PlainFile]) -> Option<String> {
    let first = definers.first()?;
    let other = definers.iter().find(|other| other.body.text != first.body.text)?;
    let [one, other] = [first, other].map(|definer| paths::display(&definer.path));
    Some(format!("{name:?} is defined in both {one:?} and {other:?}; rename or exclude one of them"))
}
