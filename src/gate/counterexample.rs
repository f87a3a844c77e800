//! Finds a small record that demonstrates an Avro break with a real decoder, apache-avro.
//!
//! The search runs in a child process with a time limit, because that crate recurses without end on some schemas. A
//! counterexample only illustrates a finding, so every error here means that the report has none.

use std::collections::HashMap;
use std::io::Write;
use std::process::{Command, Stdio};
use std::time::Duration;

use apache_avro::Schema;
use apache_avro::reader::datum::GenericDatumReader;
use apache_avro::schema::{NamesRef, ResolvedSchema};
use apache_avro::types::Value;
use apache_avro::writer::datum::GenericDatumWriter;
use serde::{Deserialize, Serialize};
use serde_json::Value as Json;

use crate::compat::assess::Versions;
use crate::compat::model::direction::Direction;
use crate::gate::decide::verdict::WantedExample;
use crate::reconcile::interface::borrowed;
use crate::reconcile::one_line;
use crate::schema::Reference;

const MAX_SEARCHES: usize = 10;
const MAX_SCHEMA_BYTES: usize = 128 << 10;
/// The most values in one generated record, so that a recursive schema ends.
const MAX_NODES: usize = 400;
const MAX_SHOWN_LENGTH: usize = 300;
const RECORDS_TO_TRY: u64 = 100;
const TIMEOUT: Duration = Duration::from_secs(2);

/// The schema of a writer or a reader, with its name in messages.
#[derive(Serialize, Deserialize)]
pub struct DecodingSide {
    name: String,
    /// The references, then the schema.
    texts: Vec<String>,
}

/// Counts the searches of one unit.
#[derive(Default)]
pub struct SearchBudget {
    searches: usize,
}

/// The kind of record to search for.
#[derive(Clone, Copy, PartialEq)]
enum WantedRecord {
    DecodingError,
    LostValue,
}

impl SearchBudget {
    pub fn find(&mut self, WantedExample { work, version, direction }: &WantedExample) -> Option<String> {
        let history = &work.history;
        let old = DecodingSide::new(
            &history.name(*version),
            history.text(*version)?,
            &borrowed(history.references(*version)),
        );
        let new = DecodingSide::new("this schema", &work.text, &borrowed(&work.references));
        match direction {
            Some(direction) => self.find_undecodable_record(&old, &new, *direction),
            None => self.find_lost_value(&old, &new),
        }
    }

    /// Describes a record that cannot be decoded in this direction.
    pub fn find_undecodable_record(
        &mut self,
        old: &DecodingSide,
        new: &DecodingSide,
        direction: Direction,
    ) -> Option<String> {
        let (writer, reader) = if direction == Direction::Backward { (old, new) } else { (new, old) };
        self.search_in_child_process(writer, reader, WantedRecord::DecodingError)
    }

    /// Describes a record that is decoded without one of its values.
    pub fn find_lost_value(&mut self, old: &DecodingSide, new: &DecodingSide) -> Option<String> {
        self.search_in_child_process(old, new, WantedRecord::LostValue)
    }

    fn search_in_child_process(
        &mut self,
        writer: &DecodingSide,
        reader: &DecodingSide,
        goal: WantedRecord,
    ) -> Option<String> {
        self.searches += 1;
        if self.searches > MAX_SEARCHES {
            return None;
        }
        // The decoder ignores aliases, and would fail where Java does not.
        if reader.texts.iter().any(|text| text.contains("\"aliases\"")) {
            return None;
        }
        let wants_loss = goal == WantedRecord::LostValue;
        let input = serde_json::to_vec(&(writer, reader, wants_loss)).ok()?;
        if input.len() > MAX_SCHEMA_BYTES {
            return None;
        }

        let mut command = Command::new(std::env::current_exe().ok()?);
        command.arg("counterexample").stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null());
        let mut child = command.spawn().ok()?;
        if let Some(mut stdin) = child.stdin.take() {
            // If this fails, the child finds nothing, but still has to be waited for.
            let _ = stdin.write_all(&input);
        }
        let output = child.wait_with_output().ok()?;
        serde_json::from_slice(&output.stdout).ok()
    }
}

/// Runs the child process: reads the schemas from standard input, and returns a JSON string or null.
pub fn run() -> String {
    let Ok((writer, reader, wants_loss)) = serde_json::from_reader(std::io::stdin().lock()) else {
        return Json::Null.to_string();
    };
    let goal = if wants_loss { WantedRecord::LostValue } else { WantedRecord::DecodingError };

    let (sender, receiver) = std::sync::mpsc::channel();
    std::thread::spawn(move || sender.send(find_smallest_example(&writer, &reader, goal)));
    match receiver.recv_timeout(TIMEOUT) {
        Ok(example) => Json::from(example).to_string(),
        // The search timed out or panicked.
        Err(_) => Json::Null.to_string(),
    }
}

impl DecodingSide {
    pub fn new(name: &str, text: &str, references: &[Reference<'_>]) -> DecodingSide {
        DecodingSide {
            name: name.to_owned(),
            texts: references.iter().map(|reference| reference.text).chain([text]).map(str::to_owned).collect(),
        }
    }

    /// Parses the references and then the schema. Logical types are disabled, because registries do not compare them.
    fn parse(&self) -> Option<Vec<Schema>> {
        let key = regex::Regex::new(r#""logicalType"\s*:"#).ok()?;
        let texts: Vec<_> = self.texts.iter().map(|text| key.replace_all(text, r#""ignored":"#)).collect();
        let (text, references) = texts.split_last()?;
        let (schema, mut all) = Schema::parse_str_with_list(text, references).ok()?;
        all.push(schema);
        Some(all)
    }
}

/// Builds a decoder. Each list has the referenced schemas first, and the main schema last.
fn decoder<'a>(writer: &'a [Schema], reader: &'a [Schema]) -> Option<GenericDatumReader<'a>> {
    let builder = GenericDatumReader::builder(writer.last()?).writer_schemata(writer.iter().collect()).ok()?;
    builder.reader_schema(reader.last()?).reader_schemata(reader.iter().collect()).ok()?.build().ok()
}

/// Encodes random records, and describes the shortest one that meets the goal.
fn find_smallest_example(writer: &DecodingSide, reader: &DecodingSide, goal: WantedRecord) -> Option<String> {
    let writer_schemas = writer.parse()?;
    let reader_schemas = reader.parse()?;
    let root = writer_schemas.last()?;
    let resolved = ResolvedSchema::try_from(writer_schemas.iter().collect::<Vec<_>>()).ok()?;
    let encoder = GenericDatumWriter::builder(root).schemata(writer_schemas.iter().collect()).ok()?.build().ok()?;
    let writer_decoder = decoder(&writer_schemas, &writer_schemas)?;
    let reader_decoder = decoder(&writer_schemas, &reader_schemas)?;

    let mut examples = Vec::new();
    for seed in 0..RECORDS_TO_TRY {
        let rng = fastrand::Rng::with_seed(seed);
        let mut generator = ValueGenerator { names: resolved.get_names(), rng, remaining_nodes: MAX_NODES };
        let Some(value) = generator.generate_value(root, None) else { continue };
        let Ok(bytes) = encoder.write_value_to_vec(value) else { continue };
        // A record that its own schema cannot decode proves nothing.
        let Ok(written) = writer_decoder.read_value(&mut &bytes[..]) else { continue };
        let Ok(written) = Json::try_from(written) else { continue };

        let result = match (goal, reader_decoder.read_value(&mut &bytes[..])) {
            // The decoder's own message shows Rust values, and the finding already gives the reason.
            (WantedRecord::DecodingError, Err(_)) => format!("fails to decode with {}", reader.name),
            (WantedRecord::LostValue, Ok(read)) => {
                let Ok(read) = Json::try_from(read) else { continue };
                let Some(lost) = first_lost_field(&written, &read) else { continue };
                format!("is decoded with {} as {}, without {lost}", reader.name, abbreviated_value(&read))
            }
            _ => continue,
        };
        let example = format!("{}, written with {}, {result}", abbreviated_value(&written), writer.name);
        examples.push((bytes.len(), example));
    }
    examples.into_iter().min().map(|(_, example)| example)
}

fn abbreviated_value(text: &impl ToString) -> String {
    one_line(&text.to_string(), MAX_SHOWN_LENGTH)
}

/// The first written field that is missing from the decoded record, if that record gained another field, as in a
/// rename.
fn first_lost_field(written: &Json, read: &Json) -> Option<String> {
    if let (Json::Array(written), Json::Array(read)) = (written, read) {
        return first_lost_field(written.first()?, read.first()?);
    }
    let has_new_field = read.as_object()?.keys().any(|key| written.get(key).is_none());
    written.as_object()?.iter().find_map(|(name, value)| match read.get(name) {
        Some(read) => first_lost_field(value, read),
        None if has_new_field && !value.is_null() => Some(format!("{name} = {}", abbreviated_value(value))),
        None => None,
    })
}

struct ValueGenerator<'a> {
    names: &'a NamesRef<'a>,
    rng: fastrand::Rng,
    /// The remaining size budget.
    remaining_nodes: usize,
}

impl ValueGenerator<'_> {
    /// Generates a random value. None if it grows too large, or has an unsupported type.
    fn generate_value(&mut self, schema: &Schema, namespace: Option<&str>) -> Option<Value> {
        self.remaining_nodes = self.remaining_nodes.checked_sub(1)?;
        let has_item = self.rng.u8(..2) == 1;
        // The larger number does not fit an int.
        let long = if self.rng.bool() { 42 } else { 5_000_000_000 };

        let value = match schema {
            Schema::Null => Value::Null,
            Schema::Boolean => Value::Boolean(true),
            Schema::Int => Value::Int(42),
            Schema::Long => Value::Long(long),
            Schema::Float => Value::Float(1.5),
            Schema::Double => Value::Double(1.5),
            Schema::Bytes => Value::Bytes(b"a".into()),
            Schema::String => Value::String("abc".into()),
            Schema::Fixed(fixed) if fixed.size <= MAX_NODES => Value::Fixed(fixed.size, vec![1; fixed.size]),
            Schema::Enum(enumeration) => {
                let (index, symbol) = self.rng.choice(enumeration.symbols.iter().enumerate())?;
                Value::Enum(index as u32, symbol.clone())
            }
            Schema::Array(array) if has_item => Value::Array(vec![self.generate_value(&array.items, namespace)?]),
            Schema::Array(_) => Value::Array(Vec::new()),
            Schema::Map(map) if has_item => {
                let item = self.generate_value(&map.types, namespace)?;
                Value::Map(HashMap::from([("key".to_owned(), item)]))
            }
            Schema::Map(_) => Value::Map(HashMap::new()),
            Schema::Union(union) => {
                let (index, branch) = self.rng.choice(union.variants().iter().enumerate())?;
                Value::Union(index as u32, Box::new(self.generate_value(branch, namespace)?))
            }
            Schema::Record(record) => {
                let namespace = record.name.namespace().or(namespace);
                let mut fields = Vec::new();
                for field in &record.fields {
                    fields.push((field.name.clone(), self.generate_value(&field.schema, namespace)?));
                }
                Value::Record(fields)
            }
            Schema::Ref { name } => {
                let definition = self.names.get(&*name.fully_qualified_name(namespace))?;
                self.generate_value(definition, namespace)?
            }
            _ => return None,
        };
        Some(value)
    }
}
