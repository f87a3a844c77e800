//! Makes a field or a type of the new schema what it is in the old one again: what mends a difference where no smaller
//! change does.
//!
//! Whoever asks compares the outcome before telling anyone, as with [`crate::compat::hint::avro::fix::mended()`].

use std::collections::HashSet;

use super::fix::Mender;
use crate::compat::hint::model::Mended;
use crate::compat::model::element::Element;
use crate::compat::model::finding::Finding;
use crate::compat::source::avro::Source;
use crate::schema::json_text::Json;

/// What comes into question. `old_name` is what the old schema is called.
pub fn restored(new: &str, old: &str, old_name: &str, difference: &Finding) -> Vec<Mended> {
    let (Some(source), Some(before)) = (Source::read(new), Source::read(old)) else { return Vec::new() };
    let mender = Mender { text: new, source: &source, old, before: &before };
    let difference = difference.as_told();
    // A whole is mended by its part, or by the branch that it is of.
    let branch = difference.because.as_ref().and(difference.facts.writer.element());
    let parts = difference.because.iter().map(|reason| &reason.facts.subject).chain(branch);
    let subjects = parts.chain([&difference.facts.subject]).map(Element::container);
    let restored = |subject: &Element| match subject.field_name() {
        Some(_) => [mender.field_as_before(subject, old_name), mender.field_in_place(subject, old_name)],
        _ => [mender.definition_as_before(subject, old_name), None],
    };
    subjects.flat_map(|subject| restored(&subject)).flatten().collect()
}

impl Mender<'_, '_> {
    fn field_as_before(&self, subject: &Element, old_name: &str) -> Option<Mended> {
        let fields = || self.source.record_of(subject)?.get("fields");
        let is = self.source.field(subject);
        let former = is.filter(|_| self.before.field(subject).is_none()).and_then(|is| self.former(subject, is));
        if let (Some(is), Some(former)) = (is, former) {
            let text = self.put(is, self.before.field(&former)?)?;
            return Some(Mended { hint: format!("keep {former} as in {old_name}"), text });
        }
        let (hint, text) = match (is, self.before.field(subject)) {
            (Some(is), Some(was)) => (format!("keep {subject} as in {old_name}"), self.put(is, was)?),
            (None, Some(was)) => (format!("keep {subject}"), self.add_item(fields()?, &self.old[was.span()])?),
            (Some(is), None) => {
                let text = self.without_items(fields()?, |field| field.span() == is.span())?;
                (format!("leave {subject} out"), text)
            }
            (None, None) => return None,
        };
        Some(Mended { hint, text })
    }

    /// Where one field went and one came, which may be a rename and more: the old one in the place of the new one.
    fn field_in_place(&self, subject: &Element, old_name: &str) -> Option<Mended> {
        let new = self.source.record_of(subject)?.get("fields")?.as_list()?;
        let old = self.before.record_of(subject)?.get("fields")?.as_list()?;
        let (is, was) = (only_one_not_in(old, new)?, only_one_not_in(new, old)?);
        let hint = format!("keep {} as in {old_name} in place of {}", was.get_text("name")?, is.get_text("name")?);
        Some(Mended { hint, text: self.put(is, was)? })
    }

    /// What a field was called by one of its aliases.
    fn former(&self, subject: &Element, field: &Json<'_>) -> Option<Element> {
        let record = subject.parent();
        let mut aliases = field.get("aliases")?.as_list()?.iter().filter_map(Json::as_text);
        aliases
            .find_map(|alias| Some(Element::field(alias, record)).filter(|former| self.before.field(former).is_some()))
    }

    /// A type, unless it is all that there is.
    fn definition_as_before(&self, subject: &Element, old_name: &str) -> Option<Mended> {
        let is = self.source.type_of(subject).filter(|is| is.span() != self.source.json.span())?;
        let text = self.put(is, self.before.type_of(subject)?)?;
        Some(Mended { hint: format!("keep {subject} as in {old_name}"), text })
    }

    fn put(&self, is: &Json<'_>, was: &Json<'_>) -> Option<String> {
        self.replaced(is.span(), &self.old[was.span()])
    }
}

/// The only one of `fields` whose name none of `others` has.
fn only_one_not_in<'f, 't>(others: &[Json<'_>], fields: &'f [Json<'t>]) -> Option<&'f Json<'t>> {
    let names: HashSet<Option<&str>> = others.iter().map(|other| other.get_text("name")).collect();
    let mut loose = fields.iter().filter(|field| !names.contains(&field.get_text("name")));
    loose.next().filter(|_| loose.next().is_none())
}
