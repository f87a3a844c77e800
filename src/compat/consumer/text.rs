//! Bounded, single-line renderings of user-supplied names.

/// The longest name or value in a message, in characters.
const MAX_NAME: usize = 80;
/// The longest field path in a message, in characters.
const MAX_PATH: usize = 200;
/// How many names a message lists.
const MAX_LISTED: usize = 5;

/// Quotes and escapes a name.
pub(super) fn quoted(name: &str) -> String {
    format!("{:?}", shortened(name, MAX_NAME))
}

/// Quotes and escapes a field path.
pub(super) fn quoted_path(path: &str) -> String {
    format!("{:?}", shortened(path, MAX_PATH))
}

/// Shortens text that needs no quotes, such as a number, and replaces its control characters.
pub(super) fn plain(text: &str) -> String {
    shortened(text, MAX_NAME).replace(|one: char| one.is_control() || matches!(one, '\u{2028}' | '\u{2029}'), " ")
}

/// Keeps both ends of a long text, because the end of a path names the field.
pub(super) fn shortened(text: &str, most: usize) -> String {
    let head = text.char_indices().nth(most / 2);
    let tail = text.char_indices().nth_back(most / 2);
    match head.zip(tail) {
        Some(((head, _), (tail, _))) if head < tail => format!("{}…{}", &text[..head], &text[tail..]),
        _ => text.to_owned(),
    }
}

/// Joins items with a conjunction: `a, b or c`, `a, b, c, d, e and 7 more`.
pub(super) fn listed(items: impl ExactSizeIterator<Item = impl AsRef<str>>, conjunction: &str) -> String {
    let count = items.len();
    let mut shown: Vec<String> = items.take(MAX_LISTED).map(|item| item.as_ref().to_owned()).collect();
    let last =
        if count > MAX_LISTED { format!("{} more", count - MAX_LISTED) } else { shown.pop().unwrap_or_default() };
    if shown.is_empty() { last } else { format!("{} {conjunction} {last}", shown.join(", ")) }
}
