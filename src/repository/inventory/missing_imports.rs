//! Finds the file that a Protobuf import or an Avro name probably means, if the input lacks it.
//!
//! It is only named. Another package's `money.proto` has the same file name, so a guess must not become a reference.

use std::collections::{HashMap, HashSet};
use std::path::{Path, PathBuf};

use serde::Deserialize;
use serde_json::json;

use crate::api::SchemaType;
use crate::repository::formats::plain::{PlainFile, References};
use crate::repository::formats::source::extension;
use crate::repository::paths;
use crate::repository::project::{FILE_NAME, Project};
use crate::repository::tree::{MAX_MIB, Tree};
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

/// The Avro files that lie beside those of a project, and are not among them.
pub struct AvroNeighbours<'a> {
    tree: &'a dyn Tree,
    input: HashSet<&'a Path>,
    known_types: HashSet<&'a String>,
    /// For each directory that was searched, the files by the short name of their type.
    by_directory: HashMap<&'a Path, HashMap<String, PathBuf>>,
}

impl<'a> AvroNeighbours<'a> {
    pub fn new(files: &[&'a PlainFile], tree: &'a dyn Tree) -> AvroNeighbours<'a> {
        let input = files.iter().map(|file| &*file.path).collect();
        let known_types = files.iter().flat_map(|file| &file.body.defines).collect();
        AvroNeighbours { tree, input, known_types, by_directory: HashMap::new() }
    }

    /// Names the file that defines a type which the input lacks.
    pub fn remedy(&mut self, file: &'a PlainFile) -> Option<String> {
        let uses = file.body.uses.iter().filter(|_| file.body.schema_type == SchemaType::Avro);
        let missing = uses.filter(|name| !self.known_types.contains(name)).filter_map(|name| name.rsplit('.').next());
        let mut missing = missing.peekable();
        missing.peek()?;
        let directory = paths::parent(&file.path);
        let files = self.by_directory.entry(directory).or_insert_with(|| {
            let others = self.tree.walk_files(directory).into_iter();
            let others = others.filter(|path| extension(path) == "avsc" && !self.input.contains(&**path));
            others.filter_map(|path| Some((short_name_in(self.tree, &path)?, path))).collect()
        });
        let found = missing.find_map(|name| files.get(name))?;
        Some(format!(
            "{} defines it, but is not among the input; name the directory {}, or list it under include in {FILE_NAME}",
            paths::display(found),
            paths::display(directory)
        ))
    }
}

fn short_name_in(tree: &dyn Tree, path: &Path) -> Option<String> {
    #[derive(Deserialize)]
    struct Named {
        name: String,
    }
    let Named { name } = serde_json::from_str(&tree.text(path, MAX_MIB)?.ok()?).ok()?;
    name.rsplit('.').next().map(str::to_owned)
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
