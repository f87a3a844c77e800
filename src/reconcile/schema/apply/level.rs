//! Writes `spec.compatibility`, or the level that returns after its removal.

use crate::api::{Schema, SchemaStatus};
use crate::reconcile::Writer;
use crate::reconcile::schema::level_denial::LevelDenial;
use crate::reconcile::schema::observe::levels;
use crate::reconcile::schema::observed::Levels;
use crate::reconcile::schema::{Declarer, LevelTarget, Observed, SchemaState, Update};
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
            // One read usually shows all of a config that has only this level. After an error, `observe` reads again.
            Ok(_) if found.merges && found.own.is_none() && target.declared_level == Some(*level) => {
                let _ = levels::in_force(target).await;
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
