//! Decides which plain files of a project need a subject of their own. Every command relies on this result. No IO.

use std::collections::{HashMap, HashSet};
use std::path::PathBuf;

use crate::repository::formats::plain::PlainFile;
use crate::repository::resources::resource::Usage;

/// One subject that a file may get.
pub struct Candidate<'a> {
    pub plain: &'a PlainFile,
    /// The files that its text comes from.
    pub inputs: &'a [PathBuf],
    /// Whether no rule, template or file name gives it the subject.
    pub has_default_subject: bool,
    pub is_referenced: bool,
}

/// Returns the usage of each candidate.
pub fn usages(candidates: &[Candidate<'_>]) -> Vec<Usage> {
    let may_be_part = |candidate: &Candidate<'_>| candidate.has_default_subject && !candidate.is_referenced;
    let mut by_record: HashMap<&String, Vec<usize>> = HashMap::new();
    for (position, candidate) in candidates.iter().enumerate().filter(|(_, candidate)| may_be_part(candidate)) {
        if let Some(record) = &candidate.plain.body.record {
            by_record.entry(record).or_default().push(position);
        }
    }
    let inlined_by = |user: &Candidate<'_>| -> Vec<usize> {
        let same_name = user.plain.body.defines.iter().filter_map(|name| by_record.get(name)).flatten();
        same_name.copied().filter(|position| inlines(user, &candidates[*position])).collect()
    };
    let inlined: Vec<_> = candidates.iter().map(inlined_by).collect();

    // Files that only inline each other all keep their subjects, or none of them would be registered.
    let inlined_anywhere: HashSet<_> = inlined.iter().flatten().collect();
    let outermost = inlined.iter().enumerate().filter(|(position, _)| !inlined_anywhere.contains(position));
    let parts: HashSet<_> = outermost.flat_map(|(_, parts)| parts).collect();

    let usage = |(position, candidate): (usize, &Candidate<'_>)| {
        if parts.contains(&position) {
            Usage::Part
        } else if candidate.has_default_subject && candidate.is_referenced {
            Usage::Reference
        } else {
            Usage::Subject
        }
    };
    candidates.iter().enumerate().map(usage).collect()
}

/// Whether `user`, which defines the type of `part`, has taken it from that file. Other files may define that name too.
fn inlines(user: &Candidate<'_>, part: &Candidate<'_>) -> bool {
    user.plain.body.record != part.plain.body.record
        && (user.plain.path == part.plain.path || user.inputs.contains(&part.plain.path))
}
