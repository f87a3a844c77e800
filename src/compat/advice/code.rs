//! The advice codes, as used in status and in `spec.acknowledge`.

use std::fmt;
use std::str::FromStr;

use crate::codes::Audience;
pub use crate::codes::Code;

impl Code {
    /// The code as it appears in status.
    pub fn as_str(self) -> &'static str {
        self.finding().code
    }

    /// Whether the advice is informational rather than caused by a change. Only the command line shows it.
    pub fn is_standing(self) -> bool {
        self.finding().audience == Audience::Informational
    }

    /// Whether the advice is computed only where a policy or `--fail-on` names it.
    pub(crate) fn is_about_tables(self) -> bool {
        matches!(self, Code::BreaksTable | Code::ColumnWidened)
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
            _ => return None,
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
}
