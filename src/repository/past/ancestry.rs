//! The versions that Schemas had in HEAD and its ancestors.
//!
//! A [`Revision`] has the resources of one commit, and a [`PlacedSchema`] is one of its Schemas with the resolved
//! subject.

use std::cell::RefCell;
use std::collections::{BTreeSet, HashMap};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::history::{GitHistory, HistoryDepth, HistorySearch};
use super::lineage::Version;
use super::loader::Loader;
use super::returns::{ReturnSearch, ReturnSearches};
use super::revision::{PlacedSchema, Revision, RevisionPair};
use crate::api::Level;
use crate::repository::error::CommandError;
use crate::repository::resources::resource::ResourceId;
use crate::repository::scope::InputScope;
use crate::repository::tree::commit::Commit;
use crate::repository::tree::disk::Disk;
use crate::repository::tree::unread::UnreadLog;
use crate::repository::tree::{Tree, git};

/// How many merges are searched for a version that only their other parents have.
const MAX_MERGES: usize = 10;

/// How many commits on each side of the last applied one are searched for settings.
const MAX_COMMITS_AROUND: usize = 10;

/// How many commits before the last applied one are searched for a weaker level.
const MAX_OLDER_COMMITS: usize = 100;

/// The usual names of the default branch. Only later commits on these mean that HEAD is outdated.
const DEFAULT_BRANCHES: [&str; 5] = [
    "refs/remotes/origin/HEAD",
    "refs/remotes/origin/main",
    "refs/remotes/origin/master",
    "refs/heads/main",
    "refs/heads/master",
];

/// The git history behind the working tree.
pub struct Ancestry {
    /// The root directory of the repository.
    pub top: PathBuf,
    /// The hash of HEAD.
    pub head: String,
    pub is_shallow: bool,
    pub(super) loader: Loader,
    /// The commits from which versions have been read, by their hashes.
    starts: RefCell<HashMap<String, Rc<HistoryStart>>>,
}

/// A commit, and what has been read from there backwards.
struct HistoryStart {
    commit: Commit,
    tip: Revision,
    /// By the Schema of the working tree.
    searches: RefCell<HashMap<(ResourceId, HistoryDepth), HistorySearch>>,
}

impl Ancestry {
    /// None if `path` is in no repository, or that has no commit. Fails if it has a history that cannot be read.
    pub fn open(path: &Path, loader: &Loader) -> Result<Option<Ancestry>, CommandError> {
        if !path.is_absolute() || !git::is_in_repository(path) {
            return Ok(None);
        }
        let top = git::repository_root(path)?;
        let Some(head) = git::resolve_revision(&top, "HEAD")? else { return Ok(None) };
        let loader = Loader { cluster: None, follows_renamed_deployers: true, ..loader.clone() };
        Ok(Some(Ancestry { is_shallow: git::is_shallow(&top)?, top, head, loader, starts: RefCell::default() }))
    }

    /// The first parent of HEAD. None for the first commit, or if a shallow clone lacks it.
    pub fn parent(&self) -> Result<Option<String>, CommandError> {
        git::ask(&self.top, &["rev-parse", "--verify", "--quiet", "HEAD^"])
    }

    /// The newest commit that HEAD has in common with a revision.
    pub fn merge_base(&self, revision: &str) -> Result<String, CommandError> {
        let hash = git::resolve_revision(&self.top, revision)?.unwrap_or_default();
        git::ask(&self.top, &["merge-base", "HEAD", &hash])?.ok_or_else(|| {
            CommandError::Git(format!(
                "HEAD has no commit in common with {revision:?}; check its name, or fetch the history"
            ))
        })
    }

    /// HEAD and its first parents, newest first.
    pub fn first_parents(&self) -> Result<Vec<String>, CommandError> {
        Ok(git::run(&self.top, &["rev-list", "--first-parent", "HEAD"])?.lines().map(str::to_owned).collect())
    }

    /// Whether HEAD supersedes a commit that it does not contain, such as a hotfix or a commit before a rebase.
    pub fn replaces(&self, hash: &str) -> Result<bool, CommandError> {
        // HEAD is merely behind a commit that descends from it, or that is on the default branch.
        if self.merge_base(hash)? == self.head || self.is_on_default_branch(hash)? {
            return Ok(false);
        }
        // The default branch replaces a side branch. Of two side branches, the newer one wins.
        Ok(self.is_on_default_branch(&self.head)? || self.commit_time(&self.head)? >= self.commit_time(hash)?)
    }

    fn is_on_default_branch(&self, hash: &str) -> Result<bool, CommandError> {
        let arguments = [&["for-each-ref", "--contains", hash][..], &DEFAULT_BRANCHES].concat();
        Ok(!git::run(&self.top, &arguments)?.is_empty())
    }

    pub fn commit_time(&self, hash: &str) -> Result<i64, CommandError> {
        let line = git::run(&self.top, &["rev-list", "--timestamp", "--max-count=1", hash])?;
        let seconds = line.split(' ').next().and_then(|seconds| seconds.parse().ok());
        seconds.ok_or_else(|| CommandError::Git(format!("cannot read the date of commit {hash:.8}")))
    }

    /// The name and the hash of the default branch, if it continues HEAD.
    pub fn branch_ahead(&self) -> Result<Option<(String, String)>, CommandError> {
        let arguments = ["for-each-ref", "--contains", "HEAD", "--format=%(objectname) %(refname:lstrip=2)"];
        let branches = git::run(&self.top, &[&arguments[..], &DEFAULT_BRANCHES].concat())?;
        // Git sorts by name, so the last match prefers `origin/main` to `origin/HEAD` and to a local branch.
        let ahead = branches.lines().filter_map(|line| line.split_once(' ')).rfind(|(hash, _)| *hash != self.head);
        Ok(ahead.map(|(hash, name)| (name.to_owned(), hash.to_owned())))
    }

    pub fn unread(&self) -> &UnreadLog {
        &self.loader.unread
    }

    pub fn commit(&self, hash: &str) -> Result<Commit, CommandError> {
        Commit::open(&self.top, Some(hash), self.unread())
    }

    pub fn revision(&self, hash: &str) -> Result<Revision, CommandError> {
        self.loader.load(&self.commit(hash)?)
    }

    /// A commit as a command in its own checkout would read it, without the project files of the working tree.
    pub fn revision_by_itself(&self, hash: &str) -> Result<Revision, CommandError> {
        let scope = InputScope { working_tree_projects: Some(Default::default()), ..self.loader.scope.clone() };
        let loader = Loader { scope, ..self.loader.clone() };
        let rendering = loader.read(&self.commit(hash)?)?;
        match rendering.failure() {
            Some(error) => Err(CommandError::Usage(error.to_string())),
            None => Ok(loader.revision_of(rendering)),
        }
    }

    /// All files of a commit, whatever the paths are, and without rendering.
    pub fn whole_revision(&self, hash: &str) -> Result<Revision, CommandError> {
        self.loader.load_all(&self.commit(hash)?, &self.top)
    }

    /// The further revisions whose settings the registry may have, if `applied` is taken for the last applied commit:
    /// the later ones that mention a level, and the earlier ones for as long as they are less readable than `head`.
    pub fn revisions_around(
        &self,
        applied: Option<(&str, &Revision)>,
        head: &Revision,
    ) -> Result<Vec<Revision>, CommandError> {
        let Some((applied, revision)) = applied else { return Ok(vec![self.revision(&self.head)?]) };
        let is_unreadable =
            |revision: &Revision| revision.inventory.count_unreadable() > head.inventory.count_unreadable();
        let limit = format!("--max-count={MAX_COMMITS_AROUND}");
        let later = format!("{applied}..HEAD");
        let words = "-GNONE|BACKWARD|FORWARD|FULL|READONLY";
        let later = git::run(
            &self.top,
            &["log", "--first-parent", "--format=%H", "--no-patch", "--no-textconv", &limit, words, &later],
        )?;
        let mut revisions = later.lines().map(|hash| self.revision(hash)).collect::<Result<Vec<_>, _>>()?;
        if is_unreadable(revision) {
            for hash in git::run(&self.top, &["rev-list", "--first-parent", "--skip=1", &limit, applied])?.lines() {
                revisions.push(self.revision(hash)?);
                if revisions.last().is_some_and(|revision| !is_unreadable(revision)) {
                    break;
                }
            }
        }
        Ok(revisions)
    }

    /// The recent revisions up to `applied` that have added or removed a lenient policy, or a level which is weaker than the `inherited` one.
    pub fn revisions_with_weaker_levels(&self, applied: &str, inherited: Level) -> Result<Vec<Revision>, CommandError> {
        let depth = format!("--max-count={MAX_OLDER_COMMITS}");
        let recent = git::run(&self.top, &["rev-list", "--first-parent", &depth, applied])?;
        let mut hashes = BTreeSet::new();
        let weaker = Level::ALL.into_iter().filter(|level| *level == Level::None || level.is_weaker_than(inherited));
        // One search finds both of the settings that any project may have.
        for level in weaker.map(|level| {
            if level == Level::None { "(NONE|LENIENT|LOGICAL|LOGICAL_V3)".to_owned() } else { level.to_string() }
        }) {
            let pattern = format!("-Gompatibility.*{level}([^_]|$)");
            let mut arguments = vec![
                "log",
                "--no-walk=unsorted",
                "--first-parent",
                "--format=%H",
                "--no-patch",
                "--no-textconv",
                &pattern,
            ];
            arguments.extend(recent.lines().chain(["--", "*.yaml", "*.yml"]));
            hashes.extend(git::run(&self.top, &arguments)?.lines().take(MAX_COMMITS_AROUND).map(str::to_owned));
        }
        hashes.iter().map(|hash| self.revision(hash)).collect()
    }

    /// The Schemas whose subject a commit is known not to declare, at any path.
    pub fn absent_from<'a>(
        &self,
        hash: &str,
        schemas: &[&'a PlacedSchema],
    ) -> Result<Vec<&'a PlacedSchema>, CommandError> {
        let commit = self.commit(hash)?;
        let revisions = [self.loader.load(&commit)?, self.loader.load_all(&commit, &self.top)?];
        let lacks = |revision: &Revision, placed: &PlacedSchema| {
            let inventory = &revision.inventory;
            // Only a completely read revision proves an absence. A path that does not exist hides nothing.
            let is_fully_read = inventory.errors.iter().all(|error| matches!(error, CommandError::Missing(_)));
            is_fully_read
                && inventory.gaps.is_empty()
                && !inventory.has_failed(placed.path())
                && revision.schemas_of_subject(&placed.subject).next().is_none()
        };
        Ok(schemas.iter().copied().filter(|placed| revisions.iter().all(|revision| lacks(revision, placed))).collect())
    }

    pub fn has_file(&self, hash: &str, file: &Path) -> Result<bool, CommandError> {
        Ok(self.commit(hash)?.has_file(file))
    }

    /// Like [`revision`](Self::revision), with everything in these directories and their projects.
    pub fn revision_around(&self, hash: &str, directories: Vec<PathBuf>) -> Result<Revision, CommandError> {
        let loader =
            Loader { scope: InputScope { paths: directories, ..self.loader.scope.clone() }, ..self.loader.clone() };
        loader.load(&self.commit(hash)?)
    }

    /// The other parents of the latest merges that concern these Schemas.
    pub fn merged_commits(&self, schemas: &[&PlacedSchema]) -> Result<Vec<String>, CommandError> {
        let limit = format!("--max-count={MAX_MERGES}");
        let mut arguments =
            vec!["--literal-pathspecs", "rev-list", "--simplify-merges", "--merges", "--parents", &limit, "HEAD", "--"];
        // A rendered resource has no file of its own, so then every merge counts.
        if self.loader.reading.environment().is_none() {
            let folders = schemas.iter().filter_map(|placed| placed.path().parent());
            let in_repository = folders.filter(|folder| folder.starts_with(&self.top));
            arguments.extend(in_repository.filter_map(Path::to_str).collect::<BTreeSet<_>>());
        }

        // Each line has a merge, its first parent, and its other parents.
        let merges = git::run(&self.top, &arguments)?;
        Ok(merges.lines().flat_map(|line| line.split(' ').skip(2)).map(str::to_owned).collect())
    }

    fn start(&self, hash: &str) -> Result<Rc<HistoryStart>, CommandError> {
        if let Some(known) = self.starts.borrow().get(hash) {
            return Ok(known.clone());
        }
        let commit = self.commit(hash)?;
        let start = Rc::new(HistoryStart { tip: self.loader.load(&commit)?, commit, searches: RefCell::default() });
        self.starts.borrow_mut().insert(hash.to_owned(), start.clone());
        Ok(start)
    }

    /// The versions of each Schema in a commit and its first parents, newest first.
    ///
    /// A Schema's list is read until `is_enough` holds for its position and its versions, and a later call continues it.
    /// So a list may be longer than is asked for.
    pub fn versions(
        &self,
        hash: &str,
        working_tree: &Revision,
        schemas: &[&PlacedSchema],
        depth: HistoryDepth,
        is_enough: impl Fn(usize, &[Version]) -> bool,
    ) -> Result<Vec<Vec<Version>>, CommandError> {
        let start = self.start(hash)?;
        let mut known = start.searches.borrow_mut();
        let key = |placed: &PlacedSchema| (placed.resource.id, depth);

        let new: Vec<_> = schemas.iter().copied().filter(|placed| !known.contains_key(&key(placed))).collect();
        let pair = RevisionPair { earlier: &start.tip, later: working_tree, later_tree: None };
        for (placed, found) in new.iter().zip(pair.relatives(&new, |_| depth == HistoryDepth::File)) {
            known.insert(key(placed), HistorySearch::new(placed, found.predecessors.first(), depth));
        }

        let mut searches: Vec<_> = schemas.iter().filter_map(|placed| known.remove(&key(placed))).collect();
        GitHistory { hash, commit: &start.commit, tip: &start.tip, loader: &self.loader }
            .extend(&mut searches, is_enough)?;
        let versions = searches.iter().map(|search| search.versions.clone()).collect();
        known.extend(schemas.iter().map(|placed| key(placed)).zip(searches));
        Ok(versions)
    }

    /// Whether HEAD's history may have had a recent text of each Schema before.
    pub fn may_have_returned(&self, searches: Vec<ReturnSearch>) -> Result<Vec<bool>, CommandError> {
        let start = self.start(&self.head)?;
        let history = GitHistory { hash: &self.head, commit: &start.commit, tip: &start.tip, loader: &self.loader };
        history.may_have_returned(ReturnSearches::new(searches, Disk::WHOLE))
    }

    /// The version that one commit has of each Schema, even under another path or subject.
    pub fn versions_at(
        &self,
        hash: &str,
        working_tree: &Revision,
        schemas: &[&PlacedSchema],
    ) -> Result<Vec<Option<Version>>, CommandError> {
        let pair = RevisionPair { earlier: &self.revision(hash)?, later: working_tree, later_tree: None };
        let found = schemas.iter().zip(pair.relatives(schemas, |_| true));
        Ok(found.map(|(placed, found)| Version::declared_by(found.predecessors.first()?, placed, "")).collect())
    }
}
