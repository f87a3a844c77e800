//! Registry detection, and client behaviour on registries other than Confluent.

use schema_registrar::api::{Level, Mode};
use schema_registrar::registry::{
    Capabilities, Check, Detection, GlobalSettings, Implementation, LevelInForce, LevelSource, Lookup, Placement,
    Register, RegistryError, SetLevel,
};
use schema_registrar::schema::SchemaId;
use serde_json::{Value, json};
use test_support::fake::{Answer, Deployment, Fake, Fault, Flavour};

use crate::registry::support::*;

const NONE: GlobalSettings = GlobalSettings { level: Some(Level::None), mode: Mode::Readwrite };
const CHECK_ALL: &str = "POST /compatibility/subjects/{}/versions";
const CHECK_ONE: &str = "POST /compatibility/subjects/{}/versions/{}";
const CHECK_LATEST: &str = "POST /compatibility/subjects/{}/versions/latest";

#[tokio::test]
async fn each_implementation_is_recognised() {
    let probe = async |fake: &Fake| client(fake).probe(Detection::Required).await.expect("facts");

    let facts = probe(&Fake::start(Flavour::Confluent).await).await;
    assert_eq!((facts.implementation, facts.version.as_deref()), (Implementation::Confluent, Some("8.3.1")));
    assert_eq!(facts.cluster_id.as_deref(), Some("fake-kafka/schema-registry"));
    assert!(facts.capabilities.make_latest && facts.capabilities.enforces_mode);
    assert_eq!(facts.global, GlobalSettings { level: Some(Level::Backward), mode: Mode::Readwrite });

    let facts = probe(&Fake::start(Flavour::Karapace).await).await;
    assert_eq!((facts.implementation, facts.version.as_deref()), (Implementation::Karapace, Some("6.2.0")));
    assert!(!facts.capabilities.check_all_versions && !facts.capabilities.make_latest);
    assert_eq!(facts.cluster_id, None);

    let facts = probe(&Fake::start(Flavour::Apicurio).await).await;
    assert_eq!((facts.implementation, facts.version.as_deref()), (Implementation::Apicurio, Some("3.3.3")));
    assert_eq!(facts.global.level, Some(Level::None));
}

#[tokio::test]
async fn the_fake_of_confluent_8_4_can_report_a_later_release() {
    let fake = Fake::start(Flavour::Confluent84).await;
    let version = async || client(&fake).probe(Detection::Required).await.expect("facts").version;
    assert_eq!(version().await.as_deref(), Some("8.4.2"));

    fake.deploy(Deployment::of_release([9, 1, 0]));

    assert_eq!(version().await.as_deref(), Some("9.1.0"));
}

/// The expected messages are those of a real 8.4.2. Recordings of sessions have none.
#[rstest::rstest]
#[case::logical(
    "LOGICAL",
    json!([]),
    r#"[{errorType:"FIELD_DELETED", category:["ICEBERG_V2"], description:"Schema no longer includes field 'a'. Restore the field.", additionalInfo:"a"}, {validateFields: 'false', compatibility: 'BACKWARD'}]"#
)]
#[case::native(
    "STRICT",
    json!([{"name": "a", "type": "int"}, {"name": "b", "type": "int"}]),
    r#"[{errorType:"READER_FIELD_MISSING_DEFAULT_VALUE", description:"The field 'b' at path '/fields/1' in the new schema has no default value and is missing in the old schema", additionalInfo:"b"}, {oldSchemaVersion: 1}, "#
)]
#[tokio::test]
async fn the_fake_words_a_rejection_as_confluent_8_4_does(
    #[case] policy: &str,
    #[case] fields: Value,
    #[case] details: &str,
) {
    let fake = Fake::start(Flavour::Confluent84).await;
    let register = |fields: Value| {
        let schema = json!({"type": "record", "name": "R", "fields": fields}).to_string();
        fake.behind("POST", "/subjects/orders/versions", json!({"schema": schema})).value()
    };
    fake.behind("PUT", "/config/orders", json!({"compatibilityPolicy": policy}));
    register(json!([{"name": "a", "type": "int"}]));

    let rejection = register(fields);

    assert!(rejection["message"].as_str().is_some_and(|message| message.contains(details)), "{rejection}");
}

#[tokio::test]
async fn a_registry_behind_a_gateway_that_hides_it_is_unknown_and_works() {
    let fake = Fake::start(Flavour::Confluent).await;
    for route in ["GET /v1/metadata/version", "GET /v1/metadata/id", "GET /_health", "GET /status/ready"] {
        fake.fail(route, 1, Fault::Reply(Answer::empty(403)));
    }
    let facts = client(&fake).probe(Detection::Required).await.expect("facts");
    assert_eq!(facts.implementation, Implementation::Unknown);
    assert_eq!((facts.version.clone(), facts.cluster_id.clone()), (None, None));
    assert_eq!(facts.global.level, Some(Level::Backward));
    // Explicit configuration overrides detection.
    let reported = declared(facts, Implementation::Confluent, Some("7.6.4"));
    assert!(reported.capabilities.make_latest);
}

#[tokio::test]
async fn malformed_probe_responses_leave_the_product_unknown() {
    let fake = Fake::start(Flavour::Confluent).await;
    fake.fail("GET /v1/metadata/version", 1, Fault::Reply(Answer::text(200, "text/html", "<html>")));
    fake.fail("GET /v1/metadata/id", 1, Fault::Endless);
    fake.fail("GET /_health", 1, Fault::Reply(Answer::ok(json!({"karapace_version": 6}))));
    fake.fail("GET /status/ready", 1, Fault::Reply(Answer::ok(json!({}))));
    assert_eq!(client(&fake).probe(Detection::Required).await.expect("facts").implementation, Implementation::Unknown);
}

#[tokio::test]
async fn probe_succeeds_without_permission_to_read_the_global_config() {
    let fake = Fake::start(Flavour::Karapace).await;
    let forbidden = || Fault::Reply(Answer::json(403, json!({"message": "Forbidden"})));
    fake.fail("GET /config", 1, forbidden());
    let facts = client(&fake).probe(Detection::Required).await.expect("facts");
    assert_eq!(facts.global, GlobalSettings { level: None, mode: Mode::Readwrite });

    fake.fail("*", 20, forbidden());
    let error = client(&fake).probe(Detection::Required).await.expect_err("nothing is allowed");
    assert!(matches!(error, RegistryError::Forbidden { .. }), "{error:?}");
}

#[tokio::test]
async fn probe_fails_for_a_server_with_another_api() {
    let fake = Fake::start(Flavour::Apicurio).await;
    let url = fake.url().replace("/apis/ccompat/v7", "/apis/registry/v3");
    let client = anonymous(config(&url, TIMEOUT));
    let error = client.probe(Detection::Required).await.expect_err("another API");
    assert!(matches!(error, RegistryError::UnexpectedReply { .. }), "{error:?}");
    assert_eq!(client.ping().await, Ok(()), "but it is up");
}

#[tokio::test]
async fn ping_distinguishes_available_unavailable_and_unauthorized() {
    let fake = Fake::start(Flavour::Confluent).await;
    let client = client(&fake);
    assert_eq!(client.ping().await, Ok(()));
    assert_eq!(fake.routes(), ["GET /schemas/types"]);
    fake.fail("*", 100, Fault::Reply(Answer::empty(503)));
    assert!(matches!(client.ping().await, Err(RegistryError::Overloaded { .. })));
    fake.heal();
    fake.fail("GET /schemas/types", 100, Fault::Reply(Answer::empty(503)));
    assert_eq!(client.ping().await, Ok(()), "one call that fails by itself is no outage");
    fake.heal();
    fake.fail("*", 1, Fault::Reply(Answer::empty(401)));
    assert!(matches!(client.ping().await, Err(RegistryError::Unauthorized { .. })));
}

#[tokio::test]
async fn check_on_karapace_sends_one_request_per_version() {
    let fake = Fake::start(Flavour::Karapace).await;
    let (client, orders) = (client(&fake), subject("orders"));
    let check = async |text: &str, level| client.check(&orders, &avro(text), level).await.expect("an answer");
    assert_eq!(check(BARGE, Level::Backward).await, Check::Compatible, "a subject that is not there");
    assert_eq!(fake.count(CHECK_ALL), 1);

    history(&fake, "orders", &[BARGE, BARGE_TONS]);
    fake.clear_log();
    assert_eq!(check(BARGE_STRICT, Level::Backward).await, Check::Compatible, "with the latest version");
    assert_eq!(fake.routes(), [CHECK_LATEST], "what it has not is not asked for again");

    fake.clear_log();
    let Check::Incompatible(rejection) = check(BARGE_STRICT, Level::BackwardTransitive).await else {
        panic!("compatible")
    };
    assert_eq!(fake.routes(), ["GET /subjects/{}/versions", CHECK_ONE, CHECK_ONE]);
    let asked: Vec<_> = fake.log()[1..].iter().map(|logged| logged.request.path[4].clone()).collect();
    assert_eq!(asked, ["2", "1"], "newest first");
    assert_eq!(rejection.violations[0].rule.as_deref(), Some("READER_FIELD_MISSING_DEFAULT_VALUE"));
    assert_eq!(check(BARGE_TONS, Level::FullTransitive).await, Check::Compatible);
}

#[tokio::test]
async fn check_is_unavailable_without_a_compatibility_endpoint() {
    let fake = Fake::start(Flavour::Karapace).await;
    fake.fail("*", 2, Fault::Reply(Answer::empty(405)));
    let checked = client(&fake).check(&subject("orders"), &avro(BARGE), Level::Backward).await;
    assert_eq!(checked, Ok(Check::Unavailable));
}

#[tokio::test]
async fn check_that_returns_404_for_an_existing_subject_is_forbidden() {
    let fake = Fake::start(Flavour::Confluent).await;
    history(&fake, "orders", &[BARGE]);
    fake.fail(CHECK_ALL, 1, Fault::Reply(rejected(404, 40401, "Subject 'orders' not found.")));
    let error = client(&fake).check(&subject("orders"), &avro(BARGE), Level::Backward).await.expect_err("hidden");
    assert!(matches!(error, RegistryError::Forbidden { status: 404, .. }), "{error:?}");
}

#[tokio::test]
async fn mode_is_not_requested_from_karapace() {
    let fake = Fake::start(Flavour::Karapace).await;
    let (client, orders) = (learned(&fake).await, subject("orders"));
    assert_eq!(client.mode(&orders).await, Ok(Mode::Readwrite));
    assert!(fake.log().is_empty());
}

#[tokio::test]
async fn missing_mode_endpoint_is_requested_only_once() {
    for answer in [Answer::empty(204), Answer::empty(404), Answer::empty(405)] {
        let fake = Fake::start(Flavour::Confluent).await;
        let client = client(&fake);
        fake.fail("GET /mode/{}", 1, Fault::Reply(answer));
        for _ in 0..2 {
            assert_eq!(client.mode(&subject("orders")).await.expect("an answer"), Mode::Readwrite);
        }
        assert_eq!(fake.count("GET /mode/{}"), 1);
    }
}

#[tokio::test]
async fn register_and_lookup_work_on_karapace() {
    let fake = Fake::start(Flavour::Karapace).await;
    let (client, orders) = (learned(&fake).await, subject("orders"));
    let accepted = client.register(&orders, &avro(BARGE), Placement::Append).await;
    assert_eq!(accepted, Ok(Register::Accepted { id: SchemaId(1) }));
    let latest = client.latest(&orders).await.expect("an answer").expect("a version");
    assert_ne!(&*latest.text, BARGE, "its text has other key order");
    assert_eq!(client.lookup(&orders, &avro(BARGE), false).await, Ok(Lookup::Found(version(1))));
    let Ok(Register::Incompatible(rejection)) = client.register(&orders, &avro(BARGE_STRICT), Placement::Append).await
    else {
        panic!("not refused")
    };
    assert_eq!(rejection.message, "Incompatible schema, compatibility_mode=BACKWARD. Incompatibilities: tons");
    assert_eq!(rejection.violations, [], "its list cannot be told apart; the check gives it");
    assert!(matches!(client.lookup(&orders, &avro(BROKEN), false).await, Ok(Lookup::Invalid(_))));

    // Here "subject not found" means "forbidden".
    fake.fail("PUT /config/{}", 1, Fault::Reply(rejected(404, 40401, "")));
    let error = client.set_level(&orders, Level::Full).await.expect_err("not allowed");
    assert!(matches!(error, RegistryError::Forbidden { .. }), "{error:?}");
}

#[tokio::test]
async fn http_500_on_lookup_means_invalid_schema_only_on_redpanda() {
    let fake = Fake::start(Flavour::Confluent).await;
    let (client, orders) = (client(&fake), subject("orders"));
    let crash = || Fault::Reply(Answer::text(500, "text/plain", "Internal Server Error"));
    fake.fail("*", 1, crash());
    let error = client.lookup(&orders, &avro(BARGE), false).await.expect_err("a crash");
    assert!(matches!(error, RegistryError::CandidateFailed { .. }) && !error.hits_breaker(), "{error:?}");

    let facts = declared(client.probe(Detection::Required).await.expect("facts"), Implementation::Redpanda, None);
    assert_eq!(facts.capabilities, Capabilities::of(Implementation::Redpanda, Some("8.3.1")));
    client.learn(&facts);
    fake.fail("*", 1, crash());
    let invalid = Lookup::Invalid("not a registry response (status 500, text/plain)".to_owned());
    assert_eq!(client.lookup(&orders, &avro(BARGE), false).await, Ok(invalid));
}

#[tokio::test]
async fn unset_level_on_apicurio_is_distinguished_from_none() {
    let fake = Fake::start(Flavour::Apicurio).await;
    let (client, orders) = (learned(&fake).await, subject("orders"));
    let level = async |global: &GlobalSettings| client.level(&orders, global).await.expect("an answer");
    let full = GlobalSettings { level: Some(Level::Full), ..NONE };

    let inherited = LevelInForce { level: Level::Full, source: LevelSource::Global, own: None };
    assert_eq!(level(&full).await, inherited, "a subject that is not there");
    assert_eq!(fake.routes(), ["GET /config/{}"]);

    fake.behind("POST", "/subjects/orders/versions", json!({"schema": BARGE}));
    let unset = LevelInForce { level: Level::None, source: LevelSource::Global, own: Some(Level::None) };
    assert_eq!(level(&NONE).await, unset);
    fake.behind("PUT", "/config", json!({"compatibility": "FULL"}));
    assert_eq!(level(&full).await, inherited);
    assert_eq!(fake.routes().len(), 5, "NONE costs a second call");

    assert_eq!(client.set_level(&orders, Level::None).await, Ok(SetLevel::Stored));
    let overridden = LevelInForce { level: Level::None, source: LevelSource::Subject, own: Some(Level::None) };
    assert_eq!(level(&full).await, overridden);
    client.set_level(&orders, Level::Forward).await.expect("an answer");
    let own = LevelInForce { level: Level::Forward, source: LevelSource::Subject, own: Some(Level::Forward) };
    assert_eq!(level(&full).await, own);
}

#[tokio::test]
async fn apicurio_gives_reasons_on_register_but_not_on_check() {
    let fake = Fake::start(Flavour::Apicurio).await;
    let (client, orders) = (learned(&fake).await, subject("orders"));
    history(&fake, "orders", &[BARGE]);
    client.set_level(&orders, Level::Backward).await.expect("an answer");
    let Ok(Check::Incompatible(rejection)) = client.check(&orders, &avro(BARGE_STRICT), Level::Backward).await else {
        panic!("compatible")
    };
    assert_eq!((rejection.message.as_str(), rejection.violations.len()), ("", 0));
    let Ok(Register::Incompatible(rejection)) = client.register(&orders, &avro(BARGE_STRICT), Placement::Append).await
    else {
        panic!("not refused")
    };
    assert_eq!(rejection.message, "Incompatible artifact: orders [AVRO], num of incompatible diffs: {1}");
    assert_eq!(rejection.violations[0].path.as_deref(), Some("/fields/1"));
    // An invalid schema is reported as not found.
    assert_eq!(client.lookup(&orders, &avro(BROKEN), false).await, Ok(Lookup::Absent));
    let check = client.check(&subject("none"), &avro(BARGE), Level::Backward).await;
    assert_eq!(check, Ok(Check::Compatible), "404 for a subject that is not there");
}

#[tokio::test]
async fn latest_version_is_added_to_the_truncated_version_list_of_apicurio() {
    let fake = Fake::start(Flavour::Apicurio).await;
    let client = client(&fake);
    for (name, count, listed, calls) in [("few", 3, 3, 1), ("page", 500, 500, 3), ("more", 503, 501, 3)] {
        for number in 0..count {
            let text = format!(r#"{{"type":"fixed","name":"F","size":{number}}}"#);
            fake.behind("POST", &format!("/subjects/{name}/versions"), json!({"schema": text}));
        }
        fake.clear_log();
        let versions = client.versions(&subject(name)).await.expect("an answer");
        assert_eq!((versions.len(), versions.last()), (listed, Some(&version(count))), "{name}");
        assert_eq!(fake.routes().len(), calls, "{name}");
    }
}

#[tokio::test]
async fn every_page_of_a_version_list_is_read() {
    let fake = Fake::start(Flavour::Confluent).await;
    for (from, to) in [(1, 500), (501, 1000), (1001, 1203)] {
        fake.fail("GET /subjects/{}/versions", 1, Fault::Reply(Answer::ok((from..=to).collect())));
    }
    let versions = client(&fake).versions(&subject("orders")).await.expect("an answer");
    assert_eq!(versions, (1..=1203).map(version).collect::<Vec<_>>());
    let queries: Vec<_> = fake.log().iter().map(|logged| logged.request.query.clone()).collect();
    assert_eq!(queries[2], [("offset".to_owned(), "1000".to_owned()), ("limit".to_owned(), "500".to_owned())]);
    assert_eq!(queries.len(), 3);
}

#[tokio::test]
async fn paging_stops_when_the_registry_repeats_a_page() {
    let fake = Fake::start(Flavour::Confluent).await;
    let client = client(&fake);
    // Returns the same 500 versions for any offset.
    let page: Value = (1..=500).collect();
    fake.fail("GET /subjects/{}/versions", 5, Fault::Reply(Answer::ok(page)));
    assert_eq!(client.versions(&subject("orders")).await.expect("an answer").len(), 500);
    assert_eq!(fake.routes().len(), 3, "the list, once more, and the latest");
}

#[tokio::test]
async fn karapace_5_is_detected_without_a_version() {
    let fake = Fake::start(Flavour::Karapace).await;
    fake.fail("GET /_health", 1, Fault::Reply(Answer::ok(json!({"status": {"schema_registry_ready": true}}))));
    let facts = client(&fake).probe(Detection::Required).await.expect("facts");
    assert_eq!((facts.implementation, facts.version), (Implementation::Karapace, None));
}

#[tokio::test]
async fn a_subject_on_apicurio_2_inherits_the_global_level() {
    let fake = Fake::start(Flavour::Apicurio).await;
    fake.behind("PUT", "/config", json!({"compatibility": "BACKWARD"}));
    fake.fail("GET /apis/registry/v3/system/info", 1, Fault::Reply(Answer::empty(404)));
    fake.fail("GET /apis/registry/v2/system/info", 1, Fault::Reply(Answer::ok(json!({"version": "2.6.13.Final"}))));
    fake.fail("GET /config/{}", 2, Fault::Reply(Answer::ok(json!({"compatibilityLevel": "NONE"}))));
    let client = client(&fake);
    let facts = client.probe(Detection::Required).await.expect("facts");
    client.learn(&facts);
    let level = client.level(&subject("orders"), &facts.global).await.expect("a level");
    assert_eq!((level.level, level.own), (Level::Backward, None));
}
