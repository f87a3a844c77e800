//! Textbook compatibility tables, and the guarantees of each level.

use std::path::Path;

use rstest::rstest;
use schema_registrar::api::{Level, SchemaType};
use schema_registrar::compat::{Answer, CONFLUENT_8_4, Direction, Engine, Report, SchemaText, UpgradeOrder, Verdict};
use schema_registrar::schema::Version;

use Answer::{Compatible as Passes, Incompatible as Refused};
use test_support::tables::{Row, order, rows};

fn check(schema_type: SchemaType, old: &[&str], new: &str, level: Level) -> Report {
    let schema = |text| SchemaText::new(schema_type, text);
    let versions: Vec<_> = (1..).map(version).zip(old.iter().copied().map(schema)).collect();
    Engine::new(&CONFLUENT_8_4).check(schema(new), &versions, level).expect("the candidate is valid")
}

fn version(number: i64) -> Version {
    Version::new(number).expect("versions count from 1")
}

/// Returns the verdicts under BACKWARD, FORWARD and FULL.
fn answers(schema_type: SchemaType, old: &str, new: &str) -> [Answer; 3] {
    let report = check(schema_type, &[old], new, Level::Full);
    [Level::Backward, Level::Forward, Level::Full].map(|level| report.under(level))
}

/// The upgrade order for an Avro change.
fn upgraded_first(old: &str, new: &str) -> Option<UpgradeOrder> {
    check(SchemaType::Avro, &[old], new, Level::None).upgrade_order
}

/// The comparisons that a level makes with three live versions, in order. Each one fails, and so shows as a violation.
fn comparisons(level: Level) -> Vec<(i64, Direction)> {
    match check(SchemaType::Avro, &[r#""int""#; 3], r#""string""#, level).verdict {
        Verdict::Compatible => Vec::new(),
        Verdict::Incompatible(violations) => {
            violations.iter().map(|violation| (violation.version.number(), violation.finding.direction())).collect()
        }
        other => unreachable!("{other:?}"),
    }
}

#[test]
fn documented_changes_get_their_documented_verdicts() {
    let answer = |passes: bool| if passes { Passes } else { Refused };
    let wrong: Vec<String> = rows()
        .iter()
        .filter_map(|row| {
            let schema_type: SchemaType = serde_json::from_value(row.schema_type.into()).expect("a schema type");
            let (found, expected) = (answers(schema_type, &row.old, &row.new), row.passes.map(answer));
            (found != expected).then(|| format!("{}: {found:?}, and the table says {expected:?}", row.name))
        })
        .collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

/// The docs page matches the tables. UPDATE_README=1 regenerates it.
#[test]
fn docs_page_of_compatible_changes_is_up_to_date() {
    let page = Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/reference/what-passes.md");
    if std::env::var_os("UPDATE_README").is_some() {
        std::fs::write(&page, as_page()).expect("the page can be written");
    }
    let written = std::fs::read_to_string(&page).expect("the page is there");
    assert!(
        written == as_page(),
        "docs/reference/what-passes.md is not what the tables say; UPDATE_README=1 writes it anew"
    );
}

const OPENING: &str = "\
# What passes

Common changes, by the levels that accept them. Under BACKWARD, new readers read old data. Under FORWARD, old readers read
new data. FULL requires both.

`schema-registrar compare OLD NEW` checks and explains your own change.
";

const VERDICTS: [([bool; 3], &str); 4] = [
    ([true, true, true], "Every level accepts these:"),
    ([true, false, false], "BACKWARD accepts these, and FORWARD and FULL reject them:"),
    ([false, true, false], "FORWARD accepts these, and BACKWARD and FULL reject them:"),
    ([false, false, false], "Only NONE accepts these:"),
];

/// Rows that make the same change as another one, to another record.
const REPEATED: [&str; 3] = ["note-added-without-default", "field-without-default-removed", "amount-to-string"];

fn as_page() -> String {
    let mut rows = rows();
    rows.retain(|row| !REPEATED.contains(&row.name));
    let mut page = OPENING.to_owned();
    for (schema_type, title) in [("AVRO", "Avro"), ("PROTOBUF", "Protobuf"), ("JSON", "JSON Schema")] {
        page += &format!("\n## {title}\n");
        for (passes, verdict) in VERDICTS {
            let diffs: Vec<_> =
                rows.iter().filter(|row| row.schema_type == schema_type && row.passes == passes).map(diff).collect();
            if !diffs.is_empty() {
                page += &format!("\n{verdict}\n\n```diff\n{}```\n", diffs.join("\n"));
            }
        }
    }
    page
}

fn diff(row: &Row) -> String {
    let (old, new) = (lines(&row.old), lines(&row.new));
    let mut diff = format!("# {}\n", row.name.replace('-', " "));
    for (sign, own, other) in [('-', &old, &new), ('+', &new, &old)] {
        diff.extend(own.iter().filter(|line| !other.contains(line)).map(|line| format!("{sign} {line}\n")));
    }
    diff
}

/// The text without its format's boilerplate. An Avro record gets one line for its name, and one for each field.
fn lines(text: &str) -> Vec<String> {
    if let Some((_, body)) = text.split_once("message M { ") {
        return vec![body.strip_suffix(" }").unwrap_or(body).to_owned()];
    }
    let text = match text.split_once(r#""fields":["#) {
        Some((head, fields)) => {
            format!("{head}…}}\n{}", fields.strip_suffix("]}").unwrap_or(fields).replace("},{", "}\n{"))
        }
        None => text.replace(r#""$schema":"http://json-schema.org/draft-07/schema#","#, ""),
    };
    text.lines().map(str::to_owned).collect()
}

/// Columns: the level, the directions that it checks, and which of three live versions it compares with.
#[rstest]
#[case(Level::Backward, &[Direction::Backward], &[3])]
#[case(Level::BackwardTransitive, &[Direction::Backward], &[3, 2, 1])]
#[case(Level::Forward, &[Direction::Forward], &[3])]
#[case(Level::ForwardTransitive, &[Direction::Forward], &[3, 2, 1])]
#[case(Level::Full, &[Direction::Forward, Direction::Backward], &[3])]
#[case(Level::FullTransitive, &[Direction::Forward, Direction::Backward], &[3, 2, 1])]
#[case(Level::None, &[], &[])]
fn each_level_checks_its_documented_directions_and_versions(
    #[case] level: Level,
    #[case] who_reads: &[Direction],
    #[case] with: &[i64],
) {
    let expected = with.iter().flat_map(|number| who_reads.iter().map(|direction| (*number, *direction)));
    assert_eq!(comparisons(level), expected.collect::<Vec<_>>());
}

/// The upgrade order of changes that pass only one level.
#[rstest]
#[case::backward("id: string", [Passes, Refused, Refused], UpgradeOrder::ConsumersFirst)]
#[case::forward("id: string; amount: double; note: string", [Refused, Passes, Refused], UpgradeOrder::ProducersFirst)]
#[case::full(r#"id: string; amount: double; note: string = """#, [Passes, Passes, Passes], UpgradeOrder::AnyOrder)]
#[case::none("id: string; amount: string", [Refused, Refused, Refused], UpgradeOrder::Coordinated)]
fn upgrade_order_matches_the_levels_that_accept_the_change(
    #[case] new: &str,
    #[case] expected: [Answer; 3],
    #[case] first: UpgradeOrder,
) {
    let (old, new) = (order("id: string; amount: double"), order(new));
    let report = check(SchemaType::Avro, &[&old], &new, Level::Full);
    assert_eq!([Level::Backward, Level::Forward, Level::Full].map(|level| report.under(level)), expected);
    assert_eq!(report.under(Level::None), Passes);
    assert_eq!(upgraded_first(&old, &new), Some(first));
}

#[test]
fn backward_compatible_steps_can_fail_backward_transitive() {
    let versions = [order("a: int"), order("a: int; b: int = 0")];
    let report =
        check(SchemaType::Avro, &versions.each_ref().map(String::as_str), &order("a: int; b: int"), Level::Full);
    assert_eq!(report.under(Level::Backward), Passes);
    assert_eq!(report.under(Level::BackwardTransitive), Refused);
    let step = check(SchemaType::Avro, &[&versions[0]], &versions[1], Level::Full);
    assert_eq!(step.under(Level::Backward), Passes);
}

const NOTHING: [Answer; 3] = [Refused, Refused, Refused];
const BOTH: [Answer; 3] = [Passes, Passes, Passes];
/// Scalars are interchangeable only if they have the same wire encoding.
#[test]
fn protobuf_scalars_are_interchangeable_only_within_their_group() {
    let groups: &[&[&str]] = &[
        &["int32", "int64", "uint32", "uint64", "bool", "E"],
        &["sint32", "sint64"],
        &["fixed32", "sfixed32"],
        &["fixed64", "sfixed64"],
        &["string", "bytes"],
        &["float"],
        &["double"],
    ];
    let text = |kind: &str| format!("syntax = 'proto3'; enum E {{ X = 0; }} message M {{ {kind} a = 1; }}");
    for (from, old_group) in groups.iter().enumerate() {
        for (to, new_group) in groups.iter().enumerate() {
            for (old, new) in old_group.iter().flat_map(|old| new_group.iter().map(move |new| (old, new))) {
                let expected = if from == to { BOTH } else { NOTHING };
                assert_eq!(answers(SchemaType::Protobuf, &text(old), &text(new)), expected, "{old} to {new}");
            }
        }
    }
}

/// Kafka Streams reads old state with new code. FULL guarantees that; FORWARD and NONE do not.
#[rstest]
#[case(Level::Backward, true)]
#[case(Level::BackwardTransitive, true)]
#[case(Level::Full, true)]
#[case(Level::FullTransitive, true)]
#[case(Level::Forward, false)]
#[case(Level::ForwardTransitive, false)]
#[case(Level::None, false)]
fn only_backward_and_full_levels_are_safe_for_kafka_streams(#[case] level: Level, #[case] is_safe: bool) {
    assert_eq!(comparisons(level).iter().any(|(_, direction)| *direction == Direction::Backward), is_safe);
}

/// A change accepted under NONE may break both directions, so all clients must upgrade together.
#[test]
fn level_none_accepts_a_change_that_breaks_both_directions() {
    let (old, new) = (order("a: int"), order("b: string"));
    let report = check(SchemaType::Avro, &[&old], &new, Level::Full);
    assert_eq!((report.under(Level::None), report.under(Level::Full)), (Passes, Refused));
    assert_eq!(upgraded_first(&old, &new), Some(UpgradeOrder::Coordinated));
}
