//! Recognises a base64 `FileDescriptorProto`, which Confluent accepts in place of text. The engine does not compare
//! those.

use base64::Engine;
use base64::engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig};

use super::error::ParseError;

/// Like Java's decoder, this allows missing padding and trailing bits.
const BASE64: GeneralPurpose = GeneralPurpose::new(
    &base64::alphabet::STANDARD,
    GeneralPurposeConfig::new()
        .with_decode_padding_mode(DecodePaddingMode::Indifferent)
        .with_decode_allow_trailing_bits(true),
);

/// Returns an "unsupported" error if the text is a base64 descriptor, and otherwise `error`.
pub(super) fn or_descriptor(text: &str, error: ParseError) -> ParseError {
    if BASE64.decode(text).is_ok_and(|bytes| is_message(&bytes)) {
        let what = "schema-registrar cannot check a base64 descriptor".to_owned();
        return ParseError::Unsupported { what, line: 1, column: 1 };
    }
    error
}

/// Whether the bytes are a non-empty Protobuf message.
fn is_message(mut bytes: &[u8]) -> bool {
    if bytes.is_empty() {
        return false;
    }
    while !bytes.is_empty() {
        match field(bytes) {
            Some(rest) => bytes = rest,
            None => return false,
        }
    }
    true
}

/// Skips one field. Descriptors have no groups.
fn field(bytes: &[u8]) -> Option<&[u8]> {
    let (tag, rest) = varint(bytes)?;
    match (tag >> 3, tag & 7) {
        (0, _) => None,
        (_, 0) => varint(rest).map(|(_, rest)| rest),
        (_, 1) => rest.get(8..),
        (_, 2) => varint(rest).and_then(|(length, rest)| rest.get(usize::try_from(length).ok()?..)),
        (_, 5) => rest.get(4..),
        _ => None,
    }
}

fn varint(bytes: &[u8]) -> Option<(u64, &[u8])> {
    let mut value = 0;
    for (index, byte) in bytes.iter().enumerate().take(10) {
        value |= u64::from(byte & 0x7f) << (7 * index);
        if byte & 0x80 == 0 {
            return Some((value, &bytes[index + 1..]));
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use crate::schema::protobuf::parse;
    use crate::schema::reference::Reading;
    use rstest::rstest;

    #[rstest]
    #[case::a_file_descriptor("CgdhLnByb3RvIgMKAU0=", true)] // name: "a.proto", message_type: { name: "M" }
    #[case::without_padding("CgdhLnByb3RvIgMKAU0", true)]
    #[case::a_word("hull", false)]
    #[case::not_base64("message", false)]
    fn base64_file_descriptor_is_unsupported_rather_than_invalid(#[case] text: &str, #[case] left: bool) {
        let error = parse(text, &[], Reading::New).unwrap_err();
        assert_eq!(!error.is_refusal(), left, "{error}");
    }
}
