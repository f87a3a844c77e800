//! The client on the emulated Redpanda.

use rstest::rstest;
use schema_registrar::api::Level;
use schema_registrar::registry::{Candidate, Check, Detection, Implementation, Lookup, Placement, Register, Rejection};
use serde_json::json;
use test_support::fake::{Answer, Deployment, Fake, Fault, Flavour};

use crate::registry::support::*;

#[rstest]
#[case::directly(None)]
#[case::behind_a_proxy(Some("envoy"))]
#[tokio::test]
async fn redpanda_is_detected(#[case] proxy: Option<&'static str>) {
    let fake = Fake::start(Flavour::Redpanda).await;
    fake.deploy(Deployment { proxy, ..Deployment::default() });

    let server = client(&fake).probe(Detection::Required).await.unwrap();

    assert_eq!((server.implementation, server.version), (Implementation::Redpanda, None));
    assert!(!server.capabilities.make_latest && server.capabilities.enforces_mode);
}

#[tokio::test]
async fn a_gateway_with_its_own_readiness_route_is_not_taken_for_redpanda() {
    let fake = Fake::start(Flavour::Karapace).await;
    fake.fail("GET /_health", 1, Fault::Reply(Answer::empty(404)));
    fake.fail("GET /status/ready", 1, Fault::Reply(Answer::empty(200)));

    assert_eq!(client(&fake).probe(Detection::Required).await.unwrap().implementation, Implementation::Unknown);
}

/// The rejections of a candidate by the check and by the register call, after one version.
async fn rejections(candidate: &Candidate) -> [Rejection; 2] {
    let fake = Fake::start(Flavour::Redpanda).await;
    history(&fake, "barges", &[BARGE]);
    let (client, barges) = (learned(&fake).await, subject("barges"));
    let checked = client.check(&barges, candidate, Level::Backward).await;
    match (checked, client.register(&barges, candidate, Placement::Append).await) {
        (Ok(Check::Incompatible(checked)), Ok(Register::Incompatible(registered))) => [checked, registered],
        other => panic!("not rejected: {other:?}"),
    }
}

#[rstest]
#[case::missing_default(avro(BARGE_STRICT), "is missing in the old schema")]
#[case::another_type(json_schema("{}"), "different schema type")]
#[tokio::test]
async fn the_level_at_the_end_of_a_rejection_is_not_a_violation(#[case] candidate: Candidate, #[case] ending: &str) {
    for Rejection { violations, .. } in rejections(&candidate).await {
        assert!(matches!(&violations[..], [only] if only.message.ends_with(ending)), "{violations:?}");
    }
}

#[tokio::test]
async fn one_check_covers_all_versions_of_a_transitive_level() {
    let fake = Fake::start(Flavour::Redpanda).await;
    let documented = |number| BARGE_STRICT.replacen('{', &format!(r#"{{"doc":"{number}","#), 1);
    let newer: Vec<_> = (2..=60).map(documented).collect();
    history(&fake, "barges", &[BARGE].into_iter().chain(newer.iter().map(String::as_str)).collect::<Vec<_>>());
    fake.behind("PUT", "/config/barges", json!({"compatibility": "BACKWARD_TRANSITIVE"}));
    let (client, barges) = (learned(&fake).await, subject("barges"));
    let check = async |text| client.check(&barges, &avro(text), Level::BackwardTransitive).await.unwrap();

    assert_eq!(check(BARGE_TONS).await, Check::Compatible);
    let Check::Incompatible(rejection) = check(BARGE_STRICT).await else { panic!("it cannot read version 1") };

    assert_eq!(rejection.violations[0].version, Some(version(1)));
    assert_eq!(fake.routes(), ["POST /compatibility/subjects/{}/versions/latest"; 2]);
}

#[rstest]
#[case::avro_syntax(avro(BROKEN))]
#[case::avro_undefined_type(avro(r#"{"type":"array","items":"Hull"}"#))]
#[case::json_syntax(json_schema(BROKEN))]
#[case::protobuf_undefined_type(protobuf(r#"syntax = "proto3"; message Barge { Hull hull = 1; }"#))]
#[tokio::test]
async fn an_invalid_schema_is_invalid_on_every_route(#[case] candidate: Candidate) {
    let fake = Fake::start(Flavour::Redpanda).await;
    history(&fake, "barges", &[BARGE]);
    let (client, barges) = (learned(&fake).await, subject("barges"));

    let looked_up = client.lookup(&barges, &candidate, false).await;
    let checked = client.check(&barges, &candidate, Level::Backward).await;
    let registered = client.register(&barges, &candidate, Placement::Append).await;

    assert!(matches!(looked_up, Ok(Lookup::Invalid(_))), "{looked_up:?}");
    assert!(matches!(checked, Ok(Check::Invalid { .. })), "{checked:?}");
    assert!(matches!(registered, Ok(Register::Invalid { .. })), "{registered:?}");
}
