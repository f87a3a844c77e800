//! `verify`: checks a backup, and that its ids mean the same schemas in a registry.

use serde_json::{Value, json};

use super::location::{LoadedBackup, StoreFlags};
use super::missing::{Decision, Selection, unaccounted_ids};
use super::report;
use super::shared::{CONCURRENT_REQUESTS, ProgressCounter, TextReport, count_with_noun, print, read_error};
use crate::backup::capture::read_scopes;
use crate::backup::compare::BackupComparison;
use crate::backup::restore::lost::{configured_scopes, hidden_from_producers, lost_settings};
use crate::backup::restore::read::read_target;
use crate::backup::restore::target::Method;
use crate::cli::connect::{RegistryFlags, warn_if_subjects_may_be_hidden};
use crate::cli::output::Format;
use crate::ids::account::HighestIssuedIds;
use crate::registry::archive::versions::Scan;
use crate::repository::error::CommandError;

#[derive(clap::Args, Debug)]
pub struct VerifyArguments {
    /// A file or an object. A directory or a prefix means the ids of all its backups.
    backup: String,
    /// What to do with the ids that only older backups of the prefix have, although no loss is evident.
    #[arg(long, value_enum, value_name = "DECISION")]
    missing: Option<Decision>,
    /// The output format.
    #[arg(long, short, value_enum, default_value_t)]
    output: Format,
    #[command(flatten)]
    store: StoreFlags,
    #[command(flatten)]
    connection: RegistryFlags,
}

pub async fn run(arguments: &VerifyArguments) -> Result<u8, CommandError> {
    let selection = Selection { decision: arguments.missing, ..Selection::default() };
    let source = arguments.store.resolve_location(&arguments.backup)?;
    let LoadedBackup { contents, location, undecided, is_newest_damaged, unlisted } = source.load(selection).await?;
    let (mut text, mut json) = (TextReport::default(), json!({"location": location, "backup": contents.summary}));
    report::describe_backup(&mut text, &location, &contents.summary);
    let warnings = contents.warnings();
    text.add_items("Warnings", &warnings);
    json["warnings"] = json!(warnings);
    if is_newest_damaged {
        text.add_line("The newest backup is damaged, and may have had further ids. If the registry has lost nothing, take a new backup.");
    }
    json["newestIsDamaged"] = json!(is_newest_damaged);
    if !arguments.connection.is_given() {
        text.add_line("The file is intact. Add --registry to compare it with a registry.");
        undecided.describe(&mut text);
        json["undecided"] = json!(undecided);
        return print(arguments.output, &text, &json).map(|()| u8::from(!undecided.is_empty() || is_newest_damaged));
    }

    let connection = arguments.connection.connect().await?.session.connection;
    let undecided = undecided.unaccounted_in(&connection).await?;
    let (reader, counter) = (connection.reader(), ProgressCounter::new());
    counter.begin("Reading");
    let patterns = contents.patterns_with_references();
    let only = patterns.as_deref();
    let scan =
        Scan { reader: &reader, only, lanes: CONCURRENT_REQUESTS, progress: &|done, total| counter.show(done, total) };
    let read = async {
        let mut target = read_target(&connection, scan, &contents, Method::ImportMode).await?;
        target.scopes = read_scopes(scan, configured_scopes(&contents, &target)).await?;
        Ok(target)
    };
    let target = read.await;
    counter.clear();
    let target = target.map_err(|error| read_error(&connection, error))?;
    let BackupComparison { missing, conflicts, lost_global_ids, differences } =
        BackupComparison::of(&contents, &target.index());

    report::list_versions(&mut text, "Missing", &missing);
    report::list_conflicts(&mut text, &conflicts);
    text.add_items("Lost global ids", &lost_global_ids);
    text.add_items("Same schema, with differences", &differences);
    let lost = lost_settings(&contents, &target);
    text.add_items("Lost rules, metadata and settings", &lost);
    let hidden = hidden_from_producers(&contents, &target);
    text.add_items("Not found by producers", &hidden);
    let wrong = missing.len() + conflicts.len();
    let reissuable =
        unaccounted_ids(&connection, unlisted.iter(), &HighestIssuedIds(target.highest_ids.clone())).await?;
    if !reissuable.is_empty() {
        text.add_line(format_args!(
            "The registry has forgotten the deleted {}, and issues such an id again. Run restore on this prefix.",
            reissuable.describe()
        ));
    }
    if wrong > 0 {
        warn_if_subjects_may_be_hidden(&connection);
    }
    match wrong {
        0 if !undecided.is_empty() || !reissuable.is_empty() || !lost_global_ids.is_empty() => {}
        0 => text.add_line("Every id and version means the same schema in the registry."),
        _ => text.add_line(format_args!(
            "The registry does not have {} as the backup has it.",
            count_with_noun(wrong, "version")
        )),
    }
    if !lost_global_ids.is_empty() {
        text.add_line("If messages carry global ids, restore this backup into an empty Apicurio. If they carry only content ids, take a new backup.");
    }
    if !lost.is_empty() {
        text.add_line("The registry lacks rules, metadata or settings of the backup. A restore sets only the configs of scopes that have none; set the others yourself, unless they were changed on purpose.");
    }
    if !hidden.is_empty() {
        text.add_line("Producers do not find every version in the registry, so do not switch them to it yet.");
    }
    undecided.describe(&mut text);
    let lost = [lost_global_ids, lost, hidden].concat();
    let is_verified =
        wrong == 0 && lost.is_empty() && undecided.is_empty() && reissuable.is_empty() && !is_newest_damaged;
    json["undecided"] = json!(undecided);
    json["verified"] = json!(is_verified);
    json["lost"] = json!(lost);
    json["missing"] = missing.iter().map(report::version_json).collect();
    json["conflicts"] = conflicts.iter().map(report::conflict_json).collect();
    json["differences"] = Value::from(differences);
    print(arguments.output, &text, &json)?;
    Ok(u8::from(!is_verified))
}
