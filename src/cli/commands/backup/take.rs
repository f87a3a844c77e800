//! `backup`: writes a registry's versions, ids and settings to a file or a store.

use serde_json::json;

use super::location::StoreFlags;
use super::shared::{
    CONCURRENT_REQUESTS, Format, ProgressCounter, TextReport, count_versions_and_subjects, print, read_error,
};
use crate::backup::capture::capture;
use crate::cli::connect::RegistryFlags;
use crate::cli::error::CliError;
use crate::registry::archive::versions::Scan;

#[derive(clap::Args, Debug)]
pub struct BackupArguments {
    /// A file, a directory, or a prefix in s3://, gs:// or az://.
    #[arg(long, value_name = "DEST")]
    to: String,
    /// Only the subjects that match, and what they reference; * is any text and ? one character. Repeatable.
    #[arg(long, value_name = "GLOB")]
    subject: Vec<String>,
    /// The output format.
    #[arg(long, short, value_enum, default_value_t)]
    output: Format,
    #[command(flatten)]
    store: StoreFlags,
    #[command(flatten)]
    connection: RegistryFlags,
}

pub async fn run(arguments: &BackupArguments) -> Result<u8, CliError> {
    let destination = arguments.store.resolve_location(&arguments.to)?;
    let session = arguments.connection.connect().await?.session;
    destination.check_destination().await?;

    let (reader, counter) = (session.connection.reader(), ProgressCounter::new());
    counter.begin("Reading");
    let only = Some(arguments.subject.as_slice()).filter(|patterns| !patterns.is_empty());
    let scan =
        Scan { reader: &reader, only, lanes: CONCURRENT_REQUESTS, progress: &|done, total| counter.show(done, total) };
    let backup = capture(scan, session.server.version.clone()).await;
    counter.clear();
    let backup = backup.map_err(|error| read_error(&session.connection, error))?;
    let summary = &backup.summary;
    if only.is_some() && summary.versions == 0 {
        return Err(CliError::Usage("no subject of the registry matches --subject".into()));
    }
    let (location, is_new) = destination.store_backup(&backup).await?;

    let mut text = TextReport::default();
    match is_new {
        true => text.add_line(format_args!("Backed up {} to {location}.", count_versions_and_subjects(summary))),
        false => text.add_line(format_args!(
            "Nothing has changed since {location}, which has {}.",
            count_versions_and_subjects(summary)
        )),
    }
    text.add_line(format_args!("The highest id is {}.", summary.highest_id()));
    text.add_items("Not in the backup", &summary.unknown);
    let warnings = summary.warnings();
    text.add_items("Warnings", &warnings);
    let json = json!({"location": location, "written": is_new, "backup": summary, "warnings": warnings});
    print(arguments.output, &text, &json)?;
    Ok(0)
}
