//! Writes the seed corpus from the schemas, pairs and rejections that the tests recorded on real registries.

use std::path::Path;
use std::{fs, io};

use serde_json::Value;

const ROOT: &str = env!("CARGO_MANIFEST_DIR");
const METADATA: &str = r#"{"tags": {"**.name": ["PII"], "*.i?": ["PII"]}}"#;

fn main() -> io::Result<()> {
    let tests = Path::new(ROOT).join("../tests");
    for file in ["confluent-verdicts.jsonl", "table-sinks.jsonl"] {
        for line in fs::read_to_string(tests.join("offline/conformance/slice").join(file))?.lines() {
            write_pair(&serde_json::from_str(line)?)?;
        }
    }
    let mut rejections = Vec::new();
    for file in ["confluent-recordings.json", "karapace-recordings.json"] {
        let text = fs::read_to_string(tests.join("support/fake/recordings").join(file))?;
        collect_rejections(&serde_json::from_str(&text)?, &mut rejections);
    }
    for (number, rejection) in rejections.iter().enumerate() {
        write("rejections", &format!("recorded-{number}"), rejection)?;
    }
    Ok(())
}

fn write_pair(case: &Value) -> io::Result<()> {
    let [id, format, old, new] = ["id", "format", "old", "new"].map(|key| case[key].as_str().unwrap_or_default());
    let parser = format!("parse_{}", format.to_lowercase());
    write(&parser, &format!("{id}-old"), old)?;
    write(&parser, &format!("{id}-new"), new)?;

    let pair = format!("{format}\n{old}\n---\n{new}");
    let reference = &case["old_references"][0];
    let (Some(name), Some(referenced)) = (reference["name"].as_str(), reference["schema"].as_str()) else {
        write("compare", id, &pair)?;
        write("consumers", id, &pair)?;
        write("consumers", &format!("{id}-ahead"), &format!("{pair}\n---\n\n---\n{new}"))?;
        return write("policies", id, &format!("{pair}\n---\n\n---\n{METADATA}"));
    };
    // The fuzz targets give the reference a one-letter name.
    let pair = format!("{}\n---\n{referenced}", pair.replace(name, "r"));
    ["compare", "consumers", "policies"].into_iter().try_for_each(|target| write(target, id, &pair))
}

/// Adds the message of each rejected registration, and the messages of each failed check.
fn collect_rejections(value: &Value, rejections: &mut Vec<String>) {
    match value {
        Value::Array(items) => items.iter().for_each(|item| collect_rejections(item, rejections)),
        Value::Object(members) => {
            if value["status"] == 409 {
                rejections.extend(value["body"]["message"].as_str().map(str::to_owned));
            }
            if let Some(messages) = value["messages"].as_array() {
                rejections.push(messages.iter().filter_map(Value::as_str).collect::<Vec<_>>().join("\n"));
            }
            members.values().for_each(|member| collect_rejections(member, rejections));
        }
        _ => {}
    }
}

fn write(target: &str, name: &str, text: &str) -> io::Result<()> {
    let folder = Path::new(ROOT).join("corpus").join(target);
    fs::create_dir_all(&folder)?;
    fs::write(folder.join(name), text)
}
