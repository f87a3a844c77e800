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
}
