//! A developer's clone with Avro files, and what the oracles know of its commits and tags.

use std::collections::{BTreeMap, BTreeSet};
use std::process::Command;

use serde_json::Value;
use test_support::harness::Preset;
use test_support::harness::workspace::{Workspace, record};

/// The fields of each subject, as [`record`] takes them.
pub type Texts = BTreeMap<String, String>;

/// The contents of `registrar.yaml`.
#[derive(Clone, Default)]
pub struct Project {
    pub preset: Preset,
    pub level: Option<&'static str>,
    /// The first commit with the key `releases`.
    pub releases_from: Option<usize>,
    /// By subject.
    pub overrides: BTreeMap<String, String>,
    /// Whether a pull request may remove one field and add another, which `check` would ask about.
    pub replaces_fields: bool,
}

impl Project {
    pub fn has_releases(&self, commit: usize) -> bool {
        self.releases_from.is_some_and(|first| commit >= first)
    }

    fn text(&self, commit: usize) -> String {
        let mut lines = "include: [schemas]\n".to_owned();
        if self.has_releases(commit) {
            lines += "releases: 'v*'\n";
        }
        if let Some(level) = self.level {
            lines += &format!("compatibility: {level}\n");
        }
        if self.replaces_fields {
            lines += "acknowledge: [{subject: '*', code: FieldReplaced, path: '*', reason: generated}]\n";
        }
        if !self.overrides.is_empty() {
            lines += &format!("overrides: [{}]\n", Vec::from_iter(self.overrides.values().cloned()).join(", "));
        }
        self.preset.project_file(&lines)
    }
}

pub struct Commit {
    pub hash: String,
    pub texts: Texts,
}

pub struct Tag {
    pub texts: Texts,
    /// The commit of main that it names, or that its branch starts from.
    pub commit: usize,
    pub is_merged: bool,
}

pub struct Repository {
    /// Its remote is `.git/origin`.
    pub workspace: Workspace,
    pub project: Project,
    /// The commits at which main was pushed. Other fields and arguments name a commit by its position here.
    pub main: Vec<Commit>,
    pub pushed_tags: BTreeMap<String, Tag>,
    pub unpushed_tags: BTreeSet<String>,
}

impl Repository {
    pub fn new(project: Project, texts: Texts) -> Repository {
        let (main, pushed_tags, unpushed_tags) = Default::default();
        let mut repository = Repository { workspace: Workspace::new(), project, main, pushed_tags, unpushed_tags };
        repository.git("symbolic-ref HEAD refs/heads/main");
        repository.git("init --quiet --bare --initial-branch=main .git/origin");
        repository.git("remote add origin .git/origin");
        repository.workspace.write("ci/apply.sh", include_str!("../../../../examples/ci/apply.sh"));
        repository.commit_to_main(texts);
        repository
    }

    pub fn git(&self, line: &str) {
        self.workspace.git(line);
    }

    pub fn head(&self) -> usize {
        self.main.len() - 1
    }

    pub fn texts(&self, commit: usize) -> Texts {
        self.main[commit].texts.clone()
    }

    pub fn newest_texts(&self) -> Texts {
        self.texts(self.head())
    }

    /// The hash of a revision, in the clone (`.git`) or on its remote (`.git/origin`).
    pub fn hash_of(&self, directory: &str, revision: &str) -> String {
        let mut git = Command::new("git");
        git.arg("--git-dir").arg(self.workspace.0.join(directory)).args(["rev-parse", "--verify", revision]);
        let output = git.output().expect("git starts");
        assert!(output.status.success(), "{directory} has no {revision}");
        String::from_utf8_lossy(&output.stdout).trim().to_owned()
    }

    pub fn check_out(&self, commit: usize) {
        self.git(&format!("checkout --quiet --detach {}", self.main[commit].hash));
    }

    /// Writes the working tree, with the keys that the project has at this commit of main.
    pub fn write(&self, texts: &Texts, commit: usize) {
        self.workspace.write("registrar.yaml", self.project.text(commit));
        // The first commit has nothing to remove.
        let _ = std::fs::remove_dir_all(self.workspace.0.join("schemas"));
        for (subject, fields) in texts {
            self.workspace.write(&format!("schemas/{subject}.avsc"), text_of(subject, fields));
        }
    }

    /// Commits to whatever is checked out.
    pub fn commit(&self, texts: &Texts) {
        self.write(texts, self.main.len());
        self.workspace.commit();
    }

    pub fn commit_to_main(&mut self, texts: Texts) {
        self.commit(&texts);
        self.push_main(texts);
    }

    /// Pushes main, which has these texts.
    pub fn push_main(&mut self, texts: Texts) {
        self.git("push --quiet origin main");
        self.main.push(Commit { hash: self.hash_of(".git", "main"), texts });
    }

    fn push_tag(&mut self, name: String, revision: &str, tag: Tag) {
        self.git(&format!("tag --force {name} {revision}"));
        self.git(&format!("push --quiet --force origin {name}"));
        self.pushed_tags.insert(name, tag);
    }

    pub fn tag_commit(&mut self, name: String, commit: usize) {
        let hash = self.main[commit].hash.clone();
        self.push_tag(name, &hash, Tag { texts: self.texts(commit), commit, is_merged: true });
    }

    /// Tags a new commit that follows one of main, and is on no branch.
    pub fn tag_beside_main(&mut self, name: String, commit: usize, texts: Texts) {
        self.check_out(commit);
        // Otherwise its squash would get the same hash.
        self.workspace.write("branch.txt", "");
        self.write(&texts, commit);
        self.workspace.commit();
        self.push_tag(name, "HEAD", Tag { texts, commit, is_merged: false });
        self.git("checkout --quiet main");
    }

    /// Makes the next commit of main the merge of such a tag.
    pub fn start_merge_of_tag(&mut self, name: &str) {
        self.git(&format!("merge --quiet --no-commit --no-ff --strategy=ours {name}"));
        self.pushed_tags.get_mut(name).expect("a pushed tag").is_merged = true;
    }
}

pub fn text_of(subject: &str, fields: &str) -> String {
    record(&subject[..1].to_uppercase(), fields)
}

/// Each subject with its schema.
pub fn parsed(texts: &Texts) -> Vec<(String, Value)> {
    texts.iter().map(|(subject, fields)| (subject.clone(), text_of(subject, fields).parse().expect("JSON"))).collect()
}

pub fn with_field(mut texts: Texts, subject: &str, field: &str) -> Texts {
    *texts.get_mut(subject).expect(subject) += &format!(" {field}");
    texts
}

/// Whether every added field has a default.
pub fn is_valid(texts: &Texts) -> bool {
    texts.values().all(|fields| fields.split(' ').skip(1).all(|field| field.contains('=')))
}
