//! Advice on groups and extensions, which the registry does not compare.

use std::collections::HashMap;

use super::fields::{singular_readers, state_of};
use super::{Adviser, Slot};
use crate::codes::Code;
use crate::compat::advice::model::Misread;
use crate::compat::decoding::breaks::Breaks;
use crate::compat::decoding::protobuf::types::ResolvedType;
use crate::schema::protobuf::{Field, Group, Label};

impl Adviser<'_> {
    /// Compares two members with the same number, at least one of which is a group.
    pub(super) fn compare_groups(&mut self, path: &str, message: &str, new: &Slot<'_>, old: &Slot<'_>) {
        match (new, old) {
            (Slot::Group(after), Slot::Group(before)) => {
                self.group_labels(path, message, after, before);
                let before: HashMap<i32, &Field> = before.fields.iter().map(|field| (field.number, field)).collect();
                for field in &after.fields {
                    let Some(before) = before.get(&field.number) else { continue };
                    if self.charge_name(path, message) {
                        return;
                    }
                    let subject = format!("field \"{}\" of group \"{message}.{}\"", field.name, after.name);
                    let parent = format!("{message}.{}", after.name);
                    self.compare_unchecked_field(format!("{path}/{}", field.number), &subject, &parent, field, before);
                }
            }
            _ => {
                let state = if let Slot::Field { field, .. } = new { state_of(field) } else { "group".to_owned() };
                let misread = Some(Misread::of(format!("{message}.{}", new.name()), state, Breaks::BOTH));
                let describe = |slot: &Slot<'_>| match slot {
                    Slot::Group(group) => format!("group \"{}\"", group.name),
                    Slot::Field { field, .. } => format!("field \"{}\"", field.name),
                };
                let message = format!(
                    "number {} of message \"{message}\" changed from {} to {}; the registry does not compare \
                     groups, but values written with {} cannot be read",
                    new.number(),
                    describe(old),
                    describe(new),
                    self.version
                );
                let remedy = format!("give \"{}\" an unused number", new.name());
                self.breaks = Breaks::BOTH;
                self.report_misread(Code::NotCompared, path.to_owned(), message, remedy, misread);
            }
        }
    }

    fn group_labels(&mut self, path: &str, message: &str, new: &Group, old: &Group) {
        let is_repeated = |group: &Group| group.label == Some(Label::Repeated);
        if is_repeated(new) == is_repeated(old) {
            return;
        }
        let word = |group: &Group| if is_repeated(group) { "repeated" } else { "singular" };
        let direction = singular_readers(is_repeated(new));
        let misread = Some(Misread::of(format!("{message}.{}", new.name), word(new), direction));
        self.breaks.add(direction.into());
        let message = format!(
            "group \"{message}.{}\" changed from {} to {} since {}, which the registry does not check",
            new.name,
            word(old),
            word(new),
            self.version
        );
        self.report_misread(Code::NotCompared, path.to_owned(), message, format!("keep it {}", word(old)), misread);
    }

    /// Compares extension fields with the same number and extended message.
    pub(super) fn compare_extensions(&mut self) {
        let (new, old) = (self.new.main(), self.old.main());
        let before: HashMap<(&str, i32), &Field> = old
            .extensions
            .iter()
            .map(|one| ((strip_leading_dot(&one.extended), one.field.number), &one.field))
            .collect();
        for one in &new.extensions {
            let Some(before) = before.get(&(strip_leading_dot(&one.extended), one.field.number)) else { continue };
            if self.charge_name(&one.extended, &one.extended) {
                return;
            }
            let subject = format!("extension \"{}\" of \"{}\"", one.field.name, one.extended);
            self.compare_unchecked_field(
                format!("#/{}/{}", strip_leading_dot(&one.extended), one.field.number),
                &subject,
                strip_leading_dot(&one.extended),
                &one.field,
                before,
            );
        }
    }

    /// Reports a change of type or cardinality in a field that the registry skips.
    fn compare_unchecked_field(&mut self, path: String, subject: &str, parent: &str, new: &Field, old: &Field) {
        let misread = |readers: Breaks| Misread::of(format!("{parent}.{}", new.name), state_of(new), readers);
        let (is, was) = (ResolvedType::of(&new.field_type, self.new), ResolvedType::of(&old.field_type, self.old));
        let is_repeated = |field: &Field| field.label == Some(Label::Repeated);
        // Messages are compared by name, and unresolved types by spelling.
        let is_same_name = match (&is, &was) {
            (ResolvedType::Message(new), ResolvedType::Message(old)) => may_name_one_type(new, old),
            _ => true,
        };
        let same_type = is.is_wire_compatible(&was) && is_same_name;
        if same_type {
            if is_repeated(new) != is_repeated(old) {
                let (message, remedy) = self.cardinality_message(subject, new, old);
                let misread = misread(singular_readers(is_repeated(new)).into());
                self.report_misread(Code::NotCompared, path, message, remedy, Some(misread));
            }
            return;
        }
        self.breaks = Breaks::BOTH;
        let describe = |field: &Field, resolved: &ResolvedType<'_>| {
            format!("{}{}", if is_repeated(field) { "repeated " } else { "" }, resolved.describe())
        };
        // Differently named messages may still have the same fields.
        let is_certain = !matches!((&is, &was), (ResolvedType::Message(_), ResolvedType::Message(_)));
        let verb = if is_certain { "is" } else { "may be" };
        let message = format!(
            "{subject} changed from {} to {}, which the registry does not check; data written with {} {verb} \
             misread",
            describe(old, &was),
            describe(new, &is),
            self.version
        );
        let remedy =
            format!("keep type {} and add a field with an unused number for the new type", describe(old, &was));
        self.report_misread(Code::NotCompared, path, message, remedy, is_certain.then(|| misread(Breaks::BOTH)));
    }
}

/// Normalization writes `Rules` as `.shop.Rules`, and the type of an extension is not resolved.
fn may_name_one_type(one: &str, other: &str) -> bool {
    let qualifies = |full: &str, short: &str| full.starts_with('.') && full.ends_with(&format!(".{short}"));
    one == other || qualifies(one, other) || qualifies(other, one)
}

/// Strips the leading dot of a fully qualified name.
fn strip_leading_dot(name: &str) -> &str {
    name.trim_start_matches('.')
}
