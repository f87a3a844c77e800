//! The coverage pass: reports each change to a schema that got no verdict.
//!
//! For example, a pull request edits a schema in a Helm template that no known values enable. No rendering contains
//! that text, so the check would otherwise pass without mentioning it.

use std::cell::LazyCell;
use std::collections::HashSet;
use std::path::{Path, PathBuf};

use super::environments::{Environments, RenderPurpose, RenderedEnvironment};
use super::in_place::{InPlaceComparison, compare_text};
use super::options::Options;
use super::unrendered::all_text;
use crate::api::Level;
use crate::gate::facts::unchecked::{AffectedSchemas, ConditionalPart, FoundBreak, UncheckedPart};
use crate::repository::coverage::judged::JudgedTexts;
use crate::repository::coverage::levels::{UnreadLevel, unread_levels};
use crate::repository::coverage::overlays::OverlayLevel;
use crate::repository::coverage::policies::declares_policies;
use crate::repository::coverage::revisions::{changed_generated_revisions, changed_revisions};
use crate::repository::coverage::texts::{
    UncheckedTexts, UnjudgedText, declared_kinds, declares_our_kinds, has_lost_a_text, may_be_deployed, unjudged_texts,
};
use crate::repository::environments::relevance::ChangedRevisions;
use crate::repository::formats::file_names::{is_candidate, is_schema_name};
use crate::repository::inventory::{FileState, Inventory};
use crate::repository::paths;
use crate::repository::renderers::chart;
use crate::repository::renderers::definition::Environment;
use crate::repository::renderers::inputs::RenderInputs;
use crate::repository::renderers::selection::inputs_of;
use crate::repository::renderers::values_files::keys_in_templates;

const RENDERING_ADVICE: &str =
    "list an environment in registrar.yaml that renders it, pass both renderings with --against, or exclude the file";

/// The parts of a change that the verdicts do not cover.
#[derive(Default)]
pub struct Gaps {
    pub unchecked_parts: Vec<UncheckedPart>,
    /// Shown only if the change updates a Schema that they concern.
    pub conditional_parts: Vec<ConditionalPart>,
    /// The number of changed texts that were only compared with the base's text at the same place, and rejected.
    pub rejected_texts: usize,
    /// The number of changed texts without a verdict.
    pub unchecked_texts: usize,
    /// The compatibility levels in files that no environment reads.
    pub unread_levels: Vec<UnreadLevel>,
    /// The levels of the overlays that were not rendered.
    pub overlay_levels: Vec<OverlayLevel>,
    /// The names of the files outside the checked paths that have policies.
    pub unread_policies: Vec<String>,
    /// The files that some environment reads.
    pub deployed_files: HashSet<PathBuf>,
    /// Those of them that a deployer applies, or that an environment in another folder reads.
    pub included_manifests: HashSet<PathBuf>,
}

pub struct CoveragePass<'a> {
    pub options: &'a Options,
    pub change: &'a ChangedRevisions<'a>,
    /// The checked paths.
    pub paths: &'a [PathBuf],
    /// The files outside the environments.
    pub files: &'a Inventory,
    pub plain_files: HashSet<&'a Path>,
    pub environments: &'a Environments,
}

impl CoveragePass<'_> {
    /// Searches the changed files for schemas that are not among the `judged` texts.
    pub fn find_gaps(&self, judged: &JudgedTexts) -> Gaps {
        let mut gaps = Gaps::default();
        let mut changed: Vec<_> = self.change.changes.files().filter(|file| self.is_in_scope(file)).collect();
        if changed.is_empty() {
            // A change of only generated manifests still needs to know whether they are deployed.
            if self.change.changes.files().next().is_some() {
                self.add_environment_inputs(&mut gaps);
            }
            return gaps;
        }
        let has_judged_texts = changed.iter().any(|file| judged.has_text_from(file));
        changed.retain(|file| !self.is_fully_judged(file, judged));

        gaps.unchecked_parts = changed.iter().filter_map(|file| self.unread_declaration(file, judged)).collect();
        self.add_unjudged_texts(&changed, judged, &mut gaps);
        self.add_changed_revisions(&changed, &mut gaps);
        if self.options.environment.is_some() {
            return gaps;
        }

        self.add_environment_inputs(&mut gaps);
        let mut read_files = gaps.deployed_files.clone();
        let our_resources = self.files.resources.iter().filter(|resource| resource.document.is_ours());
        read_files.extend(our_resources.map(|resource| resource.source.path.clone()));
        self.add_removed_texts(&changed, &read_files, &mut gaps);

        // Nothing else can matter unless a Schema changed.
        if self.environments.rendered.is_empty() && !has_judged_texts {
            return gaps;
        }
        for rendered in self.judged_environments() {
            if rendered.environment.chart.is_some() {
                self.add_templates_without_output(&rendered.environment, judged, &mut gaps);
            }
        }
        gaps.unread_policies = self.unread_policies(&read_files);

        let found = &self.environments.found;
        for overlay in found.selected.iter().filter(|environment| !self.options.render && environment.chart.is_none()) {
            gaps.overlay_levels.extend(OverlayLevel::all_of(inputs_of(overlay, self.change.head), self.change.head));
        }
        let files_in_scope = found.listing.iter().filter(|file| self.is_in_scope(file));
        gaps.unread_levels =
            unread_levels(files_in_scope, self.change.head, &read_files, &found.deployed.resolved_names);
        gaps
    }

    fn judged_environments(&self) -> impl Iterator<Item = &RenderedEnvironment> {
        self.environments.rendered.iter().filter(|rendered| rendered.purpose == RenderPurpose::Judged)
    }

    fn is_in_judged_environment(&self, file: &Path) -> bool {
        self.judged_environments().any(|rendered| rendered.head.files.contains_key(file))
    }

    /// Whether a file contains only our resources, and all of them are judged.
    fn is_fully_judged(&self, file: &Path, judged: &JudgedTexts) -> bool {
        self.change.head.count_if_only_ours(file).is_some_and(|count| count <= judged.resources_from(file))
    }

    /// Finds where the change selects another revision of something that is not read from the working tree.
    fn add_changed_revisions(&self, changed: &[&PathBuf], gaps: &mut Gaps) {
        let message = "this revision changed, and may bring other schemas, but only the working tree is checked; check the change in the repository that it comes from";
        let environments: Vec<_> = self.environments.found.selected.iter().collect();
        let mut locations = changed_revisions(changed, self.change, &environments);
        locations.extend(changed_generated_revisions(changed, self.change, &self.environments.found));
        for location in locations {
            gaps.unchecked_parts.push(UncheckedPart::at(location, message));
        }
    }

    /// Records the files that each environment reads, and finds the chart values that change outside them.
    fn add_environment_inputs(&self, gaps: &mut Gaps) {
        let found = &self.environments.found;
        for environment in found.selected.iter().chain(&found.possible).chain(&found.deployed.parent_environments) {
            let mut inputs = inputs_of(environment, self.change.head);
            if let Some(chart) = &environment.chart {
                gaps.unchecked_parts.extend(self.changed_values_of_other_tools(chart, &inputs));
                // A chart reads files outside its folder through symbolic links.
                let entries: Vec<_> = inputs.files.iter().filter_map(|file| self.change.head.tree.file(file)).collect();
                inputs.files.extend(entries.into_iter().map(|entry| entry.real));
            }
            let is_included =
                |file: &&PathBuf| environment.deployer.is_some() || paths::parent(file) != environment.root();
            gaps.included_manifests.extend(inputs.files.iter().filter(is_included).cloned());
            gaps.deployed_files.extend(inputs.files);
            if let Some(deployer) = &environment.deployer {
                gaps.deployed_files.extend(deployer.sources.iter().cloned());
            }
        }
    }

    /// Finds each file that the check does not read, and from which the change removes a schema text.
    fn add_removed_texts(&self, changed: &[&PathBuf], read_files: &HashSet<PathBuf>, gaps: &mut Gaps) {
        for &file in changed {
            if read_files.contains(file)
                || self.change.before.mentions_our_group(file)
                || self.is_plain_or_unreadable(file)
            {
                continue;
            }
            if has_lost_a_text(file, self.change) {
                let message = format!(
                    "a schema text was removed from this file, and what replaces it got no verdict; {RENDERING_ADVICE}"
                );
                gaps.unchecked_parts.push(UncheckedPart::file(file, message));
                gaps.unchecked_texts += 1;
            }
        }
    }

    /// Names the files that declare policies, but that the check does not read.
    fn unread_policies(&self, read_files: &HashSet<PathBuf>) -> Vec<String> {
        // With `--cluster`, the cluster's policies are the ones that count.
        if self.options.cluster.is_some() {
            return Vec::new();
        }
        let listing = &self.environments.found.listing;
        listing
            .iter()
            .filter(|file| !read_files.contains(*file) && !self.files.files.contains_key(*file))
            .filter(|file| declares_policies(file, self.change.head))
            .map(|file| paths::display(file))
            .collect()
    }

    /// Whether a file is itself a schema, or has been reported as unreadable.
    fn is_plain_or_unreadable(&self, file: &Path) -> bool {
        self.plain_files.contains(file) || self.files.has_failed(file)
    }

    /// Where a helmfile, a script or another tool changes a value that our resources in the chart use.
    fn changed_values_of_other_tools(&self, chart: &Path, inputs: &RenderInputs) -> Vec<UncheckedPart> {
        let change = self.change;
        let found = &self.environments.found;
        let mut files = found.other_tools.files_naming(chart, &found.top);
        files.retain(|file| change.changes.has(file) && change.before.has_file(file) && self.is_in_scope(file));
        let keys = LazyCell::new(|| keys_in_templates(inputs.with_our_resources.iter(), change.head));

        let mut parts = Vec::new();
        for file in files {
            let new_text = change.head.text(file);
            let old_text = change.before.text(file);
            let Some(key) = find_word_in_changed_lines(&old_text, &new_text, |word| keys.contains(word)) else {
                continue;
            };
            let message = format!(
                "this file changes the value {key:?}, which our resources in {} use, but it is not rendered; {RENDERING_ADVICE}",
                paths::display(chart)
            );
            parts.push(UncheckedPart::file(file, message));
        }
        parts
    }

    /// Whether the command was asked to check a file. A copy or generated file (`Covered`) is checked as its original.
    fn is_in_scope(&self, file: &Path) -> bool {
        if self.options.environment.is_some() {
            return self.is_in_judged_environment(file);
        }
        let project = self.files.projects.nearest_project(file);
        self.paths.iter().any(|root| file.starts_with(root) && !project.excludes(file, root))
            && !matches!(self.files.state_of_file(file), Some(FileState::Covered(_) | FileState::Excluded(_)))
    }

    /// Reports the changed schema texts that are embedded in other files, and that no judged resource has.
    fn add_unjudged_texts(&self, changed: &[&PathBuf], judged: &JudgedTexts, gaps: &mut Gaps) {
        let to_search: Vec<_> = changed.iter().copied().filter(|file| !self.is_plain_or_unreadable(file)).collect();
        let UncheckedTexts { texts, unsearched } = unjudged_texts(&to_search, self.change, judged);
        for (file, why) in unsearched {
            let advice = "correct that, or exclude the file in registrar.yaml if it has none";
            let message = format!("this file changed, but was not searched for schema texts, because {why}; {advice}");
            gaps.unchecked_parts.push(UncheckedPart::file(&file, message));
        }

        for text in &texts {
            let part = self.compare_in_place(text);
            match part.found_break {
                Some(FoundBreak::OfSchema(_)) => gaps.rejected_texts += 1,
                _ => gaps.unchecked_texts += 1,
            }
            gaps.unchecked_parts.push(part);
        }

        // A skipped schema file counts as one text, unless its texts were counted above.
        for &file in changed {
            let state = self.files.state_of_file(file);
            let is_skipped = matches!(state, Some(FileState::Skipped(_) | FileState::Invalid { .. }));
            if is_skipped && texts.iter().all(|text| text.file != *file) {
                gaps.unchecked_texts += 1;
            }
        }
    }

    /// Compares a text with the one that the base has at the same place.
    fn compare_in_place(&self, text: &UnjudgedText) -> UncheckedPart {
        let project = self.files.projects.nearest_project(&text.file);
        let state = self.files.state_of_file(&text.file);
        let advice = match state {
            Some(FileState::Skipped(why)) => why,
            _ if self.options.render => RENDERING_ADVICE,
            _ => "add --render, or exclude the file in registrar.yaml if no Schema resource has this text",
        };
        let comparison = InPlaceComparison {
            advice,
            default_level: self.options.level.or(project.compatibility).unwrap_or(Level::Backward),
            profile: self.options.profile,
            renders: self.options.render,
        };
        let part = compare_text(text, &self.change.head.text(&text.file), &comparison);
        // A plain file outside `include` is left out by the project's own word.
        UncheckedPart { has_schema_text: !matches!(state, Some(FileState::Skipped(_))), ..part }
    }

    /// Finds a changed template or program that declares our kinds, but from which no resource was read.
    fn unread_declaration(&self, file: &Path, judged: &JudgedTexts) -> Option<UncheckedPart> {
        let is_template = chart::chart_of_template(self.change.head.tree, file).is_some();
        let is_in_environment =
            self.environments.rendered.iter().any(|rendered| rendered.head.files.contains_key(file));
        let message = if is_template && self.options.render && !is_helm_partial(file) {
            "this template changed, but yields no resource in any environment; list an environment in registrar.yaml whose values or apiVersions enable it"
        } else if !is_template && !is_in_environment && !is_candidate(file) && may_be_deployed(file) {
            "this file changed, but only another tool can read its resources; render both revisions and pass them with --against, and exclude the file in registrar.yaml"
        } else {
            return None;
        };
        let text = self.change.head.text(file);
        if judged.resources_from(file) > 0 || !declares_our_kinds(&text) {
            return None;
        }
        // The texts in a template are found one by one.
        let has_schema_text = !is_template && declared_kinds(&text).any(|kind| kind == "Schema");
        Some(UncheckedPart { has_schema_text, ..UncheckedPart::file(file, message.to_owned()) })
    }

    /// Finds a chart's templates that yield no resource, because values that the check lacks may enable them.
    fn add_templates_without_output(&self, environment: &Environment, judged: &JudgedTexts, gaps: &mut Gaps) {
        let files = self.change.head;
        let inputs = inputs_of(environment, files);
        let advice = "list an environment in registrar.yaml whose values or apiVersions enable it";
        for template in &inputs.with_our_resources {
            let yields_nothing = judged.resources_from(template) == 0
                && !is_helm_partial(template)
                && chart::chart_of_template(files.tree, template).is_some();
            if !yields_nothing {
                continue;
            }

            let text = files.text(template);
            let changed_schema = inputs.changed_files(self.change.changes).find(|file| self.is_unrendered_schema(file));
            // A Helm template reads other files of its chart through `.Files`.
            if let Some(schema) = changed_schema
                && text.contains(".Files")
            {
                let message = format!(
                    "{} changed, and this template may use it, but yields no resource; {advice}",
                    paths::display(schema)
                );
                gaps.unchecked_parts.push(UncheckedPart::file(template, message));
            } else if environment.deployer.is_none() && declared_kinds(&text).any(|kind| kind != "Schema") {
                let message =
                    format!("this template yields no resource, so its levels and consumers are not checked; {advice}");
                let concern = AffectedSchemas::NamedIn(all_text(&inputs, files));
                gaps.conditional_parts.push(ConditionalPart { part: UncheckedPart::file(template, message), concern });
            }
        }
    }

    fn is_unrendered_schema(&self, file: &Path) -> bool {
        let is_schema = is_schema_name(file) || self.plain_files.contains(file);
        is_schema && !self.is_in_judged_environment(file)
    }
}

/// Whether a template only holds definitions for others, as `_helpers.tpl` does.
fn is_helm_partial(template: &Path) -> bool {
    paths::file_name(template).starts_with('_')
}

/// Finds a wanted word in the lines that only one of two texts has.
fn find_word_in_changed_lines<'a>(old: &'a str, new: &'a str, is_wanted: impl Fn(&str) -> bool) -> Option<&'a str> {
    let old_lines: HashSet<_> = old.lines().collect();
    let new_lines: HashSet<_> = new.lines().collect();
    new_lines
        .symmetric_difference(&old_lines)
        .flat_map(|line| line.split(|letter: char| !letter.is_alphanumeric() && letter != '_'))
        .find(|word| !word.is_empty() && is_wanted(word))
}
