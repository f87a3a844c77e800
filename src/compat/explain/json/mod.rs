//! Compares two JSON Schemas as Confluent does, and explains the findings.

pub mod describe;
pub mod formats;
pub mod grouping;
pub mod impact;
pub mod locate;
pub mod messages;
#[cfg(test)]
mod messages_tests;
pub mod operands;
pub mod root_cause;
pub mod subsumption;
#[cfg(test)]
mod tests;
pub mod types;

use std::cell::OnceCell;

use crate::compat::check::json::findings::RawFinding;
use crate::compat::check::json::{checker, percent_quirk};
use crate::compat::model::budget::Budget;
use crate::compat::model::element::Segment;
use crate::compat::model::finding::{Failure, Finding, MAX_REPORTED};
use crate::compat::model::impact::Impact;
use crate::compat::model::json_path;
use crate::compat::model::operands::Operand;
use crate::compat::model::profile::{JsonRules, Policy};
use crate::schema::json::{RawSchema, Schema};
use root_cause::{Explainer, Reason};
use subsumption::Subsumption;

pub(crate) use locate::{Source, spans};
pub use messages::render;

/// The result of a comparison.
#[derive(Clone, Debug)]
pub struct Compared {
    /// All differences.
    pub differences: Vec<Finding>,
    /// The registry's non-breaking differences vary between runs, because branches can be matched in several ways.
    pub is_nondeterministic: bool,
    /// The registry's own check of this pair is very slow.
    pub is_slow: bool,
    /// The checker skipped or approximated something; [`without_shortcuts`] may find more.
    pub took_shortcut: bool,
}

/// Lists the differences in the registry's order. A truncated list still has a breaking one, if any exists.
pub fn compare(
    reader: &Schema,
    writer: &Schema,
    rules: &JsonRules,
    policy: Policy,
    budget: &mut Budget,
) -> Result<Compared, Failure> {
    let policy = rules.policy(policy);
    let checker::Outcome { found, is_nondeterministic, is_slow, took_shortcut } =
        checker::compare_roots(reader, writer, rules, policy, budget)?;
    if rules.fails_on_percent_sign {
        percent_quirk::check(&found, policy)?;
    }
    let (mut subsumption, mut explainer) =
        (Subsumption::new(reader, writer), Explainer::new(reader, writer, rules, policy));
    let mut differences: Vec<Finding> = Vec::with_capacity(found.len());
    let (mut text, mut breaks, mut is_whole) = (0, false, true);
    // Parse the raw texts lazily, because few comparisons need them.
    let (texts, mut written) = (OnceCell::new(), None);
    let causes = grouping::causes(&found, reader, writer, policy);
    for (found, cause) in found.into_iter().zip(causes) {
        // Past the size limit, keep one breaking difference, so that truncation cannot change the verdict.
        let is_reported = text <= MAX_REPORTED || found.rule.breaks(policy) && !breaks;
        if is_reported {
            text += operands::work(&found, reader, writer);
            let mut difference = difference(&found, reader, writer, policy, &mut subsumption);
            difference.places = cause.places;
            difference.unlisted = cause.unlisted;
            if difference.breaks && difference.harm == Impact::None && formats::is_of_whole(&found) {
                let texts = texts.get_or_init(|| reader.texts().zip(writer.texts()));
                let open = || texts.as_ref().and_then(|(new, old)| RawSchema::open(new).zip(RawSchema::open(old)));
                if let Some((new, old)) = written.get_or_insert_with(open)
                    && formats::may_reject(&found, (new, old), &mut subsumption)
                {
                    difference.harm = Impact::Possible;
                }
            }
            if difference.breaks {
                let reason = explainer.reason(&found, &mut subsumption);
                difference.because =
                    reason.and_then(|reason| root_cause_of(reason, &difference, reader, writer, &mut subsumption));
            }
            if let Some(reason) = &mut difference.because {
                reason.unlisted = difference.unlisted;
            }
            text += difference.bytes();
            breaks |= difference.breaks;
            differences.push(difference);
        }
        is_whole &= is_reported;
    }
    if !is_whole {
        // Truncation may have dropped the finding that represents a group, so report all remaining ones.
        differences.iter_mut().for_each(|difference| difference.places = difference.places.max(1));
    }
    budget.spend(explainer.spent() + subsumption.spent());
    Ok(Compared { differences, is_nondeterministic, is_slow, took_shortcut })
}

/// Compares without the registry's quirks: recursion and `$ref` chains are followed, branches stay whole, and numbers
/// are exact.
pub fn without_shortcuts(
    reader: &Schema,
    writer: &Schema,
    rules: &JsonRules,
    policy: Policy,
) -> Result<Vec<Finding>, Failure> {
    let plain = JsonRules {
        multiple_of_as_integers: false,
        memoizes_recursion: true,
        constant_is_enum: true,
        compares_unevaluated: true,
        splits_added_properties: true,
        ..*rules
    };
    let (reader, writer) = (reader.without_shortcuts(), writer.without_shortcuts());
    compare(&reader, &writer, &plain, policy, &mut Budget::default()).map(|compared| compared.differences)
}

fn difference(
    found: &RawFinding,
    reader: &Schema,
    writer: &Schema,
    policy: Policy,
    subsumption: &mut Subsumption<'_>,
) -> Finding {
    let facts = operands::operands(found, reader, writer);
    let breaks = found.rule.breaks(policy);
    let harm = if breaks { impact::impact(found, reader, writer, subsumption) } else { Impact::default() };
    let path = format!("#/{}", found.path);
    let mut difference = Finding {
        harm,
        holds_without_harm: found.rule.has_two_limits(),
        ..Finding::new(found.rule, json_path::name(&path).into(), breaks, facts)
    };
    if difference.path != path {
        (difference.reader_path, difference.writer_path) = (Some(path.as_str().into()), Some(path.into()));
    }
    difference
}

/// Returns the root cause of a mismatch in an allOf, anyOf or oneOf. If the mismatch is harmless, so is its cause.
fn root_cause_of(
    reason: Reason,
    whole: &Finding,
    reader: &Schema,
    writer: &Schema,
    subsumption: &mut Subsumption<'_>,
) -> Option<Box<Finding>> {
    let mut cause = difference(&reason.found, reader, writer, Policy::Strict, subsumption);
    match reason.branch {
        Some(branch) if reason.is_lost => cause.facts.writer = Operand::prose(branch),
        Some(branch) => cause.facts.subject = cause.facts.subject.within(Segment::Branch(branch.into())),
        None => {}
    }
    cause.holds_without_harm |= reason.found.rule.names_limits() && !reason.may_have_moved;
    if cause.harm == Impact::Certain && reason.is_uncertain {
        cause.harm = Impact::Possible;
    }
    if whole.harm == Impact::None {
        cause = cause.within_harmless();
    }
    cause.writer_path = Some(format!("#/{}", reason.writer_path).into());
    (whole.harm != Impact::None || cause.harm == Impact::None).then(|| Box::new(cause))
}
