//! The structural diff of two versions, as lines of a report. No IO.

use crate::api::SchemaType;
use crate::compat::assess::Versions;
use crate::compat::diff::Content;
use crate::reconcile::interface::{ComparisonInput, History, NamedReference, borrowed};
use crate::repository::references::inline::inline_texts;
use crate::repository::resources::catalog::Snapshot;
use crate::schema::{CanonicalForm, Version};

const MAX_LINES: usize = 50;

pub struct DiffSide<'a> {
    pub form: &'a CanonicalForm,
    pub references: &'a [NamedReference],
}

/// Lists the elements that were added (+), removed (-) or changed (~), and the references whose text changed.
pub fn diff_between(old: &DiffSide<'_>, new: &DiffSide<'_>) -> Option<Vec<String>> {
    let before = old.comparable_content(new)?;
    let after = new.comparable_content(old)?;
    let changes = before.changes_to(&after);

    let mut lines = Vec::new();
    lines.extend(changes.added.iter().map(|name| format!("+ {name}")));
    lines.extend(changes.removed.iter().map(|name| format!("- {name}")));
    lines.extend(before.changed_values(&after).iter().map(|name| format!("~ {name}")));
    if lines.len() > MAX_LINES {
        let more = lines.len() - MAX_LINES;
        lines.truncate(MAX_LINES);
        lines.push(format!("~ and {more} more"));
    }

    for reference in new.references {
        if old.reference_named(&reference.name).is_some_and(|earlier| earlier.stored.text != reference.stored.text) {
            lines.push(format!("~ reference {:?}", reference.name));
        }
    }
    Some(lines)
}

/// Like [`diff_between`], from a version of a history to a text.
pub fn diff_since_version(
    history: &History,
    version: Version,
    schema_type: SchemaType,
    text: &str,
    references: &[NamedReference],
) -> Option<Vec<String>> {
    let old = history.stored(version)?;
    let old_form = CanonicalForm::read(old.schema_type, &old.text).ok()?;
    let new_form = CanonicalForm::read(schema_type, text).ok()?;
    diff_between(
        &DiffSide { form: &old_form, references: history.references(version) },
        &DiffSide { form: &new_form, references },
    )
}

/// Like [`diff_between`], with canonical forms that may be known already.
pub fn between_snapshots(old: &Snapshot, new: &Snapshot) -> Option<Vec<String>> {
    diff_between(
        &DiffSide { form: &*old.canonical_form()?, references: &old.references },
        &DiffSide { form: &*new.canonical_form()?, references: &new.references },
    )
}

/// Like [`diff_between`], from the latest version of a comparison to its candidate.
pub fn of_comparison(work: &ComparisonInput) -> Option<Vec<String>> {
    let latest = work.history.numbers().pop()?;
    diff_since_version(&work.history, latest, work.schema_type, &work.text, &work.references)
}

/// Whether the candidate has the text of the latest version, and other references.
pub fn changes_only_references(work: &ComparisonInput) -> Option<bool> {
    if work.history.changed_references(&work.references).is_empty() {
        return Some(false);
    }
    let latest = work.history.stored(work.history.numbers().pop()?)?;
    let form = |text| {
        CanonicalForm::read(work.schema_type, text).ok().map(|form| form.linked_with(&borrowed(&work.references)))
    };
    Some(form(&latest.text)?.has_same_text(&form(&work.text)?))
}

impl DiffSide<'_> {
    fn reference_named(&self, name: &str) -> Option<&NamedReference> {
        self.references.iter().find(|named| named.name == name)
    }

    /// Returns the elements to compare with `other`.
    ///
    /// An Avro type that only this side references is inlined, so that moving it to a file of its own is no change.
    fn comparable_content(&self, other: &DiffSide<'_>) -> Option<Content> {
        let is_moved = |reference: &&NamedReference| {
            reference.stored.schema_type == SchemaType::Avro && other.reference_named(&reference.name).is_none()
        };
        let moved: Vec<_> = self.references.iter().filter(is_moved).map(|reference| &*reference.stored.text).collect();
        if moved.is_empty() {
            return Content::of(self.form);
        }
        let inlined = inline_texts(self.form.text(), moved.into_iter())?;
        Content::of(&CanonicalForm::read(SchemaType::Avro, &inlined).ok()?)
    }
}
