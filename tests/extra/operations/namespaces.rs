//! An installation that watches several namespaces.

use axum::body::Body;
use http_body_util::BodyExt;
use serde_json::json;
use test_support::harness::workspace::{manifest, record};
use test_support::harness::{Scratch, apiserver, chart, until, until_next_second};
use tokio::sync::watch;

use crate::operations::site::{ROOT, Site, TIMEOUT, until_metric};

/// A namespaced installation for its own namespace and a second one. Returns the operator's flag for both.
async fn site_with(name: &'static str, second: &str) -> (Site, String) {
    let site = Site::new(name, &["--set=rbac.namespaced=true"]).await;
    site.kubectl(&format!("create namespace {second}"), "").await.ok();
    let (chart, both) =
        (format!("{ROOT}/charts/schema-registrar"), format!("--set=watchNamespaces={{{name},{second}}}"));
    site.api.helm(&["upgrade", chart::NAME, &chart, "-n", name, "--reuse-values", &both]).await.ok();
    (site, format!("--watch-namespace={name},{second}"))
}

#[tokio::test]
async fn deleted_watched_namespace_is_reported_and_the_others_still_reconcile() {
    let (site, both) = site_with("remaining", "removed").await;
    site.kubectl("delete namespace removed --timeout=150s", "").await.ok();

    let operator = site.start(&["--namespaced", &both]).await;

    site.kubectl("apply -f-", &manifest("a", "deletionPolicy: SoftDelete", &record("R", "id:int"))).await.ok();
    assert_eq!(site.until("a", "InSync").await["status"]["advice"][0]["code"], "FinalizerNeedsRole");
    until_metric(&operator, "namespace_forbidden{namespace=\"removed\"}", 1.0).await;
    let log = std::fs::read_to_string(site.api.folder().join("remaining.log")).unwrap();
    assert!(log.contains("cannot list this watched namespace") && !log.contains("kube_runtime::watcher"), "{log}");
}

#[tokio::test]
async fn watched_namespace_that_is_deleted_later_stops_no_other() {
    let (site, both) = site_with("outliving", "deleted").await;
    let operator = site.start(&["--namespaced", &both]).await;

    site.kubectl("delete namespace deleted --timeout=150s", "").await.ok();

    until_metric(&operator, "namespace_forbidden{namespace=\"deleted\"}", 1.0).await;
    site.apply("a", "id:int").await;
    site.until("a", "InSync").await;
}

/// Such a namespace still has its resources, and one of its consumers could hold a change in another namespace.
#[tokio::test]
async fn role_that_lacks_one_kind_in_one_namespace_stops_every_write() {
    let (site, both) = site_with("waiting", "outdated").await;
    let _operator = site.start(&["--namespaced", &both]).await;
    let role = site.kubectl("get role --output=name -n outdated", "").await.ok();
    let list = async |kinds: &[&str]| {
        let patch = json!([{"op": "replace", "path": "/rules/0/resources", "value": kinds}]);
        site.kubectl(&format!("patch {} -n outdated --type=json -p={patch}", role.trim()), "").await.ok();
    };
    list(&["schemaregistries", "schemas", "subjectconfigs"]).await;
    let until_warned = async |name: &str| {
        until(&format!("a warning on {name}"), TIMEOUT, async || {
            let events =
                site.kubectl(&format!("get events --field-selector=involvedObject.name={name}"), "").await.ok();
            events
                .contains(r#"may not list the kind SchemaConsumer in namespace "outdated""#)
                .then_some(())
                .ok_or(events)
        })
        .await
    };
    until_warned("default").await;

    site.apply("a", "id:int").await;

    until_warned("a").await;
    assert_eq!(site.fake.backup().live("a").count(), 0);
    list(&["schemaconsumers", "schemaregistries", "schemas", "subjectconfigs"]).await;
    site.until("a", "InSync").await;
}

#[tokio::test]
async fn owner_in_a_namespace_that_cannot_be_listed_keeps_its_subject() {
    let (site, both) = site_with("rival", "unlisted").await;
    let in_unlisted = async |line: &str, stdin: &str| site.kubectl(&format!("{line} -n unlisted"), stdin).await.ok();
    let spec = json!({"urls": [site.fake.url()]});
    let registry = json!({"apiVersion": "schemaregistrar.dev/v1alpha1", "kind": "SchemaRegistry", "metadata": {"name": "default"}, "spec": spec});
    in_unlisted("apply -f-", &registry.to_string()).await;
    in_unlisted("apply -f-", &manifest("a", "", &record("R", "id:int"))).await;
    let operator = site.start(&["--namespaced", &both]).await;
    in_unlisted("wait --for=condition=Ready --timeout=150s rschema/a", "").await;
    until_next_second().await;
    site.kubectl("apply -f-", &manifest("a", "adoption: Update", &record("R", "id:long"))).await.ok();
    site.until("a", "SubjectConflict").await;
    drop(operator);

    in_unlisted("delete rolebinding --all", "").await;
    let _operator = site.start(&["--namespaced", &both]).await;

    site.kubectl("apply -f-", &manifest("a", "adoption: Update", &record("R", "id:double"))).await.ok();
    site.until("a", "SubjectConflict").await;
    assert_eq!(site.fake.backup().live("a").count(), 1);
}

/// How far the operator has come with the Schemas of both namespaces.
#[derive(Default)]
struct Listing {
    asks_for_second_page: bool,
    watches_quick: bool,
}

/// Holds requests back so that the list of namespace `quick` finishes between two pages of the other's.
async fn interleave(uri: &str, listing: &watch::Sender<Listing>) {
    let until = async |is_reached: fn(&Listing) -> bool| drop(listing.subscribe().wait_for(is_reached).await);
    if uri.contains("/slow/schemas?") && uri.contains("continue=") {
        listing.send_modify(|it| it.asks_for_second_page = true);
        until(|it| it.watches_quick).await;
    } else if uri.contains("/quick/schemas?") && uri.contains("watch=true") {
        listing.send_modify(|it| it.watches_quick = true);
    } else if uri.contains("/quick/schemas?") {
        until(|it| it.asks_for_second_page).await;
    }
}

async fn forward_interleaved(
    request: axum::extract::Request,
    client: kube::Client,
    listing: watch::Sender<Listing>,
) -> axum::response::Response {
    interleave(&request.uri().to_string(), &listing).await;
    let (parts, body) = request.into_parts();
    let body = axum::body::to_bytes(body, usize::MAX).await.unwrap_or_default();
    let response = client.send(http::Request::from_parts(parts, body.into())).await.expect("the API server responds");
    response.map(|body| Body::from_stream(body.into_data_stream()))
}

#[tokio::test]
async fn slowly_listed_namespace_keeps_its_dependency_index_entries() {
    let (site, both) = site_with("slow", "quick").await;
    let set_text = async |fields| {
        let data = json!({"a.avsc": record("R", fields)});
        let map = json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "texts"}, "data": data});
        site.kubectl("apply -f-", &map.to_string()).await.ok();
    };
    set_text("id:int").await;
    let spec = json!({"schemaFrom": {"configMapKeyRef": {"name": "texts", "key": "a.avsc"}}});
    let first = json!({"apiVersion": "schemaregistrar.dev/v1alpha1", "kind": "Schema", "metadata": {"name": "a"}, "spec": spec});
    site.kubectl("create -f-", &first.to_string()).await.ok();
    let second_page: Vec<_> = (0..100).map(|at| manifest(&format!("s{at}"), "", &record("R", "id:int"))).collect();
    site.kubectl("create -f-", &second_page.join("---\n")).await.ok();
    until_metric(&site.start(&["--namespaced", &both]).await, "reason=\"InSync\"", 101.0).await;

    let client = apiserver::client(&site.api.service_account(site.name, chart::NAME).await).await;
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let scratch = Scratch::new("slow-list");
    let kubeconfig = crate::operations::api_faults::kubeconfig(&scratch, &listener);
    let listing = watch::Sender::new(Listing::default());
    let proxy =
        axum::Router::new().fallback(move |request| forward_interleaved(request, client.clone(), listing.clone()));
    tokio::spawn(axum::serve(listener, proxy).into_future());
    let operator = site.start_as(&kubeconfig, &["--namespaced", &both]).await;
    until_metric(&operator, "reconciles_total{kind=\"Schema\"", 101.0).await;

    set_text("id:long").await;

    until("the edit to be registered", TIMEOUT, async || {
        (site.fake.backup().live("a").count() == 2).then_some(()).ok_or("it is not")
    })
    .await;
}
