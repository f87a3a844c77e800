//! Detects a frozen subject: one whose history lets no new version pass a transitive level. It has no false positives,
//! but may miss cases.

use super::common_writer;
use super::conflict::Conflict;
use super::messages::advice;
use super::model::Advice;
use super::pairs::Pairs;
use crate::api::Level;
use crate::codes::Code;
use crate::compat::formats::Parsed;
use crate::compat::model::element::Element;
use crate::compat::model::finding::Finding;
use crate::compat::model::profile::{Policy, Profile};
use crate::compat::model::rule::{Rule, json, protobuf};
use crate::compat::verdicts::Past;

/// The maximum number of versions examined, newest first.
const MAX_VERSIONS: usize = 200;

/// Finds two live versions that no schema can be compatible with at once.
pub fn frozen(level: Level, history: &[Past], profile: &Profile, policy: Policy) -> Option<Advice> {
    if !level.is_transitive() {
        return None;
    }
    let mut versions: Vec<&Past> = history.iter().filter(|past| past.schema.is_ok()).collect();
    versions.sort_by_key(|past| std::cmp::Reverse(past.version));
    versions.truncate(MAX_VERSIONS);
    let (newest, oldest) = (*versions.first()?, *versions.last()?);
    let mut compared = Pairs::new(profile, policy);
    let pairs = [newest, oldest].into_iter().flat_map(|one| versions.iter().map(move |other| (*other, one)));
    pairs.filter(|(older, newer)| older.version < newer.version).find_map(|(older, newer)| {
        let (old, new) = (older.schema.as_ref().ok()?, newer.schema.as_ref().ok()?);
        let found = conflict(level, &mut compared, old, new)?;
        let (old, new) = (format!("version {}", older.version), format!("version {}", newer.version));
        let why = found.describe(&old, &new);
        let message = format!(
            "no schema can pass {level}, because it would have to be compatible with both {old} and {new}: {why}"
        );
        let remedy =
            format!("set {}, delete a version that is no longer used, or move to a new subject", level.of_latest());
        Some(advice(Code::SubjectFrozen, "", message, remedy))
    })
}

fn conflict(level: Level, pairs: &mut Pairs<'_>, old: &Parsed, new: &Parsed) -> Option<Conflict> {
    if std::mem::discriminant(old) != std::mem::discriminant(new) {
        let word = |of: &Parsed| of.schema_type().to_string();
        return Some(Conflict { subject: "the schema type".to_owned(), old: word(old), new: word(new) });
    }
    if let (Parsed::Avro(old), Parsed::Avro(new)) = (old, new) {
        return if level == Level::BackwardTransitive { None } else { common_writer::conflict(old, new) };
    }
    let by_new = pairs.broken(new, old).find_map(|one| leaves_no_room(level, &one).map(|one| one.conflict_in_new()));
    by_new
        .or_else(|| pairs.broken(old, new).find_map(|one| leaves_no_room(level, &one).map(|one| one.conflict_in_old())))
}

/// A difference between two versions that prevents any schema from being compatible with both.
struct NoRoom<'d> {
    subject: &'d Element,
    reader: &'d str,
    writer: &'d str,
}

impl NoRoom<'_> {
    fn conflict_in_new(&self) -> Conflict {
        Conflict { subject: self.subject.to_string(), old: self.writer.to_owned(), new: self.reader.to_owned() }
    }

    fn conflict_in_old(&self) -> Conflict {
        Conflict { subject: self.subject.to_string(), old: self.reader.to_owned(), new: self.writer.to_owned() }
    }
}

fn leaves_no_room(level: Level, difference: &Finding) -> Option<NoRoom<'_>> {
    let (subject, reader, writer) = (&difference.facts.subject, &difference.facts.reader, &difference.facts.writer);
    let is_full = level == Level::FullTransitive;
    match difference.rule {
        // A schema has only one package, so it cannot match both versions.
        Rule::Protobuf(protobuf::Rule::PackageChanged) => {
            Some(NoRoom { subject, reader: package(reader.literal()), writer: package(writer.literal()) })
        }
        // Under FULL, the message would have to be both present and absent.
        Rule::Protobuf(protobuf::Rule::MessageRemoved) if is_full => {
            Some(NoRoom { subject, reader: "", writer: "there" })
        }
        // Under FULL, the root would need two different types at once.
        Rule::Json(json::Rule::TypeChanged) if is_full && difference.path == "#/" => {
            Some(NoRoom { subject, reader: reader.json_type()?, writer: writer.json_type()? })
        }
        _ => None,
    }
}

fn package(name: &str) -> &str {
    if name.is_empty() { "none" } else { name }
}
