//! Byte ranges in the reader's and the writer's text.

use std::ops::Range;

/// The byte ranges of a finding's element in both texts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Spans {
    pub(crate) reader: Option<Range<usize>>,
    pub(crate) writer: Option<Range<usize>>,
}
