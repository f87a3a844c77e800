//! Long lines, tabs, CRLF and control characters neither control the terminal nor garble the output.

use super::command::{Scratch, compare_with};

fn compared(old: &str, new: &str) -> String {
    let scratch = Scratch::new();
    let (old, new) = (scratch.file("old.avsc", old), scratch.file("new.avsc", new));
    let ran = compare_with(&[&old, &new], b"");
    assert_eq!(ran.code, 1, "{}", ran.stderr);
    ran.stdout.replace(scratch.path(), "")
}

fn record(fields: &str) -> String {
    format!(r#"{{"type":"record","name":"R","fields":[{fields}]}}"#)
}

#[test]
fn long_source_line_is_truncated_around_the_finding() {
    let fields = |kind: &str| {
        let fields = (0..3_000).map(|at| {
            let kind = if at == 1_500 { kind } else { "string" };
            format!(r#"{{"name":"f{at}","type":"{kind}"}}"#)
        });
        record(&fields.collect::<Vec<_>>().join(","))
    };
    let (old, new) = (fields("string"), fields("int"));
    assert!(new.len() > 90_000);
    let reported = compared(&old, &new);
    let column = new.find(r#""type":"int""#).expect("the field is there") + 1;
    assert!(reported.contains(&format!(" --> /new.avsc:1:{column}\n")), "{reported}");
    assert!(reported.contains(&format!(" ::: /old.avsc:1:{column}\n")), "{reported}");
    let source = reported.lines().find(|line| line.starts_with("1 |")).expect("the line is shown");
    assert!(source.contains(r#""name":"f1500","type":"int""#), "{source}");
    let widest = reported.lines().filter(|line| line.contains('|')).map(|line| line.chars().count()).max();
    assert!(widest <= Some(120), "{reported}");
}

#[test]
fn underline_is_limited_to_80_characters() {
    let symbols = (0..500).map(|at| format!("\"S{at}\"")).collect::<Vec<_>>().join(",");
    let kind = format!(r#"{{"type":"enum","name":"E","symbols":[{symbols}]}}"#);
    let reported =
        compared(&record(r#"{"name":"a","type":"int"}"#), &record(&format!(r#"{{"name":"a","type":{kind}}}"#)));
    let longest = reported.lines().map(|line| line.matches('^').count()).max();
    assert_eq!(longest, Some(80), "{reported}");
}

#[test]
fn multi_line_span_is_underlined_on_its_first_line_only() {
    let new = "{\n  \"type\": \"record\",\n  \"name\": \"R\",\n  \"fields\": [\n    {\n      \"name\": \"a\",\n      \"type\": {\n        \"type\": \"array\",\n        \"items\": \"int\"\n      }\n    }\n  ]\n}\n";
    let reported = compared(&record(r#"{"name":"a","type":"int"}"#), new);
    assert!(reported.contains("7 |       \"type\": {\n  |       ^^^^^^^^^\n"), "{reported}");
}

#[test]
fn tabs_and_crlf_are_rendered_as_spaces() {
    let new = "{\"type\":\"record\",\"name\":\"R\",\r\n\t\"fields\":[\r\n\t\t{\"name\":\"a\",\t\"type\":\"int\"}]}\r\n";
    let reported = compared(&record(r#"{"name":"a","type":"string"}"#), new);
    let shown = " --> /new.avsc:3:16\n  |\n3 |         {\"name\":\"a\",    \"type\":\"int\"}]}\n  |                         ^^^^^^^^^^^^\n";
    assert!(reported.contains(shown) && !reported.contains(['\r', '\t']), "{reported}");
}

/// Covers escape sequences, C1 controls and bidirectional overrides in names, docs, file names and errors.
#[test]
fn control_characters_do_not_reach_the_terminal() {
    let scratch = Scratch::new();
    let old = scratch.file(
        "\u{1b}[31mold.json",
        "{\"properties\":{\"\u{9b}31m\\u001b]0;x\\u0007\":{\"type\":\"string\"}},\"required\":[\"\u{202e}\"]}",
    );
    let new = scratch.file("new.json", "{\"title\":\"\u{9b}1m\",\"properties\":{\"\u{9b}31m\\u001b]0;x\\u0007\":{\"type\":\"number\",\"title\":\"\u{202e}\u{85}\"}}}");
    let bad = scratch.file("bad.avsc", "{\"type\":\"\\u001b[31m\"}");
    let runs = [
        vec!["--all", &old, &new],
        vec!["--all", &new, &old],
        vec!["-o", "json", &old, &new],
        vec!["nowhere\u{1b}[31m.avsc", &new],
        vec![&bad, &bad],
    ];
    for arguments in runs {
        let ran = compare_with(&arguments, b"");
        let obeyed = |character: &char| {
            character.is_control() && *character != '\n' || ('\u{202a}'..='\u{202e}').contains(character)
        };
        let is_json = arguments[0] == "-o";
        let found: Vec<char> = (ran.stdout.clone() + &ran.stderr).chars().filter(obeyed).collect();
        // JSON output escapes only terminal control characters.
        assert!(found.iter().all(|found| is_json && *found == '\u{202e}'), "{arguments:?}: {found:?}\n{ran:?}");
    }
}

#[test]
fn escaped_control_characters_round_trip_in_json_output() {
    let scratch = Scratch::new();
    let old = scratch.file("old.json", "{\"properties\":{\"\u{9b}\\u001b\":{\"type\":\"string\"}}}");
    let new = scratch.file("new.json", "{\"properties\":{\"\u{9b}\\u001b\":{\"type\":\"number\"}}}");
    let ran = compare_with(&["-o", "json", &old, &new], b"");
    let report: serde_json::Value = serde_json::from_str(&ran.stdout).expect("the output is JSON");
    assert_eq!(report["differences"][0]["path"], "#/properties/\u{9b}\u{1b}");
}

#[test]
fn only_fifty_of_500_differences_are_shown_and_all_are_counted() {
    let fields = |kind: &str| {
        record(&(0..500).map(|at| format!(r#"{{"name":"f{at}","type":"{kind}"}}"#)).collect::<Vec<_>>().join(","))
    };
    let reported = compared(&fields("string"), &fields("int"));
    assert!(reported.starts_with(
        "Incompatible: /new.avsc is not BACKWARD compatible with /old.avsc (confluent-8.4): 500 violations.\n"
    ));
    assert_eq!(reported.matches("error[TYPE_MISMATCH]").count(), 50);
    assert!(reported.contains("\n… and 450 more; -o json lists them all.\n"));
}
