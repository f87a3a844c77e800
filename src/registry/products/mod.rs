//! One description of each registry product. Code elsewhere reads a [`Dialect`], and never asks for the product.

mod apicurio;
mod compared;
mod confluent;
pub(crate) mod dialect;
mod karapace;
mod redpanda;
#[cfg(test)]
mod tests;
mod unknown;

use std::fmt;
use std::str::FromStr;

pub(super) use confluent::is_cloud;
pub(crate) use dialect::{
    BlockingReferrers, Dialect, FeatureProbe, IdWithoutVersion, ImportMethod, ListMethod, Merging, Quirks,
};
pub use dialect::{Capabilities, Contexts, Contracts};

use super::release::Release;
use crate::api::{ImplementationChoice, UnknownWord};

/// The registry product.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Implementation {
    /// Confluent Schema Registry, Platform or Cloud.
    Confluent,
    /// Karapace.
    Karapace,
    /// The registry inside Redpanda.
    Redpanda,
    /// Apicurio Registry, through its `ccompat` API.
    Apicurio,
    /// Another compatible server, or one that a gateway hides.
    #[default]
    Unknown,
}

impl Implementation {
    const KNOWN: [Implementation; 4] =
        [Implementation::Confluent, Implementation::Karapace, Implementation::Redpanda, Implementation::Apicurio];

    /// The names of the products that a user can declare.
    pub(crate) fn names() -> [String; 4] {
        Implementation::KNOWN.map(|product| product.to_string())
    }

    /// The product that a registry resource declares, if any.
    pub(crate) fn declared(choice: ImplementationChoice) -> Option<Implementation> {
        match choice {
            ImplementationChoice::Auto => None,
            ImplementationChoice::Confluent => Some(Implementation::Confluent),
            ImplementationChoice::Karapace => Some(Implementation::Karapace),
            ImplementationChoice::Redpanda => Some(Implementation::Redpanda),
            ImplementationChoice::Apicurio => Some(Implementation::Apicurio),
        }
    }
}

impl Dialect {
    pub fn of(implementation: Implementation, version: Option<&str>) -> Dialect {
        let release = version.and_then(Release::parse);
        match implementation {
            Implementation::Confluent => {
                Dialect { profile: compared::confluent(version), ..confluent::dialect(release) }
            }
            Implementation::Karapace => Dialect { profile: compared::karapace(version), ..karapace::dialect(release) },
            Implementation::Redpanda => redpanda::dialect(),
            Implementation::Apicurio => Dialect { profile: compared::apicurio(version), ..apicurio::dialect(release) },
            Implementation::Unknown => unknown::dialect(release),
        }
    }
}

impl Capabilities {
    /// The capabilities of a release. For an unknown product, the client corrects them from responses.
    pub fn of(implementation: Implementation, version: Option<&str>) -> Capabilities {
        Dialect::of(implementation, version).capabilities
    }
}

impl fmt::Display for Implementation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(Dialect::of(*self, None).name)
    }
}

impl FromStr for Implementation {
    type Err = UnknownWord;

    fn from_str(word: &str) -> Result<Self, Self::Err> {
        let found = Implementation::KNOWN.into_iter().find(|known| known.to_string() == word);
        found.ok_or_else(|| UnknownWord { what: "registry implementation", word: word.to_owned() })
    }
}
