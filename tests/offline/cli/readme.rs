//! The README shows real output.

use crate::cli::repository::committed;

const README: &str = include_str!("../../../README.md");
const ORDERS: &str = "schemas/orders-value.avsc";

/// The lines that the README shows after a command, without the mark for omitted ones.
fn output_of(command: &str) -> Vec<&'static str> {
    let (_, rest) = README.split_once(&format!("$ schema-registrar {command}\n")).expect("the README has the command");
    rest.lines().take_while(|line| *line != "```").filter(|line| *line != "...").collect()
}

#[tokio::test]
async fn check_prints_what_the_readme_shows() {
    let order = |name: &str| {
        let field = format!(r#"  {{"name": "{name}", "type": "string", "default": "EUR"}}"#);
        let id = r#"  {"name": "id", "type": "string"},"#;
        format!("{{\"type\": \"record\", \"name\": \"Order\", \"fields\": [\n{id}\n{field}\n]}}\n")
    };
    let workspace = committed(&[(ORDERS, &order("currency"))]);
    workspace.write(ORDERS, order("currencyCode"));

    let output = workspace.expect("check", 1, "1 rejected").await;

    for line in output_of("check") {
        let start = line.trim_end_matches("...");
        assert!(output.lines().any(|real| real.starts_with(start)), "{line}\nis not in\n{output}");
    }
}

/// The guide's output is compared with a real run.
#[test]
fn output_of_apply_is_that_of_its_guide() {
    let shown = output_of("apply schemas --registry http://localhost:8081 --disposable").join("\n");
    assert!(include_str!("../../../docs/guides/plain-files.md").contains(&shown), "{shown}");
}
