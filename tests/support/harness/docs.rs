//! The project's documentation, as input for tests.

use std::fs;
use std::path::Path;

use serde_json::{Value, json};

/// The line with which the manual's resources name the shared registry.
pub const REGISTRY_REF: &str = "  registryRef: {kind: ClusterSchemaRegistry, name: main}\n";

/// The YAML blocks of README.md and the guides that start with `apiVersion:`. Tests apply them to real servers.
///
/// A block that starts with a comment is only validated, by `tests/offline/pure/docs.rs`. The tutorial has its own test.
pub fn manifests() -> Vec<String> {
    yaml_blocks().into_iter().filter(|block| block.starts_with("apiVersion:")).collect()
}

/// The excerpts of the same pages, each [`completed`] to a manifest.
pub fn excerpts() -> Vec<String> {
    yaml_blocks().iter().filter_map(|block| completed(block)).collect()
}

/// An excerpt, which starts with `# In a KIND`, completed with the fields that its kind requires.
pub fn completed(excerpt: &str) -> Option<String> {
    let kind = excerpt.strip_prefix("# In a ")?.split_whitespace().next()?;
    let mut resource: Value = serde_saphyr::from_str(excerpt).expect("an excerpt is YAML");
    let spec = &mut resource["spec"];
    if kind.ends_with("Registry") && spec["urls"].is_null() {
        spec["urls"] = json!(["https://registry.example.com"]);
    }
    let has_text = ["schema", "schemaFrom", "version"].iter().any(|field| spec.get(field).is_some());
    if kind == "Schema" || (kind == "SchemaConsumer" && !has_text) {
        spec["schema"] = json!(r#"{"type": "record", "name": "Order", "fields": []}"#);
    }
    let api_version = "schemaregistrar.dev/v1alpha1";
    Some(json!({"apiVersion": api_version, "kind": kind, "metadata": {"name": "excerpt"}, "spec": spec}).to_string())
}

fn yaml_blocks() -> Vec<String> {
    let root = Path::new(crate::ROOT);
    let guides = fs::read_dir(root.join("docs/guides")).expect("the guides are readable").flatten();
    let pages = guides.map(|entry| entry.path()).chain([root.join("README.md")]);
    let text: String = pages.map(|page| fs::read_to_string(page).expect("pages are text")).collect();
    let blocks = text.split("```yaml\n").skip(1);
    blocks.map(|rest| rest.split_once("```").expect("a block ends").0.to_owned()).collect()
}
