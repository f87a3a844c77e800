//! The commands take neither a gateway's 4xx nor Redpanda's missing leader for a verdict.

use rstest::rstest;
use serde_json::json;
use test_support::fake::{Answer, Fake, Fault, Flavour};
use test_support::harness::workspace::{Workspace, record};

use crate::backup::support::flags;

const REGISTER: &str = "POST /subjects/{}/versions";

fn page(status: u16) -> Answer {
    Answer::text(status, "text/html", "<html>Rejected</html>")
}

fn no_leader() -> Answer {
    Answer::error(400, 40002, "RPC produce failed: cluster::errc::not_leader")
}

async fn project() -> (Workspace, Fake) {
    let workspace = Workspace::new();
    workspace.write("registrar.yaml", "include: [schemas]\n");
    workspace.write("schemas/orders-value.avsc", record("Order", "id:string"));
    workspace.commit();
    (workspace, Fake::start(Flavour::Redpanda).await)
}

#[rstest]
#[case::bad_request(page(400), "a web page (status 400)")]
#[case::not_found(page(404), "a web page (status 404)")]
#[case::no_leader(no_leader(), "has no leader")]
#[tokio::test]
async fn lookup_waits_through_it(#[case] answer: Answer, #[case] quoted: &str) {
    let (workspace, fake) = project().await;
    fake.behind("POST", "/subjects/orders-value/versions", json!({"schema": record("Order", "id:string")}));
    fake.fail("GET /subjects/{}/versions", 3, Fault::Reply(answer));
    let line = format!("lookup {}", flags(&fake.url()));

    assert!(!workspace.expect(&line, 2, quoted).await.contains("recreate"));
    workspace.expect(&format!("{line} --wait 60"), 0, quoted).await;
}

#[tokio::test]
async fn lookup_behind_a_gateway_that_passes_only_reads_finds_an_older_version() {
    let (workspace, fake) = project().await;
    let register = |schema: String| fake.behind("POST", "/subjects/orders-value/versions", json!({"schema": schema}));
    let with_doc = |doc: &str| record("Order", "id:string").replacen('{', &format!(r#"{{"doc":"{doc}","#), 1);
    register(with_doc("first"));
    fake.fail("POST /subjects/{}", usize::MAX, Fault::Reply(page(400)));
    let line = format!("lookup {}", flags(&fake.url()));
    workspace.expect(&line, 2, "a web page (status 400)").await;

    register(record("Order", "id:string"));
    register(with_doc("third"));

    workspace.expect(&line, 0, "(the latest is version 3)").await;
}

#[rstest]
#[case::bad_request(page(400), "a web page (status 400)")]
#[case::no_leader(no_leader(), "has no leader")]
#[tokio::test]
async fn plan_has_no_verdict(#[case] answer: Answer, #[case] quoted: &str) {
    let (workspace, fake) = project().await;
    fake.fail("GET /subjects/{}/versions/latest", usize::MAX, Fault::Reply(answer));

    let output = workspace.expect(&format!("plan {}", flags(&fake.url())), 2, quoted).await;

    assert!(!output.contains("Invalid") && !output.contains("recreate"), "{output}");
}

#[rstest]
#[case::bad_request(REGISTER, page(400))]
#[case::too_large(REGISTER, page(413))]
#[case::no_leader(REGISTER, no_leader())]
#[case::while_connecting("GET /config", page(400))]
#[tokio::test]
async fn apply_tries_again(#[case] route: &str, #[case] answer: Answer) {
    let (workspace, fake) = project().await;
    fake.fail(route, 1, Fault::Reply(answer));

    workspace.expect(&format!("apply --new-registry --wait 60 {}", flags(&fake.url())), 0, "registered").await;
}
