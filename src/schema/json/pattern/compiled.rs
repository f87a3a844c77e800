//! A size-limited cache of compiled patterns. Callers must bound the reported work.

use std::collections::HashMap;

use super::{Pattern, Set};

/// Compiled patterns by their text. Unsupported patterns are cached as `None`.
#[derive(Default)]
pub(crate) struct Patterns<'s> {
    compiled: HashMap<&'s str, Option<Pattern>>,
    size: usize,
}

/// The limit on the total size of cached patterns, in bytes.
const MAX_SIZE: usize = 8 << 20;

impl<'s> Patterns<'s> {
    /// Returns whether a pattern matches a name (`None` if that cannot be determined), and the work spent in budget
    /// units.
    pub fn search(&mut self, pattern: &'s str, name: &str) -> (Option<bool>, usize) {
        let compiling = if self.compiled.contains_key(pattern) { 0 } else { self.compile(pattern) };
        let (found, matching) = self.compiled[pattern].as_ref().map_or((None, 0), |pattern| pattern.search(name));
        (found, 1 + compiling + matching + name.len() / 8)
    }

    fn compile(&mut self, pattern: &'s str) -> usize {
        if self.size > MAX_SIZE {
            *self = Patterns::default();
        }
        let compiled = Pattern::new(pattern);
        // Estimate the size generously: each pattern character may allocate its own character set.
        let size = compiled.as_ref().map_or(0, |compiled| compiled.size() + pattern.len() * size_of::<Set>());
        self.size += size;
        self.compiled.insert(pattern, compiled);
        (pattern.len() + size) / 4
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pattern_is_compiled_once() {
        let class = format!("^[{}]$", "ab".repeat(10_000));
        let mut patterns = Patterns::default();
        let (found, first) = patterns.search(&class, "b");
        let (_, again) = patterns.search(&class, "b");
        assert_eq!(found, Some(true));
        assert!(first > 10_000 && again < 100, "{first}, then {again}");
    }
}
