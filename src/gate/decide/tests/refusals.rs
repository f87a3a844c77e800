//! What `apply` refuses, and of which refusals `check` warns.

use super::{apply, assert_rows, file, manifest, predict, registry, row, schema};
use crate::codes::Code;
use crate::gate::decide::diagnostic::Diagnostic;
use crate::gate::decide::refusals::{self, Refusal};
use crate::gate::decide::unit::decide;
use crate::gate::facts::fail_on::Selector;
use crate::gate::facts::pipeline::Stage;
use crate::gate::facts::selection::Selection;
use crate::gate::facts::unchecked::UnrenderedFile;
use crate::gate::facts::unit::Facts;
use crate::reconcile::interface::ExpectedAction;
use crate::repository::formats::pinpoint::Location;

const INT: &str = r#""int""#;

/// The names of the variants, separated by spaces.
fn names(all: &[Refusal]) -> String {
    let name = |refusal: &Refusal| {
        let text = match refusal {
            Refusal::Input(problem) => format!("{problem:?}"),
            Refusal::Change(_, problem) => format!("{problem:?}"),
            Refusal::Run(problem) => format!("{problem:?}"),
            Refusal::FailedReport => "FailedReport".to_owned(),
        };
        text.chars().take_while(char::is_ascii_alphabetic).collect::<String>()
    };
    Vec::from_iter(all.iter().map(name)).join(" ")
}

fn plan(facts: &mut Facts<'_>) {
    apply(facts, Stage::Planned);
}

#[test]
#[rustfmt::skip]
fn apply_refuses() {
    let (int, orders) = (schema("a", "int", ""), [file("orders-value.avsc", INT)]);
    let global = |folder: &str, level: &str| {
        let project = file(&format!("{folder}/registrar.yaml"), &format!("{{include: [.], globalCompatibility: {level}}}"));
        [project, file(&format!("{folder}/{folder}-value.avsc"), INT)]
    };
    let paused = |name: &str| schema(&format!("{name}, annotations: {{schemaregistrar.dev/paused: 'true'}}"), "int", "");
    let importer = schema("b", "int", "references: [{name: a, schemaRef: {name: a}}]");
    let rows = [
        // The files alone.
        row("all is well", &[], &orders, "").with(plan),
        row("no file", &[], &[], "NothingFound").with(plan),
        row("paused", &[], &[paused("a")], "AllSkipped NeededResource").with(plan),
        row("two registries", &[], &[int.clone(), schema("b", "int", "registryRef: {name: eu}")], "SeveralRegistries").with(plan),
        row("two global levels", &[], &[global("a", "FULL"), global("b", "NONE")].concat(), "SeveralGlobalLevels").with(plan),
        row("variable in the subject", &[], &[schema("a", "int", "subject: '${TEAM}.a'")], "UnfilledVariable").with(plan),
        row("observed registry", &[], &[int.clone(), registry("management: Observe")], "RegistryNotWritten").with(plan),

        // One change.
        row("unnamed subject", &[], &[file("Order.avsc", INT)], "UnnamedSubject").with(plan),
        row("unnamed subject exists", &[file("Order.avsc", INT)], &[file("Order.avsc", INT)], "").with(plan),

        // The run.
        row("rejected", std::slice::from_ref(&int), &[schema("a", "string", "")], "FailedReport").with(plan),
        row("warning", &[], &orders, "").with(warn),
        row("selected warning", &[], &orders, "FailedReport").with(|facts| {
            warn(facts);
            facts.fail_on.flags = &[Selector::Code(Code::EarlierVersion)];
        }),
        row("needs a paused Schema", &[], &[paused("a"), importer], "NeededResource").with(plan),
        row("no tags", &[], &orders, "UnknownReleases").with(|facts| apply(facts, Stage::Planned).unknown_releases = Some("why".into())),
    ];
    assert_rows(&rows, |facts| names(&decide(facts).refusals));
}

fn warn(facts: &mut Facts<'_>) {
    predict(facts, ExpectedAction::Create).earlier_version = Some("why".into());
    plan(facts);
}

#[test]
fn apply_refuses_what_is_gathered_before_and_after_its_plan() {
    let skipped = Diagnostic::warning(Code::FileSkipped, "why", Location::start_of("a"));
    let other = Diagnostic::warning(Code::NotDeployed, "why", Location::start_of("a"));
    assert_eq!(names(&refusals::before_writing(&[skipped, other], Some("why".into()))), "UncheckedPart DataLoss");

    let unrendered = [UnrenderedFile::ChangesResources("kustomization.yaml".into())];
    let rows = [row("overlay", &[], &[schema("a", "int", "")], "Unrendered")];
    assert_rows(&rows, |facts| names(&refusals::of_files(&Selection::of(facts.head, None), &unrendered)));
}

/// Each row expects the start of each message.
#[test]
#[rustfmt::skip]
fn check_warns_of_a_refusal() {
    let int = [schema("a", "int", "")];
    let read_only = [int[0].clone(), manifest("SubjectConfig", "a", "mode: READONLY")];
    let unnamed = [file("Order.avsc", INT)];
    let rows = [
        row("named subject", &[], &[file("orders-value.avsc", INT)], ""),
        row("unnamed subject", &[], &unnamed, "apply would refuse this file"),
        row("unnamed subject for the operator", &[], &unnamed, "").with(|facts| facts.surroundings.has_cluster = true),
        row("override without a level", &int, &int, "apply would refuse this override").with(override_a_break),
        row("override with a level", &int, &[schema("a", "int", "compatibility: FULL")], "").with(override_a_break),
        row("read-only", &[], &read_only, "declares the mode READONLY"),
        row("read-only for the operator", &[], &read_only, "declares the mode READONLY").with(|facts| facts.surroundings.has_cluster = true),
    ];
    assert_rows(&rows, |facts| {
        let decision = decide(facts);
        let warnings = decision.all().flat_map(|verdict| &verdict.findings).filter(|finding| finding.code == Code::ApplyWouldRefuse);
        let messages: Vec<_> = warnings.map(|warning| warning.message.words()).collect();
        let without_file = messages.iter().filter_map(|message| message.rsplit(".yaml ").next());
        without_file.filter_map(|message| message.split([':', ';', ',']).next()).collect()
    });
}

fn override_a_break(facts: &mut Facts<'_>) {
    predict(facts, ExpectedAction::Update).broken_level = Some(crate::api::Level::Backward);
}
