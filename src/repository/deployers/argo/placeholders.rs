//! Fills in the placeholders of an ApplicationSet, such as `{{env}}` or `{{ .path.basename }}`. No IO.
//!
//! Of Go's templates it reads fields, `index`, `default` and `lower`. Anything else is an unknown value.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use regex::{Captures, Regex};
use serde_json::Value;

use super::path_pattern::MatchedNames;
use super::unknown;
use crate::repository::deployers::context::scalar_text;

/// An action that starts, divides or ends a condition or a loop.
static CONTROL: LazyLock<Option<Regex>> =
    LazyLock::new(|| Regex::new(r"(?s)\{\{-?\s*(if|range|with|else|end)\b.*?\}\}").ok());

#[derive(Clone, Copy, PartialEq)]
pub enum Syntax {
    Plain,
    Go,
}

/// What the generators give one Application.
#[derive(Clone, Default)]
pub struct Parameters {
    /// By their path, such as `cluster.name`.
    pub values: BTreeMap<String, String>,
    /// Whether a generator that needs the cluster may add any other parameter.
    pub is_open: bool,
}

impl Parameters {
    /// Adds each scalar in a value, below a path.
    pub fn add(&mut self, path: &str, value: &Value) {
        let below = |key: &str| if path.is_empty() { key.to_owned() } else { format!("{path}.{key}") };
        match value {
            Value::Null => {}
            Value::Object(members) => members.iter().for_each(|(key, member)| self.add(&below(key), member)),
            Value::Array(items) => {
                items.iter().enumerate().for_each(|(at, item)| self.add(&below(&at.to_string()), item))
            }
            scalar => drop(self.values.insert(path.to_owned(), scalar_text(scalar))),
        }
    }

    pub fn fill(&self, template: &Value, syntax: Syntax) -> Value {
        map_strings(template, &|text| self.fill_text(text, syntax))
    }

    pub fn fill_text(&self, text: &str, syntax: Syntax) -> String {
        static PLAIN: LazyLock<Option<Regex>> = LazyLock::new(|| Regex::new(r"\{\{([^{}]*)\}\}").ok());
        static GO: LazyLock<Option<Regex>> =
            LazyLock::new(|| Regex::new(r"(?s)(?:(\s*)\{\{-|\{\{)(.*?)(?:-\}\}(\s*)|\}\})").ok());
        if syntax == Syntax::Plain {
            return replace_all(&PLAIN, text, |found| self.get(found[1].trim()).unwrap_or_else(|| found[0].to_owned()));
        }
        replace_all(&GO, &without_blocks(text, self), |found| {
            let expression = found[2].trim();
            // An unknown expression may print whole lines, so it stays on its own line.
            let space = |group| found.get(group).map_or("", |space| space.as_str());
            self.evaluate(expression).unwrap_or_else(|| [space(1), &unknown::mark(expression), space(3)].concat())
        })
    }

    /// None if the parameter certainly does not exist.
    fn get(&self, path: &str) -> Option<String> {
        let may_exist = self.is_open && !path.starts_with('.') && !path.contains(' ');
        self.values.get(path).cloned().or_else(|| may_exist.then(|| unknown::mark(path)))
    }

    /// None for an expression that needs a template engine.
    fn evaluate(&self, expression: &str) -> Option<String> {
        let spaced = expression.replace('|', " | ");
        let words: Vec<_> = spaced.split_whitespace().collect();
        match words.as_slice() {
            [reference @ .., "|", "default", default] | ["default", default, reference @ ..] => {
                let value = self.get(&path_of(reference)?).filter(|value| !value.is_empty());
                value.or_else(|| unquoted(default).map(str::to_owned).or_else(|| self.evaluate(default)))
            }
            [field, "|", "lower"] | ["lower", field] => self
                .values
                .get(&path_of(&[field])?)
                .filter(|value| !unknown::is_in(value))
                .map(|value| value.to_lowercase()),
            reference => Some(self.get(&path_of(reference)?).unwrap_or_else(|| "<no value>".to_owned())),
        }
    }
}

/// Marks each condition and loop as unknown. One of several lines keeps its keys, with a mark on each line.
fn without_blocks(text: &str, parameters: &Parameters) -> String {
    let masked = |block: &str| {
        if !block.contains('\n') {
            return match known_branches(block, parameters) {
                Some(texts) => unknown::mark_choice(block, &texts),
                None => unknown::mark(block),
            };
        }
        let body = replace_all(&CONTROL, block, |_| String::new());
        let marked =
            |line: &str| if line.trim().is_empty() { String::new() } else { format!("{line} {}", unknown::LINE) };
        body.split('\n').map(marked).collect::<Vec<_>>().join("\n")
    };

    let mut result = String::new();
    let mut copied = 0;
    let mut open_blocks = Vec::new();
    for action in CONTROL.iter().flat_map(|pattern| pattern.captures_iter(text)) {
        let span = action.get_match().range();
        if !matches!(&action[1], "else" | "end") {
            open_blocks.push(span.start);
        } else if &action[1] == "end"
            && let Some(start) = open_blocks.pop()
            && open_blocks.is_empty()
        {
            result.extend([&text[copied..start], &masked(&text[start..span.end])]);
            copied = span.end;
        }
    }
    result + &text[copied..]
}

/// The texts that a condition may print. None for a loop, a nested condition, or a branch with an unknown value.
fn known_branches(block: &str, parameters: &Parameters) -> Option<Vec<String>> {
    let control = CONTROL.as_ref()?;
    let actions: Vec<_> = control.captures_iter(block).collect();
    let [first, dividers @ .., _end] = actions.as_slice() else { return None };
    // After `else with`, the fields are no longer the parameters.
    let is_plain_else = |action: &Captures<'_>| &action[1] == "else" && !action[0].contains(" with ");
    if &first[1] != "if" || !dividers.iter().all(is_plain_else) {
        return None;
    }

    let branches = control.split(block).skip(1).take(dividers.len() + 1);
    let mut texts: Vec<_> = branches.map(|branch| parameters.fill_text(branch.trim(), Syntax::Go)).collect();
    let has_final_else = dividers.last().is_some_and(|action| !action[0].contains("if"));
    if !has_final_else {
        texts.push(String::new());
    }
    if texts.iter().any(|text| unknown::is_in(text)) { None } else { Some(texts) }
}

fn replace_all(pattern: &Option<Regex>, text: &str, replacement: impl Fn(&Captures<'_>) -> String) -> String {
    pattern.as_ref().map_or_else(|| text.to_owned(), |pattern| pattern.replace_all(text, replacement).into_owned())
}

/// The parameter that `.a.b` or `index .a "b"` names.
fn path_of(words: &[&str]) -> Option<String> {
    match words {
        [field] => field.trim_start_matches('$').strip_prefix('.').map(str::to_owned),
        ["index", field, key] => {
            let key = if key.parse::<usize>().is_ok() { key } else { unquoted(key)? };
            Some(format!("{}.{key}", path_of(&[field])?).trim_start_matches('.').to_owned())
        }
        _ => None,
    }
}

fn unquoted(word: &str) -> Option<&str> {
    word.strip_prefix('"')?.strip_suffix('"')
}

/// Replaces unknown values with the names that they have matched.
pub fn with_names(value: &Value, names: &MatchedNames) -> Value {
    map_strings(value, &|text| unknown::replace(text, |mark| names.get(mark).map_or(mark, String::as_str).to_owned()))
}

fn map_strings(value: &Value, change: &dyn Fn(&str) -> String) -> Value {
    match value {
        Value::String(text) => change(text).into(),
        Value::Array(items) => items.iter().map(|item| map_strings(item, change)).collect(),
        Value::Object(members) => {
            members.iter().map(|(key, member)| (change(key), map_strings(member, change))).collect()
        }
        other => other.clone(),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::Syntax::{Go, Plain};
    use super::*;

    #[rstest::rstest]
    #[case::plain(Plain, "{{ a.b }}-{{a.b}}", false, "x-x")]
    #[case::absent_stays(Plain, "{{other}}", false, "{{other}}")]
    #[case::of_a_cluster(Plain, "{{name}}", true, "${ARGOCD_name}")]
    #[case::meant_for_helm(Plain, "{{ .Release.Name }}", true, "{{ .Release.Name }}")]
    #[case::trimmed(Go, "1 {{- .a.b -}} 2", false, "1x2")]
    #[case::index(Go, r#"{{ index .a "b" }}{{index .list 1}}"#, false, "x8")]
    #[case::default_unused(Go, r#"{{ .a.b|default "y" }}"#, false, "x")]
    #[case::default_is_a_field(Go, "{{ default .a.b .other }}", false, "x")]
    #[case::default_may_be_unused(Go, r#"{{ .other | default "y" }}"#, true, "${ARGOCD_other}")]
    #[case::function(Go, "{{upper .a}}", false, "${ARGOCD_upper__a}")]
    #[case::condition(
        Go,
        "{{if .a}}1{{end}}/{{ .a.b }}",
        false,
        "${ARGOCD___if__a__1__end___ARGOCD_OR_x31_ARGOCD_OR_}/x"
    )]
    fn placeholder(#[case] syntax: Syntax, #[case] text: &str, #[case] is_open: bool, #[case] expected: &str) {
        let mut parameters = Parameters { is_open, ..Parameters::default() };
        parameters.add("", &json!({"a": {"b": "x"}, "list": [7, 8]}));
        assert_eq!(parameters.fill_text(text, syntax), expected);
    }

    #[rstest::rstest]
    #[case::with_else("{{if .a}}1{{else}}2{{end}}", Some("1,2"))]
    #[case::without_else("{{if .a}}1{{else if .b}}2{{end}}", Some("1,2,"))]
    #[case::known_field("{{if .a -}} 1 {{- else}}{{.env}}{{end}}", Some("1,dev"))]
    #[case::unknown_field("{{if .a}}1{{else}}{{.name}}{{end}}", None)]
    #[case::nested("{{if .a}}1{{if .b}}2{{end}}{{end}}", None)]
    #[case::other_fields("{{if .a}}1{{else with .b}}{{.env}}{{end}}", None)]
    #[case::repeated("{{range .a}}1{{end}}", None)]
    fn branches(#[case] block: &str, #[case] expected: Option<&str>) {
        let mut parameters = Parameters { is_open: true, ..Parameters::default() };
        parameters.add("env", &json!("dev"));
        assert_eq!(known_branches(block, &parameters).map(|texts| texts.join(",")).as_deref(), expected);
    }
}
