//! Derives the name of a resource from its subject.

use sha2::{Digest, Sha256};

use crate::repository::formats::validate::is_object_name;

/// A valid object and file name for a subject. Any name that has to change gets a hash, so that names cannot collide.
pub fn resource_name(subject: &str) -> String {
    let looks_hashed =
        subject.rsplit('-').next().is_some_and(|last| last.len() == 12 && last.bytes().all(|c| c.is_ascii_hexdigit()));
    let first = subject.split('.').next().unwrap_or_default();
    // Avoid the names of Windows devices, and of files that tools treat specially.
    let is_reserved = matches!(
        first.as_bytes(),
        b"con" | b"prn" | b"aux" | b"nul" | [b'c', b'o', b'm', b'0'..=b'9'] | [b'l', b'p', b't', b'0'..=b'9']
    ) || subject == "kustomization"
        || subject == "registrar";
    if is_object_name(subject) && subject.len() <= 200 && !looks_hashed && !is_reserved {
        return subject.to_owned();
    }
    let start: String = subject.to_ascii_lowercase().chars().take(80).collect();
    let hash = hex::encode(&Sha256::digest(subject)[..6]);
    start
        .split(|c: char| !c.is_ascii_alphanumeric())
        .filter(|part| !part.is_empty())
        .chain([&*hash])
        .collect::<Vec<_>>()
        .join("-")
}

#[cfg(test)]
mod tests {
    use std::collections::HashSet;

    use super::*;

    #[test]
    fn derived_resource_names_are_valid_and_distinct() {
        let (long, hashed) = ("x".repeat(900), resource_name("a_b"));
        let subjects = ["a-b", "A-b", "a_b", "a/b", "../a-b", ":.c:a-b", "ü", "\n", "nul", &long, &hashed];
        let names: HashSet<_> = subjects.map(resource_name).into();
        assert_eq!(names.iter().filter(|name| is_object_name(name)).count(), subjects.len());
        assert!(names.contains("a-b") && !names.contains("nul"));
    }
}
