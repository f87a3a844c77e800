//! Keeps `status.loosenedSubjects` of a registry resource, so that a Schema which is deleted while no operator runs
//! still gets the warning about its level. A finalizer would hold that deletion up.

use tokio::time::Instant;

use crate::api::{Level, LoosenedSubject, ManagedKind, Schema, SchemaRegistry};
use crate::controller::context::Context;
use crate::reconcile::levels::state::DeletedResource;
use crate::reconcile::settings::{Record, Removal};
use crate::reconcile::{Connection, ObjectKey, key_of};
use crate::schema::Subject;

/// The CRD's limit.
const MAX_SUBJECTS: usize = 128;

fn of_schema(schema: &Schema) -> Option<LoosenedSubject> {
    let status = schema.status.as_ref()?;
    let applied_settings = status.applied_settings?;
    let level = applied_settings.level?;
    let is_weaker =
        applied_settings.earlier_level.map_or(level == Level::None, |earlier| level.is_weaker_than(earlier));
    let subject = status.subject.as_ref().filter(|_| is_weaker)?.clone();
    Some(LoosenedSubject { subject, applied_settings })
}

pub fn of_registry(registry: &ObjectKey, context: &Context) -> Vec<LoosenedSubject> {
    let schemas = context.env.index().users(ManagedKind::Schema, registry);
    let mut all: Vec<_> = schemas.iter().filter_map(|key| context.env.with_schema(key, of_schema)?).collect();
    all.sort_by(|one, other| one.subject.cmp(&other.subject));
    all.truncate(MAX_SUBJECTS);
    all
}

/// Enqueues the registry resource of a changed or deleted Schema, if its list is outdated.
pub fn on_schema(context: &Context, schema: &Schema, is_deleted: bool) {
    let entry = of_schema(schema).filter(|_| !is_deleted);
    let subject = schema.status.as_ref().and_then(|status| status.subject.as_ref());
    let is_outdated = |registry: &SchemaRegistry| {
        let mut listed = registry.status.iter().flat_map(|status| &status.loosened_subjects);
        listed.find(|listed| Some(&listed.subject) == subject) != entry.as_ref()
    };
    let registry = key_of(schema).registry(&schema.spec.registry_ref);
    if context.is_listed() && context.env.with_registry(&registry, is_outdated) == Some(true) {
        context.queues.registries.enqueue(registry);
    }
}

/// Follows up on the `recorded` subjects that have no Schema any more.
pub fn follow_deletions(recorded: &[LoosenedSubject], connection: &Connection, context: &Context) {
    let env = &context.env;
    for LoosenedSubject { subject, applied_settings } in recorded {
        let Ok(subject) = Subject::parse(subject) else { continue };
        let registry = env.registry_id(&connection.resource);
        if env.claimants(ManagedKind::Schema, subject.without_default_context(), &registry).is_empty() {
            let record = Record { applied: *applied_settings, removal: Removal::Deletion, ..Record::default() };
            let grace_until = Instant::now() + connection.timings.grace;
            connection.levels.report_deleted(DeletedResource { subject, record, grace_until });
        }
    }
}
