//! How a project registers each format, and the producer settings that go with that. No IO.

use std::collections::{HashMap, HashSet};
use std::path::{Path, PathBuf};

use super::adoption::Adoption;
use super::matching::SchemaFile;
use super::rules::SubjectRule;
use super::survey::{File, relative_path_text};
use crate::api::SchemaType;
use crate::compat::diff::listed;
use crate::reconcile::producer::java_strings::has_java_strings;
use crate::repository::formats::plain::PlainFile;
use crate::repository::references::imports::ImportIndex;
use crate::schema::protobuf::is_built_in_file;

const LOOK_UP: &str = "auto.register.schemas=false";
const NORMALIZE: &str = "normalize.schemas=true";
const REMOVE_JAVA_STRINGS: &str = "avro.remove.java.properties=true";
/// Otherwise Java writes an unset field as `null`, which its schema forbids.
const OMIT_NULLS: &str = "json.default.property.inclusion=NON_NULL";
const STRATEGY: &str = "value.subject.name.strategy=io.confluent.kafka.serializers.subject.";

#[derive(Default)]
pub struct Recipe {
    /// The formats that `normalize` lists.
    normalized: Vec<SchemaType>,
    has_unnormalized_protobuf: bool,
    groups: Vec<Group>,
}

/// Files whose producers have the same settings.
struct Group {
    title: &'static str,
    settings: Vec<String>,
    files: Vec<String>,
}

impl Recipe {
    pub fn new(schemas: &[SchemaFile], rules: &[SubjectRule], normalizes: impl Fn(SchemaType) -> bool) -> Recipe {
        let has = |format| schemas.iter().any(|schema| schema.body.schema_type == format);
        // Protobuf is listed even without a file, so that the first one is right.
        let is_listed = |format: &SchemaType| normalizes(*format) && (has(*format) || *format == SchemaType::Protobuf);
        let mut recipe = Recipe {
            normalized: [SchemaType::Avro, SchemaType::Json, SchemaType::Protobuf]
                .into_iter()
                .filter(is_listed)
                .collect(),
            has_unnormalized_protobuf: has(SchemaType::Protobuf) && !normalizes(SchemaType::Protobuf),
            ..Recipe::default()
        };
        let with_java_strings = files_with_java_strings(schemas);
        for schema in schemas {
            let (title, settings) =
                settings_for(schema, &with_java_strings, recipe.normalized.contains(&schema.body.schema_type));
            let settings: Vec<_> =
                settings.into_iter().map(str::to_owned).chain(subject_strategy(schema, rules)).collect();
            match recipe.groups.iter_mut().find(|group| group.title == title && group.settings == settings) {
                Some(group) => group.files.push(schema.name.clone()),
                None => recipe.groups.push(Group { title, settings, files: vec![schema.name.clone()] }),
            }
        }
        recipe
    }

    /// The line of registrar.yaml.
    pub fn normalize_line(&self) -> String {
        if self.normalized.is_empty() { "# normalize: [PROTOBUF]".to_owned() } else { normalize_line(&self.normalized) }
    }

    pub fn report(&self, adoption: Option<&Adoption>) -> Vec<String> {
        let mut lines = Vec::new();
        if !self.groups.is_empty() {
            lines.push(String::new());
            lines.push(
                "Settings for Java producers. In Kafka Streams, give them only to the serdes of output topics:".into(),
            );
        }
        for Group { title, settings, files } in &self.groups {
            lines.push(format!("  # {title}: {}", listed(files)));
            lines.extend(settings.iter().map(|setting| format!("  {setting}")));
        }
        if adoption.is_some() {
            lines.push(format!(
                "A build of an earlier text must keep the settings that registered it; add only {LOOK_UP}."
            ));
        }
        let mut steps = Vec::new();
        if self.has_unnormalized_protobuf {
            let formats = [&self.normalized[..], &[SchemaType::Protobuf]].concat();
            steps.push(format!("Set {} in registrar.yaml, and register again.", normalize_line(&formats)));
        }
        steps.extend(adoption.and_then(Adoption::first_apply));
        if !steps.is_empty() {
            steps.push(
                "Then give the producers these settings, at the latest with the next edit of their schema.".into(),
            );
            lines.push(String::new());
            lines.push("These settings need new versions first. Running producers keep finding the old ones:".into());
            lines.extend((1..).zip(steps).map(|(number, step)| format!("  {number}. {step}")));
        }
        lines
    }
}

fn normalize_line(formats: &[SchemaType]) -> String {
    format!("normalize: [{}]", formats.iter().map(ToString::to_string).collect::<Vec<_>>().join(", "))
}

/// The names of the files that have `avro.java.string` themselves, or in a type that they use.
fn files_with_java_strings(schemas: &[SchemaFile]) -> HashSet<&str> {
    let mut found = HashSet::new();
    let mut next: Vec<_> = schemas.iter().filter(|schema| has_java_strings(&schema.body.text)).collect();
    while let Some(used) = next.pop() {
        if found.insert(&*used.name) {
            next.extend(schemas.iter().filter(|user| {
                user.body.uses.difference(&user.body.defines).any(|name| used.body.defines.contains(name))
            }));
        }
    }
    found
}

fn settings_for(
    schema: &SchemaFile,
    with_java_strings: &HashSet<&str>,
    is_normalized: bool,
) -> (&'static str, Vec<&'static str>) {
    let text = schema.body.text.trim_start();
    match schema.body.schema_type {
        SchemaType::Protobuf => ("Protobuf", vec![LOOK_UP, NORMALIZE]),
        // A class without `@Schema` sends a schema that is derived from its fields, which no lookup finds.
        SchemaType::Json => {
            ("JSON Schema", vec![LOOK_UP, "use.latest.version=true", "latest.compatibility.strict=false", OMIT_NULLS])
        }
        SchemaType::Avro if text.starts_with('[') => {
            ("A union, where ID is the id that apply prints for the build's commit", vec![LOOK_UP, "use.schema.id=ID"])
        }
        SchemaType::Avro => {
            let mut settings = vec![LOOK_UP];
            settings.extend((!with_java_strings.contains(&*schema.name)).then_some(REMOVE_JAVA_STRINGS));
            settings.extend(is_normalized.then_some(NORMALIZE));
            ("Avro", settings)
        }
    }
}

/// The setting for a file whose known subject is named after its record.
fn subject_strategy(schema: &SchemaFile, rules: &[SubjectRule]) -> Option<String> {
    let record = schema.body.record.as_ref()?;
    let mut known = rules.iter().filter(|rule| rule.path == schema.name && !rule.needs_review);
    match known.find_map(|rule| rule.subject.strip_suffix(record))? {
        "" => Some(format!("{STRATEGY}RecordNameStrategy")),
        topic => topic.ends_with('-').then(|| format!("{STRATEGY}TopicRecordNameStrategy")),
    }
}

/// The path under which each Protobuf file is imported. `root_of` returns a file's include directory.
pub fn import_paths<'a>(files: &[File], root_of: impl Fn(&Path) -> &'a Path) -> HashMap<PathBuf, String> {
    let as_plain = |File { path, body }: &File| {
        let body = body.clone().filter(|body| body.schema_type == SchemaType::Protobuf)?;
        Some(PlainFile { path: path.clone(), name: relative_path_text(path, root_of(path)), part: None, body })
    };
    let protobuf: Vec<_> = files.iter().filter_map(as_plain).collect();
    let index = ImportIndex::new(&Vec::from_iter(&protobuf), &[]);
    let references = protobuf.iter().flat_map(|file| index.resolve_references(file).0);
    references.map(|(import, file)| (file.path.clone(), import)).collect()
}

/// Whether a file is a copy of one such as `google/type/date.proto`. Serializers send no reference to it.
pub fn is_built_in_copy(path: &Path) -> bool {
    path.ancestors().any(|root| is_built_in_file(&relative_path_text(path, root)))
}
