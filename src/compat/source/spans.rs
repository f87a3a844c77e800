//! Byte ranges in the reader's and the writer's text.

use std::ops::Range;

/// What the reader's and the writer's text have of that which a difference speaks of, in bytes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Spans {
    pub(crate) reader: Option<Range<usize>>,
    pub(crate) writer: Option<Range<usize>>,
}
