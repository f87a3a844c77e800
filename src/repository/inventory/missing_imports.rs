//! Finds the file that a Protobuf import probably means, if no import root leads to it.
//!
//! It is only named. Another package's `money.proto` has the same file name, so a guess must not become a reference.

use std::collections::HashMap;
use std::path::Path;

use serde_json::json;

use crate::api::SchemaType;
use crate::repository::formats::plain::{PlainFile, References};
use crate::repository::paths;
use crate::repository::project::{FILE_NAME, Project};
use crate::schema::protobuf::is_built_in_file;

/// The imports of a file that nothing provides.
pub fn of<'a>(file: &'a PlainFile, project: &Project, resolved: &References<'_>) -> Vec<&'a str> {
    let is_missing = |import: &&str| {
        resolved.iter().all(|(name, _)| name != import)
            && !is_built_in_file(import)
            && project.references_of(file).iter().all(|declared| declared.name != *import)
    };
    let imports = file.body.uses.iter().filter(|_| file.body.schema_type == SchemaType::Protobuf);
    imports.map(String::as_str).filter(is_missing).collect()
}

/// The project's files by their last path component, each with its subject.
pub struct ImportCandidates<'a>(HashMap<&'a str, Vec<(&'a PlainFile, &'a str)>>);

impl<'a> ImportCandidates<'a> {
    pub fn new(files: impl Iterator<Item = (&'a PlainFile, &'a str)>) -> ImportCandidates<'a> {
        let mut by_name = HashMap::<_, Vec<_>>::new();
        files
            .for_each(|(file, subject)| by_name.entry(paths::file_name(&file.path)).or_default().push((file, subject)));
        ImportCandidates(by_name)
    }

    /// Names the files that the `missing` imports of `from` may mean, and says how to provide them.
    pub fn remedy(
        &self,
        from: &PlainFile,
        project: &Project,
        missing: &[&str],
        has_file: impl Fn(&Path) -> bool,
    ) -> Option<String> {
        let found: Vec<_> =
            missing.iter().filter_map(|import| Some((*import, self.best_match(from, import)?))).collect();
        if found.is_empty() {
            let mut places = from
                .path
                .ancestors()
                .skip(1)
                .flat_map(|root| missing.iter().map(move |import| (root, root.join(import))));
            let (root, file) = places.find(|(_, file)| has_file(file))?;
            let (root, file) = (paths::display(root), paths::display(&file));
            return Some(format!(
                "{file} is not among the input; name the directory {root}, or list it under include in {FILE_NAME}"
            ));
        }

        let declared = project.references_of(from).iter().map(|reference| (&*reference.name, &*reference.subject));
        let all = declared.chain(found.iter().map(|(import, (_, subject))| (*import, *subject)));
        let references: Vec<_> =
            all.map(|(name, subject)| format!("{{name: {}, subject: {}}}", json!(name), json!(subject))).collect();
        let files: Vec<_> = found.iter().map(|(_, (file, _))| paths::display(&file.path)).collect();
        Some(format!(
            "if it means {}, put this first under \"rules:\" in {FILE_NAME}: - {{files: {}, references: [{}]}}",
            files.join(" and "),
            json!(project.name_in_rules(from)),
            references.join(", ")
        ))
    }

    /// Of several files, the one whose path ends most like the import.
    fn best_match(&self, from: &PlainFile, import: &str) -> Option<(&'a PlainFile, &'a str)> {
        let import = Path::new(import);
        let others = self.0.get(paths::file_name(import))?.iter().filter(|(file, _)| file.path != from.path);
        let common = |file: &PlainFile| {
            file.path.iter().rev().zip(import.iter().rev()).take_while(|(one, other)| one == other).count()
        };
        others.min_by_key(|(file, _)| std::cmp::Reverse(common(file))).copied()
    }
}
