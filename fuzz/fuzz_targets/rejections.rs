//! Any rejection by a registry is parsed into messages of one line.

#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|input: &str| schema_registrar::fuzzing::rejections(input));
