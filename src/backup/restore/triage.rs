//! Decides for each version whether it is present, imported, in conflict or left out. Pure.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use serde_json::{Value, json};

use super::loss::{Loss, Losses};
use super::target::{Method, Target};
use crate::api::SchemaType;
use crate::backup::compare::{Conflict, ConflictKind, Index, State, in_dependency_order};
use crate::backup::contents::Contents;
use crate::registry::Implementation;
use crate::registry::archive::model::{Archived, GLOBAL, VersionKey, context_scope};
use crate::registry::features::Contracts;
use crate::registry::import::write::Write;
use crate::schema::Subject;

#[derive(Default)]
pub struct Triage {
    /// The versions to import, as the target can hold them. Each references only those of earlier groups.
    pub imports: Vec<Vec<Arc<Archived>>>,
    /// The versions that are to be soft-deleted and are live, or will be after their import. Referenced ones first.
    pub undeleted: Vec<Undeleted>,
    pub present: usize,
    pub conflicts: Vec<Conflict>,
    pub losses: Losses,
    /// The versions that can be restored by no option, each with the reason.
    pub skipped: Vec<String>,
    /// Differences that stay, because a restore changes nothing that the target has.
    pub kept: Vec<String>,
}

pub struct Undeleted {
    pub key: VersionKey,
    pub is_imported: bool,
}

/// Why a version is not imported.
#[derive(Clone)]
enum Obstacle {
    Lost(Loss),
    Conflict(Conflict),
    Skipped(String),
}

pub fn triage(wanted: &Contents, placeholders: &[Arc<Archived>], target: &Target) -> Triage {
    let mut rules = Rules::new(wanted, target);
    let mut triage = Triage::default();
    let groups = std::iter::once(placeholders.to_vec()).chain(in_dependency_order(&wanted.versions));
    for (depth, group) in groups.enumerate() {
        let is_placeholder = depth == 0;
        let mut imports = Vec::new();
        for version in group {
            let key = version.key();
            let is_deleted = version.deleted && !rules.must_stay_live(&key);
            match rules.examine(&version) {
                Ok(Some(found)) => {
                    triage.present += usize::from(!is_placeholder);
                    if found.deleted && !version.deleted {
                        triage.kept.push(format!("{key} is soft-deleted in the registry, and is not revived"));
                    } else if is_deleted && !found.deleted {
                        triage.undeleted.push(Undeleted { key, is_imported: false });
                    }
                }
                Ok(None) => {
                    let (fitted, losses) = rules.fit(&version, is_deleted);
                    for loss in losses.into_iter().filter(|_| !is_placeholder) {
                        triage.losses.entry(loss).or_default().push(key.to_string());
                    }
                    if is_deleted {
                        triage.undeleted.push(Undeleted { key, is_imported: true });
                    }
                    rules.planned.add(&fitted);
                    imports.push(fitted);
                }
                Err(obstacle) => {
                    match obstacle.clone() {
                        Obstacle::Lost(loss) => triage.losses.entry(loss).or_default().push(key.to_string()),
                        Obstacle::Conflict(conflict) => triage.conflicts.push(conflict),
                        Obstacle::Skipped(why) => triage.skipped.push(format!("{key} (id {}) {why}", version.id)),
                    }
                    rules.obstacles.insert(key, obstacle);
                }
            }
        }
        triage.imports.push(imports);
    }
    triage
}

struct Rules<'a> {
    wanted: &'a Contents,
    target: &'a Target,
    /// What the target has.
    stored: Index,
    /// That, and the imports so far.
    planned: Index,
    obstacles: HashMap<VersionKey, Obstacle>,
    /// The latest version of each subject in the target, and else in the backup.
    latest: HashMap<&'a str, &'a Archived>,
    /// The subject and id of each soft-deleted version in the target.
    deleted_ids: HashSet<(&'a str, i64)>,
    /// The versions whose referrers prevent a soft delete.
    pinned: HashSet<VersionKey>,
}

impl<'a> Rules<'a> {
    fn new(wanted: &'a Contents, target: &'a Target) -> Self {
        let latest_of = |versions: &'a [Arc<Archived>]| {
            let mut sorted: Vec<&Archived> = versions.iter().map(Arc::as_ref).collect();
            sorted.sort_by_key(|version| (!version.deleted, version.version));
            sorted.into_iter().map(|version| (version.subject.as_str(), version))
        };
        // When Karapace reads its compacted topic, it drops even a soft-deleted referrer of a soft-deleted version.
        let pins = |referrer: &&Arc<Archived>| match target.product {
            Implementation::Apicurio => false,
            Implementation::Karapace => true,
            _ => !referrer.deleted,
        };
        let deleted = target.versions.iter().filter(|version| version.deleted);
        let stored = target.index();
        Rules {
            wanted,
            target,
            planned: stored.clone(),
            stored,
            obstacles: HashMap::new(),
            latest: latest_of(&wanted.versions).chain(latest_of(&target.versions)).collect(),
            deleted_ids: deleted.map(|version| (version.subject.as_str(), version.id)).collect(),
            pinned: wanted.versions.iter().filter(pins).flat_map(|referrer| referrer.referenced()).collect(),
        }
    }

    fn must_stay_live(&self, key: &VersionKey) -> bool {
        self.pinned.contains(key)
    }

    /// The target's copy of a version, or None if it is to be imported.
    fn examine(&self, version: &Arc<Archived>) -> Result<Option<Arc<Archived>>, Obstacle> {
        let is_in_context = self.wanted.summary.has_contexts && context_scope(&version.subject) != GLOBAL;
        if is_in_context && !self.target.has_contexts {
            return Err(Obstacle::Lost(Loss::Context));
        }
        if self.wanted.summary.is_shadowed(version) {
            let same =
                self.stored.get(&version.key()).filter(|found| found.content_digest() == version.content_digest());
            let conflict = Conflict { wanted: version.clone(), found: None, kind: ConflictKind::Shadowed };
            return same.cloned().map(Some).ok_or(Obstacle::Conflict(conflict));
        }
        match self.planned.state(version) {
            State::Present(found) => return Ok(Some(found)),
            State::Conflict(conflict) => return Err(Obstacle::Conflict(conflict)),
            State::Missing => {}
        }
        let obstacles = [Self::unsupported, Self::unresolved, Self::unsafe_import, Self::rejected];
        obstacles.iter().find_map(|rule| rule(self, version)).map_or(Ok(None), Err)
    }

    fn unsupported(&self, version: &Arc<Archived>) -> Option<Obstacle> {
        let has_other_type =
            self.latest.get(version.subject.as_str()).is_some_and(|latest| latest.schema_type != version.schema_type);
        match self.target.product {
            Implementation::Karapace if version.schema_type == SchemaType::Json && !version.references.is_empty() => {
                Some(Obstacle::Lost(Loss::JsonReferences))
            }
            Implementation::Apicurio | Implementation::Redpanda if has_other_type => {
                Some(Obstacle::Lost(Loss::OtherType))
            }
            _ => None,
        }
    }

    /// With another schema in the place of a referenced one, the id would change its meaning.
    fn unresolved(&self, version: &Arc<Archived>) -> Option<Obstacle> {
        version.references.iter().filter(|reference| reference.version > 0).find_map(|reference| {
            let key = version.target_of(reference);
            let conflict = |key| Conflict { wanted: version.clone(), found: None, kind: ConflictKind::Reference(key) };
            match (self.obstacles.get(&key), self.planned.get(&key)) {
                (Some(Obstacle::Lost(_)), _) => Some(Obstacle::Lost(Loss::Reference)),
                (Some(Obstacle::Conflict(_)), _) => Some(Obstacle::Conflict(conflict(key))),
                (_, Some(found)) if reference.id.is_some_and(|id| id != found.id) => {
                    Some(Obstacle::Conflict(conflict(key)))
                }
                (_, Some(_)) => None,
                (_, None) => Some(Obstacle::Skipped(format!("references {key}, which cannot be restored"))),
            }
        })
    }

    /// The imports that a registry accepts, and then carries out wrongly.
    fn unsafe_import(&self, version: &Arc<Archived>) -> Option<Obstacle> {
        let alias = self.target.scopes.get(&version.subject).and_then(|settings| settings.config.get("alias"));
        let has_deleted_twin = self.deleted_ids.contains(&(version.subject.as_str(), version.id));
        let kind = match self.target.product {
            _ if alias.is_some_and(|alias| alias != "") => ConflictKind::Alias,
            Implementation::Confluent if has_deleted_twin => ConflictKind::PurgesDeleted,
            Implementation::Apicurio if self.stored.with_id_of(version).is_some() => ConflictKind::ContentExists,
            _ => return None,
        };
        Some(Obstacle::Conflict(Conflict { wanted: version.clone(), found: None, kind }))
    }

    fn rejected(&self, version: &Arc<Archived>) -> Option<Obstacle> {
        if self.target.method == Method::ImportMode && Subject::parse(&version.subject).is_err() {
            return Some(Obstacle::Skipped("has a subject name that cannot be put in a URL".to_owned()));
        }
        let is_rejected = self.target.has_rejected(&Write::Import(version.clone()));
        is_rejected.then(|| Obstacle::Skipped("was rejected by the registry".to_owned()))
    }

    /// A version as the target can hold it, and what that loses.
    fn fit(&self, version: &Arc<Archived>, is_deleted: bool) -> (Arc<Archived>, Vec<Loss>) {
        let (target, source) = (self.target, &self.wanted.summary.product);
        let metadata = version.metadata.as_ref().and_then(|metadata| match target.contracts {
            Contracts::All => Some(metadata.clone()),
            Contracts::Properties => metadata.get("properties").map(|properties| json!({"properties": properties})),
            Contracts::None => None,
        });
        let rule_set = version.rule_set.clone().filter(|_| target.contracts == Contracts::All);
        let is_other_product = !source.is_empty() && *source != target.product.to_string();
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
            (version.guid.is_some() && target.product != Implementation::Confluent, Loss::Guid),
            (version.global_id.is_some() && target.method != Method::Native, Loss::GlobalId),
            (
                (is_other_product && target.product != Implementation::Apicurio) || (normalizes && !source.is_empty()),
                Loss::Text,
            ),
            (version.deleted != is_deleted, Loss::Deletion),
            (target.method == Method::Native && is_above_latest && !is_deleted, Loss::NotLatest),
        ];
        let is_unchanged =
            metadata == version.metadata && rule_set == version.rule_set && version.deleted == is_deleted;
        let fitted = match is_unchanged {
            true => version.clone(),
            false => Arc::new(Archived { metadata, rule_set, deleted: is_deleted, ..Archived::clone(version) }),
        };
        (fitted, losses.into_iter().filter(|(applies, _)| *applies).map(|(_, loss)| loss).collect())
    }
}
