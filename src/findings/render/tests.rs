//! The words of each remedy and term for each reader, as one snapshot.

use std::collections::BTreeSet;

use super::words;
use crate::api::{Level, SchemaType};
use crate::codes::Code;
use crate::findings::*;

const READERS: [(&str, Reader); 4] = [
    ("resource", Reader::Resource),
    ("pipeline", Reader::Pipeline),
    ("plain file", Reader::PlainFile { uses_subject_config: false }),
    ("plain file with a SubjectConfig", Reader::PlainFile { uses_subject_config: true }),
];

/// For the tests of all modules.
impl Sentence {
    pub(crate) fn words(&self) -> String {
        words(self, Reader::Resource)
    }
}

impl Remedy {
    pub(crate) fn words(&self) -> String {
        words(self, Reader::Resource)
    }
}

/// At least one value of each variant.
fn remedies() -> Vec<Remedy> {
    let text = |text: &str| text.to_owned();
    let edit = || Sentence::from("EDIT");
    let line = |code| Line { subject: Some(text("orders-value")), code, path: Some(text("shop.Order.total")) };
    let commit = || text("0123456789abcdef");
    let mut all = vec![
        Remedy::Edit(edit()),
        Remedy::Edits(vec![edit(), "EDIT, EDIT".into(), edit()]),
        Remedy::edit_or_acknowledge(edit(), Alternative::Or),
        Remedy::edit_or_acknowledge(edit(), Alternative::Otherwise),
        Remedy::edit_or_acknowledge(edit(), Alternative::IfUnrelated("fields")).under_policy(),
        Remedy::Edit(edit()).under_policy(),
        Remedy::FixIfOneTopic(Box::new(Remedy::Edit(edit()))),
        Remedy::ForEach(Box::new(Remedy::Edit(edit()))),
        Remedy::Undo,
        Remedy::CheckRevertedData,
        Remedy::InlineSharedTypes,
        Remedy::DeserializerPerId,
        Remedy::SetLenient(LenientFor::NewProperty(Some(edit()))),
        Remedy::SetLenient(LenientFor::RemovedProperty(Box::new(Remedy::Edit(edit())))),
        Remedy::SetLenient(LenientFor::OpenModel),
        Remedy::SetLenient(LenientFor::FirstVersion(edit())),
        Remedy::UseClosedModel,
        Remedy::AskForLenient,
        Remedy::SetLevel(LevelToSet::Any),
        Remedy::SetLevel(LevelToSet::Own),
        Remedy::SetLevel(LevelToSet::Named(Level::Full)),
        Remedy::AcceptEarlierVersion,
        Remedy::AddReference,
        Remedy::RegisterAndReference(text("https://example.test/a.json")),
        Remedy::RemoveReference,
        Remedy::CopyVersion(Box::new(VersionToCopy {
            version: Some(text("3")),
            is_in_config_map: false,
            has_references: true,
            contract: Some((text("tag PII"), "spec.metadata")),
        })),
        Remedy::Acknowledge(line(Code::LogicalTypeChanged)),
        Remedy::AcknowledgeInProject(Line { path: None, ..line(Code::SubjectChanged) }),
        Remedy::AcknowledgeLosses { lines: vec![line(Code::PrecisionLost); 2], has_list: false },
        Remedy::AcknowledgeLosses { lines: vec![line(Code::PrecisionLost)], has_list: true },
        Remedy::AcknowledgeCommit {
            line: Line { path: Some(commit()), ..line(Code::DraftInHistory) },
            is_undone: false,
            file: None,
        },
        Remedy::Override { new: text("NEW"), old: text("OLD"), replaces_other: false },
        Remedy::Override { new: text("NEW"), old: text("OLD"), replaces_other: true },
        Remedy::CheckWithRegistry,
        Remedy::ApplyFirst { commit: commit(), has_override: true },
        Remedy::SettleKeptBreak(Vec::new()),
        Remedy::MergeForeignText,
        Remedy::ReachLatest(HistoryGap::NotFound),
        Remedy::IfRegistered(vec![Remedy::Undo]),
        Remedy::PinProducers(Some(7)),
        Remedy::PinProducers(None),
        Remedy::AddAfterJavaVariant,
    ];
    let gaps = [
        HistoryGap::Hotfix(commit()),
        HistoryGap::UnreadSubmodule(text("ERROR")),
        HistoryGap::NotInFiles,
        HistoryGap::Unreadable(text("ERROR")),
        HistoryGap::NoHistory,
        HistoryGap::Shallow,
        HistoryGap::BehindBranch(text("origin/main")),
        HistoryGap::LacksApplied(commit()),
        HistoryGap::NotFound,
    ];
    let project_edits = [
        ProjectEdit::MoveImport(text("b/money.proto")),
        ProjectEdit::StartRules { files: text("a.proto"), subjects: vec![text("a"), text("b")], is_conditional: true },
        ProjectEdit::NameImport(text("money.proto")),
        ProjectEdit::UseSchemaId,
        ProjectEdit::ExcludeImport(text("money.proto")),
        ProjectEdit::Normalize(vec![SchemaType::Avro, SchemaType::Protobuf], "SETTING"),
        ProjectEdit::AlignNormalization(SchemaType::Json),
        ProjectEdit::RegisterNormalized(SchemaType::Json),
    ];
    all.extend(gaps.map(Remedy::Adopt));
    all.extend(project_edits.map(Remedy::EditProject));
    all
}

fn terms() -> Vec<Term> {
    let mut all = Vec::from(Field::ALL.map(Term::Field));
    all.extend(["default", "eu", super::REGISTRY_OF_FLAGS].map(Term::registry));
    all.extend([Term::Checker, Term::OwnCheck, Term::BecomeReady, Term::SeeReady, Term::Retrying]);
    all
}

fn variant(value: &impl std::fmt::Debug) -> String {
    format!("{value:?}").chars().take_while(char::is_ascii_alphabetic).collect()
}

/// One line if all readers get the same words, and otherwise one for each.
fn describe(name: String, phrase: &impl Phrase) -> String {
    let all = READERS.map(|(label, reader)| (label, words(phrase, reader)));
    let lines = if all.iter().all(|(_, text)| *text == all[0].1) { &[("all", all[0].1.clone())][..] } else { &all };
    lines.iter().fold(name + "\n", |block, (label, text)| block + format!("  {label}: {text}").trim_end() + "\n")
}

#[test]
fn snapshot_has_the_words_for_each_reader() {
    let path = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("src/findings/render/snapshot.txt");
    let of_remedies = remedies().into_iter().map(|remedy| describe(variant(&remedy), &remedy));
    let wanted: String = of_remedies.chain(terms().iter().map(|term| describe(variant(term), term))).collect();

    if std::env::var_os("UPDATE_GOLDEN").is_some() {
        std::fs::write(&path, &wanted).unwrap();
    }
    let stored = std::fs::read_to_string(&path).unwrap();
    assert!(stored == wanted, "the snapshot is outdated; run UPDATE_GOLDEN=1 cargo test --lib findings");
}

#[test]
fn snapshot_lacks_no_remedy() {
    let file = syn::parse_file(include_str!("../remedy.rs")).unwrap();
    let declared = file.items.iter().find_map(|item| match item {
        syn::Item::Enum(all) if all.ident == "Remedy" => Some(all.variants.iter().map(|one| one.ident.to_string())),
        _ => None,
    });

    assert_eq!(remedies().iter().map(variant).collect::<BTreeSet<_>>(), declared.unwrap().collect());
}

#[test]
fn words_of_a_user_are_the_same_for_every_reader() {
    let name = r#"spec.override" of the operator's check; retrying"#;
    let message = sentence!("field {name} is in {}", Field::Schema);

    assert_eq!(words(&message, READERS[2].1), format!("field {name} is in the file"));
}

#[test]
fn cause_is_cut_for_its_reader_and_the_remedy_is_not() {
    let message = Sentence::from("a long\ncause of a finding").cut_before(sentence!("; see {}", Field::Schema), 30, 5);

    assert_eq!(words(&message, Reader::Resource), "a long cau…; see spec.schema");
    assert_eq!(words(&message, READERS[2].1), "a long cause…; see the file");
}
