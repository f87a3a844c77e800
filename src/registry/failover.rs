//! Decides when to move to the registry's next URL. Pure.

use super::calls::Route;
use super::error::RegistryError;
use super::reply::Reply;

/// The consequence of one request for the choice of URL.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Failover {
    /// The node works, or another node would give the same answer.
    Stay,
    /// The node failed and the request had no effect: send it to the next URL.
    Resend,
    /// The node failed and may have applied the write: the caller must read it back from the next URL.
    SwitchOnly,
}

pub(super) fn decide(route: Route, result: &Result<Reply, RegistryError>) -> Failover {
    match result {
        Ok(reply) if reply.status < 500 => Failover::Stay,
        // A plain 500 for a request with a schema is usually caused by that schema.
        Ok(reply) if reply.is_candidate_failure() && route.method() != "GET" => Failover::Stay,
        Ok(_) if route.is_write() => Failover::SwitchOnly,
        Ok(_) | Err(RegistryError::Unreachable { .. }) => Failover::Resend,
        Err(RegistryError::OutcomeUnknown { .. }) => Failover::SwitchOnly,
        Err(_) => Failover::Stay,
    }
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;
    use crate::registry::error::{Cause, Unknown};

    fn reply(status: u16) -> Result<Reply, RegistryError> {
        let (host, retry_after, redirect_to, server, content_type, body) = Default::default();
        Ok(Reply {
            missing_right: String::new(),
            rejected_login: None,
            host,
            route: Route::LATEST,
            status,
            retry_after,
            redirect_to,
            server,
            content_type,
            body,
        })
    }

    fn refused() -> Result<Reply, RegistryError> {
        Err(RegistryError::Unreachable { host: String::new(), cause: Cause::Refused, explanation: None })
    }

    fn timeout() -> Result<Reply, RegistryError> {
        Err(RegistryError::OutcomeUnknown { host: String::new(), why: Unknown::NoAnswer(Cause::Timeout) })
    }

    #[rstest]
    #[case(Route::LATEST, reply(404), Failover::Stay)]
    #[case(Route::LATEST, reply(401), Failover::Stay)]
    #[case(Route::LATEST, reply(429), Failover::Stay)]
    #[case(Route::LATEST, reply(500), Failover::Resend)]
    #[case(Route::LOOKUP, reply(500), Failover::Stay)]
    #[case(Route::LOOKUP, reply(503), Failover::Resend)]
    #[case(Route::REGISTER, refused(), Failover::Resend)]
    #[case(Route::REGISTER, timeout(), Failover::SwitchOnly)]
    #[case(Route::REGISTER, reply(502), Failover::SwitchOnly)]
    #[case(Route::SET_LEVEL, reply(504), Failover::SwitchOnly)]
    fn a_write_is_resent_only_if_it_was_never_sent(
        #[case] route: Route,
        #[case] result: Result<Reply, RegistryError>,
        #[case] expected: Failover,
    ) {
        assert_eq!(decide(route, &result), expected);
    }
}
