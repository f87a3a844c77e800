//! `explain` gives each compatibility rule an example that breaks it, and a fix.

use test_support::harness::workspace::Workspace;

const RULES: &str = include_str!("../../../docs/reference/compatibility-rules.md");

#[rstest::rstest]
#[case::avro("Avro", "avsc")]
#[case::protobuf("Protobuf", "proto")]
#[case::json("JSON Schema", "json")]
#[tokio::test]
async fn example_of_each_rule_breaks_that_rule(#[case] section: &str, #[case] extension: &str) {
    let text = RULES.split("\n## ").find(|part| part.starts_with(&format!("{section}\n"))).unwrap();
    let examples = text.lines().filter_map(|row| row.split(" | ").nth(2)?.trim_matches('`').split_once("` becomes `"));
    let workspace = Workspace::new();
    let mut count = 0;
    for (old, new) in examples {
        let syntax = match extension {
            "proto" if new.contains("required") => "syntax = \"proto2\"; ",
            "proto" => "syntax = \"proto3\"; ",
            _ => "",
        };
        workspace.write(&format!("old.{extension}"), format!("{syntax}{old}"));
        workspace.write(&format!("new.{extension}"), format!("{syntax}{new}"));

        let output = workspace.expect(&format!("compare old.{extension} new.{extension} -o json"), 1, "").await;

        let mut explanations = String::new();
        for rule in output.split(r#""rule": ""#).skip(1).filter_map(|rest| rest.split('"').next()) {
            explanations += &workspace.pipe(&format!("explain {rule}"), "").await.stdout;
        }
        assert!(explanations.contains(&format!("for example: {old} becomes {new}\n  what to do: ")), "{old}: {output}");
        count += 1;
    }
    assert!(count >= 6, "{count}");
}
