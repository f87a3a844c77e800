//! Says what a rollout waits for. Pure.

use std::fmt;

use super::rollout::{PodNames, PodsError, RolloutDelay};

/// The message of RolledOut once it is True.
pub const ROLLED_OUT: &str = "this schema is rolled out, and no pod of another one can run";

impl fmt::Display for RolloutDelay {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            RolloutDelay::EarlierPods { pods, match_current: false } => {
                write!(
                    f,
                    "{pods} may read with another schema, as spec.pods.current does not match; finish the rollout"
                )
            }
            RolloutDelay::EarlierPods { pods, match_current: true } => write!(
                f,
                "{pods} existed before the schema was edited, or came from an earlier pod template; finish the \
                 rollout, or if the application has the new code already, change an annotation of its pod template"
            ),
            RolloutDelay::UnreadyPods(pods) if pods.count == 1 => write!(f, "{pods} must become Ready"),
            RolloutDelay::UnreadyPods(pods) => write!(f, "one of the {pods} must become Ready"),
            RolloutDelay::MinReady { until } => {
                write!(f, "the rollout may be undone until {until:.0}, according to spec.pods.minReadySeconds")
            }
            RolloutDelay::NoPods => f.write_str(
                "no pod runs with this schema; start the application or await its next run, correct spec.pods, or \
                 remove spec.pods if no other version can start",
            ),
            RolloutDelay::Unknown(PodsError::Forbidden) => f.write_str(
                "the operator may not list pods; install this release's chart with rbac.readPods: true, or remove \
                 spec.pods once no pod of an earlier schema can run",
            ),
            RolloutDelay::Unknown(PodsError::InvalidSelector) => {
                f.write_str("spec.pods.selector is not a valid label selector; correct its keys and values")
            }
            RolloutDelay::Unknown(PodsError::Unavailable) => {
                f.write_str("the API server did not list the pods; retrying")
            }
            RolloutDelay::Unrecorded => {
                f.write_str("its status does not record the rollout yet; if that lasts, check whether it is paused")
            }
        }
    }
}

impl fmt::Display for PodNames {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names = self.first.join(", ");
        match (self.count, self.count - self.first.len()) {
            (1, _) => write!(f, "pod {names}"),
            (_, 0) => write!(f, "pods {names}"),
            (_, more) => write!(f, "pods {names} and {more} more"),
        }
    }
}
