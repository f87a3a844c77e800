//! A [`Judge`](super::Judge) for all formats, built on the product's engine. Replays verify it against real verdicts.

use schema_registrar::compat::engine::{differences, read};
use schema_registrar::compat::{CONFLUENT_8_3, KARAPACE_6, Policy};
use schema_registrar::schema::{Reading, Reference};

use super::{Comparison, Difference, Flavour, simple};

pub fn engine(flavour: Flavour) -> impl Fn(&Comparison) -> Vec<Difference> + Send + Sync + 'static {
    move |comparison| {
        let schema_type = comparison.schema_type.parse().expect("a schema type");
        let is_karapace = flavour == Flavour::Karapace && KARAPACE_6.judges(schema_type);
        let profile = if is_karapace { &KARAPACE_6 } else { &CONFLUENT_8_3 };
        let parse = |text, references: &[(String, String)]| {
            // Avro is compared with its references inlined.
            let references = references.iter().filter(|_| comparison.schema_type != "AVRO");
            let references: Vec<_> = references.map(|(name, text)| Reference { name, text }).collect();
            read(schema_type, text, &references, Reading::Stored, profile).expect("the engine reads what the fake does")
        };
        let (new, old) =
            (parse(comparison.new, comparison.new_references), parse(comparison.old, comparison.old_references));
        let (reader, writer) = if comparison.backward { (&new, &old) } else { (&old, &new) };
        let found = differences(reader, writer, profile, Policy::default()).expect("the comparison ends");
        let breaking = found.iter().filter(|it| it.breaks);
        let words: Vec<_> =
            breaking.map(|it| format!("{{errorType:'{}', description:'at {}'}}", it.rule, it.path)).collect();
        // Prefer the simple rules' messages, because they have the registries' own wording.
        match simple(comparison) {
            worded if !worded.is_empty() && !words.is_empty() => worded,
            _ => words.into_iter().map(Difference::Words).collect(),
        }
    }
}
