//! Reports the settings that the change no longer declares: their reset, or that they stay.

use std::collections::HashMap;
use std::rc::Rc;

use super::case::Case;
use super::diagnostic::Diagnostic;
use super::finishing::Finishing;
use super::reader;
use super::verdict::{Action, AppliedState, Verdict};
use crate::codes::Code;
use crate::findings::Phrase;
use crate::findings::Sentence;
use crate::gate::facts::pipeline::Stage;
use crate::gate::facts::settings::{Reset, ResetEffect};
use crate::gate::facts::unit::Facts;
use crate::repository::resources::resource::{Resource, ResourceId};

/// The resets of a unit, by the resource on which they are reported.
pub struct Resets<'a> {
    unit: &'a Facts<'a>,
    by_resource: HashMap<ResourceId, Vec<&'a Reset>>,
    /// The deleted resources that get a verdict only for their resets.
    deleted: Vec<&'a Rc<Resource>>,
}

/// The resets that are reported on one resource.
#[derive(Clone, Copy)]
pub struct ResetsOn<'a> {
    all: &'a [&'a Reset],
    is_written: bool,
}

fn is_on(reset: &Reset, resource: &Resource) -> bool {
    reset.setting.resource.kind == resource.kind && reset.setting.resource.key == resource.key
}

/// Whether the registry has shown what stays in force, which replaces the warnings that the files suggest.
pub fn is_known_from_registry(case: &Case<'_>) -> bool {
    case.unit.resets.iter().any(|reset| reset.effect.is_certain && is_on(reset, case.resource()))
}

impl<'a> Resets<'a> {
    pub fn of(unit: &'a Facts<'a>, cases: &[Case<'a>]) -> Resets<'a> {
        let mut resets = Resets { unit, by_resource: HashMap::new(), deleted: Vec::new() };
        for reset in &unit.resets {
            let ResetEffect { changes, advice, .. } = &reset.effect;
            let mut with_verdict = cases.iter().map(Case::resource).chain(resets.deleted.iter().copied());
            // A removed resource can carry a warning, but no write.
            let mut removed =
                unit.removals.iter().filter(|old| !old.is_renamed && changes.is_empty()).map(|old| &old.resource);
            let resource = match with_verdict
                .find(|resource| is_on(reset, resource))
                .or_else(|| removed.find(|resource| is_on(reset, resource)))
            {
                Some(resource) => resource,
                None if changes.is_empty() && advice.is_empty() => continue,
                None => {
                    resets.deleted.push(&reset.setting.resource);
                    &reset.setting.resource
                }
            };
            resets.by_resource.entry(resource.id).or_default().push(reset);
        }
        resets
    }

    pub fn on(&self, resource: ResourceId) -> ResetsOn<'_> {
        let is_written = self
            .unit
            .pipeline
            .as_ref()
            .is_some_and(|pipeline| matches!(pipeline.stage, Stage::Stopped | Stage::Written(_)));
        ResetsOn { all: self.by_resource.get(&resource).map_or(&[], Vec::as_slice), is_written }
    }

    /// Whether a deleted resource has a verdict of its own for its resets.
    pub fn has_own_verdict(&self, resource: &Resource) -> bool {
        self.deleted.iter().any(|deleted| deleted.id == resource.id)
    }

    pub fn verdicts_of_deleted(&self, finishing: &Finishing<'_>) -> Vec<(Rc<Resource>, Verdict)> {
        let verdict = |resource: &&Rc<Resource>| {
            let resets = self.on(resource.id);
            let subject = self.unit.head.sets[0].catalog.subject_of(resource).and_then(Result::ok);
            let (action, summary, applied) = resets.result(Action::Valid, None).unwrap_or_default();
            let reader = reader::of_resource(self.unit, resource);
            let warnings = resets.warnings(resource).into_iter().map(|warning| Diagnostic { reader, ..warning });
            let verdict = Verdict {
                action,
                summary,
                changes: resets.changes(),
                writes: resets.changes(),
                findings: finishing.of_resource(resource, subject.as_deref(), warnings),
                applied,
                ..Verdict::about(resource, subject.as_ref())
            };
            (Rc::clone(resource), verdict)
        };
        self.deleted.iter().map(verdict).collect()
    }
}

impl ResetsOn<'_> {
    pub fn changes(self) -> Vec<String> {
        self.all.iter().flat_map(|reset| &reset.effect.changes).cloned().collect()
    }

    pub fn warnings(self, resource: &Resource) -> Vec<Diagnostic> {
        let mut warnings = Vec::new();
        for Reset { setting, effect } in self.all {
            let hint = if setting.needs_global_flag { ", or run apply with --global" } else { "" };
            // In the plan, `--fail-on` would keep the looser level in force.
            let doubt = effect.doubt_about_level.iter().filter(|_| self.is_written);
            let doubt = doubt.map(|doubt| (Code::LevelReset, doubt.to_sentence()));
            for (code, message) in effect.advice.iter().map(|advice| (advice.code, advice.message())).chain(doubt) {
                warnings.push(Diagnostic::warning(code, message + hint, resource.document.locate_field("/spec")));
            }
        }
        warnings
    }

    /// The action, the summary and the state of a resource whose only write is a reset.
    pub fn result(
        self,
        action: Action,
        applied: Option<AppliedState>,
    ) -> Option<(Action, Sentence, Option<AppliedState>)> {
        if !matches!(action, Action::Valid | Action::Unchanged)
            || self.all.iter().all(|reset| reset.effect.changes.is_empty())
        {
            return None;
        }
        if !self.is_written {
            return Some((Action::Update, "would reset what is no longer declared".into(), applied));
        }
        let (version, id) = applied.map_or((None, None), |applied| (applied.version, applied.id));
        Some((
            Action::Update,
            "reset what is no longer declared".into(),
            Some(AppliedState { written: true, version, id }),
        ))
    }
}
