//! What a user can do about a finding. `render/remedies.rs` has the words for each reader.

use super::sentence::Sentence;
use crate::api::{Level, SchemaType};
use crate::codes::Code;

/// A step that ends a finding.
#[derive(Clone, Debug)]
pub enum Remedy {
    /// A change of the schema or of its clients, as the rule that found the problem describes it.
    Edit(Sentence),
    /// Changes of the schema that only help together.
    Edits(Vec<Sentence>),
    /// For a finding that rests on a guess: the edit, or else accept the finding.
    EditOrAccept {
        /// What to do if the guess is right.
        edit: Sentence,
        /// When to accept the finding instead.
        alternative: Alternative,
        /// What to do if it is wrong.
        acceptance: Acceptance,
    },
    /// Follow this remedy for the named field, and for the others that the finding counts.
    ForEach(Box<Remedy>),
    /// Follow this remedy, or else get an exception from a policy.
    FixOrAskForException(Box<Remedy>),
    /// Follow this remedy, unless a new file is for a new topic.
    FixIfOneTopic(Box<Remedy>),
    /// Undo a change that a policy rejects.
    Undo,
    /// The edit that avoids a loss would bring back what a revert undoes.
    CheckRevertedData,
    /// Write shared Avro types into the text.
    InlineSharedTypes,
    /// The same for a schema that cannot give up its references.
    DeserializerPerId,
    /// Set `compatibilityPolicy: LENIENT`.
    SetLenient(LenientFor),
    /// Work around an open content model on a registry without that policy.
    UseClosedModel,
    /// Get the access rule that allows that policy.
    AskForLenient,
    /// Declare the subject's level.
    SetLevel(LevelToSet),
    /// Let a Schema be Ready at a version that is not the latest.
    AcceptEarlierVersion,
    /// Declare a reference for what the text names.
    AddReference,
    /// Register the schema that has this URL, and reference it.
    RegisterAndReference(String),
    /// Remove a reference.
    RemoveReference,
    /// Put a registered version into the spec.
    CopyVersion(Box<VersionToCopy>),
    /// Accept a finding where its schema is declared.
    Acknowledge(Line),
    /// Accept a warning of the command line, which only registrar.yaml can.
    AcknowledgeInProject(Line),
    /// Accept all the losses of a change.
    AcknowledgeLosses {
        /// One for each loss.
        lines: Vec<Line>,
        /// Whether the spec has other entries already.
        has_list: bool,
    },
    /// Say that the registry has rejected a commit.
    AcknowledgeCommit {
        /// Its path is the commit.
        line: Line,
        /// Whether a later commit has undone it.
        is_undone: bool,
        /// The project's file. None if there is none yet.
        file: Option<String>,
    },
    /// Register the change from the fingerprint `old` to `new` in spite of the level.
    Override {
        /// The fingerprint of the spec.
        new: String,
        /// The fingerprint of the latest version.
        old: String,
        /// Whether the spec has an override for another change.
        replaces_other: bool,
    },
    /// Only a registry can give the verdict.
    CheckWithRegistry,
    /// Apply an earlier commit first.
    ApplyFirst {
        /// Its hash.
        commit: String,
        /// Whether it has an override.
        has_override: bool,
    },
    /// Settle a break that a possibly rejected commit has too. It has the fix for that break.
    SettleKeptBreak(Vec<Remedy>),
    /// The remedies for the case that a possibly rejected commit is registered after all.
    IfRegistered(Vec<Remedy>),
    /// Keep producers from writing the latest version, by giving them this id.
    PinProducers(Option<i64>),
    /// Put another client's version into git history, where `apply` looks for it.
    MergeForeignText,
    /// Make git history lead to the latest version of a subject that is not adopted.
    Adopt(HistoryGap),
    /// The same if the text is an earlier version of the subject.
    ReachLatest(HistoryGap),
    /// Register a text after the one that Java's generated classes have registered.
    AddAfterJavaVariant,
    /// Let the producers of a plain file find their schema.
    EditProject(ProjectEdit),
}

/// When a guess may be accepted instead of an edit.
#[derive(Clone, Copy, Debug)]
pub enum Alternative {
    /// Whenever the author prefers it.
    Or,
    /// If the edit's own condition does not hold.
    Otherwise,
    /// If these elements, such as "fields", have nothing to do with each other.
    IfUnrelated(&'static str),
}

/// How a finding is accepted.
#[derive(Clone, Copy, Debug)]
pub enum Acceptance {
    /// With an entry of `acknowledge`.
    Acknowledgement,
    /// With an exception in a policy, which no acknowledgement passes.
    Exception,
}

/// What `compatibilityPolicy: LENIENT` would let pass.
#[derive(Clone, Debug)]
pub enum LenientFor {
    /// A new property, after this edit if it needs one.
    NewProperty(Option<Sentence>),
    /// A removed property. It has the edit for those who validate old records.
    RemovedProperty(Box<Remedy>),
    /// Every new property of an open object.
    OpenModel,
    /// The same for a first version, which can still get this edit instead.
    FirstVersion(Sentence),
}

/// The level that a remedy asks for.
#[derive(Clone, Copy, Debug)]
pub enum LevelToSet {
    /// The user chooses.
    Any,
    /// The one that the subject has in the registry.
    Own,
    /// This one.
    Named(Level),
}

/// A registered version, with what else a spec needs to equal it.
#[derive(Clone, Debug)]
pub struct VersionToCopy {
    /// None if the sentence has just named it.
    pub version: Option<String>,
    /// Whether the spec takes its text from a ConfigMap.
    pub is_in_config_map: bool,
    /// Whether the version has references.
    pub has_references: bool,
    /// The entries of its data contract, and the fields that declare them.
    pub contract: Option<(String, &'static str)>,
}

/// An entry of `acknowledge`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line {
    /// Only an entry in registrar.yaml has it.
    pub subject: Option<String>,
    /// The finding's code.
    pub code: Code,
    /// The finding's path.
    pub path: Option<String>,
}

/// Why git history does not lead to a subject's latest version.
#[derive(Clone, Debug)]
pub enum HistoryGap {
    /// This commit of another branch was applied.
    Hotfix(String),
    /// The error of a submodule that may have had the text.
    UnreadSubmodule(String),
    /// The files of `--against` lack it.
    NotInFiles,
    /// Git has failed with this error.
    Unreadable(String),
    /// The files are in no repository.
    NoHistory,
    /// The clone is shallow.
    Shallow,
    /// This branch has later commits.
    BehindBranch(String),
    /// HEAD lacks this applied commit.
    LacksApplied(String),
    /// Nothing in git explains it.
    NotFound,
}

/// What the producers of a plain file need.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ProjectEdit {
    /// This other file has the same import path.
    MoveImport(String),
    /// Register the file that a rule names by `files` under each of these subjects.
    StartRules {
        /// The file's name in rules.
        files: String,
        /// In the order of the rules.
        subjects: Vec<String>,
        /// Whether that is only needed if some producer sends a certain message.
        is_conditional: bool,
    },
    /// Give this import its path as its subject.
    NameImport(String),
    /// Give the producers their id.
    UseSchemaId,
    /// Do not reference this import.
    ExcludeImport(String),
    /// Normalize these formats, and then give the producers this setting.
    Normalize(Vec<SchemaType>, &'static str),
    /// Either stop normalizing this format, or have its producers normalize too.
    AlignNormalization(SchemaType),
    /// Register a normalized version of a text in this format.
    RegisterNormalized(SchemaType),
}

impl HistoryGap {
    pub(crate) const NO_HISTORY: &str = "these files have no git history; name the last applied ones with --against";
    pub(crate) const SHALLOW: &str = "this shallow clone lacks the earlier commits";
}

impl Line {
    /// The subject that stands for every subject.
    pub const ANY_SUBJECT: &str = "*";
}

impl Remedy {
    /// A change that a rule describes.
    pub fn edit(description: impl Into<Sentence>) -> Remedy {
        Remedy::Edit(description.into())
    }

    /// An edit for a finding that rests on a guess.
    pub fn edit_or_acknowledge(edit: impl Into<Sentence>, alternative: Alternative) -> Remedy {
        Remedy::EditOrAccept { edit: edit.into(), alternative, acceptance: Acceptance::Acknowledgement }
    }

    /// Without the offer to accept the finding, for a rejection that prints the acknowledgement itself.
    pub fn without_acceptance(self) -> Remedy {
        match self {
            Remedy::EditOrAccept { edit, .. } => Remedy::Edit(edit),
            Remedy::ForEach(fix) if fix.has_acceptance() => fix.without_acceptance(),
            other => other,
        }
    }

    /// The same where a policy reports the finding, so that only an exception accepts it.
    pub fn under_policy(self) -> Remedy {
        match self {
            Remedy::EditOrAccept { edit, alternative, .. } => {
                Remedy::EditOrAccept { edit, alternative, acceptance: Acceptance::Exception }
            }
            Remedy::ForEach(fix) if fix.has_acceptance() => Remedy::ForEach(Box::new(fix.under_policy())),
            // Some remedies are about the rollout, and leave the schema as it is.
            other => Remedy::FixOrAskForException(Box::new(other)),
        }
    }

    /// Whether it is a line for a list `acknowledge`.
    pub fn is_acknowledgement(&self) -> bool {
        matches!(self, Remedy::Acknowledge(_) | Remedy::AcknowledgeInProject(_) | Remedy::AcknowledgeCommit { .. })
    }

    fn has_acceptance(&self) -> bool {
        matches!(self, Remedy::EditOrAccept { .. })
    }

    /// About how many bytes it takes, for limits on memory. Only an edit can repeat a schema's long names.
    pub fn size(&self) -> usize {
        match self {
            Remedy::Edit(edit) | Remedy::EditOrAccept { edit, .. } => edit.size(),
            Remedy::ForEach(fix) => fix.size(),
            _ => size_of::<Remedy>(),
        }
    }

    /// Whether it sets `compatibilityPolicy: LENIENT`.
    pub fn sets_lenient(&self) -> bool {
        match self {
            Remedy::SetLenient(_) => true,
            Remedy::Edit(edit) => edit.advises(&Remedy::sets_lenient),
            Remedy::FixOrAskForException(fix) | Remedy::FixIfOneTopic(fix) => fix.sets_lenient(),
            Remedy::SettleKeptBreak(fixes) | Remedy::IfRegistered(fixes) => fixes.iter().any(Remedy::sets_lenient),
            _ => false,
        }
    }
}

impl From<String> for Remedy {
    fn from(description: String) -> Remedy {
        Remedy::edit(description)
    }
}

impl From<&str> for Remedy {
    fn from(description: &str) -> Remedy {
        Remedy::edit(description)
    }
}
