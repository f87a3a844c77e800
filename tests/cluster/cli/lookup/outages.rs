//! `--allow-outage` lets a pod start without a registry, but never after the registry has missed its schema.

use super::*;

const ALLOWED: &str = "schemas --allow-outage 1";

#[tokio::test]
async fn registry_that_stays_down_passes_with_a_warning() {
    let (setting, fake) = Setting::with_orders(Flavour::Confluent, &[A], B).await;
    fake.stop();

    let output = setting.expect(ALLOWED, 0, "passing because of --allow-outage").await;

    assert!(output.contains("waiting up to 1 s") && output.contains("connection refused"), "{output}");
    assert_eq!(setting.workspace.report(&setting.line(ALLOWED)).await["found"], false);
    setting.expect("schemas --allow-outage 1 --ids-to ids", 2, "cannot be used with").await;
}

#[rstest]
#[case::gateway_without_a_backend(Answer::empty(502), 0)]
#[case::error_of_the_registry(Answer::error(500, 50001, "no store"), 2)]
#[case::wrong_password(Answer::empty(401), 2)]
#[tokio::test]
async fn an_answer_of_the_registry_is_no_outage(#[case] answer: Answer, #[case] code: i32) {
    let (setting, fake) = Setting::with_orders(Flavour::Confluent, &[A], A).await;
    fake.fail("*", usize::MAX, Fault::Reply(answer));

    setting.expect("schemas --allow-outage 0", code, "").await;
}

#[tokio::test]
async fn tls_error_is_no_outage() {
    let (setting, fake) = Setting::with_orders(Flavour::Confluent, &[A], A).await;
    let url = fake.url().replace("http:", "https:");

    setting.workspace.expect(&format!("lookup schemas --allow-outage 0 --registry {url}"), 2, "TLS").await;
}

#[rstest]
#[case::outage(502, "server error")]
#[case::denial(401, "rejected the credentials")]
#[tokio::test]
async fn missing_schema_is_awaited_without_a_limit(#[case] status: u16, #[case] logged: &str) {
    let (setting, fake) = Setting::with_orders(Flavour::Confluent, &[A], B).await;
    let command = setting.workspace.command(&setting.line("schemas --allow-outage 0"));
    let mut process = Process::start("lookup", command, &setting.workspace.0.join("log"));
    setting.until_logged("waiting without a limit: schemas/orders-value.avsc").await;

    fake.fail("*", usize::MAX, Fault::Reply(Answer::empty(status)));
    setting.until_logged(logged).await;
    fake.heal();
    setting.register("orders-value", &record("Order", B), json!([])).await;

    assert_eq!(process.exit(TIMEOUT).await.code(), Some(0));
    assert!(setting.workspace.read("log").contains("orders-value  2"), "{}", setting.workspace.read("log"));
}
