//! The messages about lost ids, with the commands that restore the ids or declare them deleted.
//!
//! Schema ids are recorded in backups and in the statuses of Schemas, and a restore can use either.

use super::findings::Findings;
use crate::api::{DELETED_IDS_ANNOTATION, SchemaRegistry};
use crate::findings::Sentence;
use crate::findings::Term;
use crate::findings::sentence;
use crate::ids::known::Annotations;
use crate::ids::set::{Id, IdSet};
use crate::matching::{is_transient, matches_subject};
use crate::reconcile::common::messages::shell_quote;
use crate::reconcile::key_of;
use crate::registry::Implementation;
use crate::registry::products::Dialect;

/// The number of Schemas, and of subjects, that a message names.
const MAX_NAMES: usize = 2;
/// Begins the way out that is not always safe. Only the condition IdsIntact has it.
const LAST_RESORT: &str = "; only if they were deleted on purpose";
/// The patterns of the internal subjects of Kafka Streams.
const STREAMS_PATTERNS: [&str; 2] = ["*-changelog-*", "*-repartition-*"];
/// The number of ranges that one command gives up. The next message has the rest.
const MAX_RANGES: usize = 200;

/// The message of each resource that a loss has stopped.
pub fn stopped(resource: &SchemaRegistry) -> Sentence {
    let restore = default_restore(resource);
    sentence!(
        "{} has lost ids{}, so nothing is written; check its URL first; to bring them back, run: {restore}; \
         for the ids and the other ways out, see: kubectl describe {}",
        Term::registry(&key_of(resource).name),
        if may_hide_subjects(resource) { " or hides them from this account" } else { "" },
        kubectl_object(resource)
    )
}

fn may_hide_subjects(resource: &SchemaRegistry) -> bool {
    let detected = resource.status.as_ref().and_then(|status| status.implementation.as_ref()?.name.parse().ok());
    let hides = |product| Dialect::of(product, None).quirks.not_found_may_be_forbidden;
    resource.spec.has_account() && detected.is_some_and(hides)
}

fn access_clause(resource: &SchemaRegistry) -> Option<String> {
    let clause = "it answers the same if this account has only lost access, so check its rights first";
    may_hide_subjects(resource).then(|| clause.to_owned())
}

/// The message of the registry resource during a loss. With `has_unread_backups`, it suggests a restore from the
/// backups even though none is known to hold the ids.
pub fn loss(resource: &SchemaRegistry, findings: &Findings, has_unread_backups: bool) -> Sentence {
    let name = key_of(resource).name;
    let ids = &findings.blocking;
    // No id blocks writes any more, so only the unfinished restore does.
    if ids.is_empty() {
        let restore = default_restore(resource);
        return sentence!(
            "{registry} is still in IMPORT mode after a loss, so nothing is written; unless a restore is \
             running, finish the one that was interrupted, or run: {restore}; only if a finished restore keeps that \
             mode, set the mode to READWRITE with PUT /mode, or declare spec.global.mode: IMPORT if it is to stay",
            registry = Term::registry(&name)
        );
    }

    let cause = sentence!(
        "{registry} has lost {}, so nothing is written",
        describe_with_names(ids, findings),
        registry = Term::registry(&name)
    );
    let mut clauses = Vec::from_iter(access_clause(resource));
    if !findings.reissued.is_empty() {
        clauses.push(format!(
            "it has given {} to other schemas, which only a restore into an empty registry undoes",
            findings.reissued.describe()
        ));
    }

    let needs_backups = has_unread_backups || is_any_in_backups(ids, findings);
    let from_backups = if needs_backups { restore_from_backups(resource, &[]) } else { None };
    clauses.extend(restore_advice(from_backups, restore_of_newer_ids(resource, ids, findings)));

    clauses.push("for other causes, see: schema-registrar explain RegistryIdentityChanged".to_owned());
    clauses.iter().fold(cause, |message, clause| message + "; " + clause)
}

/// The message of the condition IdsIntact during a loss.
pub fn not_intact(resource: &SchemaRegistry, findings: &Findings) -> String {
    let mut message = "the registry has lost ids; see Ready".to_owned();
    if let Some(pattern) = transient_pattern(resource, findings) {
        message += &format!("; if an application purged them, add {pattern:?} to spec.transientSubjects for next time");
    }
    if !findings.blocking.is_empty() {
        let give_up = give_up_command(resource, &findings.blocking);
        message += &format!("{LAST_RESORT} or cannot be restored, and their messages may be misread, run: {give_up}");
    }
    message
}

/// Suggests an entry of `spec.transientSubjects`, if only backups know the ids that are gone.
fn transient_pattern<'a>(resource: &SchemaRegistry, findings: &'a Findings) -> Option<&'a str> {
    if findings.in_backups.is_empty() || !findings.in_statuses.is_empty() || !findings.in_other_statuses.is_empty() {
        return None;
    }
    let context = resource.spec.context.as_deref();
    let subject = findings.subjects.keys().find(|subject| !is_transient(&resource.spec, subject))?;
    let of_streams = STREAMS_PATTERNS.into_iter().find(|pattern| matches_subject(pattern, context, subject));
    Some(of_streams.unwrap_or(subject))
}

/// The message for ids that are gone, and will not be issued again.
pub fn missing(resource: &SchemaRegistry, findings: &Findings) -> Sentence {
    let give_up = give_up_command(resource, &findings.gone());
    missing_without_last_resort(resource, findings) + format!("{LAST_RESORT}, run: {give_up}")
}

/// The safe part of that message, for an event.
pub fn missing_without_last_resort(resource: &SchemaRegistry, findings: &Findings) -> Sentence {
    let ids = findings.gone();
    let cause = sentence!(
        "{} no longer has {}, so messages with such an id cannot be read",
        Term::registry(&key_of(resource).name),
        describe_with_names(&ids, findings)
    );
    let mut clauses = Vec::from_iter(access_clause(resource));

    let needs_backups = is_any_in_backups(&ids, findings);
    let from_backups = if needs_backups { restore_from_backups(resource, &["--missing", "restore"]) } else { None };
    clauses.extend(restore_advice(from_backups, restore_of_newer_ids(resource, &ids, findings)));

    if let Some(pattern) = transient_pattern(resource, findings) {
        clauses.push(format!("if an application purges such subjects, add {pattern:?} to spec.transientSubjects"));
    }
    clauses.iter().fold(cause, |message, clause| message + "; " + clause)
}

/// The message for a registry that lacks no id. It names the deleted ones, because a deletion may have been a mistake.
pub fn intact(resource: &SchemaRegistry, deleted: &IdSet) -> String {
    let intact = "no known id is missing or stands for another schema";
    match restore_from_backups(resource, &["--id", "ID"]) {
        Some(restore) if !deleted.is_empty() => format!(
            "{intact}, apart from {}, taken as deleted on purpose; to bring such an id back, run: {restore}",
            deleted.describe()
        ),
        _ => intact.to_owned(),
    }
}

/// The message for an id whose record lacks the registry's spelling, while the other ids cannot be read.
pub fn undecided(resource: &SchemaRegistry, id: Id<'_>) -> Sentence {
    sentence!(
        "cannot confirm id {id}, because {} does not return other known ids; see its condition IdsIntact",
        Term::registry(&key_of(resource).name)
    )
}

/// The message for known ids that cannot be read, and that nothing else proves to be safe.
pub fn unreadable(resource: &SchemaRegistry, ids: &IdSet) -> Sentence {
    sentence!(
        "{} does not let this account read {}, which a Schema or a backup has recorded, so it may have lost \
         data; let the account read those subjects; if they were deleted on purpose, run: {}",
        Term::registry(&key_of(resource).name),
        ids.describe(),
        give_up_command(resource, ids)
    )
}

/// The message of a write that nothing proves to be safe, because the backups cannot be read.
pub fn unread_backups(resource: &SchemaRegistry, why: &str) -> String {
    format!(
        "only the backups of {} can show that no ids are lost, and they cannot be read ({why}); repair the \
         store or its Secret, or remove spec.backup if you are sure that the registry is new or intact",
        kubectl_object(resource)
    )
}

/// The message for a backup whose ids are unknown, and that the registry may have lost.
pub fn unread_newest_backup(resource: &SchemaRegistry, why: &str) -> String {
    format!(
        "nothing shows that the registry still has the ids of its newest backup, which cannot be read ({why}); repair \
         that object, or delete it if you are sure that nothing was lost; otherwise, to skip those ids, run: {}",
        restore_from_backups(resource, &[]).unwrap_or_default()
    )
}

/// Formats ids with what they affect, such as `ids 3-4 (Schema shop/orders) of subject "orders-value"`.
fn describe_with_names(ids: &IdSet, findings: &Findings) -> String {
    let mut text = ids.describe();
    if !findings.schemas.is_empty() {
        text += &format!(" ({})", first_names("Schema", findings.schemas.iter().cloned()));
    }
    let affected = findings.subjects.iter().filter(|(_, own)| own.iter().any(|id| ids.contains(id)));
    let quoted: Vec<_> = affected.map(|(subject, _)| format!("{subject:?}")).collect();
    if !quoted.is_empty() {
        text += &format!(" of {}", first_names("subject", quoted.into_iter()));
    }
    text
}

fn first_names(noun: &str, names: impl ExactSizeIterator<Item = String>) -> String {
    let count = names.len();
    let first = names.take(MAX_NAMES).collect::<Vec<_>>().join(", ");
    match count {
        1 => format!("{noun} {first}"),
        2..=MAX_NAMES => format!("{noun}s {first}"),
        _ => format!("{noun}s {first} and {} more", count - MAX_NAMES),
    }
}

fn is_any_in_backups(ids: &IdSet, findings: &Findings) -> bool {
    ids.iter().any(|id| findings.in_backups.contains(id))
}

/// Returns the command that restores from statuses, if a status records one of these ids and no backup does.
fn restore_of_newer_ids(resource: &SchemaRegistry, ids: &IdSet, findings: &Findings) -> Option<String> {
    let is_in_status = |id| findings.in_statuses.contains(id) || findings.in_other_statuses.contains(id);
    let needs_statuses = ids.iter().any(|id| is_in_status(id) && !findings.in_backups.contains(id));
    if needs_statuses { Some(restore_from_statuses(resource)) } else { None }
}

/// Returns the clauses that tell the user to run these restore commands.
fn restore_advice(from_backups: Option<String>, from_statuses: Option<String>) -> Vec<String> {
    match (from_backups, from_statuses) {
        (Some(first), Some(second)) => vec![
            format!("to see the plan of a restore, run: {first}"),
            format!("for the ids that are newer than the backups, then run: {second}"),
        ],
        (Some(only), None) | (None, Some(only)) => vec![format!("to see the plan of a restore, run: {only}")],
        (None, None) => vec![
            "no status or backup records these ids any more, so the operator cannot tell whether they are back; \
             restore and verify them from a backup of your own if you have one, and then go on"
                .to_owned(),
        ],
    }
}

/// Returns the command that adds these ids to the deleted-ids annotation.
fn give_up_command(resource: &SchemaRegistry, ids: &IdSet) -> String {
    let all = Annotations::of(resource).deleted_ids.union(&ids.last_ranges(MAX_RANGES));
    annotate_command(resource, DELETED_IDS_ANNOTATION, &shell_quote(&all.to_string()))
}

/// Returns a `kubectl annotate` command. It sets a field manager, because Flux removes what the default one owns.
fn annotate_command(resource: &SchemaRegistry, annotation: &str, value: &str) -> String {
    let object = kubectl_object(resource);
    format!("kubectl annotate --field-manager=flux-client-side-apply --overwrite {object} {annotation}={value}")
}

fn kubectl_object(resource: &SchemaRegistry) -> String {
    let key = key_of(resource);
    if key.is_cluster_scoped() {
        format!("rcregistry {}", key.name)
    } else {
        format!("rregistry {} --namespace {}", key.name, key.namespace)
    }
}

fn default_restore(resource: &SchemaRegistry) -> String {
    restore_from_backups(resource, &[]).unwrap_or_else(|| restore_from_statuses(resource))
}

/// Returns the command that restores from the backups, or None without `spec.backup`.
fn restore_from_backups(resource: &SchemaRegistry, flags: &[&str]) -> Option<String> {
    let backup = resource.spec.backup.as_ref()?;
    let mut words = vec![backup.url.as_str()];
    words.extend(flags);
    if let Some(endpoint) = &backup.endpoint {
        words.extend(["--endpoint", endpoint]);
    }
    if let Some(region) = &backup.region {
        words.extend(["--region", region]);
    }
    Some(restore_command(resource, &words))
}

pub fn restore_from_statuses(resource: &SchemaRegistry) -> String {
    // `namespace/name`, or `/name` for a ClusterSchemaRegistry.
    let name = key_of(resource).qualified();
    restore_command(resource, &["--cluster", "--connection", name.trim_start_matches('/')])
}

fn restore_command(resource: &SchemaRegistry, source: &[&str]) -> String {
    let declared = Implementation::declared(resource.spec.implementation).map(|product| product.to_string());
    let mut words = vec!["schema-registrar", "restore"];
    words.extend(source);
    if let Some(url) = resource.spec.urls.first() {
        words.extend(["--registry", url]);
    }
    if let Some(product) = &declared {
        words.extend(["--implementation", product]);
    }

    let quoted: Vec<_> = words.into_iter().map(shell_quote).collect();
    quoted.join(" ")
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;

    const WITH_BACKUP: &str = r#"{"urls": ["http://sr"], "backup": {"url": "s3://b/p"}}"#;

    fn registry(spec: &str) -> SchemaRegistry {
        SchemaRegistry::new("main", serde_json::from_str(spec).unwrap())
    }

    #[rstest]
    #[case::without_backup(r#"{"urls": ["http://sr:8081"]}"#, "--cluster --connection main --registry http://sr:8081")]
    #[case::with_backup(
        r#"{"urls": ["http://sr/$(a)'b"], "backup": {"url": "s3://b/p", "region": "eu"}}"#,
        r"s3://b/p --region eu --registry 'http://sr/$(a)'\''b'"
    )]
    fn the_restore_command_is_safe_to_paste(#[case] spec: &str, #[case] expected: &str) {
        let message = stopped(&registry(spec)).words();
        assert!(message.contains(&format!("run: schema-registrar restore {expected};")), "{message}");
    }

    #[rstest]
    #[case::all_are_backed_up("2-3", "3", &["s3://b/p"])]
    #[case::one_is_newer("2", "3", &["s3://b/p", "--cluster"])]
    #[case::all_are_newer("", "2-3", &["--cluster"])]
    #[case::no_record_is_left("", "", &[])]
    fn a_loss_names_the_restores_that_have_its_ids(
        #[case] in_backups: &str,
        #[case] in_statuses: &str,
        #[case] expected: &[&str],
    ) {
        let findings = Findings {
            blocking: "2-3".parse().unwrap(),
            in_backups: in_backups.parse().unwrap(),
            in_statuses: in_statuses.parse().unwrap(),
            ..Findings::intact()
        };
        let message = loss(&registry(WITH_BACKUP), &findings, false).words();
        let sources = message.split("schema-registrar restore ").skip(1).filter_map(|rest| rest.split(' ').next());
        assert_eq!(sources.collect::<Vec<_>>(), expected);
    }

    #[test]
    fn a_loss_names_only_the_subjects_of_the_ids_that_are_left() {
        let subjects = [("a", "1"), ("b", "2")].map(|(name, ids)| (name.to_owned(), ids.parse().unwrap())).into();
        let findings = Findings { blocking: "2".parse().unwrap(), subjects, ..Findings::intact() };
        let message = loss(&registry(WITH_BACKUP), &findings, false).words();
        assert!(message.contains(r#"id 2 of subject "b","#), "{message}");
    }

    #[test]
    fn giving_up_more_ids_keeps_those_of_the_annotation() {
        let mut resource = registry(WITH_BACKUP);
        resource.metadata.annotations = Some([(DELETED_IDS_ANNOTATION.to_owned(), "1".to_owned())].into());
        let message = give_up_command(&resource, &"2,5".parse().unwrap());
        assert!(message.ends_with("deleted-ids=1-2,5"), "{message}");
    }
}
