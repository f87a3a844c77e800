//! Protobuf as Square's Wire writes it. Confluent stores the same lines in the same order, with fewer blank ones.

const HEADER: &str = "// Proto schema formatted by Wire, do not edit.\n// Source: \n";

/// The statements that Wire writes without blank lines among themselves.
const GROUPED: [&str; 4] = ["import", "option", "reserved", "extensions"];

/// The file, or something in braces or brackets.
struct Block<'a> {
    /// Whether blank lines separate its statements.
    is_spaced: bool,
    last_keyword: Option<&'a str>,
}

pub(super) fn canonical(text: &str) -> String {
    let mut canonical = HEADER.to_owned();
    let mut blocks = vec![Block { is_spaced: true, last_keyword: Some("//") }];
    for line in text.lines().filter(|line| !line.trim().is_empty()) {
        let statement = line.trim();
        let keyword = statement.split(' ').next().unwrap_or_default();
        if statement.starts_with(['}', ']']) {
            blocks.pop();
        } else if let Some(block) = blocks.last_mut() {
            let starts_group = |last: &str| last != keyword || !GROUPED.contains(&keyword);
            if block.is_spaced && block.last_keyword.is_some_and(starts_group) {
                canonical.push('\n');
            }
            block.last_keyword = Some(keyword);
        }
        if statement.ends_with(['{', '[']) {
            blocks.push(Block { is_spaced: keyword == "message", last_keyword: None });
        }
        canonical.push_str(line);
        canonical.push('\n');
    }
    canonical
}
