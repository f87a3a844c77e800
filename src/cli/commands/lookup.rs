//! The flags and the output of `lookup`.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::Duration;

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use serde_json::{Value, json};

use crate::cli::connect::RegistryFlags;
use crate::cli::output::columns::align_columns;
use crate::cli::output::files::write_atomically;
use crate::cli::output::print_diagnostic;
use crate::cli::output::{self, Format, escape_controls_in_json, message_line};
use crate::gate::lookup::input::{self, Input};
use crate::gate::lookup::wait::look_up_all;
use crate::gate::matching::local::LocalSchema;
use crate::gate::matching::outcome::{FoundVersion, Likeness, LookupOutcome};
use crate::repository::error::CommandError;
use crate::repository::formats::source::is_standard_input;
use crate::schema::Subject;
use crate::signals;

/// The characters of a subject that are percent-encoded in the name of its file.
const ENCODED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'.');
/// File systems allow 255 bytes, and the temporary file has a suffix.
const MAX_FILE_NAME: usize = 240;

#[derive(clap::Args, Debug)]
pub struct LookupArguments {
    /// Schema files with their shared types, Schema manifests, or directories of them. Default: include in registrar.yaml.
    #[arg(value_name = "PATH")]
    paths: Vec<PathBuf>,
    /// How long to wait for a missing version, or for a registry that is unavailable.
    #[arg(long, value_name = "SECONDS", default_value_t = 0, value_parser = clap::value_parser!(u32).range(..=86_400))]
    wait: u32,
    /// The subject, if there is a single schema. Default: from its manifest, registrar.yaml or its file's name.
    #[arg(long, value_name = "NAME", value_parser = Subject::parse)]
    subject: Option<Subject>,
    /// The schema context of the subjects.
    #[arg(long, value_name = "NAME", env = "SCHEMA_REGISTRAR_CONTEXT", value_parser = parse_context)]
    context: Option<String>,
    /// Once all are found, writes a file for each subject with its id. Otherwise it removes those files.
    #[arg(long, value_name = "DIR")]
    ids_to: Option<PathBuf>,
    /// The output format.
    #[arg(long, short, value_enum, default_value_t)]
    output: Format,
    #[command(flatten)]
    connection: RegistryFlags,
}

/// Returns the name without its leading dot. An empty one is the default context, as in a variable that is not set.
fn parse_context(text: &str) -> Result<String, &'static str> {
    let name = text.trim_start_matches('.');
    let is_valid = name.chars().all(|character| character.is_ascii_alphanumeric() || "-_.".contains(character));
    is_valid.then(|| name.to_owned()).ok_or("expected letters, digits, dots, hyphens and underscores, such as staging")
}

pub fn run(arguments: &LookupArguments) -> Result<u8, CommandError> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let result = runtime.block_on(async {
        // A handler would keep Ctrl-C from ending a read of standard input.
        if arguments.paths.iter().any(|path| is_standard_input(path)) {
            return look_up(arguments).await;
        }
        // Process 1 of a container ignores SIGTERM unless it has a handler.
        let stop_requested = signals::stop_requested()?;
        tokio::select! {
            result = look_up(arguments) => result,
            () = stop_requested => Err(CommandError::Usage("stopped by a signal before all schemas were found".into())),
        }
    });
    // Dropping the runtime would wait for a DNS query that hangs.
    runtime.shutdown_background();
    result
}

async fn look_up(arguments: &LookupArguments) -> Result<u8, CommandError> {
    let context = arguments.context.as_deref().filter(|name| !name.is_empty());
    let input = input::read(&arguments.paths, arguments.subject.as_ref(), context);
    if let (Err(_), Some(directory)) = (&input, &arguments.ids_to) {
        remove_all_ids(directory)?;
    }
    let Input { schemas, warnings } = input?;
    warnings.iter().for_each(|warning| output::print_warning(warning));
    if let Some(directory) = &arguments.ids_to {
        remove_ids(directory, &schemas, context)?;
    }

    let connection = arguments.connection.connect_without_probe()?;
    let announce =
        |line: &str| print_diagnostic(&format!("waiting up to {} s: {}", arguments.wait, message_line(line)));
    let outcomes = look_up_all(&connection, &schemas, Duration::from_secs(arguments.wait.into()), announce).await?;
    let results: Vec<_> = schemas.iter().zip(&outcomes).collect();
    let found: Vec<_> =
        results.iter().filter_map(|(schema, outcome)| Some((*schema, outcome.as_ref().ok()?))).collect();
    let is_complete = found.len() == schemas.len();
    if let Some(directory) = &arguments.ids_to
        && is_complete
    {
        write_ids(directory, &found, context)?;
    }

    match arguments.output {
        Format::Human => {
            output::print(&table(&found))?;
            for (schema, outcome) in results {
                if let Err(missing) = outcome {
                    print_diagnostic(&format!(
                        "not found: {}",
                        message_line(&format!("{}: {}", schema.file, missing.message(schema)))
                    ));
                }
            }
        }
        Format::Json => {
            let entries: Vec<_> = results.iter().map(|(schema, outcome)| json_entry(schema, outcome)).collect();
            let report = json!({"found": is_complete, "schemas": entries});
            output::print(&escape_controls_in_json(&format!("{report:#}\n")))?;
        }
    }
    Ok(u8::from(!is_complete))
}

fn table(found: &[(&LocalSchema, &FoundVersion)]) -> String {
    if found.is_empty() {
        return String::new();
    }
    let mut rows = vec![["SUBJECT", "VERSION", "ID", "FILE", ""].map(str::to_owned).to_vec()];
    for (schema, found) in found {
        let mut notes = Vec::new();
        if found.version != found.latest {
            notes.push(format!("the latest is version {}", found.latest));
        }
        match found.likeness {
            Likeness::Equal => {}
            Likeness::SameToRegistry => notes.push("differs in a way that the registry ignores".to_owned()),
            Likeness::SameButForJava => notes.push("differs in properties such as avro.java.string".to_owned()),
        }
        rows.push(vec![
            schema.subject.shown().into_owned(),
            found.version.to_string(),
            found.id.to_string(),
            message_line(&schema.file),
            if notes.is_empty() { String::new() } else { format!("({})", notes.join("; ")) },
        ]);
    }
    align_columns(&rows)
}

fn json_entry(schema: &LocalSchema, outcome: &LookupOutcome) -> Value {
    let mut entry = json!({"file": schema.file, "subject": schema.subject.as_str(), "found": outcome.is_ok()});
    match outcome {
        Ok(found) => {
            entry["version"] = json!(found.version.number());
            entry["id"] = json!(found.id.0);
            entry["latestVersion"] = json!(found.latest.number());
            entry["equal"] = json!(found.likeness == Likeness::Equal);
        }
        Err(missing) => entry["message"] = json!(missing.message(schema)),
    }
    entry
}

/// An id from an earlier run may stand for another text, so it must not outlast a lookup that fails or is stopped.
fn remove_ids(directory: &Path, schemas: &[LocalSchema], context: Option<&str>) -> Result<(), CommandError> {
    for schema in schemas {
        let file = directory.join(id_file_name(&schema.subject, context)?);
        if file.is_file() {
            std::fs::remove_file(&file).map_err(|error| CommandError::for_file(&file, error))?;
        }
    }
    Ok(())
}

/// Input that cannot be read does not show its subjects. An id file is known by its content: digits, without a line break.
fn remove_all_ids(directory: &Path) -> Result<(), CommandError> {
    const MAX_DIGITS: u64 = 19;
    for entry in directory.read_dir().into_iter().flatten().flatten() {
        let file = entry.path();
        let is_short = entry.metadata().is_ok_and(|found| found.is_file() && (1..=MAX_DIGITS).contains(&found.len()));
        if is_short && std::fs::read(&file).is_ok_and(|content| content.iter().all(u8::is_ascii_digit)) {
            std::fs::remove_file(&file).map_err(|error| CommandError::for_file(&file, error))?;
        }
    }
    Ok(())
}

fn write_ids(
    directory: &Path,
    found: &[(&LocalSchema, &FoundVersion)],
    context: Option<&str>,
) -> Result<(), CommandError> {
    let mut files = BTreeMap::new();
    for (schema, found) in found {
        if let Some((other, id)) = files.insert(id_file_name(&schema.subject, context)?, (&schema.file, found.id))
            && id != found.id
        {
            return Err(CommandError::Usage(format!(
                "{other} and {} have different ids in subject {:?}, but --ids-to writes one; leave one of them out",
                schema.file,
                schema.subject.as_str()
            )));
        }
    }
    // Without a line break, a client can parse the whole file as a number.
    files.iter().try_for_each(|(name, (_, id))| write_atomically(&directory.join(name), &id.to_string()))
}

/// Percent-encodes a subject, so that it is the name of a visible file, and of no other subject's.
///
/// The `context` of the command is left out, so that an application reads the same file in every environment.
fn id_file_name(subject: &Subject, context: Option<&str>) -> Result<String, CommandError> {
    let relative = if context.is_some() { subject.without_context() } else { subject.without_default_context() };
    let mut name = utf8_percent_encode(relative, ENCODED).to_string();
    if name.starts_with('.') {
        name.replace_range(..1, "%2E");
    }
    if name.len() > MAX_FILE_NAME {
        let subject = subject.as_str();
        return Err(CommandError::Usage(format!(
            "subject {subject:?} is too long for a file name; use -o json instead of --ids-to"
        )));
    }
    Ok(name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[rstest::rstest]
    #[case("shop.orders_v2-value", Some("shop.orders_v2-value"))]
    #[case("a/b", Some("a%2Fb"))]
    #[case("a%2Fb", Some("a%252Fb"))]
    #[case("../b", Some("%2E.%2Fb"))]
    #[case(":.ctx:x", Some("%3A.ctx%3Ax"))]
    #[case(":.:..", Some("%2E."))]
    #[case(&"/".repeat(81), None)]
    fn a_subject_stays_a_file_name(#[case] subject: &str, #[case] expected: Option<&str>) {
        assert_eq!(id_file_name(&Subject::parse(subject).unwrap(), None).ok().as_deref(), expected);
    }
}
