//! Reads the subjects and levels that the registry plugins of Maven and Gradle declare.

use std::borrow::Cow;
use std::collections::{BTreeMap, HashMap};
use std::path::{Path, PathBuf};

use regex::Regex;

use crate::api::Level;
use crate::repository::formats::file_names::is_candidate;
use crate::repository::paths;
use crate::repository::tree::disk::Disk;
use crate::repository::tree::{Tree, TreeListing};

/// The name under which Maven's plugin sets the registry's global level.
const GLOBAL_SUBJECT: &str = "__GLOBAL";

#[derive(Default)]
pub struct Declarations {
    pub subjects: HashMap<PathBuf, Vec<String>>,
    pub levels: BTreeMap<String, Level>,
    pub global_level: Option<Level>,
    /// Whether a plugin registers with normalization.
    pub normalizes: bool,
    /// Whether a plugin registers a schema with references.
    pub has_references: bool,
    /// The subjects whose file was not found, each with the path as it is written.
    pub unresolved: BTreeMap<String, String>,
}

impl Declarations {
    pub fn read_build_files(disk: &Disk, listing: &TreeListing) -> Declarations {
        let mut all = Declarations::default();
        for build_file in listing.keys() {
            let text = || disk.text(build_file, 1).and_then(Result::ok).unwrap_or_default();
            let pairs = match paths::file_name(build_file) {
                "pom.xml" => maven_pairs(&text()),
                "build.gradle" | "build.gradle.kts" => gradle_pairs(&text()),
                _ => continue,
            };
            all.normalizes |= turns_on_normalization(&text()) == Some(true);
            all.has_references |= declares_references(&text()) == Some(true);
            for (subject, value) in pairs.unwrap_or_default() {
                if let Ok(level) = value.parse() {
                    all.levels.entry(subject).or_insert(level);
                } else if let Some(file) = resolve_declared_path(build_file, &value, listing) {
                    let subjects = all.subjects.entry(file).or_default();
                    subjects.extend(Some(subject).filter(|subject| !subjects.contains(subject)));
                } else if value.starts_with("${") || is_candidate(Path::new(&value)) {
                    // Any other value is the directory that a subject is downloaded to.
                    all.unresolved.insert(subject, value);
                }
            }
        }
        all.unresolved.retain(|subject, _| !all.subjects.values().flatten().any(|found| found == subject));
        all.global_level = all.levels.remove(GLOBAL_SUBJECT);
        all
    }
}

fn without_comments(build_file: &str) -> Option<Cow<'_, str>> {
    Some(Regex::new(r"(?ms)<!--.*?-->|^\s*/\*.*?\*/|^\s*//[^\n]*").ok()?.replace_all(build_file, ""))
}

/// The references of Protobuf and JSON Schema are named like files, and do not count.
fn declares_references(build_file: &str) -> Option<bool> {
    let reference = Regex::new(r#"(?s)<reference>.*?<name>\s*([^<\s]+)|\baddReference\s*\([^"']*["']([^"']+)"#).ok()?;
    let code = without_comments(build_file)?;
    let mut names = reference.captures_iter(&code).map(|found| found.extract::<1>().1);
    Some(names.any(|[name]| !name.contains('/') && !is_candidate(Path::new(name))))
}

fn turns_on_normalization(build_file: &str) -> Option<bool> {
    let code = without_comments(build_file)?;
    let setting = Regex::new(r"(?:<normalizeSchemas>|setNormalized\s*\()\s*((?i:true)|\$\{([\w.-]+)\})").ok()?;
    let is_on = |found: regex::Captures<'_>| match found.get(2) {
        Some(property) => code.to_lowercase().contains(&format!("<{}>true<", property.as_str().to_lowercase())),
        None => true,
    };
    Some(setting.captures_iter(&code).any(is_on))
}

/// Each subject with its file or its level.
fn maven_pairs(pom: &str) -> Option<Vec<(String, String)>> {
    let pom = Regex::new(r"(?s)<!--.*?-->").ok()?.replace_all(pom, "");
    let sections =
        Regex::new(r"(?s)<(?:subjects|compatibilityLevels)>(.*?)</(?:subjects|compatibilityLevels)>").ok()?;
    let element = Regex::new(r"<([\w.-]+)>\s*([^<\s]+)\s*</").ok()?;
    let contents = sections.captures_iter(&pom).filter_map(|section| section.get(1));
    let elements = contents.flat_map(|content| element.captures_iter(content.as_str())).map(|found| found.extract());
    let properties = Regex::new(r"(?s)<properties>.*?</properties>").ok()?;
    let properties: Vec<_> = properties
        .find_iter(&pom)
        .flat_map(|section| element.captures_iter(section.as_str()))
        .map(|found| found.extract::<2>().1)
        .collect();
    let expand = |written: &str| {
        properties.iter().fold(written.to_owned(), |text, [name, value]| text.replace(&format!("${{{name}}}"), value))
    };
    // The plugin decodes `_x2F`, because an element's name cannot have a slash.
    Some(elements.map(|(_, [subject, value])| (subject.replace("_x2F", "/"), expand(value))).collect())
}

/// Each subject with its file or its level.
fn gradle_pairs(script: &str) -> Option<Vec<(String, String)>> {
    let script = Regex::new(r"(?ms)^\s*/\*.*?\*/|^\s*//[^\n]*").ok()?.replace_all(script, "");
    let call = Regex::new(
        r#"\b(?:s|(?:Config|Register|Compatibility)?S)ubject\s*\(\s*(?:\w+\s*=\s*)?["']([^"'$]+)["']\s*,\s*(?:\w+\s*=\s*)?(?:file\s*\(\s*)?["']([^"']+)["']"#,
    );
    let call = call.ok()?;
    let calls = call.captures_iter(&script).map(|found| found.extract());
    Some(calls.map(|(_, [subject, value])| (subject.to_owned(), value.to_owned())).collect())
}

/// A path is relative to the build file's project or to one above it, and may start with a variable for that directory.
fn resolve_declared_path(build_file: &Path, written: &str, listing: &TreeListing) -> Option<PathBuf> {
    let relative = if written.starts_with('$') { written.split_once('/')?.1 } else { written };
    let candidates = build_file.ancestors().skip(1).map(|directory| paths::normalize(&directory.join(relative)));
    let mut existing = candidates.filter(|file| listing.contains_key(file));
    if written.starts_with("$root") || written.starts_with("${root") { existing.last() } else { existing.next() }
}

#[cfg(test)]
mod tests {
    #[rstest::rstest]
    #[case("<reference>\n <name>shop.Money</name><subject>money</subject></reference>", true)]
    #[case("subject('a', 'a.avsc').addReference('shop.Money', 'money', 1)", true)]
    #[case("<reference><name>money.proto</name></reference>", false)]
    #[case("<!-- <reference><name>shop.Money</name></reference> -->", false)]
    fn a_plugins_avro_references_are_read(#[case] build_file: &str, #[case] expected: bool) {
        assert_eq!(super::declares_references(build_file), Some(expected));
    }

    #[rstest::rstest]
    #[case("<normalizeSchemas>\r\n TRUE </normalizeSchemas>", true)]
    #[case("<a.b>true</a.b><normalizeSchemas>${a.b}</normalizeSchemas>", true)]
    #[case("<normalizeSchemas>false</normalizeSchemas>", false)]
    #[case("<!-- <normalizeSchemas>true</normalizeSchemas> -->", false)]
    #[case("subject('a', 'a.avsc').setNormalized(true)", true)]
    fn a_plugins_normalization_is_read(#[case] build_file: &str, #[case] expected: bool) {
        assert_eq!(super::turns_on_normalization(build_file), Some(expected));
    }
}
