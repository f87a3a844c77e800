//! A plain schema file, and the names that it defines and uses.

use std::collections::{BTreeSet, HashMap};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::json_links::Links;
use super::outline::{OriginalText, nodes_from_root};
use super::shape::AVRO_PRIMITIVES;
use crate::api::SchemaType;
use crate::reconcile::common::naming::record_name;
use crate::schema::json_text::Json;
use crate::schema::protobuf;

/// References by name, in the order for the registry.
pub type References<'a> = Vec<(String, &'a PlainFile)>;

/// The references of a file, and the reason if they may be wrong.
pub type ResolvedReferences<'a> = (References<'a>, Option<String>);

pub struct PlainFile {
    pub path: PathBuf,
    /// The path below its include root.
    pub name: String,
    /// The full name of the record, if an Avro IDL file yields one schema for each.
    pub part: Option<String>,
    pub body: Rc<SchemaBody>,
}

impl PlainFile {
    /// Identifies it among the files of a project.
    pub fn key(&self) -> (&Path, &str, Option<&str>) {
        (&self.path, &self.name, self.part.as_deref())
    }
}

/// The content of a schema file, independent of its path.
pub struct SchemaBody {
    pub schema_type: SchemaType,
    pub text: Rc<str>,
    pub original: Option<OriginalText>,
    pub record: Option<String>,
    /// The Avro types that it defines.
    pub defines: BTreeSet<String>,
    /// The named Avro types or Protobuf imports that it uses.
    pub uses: BTreeSet<String>,
    pub links: Links,
    /// Whether it has a doc of several lines, and comes from Avro IDL in which such a comment has CRLF.
    pub had_crlf_in_doc: bool,
}

impl SchemaBody {
    /// Whether the file has another syntax than the registered text, such as Avro IDL.
    pub fn is_translated(&self) -> bool {
        matches!(self.original, Some(OriginalText::Idl(_) | OriginalText::Yaml(_)))
    }

    pub fn new(schema_type: SchemaType, text: &str, original: Option<OriginalText>) -> SchemaBody {
        let (defines, uses, links) = Default::default();
        let record = record_name(schema_type, text);
        let mut body = SchemaBody {
            schema_type,
            text: text.into(),
            original,
            record,
            defines,
            uses,
            links,
            had_crlf_in_doc: false,
        };
        match schema_type {
            SchemaType::Avro => Json::read(text).iter().for_each(|root| body.visit_avro(root, "")),
            SchemaType::Protobuf => {
                body.uses.extend(
                    protobuf::outline(text)
                        .iter()
                        .flat_map(|outline| &outline.main().imports)
                        .map(|import| import.path.to_string()),
                );
            }
            SchemaType::Json => body.links = Json::read(text).map(|root| Links::of(&root)).unwrap_or_default(),
        }
        body
    }

    fn visit_avro(&mut self, node: &Json, namespace: &str) {
        if let Some(name) = defined_avro_name(node, namespace) {
            for field in
                node.get("fields").and_then(Json::as_list).into_iter().flatten().filter_map(|field| field.get("type"))
            {
                self.visit_avro(field, namespace_of(&name));
            }
            self.defines.insert(name);
        } else {
            let used = used_avro_name(node).filter(|name| !AVRO_PRIMITIVES.contains(name));
            self.uses.extend(used.map(|name| full_avro_name(namespace, name)));
            let nested = node.get("type").filter(|inner| inner.as_text().is_none());
            let parts = [nested, node.get("items"), node.get("values")].into_iter().flatten();
            parts.chain(node.as_list().into_iter().flatten()).for_each(|part| self.visit_avro(part, namespace));
        }
    }
}

pub fn full_avro_name(namespace: &str, name: &str) -> String {
    if namespace.is_empty() || name.contains('.') { name.to_owned() } else { format!("{namespace}.{name}") }
}

pub fn namespace_of(full_name: &str) -> &str {
    full_name.rsplit_once('.').map_or("", |(namespace, _)| namespace)
}

/// The full name of the type that a node defines, if it stands in `namespace`.
pub fn defined_avro_name(node: &Json, namespace: &str) -> Option<String> {
    let is_definition = matches!(node.get_text("type")?, "record" | "error" | "enum" | "fixed");
    let name = node.get_text("name")?;
    is_definition.then(|| full_avro_name(node.get_text("namespace").unwrap_or(namespace), name))
}

/// The name in `"Money"` or `{"type": "Money"}`.
pub fn used_avro_name<'j>(node: &'j Json) -> Option<&'j str> {
    node.as_text().or_else(|| node.get_text("type").filter(|name| !matches!(*name, "array" | "map")))
}

/// The types of a record's fields, of an array's items, of a map's values, or of a union's branches.
pub fn inner_types<'j, 't>(node: &'j Json<'t>) -> impl Iterator<Item = &'j Json<'t>> {
    let only = match node.get_text("type") {
        Some("array") => node.get("items"),
        Some("map") => node.get("values"),
        Some(_) => None,
        None => node.get("type"),
    };
    let fields = node.get("fields").filter(|_| only.is_none()).and_then(Json::as_list).into_iter().flatten();
    fields.filter_map(|field| field.get("type")).chain(only).chain(node.as_list().into_iter().flatten())
}

/// Adds the named types in a node, by their full names.
pub fn collect_definitions<'j, 't>(node: &'j Json<'t>, namespace: &str, all: &mut HashMap<String, &'j Json<'t>>) {
    let name = defined_avro_name(node, namespace);
    if let Some(name) = &name {
        all.entry(name.clone()).or_insert(node);
    }
    let namespace = name.as_deref().map_or(namespace, namespace_of);
    inner_types(node).for_each(|inner| collect_definitions(inner, namespace, all));
}

/// Where `new` defines the nested Avro type that has this byte of `old`. It stands in for an element that was removed.
pub fn offset_of_enclosing_type(old: &str, offset: usize, new: &str) -> Option<usize> {
    let (old, new) = (Json::read(old).ok()?, Json::read(new).ok()?);
    let mut names: Vec<String> = Vec::new();
    for node in nodes_from_root(&old, offset) {
        names.extend(defined_avro_name(node, names.last().map_or("", |outer| namespace_of(outer))));
    }
    let mut definitions = HashMap::new();
    collect_definitions(&new, "", &mut definitions);
    let innermost = names.iter().skip(1).rev().find_map(|name| definitions.get(name))?;
    Some(innermost.span().start)
}
