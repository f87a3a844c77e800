use proptest::prelude::*;
use schema_registrar::api::SchemaType;

use crate::generate::for_all;
use crate::generate::json::{Draft, Json, changes, drafts, histories, schemas};
use crate::properties::laws::{self, Mix, Texts};

fn texts(schema: &Json, draft: Draft) -> Texts {
    laws::text(SchemaType::Json, schema.text(draft))
}

#[test]
fn generator_produces_both_compatible_and_incompatible_changes() {
    let mix = Mix::default();
    for_all(400, (changes(), drafts()), |((old, new), draft)| mix.count(&texts(old, *draft), &texts(new, *draft)));
    mix.assert_both();
}

#[test]
fn a_schema_is_compatible_with_itself() {
    for_all(400, (schemas(), drafts()), |(schema, draft)| laws::is_compatible_with_itself(&texts(schema, *draft)));
}

#[test]
fn backward_and_forward_mirror_each_other() {
    for_all(400, (changes(), drafts()), |((old, new), draft)| {
        laws::directions_mirror(&texts(old, *draft), &texts(new, *draft))
    });
}

#[test]
fn transitive_level_passes_only_if_every_version_is_compatible() {
    for_all(300, (histories(), drafts()), |(versions, draft)| {
        let versions: Vec<Texts> = versions.iter().map(|version| texts(version, *draft)).collect();
        laws::transitive_is_the_conjunction(&versions)
    });
}

#[test]
fn renaming_definitions_keeps_the_verdict() {
    for_all(400, (changes(), drafts()), |((old, new), draft)| {
        let renamed = |schema: &Json| laws::text(SchemaType::Json, schema.renamed_text(*draft));
        laws::have_equal_verdicts([&texts(old, *draft), &renamed(old)], [&texts(new, *draft), &renamed(new)])
    });
}

#[test]
fn reordering_keys_and_unordered_lists_keeps_the_verdict() {
    for_all(400, (changes(), drafts(), any::<u64>()), |((old, new), draft, order)| {
        let reordered = |schema: &Json| laws::text(SchemaType::Json, schema.reordered_text(*draft, *order));
        laws::have_equal_verdicts([&texts(old, *draft), &reordered(old)], [&texts(new, *draft), &reordered(new)])
    });
}

/// Skips schemas for which inlining changes how the registry combines branches.
#[test]
fn inlining_or_extracting_definitions_keeps_the_verdict() {
    let (inlined_count, external_count) = (std::cell::Cell::new(0), std::cell::Cell::new(0));
    for_all(600, (changes(), drafts()), |((old, new), draft)| {
        if [old, new].into_iter().any(|schema| schema.combines_otherwise_inlined(*draft)) {
            return Ok(());
        }
        inlined_count.update(|it| it + u32::from(new.inlined_text(*draft).is_some_and(|it| it != new.text(*draft))));
        external_count.update(|it| it + u32::from(new.text_and_references(*draft).is_some_and(|it| !it.1.is_empty())));
        let inlined = |schema: &Json| {
            let text = schema.inlined_text(*draft).unwrap_or_else(|| schema.text(*draft));
            laws::text(SchemaType::Json, text)
        };
        laws::have_equal_verdicts([&texts(old, *draft), &inlined(old)], [&texts(new, *draft), &inlined(new)])?;
        let referring = |schema: &Json| match schema.text_and_references(*draft) {
            Some((text, references)) => Texts { schema_type: SchemaType::Json, text, references },
            None => texts(schema, *draft),
        };
        laws::have_equal_verdicts([&texts(old, *draft), &referring(old)], [&texts(new, *draft), &referring(new)])
    });
    // Ensure that enough cases were really transformed. The others only compare a text with itself.
    assert!(inlined_count.get() >= 100 && external_count.get() >= 100, "{inlined_count:?}, {external_count:?}");
}
