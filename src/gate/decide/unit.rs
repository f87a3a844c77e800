//! Decides on all resources and files of one unit.

use std::collections::HashMap;
use std::path::PathBuf;
use std::rc::Rc;

use super::case::Case;
use super::diagnostic::Diagnostic;
use super::files::entry::FileEntry;
use super::finishing::Finishing;
use super::refusal_warnings::ApplyOutlook;
use super::refusals::Refusal;
use super::resets::{Resets, ResetsOn};
use super::shown::{DeclaredTexts, Omitted};
use super::verdict::{Action, Verdict};
use super::{assess, exceptions, files, findings, notes, offer, producers, reader, refusals, releases, removed, shown};
use crate::findings::Sentence;
use crate::gate::facts::fail_on::Selector;
use crate::gate::facts::unit::Facts;
use crate::gate::release_table::ReleaseTable;
use crate::repository::past::revision::PlacedSchema;
use crate::repository::resources::resource::Resource;

#[derive(Default)]
pub struct Decision {
    /// The name with which the report labels these results.
    pub environment: Option<String>,
    pub verdicts: Vec<(Rc<Resource>, Verdict)>,
    /// The resources that only the base has.
    pub removed: Vec<Verdict>,
    pub files: Vec<FileEntry>,
    pub notes: Vec<String>,
    /// None unless a pipeline's plan has looked the releases up.
    pub releases: Option<ReleaseTable>,
    /// Unless this is empty, `apply` writes nothing but the end of a looser setting.
    pub refusals: Vec<Refusal>,
    /// The shared types to which `apply` gives no subject.
    pub unneeded_parts: Vec<Rc<Resource>>,
}

/// A resource that gets a verdict, with the findings that depend on it alone.
struct Shown<'a> {
    case: Case<'a>,
    findings: Vec<Diagnostic>,
}

pub fn decide(unit: &Facts<'_>) -> Decision {
    let assessments = assess::all(unit);
    let assessed = Case::all(unit, &assessments);
    let exceptions = exceptions::of_all(&assessed);
    let all: Vec<_> = assessed
        .iter()
        .zip(&exceptions)
        .map(|(case, exception)| Case { exception: exception.as_ref(), ..*case })
        .collect();

    let (shown, unusable_files) = choose_shown(unit, &all);
    let cases: Vec<_> = shown.iter().map(|shown| shown.case).collect();
    let resets = Resets::of(unit, &cases);
    let mut for_apply = ApplyOutlook::of(unit, &cases);
    let (mut release_warnings, release_warnings_on_files) = releases::warnings(unit, &cases);
    let finishing = Finishing::of(unit, &cases);

    let failing_alone = exceptions::failing_alone(&all);
    let mut verdicts = Vec::new();
    for Shown { case, findings } in shown {
        let id = case.resource().id;
        let of_refusals = for_apply.warnings.remove(&id).unwrap_or_default();
        let of_releases = release_warnings.remove(&id).unwrap_or_default();
        let findings =
            [findings, of_refusals, resets.on(id).warnings(case.resource()), of_releases].into_iter().flatten();
        let findings = finishing.of_case(&case, findings, for_apply.may_be_used);
        let verdict = verdict(&case, findings, resets.on(id), for_apply.may_be_used);
        verdicts.push((case.resource().clone(), Verdict { fails_alone: failing_alone.contains(&id), ..verdict }));
    }
    verdicts.extend(resets.verdicts_of_deleted(&finishing));

    let decision = Decision {
        // A pipeline has one unit, which needs no label.
        environment: unit
            .environment
            .filter(|_| unit.pipeline.is_none())
            .map(|environment| environment.name.to_owned()),
        verdicts,
        removed: removed::verdicts(unit, &resets, &finishing),
        files: files::of_unit(unit, &cases, &unusable_files, release_warnings_on_files),
        notes: notes::of_unit(unit, &cases, for_apply.note),
        releases: unit.pipeline.as_ref().and_then(|pipeline| Some(pipeline.releases.as_ref()?.table.clone())),
        ..Decision::default()
    };
    let Some(pipeline) = &unit.pipeline else { return decision };

    let (unneeded, needed): (Vec<Case<'_>>, Vec<_>) = all.iter().partition(|case| shown::is_unneeded_part(case));
    let mut refusals = refusals::of_cases(unit, Some(pipeline.selection), &needed);
    refusals.extend(decision.fails(unit.fail_on.flags).then_some(Refusal::FailedReport));
    Decision { refusals, unneeded_parts: unneeded.iter().map(|case| case.resource().clone()).collect(), ..decision }
}

/// The resources that get a verdict, sorted by file. Also returns the files that are skipped, each with the reason.
fn choose_shown<'a>(unit: &Facts<'_>, all: &[Case<'a>]) -> (Vec<Shown<'a>>, HashMap<PathBuf, Sentence>) {
    let mut in_scope: Vec<_> = all.iter().copied().filter(shown::is_in_scope).collect();
    in_scope.sort_by_key(|case| &case.resource().source.path);
    let mut of_producers = producers::warnings(&in_scope);
    let declared = DeclaredTexts::new(unit);
    let (mut shown, mut unusable_files) = (Vec::new(), HashMap::new());
    for case in in_scope {
        let findings = [findings::of(&case), of_producers.remove(&case.resource().id).unwrap_or_default()].concat();
        match shown::why_omitted(&case, !findings.is_empty(), &declared) {
            None => shown.push(Shown { case, findings }),
            Some(Omitted::Unusable(Some(why))) => drop(unusable_files.insert(case.resource().source.path.clone(), why)),
            Some(Omitted::Unusable(None) | Omitted::Redundant) => {}
        }
    }
    (shown, unusable_files)
}

fn verdict(case: &Case<'_>, findings: Vec<Diagnostic>, resets: ResetsOn<'_>, may_use_apply: bool) -> Verdict {
    let Case { unit, facts, assessed, .. } = case;
    let written = case.written();
    let writes =
        [releases::steps(case), written.map(|written| written.lines.clone()).unwrap_or_default(), resets.changes()]
            .concat();
    let diff = if written.is_none_or(|written| written.keeps_diff) { &assessed.changes[..] } else { &[] };
    let applied = written.and_then(|written| written.applied);
    let (action, summary, applied) =
        resets.result(case.action(), applied).unwrap_or((case.action(), case.summary(), applied));
    Verdict {
        action,
        summary,
        reader: reader::of_resource(unit, case.resource()),
        changes: [diff, &writes].concat(),
        writes,
        referenced_subjects: case
            .placed()
            .filter(|_| !findings.is_empty())
            .map(PlacedSchema::referenced_subjects)
            .unwrap_or_default(),
        offer: offer::of(case, &findings, may_use_apply),
        findings,
        examples: assessed.examples.clone(),
        broken_consumers: assessed.broken_consumers.clone(),
        applied,
        has_same_text: assessed.has_same_text,
        broken_level: assessed.broken_level,
        is_level_assumed: assessed.is_level_assumed,
        is_union: assessed.is_union,
        is_incompatible: assessed.is_incompatible,
        ..Verdict::about(case.resource(), facts.subject.as_ref())
    }
}

impl Decision {
    /// Lists the Schemas of a deleted environment. `former` has its resources.
    pub fn of_removed_environment(name: &str, former: &Facts<'_>) -> Decision {
        let removed = removed::verdicts(former, &Resets::of(former, &[]), &Finishing::of(former, &[]));
        Decision { environment: Some(name.to_owned()), removed, ..Decision::default() }
    }

    /// For a run of `apply` that plans nothing, and only says which releases the registry has.
    pub fn of_releases(unit: &Facts<'_>) -> Decision {
        let table = unit.pipeline.as_ref().and_then(|pipeline| Some(pipeline.releases.as_ref()?.table.clone()));
        let (_, warnings) = releases::warnings(unit, &[]);
        let notes = table.iter().flat_map(ReleaseTable::notes).collect();
        Decision { files: files::with_findings(Vec::new(), warnings), notes, releases: table, ..Decision::default() }
    }

    /// The verdicts, and then those on the removed resources.
    pub fn all(&self) -> impl Iterator<Item = &Verdict> {
        self.verdicts.iter().map(|(_, verdict)| verdict).chain(&self.removed)
    }

    pub fn count_with_action(&self, action: Action) -> usize {
        self.all().filter(|verdict| verdict.action == action).count()
    }

    /// Whether a change is rejected or has no verdict, a file has an error, or `fail_on` selects a warning. A resource
    /// that fails alone does not count.
    fn fails(&self, fail_on: &[Selector]) -> bool {
        let verdicts = || self.all().filter(|verdict| !verdict.fails_alone);
        let of_resources = verdicts().flat_map(|verdict| &verdict.findings);
        let of_files = self.files.iter().flat_map(|file| &file.findings);
        verdicts().any(|verdict| verdict.action.stops())
            || of_resources.chain(of_files).any(|finding| finding.fails(fail_on))
    }
}
