//! A finding that stops nothing by itself. Status lists these as advice.

use super::remedy::Remedy;
use super::sentence::{Phrase, Sentence};
use crate::api::{Acknowledgement, AdviceStatus};
use crate::codes::{Audience, Code};

/// A finding that stops nothing by itself.
#[derive(Clone, Debug)]
pub struct Warning {
    pub(crate) code: Code,
    /// Its code's audience, unless this one concerns others.
    pub(crate) audience: Audience,
    pub(crate) cause: Sentence,
    pub(crate) remedy: Option<Remedy>,
    /// What an acknowledgement names it by. None for the schema as a whole.
    pub(crate) path: Option<String>,
    /// The most bytes that its message may have.
    pub(crate) limit: Option<usize>,
    /// Whether it was taken from a status, which has only the words for a resource.
    pub(crate) is_recorded: bool,
}

impl Warning {
    pub(crate) fn new(code: Code, cause: impl Phrase) -> Warning {
        let (audience, cause) = (code.row().audience, cause.to_sentence());
        Warning { code, audience, cause, remedy: None, path: None, limit: None, is_recorded: false }
    }

    /// The entries of a status that have a known code.
    pub(crate) fn recorded(all: &[AdviceStatus]) -> impl Iterator<Item = Warning> {
        all.iter().filter_map(|entry| {
            Some(Warning { path: entry.path.clone(), is_recorded: true, ..Warning::new(entry.code()?, &entry.message) })
        })
    }

    pub(crate) fn with_remedy(self, remedy: impl Into<Option<Remedy>>) -> Warning {
        Warning { remedy: remedy.into(), ..self }
    }

    pub(crate) fn at(self, path: impl Into<Option<String>>) -> Warning {
        Warning { path: path.into().filter(|path| !path.is_empty()), ..self }
    }

    pub(crate) fn within(self, limit: usize) -> Warning {
        Warning { limit: Some(limit), ..self }
    }

    /// The cause, and then the remedy. Each keeps half of the limit, if it needs that.
    pub(crate) fn message(&self) -> Sentence {
        let remedy = self.remedy.iter().fold(Sentence::default(), |start, remedy| start + "; " + remedy);
        match self.limit {
            Some(limit) => self.cause.clone().cut_before(remedy, limit, limit / 2).shortened(limit),
            None => self.cause.clone() + &remedy,
        }
    }

    pub(crate) fn is_acknowledged_by(&self, entries: &[Acknowledgement]) -> bool {
        entries.iter().any(|entry| entry.covers(self.code, self.path.as_deref()))
    }
}
