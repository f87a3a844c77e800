//! Groups differences by cause. The registry reports one per path to a shared subschema, and two for a property that
//! conflicts with `additionalProperties`.

use std::collections::HashMap;

use crate::compat::check::json::findings::RawFinding;
use crate::compat::check::json::node::{At, Side};
use crate::compat::model::finding::{Others, Unlisted, Whose};
use crate::compat::model::profile::Policy;
use crate::compat::model::rule::json::{Listing, Part, Rule};
use crate::schema::json::Schema;

/// A difference's role in its group.
#[derive(Clone, Copy)]
pub struct Cause {
    /// The number of occurrences. Zero if another difference represents it.
    pub places: u32,
    /// Set if one side does not declare the property or item.
    pub unlisted: Option<Unlisted>,
}

/// Identifies a subschema by its source location.
type Place = (Side, usize, bool);

fn place(at: At, reader: &Schema, writer: &Schema) -> Place {
    let schema = if at.side == Side::Reader { reader } else { writer };
    let written = schema.node(at.id).written;
    (at.side, written.unwrap_or(at.id.index()), written.is_some())
}

/// The shallowest difference represents each group.
pub fn causes(all: &[RawFinding], reader: &Schema, writer: &Schema, policy: Policy) -> Vec<Cause> {
    let mut causes = vec![Cause { places: 0, unlisted: None }; all.len()];
    let is_told_within = listed_nowhere(all, policy, &mut causes);
    let place = |at: Option<At>| at.map(|at| place(at, reader, writer));
    let mut first = HashMap::new();
    for (at, found) in all.iter().enumerate().filter(|(at, _)| !is_told_within[*at]) {
        let last = found.path.rsplit('/').next().unwrap_or_default();
        let reported = first.entry((found.rule, place(found.old), place(found.new), last)).or_insert(at);
        if found.path.len() < all[*reported].path.len() {
            causes[at].places = std::mem::take(&mut causes[*reported].places);
            *reported = at;
        }
        causes[*reported].places += 1;
    }
    causes
}

/// Marks findings inside a property or item that only one side declares. Returns, for each finding, whether a nested
/// finding explains it.
fn listed_nowhere(all: &[RawFinding], policy: Policy, causes: &mut [Cause]) -> Vec<bool> {
    let mut is_told_within = vec![false; all.len()];
    let mut rest = all.len();
    while let Some(at) = rest.checked_sub(1) {
        rest = at;
        let Some(unlisted) = unlisted(&all[at]) else { continue };
        // The checker lists nested differences immediately before their parent.
        while rest > 0 && is_within(&all[rest - 1].path, &all[at].path) {
            rest -= 1;
            causes[rest].unlisted = Some(unlisted);
            is_told_within[at] |= all[rest].rule.breaks(policy);
        }
    }
    is_told_within
}

/// If only one side declares the property or item, returns the side whose `additionalProperties` or `additionalItems`
/// it was compared with.
fn unlisted(found: &RawFinding) -> Option<Unlisted> {
    let Rule::Listed(part, listing) = found.rule else { return None };
    let rest = match listing {
        Listing::AddedIsCovered | Listing::AddedNotCovered => found.old,
        Listing::RemovedIsCovered | Listing::RemovedNotCovered => found.new,
        _ => None,
    };
    let others = if part == Part::Item { Others::Items } else { Others::Properties };
    let by = match rest?.side {
        Side::Reader => Whose::Reader,
        Side::Writer => Whose::Writer,
    };
    Some(Unlisted { by, others })
}

fn is_within(path: &str, whole: &str) -> bool {
    path.strip_prefix(whole).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use crate::api::SchemaType;
    use crate::compat::formats::{differences, read};
    use crate::compat::model::finding::Finding;
    use crate::compat::model::profile::{CONFLUENT_8_3, Policy};
    use crate::schema::Reading;

    const LATER: &str = r#""$schema":"https://json-schema.org/draft/2020-12/schema","#;

    /// The reported findings and their counts when `integer` becomes `string`.
    fn reported(text: &str) -> Vec<String> {
        let read = |text: &str| read(SchemaType::Json, text, &[], Reading::Stored, &CONFLUENT_8_3).unwrap();
        let (old, new) = (read(text), read(&text.replace("integer", "string")));
        let all = differences(&new, &old, &CONFLUENT_8_3, Policy::Strict).unwrap();
        let reported = all.iter().filter(|one| !one.is_duplicate());
        reported.map(|Finding { facts: operands, places, .. }| format!("{} ({places})", operands.subject)).collect()
    }

    #[rstest]
    #[case::shared(
        r##""properties":{"a":{"$ref":"#/definitions/D"},"b":{"$ref":"#/definitions/D"}},"definitions":{"D":{"properties":{"x":{"type":"integer"}}}}"##,
        &[r#"property "a.x" (2)"#]
    )]
    #[case::recursive(
        r##""properties":{"next":{"$ref":"#"},"x":{"type":"integer"}}"##,
        &[r#"property "x" (2)"#]
    )]
    #[case::written_twice(
        r#""properties":{"a":{"properties":{"x":{"type":"integer"}}},"b":{"properties":{"x":{"type":"integer"}}}}"#,
        &[r#"property "a.x" (1)"#, r#"property "b.x" (1)"#]
    )]
    fn change_in_a_shared_definition_is_reported_once(#[case] body: &str, #[case] expected: &[&str]) {
        assert_eq!(reported(&format!("{{{body}}}")), expected);
        assert_eq!(reported(&format!("{{{LATER}{body}}}")), expected, "in later drafts");
    }

    #[test]
    fn conflict_with_additional_properties_reports_only_the_type_change() {
        let read = |text: &str| read(SchemaType::Json, text, &[], Reading::Stored, &CONFLUENT_8_3).unwrap();
        let old = read(r#"{"additionalProperties":{"type":"string"}}"#);
        let new = read(r#"{"properties":{"a":{"type":"integer"}},"additionalProperties":{"type":"string"}}"#);
        for (reader, writer) in [(&new, &old), (&old, &new)] {
            let all = differences(reader, writer, &CONFLUENT_8_3, Policy::Strict).unwrap();
            let reported: Vec<_> = all.iter().filter(|one| one.breaks && !one.is_duplicate()).collect();
            assert!(matches!(reported[..], [only] if only.rule.name() == "TYPE_CHANGED"), "{reported:?}");
        }
    }
}
