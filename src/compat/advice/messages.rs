//! Helpers for advice messages.

use super::model::Advice;
use crate::codes::Code;
use crate::compat::model::lists;
use crate::findings::Remedy;
use crate::findings::Sentence;

/// An advice with a remedy.
pub(super) fn advice(
    code: Code,
    path: impl Into<String>,
    message: impl Into<Sentence>,
    remedy: impl Into<Remedy>,
) -> Advice {
    Advice::new(code, path.into(), message, Some(remedy.into()))
}

/// The maximum number of names that a message lists.
const MAX_LISTED: usize = 5;

/// Joins names for a message: `a`, `a and b`, `a, b and c`, `a, b, c, d, e and 7 more`.
pub(super) fn listed<S: AsRef<str>>(names: &[S]) -> String {
    // Never write "and 1 more": the name itself is about as short.
    let most = if names.len() > MAX_LISTED + 1 { MAX_LISTED } else { names.len() };
    lists::listed(&lists::cut(most, names.iter().map(|name| [name.as_ref().to_owned()])))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_lists_are_truncated_with_a_count() {
        let names = |count: usize| (1..=count).map(|at| format!("f{at}")).collect::<Vec<_>>();
        assert_eq!(listed(&names(0)), "");
        assert_eq!(listed(&names(1)), "f1");
        assert_eq!(listed(&names(3)), "f1, f2 and f3");
        assert_eq!(listed(&names(6)), "f1, f2, f3, f4, f5 and f6");
        assert_eq!(listed(&names(9)), "f1, f2, f3, f4, f5 and 4 more");
    }
}
