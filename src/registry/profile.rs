//! The engine's profile for a registry, and whether its verdict binds. Pure.

use crate::api::VerdictChoice;
use crate::compat::model::profile::Profile;

/// The profile for a registry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ChosenProfile {
    pub profile: &'static Profile,
    /// Whether this release's rules were compared with the profile's.
    pub is_known: bool,
}

impl ChosenProfile {
    /// Whether the engine may reject a change, rather than only explain.
    pub fn binds(self, choice: VerdictChoice) -> bool {
        match choice {
            VerdictChoice::Auto => self.is_known,
            VerdictChoice::Both => true,
            VerdictChoice::Registry => false,
        }
    }
}
