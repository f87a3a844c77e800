//! Whether a registry has contexts and data contracts. On Redpanda that depends on the release and on a cluster
//! property. It reports neither, so two reads find out.

use super::base_url::segment;
use super::calls::{Endpoint, Route};
use super::client::Client;
use super::error::RegistryError;
use super::probe::{Detection, answered};
use super::server_info::Implementation;

/// The scope above all contexts. It always has a level, unless it is just the name of an unknown subject.
const GLOBAL_CONTEXT: &str = ":.__GLOBAL:";

/// The features that [`Capabilities`](super::Capabilities), which cannot gain fields, does not cover.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Features {
    pub contexts: Contexts,
    pub contracts: Contracts,
}

/// The meaning of the prefix `:.name:` in a subject.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Contexts {
    /// It selects a context, which has its own ids, level and mode.
    Present,
    /// It is just the start of the name.
    Absent,
    /// The account may not find out. References are written for contexts, and no context's settings are used.
    Unknown,
}

/// The parts of a data contract that a registry accepts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Contracts {
    /// Metadata and rule sets. Some editions silently drop the rules.
    All,
    /// Only `metadata.properties`. Any other part fails the request.
    Properties,
    None,
}

impl Features {
    /// The features that follow from the product alone.
    pub fn of(implementation: Implementation) -> Features {
        let (contexts, contracts) = match implementation {
            Implementation::Confluent | Implementation::Unknown => (Contexts::Present, Contracts::All),
            Implementation::Karapace | Implementation::Apicurio => (Contexts::Absent, Contracts::None),
            Implementation::Redpanda => (Contexts::Unknown, Contracts::None),
        };
        Features { contexts, contracts }
    }
}

impl Client {
    /// Finds the features of this registry, which is `product`. Makes requests only to Redpanda.
    pub(crate) async fn detect_features(
        &self,
        product: Implementation,
        detection: Detection,
    ) -> Result<Features, RegistryError> {
        if product != Implementation::Redpanda {
            return Ok(Features::of(product));
        }
        // This route and metadata both came with 26.1. The route exists even while contexts are disabled.
        let listing = answered(self.request(Endpoint("GET", "/contexts"), "/contexts", "", None).await, detection)?;
        let has_metadata = listing.is_some_and(|reply| reply.status == 200);
        let path = format!("/config/{}", segment(GLOBAL_CONTEXT));
        let contexts = match answered(self.get(Route::GetLevel, &path, "").await, detection)? {
            Some(reply) if reply.status == 200 => Contexts::Present,
            Some(reply) if reply.is_not_found() => Contexts::Absent,
            _ => Contexts::Unknown,
        };
        Ok(Features { contexts, contracts: if has_metadata { Contracts::Properties } else { Contracts::None } })
    }
}
