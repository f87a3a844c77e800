//! The action and the codes of each resource.

use std::collections::HashSet;

use super::{File, Row, apply, assert_rows, file, manifest, predict, project, registry, row, schema};
use crate::api::Level;
use crate::codes::Code;
use crate::gate::decide::case::Case;
use crate::gate::decide::unit::decide;
use crate::gate::decide::verdict::Verdict;
use crate::gate::decide::{assess, exceptions, findings};
use crate::gate::facts::pipeline::{Hindrance, Stage, Writes};
use crate::gate::facts::unit::{Command, Facts, UnitEnvironment};
use crate::reconcile::interface::{ApplyResult, ExpectedAction, JobOutcome, LevelChange, Registration};
use crate::repository::past::schema_past::SuspectCommit;

const LOOSENING: LevelChange = LevelChange { from: Level::Full, to: Level::None, was_inherited: false };

#[rustfmt::skip]
fn rows() -> Vec<Row> {
    let [int, long, string] = ["int", "long", "string"].map(|primitive| [schema("a", primitive, "")]);
    let at = |level: &str| [schema("a", "int", &format!("compatibility: {level}"))];
    let config = |spec: &str| manifest("SubjectConfig", "a", spec);
    let with_int = |other: File| [int[0].clone(), other];
    let with_long = |other: File| [long[0].clone(), other];
    let reader = |name: &str, primitive: &str| manifest("SchemaConsumer", name, &format!(r#"subject: a, schema: '"{primitive}"'"#));
    let ruled = |path: &str, subject: &str| [project(&format!("rules: [{{files: a/x.avsc, subject: {subject}}}]")), file(path, r#""int""#)];
    vec![
        // The assessment.
        row("new", &[], &int, "a Create"),
        row("same", &int, &int, "a Unchanged"),
        row("compatible", &int, &long, "a Update"),
        row("incompatible", &int, &string, "a Rejected TYPE_MISMATCH"),
        row("invalid text", &[], &[schema("a", "integer", "")], "a Rejected InvalidSchema"),
        row("unknown field", &[], &[schema("a", "int", "colour: red")], "a Rejected InvalidResource"),
        row("edited subject", &int, &[schema("a", "int", "subject: b")], "a Rejected InvalidSubject SubjectChanged"),
        row("blocking consumer", &with_int(reader("c", "int")), &with_long(reader("c", "int")), "a Rejected BreaksConsumers; c Valid"),
        row("new consumer that cannot read", &int, &with_int(reader("c", "string")), "a Unchanged; c Rejected Unreadable"),
        row("no answer of the registry", &int, &long, "a Unknown Planned").with(|facts| _ = predict(facts, ExpectedAction::Unknown)),
        row("removed", &int, &[], "a Remove"),
        row("renamed with a deletion policy", &[schema("a", "int", "subject: s, deletionPolicy: HardDelete")], &[schema("b", "int", "subject: s")], "b Unchanged SubjectDeleted"),
        row("removed with its subject", &[schema("a", "int", "deletionPolicy: SoftDelete")], &[], "a Remove SubjectDeleted"),

        // The exceptions.
        row("written", &int, &long, "a Update VerdictsDiffer").with(write_with_advice),
        row("not written", &int, &long, "a Unknown").with(|facts| _ = apply(facts, Stage::Written(Box::default()))),
        row("left its rule", &ruled("a/x.avsc", "x-value"), &ruled("b/x.avsc", "x-value"), "b/x.avsc Rejected InvalidSubject; x-value Remove"),
        row("outdated level", &[], &[config("compatibility: NONE")], "a Rejected NotLatest").with(loosen_beside_a_foreign_version),
        row("old consumer that cannot read", &with_int(reader("c", "string")), &with_int(reader("c", "string")), "a Unchanged; c Valid ConsumerNotReady"),
        row("new consumer of a changed part", &[project(""), money(8), order("Money")], &[project("compatibility: FULL"), money(9), order("Money"), reader_of_money()], "c Rejected Unreadable; order-value Rejected FIXED_SIZE_MISMATCH FIXED_SIZE_MISMATCH"),
        row("undeclared file in a plan", &int, &with_int(file("b.avsc", r#""long""#)), "a Unchanged; b.avsc Valid").with(|facts| facts.command = Command::Plan),
        row("invalid before", &[schema("a", "int", "colour: red")], &[schema("a", "int", "colour: red")], "a Unchanged AlreadyInvalid"),
        row("rules invalid before", &with_int(config("compatibilty: FULL")), &with_long(config("compatibilty: FULL")), "a Unknown NotChecked; a Unchanged AlreadyInvalid"),

        // Levels.
        row("looser Schema", &at("FULL"), &at("NONE"), "a Unchanged LevelLoosened"),
        row("stricter Schema", &at("BACKWARD"), &at("FULL"), "a Unchanged"),
        row("looser SubjectConfig", &[config("compatibility: FULL")], &[config("compatibility: NONE")], "a Valid LevelLoosened"),
        row("entry that loosens", &[registry("")], &[registry("levels: [{subjects: ['a*'], compatibility: NONE, loosen: true}]")], "default Valid LevelLoosened"),
        row("looser than in the registry", &[], &[config("compatibility: NONE")], "a Update LevelLoosened").with(loosen),
        row("level no longer declared", &at("FULL"), &int, "a Unchanged LevelRetained"),
        row("policy no longer declared", &with_int(config("compatibilityPolicy: LENIENT, deletionPolicy: Retain")), &int, "a Unchanged LevelRetained; a Remove"),
        row("level is a variable", &int, &long, "a Update FileSkipped").marked(|source| source.has_unknown_level = true),
        row("level of another cluster", &int, &with_long(config("compatibility: FULL")), "a Rejected TYPE_MISMATCH LevelAssumed; a Valid").marked(|source| source.may_not_apply = true),
        row("break of a rejected commit", &with_int(schema("b", "string", "")), &with_long(schema("b", "string", "")), "a Update DraftInHistory; b Unchanged").with(suspect_the_base),

        // Subjects.
        row("rule names another subject", &ruled("a/x.avsc", "x-value"), &ruled("a/x.avsc", "y-value"), "y-value Create SubjectChanged; x-value Remove"),
        row("part loses its user", &[project(""), money(8), order("Money")], &[project(""), money(8), order("int")], "Money.avsc Unchanged SubjectChanged; order-value Rejected TYPE_MISMATCH"),
        row("renamed and edited", &int, &[schema("b", "long", "subject: a")], "b Update NotAdopted"),
        row("other copy of a subject", &[schema("b", "string", "")], &with_int(schema("b", "string", "")), "a Create SubjectShared; b Unchanged").with(share_the_subject),
        row("copy taken for an environment", &[schema("b", "string", "")], &with_int(schema("b", "string", "")), "a Create SubjectShared FileSkipped; b Unchanged").with(|facts| {
            share_the_subject(facts);
            facts.environment = Some(UnitEnvironment { name: "dev", is_guessed_from_copies: true });
        }),
        row("name prefix in an overlay", &int, &[(int[0].0.clone(), schema("dev-a", "int", "").1)], "dev-a Create SubjectChanged; a Remove").with(|facts| {
            facts.pasts[0].predecessors.clear();
            facts.environment = Some(UnitEnvironment { name: "dev", is_guessed_from_copies: false });
        }),

        // Deployment.
        row("not listed", &[], &int, "a Create NotDeployed").with(|facts| facts.resources[0].deployment.unlisted_manifest = Some("a.yaml".into())),
        row("variable in the text", &int, &long, "a Update TextSubstituted").marked(|source| source.damaged_by_flux = Some("${x}".into())),
        row("too large for kubectl", &[], &[manifest("Schema", "a", &format!(r#"schema: '{{"type": "int", "doc": "{}"}}'"#, "x".repeat(270_000)))], "a Create NotDeployed"),
        row("forced", &[], &[schema("a, annotations: {kustomize.toolkit.fluxcd.io/force: enabled}", "int", "deletionPolicy: SoftDelete")], "a Create ForcedDeletion"),
        row("consumer of another namespace", &[], &consumer_of_another_namespace(), "default Valid; a Create; c Valid BlockNotAllowed"),
    ]
}

fn money(size: u8) -> File {
    file("Money.avsc", &format!(r#"{{"type": "fixed", "name": "Money", "size": {size}}}"#))
}

fn reader_of_money() -> File {
    manifest("SchemaConsumer", "c", &format!("subject: Money.avsc, schema: '{}'", money(8).1))
}

fn order(total: &str) -> File {
    let text = format!(r#"{{"type": "record", "name": "Order", "fields": [{{"name": "total", "type": "{total}"}}]}}"#);
    file("order-value.avsc", &text)
}

fn consumer_of_another_namespace() -> [File; 3] {
    let shared = "registryRef: {kind: ClusterSchemaRegistry, name: default}";
    let access = "access: [{namespaceSelector: {}, subjects: ['{namespace}.*']}]";
    [
        manifest("ClusterSchemaRegistry", "default", &format!("urls: ['http://registry.test'], {access}")),
        schema("a, namespace: shop", "int", &format!("subject: shop.a, {shared}")),
        manifest(
            "SchemaConsumer",
            "c, namespace: audit",
            &format!(r#"subject: shop.a, schema: '"int"', enforcement: Block, {shared}"#),
        ),
    ]
}

fn loosen(facts: &mut Facts<'_>) {
    predict(facts, ExpectedAction::Update).loosening = Some(LOOSENING);
}

fn loosen_beside_a_foreign_version(facts: &mut Facts<'_>) {
    loosen(facts);
    facts.resources[0].history.hindrance = Some(Hindrance::ForeignVersion(LOOSENING));
}

fn write_with_advice(facts: &mut Facts<'_>) {
    predict(facts, ExpectedAction::Update);
    let advice = vec![crate::findings::Warning::new(Code::VerdictsDiffer, "why")];
    let ending =
        JobOutcome::InSync(Box::new(Registration { version_and_id: Some((2, 7)), advice, ..Default::default() }));
    let (kind, key) = facts.resources[0].key().unwrap();
    let result = ApplyResult { kind, key: key.clone(), ending, levels: Vec::new(), registered: None };
    apply(facts, Stage::Written(Box::new(Writes { resources: [((kind, key), result)].into(), ..Writes::default() })));
}

/// The first Schema had the text of the second before its last commit.
fn suspect_the_base(facts: &mut Facts<'_>) {
    let [texts, before] = [0, 1].map(|index| facts.pasts[index].versions().to_vec());
    let (is_undone, is_shared, predates_project) = Default::default();
    facts.pasts[0].suspects =
        vec![SuspectCommit { hash: "1234abcd".into(), texts, before, is_undone, is_shared, predates_project }];
}

/// Another file declares the subject of the first Schema, with the text of the second.
fn share_the_subject(facts: &mut Facts<'_>) {
    facts.pasts[0].others = facts.pasts[1].versions().to_vec();
}

#[test]
fn each_resource_gets_its_action_and_its_findings() {
    let describe = |verdict: &Verdict| {
        // Each int that becomes a long gets that advice.
        let findings = verdict.findings.iter().filter(|finding| finding.code != Code::LatestClients);
        let codes: String = findings.map(|finding| format!(" {}", finding.code)).collect();
        format!("{} {:?}{codes}", verdict.name_in(""), verdict.action)
    };
    assert_rows(&rows(), |facts| Vec::from_iter(decide(facts).all().map(describe)).join("; "));
}

/// So deleting any rule fails a row.
#[test]
fn each_rule_applies_in_some_row() {
    let rules_of = |table: usize| (0..findings::TABLES[table].len()).map(move |rule| (table, rule));
    let mut idle: Vec<_> = (0..findings::TABLES.len()).flat_map(rules_of).collect();
    let mut kinds_of_exceptions = HashSet::new();
    for row in rows() {
        row.read(|unit| {
            let assessments = assess::all(unit);
            let cases = Case::all(unit, &assessments);
            for (case, exception) in cases.iter().zip(&exceptions::of_all(&cases)) {
                idle.retain(|(table, rule)| {
                    findings::TABLES[*table][*rule].apply(&Case { exception: exception.as_ref(), ..*case }).is_empty()
                });
                kinds_of_exceptions.extend(exception.as_ref().map(std::mem::discriminant));
            }
        });
    }
    assert!(idle.is_empty(), "add a row for the rules at these positions of findings::TABLES: {idle:?}");
    assert_eq!(kinds_of_exceptions.len(), exceptions::RULES.len(), "add a row for each rule of exceptions::RULES");
}
