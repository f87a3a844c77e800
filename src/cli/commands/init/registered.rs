//! Finds the versions in a registry that have the content of a repository's files. Reads only.

use std::collections::HashMap;
use std::sync::Arc;

use futures::{StreamExt, TryStreamExt, stream};

use super::generated_avro::AvroFiles;
use super::matching::{Match, Normalization, RegisteredSubject, SchemaFile};
use crate::api::{Level, SchemaType};
use crate::gate::progress::progress_bar;
use crate::reconcile::common::naming::record_name;
use crate::reconcile::history::MAX_VERSIONS;
use crate::reconcile::producer::java_strings::has_java_strings;
use crate::reconcile::schema::references_of;
use crate::reconcile::{Connection, Result as RegistryResult, Session};
use crate::registry::archive::model::matches_any;
use crate::registry::{Candidate, LevelSource, Lookup, Stored, StoredReference, Submission};
use crate::repository::error::CommandError;
use crate::schema::spelling::depends_on_normalization;
use crate::schema::{CanonicalForm, Subject, Version};

const CONCURRENT_REQUESTS: usize = 16;

pub struct RegistryContents {
    pub subjects: Vec<RegisteredSubject>,
    pub matches: Vec<Match>,
    pub global_level: Option<Level>,
    pub is_confluent: bool,
    /// The subjects that were left to Kafka Streams.
    pub of_streams: Vec<String>,
}

/// Reads the subjects that match one of `patterns`, and compares them with `files`.
pub async fn read(
    session: &Session,
    patterns: &[String],
    files: &[SchemaFile],
) -> Result<RegistryContents, CommandError> {
    let connection = &session.connection;
    let mut names = connection.subjects().await?.ok_or_else(CommandError::truncated_subject_list)?;
    names.retain(|name| matches_any(patterns, name));
    let is_asked_for = |name: &String| {
        patterns.contains(name) || files.iter().any(|file| file.path.file_stem().is_some_and(|stem| stem == &**name))
    };
    let (of_streams, names): (Vec<_>, Vec<_>) =
        names.into_iter().partition(|name| is_internal_to_streams(name) && !is_asked_for(name));
    let (index, bar) = (FileIndex::new(files), progress_bar("reading", names.len()));
    let read_one = async |name: &String| {
        let result = read_subject(session, name, &index).await;
        bar.inc(1);
        result
    };
    let found: Vec<_> = stream::iter(&names).map(&read_one).buffered(CONCURRENT_REQUESTS).try_collect().await?;
    let mut all = RegistryContents {
        subjects: Vec::new(),
        matches: Vec::new(),
        // Declaring NONE would switch off the check that is assumed without a level.
        global_level: session.server.global.level.filter(|level| *level != Level::None),
        is_confluent: session.quirks().normalizes_like_confluent,
        of_streams,
    };
    for (subject, versions) in found.into_iter().flatten() {
        let position = all.subjects.len();
        all.matches.extend(versions.into_iter().map(|(file, version)| Match { file, subject: position, version }));
        all.subjects.push(subject);
    }
    Ok(all)
}

/// Whether a subject belongs to a topic that Kafka Streams creates for its state, its repartitioning or its joins.
fn is_internal_to_streams(subject: &str) -> bool {
    let Some((topic, "key" | "value")) = subject.rsplit_once('-') else { return false };
    let topic = topic.to_lowercase();
    let is_of_join = ["-subscription-registration-", "-subscription-response-"].iter().any(|part| topic.contains(part));
    topic.ends_with("-changelog") || topic.ends_with("-repartition") || (is_of_join && topic.contains("-topic"))
}

/// The positions of the files, by the text of their canonical forms.
struct FileIndex<'a> {
    files: &'a [SchemaFile],
    by_text: HashMap<(SchemaType, String), Vec<usize>>,
    avro: AvroFiles,
}

impl<'a> FileIndex<'a> {
    fn new(files: &'a [SchemaFile]) -> FileIndex<'a> {
        let mut by_text = HashMap::<_, Vec<_>>::new();
        let mut avro = AvroFiles::default();
        for (position, file) in files.iter().enumerate() {
            if file.body.schema_type == SchemaType::Avro {
                avro.add(position, &file.body.text);
            }
            if let Some(text) = canonical_text(file.body.schema_type, &file.body.text) {
                by_text.entry(text).or_default().push(position);
            }
        }
        FileIndex { files, by_text, avro }
    }

    /// The files with this version's text, and those whose generated classes have it.
    fn sources_of(&self, stored: &Stored) -> Vec<usize> {
        let mut all = self.with_text_of(stored).to_vec();
        if stored.schema_type == SchemaType::Avro {
            all.extend(self.avro.sources_of(&stored.text));
        }
        all
    }

    fn with_text_of(&self, stored: &Stored) -> &[usize] {
        canonical_text(stored.schema_type, &stored.text).and_then(|text| self.by_text.get(&text)).map_or(&[], |all| all)
    }
}

fn canonical_text(schema_type: SchemaType, text: &str) -> Option<(SchemaType, String)> {
    Some((
        schema_type,
        CanonicalForm::read(schema_type, text).ok()?.without_dropped_attributes().canonical().to_owned(),
    ))
}

/// A subject, and the newest version that each matching file has. None if it has no live version.
async fn read_subject(
    session: &Session,
    name: &str,
    index: &FileIndex<'_>,
) -> Result<Option<(RegisteredSubject, HashMap<usize, Version>)>, CommandError> {
    let connection = &session.connection;
    let name =
        Subject::parse(name).map_err(|error| CommandError::Usage(format!("{error}; leave it out with --subject")))?;
    let Some(latest) = connection.latest(&name).await? else { return Ok(None) };
    let mut subject = RegisteredSubject {
        name: name.to_string(),
        latest: latest.version,
        schema_type: latest.schema_type,
        record: record_name(latest.schema_type, &latest.text),
        references: (latest.references.iter())
            .map(|reference| StoredReference { subject: name.qualify(&reference.subject), ..reference.clone() })
            .collect(),
        level: None,
        generated_from: index.sources_of(&latest),
        has_java_strings: has_java_strings(&latest.text),
        normalization: Normalization::Either,
        inherits_level: false,
        has_hidden_level: false,
    };
    let with_same_text = index.with_text_of(&latest);
    let mut versions: HashMap<_, _> = subject.generated_from.iter().map(|file| (*file, latest.version)).collect();
    subject.generated_from.retain(|file| !with_same_text.contains(file));
    let is_open = |file: &usize| !versions.contains_key(file) && subject.resembles(&index.files[*file]);
    let similar: Vec<_> = (0..index.files.len()).filter(is_open).collect();
    if !similar.is_empty() {
        let live = connection.versions(&name).await?;
        for version in live.into_iter().rev().filter(|version| *version < latest.version).take(MAX_VERSIONS) {
            let Some(stored) = connection.version(&name, version).await? else { continue };
            index.sources_of(&stored).iter().for_each(|file| _ = versions.entry(*file).or_insert(version));
        }
    }
    // A registry may have respelled or normalized the text, and its lookup undoes that.
    for file in similar {
        if !versions.values().any(|version| *version == latest.version) {
            let [as_written, normalized] = look_up(connection, &name, &latest, &index.files[file]).await?;
            let found = as_written.max(normalized);
            versions.extend(found.max(versions.get(&file).copied()).map(|version| (file, version)));
        }
    }
    if versions.is_empty() {
        return Ok(Some((subject, versions)));
    }
    let source = versions.iter().filter(|(_, version)| **version == latest.version).map(|(file, _)| *file).min();
    if let Some(file) = source.filter(|_| session.quirks().normalizes_like_confluent) {
        subject.normalization = normalization(connection, &name, &latest, &index.files[file]).await?;
    }
    match connection.level(&name, &session.server.global).await? {
        // As a rule, it would switch off the check that is assumed without one.
        Some(in_force) if in_force.level == Level::None && in_force.source != LevelSource::Subject => {}
        Some(in_force) => {
            let global = session.server.global.level;
            let is_global = global.is_some() && (name.context().is_none() || Some(in_force.level) == global);
            subject.inherits_level = in_force.is_inherited() && !is_global;
            subject.level = (!in_force.is_inherited() || subject.inherits_level).then_some(in_force.level);
        }
        None => subject.has_hidden_level = true,
    }
    Ok(Some((subject, versions)))
}

async fn normalization(
    connection: &Connection,
    subject: &Subject,
    latest: &Stored,
    file: &SchemaFile,
) -> RegistryResult<Normalization> {
    let format = file.body.schema_type;
    if format != SchemaType::Protobuf && !depends_on_normalization(format, &file.body.text) {
        return Ok(Normalization::Either);
    }
    Ok(match look_up(connection, subject, latest, file).await? {
        [_, None] => Normalization::Off,
        [None, Some(_)] => Normalization::On,
        [Some(_), Some(_)] => Normalization::Either,
    })
}

/// The versions that the registry finds for a file, without normalization and with it.
async fn look_up(
    connection: &Connection,
    subject: &Subject,
    latest: &Stored,
    file: &SchemaFile,
) -> RegistryResult<[Option<Version>; 2]> {
    let (schema_type, text) = (file.body.schema_type, Arc::from(&*file.body.text));
    let (candidate, references) = (Candidate { schema_type, text, normalize: None }, references_of(latest));
    let mut found = [None, None];
    for (normalize, result) in [false, true].into_iter().zip(&mut found) {
        let submission = Submission { candidate: &candidate, references: &references, contract: None };
        let lookup = connection.lookup(subject, submission, normalize).await;
        if let Lookup::Found(version) = lookup.map_err(|error| connection.describe(&error))? {
            *result = Some(version);
        }
    }
    Ok(found)
}

#[cfg(test)]
mod tests {
    #[rstest::rstest]
    #[case("app-totals-changelog-value", true)]
    #[case("app-KSTREAM-KEY-SELECT-0000000001-repartition-key", true)]
    #[case("app-KTABLE-FK-JOIN-SUBSCRIPTION-REGISTRATION-0000000006-topic-pk-key", true)]
    #[case("app-join-subscription-response-topic-value", true)]
    #[case("shop-subscription-response-value", false)]
    #[case("changelog-entries-value", false)]
    fn the_subjects_of_streams_are_known_by_their_names(#[case] subject: &str, #[case] expected: bool) {
        assert_eq!(super::is_internal_to_streams(subject), expected);
    }
}
