//! The output of `compare -o json`. Existing keys and values are stable; keys may be added.

use std::collections::BTreeMap;

use serde::Serialize;

use super::comparison::{CompareResult, ComparisonOptions, ExplainedFinding};
use super::verdict::{self, VerdictName};
use crate::api::{Level, SchemaType};
use crate::cli::output::{escape_controls_in_json, message_line};
use crate::codes::Code;
use crate::compat::advice::{Advice, Loss};
use crate::compat::explain::locate::Side;
use crate::compat::model::direction::UpgradeOrder;
use crate::findings::render;
use crate::repository::formats::pinpoint::Location;
use crate::repository::formats::position::LineIndex;
use crate::repository::formats::source::LoadedSchema;

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Report<'a> {
    old: &'a str,
    new: &'a str,
    schema_type: SchemaType,
    profile: &'a str,
    policy: &'static str,
    level: Level,
    verdict: VerdictName,
    backward: VerdictName,
    forward: VerdictName,
    levels: BTreeMap<String, VerdictName>,
    #[serde(skip_serializing_if = "Option::is_none")]
    upgrade_order: Option<&'static str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    reason: Option<String>,
    differences: Vec<Finding<'a>>,
    advice: Vec<AdviceEntry<'a>>,
}

#[derive(Serialize)]
struct Finding<'a> {
    direction: &'static str,
    rule: &'static str,
    path: &'a str,
    breaks: bool,
    message: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    hint: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    location: Option<Location>,
    /// The corresponding location in the old schema.
    #[serde(skip_serializing_if = "Option::is_none")]
    before: Option<Location>,
}

#[derive(Serialize)]
struct AdviceEntry<'a> {
    code: &'static str,
    path: &'a str,
    message: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    remedy: Option<String>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    loss: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    location: Option<Location>,
}

pub fn render_json(
    comparison: &CompareResult,
    old: &LoadedSchema,
    new: &LoadedSchema,
    terms: &ComparisonOptions<'_>,
) -> String {
    let words = comparison.levels.map(VerdictName::from);
    // Skip the upgrade-order advice, because the report has its own field for that.
    let warnings = comparison.advice.iter().filter(|(advice, _)| advice.code != Code::UpgradeOrder);
    let report = Report {
        old: &old.name,
        new: &new.name,
        schema_type: new.schema_type,
        profile: terms.profile.name,
        policy: terms.policy.spelling(),
        level: terms.level,
        verdict: comparison.verdict.into(),
        backward: comparison.backward.into(),
        forward: comparison.forward.into(),
        levels: Level::ALL.iter().map(ToString::to_string).zip(words).collect(),
        upgrade_order: comparison.order.map(UpgradeOrder::as_str),
        reason: comparison.reason.as_deref().map(message_line),
        differences: difference_findings(comparison, old, new),
        advice: comparison.losses.iter().map(loss_entry).chain(warnings.map(advice_entry)).collect(),
    };
    // Serializing strings and numbers cannot fail.
    let text = serde_json::to_string_pretty(&report).unwrap_or_default();
    escape_controls_in_json(&text) + "\n"
}

fn difference_findings<'a>(
    comparison: &'a CompareResult,
    old: &'a LoadedSchema,
    new: &'a LoadedSchema,
) -> Vec<Finding<'a>> {
    let (in_old, in_new) = (LineIndex::of(old.file_text()), LineIndex::of(new.file_text()));
    let at_old = |at: usize| Location { file: old.name.clone(), position: in_old.position_of(at) };
    let at_new = |at: usize| Location { file: new.name.clone(), position: in_new.position_of(at) };
    let one = |reported: &'a ExplainedFinding| Finding {
        direction: verdict::direction_name(reported.direction),
        rule: reported.difference.rule.name(),
        path: &reported.difference.path,
        breaks: reported.difference.breaks,
        message: message_line(&reported.message),
        hint: reported.hint.as_deref().map(message_line),
        location: reported
            .place
            .as_ref()
            .map(|place| match place.side {
                Side::Old => at_old(place.span.start),
                Side::New => at_new(place.span.start),
            })
            .or_else(|| reported.in_reference.clone()),
        before: reported.place.as_ref().and_then(|place| Some(at_old(place.before.as_ref()?.start))),
    };
    comparison.differences.iter().map(one).collect()
}

fn advice_entry((advice, location): &(Advice, Option<Location>)) -> AdviceEntry<'_> {
    let Advice { code, path, message, remedy, .. } = advice;
    AdviceEntry {
        code: code.as_str(),
        path,
        message: render::for_resource(message),
        remedy: remedy.as_ref().map(render::for_resource),
        loss: false,
        location: location.clone(),
    }
}

fn loss_entry((loss, location): &(Loss, Option<Location>)) -> AdviceEntry<'_> {
    let Loss { code, path, message, remedy, .. } = loss;
    AdviceEntry {
        code: code.as_str(),
        path,
        message: render::for_resource(message),
        remedy: remedy.as_ref().map(render::for_resource),
        loss: true,
        location: location.clone(),
    }
}
