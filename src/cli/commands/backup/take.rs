//! `backup`: writes a registry's versions, ids and settings to a file or a store.

use serde_json::json;

use super::location::StoreFlags;
use super::report::NOT_IN_BACKUP;
use super::shared::{CONCURRENT_REQUESTS, ProgressCounter, TextReport, count_versions_and_subjects, print, read_error};
use crate::backup::capture::{RegistryCapture, capture};
use crate::cli::connect::{RegistryFlags, warn_if_subjects_may_be_hidden};
use crate::cli::output::Format;
use crate::ids::account::{HighestIssuedIds, account};
use crate::ids::danger::ReissueRisk;
use crate::ids::set::IdSet;
use crate::ids::timeline::{Declarations, Timeline};
use crate::reconcile::Connection;
use crate::reconcile::connection::findings::Findings;
use crate::reconcile::connection::id_check::compare::observe_known;
use crate::registry::archive::versions::Scan;
use crate::repository::error::CommandError;

#[derive(clap::Args, Debug)]
pub struct BackupArguments {
    /// A file, a directory, or a prefix in s3://, gs:// or az://.
    #[arg(long, value_name = "DEST")]
    to: String,
    /// Only the subjects that match, and what they reference; * is any text and ? one character. Repeatable.
    #[arg(long, value_name = "GLOB")]
    subject: Vec<String>,
    /// Records that these ids of earlier backups are gone on purpose, as in 3,7-9. Write :.eu:2 for an id in a context.
    #[arg(long, value_name = "IDS", conflicts_with = "subject")]
    deleted_ids: Option<IdSet>,
    /// The output format.
    #[arg(long, short, value_enum, default_value_t)]
    output: Format,
    #[command(flatten)]
    store: StoreFlags,
    #[command(flatten)]
    connection: RegistryFlags,
}

pub async fn run(arguments: &BackupArguments) -> Result<u8, CommandError> {
    let destination = arguments.store.resolve_location(&arguments.to)?;
    let session = arguments.connection.connect().await?.session;
    let earlier = destination.earlier_backups().await?;

    let (reader, counter) = (session.connection.reader(), ProgressCounter::new());
    counter.begin("Reading");
    let only = Some(arguments.subject.as_slice()).filter(|patterns| !patterns.is_empty());
    let scan =
        Scan { reader: &reader, only, lanes: CONCURRENT_REQUESTS, progress: &|done, total| counter.show(done, total) };
    let captured = capture(scan, session.server.version.clone(), &earlier.digests).await;
    counter.clear();
    let mut captured = captured.map_err(|error| read_error(&session.connection, error))?;
    if only.is_some() && captured.summary.versions == 0 {
        warn_if_subjects_may_be_hidden(&session.connection);
        return Err(CommandError::Usage("no subject of the registry matches --subject".into()));
    }
    let given_up = arguments.deleted_ids.clone().unwrap_or_default();
    let findings = match only {
        // A part of the registry proves no absence.
        Some(_) => Findings::intact(),
        None => account_for_earlier_ids(&session.connection, &earlier.timeline, &captured, &given_up).await?,
    };
    let declarations = match only {
        Some(_) => Declarations::default(),
        None => findings.declarations(&earlier.timeline, &given_up, &captured.snapshot),
    };
    captured.summary.accounts_for_earlier =
        only.is_none() && earlier.knows_every_id() && findings.accounts_for_backups();
    let backup = captured.into_backup(declarations).map_err(|error| read_error(&session.connection, error))?;
    let summary = &backup.summary;
    if summary.highest_id() == 0 {
        warn_if_subjects_may_be_hidden(&session.connection);
    }
    let (location, is_new) = destination.store_backup(&backup, &earlier).await?;

    let mut text = TextReport::default();
    match is_new {
        true => text.add_line(format_args!("Backed up {} to {location}.", count_versions_and_subjects(summary))),
        false => text.add_line(format_args!(
            "Nothing has changed since {location}, which has {}.",
            count_versions_and_subjects(summary)
        )),
    }
    text.add_line(format_args!("The highest id is {}.", summary.highest_id()));
    text.add_items(NOT_IN_BACKUP, &summary.unknown);
    let mut warnings = summary.warnings();
    warnings.extend(warning(&findings));
    warnings.extend(
        earlier.passed_over.iter().map(|(_, error)| format!("the ids of an earlier backup were not checked: {error}")),
    );
    text.add_items("Warnings", &warnings);
    let json = json!({"location": location, "written": is_new, "backup": summary, "warnings": warnings, "unaccountedIds": findings.in_backups});
    print(arguments.output, &text, &json)?;
    Ok(0)
}

async fn account_for_earlier_ids(
    connection: &Connection,
    earlier: &Timeline,
    captured: &RegistryCapture,
    given_up: &IdSet,
) -> Result<Findings, CommandError> {
    let is_after_loss = earlier.was_restored_since(&captured.snapshot);
    let known = earlier.known().filter(|known| !given_up.contains(known.id));
    let known = known.map(|known| if is_after_loss { known.after_loss() } else { known }).collect();
    let observations = observe_known(connection, known, Some(&captured.snapshot)).await?;
    let issued = HighestIssuedIds(captured.summary.highest_ids.clone());
    Ok(Findings::of(&account(&observations, &issued), &issued))
}

/// The backup is stored in any case, because it may hold new ids.
fn warning(findings: &Findings) -> Option<String> {
    let ids = Some(&findings.in_backups).filter(|ids| !ids.is_empty())?;
    let risk = match findings.danger {
        ReissueRisk::Loss => "stop the producers that register schemas, and run restore on this prefix",
        _ => "run restore on this prefix with --missing restore",
    };
    Some(format!(
        "earlier backups have {}, and the registry does not; if they were deleted on purpose, run this again with \
         --deleted-ids {ids}; otherwise {risk}",
        ids.describe()
    ))
}
