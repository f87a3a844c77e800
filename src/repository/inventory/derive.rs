//! Turns the plain files of one project into Schema resources. No IO.

use std::collections::{HashMap, HashSet};
use std::path::PathBuf;
use std::rc::Rc;

use serde_json::{Value, json};

use crate::api::Level;
use crate::repository::codes;
use crate::repository::formats::document::Document;
use crate::repository::formats::outline::SchemaFile;
use crate::repository::formats::plain::PlainFile;
use crate::repository::formats::validate::API_VERSION;
use crate::repository::paths;
use crate::repository::project::{Project, RuleReference, SubjectPlacement, resource_name};
use crate::repository::references::imports::ImportIndex;
use crate::repository::resources::resource::{Resource, Role, Source};

/// A plain schema file, with the data needed to build its resource.
pub struct ProjectMember {
    pub plain: Rc<PlainFile>,
    /// The file's name in messages.
    pub shown: String,
    pub role: Role,
    /// The files that its text comes from.
    pub inputs: Vec<PathBuf>,
}

/// One of the Schemas that a file becomes.
struct DerivedSubject<'a> {
    member: &'a ProjectMember,
    subject: String,
    level: Option<Level>,
    /// Whether the file's name stands in for a subject that needs a record name.
    lacks_record: bool,
    is_default: bool,
}

impl<'a> DerivedSubject<'a> {
    fn all_of(member: &'a ProjectMember, project: &Project) -> Vec<DerivedSubject<'a>> {
        let target = |SubjectPlacement { subject, level, is_default }| DerivedSubject {
            is_default,
            member,
            level,
            lacks_record: subject.is_none(),
            subject: subject.unwrap_or_else(|| member.plain.name.clone()),
        };
        project.placements(&member.plain).into_iter().map(target).collect()
    }
}

pub fn derive_resources(
    project: &Rc<Project>,
    members: &[ProjectMember],
    import_roots: &[PathBuf],
) -> Vec<Rc<Resource>> {
    let files: Vec<_> = members.iter().map(|member| &*member.plain).collect();
    let index = ImportIndex::new(&files, import_roots);
    let targets: Vec<_> = members.iter().flat_map(|member| DerivedSubject::all_of(member, project)).collect();
    let mut claims: HashMap<&str, Vec<&ProjectMember>> = HashMap::new();
    targets.iter().for_each(|target| claims.entry(&target.subject).or_default().push(target.member));

    // A file may share its subject with a copy, or with the JSON built from it. Such a duplicate is only compared.
    let is_duplicate = |member: &ProjectMember, subject: &str| {
        let is_source =
            |other: &&ProjectMember| member.plain.body.original.is_some() && other.plain.body.original.is_none();
        claims[subject].len() > 1 && (member.role == Role::Incidental || claims[subject].iter().any(is_source))
    };
    let name = |member: &ProjectMember, subject: &str| match is_duplicate(member, subject) {
        true => resource_name(&format!("{} {subject}", paths::display(&member.plain.path))),
        false => resource_name(subject),
    };
    // References lead to a file's first subject.
    let names: HashMap<_, _> =
        targets.iter().rev().map(|target| (target.member.plain.key(), name(target.member, &target.subject))).collect();
    let names_by_subject: HashMap<_, _> =
        targets.iter().map(|target| (&*target.subject, name(target.member, &target.subject))).collect();

    let inlined = inlined_types(&targets);

    let resource = |DerivedSubject { member, subject, level, lacks_record, is_default }: &DerivedSubject<'_>| {
        let (plain, body) = (&member.plain, &member.plain.body);
        let (references, problem) = index.resolve_references(plain);
        let found = references.into_iter().map(|(name, target)| (name, &*names[&target.key()])).collect();
        let references = references_as_json(found, project.references_of(plain), &names_by_subject);
        let acknowledged: Vec<_> = project
            .acknowledgements_of(subject)
            .filter(|entry| !codes::COMMAND_LINE_WARNINGS.contains(&&*entry.code))
            .collect();
        let value = json!({
            "apiVersion": API_VERSION,
            "kind": "Schema",
            "metadata": {"name": name(member, subject), "namespace": project.namespace},
            "spec": {
                "subject": subject,
                "schemaType": body.schema_type,
                "schema": *body.text,
                "references": Some(references).filter(|references| !references.is_empty()),
                "compatibility": level,
                "registryRef": project.registry_ref,
                "normalize": project.normalize.as_ref().and_then(|normalize| normalize.of(body.schema_type)),
                "override": project.override_of(subject),
                "acknowledge": Some(acknowledged).filter(|entries| !entries.is_empty()),
            },
        });
        let unnamed =
            || "it has no record name for {record}; correct the schema, or add a rule with another subject".to_owned();
        let source = Source {
            inputs: [&member.inputs[..], std::slice::from_ref(&project.file)].concat(),
            project: Some(project.clone()),
            plain: Some(plain.clone()),
            has_default_subject: *is_default,
            is_only_inlined: *is_default && plain.part.as_ref().is_some_and(|record| inlined.contains(record)),
            problem: problem.or_else(|| lacks_record.then(unnamed)),
            ..Source::new(&plain.path, if is_duplicate(member, subject) { Role::Incidental } else { member.role })
        };
        let file = SchemaFile { name: member.shown.clone(), text: body.text.clone(), original: body.original.clone() };
        Resource::new(Document::for_plain_file(value, file), source)
    };
    targets.iter().map(resource).collect()
}

/// The Avro types that a schema with a named subject defines, and that no schema references.
fn inlined_types<'a>(all: &[DerivedSubject<'a>]) -> HashSet<&'a String> {
    let named = all.iter().filter(|derived| !derived.is_default);
    let mut types: HashSet<_> = named.flat_map(|derived| &derived.member.plain.body.defines).collect();
    for body in all.iter().map(|derived| &derived.member.plain.body) {
        for referenced in body.uses.difference(&body.defines) {
            types.remove(referenced);
        }
    }
    types
}

/// `found` has the references in a text, each with its Schema's name. `declared` renames them, or adds to them.
fn references_as_json(
    found: Vec<(String, &str)>,
    declared: &[RuleReference],
    schemas_by_subject: &HashMap<&str, String>,
) -> Vec<Value> {
    // Use `follow: Always`: the files of one commit are compiled together, so their versions must move together.
    let to_schema = |name: &str, schema: &str| json!({"name": name, "schemaRef": {"name": schema}, "follow": "Always"});
    let schema_of = |reference: &RuleReference| schemas_by_subject.get(&*reference.subject).map(String::as_str);
    let is_replaced = |(name, schema): &&(String, &str)| {
        declared.iter().any(|reference| reference.name == *name || schema_of(reference) == Some(schema))
    };
    let kept = found.iter().filter(|reference| !is_replaced(reference)).map(|(name, schema)| to_schema(name, schema));
    let declared = declared.iter().map(|reference| match schema_of(reference) {
        Some(schema) => to_schema(&reference.name, schema),
        None => json!({"name": reference.name, "subject": reference.subject, "version": "latest"}),
    });
    kept.chain(declared).collect()
}
