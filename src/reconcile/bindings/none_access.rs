//! Whether a resource may switch the check off, and what binds it if it may not.

use super::access::Denied;
use super::floors::Floors;
use super::levels::Declarer;
use super::registries::Access;
use crate::api::Level;

/// What the access rules say about the level NONE for one subject.
#[derive(Clone, Debug, Default)]
pub struct NoneAccess {
    /// Whether they would not let its resource set NONE.
    pub is_denied: bool,
    /// The levels that its changes must pass if it declares a NONE that is in force already.
    pub floors: Vec<(Level, Declarer)>,
}

impl NoneAccess {
    /// `access` is the answer to a request for NONE.
    pub fn new(access: &Access, floors: Option<Floors>) -> NoneAccess {
        match (access, floors) {
            (Access::Granted, Some(Floors { by, global, schemas })) => {
                let of_schemas = schemas.iter().map(|(_, level)| level.or(global).unwrap_or(Level::Backward));
                let levels = global.into_iter().chain(of_schemas).filter(|level| *level != Level::None);
                let floors: Vec<_> = levels.map(|level| (level, Declarer::Floor(by.clone()))).collect();
                NoneAccess { is_denied: !floors.is_empty(), floors }
            }
            (Access::Denied { why: Denied::Level(..) | Denied::Value(_), .. }, _) => {
                NoneAccess { is_denied: true, floors: Vec::new() }
            }
            _ => NoneAccess::default(),
        }
    }
}
