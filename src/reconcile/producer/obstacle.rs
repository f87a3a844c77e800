//! The reasons why a producer does not find its schema.

use crate::api::SchemaType;
use crate::codes::Code;
use crate::schema::SchemaId;

/// The path of the advice that giving the producers their id ends.
pub const LOOKUP_PATH: &str = "lookup";

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum LookupProblem {
    /// The reference of a Protobuf import leads to a subject other than the import's path.
    ImportUnderOtherSubject {
        import: String,
        subject: String,
    },
    ImportWithoutReference {
        import: String,
    },
    /// Serializers do not send this reference: it is not imported, or is built into the registry.
    SurplusReference {
        name: String,
    },
    /// The lookup of an import finds no version.
    ImportNotFound {
        import: String,
    },
    /// The lookup of an import returns another version than the one that `importer` references.
    ImportAtOtherVersion {
        import: String,
        importer: String,
        referenced: i64,
        found: i64,
    },
    /// `importer` spells out the context of an import's subject, which serializers leave out.
    ImportWithContext {
        import: String,
        importer: String,
    },
    /// The subject is named after one message of a file, and this other message has no subject.
    MessageWithoutSubject {
        message: String,
        subject: String,
    },
    /// Two options set fields of one nested message. This is their spelling as one option.
    DottedOptions(String),
    /// A Protobuf text needs normalization, and does not ask for it.
    NeedsNormalization,
    /// Normalization was turned on after the version was registered.
    StoredUnnormalized(SchemaType),
    /// Only a producer that normalizes finds it.
    StoredNormalized,
    /// The registry has the schema in another order or spelling.
    Respelled {
        format: SchemaType,
        normalizing_helps: bool,
    },
    /// A setting of the registry changes each lookup, which then misses these versions.
    HiddenBySetting {
        setting: &'static str,
        versions: String,
    },
    /// These versions have another data contract than the newest one.
    HiddenByContract {
        format: SchemaType,
        versions: String,
    },
    /// The registry's config stops normalizing lookups, which some versions may rely on.
    NormalizationEnds,
    /// An imported text gets another data contract, so its lookup returns a new version number.
    ImportRenumbered,
    /// The new text has `avro.java.string`, and the latest version does not.
    JavaStringsAdded,
    /// The latest version has `avro.java.string`, and the new text does not.
    JavaStringsDropped,
    /// The registered text has `avro.java.string`, which the usual settings remove from a lookup.
    JavaStringsRegistered,
    /// Some strings have `avro.java.string`, and others do not.
    SomeJavaStrings,
    /// The subject of a plain file is only its path.
    UnnamedSubject,
    /// An Avro IDL file has CRLF inside a doc comment.
    CrlfInComment,
    /// Only Confluent matches a Protobuf text with the one that a serializer rebuilds from its class.
    ProtobufNeedsId {
        /// None before the text is registered, and in commands, where one warning covers many subjects.
        id: Option<SchemaId>,
        /// Whether the change gives the subject its first Protobuf version.
        is_new: bool,
    },
    /// The registry does not find an Avro schema with references.
    AvroReferencesMissed {
        registry: &'static str,
        /// Whether the lookup still finds the previous version, if there is one.
        is_new: bool,
    },
}

impl LookupProblem {
    pub fn code(&self) -> Code {
        match self {
            LookupProblem::NeedsNormalization
            | LookupProblem::StoredUnnormalized(_)
            | LookupProblem::Respelled { format: SchemaType::Protobuf, normalizing_helps: true } => Code::NotNormalized,
            _ => Code::NotFindable,
        }
    }

    /// Tells the causes of one code apart, so that one of them can be acknowledged.
    pub fn path(&self) -> Option<&str> {
        match self {
            LookupProblem::ImportUnderOtherSubject { import, .. }
            | LookupProblem::ImportWithoutReference { import }
            | LookupProblem::ImportWithContext { import, .. }
            | LookupProblem::ImportNotFound { import }
            | LookupProblem::ImportAtOtherVersion { import, .. } => Some(import),
            LookupProblem::SurplusReference { name } => Some(name),
            LookupProblem::MessageWithoutSubject { message, .. } => Some(message),
            LookupProblem::HiddenBySetting { setting, .. } => Some(setting),
            LookupProblem::HiddenByContract { .. } | LookupProblem::ImportRenumbered => Some("metadata"),
            LookupProblem::StoredNormalized => Some("normalize.schemas"),
            LookupProblem::JavaStringsRegistered => Some("avro.java.string"),
            LookupProblem::ProtobufNeedsId { .. }
            | LookupProblem::AvroReferencesMissed { .. }
            | LookupProblem::DottedOptions(_) => Some(LOOKUP_PATH),
            _ => None,
        }
    }

    /// Whether both are the same obstacle, before and after its version is registered.
    pub fn is_same_as(&self, other: &LookupProblem) -> bool {
        use LookupProblem::{AvroReferencesMissed, ProtobufNeedsId};
        match (self, other) {
            (ProtobufNeedsId { id, .. }, ProtobufNeedsId { id: other, .. }) => id == other,
            (AvroReferencesMissed { .. }, AvroReferencesMissed { .. }) => true,
            _ => self == other,
        }
    }

    /// Whether it concerns the step from the previous version, so that no lookup of the new one shows it.
    pub fn is_of_change(&self) -> bool {
        matches!(
            self,
            LookupProblem::HiddenByContract { .. }
                | LookupProblem::ImportRenumbered
                | LookupProblem::NormalizationEnds
                | LookupProblem::JavaStringsAdded
                | LookupProblem::JavaStringsDropped
                | LookupProblem::ProtobufNeedsId { is_new: true, .. }
                | LookupProblem::AvroReferencesMissed { is_new: true, .. }
        )
    }

    /// Whether it only says which settings the producers have needed all along. No change is at fault for that.
    pub fn is_standing(&self) -> bool {
        matches!(
            self,
            LookupProblem::JavaStringsRegistered
                | LookupProblem::ProtobufNeedsId { is_new: false, .. }
                | LookupProblem::AvroReferencesMissed { is_new: false, .. }
        )
    }
}
