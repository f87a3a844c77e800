//! The tests of the optimised binary. `make test-release` runs them.

mod image;
mod limits;
