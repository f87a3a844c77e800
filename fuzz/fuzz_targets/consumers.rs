//! Any consumer is compared with any change, and each problem is described in one line.

#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|input: &str| schema_registrar::fuzzing::consumers(input));
