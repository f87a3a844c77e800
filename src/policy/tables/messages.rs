//! Says what the measured sinks do with a change, and which change is safe. No message promises that a table is safe.

use super::columns::{DataType, Role};
use super::rules::{Finding, Harm};
use crate::api::SchemaType;
use crate::codes::Code;
use crate::compat::model::finding_id::FindingId;
use crate::findings::Remedy;
use crate::findings::sentence;
use crate::policy::version::Version;
use crate::policy::violation::Problem;

pub fn problem(Finding { harm, column, place, version, is_undo }: Finding, candidate: &Version) -> (Code, Problem) {
    let code = if matches!(harm, Harm::Widened { .. }) { Code::ColumnWidened } else { Code::BreaksTable };
    let name = if column.is_empty() { "the record".to_owned() } else { format!("column {:?}", column) };
    let (message, mut fix) = describe(&harm, &version);
    if is_undo {
        fix =
            "the column had this type first, so this passes; watch the sink if the table is newer than that".to_owned();
    } else if harm == Harm::WithoutFields && candidate.schema_type == SchemaType::Json {
        fix += r#"; a map needs "connect.type": "map""#;
    }
    let problem = Problem {
        path: column,
        id: FindingId::of(&[&format!("{harm:?}"), &version]),
        offset: place.import.is_none().then_some(place.offset),
        message: sentence!("{name} {message}"),
        fix: Remedy::edit(fix),
        import: place.import.map(|position| candidate.imports[position].subject.clone()),
        is_unchecked: false,
        is_undo,
    };
    (code, problem)
}

/// What happens to the column, and the fix.
fn describe(harm: &Harm, version: &str) -> (String, String) {
    const SPLIT: &str = "a sink then fills a new column, and the old one stays null";
    let quoted = |name: &str| format!("{name:?}");
    match harm {
        Harm::TypeChanged { old, new, role, was_removed } => (
            format!("is {old} in {version}, and now {new}; {}", effect_of_new_type(old, new, *role)),
            match role {
                Role::Branch => "keep each branch in its position, and add new ones at the end".to_owned(),
                _ => keep_type(old, *was_removed),
            },
        ),
        Harm::Widened { old, new, was_removed } => {
            let effect = if *old == DataType::Float { "stops or rounds silently" } else { "stops" };
            (
                format!("is {old} in {version}, and now widened to {new}; the Iceberg sink accepts that, but a Delta sink {effect}"),
                keep_type(old, *was_removed),
            )
        }
        Harm::RequiredRemoved => (
            format!("is removed, but cannot be null in {version}; by default the Iceberg sink stops at a record without it"),
            "keep the field; or, for Iceberg, make it nullable first, and remove it once the sink has written that version"
                .to_owned(),
        ),
        Harm::MayBeAbsent => (
            format!("always has a value in {version}, and may now be absent; by default the Iceberg sink stops at a record without it"),
            r#"add "null" to its type"#.to_owned(),
        ),
        Harm::NullableElement => (
            format!("becomes nullable, unlike in {version}; by default the Iceberg sink stops at the first null"),
            "keep the elements non-null, or add an optional field with another name for the new values".to_owned(),
        ),
        Harm::Renamed { new_name, is_guess: false } => {
            (format!("of {version} is renamed to {}; {SPLIT}", quoted(new_name)), "keep the old name".to_owned())
        }
        Harm::Renamed { new_name, is_guess: true } => (
            format!("of {version} seems to be renamed to {}; {SPLIT}", quoted(new_name)),
            "keep the old name; if the two fields are unrelated, remove the old one in a version of its own".to_owned(),
        ),
        Harm::BranchReplaced { new_name } => (
            format!("of {version} is replaced by branch {}; the Iceberg sink then fills a new column", quoted(new_name)),
            "keep the branch with its name and type, and add the new one at the end".to_owned(),
        ),
        Harm::Moved { oneof } => {
            let target = oneof.as_ref().map_or("out of its oneof".to_owned(), |oneof| format!("into oneof {}", quoted(oneof)));
            (
                format!("of {version} moves {target}; the Iceberg sink then fills a new column, and the old one stays null"),
                "leave the field where it is, and add a field with another name and number".to_owned(),
            )
        }
        Harm::Repositioned { role, old, new } => {
            let (noun, effect) = match role {
                Role::Oneof => ("oneof", "by default the Iceberg sink then fills a new column, and the old one stays null"),
                _ => ("branch", "Delta on Spark then mixes up the branches, or stops"),
            };
            (
                format!("is {noun} {} in {version}, and now {noun} {}; {effect}", old + 1, new + 1),
                format!("keep each {noun} in its position, and add new ones at the end"),
            )
        }
        Harm::Recursive => (
            "has a recursive type, which no table can hold; the Iceberg and Delta sinks stop".to_owned(),
            "use a type that does not contain itself, such as a string with JSON".to_owned(),
        ),
        Harm::WithoutFields => (
            "declares no fields; the Iceberg sink stops, and then fails on older records too".to_owned(),
            "declare at least one field in it, or use a string".to_owned(),
        ),
        Harm::WithoutType => (
            "has no type that a table can hold; the Iceberg sink stops, or stores opaque bytes".to_owned(),
            "declare its type, and that of its elements".to_owned(),
        ),
        Harm::DiffersOnlyInCase { other } => {
            let origin = if version.is_empty() { String::new() } else { format!(" in {version}") };
            (
                format!(
                    "differs only in case from {}{origin}; a Delta sink stops, and case-insensitive queries of an Iceberg table fail",
                    quoted(other)
                ),
                "keep the old spelling, or choose a name that differs in more than case".to_owned(),
            )
        }
    }
}

fn effect_of_new_type(old: &DataType, new: &DataType, role: Role) -> &'static str {
    use DataType::{Decimal, Double, Float, Int, Long};
    match (old, new) {
        (Int | Long, Float | Double) => "the Iceberg sink keeps the old type, and stores 19.99 as 19",
        (Int, Long) if role == Role::Element => {
            "the Iceberg sink widens no element, and stores 5000000000 as 705032704"
        }
        (Float, Double) => "the Iceberg sink widens no element, and drops digits",
        (Decimal { scale, .. }, Decimal { scale: finer, .. }) if finer > scale => {
            "the Iceberg sink keeps the old scale, and rounds the new values"
        }
        (Long, Int) | (Double, Float) | (Decimal { .. }, Decimal { .. }) => {
            "the Iceberg sink accepts that, but Delta on Spark stops"
        }
        _ => "a table keeps the old type, so a sink may stop or store wrong values",
    }
}

fn keep_type(old: &DataType, was_removed: bool) -> String {
    if was_removed {
        "the table still has the removed column, so choose another name".to_owned()
    } else {
        format!("keep it as {old}, and add an optional field with another name for the new values")
    }
}
