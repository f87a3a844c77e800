//! Checks the ids in a Schema's status before that status is replaced, so that no record of a missing id is lost.
//!
//! For example, status records id 42, and the registry is then restored from an older backup. Kafka records still carry
//! that id, so it is kept in `status.missingVersions`.

use tokio::time::Instant;

use crate::api::{MissingVersion, Schema, SchemaStatus};
use crate::ids::account::IdAnswer;
use crate::ids::known::{IdRecord, LastSeen, in_status};
use crate::reconcile::Result;
use crate::reconcile::connection::id_check::respelled::SpecTexts;
use crate::reconcile::connection::id_check::{compare, evidence, guard, read};
use crate::reconcile::schema::observed::RecordedIds;
use crate::reconcile::schema::{Observed, SchemaState, Target, Update};

/// The CRD's limit for `status.missingVersions`.
const MAX_MISSING: usize = 32;

/// Checks that the registry still serves each recorded id. Fails if the registry turns out to have lost data.
pub async fn observe(
    schema: &Schema,
    before: &SchemaStatus,
    observed: &Observed,
    target: &Target,
    state: &mut SchemaState,
) -> Result<Update> {
    let connection = &target.session.connection;
    let env = &target.session.env;
    let mut found = RecordedIds::default();
    // A dry run has no status to keep, and only has to notice a loss.
    let is_dry_run_without_loss =
        !env.run.carries_out_plans && observed.reading().is_some_and(|reading| !reading.lacks_own_version());
    if observed.settings.is_replica || observed.settings.is_disposable || is_dry_run_without_loss {
        return Ok(Update::RecordedIds(found));
    }

    let mut is_newly_gone = false;
    let annotations = evidence::annotations(connection, env);
    let findings = connection.ledger.findings();
    let records: Vec<_> = in_status(schema, before, connection.reader().has_contexts()).collect();
    for known in records {
        let served = if is_confirmed(&known, before, observed) {
            IdAnswer::Same
        } else {
            match read::served(connection, &known, SpecTexts::Cached(env)).await? {
                IdAnswer::MayBeRespelled => guard::served(connection, env, &known).await?,
                served => served,
            }
        };
        let is_gone = served != IdAnswer::Same;
        let is_last_applied = before.last_applied.as_ref().is_some_and(|applied| applied.id == known.id.number);
        found.is_applied_id_gone |= is_gone && is_last_applied;
        found.is_earlier_id_gone |= is_gone && is_earlier_version(&known, before);

        // A user has accepted a new registry identity since this status was written.
        if !annotations.counts(before) {
            continue;
        }
        // A user has declared the id deleted, so it only matters if the registry serves it after all.
        if annotations.deleted_ids.contains(known.id) {
            let was_found_in_use = findings.as_ref().is_some_and(|findings| findings.exempt_in_use.contains(known.id));
            connection.ledger.state().wants_comparison |= !is_gone && !was_found_in_use;
            continue;
        }

        match served {
            // The id was reused. Compare all ids now, and fail if that suspends writes to the registry.
            IdAnswer::OtherSchema => {
                compare::compare_unless_suspended(connection, env).await?;
                guard::expect_ready(connection).await?;
            }
            // This may be a deliberate delete. Fail only if the registry has lost data.
            IdAnswer::Nothing => {
                guard::check_highest(connection, env, known.id.context).await?;
            }
            _ => {}
        }
        if is_gone {
            found.missing_versions.extend(known.status_record());
            is_newly_gone |= known.has_schema() && known.last_seen != LastSeen::Gone;
        }

        // Request a comparison of all ids if the last one disagrees with this read.
        let was_found_gone = findings.as_ref().is_some_and(|findings| findings.lacks(known.id));
        connection.ledger.state().wants_comparison |= is_gone != was_found_gone;
    }
    keep_highest(&mut found.missing_versions);

    if is_newly_gone {
        let lasted = state.timers.id_gone_since.get_or_insert_with(Instant::now).elapsed();
        found.is_unconfirmed = env.run.waited(lasted) < observed.timings.readback_timeout;
    } else {
        state.timers.id_gone_since = None;
    }
    Ok(Update::RecordedIds(found))
}

/// Whether the read of the subject already shows that the id is there.
fn is_confirmed(known: &IdRecord<'_>, before: &SchemaStatus, observed: &Observed) -> bool {
    let (Some(reading), Some(latest)) = (observed.reading(), observed.latest()) else { return false };
    if is_earlier_version(known, before) {
        return observed.provenance.is_accepted_text
            && known.last_seen != LastSeen::Gone
            && reading.earlier_match.map(|found| found.version) == before.earlier_version;
    }
    let is_latest = (latest.version.number(), latest.id.0) == (known.version, known.id.number);
    // Status has no fingerprint for this id, so only the numbers can be compared.
    if !known.has_schema() {
        return is_latest || latest.version.number() > known.version;
    }
    // After the registry lost data, another client may have registered the edited spec under the same version and id.
    let spec = observed.spec.fingerprint.as_ref().ok().map(|fingerprint| fingerprint.as_str());
    let is_spec_recorded = before.last_applied.as_ref().map(|applied| applied.fingerprint.as_str()) == spec;
    is_latest
        && known.last_seen != LastSeen::Gone
        && reading.applied_is_there
        && (is_spec_recorded || !latest.is_spec())
}

fn is_earlier_version(known: &IdRecord<'_>, status: &SchemaStatus) -> bool {
    status.earlier_version.is_some_and(|earlier| earlier.id == known.id.number)
}

fn keep_highest(missing: &mut Vec<MissingVersion>) {
    missing.sort_by_key(|version| version.id);
    missing.drain(..missing.len().saturating_sub(MAX_MISSING));
}
