//! Decodes a text file as editors and shells save it.

/// Decodes UTF-8, or UTF-16 with a byte order mark. Drops the mark and converts line ends to LF.
pub fn decode(bytes: &[u8]) -> Option<String> {
    let text = match bytes {
        [0xff, 0xfe, rest @ ..] => utf16(rest, u16::from_le_bytes)?,
        [0xfe, 0xff, rest @ ..] => utf16(rest, u16::from_be_bytes)?,
        _ => str::from_utf8(bytes).ok()?.to_owned(),
    };
    Some(text.trim_start_matches('\u{feff}').replace("\r\n", "\n").replace('\r', "\n"))
}

fn utf16(bytes: &[u8], unit: fn([u8; 2]) -> u16) -> Option<String> {
    let (pairs, []) = bytes.as_chunks() else { return None };
    char::decode_utf16(pairs.iter().copied().map(unit)).collect::<Result<_, _>>().ok()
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
