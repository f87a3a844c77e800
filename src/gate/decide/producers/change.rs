//! Predicts how a change breaks the schema lookups of producers, by comparing a Schema with the base.
//!
//! A version can stay registered although a lookup of its text no longer finds it. That happens when normalization is
//! switched on, or when the data contract changes.

use serde_json::Value;

use super::files::declared_settings;
use crate::api::{Follow, SchemaReference, SchemaSpec, SchemaType};
use crate::codes::Code;
use crate::findings::Warning;
use crate::reconcile::interface::{
    CONTRACT_SETTINGS, LookupProblem, NORMALIZE, behind_effect, change_of_java_strings, contract, contract_setting,
    has_java_strings, is_import_path, normalizes, pinned_version,
};
use crate::registry::contract::normalized;
use crate::registry::settings::Settings;
use crate::repository::past::lineage::Version;
use crate::repository::past::revision::{PlacedSchema, is_new_version};
use crate::repository::past::schema_past::SchemaPast;
use crate::repository::resources::catalog::{Snapshot, is_same_stored_schema};
use crate::schema::spelling::{depends_on_normalization, is_spelled_alike};

/// One Schema before and after the change.
pub struct SchemaChange<'a> {
    old: SchemaAtRevision<'a>,
    new: SchemaAtRevision<'a>,
    /// The name of the base.
    label: &'a str,
}

struct SchemaAtRevision<'a> {
    spec: &'a SchemaSpec,
    snapshot: &'a Snapshot,
    settings: Settings,
}

impl SchemaAtRevision<'_> {
    fn texts(&self) -> impl Iterator<Item = &str> {
        let referenced = self.snapshot.references.iter().map(|named| &*named.stored.text);
        referenced.chain([&*self.snapshot.stored.text])
    }

    /// Whether the file had Windows line endings in a doc comment.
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

impl<'a> SchemaChange<'a> {
    /// Pairs a Schema with its latest version in the base. None if the base has no version of this subject.
    pub fn since(past: &'a SchemaPast, placed: &'a PlacedSchema, snapshot: &'a Snapshot) -> Option<SchemaChange<'a>> {
        let latest: &Version = past.latest().filter(|latest| placed.has_subject_of(&latest.snapshot))?;
        let old = SchemaAtRevision {
            spec: &latest.placed.resource.schema()?.spec,
            snapshot: &latest.snapshot,
            settings: declared_settings(&latest.placed, None),
        };
        let settings = declared_settings(placed, Some(&latest.placed));
        Some(SchemaChange {
            old,
            new: SchemaAtRevision { spec: &placed.resource.schema()?.spec, snapshot, settings },
            label: &latest.label,
        })
    }

    /// Whether nothing that affects a lookup has changed.
    pub fn is_empty(&self) -> bool {
        let SchemaChange { old, new, .. } = self;
        old.spec == new.spec
            && old.settings == new.settings
            && old.texts().eq(new.texts())
            && old.had_crlf_in_doc() == new.had_crlf_in_doc()
    }

    /// Lists the ways in which this change makes a producer's lookup fail.
    pub fn obstacles(&self) -> Vec<LookupProblem> {
        // Avro's Java generator can add `avro.java.string` properties, which make it another text for the registry.
        let had_java_strings = self.old.texts().any(has_java_strings);
        let now_has_java_strings = self.new.texts().any(has_java_strings);

        let mut obstacles = Vec::new();
        obstacles.extend(self.respelled());
        obstacles.extend(self.hidden_by_contract());
        obstacles.extend(self.hidden_by_setting());
        obstacles.extend(change_of_java_strings(had_java_strings, now_has_java_strings));
        obstacles
    }

    /// Detects an edit that registers no version but changes the text that is looked up, such as reordered keys.
    fn respelled(&self) -> Option<LookupProblem> {
        let SchemaChange { old, new, .. } = self;
        let format = new.spec.schema_type;
        let is_respelled = format != SchemaType::Avro
            && !new.is_normalized()
            && !is_new_version(old.snapshot, new.snapshot)
            && !is_spelled_alike(format, &old.snapshot.stored.text, &new.snapshot.stored.text);
        is_respelled.then_some(LookupProblem::Respelled { format, normalizing_helps: true })
    }

    /// Detects a change to an existing contract.
    fn hidden_by_contract(&self) -> Option<LookupProblem> {
        let SchemaChange { old, new, label } = self;
        // The parts that the new spec does not declare are inherited from the old contract.
        let mut next_contract = contract::declared(old.spec);
        next_contract.extend(contract::completed(&contract::declared(new.spec), &next_contract, &[]));
        if old.contract().is_null() || old.contract() == normalized(&next_contract.into()) {
            return None;
        }

        let keeps_text = old.snapshot.has_same_text(new.snapshot) && old.snapshot.has_same_references(new.snapshot);
        // The same text gets a new version number, which matters to the Protobuf schemas that import it.
        if keeps_text && is_import_path(&new.snapshot.stored.subject) {
            return Some(LookupProblem::ImportRenumbered);
        }
        let versions = if keeps_text { "an earlier text".to_owned() } else { format!("the version in {label}") };
        Some(LookupProblem::HiddenByContract { format: new.spec.schema_type, versions })
    }

    /// Detects a change of `normalize`, or of a setting that adds to the contract.
    fn hidden_by_setting(&self) -> Option<LookupProblem> {
        let SchemaChange { old, new, label } = self;
        let hidden_by =
            |setting| LookupProblem::HiddenBySetting { setting, versions: format!("the version in {label}") };
        let normalization_matters = || old.texts().any(|text| depends_on_normalization(old.spec.schema_type, text));
        match (normalizes(&old.settings), normalizes(&new.settings)) {
            (_, Some(true)) if !old.is_normalized() && normalization_matters() => return Some(hidden_by(NORMALIZE)),
            (Some(true), Some(false) | None) if normalization_matters() => {
                return Some(LookupProblem::NormalizationEnds);
            }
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

    /// Each unpinned reference whose target changes. Only for a Schema that gets no new version itself.
    pub fn references_left_behind(&self) -> Vec<ReferenceBehind> {
        let stays =
            |reference: &&SchemaReference| pinned_version(reference).is_none() && reference.follow != Follow::Always;
        let mut all = Vec::new();
        for reference in self.new.spec.references.iter().filter(stays) {
            let target = |side: &SchemaAtRevision<'a>| {
                side.snapshot.references.iter().find(|named| named.name == reference.name)
            };
            if let (Some(old), Some(new)) = (target(&self.old), target(&self.new))
                && !is_same_stored_schema(&old.stored, &new.stored)
            {
                let (name, label) = (reference.name.clone(), self.label.to_string());
                all.push(ReferenceBehind { name, label, format: self.new.spec.schema_type });
            }
        }
        all
    }
}

/// A reference that keeps the text which its target had in the revision with this label.
#[derive(PartialEq, Eq, Hash)]
pub struct ReferenceBehind {
    name: String,
    label: String,
    format: SchemaType,
}

impl ReferenceBehind {
    pub fn warning(&self) -> Warning {
        let ReferenceBehind { name, label, format } = self;
        let message = format!("reference {name:?} keeps its text of {label}; {}", behind_effect(*format));
        Warning::new(Code::ReferenceBehind, message)
    }
}
