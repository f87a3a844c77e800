//! Derives references between plain schema files from imports, named types and `$ref`.

use std::collections::{BTreeSet, HashMap};
use std::path::{Component, Path, PathBuf};
use std::rc::Rc;

use crate::api::SchemaType;
use crate::reconcile::common::naming::record_name;
use crate::schema::json_text::Json;
use crate::schema::{json, protobuf};

/// A plain schema file.
pub struct Plain {
    pub path: PathBuf,
    /// The path below its include root.
    pub name: String,
    pub schema_type: SchemaType,
    pub text: Rc<str>,
    pub record: Option<String>,
    /// Its Avro types, or its `$id`.
    defines: BTreeSet<String>,
    uses: BTreeSet<String>,
}

/// Removes `.` and `..` without reading the file system.
pub fn normalize(path: &Path) -> PathBuf {
    let mut clean = PathBuf::new();
    for part in path.components().filter(|it| *it != Component::CurDir) {
        if part == Component::ParentDir && clean.file_name().is_some() {
            clean.pop();
        } else {
            clean.push(part);
        }
    }
    clean
}

pub fn absolute(path: &Path) -> PathBuf {
    normalize(&std::env::current_dir().unwrap_or_default().join(path))
}

/// The shortest form of a path, relative to the current directory if it is inside it.
pub fn shortest(path: &Path) -> PathBuf {
    absolute(path).strip_prefix(absolute(Path::new(""))).map_or_else(|_| normalize(path), Path::to_owned)
}

impl Plain {
    pub fn new(path: PathBuf, name: String, schema_type: SchemaType, text: &str) -> Plain {
        let (defines, uses) = Default::default();
        let mut file = Plain {
            path,
            name,
            schema_type,
            record: record_name(schema_type, text),
            text: text.replace("\r\n", "\n").into(),
            defines,
            uses,
        };
        match schema_type {
            SchemaType::Avro => Json::read(text).iter().for_each(|root| file.visit_avro(root, "")),
            SchemaType::Protobuf => file
                .uses
                .extend(protobuf::outline(text).iter().flat_map(|it| &it.main().imports).map(|it| it.path.to_string())),
            SchemaType::Json => {
                file.defines.extend(
                    Json::read(text).iter().filter_map(|it| Some(it.get_text("$id")?.trim_end_matches('#').to_owned())),
                );
                file.uses.extend(
                    json::dangling(text).iter().filter_map(|it| it.reference.split('#').next().map(str::to_owned)),
                );
            }
        }
        file
    }

    fn visit_avro(&mut self, node: &Json, namespace: &str) {
        let full = |space: &str, name: &str| {
            if space.is_empty() || name.contains('.') { name.to_owned() } else { format!("{space}.{name}") }
        };
        self.uses.extend(node.as_text().map(|name| full(namespace, name)));
        if let (Some("record" | "error" | "enum" | "fixed"), Some(name)) =
            (node.get_text("type"), node.get_text("name"))
        {
            let name = full(node.get_text("namespace").unwrap_or(namespace), name);
            for field in
                node.get("fields").and_then(Json::as_list).into_iter().flatten().filter_map(|it| it.get("type"))
            {
                self.visit_avro(field, name.rsplit_once('.').map_or("", |it| it.0));
            }
            self.defines.insert(name);
        } else {
            let parts = ["type", "items", "values"].into_iter().filter_map(|key| node.get(key));
            parts.chain(node.as_list().into_iter().flatten()).for_each(|it| self.visit_avro(it, namespace));
        }
    }
}

/// The files by every name that they can be referenced by.
pub struct Index<'a>(HashMap<&'a str, Vec<&'a Plain>>);

#[derive(Debug, thiserror::Error)]
#[error("{0:?} is defined in both {1:?} and {2:?}; rename or exclude one of them")]
pub struct Ambiguous(String, PathBuf, PathBuf);

impl<'a> Index<'a> {
    pub fn new(files: &[&'a Plain]) -> Index<'a> {
        let mut index: HashMap<&str, Vec<_>> = HashMap::new();
        for file in files {
            for name in file.defines.iter().filter(|it| **it != file.name).chain([&file.name]) {
                index.entry(name).or_default().push(*file);
            }
        }
        Index(index)
    }

    /// The direct references of a file, by name. Unknown names are left for the parser to report.
    pub fn references(&self, from: &Plain) -> Result<Vec<(String, &'a Plain)>, Ambiguous> {
        let mut all: Vec<(String, &Plain)> = Vec::new();
        for name in from.uses.difference(&from.defines) {
            let sibling = normalize(&Path::new(&from.name).with_file_name(name));
            let relative = self.0.get(&*sibling.to_string_lossy()).filter(|_| from.schema_type == SchemaType::Json);
            let mut found = relative.or(self.0.get(name.as_str())).cloned().unwrap_or_default();
            // A type's own file wins over files that repeat its definition.
            let has_own_file = found.iter().any(|it| it.record.as_ref() == Some(name));
            found.retain(|it| {
                it.schema_type == from.schema_type
                    && it.path != from.path
                    && (!has_own_file || it.record.as_ref() == Some(name))
            });
            match found[..] {
                [] => {}
                [file] => all.push((
                    file.record.as_ref().filter(|_| file.schema_type == SchemaType::Avro).unwrap_or(name).clone(),
                    file,
                )),
                [one, other, ..] => return Err(Ambiguous(name.clone(), one.path.clone(), other.path.clone())),
            }
        }
        all.sort_by(|a, b| a.0.cmp(&b.0));
        all.dedup_by(|a, b| a.0 == b.0);
        Ok(all)
    }

    /// The direct and indirect references of a file that are not in `seen`, dependencies first.
    pub fn closure(&self, from: &Plain, seen: &mut BTreeSet<String>) -> Result<Vec<(String, &'a Plain)>, Ambiguous> {
        let mut all = Vec::new();
        for (name, file) in self.references(from)? {
            if seen.insert(name.clone()) {
                all.extend(self.closure(file, seen)?);
                all.push((name, file));
            }
        }
        Ok(all)
    }
}
