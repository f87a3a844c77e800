//! Converts byte offsets to lines and columns.

use serde::Serialize;

/// A position in a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Position {
    /// The line number, starting at 1.
    pub line: usize,
    /// The column in characters, starting at 1.
    pub column: usize,
}

/// A text, and where its lines start.
pub struct LineIndex<'t> {
    text: &'t str,
    starts: Vec<usize>,
}

impl<'t> LineIndex<'t> {
    pub fn of(text: &'t str) -> LineIndex<'t> {
        let starts = std::iter::once(0).chain(text.match_indices('\n').map(|(at, _)| at + 1)).collect();
        LineIndex { text, starts }
    }

    /// The byte at a line and column.
    pub fn offset_of(&self, Position { line, column }: Position) -> Option<usize> {
        let start = *self.starts.get(line.checked_sub(1)?)?;
        let within = self.text[start..].char_indices().nth(column.saturating_sub(1));
        Some(within.map_or(self.text.trim_end().len(), |(at, _)| start + at))
    }

    /// The line and column of a byte that starts a character.
    pub fn position_of(&self, at: usize) -> Position {
        let line = self.starts.partition_point(|start| *start <= at);
        let start = self.starts[line - 1];
        Position { line, column: 1 + self.text.get(start..at).unwrap_or_default().chars().count() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rstest::rstest;

    #[rstest]
    #[case::first("abc", 0, (1, 1))]
    #[case::after_multibyte_characters("aé€b", 6, (1, 4))]
    #[case::at_a_line_break("a\nb", 1, (1, 2))]
    #[case::after_a_line_break("a\nb", 2, (2, 1))]
    #[case::after_crlf("a\r\nbc", 4, (2, 2))]
    #[case::end("a\n", 2, (2, 1))]
    fn lines_and_columns_start_at_one(#[case] text: &str, #[case] at: usize, #[case] expected: (usize, usize)) {
        let Position { line, column } = LineIndex::of(text).position_of(at);
        assert_eq!((line, column), expected);
    }
}
