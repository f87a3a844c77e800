//! The human output of `compare`: verdict, diagnostics, levels, upgrade order and advice.

use std::fmt::Write;

use annotate_snippets::Level as Grade;
use annotate_snippets::renderer::{AnsiColor, Style};

use super::comparison::{CompareResult, ComparisonOptions, ExplainedFinding};
use super::diagnostic::ExcerptRenderer;
use crate::api::Level;
use crate::cli::output::{Terminal, message_line};
use crate::codes::Audience;
use crate::codes::Code;
use crate::compat::explain::locate::Side;
use crate::compat::model::direction::{Direction, UpgradeOrder};
use crate::compat::model::levels::directions;
use crate::compat::verdicts::Answer;
use crate::repository::formats::source::LoadedSchema;

/// The number of differences shown. `-o json` lists all.
const MAX_SHOWN_LENGTH: usize = 50;

/// How much advice of one code is shown without `--all`.
const MAX_PER_CODE: usize = 3;

pub struct Report<'a> {
    pub comparison: &'a CompareResult,
    pub old: &'a LoadedSchema,
    pub new: &'a LoadedSchema,
    pub terms: &'a ComparisonOptions<'a>,
    /// Whether to show differences that do not violate the level.
    pub shows_all: bool,
    pub terminal: Terminal,
}

impl Report<'_> {
    pub fn render(&self) -> String {
        let display = ExcerptRenderer::new(self.old, self.new, self.terminal);
        let paragraph = |text: String| self.terminal.paragraph(&text, "");
        let mut parts = vec![paragraph(self.verdict_line())];
        parts.extend(self.render_differences(&display));
        let losses = self.comparison.losses.iter().take(MAX_SHOWN_LENGTH);
        parts.extend(losses.map(|(loss, location)| display.render_loss(loss, location.as_ref())));
        parts.extend(
            self.comparison
                .counterexamples
                .iter()
                .map(|example| paragraph(format!("Example: {}", message_line(example)))),
        );
        parts.extend(self.omitted_findings_note().map(paragraph));
        parts.push(self.table_of_levels());
        parts.extend(self.comparison.order.map(|order| paragraph(format!("Upgrade order: {}.", upgrade_order(order)))));
        parts.extend(self.render_advice(&display));
        parts.join("\n\n") + "\n"
    }

    fn verdict_line(&self) -> String {
        let ComparisonOptions { level, profile, .. } = self.terms;
        let (old, new) = (message_line(&self.old.name), message_line(&self.new.name));
        let by = format!("{level} compatible with {old} ({})", profile.name);
        let why = || self.comparison.reason.as_deref().map(message_line).unwrap_or_default();
        if !self.comparison.losses.is_empty() {
            let style = self.style(Answer::Incompatible);
            let is_compatible = self.comparison.verdict == Answer::Compatible;
            let but =
                if is_compatible { format!("is {by}, but readers") } else { format!("follows {old}, and readers") };
            return format!("{style}Loses data{style:#}: {new} {but} do not get their values.");
        }
        let (word, rest) = match self.comparison.verdict {
            Answer::Compatible => ("Compatible", format!("{new} is {by}.")),
            Answer::Incompatible => {
                let breaking = self.root_causes().filter(|reported| self.breaks_the_level(reported)).count();
                let counted = if breaking == 1 { "1 violation".to_owned() } else { format!("{breaking} violations") };
                ("Incompatible", format!("{new} is not {by}: {counted}."))
            }
            Answer::RegistryError => {
                ("Registry error", format!("the registry would fail to check whether {new} is {by}: {}.", why()))
            }
            Answer::Unknown => ("Unknown", format!("cannot determine whether {new} is {by}: {}.", why())),
        };
        let style = self.style(self.comparison.verdict);
        format!("{style}{word}{style:#}: {rest}")
    }

    /// The differences, without those that another one already covers.
    fn root_causes(&self) -> impl Iterator<Item = &ExplainedFinding> {
        self.comparison.differences.iter().filter(|reported| !reported.difference.is_duplicate())
    }

    fn breaks_the_level(&self, reported: &ExplainedFinding) -> bool {
        reported.difference.breaks && directions(self.terms.level).contains(&reported.direction)
    }

    fn render_differences(&self, display: &ExcerptRenderer) -> Vec<String> {
        let mut shown: Vec<&ExplainedFinding> =
            self.root_causes().filter(|reported| self.shows_all || self.breaks_the_level(reported)).collect();
        shown.sort_by_key(|reported| (!self.breaks_the_level(reported), sort_key(reported)));
        let grade = |reported: &ExplainedFinding| match reported.difference.breaks {
            true if self.breaks_the_level(reported) => Grade::ERROR,
            true => Grade::WARNING,
            false => Grade::NOTE,
        };
        shown
            .into_iter()
            .take(MAX_SHOWN_LENGTH)
            .map(|reported| display.render_difference(grade(reported), reported))
            .collect()
    }

    /// How many differences are not shown.
    fn omitted_findings_note(&self) -> Option<String> {
        let all: Vec<&ExplainedFinding> = self.root_causes().collect();
        let (of_level, others) = (all.iter().filter(|reported| self.breaks_the_level(reported)).count(), all.len());
        let shown = if self.shows_all { others } else { of_level };
        if shown > MAX_SHOWN_LENGTH {
            return Some(format!("… and {} more; -o json lists them all.", shown - MAX_SHOWN_LENGTH));
        }
        let hidden = |(direction, level): (Direction, Level)| {
            let count =
                all.iter().filter(|reported| reported.difference.breaks && reported.direction == direction).count();
            let counted =
                if count == 1 { "1 difference breaks".to_owned() } else { format!("{count} differences break") };
            (count > 0 && !directions(self.terms.level).contains(&direction)).then(|| format!("{counted} {level}"))
        };
        let both = [(Direction::Backward, Level::Backward), (Direction::Forward, Level::Forward)];
        let reported: Vec<String> = both.into_iter().filter_map(hidden).collect();
        let is_shown = !self.shows_all && !reported.is_empty();
        is_shown.then(|| format!("{}, which was not requested; --all shows the details.", reported.join(" and ")))
    }

    fn table_of_levels(&self) -> String {
        let mut table = "Levels:".to_owned();
        for (level, answer) in Level::ALL.iter().zip(self.comparison.levels) {
            let style = self.style(answer);
            let asked = if *level == self.terms.level { "  (requested)" } else { "" };
            // Writing to a String cannot fail.
            let _ = write!(table, "\n  {:<19}  {style}{}{style:#}{asked}", level.to_string(), verdict_label(answer));
        }
        table
    }

    fn render_advice(&self, display: &ExcerptRenderer) -> Vec<String> {
        // Skip the upgrade-order advice, because the output has its own line for that.
        let remaining = self.comparison.advice.iter().filter(|(advice, _)| advice.code != Code::UpgradeOrder);
        let mut remaining: Vec<_> = remaining.collect();
        // Few clients use the latest version automatically.
        let is_note = |code: Code| code.is_standing() || code.row().audience == Audience::LatestVersionClients;
        let grade = |code: Code| if is_note(code) { Grade::NOTE } else { Grade::WARNING };
        let mut parts = Vec::new();
        while let Some(code) = remaining.first().map(|(advice, _)| advice.code) {
            let group: Vec<_> = remaining.extract_if(.., |(advice, _)| advice.code == code).collect();
            let shown = group.len().min(if self.shows_all { MAX_SHOWN_LENGTH } else { MAX_PER_CODE });
            parts.extend(
                group[..shown]
                    .iter()
                    .map(|(advice, location)| display.render_advice(grade(code), advice, location.as_ref())),
            );
            if shown < group.len() {
                parts.push(format!("… and {} more of {}; -o json lists them all.", group.len() - shown, code.as_str()));
            }
        }
        parts
    }

    fn style(&self, answer: Answer) -> Style {
        let colour = match answer {
            Answer::Compatible => AnsiColor::Green,
            Answer::Incompatible => AnsiColor::BrightRed,
            Answer::RegistryError | Answer::Unknown => AnsiColor::Yellow,
        };
        if self.terminal.is_coloured { colour.on_default().bold() } else { Style::new() }
    }
}

/// The sort key of a finding: its position in the new text, then in the old one.
fn sort_key(reported: &ExplainedFinding) -> (bool, bool, usize) {
    match &reported.place {
        Some(place) => (false, place.side == Side::Old, place.span.start),
        None => (true, false, 0),
    }
}

fn verdict_label(answer: Answer) -> &'static str {
    match answer {
        Answer::Compatible => "compatible",
        Answer::Incompatible => "incompatible",
        Answer::RegistryError => "registry error",
        Answer::Unknown => "unknown",
    }
}

fn upgrade_order(order: UpgradeOrder) -> &'static str {
    match order {
        UpgradeOrder::ConsumersFirst => "consumers first; with the new schema they read old and new data",
        UpgradeOrder::ProducersFirst => {
            "producers first; consumers with the old schema read new data, and can upgrade once all old data is \
             consumed or expired"
        }
        UpgradeOrder::AnyOrder => "any; each schema reads the other's data",
        UpgradeOrder::Coordinated => {
            "none is safe, because neither schema is guaranteed to read the other's data; drain the topic and \
             upgrade all clients at once, or move to a new topic"
        }
    }
}
