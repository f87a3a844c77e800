//! Decides which file is the source of each registered subject. No IO.

use std::cmp::Reverse;
use std::collections::{BTreeMap, HashSet};
use std::path::PathBuf;
use std::rc::Rc;

use crate::api::{Level, SchemaType};
use crate::registry::StoredReference;
use crate::repository::formats::plain::SchemaBody;
use crate::repository::paths;
use crate::repository::project::names_a_subject;
use crate::schema::Version;

/// Directories whose schemas are usually copies, or not meant for a registry.
const SECONDARY_FOLDERS: [&str; 7] = ["test", "tests", "testdata", "fixtures", "target", "build", "vendor"];

/// A schema file, or one record of an Avro IDL file.
#[derive(Clone)]
pub struct SchemaFile {
    pub path: PathBuf,
    /// Its name in a rule: the path below the project's directory, and the record after `#`.
    pub name: String,
    pub body: Rc<SchemaBody>,
}

pub struct RegisteredSubject {
    pub name: String,
    pub latest: Version,
    /// These three describe the latest version.
    pub schema_type: SchemaType,
    pub record: Option<String>,
    pub references: Vec<StoredReference>,
    /// Its own level, or that of its context if the global one differs.
    pub level: Option<Level>,
    pub inherits_level: bool,
    /// Whether the account may not read the level that it inherits.
    pub has_hidden_level: bool,
    /// The positions of the files that match the latest version only as a generated Java class.
    pub generated_from: Vec<usize>,
    pub has_java_strings: bool,
    pub normalization: Normalization,
}

/// The setting with which a subject's file finds its latest version.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Normalization {
    On,
    Off,
    Either,
}

/// A file that has the content of a version. `file` and `subject` are positions.
#[derive(Clone, Copy)]
pub struct Match {
    pub file: usize,
    pub subject: usize,
    pub version: Version,
}

/// What the registry says about one file.
pub enum RegistryMatch {
    /// It is the source of these subjects. References lead to the first.
    Source(Vec<Match>),
    /// Another file is the source of the subject that it matches.
    Superseded(Match),
    /// No version has its content, but this subject has no source, and has its record name or file name.
    Differs(usize),
    /// Like `Differs`, but the file's name would give it another subject.
    Misnamed(usize),
    /// No subject has it, but a file that stays in the project may use it.
    Used,
    Unregistered,
}

impl SchemaFile {
    fn is_secondary(&self) -> bool {
        self.name.split('/').any(|part| SECONDARY_FOLDERS.contains(&part))
    }
}

impl RegisteredSubject {
    /// Whether a file may be an earlier or later version of this subject.
    pub fn resembles(&self, file: &SchemaFile) -> bool {
        let has_record = self.record.is_some() && self.record == file.body.record;
        self.schema_type == file.body.schema_type && (has_record || name_similarity(file, &self.name) >= 1.0)
    }
}

/// From 0 to 1, or more if the file has exactly the subject's name.
fn name_similarity(file: &SchemaFile, subject: &str) -> f64 {
    let stem = file.path.file_stem().unwrap_or_default().to_string_lossy();
    if stem == subject || file.path.ends_with(subject) {
        return 2.0;
    }
    let letters = |name: &str| {
        let name = name.strip_suffix("-value").unwrap_or(name).to_lowercase();
        name.chars().filter(|character| character.is_alphanumeric()).collect::<String>()
    };
    strsim::normalized_levenshtein(&letters(&stem), &letters(subject))
}

/// The placement of each file.
pub fn place(files: &[SchemaFile], subjects: &[RegisteredSubject], matches: &[Match]) -> Vec<RegistryMatch> {
    let mut by_subject = BTreeMap::<_, Vec<_>>::new();
    matches.iter().for_each(|found| by_subject.entry(found.subject).or_default().push(*found));
    let similarity = |found: &Match| name_similarity(&files[found.file], &subjects[found.subject].name);
    let references: Vec<_> = subjects.iter().flat_map(|subject| &subject.references).collect();
    let referenced: HashSet<_> = references.iter().map(|reference| &reference.subject).collect();
    let is_imported = |file: &SchemaFile| references.iter().any(|reference| file.path.ends_with(&reference.name));
    let rank = |found: &Match| {
        let file = &files[found.file];
        let place = (Reverse(file.path.components().count()), Reverse(&file.name));
        (found.version, is_imported(file), !file.is_secondary(), (similarity(found) * 1000.0) as u32, place)
    };
    // A fixture is no source while the real file has only been edited since.
    let matched: HashSet<_> = matches.iter().map(|found| found.file).collect();
    let has_edited_source = |found: &Match| {
        let mut unmatched = files.iter().enumerate().filter(|(position, _)| !matched.contains(position));
        files[found.file].is_secondary()
            && unmatched.any(|(_, file)| !file.is_secondary() && subjects[found.subject].resembles(file))
    };
    let mut sources = vec![Vec::new(); files.len()];
    let best = by_subject.into_values().filter_map(|all| all.into_iter().max_by_key(rank));
    best.filter(|best| !has_edited_source(best)).for_each(|best| sources[best.file].push(best));
    for (file, own) in files.iter().zip(&mut sources) {
        // Unrelated topics often have the same text as their key, such as "string".
        let is_generic = file.body.schema_type == SchemaType::Avro && file.body.record.is_none();
        if is_generic && own.iter().any(|found| similarity(found) >= 1.0) {
            own.retain(|found| similarity(found) >= 1.0);
        }
        own.sort_by_key(|found| !referenced.contains(&subjects[found.subject].name));
    }
    let placed: HashSet<_> = sources.iter().flatten().map(|found| found.subject).collect();
    let placement = |(position, own): (usize, Vec<Match>)| {
        let differing = || {
            (0..subjects.len()).find(|index| !placed.contains(index) && subjects[*index].resembles(&files[position]))
        };
        if !own.is_empty() {
            RegistryMatch::Source(own)
        } else if let Some(found) = matches.iter().find(|found| found.file == position) {
            RegistryMatch::Superseded(*found)
        } else {
            let stem = files[position].path.file_stem().unwrap_or_default().to_string_lossy();
            match differing() {
                Some(subject) if names_a_subject(&stem) && stem != subjects[subject].name => {
                    RegistryMatch::Misnamed(subject)
                }
                Some(subject) => RegistryMatch::Differs(subject),
                None => RegistryMatch::Unregistered,
            }
        }
    };
    let mut placements: Vec<_> = sources.into_iter().enumerate().map(placement).collect();
    keep_used_files(files, &mut placements);
    placements
}

impl RegistryMatch {
    /// Whether the file belongs to the project.
    pub fn is_kept(&self) -> bool {
        matches!(self, RegistryMatch::Source(_) | RegistryMatch::Differs(_) | RegistryMatch::Used)
    }
}

fn keep_used_files(files: &[SchemaFile], placements: &mut [RegistryMatch]) {
    let mut users: Vec<_> = (0..files.len()).filter(|position| placements[*position].is_kept()).collect();
    while let Some(user) = users.pop() {
        for (position, placement) in placements.iter_mut().enumerate() {
            if matches!(placement, RegistryMatch::Unregistered) && may_use(&files[user].body, &files[position]) {
                *placement = RegistryMatch::Used;
                users.push(position);
            }
        }
    }
}

fn may_use(user: &SchemaBody, file: &SchemaFile) -> bool {
    user.schema_type == file.body.schema_type
        && match user.schema_type {
            SchemaType::Avro => !user.uses.is_disjoint(&file.body.defines),
            SchemaType::Protobuf => user.uses.iter().any(|import| file.path.ends_with(import)),
            SchemaType::Json => user.text.contains(paths::file_name(&file.path)),
        }
}
