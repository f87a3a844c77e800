//! What a change does to the producers that were built from the base.

use serde_json::Value;

use super::files::declared_settings;
use crate::api::{AdviceStatus, SchemaSpec, SchemaType};
use crate::reconcile::producer::java_strings::{change_of_java_strings, has_java_strings};
use crate::reconcile::producer::obstacle::Obstacle;
use crate::reconcile::producer::running_builds::{
    CONTRACT_SETTINGS, NORMALIZE, contract_setting, is_import_path, normalizes,
};
use crate::reconcile::schema::contract;
use crate::reconcile::schema::references::pinned_version;
use crate::reconcile::schema::report::advice::{BEHIND_EFFECT, REFERENCE_BEHIND, plain};
use crate::registry::contract::normalized;
use crate::registry::settings::Settings;
use crate::repository::past::lineage::Version;
use crate::repository::past::revision::{PlacedSchema, is_new_version};
use crate::repository::past::schema_past::SchemaPast;
use crate::repository::resources::catalog::{Snapshot, is_same_stored_schema};
use crate::schema::spelling::{depends_on_normalization, is_spelled_alike};

pub struct Change<'a> {
    old: Side<'a>,
    new: Side<'a>,
    /// The name of the base.
    label: &'a str,
}

struct Side<'a> {
    spec: &'a SchemaSpec,
    snapshot: &'a Snapshot,
    settings: Settings,
}

impl Side<'_> {
    fn texts(&self) -> impl Iterator<Item = &str> {
        let referenced = self.snapshot.references.iter().map(|named| &*named.stored.text);
        referenced.chain([&*self.snapshot.stored.text])
    }

    fn had_crlf_in_doc(&self) -> bool {
        self.snapshot.resource.source.plain.as_ref().is_some_and(|plain| plain.body.had_crlf_in_doc)
    }

    fn is_normalized(&self) -> bool {
        self.spec.normalize == Some(true) || normalizes(&self.settings) == Some(true)
    }

    fn contract(&self) -> Value {
        normalized(&contract::declared(self.spec).into())
    }
}

impl<'a> Change<'a> {
    /// None if the base has no version of this subject.
    pub fn since(past: &'a SchemaPast, placed: &'a PlacedSchema, snapshot: &'a Snapshot) -> Option<Change<'a>> {
        let latest: &Version = past.versions().last().filter(|latest| placed.has_subject_of(&latest.snapshot))?;
        let old = Side {
            spec: &latest.placed.resource.schema()?.spec,
            snapshot: &latest.snapshot,
            settings: declared_settings(&latest.placed, None),
        };
        let settings = declared_settings(placed, Some(&latest.placed));
        Some(Change {
            old,
            new: Side { spec: &placed.resource.schema()?.spec, snapshot, settings },
            label: &latest.label,
        })
    }

    pub fn is_empty(&self) -> bool {
        let Change { old, new, .. } = self;
        old.spec == new.spec
            && old.settings == new.settings
            && old.texts().eq(new.texts())
            && old.had_crlf_in_doc() == new.had_crlf_in_doc()
    }

    pub fn obstacles(&self) -> Vec<Obstacle> {
        let [old_has_them, new_has_them] = [&self.old, &self.new].map(|side| side.texts().any(has_java_strings));
        let all = [
            self.respelled(),
            self.hidden_by_contract(),
            self.hidden_by_setting(),
            change_of_java_strings(old_has_them, new_has_them),
        ];
        all.into_iter().flatten().collect()
    }

    /// Another order of keys or fields registers no version, but changes the lookup.
    fn respelled(&self) -> Option<Obstacle> {
        let Change { old, new, .. } = self;
        let format = new.spec.schema_type;
        let is_respelled = format != SchemaType::Avro
            && !new.is_normalized()
            && !is_new_version(old.snapshot, new.snapshot)
            && !is_spelled_alike(format, &old.snapshot.stored.text, &new.snapshot.stored.text);
        is_respelled.then_some(Obstacle::Respelled { format, normalizing_helps: true })
    }

    fn hidden_by_contract(&self) -> Option<Obstacle> {
        let Change { old, new, label } = self;
        let mut next = contract::declared(old.spec);
        next.extend(contract::completed(&contract::declared(new.spec), &next, &[]));
        if old.contract().is_null() || old.contract() == normalized(&next.into()) {
            return None;
        }
        let keeps_text = old.snapshot.has_same_text(new.snapshot) && old.snapshot.has_same_references(new.snapshot);
        if keeps_text && is_import_path(&new.snapshot.stored.subject) {
            return Some(Obstacle::ImportRenumbered);
        }
        let versions = if keeps_text { "an earlier text".to_owned() } else { format!("the version in {label}") };
        Some(Obstacle::HiddenByContract { format: new.spec.schema_type, versions })
    }

    fn hidden_by_setting(&self) -> Option<Obstacle> {
        let Change { old, new, label } = self;
        let hidden_by = |setting| Obstacle::HiddenBySetting { setting, versions: format!("the version in {label}") };
        let matters = || old.texts().any(|text| depends_on_normalization(old.spec.schema_type, text));
        match (normalizes(&old.settings), normalizes(&new.settings)) {
            (_, Some(true)) if !old.is_normalized() && matters() => return Some(hidden_by(NORMALIZE)),
            (Some(true), Some(false) | None) if matters() => return Some(Obstacle::NormalizationEnds),
            _ => {}
        }
        // A version without a contract is found under any of these settings.
        if old.contract().is_null() && contract_setting(&old.settings).is_none() {
            return None;
        }
        let is_changed =
            |name: &&str| new.settings.get(*name).is_some_and(|value| old.settings.get(*name) != Some(value));
        CONTRACT_SETTINGS.into_iter().find(is_changed).map(hidden_by)
    }

    /// For a Schema that gets no new version: the advice on each reference whose text changes.
    pub fn references_left_behind(&self) -> Vec<AdviceStatus> {
        let mut all = Vec::new();
        for reference in self.new.spec.references.iter().filter(|reference| pinned_version(reference).is_none()) {
            let target = |side: &Side<'a>| side.snapshot.references.iter().find(|named| named.name == reference.name);
            if let (Some(old), Some(new)) = (target(&self.old), target(&self.new))
                && !is_same_stored_schema(&old.stored, &new.stored)
            {
                let message =
                    format!("reference {:?} keeps its text of {}; {BEHIND_EFFECT}", reference.name, self.label);
                all.push(plain(REFERENCE_BEHIND, message));
            }
        }
        all
    }
}
