//! Stdout contains only the result, and a closed pipe is not an error.

use std::io::{BufRead, BufReader, Write};
use std::process::Stdio;
use std::thread;

use rstest::rstest;

use super::command::{command, compare, compare_with};

#[test]
fn result_goes_to_stdout_and_nothing_to_stderr() {
    for arguments in ["orders-1.avsc orders-2.avsc", "-o json ratio-1.json ratio-2.json"] {
        let ran = compare(arguments);
        assert!(!ran.stdout.is_empty() && ran.stderr.is_empty(), "{ran:?}");
    }
}

#[test]
fn piped_output_has_no_colours() {
    let ran = compare("--all orders-1.avsc orders-2.avsc");
    assert!(!ran.stdout.contains('\u{1b}'));
}

/// Closes the pipe after the first line of many.
fn ends_quietly(arguments: &[&str], input: Vec<u8>) -> i32 {
    let mut child = command(arguments).spawn().expect("the program starts");
    let mut stdin = child.stdin.take().expect("its input is a pipe");
    let feeder = thread::spawn(move || {
        // The child may exit before reading all input.
        let _ = stdin.write_all(&input);
    });
    let mut output = BufReader::new(child.stdout.take().expect("its output is a pipe"));
    let mut line = String::new();
    output.read_line(&mut line).expect("there is a first line");
    drop(output);
    let ended = child.wait_with_output().expect("the program ends");
    feeder.join().expect("the input is fed");
    assert_eq!(String::from_utf8_lossy(&ended.stderr), "");
    ended.status.code().expect("it ends by itself")
}

#[test]
fn pipe_closed_after_the_first_line_is_not_an_error() {
    // Exceeds the pipe buffer.
    let fields = |kind: &str| {
        let fields = (0..500).map(|at| format!(r#"{{"name":"f{at}","type":"{kind}"}}"#)).collect::<Vec<_>>().join(",");
        format!(r#"{{"type":"record","name":"R","fields":[{fields}]}}"#)
    };
    let scratch = super::command::Scratch::new();
    let (old, new) = (scratch.file("a.avsc", fields("string")), scratch.file("b.avsc", fields("int")));
    assert_eq!(ends_quietly(&["-o", "json", &old, &new], Vec::new()), 1);
    let pair = format!("{}\n", serde_json::json!({"old": fields("string"), "new": fields("int")}));
    assert_eq!(ends_quietly(&["--batch"], pair.repeat(3).into_bytes()), 0);
}

#[test]
fn closed_stdout_does_not_cause_a_panic() {
    let mut child = command(&["orders-1.avsc", "orders-2.avsc"]);
    let child = child.stdin(Stdio::null()).stdout(Stdio::piped()).spawn();
    let mut child = child.expect("the program starts");
    drop(child.stdout.take());
    let ended = child.wait_with_output().expect("the program ends");
    assert_eq!((ended.status.code(), String::from_utf8_lossy(&ended.stderr).as_ref()), (Some(1), ""));
}

#[test]
fn batch_answers_each_line_before_the_next_arrives() {
    let mut child = command(&["--batch"]).spawn().expect("the program starts");
    let mut stdin = child.stdin.take().expect("its input is a pipe");
    let mut output = BufReader::new(child.stdout.take().expect("its output is a pipe")).lines();
    for id in 1..=3 {
        writeln!(stdin, r#"{{"id":{id},"old":"\"int\"","new":"\"long\""}}"#).expect("the line is taken");
        let answer = output.next().expect("there is an answer").expect("it is text");
        assert!(answer.starts_with(&format!(r#"{{"id":{id},"#)), "{answer}");
    }
    drop(stdin);
    assert!(child.wait().expect("the program ends").success());
}

#[test]
fn batch_writes_one_line_per_input_line_in_order() {
    let input = concat!(
        "\u{feff}",
        r#"{"id": 1, "old": "\"int\"", "new": "\"long\""}"#,
        "\n\n",
        "no pair\n",
        r#"{"id": "b", "schemaType": "JSON", "old": "{\"type\": \"string\"}", "new": "{\"type\": \"number\"}", "policy": "LENIENT"}"#,
        "\n",
        r#"{"id": 3, "old": "\"int\"", "new": "\"int\"", "policy": "LAX"}"#,
        "\n",
    );
    let ran = compare_with(&["--batch"], input.as_bytes());
    assert_eq!((ran.code, ran.stderr.as_str()), (0, ""));
    let answers: Vec<serde_json::Value> =
        ran.stdout.lines().map(|line| serde_json::from_str(line).expect("a line is JSON")).collect();
    let reported: Vec<_> =
        answers.iter().map(|one| (&one["id"], one["backward"].as_str(), one["forward"].as_str())).collect();
    let (nothing, one, b, three) = (serde_json::Value::Null, 1.into(), "b".into(), 3.into());
    assert_eq!(
        reported,
        [
            (&one, Some("compatible"), Some("incompatible")),
            (&nothing, Some("unsupported"), Some("unsupported")),
            (&b, Some("incompatible"), Some("incompatible")),
            (&three, Some("unsupported"), Some("unsupported")),
        ]
    );
}

#[rstest]
#[case::number("12345678901234567890123456789.50")]
#[case::object(r#"{"b": [1, null], "a": 1.0}"#)]
fn batch_echoes_the_id_verbatim(#[case] id: &str) {
    for rest in [r#""old": "\"int\"", "new": "\"int\"""#, r#""old": 1"#] {
        let ran = compare_with(&["--batch"], format!("{{\"id\": {id}, {rest}}}\n").as_bytes());
        assert!(ran.stdout.starts_with(&format!("{{\"id\":{id},")), "{}", ran.stdout);
    }
}

/// A registry's response can be used as input unchanged.
#[test]
fn batch_references_may_include_subject_and_version() {
    let reference = r#"{"name": "M", "subject": "m-value", "version": 3, "schema": "{\"type\":\"fixed\",\"name\":\"M\",\"size\":1}"}"#;
    let line = format!(
        r#"{{"old": "\"M\"", "new": "\"M\"", "oldReferences": [{reference}], "newReferences": [{reference}]}}"#
    );
    let ran = compare_with(&["--batch"], line.as_bytes());
    assert!(ran.stdout.starts_with(r#"{"backward":"compatible","forward":"compatible""#), "{}", ran.stdout);
}

#[rstest]
#[case::unknown_key(r#"{"id": 7, "schema_type": "JSON", "old": "{}", "new": "{}"}"#, "unknown field `schema_type`")]
#[case::unknown_key_of_a_reference(
    r#"{"id": 7, "old": "{}", "new": "{}", "newReferences": [{"name": "a", "text": "b"}]}"#,
    "unknown field `text`"
)]
#[case::list(r#"[7, "AVRO", "\"int\"", "\"int\"", [], [], null]"#, "invalid type: sequence, expected an object")]
#[case::list_for_a_reference(
    r#"{"id": 7, "old": "{}", "new": "{}", "oldReferences": [["a", "{}"]]}"#,
    "invalid type: sequence, expected an object"
)]
fn malformed_batch_line_is_unsupported_with_a_reason(#[case] line: &str, #[case] why: &str) {
    let ran = compare_with(&["--batch"], line.as_bytes());
    let answer: serde_json::Value = serde_json::from_str(&ran.stdout).expect("a line is JSON");
    assert_eq!((&answer["backward"], &answer["forward"]), (&"unsupported".into(), &"unsupported".into()));
    let is_told = line.contains("\"id\"").then_some(7);
    assert_eq!(answer["id"].as_i64(), is_told);
    assert!(answer["reason"].as_str().is_some_and(|reason| reason.contains(why)), "{answer}");
}
