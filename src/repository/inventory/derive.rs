//! Turns the plain files of one project into Schemas, and into the SubjectConfigs that their settings need.

use std::cell::LazyCell;
use std::collections::{HashMap, HashSet};
use std::path::PathBuf;
use std::rc::Rc;

use serde_json::{Value, json};

use super::missing_imports::{self, ImportCandidates};
use super::usage::{Candidate, usages};
use crate::api::{Acknowledgement, Adoption, Level, SchemaType};
use crate::codes::Code;
use crate::repository::formats::document::Document;
use crate::repository::formats::outline::SchemaFile;
use crate::repository::formats::plain::{PlainFile, ResolvedReferences};
use crate::repository::formats::validate::API_VERSION;
use crate::repository::paths;
use crate::repository::project::{AvroTypes, Project, RuleReference, SubjectPlacement, resource_name};
use crate::repository::references::imports::ImportIndex;
use crate::repository::references::inline::InlineError;
use crate::repository::resources::resource::{Resource, ResourceSource, Role, Usage};
use crate::repository::tree::Tree;

/// The limit of the CRD on `spec.references`.
const MAX_REFERENCES: usize = 100;

const NO_RECORD_NAME: &str =
    "it has no record name for {record}; correct the schema, or add a rule with another subject";

/// A plain schema file, with the data needed to build its resource.
#[derive(Clone)]
pub struct ProjectMember {
    pub plain: Rc<PlainFile>,
    /// The file's name in messages.
    pub display_name: String,
    pub role: Role,
    /// The files that its text comes from.
    pub inputs: Vec<PathBuf>,
    /// Why its shared types cannot be written out.
    pub problem: Option<InlineError>,
}

impl ProjectMember {
    fn is_too_large(&self) -> bool {
        matches!(self.problem, Some(InlineError::TooLarge(_)))
    }
}

/// One of the Schemas that a file becomes.
struct DerivedSubject<'a> {
    member: &'a ProjectMember,
    subject: String,
    level: Option<Level>,
    /// Whether the subject's template has `{record}`, but the schema has no record name. `subject` is then the file
    /// name.
    lacks_record: bool,
    /// Whether no rule or template names the subject.
    is_default: bool,
    /// Whether another file has the same subject and takes precedence. This one is only checked for breaking changes.
    is_duplicate: bool,
    usage: Usage,
}

impl<'a> DerivedSubject<'a> {
    fn all_of(member: &'a ProjectMember, project: &Project) -> Vec<DerivedSubject<'a>> {
        let mut all = Vec::new();
        for SubjectPlacement { subject, level, is_default } in project.placements(&member.plain) {
            let lacks_record = subject.is_none();
            let subject = subject.unwrap_or_else(|| member.plain.name.clone());
            let usage = Usage::Subject;
            all.push(DerivedSubject { member, subject, level, lacks_record, is_default, is_duplicate: false, usage });
        }
        all
    }

    fn resource_name(&self) -> String {
        if self.is_duplicate {
            resource_name(&format!("{} {}", paths::display(&self.member.plain.path), self.subject))
        } else {
            resource_name(&self.subject)
        }
    }

    /// Builds the manifest of the Schema.
    fn document(&self, project: &Project, references: Vec<Value>) -> Document {
        let body = &self.member.plain.body;
        // Warnings that only the CLI gives mean nothing to the operator, so they stay out of the manifest.
        let mut acknowledged: Vec<_> = project
            .acknowledgements_of(&self.subject)
            .filter(|entry| !entry.code().is_some_and(Code::is_command_line_warning))
            .collect();
        let has_avro_references = body.schema_type == SchemaType::Avro && !references.is_empty();
        if has_avro_references && project.avro_types == Some(AvroTypes::References) {
            let reason = "registrar.yaml has avroTypes: References".to_owned();
            acknowledged.push(Acknowledgement { code: Code::SharedTypeChanged.to_string(), path: None, reason });
        }
        // A subject with the name of a part may be another team's, and its text may differ only by additions.
        let adoption = project.adoption.filter(|adoption| self.usage != Usage::Part || *adoption == Adoption::Update);
        let value = json!({
            "apiVersion": API_VERSION,
            "kind": "Schema",
            "metadata": {"name": self.resource_name(), "namespace": project.namespace},
            "spec": {
                "subject": self.subject,
                "schemaType": body.schema_type,
                "schema": *body.text,
                "references": Some(references).filter(|references| !references.is_empty()),
                "compatibility": self.level,
                "registryRef": project.registry_ref,
                "normalize": project.normalize.as_ref().and_then(|normalize| normalize.of(body.schema_type)),
                "driftPolicy": project.drift_policy,
                "readyWhen": project.ready_when,
                "adoption": adoption,
                "override": project.override_of(&self.subject),
                "acknowledge": Some(acknowledged).filter(|entries| !entries.is_empty()),
            },
        });
        self.in_file(value)
    }

    fn in_file(&self, manifest: Value) -> Document {
        let body = &self.member.plain.body;
        let name = self.member.display_name.clone();
        Document::for_plain_file(
            manifest,
            SchemaFile { name, text: body.text.clone(), original: body.original.clone() },
        )
    }

    /// Builds the SubjectConfig for `compatibilityPolicy`, which a Schema cannot declare.
    fn subject_config(&self, project: &Rc<Project>) -> Option<Rc<Resource>> {
        let ProjectMember { plain, role, .. } = self.member;
        let policy = project.compatibility_policy_of(plain)?;
        if self.is_duplicate || *role == Role::Incidental {
            return None;
        }
        let manifest = json!({
            "apiVersion": API_VERSION,
            "kind": "SubjectConfig",
            "metadata": {"name": self.resource_name(), "namespace": project.namespace},
            "spec": {"subject": self.subject, "registryRef": project.registry_ref, "compatibilityPolicy": policy},
        });
        let source = ResourceSource { project: Some(project.clone()), ..ResourceSource::new(&plain.path, *role) };
        Some(Resource::new(self.in_file(manifest), source))
    }

    /// Describes where the Schema comes from.
    fn source(&self, project: &Rc<Project>, reference_problem: Option<String>) -> ResourceSource {
        let plain = &self.member.plain;
        let role = if self.is_duplicate { Role::Incidental } else { self.member.role };
        let problem = match self.member.problem.as_ref().map(InlineError::to_string).or(reference_problem) {
            None if self.lacks_record => Some(NO_RECORD_NAME.to_owned()),
            problem => problem,
        };
        ResourceSource {
            inputs: [&self.member.inputs[..], std::slice::from_ref(&project.file)].concat(),
            project: Some(project.clone()),
            plain: Some(plain.clone()),
            has_default_subject: self.is_default,
            usage: self.usage,
            problem,
            is_too_large: self.member.is_too_large(),
            ..ResourceSource::new(&plain.path, role)
        }
    }
}

/// Builds a Schema for each subject of each member, with the references between them. `has_manifest` says whether a
/// Schema of some name was generated before. `tree` is searched only for what an error can name.
pub fn derive_resources(
    project: &Rc<Project>,
    members: &[ProjectMember],
    import_roots: &[PathBuf],
    has_manifest: impl Fn(&str) -> bool,
    tree: &dyn Tree,
) -> Vec<Rc<Resource>> {
    let files: Vec<_> = members.iter().map(|member| &*member.plain).collect();
    let index = ImportIndex::new(&files, import_roots);
    let mut subjects: Vec<_> = members.iter().flat_map(|member| DerivedSubject::all_of(member, project)).collect();
    let resolved: Vec<_> = subjects.iter().map(|derived| index.resolve_references(&derived.member.plain)).collect();
    mark_usage(&mut subjects, &resolved, project, has_manifest);
    mark_duplicates(&mut subjects);

    let mut names_by_file = HashMap::new();
    let mut names_by_subject = HashMap::new();
    for derived in &subjects {
        // References lead to a file's first subject.
        names_by_file.entry(derived.member.plain.key()).or_insert_with(|| derived.resource_name());
        names_by_subject.insert(derived.subject.as_str(), derived.resource_name());
    }

    let candidates =
        LazyCell::new(|| ImportCandidates::new(subjects.iter().map(|one| (&*one.member.plain, &*one.subject))));
    let mut neighbours = missing_imports::AvroNeighbours::new(&files, tree);
    let mut resources = Vec::new();
    for (derived, (imports, problem)) in subjects.iter().zip(resolved) {
        let plain = &derived.member.plain;
        let missing = missing_imports::of(plain, project, &imports);
        let import_remedy = if !missing.is_empty() {
            candidates.remedy(plain, project, &missing, |file| tree.has_file(file))
        } else if project.references_of(plain).is_empty() {
            neighbours.remedy(plain)
        } else {
            None
        };
        // Otherwise each user of a type that is too large would be parsed with it.
        let imports = imports.into_iter().filter(|_| !derived.member.is_too_large());
        let found = imports.map(|(name, target)| (name, names_by_file[&target.key()].as_str())).collect();
        let mut references = references_as_json(found, project.references_of(plain), &names_by_subject);
        let too_many = (references.len() > MAX_REFERENCES).then(|| {
            format!(
                "it needs {} references, and at most {MAX_REFERENCES} are possible; merge some of the files",
                references.len()
            )
        });
        // Otherwise the CRD's limit would be reported first.
        references.truncate(MAX_REFERENCES);
        let source = ResourceSource { import_remedy, ..derived.source(project, problem.or(too_many)) };
        resources.push(Resource::new(derived.document(project, references), source));
        resources.extend(derived.subject_config(project));
    }
    resources
}

/// `resolved` has the references in the text of each subject.
fn mark_usage(
    subjects: &mut [DerivedSubject<'_>],
    resolved: &[ResolvedReferences<'_>],
    project: &Project,
    has_manifest: impl Fn(&str) -> bool,
) {
    let referenced_files: HashSet<_> =
        resolved.iter().flat_map(|(imports, _)| imports).map(|(_, target)| target.key()).collect();
    let declared = subjects.iter().flat_map(|derived| project.references_of(&derived.member.plain));
    let referenced_subjects: HashSet<_> = declared.map(|reference| &reference.subject).collect();
    let candidates: Vec<_> = subjects
        .iter()
        .map(|derived| Candidate {
            plain: &derived.member.plain,
            inputs: &derived.member.inputs,
            has_default_subject: derived.is_default,
            is_referenced: referenced_files.contains(&derived.member.plain.key())
                || referenced_subjects.contains(&derived.subject),
        })
        .collect();
    for (derived, usage) in subjects.iter_mut().zip(usages(&candidates)) {
        let keeps_manifest = usage == Usage::Part && has_manifest(&derived.resource_name());
        derived.usage = if keeps_manifest { Usage::PartWithManifest } else { usage };
    }
}

/// Marks the files that give way where several share a subject: a stray copy outside `include`, the IDL or YAML file
/// next to the JSON that was built from it, or a part, which needs no subject.
fn mark_duplicates(subjects: &mut [DerivedSubject<'_>]) {
    let mut by_subject: HashMap<String, Vec<(&ProjectMember, Usage)>> = HashMap::new();
    for derived in subjects.iter() {
        by_subject.entry(derived.subject.clone()).or_default().push((derived.member, derived.usage));
    }

    let is_converted = |member: &ProjectMember| member.plain.body.is_translated();
    for derived in subjects {
        let sharing = &by_subject[&derived.subject];
        let is_manifest_of_another = sharing.iter().any(|(_, usage)| *usage != Usage::PartWithManifest);
        if derived.usage == Usage::PartWithManifest && is_manifest_of_another {
            derived.usage = Usage::Part;
        }
        let has_built_json = is_converted(derived.member) && sharing.iter().any(|(other, _)| !is_converted(other));
        let gives_way = derived.member.role == Role::Incidental || has_built_json || derived.usage == Usage::Part;
        derived.is_duplicate = sharing.len() > 1 && gives_way;
    }
}

/// Builds `spec.references`. `found` has the references in a text, each with its Schema's name.
/// `declared` are those in registrar.yaml, which rename them or add to them.
fn references_as_json(
    found: Vec<(String, &str)>,
    declared: &[RuleReference],
    schemas_by_subject: &HashMap<&str, String>,
) -> Vec<Value> {
    // Use `follow: Always`: the files of one commit are compiled together, so their versions must move together.
    let to_schema = |name: &str, schema: &str| json!({"name": name, "schemaRef": {"name": schema}, "follow": "Always"});
    let schema_of = |reference: &RuleReference| schemas_by_subject.get(&*reference.subject).map(String::as_str);

    let mut references = Vec::new();
    for (name, schema) in found {
        let is_replaced =
            declared.iter().any(|reference| reference.name == name || schema_of(reference) == Some(schema));
        if !is_replaced {
            references.push(to_schema(&name, schema));
        }
    }
    for reference in declared {
        references.push(match schema_of(reference) {
            Some(schema) => to_schema(&reference.name, schema),
            None => json!({"name": reference.name, "subject": reference.subject, "version": "latest"}),
        });
    }
    references
}
