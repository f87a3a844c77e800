//! Writes the shared Avro types into the files of a project. No IO.

use std::collections::{BTreeSet, HashMap, HashSet};
use std::path::PathBuf;
use std::rc::Rc;

use super::derive::ProjectMember;
use crate::api::SchemaType;
use crate::repository::formats::plain::{PlainFile, SchemaBody};
use crate::repository::project::Project;
use crate::repository::references::imports::ImportIndex;
use crate::repository::references::inline::{InlineError, Inlined, Inliner};

/// A file's path, its record in an IDL file, its name in messages, and the address of its content.
type SourceKey = (PathBuf, Option<String>, String, *const SchemaBody);

/// The results of inlining, by the files that went into them. Most are the same in every commit.
#[derive(Default)]
pub struct InlinedTexts {
    results: HashMap<Vec<SourceKey>, Result<Option<Inlined>, InlineError>>,
    /// Keeps the addresses in the keys from being used again.
    contents: Vec<Rc<SchemaBody>>,
}

/// Returns the members with their shared Avro types written out. `is_referenced` exempts a file, given its inlined text.
pub fn inline_shared_types(
    project: &Project,
    members: &[ProjectMember],
    import_roots: &[PathBuf],
    known: &mut InlinedTexts,
    is_referenced: impl Fn(&PlainFile, Option<&str>) -> bool,
) -> Vec<ProjectMember> {
    let uses_shared_types = |plain: &PlainFile| {
        plain.body.schema_type == SchemaType::Avro && !plain.body.uses.is_subset(&plain.body.defines)
    };
    if !members.iter().any(|member| uses_shared_types(&member.plain)) {
        return members.to_vec();
    }
    let files: Vec<_> = members.iter().map(|member| &*member.plain).collect();
    let index = ImportIndex::new(&files, import_roots);
    let names: HashMap<_, _> = members.iter().map(|member| (member.plain.key(), &*member.display_name)).collect();
    let inliner = Inliner::new(members.iter().map(|member| (&*member.plain, &*member.display_name)), &index);
    let key_of = |file: &&PlainFile| {
        (file.path.clone(), file.part.clone(), names[&file.key()].to_owned(), Rc::as_ptr(&file.body))
    };

    let mut inline = |plain| match sources_of(plain, &index) {
        Some(sources) => {
            let inline = || {
                known.contents.extend(sources.iter().map(|file| file.body.clone()));
                inliner.inline(plain)
            };
            known.results.entry(sources.iter().map(key_of).collect()).or_insert_with(inline).clone()
        }
        None => inliner.inline(plain),
    };

    let mut results = HashMap::new();
    let mut with_references = Vec::new();
    for &plain in files.iter().filter(|plain| plain.body.schema_type == SchemaType::Avro) {
        if needs_references(plain, project) {
            with_references.push(plain);
        } else if uses_shared_types(plain) {
            let result = inline(plain);
            let text = result.as_ref().ok().and_then(Option::as_ref).map(|inlined| &*inlined.body.text);
            with_references.extend(is_referenced(plain, text).then_some(plain));
            results.insert(plain.key(), result);
        }
    }
    let unchanged = with_used_files(with_references, &index);

    let mut all = members.to_vec();
    for (member, plain) in all.iter_mut().zip(&files).filter(|(_, plain)| !unchanged.contains(&plain.path)) {
        match results.get(&plain.key()).cloned() {
            None | Some(Ok(None)) => {}
            Some(Ok(Some(Inlined { body, inputs }))) => {
                let (path, name, part) = (plain.path.clone(), plain.name.clone(), plain.part.clone());
                member.plain = Rc::new(PlainFile { path, name, part, body });
                member.inputs.extend(inputs);
            }
            Some(Err(problem)) => member.problem = Some(problem),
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

/// Whether a file is a union, or has a rule with references. If two events of a union each had their own copy of a
/// shared type, the union would define it twice.
fn needs_references(file: &PlainFile, project: &Project) -> bool {
    file.body.text.trim_start().starts_with('[') || !project.references_of(file).is_empty()
}

/// The paths of these files, and of all that they use.
fn with_used_files<'a>(mut next: Vec<&'a PlainFile>, index: &ImportIndex<'a>) -> BTreeSet<PathBuf> {
    let mut found = BTreeSet::new();
    while let Some(file) = next.pop() {
        if found.insert(file.path.clone()) {
            let (references, _problem) = index.resolve_references(file);
            next.extend(references.into_iter().map(|(_, used)| used));
        }
    }
    found
}
