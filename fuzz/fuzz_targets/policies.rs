//! Any change is judged by every rule of a policy, and each violation is described and located.

#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|input: &str| schema_registrar::fuzzing::policies(input));
