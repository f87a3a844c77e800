//! Renders a backup's description, conflicts and a restore's plan.

use std::sync::Arc;

use serde_json::{Value, json};

use super::shared::{TextReport, count_versions_and_subjects, count_with_noun};
use crate::backup::compare::{Conflict, ConflictKind};
use crate::backup::contents::Summary;
use crate::backup::restore::notices::{ChangedGuid, Notice};
use crate::backup::restore::plan::{Options, Plan};
use crate::backup::restore::spares::RenumberedVersion;
use crate::registry::archive::model::{ArchivedVersion, GLOBAL, context_scope};
use crate::registry::import::write::Write;

pub const NOT_IN_BACKUP: &str = "Not in the backup";

/// The characters of a schema that the text output shows.
const MAX_SCHEMA: usize = 400;
/// The ids that fit into a sentence.
const MAX_NAMED_IDS: usize = 10;

pub fn describe_backup(text: &mut TextReport, location: &str, summary: &Summary) {
    let product =
        [Some(summary.product.as_str()), summary.release.as_deref()].into_iter().flatten().collect::<Vec<_>>();
    match summary.product.is_empty() {
        true => text.add_line(format_args!("{location}: {}.", count_versions_and_subjects(summary))),
        false => text.add_line(format_args!(
            "{location}: {}, from {} at {}.",
            count_versions_and_subjects(summary),
            product.join(" "),
            summary.created_at
        )),
    }
    text.add_items(NOT_IN_BACKUP, &summary.unknown);
}

pub fn list_versions(text: &mut TextReport, heading: &str, versions: &[Arc<ArchivedVersion>]) {
    text.add_list(heading, versions, |text, version| {
        text.add_line(format_args!("  id {}: {}", version.id, version.key()))
    });
}

pub fn version_json(version: &Arc<ArchivedVersion>) -> Value {
    json!({"subject": version.subject, "version": version.version, "id": version.id})
}

pub fn list_conflicts(text: &mut TextReport, conflicts: &[Conflict]) {
    let schema = |version: &ArchivedVersion| {
        let line = version.schema.split_whitespace().collect::<Vec<_>>().join(" ");
        let cut = line.char_indices().nth(MAX_SCHEMA).map(|(at, _)| format!("{}…", &line[..at]));
        let references = version.referenced().map(|key| format!(", references {key}")).collect::<String>();
        format!("{}{references}", cut.unwrap_or(line))
    };
    text.add_list("Conflicts", conflicts, |text, conflict| {
        text.add_line(format_args!("  {conflict}"));
        if let Some(found) = &conflict.found {
            text.add_line(format_args!("    before:   {}", schema(&conflict.wanted)));
            text.add_line(format_args!("    registry: {}", schema(found)));
        }
    });
}

pub fn conflict_json(conflict: &Conflict) -> Value {
    json!({"message": conflict.to_string(), "backup": *conflict.wanted, "registry": conflict.found.as_deref()})
}

pub fn changed_guid_json(ChangedGuid { version, id, before, after }: &ChangedGuid) -> Value {
    json!({"subject": version.subject, "version": version.version, "id": id, "backup": before, "registry": after})
}

pub fn describe_plan(text: &mut TextReport, plan: &Plan) {
    if plan.present > 0 {
        text.add_line(format_args!("The registry has {} of them already.", plan.present));
    }
    list_versions(text, "To import", &plan.imports);
    text.add_items("Under a spare version number, because their own is taken", &plan.spares);
    let deletes = plan.writes().filter(|write| matches!(write, Write::SoftDelete(_))).count();
    let deletes = deletes.saturating_sub(plan.reservations.len() + plan.spares.len());
    if deletes > 0 {
        text.add_line(format_args!("To soft-delete again: {}.", count_with_noun(deletes, "version")));
    }
    let configs: Vec<_> = plan.writes().filter(|write| matches!(write, Write::Config { .. })).collect();
    text.add_items("Settings", &configs);
    text.add_items("Modes in the end", &plan.final_modes);
    for placeholder in &plan.reservations {
        match context_scope(&placeholder.subject) {
            GLOBAL => text.add_line(format_args!("New schemas get ids above {}.", placeholder.id)),
            context => {
                text.add_line(format_args!("New schemas in context {context:?} get ids above {}.", placeholder.id))
            }
        }
    }
    for (loss, affected) in &plan.losses {
        text.add_items(&format!("Loss: {}", loss.explanation()), affected);
    }
    text.add_items("Notices", &plan.notices);
    text.add_items("Not restored", &plan.skipped);
    text.add_items("Left as the registry has it", &plan.kept);
    list_conflicts(text, &plan.conflicts);
}

pub fn plan_json(plan: &Plan) -> Value {
    let losses = plan
        .losses
        .iter()
        .map(|(loss, affected)| json!({"code": loss, "message": loss.explanation(), "affected": affected}));
    let spares = plan.spares.iter().map(|RenumberedVersion { original, placed, .. }| {
        json!({"subject": original.subject, "version": original.version, "id": placed.id, "spareVersion": placed.version})
    });
    json!({
        "present": plan.present,
        "imports": plan.imports.iter().map(version_json).collect::<Value>(),
        "spares": spares.collect::<Value>(),
        "reservations": plan.reservations.iter().map(version_json).collect::<Value>(),
        "writes": plan.writes().map(Write::to_string).collect::<Value>(),
        "conflicts": plan.conflicts.iter().map(conflict_json).collect::<Value>(),
        "unrestored": plan.unrestored.iter().map(version_json).collect::<Value>(),
        "losses": losses.collect::<Value>(),
        "skipped": plan.skipped,
        "kept": plan.kept,
        "notices": plan.notices.iter().map(Notice::to_string).collect::<Value>(),
    })
}

/// How to get past what blocks a plan, one line for each way. The way that keeps every id comes first.
pub fn advise_on_blocked_plan(text: &mut TextReport, plan: &Plan, options: Options) {
    if !plan.conflicts.is_empty() && !options.skips_conflicts {
        let known: Vec<_> =
            plan.conflicts.iter().filter(|conflict| conflict.kind == ConflictKind::ContentExists).collect();
        if known.iter().any(|conflict| conflict.wanted.global_id.is_some()) {
            text.add_line("If messages carry global ids, restore the whole backup into an empty Apicurio: the ways below keep only content ids.");
        }
        if !known.is_empty() {
            text.add_line("Register the texts that Apicurio has already, and run this again (docs/guides/recovery.md has the command).");
        }
        if plan.unrestored.is_empty() {
            text.add_line("Add --skip-conflicts to restore the rest. These conflicts cost no id.");
        } else {
            text.add_line(
                "To keep every old id, back up this registry to a new file, and then restore the old backup into an empty registry.",
            );
            text.add_line(format_args!(
                "Add --skip-conflicts only if that is impossible: it restores the rest, and old messages with {} then fail or are misread.",
                name_ids(&plan.unrestored)
            ));
        }
    }
    if !plan.losses.is_empty() && !options.accepts_loss {
        text.add_line("Add --accept-loss to restore with these losses.");
    }
}

/// Such as `id 3`, or `ids 3, 4, 5 and 2 more`.
fn name_ids(versions: &[Arc<ArchivedVersion>]) -> String {
    let named: Vec<_> = versions.iter().take(MAX_NAMED_IDS).map(|version| version.id.to_string()).collect();
    match versions.len() {
        1 => format!("id {}", named.concat()),
        count if count > named.len() => format!("ids {} and {} more", named.join(", "), count - named.len()),
        _ => format!("ids {}", named.join(", ")),
    }
}
