//! The client against a real Apicurio Registry, 3.3.3 and 3.0.9.

use std::time::Duration;

use rstest::rstest;
use schema_registrar::api::{Level, Mode, SchemaType};
use schema_registrar::registry::{
    Check, Client, Detection, GlobalSettings, Implementation, LevelInForce, LevelSource, Lookup, Placement, Register,
    RegistryError, SetLevel, Unknown,
};
use test_support::harness::{Registry, Release, Storage};

use crate::registry::support::*;

const NONE: GlobalSettings = GlobalSettings { level: Some(Level::None), mode: Mode::Readwrite };
/// A JSON Schema draft that Apicurio's checker cannot parse. It fails only when compared with an earlier version.
const DRAFT_2020: &str = r#"{"$schema":"https://json-schema.org/draft/2020-12/schema","type":"object"}"#;

/// A client that has probed the registry.
async fn connect(registry: &Registry) -> Client {
    let client = anonymous(config(&registry.url(), TIMEOUT));
    client.learn(&client.probe(Detection::Required).await.expect("facts"));
    client
}

#[rstest]
#[case::release_3_3_3(Release::V3_3_3)]
#[case::release_3_0_9(Release::V3_0_9)]
#[tokio::test]
async fn client_calls_work_against_real_apicurio(#[case] release: Release) {
    let registry = Registry::start("registry-calls", release, Storage::Memory).await;
    let client = connect(&registry).await;
    assert_product_is_detected(&client, release).await;
    assert_versions_are_registered_and_read(&client).await;
    assert_bad_schemas_are_rejected(&client).await;
    assert_mislabelled_text_is_rejected(&client).await;
    assert_levels_report_their_source(&client, release).await;
    assert_concurrent_level_writes_succeed_or_conflict(&client).await;
    assert_special_names_round_trip(&client).await;
    assert_bad_names_are_rejected(&client).await;
    assert_old_version_is_not_made_latest(&client).await;
    assert_outages_are_classified(&registry).await;
}

async fn assert_product_is_detected(client: &Client, release: Release) {
    let facts = client.probe(Detection::Required).await.expect("facts");
    assert_eq!(facts.implementation, Implementation::Apicurio);
    assert_eq!(facts.version, Some(release.to_string()));
    assert_eq!(facts.global, NONE);
    assert_eq!(client.global().await, Ok(NONE));
    assert_eq!(client.ping().await, Ok(()));
    assert!(!client.capabilities().make_latest && !client.capabilities().enforces_mode);
    assert_eq!(client.mode(&subject("x")).await.expect("an answer"), Mode::Readwrite);
}

async fn assert_versions_are_registered_and_read(client: &Client) {
    let orders = subject("orders-value");
    assert_eq!(client.latest(&orders).await, Ok(None));
    assert_eq!(client.versions(&orders).await, Ok(vec![]));
    assert_eq!(client.lookup(&orders, &avro(BARGE), false).await, Ok(Lookup::Absent));
    let check = client.check(&orders, &avro(BARGE), Level::Backward).await;
    assert_eq!(check, Ok(Check::Compatible), "nothing to compare with");

    assert_eq!(client.set_level(&orders, Level::Backward).await, Ok(SetLevel::Stored), "before the first version");
    let Ok(Register::Accepted { id }) = client.register(&orders, &avro(BARGE), Placement::Append).await else {
        panic!("not accepted")
    };
    let again = client.register(&orders, &avro(BARGE), Placement::Append).await;
    assert_eq!(again, Ok(Register::Accepted { id }));
    client.register(&orders, &avro(BARGE_TONS), Placement::Append).await.expect("an answer");
    assert_eq!(client.versions(&orders).await, Ok(vec![version(1), version(2)]));
    assert_eq!(client.lookup(&orders, &avro(BARGE), false).await, Ok(Lookup::Found(version(1))));
    assert_eq!(client.lookup(&orders, &avro(BARGE), true).await, Ok(Lookup::Found(version(1))));
    let first = client.version(&orders, version(1)).await.expect("an answer").expect("a version");
    assert_eq!((first.id, first.schema_type, &*first.text), (id, SchemaType::Avro, BARGE));
    assert_eq!(client.version(&orders, version(9)).await, Ok(None));
    assert_eq!(client.latest(&orders).await.expect("an answer").expect("a version").version, version(2));

    let check = client.check(&orders, &avro(BARGE_TONS), Level::Backward).await;
    assert_eq!(check, Ok(Check::Compatible));
    let other =
        r#"{"type":"record","name":"Barge","fields":[{"name":"hull","type":"int"},{"name":"crew","type":"int"}]}"#;
    let Ok(Check::Incompatible(rejection)) = client.check(&orders, &avro(other), Level::Backward).await else {
        panic!("compatible")
    };
    assert!(rejection.violations.is_empty(), "its check never says why");
    let Ok(Register::Incompatible(rejection)) = client.register(&orders, &avro(other), Placement::Append).await else {
        panic!("not refused")
    };
    assert_eq!(rejection.message, "Incompatible artifact: orders-value [AVRO], num of incompatible diffs: {2}");
    let mut reasons: Vec<_> = rejection
        .violations
        .iter()
        .map(|v| (v.rule.as_deref().unwrap_or_default(), v.path.as_deref().unwrap_or_default()))
        .collect();
    reasons.sort_unstable();
    assert_eq!(reasons, [("READER_FIELD_MISSING_DEFAULT_VALUE", "/fields/1"), ("TYPE_MISMATCH", "/fields/0/type")]);
    assert_eq!(client.versions(&orders).await.expect("an answer").len(), 2);
}

/// Apicurio auto-detects the schema type unless it is specified.
async fn assert_mislabelled_text_is_rejected(client: &Client) {
    let order = r#"{"$schema":"http://json-schema.org/draft-07/schema#","type":"object","properties":{}}"#;
    let proto = "syntax = \"proto3\"; message Order { int32 id = 1; }";
    // Try a new subject, and one that has a version but no level of its own.
    let known = subject("typed-value");
    client.register(&known, &avro(BARGE), Placement::Append).await.expect("an answer");
    for subject in [subject("untyped-value"), known] {
        let before = client.versions(&subject).await;
        for candidate in [avro(order), avro(proto), json_schema(proto), json_schema(BARGE_TONS), protobuf(order)] {
            let answer = client.register(&subject, &candidate, Placement::Append).await;
            assert!(matches!(answer, Ok(Register::Invalid { .. })), "{subject} {candidate:?}: {answer:?}");
            assert_eq!(client.lookup(&subject, &candidate, false).await, Ok(Lookup::Absent), "{candidate:?}");
        }
        assert_eq!(client.versions(&subject).await, before);
    }
}

async fn assert_bad_schemas_are_rejected(client: &Client) {
    let orders = subject("orders-value");
    let undefined = avro(r#"{"type":"record","name":"A","fields":[{"name":"x","type":"Zed"}]}"#);
    for candidate in [&avro(BROKEN), &undefined, &protobuf("syntax = \"proto3\"; mess")] {
        let answer = client.register(&subject("refused"), candidate, Placement::Append).await;
        assert!(matches!(answer, Ok(Register::Invalid { .. })), "{answer:?}");
        assert_eq!(client.lookup(&orders, candidate, false).await, Ok(Lookup::Absent));
    }
    let check = client.check(&orders, &avro(BROKEN), Level::Backward).await;
    assert!(matches!(check, Ok(Check::Invalid { .. })), "{check:?}");

    // The registry fails on this draft, but only under a level.
    let ships = subject("ships");
    client.set_level(&ships, Level::Backward).await.expect("an answer");
    let first = client.register(&ships, &json_schema(r#"{"type":"object","properties":{}}"#), Placement::Append).await;
    assert!(matches!(first, Ok(Register::Accepted { .. })), "{first:?}");
    let answer = client.register(&ships, &json_schema(DRAFT_2020), Placement::Append).await;
    assert!(matches!(answer, Ok(Register::CandidateFailed { .. })), "{answer:?}");
    let answer = client.register(&subject("free"), &json_schema(DRAFT_2020), Placement::Append).await;
    assert!(matches!(answer, Ok(Register::Accepted { .. })), "{answer:?}");

    let long = subject(&"x".repeat(600));
    let answer = client.register(&long, &avro(BARGE), Placement::Append).await;
    assert!(matches!(answer, Ok(Register::Refused { .. })), "{answer:?}");
}

async fn assert_levels_report_their_source(client: &Client, release: Release) {
    let (orders, known, unknown) = (subject("orders-value"), subject("known"), subject("unknown"));
    client.register(&known, &avro(BARGE), Placement::Append).await.expect("an answer");
    let backward = GlobalSettings { level: Some(Level::Backward), mode: Mode::Readwrite };
    let level = async |subject, global| client.level(subject, &global).await.expect("an answer");

    let own = LevelInForce { level: Level::Backward, source: LevelSource::Subject, own: Some(Level::Backward) };
    assert_eq!(level(&orders, NONE).await, own);
    let unset = LevelInForce { level: Level::None, source: LevelSource::Global, own: Some(Level::None) };
    assert_eq!(level(&known, NONE).await, unset);
    let missing = LevelInForce { level: Level::None, source: LevelSource::Global, own: None };
    assert_eq!(level(&unknown, NONE).await, missing);

    set_global(client, "BACKWARD").await;
    assert_eq!(client.global().await, Ok(backward));
    let inherited = LevelInForce { level: Level::Backward, source: LevelSource::Global, own: None };
    assert_eq!(level(&known, backward).await, inherited);
    assert_eq!(level(&unknown, backward).await, inherited);

    // In 3.3.3 a subject's NONE overrides the global level. In 3.0.9 it does not, and the read-back shows that.
    assert_eq!(client.set_level(&known, Level::None).await, Ok(SetLevel::Stored));
    let none = LevelInForce { level: Level::None, source: LevelSource::Subject, own: Some(Level::None) };
    let breaking = client.register(&known, &avro(BARGE_STRICT), Placement::Append).await.expect("an answer");
    if release == Release::V3_3_3 {
        assert_eq!(level(&known, backward).await, none);
        assert!(matches!(breaking, Register::Accepted { .. }), "{breaking:?}");
    } else {
        assert_eq!(level(&known, backward).await, inherited);
        assert!(matches!(breaking, Register::Incompatible(_)), "{breaking:?}");
    }
    set_global(client, "NONE").await;
}

async fn set_global(client: &Client, level: &str) {
    let request = test_support::harness::http().put(format!("{}/config", client.base().identity()));
    let body = format!(r#"{{"compatibility":"{level}"}}"#);
    let answer = request.header("content-type", "application/json").body(body).send().await.expect("an answer");
    assert!(answer.status().is_success(), "{}", answer.status());
}

async fn assert_concurrent_level_writes_succeed_or_conflict(client: &Client) {
    let contested = subject("contested");
    client.register(&contested, &avro(BARGE), Placement::Append).await.expect("an answer");
    let set = futures::future::join_all((0..4).map(|_| client.set_level(&contested, Level::Full))).await;
    // Concurrent requests may collide twice, which gives a transient conflict.
    let stored = set.iter().filter(|answer| matches!(answer, Ok(SetLevel::Stored))).count();
    let conflicts = set.iter().filter(|answer| matches!(answer, Err(RegistryError::Conflict { .. }))).count();
    assert!(stored >= 1 && stored + conflicts == 4, "{set:?}");
    assert_eq!(client.level(&contested, &NONE).await.expect("an answer").level, Level::Full);
}

async fn assert_special_names_round_trip(client: &Client) {
    let names = [
        "a/b",
        "a:b",
        "a+b",
        "a b",
        "a%b",
        "a%2Fb",
        "a#b",
        "a?b",
        "a&b=c",
        "a;b",
        "größe-値",
        "a..b",
        "~a",
        "a\"b'c",
        ":.ctx:a",
        "a,b@c$d!e*f(g)",
        "latest",
        "versions",
    ];
    for name in names {
        let named = subject(name);
        let accepted = client.register(&named, &avro(BARGE), Placement::Append).await;
        assert!(matches!(accepted, Ok(Register::Accepted { .. })), "{name}: {accepted:?}");
        let latest = client.latest(&named).await.expect("an answer");
        assert_eq!(latest.map(|latest| latest.subject), Some(name.to_owned()));
        assert_eq!(client.versions(&named).await, Ok(vec![version(1)]), "{name}");
        assert_eq!(client.lookup(&named, &avro(BARGE), false).await, Ok(Lookup::Found(version(1))), "{name}");
        assert_eq!(client.set_level(&named, Level::Forward).await, Ok(SetLevel::Stored), "{name}");
        assert_eq!(client.level(&named, &NONE).await.expect("an answer").own, Some(Level::Forward), "{name}");
        let check = client.check(&named, &avro(BARGE_TONS), Level::Forward).await;
        assert_eq!(check, Ok(Check::Compatible), "{name}");
    }
}

/// A name that Apicurio rejects as an id is an input error, not a registry failure.
async fn assert_bad_names_are_rejected(client: &Client) {
    for name in ["x".repeat(1024), "a\u{2028}b".to_owned()] {
        let rejected = subject(&name);
        for read in [client.latest(&rejected).await.map(drop), client.versions(&rejected).await.map(drop)] {
            let error = read.expect_err("no such name is taken");
            assert!(matches!(error, RegistryError::SubjectRefused { .. }) && !error.hits_breaker(), "{error:?}");
        }
    }
}

async fn assert_old_version_is_not_made_latest(client: &Client) {
    let fixed = subject("fixed");
    for text in [BARGE, BARGE_TONS] {
        client.register(&fixed, &avro(text), Placement::Append).await.expect("an answer");
    }
    let answer = client.register(&fixed, &avro(BARGE), Placement::MakeLatest).await;
    assert!(matches!(answer, Ok(Register::Accepted { .. })), "{answer:?}");
    assert_eq!(client.latest(&fixed).await.expect("an answer").expect("a version").version, version(2));
}

async fn assert_outages_are_classified(registry: &Registry) {
    let client = anonymous(config(&registry.url(), Duration::from_secs(1)));
    let orders = subject("orders-value");
    registry.pause();
    let error = client.latest(&orders).await.expect_err("it is stopped in its tracks");
    assert!(matches!(error, RegistryError::Unreachable { .. }) && error.hits_breaker(), "{error:?}");
    let error = client.register(&subject("late"), &avro(BARGE), Placement::Append).await.expect_err("no answer");
    let unknown = matches!(error, RegistryError::OutcomeUnknown { why: Unknown::NoAnswer(_), .. });
    assert!(unknown, "it may be done when it wakes up: {error:?}");
    registry.resume();
    let client = connect(registry).await;
    registry.stop().await;
    let error = client.register(&orders, &avro(BARGE), Placement::Append).await.expect_err("it is gone");
    assert!(matches!(error, RegistryError::Unreachable { .. }), "{error:?}");
}
