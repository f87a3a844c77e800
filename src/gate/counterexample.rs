//! Finds a small record that demonstrates an Avro break with a real decoder, apache-avro.
//!
//! The search runs in a child process with a time limit, because that crate recurses without end on some schemas.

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

use crate::compat::model::direction::Direction;
use crate::reconcile::common::conditions::one_line;
use crate::schema::Reference;

const MAX_SEARCHES: usize = 10;
const MAX_SCHEMA_BYTES: usize = 128 << 10;
const MAX_NODES: usize = 400;
const MAX_SHOWN_LENGTH: usize = 300;
const RECORDS_TO_TRY: u64 = 100;
const TIMEOUT: Duration = Duration::from_secs(2);

/// A writer or reader.
#[derive(Serialize, Deserialize)]
pub struct DecodingSide {
    name: String,
    /// The references, then the schema.
    texts: Vec<String>,
}

/// Counts the searches of one command.
#[derive(Default)]
pub struct SearchBudget(usize);

impl SearchBudget {
    /// A record that cannot be decoded in this direction.
    pub fn find_undecodable_record(
        &mut self,
        old: &DecodingSide,
        new: &DecodingSide,
        direction: Direction,
    ) -> Option<String> {
        if direction == Direction::Backward {
            self.run_search_with_timeout(old, new, false)
        } else {
            self.run_search_with_timeout(new, old, false)
        }
    }

    /// A record that is decoded without one of its values.
    pub fn find_lost_value(&mut self, old: &DecodingSide, new: &DecodingSide) -> Option<String> {
        self.run_search_with_timeout(old, new, true)
    }

    fn run_search_with_timeout(
        &mut self,
        writer: &DecodingSide,
        reader: &DecodingSide,
        wants_loss: bool,
    ) -> Option<String> {
        self.0 += 1;
        // The decoder ignores aliases, and would fail where Java does not.
        if self.0 > MAX_SEARCHES || reader.texts.iter().any(|text| text.contains("\"aliases\"")) {
            return None;
        }
        let input =
            serde_json::to_vec(&(writer, reader, wants_loss)).ok().filter(|bytes| bytes.len() <= MAX_SCHEMA_BYTES)?;
        let mut command = Command::new(std::env::current_exe().ok()?);
        let mut child = command
            .arg("counterexample")
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()
            .ok()?;
        let _ = child.stdin.take().map(|mut pipe| pipe.write_all(&input));
        serde_json::from_slice(&child.wait_with_output().ok()?.stdout).ok()
    }
}

/// The child process. Returns a JSON string, or null.
pub fn run() -> String {
    let (send, receive) = std::sync::mpsc::channel();
    let input = serde_json::from_reader(std::io::stdin().lock()).ok();
    std::thread::spawn(move || {
        send.send(
            input.and_then(|(writer, reader, wants_loss)| search_undecodable_record(&writer, &reader, wants_loss)),
        )
    });
    Json::from(receive.recv_timeout(TIMEOUT).ok().flatten()).to_string()
}

impl DecodingSide {
    pub fn new(name: &str, text: &str, references: &[Reference<'_>]) -> DecodingSide {
        DecodingSide {
            name: name.to_owned(),
            texts: references.iter().map(|reference| reference.text).chain([text]).map(str::to_owned).collect(),
        }
    }

    /// Disables logical types, which registries do not compare.
    fn parse(&self) -> Option<Vec<Schema>> {
        let key = regex::Regex::new(r#""logicalType"\s*:"#).ok()?;
        let texts: Vec<_> = self.texts.iter().map(|text| key.replace_all(text, r#""ignored":"#)).collect();
        let (text, references) = texts.split_last()?;
        let (schema, mut all) = Schema::parse_str_with_list(text, references).ok()?;
        all.push(schema);
        Some(all)
    }
}

fn decoder<'a>(writer: &'a [Schema], reader: &'a [Schema]) -> Option<GenericDatumReader<'a>> {
    let builder = GenericDatumReader::builder(writer.last()?).writer_schemata(writer.iter().collect()).ok()?;
    builder.reader_schema(reader.last()?).reader_schemata(reader.iter().collect()).ok()?.build().ok()
}

fn search_undecodable_record(writer: &DecodingSide, reader: &DecodingSide, wants_loss: bool) -> Option<String> {
    let (from, to) = (writer.parse()?, reader.parse()?);
    let resolved = ResolvedSchema::try_from(from.iter().collect::<Vec<_>>()).ok()?;
    let encoder = GenericDatumWriter::builder(from.last()?).schemata(from.iter().collect()).ok()?.build().ok()?;
    let (control, decoder) = (decoder(&from, &from)?, decoder(&from, &to)?);
    let attempt = |seed| {
        let value =
            ValueGenerator { names: resolved.get_names(), rng: fastrand::Rng::with_seed(seed), nodes: MAX_NODES }
                .generate_value(from.last()?, None)?;
        let bytes = encoder.write_value_to_vec(value).ok()?;
        let written = Json::try_from(control.read_value(&mut &bytes[..]).ok()?).ok()?;
        let result = match (decoder.read_value(&mut &bytes[..]), wants_loss) {
            (Err(error), false) => format!("fails to decode with {}: {}", reader.name, abbreviated_value(&error)),
            (Ok(read), true) => {
                let read = Json::try_from(read).ok()?;
                format!(
                    "is decoded with {} as {}, without {}",
                    reader.name,
                    abbreviated_value(&read),
                    first_lost_field(&written, &read)?
                )
            }
            _ => return None,
        };
        Some((bytes.len(), format!("{}, written with {}, {result}", abbreviated_value(&written), writer.name)))
    };
    (0..RECORDS_TO_TRY).filter_map(attempt).min().map(|(_, example)| example)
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
    let has_gained = read.as_object()?.keys().any(|key| written.get(key).is_none());
    written.as_object()?.iter().find_map(|(name, value)| match read.get(name) {
        Some(read) => first_lost_field(value, read),
        None => (has_gained && !value.is_null()).then(|| format!("{name} = {}", abbreviated_value(value))),
    })
}

struct ValueGenerator<'a> {
    names: &'a NamesRef<'a>,
    rng: fastrand::Rng,
    /// The remaining size budget.
    nodes: usize,
}

impl ValueGenerator<'_> {
    fn generate_value(&mut self, schema: &Schema, namespace: Option<&str>) -> Option<Value> {
        self.nodes = self.nodes.checked_sub(1)?;
        let (items, number) = (0..self.rng.u8(..2), if self.rng.bool() { 42 } else { 5_000_000_000 });
        Some(match schema {
            Schema::Null => Value::Null,
            Schema::Boolean => Value::Boolean(true),
            Schema::Int => Value::Int(42),
            Schema::Long => Value::Long(number),
            Schema::Float => Value::Float(1.5),
            Schema::Double => Value::Double(1.5),
            Schema::Bytes => Value::Bytes(b"a".into()),
            Schema::String => Value::String("abc".into()),
            Schema::Fixed(fixed) if fixed.size <= MAX_NODES => Value::Fixed(fixed.size, vec![1; fixed.size]),
            Schema::Enum(enumeration) => self
                .rng
                .choice(enumeration.symbols.iter().enumerate())
                .map(|(at, symbol)| Value::Enum(at as u32, symbol.clone()))?,
            Schema::Array(array) => {
                Value::Array(items.map(|_| self.generate_value(&array.items, namespace)).collect::<Option<_>>()?)
            }
            Schema::Map(map) => Value::Map(
                items
                    .map(|_| Some(("key".into(), self.generate_value(&map.types, namespace)?)))
                    .collect::<Option<_>>()?,
            ),
            Schema::Union(union) => {
                let (at, branch) = self.rng.choice(union.variants().iter().enumerate())?;
                Value::Union(at as u32, Box::new(self.generate_value(branch, namespace)?))
            }
            Schema::Record(record) => {
                let namespace = record.name.namespace().or(namespace);
                Value::Record(
                    record
                        .fields
                        .iter()
                        .map(|field| Some((field.name.clone(), self.generate_value(&field.schema, namespace)?)))
                        .collect::<Option<_>>()?,
                )
            }
            Schema::Ref { name } => {
                self.generate_value(self.names.get(&*name.fully_qualified_name(namespace))?, namespace)?
            }
            _ => return None,
        })
    }
}
