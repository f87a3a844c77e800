//! `Code::OpenModel` and `Code::RequiredWithDefault`, derived from the checker's findings.

use crate::codes::Code;
use crate::compat::advice::collector::Collector;
use crate::compat::advice::comparison::{BOTH, Compared};
use crate::compat::advice::messages::{advice, listed};
use crate::compat::advice::model::{Advice, Change};
use crate::compat::model::direction::Direction;
use crate::compat::model::finding::Finding;
use crate::compat::model::levels::directions;
use crate::compat::model::rule::json::Rule;
use crate::findings::LenientFor;
use crate::findings::Remedy;

pub(super) fn of_differences(change: &Change<'_>, compared: &mut Compared) -> Vec<Advice> {
    let mut collected = Collector::of(open_model(change, compared));
    for direction in BOTH {
        let is_by_default = |one: &&Finding| !one.breaks && one.rule.of_json().is_some_and(Rule::counts_on_default);
        let by_default: Vec<&Finding> = compared.differences(direction).iter().filter(is_by_default).collect();
        if by_default.is_empty() {
            continue;
        }
        for one in by_default.into_iter().filter(|one| change.promises(direction) && !one.is_duplicate()) {
            if collected.is_full() {
                break;
            }
            collected.push(required_with_default(change, direction, one));
        }
        compared.deny(direction.into());
    }
    collected.into_vec()
}

/// Advice on properties that are added to an open content model. Reported once for all properties.
fn open_model(change: &Change<'_>, compared: &Compared) -> Option<Advice> {
    if !directions(change.level).contains(&Direction::Backward) {
        return None;
    }
    let is_refused = |one: &&Finding| one.breaks && !one.is_duplicate() && is_added_to_open(one);
    let rejected: Vec<&Finding> = compared.differences(Direction::Backward).iter().filter(is_refused).collect();
    let subjects: Vec<String> = rejected.iter().map(|one| one.facts.subject.to_string()).collect();
    let first = rejected.first()?;
    let message = format!(
        "{} rejects every new typed property, such as {}, because {} allows undeclared properties (an open \
         content model)",
        change.level,
        listed(&subjects),
        change.old_name
    );
    let has_lenient = change.profile.json.is_some_and(|rules| rules.has_lenient);
    let remedy = if has_lenient { Remedy::SetLenient(LenientFor::OpenModel) } else { Remedy::UseClosedModel };
    Some(advice(Code::OpenModel, first.path.clone(), message, remedy))
}

/// Whether the finding adds an optional or defaulted property to an open content model.
fn is_added_to_open(one: &Finding) -> bool {
    let rule = one.rule.of_json().filter(|rule| *rule != Rule::RequiredAddedToOpen);
    rule.is_some_and(Rule::is_property_added_to_open)
}

fn required_with_default(change: &Change<'_>, direction: Direction, one: &Finding) -> Advice {
    let (subject, old) = (&one.facts.subject, change.old_name);
    let who = match direction {
        Direction::Backward => format!("readers of this schema reject data written with {old} that lacks it"),
        Direction::Forward => format!("readers with {old} reject new data that lacks it"),
    };
    let message = format!(
        "the registry accepts required {subject} because it has a default, but validators do not fill defaults \
         in: {who}"
    );
    let remedy = match direction {
        Direction::Backward => "keep it optional, and let readers apply the default".to_owned(),
        Direction::Forward => format!("keep writing it until no reader uses {old}"),
    };
    advice(Code::RequiredWithDefault, one.path.clone(), message, remedy)
}
