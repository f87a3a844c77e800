//! Fuzzes comparison, explanations, hints, source locations and advice.
//!
//! The first line names the format. Lines of three dashes separate the old text, the new text, and a text that both
//! reference as `r`.

#![no_main]

use libfuzzer_sys::fuzz_target;
use schema_registrar::api::{Level, SchemaType};
use schema_registrar::compat::steps::{Change, standing};
use schema_registrar::compat::{
    CONFLUENT_7_9, CONFLUENT_8_3, CONFLUENT_8_4, Engine, Policy, Profile, SchemaText, Side, Verdict, locate_findings,
};
use schema_registrar::schema::{Reading, Reference, Version};

/// The maximum number of violations that a status lists.
const MAX_LISTED: usize = 20;

fuzz_target!(|input: &str| {
    let Some((schema_type, texts)) = input.split_once('\n') else { return };
    let Ok(schema_type) = schema_type.parse::<SchemaType>() else { return };
    let mut texts = texts.split("\n---\n");
    let (Some(old), Some(new)) = (texts.next(), texts.next()) else { return };
    let references: Vec<Reference<'_>> = texts.take(1).map(|text| Reference { name: "r", text }).collect();
    for profile in [&CONFLUENT_8_3, &CONFLUENT_8_4, &CONFLUENT_7_9] {
        for policy in [Policy::Strict, Policy::Lenient] {
            compare(schema_type, old, new, &references, profile, policy);
        }
    }
});

fn compare(
    schema_type: SchemaType,
    old: &str,
    new: &str,
    references: &[Reference<'_>],
    profile: &Profile,
    policy: Policy,
) {
    let engine = Engine::new(profile).with_policy(policy).for_keys();
    let level = Level::FullTransitive;
    let old_text = SchemaText::new(schema_type, old).with_references(references);
    let new_text = SchemaText::new(schema_type, new).with_references(references);
    let old_schema = engine.parse(old_text, Reading::Stored);
    // This also renders the messages, verifies the hints and collects the advice.
    let Ok(report) = engine.check(new_text, &[(Version::FIRST, old_text)], level) else { return };
    if let Verdict::Incompatible(violations) = &report.verdict {
        let findings = violations.iter().take(MAX_LISTED).map(|violation| &violation.finding);
        for place in locate_findings(findings, old_text, new_text).into_iter().flatten() {
            let (text, before) = if place.side == Side::New { (new, old) } else { (old, new) };
            assert!(text.get(place.span).is_some(), "a place is within its text");
            assert!(place.before.is_none_or(|span| before.get(span).is_some()), "so is what stood there before");
        }
    }
    // A report has no informational advice, which only the command line shows.
    if let (Ok(old), Ok(new)) = (&old_schema, &engine.parse(new_text, Reading::New)) {
        let _ = standing(&Change { old, new, old_name: "version 1", level, profile, policy, is_key: true });
    }
}
