//! The coverage pass: reports each change to a schema that got no verdict.

use std::cell::LazyCell;
use std::collections::HashSet;
use std::path::{Path, PathBuf};

use super::doubt::{Concern, Doubt};
use super::environments::{Environments, Purpose};
use super::options::Options;
use super::unrendered::{all_text, file_skipped};
use crate::api::Level;
use crate::gate::report::{Diagnostic, Severity};
use crate::gate::verdict::in_place::{InPlaceComparison, finding_for_text};
use crate::repository::codes;
use crate::repository::coverage::judged::JudgedTexts;
use crate::repository::coverage::levels::{UnreadLevel, unread_levels};
use crate::repository::coverage::policies::declares_policies;
use crate::repository::coverage::revisions::changed_revisions;
use crate::repository::coverage::texts::{
    Unjudged, declared_kinds, declares_our_kinds, has_lost_a_text, may_be_deployed, unjudged_texts,
};
use crate::repository::environments::relevance::Change;
use crate::repository::formats::file_names::{is_candidate, is_schema_name};
use crate::repository::inventory::{FileState, Inventory};
use crate::repository::paths;
use crate::repository::renderers::chart;
use crate::repository::renderers::inputs::Inputs;
use crate::repository::renderers::selection::inputs_of;
use crate::repository::renderers::values_files::keys_in_templates;

const RENDERING_ADVICE: &str =
    "list an environment in registrar.yaml that renders it, pass both renderings with --against, or exclude the file";

#[derive(Default)]
pub struct Gaps {
    pub findings: Vec<Diagnostic>,
    pub doubts: Vec<Doubt>,
    /// The changed texts that were only compared with their earlier selves, and rejected.
    pub rejected_texts: usize,
    pub unchecked_texts: usize,
    pub unread_levels: Vec<UnreadLevel>,
    /// The names of the files outside the checked paths that have policies.
    pub unread_policies: Vec<String>,
    /// The files that some environment reads.
    pub deployed_files: HashSet<PathBuf>,
}

pub struct CoveragePass<'a> {
    pub options: &'a Options,
    pub change: &'a Change<'a>,
    /// The checked paths.
    pub paths: &'a [PathBuf],
    /// The files outside the environments.
    pub files: &'a Inventory,
    pub plain_files: HashSet<&'a Path>,
    pub environments: &'a Environments,
}

impl CoveragePass<'_> {
    pub fn find_gaps(&self, judged: &JudgedTexts) -> Gaps {
        let found = &self.environments.found;
        let mut changed: Vec<_> = self.change.changes.files().filter(|file| self.is_in_scope(file)).collect();
        let mut gaps = Gaps::default();
        if changed.is_empty() {
            return gaps;
        }
        let has_judged_texts = changed.iter().any(|file| judged.has_text_from(file));
        let is_judged = |file: &Path| {
            self.change.head.count_if_only_ours(file).is_some_and(|count| count <= judged.resources_from(file))
        };
        changed.retain(|file| !is_judged(file));
        gaps.findings = changed.iter().filter_map(|file| self.unread_declaration(file, judged)).collect();
        self.add_unjudged_texts(&changed, judged, &mut gaps);
        let message = "this revision changed, and may bring other schemas, but only the working tree is checked; check the change in the repository that it comes from";
        let revisions = changed_revisions(&changed, self.change, &Vec::from_iter(&found.selected));
        gaps.findings
            .extend(revisions.into_iter().map(|location| Diagnostic::warning(codes::FILE_SKIPPED, message, location)));
        if self.options.environment.is_some() {
            return gaps;
        }
        for environment in found.selected.iter().chain(&found.possible).chain(&found.deployed.holders) {
            let inputs = inputs_of(environment, self.change.head);
            gaps.findings
                .extend(environment.chart.iter().flat_map(|chart| self.changed_values_of_other_tools(chart, &inputs)));
            gaps.deployed_files.extend(inputs.files);
            gaps.deployed_files.extend(environment.deployer.iter().flat_map(|deployer| &deployer.sources).cloned());
        }
        let resources = self.files.resources.iter().filter(|resource| resource.document.is_ours());
        let read: HashSet<_> =
            resources.map(|resource| resource.source.path.clone()).chain(gaps.deployed_files.iter().cloned()).collect();
        let is_unread = |file: &&&PathBuf| {
            !read.contains(**file) && !self.change.before.mentions_our_group(file) && !self.is_plain(file)
        };
        for file in changed.iter().filter(is_unread).filter(|file| has_lost_a_text(file, self.change)) {
            let message = format!(
                "a schema text was removed from this file, and what replaces it got no verdict; {RENDERING_ADVICE}"
            );
            gaps.findings.push(file_skipped(file, message));
            gaps.unchecked_texts += 1;
        }
        // Nothing else can matter unless a Schema changed.
        if self.environments.rendered.is_empty() && !has_judged_texts {
            return gaps;
        }
        let judged_environments =
            self.environments.rendered.iter().filter(|rendered| rendered.purpose == Purpose::Judged);
        for environment in judged_environments.map(|rendered| &rendered.environment).filter(|one| one.chart.is_some()) {
            self.add_silent_templates(
                &inputs_of(environment, self.change.head),
                environment.deployer.is_some(),
                judged,
                &mut gaps,
            );
        }
        gaps.unread_policies = self.unread_policies(&read);
        let listing = found.listing.iter().filter(|file| self.is_in_scope(file));
        gaps.unread_levels = unread_levels(listing, self.change.head, &read, &found.deployed.resolved_names);
        gaps
    }

    /// A cluster has the policies that count, so there are none with `--cluster`.
    fn unread_policies(&self, read: &HashSet<PathBuf>) -> Vec<String> {
        let listing = self.environments.found.listing.iter().filter(|_| self.options.cluster.is_none());
        let unread = listing.filter(|file| !read.contains(*file) && !self.files.files.contains_key(*file));
        unread.filter(|file| declares_policies(file, self.change.head)).map(|file| paths::display(file)).collect()
    }

    /// Whether a file is itself a schema, or has been reported as unreadable.
    fn is_plain(&self, file: &Path) -> bool {
        self.plain_files.contains(file) || self.files.has_failed(file)
    }

    /// An ApplicationSet, helmfile or a script may pass a value from which a template builds its schema.
    fn changed_values_of_other_tools(&self, chart: &Path, inputs: &Inputs) -> Vec<Diagnostic> {
        let (found, change) = (&self.environments.found, self.change);
        let mut files = found.other_tools.files_naming(chart, &found.top);
        files.retain(|file| change.changes.has(file) && change.before.has_file(file) && self.is_in_scope(file));
        let keys = LazyCell::new(|| keys_in_templates(inputs.with_our_resources.iter(), change.head));
        let warning = |file: &PathBuf| {
            let texts = [change.head, change.before].map(|tree| tree.text(file));
            let [current, earlier] = [&texts[0], &texts[1]].map(|text| text.lines().collect::<HashSet<_>>());
            let mut words = current
                .symmetric_difference(&earlier)
                .flat_map(|line| line.split(|letter: char| !letter.is_alphanumeric() && letter != '_'));
            let key = words.find(|word| !word.is_empty() && keys.contains(*word))?;
            let message = format!(
                "this file changes the value {key:?}, which our resources in {} use, but it is not rendered; {RENDERING_ADVICE}",
                paths::display(chart)
            );
            Some(file_skipped(file, message))
        };
        files.into_iter().filter_map(warning).collect()
    }

    fn is_in_scope(&self, file: &Path) -> bool {
        if self.options.environment.is_some() {
            let mut rendered = self.environments.rendered.iter();
            return rendered.any(|one| one.purpose == Purpose::Judged && one.head.files.contains_key(file));
        }
        let project = self.files.projects.nearest_project(file);
        self.paths.iter().any(|root| file.starts_with(root) && !project.excludes(file, root))
            && !matches!(self.files.state_of_file(file), Some(FileState::Covered(_) | FileState::Excluded(_)))
    }

    fn add_unjudged_texts(&self, changed: &[&PathBuf], judged: &JudgedTexts, gaps: &mut Gaps) {
        let others: Vec<_> = changed.iter().copied().filter(|file| !self.is_plain(file)).collect();
        let Unjudged { texts, unsearched } = unjudged_texts(&others, self.change, judged);
        gaps.findings.extend(unsearched.into_iter().map(|(file, why)| {
            let advice = "correct that, or exclude the file in registrar.yaml if it has none";
            file_skipped(
                &file,
                format!("this file changed, but was not searched for schema texts, because {why}; {advice}"),
            )
        }));
        for text in &texts {
            let project = self.files.projects.nearest_project(&text.file);
            let advice = match self.files.state_of_file(&text.file) {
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
            let finding = finding_for_text(text, &self.change.head.text(&text.file), &comparison);
            match finding.severity {
                Severity::Error => gaps.rejected_texts += 1,
                Severity::Warning => gaps.unchecked_texts += 1,
            }
            gaps.findings.push(finding);
        }
        let is_skipped = |file: &&&PathBuf| {
            matches!(self.files.state_of_file(file), Some(FileState::Skipped(_) | FileState::Invalid { .. }))
                && texts.iter().all(|text| text.file != ***file)
        };
        gaps.unchecked_texts += changed.iter().filter(is_skipped).count();
    }

    /// The warning about a changed template or program that declares our kinds, but from which none was read.
    fn unread_declaration(&self, file: &Path, judged: &JudgedTexts) -> Option<Diagnostic> {
        let is_template = chart::chart_of_template(self.change.head.tree, file).is_some();
        let is_in_environment =
            self.environments.rendered.iter().any(|rendered| rendered.head.files.contains_key(file));
        let message = if is_template && self.options.render && !paths::file_name(file).starts_with('_') {
            "this template changed, but yields no resource in any environment; list an environment in registrar.yaml whose values or apiVersions enable it"
        } else if !is_template && !is_in_environment && !is_candidate(file) && may_be_deployed(file) {
            "this file changed, but only another tool can read its resources; render both revisions, and pass them with --against"
        } else {
            return None;
        };
        let is_unread = judged.resources_from(file) == 0 && declares_our_kinds(&self.change.head.text(file));
        is_unread.then(|| file_skipped(file, message.to_owned()))
    }

    /// A template that yields nothing may be enabled by values that are not known.
    fn add_silent_templates(&self, inputs: &Inputs, has_deployer: bool, judged: &JudgedTexts, gaps: &mut Gaps) {
        let files = self.change.head;
        let is_silent = |file: &&PathBuf| {
            judged.resources_from(file) == 0
                && !paths::file_name(file).starts_with('_')
                && chart::chart_of_template(files.tree, file).is_some()
        };
        let advice = "list an environment in registrar.yaml whose values or apiVersions enable it";
        let is_rendered = |file: &Path| {
            self.environments
                .rendered
                .iter()
                .any(|one| one.purpose == Purpose::Judged && one.head.files.contains_key(file))
        };
        for template in inputs.with_our_resources.iter().filter(is_silent) {
            let text = files.text(template);
            let is_unread_schema =
                |file: &&Path| (is_schema_name(file) || self.plain_files.contains(file)) && !is_rendered(file);
            if let Some(schema) =
                inputs.changed_files(self.change.changes).find(is_unread_schema).filter(|_| text.contains(".Files"))
            {
                let message = format!(
                    "{} changed, and this template may use it, but yields no resource; {advice}",
                    paths::display(schema)
                );
                gaps.findings.push(file_skipped(template, message));
            } else if !has_deployer && declared_kinds(&text).any(|kind| kind != "Schema") {
                let message =
                    format!("this template yields no resource, so its levels and consumers are not checked; {advice}");
                gaps.doubts.push(Doubt {
                    finding: file_skipped(template, message),
                    concern: Concern::NamedIn(all_text(inputs, files)),
                });
            }
        }
    }
}
