//! Tables for the rules. A row has the files before and after a change, and may edit the facts that these give.
//!
//! The files are deleted before anything is decided.

mod findings;
mod refusals;

use std::path::Path;

use crate::api::Reason;
use crate::compat::model::profile::CONFLUENT_8_3;
use crate::gate::compare::engine::Assumptions;
use crate::gate::facts::pipeline::{Pipeline, Stage};
use crate::gate::facts::removals::removals;
use crate::gate::facts::resource::ResourceFacts;
use crate::gate::facts::selection::Selection;
use crate::gate::facts::unit::{BaseRevision, Command, Facts};
use crate::gate::gather::offline::Examiner;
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
}

fn row(name: &'static str, base: &[File], head: &[File], expected: &'static str) -> Row {
    Row { name, base: base.to_vec(), head: head.to_vec(), mark: |_| {}, edit: |_| {}, expected }
}

impl Row {
    fn marked(self, mark: fn(&mut ResourceSource)) -> Row {
        Row { mark, ..self }
    }

    fn with(self, edit: fn(&mut Facts<'_>)) -> Row {
        Row { edit, ..self }
    }

    /// Passes the facts of a `check` to `read`. A Schema continues the one with its subject, its name or its file's stem.
    fn read<T>(&self, read: impl FnOnce(&Facts<'_>) -> T) -> T {
        let folder = tempfile::tempdir().unwrap();
        let root = dunce::canonicalize(folder.path()).unwrap().join("repository");
        let (base, head) = (revision(&root, &self.base, |_| {}), revision(&root, &self.head, self.mark));
        let past_of = |new: &PlacedSchema| {
            let is_same =
                |old: &&PlacedSchema| old.subject == new.subject || old.path().file_stem() == new.path().file_stem();
            let old = base.schemas.iter().find(is_same);
            let version = old.and_then(|old| Version::declared_by(old, new, "the base"));
            let past = version.map_or(EarlierSubject::Absent, |version| EarlierSubject::Versions(vec![version]));
            SchemaPast { predecessors: Vec::from_iter(old.cloned()), ..SchemaPast::without_relatives(past) }
        };

        let mut facts =
            Facts::new(&head, Assumptions { level: None, profile: &CONFLUENT_8_3, may_be_registered: false });
        facts.base = Some(BaseRevision { tip: &base, label: "the base", files: Some(&base.inventory) });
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

/// Asserts that `describe` gives each row its expected text.
fn assert_rows(rows: &[Row], describe: impl Fn(&Facts<'_>) -> String) {
    let results = rows.iter().map(|row| (row.name, row.expected, row.read(&describe)));
    let wrong: Vec<_> = results.filter(|(_, expected, found)| expected != found).collect();
    assert!(wrong.is_empty(), "each with its name, the expected and the actual result: {wrong:#?}");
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
    (facts.pasts, facts.removals) = Default::default();
    let selection = Box::leak(Box::new(Selection::of(facts.head, None)));
    facts.pipeline.insert(Pipeline { selection, applied: None, stage, releases: None, unknown_releases: None })
}
