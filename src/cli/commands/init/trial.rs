//! Tries a new `registrar.yaml`: each Protobuf import must lead to the subject that a producer looks up, which is its path.

use std::collections::BTreeSet;
use std::path::Path;
use std::rc::Rc;

use crate::api::SchemaType;
use crate::repository::error::CommandError;
use crate::repository::inventory::Inventory;
use crate::repository::past::revision::Revision;
use crate::repository::project::{FILE_NAME, Project};
use crate::repository::scope::InputScope;
use crate::repository::tree::disk::Disk;
use crate::schema::protobuf::is_built_in_file;

/// Describes each import that a producer would not find with the settings in `text`.
pub fn unresolved_imports(text: &str, top: &Path) -> Result<BTreeSet<String>, CommandError> {
    let mut problems = BTreeSet::new();
    // The next command reports why the text is invalid.
    let Ok(project) = Project::parse(&top.join(FILE_NAME), text) else { return Ok(problems) };
    let scope = InputScope { paths: project.include.clone(), ..InputScope::default() };
    let revision = Revision::new(Inventory::of_plain_files(Disk::WHOLE, &scope, Rc::new(project))?, None);

    for placed in &revision.schemas {
        let Some(plain) = placed.resource.source.plain.as_ref() else { continue };
        if plain.body.schema_type != SchemaType::Protobuf {
            continue;
        }
        let Some(snapshot) = placed.snapshot() else { continue };
        for import in plain.body.uses.iter().filter(|import| !is_built_in_file(import)) {
            let reference = snapshot.references.iter().find(|reference| reference.name == *import);
            match reference.map(|reference| &reference.stored.subject) {
                Some(subject) if subject == import => {}
                Some(subject) => drop(problems.insert(format!(
                    "Producers look up the import {import:?} under that subject, but it gets {subject:?}; give each \
                     import a path of its own."
                ))),
                None if let Some(remedy) = &placed.resource.source.import_remedy => {
                    problems.insert(format!("An import of {} is not found; {remedy}", plain.name));
                }
                None => drop(problems.insert(format!(
                    "The import {import:?} has no file to register. If it has only options, as protovalidate does, do not copy \
                     it; Java producers then need a stub, as the clients guide shows. Otherwise add it below an include \
                     directory, or name its subject under a rule's references."
                ))),
            }
        }
    }
    Ok(problems)
}
