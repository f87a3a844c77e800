//! What validation, and then the base or the registry, say about one resource by itself.

use super::diagnostic::Diagnostic;
use super::verdict::{Action, WantedExample};
use crate::api::{BrokenConsumer, Level};
use crate::findings::Remedy;
use crate::findings::Sentence;
use crate::gate::compare::fingerprints::Fingerprints;
use crate::gate::decide::diagnostic::FindingCode;
use crate::gate::facts::resource::Loosening;
use crate::reconcile::interface::LookupProblem;

#[derive(Default)]
pub struct Assessment {
    pub action: Action,
    pub summary: Sentence,
    /// The findings of validation.
    pub problems: Vec<Diagnostic>,
    /// The findings of the comparison.
    pub findings: Vec<Diagnostic>,
    /// The structural diff.
    pub changes: Vec<String>,
    /// Whether its own text is that of the latest version, so that only its references change it.
    pub has_same_text: bool,
    pub examples: Vec<WantedExample>,
    /// The change that an override would have to name, if one could help.
    pub override_for: Option<Fingerprints>,
    /// The same for the break of a reverted text, with the level that it breaks.
    pub override_of_reverted: Option<(Level, Fingerprints)>,
    pub broken_consumers: Vec<BrokenConsumer>,
    /// Whether its level, a loss or a consumer rejects it.
    pub is_incompatible: bool,
    pub is_blocked_by_policy: bool,
    /// The level that the change breaks, whether or not an override permits that.
    pub broken_level: Option<Level>,
    /// Whether the registry is known to take an override without a write of the level.
    pub is_override_forced: bool,
    /// Whether it was compared at BACKWARD only because nothing names a level.
    pub is_level_assumed: bool,
    /// Whether its schema is an Avro union.
    pub is_union: bool,
    pub loosenings: Vec<Loosening>,
    /// Why producers may not find their version, if a registry has shown that.
    pub obstacles: Option<Vec<LookupProblem>>,
    pub correction: Option<Correction>,
    /// Whether it is a valid consumer that would not be Ready.
    pub is_unready: bool,
    /// Whether it is a consumer that only a registry could check completely.
    pub needs_registry: bool,
}

/// What follows if the registry has rejected a commit of the base.
pub enum Correction {
    /// The change would then pass. These remedies say how to acknowledge that commit.
    Passes(Vec<Remedy>),
    /// The change would then have these violations.
    Breaks(Vec<Diagnostic>),
}

impl Assessment {
    pub fn all_findings(&self) -> impl Iterator<Item = &Diagnostic> {
        self.problems.iter().chain(&self.findings)
    }

    pub fn has_finding(&self, code: impl Into<FindingCode>) -> bool {
        let code = code.into();
        self.all_findings().any(|finding| finding.code == code)
    }

    pub fn loses_data(&self) -> bool {
        self.findings.iter().any(|finding| finding.loss.is_some())
    }

    /// Whether it is stopped for another reason than an incompatibility: it is malformed, a policy or an access rule
    /// blocks it, or it has no verdict.
    pub fn is_invalid(&self) -> bool {
        self.action.stops() && !self.is_incompatible
    }

    /// The hint for a commit that may be acknowledged, unless a loss of this change has to be acknowledged first.
    pub fn offered_correction(&self) -> Option<&[Remedy]> {
        match &self.correction {
            Some(Correction::Passes(hint)) if !self.loses_data() => Some(hint),
            _ => None,
        }
    }
}
