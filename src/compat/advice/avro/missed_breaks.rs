//! Where the registry takes a change though data is not read as it was written: its checker looks at names without their
//! namespaces and at each alias alone, and remembers what it only assumed. Java's library reads otherwise.

use std::collections::HashSet;

use super::resolution::{Found, Resolved, Trouble, resolve};
use crate::compat::advice::code::Code;
use crate::compat::advice::messages::advice;
use crate::compat::advice::model::{Advice, Change};
use crate::compat::check::avro::findings::{Findings, RawFinding};
use crate::compat::explain::avro::{describe, element};
use crate::compat::formats;
use crate::compat::model::budget::Effort;
use crate::compat::model::direction::Direction;
use crate::compat::model::element::Element;
use crate::compat::model::finding::Finding;
use crate::schema::avro::{Clash, Kind, Library, Name, Record, Schema, TypeId};

/// The first `most` things that a reader does not get from what a writer wrote.
pub(in crate::compat::advice) fn unreadable(
    change: &Change<'_>,
    direction: Direction,
    (reader, writer): (&Schema, &Schema),
    most: usize,
) -> Vec<Advice> {
    let any_branch = change.profile.avro.is_none_or(|rules| rules.parsing.library != Library::Java1_11);
    let resolved = resolve(reader, writer, any_branch);
    let (old, effort) = (change.old_name, Effort::default());
    let mut teller = Teller { direction, old, reader, writer, effort };
    let Resolved { troubles, places } = match resolved {
        Ok(Some(resolved)) => resolved,
        Ok(None) => return Vec::new(),
        Err(clash) => return teller.clash(clash).into_iter().collect(),
    };
    let mut told = HashSet::new();
    let all = troubles.into_iter().filter_map(|found| teller.tell(found, &places));
    all.filter(|advice| told.insert(advice.message.clone())).take(most).collect()
}

/// Puts in words what is not read, and by whom.
struct Teller<'c> {
    direction: Direction,
    /// What the older schema is called.
    old: &'c str,
    reader: &'c Schema,
    writer: &'c Schema,
    effort: Effort,
}

/// What is the case, and what would mend it in the new schema if that is the reader.
type Told = (String, String);

impl Teller<'_> {
    fn tell(&mut self, found: Found, places: &Findings) -> Option<Advice> {
        let Found { place, reader, writer, trouble } = found;
        let steps = places.steps(place);
        let path = |field: Option<usize>| describe::path(&steps, field.map(|at| format!("fields/{at}")));
        Some(match trouble {
            Trouble::Breach(breach) => {
                let finding = RawFinding { breach, place, reader, writer };
                let found = describe::difference(self.reader, self.writer, places, &finding, &mut self.effort);
                self.difference(found)
            }
            Trouble::FieldTaken { at, was, by } => {
                self.advised(path(Some(at)), self.field_taken(self.record(reader)?, at, &was, &by)?)
            }
            Trouble::AliasUnseen { at, was } => {
                let (written, _) = self.writer.kind(writer).names()?;
                self.advised(path(Some(at)), self.alias_unseen(self.record(reader)?, at, &was, written))
            }
            Trouble::TypeTaken { by } => self.advised(path(None), self.type_taken(writer, &by)?),
        })
    }

    fn difference(&self, found: Finding) -> Advice {
        let what = formats::sentence_about(&found, self.direction, self.old);
        let keep = || format!("keep {} as it is in {}", &found.facts.subject, self.old);
        let remedy = crate::compat::hint::avro::messages::remedy(&found, self.direction).unwrap_or_else(keep);
        advised(found.path, &what, remedy)
    }

    /// What is mended by the reader's aliases: nobody changes those of an old schema.
    fn advised(&self, path: String, (what, remedy): Told) -> Advice {
        let remedy = match self.direction {
            Direction::Backward => remedy,
            Direction::Forward => "upgrade every reader before anything is written with this schema".to_owned(),
        };
        advised(path, &what, remedy)
    }

    /// Another field has the name of what it should read as an alias.
    fn field_taken(&self, record: &Record, at: usize, was: &str, by: &str) -> Option<Told> {
        let field = &record.fields[at];
        let subject = element::of_field(self.reader, field, record);
        let taker = record.field(by)?;
        let alias = taker.aliases.iter().find(|alias| ***alias == *was).map_or(&*field.name, |alias| alias);
        let what = format!(
            "what {} wrote as {was} is read as field {by}, which has the alias {alias}, and {}",
            self.writer_name(),
            self.left(&subject, field.default.as_deref())
        );
        let and = if taker.default.is_none() { " and give it a default" } else { "" };
        Some((what, format!("take the alias {alias} off field {by}{and}")))
    }

    /// Aliases of fields count where the record has its old name, or an alias for it.
    fn alias_unseen(&self, record: &Record, at: usize, was: &str, written: &Name) -> Told {
        let field = &record.fields[at];
        let subject = element::of_field(self.reader, field, record);
        let what = format!(
            "the alias {was} of {subject} does not count while record {} has no alias {written}, and {}",
            record.name,
            self.left(&subject, field.default.as_deref())
        );
        let remedy = match self.reader.named(written.full()) {
            Some(_) => format!("keep the name {was} of {subject}"),
            None => format!("give record {} the alias {written}", record.name),
        };
        (what, remedy)
    }

    fn type_taken(&self, written: TypeId, by: &Name) -> Option<Told> {
        let (was, _) = self.writer.kind(written).names()?;
        let word = self.writer.kind(written).word();
        let what = format!(
            "{word} {was} of {} is read as {word} {by}, which has the alias {was}, and not as {word} {was}",
            self.writer_name()
        );
        Some((what, format!("take the alias {was} off {word} {by}")))
    }

    /// Before anything is read.
    fn clash(&self, clash: Clash) -> Option<Advice> {
        let (writer, aliases) = (self.writer_name(), format!("aliases of {}", self.reader_name()));
        let (what, remedy) = match clash {
            Clash::Fields(id, at) => {
                let Kind::Record(record) = self.writer.kind(id) else { return None };
                let subject = element::of_field(self.writer, &record.fields[at], record);
                (
                    format!("{aliases} give {subject} of {writer} the name of another field"),
                    format!("keep the names of the fields of record {} as in {}", record.name, self.old),
                )
            }
            Clash::Branches(id, at) => {
                let Kind::Union(branches) = self.writer.kind(id) else { return None };
                let kind = self.writer.kind(*branches.get(at)?);
                let subject = format!("{} {}", kind.word(), kind.names()?.0);
                (
                    format!("{aliases} give {subject} of {writer} the name of another branch of its union"),
                    format!("keep {subject} beside the other one, without the alias"),
                )
            }
            Clash::Default(id, at) => {
                let Kind::Record(record) = self.writer.kind(id) else { return None };
                let field = &record.fields[at];
                let subject = element::of_field(self.writer, field, record);
                let default = field.default.as_deref().unwrap_or_default();
                (
                    format!("with {aliases} the default {default} of {subject} in {writer} is no value of its type"),
                    format!("keep {subject} as it is in {}, and all names in it", self.old),
                )
            }
        };
        Some(self.advised(String::new(), (format!("{what}, {}", self.nothing_is_read()), remedy)))
    }

    fn record(&self, id: TypeId) -> Option<&Record> {
        match self.reader.kind(id) {
            Kind::Record(record) => Some(record),
            _ => None,
        }
    }

    /// What becomes of a field that finds no data.
    fn left(&self, subject: &Element, default: Option<&str>) -> String {
        match default {
            Some(default) => format!("{subject} has only its default {default}"),
            None => format!("{subject} has no default, {}", self.nothing_is_read()),
        }
    }

    fn nothing_is_read(&self) -> String {
        match self.direction {
            Direction::Backward => format!("so data written with {} cannot be read", self.old),
            Direction::Forward => format!("so readers with {} cannot read new data", self.old),
        }
    }

    fn writer_name(&self) -> &str {
        if self.direction == Direction::Backward { self.old } else { "this schema" }
    }

    fn reader_name(&self) -> &str {
        if self.direction == Direction::Backward { "this schema" } else { self.old }
    }
}

fn advised(path: String, what: &str, remedy: String) -> Advice {
    let message = format!("the registry takes this schema, because its checker does not look here, but {what}");
    advice(Code::AcceptedThoughUnreadable, path, message, remedy)
}
