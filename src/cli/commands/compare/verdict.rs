//! The spelling of verdicts in JSON output.

use serde::Serialize;

use crate::compat::model::direction::Direction;
use crate::compat::model::finding::{Failure, Finding};
use crate::compat::verdicts::Answer;

/// A verdict without its reasons.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum VerdictName {
    Compatible,
    Incompatible,
    /// The registry would return an error.
    RegistryError,
    /// The engine cannot determine the verdict.
    Unsupported,
}

impl VerdictName {
    pub fn for_direction(compared: &Result<&[Finding], &Failure>) -> VerdictName {
        match compared {
            Ok(all) if all.iter().any(|difference| difference.breaks) => VerdictName::Incompatible,
            Ok(_) => VerdictName::Compatible,
            Err(Failure::RegistryError(_)) => VerdictName::RegistryError,
            Err(Failure::Unsupported(_)) => VerdictName::Unsupported,
        }
    }
}

impl From<Answer> for VerdictName {
    fn from(answer: Answer) -> VerdictName {
        match answer {
            Answer::Compatible => VerdictName::Compatible,
            Answer::Incompatible => VerdictName::Incompatible,
            Answer::RegistryError => VerdictName::RegistryError,
            Answer::Unknown => VerdictName::Unsupported,
        }
    }
}

pub fn direction_name(direction: Direction) -> &'static str {
    match direction {
        Direction::Backward => "backward",
        Direction::Forward => "forward",
    }
}
