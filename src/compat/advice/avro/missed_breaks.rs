//! Reports Avro changes that the registry accepts but that break reads in Java.
//!
//! The registry's checker ignores namespaces, considers each alias in isolation and caches assumed results.

use std::collections::HashSet;

use super::misread::{name_at, name_of_field};
use crate::codes::Code;
use crate::compat::advice::collector::Collector;
use crate::compat::advice::messages::advice;
use crate::compat::advice::model::{Advice, Change, Found, Misread};
use crate::compat::check::avro::findings::{Findings, RawFinding};
use crate::compat::decoding::avro::resolution::{ReadProblem, ReadProblemKind, Resolution, resolve};
use crate::compat::explain::avro::{describe, element};
use crate::compat::formats;
use crate::compat::model::budget::Budget;
use crate::compat::model::direction::Direction;
use crate::compat::model::element::Element;
use crate::compat::model::finding::Finding;
use crate::compat::model::finding_id::FindingId;
use crate::schema::avro::{Clash, Kind, Library, Name, Record, Schema, TypeId};

/// Returns advice for the problems in reading `writer` data with `reader`.
pub(in crate::compat::advice) fn find_missed_breaks(
    change: &Change<'_>,
    direction: Direction,
    (reader, writer): (&Schema, &Schema),
) -> Found {
    let any_branch = change.profile.avro.is_none_or(|rules| rules.parsing.library != Library::Java1_11);
    let resolved = resolve(reader, writer, any_branch);
    let (old, budget) = (change.old_name, Budget::default());
    let mut reporter = BreakReporter { direction, old, reader, writer, budget };
    let Resolution { problems: troubles, paths: places } = match resolved {
        Ok(Some(resolved)) => resolved,
        Ok(None) => return Found::cut(),
        Err(clash) => return Collector::of(reporter.clash(clash)).into_found(false),
    };
    let mut reported = HashSet::new();
    let all = troubles.into_iter().filter_map(|found| reporter.report(found, &places));
    Collector::of(all.filter(|advice| reported.insert(advice.id()))).into_found(false)
}

/// Renders the read problems of one direction as advice.
struct BreakReporter<'c> {
    direction: Direction,
    /// Display name of the old schema.
    old: &'c str,
    reader: &'c Schema,
    writer: &'c Schema,
    budget: Budget,
}

/// A message, and the remedy that applies when the new schema is the reader.
type MessageAndRemedy = (String, String);

impl BreakReporter<'_> {
    fn report(&mut self, found: ReadProblem, places: &Findings) -> Option<Advice> {
        let ReadProblem { place, reader, writer, problem: failure } = found;
        let steps = places.steps(place);
        let path = |field: Option<usize>| describe::path(&steps, field.map(|at| format!("fields/{at}")));
        let mut field = match (&failure, self.record(reader)) {
            (ReadProblemKind::FieldCaptured { at, .. } | ReadProblemKind::AliasIgnored { at, .. }, Some(record)) => {
                name_of_field(record, &record.fields[*at])
            }
            _ => name_at(self.reader, &steps),
        };
        let new = if self.direction == Direction::Backward { (self.reader, reader) } else { (self.writer, writer) };
        let state = new.0.kind(new.1).branch_name().to_owned();
        let advice = match failure {
            ReadProblemKind::Violation(breach) => {
                let finding = RawFinding { breach, place, reader, writer };
                let found = describe::difference(self.reader, self.writer, places, &finding, &mut self.budget);
                if let (Some(name), Some(record)) = (found.facts.subject.field_name(), self.record(reader))
                    && let Some(own) = record.field(name)
                {
                    field = name_of_field(record, own);
                }
                self.difference(found)
            }
            ReadProblemKind::FieldCaptured { at, was, by } => {
                self.alias_advice(path(Some(at)), self.field_captured(self.record(reader)?, at, &was, &by)?)
            }
            ReadProblemKind::AliasIgnored { at, was } => {
                let (written, _) = self.writer.kind(writer).names()?;
                self.alias_advice(path(Some(at)), self.alias_ignored(self.record(reader)?, at, &was, written))
            }
            ReadProblemKind::TypeCaptured { by } => self.alias_advice(path(None), self.type_captured(writer, &by)?),
        };
        Some(advice.misreading(Misread::of(field, state, self.direction)))
    }

    fn difference(&self, found: Finding) -> Advice {
        let what = formats::render_against(&found, self.direction, self.old);
        let keep = || format!("revert {} to its definition in {}", found.facts.subject, self.old);
        let remedy = crate::compat::hint::avro::messages::remedy(&found, self.direction).unwrap_or_else(keep);
        let id = FindingId::of_violation(&found, self.direction);
        advised(found.path, &what, remedy).about(id)
    }

    /// Builds advice for a problem caused by the reader's aliases. An old schema cannot be edited, so the forward
    /// remedy is to upgrade.
    fn alias_advice(&self, path: String, (what, remedy): MessageAndRemedy) -> Advice {
        let remedy = match self.direction {
            Direction::Backward => remedy,
            Direction::Forward => "upgrade all readers before writing with this schema".to_owned(),
        };
        // The field that is misread says which one it is.
        advised(path, &what, remedy).about(FindingId::of(&[&(self.direction == Direction::Backward)]))
    }

    /// Describes a field whose data another field captures through an alias.
    fn field_captured(&self, record: &Record, at: usize, was: &str, by: &str) -> Option<MessageAndRemedy> {
        let field = &record.fields[at];
        let subject = element::of_field(self.reader, field, record);
        let captor = record.field(by)?;
        let alias = captor.aliases.iter().find(|alias| ***alias == *was).map_or(&*field.name, |alias| alias);
        let what = format!(
            "field \"{was}\" of {} is read as field \"{by}\" because of alias \"{alias}\", and {}",
            self.writer_name(),
            self.missing_data_effect(&subject, field.default.as_deref())
        );
        let and = if captor.default.is_none() { " and give it a default" } else { "" };
        Some((what, format!("remove alias \"{alias}\" from field \"{by}\"{and}")))
    }

    /// Describes an ignored field alias. Field aliases apply only if the record keeps its name or has an alias for it.
    fn alias_ignored(&self, record: &Record, at: usize, was: &str, written: &Name) -> MessageAndRemedy {
        let field = &record.fields[at];
        let subject = element::of_field(self.reader, field, record);
        let what = format!(
            "alias \"{was}\" of {subject} is ignored because record \"{}\" has no alias \"{written}\", and {}",
            record.name,
            self.missing_data_effect(&subject, field.default.as_deref())
        );
        let remedy = match self.reader.named(written.full()) {
            Some(_) => format!("rename {subject} back to \"{was}\""),
            None => format!("add alias \"{written}\" to record \"{}\"", record.name),
        };
        (what, remedy)
    }

    fn type_captured(&self, written: TypeId, by: &Name) -> Option<MessageAndRemedy> {
        let (was, _) = self.writer.kind(written).names()?;
        let word = self.writer.kind(written).word();
        let what =
            format!("{word} \"{was}\" of {} is read as {word} \"{by}\" because of alias \"{was}\"", self.writer_name());
        Some((what, format!("remove alias \"{was}\" from {word} \"{by}\"")))
    }

    /// Reports an alias conflict, which fails before any data is read.
    fn clash(&self, clash: Clash) -> Option<Advice> {
        let (writer, aliases) = (self.writer_name(), format!("aliases in {}", self.reader_name()));
        let (Clash::Fields(id, at) | Clash::Branches(id, at) | Clash::Default(id, at)) = clash;
        let field = match self.writer.kind(id) {
            Kind::Record(record) => name_of_field(record, &record.fields[at]),
            Kind::Union(branches) => self.writer.kind(*branches.get(at)?).branch_name().to_owned(),
            _ => return None,
        };
        let (what, remedy) = match clash {
            Clash::Fields(id, at) => {
                let Kind::Record(record) = self.writer.kind(id) else { return None };
                let subject = element::of_field(self.writer, &record.fields[at], record);
                (
                    format!("{aliases} make {subject} of {writer} collide with another field"),
                    format!("keep the field names that record \"{}\" has in {}", record.name, self.old),
                )
            }
            Clash::Branches(id, at) => {
                let Kind::Union(branches) = self.writer.kind(id) else { return None };
                let kind = self.writer.kind(*branches.get(at)?);
                let subject = format!("{} \"{}\"", kind.word(), kind.names()?.0);
                (
                    format!("{aliases} make {subject} of {writer} collide with another union branch"),
                    format!("remove the alias and keep {subject} as a separate branch"),
                )
            }
            Clash::Default(id, at) => {
                let Kind::Record(record) = self.writer.kind(id) else { return None };
                let field = &record.fields[at];
                let subject = element::of_field(self.writer, field, record);
                let default = field.default.as_deref().unwrap_or_default();
                (
                    format!("{aliases} invalidate the default {default} of {subject} in {writer}"),
                    format!("revert {subject} to its definition in {}, including nested names", self.old),
                )
            }
        };
        let advice = self.alias_advice(String::new(), (format!("{what}, {}", self.unreadable_clause()), remedy));
        Some(advice.misreading(Misread::of(field, "conflict", self.direction)))
    }

    fn record(&self, id: TypeId) -> Option<&Record> {
        match self.reader.kind(id) {
            Kind::Record(record) => Some(record),
            _ => None,
        }
    }

    /// Describes the consequence for a field that receives no data.
    fn missing_data_effect(&self, subject: &Element, default: Option<&str>) -> String {
        match default {
            Some(default) => format!("{subject} falls back to its default {default}"),
            None => format!("{subject} has no default, {}", self.unreadable_clause()),
        }
    }

    fn unreadable_clause(&self) -> String {
        match self.direction {
            Direction::Backward => format!("so data written with {} cannot be read", self.old),
            Direction::Forward => format!("so readers using {} cannot read new data", self.old),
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
    let message = format!("the registry accepts this schema because its check misses this case, but {what}");
    advice(Code::AcceptedThoughUnreadable, path, message, remedy)
}
