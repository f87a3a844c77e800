//! Reads one subject, and locates the spec and the last applied version in it.
//!
//! `spec_at` is the version that equals the spec, if that is not the latest.

use tokio::time::Instant;

use super::equality::{self, Baseline, ContractMatch, is_lookup_reliable};
use super::review::{Review, review};
use super::{earlier, identify, levels, migrate, own_versions, spelling, type_clash};
use crate::api::{Adoption, Level, ManagedKind, Management, Mode, SchemaType, VerdictChoice};
use crate::reconcile::connection::id_check::guard;
use crate::reconcile::levels::owner::entry_for;
use crate::reconcile::producer::java_strings::has_java_strings;
use crate::reconcile::schema::observed::{Latest, Sameness, SubjectSnapshot};
use crate::reconcile::schema::state::MatchingVersions;
use crate::reconcile::schema::update::SubjectRead;
use crate::reconcile::schema::{Applied, Observed, SchemaState, Target, Update, evaluate, form_in};
use crate::reconcile::unanswered::Content;
use crate::reconcile::{Result, Session};
use crate::registry::{LevelInForce, LevelSource, Placement, Stored};
use crate::schema::spelling::is_spelled_alike;
use crate::schema::{CanonicalForm, Fingerprint, Version};
use crate::sync::lock;

/// The placeholder for a level that may not be read.
const UNKNOWN_LEVEL: LevelInForce =
    LevelInForce { level: Level::Backward, source: LevelSource::RegistryDefault, own: None };

/// Reads the subject, and updates the state of pending writes and timers. A second read in one reconcile, which
/// confirms a write, reuses the level and mode. `was_read_only` is true if status reports a read-only registry.
pub async fn read(
    observed: &Observed,
    target: &Target,
    was_read_only: bool,
    state: &mut SchemaState,
) -> Result<Update> {
    let Target { session, subject, .. } = target;
    let connection = &session.connection;
    *lock(&target.known_versions) = None;
    let stored = connection.latest(subject).await?;
    let form = match &stored {
        Some(stored) => form_in(target, stored).await,
        None => None,
    };
    let mut baseline = correct_last_applied(observed, target, stored.as_ref(), form.as_ref(), state).await?;

    let mut latest = None;
    let mut spec_at = None;
    let mut earlier_match = None;
    let mut earlier_schema = None;
    let mut contract = ContractMatch::default();
    if let Some(stored) = &stored {
        let located = locate(&baseline, stored, form.as_ref(), state).await?;
        if !located.latest.is_spec() {
            baseline.applied = identify::recover_applied(&baseline, &located.latest, located.older.spec).await?;
        }
        if baseline.is_pending()
            && let Some(version) = located.older.spec.or(located.older.content)
        {
            (earlier_match, earlier_schema) =
                earlier::describe(&baseline, version, stored, &mut state.caches.texts).await?.unzip();
        }
        // For a new resource, an older version that differs only in its contract counts as the spec, so stale YAML is
        // not registered again.
        let is_stale = baseline.applied.is_none() && !located.has_schema && !observed.settings.is_replica;
        spec_at = located.older.spec;
        if spec_at.is_none() && is_stale {
            spec_at = located.older.schema;
        }
        latest = Some(located.latest);
        contract = located.contract;
    }

    let is_spec = latest.as_ref().is_some_and(Latest::is_spec);
    if is_spec || latest.is_none() {
        state.caches.texts.forget();
        state.caches.judged = None;
    }
    let is_new_text = !is_spec && spec_at.is_none();
    let applied_is_there = is_spec || applied_is_there(&baseline, stored.as_ref(), spec_at).await?;
    let missing_earlier =
        if is_spec || earlier_match.is_some() { None } else { earlier::missing(observed, target).await? };
    // The registry may have restarted and lost data since the session began, which would explain the mismatch.
    if is_new_text {
        guard::expect_ready(connection).await?;
    } else if !is_spec {
        guard::expect_readable(connection).await?;
    }
    let needs_mode = was_read_only || needs_mode(latest.as_ref(), target);
    let level = if is_spec && !needs_level(target) { None } else { level(observed, target, stored.is_none()).await? };
    let mode = match observed.reading() {
        Some(earlier) => earlier.mode,
        None if needs_mode => connection.mode(subject).await?,
        None => Mode::Readwrite,
    };

    let registry_ignores_difference = latest.as_ref().is_some_and(|latest| latest.sameness == Sameness::SameToRegistry);
    // The review shows whether a rollback would only drop another client's Java properties.
    let has_java_properties =
        target.form.has_java_properties() || form.as_ref().is_some_and(CanonicalForm::has_java_properties);
    let may_overwrite = is_new_text || (earlier_match.is_some() && has_java_properties);
    let needs_review = registry_ignores_difference || (may_overwrite && observed.spec.adoption != Adoption::Update);
    let review = match &stored {
        Some(stored) if needs_review => {
            review(&baseline, stored, &contract.difference, registry_ignores_difference).await?
        }
        _ => Review::default(),
    };

    let has_references = !target.references.is_empty() || latest.as_ref().is_some_and(|latest| latest.refers);
    let check_would_fail = has_references && session.quirks().check_fails_on_references;
    let snapshot = SubjectSnapshot {
        management: connection.management,
        // If the spec was found above the "latest" version, that one came from a lagging node.
        lags: spec_at > latest.as_ref().map(|latest| latest.version),
        latest,
        spec_at,
        earlier_match,
        earlier_schema,
        missing_earlier,
        applied_is_there,
        level: level.unwrap_or(UNKNOWN_LEVEL),
        level_is_known: level.is_some(),
        can_check: !check_would_fail && !target.has_planned_reference() && !target.follows_assumed_version(),
        mode,
        can_make_latest: connection.capabilities().make_latest && !target.is_key,
        one_type_a_subject: connection.quirks().one_type_a_subject,
        engine_binds: session.profile().binds(session.verdict),
        from_latest: review.from_latest,
        lost: review.lost,
    };
    // The latest version also counts as the spec if registering the spec returned its id.
    let mut snapshot = state.writes.as_taken(observed, snapshot);

    let is_candidate = is_new_text && baseline.is_pending() && !snapshot.latest.as_ref().is_some_and(Latest::is_spec);
    let type_clash = if is_candidate { type_clash::find(target, stored.as_ref()).await } else { None };
    let undefined = if is_candidate { undefined(snapshot.latest.as_ref(), target).await? } else { None };
    let unusable = if is_candidate { evaluate::why_unusable(target).await? } else { None };
    let override_fingerprints = migrate::for_override(observed, target, stored.as_ref(), form.as_ref()).await?;

    // This needs the pending write, which `unread` clears.
    let last_applied = own_write(&baseline, &mut snapshot, state).await?.or(baseline.applied);
    let now = Instant::now();
    mark_seen(observed, &snapshot, last_applied.as_ref(), state);
    let unread_write = state.writes.unread(observed, &snapshot, now);
    let regressed_for = state.timers.regressed_for(&snapshot, observed.provenance.last_read, now);
    let missing_for = state.timers.missing_for(&snapshot, now);
    Ok(Update::Subject(Box::new(SubjectRead {
        last_applied,
        unread_write,
        regressed_for,
        // Only the operator waits for a missing version to reappear. The command line reports it at once.
        missing: if session.env.run.watches_resources { missing_for } else { None },
        override_fingerprints,
        difference: contract.difference,
        undeclared: contract.undeclared,
        lost: review.lost_contract,
        snapshot,
        type_clash,
        undefined,
        unusable,
    })))
}

/// Notes the unanswered versions that have arrived since the last read.
fn mark_seen(observed: &Observed, snapshot: &SubjectSnapshot, applied: Option<&Applied>, state: &mut SchemaState) {
    let known = observed.last_applied.as_ref().map(|applied| applied.version);
    let has_spec = snapshot.latest.as_ref().is_some_and(Latest::is_spec) || snapshot.spec_at > known;
    let spec = observed.spec.fingerprint.as_ref().ok().filter(|_| has_spec);
    let earlier_spec = applied.filter(|applied| Some(applied.version) > known).map(|applied| &applied.fingerprint);
    let unanswered = &mut state.writes.settings.unanswered;
    for fingerprint in spec.into_iter().chain(earlier_spec) {
        unanswered.mark_seen(Content::Version(fingerprint.as_str()));
    }

    let Some(latest) = snapshot.latest.as_ref().filter(|latest| Some(latest.version) > known) else { return };
    let arrived = if latest.is_spec() { spec } else { earlier_spec };
    if let Some(fingerprint) = arrived {
        unanswered.note_arrival(Content::Version(fingerprint.as_str()), Some((latest.id, latest.version)));
    }
}

/// Corrects the last applied version for writes that status does not record, and for old fingerprint algorithms.
async fn correct_last_applied<'a>(
    observed: &'a Observed,
    target: &'a Target,
    latest: Option<&Stored>,
    latest_form: Option<&CanonicalForm>,
    state: &mut SchemaState,
) -> Result<Baseline<'a>> {
    let mut baseline = Baseline { observed, target, applied: observed.last_applied.clone() };
    if let Some(latest) = latest
        && state.writes.has_earlier_write(observed)
        && let Some(confirmed) = state.writes.confirm_earlier_write(latest, latest_form)
    {
        baseline.applied = Some(confirmed);
    }
    if let Some(migrated) = migrate::by_stored(&baseline, latest).await? {
        baseline.applied = Some(migrated);
    }
    if let (Some(latest), Some(form)) = (latest, latest_form)
        && let Some(recovered) = own_versions::recognise(&baseline, latest, form, state).await?
    {
        state.writes.unreported = Some(recovered.clone());
        baseline.applied = Some(recovered);
    }
    Ok(baseline)
}

/// Whether the subject's mode is worth a request.
fn needs_mode(latest: Option<&Latest>, target: &Target) -> bool {
    // A version is sent without asking, if a read-only mode is unlikely and the write itself would report it.
    let session = &target.session;
    let can_try_write = session.quirks().reports_read_only_mode
        && session.server.global.mode.takes_writes()
        && session.connection.management == Management::Full;
    match latest {
        Some(latest) if latest.is_spec() => false,
        // A command has read the mode in its plan.
        Some(_) => !can_try_write || session.env.run.watches_resources,
        None => !can_try_write,
    }
}

/// Whether the level of a subject that has the spec is worth a request. A command neither shows nor writes one that
/// nothing declares, and no registry lists levels.
fn needs_level(target: &Target) -> bool {
    let Session { connection, env, .. } = &target.session;
    // That may register the same text again.
    let may_normalize = target.candidate.normalize == Some(true) && target.candidate.schema_type != SchemaType::Avro;
    env.run.shows_history
        || !connection.is_listed(&target.subject)
        || target.declared_level.is_some()
        || may_normalize
        || has_config(target)
        || entry_for(&connection.resource, &target.subject, env).is_some()
}

fn has_config(Target { session, subject, .. }: &Target) -> bool {
    let name = subject.without_default_context();
    !session.env.claimants(ManagedKind::SubjectConfig, name, &session.registry_id()).is_empty()
}

/// Reads the level, unless this reconcile has read it already.
async fn level(observed: &Observed, target: &Target, is_empty: bool) -> Result<Option<LevelInForce>> {
    match observed.reading() {
        Some(earlier) if earlier.level_is_known => Ok(Some(earlier.level)),
        // An unknown level is read again: Karapace shows an inherited one only once the subject exists.
        _ if is_empty && !has_config(target) => levels::of_new_subject(target.for_level()).await,
        _ => levels::in_force(target.for_level()).await,
    }
}

/// Records and returns the version that an accepted write of the spec became, if this read shows it.
async fn own_write(
    baseline: &Baseline<'_>,
    snapshot: &mut SubjectSnapshot,
    state: &mut SchemaState,
) -> Result<Option<Applied>> {
    let Some(write) = &state.writes.unread_write else { return Ok(None) };
    if write.id.is_none() || baseline.observed.spec.fingerprint.as_ref() != Ok(&write.fingerprint) {
        return Ok(None);
    }
    let fingerprint = write.fingerprint.clone();

    let applied = match (&snapshot.latest, snapshot.spec_at) {
        (Some(latest), _) if latest.is_spec() => latest.applied(fingerprint),
        // An earlier write of this resource has overtaken it.
        (Some(latest), _)
            if baseline.applied.as_ref().is_some_and(|applied| applied.version == latest.version) && !snapshot.lags =>
        {
            return Ok(None);
        }
        // The latest version came from a lagging node, or another client has registered one immediately after ours.
        (_, Some(version)) if write.change.placement() == Placement::Append => {
            // Only this read shows how the registry has spelled the text.
            let Some(stored) = baseline.target.version(version).await? else {
                snapshot.lags = true;
                return Ok(None);
            };
            Applied::of(fingerprint, &stored, form_in(baseline.target, &stored).await.as_ref())
        }
        _ => return Ok(None),
    };
    state.writes.unreported = Some(applied.clone());
    Ok(Some(applied))
}

/// Finds undefined names in a new text. Some registries accept them, but no client could use such a version.
async fn undefined(latest: Option<&Latest>, target: &Target) -> Result<Option<String>> {
    let drops_references = target.references.is_empty() && latest.is_some_and(|latest| latest.refers);
    if !drops_references && target.session.verdict == VerdictChoice::Registry {
        return Ok(None);
    }
    if let Some(message) = evaluate::undefined(target, drops_references).await? {
        return Ok(Some(message));
    }
    // Registering the same text again would only drop its references.
    if drops_references
        && let Some(latest) = latest
        && latest.has_same_text
    {
        return Ok(Some(format!("version {} has the same text with references", latest.version)));
    }
    Ok(None)
}

/// Where the spec appears among the versions of its subject.
struct Located {
    latest: Latest,
    /// Whether the registry considers the latest version equal to the spec's text, ignoring the contract.
    has_schema: bool,
    contract: ContractMatch,
    older: MatchingVersions,
}

/// Compares the spec with the latest version. If they differ, also searches the older ones.
async fn locate(
    baseline: &Baseline<'_>,
    stored: &Stored,
    form: Option<&CanonicalForm>,
    state: &mut SchemaState,
) -> Result<Located> {
    let target = baseline.target;
    let stored_as = form.map(CanonicalForm::fingerprint);
    let was_registered =
        !baseline.is_pending() && was_registered_as(baseline.applied.as_ref(), stored, stored_as.as_ref());
    let mut has_schema = match form {
        Some(form) => {
            equality::is_same_schema(target, &target.form, form, stored).await?
                || spelling::lacks_only_dropped_attributes(target, form)
        }
        None => false,
    };
    let contract = equality::compare_contract(baseline, stored.version).await?;

    // The texts may differ in a way that the registry ignores, so ask its lookup too.
    let skips_lookup =
        has_schema || was_registered || target.has_planned_reference() || target.follows_assumed_version();
    let looked_up = if skips_lookup { None } else { target.lookup(&target.references).await? };
    // Confluent rewrites Protobuf options, such as `0xFF` to `255`, so compare with its spelling of the spec too.
    if spelling::is_exact(target) {
        if !skips_lookup {
            spelling::learn(target, stored, looked_up, &contract.undeclared).await?;
        }
        has_schema |= was_registered || form.is_some_and(|form| target.spelling.get() == Some(form));
    }
    let lookup_finds_latest = || looked_up == Some(stored.version) && is_lookup_reliable(target, stored);
    // Confluent may inline referenced Avro types, so that the forms of one schema differ.
    if spelling::may_inline_types(target, stored) {
        has_schema |= was_registered || lookup_finds_latest();
    }
    let registry_sees_same_schema = has_schema || lookup_finds_latest();

    let sameness = if has_schema && contract.difference.is_empty() {
        Sameness::Same
    } else if was_registered || (registry_sees_same_schema && contract.holds()) {
        Sameness::SameToRegistry
    } else {
        Sameness::Other
    };
    let latest = Latest {
        version: stored.version,
        id: stored.id,
        schema_type: stored.schema_type,
        sameness,
        refers: !stored.references.is_empty(),
        has_same_text: form.is_some_and(|form| form.has_same_text(&target.form)),
        is_respelled: sameness != Sameness::Other
            && !is_spelled_alike(stored.schema_type, &stored.text, &target.candidate.text),
        has_java_strings: has_java_strings(&stored.text),
        is_java_variant: sameness == Sameness::Other
            && contract.holds()
            && form.is_some_and(|form| is_equal_without_java_properties(form, &target.form)),
        stored: stored_as,
    };

    let older = if latest.is_spec() {
        MatchingVersions::default()
    } else {
        find_older(baseline, stored, looked_up, state).await?
    };
    Ok(Located { latest, has_schema: registry_sees_same_schema, contract, older })
}

fn is_equal_without_java_properties(one: &CanonicalForm, other: &CanonicalForm) -> bool {
    (one.has_java_properties() || other.has_java_properties())
        && one.clone().without_java_properties() == other.clone().without_java_properties()
}

/// Searches the versions before `latest` for the spec, starting with the one that the registry's lookup returned.
async fn find_older(
    baseline: &Baseline<'_>,
    latest: &Stored,
    looked_up: Option<Version>,
    state: &mut SchemaState,
) -> Result<MatchingVersions> {
    state.caches.texts.keep(latest);
    let mut found = MatchingVersions {
        schema: looked_up.filter(|version| *version != latest.version),
        ..MatchingVersions::default()
    };
    // The lookup ignores the contract.
    if let Some(version) = found.schema {
        let contract = equality::compare_contract(baseline, version).await?;
        // Some registries drop rules, so a version that lacks only those counts as the spec.
        if contract.holds() || contract.lacks_only_rules() {
            found.spec = Some(version);
        }
    }
    let is_missing = found.spec.is_none() && (baseline.is_pending() || baseline.observed.provenance.is_restored);
    // After a rollback, several versions have the text. The registry returns the first, and our `lookup` the newest.
    let needs_newest = baseline.is_pending() && baseline.observed.accepts_earlier_versions();
    if is_missing || needs_newest {
        let MatchingVersions { spec, schema, content } = identify::find_in_history(baseline, latest, state).await?;
        found = MatchingVersions { spec: spec.or(found.spec), schema: schema.or(found.schema), content };
    }
    Ok(found)
}

/// Whether an earlier register call returned this version for the spec, in another spelling. Compares the text too,
/// because a wiped registry reuses ids.
fn was_registered_as(applied: Option<&Applied>, latest: &Stored, stored_as: Option<&Fingerprint>) -> bool {
    applied.is_some_and(|applied| {
        (applied.version, applied.id) == (latest.version, latest.id)
            && stored_as.is_some_and(|stored_as| *stored_as != applied.fingerprint)
            && applied.stored.as_ref() == stored_as
    })
}

/// Whether the last applied version still exists with the same content. Called if the latest version is not the spec.
async fn applied_is_there(baseline: &Baseline<'_>, latest: Option<&Stored>, spec_at: Option<Version>) -> Result<bool> {
    let target = baseline.target;
    let Some(applied) = &baseline.applied else { return Ok(true) };
    let Some(latest) = latest else { return Ok(false) };
    if latest.version <= applied.version {
        // If the spec is unchanged, it is the applied schema, and the caller has found that `latest` differs from it.
        return Ok(latest.version == applied.version
            && baseline.is_pending()
            && is_applied(applied, target, latest).await);
    }
    if spec_at == Some(applied.version) && !baseline.is_pending() {
        return Ok(true);
    }
    match target.version(applied.version).await? {
        Some(stored) => Ok(is_applied(applied, target, &stored).await),
        None => Ok(false),
    }
}

/// Compares by fingerprint, or by id if the stored text does not parse.
async fn is_applied(applied: &Applied, target: &Target, stored: &Stored) -> bool {
    let Some(form) = form_in(target, stored).await else { return stored.id == applied.id };

    applied.stored.iter().chain([&applied.fingerprint]).any(|recorded| form.has_fingerprint(recorded.as_str()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::schema::SchemaId;

    #[test]
    fn rewritten_version_matches_the_spec_while_its_id_and_text_are_unchanged() {
        let fingerprint = |text: &str| CanonicalForm::read(SchemaType::Avro, text).unwrap().fingerprint();
        let (int, long, string) = (fingerprint("\"int\""), fingerprint("\"long\""), fingerprint("\"string\""));
        let stored = |version: i64, id: i64| Stored {
            subject: "orders-value".into(),
            version: Version::new(version).unwrap(),
            id: SchemaId(id),
            schema_type: SchemaType::Avro,
            text: "\"long\"".into(),
            references: Vec::new(),
            properties: Default::default(),
        };
        // The spec is int, and the registry stored long.
        let is_taken =
            |spec: &Fingerprint, applied: Option<&Fingerprint>, latest: Stored, stored_as: Option<&Fingerprint>| {
                let applied = Applied {
                    fingerprint: int.clone(),
                    version: Version::new(2).unwrap(),
                    id: SchemaId(7),
                    stored: applied.cloned(),
                };
                was_registered_as(Some(&applied).filter(|applied| applied.fingerprint == *spec), &latest, stored_as)
            };
        assert!(is_taken(&int, Some(&long), stored(2, 7), Some(&long)));
        assert!(!is_taken(&int, None, stored(2, 7), Some(&long)), "it was never taken for it");
        assert!(!is_taken(&int, Some(&long), stored(3, 7), Some(&long)), "another version");
        assert!(!is_taken(&int, Some(&long), stored(2, 8), Some(&long)), "another id");
        assert!(!is_taken(&int, Some(&long), stored(2, 7), Some(&string)), "another text, as after a wipe");
        assert!(!is_taken(&int, Some(&long), stored(2, 7), None), "a text that cannot be read");
    }
}
