//! The facts in a status that later decisions need.
//!
//! Each has a field. A status that was stored by release 0.4.0 or older has only a message. This is the one place that
//! reads such a message.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::common::{condition, find_condition};
use super::reason::Reason;

/// A rule of a policy that rejects the spec.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ViolatedRule {
    /// The name of the policy.
    #[schemars(length(max = 253))]
    pub policy: String,
    /// The name of the rule.
    #[schemars(length(max = 64))]
    pub rule: String,
    /// The element that violates it. Absent for the whole schema.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 256))]
    pub path: Option<String>,
}

/// The ids that a registry has lost.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct LossStatus {
    /// The ids that have to stand for their schemas again.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    #[schemars(length(max = 32768))]
    pub awaited_ids: String,
    /// The highest id that each context lost.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    #[schemars(length(max = 32768))]
    pub highest_ids: String,
    /// The accept-identity annotation at the time. Another value accepts the loss.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 32768))]
    pub epoch: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum RecordedLoss {
    WithIds(LossStatus),
    /// The record is damaged, or from release 0.3.0, which kept none.
    WithoutIds,
}

fn ready_with(conditions: &[Condition], reason: Reason) -> Option<&Condition> {
    find_condition(conditions, condition::READY).filter(|ready| ready.reason == reason.as_str())
}

/// The loss that a registry resource's status records. `field` is `status.loss`.
pub(crate) fn loss(field: Option<&LossStatus>, conditions: &[Condition]) -> Option<RecordedLoss> {
    if let Some(loss) = field {
        return Some(RecordedLoss::WithIds(loss.clone()));
    }
    match find_condition(conditions, condition::LOSS_RECORDED) {
        Some(record) => {
            Some(serde_json::from_str(&record.message).map_or(RecordedLoss::WithoutIds, RecordedLoss::WithIds))
        }
        None => ready_with(conditions, Reason::RegistryIdentityChanged).map(|_| RecordedLoss::WithoutIds),
    }
}

/// Whether a resource in another namespace owns the subject. `field` is `status.ownedElsewhere`.
pub(crate) fn is_owned_elsewhere(field: Option<bool>, conditions: &[Condition]) -> bool {
    let Some(conflict) = ready_with(conditions, Reason::SubjectConflict) else { return false };
    field.unwrap_or_else(|| conflict.message.contains("a resource in another namespace"))
}

/// Reads the message of a PolicyViolation advice: `policy "NAME" (CONTACT), rule RULE: PROBLEM`.
pub(crate) fn violated_rule(message: &str, path: Option<&str>) -> Option<ViolatedRule> {
    let (policy, rest) = message.strip_prefix("policy \"")?.split_once('"')?;
    let (rule, _problem) = rest.split_once(", rule ")?.1.split_once(": ")?;
    Some(ViolatedRule { policy: policy.to_owned(), rule: rule.to_owned(), path: path.map(str::to_owned) })
}

#[cfg(test)]
mod tests {
    use rstest::rstest;
    use serde_json::json;

    use super::*;

    fn conditions(kind: &str, reason: &str, message: &str) -> Vec<Condition> {
        let time = "2026-01-01T00:00:00Z";
        let one =
            json!({"type": kind, "status": "False", "reason": reason, "message": message, "lastTransitionTime": time});
        vec![serde_json::from_value(one).unwrap()]
    }

    #[rstest]
    #[case::field(Some(true), "reworded", true)]
    #[case::field_outranks_the_message(Some(false), "subject \"a resource in another namespace\"", false)]
    #[case::released(None, "it is managed by a resource in another namespace", true)]
    fn owner_of_a_contested_subject(#[case] field: Option<bool>, #[case] message: &str, #[case] expected: bool) {
        assert_eq!(is_owned_elsewhere(field, &conditions("Ready", "SubjectConflict", message)), expected);
    }

    #[test]
    fn loss_is_read_from_its_field_or_else_from_the_released_condition() {
        let lost = LossStatus { awaited_ids: "3".into(), ..LossStatus::default() };
        let expected = Some(RecordedLoss::WithIds(lost.clone()));
        assert_eq!(loss(Some(&lost), &conditions("LossRecorded", "Any", "reworded")), expected);
        assert_eq!(loss(None, &conditions("LossRecorded", "Any", r#"{"awaitedIds":"3"}"#)), expected);
    }

    #[test]
    fn released_policy_message_names_its_rule() {
        let found = violated_rule(r#"policy "house" (#platform), rule fieldNames: field "a: b""#, Some("A.b"));
        let expected = ViolatedRule { policy: "house".into(), rule: "fieldNames".into(), path: Some("A.b".into()) };
        assert_eq!(found, Some(expected));
    }
}
