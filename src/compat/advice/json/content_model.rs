//! A14, and what the registry takes for a default: from what its checker itself names.

use crate::compat::advice::code::Code;
use crate::compat::advice::collector::Given;
use crate::compat::advice::comparison::{BOTH, Compared};
use crate::compat::advice::messages::{advice, listed};
use crate::compat::advice::model::{Advice, Change};
use crate::compat::model::direction::Direction;
use crate::compat::model::finding::Finding;
use crate::compat::model::levels::directions;
use crate::compat::model::rule::json::Rule;

/// What the differences bring up.
pub(super) fn of_differences(change: &Change<'_>, compared: &mut Compared) -> Vec<Advice> {
    let mut given = Given::of(open_model(change, compared));
    for direction in BOTH {
        let is_by_default = |one: &&Finding| !one.breaks && one.rule.of_json().is_some_and(Rule::counts_on_default);
        let by_default: Vec<&Finding> = compared.differences(direction).iter().filter(is_by_default).collect();
        if by_default.is_empty() {
            continue;
        }
        for one in by_default.into_iter().filter(|one| change.promises(direction) && !one.is_told_elsewhere()) {
            if given.is_full() {
                break;
            }
            given.push(required_with_default(change, direction, one));
        }
        compared.deny(direction.into());
    }
    given.into_vec()
}

/// A14: once for all properties.
fn open_model(change: &Change<'_>, compared: &Compared) -> Option<Advice> {
    if !directions(change.level).contains(&Direction::Backward) {
        return None;
    }
    let is_refused = |one: &&Finding| one.breaks && !one.is_told_elsewhere() && is_added_to_open(one);
    let refused: Vec<&Finding> = compared.differences(Direction::Backward).iter().filter(is_refused).collect();
    let subjects: Vec<String> = refused.iter().map(|one| one.facts.subject.to_string()).collect();
    let first = refused.first()?;
    let message = format!(
        "{} refuses every property that is added with a type, such as {}, since {} leaves undeclared properties free (an \
         open content model)",
        change.level,
        listed(&subjects),
        change.old_name
    );
    let has_lenient = change.profile.json.is_some_and(|rules| rules.has_lenient);
    let lenient = if has_lenient { "set the policy LENIENT for the subject, or " } else { "" };
    let remedy = format!(
        "{lenient}keep such properties under patternProperties with a prefix that no data has yet; in a new subject, close \
         the model from the start (additionalProperties: false)"
    );
    Some(advice(Code::OpenModel, first.path.clone(), message, remedy))
}

/// Where nobody has to write the property, or a default stands for it.
fn is_added_to_open(one: &Finding) -> bool {
    let rule = one.rule.of_json().filter(|rule| *rule != Rule::RequiredAddedToOpen);
    rule.is_some_and(Rule::is_property_added_to_open)
}

/// A15: data that lacks the property is refused all the same.
fn required_with_default(change: &Change<'_>, direction: Direction, one: &Finding) -> Advice {
    let (subject, old) = (&one.facts.subject, change.old_name);
    let who = match direction {
        Direction::Backward => format!("readers of this schema refuse data of {old} that lacks it"),
        Direction::Forward => format!("readers with {old} refuse new data that lacks it"),
    };
    let message = format!(
        "{subject} is required and has a default, which the registry takes for an answer, but validators fill no default \
         in: {who}"
    );
    let remedy = match direction {
        Direction::Backward => "leave it optional, and let readers take the default".to_owned(),
        Direction::Forward => format!("go on writing it until readers with {old} are gone"),
    };
    advice(Code::RequiredWithDefault, one.path.clone(), message, remedy)
}
