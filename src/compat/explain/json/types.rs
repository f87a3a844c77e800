//! A bit set of JSON types that separates integers from other numbers.

/// A set of JSON types, with one bit per type.
pub type Types = u8;

pub const NULL: Types = 1;
pub const BOOLEAN: Types = 2;
pub const STRING: Types = 4;
pub const INTEGER: Types = 8;
/// A number that is not an integer.
pub const FRACTION: Types = 16;
pub const OBJECT: Types = 32;
pub const ARRAY: Types = 64;
pub const NUMBER: Types = INTEGER | FRACTION;
pub const ALL: Types = 127;

/// The names of these types. `number` includes `integer`.
pub(crate) fn names_of(types: Types) -> Vec<&'static str> {
    const NAMES: [(Types, &str); 7] = [
        (STRING, "string"),
        (FRACTION, "number"),
        (INTEGER, "integer"),
        (BOOLEAN, "boolean"),
        (ARRAY, "array"),
        (OBJECT, "object"),
        (NULL, "null"),
    ];
    let is_named = |of: Types| types & of != 0 && !(of == INTEGER && types & FRACTION != 0);
    NAMES.into_iter().filter(|(of, _)| is_named(*of)).map(|(_, name)| name).collect()
}
