//! Gives the resources and files of `apply` their results, before or after its writes.

use std::collections::HashSet;

use super::releases::ledger::Ledger;
use super::request::Request;
use crate::codes;
use crate::gate::diagnostic::Diagnostic;
use crate::gate::verdict::change::Action;
use crate::gate::verdict::judge::Judge;
use crate::gate::verdict::offline::Assumptions;
use crate::gate::verdict::preflight::CheckedResources;
use crate::gate::verdict::resets::Resets;
use crate::gate::verdict::result::{UnitResult, without_acknowledged};
use crate::gate::verdict::{consumer_entries, file_outcomes, generated_files, warnings};
use crate::reconcile::schema::report::advice::is_about_lookups;

impl Request<'_> {
    /// The results for the resources that this run writes.
    pub fn result(
        &self,
        checked: &CheckedResources,
        resets: &Resets,
        notes: &[String],
        is_written: bool,
    ) -> UnitResult {
        let head = &self.unit.head;
        let options = self.review.options;
        let mut selected: CheckedResources =
            checked.iter().filter(|(resource, _)| self.selection.writes(resource)).cloned().collect();
        // A consumer causes no write, so it stops the run only if it blocks the change of a Schema.
        consumer_entries::downgrade_expected_errors(&mut selected, |_| true);
        let judge =
            Judge::new(head, None, Assumptions { level: None, profile: options.profile, may_be_registered: false });
        let mut selected = judge.add_warnings_and_drop_unreported(selected);
        self.mark_old_advice(&mut selected);
        self.warn_of_retained_policies(&mut selected);
        let mut files = file_outcomes::file_entries(head, None, &selected, &Vec::new(), &self.selection.skipped);
        if self.unit.environment.is_none() {
            file_outcomes::attach_findings(&mut files, self.file_warnings());
        }
        resets.report(head, &mut selected, &mut Vec::new(), is_written);
        UnitResult {
            checked: without_acknowledged(head, selected),
            files,
            notes: [&self.unit.notes[..], &self.review.input.notes, notes].concat(),
            ..UnitResult::default()
        }
    }

    pub fn add_releases(&self, ledger: Option<&Ledger>, result: &mut UnitResult) {
        let Some(ledger) = ledger else { return };
        let head = &self.unit.head;
        result.add_releases(ledger.table(), head, &self.review.options.fail_on);
        if let Some((tags, ancestry)) = self.tags.zip(self.earlier.git_history()) {
            file_outcomes::attach_findings(
                &mut result.files,
                tags.warnings(head.inventory.projects.all(), &ancestry.head),
            );
        }
    }

    /// Marks the advice on unchanged Schemas that this run has not caused.
    fn mark_old_advice(&self, checked: &mut CheckedResources) {
        // A changed SubjectConfig can cause advice on the Schema of its subject.
        let changed = checked.iter().filter(|(_, entry)| entry.action != Action::Unchanged);
        let changed_subjects: HashSet<_> = changed.map(|(_, entry)| entry.subject.clone()).collect();
        for (_, entry) in checked.iter_mut().filter(|(_, entry)| !changed_subjects.contains(&entry.subject)) {
            let is_unedited = || entry.subject.as_deref().is_some_and(|subject| self.earlier.is_unedited(subject));
            let is_respelled = || entry.subject.as_deref().is_some_and(|subject| self.earlier.is_respelled(subject));
            for finding in &mut entry.findings {
                finding.is_old = (is_about_lookups(&finding.code) && !is_respelled())
                    || ([codes::REGISTRY_IGNORED_CHANGE, codes::EARLIER_VERSION].contains(&&*finding.code)
                        && is_unedited());
            }
        }
    }

    fn warn_of_retained_policies(&self, checked: &mut CheckedResources) {
        let Ok(Some(applied)) = self.earlier.applied_revision() else { return };
        for (_, entry) in checked.iter_mut().filter(|(resource, _)| resource.schema().is_some()) {
            let subject = entry.subject.clone().unwrap_or_default();
            let old = applied.schemas_of_subject(&subject).next();
            if let Some((old, new)) = old.zip(self.unit.head.schemas_of_subject(&subject).next()) {
                warnings::warn_of_retained_policy(old, new, entry);
            }
        }
    }

    /// The warnings about project files, and about changed files that are left out.
    fn file_warnings(&self) -> Vec<Diagnostic> {
        let head = &self.unit.head;
        let mut warnings = file_outcomes::project_warnings(head, &[]);
        let needs_history = !warnings.is_empty() || file_outcomes::undeclared_files(head).next().is_some();
        // Without a readable history, nothing is known to be old or changed.
        if needs_history && let Ok(Some(applied)) = self.earlier.applied_revision() {
            file_outcomes::mark_old_warnings(&mut warnings, head, applied, &[]);
            warnings.extend(file_outcomes::changed_but_not_applied(head, applied));
        }
        let applied = || Some(&self.earlier.applied_revision().ok()??.inventory);
        [generated_files::warnings(&head.inventory, applied), warnings].concat()
    }
}
