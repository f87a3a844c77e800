//! What the ids of a registry or a backup stand for.

use std::collections::BTreeSet;
use std::fmt;
use std::io::Read;
use std::path::Path;

use flate2::read::GzDecoder;
use serde_json::Value;

use super::texts;
use crate::fixture::plain::Plain;

pub type Id = i64;

/// What a consumer decodes with: the number of a text, and that of the text that its reference resolves to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Meaning {
    pub text: u32,
    pub referenced: Option<u32>,
}

/// An id, and the schema that it stands for.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Binding {
    pub id: Id,
    pub meaning: Meaning,
}

#[derive(Clone, PartialEq)]
pub struct Version {
    pub subject: String,
    pub number: i64,
    pub binding: Binding,
    pub is_deleted: bool,
}

#[derive(Clone, Default, PartialEq)]
pub struct Contents {
    /// In the order of their ids, without placeholders.
    pub versions: Vec<Version>,
    /// The highest id that the registry can show to have issued.
    pub highest_id: Id,
}

impl Contents {
    pub async fn of_registry(registry: &Plain) -> Contents {
        let listing = registry.get("/schemas?deleted=true").await;
        let entries = listing.as_array().expect("a list of versions");
        let mut contents = Contents::of(entries);
        if let Some(entry) = entries.first() {
            let answer = registry.get(&format!("/schemas/ids/{}?fetchMaxId=true", entry["id"])).await;
            contents.highest_id = answer["maxId"].as_i64().expect("Confluent reports its highest id");
        }
        contents
    }

    /// None if the backup has been pruned.
    pub fn of_backup(file: &Path) -> Option<Contents> {
        let mut text = String::new();
        GzDecoder::new(std::fs::File::open(file).ok()?).read_to_string(&mut text).expect("a backup is gzip");
        let lines = text.lines().map(|line| line.parse::<Value>().expect("a backup is JSON lines"));
        Some(Contents::of(&lines.filter(|line| line["type"] == "version").collect::<Vec<_>>()))
    }

    fn of(entries: &[Value]) -> Contents {
        let text_of = |entry: &Value| texts::number_of(entry["schema"].as_str()?);
        let resolve = |reference: &Value| {
            let is_target =
                |it: &&Value| it["subject"] == reference["subject"] && it["version"] == reference["version"];
            entries.iter().find(is_target).and_then(text_of)
        };
        let version = |entry: &Value| {
            let meaning = Meaning { text: text_of(entry)?, referenced: resolve(&entry["references"][0]) };
            Some(Version {
                subject: entry["subject"].as_str()?.to_owned(),
                number: entry["version"].as_i64()?,
                binding: Binding { id: entry["id"].as_i64()?, meaning },
                is_deleted: entry["deleted"] == true,
            })
        };
        let mut versions: Vec<_> = entries.iter().filter_map(version).collect();
        versions.sort_by_key(|it| (it.binding, it.number));
        Contents { versions, highest_id: entries.iter().filter_map(|it| it["id"].as_i64()).max().unwrap_or(0) }
    }

    pub fn bindings(&self) -> BTreeSet<Binding> {
        self.versions.iter().map(|it| it.binding).collect()
    }

    pub fn has(&self, binding: Binding) -> bool {
        self.versions.iter().any(|it| it.binding == binding)
    }

    pub fn has_text(&self, text: u32) -> bool {
        self.versions.iter().any(|it| it.binding.meaning.text == text)
    }

    /// The bindings that `other` lacks.
    pub fn without(&self, other: &Contents) -> BTreeSet<Binding> {
        &self.bindings() - &other.bindings()
    }
}

impl fmt::Debug for Binding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}=text{}", self.id, self.meaning.text)?;
        self.meaning.referenced.map_or(Ok(()), |text| write!(f, "(text{text})"))
    }
}

impl fmt::Display for Contents {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for Version { subject, number, binding, is_deleted } in &self.versions {
            write!(f, "{binding:?} {subject}/{number}{}, ", if *is_deleted { " deleted" } else { "" })?;
        }
        write!(f, "highest id {}", self.highest_id)
    }
}
