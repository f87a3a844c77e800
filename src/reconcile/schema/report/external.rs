//! The messages about versions that a Schema did not register. Pure.

use super::names::Names;
use crate::compat::diff::listed;
use crate::reconcile::schema::contract::{Difference, Entry};
use crate::reconcile::schema::decision::RevertHindrance;
use crate::reconcile::schema::{Blocked, Observed, Plan};
use crate::schema::Version;

/// Why a Schema may not write to a subject whose versions it did not register, without the remedy.
pub fn adoption_problem(observed: &Observed, plan: &Plan) -> Option<String> {
    match plan {
        Plan::Blocked(Blocked::NotAdopted { .. }) => Some(not_among_versions(observed, &Names::of(observed))),
        Plan::Blocked(Blocked::NotLatest { spec_at, .. }) if observed.last_applied.is_none() => {
            Some(older_version(&Names::of(observed), *spec_at))
        }
        _ => None,
    }
}

fn not_among_versions(observed: &Observed, Names { subject, latest, .. }: &Names) -> String {
    let difference = from_latest(observed);
    format!("subject {subject} already has version {latest}, and this schema is not among its versions{difference}")
}

fn older_version(Names { subject, latest, .. }: &Names, spec_at: Version) -> String {
    format!("this schema is version {spec_at} of subject {subject}, and version {latest} is the latest")
}

pub fn not_adopted(observed: &Observed, names: &Names) -> String {
    let (what, adopt) = (not_among_versions(observed, names), copy(observed, &format!("version {}", names.latest)));
    format!("{what}; {adopt} to adopt it, or set adoption: Update to register this schema as the next version")
}

pub fn overwritten(observed: &Observed, Names { subject, latest, .. }: &Names) -> String {
    let (own, lost, fields) = (may_be_own(observed), lost(observed), to_merge(observed));
    format!(
        "another client registered version {latest} of subject {subject}{own}{lost}; merge its changes into {fields}, \
         or set adoption: Update to overwrite them"
    )
}

pub fn drifted(
    observed: &Observed,
    Names { registry, subject, latest, .. }: &Names,
    revert: RevertHindrance,
) -> String {
    let ours = observed.last_applied.as_ref().map(|it| format!(" after version {}", it.version)).unwrap_or_default();
    let what = format!("another client registered version {latest} of subject {subject}{ours}{}", may_be_own(observed));
    let undo = if observed.reading().is_some_and(|it| it.can_make_latest) { "Revert to undo it or " } else { "" };
    match revert {
        RevertHindrance::NotAsked => {
            format!("{what}; {} to adopt it, or set driftPolicy to {undo}Ignore to accept it", copy(observed, "it"))
        }
        RevertHindrance::CannotMakeLatest => format!(
            "{what}, and registry {registry} cannot make an older version the latest again; {} to adopt it",
            copy(observed, &format!("version {latest}"))
        ),
        RevertHindrance::TooOften => format!(
            "{what}, and it was already reverted 3 times within an hour; stop that client, or set driftPolicy to \
             Ignore to accept it"
        ),
    }
}

pub fn not_latest(observed: &Observed, names: &Names, spec_at: Version, can_make_latest: bool) -> String {
    let (Names { registry, latest, .. }, what) = (names, older_version(names, spec_at));
    let put_latest = copy(observed, &format!("version {latest}"));
    match observed.last_applied {
        None => format!("{what}; a new resource never rolls a subject back, so {put_latest}"),
        Some(_) if can_make_latest => format!("{what}; another client registered both, so {put_latest}"),
        Some(_) => format!(
            "{what}; registry {registry} cannot make an older version the latest again, so {put_latest}, or a schema \
             that differs from version {spec_at} in more than docs, aliases and enum defaults"
        ),
    }
}

/// Advice for an edit that the registry did not store.
pub fn ignored_change(observed: &Observed) -> String {
    let (Names { registry, latest, .. }, difference) = (Names::of(observed), &observed.contract.difference);
    if !difference.is_empty() {
        let (entries, fields) = (entries(difference), difference.fields());
        return format!(
            "the latest version lacks {entries} of {fields}, because registry {registry} dropped that or the version \
             was adopted without it; it is sent with the next version; metadata needs Confluent 7.4 (or Redpanda \
             26.1, for properties only), and rules need Confluent Enterprise or Cloud"
        );
    }
    format!(
        "registry {registry} treats this schema as version {latest} and did not store the difference{}; it is stored \
         only together with a change that the registry recognises",
        from_latest(observed)
    )
}

/// How to copy the latest version into the spec, with its references and contract.
fn copy(observed: &Observed, version: &str) -> String {
    let has_references = observed.latest().is_some_and(|latest| latest.refers);
    let references = if has_references { " and its references in spec.references" } else { "" };
    let theirs = Difference { missing: Vec::new(), ..observed.contract.difference.clone() };
    let contract = (!theirs.is_empty()).then(|| format!(" and its {} in {}", entries(&theirs), theirs.fields()));
    format!("put {version} in spec.schema{references}{}", contract.unwrap_or_default())
}

fn entries(difference: &Difference) -> String {
    listed(&difference.entries().map(Entry::describe).collect::<Vec<_>>())
}

/// How the spec differs from the latest version.
fn from_latest(observed: &Observed) -> String {
    let schema = observed.reading().and_then(|reading| reading.from_latest.clone()).unwrap_or_default();
    let contract = observed.contract.difference.changes();
    let phrases = phrases([
        ("adds", [schema.added, contract.removed]),
        ("removes", [schema.removed, contract.added]),
        ("changes", [schema.changed, contract.changed]),
    ]);
    if phrases.is_empty() { String::new() } else { format!(" (it {})", phrases.join("; ")) }
}

/// The external changes that the spec would undo.
fn lost(observed: &Observed) -> String {
    let schema = observed.reading().and_then(|reading| reading.lost.clone()).unwrap_or_default();
    let contract = observed.contract.lost.changes();
    let phrases = phrases([
        ("would drop", [contract.added, schema.added]),
        ("would restore", [contract.removed, schema.removed]),
        ("would undo the change to", [contract.changed, schema.changed]),
    ]);
    if phrases.is_empty() { String::new() } else { format!(", and this schema {}", phrases.join(" and ")) }
}

/// Builds phrases such as "adds a, b". Skips verbs without objects.
fn phrases(all: [(&str, [Vec<String>; 2]); 3]) -> Vec<String> {
    let joined = all.into_iter().map(|(verb, objects)| (verb, objects.concat()));
    joined
        .filter(|(_, objects)| !objects.is_empty())
        .map(|(verb, objects)| format!("{verb} {}", listed(&objects)))
        .collect()
}

/// The spec fields into which the user has to merge the external changes.
fn to_merge(observed: &Observed) -> String {
    let has_schema = observed.reading().is_some_and(|reading| reading.lost.as_ref().is_some_and(|it| it.is_empty()));
    match &observed.contract.lost {
        lost if lost.is_empty() => "spec.schema".to_owned(),
        lost if has_schema => lost.fields().to_owned(),
        lost => format!("spec.schema and {}", lost.fields()),
    }
}

/// A note for the message if the external version may be this resource's own: a write that never reached status looks
/// external once the spec is edited again.
fn may_be_own(observed: &Observed) -> &'static str {
    let versions = observed.last_applied.as_ref().zip(observed.latest());
    let is_next = versions.is_some_and(|(applied, latest)| latest.version.number() == applied.version.number() + 1);
    let had_two_edits = observed.generation > 2 || observed.inputs.config_map_version.is_some();
    let aside = " (or it is this resource's own earlier edit, if the operator restarted then)";
    if is_next && had_two_edits { aside } else { "" }
}
