//! The data that all layers of `compat` share: findings, rules, levels and registry profiles. It depends on no other
//! layer.

pub mod budget;
pub mod direction;
pub mod element;
pub mod finding;
pub mod finding_id;
pub mod impact;
pub mod json_path;
pub mod levels;
pub mod lists;
pub mod name_index;
pub mod names;
pub mod operands;
pub mod profile;
pub mod rule;
pub mod units;
pub mod work;
