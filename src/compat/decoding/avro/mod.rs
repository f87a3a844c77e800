//! How Java's Avro library reads data: schema resolution, promotions and logical types.

pub mod logical;
pub mod promotion;
pub mod resolution;
