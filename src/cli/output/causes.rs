//! Selects the findings that a person should read, and groups those with one cause. No IO.

use std::collections::{BTreeMap, HashMap, HashSet};

use crate::api::Reason;
use crate::codes::Audience;
use crate::codes::Code;
use crate::compat::diff::listed;
use crate::findings::Remedy;
use crate::gate::decide::diagnostic::{Diagnostic, Severity};
use crate::gate::decide::verdict::Action;
use crate::gate::report::Report;
use crate::gate::report::entry::Entry;
use crate::gate::report::words;
use crate::repository::resources::kind::Kind;

/// A finding to print, with the other findings that it stands for.
pub struct Cause<'a> {
    /// None for a finding about a whole file.
    pub entry: Option<&'a Entry>,
    pub finding: &'a Diagnostic,
    others: Vec<(Option<&'a Entry>, &'a Diagnostic)>,
}

pub struct Causes<'a> {
    /// In the order of the report.
    pub printed: Vec<Cause<'a>>,
    /// The number of the remaining warnings, by audience and code.
    counted: BTreeMap<Audience, BTreeMap<String, usize>>,
}

impl<'a> Causes<'a> {
    pub fn of(report: &'a Report) -> Causes<'a> {
        let mut counted = BTreeMap::<_, BTreeMap<_, _>>::new();
        let mut printed = Vec::new();
        let errors =
            || report.findings().map(|(_, finding)| finding).filter(|finding| finding.severity == Severity::Error);
        let has_invalid_schema = errors().any(|error| error.code == Reason::InvalidSchema);
        let places_of_errors: HashSet<_> = errors().map(|error| error.location.to_string()).collect();
        for (entry, finding) in report.findings() {
            // `generate` fails until that error is corrected.
            let awaits_correction = has_invalid_schema && finding.code == Code::StaleOutput;
            if (awaits_correction || finding.audience == Audience::Verbose) && !report.is_verbose {
                continue;
            }
            match audience(report, entry, finding, &places_of_errors) {
                Audience::RepeatsError | Audience::Verbose => {}
                Audience::Author | Audience::Informational => {
                    printed.push(Cause { entry, finding, others: Vec::new() })
                }
                other => *counted.entry(other).or_default().entry(finding.code.to_string()).or_default() += 1,
            }
        }
        Causes { printed: if report.is_verbose { printed } else { grouped(printed, report) }, counted }
    }

    pub fn warnings(&self) -> impl Iterator<Item = &Diagnostic> {
        self.printed.iter().map(|cause| cause.finding).filter(|finding| !finding.is_failing())
    }

    /// The one line for all warnings that are not printed.
    pub fn counting_note(&self) -> Option<String> {
        let describe = |(audience, counts): (&Audience, &BTreeMap<String, usize>)| {
            let counts: Vec<_> = counts.iter().map(|(code, count)| format!("{count} {code}")).collect();
            let group = match audience {
                Audience::LatestVersionClients => "only for clients with use.latest.version",
                Audience::JsonReaders => "for readers of Protobuf's JSON",
                _ => "whose cause is shown above, or is from before this change",
            };
            format!("{group}: {}", counts.join(", "))
        };
        let groups: Vec<_> = self.counted.iter().map(describe).collect();
        (!groups.is_empty()).then(|| format!("warnings {}; --verbose lists them", groups.join("; ")))
    }
}

fn audience(
    report: &Report,
    entry: Option<&Entry>,
    finding: &Diagnostic,
    places_of_errors: &HashSet<String>,
) -> Audience {
    if report.is_verbose || finding.is_failing() {
        return Audience::Author;
    }
    if finding.audience == Audience::UntouchedFile {
        return Audience::UntouchedFile;
    }
    // A file has moved away from this rule, which is an error already.
    if finding.code == Code::UnusedRule && places_of_errors.contains(&finding.location.to_string()) {
        return Audience::RepeatsError;
    }
    // The producers of an Avro union need use.latest.version.
    if finding.code == Code::FieldsShift && entry.is_some_and(|entry| entry.is_union) {
        return Audience::Author;
    }
    finding.audience
}

/// Keeps one finding of each cause, preferably in the file that has to be edited.
fn grouped<'a>(separate: Vec<Cause<'a>>, report: &Report) -> Vec<Cause<'a>> {
    let edited = report
        .entries
        .iter()
        .filter(|entry| is_edited(entry) && matches!(entry.action, Action::Update | Action::Rejected));
    let edited_subjects: HashSet<_> =
        edited.filter(|entry| entry.kind == Kind::Schema).flat_map(|entry| &entry.subject).collect();

    // Edited Schemas come first, and a referenced one before those that reference it.
    let mut separate: Vec<_> = separate.into_iter().enumerate().collect();
    separate.sort_by_key(|(_, cause)| {
        cause.entry.map(|entry| (!is_edited(entry), entry.referenced_subjects.len(), cause.is_in_another_file()))
    });

    let mut causes: Vec<(usize, Cause<'_>)> = Vec::new();
    let mut by_text = HashMap::new();
    let mut by_subject = HashMap::<_, Vec<usize>>::new();
    let mut by_place = HashMap::<_, usize>::new();
    for (position, next) in separate {
        let Cause { entry, finding, .. } = next;
        // An error in an edited text needs a fix of its own, even if another file has the same one.
        let needs_own_fix = finding.severity == Severity::Error
            && entry.is_none_or(|entry| is_edited(entry) && entry.action != Action::Unknown);
        let place = needs_own_fix.then(|| finding.location.to_string());
        let own_message = words::message(finding);
        // One setting of registrar.yaml gives each of its files the same message, apart from the subject.
        let message = match entry.filter(|entry| entry.is_plain).and_then(|entry| entry.subject.as_ref()) {
            Some(subject) => own_message.replace(&format!("{subject:?}"), ""),
            None => own_message.clone(),
        };
        let remedies = words::of_remedies(&finding.remedies, finding.reader);
        let text = (finding.shown_severity().as_str(), &finding.code, message, remedies, place);

        let referenced = entry.iter().flat_map(|entry| &entry.referenced_subjects);
        let mut in_references: Vec<_> =
            referenced.clone().filter_map(|subject| by_subject.get(subject)).flatten().copied().collect();
        in_references.retain(|index| next.follows_from(&causes[*index].1));
        let with_same_message =
            in_references.iter().find(|index| words::message(causes[**index].1.finding) == own_message);
        // If another edited reference has no such finding, this one may be about that reference.
        let has_cause = |subject: &String| in_references.iter().any(|index| causes[*index].1.is_about(subject));
        let is_explained =
            !next.is_from_comparison() || referenced.filter(|subject| edited_subjects.contains(subject)).all(has_cause);
        // Each Schema that inlines a shared type has the findings of that type's file.
        let code_and_place = (&finding.code, finding.location.to_string());
        let in_shared_file =
            by_place.get(&code_and_place).filter(|index| next.repeats_in_shared_file(&causes[**index].1));
        let known = by_text.get(&text).or(with_same_message).or(in_shared_file);
        let known = known.or(in_references.first().filter(|_| is_explained));
        // A warning must not stand for a finding that fails the command.
        if let Some(index) = known.filter(|index| causes[**index].1.finding.is_failing() || !finding.is_failing()) {
            causes[*index].1.others.push((entry, finding));
            continue;
        }

        by_text.insert(text, causes.len());
        by_place.entry(code_and_place).or_insert(causes.len());
        if let Some(subject) = entry.and_then(|entry| entry.subject.as_ref()) {
            by_subject.entry(subject).or_default().push(causes.len());
        }
        causes.push((position, next));
    }
    causes.sort_by_key(|(position, _)| *position);
    causes.into_iter().map(|(_, cause)| cause).collect()
}

fn is_edited(entry: &Entry) -> bool {
    entry.action != Action::Unchanged && !entry.has_same_text
}

impl<'a> Cause<'a> {
    fn is_about(&self, subject: &String) -> bool {
        self.entry.is_some_and(|entry| entry.subject.as_ref() == Some(subject))
    }

    fn is_from_comparison(&self) -> bool {
        self.finding.code.is_violation() || self.finding.code.is_engine_advice()
    }

    fn is_in_another_file(&self) -> bool {
        self.entry.is_some_and(|entry| entry.is_plain && entry.file != self.finding.location.file)
    }

    /// Whether another Schema's finding, which has the same code and place, stands for this one.
    fn repeats_in_shared_file(&self, first: &Cause<'_>) -> bool {
        let (Some(entry), Some(other)) = (self.entry, first.entry) else { return false };
        self.is_in_another_file()
            && self.is_from_comparison()
            && entry.subject != other.subject
            && entry.broken_level == other.broken_level
    }

    /// Whether this finding is only the effect of one in a Schema that it references.
    fn follows_from(&self, referenced: &Cause<'_>) -> bool {
        let (Some(entry), Some(other_entry)) = (self.entry, referenced.entry) else { return false };
        let (finding, other) = (self.finding, referenced.finding);
        if finding.code == Reason::DependencyNotReady {
            return other.severity == Severity::Error;
        }
        // It cannot be parsed until the reference is.
        if finding.code == Reason::InvalidSchema {
            return other.code == finding.code;
        }
        let is_same_break =
            finding.code.is_violation() && other.code.is_violation() && entry.broken_level == other_entry.broken_level;
        let is_same_advice = finding.code == other.code && !finding.code.is_violation() && self.is_from_comparison();
        entry.has_same_text && (is_same_break || is_same_advice)
    }

    /// The other resources that fail for this cause.
    pub fn other_entries(&self) -> impl Iterator<Item = &'a Entry> {
        self.others.iter().filter(|(_, finding)| finding.is_failing()).filter_map(|(entry, _)| *entry)
    }

    /// The acknowledgements that the other resources need, as far as that of this finding does not cover them.
    pub fn lines_for_others(&self) -> Vec<String> {
        let line = |entry: Option<&Entry>, finding: &Diagnostic| {
            let lines = || finding.offered_remedies().iter().filter(|remedy| remedy.is_acknowledgement());
            let words = words::of_remedies(lines(), finding.reader)?;
            let is_in_spec = lines().any(|remedy| matches!(remedy, Remedy::Acknowledge(_)));
            let manifest = entry.filter(|entry| is_in_spec && !entry.is_plain);
            Some(manifest.map(|entry| entry.place() + ": ").unwrap_or_default() + &words)
        };
        let mut known = HashSet::<_>::from_iter(line(self.entry, self.finding));
        let lines = self.others.iter().filter_map(|(entry, finding)| line(*entry, finding));
        lines.filter(|line| known.insert(line.clone())).collect()
    }

    /// Counts and names what else has this cause.
    pub fn note_on_others(&self) -> Option<String> {
        let own = name_of(self.entry, self.finding);
        let mut names: Vec<_> = self.others.iter().map(|(entry, finding)| name_of(*entry, finding)).collect();
        names.retain(|name| *name != own);
        names.sort();
        names.dedup();

        let kinds =
            || self.others.iter().map(|(entry, _)| *entry).chain([self.entry]).flatten().map(|entry| &entry.kind);
        let noun = match kinds().next() {
            None => "files",
            Some(_) if kinds().all(|kind| *kind == Kind::Schema) => "Schemas",
            Some(_) => "resources",
        };
        // Each edited file may need a fix of its own, so all of those are named.
        let has_edited = self.finding.severity == Severity::Warning
            && self
                .others
                .iter()
                .any(|(entry, finding)| entry.is_none_or(|entry| is_edited(entry) && finding.code.is_engine_advice()));
        let others = if has_edited { names.join(", ") } else { listed(&names) };
        match &names[..] {
            [] => None,
            [only] => Some(format!("this affects 2 {noun}; the other is {only}")),
            _ => Some(format!("this affects {} {noun}; the others are {others}", names.len() + 1)),
        }
    }
}

fn name_of(entry: Option<&Entry>, finding: &Diagnostic) -> String {
    entry.map_or_else(|| finding.location.file.clone(), Entry::name_with_environments)
}
