//! The losses that show only with the versions before the latest: a dropped alias, a changed default that those
//! versions rely on, and a name that returns with another unit.

use std::collections::{HashMap, HashSet};

use super::formats::outline_of;
use super::outline::Field;
use super::pairing::{Pairing, Placed};
use super::units::{self, Meanings};
use crate::api::SchemaType;
use crate::codes::Code;
use crate::compat::advice::collector::Collector;
use crate::compat::advice::messages::advice;
use crate::compat::advice::model::{Advice, Change, Found, Misread};
use crate::compat::decoding::breaks::Breaks;
use crate::compat::formats::Parsed;
use crate::compat::model::direction::Direction;
use crate::schema::json_text::equal_value;

/// `change` is the one from the latest version. `earlier` has the versions before that with their names, newest first,
/// and None for one that a limit keeps from being read. It is read only as far as needed.
pub(crate) fn review_earlier_versions(
    change: &Change<'_>,
    mut earlier: impl Iterator<Item = Option<(String, Parsed)>>,
) -> Found {
    // The history of a Protobuf field is that of its number.
    let format = change.new.schema_type();
    if format == SchemaType::Protobuf || format != change.old.schema_type() {
        return Found::default();
    }
    let (new, latest) = (outline_of(change.new), outline_of(change.old));
    let mut search = Search::new(change, &Pairing::of(&new, &latest));
    let mut is_cut = false;
    while !is_cut
        && search.has_questions()
        && let Some(version) = earlier.next()
    {
        match version {
            Some((name, old)) if old.schema_type() == format => {
                let old = outline_of(&old);
                let pairing = Pairing::of(&new, &old);
                search.visit(&pairing, &name);
                is_cut = pairing.is_cut || search.found.is_exhausted();
            }
            Some(_) => {}
            None => is_cut = true,
        }
    }
    let may_miss_a_loss = is_cut && search.may_find_losses();
    search.found.into_found(may_miss_a_loss)
}

/// The open questions, by the address of a field of the new schema.
struct Search {
    /// Whether the level promises that the new schema reads every version.
    covers_all: bool,
    reads_latest: bool,
    /// The fields that the latest version lacks, and whether each has a unit.
    added: HashMap<*const Field, bool>,
    /// The names that an earlier version's aliases show a field to have had, and that it no longer answers to.
    former_names: HashMap<*const Field, HashSet<Box<str>>>,
    /// The latest version's default of each field that gets another one.
    former_defaults: HashMap<*const Field, Box<str>>,
    found: Collector<Advice>,
}

impl Search {
    fn new(change: &Change<'_>, with_latest: &Pairing<'_>) -> Search {
        let reads_latest = change.promises(Direction::Backward);
        let added = with_latest.nodes.iter().flat_map(|node| &node.added);
        let mut search = Search {
            covers_all: reads_latest && change.level.is_transitive(),
            reads_latest,
            added: added.map(|field| (address(field), field.content.has_scaled_numbers())).collect(),
            former_names: HashMap::new(),
            former_defaults: HashMap::new(),
            found: Collector::new(),
        };
        for (field, before) in with_latest.nodes.iter().flat_map(|node| &node.kept) {
            search.added.remove(&address(field));
            search.note_aliases(field, before);
            if let (true, Some(is), Some(was)) = (search.covers_all, &field.default, &before.default)
                && with_latest.format == SchemaType::Avro
                && &**is != "null"
                && !equal_value(is, was)
            {
                search.former_defaults.insert(address(field), was.clone());
            }
        }
        search
    }

    fn note_aliases(&mut self, field: &Field, before: &Field) {
        if self.covers_all && !before.aliases.is_empty() {
            let kept: HashSet<_> = field.aliases.iter().chain([&field.name]).collect();
            for alias in before.aliases.iter().filter(|alias| !kept.contains(alias)) {
                self.former_names.entry(address(field)).or_default().insert(alias.clone());
            }
        }
    }

    fn has_questions(&self) -> bool {
        !self.added.is_empty() || self.may_find_losses()
    }

    fn may_find_losses(&self) -> bool {
        !self.former_names.is_empty()
            || !self.former_defaults.is_empty()
            || self.added.values().any(|has_unit| *has_unit || self.covers_all)
    }

    fn visit(&mut self, pairing: &Pairing<'_>, version: &str) {
        for (at, node) in pairing.nodes.iter().enumerate().filter(|(_, node)| node.is_on_both_sides()) {
            for (field, before) in &node.kept {
                if self.added.remove(&address(field)).is_some() {
                    self.note_aliases(field, before);
                    self.report_return(pairing, Placed { node: at, field }, before, version);
                }
            }
            let removed: HashMap<&str, &Field> = node.removed.iter().map(|field| (&*field.name, *field)).collect();
            for field in &node.added {
                let is = Placed { node: at, field };
                let mut former_names = self.former_names.get(&address(field)).into_iter().flatten();
                if let Some(before) = former_names.find_map(|name| removed.get(&**name)) {
                    self.former_names.entry(address(field)).or_default().remove(&before.name);
                    self.found.push(dropped_alias(pairing, is, Placed { node: at, field: before }, version));
                }
                if let Some(default) = self.former_defaults.remove(&address(field)) {
                    self.found.push(changed_default(pairing, is, &default, version));
                }
            }
        }
    }

    /// `before` is the newest earlier form of a field that the latest version lacks.
    fn report_return(&mut self, pairing: &Pairing<'_>, is: Placed<'_>, before: &Field, version: &str) {
        let (kinds, old_kinds) = (is.field.content.kinds, before.content.kinds);
        let fails = kinds & old_kinds == 0 && kinds != 0 && old_kinds != 0 && self.reads_latest && !self.covers_all;
        let are_scaled = is.field.content.has_scaled_numbers() && before.content.has_scaled_numbers();
        let units = if are_scaled { units::of_types(is.field, before) } else { None };
        if (units.is_none() && !fails) || self.found.is_exhausted() {
            return;
        }
        let (subject, remedy) = (pairing.describe(is), "give the new field another name");
        let on_return = |code, message| advice(code, pairing.position_of(is), message, remedy);
        self.found.push(match units {
            Some(Meanings { was, is: unit, .. }) => {
                let message = format!(
                    "{subject} was {was} in {version}, and returns as {unit}; values of that version change meaning"
                );
                let misread = Misread::of(pairing.name_of(is), unit, Breaks::BOTH).only_for_new_changes();
                on_return(Code::LogicalTypeChanged, message).misreading(misread)
            }
            None => {
                let message =
                    format!("{subject} had another type in {version}, whose data may not be readable with this schema");
                on_return(Code::NotTransitive, message)
            }
        });
    }
}

fn address(field: &Field) -> *const Field {
    field
}

fn dropped_alias(pairing: &Pairing<'_>, is: Placed<'_>, was: Placed<'_>, version: &str) -> Advice {
    let (subject, name) = (pairing.describe(is), &was.field.name);
    let message = format!(
        "{subject} was renamed from \"{name}\", and lacks that alias; its values written with {version} are lost"
    );
    let misread = Misread::of(pairing.name_of(was), &*is.field.name, Direction::Backward).only_for_new_changes();
    let remedy = format!("add alias \"{name}\" to {subject}");
    advice(Code::RenameWithoutAlias, pairing.position_of(is), message, remedy).misreading(misread)
}

fn changed_default(pairing: &Pairing<'_>, is: Placed<'_>, was: &str, version: &str) -> Advice {
    let (subject, default) = (pairing.describe(is), is.field.default.as_deref().unwrap_or_default());
    let message = format!(
        "the default of {subject} changed from {was} to {default}; {version} lacks the field, so its records are now \
         read with {default}"
    );
    let misread = Misread::of(pairing.name_of(is), default, Direction::Backward).only_for_new_changes();
    advice(Code::DefaultChanged, pairing.position_of(is), message, format!("keep the default {was}"))
        .misreading(misread)
}
