//! The tests that take minutes each: outages, crashes, random histories and large fleets. `make test-stress` runs them.

mod crash;
mod histories;
mod idle;
mod interrupted_writes;
mod outage;
mod scale;
