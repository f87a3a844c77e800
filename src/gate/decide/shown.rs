//! Chooses the resources that get a verdict.
//!
//! A schema file that lies beside manifests, and that nothing declares, is *incidental* (`Role::Incidental`).
//! It may be anything, such as a gRPC definition with external imports. Only a breaking change, or an edit that makes
//! it invalid, is an error.

use std::collections::HashMap;

use super::case::{Case, Exception};
use super::verdict::Action;
use crate::api::Reason;
use crate::compat::model::profile::TOLERANT_PROFILE;
use crate::findings::Sentence;
use crate::findings::sentence;
use crate::gate::facts::unit::Facts;
use crate::repository::inventory::Inventory;
use crate::repository::past::revision::Revision;
use crate::repository::resources::catalog::Snapshot;
use crate::repository::resources::resource::{Resource, Role};
use crate::schema::Reading;

/// Whether the command answers for a resource.
pub fn is_in_scope(case: &Case<'_>) -> bool {
    let resource = case.resource();
    resource.is_reported()
        && match &case.unit.pipeline {
            Some(pipeline) => pipeline.selection.writes(resource) && !is_unneeded_part(case),
            None => !case.unit.is_judged_in_its_users(resource, case.assessed.is_incompatible),
        }
}

/// Whether `apply` leaves out an Avro type that is only used inside other records. One that has a subject already is
/// kept current, unless that is denied or not adopted, and so belongs to someone else.
pub fn is_unneeded_part(case: &Case<'_>) -> bool {
    // Its write may have failed since.
    let is_written = case.unit.write_of(case.facts).is_some();
    let has_own_subject = matches!(case.assessed.action, Action::Update | Action::Unchanged)
        || case.assessed.is_incompatible
        || case.assessed.has_finding(Reason::InvalidSubject)
        || matches!(case.exception, Some(Exception::LeftItsRule { .. }));
    case.resource().source.is_only_inlined() && !has_own_subject && !is_written
}

/// Why a resource in scope gets no verdict.
pub enum Omitted {
    /// Another resource has the same result.
    Redundant,
    /// Its file was not a usable schema in the base either. It has the first error, if there is one.
    Unusable(Option<Sentence>),
}

/// The texts of the Schemas that are not incidental, each with the versions that those have in the base.
pub struct DeclaredTexts<'a>(HashMap<&'a str, Vec<&'a Snapshot>>);

impl<'a> DeclaredTexts<'a> {
    pub fn new(unit: &'a Facts<'a>) -> DeclaredTexts<'a> {
        let mut base_versions: HashMap<&str, Vec<_>> = HashMap::new();
        for placed in unit.head.schemas.iter().filter(|placed| placed.resource.source.role != Role::Incidental) {
            base_versions
                .entry(schema_text(&placed.resource))
                .or_default()
                .extend(version_in_base(unit, &placed.resource));
        }
        DeclaredTexts(base_versions)
    }

    /// Whether a file has the text of a Schema that exists in the base. It must also share its subject, be new,
    /// or have had the same text in the base.
    fn is_copy(&self, case: &Case<'_>, in_base: Option<&Snapshot>) -> bool {
        self.0.get(schema_text(case.resource())).into_iter().flatten().any(|original| {
            case.subject() == Some(&original.stored.subject)
                || in_base.is_none_or(|old| old.stored.text.trim() == original.stored.text.trim())
        })
    }
}

pub fn why_omitted(case: &Case<'_>, has_findings: bool, declared: &DeclaredTexts<'_>) -> Option<Omitted> {
    let Case { unit, assessed, .. } = case;
    if unit.pipeline.is_some() {
        return None;
    }
    let is_incidental = case.resource().source.role == Role::Incidental;
    let in_base = version_in_base(unit, case.resource());
    let says_nothing = !has_findings && is_leftover(case);
    // For a copy of a resource's text, the resource gets the verdict, under its own level and override.
    let is_copy = is_incidental && declared.is_copy(case, in_base);
    if says_nothing || is_copy {
        return Some(Omitted::Redundant);
    }
    let may_be_skipped = assessed.is_invalid()
        && (is_incidental || is_unchanged_translation(case.resource(), unit.head, unit.files_before()));
    (may_be_skipped && !in_base.is_some_and(is_valid)).then(|| {
        let error = assessed.all_findings().find(|finding| finding.is_error());
        Omitted::Unusable(
            error.map(|error| sentence!("it cannot be used as a schema: {}", error.message_with_remedies())),
        )
    })
}

/// Whether it is outdated generated output, or a resource that only the base has, and causes nothing.
fn is_leftover(case: &Case<'_>) -> bool {
    let (head, source) = (case.unit.head, &case.resource().source);
    // A second Schema of the subject is the file that this manifest was generated from.
    let has_source = source.role == Role::Generated
        && case.subject().is_some_and(|subject| head.schemas_of_subject(subject).count() > 1);
    matches!(case.own_action(), Action::Unchanged | Action::Valid)
        && (has_source || !head.inventory.files.contains_key(&source.path))
}

fn version_in_base<'a>(unit: &'a Facts<'_>, resource: &Resource) -> Option<&'a Snapshot> {
    Some(&unit.past_of(resource)?.latest()?.snapshot)
}

fn is_valid(snapshot: &Snapshot) -> bool {
    snapshot.parse(Reading::New, TOLERANT_PROFILE).is_ok()
}

/// Whether a schema was converted from another syntax, such as Avro IDL, and its file did not change.
fn is_unchanged_translation(resource: &Resource, head: &Revision, before: Option<&Inventory>) -> bool {
    let Some(before) = before else { return false };
    let is_translated = resource.source.plain.as_ref().is_some_and(|plain| plain.body.is_translated());
    let digest_in = |inventory: &Inventory| inventory.files.get(&resource.source.path).map(|file| file.digest);
    is_translated && digest_in(before) == digest_in(&head.inventory)
}

fn schema_text(resource: &Resource) -> &str {
    resource.document.text("/spec/schema").trim()
}
