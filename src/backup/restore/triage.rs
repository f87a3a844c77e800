//! Decides for each version whether it is present, imported, in conflict or left out. Pure.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use serde_json::Value;

use super::loss::{Loss, Losses};
use super::reserve::with_current_text;
use super::spares::{RenumberedVersion, SpareNumbers};
use super::target::{Method, Target};
use crate::api::SchemaType;
use crate::backup::compare::{Conflict, ConflictKind, Index, VersionState, in_dependency_order, lost_global_id};
use crate::backup::contents::Contents;
use crate::registry::archive::model::{ArchivedReference, ArchivedVersion, GLOBAL, VersionKey, context_scope};
use crate::registry::import::write::Write;
use crate::registry::products::{BlockingReferrers, IdWithoutVersion};
use crate::schema::Subject;

#[derive(Default)]
pub struct ImportPlan {
    /// The versions to import, as the target can hold them. Each references only those of earlier groups.
    pub imports: Vec<Imports>,
    /// The target's versions that have a wanted id under another number. A live one may be an unfinished spare.
    pub renumbered: Vec<RenumberedVersion>,
    /// The versions that are to be soft-deleted and are live, or will be after their import. Referenced ones first.
    pub undeleted: Vec<VersionToUndelete>,
    pub present: usize,
    pub conflicts: Vec<Conflict>,
    /// One version for each id that a conflict keeps from standing for its schema.
    pub unrestored: Vec<Arc<ArchivedVersion>>,
    pub losses: Losses,
    /// The versions that can be restored by no option, each with the reason.
    pub skipped: Vec<String>,
    /// Differences that stay, because a restore changes nothing that the target has.
    pub kept: Vec<String>,
}

#[derive(Default)]
pub struct Imports {
    pub at_own_number: Vec<Arc<ArchivedVersion>>,
    pub spares: Vec<RenumberedVersion>,
}

impl Imports {
    pub fn versions(&self) -> impl Iterator<Item = Arc<ArchivedVersion>> {
        self.at_own_number.iter().chain(self.spares.iter().map(|spare| &spare.placed)).cloned()
    }
}

pub struct VersionToUndelete {
    pub key: VersionKey,
    pub is_imported: bool,
}

enum VersionPlacement {
    /// The target's copy.
    Present(Arc<ArchivedVersion>),
    /// The version with the number and the references that it gets in the target.
    Import(Arc<ArchivedVersion>),
}

/// Why a version is not imported.
#[derive(Clone)]
enum SkipReason {
    Lost(Loss),
    Conflict(Conflict),
    Skipped(String),
}

/// The versions of the `appended` subjects are not bound by the limits of Apicurio's import.
pub fn triage(
    wanted: &Contents,
    placeholders: &[Arc<ArchivedVersion>],
    target: &Target,
    appended: &HashSet<String>,
) -> ImportPlan {
    let mut rules = Rules::new(wanted, target, appended);
    let mut triage = ImportPlan::default();
    let mut versions: Vec<_> = wanted.versions.iter().map(with_current_text).collect();
    versions
        .extend(wanted.summary.served_without_version().filter(|served| !rules.has_shadowed_version_at(&served.key())));
    let groups = std::iter::once(placeholders.to_vec()).chain(in_dependency_order(&versions, &rules.source));
    for (depth, mut group) in groups.enumerate() {
        let is_placeholder = depth == 0;
        let mut imports = Imports::default();
        // An id needs no spare if another version of its subject brings it back.
        group.sort_by_cached_key(|version| rules.stored.is_number_taken(version, &rules.source));
        for version in group {
            match rules.examine(&version) {
                Ok(VersionPlacement::Present(found)) => {
                    triage.present += usize::from(!is_placeholder);
                    triage.add_present(&rules, &version, found);
                }
                Ok(VersionPlacement::Import(placed)) => {
                    let is_spare = placed.version != version.version;
                    let is_deleted = is_spare || rules.ends_deleted(&version);
                    let (fitted, losses) = rules.fit(&placed, is_deleted);
                    for loss in losses.into_iter().filter(|_| !is_placeholder) {
                        triage.losses.entry(loss).or_default().push(version.key().to_string());
                    }
                    rules.planned.add(&fitted);
                    rules.spare_numbers.take(fitted.key());
                    if is_spare {
                        let twins = rules.twins(&version);
                        imports.spares.push(RenumberedVersion { original: version.key(), placed: fitted, twins });
                    } else {
                        triage
                            .undeleted
                            .extend(is_deleted.then(|| VersionToUndelete { key: version.key(), is_imported: true }));
                        imports.at_own_number.push(fitted);
                    }
                }
                Err(obstacle) => {
                    triage.add_obstacle(&version, obstacle.clone());
                    rules.obstacles.insert((version.key(), version.id), obstacle);
                }
            }
        }
        triage.imports.push(imports);
    }
    triage.unrestored = rules.unrestored(&triage.conflicts);
    triage
}

impl ImportPlan {
    fn add_present(&mut self, rules: &Rules<'_>, version: &ArchivedVersion, found: Arc<ArchivedVersion>) {
        let key = version.key();
        self.kept.extend(lost_global_id(version, &found));
        if found.version != version.version {
            let spare = |placed: &Arc<ArchivedVersion>| RenumberedVersion {
                original: key,
                placed: placed.clone(),
                twins: rules.twins(version),
            };
            self.renumbered.extend(rules.stored.get(&found.key()).map(spare));
        } else if found.deleted && !version.deleted {
            self.kept.push(format!("{key} is soft-deleted in the registry, and is not revived"));
        } else if rules.ends_deleted(version) && !found.deleted {
            self.undeleted.push(VersionToUndelete { key, is_imported: false });
        }
    }

    fn add_obstacle(&mut self, version: &ArchivedVersion, obstacle: SkipReason) {
        let key = version.key();
        match obstacle {
            SkipReason::Lost(loss) => self.losses.entry(loss).or_default().push(key.to_string()),
            SkipReason::Conflict(conflict) => self.conflicts.push(conflict),
            SkipReason::Skipped(why) => self.skipped.push(format!("{key} (id {}) {why}", version.id)),
        }
    }
}

struct Rules<'a> {
    wanted: &'a Contents,
    target: &'a Target,
    appended: &'a HashSet<String>,
    /// What the backup has.
    source: Index,
    /// What the target has.
    stored: Index,
    /// That, and the imports so far.
    planned: Index,
    spare_numbers: SpareNumbers,
    /// By the number and id of a wanted version.
    obstacles: HashMap<(VersionKey, i64), SkipReason>,
    /// The latest version of each subject in the target, and else in the backup.
    latest: HashMap<&'a str, &'a ArchivedVersion>,
    /// The subject and id of each soft-deleted version in the target.
    deleted_ids: HashSet<(&'a str, i64)>,
    /// The versions whose referrers prevent a soft delete.
    pinned: HashSet<(VersionKey, i64)>,
}

impl<'a> Rules<'a> {
    fn new(wanted: &'a Contents, target: &'a Target, appended: &'a HashSet<String>) -> Self {
        let latest_of = |versions: &'a [Arc<ArchivedVersion>]| {
            let mut sorted: Vec<&ArchivedVersion> = versions.iter().map(Arc::as_ref).collect();
            sorted.sort_by_key(|version| (!version.deleted, version.version));
            sorted.into_iter().map(|version| (version.subject.as_str(), version))
        };
        let pins = |referrer: &&Arc<ArchivedVersion>| match target.dialect.import.blocking_referrers {
            BlockingReferrers::None => false,
            BlockingReferrers::Live => !referrer.deleted,
            BlockingReferrers::All => true,
        };
        let deleted = target.versions.iter().filter(|version| version.deleted);
        let stored = target.index();
        let source = wanted.index();
        let mut pinned = HashSet::new();
        for referrer in wanted.versions.iter().filter(pins) {
            let referenced = referrer.references.iter().filter_map(|reference| source.referenced(referrer, reference));
            pinned.extend(referenced.map(|version| (version.key(), version.id)));
        }
        Rules {
            wanted,
            target,
            appended,
            planned: stored.clone(),
            stored,
            source,
            spare_numbers: SpareNumbers::above(wanted.versions.iter().chain(&target.versions)),
            obstacles: HashMap::new(),
            latest: latest_of(&wanted.versions).chain(latest_of(&target.versions)).collect(),
            deleted_ids: deleted.map(|version| (version.subject.as_str(), version.id)).collect(),
            pinned,
        }
    }

    fn is_from_other_product(&self) -> bool {
        let source = &self.wanted.summary.product;
        !source.is_empty() && *source != self.target.dialect.name
    }

    /// Whether it goes through Apicurio's import.
    fn is_bundled(&self, version: &ArchivedVersion) -> bool {
        self.target.method == Method::Native && !self.appended.contains(&version.subject)
    }

    fn ends_deleted(&self, version: &ArchivedVersion) -> bool {
        version.deleted && !self.pinned.contains(&(version.key(), version.id))
    }

    fn has_shadowed_version_at(&self, key: &VersionKey) -> bool {
        self.stored.get(key).is_some_and(|found| self.wanted.summary.is_shadowed(found))
    }

    fn examine(&self, version: &Arc<ArchivedVersion>) -> Result<VersionPlacement, SkipReason> {
        let is_in_context = self.wanted.summary.has_contexts && context_scope(&version.subject) != GLOBAL;
        if is_in_context && !self.target.has_contexts {
            return Err(SkipReason::Lost(Loss::Context));
        }
        if self.wanted.summary.is_shadowed(version) {
            let same =
                self.stored.get(&version.key()).filter(|found| found.content_digest() == version.content_digest());
            let conflict = Conflict { wanted: version.clone(), found: None, kind: ConflictKind::Shadowed };
            return same.cloned().map(VersionPlacement::Present).ok_or(SkipReason::Conflict(conflict));
        }
        let mut holder = None;
        match self.planned.state(version, &self.source) {
            VersionState::Present(found) => return Ok(VersionPlacement::Present(found)),
            VersionState::Conflict(Conflict { kind: ConflictKind::Version, found, .. }) => holder = found,
            VersionState::Conflict(conflict) => return Err(SkipReason::Conflict(conflict)),
            VersionState::Missing => {}
        }
        self.unsupported(version).map_or(Ok(()), Err)?;
        let references = version.references.iter().map(|reference| self.resolve(version, reference));
        let references = references.collect::<Result<Vec<_>, _>>()?;
        self.unsafe_import(version).map_or(Ok(()), Err)?;
        let placed = if self.planned.is_number_taken(version, &self.source) {
            let conflict = Conflict { wanted: version.clone(), found: holder, kind: ConflictKind::Version };
            let number = self.spare_numbers.next(&version.subject).ok_or(SkipReason::Conflict(conflict))?;
            Arc::new(ArchivedVersion { version: number, deleted: true, references, ..ArchivedVersion::clone(version) })
        } else if references != version.references {
            Arc::new(ArchivedVersion { references, ..ArchivedVersion::clone(version) })
        } else {
            version.clone()
        };
        self.rejected(&placed).map_or(Ok(VersionPlacement::Import(placed)), Err)
    }

    fn unsupported(&self, version: &Arc<ArchivedVersion>) -> Option<SkipReason> {
        let has_other_type =
            self.latest.get(version.subject.as_str()).is_some_and(|latest| latest.schema_type != version.schema_type);
        let dialect = &self.target.dialect;
        let has_json_references = version.schema_type == SchemaType::Json && !version.references.is_empty();
        if has_json_references && !dialect.import.has_json_references {
            return Some(SkipReason::Lost(Loss::JsonReferences));
        }
        (has_other_type && dialect.quirks.one_type_a_subject).then_some(SkipReason::Lost(Loss::OtherType))
    }

    /// A reference with the number that the referenced id has in the target. With another schema in that place, the
    /// referrer's id would change its meaning.
    fn resolve(
        &self,
        referrer: &Arc<ArchivedVersion>,
        reference: &ArchivedReference,
    ) -> Result<ArchivedReference, SkipReason> {
        if reference.version <= 0 {
            return Ok(reference.clone());
        }
        let key = referrer.target_of(reference);
        let conflict = |kind| SkipReason::Conflict(Conflict { wanted: referrer.clone(), found: None, kind });
        let meant = self.source.referenced(referrer, reference);
        match meant.and_then(|meant| self.obstacles.get(&(meant.key(), meant.id))) {
            Some(SkipReason::Lost(_)) => return Err(SkipReason::Lost(Loss::Reference)),
            Some(SkipReason::Conflict(_)) => return Err(conflict(ConflictKind::Reference(key))),
            Some(SkipReason::Skipped(_)) | None => {}
        }
        let by_id = ArchivedReference { id: reference.id.or(meant.map(|meant| meant.id)), ..reference.clone() };
        let at_number = self.planned.get(&key);
        let Some(found) = self.planned.referenced(referrer, &by_id) else {
            let skipped = SkipReason::Skipped(format!("references {key}, which cannot be restored"));
            return Err(if at_number.is_some() { conflict(ConflictKind::Reference(key)) } else { skipped });
        };
        // A live version with the same schema is better than a spare: producers and the GUID refer to its number.
        let is_substitute = |holder: &Arc<ArchivedVersion>| {
            !holder.deleted && self.planned.is_same_schema(found, &self.planned, holder)
        };
        if found.version == reference.version || (found.deleted && at_number.is_some_and(is_substitute)) {
            return Ok(reference.clone());
        }
        match !found.deleted || self.target.dialect.import.allows_deleted_references {
            true => Ok(ArchivedReference { version: found.version, ..reference.clone() }),
            false => Err(conflict(ConflictKind::SpareReference(key))),
        }
    }

    /// The live versions with a spare's schema, if the registry would forget them. Their producers would then register
    /// the schema as a new version, unless they are written again.
    fn twins(&self, spare: &ArchivedVersion) -> Vec<Arc<ArchivedVersion>> {
        if !self.target.dialect.import.forgets_live_twins {
            return Vec::new();
        }
        let live = self
            .target
            .versions
            .iter()
            .filter(|found| found.subject == spare.subject && !found.deleted && found.id != spare.id);
        // Writing a version again would also make its schema the one of an id that has several.
        let served = live.filter(|found| self.stored.serves(found, &self.stored));
        served.filter(|found| self.planned.is_same_schema(spare, &self.source, found)).cloned().collect()
    }

    fn unrestored(&self, conflicts: &[Conflict]) -> Vec<Arc<ArchivedVersion>> {
        let is_hidden = |version: &ArchivedVersion| {
            self.target.dialect.listing.id_without_version == IdWithoutVersion::Orphaned
                && self.target.unlisted.iter().any(|content| content.id == version.id)
        };
        let is_unrestored = |Conflict { wanted, kind, .. }: &&Conflict| match kind {
            ConflictKind::Shadowed => false,
            ConflictKind::GlobalId => true,
            _ => !self.planned.serves(wanted, &self.source) || is_hidden(wanted),
        };
        let mut seen = HashSet::new();
        let versions = conflicts.iter().filter(is_unrestored).map(|conflict| &conflict.wanted);
        versions
            .filter(|version| seen.insert((self.target.context_of(&version.subject), version.id)))
            .cloned()
            .collect()
    }

    /// The imports that a registry accepts, and then carries out wrongly.
    fn unsafe_import(&self, version: &Arc<ArchivedVersion>) -> Option<SkipReason> {
        let alias = self.target.scopes.get(&version.subject).and_then(|settings| settings.config.get("alias"));
        let has_deleted_twin = self.deleted_ids.contains(&(version.subject.as_str(), version.id));
        let kind = if alias.is_some_and(|alias| alias != "") {
            ConflictKind::Alias
        } else if self.target.dialect.import.purges_deleted_twins && has_deleted_twin {
            ConflictKind::PurgesDeleted
        } else if self.is_bundled(version) && self.stored.with_id_of(version).is_some() {
            if self.is_from_other_product() { ConflictKind::SharedId } else { ConflictKind::ContentExists }
        } else {
            return None;
        };
        Some(SkipReason::Conflict(Conflict { wanted: version.clone(), found: None, kind }))
    }

    fn rejected(&self, version: &Arc<ArchivedVersion>) -> Option<SkipReason> {
        if self.target.method == Method::ImportMode && Subject::parse(&version.subject).is_err() {
            return Some(SkipReason::Skipped("has a subject name that cannot be put in a URL".to_owned()));
        }
        let is_rejected = self.target.has_rejected(&Write::Import(version.clone()));
        is_rejected.then(|| SkipReason::Skipped("was rejected by the registry".to_owned()))
    }

    /// A version as the target can hold it, and what that loses.
    fn fit(&self, version: &Arc<ArchivedVersion>, is_deleted: bool) -> (Arc<ArchivedVersion>, Vec<Loss>) {
        let (target, source) = (self.target, &self.wanted.summary.product);
        let metadata = target.storable_metadata(version);
        let rule_set = target.storable_rules(version);
        // The backup's text may be older than the setting.
        let mut configs = target.lineage(&version.subject).into_iter().filter_map(|scope| target.scopes.get(scope));
        let nearest = configs.find(|settings| !settings.config.is_empty());
        let normalizes = nearest.is_some_and(|settings| settings.config.get("normalize") == Some(&Value::Bool(true)));
        let is_above_latest = self.latest.get(version.subject.as_str()).is_some_and(|latest| {
            self.stored.get(&latest.key()).is_some() && (latest.deleted || latest.version < version.version)
        });
        let losses = [
            (metadata != version.metadata, Loss::Metadata),
            (version.rule_set.is_some() && !target.is_known_to_store_rules, Loss::Rules),
            (version.guid.is_some() && !target.dialect.listing.has_guids, Loss::Guid),
            (version.global_id.is_some() && target.method != Method::Native, Loss::GlobalId),
            (
                (self.is_from_other_product() && !target.dialect.import.keeps_texts)
                    || (normalizes && !source.is_empty()),
                Loss::Text,
            ),
            (version.deleted != is_deleted, Loss::Deletion),
            (self.is_bundled(version) && is_above_latest && !is_deleted, Loss::NotLatest),
        ];
        let is_unchanged =
            metadata == version.metadata && rule_set == version.rule_set && version.deleted == is_deleted;
        let fitted = match is_unchanged {
            true => version.clone(),
            false => {
                Arc::new(ArchivedVersion { metadata, rule_set, deleted: is_deleted, ..ArchivedVersion::clone(version) })
            }
        };
        (fitted, losses.into_iter().filter(|(applies, _)| *applies).map(|(_, loss)| loss).collect())
    }
}
