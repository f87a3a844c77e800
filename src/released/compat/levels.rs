//! Compatibility levels, as released in 0.1.0.

use crate::api::Level;
use crate::compat::model::finding::Failure;
use crate::compat::model::levels;
use crate::released::findings::Difference;
use crate::schema::Version;

pub use crate::compat::model::direction::{Direction, UpgradeOrder, upgrade_order};
pub use crate::compat::model::levels::{compared, directions};
pub use crate::released::findings::{Verdict, Violation};

/// Computes the registry's verdict at one level. `differences` compares the candidate with one version.
pub fn judge<'a>(
    level: Level,
    live: &[Version],
    mut differences: impl FnMut(Direction, Version) -> Result<&'a [Difference], Failure>,
) -> Verdict {
    Verdict::of(levels::evaluate(level, live, |direction, version| {
        Ok(differences(direction, version)?.iter().map(Difference::finding).collect::<Vec<_>>())
    }))
}
