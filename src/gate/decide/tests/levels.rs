//! Which level judges a change, and which edits of a level are denied or get a warning.

use test_support::harness::workspace::{self, record};

use super::{File, assert_rows, file, manifest, registry, results, row};
use crate::codes::Code;
use crate::gate::facts::fail_on::Selector;
use crate::gate::facts::unit::Facts;

/// `metadata` is the name, and may go on with further fields.
fn order(metadata: &str, fields: &str, spec: &str) -> File {
    manifest("Schema", metadata, &format!("schema: {:?}, {spec}", record("Order", fields)))
}

fn entry(level: &str, loosen: bool) -> String {
    format!("levels: [{{subjects: ['ord*'], compatibility: {level}, loosen: {loosen}}}]")
}

/// The change removes a field, which BACKWARD accepts and FULL rejects.
#[test]
#[rustfmt::skip]
fn level_entries_are_edited_with_the_schema() {
    let own = |spec: &str| manifest("SchemaRegistry", "default, namespace: shop", &format!("urls: ['http://a'], {spec}"));
    let orders = |fields| order("orders, namespace: shop", fields, "");
    let config = manifest("SubjectConfig", "orders, namespace: shop", "compatibility: BACKWARD");
    let base = [orders("a:int b:int"), own(&entry("FULL", false))];
    let rows = [
        row("removed", &base, &[orders("a:int"), own("")], "orders Rejected error[READER_FIELD_MISSING_DEFAULT_VALUE] warning[LevelRetained]").saying("not FULL"),
        row("weakened", &base, &[orders("a:int"), own(&entry("NONE", false))], "orders Rejected error[READER_FIELD_MISSING_DEFAULT_VALUE] warning[LevelRetained]").saying("not FULL"),
        row("loosened", &base, &[orders("a:int"), own(&entry("NONE", true))], "orders Update warning[LatestClients] warning[LevelLoosened]; default Valid warning[LevelLoosened]").saying("even if their level is stricter"),
        row("SubjectConfig", &base, &[orders("a:int"), own(&entry("FULL", false)), config], "orders Update warning[LatestClients] warning[LevelLoosened]"),
    ];
    assert_rows(&rows, results);
}

#[test]
#[rustfmt::skip]
fn untouched_settings_apply_to_a_change() {
    let beside = |name, other: File, expected| row(name, &[order("orders", "a:int b:int", ""), other.clone()], &[order("orders", "a:int", ""), other], expected);
    let rows = [
        beside("misspelt level", registry(&entry("FUL", false)), "orders Unknown error[NotChecked]; default Unchanged old warning[AlreadyInvalid]"),
        beside("misspelt key", registry(&entry("FULL", false).replace("levels", "level")), "orders Unknown warning[LatestClients] error[NotChecked]; default Unchanged old warning[AlreadyInvalid]"),
        beside("read-only subject", manifest("SubjectConfig", "orders", "mode: READONLY"), "orders Update warning[LatestClients] warning[ApplyWouldRefuse]").saying("declares the mode READONLY"),
        beside("read-only registry", registry("global: {mode: READONLY}"), "orders Update warning[LatestClients] warning[ApplyWouldRefuse]").saying("declares the mode READONLY"),
    ];
    assert_rows(&rows, results);
}

#[test]
#[rustfmt::skip]
fn access_rule_denies_a_level_that_undercuts_another() {
    const MAIN: &str = "registryRef: {kind: ClusterSchemaRegistry, name: main}";
    const OPEN: &str = "access: [{namespaceSelector: {}}]";
    const GLOBAL: &str = "access: [{namespaceSelector: {}}], global: {compatibility: BACKWARD}";
    const LISTED: &str = "access: [{namespaceSelector: {}, allow: {levels: [NONE, FULL]}}]";
    let base = |spec: &str| vec![
        manifest("ClusterSchemaRegistry", "main", &format!("urls: ['http://a'], {spec}")),
        order("orders, namespace: shop", "id:int", &format!("compatibility: FULL, {MAIN}")),
    ];
    let with_config = |spec: &str, namespace: &str, level: &str| {
        let config = manifest("SubjectConfig", &format!("orders, namespace: {namespace}"), &format!("compatibility: {level}, {MAIN}"));
        [base(spec), vec![config]].concat()
    };
    let add = |name, spec, namespace, level, expected| row(name, &base(spec), &with_config(spec, namespace, level), expected);
    let rows = [
        add("below the global level", GLOBAL, "shop", "NONE", "orders Rejected error[AccessDenied]").saying("in allow.levels"),
        add("above the global level", GLOBAL, "shop", "FULL", ""),
        row("level is not edited", &with_config(GLOBAL, "shop", "NONE"), &with_config(GLOBAL, "shop", "NONE"), ""),
        add("below the Schema of another team", OPEN, "other", "BACKWARD", "orders Rejected error[AccessDenied]").saying("in allow.levels"),
        add("own subject", OPEN, "shop", "NONE", ""),
        add("listed", LISTED, "other", "NONE", ""),
    ];
    assert_rows(&rows, results);
}

#[test]
#[rustfmt::skip]
fn loosened_level_is_a_warning_with_the_old_verdict() {
    let at = |level: &str, fields| [file("a.yaml", &workspace::manifest("a", &format!("compatibility: {level}"), &record("Order", fields)))];
    let loosen = |name, fields, expected| row(name, &at("FULL", "id:string"), &at("NONE", fields), expected);
    let selected = |name, fields, expected| loosen(name, fields, expected).with(fail_on_loosening).saying("a.yaml:5:3: warning[LevelLoosened]");
    let rows = [
        loosen("unchanged", "id:string", "a Unchanged warning[LevelLoosened]").saying("from FULL to NONE; the schema itself is unchanged"),
        loosen("compatible", "id:string n:int=0", "a Update warning[LevelLoosened]").saying("this change is also FULL compatible"),
        loosen("breaking", "id:long", "a Update warning[LevelLoosened]").saying(r#"FULL would reject this change: field "id" changed from string to long"#),
        selected("unchanged and selected", "id:string", "a Unchanged failing warning[LevelLoosened]"),
        selected("compatible and selected", "id:string n:int=0", "a Update failing warning[LevelLoosened]"),
        selected("breaking and selected", "id:long", "a Update failing warning[LevelLoosened]"),
    ];
    assert_rows(&rows, results);
}

fn fail_on_loosening(facts: &mut Facts<'_>) {
    facts.fail_on.flags = &[Selector::Code(Code::LevelLoosened)];
}

#[test]
#[rustfmt::skip]
fn subject_config_that_loosens_its_level_is_advice() {
    let config = |level: &str| [manifest("SubjectConfig", "a", &format!("compatibility: {level}"))];
    let edit = |name, level, expected| {
        row(name, &config("BACKWARD"), &config(level), expected).with(|facts| facts.fail_on.flags = &[Selector::Advice])
    };
    let rows = [
        edit("to NONE", "NONE", "a Valid failing warning[LevelLoosened]"),
        edit("other direction", "FORWARD", "a Valid failing warning[LevelLoosened]"),
        edit("tightened", "FULL", ""),
    ];
    assert_rows(&rows, results);
}
