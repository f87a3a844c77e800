//! The spelling of verdicts in JSON output.

use serde::Serialize;

use crate::compat::model::direction::Direction;
use crate::compat::model::finding::{Failure, Finding};
use crate::compat::verdicts::Answer;

/// A verdict without its reasons.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Word {
    Compatible,
    Incompatible,
    /// The registry would return an error.
    RegistryError,
    /// The engine cannot determine the verdict.
    Unsupported,
}

impl Word {
    /// The verdict for one direction.
    pub fn of(compared: &Result<&[Finding], &Failure>) -> Word {
        match compared {
            Ok(all) if all.iter().any(|difference| difference.breaks) => Word::Incompatible,
            Ok(_) => Word::Compatible,
            Err(Failure::RegistryError(_)) => Word::RegistryError,
            Err(Failure::Unsupported(_)) => Word::Unsupported,
        }
    }
}

impl From<Answer> for Word {
    fn from(answer: Answer) -> Word {
        match answer {
            Answer::Compatible => Word::Compatible,
            Answer::Incompatible => Word::Incompatible,
            Answer::RegistryError => Word::RegistryError,
            Answer::Unknown => Word::Unsupported,
        }
    }
}

pub fn direction(direction: Direction) -> &'static str {
    match direction {
        Direction::Backward => "backward",
        Direction::Forward => "forward",
    }
}
