//! `Code::RegistriesDiffer`: compares the verdicts of two registries.

use super::messages::advice;
use super::model::Advice;
use crate::api::Level;
use crate::codes::Code;
use crate::compat::formats::Unreadable;
use crate::compat::model::levels::Verdict;

/// A registry's verdict on a change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reply {
    /// Accepted.
    Takes,
    /// Rejected.
    Refuses {
        /// The rule or parse error.
        why: String,
        /// The path in the schema.
        path: String,
    },
    /// The registry returns an internal error.
    Fails,
    /// The engine cannot determine the verdict, for this reason.
    Unknown(String),
}

impl From<Verdict> for Reply {
    fn from(verdict: Verdict) -> Reply {
        match verdict {
            Verdict::Compatible => Reply::Takes,
            Verdict::Incompatible(violations) => {
                let first = violations.into_iter().next().map(|violation| violation.difference);
                let (why, path) = first.map(|first| (first.rule.to_string(), first.path)).unwrap_or_default();
                Reply::Refuses { why, path }
            }
            Verdict::RegistryError(_) => Reply::Fails,
            Verdict::Unsupported(why) => Reply::Unknown(why),
        }
    }
}

impl From<Unreadable> for Reply {
    fn from(error: Unreadable) -> Reply {
        match error {
            Unreadable::Invalid(why) | Unreadable::Undefined(why) => Reply::Refuses { why, path: String::new() },
            Unreadable::Elsewhere(why) | Unreadable::Unsupported(why) => Reply::Unknown(why),
        }
    }
}

/// Returns advice if two registries, given by profile name, disagree about a change.
pub fn divergence(level: Level, (here, ours): (&str, &Reply), (there, theirs): (&str, &Reply)) -> Option<Advice> {
    let is_same = std::mem::discriminant(ours) == std::mem::discriminant(theirs);
    let theirs_in_words = match theirs {
        Reply::Unknown(why) => {
            let message = format!("{there} may give a different verdict: {why}");
            let remedy = format!("check against {there} itself if this schema is registered there too");
            return Some(advice(Code::RegistriesDiffer, "", message, remedy));
        }
        _ if is_same => return None,
        Reply::Takes => "would accept it".to_owned(),
        Reply::Refuses { why, .. } => format!("would reject it ({why})"),
        Reply::Fails => "would return an error".to_owned(),
    };
    let ours_in_words = match ours {
        Reply::Takes => format!("accepts this change under {level}"),
        Reply::Refuses { why, .. } => format!("rejects this change under {level} ({why})"),
        Reply::Fails => format!("returns an error for this change under {level}"),
        Reply::Unknown(_) => format!("has an unknown verdict under {level}"),
    };
    let path = match (ours, theirs) {
        (Reply::Refuses { path, .. }, _) | (_, Reply::Refuses { path, .. }) => path.clone(),
        _ => String::new(),
    };
    let message = format!("{here} {ours_in_words}, and {there} {theirs_in_words}");
    let remedy = format!("make only changes that both accept if this schema is registered in {there} too");
    Some(advice(Code::RegistriesDiffer, path, message, remedy))
}

#[cfg(test)]
mod tests {
    use super::*;
    use rstest::rstest;

    fn refuses(why: &str) -> Reply {
        Reply::Refuses { why: why.into(), path: "/fields/0".into() }
    }

    #[rstest]
    #[case::both_accept(Reply::Takes, Reply::Takes, "")]
    #[case::both_reject(refuses("TYPE_MISMATCH"), refuses("FIELD_REMOVED"), "")]
    #[case::only_the_other_rejects(
        Reply::Takes,
        refuses("TYPE_MISMATCH"),
        "here accepts this change under FULL, and there would reject it (TYPE_MISMATCH)"
    )]
    #[case::only_ours_rejects(
        refuses("TYPE_MISMATCH"),
        Reply::Takes,
        "here rejects this change under FULL (TYPE_MISMATCH), and there would accept it"
    )]
    #[case::the_other_fails(
        Reply::Takes,
        Reply::Fails,
        "here accepts this change under FULL, and there would return an error"
    )]
    #[case::ours_fails(
        Reply::Fails,
        Reply::Takes,
        "here returns an error for this change under FULL, and there would accept it"
    )]
    #[case::the_other_is_unknown(
        Reply::Takes,
        Reply::Unknown("no rules".into()),
        "there may give a different verdict: no rules"
    )]
    #[case::ours_is_unknown(
        Reply::Unknown("no rules".into()),
        Reply::Takes,
        "here has an unknown verdict under FULL, and there would accept it"
    )]
    fn warns_if_two_registries_give_different_verdicts(
        #[case] ours: Reply,
        #[case] theirs: Reply,
        #[case] message: &str,
    ) {
        let reported = divergence(Level::Full, ("here", &ours), ("there", &theirs));
        assert_eq!(reported.map(|advice| advice.message.words()).unwrap_or_default(), message);
    }
}
