//! Policies: from their rules, a candidate and its past to violations. No IO.
//!
//! [`judge`] is the one function behind the operator, the webhook and the command line. The answer does not depend on the
//! registry or on the subject's settings, so no setting passes a policy.

mod changes;
mod excuses;
mod first_version;
mod judge;
mod outline;
mod precedent;
mod review;
mod rules;
mod scope;
mod tables;
mod tags;
#[cfg(test)]
mod tests;
mod version;
mod violation;

pub use first_version::{FirstVersionAdvice, first_version_advice};
pub use judge::{audit, breaks_rule_on_text, judge, not_checked, rules_of};
pub use review::PolicyReview;
pub use scope::{PolicyOrigin, PolicyScope, PolicySet};
pub use tags::{FieldTags, next_tags, tags_of};
pub use version::{Import, Precedent, PriorVersions, Version};
pub use violation::{Problem, Rule, Violation};
