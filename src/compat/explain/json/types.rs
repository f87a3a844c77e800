//! The types of JSON as a set. Whole numbers are apart from fractions.

/// One bit for each.
pub type Types = u8;

pub const NULL: Types = 1;
pub const BOOLEAN: Types = 2;
pub const STRING: Types = 4;
pub const INTEGER: Types = 8;
/// What is a number and no integer.
pub const FRACTION: Types = 16;
pub const OBJECT: Types = 32;
pub const ARRAY: Types = 64;
pub const NUMBER: Types = INTEGER | FRACTION;
pub const ALL: Types = 127;
