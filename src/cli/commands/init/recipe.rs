//! How a project registers each format, and the client settings that go with that. No IO.

use std::collections::{HashMap, HashSet};
use std::path::{Path, PathBuf};

use super::adoption::Adoption;
use super::clients::{self, CLIENTS, Client, JAVA, LOOK_UP, NORMALIZE, REMOVE_JAVA_STRINGS, Schemas};
use super::matching::SchemaFile;
use super::rules::SubjectRule;
use super::shared_types::Usages;
use super::survey::{File, relative_path_text};
use crate::api::{Level, SchemaType};
use crate::compat::diff::listed;
use crate::policy;
use crate::reconcile::producer::java_strings::has_java_strings;
use crate::repository::formats::plain::PlainFile;
use crate::repository::references::imports::ImportIndex;
use crate::repository::resources::resource::Usage;
use crate::schema::protobuf::is_built_in_file;

const STRATEGY: &str = "value.subject.name.strategy=io.confluent.kafka.serializers.subject.";

const IMAGE_FILES: [&str; 2] = ["Dockerfile", "Containerfile"];

#[derive(Default)]
pub struct Recipe {
    /// The formats that `normalize` lists.
    normalized: Vec<SchemaType>,
    has_unnormalized_protobuf: bool,
    /// Whether a lookup by text may find a Protobuf schema.
    may_look_up_protobuf: bool,
    references_avro_types: bool,
    /// The files that are only registered inside others.
    inlined_files: Vec<String>,
    /// The JSON Schema files with an object that allows undeclared properties by default.
    open_models: Vec<String>,
    /// Whether the repository has the build file of an application.
    has_applications: bool,
    needs_no_lookups: bool,
    /// The clients of the languages whose builds use Kafka, or else of all languages, each with its settings.
    clients: Vec<(&'static Client, Vec<Group>)>,
}

/// What shows the languages of a repository.
pub struct Builds<'a> {
    /// The names of all its files.
    pub file_names: HashSet<&'a str>,
    /// The names of the build files that mention Kafka or Confluent.
    pub with_kafka: HashSet<&'a str>,
    /// Whether it has a buf module, or a template for `buf generate`.
    pub uses_buf: bool,
}

/// Files whose clients have the same settings.
struct Group {
    title: &'static str,
    settings: Vec<String>,
    files: Vec<String>,
}

impl Recipe {
    pub fn new(
        schemas: &[SchemaFile],
        rules: &[SubjectRule],
        usages: &Usages,
        normalizes: impl Fn(SchemaType) -> bool,
        references_avro_types: bool,
        builds: &Builds<'_>,
        may_be_confluent: bool,
    ) -> Recipe {
        let has = |format| schemas.iter().any(|schema| schema.body.schema_type == format);
        // Without any file the format is open, and the first one should be right.
        let may_have = |format| has(format) || schemas.is_empty();
        let is_listed = |format: &SchemaType| normalizes(*format) && may_have(*format);
        let may_look_up_protobuf = may_be_confluent && !builds.uses_buf;
        let mut recipe = Recipe {
            normalized: [SchemaType::Avro, SchemaType::Json, SchemaType::Protobuf]
                .into_iter()
                .filter(is_listed)
                .collect(),
            has_unnormalized_protobuf: may_look_up_protobuf
                && has(SchemaType::Protobuf)
                && !normalizes(SchemaType::Protobuf),
            may_look_up_protobuf,
            references_avro_types: references_avro_types && has(SchemaType::Avro),
            ..Recipe::default()
        };
        let with_build_file = |names: &HashSet<&str>| -> Vec<_> {
            CLIENTS.into_iter().filter(|client| client.build_files.iter().any(|name| names.contains(name))).collect()
        };
        let all = with_build_file(&builds.file_names);
        recipe.has_applications = !all.is_empty() || IMAGE_FILES.iter().any(|name| builds.file_names.contains(name));
        recipe.needs_no_lookups = !all.is_empty() && all.iter().all(|client| !client.looks_up);
        let candidates = [with_build_file(&builds.with_kafka), all, vec![&JAVA]];
        let clients = candidates.into_iter().find(|clients| !clients.is_empty()).unwrap_or_default();
        let names = schemas.iter().map(|schema| &schema.name);
        recipe.inlined_files = names.filter(|name| usages.of(name) == Usage::Part).cloned().collect();
        recipe.inlined_files.sort();
        recipe.open_models =
            schemas.iter().filter(|schema| is_open_model(schema)).map(|open| open.name.clone()).collect();
        recipe.clients = clients.into_iter().map(|client| (client, recipe.groups(client, schemas, rules))).collect();
        recipe
    }

    fn groups(&self, client: &Client, schemas: &[SchemaFile], rules: &[SubjectRule]) -> Vec<Group> {
        let with_java_strings = files_with_java_strings(schemas);
        let written: Vec<_> =
            schemas.iter().filter(|schema| self.inlined_files.binary_search(&schema.name).is_err()).collect();
        let mut groups = Vec::<Group>::new();
        for recipe in client.recipes {
            let is_normalized = self.normalized.contains(&recipe.format);
            for schema in written.iter().filter(|schema| self.is_for(recipe, schema)) {
                let mut settings: Vec<_> = recipe.lines.iter().map(|line| (*line).to_owned()).collect();
                if recipe.lines.contains(&REMOVE_JAVA_STRINGS) {
                    settings.retain(|line| line != REMOVE_JAVA_STRINGS || !with_java_strings.contains(&*schema.name));
                    settings.extend(is_normalized.then(|| NORMALIZE.to_owned()));
                }
                let (strategy, comment) = (subject_strategy(schema, rules), client.comment);
                if client.language == JAVA.language {
                    settings.extend(strategy);
                } else if strategy.is_some() {
                    settings.push(format!(
                        "{comment} This subject is named after its record, so replace the topic strategy."
                    ));
                } else if is_union(schema) {
                    settings.push(format!("{comment} A union needs more; see \"Unions\" in the clients guide."));
                }
                match groups.iter_mut().find(|group| group.title == recipe.title && group.settings == settings) {
                    Some(group) => group.files.push(schema.name.clone()),
                    None => groups.push(Group { title: recipe.title, settings, files: vec![schema.name.clone()] }),
                }
            }
        }
        groups
    }

    fn is_for(&self, recipe: &clients::Recipe, schema: &SchemaFile) -> bool {
        schema.body.schema_type == recipe.format
            && match recipe.schemas {
                Schemas::All => true,
                Schemas::Unions => is_union(schema),
                Schemas::ExceptUnions => !is_union(schema),
                Schemas::FromProtocOnConfluent => self.may_look_up_protobuf,
            }
    }

    /// Whether commits probably change a schema together with its producer.
    pub fn has_applications(&self) -> bool {
        self.has_applications
    }

    /// Whether every producer is given its id, so that no lookup of the registry matters.
    pub fn needs_no_lookups(&self) -> bool {
        self.needs_no_lookups
    }

    pub fn has_open_models(&self) -> bool {
        !self.open_models.is_empty()
    }

    pub fn references_avro_types(&self) -> bool {
        self.references_avro_types
    }

    /// The line of registrar.yaml.
    pub fn normalize_line(&self) -> Option<String> {
        (!self.normalized.is_empty()).then(|| normalize_line(&self.normalized))
    }

    pub fn report(&self, adoption: Option<&Adoption>) -> Vec<String> {
        let mut lines = Vec::new();
        if adoption.is_none() && !self.inlined_files.is_empty() {
            lines.push(format!(
                "Shared types without a subject: {}. If a producer writes one by itself, give it a rule.",
                listed(&self.inlined_files)
            ));
        }
        if adoption.is_none() && self.has_open_models() {
            lines.push(format!(
                "Open models: {}. The registry would reject each new property. On Confluent, enable compatibilityPolicy: \
                 LENIENT in registrar.yaml. Elsewhere, set additionalProperties: false before the first version.",
                listed(&self.open_models)
            ));
        }
        for (client, groups) in self.clients.iter().filter(|(_, groups)| !groups.is_empty()) {
            lines.push(String::new());
            lines
                .push(format!("Settings for {}, run with {}. {}", client.language, client.library, client.explanation));
            for Group { title, settings, files } in groups {
                lines.push(format!("  {} {title}: {}", client.comment, listed(files)));
                lines.extend(settings.iter().map(|setting| format!("  {setting}")));
            }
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

fn is_open_model(schema: &SchemaFile) -> bool {
    let version = || policy::Version {
        name: String::new(),
        schema_type: SchemaType::Json,
        text: (*schema.body.text).into(),
        is_from_idl: false,
        imports: Vec::new(),
        tags: Default::default(),
    };
    let is_key = schema.path.file_stem().is_some_and(|stem| stem.to_string_lossy().ends_with("-key"));
    schema.body.schema_type == SchemaType::Json
        && !is_key
        && policy::first_version_advice(&version(), &[Level::Backward]).is_some()
}

fn is_union(schema: &SchemaFile) -> bool {
    schema.body.text.trim_start().starts_with('[')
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
