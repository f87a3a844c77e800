//! Reverts an Avro field or type to its old definition, for findings that have no smaller fix.
//!
//! Callers must verify the result before suggesting it.

use std::collections::HashSet;

use super::fix::SchemaEditor;
use crate::compat::hint::model::Fix;
use crate::compat::model::element::Element;
use crate::compat::model::finding::Finding;
use crate::compat::source::avro::Source;
use crate::schema::json_text::Json;

/// Returns candidate reverts. `old_name` is the display name of the old schema.
pub fn reverts(new: &str, old: &str, old_name: &str, difference: &Finding) -> Vec<Fix> {
    let (Some(source), Some(before)) = (Source::read(new), Source::read(old)) else { return Vec::new() };
    let editor = SchemaEditor { text: new, source: &source, old, before: &before };
    let difference = difference.reported();
    // Try the underlying cause first, then its branch, then the element itself.
    let branch = difference.because.as_ref().and(difference.facts.writer.element());
    let parts = difference.because.iter().map(|reason| &reason.facts.subject).chain(branch);
    let subjects = parts.chain([&difference.facts.subject]).map(Element::container);
    let reverts = |subject: &Element| match subject.field_name() {
        Some(_) => [editor.revert_field(subject, old_name), editor.revert_replaced_field(subject, old_name)],
        _ => [editor.revert_definition(subject, old_name), None],
    };
    subjects.flat_map(|subject| reverts(&subject)).flatten().collect()
}

impl SchemaEditor<'_, '_> {
    fn revert_field(&self, subject: &Element, old_name: &str) -> Option<Fix> {
        let fields = || self.source.record_of(subject)?.get("fields");
        let is = self.source.field(subject);
        let former = is.filter(|_| self.before.field(subject).is_none()).and_then(|is| self.former(subject, is));
        if let (Some(is), Some(former)) = (is, former) {
            let text = self.replace_with_old(is, self.before.field(&former)?)?;
            return Some(Fix { hint: format!("revert {former} to {old_name}"), text });
        }
        let (hint, text) = match (is, self.before.field(subject)) {
            (Some(is), Some(was)) => (format!("revert {subject} to {old_name}"), self.replace_with_old(is, was)?),
            (None, Some(was)) => (format!("keep {subject}"), self.add_item(fields()?, &self.old[was.span()])?),
            (Some(is), None) => {
                let text = self.without_items(fields()?, |field| field.span() == is.span())?;
                (format!("remove {subject}"), text)
            }
            (None, None) => return None,
        };
        Some(Fix { hint, text })
    }

    /// Replaces the only added field with the only removed one, which undoes a rename combined with other changes.
    fn revert_replaced_field(&self, subject: &Element, old_name: &str) -> Option<Fix> {
        let new = self.source.record_of(subject)?.get("fields")?.as_list()?;
        let old = self.before.record_of(subject)?.get("fields")?.as_list()?;
        let (is, was) = (only_one_not_in(old, new)?, only_one_not_in(new, old)?);
        let hint = format!(
            "replace field \"{}\" with field \"{}\" from {old_name}",
            is.get_text("name")?,
            was.get_text("name")?
        );
        Some(Fix { hint, text: self.replace_with_old(is, was)? })
    }

    /// Finds the old field that one of this field's aliases names.
    fn former(&self, subject: &Element, field: &Json<'_>) -> Option<Element> {
        let record = subject.parent();
        let mut aliases = field.get("aliases")?.as_list()?.iter().filter_map(Json::as_text);
        aliases
            .find_map(|alias| Some(Element::field(alias, record)).filter(|former| self.before.field(former).is_some()))
    }

    /// Reverts a type definition, unless it is the root.
    fn revert_definition(&self, subject: &Element, old_name: &str) -> Option<Fix> {
        let is = self.source.type_of(subject).filter(|is| is.span() != self.source.json.span())?;
        let text = self.replace_with_old(is, self.before.type_of(subject)?)?;
        Some(Fix { hint: format!("revert {subject} to {old_name}"), text })
    }

    fn replace_with_old(&self, is: &Json<'_>, was: &Json<'_>) -> Option<String> {
        self.replaced(is.span(), &self.old[was.span()])
    }
}

/// Returns the field whose name is not in `others`, if there is exactly one.
fn only_one_not_in<'f, 't>(others: &[Json<'_>], fields: &'f [Json<'t>]) -> Option<&'f Json<'t>> {
    let names: HashSet<Option<&str>> = others.iter().map(|other| other.get_text("name")).collect();
    let mut loose = fields.iter().filter(|field| !names.contains(&field.get_text("name")));
    loose.next().filter(|_| loose.next().is_none())
}
