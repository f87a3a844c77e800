//! Applies `avroTypes: Inline` to the files of a project. No IO.

use std::collections::{BTreeSet, HashMap, HashSet};
use std::path::PathBuf;
use std::rc::Rc;

use super::derive::ProjectMember;
use crate::api::SchemaType;
use crate::repository::formats::plain::{PlainFile, SchemaBody};
use crate::repository::project::Project;
use crate::repository::references::imports::ImportIndex;
use crate::repository::references::inline::{Inlined, Inliner};

/// A file's path, its record in an IDL file, its name in messages, and the address of its content.
type SourceKey = (PathBuf, Option<String>, String, *const SchemaBody);

/// The results of inlining, by the files that went into them. Most are the same in every commit.
#[derive(Default)]
pub struct InlinedTexts {
    results: HashMap<Vec<SourceKey>, Result<Option<Inlined>, String>>,
    /// Keeps the addresses in the keys from being used again.
    contents: Vec<Rc<SchemaBody>>,
}

/// Returns the members with their shared Avro types written out.
pub fn inline_shared_types(
    project: &Project,
    members: &[ProjectMember],
    import_roots: &[PathBuf],
    known: &mut InlinedTexts,
) -> Vec<ProjectMember> {
    let files: Vec<_> = members.iter().map(|member| &*member.plain).collect();
    let index = ImportIndex::new(&files, import_roots);
    let names: HashMap<_, _> = members.iter().map(|member| (member.plain.key(), &*member.display_name)).collect();
    let inliner = Inliner::new(members.iter().map(|member| (&*member.plain, &*member.display_name)), &index);
    let unchanged = files_that_keep_references(project, &files, &index);
    let key_of = |file: &&PlainFile| {
        (file.path.clone(), file.part.clone(), names[&file.key()].to_owned(), Rc::as_ptr(&file.body))
    };

    let mut all = members.to_vec();
    for (member, plain) in all.iter_mut().zip(&files) {
        if plain.body.schema_type != SchemaType::Avro || unchanged.contains(&plain.path) {
            continue;
        }
        let result = match sources_of(plain, &index) {
            Some(sources) => {
                let inline = || {
                    known.contents.extend(sources.iter().map(|file| file.body.clone()));
                    inliner.inline(plain)
                };
                known.results.entry(sources.iter().map(key_of).collect()).or_insert_with(inline).clone()
            }
            None => inliner.inline(plain),
        };
        match result {
            Ok(None) => {}
            Ok(Some(Inlined { body, inputs })) => {
                let (path, name, part) = (plain.path.clone(), plain.name.clone(), plain.part.clone());
                member.plain = Rc::new(PlainFile { path, name, part, body });
                member.inputs.extend(inputs);
            }
            Err(problem) => member.problem = Some(problem),
        }
    }
    all
}

/// A file, and those that define the types which it uses, directly or not. None if one of those types is ambiguous.
fn sources_of<'a>(plain: &'a PlainFile, index: &ImportIndex<'a>) -> Option<Vec<&'a PlainFile>> {
    let mut sources = vec![plain];
    let mut seen = HashSet::from([plain.key()]);
    let mut position = 0;
    while let Some(&user) = sources.get(position) {
        for name in user.body.uses.difference(&user.body.defines) {
            let definer = index.unique_definer(user, name).ok()?;
            sources.extend(definer.filter(|file| seen.insert(file.key())));
        }
        position += 1;
    }
    Some(sources)
}

/// The unions, the files whose rule lists references, and all that these use. If two events of a union each had their
/// own copy of a shared type, the union would define it twice.
fn files_that_keep_references(project: &Project, files: &[&PlainFile], index: &ImportIndex<'_>) -> BTreeSet<PathBuf> {
    let needs_references = |file: &&PlainFile| {
        file.body.schema_type == SchemaType::Avro
            && (file.body.text.trim_start().starts_with('[') || !project.references_of(file).is_empty())
    };
    let mut next: Vec<_> = files.iter().copied().filter(needs_references).collect();
    let mut found = BTreeSet::new();
    while let Some(file) = next.pop() {
        if found.insert(file.path.clone()) {
            let (references, _problem) = index.resolve_references(file);
            next.extend(references.into_iter().map(|(_, used)| used));
        }
    }
    found
}
