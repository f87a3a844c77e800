//! Detects the JSON Schemas on which the engine is known to differ from Confluent.

use std::collections::HashMap;

use super::dangling::references;
use crate::schema::canonical::json::parse_json;

/// Whether a schema of draft 2019-09 or later has a cycle of `$ref`s. Confluent unrolls those to a depth that varies.
pub(crate) fn is_recursive_in_newer_draft(text: &str) -> bool {
    let Ok(schema) = parse_json(text, false) else { return false };
    if !schema["$schema"].as_str().is_some_and(|draft| draft.contains("/draft/20")) {
        return false;
    }
    // A depth-first search. The value says whether the target is still on the path.
    let mut visited: HashMap<&str, bool> = HashMap::new();
    let mut stack = vec![("#", true)];
    while let Some((target, is_entering)) = stack.pop() {
        match (is_entering, visited.get(target)) {
            (true, Some(true)) => return true,
            (true, None) => {
                let mut next = Vec::new();
                target
                    .strip_prefix('#')
                    .and_then(|pointer| schema.pointer(pointer))
                    .inspect(|part| references(part, &mut next));
                visited.insert(target, true);
                stack.push((target, false));
                stack.extend(next.into_iter().map(|next| (next, true)));
            }
            _ => drop(visited.insert(target, false)),
        }
    }
    false
}
