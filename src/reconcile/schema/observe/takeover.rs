//! Reads what would happen if a new resource registered its text after a version that it did not write. Reads only.

use super::equality::is_same_schema;
use crate::api::{Adoption, Level, LevelVerdict, Reason, SchemaRegistry};
use crate::reconcile::Result;
use crate::reconcile::history::MAX_VERSIONS;
use crate::reconcile::schema::observed::Takeover;
use crate::reconcile::schema::{EngineAnswer, Observed, SchemaState, Target, Update, consumers, evaluate, form_in};
use crate::schema::Version;

/// Returns None unless the adoption is in question.
pub async fn observe(observed: &Observed, target: &Target, state: &mut SchemaState) -> Result<Option<Update>> {
    let Some(latest) = observed.latest() else { return Ok(None) };
    let is_new_resource = observed.last_applied.is_none() && !observed.settings.is_replica;
    let is_new_text = !latest.is_spec() && observed.reading().is_some_and(|reading| reading.spec_at.is_none());
    if !is_new_resource || !is_new_text || observed.spec.adoption == Adoption::Update {
        return Ok(None);
    }
    match read(latest.version, observed, target, state).await {
        Ok(takeover) => Ok(Some(Update::Takeover(takeover))),
        // Under IfLatest only the message depends on the answer, so a permanent error must not replace it.
        Err(failure) if !failure.is_transient() && observed.spec.adoption == Adoption::IfLatest => Ok(None),
        Err(failure) => Err(failure),
    }
}

async fn read(latest: Version, observed: &Observed, target: &Target, state: &mut SchemaState) -> Result<Takeover> {
    let session = &target.session;
    Ok(Takeover {
        may_break_readers: consumers::may_break_unknown_reader(latest, observed, target, &mut state.caches.texts)
            .await?,
        deleted_as: find_among_deleted(target).await?,
        violated_level: violated_level(observed, target, state).await?,
        may_be_rolled_back: session.env.with_registry(&session.connection.registry, reports_missing_ids) == Some(true),
    })
}

fn reports_missing_ids(registry: &SchemaRegistry) -> bool {
    let mut conditions = registry.status.iter().flat_map(|status| &status.conditions);
    conditions.any(|condition| condition.reason == Reason::IdsMissing.as_str())
}

/// The soft-deleted version that has the spec's text.
async fn find_among_deleted(target: &Target) -> Result<Option<i64>> {
    let connection = &target.session.connection;
    let live = target.versions().await?;
    let mut deleted = connection.versions_with_deleted(&target.subject).await?;
    deleted.retain(|number| live.iter().all(|version| version.number() != *number));
    for number in deleted.into_iter().rev().take(MAX_VERSIONS) {
        if let Some(stored) = connection.version_even_if_deleted(&target.subject, number).await?
            && let Some(form) = form_in(target, &stored).await
            && is_same_schema(target, &target.form, &form, &stored).await?
        {
            return Ok(Some(number));
        }
    }
    Ok(None)
}

/// The level under which the engine would reject the change, once `spec.compatibility` is written.
async fn violated_level(observed: &Observed, target: &Target, state: &mut SchemaState) -> Result<Option<Level>> {
    let Update::Evaluation { evaluation, unenforced_level } = evaluate::evaluate(observed, target, state).await? else {
        return Ok(None);
    };
    if let Some((level, _)) = unenforced_level {
        return Ok((evaluation.answer == EngineAnswer::Incompatible).then_some(level));
    }
    let Some(level) = observed.settings.levels.due.or(observed.judged_level()) else { return Ok(None) };
    let may_reject = observed.reading().is_some_and(|reading| reading.engine_binds);
    let is_violated = evaluation.levels.is_some_and(|verdicts| verdicts.of(level) == LevelVerdict::Incompatible);
    Ok((may_reject && is_violated).then_some(level))
}
