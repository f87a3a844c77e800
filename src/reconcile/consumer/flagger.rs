//! Finds the pods that Flagger has moved out of a consumer's selector. Pure.
//!
//! Flagger copies a Deployment, and appends `-primary` to one label of the copy's pods. The original is only the canary.

use super::readability::advice;
use super::rollout::Pod;
use crate::api::{LabelOperator, LabelRequirement, PodSelector};
use crate::codes::Code;
use crate::findings::Warning;

/// The default of Flagger's `-selector-labels`.
const LABELS: [&str; 3] = ["app", "name", "app.kubernetes.io/name"];
const SUFFIX: &str = "-primary";
/// Kubernetes' limit for the value of a label.
const MAX_VALUE: usize = 63;

/// Widens a selector to the primary pods, so that one list returns them too.
pub fn with_primaries(selector: &PodSelector) -> PodSelector {
    let mut labels = selector.match_labels.clone().unwrap_or_default();
    let mut requirements = selector.match_expressions.clone().unwrap_or_default();
    for key in LABELS {
        if labels.get(key).is_some_and(|value| !value.is_empty()) {
            let values = labels.remove(key).map(|value| vec![value]);
            requirements.push(LabelRequirement { key: key.to_owned(), operator: LabelOperator::In, values });
        }
    }
    for requirement in &mut requirements {
        let is_renamed = requirement.operator == LabelOperator::In && LABELS.contains(&requirement.key.as_str());
        if is_renamed && let Some(values) = &mut requirement.values {
            let primaries: Vec<_> = values.iter().map(|value| format!("{value}{SUFFIX}")).collect();
            values.extend(primaries.into_iter().filter(|primary| primary.len() <= MAX_VALUE));
        }
    }
    PodSelector { match_labels: Some(labels), match_expressions: Some(requirements) }
}

/// The warning for a pod that only the widened selector selects. It holds nothing, because the name may be a coincidence.
pub fn warning(unselected: &Pod) -> Option<Warning> {
    let renamed = |key| Some((key, unselected.labels.get(key)?.strip_suffix(SUFFIX)?));
    let (key, name): (&str, &str) = LABELS.into_iter().find_map(renamed)?;
    let message = format!(
        "spec.pods.selector omits the pods with the label \"{key}: {name}{SUFFIX}\", so no change waits for them; if \
         Flagger runs this application, select that label with matchExpressions: [{{key: {key}, operator: In, values: \
         [{name}, {name}{SUFFIX}]}}]"
    );
    Some(advice(Code::PodsNotSelected, &message, ""))
}

#[cfg(test)]
mod tests {
    use rstest::rstest;
    use serde_json::{Value, json};

    use super::*;

    #[rstest]
    #[case::label(json!({"matchLabels": {"app": "a"}}), true)]
    #[case::expression(json!({"matchExpressions": [{"key": "name", "operator": "In", "values": ["a"]}]}), true)]
    #[case::exclusion(json!({"matchExpressions": [{"key": "app", "operator": "NotIn", "values": ["a"]}]}), false)]
    #[case::other_label(json!({"matchLabels": {"team": "a"}}), false)]
    #[case::empty_value(json!({"matchLabels": {"app": ""}}), false)]
    #[case::no_room_for_the_suffix(json!({"matchLabels": {"app": "a".repeat(56)}}), false)]
    fn only_a_label_that_flagger_can_rename_is_widened(#[case] selector: Value, #[case] is_widened: bool) {
        let widened = with_primaries(&serde_json::from_value(selector).unwrap());
        assert_eq!(json!(widened).to_string().contains(SUFFIX), is_widened);
    }
}
