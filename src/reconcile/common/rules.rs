//! Gives the rules of a planner their names, for the debug log.

/// Pairs each function with its name.
macro_rules! named_rules {
    ($($rule:ident),+ $(,)?) => {
        &[$((stringify!($rule), $rule)),+]
    };
}

pub(crate) use named_rules;
