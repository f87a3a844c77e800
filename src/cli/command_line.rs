//! Repeats the running command in a message.

use crate::reconcile::common::messages::shell_quote;

/// The flags whose value may have a secret after its name.
const PAIRS: [&str; 2] = ["--header", "--oauth2-parameter"];

/// The program's own command line, with `flags` added. Secrets are left out.
pub fn with_flags(flags: &str) -> String {
    repeat(&own_words(), flags)
}

/// The program's own long flags of `command` with their values, apart from those whose ids are `dropped`.
pub fn flags_except(command: &clap::Command, dropped: &[&str]) -> Vec<String> {
    select_flags(&own_words(), command, dropped)
}

fn own_words() -> Vec<String> {
    std::env::args_os().skip(1).map(|word| word.to_string_lossy().into_owned()).collect()
}

fn select_flags(words: &[String], command: &clap::Command, dropped: &[&str]) -> Vec<String> {
    let (mut words, mut selected) = (words.iter().take_while(|word| *word != "--"), Vec::new());
    while let Some(word) = words.next() {
        let name = word.split('=').next().and_then(|flag| flag.strip_prefix("--"));
        let Some(flag) = command.get_arguments().find(|flag| name.is_some() && flag.get_long() == name) else {
            continue;
        };
        let value = if flag.get_action().takes_values() && !word.contains('=') { words.next() } else { None };
        if !dropped.contains(&flag.get_id().as_str()) {
            selected.push(without_secret("", word));
            selected.extend(value.map(|value| without_secret(word, value)));
        }
    }
    selected
}

fn repeat(words: &[String], flags: &str) -> String {
    let mut shown = vec!["schema-registrar".to_owned()];
    for (position, word) in words.iter().enumerate() {
        let previous = position.checked_sub(1).map_or("", |before| &words[before]);
        shown.push(shell_quote(&without_secret(previous, word)));
    }
    // After `--`, every word is a path.
    let end = shown.iter().position(|word| word == "--").unwrap_or(shown.len());
    shown.insert(end, flags.to_owned());
    shown.iter().map(|word| if word.is_empty() { "''" } else { word }).collect::<Vec<_>>().join(" ")
}

fn without_secret(previous: &str, word: &str) -> String {
    if let Some((flag, value)) =
        word.split_once('=').filter(|(flag, _)| flag.starts_with("--") && !word.starts_with("---"))
    {
        return format!("{flag}={}", without_secret(flag, value));
    }
    let is_mistaken_file = previous.ends_with("-file") && !std::path::Path::new(word).exists();
    let is_url = word.contains("://") || previous == "--registry" || previous.ends_with("-url");
    let is_name = |name: &str| name.chars().all(|letter| letter.is_ascii_alphanumeric() || "-_".contains(letter));
    match word.split_once('=') {
        Some((name, _)) if PAIRS.contains(&previous) && is_name(name) => format!("{name}=VALUE"),
        _ if PAIRS.contains(&previous) || is_mistaken_file || (is_url && word.contains(['@', '?'])) => {
            "VALUE".to_owned()
        }
        _ => word.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    #[rstest::rstest]
    #[case::plain(&["apply", "my schemas"], "apply 'my schemas' NEW")]
    #[case::empty_value(&["apply", "--against-git", ""], "apply --against-git '' NEW")]
    #[case::paths_at_the_end(&["apply", "--", "-a"], "apply NEW -- -a")]
    #[case::header(&["apply", "--header", "Key=secret"], "apply --header Key=VALUE NEW")]
    #[case::joined(&["apply", "--header=Key=secret"], "apply --header=Key=VALUE NEW")]
    #[case::text_instead_of_a_file(&["apply", "--key-file", "-----BEGIN a="], "apply --key-file VALUE NEW")]
    #[case::password_in_a_url(&["apply", "--registry=http://a:secret@b"], "apply --registry=VALUE NEW")]
    #[case::header_as_for_curl(&["apply", "--header", "Key: c2VjcmV0=="], "apply --header VALUE NEW")]
    #[case::token_in_a_query(&["apply", "--registry", "http://b?token=secret"], "apply --registry VALUE NEW")]
    #[case::password_without_a_scheme(&["apply", "--registry", "a:secret@b"], "apply --registry VALUE NEW")]
    fn command_is_repeated_without_secrets(#[case] words: &[&str], #[case] expected: &str) {
        let words: Vec<_> = words.iter().map(ToString::to_string).collect();
        assert_eq!(super::repeat(&words, "NEW"), format!("schema-registrar {expected}"));
    }
}
