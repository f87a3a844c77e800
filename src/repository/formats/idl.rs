//! Splits Avro IDL into tokens, and finds where it declares a part of its compiled schema.

use std::ops::Range;
use std::sync::LazyLock;

use regex::Regex;

use crate::schema::json_text::Json;

/// Words, strings and punctuation, without comments.
pub fn tokens(text: &str) -> Vec<(&str, Range<usize>)> {
    static TOKEN: LazyLock<Option<Regex>> =
        LazyLock::new(|| Regex::new(r#"(?s)//[^\n]*|/\*.*?(\*/|\z)|"(\\.|[^"\\])*"|[\w.`-]+|\S"#).ok());
    let found = TOKEN.iter().flat_map(|pattern| pattern.find_iter(text));
    found
        .filter(|token| !token.as_str().starts_with("//") && !token.as_str().starts_with("/*"))
        .map(|token| (token.as_str(), token.range()))
        .collect()
}

pub fn is_definition(word: &str) -> bool {
    matches!(word, "record" | "error" | "enum" | "fixed")
}

/// The file and the offset of the innermost of `nodes` that one of `files` declares. `nodes` is a path from the root of the
/// compiled schema.
pub fn place_of_node(files: &[&str], nodes: &[&Json<'_>]) -> (usize, usize) {
    let files: Vec<_> = files.iter().map(|text| tokens(text)).collect();
    let (mut file, mut at) = (0, 0);
    for (node, name) in nodes.iter().filter_map(|node| Some((node, node.get_text("name")?))) {
        let is_name = |word: &str| word.trim_matches('`') == name;
        let found = if node.get_text("type").is_some_and(is_definition) {
            files.iter().enumerate().find_map(|(number, tokens)| {
                let position = tokens.windows(2).position(|words| is_definition(words[0].0) && is_name(words[1].0))?;
                Some((number, position + 1))
            })
        } else {
            files[file][at..]
                .windows(2)
                .position(|words| is_name(words[0].0) && matches!(words[1].0, ";" | "=" | ","))
                .map(|position| (file, at + position))
        };
        let Some(found) = found else { break };
        (file, at) = found;
    }
    (file, files[file].get(at).map_or(0, |(_, span)| span.start))
}
