//! The words of each remedy. No match here has a wildcard for a remedy, so a new one does not compile without them.

use serde_json::json;

use crate::codes::Code;
use crate::findings::remedy::{
    Acceptance, Alternative, HistoryGap, LenientFor, LevelToSet, Line, ProjectEdit, Remedy, VersionToCopy,
};
use crate::findings::sentence::{Part, Sentence, sentence};
use crate::findings::term::{Field, Reader};

const ASK_FOR_EXCEPTION: &str = "ask for an exception";

pub(super) fn describe(remedy: &Remedy, reader: Reader) -> Sentence {
    let is_plain = matches!(reader, Reader::PlainFile { .. });
    match remedy {
        Remedy::Edit(edit) => edit.clone(),
        Remedy::Edits(edits) => all_edits(edits),
        Remedy::EditOrAccept { edit, alternative, acceptance } => edit_or_accept(edit, *alternative, *acceptance),
        Remedy::ForEach(fix) => sentence!("{}; treat the others alike", **fix),
        Remedy::FixOrAskForException(fix) => {
            sentence!("{}; to keep the change as it is, {ASK_FOR_EXCEPTION}", **fix)
        }
        Remedy::FixIfOneTopic(fix) => {
            sentence!("if both files are for one topic, {}; a new topic needs no change", **fix)
        }
        Remedy::Undo => "undo that change, or use a new subject".into(),
        Remedy::CheckRevertedData => "this is a revert, so check only whether the reverted version has data".into(),
        Remedy::InlineSharedTypes => Code::SharedTypeChanged.row().remedy.into(),
        Remedy::DeserializerPerId => "a union and its events keep their references, so give such readers one \
            deserializer for each schema id; then acknowledge this advice"
            .into(),
        Remedy::SetLenient(purpose) => set_lenient(purpose, reader),
        Remedy::UseClosedModel => "declare such properties under patternProperties with an unused prefix; in a new \
            subject, set additionalProperties: false from the start"
            .into(),
        Remedy::AskForLenient => "for LENIENT, first ask the registry's owner for allow: {compatibilityPolicies: \
            [LENIENT]} in this namespace's access rule"
            .into(),
        Remedy::SetLevel(level) => set_level(*level, is_plain),
        Remedy::AcceptEarlierVersion if is_plain => {
            "set readyWhen: Registered in registrar.yaml to accept the earlier version".into()
        }
        Remedy::AcceptEarlierVersion => "set spec.readyWhen: Registered to accept the earlier version".into(),
        Remedy::AddReference => sentence!("add it to {}", Field::References),
        Remedy::RegisterAndReference(url) => sentence!(
            "register that schema, and add to {}: {{name: {}, subject: ITS_SUBJECT}}",
            Field::References,
            json!(url)
        ),
        Remedy::RemoveReference => sentence!("remove it from {}", Field::References),
        Remedy::CopyVersion(version) => copy_version(version),
        Remedy::Acknowledge(line) if is_plain => sentence!("if this is intended, {}", add_to_project(line)),
        Remedy::Acknowledge(line) => {
            sentence!("if this is intended, add {} to the list {}", entry_of_spec(line), Field::Acknowledge)
        }
        Remedy::AcknowledgeInProject(line) => sentence!("if this is intended, {}", add_to_project(line)),
        Remedy::AcknowledgeLosses { lines, has_list } => {
            let entries = Sentence::join(lines.iter().map(entry_of_spec), ", ");
            match has_list {
                true => sentence!("to register it anyway, add to the list {}: {entries}", Field::Acknowledge, entries),
                false => sentence!("to register it anyway, add to spec: acknowledge: [{entries}]", entries),
            }
        }
        Remedy::AcknowledgeCommit { line, is_undone, file } => acknowledge_commit(line, *is_undone, file.as_deref()),
        Remedy::Override { new, old, replaces_other } => {
            let lead = match replaces_other {
                true => sentence!("{} is for another change; this one needs:", Field::Override),
                false => "to register it anyway, add to spec:".into(),
            };
            sentence!(
                "{lead} override: {{fingerprint: {new:?}, replacesFingerprint: {old:?}, reason: \"WHY THIS IS SAFE\"}}",
                lead
            )
        }
        Remedy::CheckWithRegistry => "check it with --registry".into(),
        Remedy::ApplyFirst { commit, has_override } => {
            let which = if *has_override { ", which has an override," } else { "" };
            sentence!("the commits pass one after the other, so apply commit {commit:.8}{which} first")
        }
        Remedy::SettleKeptBreak(fixes) => sentence!(
            "{}; if that commit is registered, acknowledge {} instead; to keep its break, add the override that check \
             --registry prints",
            if fixes.is_empty() { "revert that commit".into() } else { Sentence::join(fixes, "; ") },
            Code::DraftInHistory
        ),
        Remedy::IfRegistered(fixes) => sentence!("if that commit is registered, {}", Sentence::join(fixes, "; ")),
        // Under this id, a Java producer of the reverted Avro text would write its values into the wrong fields.
        Remedy::PinProducers(id) => sentence!(
            "build them from this text, and give them its id: in Java use.schema.id{}, for JSON Schema with \
             id.compatibility.strict=false",
            id.map_or(" from lookup".to_owned(), |id| format!("={id}"))
        ),
        Remedy::MergeForeignText => "for apply, merge that version's text first, in a pull request of its own".into(),
        Remedy::Adopt(gap) => close_gap(
            gap,
            "; if another client registered it, commit its text first, and your edit after it; to overwrite it instead, \
             add --adopt",
        ),
        Remedy::ReachLatest(gap) => close_gap(
            gap,
            ", or else commit the registry's text, apply that, and revert the commit; to leave an unedited file alone, \
             set driftPolicy: Ignore or readyWhen: Registered, or on a laptop add --disposable",
        ),
        Remedy::AddAfterJavaVariant => {
            "to add this text after it, set adoption: IfAdditive, and give that producer auto.register.schemas=false"
                .into()
        }
        Remedy::EditProject(edit) => edit_project(edit),
    }
}

/// After a comma, an "and" would seem to continue that list.
fn all_edits(edits: &[Sentence]) -> Sentence {
    let has_comma = |part: &Part| matches!(part, Part::Words(words) if words.contains(", "));
    let join = |all: Sentence, next| {
        let separator = if all.parts.iter().any(has_comma) { "; " } else { " and " };
        all + separator + next
    };
    edits.iter().cloned().reduce(join).unwrap_or_default()
}

fn edit_or_accept(edit: &Sentence, alternative: Alternative, acceptance: Acceptance) -> Sentence {
    let accept = match acceptance {
        Acceptance::Acknowledgement => "acknowledge this advice",
        Acceptance::Exception => ASK_FOR_EXCEPTION,
    };
    match alternative {
        Alternative::Or => sentence!("{edit}, or {accept}", edit),
        Alternative::Otherwise => sentence!("{edit}; otherwise {accept}", edit),
        Alternative::IfUnrelated(elements) => sentence!("{edit}, or {accept} if the {elements} are unrelated", edit),
    }
}

fn set_lenient(purpose: &LenientFor, reader: Reader) -> Sentence {
    let is_in_project = reader == Reader::PlainFile { uses_subject_config: false };
    let place = if is_in_project { "registrar.yaml" } else { "a SubjectConfig" };
    let set = format!("set compatibilityPolicy: LENIENT in {place}");
    match purpose {
        LenientFor::NewProperty(edit) => {
            let first = edit.clone().map(|edit| edit + ", and ").unwrap_or_default();
            sentence!("{first}{set}, so that Confluent accepts new optional properties", first)
        }
        LenientFor::RemovedProperty(edit) => {
            sentence!("if no reader validates old records against this schema, {set}; otherwise {}", **edit)
        }
        LenientFor::OpenModel => sentence!("{set}, or {}", Remedy::UseClosedModel),
        LenientFor::FirstVersion(edit) => {
            sentence!("on Confluent 8.0.3 or later, {set}, or before the first version is registered, {edit}", edit)
        }
    }
}

fn set_level(level: LevelToSet, is_plain: bool) -> Sentence {
    // At the top level of registrar.yaml, the key would change the level of every other subject too.
    let set = match is_plain {
        true => "in registrar.yaml, give only this file a rule that sets compatibility",
        false => "set spec.compatibility",
    };
    match level {
        LevelToSet::Any => set.into(),
        LevelToSet::Own => sentence!("{set} to the subject's own level"),
        LevelToSet::Named(level) => sentence!("{set} to {level}"),
    }
}

fn copy_version(VersionToCopy { version, is_in_config_map, has_references, contract }: &VersionToCopy) -> Sentence {
    let version = version.as_ref().map_or("it".to_owned(), |version| format!("version {version}"));
    let mut words = match is_in_config_map {
        true => sentence!("put {version} in the text of spec.schemaFrom"),
        false => sentence!("put {version} in {}", Field::Schema),
    };
    if *has_references {
        words += sentence!(" and its references in {}", Field::References);
    }
    if let Some((entries, fields)) = contract {
        words += format!(" and its {entries} in {fields}");
    }
    words
}

/// A JSON string is valid YAML, whatever characters it has.
fn entry(subject: Option<&String>, Line { code, path, .. }: &Line, reason: &str) -> String {
    let subject = subject.map(|subject| format!("subject: {}, ", json!(subject))).unwrap_or_default();
    let path = path.as_ref().map(|path| format!(", path: {}", json!(path))).unwrap_or_default();
    format!("{{{subject}code: {code}{path}, reason: {reason}}}")
}

pub(super) fn entry_of_spec(line: &Line) -> String {
    entry(None, line, "intended")
}

fn add_to_project(line: &Line) -> String {
    format!("add {} to the list \"acknowledge\" in registrar.yaml", entry(line.subject.as_ref(), line, "intended"))
}

fn acknowledge_commit(line: &Line, is_undone: bool, file: Option<&str>) -> Sentence {
    let evidence = if is_undone { "was undone later" } else { "this change fits the text before it" };
    let commit = line.path.as_deref().unwrap_or_default();
    sentence!(
        "commit {commit:.8} was incompatible itself, and {evidence}; if the registry rejected that commit, add {} to the \
         list \"acknowledge\" in {}",
        entry(line.subject.as_ref(), line, "never registered"),
        file.unwrap_or("a new registrar.yaml in the repository's root")
    )
}

/// Where git shows a newer version of ours, `way_around` would overwrite it, and so is not offered.
fn close_gap(gap: &HistoryGap, way_around: &str) -> Sentence {
    match gap {
        HistoryGap::Hotfix(commit) => sentence!(
            "commit {commit:.8} was applied from another branch; merge or cherry-pick its changes, after git fetch \
             origin {commit}"
        ),
        HistoryGap::UnreadSubmodule(error) => sentence!("{error}"),
        HistoryGap::BehindBranch(branch) => sentence!("this checkout is behind {branch}; apply the newest commit"),
        HistoryGap::LacksApplied(commit) => {
            sentence!("commit {commit:.8} was applied, and this checkout lacks it; merge the two, and apply the result")
        }
        HistoryGap::NotInFiles => {
            sentence!("--against does not have that version; name what was last applied{way_around}")
        }
        HistoryGap::Unreadable(why) => sentence!("git history cannot be read ({why}); correct that{way_around}"),
        HistoryGap::NoHistory => sentence!("{}{way_around}", HistoryGap::NO_HISTORY),
        HistoryGap::Shallow => sentence!("{}; run git fetch --unshallow{way_around}", HistoryGap::SHALLOW),
        HistoryGap::NotFound => sentence!(
            "git history does not lead to that version; if this checkout is behind, update it; if it lacks a hotfix, \
             merge that{way_around}"
        ),
    }
}

fn edit_project(edit: &ProjectEdit) -> Sentence {
    match edit {
        ProjectEdit::MoveImport(other) => sentence!(
            "that path is taken by {other} too, and one subject cannot serve both; move one of them to a folder named \
             after its package"
        ),
        ProjectEdit::StartRules { files, subjects, is_conditional } => {
            let condition = if *is_conditional { "if it is sent, " } else { "" };
            let rules =
                subjects.iter().map(|subject| format!("{{files: {}, subject: {}}}", json!(files), json!(subject)));
            let rules = Sentence::join(rules, ", ");
            sentence!("{condition}start the rules in registrar.yaml with these, in this order: {rules}", rules)
        }
        ProjectEdit::NameImport(import) => {
            sentence!("in registrar.yaml, give that file and its reference the subject {import:?}")
        }
        ProjectEdit::UseSchemaId => "set use.schema.id in those producers to the id of their own version".into(),
        ProjectEdit::ExcludeImport(name) => {
            sentence!("in registrar.yaml, add {name:?} to exclude, or remove it from the references of its rule")
        }
        ProjectEdit::Normalize(formats, setting) => {
            sentence!("set normalize: [{}] in registrar.yaml, and then {setting}", Sentence::join(formats, ", "))
        }
        ProjectEdit::AlignNormalization(format) => sentence!(
            "if normalize: true is meant only for Protobuf, write normalize: [PROTOBUF] in registrar.yaml before this \
             text is registered; otherwise add {format} to that list, and set normalize.schemas=true in the producers"
        ),
        ProjectEdit::RegisterNormalized(format) => sentence!(
            "with {format} under normalize in registrar.yaml, apply registers a normalized version; the operator does so \
             at the next edit of that file"
        ),
    }
}
