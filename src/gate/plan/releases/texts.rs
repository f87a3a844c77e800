//! Reads the texts of the tags, and looks each distinct one up in the registry. Reads only.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::path::PathBuf;
use std::sync::Arc;

use futures::{StreamExt, TryStreamExt, stream};

use super::steps::referenced_schema;
use crate::api::ReferenceStatus;
use crate::gate::facts::selection::Selection;
use crate::gate::history::tags::{MatchingTag, Place};
use crate::gate::matching::registered::{live_versions, newest_match};
use crate::reconcile::interface::{contract, pinned_version};
use crate::reconcile::{Connection, is_paused};
use crate::registry::{Candidate, Lookup, Submission};
use crate::repository::error::CommandError;
use crate::repository::past::ancestry::Ancestry;
use crate::repository::past::lineage::Version;
use crate::repository::past::revision::{PlacedSchema, Revision};
use crate::repository::past::series::{CommitSeries, Difference, unreadable_parts};
use crate::repository::resources::catalog::Snapshot;
use crate::repository::tree::unread::Unread;
use crate::schema::Subject;

/// The number of texts that are looked up at once.
const CONCURRENCY: usize = 16;

/// One text of one subject, with the texts of its shared types.
pub struct ReleasedText {
    pub subject: String,
    /// The file of the project that it belongs to today.
    pub project: PathBuf,
    /// None if its references do not resolve.
    pub snapshot: Option<Snapshot>,
    pub found: Found,
}

#[derive(Clone, PartialEq)]
pub enum Found {
    Version(i64),
    Absent,
    /// No registry would accept it.
    Invalid,
    /// The account may not read its subject.
    Denied,
}

#[derive(Clone, Default)]
pub struct CommitTexts {
    /// The texts that `apply` would have written, as positions in [`ReleasedTexts::all`].
    pub texts: Vec<usize>,
    /// What cannot be read, each with the file of its project. A whole environment has none.
    pub unreadable: Vec<(Option<PathBuf>, String)>,
    /// Those parts that git has not delivered.
    pub unread: Vec<Unread>,
}

#[derive(Default)]
pub struct ReleasedTexts {
    pub all: Vec<ReleasedText>,
    pub by_commit: HashMap<String, CommitTexts>,
    positions: HashMap<TextKey, usize>,
}

/// What makes two texts the same for a lookup.
#[derive(Clone, PartialEq, Eq, Hash)]
struct TextKey {
    subject: String,
    text: Option<Arc<str>>,
    contract: String,
    /// Each with its name.
    references: Vec<(String, Target)>,
}

#[derive(Clone, PartialEq, Eq, Hash)]
enum Target {
    Text(usize),
    /// A subject that only the registry has, or a pinned version.
    External(Option<String>, Option<i64>),
}

/// A text that has not been looked up yet.
struct Question {
    position: usize,
    placed: PlacedSchema,
    key: TextKey,
}

pub struct TextReader<'a> {
    pub ancestry: &'a Ancestry,
    pub working_tree: &'a Revision,
    /// None for a rendered environment, which is applied whole.
    pub named_paths: Option<&'a [PathBuf]>,
    pub connection: &'a Connection,
}

impl TextReader<'_> {
    pub async fn read(&self, tags: &[MatchingTag]) -> Result<ReleasedTexts, CommandError> {
        let mut seen = HashSet::new();
        let released = tags.iter().filter(|tag| matches!(tag.place, Place::Merged(_) | Place::NotMerged));
        let hashes: Vec<_> = released.map(|tag| &*tag.hash).filter(|hash| seen.insert(*hash)).collect();
        let mut texts = ReleasedTexts::default();
        if hashes.is_empty() {
            return Ok(texts);
        }

        let mut series = CommitSeries::open(self.ancestry, &hashes)?;
        let written = Selection::of(self.working_tree, self.named_paths).schemas(self.working_tree);
        let written: HashMap<_, _> = written.into_iter().map(|placed| (&placed.subject, placed)).collect();
        let (mut current, unread) = (BTreeMap::new(), self.ancestry.unread());
        for (number, hash) in hashes.into_iter().enumerate() {
            if number > 0 {
                series.advance()?;
            }
            let mut is_complete = false;
            // The whole commit is loaded instead of a difference that cannot be read.
            if let Some(Difference { revision, subjects }) = unread.may_fail(|| series.load_difference())? {
                let mut schemas = self.applied_schemas(&revision, &written);
                schemas.retain(|placed| subjects.contains(&placed.subject));
                current.retain(|subject, _| !subjects.contains(subject));
                current.extend(self.add_texts(&schemas, &mut texts).await?);
                // An invalid text may depend on any file.
                is_complete = current.values().all(|text| texts.all[*text].found != Found::Invalid);
            }
            let (mut unreadable, mut not_delivered) = (Vec::new(), Vec::new());
            if !is_complete {
                let (revision, failures) = unread.apart(|| series.load_whole());
                let revision = revision?;
                let mut absent: Vec<_> = written.values().copied().collect();
                absent.retain(|today| revision.schemas_of_subject(&today.subject).next().is_none());
                let (moved, further_failures) = unread.apart(|| series.load_moved(&absent, self.working_tree));
                let moved = moved?;
                let submodules = series.unread_submodules(&revision);
                not_delivered.extend(failures.into_iter().chain(further_failures).chain(submodules));
                let mut schemas = self.applied_schemas(&revision, &written);
                schemas.extend(moved.iter().filter(|placed| is_applied(placed)));
                current = self.add_texts(&schemas, &mut texts).await?;

                let project_of =
                    |path: PathBuf| self.working_tree.inventory.projects.nearest_project(&path).file.clone();
                unreadable
                    .extend(unreadable_parts(&revision).into_iter().map(|(path, name)| (path.map(project_of), name)));
            }
            texts.by_commit.insert(
                hash.to_owned(),
                CommitTexts { texts: current.values().copied().collect(), unreadable, unread: not_delivered },
            );
        }
        Ok(texts)
    }

    /// The Schemas of a commit that this command answers for. `written` has those of the working tree.
    fn applied_schemas<'r>(
        &self,
        revision: &'r Revision,
        written: &HashMap<&String, &PlacedSchema>,
    ) -> Vec<&'r PlacedSchema> {
        let selection = Selection::of(revision, self.named_paths);
        let shared_types: HashSet<_> = revision.schemas.iter().flat_map(PlacedSchema::referenced_subjects).collect();
        let is_wanted = |placed: &&PlacedSchema| match self.todays(placed) {
            Some(_) => written.contains_key(&placed.subject),
            // The users of a removed type show whether a producer would miss it.
            None => selection.writes(&placed.resource) && !shared_types.contains(&placed.subject),
        };
        let mut schemas: Vec<_> =
            revision.schemas.iter().filter(is_wanted).filter(|placed| is_applied(placed)).collect();
        // Of several Schemas for one subject, the last counts.
        schemas.sort_by_key(|placed| selection.writes(&placed.resource));
        schemas
    }

    /// Looks up the texts that are new. Returns the position of each subject's text.
    async fn add_texts(
        &self,
        schemas: &[&PlacedSchema],
        texts: &mut ReleasedTexts,
    ) -> Result<BTreeMap<String, usize>, CommandError> {
        let mut questions = Vec::new();
        let positions = schemas.iter().map(|placed| (placed.subject.clone(), self.add(placed, texts, &mut questions)));
        let positions = positions.collect();
        // A lookup needs the versions of the text's shared types.
        while !questions.is_empty() {
            let open: HashSet<_> = questions.iter().map(|question| Target::Text(question.position)).collect();
            let is_ready = |question: &mut Question| question.key.references.iter().all(|(_, to)| !open.contains(to));
            let ready: Vec<_> = questions.extract_if(.., is_ready).collect();
            let lookups = stream::iter(&ready).map(|question| self.look_up(question, &texts.all));
            let answers: Vec<_> = lookups.buffered(CONCURRENCY).try_collect().await?;
            for (question, found) in ready.iter().zip(answers) {
                texts.all[question.position].found = found;
            }
        }
        Ok(positions)
    }

    fn todays(&self, placed: &PlacedSchema) -> Option<&PlacedSchema> {
        self.working_tree.schemas_of_subject(&placed.subject).next()
    }

    /// Returns the position of a text. A new one is added after its shared types, with a question.
    fn add(&self, placed: &PlacedSchema, texts: &mut ReleasedTexts, questions: &mut Vec<Question>) -> usize {
        // References that form a cycle give no snapshot.
        let snapshot = placed.snapshot();
        let mut key =
            TextKey { subject: placed.subject.clone(), text: None, contract: String::new(), references: Vec::new() };
        if let Some((snapshot, schema)) = snapshot.as_ref().zip(placed.resource.schema()) {
            key.text = Some(snapshot.stored.text.clone());
            let contract = contract::declared(&schema.spec);
            key.contract.extend((!contract.is_empty()).then(|| format!("{contract:?}")));
            for reference in &schema.spec.references {
                let target = match (pinned_version(reference), referenced_schema(placed, snapshot, reference)) {
                    (None, Some(shared)) => Target::Text(self.add(&shared, texts, questions)),
                    (version, _) => Target::External(reference.subject.clone(), version),
                };
                key.references.push((reference.name.clone(), target));
            }
        }
        if let Some(position) = texts.positions.get(&key) {
            return *position;
        }

        let inventory = &self.working_tree.inventory;
        let project = match self.todays(placed) {
            Some(today) => inventory.project_of(&today.resource),
            None => inventory.projects.nearest_project(placed.path()),
        };
        let position = texts.all.len();
        let subject = placed.subject.clone();
        texts.all.push(ReleasedText { subject, project: project.file.clone(), snapshot, found: Found::Absent });
        texts.positions.insert(key.clone(), position);
        questions.push(Question { position, placed: placed.clone(), key });
        position
    }

    async fn look_up(&self, question: &Question, all: &[ReleasedText]) -> Result<Found, CommandError> {
        let Question { placed, .. } = question;
        let Ok(subject) = Subject::parse(&placed.subject) else { return Ok(Found::Invalid) };
        if let Some(version) = self.ask_as_a_producer(&subject, question, all).await {
            return Ok(Found::Version(version));
        }
        if Version::declared_by(placed, placed, "").is_none() {
            return Ok(Found::Invalid);
        }
        let versions = match live_versions(&subject, self.connection).await {
            Err(failure) if failure.is_denial() => return Ok(Found::Denied),
            versions => versions?,
        };
        let found = newest_match(placed, &subject, &versions, self.connection).await?;
        Ok(found.map_or(Found::Absent, |stored| Found::Version(stored.version.number())))
    }

    /// One request finds most texts, without parsing any. A miss proves nothing.
    async fn ask_as_a_producer(&self, subject: &Subject, question: &Question, all: &[ReleasedText]) -> Option<i64> {
        let Question { placed, key, .. } = question;
        let spec = &placed.resource.schema().filter(|_| key.contract.is_empty())?.spec;
        let mut references = Vec::new();
        for (name, target) in &key.references {
            let (to, version) = match target {
                Target::Text(position) => match &all[*position] {
                    ReleasedText { subject, found: Found::Version(version), .. } => (subject, version),
                    _ => return None,
                },
                Target::External(subject, version) => subject.as_ref().zip(version.as_ref())?,
            };
            references.push(ReferenceStatus { name: name.clone(), subject: to.clone(), version: *version, id: 0 });
        }

        let candidate = &Candidate { schema_type: spec.schema_type, text: key.text.clone()?, normalize: None };
        let submission = Submission { candidate, references: &references, contract: None };
        let answer = self.connection.lookup(subject, submission, spec.normalize.unwrap_or(false)).await;
        let Ok(Lookup::Found(version)) = answer else { return None };
        if !references.is_empty() {
            // Some registries ignore the references in a lookup.
            let stored = self.connection.version(subject, version).await.ok()??;
            let is_stored = |sent: &ReferenceStatus| {
                stored
                    .references
                    .iter()
                    .any(|own| own.name == sent.name && own.version.map(|to| to.number()) == Some(sent.version))
            };
            references.iter().all(is_stored).then_some(())?;
        }
        Some(version.number())
    }
}

fn is_applied(placed: &PlacedSchema) -> bool {
    !placed.resource.source.is_only_inlined() && !placed.resource.schema().is_some_and(is_paused)
}
