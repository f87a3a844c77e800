//! Terminal output: colour, width, closed pipes, and sanitizing of control characters.

mod causes;
pub mod columns;
pub mod diagnostic;
pub mod excerpt;
pub mod files;
mod human;
mod machine;
mod markdown;
pub mod render;
mod root;
mod sections;
mod summary;

use std::io::{self, IsTerminal, Write};

use annotate_snippets::renderer::Style;

/// The longest message, in characters: unions and enums can have any number of members.
const MAX_MESSAGE: usize = 1_000;

/// The default terminal width.
const WIDTH: usize = 100;

/// The values of `-o` in a command that has no further formats.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, clap::ValueEnum)]
pub enum Format {
    #[default]
    #[value(alias = "text")]
    Human,
    Json,
}

/// The display settings of standard output.
#[derive(Clone, Copy, Debug)]
pub struct Terminal {
    /// False for a pipe or a file, where a program may read the lines.
    pub is_interactive: bool,
    pub is_coloured: bool,
    /// The width in columns.
    pub width: usize,
}

impl Terminal {
    pub fn of_standard_output() -> Terminal {
        let variable = |name| std::env::var(name).ok().filter(|value| !value.is_empty());
        let is_terminal = io::stdout().is_terminal();
        let measured = || terminal_size::terminal_size_of(io::stdout()).map(|(width, _)| width.0.to_string());
        Terminal {
            is_interactive: is_terminal,
            is_coloured: has_colours(is_terminal, variable("NO_COLOR").is_some(), variable("TERM").as_deref()),
            width: terminal_width(variable("COLUMNS").or_else(measured).as_deref()),
        }
    }

    pub fn paint(&self, style: Style, text: &str) -> String {
        if self.is_coloured { format!("{style}{text}{style:#}") } else { text.to_owned() }
    }

    /// Indents a message. On a terminal, it also breaks the message into lines.
    pub fn paragraph(&self, text: &str, indent: &str) -> String {
        if self.is_interactive {
            wrap(text, self.width, indent, &format!("{indent}  "))
        } else {
            format!("{indent}{text}")
        }
    }
}

/// Breaks lines only at spaces, so that paths and flags can be copied.
pub fn wrap(text: &str, width: usize, first_indent: &str, indent: &str) -> String {
    let options = textwrap::Options::new(width)
        .initial_indent(first_indent)
        .subsequent_indent(indent)
        .break_words(false)
        .word_separator(textwrap::WordSeparator::AsciiSpace)
        .word_splitter(textwrap::WordSplitter::NoHyphenation);
    textwrap::fill(text, options)
}

fn has_colours(is_terminal: bool, no_color: bool, terminal: Option<&str>) -> bool {
    is_terminal && !no_color && terminal != Some("dumb")
}

fn terminal_width(columns: Option<&str>) -> usize {
    columns.and_then(|columns| columns.parse().ok()).unwrap_or(WIDTH).clamp(60, 200)
}

/// Writes to standard output, ignoring a closed pipe.
pub fn print(text: &str) -> io::Result<()> {
    let mut output = io::stdout().lock();
    ignore_closed_pipe(output.write_all(text.as_bytes()).and_then(|()| output.flush()))
}

/// Treats a broken pipe as success.
pub fn ignore_closed_pipe(written: io::Result<()>) -> io::Result<()> {
    match written {
        Err(error) if error.kind() == io::ErrorKind::BrokenPipe => Ok(()),
        written => written,
    }
}

/// Replaces control characters and truncates to one message line.
pub fn message_line(text: &str) -> String {
    let mut characters = text.chars();
    let mut line: String = characters.by_ref().take(MAX_MESSAGE).map(replace_control).collect();
    if characters.next().is_some() {
        line.pop();
        line.push('…');
    }
    line
}

/// Writes a line to standard error. If that is closed or full, the command still has to do its work.
pub fn print_diagnostic(line: &str) {
    let _ = writeln!(io::stderr(), "{line}");
}

pub fn print_warning(text: &str) {
    print_diagnostic(&format!("warning: {}", message_line(text)));
}

/// Replaces control characters without changing byte offsets.
pub fn replace_control_characters(text: &str) -> String {
    // The renderer handles ASCII controls. A C1 control is two bytes long in UTF-8, like its replacement.
    text.chars().map(|character| if is_c1_control(character) { '·' } else { character }).collect()
}

/// Escapes the control characters that JSON allows but a terminal would interpret.
pub fn escape_controls_in_json(json: &str) -> String {
    let mut text = String::with_capacity(json.len());
    for character in json.chars() {
        match character {
            '\n' => text.push('\n'),
            character if character.is_control() => text.push_str(&format!("\\u{:04x}", u32::from(character))),
            character => text.push(character),
        }
    }
    text
}

fn is_c1_control(character: char) -> bool {
    matches!(character, '\u{80}'..='\u{9f}')
}

fn replace_control(character: char) -> char {
    match character {
        // Bidirectional overrides.
        '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}' => '\u{fffd}',
        // Not allowed in XML.
        '\u{fffe}' | '\u{ffff}' => '\u{fffd}',
        character if character.is_control() => '\u{fffd}',
        character => character,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rstest::rstest;

    #[rstest]
    #[case::terminal(true, false, Some("xterm"), true)]
    #[case::pipe(false, false, Some("xterm"), false)]
    #[case::no_color_is_set(true, true, Some("xterm"), false)]
    #[case::a_terminal_without_colours(true, false, Some("dumb"), false)]
    #[case::a_terminal_without_name(true, false, None, true)]
    fn colour_is_used_only_on_a_capable_terminal(
        #[case] is_terminal: bool,
        #[case] no_color: bool,
        #[case] terminal: Option<&str>,
        #[case] expected: bool,
    ) {
        assert_eq!(has_colours(is_terminal, no_color, terminal), expected);
    }

    #[rstest]
    #[case(None, 100)]
    #[case(Some("80"), 80)]
    #[case(Some("10"), 60)]
    #[case(Some("100000"), 200)]
    #[case(Some("wide"), 100)]
    fn terminal_width_is_clamped(#[case] columns: Option<&str>, #[case] expected: usize) {
        assert_eq!(terminal_width(columns), expected);
    }

    #[test]
    fn messages_are_truncated_and_lose_control_characters() {
        assert_eq!(message_line("a\n\u{1b}[31m\u{9b}b\u{202e}"), "a\u{fffd}\u{fffd}[31m\u{fffd}b\u{fffd}");
        let long = message_line(&"é".repeat(2_000));
        assert_eq!((long.chars().count(), long.ends_with("é…")), (1_000, true));
    }

    #[test]
    fn replacing_control_characters_preserves_byte_offsets() {
        let text = "a\u{9b}31m\u{85}b";
        assert_eq!(replace_control_characters(text), "a·31m·b");
        assert_eq!(replace_control_characters(text).len(), text.len());
    }
}
