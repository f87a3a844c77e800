//! Reads the texts that a subject has had in git, and which of them the registry has.

use std::collections::{BTreeMap, HashMap, HashSet};

use super::order::{Edit, HEAD, SubjectHistory};
use crate::api::{Follow, Override};
use crate::gate::history::commits::CommitGraph;
use crate::gate::history::earlier_runs::VersionHistories;
use crate::gate::matching::registered::{live_versions, matching_versions};
use crate::reconcile::Connection;
use crate::registry::Stored;
use crate::repository::error::CommandError;
use crate::repository::past::ancestry::Ancestry;
use crate::repository::past::history::{HistoryDepth, never_enough};
use crate::repository::past::lineage::Version;
use crate::repository::past::returns::ReturnSearch;
use crate::repository::past::revision::{PlacedSchema, Revision, has_same_declaration, is_new_version};
use crate::repository::resources::catalog::Snapshot;
use crate::schema::Subject;

/// How many versions of a main line are read one at a time.
const SINGLE_STEPS: usize = 8;

/// A tag that HEAD contains.
#[derive(Clone)]
pub struct Release {
    pub tag: String,
    pub hash: String,
    pub position: usize,
    /// Whether its commit has the key `releases`.
    pub has_key: bool,
}

pub struct Timeline<'a> {
    pub head: &'a PlacedSchema,
    pub subject: Subject,
    releases: Vec<Release>,
    /// The distinct texts, by their numbers in `history`.
    pub texts: Vec<Version>,
    overrides: HashMap<usize, Override>,
    pub history: SubjectHistory,
    /// Whether the latest version is a release of a merged branch, and no revert to it.
    pub is_at_merged_release: bool,
    registered: Vec<Stored>,
    /// The numbers of the registered versions that have a text, by the commit that introduced it.
    matches: HashMap<String, Vec<i64>>,
}

pub struct TimelineReader<'a> {
    pub ancestry: &'a Ancestry,
    pub graph: &'a CommitGraph,
    pub working_tree: &'a Revision,
    pub connection: &'a Connection,
}

impl TimelineReader<'_> {
    /// Returns the timelines of those Schemas whose present text the registry lacks, or with `is_live`, has.
    pub async fn read<'a>(
        &self,
        schemas: Vec<(&'a PlacedSchema, Vec<Release>)>,
        is_live: bool,
    ) -> Result<Vec<Timeline<'a>>, CommandError> {
        let mut timelines = Vec::new();
        for (head, mut releases) in schemas {
            let Ok(subject) = Subject::parse(&head.subject) else { continue };
            let Some(text) = Version::declared_by(head, head, "") else { continue };
            let registered = live_versions(&subject, self.connection).await?;
            releases.retain(|release| release.has_key || !registered.is_empty());
            let before_key =
                releases.iter().filter(|release| !release.has_key).map(|release| release.tag.clone()).collect();
            let history = SubjectHistory { has_versions: !registered.is_empty(), before_key, ..Default::default() };
            let mut timeline = Timeline {
                head,
                subject,
                releases,
                texts: vec![text],
                overrides: HashMap::new(),
                history,
                is_at_merged_release: false,
                registered,
                matches: HashMap::new(),
            };
            if (timeline.look_up(HEAD, self.connection).await? > 0) == is_live {
                timelines.push(timeline);
            }
        }
        if timelines.is_empty() {
            return Ok(timelines);
        }

        let lines = self.main_lines(&mut timelines).await?;
        for (timeline, line) in timelines.iter_mut().zip(lines) {
            timeline.add_main_line(line, self.graph);
            for edit in timeline.history.main_line.clone().into_iter().rev() {
                if edit.text != HEAD && !timeline.history.is_superseded(edit.commit, self.graph) {
                    timeline.look_up(edit.text, self.connection).await?;
                }
            }
        }
        self.read_shared_types_at_tags(&mut timelines)?;
        self.add_merged_releases(&mut timelines).await?;
        timelines.iter_mut().for_each(Timeline::drop_unordered_releases);
        add_shared_types_of_overrides(&mut timelines);
        Ok(timelines)
    }

    fn versions(
        &self,
        heads: &[&PlacedSchema],
        is_enough: impl Fn(usize, &[Version]) -> bool,
    ) -> Result<VersionHistories, CommandError> {
        self.ancestry.versions(&self.ancestry.head, self.working_tree, heads, HistoryDepth::File, is_enough)
    }

    /// Reads each main line back to its newest text that the registry has, and to every release that came after that.
    /// A line that is cut off ends with a version that has no commit.
    async fn main_lines(&self, timelines: &mut [Timeline<'_>]) -> Result<VersionHistories, CommandError> {
        let mut lines = vec![Vec::new(); timelines.len()];
        let mut live_commits = vec![None; timelines.len()];
        let mut cut_off = Vec::new();
        let mut open = Vec::from_iter(0..timelines.len());
        let mut age = 0;
        while !open.is_empty() {
            // Only the next older version shows which commit has introduced this one.
            let heads: Vec<_> = open.iter().map(|index| timelines[*index].head).collect();
            // Each reading starts at HEAD again, so a long search takes ever larger steps.
            let wanted = if age < SINGLE_STEPS { age + 2 } else { (age + 2).next_power_of_two() };
            let read = self.versions(&heads, |_, line| line.len() >= wanted)?;
            for (index, mut line) in std::mem::take(&mut open).into_iter().zip(read) {
                if line.len() <= age + 1 {
                    lines[index] = line;
                    continue;
                }
                let timeline = &mut timelines[index];
                let commit = self.graph.position(&line[age].commit);
                if live_commits[index].is_none() && timeline.is_registered(&line[age], self.connection).await? {
                    live_commits[index] = commit;
                }
                if commit.is_some_and(|commit| timeline.needs_nothing_before(commit, live_commits[index], self.graph)) {
                    line.truncate(age + 2);
                    line[age + 1].commit.clear();
                    lines[index] = line;
                    cut_off.push(index);
                } else {
                    open.push(index);
                }
            }
            age += 1;
        }

        // If a text that was read has been there before, the older part shows which releases were undone.
        cut_off.retain(|index| {
            timelines[*index].history.has_versions
                || !timelines[*index].has_only_present_text(&lines[*index], self.graph)
        });
        let searches = cut_off.iter().map(|index| timelines[*index].return_search(&lines[*index])).collect();
        let answers = self.ancestry.may_have_returned(searches)?;
        let returned: Vec<_> =
            cut_off.into_iter().zip(answers).filter_map(|(index, answer)| answer.then_some(index)).collect();
        let heads: Vec<_> = returned.iter().map(|index| timelines[*index].head).collect();
        for (index, line) in returned.into_iter().zip(self.versions(&heads, never_enough)?) {
            lines[index] = line;
        }
        Ok(lines)
    }

    /// Without `follow: Always`, one text has had several shared types. Those of its first release count.
    fn read_shared_types_at_tags(&self, timelines: &mut [Timeline<'_>]) -> Result<(), CommandError> {
        let mut wanted = BTreeMap::<_, Vec<_>>::new();
        for (index, timeline) in timelines.iter().enumerate() {
            let mut seen = HashSet::from([HEAD]);
            for release in timeline.releases.iter().filter(|release| self.graph.is_first_parent(release.position)) {
                let Some(edit) = timeline.edit_at(release.position).filter(|edit| seen.insert(edit.text)) else {
                    continue;
                };
                let schema = timeline.texts[edit.text].placed.resource.schema();
                let mut references = schema.iter().flat_map(|schema| &schema.spec.references);
                if references.any(|reference| reference.follow != Follow::Always)
                    && !timeline.history.is_superseded(edit.commit, self.graph)
                {
                    wanted.entry(release.hash.clone()).or_default().push((index, edit.text));
                }
            }
        }
        for (hash, texts) in wanted {
            let heads: Vec<_> = texts.iter().map(|(index, _)| timelines[*index].head).collect();
            for ((index, text), version) in
                texts.into_iter().zip(self.ancestry.versions_at(&hash, self.working_tree, &heads)?)
            {
                if let Some(version) = version {
                    timelines[index].texts[text] = version;
                }
            }
        }
        Ok(())
    }

    /// Adds the releases on merged branches. Each costs a revision, so only those are read that may still be needed.
    async fn add_merged_releases(&self, timelines: &mut [Timeline<'_>]) -> Result<(), CommandError> {
        let all = timelines.iter().flat_map(|timeline| &timeline.releases);
        let merged = all.filter(|release| !self.graph.is_first_parent(release.position));
        let merged: BTreeMap<_, _> =
            merged.map(|release| ((release.position, release.tag.clone()), release.clone())).collect();
        for release in merged.into_values().rev() {
            let is_open = |timeline: &&mut Timeline<'_>| {
                timeline.releases.iter().any(|own| own.tag == release.tag)
                    && !timeline.history.is_superseded(release.position, self.graph)
            };
            let open: Vec<_> = timelines.iter_mut().filter(is_open).collect();
            if open.is_empty() {
                continue;
            }
            let heads: Vec<_> = open.iter().map(|timeline| timeline.head).collect();
            for (timeline, version) in
                open.into_iter().zip(self.ancestry.versions_at(&release.hash, self.working_tree, &heads)?)
            {
                let Some(version) = version else { continue };
                let known_texts = timeline.texts.len();
                let text = timeline.add_text(version);
                // A hotfix of another subject only carries this one's text along.
                let mut edits = timeline.history.main_line.iter().copied();
                let inherited =
                    edits.rfind(|edit| edit.text == text && self.graph.contains(release.position, edit.commit));
                let edit = inherited.unwrap_or(Edit { commit: release.position, text });
                timeline.history.released.push((edit, release.tag.clone()));
                if text >= known_texts && timeline.look_up(text, self.connection).await? == 1 {
                    timeline.is_at_merged_release |= timeline.history.latest == Some(text);
                }
            }
        }
        Ok(())
    }
}

impl Timeline<'_> {
    pub fn number_of(&self, text: &Snapshot) -> Option<usize> {
        self.texts.iter().position(|Version { snapshot: known, .. }| {
            !is_new_version(known, text) || (has_same_declaration(known, text) && known.has_same_references(text))
        })
    }

    /// An override may have been removed after its use, so the one of the text's own commit stands in.
    pub fn override_of(&self, text: usize) -> Option<Override> {
        let declared = self.texts[text].placed.declared_override();
        let committed = self.overrides.get(&text);
        if text != HEAD {
            return committed.or(declared).cloned();
        }
        // Unless the present text was released, the removal may have withdrawn the permission.
        let is_released = self.history.released.iter().any(|(edit, _)| edit.text == HEAD);
        if is_released { declared.or(committed).cloned() } else { declared.cloned() }
    }

    pub fn has_own_override(&self, text: usize) -> bool {
        self.overrides.contains_key(&text)
    }

    /// A release from before the key counts only if it is known to come after the latest version.
    fn drop_unordered_releases(&mut self) {
        if self.history.latest.is_none() {
            let SubjectHistory { released, before_key, .. } = &mut self.history;
            released.retain(|(_, tag)| !before_key.contains(tag));
        }
    }

    fn add_text(&mut self, version: Version) -> usize {
        self.number_of(&version.snapshot).unwrap_or_else(|| {
            self.texts.push(version);
            self.texts.len() - 1
        })
    }

    /// Whether the versions before the one from `commit` are older than every release that the registry may lack.
    /// `live_commit` has introduced the newest registered text.
    fn needs_nothing_before(&self, commit: usize, live_commit: Option<usize>, graph: &CommitGraph) -> bool {
        if self.history.has_versions && live_commit.is_none() {
            return false;
        }
        let is_superseded = |release: &Release| live_commit.is_some_and(|live| graph.contains(live, release.position));
        self.releases.iter().all(|release| is_superseded(release) || graph.contains(release.position, commit))
    }

    /// Whether every release has HEAD's text. `line` is cut off.
    fn has_only_present_text(&self, line: &[Version], graph: &CommitGraph) -> bool {
        let is_on_main_line = |release: &Release| graph.is_first_parent(release.position);
        matches!(line, [only, _older] if self.number_of(&only.snapshot) == Some(HEAD))
            && self.releases.iter().all(is_on_main_line)
    }

    /// Asks whether the texts of a `line` that is cut off have been there before.
    fn return_search(&self, line: &[Version]) -> ReturnSearch {
        let read: Vec<_> = line.iter().filter(|version| !version.commit.is_empty()).collect();
        let recent: Vec<_> = [self.head].into_iter().chain(read.iter().map(|version| &version.placed)).collect();
        ReturnSearch::new(&recent, read.last().map(|oldest| oldest.commit.as_str()), usize::MAX)
    }

    /// `line` starts with the newest version.
    fn add_main_line(&mut self, line: Vec<Version>, graph: &CommitGraph) {
        let mut previous: Option<&Version> = None;
        for version in line.iter().rev() {
            let request = previous.replace(version).and_then(|previous| version.own_override(previous));
            let Some(commit) = graph.position(&version.commit) else { continue };
            let edit = Edit { commit, text: self.add_text(version.clone()) };
            if let Some(request) = request {
                self.overrides.insert(edit.text, request.clone());
                let replaced = self.history.main_line.last().copied();
                self.history.around_overrides.extend(replaced.into_iter().chain([edit]));
            }
            self.history.main_line.push(edit);
        }
        for release in self.releases.iter().filter(|release| graph.is_first_parent(release.position)) {
            self.history.released.extend(self.edit_at(release.position).map(|edit| (edit, release.tag.clone())));
        }
    }

    fn edit_at(&self, first_parent: usize) -> Option<Edit> {
        self.history.main_line.iter().copied().rfind(|edit| edit.commit <= first_parent)
    }

    /// Whether the registry has a version of the main line. HEAD's text does not end the search.
    async fn is_registered(&mut self, version: &Version, connection: &Connection) -> Result<bool, CommandError> {
        if self.registered.is_empty() || self.number_of(&version.snapshot) == Some(HEAD) {
            return Ok(false);
        }
        Ok(!self.matching_versions(version, connection).await?.is_empty())
    }

    async fn matching_versions(
        &mut self,
        version: &Version,
        connection: &Connection,
    ) -> Result<Vec<i64>, CommandError> {
        if let Some(known) = self.matches.get(&version.commit) {
            return Ok(known.clone());
        }
        let found = matching_versions(&version.placed, &self.subject, &self.registered, connection).await?;
        if !version.commit.is_empty() {
            self.matches.insert(version.commit.clone(), found.clone());
        }
        Ok(found)
    }

    /// Records whether the registry has a text, and returns how often.
    async fn look_up(&mut self, text: usize, connection: &Connection) -> Result<usize, CommandError> {
        let Some(latest) = self.registered.last().map(|latest| latest.version.number()) else { return Ok(0) };
        let found = self.matching_versions(&self.texts[text].clone(), connection).await?;
        if !found.is_empty() {
            self.history.live.insert(text);
        }
        if found.contains(&latest) {
            self.history.latest.get_or_insert(text);
        }
        Ok(found.len())
    }
}

/// The two texts of an override need the shared types of their commits.
fn add_shared_types_of_overrides(timelines: &mut [Timeline<'_>]) {
    let mut needed = Vec::new();
    for Timeline { history, texts, .. } in &*timelines {
        for edit in &history.around_overrides {
            let shared_types = &texts[edit.text].snapshot.references;
            needed.extend(shared_types.iter().map(|shared| (shared.stored.subject.clone(), edit.commit)));
        }
    }
    for (subject, commit) in needed {
        for timeline in timelines.iter_mut().filter(|timeline| timeline.head.subject == subject) {
            timeline.history.around_overrides.extend(timeline.edit_at(commit));
        }
    }
}
