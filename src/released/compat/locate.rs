//! Source locations, as released in 0.1.0.

use crate::api::SchemaType;
use crate::compat::explain::locate;
use crate::compat::model::direction::Direction;
use crate::released::findings::Difference;

pub use crate::compat::explain::locate::{Located, Side};

/// Finds each difference in the two texts.
pub fn locate_all(
    schema_type: SchemaType,
    old: &str,
    new: &str,
    differences: &[(Direction, &Difference)],
) -> Vec<Option<Located>> {
    let findings: Vec<_> = differences.iter().map(|(_, difference)| difference.finding()).collect();
    locate::locate_all(schema_type, old, new, &differences.iter().map(|it| it.0).zip(&findings).collect::<Vec<_>>())
}
