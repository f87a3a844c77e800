//! A registry's product, release and capabilities.

use super::products::{Capabilities, Dialect, Implementation};
use crate::api::{Level, Mode};

/// The settings of a registry as a whole.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct GlobalSettings {
    /// The default level of subjects. None if the account may not read it.
    pub level: Option<Level>,
    /// The global mode. READWRITE if the registry does not enforce modes.
    pub mode: Mode,
}

/// The result of probing a registry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ServerInfo {
    /// The registry product.
    pub implementation: Implementation,
    /// The release, such as `8.3.1`, if it is reported.
    pub version: Option<String>,
    /// The Kafka and registry cluster ids, if they are reported.
    pub cluster_id: Option<String>,
    /// The capabilities of that product and release.
    pub capabilities: Capabilities,
    /// The registry-wide settings at that moment.
    pub global: GlobalSettings,
}

impl ServerInfo {
    pub(crate) fn dialect(&self) -> Dialect {
        Dialect::of(self.implementation, self.version.as_deref())
    }

    /// Fills gaps from an earlier probe, so that a partly failed probe changes neither ownership nor capabilities.
    pub fn or_known(self, known: &ServerInfo) -> ServerInfo {
        if self.implementation == Implementation::Unknown {
            return ServerInfo { global: self.global, ..known.clone() };
        }
        if self.implementation != known.implementation {
            return self;
        }
        let cluster_id = self.cluster_id.or_else(|| known.cluster_id.clone());
        let (version, capabilities) = match self.version {
            Some(version) => (Some(version), self.capabilities),
            None => {
                // These two do not only follow from the release, and were probed again.
                let Capabilities { contexts, contracts, .. } = self.capabilities;
                (known.version.clone(), Capabilities { contexts, contracts, ..known.capabilities })
            }
        };
        ServerInfo { cluster_id, version, capabilities, ..self }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rstest::rstest;

    #[rstest]
    #[case::product_not_detected(Implementation::Unknown, None, None, (Implementation::Confluent, Some("8.3.1"), Some("k/r")))]
    #[case::release_not_reported(Implementation::Confluent, None, None, (Implementation::Confluent, Some("8.3.1"), Some("k/r")))]
    #[case::upgraded(Implementation::Confluent, Some("8.4.0"), None, (Implementation::Confluent, Some("8.4.0"), Some("k/r")))]
    #[case::another_product(Implementation::Karapace, Some("6.2.0"), None, (Implementation::Karapace, Some("6.2.0"), None))]
    #[case::another_cluster(Implementation::Confluent, Some("8.3.1"), Some("k/s"), (Implementation::Confluent, Some("8.3.1"), Some("k/s")))]
    fn incomplete_probe_keeps_facts_from_the_previous_probe(
        #[case] implementation: Implementation,
        #[case] version: Option<&str>,
        #[case] cluster_id: Option<&str>,
        #[case] expected: (Implementation, Option<&str>, Option<&str>),
    ) {
        let server = |implementation, version: Option<&str>, cluster_id: Option<&str>| ServerInfo {
            implementation,
            version: version.map(str::to_owned),
            cluster_id: cluster_id.map(str::to_owned),
            capabilities: Capabilities::of(implementation, version),
            global: GlobalSettings { level: None, mode: crate::api::Mode::Readwrite },
        };
        let known = server(Implementation::Confluent, Some("8.3.1"), Some("k/r"));
        let found = server(implementation, version, cluster_id).or_known(&known);
        assert_eq!((found.implementation, found.version.as_deref(), found.cluster_id.as_deref()), expected);
        assert_eq!(found.capabilities, Capabilities::of(expected.0, expected.1));
    }
}
