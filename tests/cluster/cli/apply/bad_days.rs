//! A registry that starts late or fails, a signal, and other clients that write at the same time.

use rstest::rstest;
use test_support::fake::{Answer, Fault};
use test_support::harness::{Process, TIMEOUT};

use super::writes::commit_overridden_break;
use super::*;

const REGISTER: &str = "POST /subjects/{}/versions";

#[tokio::test]
async fn wait_outlasts_a_registry_that_is_starting() {
    let setting = Setting::new().await;
    setting.commit_orders(A);
    setting.fake.fail("*", usize::MAX, Fault::Reset);
    setting.apply("--new-registry", 2, "").await;
    let (route, refused) = (&setting.fake.routes()[0], setting.fake.routes().len());
    let start = async {
        setting.fake.until_count(route, 3 * refused).await;
        setting.fake.heal();
    };

    tokio::join!(setting.apply("--new-registry --wait 300", 0, "registered"), start);
}

#[tokio::test]
async fn forbidden_write_is_an_error_and_the_next_run_continues() {
    let setting = Setting::new().await;
    setting.workspace.write("registrar.yaml", REFERENCES);
    setting.workspace.write("schemas/Money.avsc", record("Money", "cents:long"));
    setting.commit_orders("total:Money");
    setting.fake.fail(REGISTER, 1, Fault::Reply(Answer::error(403, 40301, "User is denied")));

    let output = setting.apply("schemas --new-registry", 2, "User is denied").await;

    assert!(output.contains("orders-value: not finished") && !output.contains("registered:"), "{output}");
    setting.apply("schemas --new-registry", 0, "2 new").await;
}

#[tokio::test]
async fn rejection_that_only_the_write_shows_is_reported() {
    let setting = Setting::new().await;
    setting.commit_orders(A);
    setting.fake.fail(REGISTER, 1, Fault::Reply(Answer::error(422, 42201, "Invalid schema: no owner tag")));

    setting.apply("--new-registry", 1, "no owner tag").await;
}

#[tokio::test]
async fn write_without_a_response_is_read_back_and_not_repeated() {
    let setting = Setting::new().await;
    setting.commit_orders(A);
    setting.fake.fail(REGISTER, 1, Fault::DoneReset);

    setting.apply("--new-registry", 0, "registered: version 1").await;

    assert_eq!(setting.fake.count(REGISTER), 1);
}

#[rstest]
#[case::version("", "it may still arrive")]
#[case::level("compatibility: FULL\n", "the write may still arrive")]
#[tokio::test]
async fn write_that_may_still_arrive_is_named(#[case] project: &str, #[case] message: &str) {
    let setting = Setting::with_history(&[A]).await;
    setting.workspace.write("registrar.yaml", format!("include: [schemas]\n{project}"));
    setting.commit_orders(B);
    setting.fake.queue_writes();

    setting.apply("", 2, message).await;
}

#[tokio::test]
async fn sigterm_waits_until_an_override_has_restored_the_level() {
    let setting = Setting::with_history(&[A]).await;
    commit_overridden_break(&setting, "include: [schemas]\ncompatibility: FULL\n").await;
    setting.fake.clear_log();
    setting.fake.fail(REGISTER, 1, Fault::Hold);
    let command = setting.workspace.command(&setting.line(""));
    let mut process = Process::start("apply", command, &setting.workspace.0.join(".git/apply.log"));
    setting.fake.until_count(REGISTER, 1).await;
    assert_eq!(setting.level("orders-value").as_deref(), Some("NONE"));

    process.signal("TERM");
    setting.fake.release();
    let status = process.exit(TIMEOUT).await;

    assert_eq!(setting.level("orders-value").as_deref(), Some("FULL"));
    assert_ne!(status.code(), Some(1), "nothing was rejected: {}", process.log_tail());
}

/// Holds the run between its plan and its version, by way of the level that it writes first.
#[rstest]
#[case::newer_commit(C, 1, "after the plan was made", vec![1, 3])]
#[case::same_commit(B, 0, "version 2", vec![1, 2])]
#[tokio::test]
async fn version_that_arrives_after_the_plan_is_not_overwritten(
    #[case] other: &str,
    #[case] code: i32,
    #[case] message: &str,
    #[case] sizes: Vec<usize>,
) {
    let setting = Setting::with_history(&[A]).await;
    setting.workspace.write("level.yaml", resource("SubjectConfig", "other", "compatibility: FULL"));
    setting.workspace.write("registrar.yaml", "include: [schemas]\n");
    setting.commit_orders(B);
    setting.fake.fail("PUT /config/{}", 1, Fault::Hold);
    let overtake = async {
        setting.fake.until_count("PUT /config/{}", 1).await;
        setting.register("orders-value", "Order", other);
        setting.fake.release();
    };

    tokio::join!(setting.apply("--adopt", code, message), overtake);

    assert_eq!(setting.sizes("orders-value"), sizes);
}

#[tokio::test]
async fn version_that_arrives_during_the_write_is_reported() {
    let setting = Setting::with_history(&[A]).await;
    setting.commit_orders(B);
    setting.fake.clear_log();
    setting.fake.fail(REGISTER, 1, Fault::Hold);
    let overtake = async {
        setting.fake.until_count(REGISTER, 1).await;
        setting.register("orders-value", "Order", C);
        setting.fake.release();
    };

    tokio::join!(setting.apply("", 1, "another client registered version 2 in the same moment"), overtake);
}

#[tokio::test]
async fn error_in_the_first_plan_does_not_skip_the_search_in_history() {
    let setting = Setting::with_history(&[A]).await;
    setting.register("users-value", "User", A);
    setting.workspace.write("schemas/users-value.avsc", record("User", B));
    setting.commit_orders(B);
    setting.commit_orders(C);
    setting.register("orders-value", "Order", C);
    setting.workspace.git("checkout --quiet HEAD~");
    let denied = Fault::Reply(Answer::error(403, 40301, "User is denied"));
    setting.fake.fail("GET /subjects/{}/versions/latest", 1, denied);

    setting.apply_without_writes("--adopt", 2, "User is denied").await;
}
