//! Reports the parts of the input that no verdict covers.

use std::path::Path;

use super::diagnostic::Diagnostic;
use super::unit::{Decision, decide};
use super::verdict::{Action, Verdict};
use crate::codes::Code;
use crate::codes::Weight;
use crate::compat::model::finding_id::FindingId;
use crate::findings::Sentence;
use crate::findings::sentence;
use crate::gate::decide::diagnostic::FindingCode;
use crate::gate::facts::unchecked::{
    AffectedSchemas, FoundBreak, POSSIBLE_ENVIRONMENT_ADVICE, UncheckedInput, UncheckedPart,
};
use crate::reconcile::interface::Explained;
use crate::repository::formats::pinpoint::Location;
use crate::repository::paths;
use crate::repository::resources::kind::Kind;
use crate::repository::resources::resource::Resource;

/// The warnings that count as problems, because the change loses a level or a subject.
const LOSSES: [Code; 3] = [Code::LevelLoosened, Code::SubjectDeleted, Code::SubjectChanged];

/// The most specific findings come last, because a later one replaces an earlier `FileSkipped` for the same place.
pub fn findings(input: &UncheckedInput<'_>, judged: &[Decision]) -> Vec<Diagnostic> {
    let concerned = input
        .conditional_parts
        .iter()
        .filter(|conditional| judged.iter().any(|decision| is_concerned(&conditional.concern, decision)));
    let mut findings: Vec<_> =
        concerned.map(|conditional| &conditional.part).chain(input.unrendered).map(finding).collect();
    if judged.iter().any(|decision| decision.count_with_action(Action::Update) > 0) {
        findings.extend(input.unrendered_patches.iter().map(|kustomization| unrendered_patches(kustomization)));
    }
    findings.extend(
        input.possible_environments.iter().filter_map(|(unit, file)| possible_environment(&decide(unit), file, judged)),
    );
    findings.extend(input.unread.iter().map(finding));
    findings.extend(input.dropped_output.iter().map(|(resource, manifest)| dropped_output(resource, manifest)));
    findings
}

fn finding(UncheckedPart { location, why, found_break, has_schema_text }: &UncheckedPart) -> Diagnostic {
    let warning = |message: &Sentence| Diagnostic::warning(Code::FileSkipped, message, location.clone());
    match found_break {
        None if *has_schema_text => Diagnostic { weight: Weight::Fails, ..warning(why) },
        None => warning(why),
        Some(FoundBreak::Possible(id)) => warning(why).with_break(*id),
        Some(FoundBreak::Reverted) => {
            warning(&sentence!("{why}; this is a revert, which passes if the earlier text is registered", why))
        }
        Some(FoundBreak::OfSchema(Explained { rule, hint, .. })) => {
            Diagnostic::error(FindingCode::Violation(rule.clone()), why, location.clone()).with_remedies(hint.clone())
        }
    }
}

/// Whether a unit updates one of these Schemas.
fn is_concerned(schemas: &AffectedSchemas, decision: &Decision) -> bool {
    let mut updated = decision.all().filter(|verdict| verdict.kind == Kind::Schema && verdict.action == Action::Update);
    updated.any(|verdict| match schemas {
        AffectedSchemas::Any => true,
        AffectedSchemas::PlainFiles => verdict.is_plain,
        AffectedSchemas::InEnvironment(name) => decision.environment.as_ref() == Some(name),
        AffectedSchemas::NamedIn(text) => {
            verdict.subject.as_ref().is_some_and(|subject| text.contains(topic_of(subject)))
        }
    })
}

/// Strips a subject's context and suffix: `:.shop:orders-value` becomes `orders`.
fn topic_of(subject: &str) -> &str {
    let topic = subject.strip_suffix("-value").or(subject.strip_suffix("-key")).unwrap_or(subject);
    topic.rsplit(':').next().unwrap_or(topic)
}

fn unrendered_patches(kustomization: &Resource) -> Diagnostic {
    let message = "Flux applies these patches, but they are not checked; use --render and a path in this repository, or list this file under exclude in registrar.yaml";
    Diagnostic::warning(Code::FileSkipped, message, kustomization.document.locate_field("/spec/patches"))
}

/// The folder of such manifests looks like an environment of its own, because it has a kustomization.
fn dropped_output(resource: &Resource, manifest: &Path) -> Diagnostic {
    let message = format!(
        "this change takes this Schema out of its environments, so it will be pruned and get no more versions; \
         include {} again, or delete {}",
        paths::display(paths::parent(manifest)),
        resource.document.file_name()
    );
    Diagnostic::warning(Code::NotDeployed, message, Location::start_of(&paths::display(manifest)))
}

/// Warns of the first problem of an environment that may not be deployed, unless the `judged` ones share it. `file`
/// defines that environment. A break fails `check` until it is acknowledged.
fn possible_environment(own: &Decision, file: &Path, judged: &[Decision]) -> Option<Diagnostic> {
    let (verdict, problem) = own
        .all()
        .find_map(|verdict| Some((verdict, first_problem(verdict).filter(|_| !is_reported_in(judged, verdict))?)))?;
    let summary = if verdict.summary.is_empty() { Sentence::default() } else { sentence!(" ({})", verdict.summary) };
    let (environment, Verdict { kind, name, .. }) = (own.environment.as_deref().unwrap_or_default(), verdict);
    let why = sentence!(
        "environment {environment:?} is not checked; {POSSIBLE_ENVIRONMENT_ADVICE}; {kind} {name:?} has a problem \
         there{summary}: {}",
        problem.message,
        summary
    );
    // The engine has no id for the hold of a consumer, so the change itself names that.
    let id = problem.id.unwrap_or_else(|| FindingId::of(&[&problem.code, &verdict.name, &verdict.changes.join("\n")]));
    let found_break = verdict.is_incompatible.then_some(FoundBreak::Possible(id));
    Some(finding(&UncheckedPart { found_break, ..UncheckedPart::file(file, why) }))
}

fn first_problem(verdict: &Verdict) -> Option<&Diagnostic> {
    match verdict.action {
        Action::Rejected | Action::Unknown => verdict.findings.first(),
        _ => verdict.findings.iter().find(|finding| LOSSES.iter().any(|code| finding.code == *code)),
    }
}

/// Whether `judged` already shows a problem with the same change to the same file.
fn is_reported_in(judged: &[Decision], verdict: &Verdict) -> bool {
    judged.iter().flat_map(Decision::all).any(|other| {
        other.kind == verdict.kind
            && other.file == verdict.file
            && other.action == verdict.action
            && other.changes == verdict.changes
            && first_problem(other).is_some()
    })
}
