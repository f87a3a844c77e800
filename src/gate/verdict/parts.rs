//! Leaves the files that are only inlined in others out of a command's results. No IO.
//!
//! A change of such a file is judged in the files that use it. Access rules and policies must not judge a subject that
//! will never exist.

use crate::api::Reason;
use crate::gate::report::{Action, ReportEntry};
use crate::repository::past::schema_past::SchemaPast;
use crate::repository::resources::resource::{Resource, Usage};

/// Whether a resource needs no verdict of its own. A file that has just lost its subject does.
pub fn is_judged_in_its_users(resource: &Resource, past: Option<&SchemaPast>) -> bool {
    let mut predecessors = past.into_iter().flat_map(|past| &past.predecessors);
    resource.source.usage == Usage::Part && predecessors.all(|old| old.resource.source.has_default_subject)
}

/// Whether a verdict against a registry shows that a part has a subject already, which is then kept current. One that
/// is denied or not adopted belongs to someone else.
pub fn has_own_subject(entry: &ReportEntry) -> bool {
    let has_left_its_rule = entry.findings.iter().any(|finding| finding.code == Reason::InvalidSubject.as_str());
    matches!(entry.action, Action::Update | Action::Unchanged) || entry.is_incompatible || has_left_its_rule
}
