//! Turns bytes into text, as editors and shells save it.

use std::borrow::Cow;

/// UTF-8, or UTF-16 with a byte order mark, and whether invalid bytes had to be replaced.
fn decode_with_replacement(bytes: &[u8]) -> (Cow<'_, str>, bool) {
    let (text, _encoding, has_errors) = encoding_rs::UTF_8.decode(bytes);
    (text, has_errors)
}

/// The text of a file, without a byte order mark, and with LF as its line ends. None if it is not text.
pub fn decode(bytes: &[u8]) -> Option<String> {
    let (text, has_errors) = decode_with_replacement(bytes);
    (!has_errors).then(|| without_mark(&text).replace("\r\n", "\n").replace('\r', "\n"))
}

/// For a search in a file that may be cut off, or may not be text at all. Keeps the line ends.
pub fn decode_lossy(bytes: &[u8]) -> Cow<'_, str> {
    decode_with_replacement(bytes).0
}

/// A text in a resource. A tool that has copied it from a file, such as Helm, has kept that file's byte order mark.
pub fn without_mark(text: &str) -> &str {
    text.trim_start_matches('\u{feff}')
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;

    #[rstest]
    #[case::byte_order_mark(b"\xef\xbb\xbf\xc3\xa9\n", Some("é\n"))]
    #[case::line_ends(b"a\r\nb\rc\n", Some("a\nb\nc\n"))]
    #[case::utf16_le(b"\xff\xfe\xe9\0\r\0\n\0", Some("é\n"))]
    #[case::utf16_be(b"\xfe\xff\0\xe9", Some("é"))]
    #[case::truncated(b"\xff\xfea\0b", None)]
    #[case::latin1(b"\xe9\n", None)]
    fn decodes_utf8_and_utf16_and_normalizes_line_endings(#[case] bytes: &[u8], #[case] expected: Option<&str>) {
        assert_eq!(decode(bytes).as_deref(), expected);
    }
}
