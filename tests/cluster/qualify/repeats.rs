//! The behaviour tests that `make test-fakes` leaves out, because they would only repeat their first run.
//!
//! Each entry is the start of a name. A test that is not listed runs on every fake, and so do all with `ALL=1`.

/// The operator decides these from its resources alone. Other tests make the same kinds of request on every fake.
const INDEPENDENT_OF_DIALECT: &[&str] = &[
    "consumer_references::consumer_that_follows_",
    "consumer_references::edited_consumer_",
    "consumer_status::a_consumer_that_is_already_unreadable_",
    "consumers::a_blocking_consumer_does_not_keep_a_namespace_",
    "consumers::blocking_from_another_namespace_",
    "consumers::breaking_change_waits_",
    "consumers::change_that_breaks_a_warn_consumer_",
    "consumers::consumer_does_not_block_",
    "consumers::editing_a_consumers_config_map_",
    "consumers::order_of_a_schema_and_its_consumer_",
    "deletion::subject_claimed_in_another_namespace_",
    "naming::each_naming_strategy_",
    "ownership::older_",
    "ownership::the_owner_of_a_subject_",
    "plain_files::generated_resource_can_replace_",
    "references::latest_reference_waits_",
    "references::reference_cycle_",
    "references::rejected_dependency_",
    "unevaluated_consumers::change_stays_held_",
    "unevaluated_consumers::consumer_holds_",
    "unevaluated_consumers::held_change_",
    "unevaluated_consumers::invalid_consumer_",
    "unevaluated_consumers::schema_is_stalled_",
    "whole_registry::examples::the_examples_become_ready::case_4_staging",
    "whole_registry::examples::the_examples_become_ready::case_7_consumers",
];

pub fn is_repeat(test: &str) -> bool {
    if std::env::var("ALL").is_ok_and(|value| value == "1") {
        return false;
    }
    INDEPENDENT_OF_DIALECT.iter().any(|entry| matches(test, entry))
}

fn matches(test: &str, entry: &str) -> bool {
    test.trim_start_matches("behaviour::").starts_with(entry)
}

#[tokio::test]
async fn every_entry_names_a_test() {
    let tests = super::runner::behaviour_tests().await;
    for entry in INDEPENDENT_OF_DIALECT {
        assert!(tests.iter().any(|test| matches(test, entry)), "no behaviour test starts with {entry:?}");
    }
}
