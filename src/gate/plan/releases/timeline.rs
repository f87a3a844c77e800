//! Reads the texts that a subject has had in git, and which of them the registry has.

use std::collections::{BTreeMap, HashMap, HashSet};

use super::order::{Edit, HEAD, SubjectHistory};
use crate::api::{Follow, Override};
use crate::gate::history::commits::CommitGraph;
use crate::gate::history::tags::Release;
use crate::gate::matching::registered::{live_versions, matching_versions};
use crate::reconcile::Connection;
use crate::registry::Stored;
use crate::repository::error::CommandError;
use crate::repository::past::ancestry::Ancestry;
use crate::repository::past::history::HistoryDepth;
use crate::repository::past::lineage::Version;
use crate::repository::past::revision::{PlacedSchema, Revision, has_same_declaration, is_new_version};
use crate::repository::resources::catalog::Snapshot;
use crate::schema::Subject;

pub struct Timeline<'a> {
    pub head: &'a PlacedSchema,
    pub subject: Subject,
    releases: &'a [Release],
    /// The distinct texts, by their numbers in `history`.
    pub texts: Vec<Version>,
    overrides: HashMap<usize, Override>,
    pub history: SubjectHistory,
    /// Whether the latest version is a release of a merged branch, and no revert to it.
    pub is_at_merged_release: bool,
    registered: Vec<Stored>,
}

pub struct TimelineReader<'a> {
    pub ancestry: &'a Ancestry,
    pub graph: &'a CommitGraph,
    pub working_tree: &'a Revision,
    pub connection: &'a Connection,
}

impl TimelineReader<'_> {
    /// Returns the timelines of those Schemas whose present text the registry lacks.
    pub async fn read<'a>(
        &self,
        schemas: &[(&'a PlacedSchema, &'a [Release])],
    ) -> Result<Vec<Timeline<'a>>, CommandError> {
        let mut timelines = Vec::new();
        for &(head, releases) in schemas {
            let Ok(subject) = Subject::parse(&head.subject) else { continue };
            let Some(text) = Version::declared_by(head, head, "") else { continue };
            let registered = live_versions(&subject, self.connection).await?;
            let history = SubjectHistory { has_versions: !registered.is_empty(), ..SubjectHistory::default() };
            let mut timeline = Timeline {
                head,
                subject,
                releases,
                texts: vec![text],
                overrides: HashMap::new(),
                history,
                is_at_merged_release: false,
                registered,
            };
            if timeline.look_up(HEAD, self.connection).await? == 0 {
                timelines.push(timeline);
            }
        }
        if timelines.is_empty() {
            return Ok(timelines);
        }

        let heads: Vec<_> = timelines.iter().map(|timeline| timeline.head).collect();
        let lines = self.ancestry.versions(&self.ancestry.head, self.working_tree, &heads, HistoryDepth::File)?;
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
        add_shared_types_of_overrides(&mut timelines);
        Ok(timelines)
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
                    wanted.entry(&release.hash).or_default().push((index, edit.text));
                }
            }
        }
        for (hash, texts) in wanted {
            let heads: Vec<_> = texts.iter().map(|(index, _)| timelines[*index].head).collect();
            for ((index, text), version) in
                texts.into_iter().zip(self.ancestry.versions_at(hash, self.working_tree, &heads)?)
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
        let all = timelines.iter().flat_map(|timeline| timeline.releases);
        let merged = all.filter(|release| !self.graph.is_first_parent(release.position));
        let merged: BTreeMap<_, _> = merged.map(|release| ((release.position, &release.tag), release)).collect();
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

    /// Whether its file has or had this subject.
    pub fn has_had(&self, subject: &str) -> bool {
        self.texts.iter().flat_map(Version::revisions).any(|placed| placed.subject == subject)
    }

    fn add_text(&mut self, version: Version) -> usize {
        self.number_of(&version.snapshot).unwrap_or_else(|| {
            self.texts.push(version);
            self.texts.len() - 1
        })
    }

    /// `line` starts with the newest version.
    fn add_main_line(&mut self, line: Vec<Version>, graph: &CommitGraph) {
        let mut previous: Option<(Edit, &Version)> = None;
        for version in line.iter().rev() {
            let Some(commit) = graph.position(&version.commit) else { continue };
            let edit = Edit { commit, text: self.add_text(version.clone()) };
            self.history.main_line.push(edit);
            if let Some((replaced, previous)) = previous.replace((edit, version))
                && let Some(request) = version.own_override(previous)
            {
                self.overrides.insert(edit.text, request.clone());
                self.history.around_overrides.extend([replaced, edit]);
            }
        }
        for release in self.releases.iter().filter(|release| graph.is_first_parent(release.position)) {
            self.history.released.extend(self.edit_at(release.position).map(|edit| (edit, release.tag.clone())));
        }
    }

    fn edit_at(&self, first_parent: usize) -> Option<Edit> {
        self.history.main_line.iter().copied().rfind(|edit| edit.commit <= first_parent)
    }

    /// Records whether the registry has a text, and returns how often.
    async fn look_up(&mut self, text: usize, connection: &Connection) -> Result<usize, CommandError> {
        let Some(latest) = self.registered.last() else { return Ok(0) };
        let found = matching_versions(&self.texts[text].placed, &self.subject, &self.registered, connection).await?;
        if !found.is_empty() {
            self.history.live.insert(text);
        }
        if found.contains(&latest.version.number()) {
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
        for timeline in timelines.iter_mut().filter(|timeline| timeline.has_had(&subject)) {
            timeline.history.around_overrides.extend(timeline.edit_at(commit));
        }
    }
}
