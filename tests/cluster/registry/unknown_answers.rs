//! No 4xx is a verdict, an absence or a lasting fact unless a registry is known to mean that by it.

use rstest::rstest;
use schema_registrar::api::{Level, Reason};
use schema_registrar::registry::{Check, Client, Detection, Placement, RegistryError};
use test_support::fake::{Answer, Deployment, Fake, Fault, Flavour};

use crate::registry::support::*;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Call {
    Latest,
    Version,
    Versions,
    Lookup,
    Check,
    Register,
    GetLevel,
    SetLevel,
    Comparison,
    Mode,
    Global,
    Ping,
    Probe,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Body {
    /// A registry's form, with a code that no registry has.
    UnknownCode,
    /// A registry's form, which only repeats the status.
    StatusAsCode,
    Page,
    Empty,
}

const QUOTED: &str = "a reason of its own";

fn answer(status: u16, body: Body) -> Answer {
    let answer = match body {
        Body::UnknownCode => Answer::error(status, i64::from(status) * 100 + 77, QUOTED),
        Body::StatusAsCode => Answer::error(status, status.into(), QUOTED),
        Body::Page => Answer::text(status, "text/html", "<html><h1>Request rejected</h1></html>"),
        Body::Empty => Answer::empty(status),
    };
    answer.header("Retry-After", "0")
}

/// Returns whether the call has decided anything.
async fn send(client: &Client, call: Call) -> Result<bool, RegistryError> {
    let (orders, candidate) = (subject("orders"), avro(BARGE));
    let global =
        schema_registrar::registry::GlobalSettings { level: None, mode: schema_registrar::api::Mode::Readwrite };
    match call {
        Call::Latest => _ = client.latest(&orders).await?,
        Call::Version => _ = client.version(&orders, version(1)).await?,
        Call::Versions => _ = client.versions(&orders).await?,
        Call::Lookup => _ = client.lookup(&orders, &candidate, false).await?,
        Call::Check => return Ok(client.check(&orders, &candidate, Level::Backward).await? != Check::Unavailable),
        Call::Register => _ = client.register(&orders, &candidate, Placement::Append).await?,
        Call::GetLevel => _ = client.level(&orders, &global).await?,
        Call::SetLevel => _ = client.set_level(&orders, Level::Full).await?,
        Call::Comparison => _ = client.comparison(&orders).await?,
        Call::Mode => _ = client.mode(&orders).await?,
        Call::Global => _ = client.global().await?,
        Call::Ping => client.ping().await?,
        Call::Probe => _ = client.probe(Detection::Required).await?,
    }
    Ok(true)
}

/// The answers of this table that have a known meaning.
fn is_known(call: Call, status: u16, body: Body) -> bool {
    let is_bare = body == Body::StatusAsCode;
    match status {
        401 | 403 | 408 | 429 => true,
        // The registry has no such route.
        404 | 405 if call == Call::Ping => body != Body::Page && (status == 405 || body != Body::UnknownCode),
        404 => is_bare && call == Call::Mode,
        405 => matches!(body, Body::StatusAsCode | Body::UnknownCode) && call == Call::Mode,
        // An incompatible schema or a concurrent write, and Redpanda's shadow cluster.
        409 | 412 => is_bare,
        // Confluent's size limit.
        413 => is_bare && matches!(call, Call::Register | Call::SetLevel),
        // Redpanda's answer to an invalid body, and a registry's own refusal with a code of 422xx.
        422 => {
            matches!(body, Body::StatusAsCode | Body::UnknownCode)
                && matches!(call, Call::Lookup | Call::Check | Call::Register | Call::SetLevel)
        }
        _ => false,
    }
}

#[rstest]
#[tokio::test]
async fn unknown_4xx_is_an_error_that_is_retried_and_quoted(
    #[values(
        Call::Latest,
        Call::Version,
        Call::Versions,
        Call::Lookup,
        Call::Check,
        Call::Register,
        Call::GetLevel,
        Call::SetLevel,
        Call::Comparison,
        Call::Mode,
        Call::Global,
        Call::Ping,
        Call::Probe
    )]
    call: Call,
) {
    let fake = Fake::start(Flavour::Confluent).await;
    let client = learned(&fake).await;
    let capabilities = client.capabilities();
    let mut wrong = Vec::new();
    for body in [Body::UnknownCode, Body::StatusAsCode, Body::Page, Body::Empty] {
        for status in (400..500).filter(|status| !is_known(call, *status, body)) {
            fake.heal();
            fake.fail("*", usize::MAX, Fault::Reply(answer(status, body)));

            let result = send(&client, call).await;

            let is_right = match &result {
                Ok(has_decided) => !has_decided && matches!(status, 404 | 405),
                Err(error) => {
                    let message = error.to_string();
                    (error.reason(), error.is_transient(), error.hits_breaker()) == (Reason::RegistryError, true, false)
                        && message.contains(&format!("status {status}"))
                        && message.contains(QUOTED) == matches!(body, Body::UnknownCode | Body::StatusAsCode)
                        && !message.contains("recreate")
                }
            };
            if !is_right || client.capabilities() != capabilities {
                wrong.push(format!("{status} {body:?}: {result:?}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{} answers, such as {:#?}", wrong.len(), &wrong[..wrong.len().min(5)]);
}

#[rstest]
#[tokio::test]
async fn denial_timeout_and_rate_limit_are_no_verdict(#[values(401, 403, 408, 429)] status: u16) {
    let fake = Fake::start(Flavour::Confluent).await;
    for body in [Body::UnknownCode, Body::StatusAsCode, Body::Page, Body::Empty] {
        fake.heal();
        fake.fail("*", usize::MAX, Fault::Reply(answer(status, body)));
        for call in [Call::Latest, Call::Versions, Call::Lookup, Call::Check, Call::Register, Call::SetLevel] {
            let error = send(&client(&fake), call).await.expect_err("no verdict");

            let reason = if status < 408 { Reason::RegistryUnauthorized } else { Reason::RegistryUnavailable };
            assert_eq!(error.about_registry().reason(), reason, "{call:?} {body:?}: {error}");
        }
    }
}

#[tokio::test]
async fn schema_that_apicurio_cannot_compare_is_not_retried() {
    let fake = Fake::start(Flavour::Apicurio).await;
    let client = learned(&fake).await;
    fake.fail("*", usize::MAX, Fault::Reply(Answer::error(422, 0, "Could not execute compatibility rule")));

    assert!(!send(&client, Call::Check).await.expect_err("no verdict").is_transient());
    assert!(send(&client, Call::Register).await.expect("it is rejected"));
}

#[tokio::test]
async fn redpanda_without_a_leader_is_unavailable() {
    let fake = Fake::start(Flavour::Redpanda).await;
    let client = learned(&fake).await;
    fake.deploy(Deployment { lacks_leader: true, ..Deployment::default() });

    for call in [Call::Latest, Call::Versions, Call::Lookup, Call::Check, Call::Register, Call::SetLevel, Call::Probe] {
        let error = send(&client, call).await.expect_err("no leader");

        assert_eq!((error.reason(), error.is_transient()), (Reason::RegistryUnavailable, true), "{call:?}: {error}");
        assert!(error.to_string().contains("has no leader for its storage topic (400/40002)"), "{error}");
    }
}
