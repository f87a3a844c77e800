//! Joins and truncates lists for messages.

/// Joins names for a message: `a`, `a and b`, `a, b and c`.
pub(crate) fn listed<S: AsRef<str>>(items: &[S]) -> String {
    let items: Vec<&str> = items.iter().map(AsRef::as_ref).collect();
    match items.split_last() {
        Some((last, before)) if !before.is_empty() => format!("{} and {last}", before.join(", ")),
        _ => items.concat(),
    }
}

/// Joins the first distinct items and counts the rest: `a or b or 7 more`.
pub(crate) fn first(most: usize, items: impl ExactSizeIterator<Item: Into<String>>, between: &str) -> String {
    cut(most, items.map(|item| [item.into()])).join(between)
}

/// Truncates to the first distinct items, plus an entry such as `7 more`.
pub(crate) fn cut(most: usize, mut all: impl ExactSizeIterator<Item: IntoIterator<Item = String>>) -> Vec<String> {
    let mut listed: Vec<String> = Vec::new();
    while let Some(items) = all.next() {
        for item in items {
            if !listed.contains(&item) {
                listed.push(item);
            }
        }
        if listed.len() >= most && all.len() > 0 {
            listed.push(format!("{} more", all.len()));
            break;
        }
    }
    listed
}
