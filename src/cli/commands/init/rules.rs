//! The rules that give a new project's files their subjects, levels and formats. No IO.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use wildmatch::WildMatch;

use super::matching::SchemaFile;
use super::shared_types::Usages;
use crate::api::{Level, SchemaType};
use crate::repository::paths;
use crate::repository::project::{RuleReference, names_a_subject};
use crate::repository::resources::resource::Usage;

/// The most files that get their own subject rule. More rules would make registrar.yaml hard to read.
const MAX_FILES_WITH_RULES: usize = 50;

/// A schema file of the project.
pub struct Member {
    /// Its path below the project's directory.
    pub path: String,
    /// Its path below its include directory.
    pub name: String,
    /// None for Avro IDL, and for a file that cannot be decoded.
    pub schema_type: Option<SchemaType>,
    /// The subjects that it has already.
    pub subjects: Vec<String>,
    /// The path under which Protobuf files import it.
    pub import_path: Option<String>,
    pub usage: Usage,
}

impl Member {
    /// Whether neither its name, a build file nor an import gives it a subject.
    pub fn lacks_subject(&self) -> bool {
        let stem = Path::new(&self.path).file_stem().unwrap_or_default().to_string_lossy();
        self.schema_type.is_some() && self.subjects.is_empty() && !self.is_shared_type() && !names_a_subject(&stem)
    }

    fn is_shared_type(&self) -> bool {
        self.import_path.is_some() || self.usage != Usage::Subject
    }
}

pub struct SubjectRule {
    pub path: String,
    pub subject: String,
    pub level: Option<Level>,
    pub references: Vec<RuleReference>,
    /// Whether the subject is only the file's path, because nothing shows a better one.
    pub needs_review: bool,
}

/// One rule for each subject that differs from the default, has a level, or is worth a review.
pub fn subject_rules(members: &[Member], levels: &BTreeMap<String, Level>) -> Vec<SubjectRule> {
    let mut rules = Vec::new();
    let mut taken = BTreeSet::new();
    for member in members.iter().filter(|member| member.schema_type.is_some() && member.usage != Usage::Part) {
        let stem = Path::new(&member.path).file_stem().unwrap_or_default().to_string_lossy();
        let default = if names_a_subject(&stem) { stem.to_string() } else { member.name.clone() };
        let needs_review = !names_a_subject(&stem) && !member.is_shared_type() && members.len() <= MAX_FILES_WITH_RULES;
        let mut subjects = member.subjects.clone();
        if subjects.is_empty() && (member.import_path.is_none() || names_a_subject(&stem)) {
            subjects.push(default.clone());
        }
        // Serializers look up an import under its path, and references lead to a file's first subject.
        if let Some(import) = &member.import_path {
            subjects.retain(|subject| subject != import);
            subjects.insert(0, import.clone());
        }
        for wanted in &subjects {
            let subject = if taken.insert(wanted.clone()) { wanted } else { &member.path };
            let level = levels.get(subject).copied();
            if *subject != default || subjects.len() > 1 || level.is_some() || needs_review {
                rules.push(SubjectRule {
                    path: member.path.clone(),
                    subject: subject.clone(),
                    level,
                    references: Vec::new(),
                    needs_review: needs_review && member.subjects.is_empty(),
                });
            }
        }
    }
    rules
}

/// A rule to review for each record of an IDL file that is not a part of another schema.
pub fn idl_rules(schemas: &[SchemaFile], usages: &Usages) -> Vec<SubjectRule> {
    let mut rules = Vec::new();
    for schema in schemas {
        let Some((_, record)) = schema.name.rsplit_once(".avdl#") else { continue };
        if usages.of(&schema.name) == Usage::Subject {
            rules.push(SubjectRule {
                path: schema.name.clone(),
                subject: record.to_owned(),
                level: None,
                references: Vec::new(),
                needs_review: true,
            });
        }
    }
    if rules.len() > MAX_FILES_WITH_RULES { Vec::new() } else { rules }
}

/// For each file without an extension, the widest glob that matches only files of its format. `others` are the paths of
/// the files that are no schemas.
pub fn format_rules(members: &[Member], others: &[String]) -> BTreeMap<String, SchemaType> {
    let mut rules = BTreeMap::new();
    let mut misleading = BTreeSet::new();
    for member in members.iter().filter(|member| Path::new(&member.path).extension().is_none()) {
        let Some(schema_type) = member.schema_type else { continue };
        let path = Path::new(&member.path);
        let pattern = paths::file_name(path).replace(|character: char| character.is_ascii_digit(), "?");
        let folder = paths::file_name(paths::parent(path));
        let mut is_exact = |glob: &String| {
            let matcher = WildMatch::new(glob);
            let of_other_format = members.iter().filter(|other| other.schema_type != Some(schema_type));
            let mut foreign = of_other_format.map(|other| &other.path).chain(others);
            let is_wrong =
                misleading.contains(glob) || (!rules.contains_key(glob) && foreign.any(|path| matcher.matches(path)));
            misleading.extend(is_wrong.then(|| glob.clone()));
            !is_wrong && matcher.matches(&member.path)
        };
        let globs = [
            format!("*/{pattern}"),
            format!("*/{folder}/{pattern}"),
            format!("{}/{pattern}", paths::parent(path).display()),
        ];
        let glob = globs.into_iter().find(&mut is_exact).unwrap_or_else(|| member.path.clone());
        rules.insert(glob, schema_type);
    }
    rules
}
