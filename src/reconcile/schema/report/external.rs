//! The messages about versions that a Schema did not register. Pure.

use super::names::MessageNames;
use crate::api::{Adoption, DriftPolicy};
use crate::compat::diff::listed;
use crate::findings::Field;
use crate::findings::Phrase;
use crate::findings::Remedy;
use crate::findings::Sentence;
use crate::findings::VersionToCopy;
use crate::findings::sentence;
use crate::reconcile::common::conditions::{MAX_MESSAGE, brief};
use crate::reconcile::schema::adoption::{check_additive, rejected_by};
use crate::reconcile::schema::contract::{ContractEntry, Difference};
use crate::reconcile::schema::decision::RevertHindrance;
use crate::reconcile::schema::{Blocked, Observed, Plan};
use crate::schema::Version;

/// Why a Schema may not write to a subject whose versions it did not register, without the remedy.
#[derive(Clone, Debug)]
pub struct AdoptionProblem {
    pub cause: Sentence,
    /// The end of the message, with the command that prints the latest version.
    pub command: Sentence,
    /// Whether the latest version differs only by the properties that Java's generated classes add.
    pub is_java_variant: bool,
}

pub fn adoption_problem(observed: &Observed, plan: &Plan) -> Option<AdoptionProblem> {
    Some(AdoptionProblem {
        cause: why_not_adopted(observed, plan)?.into(),
        command: with_command(observed, plan, Sentence::default()),
        is_java_variant: observed.latest().is_some_and(|latest| latest.is_java_variant),
    })
}

fn why_not_adopted(observed: &Observed, plan: &Plan) -> Option<String> {
    match plan {
        Plan::Blocked(Blocked::NotAdopted { .. }) => {
            let what = not_among_versions(observed, &MessageNames::of(observed));
            match why_not_added(observed) {
                Some(why) if observed.spec.adoption == Adoption::IfAdditive => Some(format!("{what}; {why}")),
                _ => Some(what),
            }
        }
        Plan::Blocked(Blocked::NotLatest { spec_at, .. }) if observed.last_applied.is_none() => {
            Some(older_version(observed, &MessageNames::of(observed), *spec_at))
        }
        _ => None,
    }
}

fn not_among_versions(observed: &Observed, MessageNames { subject, latest, .. }: &MessageNames) -> String {
    let difference = difference_from_latest(observed);
    format!("subject {subject} already has version {latest}, and this schema is not among its versions{difference}")
}

fn older_version(observed: &Observed, MessageNames { subject, latest, .. }: &MessageNames, spec_at: Version) -> String {
    let difference = how_latest_differs(observed);
    format!("this schema is version {spec_at} of subject {subject}, and version {latest} is the latest{difference}")
}

/// Ends a message about another version with the command that gets it. If both are too long, the message is cut.
pub fn with_command(observed: &Observed, plan: &Plan, message: Sentence) -> Sentence {
    let Some(other) = &observed.provenance.other_version else { return message };
    let may_be_lost =
        matches!(plan, Plan::Blocked(Blocked::VersionMissing { .. })) && !observed.is_applied_version_soft_deleted();
    let credentials = if other.needs_credentials { " with your credentials" } else { "" };
    let command = match observed.latest() {
        _ if may_be_lost => format!("; to see the plan of a restore, run{credentials}: {}", other.restore_command),
        Some(latest) => format!("; to print version {}, run{credentials}: {}", latest.version, other.fetch_command),
        None => return message,
    };
    match MAX_MESSAGE.checked_sub(command.len()) {
        Some(room) if room >= MAX_MESSAGE / 2 => message.shortened(room) + command,
        _ => message,
    }
}

/// A message whose remedy edits the spec. A resource does not show whether `generate` wrote it, which would undo that edit.
fn advise_edit(observed: &Observed, cause: impl Phrase, remedy: impl Phrase) -> Sentence {
    // `generate` never writes spec.schemaFrom.
    let may_be_generated = observed.inputs.config_map_version.is_none();
    let note = if may_be_generated { "; if this manifest is generated, edit its source" } else { "" };
    brief(cause.to_sentence(), sentence!("; {remedy}{note}", remedy))
}

/// [`difference_of_latest`] in parentheses, or nothing.
pub fn how_latest_differs(observed: &Observed) -> String {
    difference_of_latest(observed).map(|difference| format!(" ({difference})")).unwrap_or_default()
}

/// How the latest version differs from the spec, as in `version 3 adds field "note"`.
pub fn difference_of_latest(observed: &Observed) -> Option<String> {
    let other = observed.provenance.other_version.as_ref();
    let to_spec = other.and_then(|other| other.changes_to_spec.clone()).unwrap_or_default();
    let contract = observed.contract.difference.changes();
    let phrases = phrases([
        ("adds", [to_spec.removed, contract.added]),
        ("lacks", [to_spec.added, contract.removed]),
        ("changes", [to_spec.changed, contract.changed]),
    ]);
    let latest = observed.latest()?.version;
    (!phrases.is_empty()).then(|| format!("version {latest} {}", phrases.join("; ")))
}

/// The message for a subject that has versions, none of which is the spec.
pub fn not_adopted(observed: &Observed, names: &MessageNames) -> Sentence {
    let what = not_among_versions(observed, names);
    let adopt = how_to_copy(observed, Some(&names.latest));
    let step = match why_not_added(observed) {
        Some(why) => sentence!("{why}; {adopt} to adopt it, and then edit it", adopt),
        None if observed.provenance.takeover.as_ref().is_some_and(|takeover| takeover.may_be_rolled_back) => {
            "the registry lacks known ids and may have been rolled back, so restore those first".into()
        }
        None => "set adoption: IfAdditive to register it, unless the registry was rolled back".into(),
    };
    advise_edit(observed, &what, &step)
}

/// Why `adoption: IfAdditive` would not register the spec.
fn why_not_added(observed: &Observed) -> Option<String> {
    match rejected_by(observed) {
        Some(rule) => Some(format!("it would be rejected anyway by {rule}")),
        None => check_additive(observed).err().map(|why| why.to_string()),
    }
}

/// The message for an edit that would undo another client's changes.
pub fn overwritten(observed: &Observed, MessageNames { subject, latest, .. }: &MessageNames) -> Sentence {
    let own = own_edit_note(observed);
    let lost = undone_changes(observed);
    let fields = fields_to_merge(observed);
    let what = if observed.has_only_earlier_version() {
        format!(
            "this resource was created at an earlier version, so version {latest} of subject {subject} may be someone else's"
        )
    } else {
        format!("another client registered version {latest} of subject {subject}{own}")
    };
    let remedy = sentence!("merge its changes into {fields}, or set adoption: Update to overwrite them", fields);
    advise_edit(observed, what + &lost, &remedy)
}

/// The message for another client's version after the last applied one. `revert` says why it is not reverted.
pub fn drifted(
    observed: &Observed,
    MessageNames { registry, subject, latest, .. }: &MessageNames,
    revert: RevertHindrance,
) -> Sentence {
    let ours =
        observed.last_applied.as_ref().map(|applied| format!(" after version {}", applied.version)).unwrap_or_default();
    let what = sentence!(
        "another client registered version {latest} of subject {subject}{ours}{}{}",
        own_edit_note(observed),
        how_latest_differs(observed)
    );
    let adopt = sentence!("{} to adopt it", how_to_copy(observed, None));
    let remedy = match revert {
        RevertHindrance::NotAsked => adopt,
        RevertHindrance::CannotMakeLatest if observed.spec.is_key => {
            sentence!("a revert would give the key yet another id, so {adopt}", adopt)
        }
        RevertHindrance::CannotMakeLatest => {
            sentence!("{registry} cannot make an older version the latest again, so {adopt}", registry, adopt)
        }
        RevertHindrance::Rejected => {
            sentence!("a level, a consumer or the mode does not allow reverting it, so {adopt}", adopt)
        }
        RevertHindrance::TooOften => "it was already reverted 3 times within an hour, so stop that client".into(),
    };
    advise_edit(observed, &what, &remedy)
}

/// The end of the message about a rejection that no edit has caused, but `driftPolicy: Revert`.
pub fn note_on_rejected_revert(observed: &Observed, MessageNames { latest, .. }: &MessageNames) -> Option<Sentence> {
    let is_revert = observed.spec.drift_policy == DriftPolicy::Revert && !observed.is_pending();
    (is_revert && observed.has_external_version()).then(|| {
        sentence!(
            "; another client registered version {latest}, and driftPolicy: Revert cannot undo it; {} to adopt it",
            how_to_copy(observed, None)
        )
    })
}

/// The message for a spec that equals the older version `spec_at`.
pub fn not_latest(observed: &Observed, names: &MessageNames, spec_at: Version, can_make_latest: bool) -> Sentence {
    let MessageNames { registry, latest, .. } = names;
    let what = older_version(observed, names, spec_at);
    let put_latest = how_to_copy(observed, Some(latest));
    let why = match observed.last_applied {
        None => "a new resource never rolls a subject back".into(),
        Some(_) if observed.spec.is_key => "a key would get another id as a new version".into(),
        Some(_) if can_make_latest => "another client registered both".into(),
        Some(_) => sentence!("{registry} cannot make an older version the latest again", registry),
    };
    advise_edit(observed, &what, &sentence!("{why}, so {put_latest}", why, put_latest))
}

/// The message for a latest version that lacks declared rules.
pub fn dropped_rules(observed: &Observed, MessageNames { registry, latest, .. }: &MessageNames) -> Sentence {
    let missing = observed.contract.difference.missing.iter().filter(|entry| entry.is_rule());
    let rules = listed(&missing.map(ContractEntry::describe).collect::<Vec<_>>());
    sentence!(
        "{registry} has version {latest} without {rules}, so that is not in force; rules need Confluent \
         Enterprise or Cloud; if the data may do without it, remove spec.ruleSet",
        registry
    )
}

/// Advice for an edit that the registry did not store.
pub fn ignored_change(observed: &Observed) -> Sentence {
    let MessageNames { registry, latest, .. } = MessageNames::of(observed);
    let difference = &observed.contract.difference;
    if !difference.is_empty() {
        let entries = entries(difference);
        let fields = difference.fields();
        return sentence!(
            "the latest version lacks {entries} of {fields}, because {registry} dropped that or the version \
             was adopted without it; it is sent with the next version; metadata needs Confluent 7.4 (or Redpanda \
             26.1, for properties only), and rules need Confluent Enterprise or Cloud",
            registry
        );
    }
    sentence!(
        "{registry} treats this schema as version {latest} and did not store the difference{}; it is stored \
         only together with a change that the registry recognises",
        difference_from_latest(observed),
        registry
    )
}

/// How to copy the latest version into the spec, with its references and contract.
pub fn how_to_copy(observed: &Observed, version: Option<&String>) -> Remedy {
    // Only the entries that the latest version has can be copied from it.
    let theirs = Difference { missing: Vec::new(), ..observed.contract.difference.clone() };
    Remedy::CopyVersion(Box::new(VersionToCopy {
        version: version.cloned(),
        is_in_config_map: observed.inputs.config_map_version.is_some(),
        has_references: observed.latest().is_some_and(|latest| latest.refers),
        contract: (!theirs.is_empty()).then(|| (entries(&theirs), theirs.fields())),
    }))
}

fn place_of_text(observed: &Observed) -> Sentence {
    if observed.inputs.config_map_version.is_some() {
        "the text of spec.schemaFrom".into()
    } else {
        Field::Schema.to_sentence()
    }
}

fn entries(difference: &Difference) -> String {
    listed(&difference.entries().map(ContractEntry::describe).collect::<Vec<_>>())
}

/// How the spec differs from the latest version.
fn difference_from_latest(observed: &Observed) -> String {
    if observed.latest().is_some_and(|latest| latest.is_java_variant) {
        return " (they differ only by avro.java properties, which Java's generated classes add)".to_owned();
    }
    let schema = observed.reading().and_then(|reading| reading.from_latest.clone()).unwrap_or_default();
    // These changes lead from the spec to the latest version, the opposite of `schema`, so added and removed swap.
    let contract = observed.contract.difference.changes();
    let phrases = phrases([
        ("adds", [schema.added, contract.removed]),
        ("removes", [schema.removed, contract.added]),
        ("changes", [schema.changed, contract.changed]),
    ]);
    if phrases.is_empty() { String::new() } else { format!(" (it {})", phrases.join("; ")) }
}

/// The external changes that the spec would undo.
fn undone_changes(observed: &Observed) -> String {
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
fn fields_to_merge(observed: &Observed) -> Sentence {
    let lost_in_schema = observed.reading().and_then(|reading| reading.lost.as_ref());
    let lost_in_contract = &observed.contract.lost;
    if lost_in_contract.is_empty() {
        place_of_text(observed)
    } else if lost_in_schema.is_some_and(|changes| changes.is_empty()) {
        lost_in_contract.fields().into()
    } else {
        sentence!("{} and {}", place_of_text(observed), lost_in_contract.fields())
    }
}

/// A note for the message if the external version may be this resource's own: a write that never reached status looks
/// external once the spec is edited again.
fn own_edit_note(observed: &Observed) -> &'static str {
    let Some(applied) = &observed.last_applied else { return "" };
    let is_next = observed.latest().is_some_and(|latest| latest.version.number() == applied.version.number() + 1);
    // Generation 1 is the creation. Edits of a ConfigMap are not counted, so any number is possible.
    let had_two_edits = observed.generation > 2 || observed.inputs.config_map_version.is_some();
    let aside = " (or it is this resource's own earlier edit)";
    if is_next && had_two_edits { aside } else { "" }
}
