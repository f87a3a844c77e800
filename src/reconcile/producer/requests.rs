//! The lookups that a serializer sends for one schema, and what the texts alone say about them. Pure.
//!
//! Confluent's Protobuf serializers look up each import under its path, and then the importing file with the versions
//! that they got. The other formats need one lookup.

use std::collections::HashSet;
use std::sync::OnceLock;

use super::java_strings::has_some_java_strings;
use super::obstacle::LookupProblem;
use super::running_builds::is_import_path;
use crate::api::SchemaType;
use crate::reconcile::history::references::NamedReference;
use crate::registry::Stored;
use crate::schema::protobuf::{self, Body, FieldType};
use crate::schema::spelling::{depends_on_normalization, merged_spelling_of_dotted_options};
use crate::schema::{SchemaId, Subject, Version};

pub struct Requests {
    /// Each import comes before the files that import it.
    pub imports: Vec<Request>,
    pub own: Request,
    has_some_java_strings: bool,
}

/// One lookup.
pub struct Request {
    /// The import path. Empty for the schema itself.
    pub name: String,
    /// The version that the lookup is meant to find.
    pub expected: Stored,
    /// The imports whose versions it sends as references.
    pub imports: Vec<String>,
    /// Computed on first use, because it parses the text, and most writes do not need it.
    depends_on_normalization: OnceLock<bool>,
    /// The full names of the Protobuf messages that it declares at the top level, each with whether a field uses it.
    messages: Vec<(String, bool)>,
}

impl Requests {
    /// `referenced` has the direct and indirect references, dependencies first.
    pub fn of(schema: &Stored, referenced: &[NamedReference]) -> Requests {
        let own = Request::of("", schema);
        let mut wanted: HashSet<_> = own.imports.iter().cloned().collect();
        let mut imports = Vec::new();
        for NamedReference { name, stored } in referenced.iter().rev() {
            if wanted.contains(name) {
                let request = Request::of(name, stored);
                wanted.extend(request.imports.iter().cloned());
                imports.push(request);
            }
        }
        imports.reverse();
        let texts = referenced.iter().map(|named| &*named.stored.text).chain([&*schema.text]);
        Requests { imports, own, has_some_java_strings: has_some_java_strings(texts) }
    }

    pub fn in_order(&self) -> impl Iterator<Item = &Request> {
        self.imports.iter().chain([&self.own])
    }

    /// Where the registered texts and references differ from what a serializer sends, on any registry.
    pub fn obstacles(&self) -> Vec<LookupProblem> {
        let mut all = Vec::from_iter(self.has_some_java_strings.then_some(LookupProblem::SomeJavaStrings));
        let own = &self.own.expected;
        if own.schema_type == SchemaType::Protobuf {
            all.extend(merged_spelling_of_dotted_options(&own.text).map(LookupProblem::DottedOptions));
        }
        for obstacle in self.in_order().flat_map(Request::reference_obstacles) {
            if !all.contains(&obstacle) {
                all.push(obstacle);
            }
        }
        all
    }

    /// The obstacles of a Protobuf schema on a registry other than Confluent, where its producers need the id. With that,
    /// no spelling matters, but Java still needs a subject for each import.
    pub fn obstacles_outside_confluent(&self, id: Option<SchemaId>, is_new: bool) -> Vec<LookupProblem> {
        let mut all = self.obstacles();
        all.retain(|obstacle| {
            matches!(
                obstacle,
                LookupProblem::ImportWithoutReference { .. } | LookupProblem::ImportUnderOtherSubject { .. }
            )
        });
        // No record carries the id of an import.
        if !is_import_path(&self.own.expected.subject) {
            all.push(LookupProblem::ProtobufNeedsId { id, is_new });
        }
        all
    }

    /// The obstacle for a version that is registered with or without normalization, on a registry that adds none.
    pub fn normalization_obstacle(&self, is_normalized: bool) -> Option<LookupProblem> {
        if !self.in_order().any(Request::depends_on_normalization) {
            return None;
        }
        match (self.own.expected.schema_type, is_normalized) {
            (SchemaType::Protobuf, false) => Some(LookupProblem::NeedsNormalization),
            (SchemaType::Avro, true) => Some(LookupProblem::StoredNormalized),
            _ => None,
        }
    }

    /// If the subject is named after a message, each other message needs one too, unless it is only a field's type.
    pub fn messages_without_subject(&self, is_declared: impl Fn(&str) -> bool) -> Vec<LookupProblem> {
        let Request { expected, messages, .. } = &self.own;
        let mut prefixes = messages.iter().filter_map(|(name, _)| expected.subject.strip_suffix(name));
        // A topic ends with a hyphen, and a context with a colon.
        let Some(prefix) = prefixes.find(|prefix| prefix.is_empty() || prefix.ends_with(['-', ':'])) else {
            return Vec::new();
        };
        let mut all = Vec::new();
        for (message, is_used) in messages {
            let subject = format!("{prefix}{message}");
            if !is_used && subject != expected.subject && !is_declared(&subject) {
                all.push(LookupProblem::MessageWithoutSubject { message: message.clone(), subject });
            }
        }
        all
    }
}

impl Request {
    pub fn depends_on_normalization(&self) -> bool {
        let Stored { schema_type, text, .. } = &self.expected;
        *self.depends_on_normalization.get_or_init(|| depends_on_normalization(*schema_type, text))
    }

    fn of(name: &str, stored: &Stored) -> Request {
        let mut request = Request {
            name: name.to_owned(),
            expected: stored.clone(),
            imports: Vec::new(),
            depends_on_normalization: OnceLock::new(),
            messages: Vec::new(),
        };
        if stored.schema_type == SchemaType::Protobuf
            && let Ok(file) = protobuf::outline(&stored.text)
        {
            let paths = file.main().imports.iter().map(|import| import.path.to_string());
            request.imports = paths.filter(|path| !protobuf::is_built_in_file(path)).collect();
            request.messages = top_level_messages(&file);
        }
        request
    }

    fn reference_obstacles(&self) -> Vec<LookupProblem> {
        // A lookup without references matches a version with any.
        if self.imports.is_empty() {
            return Vec::new();
        }
        let Ok(importer) = Subject::parse(&self.expected.subject) else { return Vec::new() };
        let references = &self.expected.references;
        let mut all = Vec::new();
        for import in self.imports.iter().cloned() {
            match references.iter().find(|reference| reference.name == import) {
                None => all.push(LookupProblem::ImportWithoutReference { import }),
                Some(reference) if importer.qualify(&reference.subject) != importer.qualify(&import) => {
                    all.push(LookupProblem::ImportUnderOtherSubject { import, subject: reference.subject.clone() });
                }
                Some(_) => {}
            }
        }
        let surplus = references.iter().filter(|reference| !self.imports.contains(&reference.name));
        all.extend(surplus.map(|reference| LookupProblem::SurplusReference { name: reference.name.clone() }));
        all
    }

    /// The first reference that differs from the one that a serializer sends, after it has `found` the imports.
    pub fn differing_reference(&self, found: impl Fn(&str) -> Option<Version>) -> Option<LookupProblem> {
        self.expected.references.iter().find_map(|reference| {
            let referenced = reference.version?.number();
            let found = found(&reference.name)?.number();
            let import = reference.name.clone();
            let importer = self.expected.subject.clone();
            if reference.subject != import {
                return Some(LookupProblem::ImportWithContext { import, importer });
            }
            (found != referenced).then_some(LookupProblem::ImportAtOtherVersion { import, importer, referenced, found })
        })
    }
}

fn top_level_messages(file: &protobuf::Schema) -> Vec<(String, bool)> {
    let mut used = HashSet::new();
    for definition in file.definitions() {
        if let Body::Message(message) = &definition.body {
            let names = message.all_fields().filter_map(|field| short_type_name(&field.field_type));
            used.extend(names.filter(|name| **name != *definition.name));
        }
    }
    let mut all = Vec::new();
    for definition in file.main().types.iter().map(|id| file.get(*id)) {
        if matches!(definition.body, Body::Message(_)) {
            let full_name = format!("{}.{}", file.main().package, definition.name);
            all.push((full_name.trim_start_matches('.').to_owned(), used.contains(&*definition.name)));
        }
    }
    all
}

fn short_type_name(field_type: &FieldType) -> Option<&str> {
    match field_type {
        FieldType::Named(named) => named.written.rsplit('.').next(),
        FieldType::Map(entry) => short_type_name(&entry.1),
        FieldType::Scalar(_) => None,
    }
}

#[cfg(test)]
#[path = "requests_tests.rs"]
mod tests;
