//! The results of the entry point. They wrap the engine's own types, which can then change freely.

use super::schema_text::SchemaText;
use crate::api::Level;
use crate::compat::advice::{Advice, Loss};
use crate::compat::assess::{Assessed, Assessment};
use crate::compat::explain::locate::{Located, locate_all};
use crate::compat::formats::{self, Comparison};
use crate::compat::model::direction::{Direction, UpgradeOrder};
use crate::compat::model::rule::Rule;
use crate::compat::model::{finding, levels};
use crate::compat::verdicts::Answer;
use crate::findings::render;
use crate::schema::Version;

/// The result of [`Engine::check`](super::Engine::check).
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Report {
    /// The verdict under the requested level.
    pub verdict: Verdict,
    /// Warnings about the change from the latest version, or about a first version. They never affect the verdict.
    pub advice: Vec<Advice>,
    /// The findings for which the operator rejects the change, even if the registry accepts it.
    pub losses: Vec<Loss>,
    /// The order in which to upgrade clients. `None` for a first version, or if a comparison failed.
    pub upgrade_order: Option<UpgradeOrder>,
    /// In the order of [`Level::ALL`].
    levels: [Answer; 7],
}

impl Report {
    pub(super) fn new(assessment: Assessment) -> Report {
        let verdict = match assessment.verdict {
            levels::Verdict::Compatible => Verdict::Compatible,
            levels::Verdict::Incompatible(_) => {
                Verdict::Incompatible(assessment.findings.into_iter().map(Violation::new).collect())
            }
            levels::Verdict::RegistryError(reason) => Verdict::RegistryError(reason),
            levels::Verdict::Unsupported(reason) => Verdict::Unsupported(reason),
        };
        let Assessment { advice, losses, order: upgrade_order, levels, .. } = assessment;
        Report { verdict, advice, losses, upgrade_order, levels }
    }

    /// The verdict that the candidate would get under any level, without its reasons.
    pub fn under(&self, level: Level) -> Answer {
        let mut answers = Level::ALL.into_iter().zip(self.levels);
        answers.find(|(other, _)| *other == level).map_or(Answer::Unknown, |(_, answer)| answer)
    }
}

/// The registry's verdict on a candidate under a level.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Verdict {
    /// The registry accepts it.
    Compatible,
    /// The registry rejects it. Lists the violations against all versions that the level checks, newest first.
    Incompatible(Vec<Violation>),
    /// The registry would fail with HTTP 500, for this reason.
    RegistryError(String),
    /// The engine cannot determine the verdict, for this reason.
    Unsupported(String),
}

/// A difference from an earlier version that the level forbids.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Violation {
    /// The version that the candidate was compared with.
    pub version: Version,
    /// The difference.
    pub finding: Finding,
    /// How to fix it, if a fix was found. At most 20 violations get one.
    pub hint: Option<String>,
}

impl Violation {
    fn new(Assessed { violation, message, hint, .. }: Assessed) -> Violation {
        let finding = Finding {
            difference: violation.difference,
            direction: violation.direction,
            message: render::for_resource(&message),
        };
        Violation { version: violation.version, finding, hint: hint.as_ref().map(render::for_resource) }
    }
}

/// The result of [`Engine::diff`](super::Engine::diff).
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Diff {
    /// The differences, in the registry's order.
    pub findings: Vec<Finding>,
    /// Whether the registry's non-breaking differences vary between runs, because it can match JSON Schema branches in
    /// several ways.
    pub is_nondeterministic: bool,
}

impl Diff {
    pub(super) fn new(comparison: Comparison, direction: Direction) -> Diff {
        let findings = comparison.differences.into_iter().map(|difference| {
            let message = formats::render_against(&difference, direction, "the old schema");
            Finding { difference, direction, message }
        });
        Diff { findings: findings.collect(), is_nondeterministic: comparison.is_nondeterministic }
    }

    /// Whether the registry accepts every difference.
    pub fn is_compatible(&self) -> bool {
        !self.findings.iter().any(Finding::is_breaking)
    }
}

/// One difference between an old and a new schema, as the registry's checker sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    difference: finding::Finding,
    direction: Direction,
    message: String,
}

impl Finding {
    /// The registry's rule that found it.
    pub fn rule(&self) -> Rule {
        self.difference.rule
    }

    /// The path to it, in the registry's notation.
    pub fn path(&self) -> &str {
        &self.difference.path
    }

    /// The direction in which the schemas were compared.
    pub fn direction(&self) -> Direction {
        self.direction
    }

    /// Whether the registry rejects it in that direction.
    pub fn is_breaking(&self) -> bool {
        self.difference.breaks
    }

    /// Whether another finding has the same cause. The operator omits duplicates from a status.
    pub fn is_duplicate(&self) -> bool {
        self.difference.is_duplicate()
    }

    /// A one-line explanation. Its wording may change between releases.
    pub fn message(&self) -> &str {
        &self.message
    }
}

/// Returns the source location of each finding between `old` and `new`. One inside a referenced schema has none.
pub fn locate_findings<'a>(
    findings: impl IntoIterator<Item = &'a Finding>,
    old: SchemaText<'_>,
    new: SchemaText<'_>,
) -> Vec<Option<Located>> {
    let differences: Vec<_> = findings.into_iter().map(|finding| (finding.direction, &finding.difference)).collect();
    locate_all(new.schema_type, old.text, new.text, &differences)
}
