//! Audits the Schemas and schema files of a repository. Git has their earlier versions.

use std::cell::LazyCell;

use super::input::Input;
use super::report::Audit;
use crate::gate::compare::policies::{as_version, past_of};
use crate::gate::input::needed;
use crate::policy;
use crate::registry::archive::model::matches_any;
use crate::repository::error::CommandError;
use crate::repository::inventory::FileState;
use crate::repository::past::ancestry::Ancestry;
use crate::repository::past::history::{HistoryDepth, never_enough};
use crate::repository::past::lineage::Version;
use crate::repository::past::loader::Loader;
use crate::repository::past::revision::{PlacedSchema, is_new_version};
use crate::repository::resources::resource::{Role, Usage};
use crate::repository::scope::InputScope;

pub fn audit(input: &Input<'_>, patterns: &[String]) -> Result<Audit, CommandError> {
    let (mut audit, scopes) = (Audit::default(), input.scopes()?);
    let is_audited = |(placed, _): &(&PlacedSchema, &policy::PolicyScope)| {
        !matches!(placed.resource.source.role, Role::Incidental | Role::Generated)
            && placed.resource.source.usage != Usage::Part
            && matches_any(patterns, &placed.subject)
    };
    let schemas: Vec<_> = input.revision.schemas.iter().zip(&scopes).filter(is_audited).collect();
    let compared: Vec<_> =
        schemas.iter().filter(|(_, scope)| scope.compares_versions()).map(|(schema, _)| *schema).collect();
    let mut histories = match histories(input, &compared)? {
        Ok(histories) => histories,
        Err(why) => {
            audit.add_gap("minimumLevel and failOn", &format!("{why}; audit the registry with --registry instead"));
            Vec::new()
        }
    }
    .into_iter();
    for (placed, scope) in schemas {
        let history = scope.compares_versions().then(|| histories.next()).flatten().unwrap_or_default();
        audit_schema(placed, scope, history, &mut audit);
    }
    for file in input.revision.inventory.files.values() {
        match &file.state {
            FileState::Incomplete(why) => {
                audit.add_gap(&file.name, &format!("{why}; render it, and pass - as the path"))
            }
            FileState::Invalid { error, .. } => audit.add_gap(&file.name, &error.why),
            _ => {}
        }
    }
    Ok(audit)
}

/// `history` has the committed versions, newest first.
fn audit_schema(placed: &PlacedSchema, scope: &policy::PolicyScope, mut history: Vec<Version>, audit: &mut Audit) {
    let Some(snapshot) = placed.snapshot() else {
        return audit.add_gap(&placed.subject, "its Schema is invalid; schema-registrar check says why");
    };
    history.reverse();
    history.pop_if(|latest| !is_new_version(&latest.snapshot, &snapshot));
    let past = past_of(placed, &history, &[]);
    let violations = policy::audit(scope, &as_version(placed, &snapshot, None), &past);
    let (holder, pointer) = placed.catalog.text_holder(&placed.resource);
    let locator = LazyCell::new(|| holder.document.locator(&pointer));
    let locate = |offset: Option<usize>| match offset {
        Some(offset) => Some(locator(offset)),
        None => Some(holder.document.locate_field(&pointer)),
    };
    audit.add_subject(&placed.subject, scope, violations, locate);
}

/// The versions of each Schema in git, or why they are not known.
fn histories(
    input: &Input<'_>,
    schemas: &[&PlacedSchema],
) -> Result<Result<Vec<Vec<Version>>, &'static str>, CommandError> {
    let Some(path) = input.scope.paths.first().filter(|_| !schemas.is_empty()) else { return Ok(Ok(Vec::new())) };
    let scope =
        InputScope { working_tree_projects: Some(input.revision.inventory.projects.clone()), ..input.scope.clone() };
    let loader = Loader { scope, registry: input.registry_name.clone(), ..Loader::default() };
    Ok(match Ancestry::open(path, &loader)? {
        None => Err("these files have no git history"),
        Some(ancestry) if ancestry.is_shallow => Err("this shallow clone lacks the earlier versions"),
        Some(ancestry) => {
            let versions =
                ancestry.versions(&ancestry.head, &input.revision, schemas, HistoryDepth::Subject, never_enough)?;
            needed::require_read(&loader.unread, &input.revision.inventory.projects, &input.scope.paths, None)?;
            Ok(versions)
        }
    })
}
