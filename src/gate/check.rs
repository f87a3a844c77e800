//! `check` and `plan`: validates resources, and compares them with a registry or an earlier revision.

use std::collections::HashSet;
use std::path::PathBuf;
use std::rc::Rc;

use crate::compat::diff::listed;
use crate::gate::decide::unit::Decision;
use crate::gate::decide::verdict::Action;
use crate::gate::facts::fail_on;
use crate::gate::facts::unit::Command;
use crate::gate::gather::sources::Sources;
use crate::gate::input::needed;
use crate::gate::input::options::Options;
use crate::gate::input::read::{CheckInput, read_input};
use crate::gate::input::registered_forms::read_for_registry;
use crate::gate::input::revisions::Checkout;
use crate::gate::remote::Connect;
use crate::gate::report::Report;
use crate::gate::report::words;
use crate::gate::{decide, gather};
use crate::repository::error::CommandError;
use crate::repository::formats::file_names::{is_candidate, is_yaml};
use crate::repository::inventory::FileState;
use crate::repository::paths;
use crate::repository::project::FILE_NAME;
use crate::repository::tree::Tree;

/// Runs `check` or `plan`, and returns its report.
pub fn run(options: &Options, connect: &dyn Connect) -> Result<Report, CommandError> {
    let checkout = Checkout::open(options)?;
    let input = if options.asks_a_registry() {
        read_for_registry(options, &checkout, connect)
    } else {
        read_input(options, Rc::default(), &checkout)
    };
    let is_valid_unmerged = |file: &str| {
        let unmerged = Options {
            command: Command::Check,
            against_git: None,
            has_registry: false,
            cluster: None,
            ..options.clone()
        };
        let report = run(&unmerged, connect);
        report.is_ok_and(|report| report.invalid_texts().all(|invalid| invalid.location.file != file))
    };
    let input = input.map_err(|error| {
        // A place in the file may follow its name.
        let is_in = |file: &str| error.file().is_some_and(|place| place.starts_with(file));
        checkout.ask_for_merge(|file| is_in(file) && is_valid_unmerged(file), &error.to_string()).unwrap_or(error)
    })?;
    if options.uses_fail_on_of_projects {
        fail_on::require_known_values(&input.projects)?;
    }
    let sources = Sources { options, connect, disk: &checkout.files, input: &input };
    for unit in &input.units {
        let Some(base) = &unit.base else { continue };
        let Some(before) = base.inventory_before_change() else { continue };
        needed::require_included(before, &unit.head, &checkout.files, base.start_commit())?;
    }
    let decisions = decisions_on_units(&sources)?;
    let unchecked = decide::unchecked::findings(&gather::unchecked::facts(&sources)?, &decisions);
    let mut report = Report::of(decisions, unchecked, options.fail_on(&input.projects), options.verbose);
    for invalid in report.invalid_texts() {
        checkout
            .ask_for_merge(|file| file == invalid.location.file && is_valid_unmerged(file), &words::message(invalid))
            .map_or(Ok(()), Err)?;
    }
    report.merged_files = checkout.files.merged_files().map(|file| paths::display(file)).collect();
    if options.against_git.is_some() {
        let is_idle = report.entries.iter().all(|entry| matches!(entry.action, Action::Unchanged | Action::Valid));
        needed::require_read(
            checkout.files.unread(),
            &input.projects,
            &options.paths,
            input.changes.as_ref().filter(|_| is_idle),
        )?;
    }

    if report.entries.iter().any(|entry| entry.is_level_assumed) {
        report.notes.push("BACKWARD is assumed where no level is declared".to_owned());
    }
    report.notes.extend(input.notes.iter().cloned());
    report.notes.extend(note_on_excluded(&input));
    if let Some(gaps) = &input.gaps
        && !gaps.unread_policies.is_empty()
    {
        let files = listed(&gaps.unread_policies);
        let note = format!("the policies in {files} were not applied; if they cover these subjects, add those paths");
        report.notes.push(note);
    }

    if options.against.is_some() || options.against_git.is_some() {
        let mut coverage = report.coverage_of_entries();
        if let Some(gaps) = &input.gaps {
            coverage.compared += gaps.rejected_texts;
            coverage.not_checked += gaps.unchecked_texts;
        }
        report.coverage = Some(coverage);
    }

    // The process is about to end, and freeing a large repository piece by piece takes a tenth of the command's time.
    std::mem::forget(input);
    Ok(report)
}

/// Names the changed schema files that `exclude` hides. `init` may only have guessed that they have no subject.
fn note_on_excluded(input: &CheckInput) -> Option<String> {
    let is_excluded = |file: &&PathBuf| {
        let mut states = input.units.iter().filter_map(|unit| unit.head.inventory.state_of_file(file));
        states.any(|state| *state == FileState::Excluded(FILE_NAME))
    };
    let may_be_schema = |file: &&PathBuf| is_candidate(file) && !is_yaml(file);
    let changed = input.changes.as_ref()?.files().filter(may_be_schema).filter(is_excluded);
    let names: Vec<_> = changed.map(|file| paths::display(file)).collect();
    if names.is_empty() {
        return None;
    }
    Some(format!(
        "{} changed, but {FILE_NAME} excludes that, so it was not checked; if it is sent to Kafka, remove it from \
         exclude, and list its directory under include",
        listed(&names)
    ))
}

fn decisions_on_units(sources: &Sources<'_>) -> Result<Vec<Decision>, CommandError> {
    let mut decisions = Vec::new();
    let mut continued = HashSet::new();
    for unit in &sources.input.units {
        let facts = gather::unit::facts(sources, unit)?;
        continued.extend(facts.continued_schemas());
        decisions.push(decide::unit::decide(&facts));
    }
    for (name, former) in &sources.input.removed_environments {
        let facts = gather::unit::of_removed_environment(sources, former, &continued);
        decisions.push(Decision::of_removed_environment(name, &facts));
    }
    Ok(decisions)
}
