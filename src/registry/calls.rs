//! Request routes and their counters. They are metric labels, so they never contain a subject.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Mutex;

use crate::sync::lock;

/// A call to a registry: its HTTP method, and the template of its path, such as `/config/{subject}`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Route(pub &'static str, pub &'static str);

impl Route {
    pub const LATEST: Route = Route("GET", "/subjects/{subject}/versions/latest");
    pub const VERSION: Route = Route("GET", "/subjects/{subject}/versions/{version}");
    pub const VERSIONS: Route = Route("GET", "/subjects/{subject}/versions");
    pub const LOOKUP: Route = Route("POST", "/subjects/{subject}");
    pub const REGISTER: Route = Route("POST", "/subjects/{subject}/versions");
    pub const DELETE_VERSION: Route = Route("DELETE", "/subjects/{subject}/versions/{version}");
    pub const CHECK_ALL: Route = Route("POST", "/compatibility/subjects/{subject}/versions");
    pub const CHECK_ONE: Route = Route("POST", "/compatibility/subjects/{subject}/versions/{version}");
    pub const GET_LEVEL: Route = Route("GET", "/config/{subject}");
    pub const SET_LEVEL: Route = Route("PUT", "/config/{subject}");
    pub const GET_MODE: Route = Route("GET", "/mode/{subject}");
    pub const GET_GLOBAL_LEVEL: Route = Route("GET", "/config");
    pub const GET_GLOBAL_MODE: Route = Route("GET", "/mode");
    pub const SUBJECTS: Route = Route("GET", "/subjects");
    pub const SCHEMAS: Route = Route("GET", "/schemas");
    pub const TYPES: Route = Route("GET", "/schemas/types");
    pub const METADATA_VERSION: Route = Route("GET", "/v1/metadata/version");
    pub const METADATA_ID: Route = Route("GET", "/v1/metadata/id");
    pub const KARAPACE_HEALTH: Route = Route("GET", "/_health");
    pub const APICURIO_INFO: Route = Route("GET", "/apis/registry/v3/system/info");
    pub const REDPANDA_READY: Route = Route("GET", "/status/ready");

    pub fn method(self) -> &'static str {
        self.0
    }

    pub fn template(self) -> &'static str {
        self.1
    }

    /// A route that is not listed here counts as a write unless it is a GET.
    pub(super) fn is_write(self) -> bool {
        self.method() != "GET" && !matches!(self, Route::LOOKUP | Route::CHECK_ALL | Route::CHECK_ONE)
    }

    /// Whether the route only detects the implementation.
    pub(super) fn is_detection(self) -> bool {
        matches!(
            self,
            Route::METADATA_VERSION
                | Route::METADATA_ID
                | Route::KARAPACE_HEALTH
                | Route::APICURIO_INFO
                | Route::REDPANDA_READY
        )
    }
}

impl fmt::Display for Route {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.method(), self.template())
    }
}

/// The outcome of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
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
pub(super) struct CallCounts(Mutex<BTreeMap<(Route, Outcome), u64>>);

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
    pub fn add(&self, route: Route, outcome: Outcome) {
        *lock(&self.0).entry((route, outcome)).or_default() += 1;
    }

    pub fn snapshot(&self) -> Vec<CallCount> {
        lock(&self.0).iter().map(|(&(route, outcome), &count)| CallCount { route, outcome, count }).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn snapshot_counts_requests_by_route_and_outcome() {
        let counts = CallCounts::default();
        counts.add(Route::REGISTER, Outcome::of(200));
        counts.add(Route::REGISTER, Outcome::of(200));
        counts.add(Route::LOOKUP, Outcome::of(404));
        counts.add(Route::LOOKUP, Outcome::of(503));
        let line = |route, outcome, count| CallCount { route, outcome, count };
        assert_eq!(
            counts.snapshot(),
            [
                line(Route::LOOKUP, Outcome::Refused, 1),
                line(Route::LOOKUP, Outcome::Failed, 1),
                line(Route::REGISTER, Outcome::Success, 2),
            ]
        );
    }
}
