//! Finds the options that Confluent's normalization does not merge, although `protoc` does.

use std::collections::BTreeMap;

use super::{Scanner, next_token};

/// The fields and values that one element sets, by option and message, such as `(rule).text`.
type DottedOptions<'a> = BTreeMap<String, Vec<(&'a str, &'a str)>>;

/// Finds two options such as `(rule).text.min = 1, (rule).text.max = 64` on one element. Returns them as one option.
pub(crate) fn merged_spelling_of_dotted_options(text: &str) -> Option<String> {
    let mut scanner = Scanner::new(text);
    let tokens: Vec<_> = std::iter::from_fn(|| next_token(&mut scanner).ok()?).collect();
    let mut elements = vec![DottedOptions::new()];
    for position in 0..tokens.len() {
        match tokens[position..] {
            ["{" | "[", ..] => elements.push(DottedOptions::new()),
            ["}" | "]", ..] if elements.len() > 1 => {
                if let Some(spelling) = elements.pop().as_ref().and_then(merged) {
                    return Some(spelling);
                }
            }
            ["(", option, ")", path, "=", value, ..] => {
                let Some((message, field)) = path.trim_start_matches('.').split_once('.') else { continue };
                elements.last_mut()?.entry(format!("({option}).{message}")).or_default().push((field, value));
            }
            _ => {}
        }
    }
    elements.first().and_then(merged)
}

fn merged(options: &DottedOptions<'_>) -> Option<String> {
    let (name, fields) = options.iter().find(|(_, fields)| fields.len() > 1)?;
    let is_simple = |(field, value): &(&str, &str)| !field.contains('.') && !["{", "[", "-"].contains(value);
    let entries: Vec<_> = fields.iter().map(|(field, value)| format!("{field}: {value}")).collect();
    Some(format!("{name} = {{{}}}", if fields.iter().all(is_simple) { entries.join(", ") } else { "…".to_owned() }))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Measured with Confluent 8.3.1 and its Java serializer.
    #[rstest::rstest]
    #[case("[(r).text.min = 1, (r).text.max = 64]", Some("(r).text = {min: 1, max: 64}"))]
    #[case("[(r).text.min = 1, (r).text.deep.a = 2]", Some("(r).text = {…}"))]
    #[case("; option (m).text.min = 1; option (m).text.max = 2", Some("(m).text = {min: 1, max: 2}"))]
    #[case("[(r).text = {min: 1, max: 64}]", None)]
    #[case("[(r).need = true, (r).text.min = 1]", None)]
    #[case("[(r).need = true, (r).x = 1]", None)]
    #[case("[(r).text.min = 1]; string b = 2 [(r).text.max = 2]", None)]
    fn two_fields_of_one_nested_message_are_not_merged(#[case] options: &str, #[case] expected: Option<&str>) {
        let text = format!("message Order {{ string a = 1 {options}; }}");
        assert_eq!(merged_spelling_of_dotted_options(&text).as_deref(), expected);
    }
}
