//! The operator with other systems, and the test servers themselves. `make test-extra` runs these tests.

// Setup failures fail the test.
#![allow(clippy::panic)]

mod oauth;
mod operations;
mod servers;
