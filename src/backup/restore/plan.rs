//! Plans a restore from what the backup and the target have. Pure.
//!
//! The plan depends on no record of earlier runs, so it continues an interrupted restore wherever that stopped.

use std::collections::{BTreeSet, HashSet};
use std::sync::Arc;

use serde_json::json;

use super::appended::{self, appended_subjects};
use super::bundles::bundles;
use super::loss::Losses;
use super::modes::{ModeWrites, Modes, live_note, mode_note, spare_note};
use super::notices::{self, Notice};
use super::spares::RenumberedVersion;
use super::target::{Method, Target};
use super::triage::{ImportPlan, Imports, VersionToUndelete, triage};
use super::{inherited, reserve, settings};
use crate::backup::compare::{Conflict, Index, VersionState};
use crate::backup::contents::Contents;
use crate::registry::archive::model::{
    ArchivedVersion, GLOBAL, READWRITE, VersionKey, context_scope, describe_scope, is_subject,
};
use crate::registry::import::apicurio::Bundle;
use crate::registry::import::write::Write;

#[derive(Clone, Copy, Debug, Default)]
pub struct Options {
    /// How many ids above the backup's highest one are never issued.
    pub id_margin: u32,
    pub skips_conflicts: bool,
    pub accepts_loss: bool,
    /// Whether a newer backup is damaged, so that the target may have lost ids even if it lacks no version.
    pub has_unknown_ids: bool,
    /// Whether a target that has issued the highest id needs no margin, even if it lacks versions.
    pub trusts_issued_ids: bool,
}

/// Writes that may be sent concurrently.
pub type Batch = Vec<Write>;

/// The target is read again after each stage, and the next stage is planned from that.
#[derive(Debug, Default)]
pub struct Plan {
    /// Stops other clients from taking an id or a version number that the restore needs.
    pub protect: Vec<Batch>,
    /// The part of `protect` that depends only on the settings of [`early_scopes_of`].
    pub lock: Vec<Batch>,
    /// Imports, then soft deletes, then configs: `normalize` and `alias` would change an import.
    pub fill: Vec<Batch>,
    /// Leaves IMPORT mode.
    pub finish: Vec<Batch>,
    pub present: usize,
    pub imports: Vec<Arc<ArchivedVersion>>,
    /// Those of the imports whose own number is taken.
    pub spares: Vec<RenumberedVersion>,
    /// The placeholders that are imported to reserve ids.
    pub reservations: Vec<Arc<ArchivedVersion>>,
    /// The writes that leave a scope in another mode than the default.
    pub final_modes: Vec<Write>,
    pub conflicts: Vec<Conflict>,
    /// One version for each id that a conflict keeps from standing for its schema.
    pub unrestored: Vec<Arc<ArchivedVersion>>,
    pub losses: Losses,
    /// The versions that no option restores, each with the reason.
    pub skipped: Vec<String>,
    /// Differences that stay, because a restore changes nothing that the target has.
    pub kept: Vec<String>,
    pub notices: Vec<Notice>,
}

impl Plan {
    pub fn writes(&self) -> impl Iterator<Item = &Write> {
        self.protect.iter().chain(&self.fill).chain(&self.finish).flatten()
    }

    pub fn is_blocked(&self, options: Options) -> bool {
        (!self.conflicts.is_empty() && !options.skips_conflicts) || (!self.losses.is_empty() && !options.accepts_loss)
    }
}

pub fn plan(wanted: &Contents, target: &Target, options: Options) -> Plan {
    let needs_margin = options.has_unknown_ids || (!options.trusts_issued_ids && lacks_versions(wanted, target));
    let placeholders = reserve::placeholders(wanted, target, options.id_margin, needs_margin);
    let appended = appended_subjects(wanted, target);
    let ImportPlan {
        mut imports,
        renumbered,
        undeleted,
        present,
        conflicts,
        unrestored,
        mut losses,
        mut skipped,
        mut kept,
    } = triage(wanted, &placeholders, target, &appended);
    let reserving = imports.remove(0);
    let reservations: Vec<_> = reserving.versions().collect();
    let all_imports: Vec<_> = imports.iter().flat_map(Imports::versions).collect();
    let spares: Vec<_> = imports.iter().flat_map(|group| &group.spares).cloned().collect();
    let scopes = settings::fit(wanted, target, &mut losses);
    let (mut configs, kept_configs) = settings::configs(&scopes, target);
    kept.extend(kept_configs);
    for lost in inherited::lost(wanted, target, &mut losses) {
        let write = Write::Config { scope: lost.subject.to_owned(), config: lost.config() };
        if target.scopes.get(lost.subject).is_some_and(|own| !own.config.is_empty()) {
            kept.extend(lost.lines());
        } else if !target.has_rejected(&write) {
            configs.push(write);
        }
    }
    configs.retain(|write| match write {
        Write::Config { scope, config } if !inherited::may_configure(scope, config, wanted, target) => {
            kept.push(format!(
                "{} is only referenced, and does not get the config {}",
                describe_scope(scope),
                json!(config)
            ));
            false
        }
        _ => true,
    });

    let has_modes = target.method == Method::ImportMode;
    let mut modes = Modes::new(&scopes, target, wanted.summary.only.is_none());
    let (mut deletes, mut placeholder_deletes) = (Vec::new(), Vec::new());
    // Referrers are deleted first.
    for VersionToUndelete { key, is_imported } in undeleted.into_iter().rev() {
        // This delete comes before any import, and so shows whether the account may make the others.
        if has_modes && placeholders.iter().any(|placeholder| placeholder.key() == key) {
            placeholder_deletes.push(vec![Write::SoftDelete(key)]);
            continue;
        }
        let is_left_over =
            if has_modes { modes.awaits_deletion(&key) } else { target.awaiting_deletion.contains(&key) };
        // The other methods delete a version together with its import.
        let needs_own_delete = has_modes || !is_imported;
        if !is_imported && !is_left_over {
            kept.push(format!("{key} was soft-deleted, and stays live in the registry"));
            modes.keep_live(key);
        } else if needs_own_delete && !target.has_rejected(&Write::SoftDelete(key.clone())) {
            deletes.push(vec![Write::SoftDelete(key)]);
        }
    }
    let spare_repairs = finish_spares(&renumbered, target, &mut modes);
    spares.iter().for_each(|spare| modes.note_spare(&spare.placed));
    reservations.iter().chain(&all_imports).for_each(|version| modes.lock_subject(&version.subject));
    for write in &configs {
        if let Write::Config { scope, .. } = write {
            modes.allow_config(scope);
        }
    }
    let modes = if has_modes { modes.writes(&scopes_of(wanted, target)) } else { ModeWrites::default() };
    kept.extend(modes.kept);
    let mut notices: Vec<_> = modes.left_in_import.into_iter().map(Notice::StaysInImportMode).collect();
    notices.extend(notices::about_imports(wanted, target, &all_imports, &spares));
    notices.extend(wanted.summary.lacks_inherited_level().then_some(Notice::InheritedLevelIsUnknown));
    let is_notable = |write: &&Write| matches!(write, Write::Mode { mode: Some(mode), .. } if mode != READWRITE);
    let final_modes = modes.finish_subjects.iter().chain(&modes.finish_contexts).filter(is_notable).cloned().collect();

    let stage = |parts: Vec<Vec<Batch>>| parts.into_iter().flatten().filter(|batch| !batch.is_empty()).collect();
    let is_wide = |write: &&Write| matches!(write, Write::Mode { scope, .. } if !is_subject(scope));
    let lock_contexts: Batch = modes.enter_import.iter().filter(is_wide).cloned().collect();
    let (reserve_ids, import_versions) = if target.method == Method::Native {
        let versions = native_batches(&all_imports, &appended, target, &mut skipped);
        (bundle_batches(bundles(&reservations, &target.versions)), versions)
    } else {
        (import_batches(&[reserving], target), import_batches(&imports, target))
    };
    let lock = match target.method {
        Method::ImportMode if !lock_contexts.is_empty() => vec![modes.add_notes.clone(), lock_contexts],
        Method::Native => reserve_ids.clone(),
        Method::ImportMode | Method::Topic => Vec::new(),
    };
    Plan {
        lock,
        protect: stage(vec![vec![modes.add_notes, modes.enter_import], reserve_ids, placeholder_deletes]),
        fill: stage(vec![spare_repairs, import_versions, deletes, vec![configs]]),
        finish: stage(vec![vec![modes.finish_subjects, modes.finish_contexts, modes.remove_notes]]),
        present,
        imports: all_imports,
        spares,
        reservations,
        final_modes,
        conflicts,
        unrestored,
        losses,
        skipped,
        kept,
        notices,
    }
}

/// The soft deletes and twins of the spares that an interrupted run left. A referrer would prevent a delete, so they come
/// first.
fn finish_spares(renumbered: &[RenumberedVersion], target: &Target, modes: &mut Modes<'_>) -> Vec<Batch> {
    let mut batches = Vec::new();
    for RenumberedVersion { placed, twins, .. } in renumbered {
        let delete = (!placed.deleted).then(|| Write::SoftDelete(placed.key()));
        let unwritten = twins.iter().filter(|twin| !target.imported.contains(&twin.key()));
        for write in delete.into_iter().chain(unwritten.cloned().map(Write::Import)) {
            if modes.is_unfinished_spare(placed)
                && !target.has_rejected(&write)
                && !batches.contains(&vec![write.clone()])
            {
                modes.lock_subject(&placed.subject);
                batches.push(vec![write]);
            }
        }
        modes.forget_spare(placed);
    }
    batches
}

fn bundle_batches(bundles: impl IntoIterator<Item = Bundle>) -> Vec<Batch> {
    bundles.into_iter().map(|bundle| vec![Write::Bundle(bundle)]).collect()
}

/// Apicurio's imports, then the missing texts of the `appended` subjects, and then their versions.
fn native_batches(
    imports: &[Arc<ArchivedVersion>],
    appended: &HashSet<String>,
    target: &Target,
    skipped: &mut Vec<String>,
) -> Vec<Batch> {
    let (to_append, bundled): (Vec<_>, Vec<_>) =
        imports.iter().cloned().partition(|version| appended.contains(&version.subject));
    let order = appended::order(to_append, target);
    skipped.extend(
        order
            .blocked
            .iter()
            .map(|version| format!("{} (id {}) follows a version that is left out", version.key(), version.id)),
    );

    let mut known_ids: HashSet<_> =
        target.versions.iter().chain(&target.unlisted).chain(&bundled).map(|version| version.id).collect();
    let new_texts: Vec<_> =
        order.rounds.iter().flatten().filter(|version| known_ids.insert(version.id)).cloned().collect();
    // A text's hash depends on those that it references, whichever way they come.
    let all = [&target.versions, imports].concat();
    let of_texts = bundles(&new_texts, &all).into_iter().map(|bundle| Bundle { has_only_texts: true, ..bundle });
    let mut batches = bundle_batches(bundles(&bundled, &all).into_iter().chain(of_texts));
    for round in order.rounds {
        let deletes =
            round.iter().filter(|version| version.deleted).map(|version| Write::SoftDelete(version.key())).collect();
        batches.extend([round.into_iter().map(Write::Append).collect(), deletes]);
    }
    batches
}

fn import_batches(groups: &[Imports], target: &Target) -> Vec<Batch> {
    let import_all = |versions: &[Arc<ArchivedVersion>]| versions.iter().cloned().map(Write::Import).collect::<Batch>();
    let mut batches = Vec::new();
    for group in groups {
        batches.push(import_all(&group.at_own_number));
        for spare in &group.spares {
            batches.push(vec![Write::Import(spare.placed.clone())]);
            // A record of the topic is soft-deleted from the start.
            if target.method == Method::ImportMode {
                batches.push(vec![Write::SoftDelete(spare.placed.key())]);
            }
            batches.push(import_all(&spare.twins));
        }
    }
    batches
}

fn lacks_versions(wanted: &Contents, target: &Target) -> bool {
    let index = target.index();
    let source = wanted.index();
    let mut held = wanted.versions.iter().filter(|version| has_scope(wanted, target, &version.subject));
    held.any(|version| !matches!(index.state(version, &source), VersionState::Present(_)))
}

pub(super) fn has_scope(wanted: &Contents, target: &Target, scope: &str) -> bool {
    target.has_contexts || !wanted.summary.has_contexts || context_scope(scope) == GLOBAL
}

/// The scopes whose settings the plan depends on.
pub fn scopes_of(wanted: &Contents, target: &Target) -> BTreeSet<String> {
    let subjects = wanted.versions.iter().map(|version| &version.subject);
    let named = subjects.chain(wanted.scopes.keys()).chain(wanted.summary.highest_ids.keys());
    let named: BTreeSet<_> = named.filter(|scope| has_scope(wanted, target, scope)).collect();
    let mut all = BTreeSet::new();
    for scope in named {
        all.extend(target.lineage(scope).map(str::to_owned));
        if !wanted.summary.highest_ids.is_empty() {
            all.insert(reserve::subject_in(target.context_of(scope)));
        }
    }
    all
}

/// The few scopes whose settings decide how the contexts are locked, and which notes must precede that.
pub fn early_scopes_of(wanted: &Contents, target: &Target) -> BTreeSet<String> {
    let mut scopes = scopes_of(wanted, target);
    scopes.retain(|scope| !is_subject(scope));
    scopes.extend(undeleted_keys(wanted, &target.index()).map(|key| key.subject));
    scopes
}

/// The versions that are soft-deleted in the backup, and live in the target.
fn undeleted_keys(wanted: &Contents, target: &Index) -> impl Iterator<Item = VersionKey> {
    let deleted = wanted.versions.iter().filter(|version| version.deleted).map(|version| version.key());
    deleted.filter(|key| target.get(key).is_some_and(|found| !found.deleted))
}

/// The notes that an earlier run may have left. The plan depends on them, too.
pub fn notes_of(wanted: &Contents, target: &Target) -> BTreeSet<String> {
    if target.method != Method::ImportMode {
        return BTreeSet::new();
    }
    let index = target.index();
    let live = undeleted_keys(wanted, &index);
    let with_mode = target.scopes.iter().filter(|(_, settings)| settings.mode.is_some());
    let source = wanted.index();
    let displaced = wanted.versions.iter().filter(|version| index.is_number_taken(version, &source));
    let mut notes: BTreeSet<_> = live.map(|key| live_note(&key)).collect();
    notes.extend(with_mode.map(|(scope, _)| mode_note(scope)));
    notes.extend(displaced.map(|version| spare_note(version)));
    notes
}
