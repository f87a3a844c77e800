//! The fields of a subject against its consumers, as data and as text. Its JSON form is stable: keys may be added.

use std::collections::BTreeSet;

use serde::Serialize;

use crate::api::{Enforcement, SchemaType};
use crate::cli::output::columns::align_columns;
use crate::cli::output::message_line;
use crate::compat::consumer::{Effect, Field, Fields, Parsed, Unreadable, fields, fields_read, problems};
use crate::reconcile::consumer::impact::Consumer;
use crate::reconcile::consumer::readability::parse_reader;
use crate::reconcile::consumer::source::ConsumerSchema;
use crate::reconcile::one_line;

/// With more consumers, the terminal shows only their number for each field.
const MAX_COLUMNS: usize = 24;

/// A consumer with its schema, or the reason why that is not known.
pub struct Column {
    pub consumer: Consumer,
    pub reader: Result<ConsumerSchema, String>,
    /// Whether only this command lacks the schema, and the operator may have it.
    pub is_known_elsewhere: bool,
    /// Why its status says that this schema is not rolled out.
    pub awaited_rollout: Option<String>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Table {
    subject: String,
    schema_type: SchemaType,
    /// The version or the file that the fields come from.
    source: String,
    consumers: Vec<ConsumerEntry>,
    fields: Vec<FieldEntry>,
    /// Whether every consumer was checked. Otherwise no field can be called unread.
    pub complete: bool,
    /// Whether the schema has more fields than are listed.
    truncated: bool,
    notes: Vec<String>,
}

#[derive(Serialize)]
struct ConsumerEntry {
    /// The consumer as `namespace/name`.
    consumer: String,
    contact: Option<String>,
    enforcement: Enforcement,
    /// Whether its fields are known.
    checked: bool,
    /// Why it was not checked, or why it cannot read the schema.
    problem: Option<String>,
    /// What its rollout waits for. Until then it counts as a reader of every field.
    #[serde(rename = "awaitedRollout")]
    awaited_rollout: Option<String>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct FieldEntry {
    path: String,
    #[serde(rename = "type")]
    type_name: String,
    read_by: Vec<String>,
    /// Whether no consumer reads the field. None if no checked consumer does, but an unchecked one may.
    unread: Option<bool>,
}

impl Table {
    pub fn new(
        subject: &str,
        (writer, source): (&ConsumerSchema, String),
        columns: &[Column],
        mut notes: Vec<String>,
    ) -> Result<Table, Unreadable> {
        let parsed = writer.parse()?;
        let all = fields(&parsed);
        let (consumers, read): (Vec<_>, Vec<_>) =
            columns.iter().map(|column| check_consumer(column, (writer, &parsed), &all)).unzip();
        let complete = consumers.iter().all(|consumer| consumer.checked);
        let entry = |field: Field| {
            let readers = consumers.iter().zip(&read).filter(|(_, paths)| paths.contains(&field.path));
            let read_by: Vec<_> = readers.map(|(column, _)| column.consumer.clone()).collect();
            let unread = (complete || !read_by.is_empty()).then_some(read_by.is_empty());
            FieldEntry { path: field.path, type_name: field.type_name, read_by, unread }
        };
        notes.extend(
            all.is_truncated.then(|| format!("the schema has more fields than the {} that are listed", all.all.len())),
        );
        notes.push("an application without a SchemaConsumer may read any field".to_owned());
        let (truncated, fields) = (all.is_truncated, all.all.into_iter().map(entry).collect());
        Ok(Table {
            subject: subject.to_owned(),
            schema_type: writer.schema_type,
            source,
            consumers,
            fields,
            complete,
            truncated,
            notes,
        })
    }

    pub fn render_text(&self) -> String {
        let shown = if self.consumers.len() <= MAX_COLUMNS { &self.consumers[..] } else { &[] };
        let header =
            ["FIELD", "TYPE"].map(str::to_owned).into_iter().chain((1..=shown.len()).map(|number| number.to_string()));
        let mut rows = vec![header.chain(["READERS".to_owned()]).collect::<Vec<_>>()];
        for field in &self.fields {
            let mark = |consumer: &ConsumerEntry| match (consumer.checked, field.read_by.contains(&consumer.consumer)) {
                (false, _) => "?",
                (true, true) => "x",
                (true, false) => ".",
            };
            let readers = match field.unread {
                Some(true) => "unread".to_owned(),
                Some(false) => field.read_by.len().to_string(),
                None => "unknown".to_owned(),
            };
            let cells = [message_line(&field.path), message_line(&field.type_name)].into_iter();
            rows.push(cells.chain(shown.iter().map(|consumer| mark(consumer).to_owned())).chain([readers]).collect());
        }
        let legend = self.consumers.iter().zip(1..).map(|(consumer, number): (_, usize)| {
            let (contact, problem) =
                (consumer.contact.as_deref().unwrap_or_default(), consumer.problem.as_deref().unwrap_or_default());
            let rollout = consumer.awaited_rollout.as_ref();
            let rollout =
                rollout.map(|why| format!("not rolled out, so it may read any field: {why}")).unwrap_or_default();
            vec![
                number.to_string(),
                message_line(&consumer.consumer),
                format!("{:?}", consumer.enforcement),
                message_line(contact),
                message_line(
                    &[problem, &rollout].into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join("; "),
                ),
            ]
        });
        let unread = self.fields.iter().filter(|field| field.unread == Some(true)).count();
        let total = match self.complete {
            true => format!(
                "Fields: {}, of which no declared consumer reads {unread}. Consumers: {}.",
                self.fields.len(),
                self.consumers.len()
            ),
            false => format!(
                "Fields: {}. Consumers: {}, of which some were not checked.",
                self.fields.len(),
                self.consumers.len()
            ),
        };
        let title = message_line(&format!("Subject {:?} ({}), from {}", self.subject, self.schema_type, self.source));
        let notes = self.notes.iter().map(|note| format!("note: {}\n", message_line(note))).collect::<String>();
        let parts =
            [title + "\n", align_columns(&rows), align_columns(&legend.collect::<Vec<_>>()), notes + &total + "\n"];
        parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join("\n")
    }
}

/// A consumer's entry, and the paths that it reads.
fn check_consumer(
    Column { consumer, reader, is_known_elsewhere, awaited_rollout }: &Column,
    (source, writer): (&ConsumerSchema, &Parsed),
    written: &Fields,
) -> (ConsumerEntry, BTreeSet<String>) {
    let parsed = reader
        .as_ref()
        .map_err(Clone::clone)
        .and_then(|reader| parse_reader(reader, Some(source)).map_err(|fault| fault.to_string()));
    let reads_everything = consumer.enforcement == Enforcement::Block && !is_known_elsewhere;
    let problem = match &parsed {
        Ok(reader) => {
            let worst = problems(reader, writer).into_iter().find(|problem| problem.effect != Effect::Unknown);
            worst.map(|problem| problem.describe("this schema", false))
        }
        Err(why) if reads_everything => Some(format!("not checked, so it counts as a reader of everything: {why}")),
        Err(why) => Some(format!("not checked: {why}")),
    };
    let entry = ConsumerEntry {
        consumer: consumer.key.qualified(),
        contact: consumer.contact.clone(),
        enforcement: consumer.enforcement,
        checked: parsed.is_ok(),
        problem: problem.map(|problem| one_line(&problem, 500)),
        awaited_rollout: awaited_rollout.clone(),
    };
    let everything = || written.all.iter().map(|field| field.path.clone()).collect();
    let read = match parsed {
        _ if awaited_rollout.is_some() => everything(),
        Ok(reader) => fields_read(&reader, writer),
        Err(_) if reads_everything => everything(),
        Err(_) => BTreeSet::new(),
    };
    (entry, read)
}
