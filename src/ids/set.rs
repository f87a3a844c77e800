//! Schema ids, and sets of them in the notation that people write: `3,7-9,:.eu:2`.

use std::collections::BTreeMap;
use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

use crate::schema::Subject;

/// A schema id. Each context numbers its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Id<'a> {
    /// The context's scope, such as `:.eu:`. Empty for the default context.
    pub context: &'a str,
    pub number: i64,
}

impl fmt::Display for Id<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", self.context, self.number)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Range {
    context: String,
    first: i64,
    last: i64,
}

/// Sorted ranges of ids that neither overlap nor touch.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct IdSet(Vec<Range>);

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0:?} is not an id or a range of ids; write a list such as 3,7-9, and :.eu:2 for an id in a context")]
pub struct IdSetError(String);

/// The number of ranges that a message lists.
const LISTED_RANGES: usize = 8;

impl IdSet {
    /// Sorts the ranges, and joins those that overlap or touch.
    fn merged(mut ranges: Vec<Range>) -> IdSet {
        ranges.sort();
        ranges.dedup_by(|next, kept| {
            let touches = next.context == kept.context && next.first <= kept.last + 1;
            if touches {
                kept.last = kept.last.max(next.last);
            }
            touches
        });
        ranges.shrink_to_fit();
        IdSet(ranges)
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn count(&self) -> i64 {
        self.0.iter().map(|range| range.last - range.first + 1).sum()
    }

    pub fn contains(&self, id: Id<'_>) -> bool {
        let after = self.0.partition_point(|range| (range.context.as_str(), range.first) <= (id.context, id.number));
        self.0[..after].last().is_some_and(|range| range.context == id.context && id.number <= range.last)
    }

    pub fn iter(&self) -> impl Iterator<Item = Id<'_>> {
        self.0.iter().flat_map(|range| (range.first..=range.last).map(|number| Id { context: &range.context, number }))
    }

    pub fn union(&self, other: &IdSet) -> IdSet {
        IdSet::merged([&self.0[..], &other.0[..]].concat())
    }

    pub fn highest_of_each_context(&self) -> IdSet {
        // The ranges are sorted, so the last one of a context overwrites the others.
        let highest: BTreeMap<_, _> = self.0.iter().map(|range| (range.context.as_str(), range.last)).collect();
        highest.into_iter().map(|(context, number)| Id { context, number }).collect()
    }

    /// The last `limit` ranges, which have the highest ids.
    pub fn last_ranges(&self, limit: usize) -> IdSet {
        IdSet(self.0[self.0.len().saturating_sub(limit)..].to_vec())
    }

    /// Formats the set for a message, such as `id 3` or `ids 3,7-9`. A long list is cut, with a count.
    pub fn describe(&self) -> String {
        if self.count() == 1 {
            return format!("id {self}");
        }
        let listed = self.last_ranges(LISTED_RANGES);
        let omitted = self.count() - listed.count();
        if omitted == 0 { format!("ids {self}") } else { format!("ids {listed} and {omitted} more") }
    }
}

impl<'a> FromIterator<Id<'a>> for IdSet {
    fn from_iter<I: IntoIterator<Item = Id<'a>>>(ids: I) -> IdSet {
        let single = |id: Id<'_>| Range { context: id.context.to_owned(), first: id.number, last: id.number };
        IdSet::merged(ids.into_iter().map(single).collect())
    }
}

impl fmt::Display for IdSet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (position, Range { context, first, last }) in self.0.iter().enumerate() {
            let separator = if position == 0 { "" } else { "," };
            write!(f, "{separator}{context}{first}")?;
            if last > first {
                write!(f, "-{last}")?;
            }
        }
        Ok(())
    }
}

impl FromStr for IdSet {
    type Err = IdSetError;

    fn from_str(text: &str) -> Result<IdSet, IdSetError> {
        let mut ranges = Vec::new();
        let mut rest = text.trim();
        while !rest.is_empty() {
            // The name of a context may contain a comma, so it is read first.
            let (context, after_context) = split_context(rest);
            let (numbers, others) = after_context.split_once(',').unwrap_or((after_context, ""));
            let (first, last) = parse_range(numbers).ok_or_else(|| IdSetError(format!("{context}{numbers}")))?;
            let context = if context == Subject::DEFAULT_CONTEXT { "" } else { context };
            ranges.push(Range { context: context.to_owned(), first, last });
            rest = others.trim_start();
        }
        Ok(IdSet::merged(ranges))
    }
}

/// Splits `:.eu:2,5` into `:.eu:` and `2,5`. The first part is empty if the text does not start with a context.
fn split_context(text: &str) -> (&str, &str) {
    let Some((_name, rest)) = Subject::split_context(text) else { return ("", text) };
    text.split_at(text.len() - rest.len())
}

/// Parses `7-9` or `7` into the first and the last id.
fn parse_range(text: &str) -> Option<(i64, i64)> {
    let (first, last) = text.split_once('-').unwrap_or((text, text));
    let first: u32 = first.trim().parse().ok()?;
    let last: u32 = last.trim().parse().ok()?;
    if first <= last { Some((first.into(), last.into())) } else { None }
}

impl TryFrom<String> for IdSet {
    type Error = IdSetError;

    fn try_from(text: String) -> Result<IdSet, IdSetError> {
        text.parse()
    }
}

impl From<IdSet> for String {
    fn from(set: IdSet) -> String {
        set.to_string()
    }
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;

    #[rstest]
    #[case::empty(" ", Ok(""))]
    #[case::sorted_and_merged("9, 3,7 - 8,4,", Ok("3-4,7-9"))]
    #[case::overlapping("1-9,2-3", Ok("1-9"))]
    #[case::contexts(":.eu:2,3,:.eu:3,:.:4", Ok("3-4,:.eu:2-3"))]
    #[case::comma_in_a_context(":.a,b:2", Ok(":.a,b:2"))]
    #[case::word("3,true", Err("true"))]
    #[case::reversed("9-7", Err("9-7"))]
    #[case::negative("-1", Err("-1"))]
    #[case::spaces_instead_of_commas("3 4", Err("3 4"))]
    fn a_list_is_parsed_and_written_in_its_shortest_form(#[case] text: &str, #[case] expected: Result<&str, &str>) {
        let parsed = text.parse::<IdSet>().map(|set| set.to_string()).map_err(|error| error.0);
        assert_eq!(parsed.as_deref().map_err(String::as_str), expected);
    }

    #[rstest]
    #[case("", 2, false)]
    #[case("", 3, true)]
    #[case("", 9, true)]
    #[case("", 10, false)]
    #[case(":.eu:", 2, true)]
    #[case(":.eu:", 1, false)]
    #[case(":.us:", 2, false)]
    fn an_id_belongs_to_its_context(#[case] context: &str, #[case] number: i64, #[case] expected: bool) {
        assert_eq!("3,7-9,:.eu:2".parse::<IdSet>().unwrap().contains(Id { context, number }), expected);
    }

    #[rstest]
    #[case("3", "id 3")]
    #[case("3-4", "ids 3-4")]
    #[case("1-2,4,6,8,10,12,14,16,18", "ids 4,6,8,10,12,14,16,18 and 2 more")]
    fn a_message_lists_the_highest_ids(#[case] text: &str, #[case] expected: &str) {
        assert_eq!(text.parse::<IdSet>().unwrap().describe(), expected);
    }
}
