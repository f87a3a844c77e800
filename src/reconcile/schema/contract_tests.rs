use rstest::rstest;

use super::*;

fn contract(value: Value) -> Contract {
    value.as_object().unwrap().clone()
}

fn encrypt(params: Value) -> Value {
    json!({"name": "e", "type": "ENCRYPT", "params": params})
}

fn stored() -> Contract {
    let params = json!({"encrypt.kms.key.id": "arn:k", "encrypt.kek.name": "k", "encrypt.kms.type": "aws-kms"});
    contract(json!({
        "metadata": {"properties": {"a": "1", "team": "x"}, "tags": {"id": ["A", "B"]}},
        "ruleSet": {
            "domainRules": [{"name": "r", "disabled": false}, {"name": "s"}],
            "encodingRules": [encrypt(params)],
        },
    }))
}

fn settings(all: Value) -> Settings {
    serde_json::from_value(all).unwrap()
}

/// Missing, changed and extra entries are marked -, ~ and +.
fn marked(difference: &Difference) -> String {
    let all = [('-', &difference.missing), ('~', &difference.changed), ('+', &difference.extra)];
    let names = all.iter().flat_map(|(mark, all)| all.iter().map(move |entry| format!("{mark}{}", entry.name)));
    names.collect::<Vec<_>>().join(" ")
}

#[rstest]
#[case::unset(json!({}), "")]
#[case::cleared(json!({"metadata": {}}), "+a +id")]
#[case::unset_part(json!({"metadata": {"properties": {"a": "1", "team": "x"}}}), "")]
#[case::default_is_merged(json!({"metadata": {"properties": {"a": "1"}}}), "")]
#[case::removed_property(json!({"metadata": {"properties": {"team": "x"}}}), "+a")]
#[case::added_and_changed(json!({"metadata": {"properties": {"a": "2", "b": "1"}}}), "-b ~a")]
#[case::empty_part(json!({"metadata": {"tags": {}}}), "+id")]
#[case::order_of_tags(json!({"metadata": {"tags": {"id": ["B", "A"]}}}), "")]
#[case::default_tags_are_replaced(json!({"metadata": {"tags": {"id": ["A"]}}}), "~id")]
#[case::sensitive(json!({"metadata": {"sensitive": ["a"]}}), "-a")]
#[case::rules(json!({"ruleSet": {"domainRules": [{"name": "r"}, {"name": "s"}]}}), "")]
#[case::order_of_rules(json!({"ruleSet": {"domainRules": [{"name": "s"}, {"name": "r"}]}}), "~r")]
#[case::derived_params(json!({"ruleSet": {"encodingRules": [encrypt(json!({"encrypt.kms.key.id": "arn:k"}))]}}), "")]
#[case::declared_kek(
    json!({"ruleSet": {"encodingRules": [encrypt(json!({"encrypt.kms.key.id": "arn:k", "encrypt.kek.name": "o"}))]}}),
    "~e"
)]
fn only_declared_parts_of_a_contract_are_compared(#[case] declared: Value, #[case] expected: &str) {
    let defaults = json!({"defaultMetadata": {"properties": {"team": "x"}, "tags": {"id": ["B"]}}});
    assert_eq!(marked(&Difference::of(&contract(declared), &stored(), &settings(defaults))), expected);
}

#[test]
fn property_set_by_override_metadata_is_not_compared() {
    let declared = contract(json!({"metadata": {"properties": {"a": "2", "team": "x"}}}));
    let overrides = settings(json!({"overrideMetadata": {"properties": {"a": "3"}}}));
    assert!(Difference::of(&declared, &stored(), &overrides).is_empty());
}

#[test]
fn property_from_an_earlier_default_metadata_value_can_be_ignored() {
    let declared = contract(json!({"metadata": {"properties": {"a": "1"}}}));
    let defaults = settings(json!({"defaultMetadata": {"properties": {"team": "y"}}}));
    let mut difference = Difference::of(&declared, &stored(), &defaults);
    assert_eq!(marked(&difference), "+team");
    difference.ignore_outdated_settings(&defaults);
    assert!(difference.is_empty());
}

#[test]
fn difference_since_a_base_contains_only_external_changes() {
    let base = contract(json!({"metadata": {"properties": {"a": "0", "gone": "1", "team": "x"}}}));
    let declared = json!({"metadata": {"properties": {"a": "0", "gone": "1", "new": "1"}, "tags": {"k": ["K"]}}});
    let difference = Difference::of(&contract(declared), &stored(), &Settings::new());
    assert_eq!(marked(&difference.since(&base)), "-gone ~a +id");
}

#[rstest]
#[case::never_declared(json!({"a": "2"}), json!({"a": "1"}), json!({"a": "2", "team": "x"}))]
#[case::removed_by_an_edit(json!({"a": "2"}), json!({"a": "1", "team": "x"}), json!({"a": "2"}))]
#[case::cleared(json!({}), json!({"a": "1"}), json!({}))]
fn the_next_version_keeps_undeclared_entries(
    #[case] properties: Value,
    #[case] before: Value,
    #[case] expected: Value,
) {
    let declared = contract(json!({"metadata": {"properties": properties}}));
    let before = record(&contract(json!({"metadata": {"properties": before}}))).unwrap();
    let kept = inherited(undeclared(&declared, &stored(), &Settings::new()), &stored(), &before);
    let expected = json!({"metadata": {"properties": expected, "tags": {"id": ["A", "B"]}}});
    assert_eq!(completed(&declared, &stored(), &kept), contract(expected));
}
