//! What a generated Java class writes when its serializer uses a later version. Such a class is written by position.

use crate::compat::check::avro::rules::{self, Source};
use crate::compat::explain::avro::renames::Renamed;
use crate::schema::avro::Record;

/// The first position in the new record that an older class gets wrong.
pub(super) enum Shift {
    /// The class has another field there.
    Moved(usize),
    /// Fields were only added. The class then fails instead of writing wrong values.
    Added(usize),
}

pub(super) fn first_shift(new: &Record, old: &Record, renames: &[Renamed]) -> Option<Shift> {
    let old_position = |(at, field)| match rules::source(field, old, at) {
        Source::At(was) | Source::Ambiguous(was) => Some(was),
        Source::Missing => None,
    };
    let mut old_positions: Vec<_> = new.fields.iter().enumerate().map(old_position).collect();
    // A new field in the place of an old one may mean something else, unless their names are alike.
    for rename in renames.iter().filter(|rename| rename.by_name) {
        old_positions[rename.at] = Some(rename.was);
    }
    let first = (0..old_positions.len()).find(|at| old_positions[*at] != Some(*at))?;
    let keeps_every_field_in_order = old_positions.into_iter().flatten().eq(0..old.fields.len());
    if keeps_every_field_in_order || first >= old.fields.len() {
        return Some(Shift::Added(first));
    }
    Some(Shift::Moved(first))
}

#[cfg(test)]
mod tests {
    use rstest::rstest;
    use serde_json::json;

    use crate::api::SchemaType;
    use crate::compat::advice::Code;
    use crate::compat::advice::notation::Case;

    const MOVED: &str = r#"city" has the position that "phone" had"#;

    /// `template` has `RECORD` in place of a record with these fields. The field "mobile" has the alias "phone".
    fn schema(template: &str, names: &str) -> String {
        let aliases = |name| Vec::from_iter((name == "mobile").then_some("phone"));
        let field = |name| json!({"name": name, "type": "string", "default": "", "aliases": aliases(name)});
        let fields: Vec<_> = names.split(' ').map(field).collect();
        template.replace("RECORD", &json!({"type": "record", "name": "Parcel", "fields": fields}).to_string())
    }

    #[rstest]
    #[case::removed("RECORD", "id city", Some(MOVED))]
    #[case::swapped("RECORD", "id city phone", Some(MOVED))]
    #[case::replaced("RECORD", "id phone weight", Some(r#"weight" has the position that "city" had"#))]
    #[case::nested(r#"{"type": "array", "items": RECORD}"#, "id city", Some(MOVED))]
    #[case::last_removed("RECORD", "id phone", None)]
    #[case::appended("RECORD", "id phone city note", None)]
    #[case::inserted("RECORD", "id note phone city", None)]
    #[case::renamed_with_alias("RECORD", "id mobile city", None)]
    #[case::respelled("RECORD", "id Phone city", None)]
    #[case::removed_in_union("[RECORD]", "id city", Some(MOVED))]
    #[case::appended_in_union("[RECORD]", "id phone city note", Some(r#"note" was added"#))]
    fn a_moved_field_is_reported(#[case] template: &str, #[case] new: &str, #[case] expected: Option<&str>) {
        let all = Case::of(SchemaType::Avro, &schema(template, "id phone city"), &schema(template, new)).collected();
        let message =
            all.into_iter().find(|advice| advice.code == Code::FieldsShift).map(|advice| advice.message.words());
        assert_eq!(message.is_some(), expected.is_some(), "{message:?}");
        assert!(message.unwrap_or_default().contains(expected.unwrap_or_default()));
    }
}
