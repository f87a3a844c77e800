//! One difference between two schemas, as a registry's checker sees it.

use super::impact::{Harm, Taken};
use super::json_path::is_in_branch;
use super::operands::Operands;
use super::rule::{Rule, json};

/// How a reader's schema differs from a writer's.
///
/// Checkers also name differences that break nothing; those are kept, since advice is made of them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// The rule that found it.
    pub rule: Rule,
    /// The registry's path to it.
    pub path: String,
    /// Whether the reader cannot read what the writer wrote because of it.
    pub breaks: bool,
    /// What a sentence about it is made of.
    pub facts: Operands,
    /// Why, where it is a whole that differs because of a part: the first such part, which has no reason itself.
    pub because: Option<Box<Finding>>,
    /// What it is a part of, where two types differ altogether: a person is told that instead.
    pub whole: Option<Box<Finding>>,
    /// What it does to data, where it breaks.
    pub harm: Harm,
    /// What the reader and the writer call the field, where it seems to be one under two names: it may be two.
    pub names: Option<Box<(String, String)>>,
    /// `path` in the reader's text, where that is another one: names that hold a slash are written as in JSON pointers.
    pub reader_path: Option<Box<str>>,
    /// The same in the writer's text: the two sides may number their branches each their way, too.
    pub writer_path: Option<Box<str>>,
    /// In how many places of the schema it is met. None where another difference of the comparison has the same cause: a
    /// person is told once.
    pub places: u32,
    /// The side that does not list the part (JSON Schema).
    pub unlisted: Option<Unlisted>,
    /// Whether what the writer has is one of several that it may write there: a branch of its union.
    pub is_one_of_several: bool,
    /// Whether what it says is true also where all data is read in spite of it: that two limits differ (JSON Schema).
    pub holds_without_harm: bool,
}

/// Whose schema it is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Whose {
    /// The reader's.
    Reader,
    /// The writer's.
    Writer,
}

/// A part that one side does not list: what it says of all such parts was compared.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Unlisted {
    /// That side.
    pub by: Whose,
    /// What they are.
    pub others: Others,
}

/// What a side says something of without listing it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Others {
    /// Of an object.
    Properties,
    /// Of an array.
    Items,
}

/// How many bytes all differences of one comparison have, about. Names may be long, paths repeat them, and some schemas
/// differ in exponentially many places: this is far more than anybody reads.
pub(crate) const MAX_TOLD: usize = 8 << 20;

impl Finding {
    /// One without a reason, which harms data if it breaks.
    pub(crate) fn new(rule: impl Into<Rule>, path: String, breaks: bool, facts: Operands) -> Finding {
        Finding {
            rule: rule.into(),
            path,
            breaks,
            facts,
            because: None,
            whole: None,
            harm: Harm::Certain,
            names: None,
            reader_path: None,
            writer_path: None,
            places: 1,
            unlisted: None,
            is_one_of_several: false,
            holds_without_harm: false,
        }
    }

    /// Whether another difference with the same cause is told to a person instead.
    pub fn is_told_elsewhere(&self) -> bool {
        self.places == 0
    }

    /// What a person is told of it.
    pub(crate) fn as_told(&self) -> &Finding {
        self.whole.as_deref().unwrap_or(self)
    }

    /// Why, as a person is told it. Where the whole does no harm, a part that seems to do some has only moved.
    pub(crate) fn reason(&self) -> Option<&Finding> {
        self.because.as_deref().filter(|reason| self.harm != Harm::None || reason.harm == Harm::None)
    }

    /// Where it stands in the reader's text.
    pub(crate) fn path_in_reader(&self) -> &str {
        self.reader_path.as_deref().unwrap_or(&self.path)
    }

    /// As it is told by what is known of all data.
    pub fn knowing(self, taken: Taken) -> Finding {
        match (taken, self.rule) {
            (Taken::All, _) => self.without_harm(),
            (Taken::Unknown, Rule::Json(_)) => in_doubt(self),
            (Taken::NotAll | Taken::Unknown, _) => self,
        }
    }

    /// The same, where it is known to do no harm to any data. What breaks nothing says nothing of data.
    pub(crate) fn without_harm(self) -> Finding {
        if !self.breaks {
            return self;
        }
        let because = self.because.map(|reason| Box::new(reason.within_harmless()));
        Finding { harm: Harm::None, because, ..self }
    }

    /// As the reason for a whole that does no harm: what one part lacks may stand in another one.
    pub(crate) fn within_harmless(self) -> Finding {
        let harm = if self.holds_without_harm { Harm::None } else { self.harm };
        Finding { harm, ..self }
    }

    /// Where it stands in the writer's text.
    pub(crate) fn path_in_writer(&self) -> &str {
        self.writer_path.as_deref().unwrap_or(&self.path)
    }

    /// How many bytes its words have.
    pub(crate) fn bytes(&self) -> usize {
        let others = self.because.iter().chain(&self.whole);
        self.path.len() + self.facts.bytes() + others.map(|other| other.bytes()).sum::<usize>()
    }
}

/// Why two schemas could not be compared as the registry would.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Failure {
    /// The real registry fails here (HTTP 500).
    #[error("the registry fails over this pair: {0}")]
    RegistryError(String),
    /// We cannot tell; the registry decides alone.
    #[error("this cannot be told here: {0}")]
    Unsupported(String),
}

/// As a difference is told where nobody looked at all that the writer demands: what a part rules out may be ruled out
/// before by what stands beside it.
pub fn in_doubt(difference: Finding) -> Finding {
    let is_in_branch = is_in_branch(difference.path_in_reader()) || is_in_branch(difference.path_in_writer());
    let is_in_doubt = is_in_branch || difference.rule.of_json().is_some_and(json::Rule::hangs_on_neighbours);
    let harm = if is_in_doubt { difference.harm.max(Harm::Possible) } else { difference.harm };
    let because = difference.because.map(|reason| Box::new(in_doubt(*reason)));
    Finding { harm, because, ..difference }
}
