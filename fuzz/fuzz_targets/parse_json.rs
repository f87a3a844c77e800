//! Any input parses as JSON Schema or returns an error.

#![no_main]

use libfuzzer_sys::fuzz_target;
use schema_registrar::api::SchemaType;
use schema_registrar::compat::{Engine, PROFILES, SchemaText};
use schema_registrar::schema::{CanonicalForm, Reading};

fuzz_target!(|text: &str| {
    let _ = CanonicalForm::read(SchemaType::Json, text);
    for profile in PROFILES {
        for reading in [Reading::New, Reading::Stored] {
            let _ = Engine::new(profile).parse(SchemaText::new(SchemaType::Json, text), reading);
        }
    }
});
