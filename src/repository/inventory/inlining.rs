//! Applies `avroTypes: Inline` to the files of a project. No IO.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::rc::Rc;

use super::derive::ProjectMember;
use crate::api::SchemaType;
use crate::repository::formats::plain::PlainFile;
use crate::repository::project::Project;
use crate::repository::references::imports::ImportIndex;
use crate::repository::references::inline::Inliner;

/// Returns the members with their shared Avro types written out.
pub fn inline_shared_types(
    project: &Project,
    members: &[ProjectMember],
    import_roots: &[PathBuf],
) -> Vec<ProjectMember> {
    let files: Vec<_> = members.iter().map(|member| &*member.plain).collect();
    let index = ImportIndex::new(&files, import_roots);
    let inliner = Inliner::new(members.iter().map(|member| (&*member.plain, &*member.display_name)), &index);
    let unchanged = files_that_keep_references(project, &files, &index);

    let mut all = members.to_vec();
    for (member, plain) in all.iter_mut().zip(&files).filter(|(_, plain)| !unchanged.contains(&plain.path)) {
        match inliner.inline(plain) {
            Ok(None) => {}
            Ok(Some(inlined)) => {
                let (path, name, part) = (plain.path.clone(), plain.name.clone(), plain.part.clone());
                member.plain = Rc::new(PlainFile { path, name, part, body: Rc::new(inlined.body) });
                member.inputs.extend(inlined.inputs);
            }
            Err(problem) => member.problem = Some(problem),
        }
    }
    all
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
