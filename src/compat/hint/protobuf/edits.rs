//! Applies a batch of text edits.

use std::collections::HashSet;
use std::ops::Range;

use crate::schema::protobuf::Message;

/// A byte range and its replacement.
pub(crate) type Edit = (Range<usize>, String);

/// Applies non-overlapping edits. An insertion must precede a deletion at the same offset.
pub(crate) fn apply_edits(text: &str, mut edits: Vec<Edit>) -> String {
    edits.sort_by_key(|(span, _)| span.start);
    let (mut out, mut copied) = (String::with_capacity(text.len()), 0);
    for (span, new) in edits {
        out.push_str(text.get(copied..span.start).unwrap_or_default());
        out.push_str(&new);
        copied = span.end;
    }
    out.push_str(&text[copied..]);
    out
}

/// Returns edits that remove the given fields and any oneofs that become empty.
pub(crate) fn remove_fields(message: &Message, numbers: &HashSet<i32>) -> Vec<Edit> {
    let fields = message.fields.iter().filter(|field| numbers.contains(&field.number));
    let mut spans: Vec<_> = fields.map(|field| field.span.clone()).collect();
    for oneof in &message.oneofs {
        let members = oneof.fields.iter().filter(|field| numbers.contains(&field.number));
        let members: Vec<_> = members.map(|field| field.span.clone()).collect();
        let is_all = !members.is_empty() && members.len() == oneof.fields.len();
        spans.extend(if is_all { vec![oneof.span.clone()] } else { members });
    }
    spans.into_iter().map(|span| (span, String::new())).collect()
}
