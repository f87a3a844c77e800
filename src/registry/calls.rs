//! Request routes and their counters. They are metric labels, so they never contain a subject.

use std::fmt;
use std::sync::atomic::{AtomicU64, Ordering};

/// A call to a registry: a method and the template of a path.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[allow(missing_docs)] // `template` documents each variant.
pub enum Route {
    Latest,
    Version,
    Versions,
    Lookup,
    Register,
    CheckAll,
    CheckOne,
    GetLevel,
    SetLevel,
    GetMode,
    GetGlobalLevel,
    GetGlobalMode,
    Types,
    MetadataVersion,
    MetadataId,
    KarapaceHealth,
    ApicurioInfo,
    RedpandaReady,
}

impl Route {
    const ALL: [Route; 18] = [
        Route::Latest,
        Route::Version,
        Route::Versions,
        Route::Lookup,
        Route::Register,
        Route::CheckAll,
        Route::CheckOne,
        Route::GetLevel,
        Route::SetLevel,
        Route::GetMode,
        Route::GetGlobalLevel,
        Route::GetGlobalMode,
        Route::Types,
        Route::MetadataVersion,
        Route::MetadataId,
        Route::KarapaceHealth,
        Route::ApicurioInfo,
        Route::RedpandaReady,
    ];

    /// The HTTP method.
    pub fn method(self) -> &'static str {
        match self {
            Route::Lookup | Route::Register | Route::CheckAll | Route::CheckOne => "POST",
            Route::SetLevel => "PUT",
            _ => "GET",
        }
    }

    pub(super) fn is_write(self) -> bool {
        matches!(self, Route::Register | Route::SetLevel)
    }

    /// Whether the route only detects the implementation. A gateway may answer 401 there for valid credentials.
    pub(super) fn is_detection(self) -> bool {
        use Route::{ApicurioInfo, KarapaceHealth, MetadataId, MetadataVersion, RedpandaReady};
        matches!(self, MetadataVersion | MetadataId | KarapaceHealth | ApicurioInfo | RedpandaReady)
    }

    /// The path template, such as `/config/{subject}`.
    pub fn template(self) -> &'static str {
        match self {
            Route::Latest => "/subjects/{subject}/versions/latest",
            Route::Version => "/subjects/{subject}/versions/{version}",
            Route::Versions | Route::Register => "/subjects/{subject}/versions",
            Route::Lookup => "/subjects/{subject}",
            Route::CheckAll => "/compatibility/subjects/{subject}/versions",
            Route::CheckOne => "/compatibility/subjects/{subject}/versions/{version}",
            Route::GetLevel | Route::SetLevel => "/config/{subject}",
            Route::GetMode => "/mode/{subject}",
            Route::GetGlobalLevel => "/config",
            Route::GetGlobalMode => "/mode",
            Route::Types => "/schemas/types",
            Route::MetadataVersion => "/v1/metadata/version",
            Route::MetadataId => "/v1/metadata/id",
            Route::KarapaceHealth => "/_health",
            Route::ApicurioInfo => "/apis/registry/v3/system/info",
            Route::RedpandaReady => "/status/ready",
        }
    }
}

/// The method and path template of a request that the released [`Route`] has no variant for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Endpoint(pub &'static str, pub &'static str);

impl fmt::Display for Route {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.method(), self.template())
    }
}

/// The outcome of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Outcome {
    /// 2xx.
    Success,
    /// 3xx and 4xx, including an expected 404.
    Refused,
    /// 5xx.
    Failed,
    /// No complete response.
    NoAnswer,
}

impl Outcome {
    const ALL: [Outcome; 4] = [Outcome::Success, Outcome::Refused, Outcome::Failed, Outcome::NoAnswer];

    pub(super) fn of(status: u16) -> Outcome {
        match status {
            0..300 => Outcome::Success,
            300..500 => Outcome::Refused,
            _ => Outcome::Failed,
        }
    }

    /// The word for a metric label.
    pub fn as_str(self) -> &'static str {
        match self {
            Outcome::Success => "success",
            Outcome::Refused => "refused",
            Outcome::Failed => "failed",
            Outcome::NoAnswer => "no_answer",
        }
    }
}

/// Request counts by route and outcome, including retries.
#[derive(Debug, Default)]
pub struct CallCounts([[AtomicU64; Outcome::ALL.len()]; Route::ALL.len()]);

/// One counter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CallCount {
    /// The route.
    pub route: Route,
    /// The outcome.
    pub outcome: Outcome,
    /// The number of requests; never 0.
    pub count: u64,
}

impl CallCounts {
    pub(super) fn add(&self, route: Route, outcome: Outcome) {
        self.0[route as usize][outcome as usize].fetch_add(1, Ordering::Relaxed);
    }

    /// The counters that are not 0.
    pub fn snapshot(&self) -> Vec<CallCount> {
        let all = Route::ALL.into_iter().flat_map(|route| Outcome::ALL.map(|outcome| (route, outcome)));
        all.map(|(route, outcome)| CallCount { route, outcome, count: self.count(route, outcome) })
            .filter(|line| line.count > 0)
            .collect()
    }

    fn count(&self, route: Route, outcome: Outcome) -> u64 {
        self.0[route as usize][outcome as usize].load(Ordering::Relaxed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn route_and_outcome_discriminants_match_their_counter_indexes() {
        for (at, route) in Route::ALL.into_iter().enumerate() {
            assert_eq!(route as usize, at, "{route}");
        }
        for (at, outcome) in Outcome::ALL.into_iter().enumerate() {
            assert_eq!(outcome as usize, at, "{}", outcome.as_str());
        }
    }

    #[test]
    fn snapshot_counts_requests_by_route_and_outcome() {
        let counts = CallCounts::default();
        counts.add(Route::Register, Outcome::of(200));
        counts.add(Route::Register, Outcome::of(200));
        counts.add(Route::Lookup, Outcome::of(404));
        counts.add(Route::Lookup, Outcome::of(503));
        let line = |route, outcome, count| CallCount { route, outcome, count };
        assert_eq!(
            counts.snapshot(),
            [
                line(Route::Lookup, Outcome::Refused, 1),
                line(Route::Lookup, Outcome::Failed, 1),
                line(Route::Register, Outcome::Success, 2),
            ]
        );
    }
}
