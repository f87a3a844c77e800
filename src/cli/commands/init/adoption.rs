//! What `init --registry` has found, as rules for registrar.yaml and as a report.

use std::collections::{BTreeSet, HashSet};
use std::path::{Path, PathBuf};

use super::matching::{Match, Normalization, RegisteredSubject, RegistryMatch, SchemaFile, place};
use super::registered::{self, RegistryContents};
use super::rules::SubjectRule;
use crate::api::{Level, SchemaType};
use crate::cli::connect::{RegistryFlags, warn_if_subjects_may_be_hidden};
use crate::gate::remote::block_on;
use crate::reconcile::producer::java_strings::NEEDS_JAVA_STRINGS;
use crate::registry::StoredReference;
use crate::repository::error::CommandError;
use crate::repository::project::{RuleReference, names_a_subject};
use crate::schema::protobuf::is_built_in_file;

/// The most lines of one list in the report. A shared registry has thousands of other teams' subjects.
const MAX_LISTED: usize = 50;

/// The registry that `init` compares the files with.
pub struct RegistrySource<'a> {
    pub flags: &'a RegistryFlags,
    /// The globs of `--subject`.
    pub patterns: &'a [String],
}

pub struct Adoption {
    files: Vec<SchemaFile>,
    placements: Vec<RegistryMatch>,
    registered: RegistryContents,
    /// The subjects that have a source.
    placed_subjects: HashSet<String>,
}

impl Adoption {
    pub fn find(source: &RegistrySource<'_>, files: Vec<SchemaFile>) -> Result<Adoption, CommandError> {
        let (registered, placements) = block_on(async {
            let session = source.flags.connect().await?.session;
            let registered = registered::read(&session, source.patterns, &files).await?;
            let placements = place(&files, &registered.subjects, &registered.matches);
            if placements.iter().any(|placement| matches!(placement, RegistryMatch::Unregistered)) {
                warn_if_subjects_may_be_hidden(&session.connection);
            }
            Ok::<_, CommandError>((registered, placements))
        })?;
        if placements.iter().all(|placement| matches!(placement, RegistryMatch::Unregistered)) {
            let of_streams = registered.of_streams.first().map_or_else(String::new, |subject| {
                format!(
                    "; {subject:?} looks like a subject of Kafka Streams, and counts only if --subject names it exactly"
                )
            });
            return Err(CommandError::Usage(format!(
                "none of the {} schema files has the content of a version in the registry's {} selected subjects; check \
                 --registry and --subject, or run init without them{of_streams}",
                files.len(),
                registered.subjects.len()
            )));
        }
        let sources = placements
            .iter()
            .filter_map(|placement| if let RegistryMatch::Source(own) = placement { Some(own) } else { None });
        let placed_subjects = sources.flatten().map(|found| registered.subjects[found.subject].name.clone()).collect();
        Ok(Adoption { files, placements, registered, placed_subjects })
    }

    fn placed_files(&self) -> impl Iterator<Item = (&SchemaFile, &RegistryMatch)> {
        self.files.iter().zip(&self.placements)
    }

    /// The files that belong to the project, and those that the registry speaks against.
    pub fn kept_and_left_out(&self) -> (HashSet<&Path>, BTreeSet<&PathBuf>) {
        let kept = self.placed_files().filter(|(_, placement)| placement.is_kept());
        let kept: HashSet<_> = kept.map(|(file, _)| file.path.as_path()).collect();
        let left_out = self.files.iter().map(|file| &file.path).filter(|path| !kept.contains(path.as_path())).collect();
        (kept, left_out)
    }

    /// Each match of a file with a subject whose source it is.
    fn sources(&self) -> impl Iterator<Item = (&Match, &RegisteredSubject)> {
        let matches = self.placements.iter().flat_map(|placement| match placement {
            RegistryMatch::Source(own) => &own[..],
            _ => &[],
        });
        matches.map(|found| (found, &self.registered.subjects[found.subject]))
    }

    /// Whether the project can normalize a format without a new version, and has a reason to.
    pub fn normalizes(&self, format: SchemaType) -> bool {
        let has = |setting| {
            self.sources().any(|(_, subject)| (subject.schema_type, subject.normalization) == (format, setting))
        };
        !has(Normalization::Off) && (has(Normalization::On) || format == SchemaType::Protobuf)
    }

    /// Whether none of the files' Avro subjects has references, so that the project can write shared types into each text.
    pub fn inlines_avro_types(&self) -> bool {
        self.sources().all(|(_, subject)| subject.schema_type != SchemaType::Avro || subject.references.is_empty())
    }

    /// Whether a subject has the text of a file's generated class, and `apply` would register another.
    fn has_only_generated_text(&self, found: &Match) -> bool {
        let subject = &self.registered.subjects[found.subject];
        subject.generated_from.contains(&found.file) && (subject.has_java_strings || !self.inlines_avro_types())
    }

    /// The step for files that are registered only as the text of their generated classes.
    pub fn first_apply(&self) -> Option<String> {
        if !self.sources().any(|(found, _)| self.has_only_generated_text(found)) {
            return None;
        }
        let has_inlined_files = self.placements.iter().any(|placement| matches!(placement, RegistryMatch::Used));
        let (flag, reason) = if has_inlined_files && !self.inlines_avro_types() {
            (" --new-registry", " The second flag confirms that the inlined types never had subjects.")
        } else {
            (" --against-git HEAD", "")
        };
        Some(format!(
            "Commit and push, and run schema-registrar apply --adopt{flag} --registry URL once, to register the files' own texts, also if \
             you use the operator.{reason}"
        ))
    }

    pub fn is_on_confluent(&self) -> bool {
        self.registered.is_confluent
    }

    /// The level that subjects inherit, unless `check` assumes it anyway.
    pub fn global_level(&self) -> Option<Level> {
        self.registered.global_level.filter(|level| *level != Level::Backward)
    }

    /// A rule for each subject of the files that `is_included` selects, unless the file's name says it all.
    pub fn rules(&self, is_included: impl Fn(&Path) -> bool) -> Vec<SubjectRule> {
        let mut rules = Vec::new();
        for (file, placement) in self.placed_files().filter(|(file, _)| is_included(&file.path)) {
            let RegistryMatch::Source(own) = placement else { continue };
            let stem = file.path.file_stem().unwrap_or_default().to_string_lossy();
            for subject in own.iter().map(|found| &self.registered.subjects[found.subject]) {
                let is_default = own.len() == 1 && names_a_subject(&stem) && stem == subject.name;
                let references = self.references_for_rule(file, subject);
                if !is_default || subject.level.is_some() || !references.is_empty() {
                    rules.push(SubjectRule {
                        path: file.name.clone(),
                        subject: subject.name.clone(),
                        level: subject.level,
                        references,
                        needs_review: false,
                    });
                }
            }
        }
        rules
    }

    fn has_source(&self, subject: &str) -> bool {
        self.placed_subjects.contains(subject)
    }

    /// A subject's references, unless its file's text shows them all. The registry's lookup depends on their order, so
    /// a rule lists either all or none.
    fn references_for_rule(&self, file: &SchemaFile, subject: &RegisteredSubject) -> Vec<RuleReference> {
        let is_found = |reference: &StoredReference| {
            let is_named_by_text =
                file.body.schema_type == SchemaType::Json || file.body.uses.contains(&reference.name);
            is_named_by_text && self.has_source(&reference.subject)
        };
        if subject.references.iter().all(is_found) {
            return Vec::new();
        }
        let all = subject.references.iter();
        all.map(|reference| RuleReference { name: reference.name.clone(), subject: reference.subject.clone() })
            .collect()
    }

    pub fn report(&self) -> Vec<String> {
        let subjects = &self.registered.subjects;
        let (mut sources, mut without_subject) = (Vec::new(), Vec::new());
        for (SchemaFile { name, body, .. }, placement) in self.placed_files() {
            let resemblance = |subject: &usize| {
                let subject = &subjects[*subject].name;
                format!(
                    "it resembles {subject}, but no version has its content; if it is the next one, add the rule \
                     {{files: {name:?}, subject: {subject:?}}}"
                )
            };
            let why = match placement {
                RegistryMatch::Source(own) => {
                    sources.extend(own.iter().map(|found| format!("{name}: {}", self.describe(found))));
                    continue;
                }
                RegistryMatch::Superseded(found) => format!(
                    "left out; it is version {} of {}, which has another file",
                    found.version, subjects[found.subject].name
                ),
                RegistryMatch::Differs(subject) => resemblance(subject),
                RegistryMatch::Misnamed(subject) => format!("left out; {}, and include it", resemblance(subject)),
                RegistryMatch::Used if body.schema_type == SchemaType::Avro && self.inlines_avro_types() => {
                    "it is written into the files that use it".to_owned()
                }
                RegistryMatch::Used => "another file uses it, so apply would register it".to_owned(),
                RegistryMatch::Unregistered => {
                    "left out; to use it, remove it from exclude or add its directory to include".to_owned()
                }
            };
            without_subject.push(format!("{name}: {why}"));
        }
        let unplaced = subjects.iter().filter(|subject| !self.has_source(&subject.name));
        let without_file = unplaced.map(|subject| subject.name.clone()).collect();
        [
            section("Files with their subjects", sources, usize::MAX),
            section("Files without a subject", without_subject, usize::MAX),
            section("Subjects without a file", without_file, MAX_LISTED),
            section(
                "Subjects left to Kafka Streams, which registers them itself",
                self.registered.of_streams.clone(),
                MAX_LISTED,
            ),
        ]
        .concat()
    }

    /// A file's subject, version and level, and whatever keeps `apply` from leaving it as it is.
    fn describe(&self, found: &Match) -> String {
        let (subjects, version) = (&self.registered.subjects, found.version);
        let subject = &subjects[found.subject];
        let level = subject.level.map(|level| format!(", {level}")).unwrap_or_default();
        let mut parts = vec![format!("{}, version {version}{level}", subject.name)];
        if self.has_only_generated_text(found) {
            parts.push("that is the text of its generated class, with avro.java.string or inlined types".to_owned());
        }
        if subject.schema_type == SchemaType::Avro && subject.has_java_strings {
            parts.push(NEEDS_JAVA_STRINGS.to_owned());
        }
        if subject.inherits_level {
            parts.push("it inherits that level, which apply will set on the subject".to_owned());
        }
        if subject.has_hidden_level {
            parts.push(
                "this account may not read its level, so check assumes BACKWARD; add globalCompatibility".to_owned(),
            );
        }
        if version < subject.latest {
            parts.push(format!("version {} is newer, so update the file", subject.latest));
        }
        for StoredReference { name, subject: target, version } in &subject.references {
            let is_under_its_path = target == name || target.ends_with(&format!(":{name}"));
            if subject.schema_type == SchemaType::Protobuf && !is_under_its_path && !is_built_in_file(name) {
                parts.push(format!(
                    "producers look for its import under {name}, not {target}; check prints the rules to add"
                ));
            }
            let latest = subjects.iter().find(|other| other.name == *target).map(|other| other.latest);
            if !self.has_source(target) {
                parts.push(format!(
                    "it references {target}, which needs a file before apply can fill an empty registry"
                ));
            } else if let Some((used, latest)) = version.zip(latest).filter(|(used, latest)| used < latest) {
                parts.push(format!(
                    "it uses version {used} of {target}, so apply will register it again with version {latest}"
                ));
            }
        }
        parts.join("; ")
    }
}

fn section(title: &str, items: Vec<String>, limit: usize) -> Vec<String> {
    if items.is_empty() {
        return Vec::new();
    }
    let mut lines = vec![String::new(), format!("{title} ({}):", items.len())];
    lines.extend(items.iter().take(limit).map(|item| format!("  {item}")));
    if items.len() > limit {
        lines.push(format!("  and {} more; --subject selects a part", items.len() - limit));
    }
    lines
}
