//! The advice codes, as used in status and in `spec.acknowledge`.

use std::fmt;
use std::str::FromStr;

/// The kind of an advice.
///
/// Most are caused by a change and stay in status while that version is the latest. Standing advice
/// ([`Code::is_standing`]) would appear on nearly every resource, so only the command line shows it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Code {
    /// A field or property appears to be renamed, and readers silently lose its values. An Avro alias helps only new
    /// readers.
    RenameWithoutAlias,
    /// Avro, informational: a field or type matches only by alias, which some clients ignore.
    NeedsAlias,
    /// Avro: a type's full name changed, which affects generated classes and record-named subjects.
    FullNameChanged,
    /// Avro and proto2: an enum gained symbols that old readers cannot read or replace with a default.
    EnumGrew,
    /// Avro and proto2: an enum lost symbols, which new readers silently replace with a default.
    EnumDefaultHides,
    /// Avro and Protobuf: data without the field is read with a different default.
    DefaultChanged,
    /// Avro: a default was removed, so data that predates the field cannot be read.
    DefaultRemoved,
    /// Avro: the logical type, precision or scale changed the meaning of the same bytes.
    LogicalTypeChanged,
    /// Avro: several union branches match one branch of the other schema.
    AmbiguousUnion,
    /// The registry's check misses a change that makes data unreadable.
    AcceptedThoughUnreadable,
    /// Avro, informational: large integers lose precision when read as floating point.
    PrecisionLost,
    /// Protobuf: a removed field's number is not reserved.
    NumberNotReserved,
    /// Protobuf: a number has a new name, and possibly a new meaning.
    NumberReused,
    /// Protobuf: a field has a new number, so its existing values are lost.
    NumberChanged,
    /// Protobuf: a reserved number or name is in use again.
    ReservedReused,
    /// Protobuf: a number or name is no longer reserved.
    ReservationDropped,
    /// Protobuf: a field changed between singular and repeated, unnoticed by the registry.
    CardinalityChanged,
    /// Protobuf: a field became or stopped being required, unnoticed by the registry.
    RequiredChanged,
    /// Protobuf: a field no longer distinguishes unset from zero.
    PresenceDropped,
    /// Avro and Protobuf: values of the old type may overflow or change meaning in the new one.
    ValuesMayNotFit,
    /// Protobuf, informational: a type changed to a wire-compatible one. Generated code and JSON differ.
    WireTypeChanged,
    /// Protobuf: a field, enum value or oneof was renamed, which affects JSON, field masks and generated code.
    Renamed,
    /// Protobuf: a group or extension changed, which the registry does not compare.
    NotCompared,
    /// Protobuf: the level rejects all new messages and oneof fields.
    LevelRefusesAdditions,
    /// JSON Schema: a typed property was added to an open content model.
    OpenModel,
    /// JSON Schema: a keyword that the registry ignores may now reject data.
    IgnoredKeyword,
    /// JSON Schema: the registry accepts a required property because of its default, which validators do not fill in.
    RequiredWithDefault,
    /// JSON Schema: data may match two branches of a oneOf, which makes it invalid.
    BranchesOverlap,
    /// Informational: the level is unsafe for Kafka Streams and ksqlDB, whose state contains old records.
    StreamsState,
    /// Informational: the upgrade order that the level implies.
    UpgradeOrder,
    /// Each version passed the level, but the latest is incompatible with an older one.
    NotTransitive,
    /// Two consecutive versions violate the level.
    UncheckedHistory,
    /// Only a referenced schema changed.
    ReferenceBump,
    /// Another registry would give a different verdict. Reported on request.
    RegistriesDiffer,
    /// The registry returns an internal error for this change.
    RegistryFails,
    /// The registry's check of this change is very slow.
    RegistrySlow,
    /// The registry accepts the schema, but other clients reject it.
    InvalidElsewhere,
    /// A key schema changed. Its id is part of the key's bytes, which affects partitioning and compaction.
    KeySchemaChanged,
    /// Clients with `use.latest.version` switch immediately, although the change is compatible in only one direction.
    LatestClients,
    /// No new version can pass the level.
    SubjectFrozen,
    /// A reference uses a version number, which may mean another schema in another registry or context.
    PinnedReferenceNotPortable,
    /// An Avro field has another position, and Java producers with `use.latest.version` write their classes by position.
    FieldsShift,
}

impl Code {
    /// Every code.
    pub const ALL: [Code; 42] = [
        Code::RenameWithoutAlias,
        Code::NeedsAlias,
        Code::FullNameChanged,
        Code::EnumGrew,
        Code::EnumDefaultHides,
        Code::DefaultChanged,
        Code::DefaultRemoved,
        Code::LogicalTypeChanged,
        Code::AmbiguousUnion,
        Code::AcceptedThoughUnreadable,
        Code::PrecisionLost,
        Code::NumberNotReserved,
        Code::NumberReused,
        Code::NumberChanged,
        Code::ReservedReused,
        Code::ReservationDropped,
        Code::CardinalityChanged,
        Code::RequiredChanged,
        Code::PresenceDropped,
        Code::ValuesMayNotFit,
        Code::WireTypeChanged,
        Code::Renamed,
        Code::NotCompared,
        Code::LevelRefusesAdditions,
        Code::OpenModel,
        Code::IgnoredKeyword,
        Code::RequiredWithDefault,
        Code::BranchesOverlap,
        Code::StreamsState,
        Code::UpgradeOrder,
        Code::NotTransitive,
        Code::UncheckedHistory,
        Code::ReferenceBump,
        Code::RegistriesDiffer,
        Code::RegistryFails,
        Code::RegistrySlow,
        Code::InvalidElsewhere,
        Code::KeySchemaChanged,
        Code::LatestClients,
        Code::SubjectFrozen,
        Code::PinnedReferenceNotPortable,
        Code::FieldsShift,
    ];

    /// The code as it appears in status.
    pub fn as_str(self) -> &'static str {
        match self {
            Code::RenameWithoutAlias => "RenameWithoutAlias",
            Code::NeedsAlias => "NeedsAlias",
            Code::FullNameChanged => "FullNameChanged",
            Code::EnumGrew => "EnumGrew",
            Code::EnumDefaultHides => "EnumDefaultHides",
            Code::DefaultChanged => "DefaultChanged",
            Code::DefaultRemoved => "DefaultRemoved",
            Code::LogicalTypeChanged => "LogicalTypeChanged",
            Code::AmbiguousUnion => "AmbiguousUnion",
            Code::AcceptedThoughUnreadable => "AcceptedThoughUnreadable",
            Code::PrecisionLost => "PrecisionLost",
            Code::NumberNotReserved => "NumberNotReserved",
            Code::NumberReused => "NumberReused",
            Code::NumberChanged => "NumberChanged",
            Code::ReservedReused => "ReservedReused",
            Code::ReservationDropped => "ReservationDropped",
            Code::CardinalityChanged => "CardinalityChanged",
            Code::RequiredChanged => "RequiredChanged",
            Code::PresenceDropped => "PresenceDropped",
            Code::ValuesMayNotFit => "ValuesMayNotFit",
            Code::WireTypeChanged => "WireTypeChanged",
            Code::Renamed => "Renamed",
            Code::NotCompared => "NotCompared",
            Code::LevelRefusesAdditions => "LevelRefusesAdditions",
            Code::OpenModel => "OpenModel",
            Code::IgnoredKeyword => "IgnoredKeyword",
            Code::RequiredWithDefault => "RequiredWithDefault",
            Code::BranchesOverlap => "BranchesOverlap",
            Code::StreamsState => "StreamsState",
            Code::UpgradeOrder => "UpgradeOrder",
            Code::NotTransitive => "NotTransitive",
            Code::UncheckedHistory => "UncheckedHistory",
            Code::ReferenceBump => "ReferenceBump",
            Code::RegistriesDiffer => "RegistriesDiffer",
            Code::RegistryFails => "RegistryFails",
            Code::RegistrySlow => "RegistrySlow",
            Code::InvalidElsewhere => "InvalidElsewhere",
            Code::KeySchemaChanged => "KeySchemaChanged",
            Code::LatestClients => "LatestClients",
            Code::SubjectFrozen => "SubjectFrozen",
            Code::PinnedReferenceNotPortable => "PinnedReferenceNotPortable",
            Code::FieldsShift => "FieldsShift",
        }
    }

    /// Whether the advice is informational rather than caused by a change. Only the command line shows it.
    pub fn is_standing(self) -> bool {
        matches!(
            self,
            Code::NeedsAlias | Code::PrecisionLost | Code::WireTypeChanged | Code::StreamsState | Code::UpgradeOrder
        )
    }

    /// A group number from 1 to 24, which related codes share. It is kept only because it is released API.
    pub fn row(self) -> Option<u8> {
        Some(match self {
            Code::RenameWithoutAlias => 1,
            Code::NeedsAlias => 2,
            Code::FullNameChanged => 3,
            Code::EnumGrew | Code::EnumDefaultHides => 4,
            Code::DefaultChanged | Code::DefaultRemoved => 5,
            Code::LogicalTypeChanged => 6,
            Code::AmbiguousUnion | Code::AcceptedThoughUnreadable => 7,
            Code::PrecisionLost => 8,
            Code::NumberNotReserved
            | Code::NumberReused
            | Code::NumberChanged
            | Code::ReservedReused
            | Code::ReservationDropped => 9,
            Code::CardinalityChanged | Code::RequiredChanged | Code::PresenceDropped | Code::NotCompared => 10,
            Code::ValuesMayNotFit | Code::WireTypeChanged => 11,
            Code::Renamed => 12,
            Code::LevelRefusesAdditions => 13,
            Code::OpenModel => 14,
            Code::IgnoredKeyword | Code::RequiredWithDefault => 15,
            Code::BranchesOverlap => 16,
            Code::StreamsState => 17,
            Code::UpgradeOrder => 18,
            Code::NotTransitive => 19,
            Code::UncheckedHistory => 20,
            Code::ReferenceBump => 21,
            Code::RegistriesDiffer => 22,
            Code::RegistryFails | Code::RegistrySlow => 23,
            Code::InvalidElsewhere => 24,
            Code::KeySchemaChanged
            | Code::LatestClients
            | Code::SubjectFrozen
            | Code::PinnedReferenceNotPortable
            | Code::FieldsShift => {
                return None;
            }
        })
    }
}

impl fmt::Display for Code {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

/// An unrecognised advice code.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("unknown advice code {0:?}")]
pub struct UnknownCode(String);

impl FromStr for Code {
    type Err = UnknownCode;

    fn from_str(word: &str) -> Result<Code, UnknownCode> {
        Code::ALL.into_iter().find(|code| code.as_str() == word).ok_or_else(|| UnknownCode(word.to_owned()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_code_round_trips_through_its_name() {
        for code in Code::ALL {
            assert_eq!(code.to_string().parse(), Ok(code));
        }
        assert_eq!("Nonsense".parse::<Code>(), Err(UnknownCode("Nonsense".to_owned())));
    }

    #[test]
    fn every_code_keeps_its_released_group_number() {
        let released = [
            "RenameWithoutAlias",
            "NeedsAlias",
            "FullNameChanged",
            "EnumGrew EnumDefaultHides",
            "DefaultChanged DefaultRemoved",
            "LogicalTypeChanged",
            "AmbiguousUnion AcceptedThoughUnreadable",
            "PrecisionLost",
            "NumberNotReserved NumberReused NumberChanged ReservedReused ReservationDropped",
            "CardinalityChanged RequiredChanged PresenceDropped NotCompared",
            "ValuesMayNotFit WireTypeChanged",
            "Renamed",
            "LevelRefusesAdditions",
            "OpenModel",
            "IgnoredKeyword RequiredWithDefault",
            "BranchesOverlap",
            "StreamsState",
            "UpgradeOrder",
            "NotTransitive",
            "UncheckedHistory",
            "ReferenceBump",
            "RegistriesDiffer",
            "RegistryFails RegistrySlow",
            "InvalidElsewhere",
        ];
        for code in Code::ALL {
            let group = (1..).zip(released).find(|(_, names)| names.split(' ').any(|name| name == code.as_str()));
            assert_eq!(code.row(), group.map(|(number, _)| number), "{code}");
        }
    }

    #[test]
    fn only_informational_codes_are_standing() {
        let standing: Vec<Code> = Code::ALL.into_iter().filter(|code| code.is_standing()).collect();
        let expected =
            [Code::NeedsAlias, Code::PrecisionLost, Code::WireTypeChanged, Code::StreamsState, Code::UpgradeOrder];
        assert_eq!(standing, expected);
    }
}
