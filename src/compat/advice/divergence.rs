//! What another registry would answer to the same change: A22.

use super::code::Code;
use super::messages::advice;
use super::model::Advice;
use crate::api::Level;
use crate::compat::formats::Unreadable;
use crate::compat::model::levels::Verdict;

/// What a registry answers to a change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reply {
    /// It takes it.
    Takes,
    /// It refuses it.
    Refuses {
        /// For this: a rule, or what it cannot read.
        why: String,
        /// There.
        path: String,
    },
    /// It fails over it.
    Fails,
    /// That cannot be told here, for this reason.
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

/// Whether the registry `there` answers a change otherwise than the one `here`, by the names of their profiles.
pub fn divergence(level: Level, (here, ours): (&str, &Reply), (there, theirs): (&str, &Reply)) -> Option<Advice> {
    let is_same = std::mem::discriminant(ours) == std::mem::discriminant(theirs);
    let theirs_in_words = match theirs {
        Reply::Unknown(why) => {
            let message = format!("{there} may answer otherwise: {why}");
            let remedy = format!("ask {there} itself, if this schema is to go there as well");
            return Some(advice(Code::RegistriesDiffer, "", message, remedy));
        }
        _ if is_same => return None,
        Reply::Takes => "would take it".to_owned(),
        Reply::Refuses { why, .. } => format!("would refuse it ({why})"),
        Reply::Fails => "would fail over it".to_owned(),
    };
    let ours_in_words = match ours {
        Reply::Takes => format!("takes this change under {level}"),
        Reply::Refuses { why, .. } => format!("refuses this change under {level} ({why})"),
        Reply::Fails => format!("fails over this change under {level}"),
        Reply::Unknown(_) => format!("may take this change under {level} or not"),
    };
    let path = match (ours, theirs) {
        (Reply::Refuses { path, .. }, _) | (_, Reply::Refuses { path, .. }) => path.clone(),
        _ => String::new(),
    };
    let message = format!("{here} {ours_in_words}, and {there} {theirs_in_words}");
    let remedy = format!("keep to what both take, if this schema is to go to {there} as well");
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
    #[case::both_take(Reply::Takes, Reply::Takes, "")]
    #[case::both_refuse(refuses("TYPE_MISMATCH"), refuses("FIELD_REMOVED"), "")]
    #[case::there_refuses(
        Reply::Takes,
        refuses("TYPE_MISMATCH"),
        "here takes this change under FULL, and there would refuse it (TYPE_MISMATCH)"
    )]
    #[case::here_refuses(
        refuses("TYPE_MISMATCH"),
        Reply::Takes,
        "here refuses this change under FULL (TYPE_MISMATCH), and there would take it"
    )]
    #[case::there_fails(Reply::Takes, Reply::Fails, "here takes this change under FULL, and there would fail over it")]
    #[case::here_fails(Reply::Fails, Reply::Takes, "here fails over this change under FULL, and there would take it")]
    #[case::nobody_knows_of_there(
        Reply::Takes,
        Reply::Unknown("no rules".into()),
        "there may answer otherwise: no rules"
    )]
    #[case::nobody_knows_of_here(
        Reply::Unknown("no rules".into()),
        Reply::Takes,
        "here may take this change under FULL or not, and there would take it"
    )]
    fn another_answer_is_told(#[case] ours: Reply, #[case] theirs: Reply, #[case] message: &str) {
        let told = divergence(Level::Full, ("here", &ours), ("there", &theirs));
        assert_eq!(told.map(|advice| advice.message).unwrap_or_default(), message);
    }
}
