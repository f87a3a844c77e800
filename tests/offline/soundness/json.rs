//! JSON Schema: instances that are valid under the old schema are valid under the new one.

use jsonschema::{Draft, Registry, Validator};
use proptest::prelude::*;
use schema_registrar::api::SchemaType;
use schema_registrar::compat::steps::Impact;
use schema_registrar::compat::{CONFLUENT_8_3, CONFLUENT_8_4, Policy, Profile};
use serde_json::Value;

use crate::generate::for_all;
use crate::generate::json::{Json, changes, drafts};
use crate::soundness::json_advice_paths::{self, Step};
use crate::soundness::json_instances::Instances;
use crate::soundness::json_known_gaps::known_to_pass_wrongly;
use crate::soundness::tally::Tally;
use crate::soundness::verdict::{self, Spot, Texts};

/// Instances generated per pair.
const INSTANCES: u32 = 24;

#[test]
fn data_stays_valid_if_generated_schemas_are_judged_compatible() {
    let tally = Tally::default();
    for_all(600, (changes(), drafts(), any::<u64>()), |((old, new), draft, seed)| {
        let texts = |schema: &Json| verdict::text(schema.text(*draft));
        for rules in
            [(&CONFLUENT_8_3, Policy::Strict), (&CONFLUENT_8_4, Policy::Strict), (&CONFLUENT_8_4, Policy::Lenient)]
        {
            proves(&texts(new), &texts(old), *seed, rules, &tally)?;
            proves(&texts(old), &texts(new), *seed, rules, &tally)?;
        }
        Ok(())
    });
    tally.report("generated JSON Schema", 5_000);
}

#[test]
fn data_stays_valid_if_recorded_schemas_are_judged_compatible() {
    let tally = Tally::default();
    for (seed, (id, reader, writer)) in (0..).zip(verdict::judged_pairs("JSON")) {
        for policy in Policy::ALL {
            let proof = proves(&reader, &writer, seed, (&CONFLUENT_8_4, policy), &tally);
            assert!(proof.is_ok(), "{id} {policy:?}: {}", proof.err().unwrap_or_default());
        }
    }
    tally.report("JSON Schema that registries judged", 500);
}

/// Checks that random instances of the writer are valid under the reader, if the verdict is compatible.
fn proves(
    reader: &Texts,
    writer: &Texts,
    seed: u64,
    (profile, policy): (&Profile, Policy),
    tally: &Tally,
) -> Result<(), String> {
    match verdict::reads_under(policy, SchemaType::Json, reader, writer, profile) {
        Some(true) => {}
        Some(false) => return tally.skip("the verdict is not compatible"),
        None => return tally.skip("there is no verdict"),
    }
    let value = |texts: &Texts| serde_json::from_str::<Value>(&texts.text).ok();
    let (Some(new), Some(old)) = (value(reader), value(writer)) else {
        return tally.skip("serde_json cannot parse the schema");
    };
    let (Some(new_valid), Some(old_valid)) = (validator(&new, reader), validator(&old, writer)) else {
        return tally.skip("the validator cannot load the schema");
    };
    let mut instances = Instances::new([&old, &new], seed);
    let mut tried = 0;
    for _ in 0..INSTANCES {
        let instance = instances.any(&old);
        if !old_valid.is_valid(&instance) {
            continue;
        }
        if policy == Policy::Lenient && has_added_property(&instance, [&old, &new], &old, &new) {
            continue;
        }
        tried += 1;
        if new_valid.is_valid(&instance) {
            continue;
        }
        match known_to_pass_wrongly([&new, &old], reader, writer, &instance, policy) {
            Some(spots) => {
                // A subschema referenced from several paths is reported once. Under LENIENT that is usually its only
                // finding.
                let is_about = match (reader.text.contains("$ref"), policy) {
                    (true, Policy::Lenient) => |_: &str, _: &[Step]| true,
                    (true, Policy::Strict) => json_advice_paths::is_about_what_recurs,
                    (false, _) => json_advice_paths::is_about,
                };
                let places: Vec<_> = new_valid
                    .iter_errors(&instance)
                    .map(|error| {
                        let place = json_advice_paths::of_instance(&error.instance_path().to_string());
                        move |path: &str| is_about(path, &place)
                    })
                    .collect();
                let is_advised =
                    |spot: &Spot| spot.is_advised_at(SchemaType::Json, reader, writer, (profile, policy), &places);
                let reported = spots.iter().find(|spot| is_advised(spot).is_ok());
                let why = || is_advised(&spots[0]).err().unwrap_or_default();
                let reported = reported.ok_or_else(|| format!("{}: {instance}\n{reader:#?}\n{writer:#?}", why()))?;
                if verdict::reads_by_order(SchemaType::Json, reader, writer, (profile, policy)) {
                    return Err(format!(
                        "{reported:?} though readers may be upgraded first: {instance}\n{reader:#?}\n{writer:#?}"
                    ));
                }
                tally.excused(*reported);
            }
            None => return Err(format!("{instance} is not valid under the new schema\n{reader:#?}\n{writer:#?}")),
        }
    }
    tally.readable(tried);
    Ok(())
}

/// Whether an instance has a key that `new` declares where `old` does not. LENIENT assumes that no data does.
fn has_added_property(instance: &Value, roots: [&Value; 2], old: &Value, new: &Value) -> bool {
    let is_added = |name: &String| old["properties"].get(name).is_none() && has_key(instance, name);
    let declares_more = |new: &Value, is_added: &dyn Fn(&String) -> bool| {
        new["properties"].as_object().is_some_and(|declared| declared.keys().any(is_added))
    };
    // A `$ref` that leads elsewhere now declares the properties of its new target.
    if old["$ref"] != new["$ref"] {
        let target = |root, node: &'_ Value| Value::pointer(root, node["$ref"].as_str()?.strip_prefix('#')?);
        let (before, now) = (target(roots[0], old).unwrap_or(old), target(roots[1], new).unwrap_or(new));
        if declares_more(now, &|name| before["properties"].get(name).is_none() && has_key(instance, name)) {
            return true;
        }
    }
    match new {
        Value::Object(members) => {
            declares_more(new, &is_added)
                || members.iter().any(|(key, child)| has_added_property(instance, roots, &old[key], child))
        }
        Value::Array(items) => {
            items.iter().enumerate().any(|(at, child)| has_added_property(instance, roots, &old[at], child))
        }
        _ => false,
    }
}

fn has_key(instance: &Value, name: &str) -> bool {
    match instance {
        Value::Object(members) => members.iter().any(|(key, child)| key == name || has_key(child, name)),
        Value::Array(items) => items.iter().any(|item| has_key(item, name)),
        _ => false,
    }
}

/// A rejected change is described as harmless only if all data stays valid.
#[test]
fn rejected_change_described_as_harmless_invalidates_no_data() {
    let tally = Tally::default();
    for_all(600, (changes(), drafts(), any::<u64>()), |((old, new), draft, seed)| {
        let texts = |schema: &Json| verdict::text(schema.text(*draft));
        rules_out_none(&texts(new), &texts(old), *seed, &tally)?;
        rules_out_none(&texts(old), &texts(new), *seed, &tally)
    });
    for (seed, (id, reader, writer)) in (0..).zip(verdict::judged_pairs("JSON")) {
        let proof = rules_out_none(&reader, &writer, seed, &tally);
        assert!(proof.is_ok(), "{id}: {}", proof.err().unwrap_or_default());
    }
    tally.report("harmless JSON Schema changes that the registry rejects", 500);
}

fn rules_out_none(reader: &Texts, writer: &Texts, seed: u64, tally: &Tally) -> Result<(), String> {
    [&CONFLUENT_8_4, &CONFLUENT_8_3]
        .into_iter()
        .try_for_each(|profile| rules_out_none_by(profile, reader, writer, seed, tally))
}

fn rules_out_none_by(
    profile: &Profile,
    reader: &Texts,
    writer: &Texts,
    seed: u64,
    tally: &Tally,
) -> Result<(), String> {
    let breaking = verdict::breaking(SchemaType::Json, reader, writer, profile).unwrap_or_default();
    if breaking.is_empty() || breaking.iter().any(|difference| difference.harm != Impact::None) {
        return tally.skip("the change is accepted, or affects data");
    }
    let value = |texts: &Texts| serde_json::from_str::<Value>(&texts.text).ok();
    let Some((new, old)) = value(reader).zip(value(writer)) else {
        return tally.skip("serde_json cannot parse the schema");
    };
    let Some((new_valid, old_valid)) = validator(&new, reader).zip(validator(&old, writer)) else {
        return tally.skip("the validator cannot load the schema");
    };
    let mut instances = Instances::new([&old, &new], seed);
    let valid = (0..INSTANCES).map(|_| instances.any(&old)).filter(|instance| old_valid.is_valid(instance));
    for instance in valid {
        // A keyword that the registry ignores may also invalidate the instance.
        let is_ruled_out = !new_valid.is_valid(&instance)
            && known_to_pass_wrongly([&new, &old], reader, writer, &instance, Policy::Strict).is_none();
        if is_ruled_out {
            return Err(format!("{instance} is not valid under the new schema\n{reader:#?}\n{writer:#?}"));
        }
        tally.readable(1);
    }
    Ok(())
}

/// Builds a validator with format validation enabled.
pub fn validator(schema: &Value, texts: &Texts) -> Option<Validator> {
    let mut registry = Registry::new();
    for (name, text) in &texts.references {
        registry = registry.add(format!("json-schema:///{name}"), serde_json::from_str::<Value>(text).ok()?).ok()?;
    }
    let registry = registry.prepare().ok()?;
    let mut options = jsonschema::options().should_validate_formats(true).with_registry(&registry);
    if schema.get("$schema").is_none() {
        options = options.with_draft(Draft::Draft7);
    }
    options.with_base_uri("json-schema:///main.json").build(schema).ok()
}
