//! Writes Protobuf options in one spelling: sorted, and with `(a) = {b: 1}` as `(a).b = 1`.

use std::collections::BTreeMap;

use super::names::Names;

const MAX_DEPTH: usize = 16;
/// The limit on an option name's length, because every nested value repeats it.
const MAX_NAME_BYTES: usize = 256;

/// The values under each name. Those of a repeated option keep their order.
type Entries = BTreeMap<String, Vec<Value>>;

enum Value {
    Scalar(String),
    Message(Entries),
}

/// Reads `name = value` pairs, with or without commas between them. None if they are malformed.
pub fn assignments(mut tokens: &[&str], names: &Names) -> Option<Vec<String>> {
    let entries = entries(&mut tokens, names, 0).filter(|_| tokens.is_empty())?;
    let mut all = flattened("", &entries)?;
    all.sort_by(|one, other| one.0.cmp(&other.0));
    Some(all.into_iter().map(|(name, value)| format!("{name} = {value}")).collect())
}

fn entries(tokens: &mut &[&str], names: &Names, depth: usize) -> Option<Entries> {
    let mut all = Entries::new();
    while !matches!(tokens.first(), None | Some(&"}")) {
        if take(tokens, ",") || take(tokens, ";") {
            continue;
        }
        let length = tokens.iter().position(|token| matches!(*token, "=" | ":" | "{"))?;
        let name = names.option(&tokens.split_off(..length)?.concat());
        let _ = take(tokens, "=") || take(tokens, ":");
        let values = all.entry(name).or_default();
        if !take(tokens, "[") {
            values.push(value(tokens, names, depth)?);
            continue;
        }
        while !take(tokens, "]") {
            values.push(value(tokens, names, depth)?);
            take(tokens, ",");
        }
    }
    Some(all)
}

fn value(tokens: &mut &[&str], names: &Names, depth: usize) -> Option<Value> {
    if take(tokens, "{") {
        let inner = (depth < MAX_DEPTH).then(|| entries(tokens, names, depth + 1))??;
        return take(tokens, "}").then_some(Value::Message(inner));
    }
    let mut text = (*tokens.split_off_first()?).to_owned();
    while let Some(next) = tokens.first() {
        if text.ends_with('"') && next.starts_with('"') {
            // Adjacent strings are one string.
            text.pop();
            text.push_str(&next[1..]);
        } else if text.ends_with(['-', '+']) || matches!(*next, "-" | "+") {
            text.push_str(next);
        } else {
            break;
        }
        tokens.split_off_first();
    }
    Some(Value::Scalar(text))
}

fn take(tokens: &mut &[&str], expected: &str) -> bool {
    tokens.first() == Some(&expected) && tokens.split_off_first().is_some()
}

fn flattened(prefix: &str, entries: &Entries) -> Option<Vec<(String, String)>> {
    let mut all = Vec::new();
    for (name, values) in entries {
        let name = Some(format!("{prefix}{name}")).filter(|name| name.len() <= MAX_NAME_BYTES)?;
        match values.as_slice() {
            [Value::Message(inner)] if !inner.is_empty() => all.extend(flattened(&format!("{name}."), inner)?),
            _ => all.push((name, written(values))),
        }
    }
    Some(all)
}

fn written(values: &[Value]) -> String {
    match values {
        [Value::Scalar(text)] => text.clone(),
        [Value::Message(entries)] => {
            let entries: Vec<_> = entries.iter().map(|(name, values)| format!("{name}: {}", written(values))).collect();
            format!("{{{}}}", entries.join(", "))
        }
        _ => format!("[{}]", values.chunks(1).map(written).collect::<Vec<_>>().join(", ")),
    }
}
