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

use crate::compat::check::json::findings::Found;
use crate::compat::check::json::{checker, percent_quirk};
use crate::compat::model::budget::Effort;
use crate::compat::model::element::Segment;
use crate::compat::model::finding::{Failure, Finding, MAX_TOLD};
use crate::compat::model::impact::Harm;
use crate::compat::model::json_path;
use crate::compat::model::operands::Operand;
use crate::compat::model::profile::{JsonRules, Policy};
use crate::schema::json::{Schema, Written};
use root_cause::{Explainer, Reason};
use subsumption::Taking;

pub(crate) use locate::{Source, spans};
pub use messages::sentence;

/// The result of a comparison.
#[derive(Clone, Debug)]
pub struct Compared {
    /// All differences.
    pub differences: Vec<Finding>,
    /// The registry's non-breaking differences vary between runs, because branches can be matched in several ways.
    pub is_unsettled: bool,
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
    effort: &mut Effort,
) -> Result<Compared, Failure> {
    let policy = rules.policy(policy);
    let checker::Outcome { found, is_unsettled, is_slow, took_shortcut } =
        checker::compare_roots(reader, writer, rules, policy, effort)?;
    percent_quirk::check(&found, policy)?;
    let (mut taking, mut explainer) = (Taking::new(reader, writer), Explainer::new(reader, writer, rules, policy));
    let mut differences: Vec<Finding> = Vec::with_capacity(found.len());
    let (mut text, mut breaks, mut is_whole) = (0, false, true);
    // Few comparisons need the texts once more.
    let (texts, mut written) = (OnceCell::new(), None);
    let causes = grouping::causes(&found, reader, writer, policy);
    for (found, cause) in found.into_iter().zip(causes) {
        // Past the size limit, keep one breaking difference, so that truncation cannot change the verdict.
        let is_told = text <= MAX_TOLD || found.rule.breaks(policy) && !breaks;
        if is_told {
            text += operands::work(&found, reader, writer);
            let mut difference = difference(&found, reader, writer, policy, &mut taking);
            difference.places = cause.places;
            difference.unlisted = cause.unlisted;
            if difference.breaks && difference.harm == Harm::None && formats::is_of_whole(&found) {
                let texts = texts.get_or_init(|| reader.texts().zip(writer.texts()));
                let open = || texts.as_ref().and_then(|(new, old)| Written::open(new).zip(Written::open(old)));
                if let Some((new, old)) = written.get_or_insert_with(open)
                    && formats::may_refuse(&found, (new, old), &mut taking)
                {
                    difference.harm = Harm::Possible;
                }
            }
            if difference.breaks {
                let reason = explainer.reason(&found, &mut taking);
                difference.because =
                    reason.and_then(|reason| because(reason, &difference, reader, writer, &mut taking));
            }
            if let Some(reason) = &mut difference.because {
                reason.unlisted = difference.unlisted;
            }
            text += difference.bytes();
            breaks |= difference.breaks;
            differences.push(difference);
        }
        is_whole &= is_told;
    }
    if !is_whole {
        // Truncation may have dropped a group's representative.
        differences.iter_mut().for_each(|difference| difference.places = difference.places.max(1));
    }
    effort.spend(explainer.spent() + taking.spent());
    Ok(Compared { differences, is_unsettled, is_slow, took_shortcut })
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
        compares_unevaluated: true,
        splits_added_properties: true,
        has_lenient: rules.has_lenient,
    };
    let (reader, writer) = (reader.without_shortcuts(), writer.without_shortcuts());
    compare(&reader, &writer, &plain, policy, &mut Effort::default()).map(|compared| compared.differences)
}

fn difference(found: &Found, reader: &Schema, writer: &Schema, policy: Policy, taking: &mut Taking<'_>) -> Finding {
    let facts = operands::facts(found, reader, writer);
    let breaks = found.rule.breaks(policy);
    let harm = if breaks { impact::harm(found, reader, writer, taking) } else { Harm::default() };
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

/// The root cause of a combination mismatch. A harmless mismatch cannot have a harmful cause.
fn because(
    reason: Reason,
    whole: &Finding,
    reader: &Schema,
    writer: &Schema,
    taking: &mut Taking<'_>,
) -> Option<Box<Finding>> {
    let mut because = difference(&reason.found, reader, writer, Policy::Strict, taking);
    match reason.branch {
        Some(branch) if reason.is_lost => because.facts.writer = Operand::prose(branch),
        Some(branch) => because.facts.subject = because.facts.subject.within(Segment::Branch(branch.into())),
        None => {}
    }
    because.holds_without_harm |= reason.found.rule.names_limits() && !reason.may_have_moved;
    if because.harm == Harm::Certain && reason.is_uncertain {
        because.harm = Harm::Possible;
    }
    if whole.harm == Harm::None {
        because = because.within_harmless();
    }
    because.writer_path = Some(format!("#/{}", reason.writer_path).into());
    (whole.harm != Harm::None || because.harm == Harm::None).then(|| Box::new(because))
}
