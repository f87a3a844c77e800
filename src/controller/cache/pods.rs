//! Lists the pods of a consumer. They are not watched or cached, so a decision never rests on an outdated list.

use std::collections::BTreeMap;
use std::time::Duration;

use k8s_openapi::api::core::v1::{Pod as FullPod, PodCondition};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use kube::api::ListParams;
use kube::core::{ListMeta, Request};
use kube::{Client, Resource};
use serde::Deserialize;
use tokio::sync::Semaphore;

use crate::api::{LabelOperator, PodSelector};
use crate::reconcile::consumer::rollout::{Pod, PodState, PodsError};

const TIMEOUT: Duration = Duration::from_secs(10);
const PAGE_SIZE: u32 = 250;

/// Bounds concurrent lists: each needs a connection and a page of whole pods.
static LISTS: Semaphore = Semaphore::const_new(4);

pub async fn list(client: &Client, namespace: &str, selector: &PodSelector) -> Result<Vec<Pod>, PodsError> {
    let request = Request::new(FullPod::url_path(&(), Some(namespace)));
    let mut params = ListParams::default().labels(&query(selector)?).limit(PAGE_SIZE);
    let mut pods = Vec::new();
    let _permit = LISTS.acquire().await;
    loop {
        let request = request.list(&params).map_err(|_| PodsError::InvalidSelector)?;
        let page: Page = match tokio::time::timeout(TIMEOUT, client.request(request)).await {
            Ok(Ok(page)) => page,
            Ok(Err(kube::Error::Api(status))) if status.code == 403 => return Err(PodsError::Forbidden),
            Ok(Err(kube::Error::Api(status))) if status.code == 400 => return Err(PodsError::InvalidSelector),
            _ => return Err(PodsError::Unavailable),
        };
        pods.extend(page.items.into_iter().map(Pod::from));
        params.continue_token = page.metadata.continue_.filter(|token| !token.is_empty());
        if params.continue_token.is_none() {
            return Ok(pods);
        }
    }
}

/// The selector in the API server's syntax.
fn query(selector: &PodSelector) -> Result<String, PodsError> {
    let mut terms = Vec::new();
    for (key, value) in selector.match_labels.iter().flatten() {
        terms.push(format!("{}={}", checked(key)?, checked(value)?));
    }
    for requirement in selector.match_expressions.iter().flatten() {
        let key = checked(&requirement.key)?;
        let values =
            requirement.values.iter().flatten().map(|value| checked(value)).collect::<Result<Vec<_>, _>>()?.join(",");
        terms.push(match requirement.operator {
            LabelOperator::In | LabelOperator::NotIn if values.is_empty() => return Err(PodsError::InvalidSelector),
            LabelOperator::In => format!("{key} in ({values})"),
            LabelOperator::NotIn => format!("{key} notin ({values})"),
            LabelOperator::Exists => key.to_owned(),
            LabelOperator::DoesNotExist => format!("!{key}"),
        });
    }
    Ok(terms.join(","))
}

/// Validates a label key or value. A comma or a bracket in it would select other pods than the spec says.
fn checked(text: &str) -> Result<&str, PodsError> {
    let is_valid = text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_./".contains(&byte));
    if is_valid { Ok(text) } else { Err(PodsError::InvalidSelector) }
}

#[derive(Deserialize)]
struct Page {
    metadata: ListMeta,
    items: Vec<ListedPod>,
}

/// The fields of a pod that are decoded. Its containers, with their environment, are skipped.
#[derive(Deserialize)]
struct ListedPod {
    metadata: Metadata,
    spec: Spec,
    #[serde(default)]
    status: Status,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Metadata {
    name: String,
    #[serde(default)]
    labels: BTreeMap<String, String>,
    creation_timestamp: Time,
    deletion_timestamp: Option<Time>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Spec {
    restart_policy: Option<String>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Status {
    phase: String,
    conditions: Vec<PodCondition>,
}

impl From<ListedPod> for Pod {
    fn from(ListedPod { metadata, spec, status }: ListedPod) -> Pod {
        let created_at = metadata.creation_timestamp.0;
        let ready = status.conditions.iter().find(|condition| condition.type_ == "Ready");
        // Ready also changes when a pod ends.
        let changed_at = ready.and_then(|ready| ready.last_transition_time.as_ref()).map_or(created_at, |time| time.0);
        let state = match status.phase.as_str() {
            // A deleted pod that shuts down cleanly also has this phase, which does not show that it finished its work.
            "Succeeded" if metadata.deletion_timestamp.is_some() => PodState::Failed,
            "Succeeded" => PodState::Succeeded { at: changed_at },
            "Failed" => PodState::Failed,
            _ if metadata.deletion_timestamp.is_some() => PodState::Terminating,
            _ if ready.is_some_and(|ready| ready.status == "True") => PodState::Ready { since: changed_at },
            _ => PodState::NotReady,
        };
        let runs_once = spec.restart_policy.is_some_and(|policy| policy != "Always");
        Pod { name: metadata.name, labels: metadata.labels, created_at, state, runs_once }
    }
}

#[cfg(test)]
mod tests {
    use rstest::rstest;
    use serde_json::{Value, json};

    use super::*;

    #[rstest]
    #[case::everything(json!({}), Some(""))]
    #[case::labels(json!({"matchLabels": {"example.com/app": "a", "tier": ""}}), Some("example.com/app=a,tier="))]
    #[case::expressions(
        json!({"matchExpressions": [
            {"key": "a", "operator": "NotIn", "values": ["x", "y"]},
            {"key": "b", "operator": "DoesNotExist"},
        ]}),
        Some("a notin (x,y),!b")
    )]
    #[case::syntax_in_a_value(json!({"matchLabels": {"app": "a,version=2"}}), None)]
    #[case::no_values(json!({"matchExpressions": [{"key": "a", "operator": "In"}]}), None)]
    fn selector_becomes_a_query_with_the_same_meaning(#[case] selector: Value, #[case] expected: Option<&str>) {
        assert_eq!(query(&serde_json::from_value(selector).unwrap()).ok().as_deref(), expected);
    }
}
