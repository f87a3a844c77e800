use proptest::prelude::*;
use schema_registrar::api::SchemaType;

use crate::generate::avro::{Avro, changes, histories, schemas};
use crate::generate::for_all;
use crate::properties::laws::{self, Mix, Texts};

fn texts(schema: &Avro) -> Texts {
    laws::text(SchemaType::Avro, schema.text())
}

#[test]
fn generator_produces_both_compatible_and_incompatible_changes() {
    let mix = Mix::default();
    for_all(400, changes(), |(old, new)| mix.count(&texts(old), &texts(new)));
    mix.assert_both();
}

#[test]
fn a_schema_is_compatible_with_itself() {
    for_all(400, schemas(), |schema| laws::is_compatible_with_itself(&texts(schema)));
}

#[test]
fn backward_and_forward_mirror_each_other() {
    for_all(400, changes(), |(old, new)| laws::directions_mirror(&texts(old), &texts(new)));
}

#[test]
fn transitive_level_passes_only_if_every_version_is_compatible() {
    for_all(300, histories(), |versions| {
        let versions: Vec<Texts> = versions.iter().map(texts).collect();
        laws::transitive_is_the_conjunction(&versions)
    });
}

#[test]
fn renaming_types_in_both_schemas_keeps_the_verdict() {
    for_all(400, changes(), |(old, new)| {
        let renamed = [&texts(&old.clone().renamed()), &texts(&new.clone().renamed())];
        laws::are_judged_alike_together([&texts(old), renamed[0]], [&texts(new), renamed[1]])
    });
}

#[test]
fn the_order_of_fields_symbols_and_branches_does_not_matter() {
    for_all(400, (changes(), any::<u64>()), |((old, new), order)| {
        let reordered = |schema: &Avro| texts(&schema.clone().reordered(*order));
        laws::have_equal_verdicts([&texts(old), &reordered(old)], [&texts(new), &reordered(new)])
    });
}

#[test]
fn moving_types_into_references_keeps_the_verdict() {
    for_all(400, changes(), |(old, new)| {
        let referring = |schema: &Avro| {
            let (text, references) = schema.text_and_references();
            Texts { schema_type: SchemaType::Avro, text, references }
        };
        laws::have_equal_verdicts([&texts(old), &referring(old)], [&texts(new), &referring(new)])
    });
}
