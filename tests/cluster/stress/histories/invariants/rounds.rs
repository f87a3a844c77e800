//! Checks the outcome of a whole round.

use std::collections::BTreeSet;

use super::{Fleet, Invariant};
use crate::stress::histories::gateway::Write;
use crate::stress::histories::journal::Journal;
use crate::stress::histories::registry::{LEVEL, State};
use crate::stress::histories::subjects::{Resource, Scope, Subject};

/// Whether recreating a resource must cause no write: it is converged, and no other one takes over while it is gone.
pub fn can_be_recreated_quietly(resource: Resource, fleet: Fleet<'_>) -> bool {
    let hands_over = match resource {
        Resource::Config(subject) => {
            fleet.model.level(resource).and(fleet.model.level(Resource::Schema(subject))).is_some()
        }
        _ => false,
    };
    fleet.is_in_sync(resource) && !hands_over
}

/// Checks that a quiet round wrote nothing, except to update a copied setting that lagged behind its source.
pub fn check_quiet(
    writes: &[Write],
    recreated: &[Resource],
    lagging: &BTreeSet<Scope>,
    fleet: Fleet<'_>,
    journal: &mut Journal,
) {
    // A blocked deletion has not converged, and is retried.
    let is_deleting = |scope| Resource::all().any(|it| it.scope() == scope && fleet.is_terminating(it));
    for scope in Scope::all().filter(|it| !is_deleting(*it)) {
        // A restarted operator asks again for the verdict on a rejected schema, or on a first version in a read-only mode.
        let is_excused = |it: &Write| match it.is_registration() {
            true => it.status == 409 || (it.status == 422 && it.before.at(scope).is_read_only()),
            false => it.is_of_settings() && lagging.contains(&scope) && it.before.at(scope) != it.after.at(scope),
        };
        let writes: Vec<_> = writes.iter().filter(|it| it.scope == Some(scope) && !is_excused(it)).collect();
        let invariant = match recreated.iter().any(|it| it.scope() == scope) {
            true => Invariant::RecreationWritesNothing,
            false => Invariant::ConvergedFleetWritesNothing,
        };
        journal.check(invariant, writes.is_empty(), || {
            format!("{:?}", writes.iter().map(ToString::to_string).collect::<Vec<_>>())
        });
    }
}

/// Checks a resource that was Ready when it was deleted, in a round without other changes to its subject.
pub fn check_deletion(resource: Resource, before: &State, fleet: Fleet<'_>, journal: &mut Journal) {
    let (Scope::Subject(subject), None) = (resource.scope(), fleet.object(resource)) else { return };
    let (declared, now) = (fleet.model.last(resource), fleet.state.of(subject));
    let holds = match declared.spec["deletionPolicy"].as_str() {
        Some("SoftDelete") => now.live.is_empty(),
        Some("HardDelete") => now.live.is_empty() && now.soft_deleted.is_empty(),
        Some("Reset") => declared.settings().keys().all(|name| {
            let by_schema = fleet.model.level(Resource::Schema(subject)).filter(|_| name == LEVEL);
            let inherited = fleet.state.at(Scope::Context(subject.context)).setting(name);
            now.setting(name) == inherited || by_schema == Some(now.level())
        }),
        _ => now.live.starts_with(&before.of(subject).live),
    };
    journal.check(Invariant::DeletionPoliciesTakeEffect, holds, || {
        format!("{resource} was deleted as {declared:?}, and left {:?} with {} versions", now.effective, now.live.len())
    });
}

/// A Schema that was created from stale YAML must end without its text being the latest version.
pub fn check_stale(fleet: Fleet<'_>, journal: &mut Journal) {
    for resource in Subject::all().map(Resource::Schema) {
        if fleet.model.current(resource).is_some_and(|it| it.is_stale) {
            let holds = !fleet.is_in_sync(resource);
            journal.check(Invariant::StaleYamlRegistersNothing, holds, || {
                format!("{resource} is in sync with an older text")
            });
        }
    }
}
