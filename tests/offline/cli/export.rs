//! `export` lists every subject of a registry that pages or caps its list, or says that it cannot.

use std::ops::Range;

use rstest::rstest;
use serde_json::{Value, json};
use test_support::fake::{Answer, Fake, Fault, Flavour};
use test_support::harness::workspace::Workspace;

const SUBJECTS: &str = "GET /subjects";

fn names(range: Range<usize>) -> Vec<String> {
    range.map(|it| format!("s{it}")).collect()
}

/// With a pattern that matches nothing, `export` prints the number of subjects and reads none of them.
async fn expect(fake: &Fake, part: &str) {
    Workspace::new().expect(&format!("export -d out --subject none --registry {}", fake.url()), 2, part).await;
}

#[tokio::test]
async fn pages_are_read_until_one_adds_nothing() {
    let fake = Fake::start(Flavour::Confluent).await;
    for page in [0..1000, 1000..1500, 1500..1500] {
        fake.fail(SUBJECTS, 1, Fault::Reply(Answer::ok(json!(names(page)))));
    }

    expect(&fake, "1500 subjects").await;

    let log = fake.log();
    let offsets = log.iter().filter(|it| it.route == SUBJECTS).filter_map(|it| it.request.param("offset"));
    assert_eq!(offsets.collect::<Vec<_>>(), ["1000", "1500"], "the first request asks for everything");
}

#[rstest]
#[case::below_the_cap(999, None, "999 subjects")]
#[case::at_the_cap(1000, None, "truncates its subject list")]
#[case::completed_by_the_native_api(1000, Some(1200), "1200 subjects")]
#[tokio::test]
async fn export_completes_or_reports_apicurios_truncated_subject_list(
    #[case] listed: usize,
    #[case] artifacts: Option<usize>,
    #[case] part: &str,
) {
    let fake = Fake::start(Flavour::Apicurio).await;
    fake.fail(SUBJECTS, usize::MAX, Fault::Reply(Answer::ok(json!(names(0..listed)))));
    let page = |range| {
        let artifacts: Value = names(range).iter().map(|it| json!({"artifactId": it})).collect();
        Answer::ok(json!({"artifacts": artifacts}))
    };
    let answers = artifacts.map_or(vec![Answer::empty(404)], |all| vec![page(0..500), page(500..all), page(0..0)]);
    for answer in answers {
        fake.fail("GET /apis/registry/v3/groups/default/artifacts", 1, Fault::Reply(answer));
    }

    expect(&fake, part).await;
}
