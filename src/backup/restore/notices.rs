//! The effects of a restore that need no consent, but may surprise. Pure.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::fmt;
use std::sync::Arc;

use super::spares::RenumberedVersion;
use super::target::{Method, Target};
use crate::backup::compare::VersionState;
use crate::backup::contents::{Contents, UNKNOWN_LEVEL};
use crate::backup::placeholder::is_placeholder;
use crate::registry::archive::model::{ArchivedVersion, VersionKey, describe_scope, digest};

#[derive(Clone, Debug, PartialEq)]
pub enum Notice {
    /// The backup has this scope in IMPORT mode.
    StaysInImportMode(String),
    /// The backup is a part that does not have the level which its subjects inherited.
    InheritedLevelIsUnknown,
    /// The number of imports that have a GUID. Only Confluent knows which texts it will respell.
    GuidsMayChange(usize),
    /// The number of imports from statuses that may stem from a revert. A status records no GUID.
    RevertedGuidsChange(usize),
    /// The loss record in the status of this registry resource cannot be read.
    DamagedLossRecord(String),
    /// The registry judges imports by its level.
    ImportsAreChecked,
    /// An import has the schema of a live version with another id, and lookups will find only one of them.
    LookupMayFail { imported: VersionKey, live: VersionKey },
    /// The subject has metadata or `normalize`, and comes from a release with more lenient lookups.
    LookupIsStricter(String),
    /// In a move, another schema has the number of this live version.
    OnlySpare(VersionKey),
    /// It references a spare, so its references are no longer those that its producers send.
    ReferenceMoves(VersionKey),
    /// A GUID covers the numbers of the referenced versions.
    GuidChanges(VersionKey),
    /// An import has a higher number than a version that was registered after the loss.
    LatestChanges { from: Arc<ArchivedVersion>, to: Arc<ArchivedVersion> },
}

impl fmt::Display for Notice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Notice::StaysInImportMode(scope) => write!(
                f,
                "{} stays in IMPORT mode, because the backup was taken in it; set its mode to READWRITE when producers may register again",
                describe_scope(scope)
            ),
            Notice::InheritedLevelIsUnknown => f.write_str(UNKNOWN_LEVEL),
            Notice::GuidsMayChange(count) => write!(
                f,
                "GUIDs may change (at most {count}), because Confluent respells texts that an older release stored; --apply lists those that did"
            ),
            Notice::RevertedGuidsChange(count) => write!(
                f,
                "a version that a revert registered gets another GUID (at most {count}), because status does not record its metadata; if messages carry GUIDs instead of ids, restore from a backup"
            ),
            Notice::DamagedLossRecord(resource) => write!(
                f,
                "{resource} has no readable record of the loss, so the highest lost id is unknown; restore from a backup, or make --id-margin reach past every id that messages may carry"
            ),
            Notice::ImportsAreChecked => f.write_str(
                "this release rejects an import that violates its compatibility level; if it does, upgrade it to 7.3 or newer, and run this again"
            ),
            Notice::LookupMayFail { imported, live } => write!(
                f,
                "{imported} has the same schema as {live} under another id, and a Confluent before 7.6.5, 7.7.3 or 7.8.2 then finds only one of them; producers with auto.register.schemas=false may fail until you upgrade it"
            ),
            Notice::LookupIsStricter(subject) => write!(
                f,
                "{subject:?} has metadata or normalize, and this release may not find its versions for producers with auto.register.schemas=false; try them before you switch"
            ),
            Notice::OnlySpare(key) => write!(
                f,
                "the target has another schema as {key}, so the backup's is soft-deleted there, and its producers do not find it; if any still use it, stop the clients that register in the target, and register that text there again, which makes it the latest, and then the schemas that reference it"
            ),
            Notice::ReferenceMoves(key) => write!(
                f,
                "{key} will reference a spare, so consumers get it, but its producers no longer find it; register their schema again, or restore into an empty registry"
            ),
            Notice::GuidChanges(key) => write!(
                f,
                "{key} gets another GUID, because a version that it references has another number; messages that carry the old GUID instead of an id cannot be read"
            ),
            Notice::LatestChanges { from, to } => write!(
                f,
                "the latest version of {:?} changes from {} (id {}) to the backup's {} (id {}); check the producers that use the latest version",
                to.subject, from.version, from.id, to.version, to.id
            ),
        }
    }
}

pub fn about_imports(
    wanted: &Contents,
    target: &Target,
    imports: &[Arc<ArchivedVersion>],
    spares: &[RenumberedVersion],
) -> Vec<Notice> {
    let source = wanted.index();
    let mut notices = Vec::new();
    notices.extend((target.dialect.import.checks_imports && !imports.is_empty()).then_some(Notice::ImportsAreChecked));
    if wanted.summary.is_move_to(target.dialect.name) {
        let was_live = |spare: &&RenumberedVersion| source.get(&spare.original).is_some_and(|version| !version.deleted);
        notices.extend(spares.iter().filter(was_live).map(|spare| Notice::OnlySpare(spare.original.clone())));
    }
    let is_repointed = |version: &&Arc<ArchivedVersion>| {
        source.with_id_of(version).is_some_and(|original| original.references != version.references)
    };
    let moved = imports.iter().filter(is_repointed).filter(|version| !version.deleted);
    notices.extend(moved.map(|version| Notice::ReferenceMoves(version.key())));
    // Elsewhere, losing the GUIDs needs consent.
    let with_guid = imports.iter().filter(|version| version.guid.is_some() && target.dialect.listing.has_guids);
    let (repointed, others): (Vec<_>, Vec<_>) = with_guid.partition(is_repointed);
    notices.extend(repointed.iter().map(|version| Notice::GuidChanges(version.key())));
    notices.extend((!others.is_empty()).then_some(Notice::GuidsMayChange(others.len())));
    if target.dialect.import.finds_one_id_per_schema {
        notices.extend(hidden_from_lookups(target, imports, spares));
    }
    if target.dialect.import.has_stricter_lookups {
        notices.extend(with_lenient_lookups(wanted, target, imports).into_iter().map(Notice::LookupIsStricter));
    }
    // Apicurio keeps the latest version of an existing subject.
    if target.method != Method::Native {
        let stored: HashMap<_, _> = latest_versions(&target.versions).collect();
        for (subject, to) in latest_versions(imports) {
            let displaced = stored.get(subject).filter(|from| from.version < to.version);
            let newer = displaced.filter(|from| source.in_subject(subject, from.id).is_none());
            notices.extend(newer.map(|from| Notice::LatestChanges { from: Arc::clone(from), to: to.clone() }));
        }
    }
    notices
}

/// The notice for imports that were rebuilt from the statuses of Schemas.
pub fn about_rebuilt(target: &Target, imports: &[Arc<ArchivedVersion>]) -> Option<Notice> {
    // A revert repeats an earlier version after a later one, so it is at least the third.
    let count = imports.iter().filter(|version| version.version >= 3 && !is_placeholder(version)).count();
    (target.dialect.listing.has_guids && count > 0).then_some(Notice::RevertedGuidsChange(count))
}

/// The subjects whose producers may rely on the lookups of a newer release. Only such a release has GUIDs.
fn with_lenient_lookups(wanted: &Contents, target: &Target, imports: &[Arc<ArchivedVersion>]) -> BTreeSet<String> {
    let normalizes = |subject: &str| {
        let mut configs = target.lineage(subject).into_iter().filter_map(|scope| wanted.scopes.get(scope));
        configs.any(|settings| settings.config.get("normalize").is_some_and(|normalize| normalize == true))
    };
    let live = imports.iter().filter(|version| version.guid.is_some() && !version.deleted);
    live.filter(|version| version.metadata.is_some() || normalizes(&version.subject))
        .map(|version| version.subject.clone())
        .collect()
}

fn hidden_from_lookups(target: &Target, imports: &[Arc<ArchivedVersion>], spares: &[RenumberedVersion]) -> Vec<Notice> {
    let content = |version: &ArchivedVersion| {
        digest(&(target.context_of(&version.subject), version.content_digest(), &version.metadata))
    };
    let mut live = HashMap::<_, Vec<_>>::new();
    for version in target.versions.iter().chain(imports).filter(|version| !version.deleted) {
        live.entry(content(version)).or_default().push(version);
    }
    // The twins of a spare are written again, so they are found.
    let has_twins =
        |import: &&Arc<ArchivedVersion>| spares.iter().any(|spare| spare.placed == **import && !spare.twins.is_empty());
    let notice = |import: &Arc<ArchivedVersion>| {
        let other = live.get(&content(import))?.iter().find(|other| other.id != import.id)?;
        Some(Notice::LookupMayFail { imported: import.key(), live: other.key() })
    };
    imports.iter().filter(|import| !has_twins(import)).filter_map(notice).collect()
}

fn latest_versions(versions: &[Arc<ArchivedVersion>]) -> impl Iterator<Item = (&str, &Arc<ArchivedVersion>)> {
    let mut live: Vec<_> = versions.iter().filter(|version| !version.deleted).collect();
    live.sort_by_key(|version| version.version);
    live.into_iter().map(|version| (version.subject.as_str(), version)).collect::<BTreeMap<_, _>>().into_iter()
}

/// A version that the registry has under another GUID than the backup.
pub struct ChangedGuid {
    pub version: VersionKey,
    pub id: i64,
    pub before: String,
    pub after: String,
}

impl fmt::Display for ChangedGuid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} (id {}) had GUID {}, and has {}", self.version, self.id, self.before, self.after)
    }
}

pub fn changed_guids(wanted: &Contents, target: &Target) -> Vec<ChangedGuid> {
    let stored = target.index();
    let source = wanted.index();
    let changed = |version: &Arc<ArchivedVersion>| {
        let before = version.guid.clone()?;
        let VersionState::Present(found) = stored.state(version, &source) else { return None };
        let after = found.guid.clone().filter(|after| *after != before)?;
        Some(ChangedGuid { version: version.key(), id: version.id, before, after })
    };
    wanted.versions.iter().filter(|version| !is_placeholder(version)).filter_map(changed).collect()
}
