//! Writes `spec.compatibility`, or the level that returns after its removal.

use crate::api::{Schema, SchemaStatus};
use crate::reconcile::Writer;
use crate::reconcile::schema::level_denial::LevelDenial;
use crate::reconcile::schema::observe::levels;
use crate::reconcile::schema::observed::Levels;
use crate::reconcile::schema::{Declarer, LevelTarget, Observed, SchemaState, Update};
use crate::registry::own_config::OwnConfig;
use crate::sync::lock;

/// Sends one write, and reads the levels again.
pub async fn write(
    schema: &Schema,
    before: &SchemaStatus,
    observed: &Observed,
    target: LevelTarget<'_>,
    writer: &mut Writer,
    state: &mut SchemaState,
) -> Update {
    *lock(target.own_config) = None;
    if let Levels { due: Some(level), step: Some(step), found, owner, .. } = &observed.settings.levels {
        match levels::task(target, *level, None).apply(step, found, writer, &mut state.writes.settings).await {
            // The config has nothing but this level, so one read shows all of it.
            Ok(_) if found.merges && found.own.is_none() && target.declared_level == Some(*level) => {
                if levels::in_force(target).await.is_ok_and(|read| read.is_some_and(|read| read.own == Some(*level))) {
                    lock(target.own_config).get_or_insert_with(|| OwnConfig::with_level(*level));
                }
            }
            Ok(_) => {}
            // The operator can enforce a declared level itself, but not the reset of a removed one.
            Err(failure) if failure.is_denial() && *owner == Some(Declarer::Schema) => {
                state.timers.level_denial = Some(LevelDenial::now(schema));
            }
            Err(failure) => return Update::LevelFailed(failure),
        }
    }
    levels::observe(schema, before, observed, target, state).await.unwrap_or_else(Update::LevelFailed)
}
