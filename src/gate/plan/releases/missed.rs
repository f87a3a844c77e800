//! Names the texts of new releases that cannot become steps: their subject has HEAD's text, or has no file. Reads only.

use std::collections::{BTreeMap, HashMap, HashSet};

use super::report::ReleaseReport;
use super::steps::Omission;
use super::timeline::{Timeline, TimelineReader};
use crate::gate::history::applied::EarlierRuns;
use crate::gate::history::tags::Release;
use crate::gate::matching::registered::{live_versions, matching_versions};
use crate::gate::plan::selection::Selection;
use crate::repository::error::CommandError;
use crate::repository::past::revision::{PlacedSchema, is_new_version};
use crate::schema::Subject;

/// Each costs a revision.
const MAX_RELEASES: usize = 20;

/// The releases since the last applied commit, or since the first that is `written`.
pub fn new_releases<'a>(
    schemas: &[(&PlacedSchema, &'a [Release])],
    written: &HashSet<&String>,
    earlier: &EarlierRuns<'_>,
    reader: &TimelineReader<'_>,
) -> Result<Vec<&'a Release>, CommandError> {
    let mut lists: Vec<_> = schemas.iter().map(|(_, releases)| *releases).collect();
    lists.dedup_by(|one, other| std::ptr::eq(*one, *other));
    let all: BTreeMap<_, _> =
        lists.into_iter().flatten().map(|release| ((release.position, &release.tag), release)).collect();
    let mut new = Vec::new();
    for release in all.into_values().filter(|release| release.hash != reader.ancestry.head) {
        if !new.is_empty() || written.contains(&release.tag) || earlier.is_new(release.position, reader.graph)? {
            new.push(release);
        }
    }
    Ok(new.split_off(new.len().saturating_sub(MAX_RELEASES)))
}

pub async fn name_texts(
    new: &[&Release],
    schemas: &[(&PlacedSchema, &[Release])],
    timelines: &[Timeline<'_>],
    reader: &TimelineReader<'_>,
    report: &mut ReleaseReport,
) -> Result<(), CommandError> {
    let with_steps: HashSet<_> = timelines.iter().map(|timeline| &timeline.head.subject).collect();
    let project_of =
        |placed: &PlacedSchema| &reader.working_tree.inventory.projects.nearest_project(placed.path()).file;
    for release in new {
        let released = schemas.iter().filter(|(_, own)| own.iter().rev().any(|own| own.tag == release.tag));
        let released: Vec<_> = released.map(|(placed, _)| *placed).collect();
        let by_subject: HashMap<_, _> = released.iter().map(|placed| (&placed.subject, *placed)).collect();
        let revision = reader.ancestry.revision(&release.hash)?;
        let shared_types: HashSet<_> = revision.schemas.iter().flat_map(PlacedSchema::referenced_subjects).collect();

        for old in Selection::of(&revision, None).schemas(&revision) {
            let is_gone = reader.working_tree.schemas_of_subject(&old.subject).next().is_none();
            let differs = |new: &PlacedSchema| {
                old.snapshot().zip(new.snapshot()).is_some_and(|(old, new)| is_new_version(&old, &new))
            };
            let (shown_on, why) = match by_subject.get(&old.subject) {
                Some(own) if !with_steps.contains(&old.subject) && differs(own) => (Some(own), Omission::HeadIsLive),
                // The users of a shared type have their own warnings.
                None if is_gone && !old.resource.source.is_only_inlined() && !shared_types.contains(&old.subject) => (
                    released.iter().find(|own| project_of(own) == project_of(old)),
                    Omission::NoSubject(old.subject.clone()),
                ),
                _ => continue,
            };
            let Some(shown_on) = shown_on else { continue };
            let Ok(subject) = Subject::parse(&old.subject) else { continue };
            let live = live_versions(&subject, reader.connection).await?;
            if matching_versions(old, &subject, &live, reader.connection).await?.is_empty() {
                report.omit(shown_on.resource.key.clone(), std::slice::from_ref(&release.tag), &why);
            }
        }
    }
    Ok(())
}
