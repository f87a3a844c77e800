//! The limits of the YAML parser, and its errors in our words.

use serde_saphyr::Options;
use serde_saphyr::budget::BudgetBreach;

/// The limit on keys and values in one YAML document, which bounds its memory.
const MAX_NODES: usize = 250_000;

/// The options for YAML as Kubernetes reads it.
pub fn options() -> Options {
    serde_saphyr::options! { budget: serde_saphyr::budget! { max_nodes: MAX_NODES } }
}

pub fn invalid_yaml(error: &serde_saphyr::Error) -> String {
    match error.without_snippet() {
        serde_saphyr::Error::Budget { breach, .. } => describe_limit(breach),
        serde_saphyr::Error::DuplicateMappingKey { key, location } => format!(
            "invalid YAML: {} appears twice in one mapping, again in line {}; keep one, and move the other's content into it",
            key.as_ref().map_or("a key".to_owned(), |key| format!("the key {key:?}")),
            location.line()
        ),
        _ => format!(
            "invalid YAML: {}",
            error.to_string().lines().next().unwrap_or_default().trim_start_matches("error: ")
        ),
    }
}

/// Names the parser's limit on one YAML document.
fn describe_limit(breach: &BudgetBreach) -> String {
    let limits = serde_saphyr::Budget::default();
    let limit = match breach {
        BudgetBreach::Nodes { .. } | BudgetBreach::Events { .. } => format!("{MAX_NODES} keys and values"),
        BudgetBreach::Depth { .. } => format!("{} levels of nesting", limits.max_depth),
        BudgetBreach::Aliases { .. } => format!("{} aliases", limits.max_aliases),
        BudgetBreach::Anchors { .. } => format!("{} anchors", limits.max_anchors),
        BudgetBreach::MergeKeys { .. } => format!("{} merge keys", limits.max_merge_keys),
        BudgetBreach::Documents { .. } => format!("{} documents", limits.max_documents),
        BudgetBreach::ScalarBytes { .. } => format!("{} MiB of text", limits.max_total_scalar_bytes >> 20),
        _ => {
            return "a YAML document repeats too much through its aliases; write the values out, or split it"
                .to_owned();
        }
    };
    format!("a YAML document exceeds the limit of {limit}; split or simplify it")
}
