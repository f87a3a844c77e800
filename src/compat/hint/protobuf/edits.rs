//! Changes of a text, made all at once.

use std::collections::HashSet;
use std::ops::Range;

use crate::schema::protobuf::Message;

/// A stretch of the text, and what is to stand there.
pub(crate) type Edit = (Range<usize>, String);

/// Makes the edits, which do not overlap. What is put before something that goes has to come first.
pub(crate) fn edited(text: &str, mut edits: Vec<Edit>) -> String {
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

/// Takes fields out of a message, and with them the oneofs in which nothing is left.
pub(crate) fn taken_out(message: &Message, numbers: &HashSet<i32>) -> Vec<Edit> {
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
