//! `restore`: plans how a backup's versions get back into a registry with their ids, and carries that out.

use serde_json::json;

use super::cluster::{self, RecordedVersions};
use super::location::{LoadedBackup, StoreFlags};
use super::missing::{Decision, Selection, UndecidedIds};
use super::outcome::{
    EXIT_BLOCKED, EXIT_DONE, EXIT_WORK_TO_DO, dropped_by_registry, interruption_error, report_outcome,
};
use super::report;
use super::shared::{CONCURRENT_REQUESTS, ProgressCounter, TextReport, count_with_noun, print, read_error};
use crate::api::{Management, Mode};
use crate::backup::restore::apply::{RestoreOutcome, apply};
use crate::backup::restore::notices::{Notice, about_rebuilt, changed_guids};
use crate::backup::restore::plan::{Options, plan};
use crate::backup::restore::protect::protect_and_read;
use crate::backup::restore::read::{read_listed, read_settings, read_unlisted};
use crate::backup::restore::send::RestoreError;
use crate::backup::restore::target::Method;
use crate::backup::restore::topic;
use crate::cli::connect::{RegistryFlags, warn_if_subjects_may_be_hidden};
use crate::cli::output::print_diagnostic;
use crate::cli::output::{self, Format};
use crate::reconcile::Connection;
use crate::registry::archive::model::matches_any;
use crate::registry::archive::versions::Scan;
use crate::registry::products::{Dialect, ImportMethod};
use crate::repository::error::CommandError;
use crate::signals;

const DEFAULT_ID_MARGIN: u32 = 1000;

/// The modes are not put back, because producers would then take the ids that are not restored yet.
const STOPPED: &str = "the restore was stopped before its end, so the registry may lack ids and stay in IMPORT mode; \
    keep the producers stopped, and run the same command again to finish it";

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, clap::ValueEnum)]
enum RestoreFormat {
    #[default]
    #[value(alias = "text")]
    Human,
    Json,
    /// The records for the topic of a Karapace without IMPORT mode.
    Topic,
}

#[derive(clap::Args, Debug)]
pub struct RestoreArguments {
    /// A file or an object. A directory or a prefix means the ids of all its backups.
    #[arg(required_unless_present = "cluster")]
    backup: Option<String>,
    /// Restores each Schema's last applied version from the current kubeconfig context, instead of from a backup.
    #[arg(long, conflicts_with = "backup")]
    cluster: bool,
    /// With --cluster, the SchemaRegistry as NAMESPACE/NAME, or the ClusterSchemaRegistry. Default: the one with this URL.
    #[arg(long, value_name = "NAME", requires = "cluster", conflicts_with = "backup")]
    connection: Option<String>,
    /// Carries the plan out. Without it, nothing is written.
    #[arg(long)]
    apply: bool,
    /// Only the versions with this id, and what they reference. Repeatable.
    #[arg(long, value_name = "ID")]
    id: Vec<i64>,
    /// Only the subjects that match, and what they reference; * is any text and ? one character. Repeatable.
    #[arg(long, value_name = "GLOB")]
    subject: Vec<String>,
    /// What to do with the ids that only older backups of the prefix have, although no loss is evident.
    #[arg(long, value_enum, value_name = "DECISION", conflicts_with = "cluster")]
    missing: Option<Decision>,
    /// Restores the rest although some versions have conflicts. The exit code is 1 if that costs an id.
    #[arg(long)]
    skip_conflicts: bool,
    /// Restores although the registry cannot hold everything.
    #[arg(long)]
    accept_loss: bool,
    /// How many ids above the highest known one are never issued, because messages may carry them. Default: 1000.
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(..=100_000_000))]
    id_margin: Option<u32>,
    /// The output format.
    #[arg(long, short, value_enum, default_value_t)]
    output: RestoreFormat,
    #[command(flatten)]
    store: StoreFlags,
    #[command(flatten)]
    registry: RegistryFlags,
}

impl RestoreArguments {
    fn selects_part_of_backup(&self) -> bool {
        !self.id.is_empty() || !self.subject.is_empty()
    }
}

pub async fn run(arguments: &RestoreArguments) -> Result<u8, CommandError> {
    if !arguments.apply {
        return restore(arguments).await;
    }
    let stop_requested = signals::stop_requested()?;
    tokio::select! {
        result = restore(arguments) => result,
        () = stop_requested => Err(CommandError::Usage(STOPPED.to_owned())),
    }
}

async fn restore(arguments: &RestoreArguments) -> Result<u8, CommandError> {
    if arguments.apply && arguments.output == RestoreFormat::Topic {
        return Err(CommandError::Usage("-o topic prints records for you to produce; remove --apply".into()));
    }
    let selection = Selection { decision: arguments.missing, ids: &arguments.id, patterns: &arguments.subject };
    let backup = match &arguments.backup {
        Some(name) => Some(arguments.store.resolve_location(name)?.load(selection).await?),
        None => None,
    };
    let has_unknown_ids = backup.as_ref().is_some_and(|backup| backup.is_newest_damaged);
    let management = if arguments.apply { Management::Full } else { Management::Observe };
    let (remote, writer) = arguments.registry.connect_as(management).await?;
    let (connection, reader) = (&remote.session.connection, remote.session.connection.reader());
    let method = choose_method(reader.dialect(), arguments.output)?;
    if arguments.apply && remote.session.server.global.mode == Mode::ReadonlyOverride {
        expect_visible_modes(connection).await?;
    }
    let (recorded, undecided) = match backup {
        Some(LoadedBackup { contents, location, undecided, .. }) => {
            let (skipped, damaged_records, schemas) = Default::default();
            let recorded = RecordedVersions { contents, origin: location, skipped, damaged_records, schemas };
            (recorded, undecided.unaccounted_in(connection).await?)
        }
        None => {
            let url = &arguments.registry.urls().into_iter().next().unwrap_or_default();
            let recorded = cluster::read_recorded_versions(url, arguments.connection.as_deref(), connection).await?;
            (recorded, UndecidedIds::default())
        }
    };
    let RecordedVersions { contents: mut wanted, origin: location, skipped, damaged_records, schemas } =
        select_versions(recorded, &undecided, arguments)?;

    let counter = ProgressCounter::new();
    counter.begin("Reading");
    let scan = Scan {
        reader: &reader,
        only: None,
        lanes: CONCURRENT_REQUESTS,
        progress: &|done, total| counter.show(done, total),
    };
    let options = Options {
        id_margin: arguments.id_margin.unwrap_or(DEFAULT_ID_MARGIN),
        skips_conflicts: arguments.skip_conflicts,
        accepts_loss: arguments.accept_loss,
        has_unknown_ids: has_unknown_ids || !damaged_records.is_empty(),
        // That named versions are missing is no sign of further lost ids.
        trusts_issued_ids: arguments.selects_part_of_backup() && arguments.id_margin.is_none(),
    };
    let unreadable = |error| read_error(connection, error);
    let mut target = read_listed(connection, scan, method).await.map_err(unreadable)?;
    cluster::take_spellings(&mut wanted, &target.versions, &schemas, connection).await?;
    let doubt = target
        .dialect
        .import
        .unsafe_reason
        .filter(|_| !connection.is_product_certain() && target.has_deleted_versions());
    if let Some(doubt) = doubt.filter(|_| arguments.apply) {
        return Err(CommandError::Usage(doubt.to_owned()));
    }
    if arguments.apply && undecided.is_empty() {
        protect_and_read(&writer, scan, &wanted, &mut target, options).await.map_err(|error| match error {
            RestoreError::Read(error) => unreadable(error),
            error => interruption_error(connection, error, method),
        })?;
    } else {
        read_unlisted(scan, &wanted, &mut target).await.map_err(unreadable)?;
        read_settings(scan, &wanted, &mut target).await.map_err(unreadable)?;
    }
    let mut first = plan(&wanted, &target, options);
    if !first.imports.is_empty() {
        warn_if_subjects_may_be_hidden(connection);
    }
    first.skipped.extend(skipped.into_iter().map(|skipped| skipped.message));
    if arguments.cluster {
        first.notices.extend(about_rebuilt(&target, &first.imports));
        first.notices.extend(damaged_records.into_iter().map(Notice::DamagedLossRecord));
    }

    let mut text = TextReport::default();
    report::describe_backup(&mut text, &location, &wanted.summary);
    report::describe_plan(&mut text, &first);
    let mut json = json!({"location": location, "backup": wanted.summary, "applied": false, "undecided": undecided});
    if arguments.output == RestoreFormat::Json {
        json["plan"] = report::plan_json(&first);
    }
    let mut unrestored_ids = first.unrestored.clone();
    let mut code = if first.is_blocked(options) || !undecided.is_empty() {
        undecided.describe(&mut text);
        text.add_line("Nothing was written.");
        report::advise_on_blocked_plan(&mut text, &first, options);
        EXIT_BLOCKED
    } else if first.writes().next().is_none() {
        text.add_line("Nothing to restore.");
        EXIT_DONE
    } else if method == Method::Topic {
        output::print(&topic::records(&first))?;
        text.add_line("Nothing was written. Produce these records to Karapace's topic while no client registers, then run verify.");
        EXIT_DONE
    } else if !arguments.apply {
        doubt.into_iter().for_each(|doubt| text.add_line(format_args!("Warning: {doubt}.")));
        text.add_line("Nothing was written. Add --apply to carry this out.");
        EXIT_WORK_TO_DO
    } else {
        counter.begin("Restoring");
        let outcome = apply(&writer, scan, &wanted, &mut target, options).await;
        let outcome = outcome.map_err(|error| interruption_error(connection, error, method))?;
        let (RestoreOutcome::Applied(last) | RestoreOutcome::Undone(last)) = &outcome;
        json["applied"] = json!(true);
        json["rejections"] = json!(target.rejections);
        json["remaining"] = report::plan_json(last);
        json["dropped"] = json!(dropped_by_registry(&first, last, &target));
        let changed_guids = changed_guids(&wanted, &target);
        text.add_items(
            "Changed GUIDs; messages that carry the old one instead of an id cannot be read",
            &changed_guids,
        );
        json["changedGuids"] = changed_guids.iter().map(report::changed_guid_json).collect();
        unrestored_ids.clone_from(&last.unrestored);
        report_outcome(&mut text, &first, &outcome, &target, options)
    };
    counter.clear();
    let unrestored = first.skipped.len() + first.conflicts.len();
    if code == EXIT_DONE && unrestored > 0 {
        text.add_line(format_args!("{} cannot be restored; see above.", count_with_noun(unrestored, "version")));
        // Skipping a conflict can be a success only for a whole restore. A part was asked for by name.
        if arguments.selects_part_of_backup() || !first.skipped.is_empty() {
            code = EXIT_BLOCKED;
        }
    }
    if options.skips_conflicts && !unrestored_ids.is_empty() {
        report::list_versions(&mut text, "Ids that do not stand for their schemas in the registry", &unrestored_ids);
        code = if code == EXIT_DONE { EXIT_BLOCKED } else { code };
    }
    match arguments.output {
        RestoreFormat::Human => print(Format::Human, &text, &json)?,
        RestoreFormat::Json => print(Format::Json, &text, &json)?,
        RestoreFormat::Topic => print_diagnostic(text.as_str().trim_end()),
    }
    Ok(code)
}

/// Refuses a registry that would store the schemas under other ids.
fn choose_method(dialect: Dialect, format: RestoreFormat) -> Result<Method, CommandError> {
    let method = match (format, dialect.import.method) {
        (RestoreFormat::Topic, _) if dialect.import.accepts_topic_records => Ok(Method::Topic),
        (RestoreFormat::Topic, _) => Err("-o topic prints records for Karapace only; remove it"),
        (_, Ok(ImportMethod::ImportMode)) => Ok(Method::ImportMode),
        (_, Ok(ImportMethod::Native)) => Ok(Method::Native),
        (_, Err(why)) => Err(why),
    };
    method.map_err(|why| CommandError::Usage(why.to_owned()))
}

/// A restore could neither read back nor put back a mode that the registry hides.
async fn expect_visible_modes(connection: &Connection) -> Result<(), CommandError> {
    match connection.reader().hides_modes().await.map_err(|error| connection.describe(&error))? {
        true => Err(CommandError::Usage(
            "this registry hides the modes of its subjects while its global mode is READONLY_OVERRIDE; set that to READONLY, and run this again".into(),
        )),
        false => Ok(()),
    }
}

/// The part that `--id` and `--subject` name.
fn select_versions(
    mut all: RecordedVersions,
    undecided: &UndecidedIds,
    arguments: &RestoreArguments,
) -> Result<RecordedVersions, CommandError> {
    let (ids, patterns) = (&arguments.id, &arguments.subject);
    if !arguments.selects_part_of_backup() {
        return Ok(all);
    }
    let restorable = all.contents.versions.iter().map(|version| (version.id, &version.subject));
    let skipped = all.skipped.iter().map(|skipped| (skipped.id, &skipped.subject));
    let in_older_backups = undecided.0.iter().map(|missing| (missing.id, &missing.subject));
    let known: Vec<_> = restorable.chain(skipped).chain(in_older_backups).collect();
    if let Some(id) = ids.iter().find(|id| known.iter().all(|(known, _)| known != *id)) {
        let advice = if arguments.cluster { "restore it from a backup" } else { "try an older backup" };
        return Err(CommandError::Usage(format!("there is no version with id {id} to restore; {advice}")));
    }
    let is_matched = |pattern: &[String]| known.iter().any(|(_, subject)| matches_any(pattern, subject));
    if let Some(pattern) = patterns.chunks(1).find(|pattern| !is_matched(pattern)) {
        return Err(CommandError::Usage(format!("there is no subject to restore that matches {:?}", pattern.concat())));
    }
    all.skipped.retain(|skipped| ids.contains(&skipped.id) || matches_any(patterns, &skipped.subject));
    Ok(RecordedVersions { contents: all.contents.select(ids, patterns), ..all })
}
