//! Leader election between real processes.

use test_support::fake::Fault;

use crate::operations::site::{Site, TIMEOUT, until_metric};

const LEADER: &str = "schema_registrar_leader ";

#[tokio::test]
async fn a_leader_that_was_stopped_past_its_lease_starts_no_write() {
    let site = Site::new("leader", &[]).await;
    let mut first = site.start(&["--leader-elect"]).await;
    until_metric(&first, LEADER, 1.0).await;
    let mut second = site.start(&["--leader-elect"]).await;

    // Stop it during its last read before the write. The response is waiting when it resumes.
    site.connect(serde_json::json!({"limits": {"timeoutSeconds": 120}})).await;
    site.fake.fail("GET /config/{}", 1, Fault::Hold);
    site.apply("a", "id:int").await;
    site.fake.until_count("GET /config/{}", 1).await;
    assert_eq!(second.metric("reconciles_total").await, 0.0);
    first.signal("STOP");
    site.fake.release();
    site.until("a", "InSync").await;
    first.signal("CONT");
    site.apply("a", "id:int n:int=0").await;
    site.until("a", "InSync").await;
    first.ready(TIMEOUT).await;
    assert_eq!((first.metric(LEADER).await, site.fake.count("POST /subjects/{}/versions")), (0.0, 2));

    // SIGTERM releases the lease, and the former leader can lead again.
    let holder = async || site.kubectl("get lease schema-registrar -ojsonpath={.spec.holderIdentity}", "").await.ok();
    let before = holder().await;
    assert!(second.sigterm(TIMEOUT).await.success());
    assert_ne!(holder().await, before);
    site.apply("a", "id:int n:int=0 m:int=0").await;
    assert_eq!(site.until("a", "InSync").await["status"]["latestVersion"], 3);
}
