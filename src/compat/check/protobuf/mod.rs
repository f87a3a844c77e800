//! Confluent's Protobuf checker.

pub mod checker;
pub mod equivalence;
pub mod fields;
pub mod impact;
pub mod node;
pub mod oneofs_by_name;
pub mod oneofs_by_origin;
pub mod operands;
pub mod order;
