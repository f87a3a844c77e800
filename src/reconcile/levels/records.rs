//! Builds the [`Record`] of a Schema or a SubjectConfig from its status and the resources around it. No IO.

use super::owner;
use crate::api::{AppliedSettings, Level, SchemaRegistry};
use crate::reconcile::bindings::registries::Access;
use crate::reconcile::bindings::request::Request;
use crate::reconcile::other_levels::DeletedLevel;
use crate::reconcile::settings::{Record, Resets};
use crate::reconcile::{Env, Managed, key_of};
use crate::schema::Subject;
use crate::sync::lock;

/// `applied` and `copies` are from the resource's status.
pub fn of_resource(
    object: &impl Managed,
    subject: &Subject,
    registry: &SchemaRegistry,
    applied: Option<AppliedSettings>,
    copies: Option<&[String]>,
    env: &Env,
) -> Record {
    let request = object.request(subject);
    let applied = applied.or_else(|| of_predecessor(request.level?, subject, registry, env)).unwrap_or_default();
    let has_removal = (request.level.is_none() && applied.levels().next().is_some())
        || (request.mode.is_none() && applied.mode.is_some())
        || (request.lenient_policy.is_none() && applied.lenient.is_some());
    let floors = env.floors(registry, object, subject);
    if has_removal || object.meta().deletion_timestamp.is_some() {
        return Record { floors, ..for_removal(object, subject, registry, applied, copies, env) };
    }
    let copies = copies.unwrap_or_default().to_vec();
    Record { applied, resets: Resets::Recorded.or_asked_by(&registry.spec), floors, copies, ..Record::default() }
}

/// A record with everything that a reset depends on.
pub fn for_removal(
    object: &impl Managed,
    subject: &Subject,
    registry: &SchemaRegistry,
    applied: AppliedSettings,
    copies: Option<&[String]>,
    env: &Env,
) -> Record {
    // A reset needs the same access as a declaration of its result.
    let request = object.request(subject);
    let namespace = key_of(object).namespace;
    let is_granted = |request: Request| env.access(registry, &namespace, &request) == Access::Granted;
    let mut denied_levels = Level::ALL.to_vec();
    denied_levels.retain(|level| !is_granted(Request { level: Some(*level), ..request.clone() }));
    let is_permitted = is_granted(Request { mode: applied.mode, ..request });
    Record {
        applied,
        resets: if is_permitted { Resets::Recorded.or_asked_by(&registry.spec) } else { Resets::Nothing },
        denied_levels,
        others: owner::declarations(registry, subject, env),
        copies: copies.unwrap_or_default().to_vec(),
        ..Record::default()
    }
}

/// The record of a SubjectConfig that was just deleted, if its level stays because it has another direction than the
/// earlier one. The subject's Schema keeps that record, so that its changes pass both levels.
pub fn left_by_deleted(subject: &Subject, registry: &SchemaRegistry, env: &Env) -> Option<AppliedSettings> {
    let deleted = deleted_level(subject, registry, env).filter(|deleted| deleted.may_reset)?;
    // With the field, the Schema would take the record for its own, and loosen the level.
    deleted.applied.level_of_other_direction().filter(|_| !registry.spec.resets_removed_settings())?;
    Some(AppliedSettings { mode: None, lenient: None, ..deleted.applied })
}

fn deleted_level(subject: &Subject, registry: &SchemaRegistry, env: &Env) -> Option<DeletedLevel> {
    let deleted = lock(&env.deleted_levels).of(subject.without_default_context()).into_iter().next()?;
    env.registry_id_at(&deleted.registry)?.is_same(&env.registry_id(registry)).then_some(deleted)
}

/// The record of a resource with the same level that was just deleted, so that a rename keeps the earlier level.
fn of_predecessor(level: Level, subject: &Subject, registry: &SchemaRegistry, env: &Env) -> Option<AppliedSettings> {
    let deleted = deleted_level(subject, registry, env)?;
    // A looser level may have been reset already, and then the successor records the earlier one itself.
    let applied = AppliedSettings { level: None, pending_level: Some(level), mode: None, ..deleted.applied };
    (deleted.level == level).then_some(applied)
}
