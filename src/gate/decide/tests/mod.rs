//! Tables for the rules. A row has the files before and after a change, and may edit the facts that these give.
//!
//! The files are deleted before anything is decided.

mod consumers;
mod diffs;
mod fail_on;
mod findings;
mod forced_deletions;
mod imports;
mod levels;
mod numbered_files;
mod projects;
mod protobuf_numbers;
mod refusals;
mod registry_refs;

use std::path::Path;

use super::diagnostic::Diagnostic;
use super::files;
use super::unit::decide;
use super::verdict::{Action, Verdict};
use crate::api::Reason;
use crate::compat::model::profile::DEFAULT_PROFILE;
use crate::findings::render;
use crate::gate::compare::engine::{Assumptions, Occasion};
use crate::gate::facts::pipeline::{Pipeline, Stage};
use crate::gate::facts::removals::removals;
use crate::gate::facts::resource::ResourceFacts;
use crate::gate::facts::selection::Selection;
use crate::gate::facts::unit::{BaseRevision, Command, Facts};
use crate::gate::gather::offline::Examiner;
use crate::gate::report::words;
use crate::reconcile::interface::{ExpectedAction, Prediction};
use crate::reconcile::{ConditionStatus, Progress};
use crate::repository::inventory::Inventory;
use crate::repository::inventory::reader::FileClassifier;
use crate::repository::past::lineage::Version;
use crate::repository::past::revision::{PlacedSchema, Revision};
use crate::repository::past::schema_past::{EarlierSubject, SchemaPast};
use crate::repository::paths;
use crate::repository::resources::resource::{Resource, ResourceSource};
use crate::repository::scope::InputScope;
use crate::repository::tree::disk::Disk;

/// The name and the text of a file.
type File = (String, String);

struct Row {
    name: &'static str,
    base: Vec<File>,
    head: Vec<File>,
    /// Gives the resources of `head` what only a rendering would.
    mark: fn(&mut ResourceSource),
    edit: fn(&mut Facts<'_>),
    expected: &'static str,
    /// Parts of [`messages`], each with whether it must be there or must not.
    words: Vec<(String, bool)>,
}

fn row(name: &'static str, base: &[File], head: &[File], expected: &'static str) -> Row {
    Row { name, base: base.to_vec(), head: head.to_vec(), mark: |_| {}, edit: |_| {}, expected, words: Vec::new() }
}

impl Row {
    fn marked(self, mark: fn(&mut ResourceSource)) -> Row {
        Row { mark, ..self }
    }

    fn with(self, edit: fn(&mut Facts<'_>)) -> Row {
        Row { edit, ..self }
    }

    fn saying(mut self, words: &str) -> Row {
        self.words.push((words.to_owned(), true));
        self
    }

    fn not_saying(mut self, words: &str) -> Row {
        self.words.push((words.to_owned(), false));
        self
    }

    /// Passes the facts of a `check` to `read`. A Schema continues the one with its subject or its file, or the one in a
    /// deleted file with the same stem.
    fn read<T>(&self, read: impl FnOnce(&Facts<'_>) -> T) -> T {
        let folder = tempfile::tempdir().unwrap();
        let root = dunce::canonicalize(folder.path()).unwrap().join("repository");
        let (base, head) = (revision(&root, &self.base, |_| {}), revision(&root, &self.head, self.mark));
        let past_of = |new: &PlacedSchema| {
            let has_moved =
                |old: &Path| old.file_stem() == new.path().file_stem() && !head.inventory.files.contains_key(old);
            let is_same =
                |old: &&PlacedSchema| old.subject == new.subject || old.path() == new.path() || has_moved(old.path());
            let old = base.schemas.iter().find(is_same);
            let version = old.and_then(|old| Version::declared_by(old, new, "the base"));
            let past = version.map_or(EarlierSubject::Absent, |version| EarlierSubject::Versions(vec![version]));
            SchemaPast { predecessors: Vec::from_iter(old.cloned()), ..SchemaPast::without_relatives(past) }
        };

        let mut facts = Facts::new(
            &head,
            Assumptions { level: None, profile: DEFAULT_PROFILE, may_be_registered: false, occasion: Occasion::Review },
        );
        facts.base = Some(BaseRevision { tip: &base, label: "the base", files: Some(&base.inventory) });
        facts.fail_on.projects = Some(&head.inventory.projects);
        facts.pasts = head.schemas.iter().map(past_of).collect();
        facts.removals = removals(&base, &head, &facts.pasts);
        facts.resources = {
            let mut examiner = Examiner::new(&facts, &[]);
            head.sets.iter().flat_map(|set| examiner.compare(set)).collect()
        };
        (self.edit)(&mut facts);
        read(&facts)
    }
}

/// Asserts that `describe` gives each row its expected text, and that the messages have the row's words.
fn assert_rows(rows: &[Row], describe: impl Fn(&Facts<'_>) -> String) {
    let mut failures = Vec::new();
    for row @ Row { name, expected, words, .. } in rows {
        let (found, messages) = row.read(|facts| (describe(facts), messages(facts)));
        if found != *expected {
            failures.push(format!("{name}: expected {expected:?}, found {found:?}"));
        }
        for (words, is_wanted) in words.iter().filter(|(words, is_wanted)| messages.contains(words) != *is_wanted) {
            failures.push(format!(
                "{name}: {} {words:?} in:\n{messages}",
                if *is_wanted { "expected" } else { "unexpected" }
            ));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

/// The actions and the codes, which determine the exit code. A resource without a change or a finding is left out.
fn results(facts: &Facts<'_>) -> String {
    let code = |finding: &Diagnostic| {
        let effect = match finding {
            _ if finding.is_error() => "",
            _ if finding.fails(facts.fail_on.flags) => "failing ",
            _ if finding.is_old() => "old ",
            _ => "",
        };
        format!(" {effect}{}[{}]", finding.severity.as_str(), finding.code)
    };
    let codes = |findings: &[Diagnostic]| String::from_iter(findings.iter().map(code));
    let is_quiet =
        |verdict: &Verdict| matches!(verdict.action, Action::Unchanged | Action::Valid) && verdict.findings.is_empty();

    let decision = decide(facts);
    let mut all: Vec<_> = decision
        .all()
        .filter(|verdict| !is_quiet(verdict))
        .map(|verdict| format!("{} {:?}{}", verdict.name_in(""), verdict.action, codes(&verdict.findings)))
        .collect();
    let files = files::of_command(decision.files, Vec::new(), facts.fail_on);
    all.extend(
        files.iter().filter(|file| !file.findings.is_empty()).map(|file| format!("file{}", codes(&file.findings))),
    );
    all.join("; ")
}

/// The summaries, diffs, offered overrides, findings and notes, one in each line.
fn messages(facts: &Facts<'_>) -> String {
    let decision = decide(facts);
    let mut lines = decision.notes.clone();
    for verdict in decision.all() {
        lines.push(render::words(&verdict.summary, verdict.reader));
        lines.extend(verdict.changes.clone());
        lines.extend(verdict.offer.iter().map(|offer| format!("offer: {}", offer.block)));
    }
    let of_files = decision.files.iter().flat_map(|file| &file.findings);
    for finding in decision.all().flat_map(|verdict| &verdict.findings).chain(of_files) {
        let Diagnostic { location, severity, code, fix, .. } = finding;
        let (message, hint) = (words::message(finding), words::hint(finding));
        lines.push(format!("{location}: {}[{code}]: {message}", severity.as_str()));
        lines.extend(hint.iter().map(|hint| format!("help: {hint}")));
        lines.extend(fix.clone());
    }
    lines.join("\n")
}

fn revision(root: &Path, files: &[File], mark: fn(&mut ResourceSource)) -> Revision {
    std::fs::create_dir(root).unwrap();
    for (name, text) in files {
        std::fs::create_dir_all(paths::parent(&root.join(name))).unwrap();
        std::fs::write(root.join(name), text).unwrap();
    }
    let scope = InputScope::new(&[root.to_owned()], None).unwrap();
    let mut inventory = Inventory::load(Disk::WHOLE, &mut FileClassifier::default(), &scope).unwrap();
    for resource in &mut inventory.resources {
        let mut source = resource.source.clone();
        mark(&mut source);
        *resource = Resource::new(resource.document.clone(), source);
    }
    std::fs::remove_dir_all(root).unwrap();
    Revision::new(inventory, None)
}

fn file(name: &str, text: &str) -> File {
    (name.to_owned(), text.to_owned())
}

fn project(keys: &str) -> File {
    file("registrar.yaml", &format!("include: [.]\n{keys}"))
}

/// `name` may go on with further fields of the metadata.
fn manifest(kind: &str, name: &str, spec: &str) -> File {
    let text = format!(
        "{{apiVersion: schemaregistrar.dev/v1alpha1, kind: {kind}, metadata: {{name: {name}}}, spec: {{{spec}}}}}"
    );
    (format!("{kind}-{}.yaml", name.split(',').next().unwrap()), text)
}

/// A Schema whose text is one primitive type of Avro. Only int may become long.
fn schema(name: &str, primitive: &str, spec: &str) -> File {
    manifest("Schema", name, &format!(r#"schema: '"{primitive}"', {spec}"#))
}

fn registry(spec: &str) -> File {
    manifest("SchemaRegistry", "default", &format!("urls: ['http://registry.test'], {spec}"))
}

/// Replaces the answer for the first resource with that of a registry.
fn predict<'f>(facts: &'f mut Facts<'_>, expected: ExpectedAction) -> &'f mut Prediction {
    let verdict = crate::reconcile::Verdict::new(
        ConditionStatus::False,
        Progress::Reconciling,
        Reason::Planned,
        "why".to_owned(),
    );
    facts.is_live = true;
    let ResourceFacts { comparison, prediction, .. } = &mut facts.resources[0];
    *comparison = None;
    prediction.insert(Box::new(Prediction { expected, ..Prediction::of(verdict, None) }))
}

/// Turns the facts into those of `apply`.
fn apply<'f, 'a>(facts: &'f mut Facts<'a>, stage: Stage) -> &'f mut Pipeline<'a> {
    (facts.command, facts.is_live, facts.base) = (Command::Apply, true, None);
    (facts.pasts, facts.removals, facts.fail_on.projects) = Default::default();
    let selection = Box::leak(Box::new(Selection::of(facts.head, None)));
    facts.pipeline.insert(Pipeline { selection, applied: None, stage, releases: None, unknown_releases: None })
}
