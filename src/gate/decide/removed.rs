//! Says what becomes of the resources that only the base has.

use super::diagnostic::Diagnostic;
use super::finishing::Finishing;
use super::resets::Resets;
use super::verdict::{Action, Verdict};
use crate::api::DeletionPolicy;
use crate::codes::Code;
use crate::gate::facts::removals::Removal;
use crate::gate::facts::unit::Facts;
use crate::reconcile::interface::MatchedEntry;
use crate::repository::past::levels;
use crate::repository::past::revision::Revision;
use crate::repository::resources::resource::{Resource, Role};

pub fn verdicts(unit: &Facts<'_>, resets: &Resets<'_>, finishing: &Finishing<'_>) -> Vec<Verdict> {
    let verdict = |Removal { resource, subject, .. }: &Removal| {
        let policy = resource.schema().map(|schema| schema.spec.deletion_policy.unwrap_or_default());
        let summary = match (policy, subject) {
            (Some(DeletionPolicy::Retain), Some(subject)) if resource.source.role != Role::Incidental => {
                format!("removed; subject {subject:?} stays in the registry")
            }
            _ => "removed".to_owned(),
        };
        let of_subject = subject.iter().flat_map(|subject| {
            [deleted_subject(resource, subject), loosening_successor(resource, subject, unit.head)]
        });
        let of_resets =
            if resets.has_own_verdict(resource) { Vec::new() } else { resets.on(resource.id).warnings(resource) };
        let findings = finishing.of_resource(resource, subject.as_deref(), of_subject.flatten().chain(of_resets));
        Verdict {
            action: Action::Remove,
            summary: summary.into(),
            findings,
            ..Verdict::about(resource, subject.as_ref())
        }
    };
    unit.removals.iter().filter(|removal| !removal.is_renamed).map(verdict).collect()
}

/// None if the subject of a Schema stays.
pub fn destructive_policy(old: &Resource) -> Option<DeletionPolicy> {
    Some(old.schema()?.spec.deletion_policy.unwrap_or_default()).filter(|policy| *policy != DeletionPolicy::Retain)
}

fn deleted_subject(old: &Resource, subject: &str) -> Option<Diagnostic> {
    let policy = destructive_policy(old)?;
    let message = format!(
        "when this Schema is pruned, subject {subject:?} will be deleted ({policy:?}); to keep it, set deletionPolicy: Retain in an earlier commit"
    );
    Some(Diagnostic::warning(Code::SubjectDeleted, message, old.document.locate_field("/spec/deletionPolicy")))
}

/// An entry of `spec.levels` with `loosen` replaces the level of a removed resource.
fn loosening_successor(old: &Resource, subject: &str, head: &Revision) -> Option<Diagnostic> {
    let from = old.level()?;
    let registry = head.sets.iter().find_map(|set| set.catalog.registry_of(old))?;
    let MatchedEntry { level: to, .. } = MatchedEntry::find(registry, subject).filter(|entry| entry.may_loosen)?;
    // A Schema that stays has its own warning.
    let has_schema = head.schemas_of_subject(subject).next().is_some();
    if has_schema || to.implies(from) || levels::declared_in(head, Some(subject)) != Some(to) {
        return None;
    }
    let message = format!(
        "without this resource, an entry of spec.levels loosens the level of {subject:?} from {from} to {to}; to keep \
         {from}, declare it in a SubjectConfig"
    );
    Some(Diagnostic::warning(Code::LevelLoosened, message, old.document.locate_field("/spec/compatibility")))
}
