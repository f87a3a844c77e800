//! What `check` rejects for a record that fails is not registered, whatever the registry accepts. Only `check` asks
//! about a replaced field, and the replay of a release ignores the newer kinds of loss.

use prost_reflect::prost::Message as _;
use prost_reflect::{DescriptorPool, DynamicMessage};
use rstest::rstest;
use serde_json::json;
use test_support::changes::{self, History, avro, format_of, new_kinds_of_loss, object, project_of, proto, text};

use super::*;
use crate::fixture::stage::Stage;

/// A property's old and new schema, and a value that only the old one allows.
fn narrowings() -> Vec<(Value, Value, Value)> {
    let closed = json!({"type": "object", "properties": {"a": {"type": "string"}}, "additionalProperties": false});
    let (list, number, string) = (json!({"type": "array"}), json!({"type": "integer"}), json!({"type": "string"}));
    let with = |old: &Value, keyword: &str, limit: Value, value: Value| {
        let mut new = old.clone();
        new[keyword] = limit;
        (old.clone(), new, value)
    };
    vec![
        with(&closed, "required", json!(["a"]), json!({})),
        with(&list, "uniqueItems", json!(true), json!([1, 1])),
        with(&list, "minItems", json!(1), json!([])),
        with(&number, "multipleOf", json!(5), json!(3)),
        with(&number, "maximum", json!(9), json!(10)),
        with(&string, "enum", json!(["a"]), json!("b")),
        with(&string, "maxLength", json!(1), json!("ab")),
        with(&string, "type", json!("integer"), json!("a")),
        with(&json!({"const": "a"}), "const", json!("b"), json!("a")),
    ]
}

/// A narrowing at a random depth. A validator proves that a record of declared properties fails.
fn json_break(rng: &mut fastrand::Rng, (mut old, mut new, mut value): (Value, Value, Value)) -> [String; 2] {
    for _ in 0..rng.usize(..3) {
        let is_list = rng.bool();
        let wrap = |inner: Value| match is_list {
            true => json!({"type": "array", "items": inner}),
            false => json!({"type": "object", "properties": {"inner": inner}, "additionalProperties": false}),
        };
        (old, new, value) = (wrap(old), wrap(new), if is_list { json!([value]) } else { json!({"inner": value}) });
    }
    let texts = [old, new].map(|schema| object(json!({"p": schema}), json!({"additionalProperties": false})));
    let is_valid = |text: &String| jsonschema::is_valid(&text.parse().expect("JSON"), &json!({"p": value}));
    assert!(is_valid(&texts[0]) && !is_valid(&texts[1]), "{texts:?}");
    texts
}

/// A field gets another message, whose own field has another wire type. A decoder proves that its value is lost.
fn protobuf_break(rng: &mut fastrand::Rng) -> [String; 2] {
    let kind = rng.choice(["int64", "double", "fixed32"]).expect("a type");
    let texts = ["A", "B"]
        .map(|name| proto(3, &format!("message A {{ string s = 1; }} message B {{ {kind} s = 1; }} {name} a = 1;")));
    let mut pool = DescriptorPool::new();
    pool.add_file_descriptor_proto(protox_parse(&texts[1])).expect("it links");
    let written = [0x0a, 4, 0x0a, 2, b'h', b'i'];
    let read = DynamicMessage::decode(pool.get_message_by_name("M").expect("M"), &written[..]);
    assert!(read.is_err() || read.is_ok_and(|read| read.encode_to_vec() != written));
    texts
}

fn protox_parse(text: &str) -> prost_reflect::prost_types::FileDescriptorProto {
    protox::file::File::from_source("m.proto", text).expect("it parses").file_descriptor_proto().clone()
}

fn breaks() -> Vec<(String, [String; 2])> {
    let seed = std::env::var("PROPERTY_SEED").map_or(1, |seed| seed.parse().expect("a number"));
    let mut rng = fastrand::Rng::with_seed(seed);
    let mut all = Vec::from_iter(narrowings().into_iter().map(|narrowing| json_break(&mut rng, narrowing)));
    all.extend([protobuf_break(&mut rng), ["string", "long"].map(|kind| record("Order", &format!("id:{kind}")))]);
    all.into_iter().enumerate().map(|(at, texts)| (format!("s{at}-value"), texts)).collect()
}

/// The fake accepts every change, which is more than any real registry does.
#[rstest]
#[tokio::test]
async fn break_with_a_failing_record_is_not_registered(
    #[values(Flavour::Confluent, Flavour::Karapace, Flavour::Apicurio)] flavour: Flavour,
) {
    let (stage, fake) = Stage::with_fake(&format!("breaks-{flavour:?}").to_lowercase(), flavour).await;
    let setting = Setting::on(flavour).await;
    fake.judge(|_| Vec::new());
    setting.fake.judge(|_| Vec::new());
    setting.workspace.write("registrar.yaml", "include: [schemas]\n");
    stage.connect_and_wait(json!({})).await;
    let all = breaks();
    let commit = async |version: usize| {
        for (name, texts) in &all {
            setting.workspace.write(&format!("schemas/{name}.{}", changes::extension_of(&texts[0])), &texts[version]);
            stage.apply_schema(name, &texts[version], json!({"schemaType": format_of(&texts[0])})).await;
        }
        setting.workspace.commit();
    };
    commit(0).await;
    setting.apply("--new-registry", 0, "registered").await;
    stage.until_all_are_ready(all.len()).await;

    commit(1).await;

    let rejected = format!("{} rejected", all.len());
    setting.workspace.expect("check --against-git HEAD~", 1, &rejected).await;
    setting.apply_without_writes("", 1, &rejected).await;
    for (name, _) in &all {
        let schema = stage.until_decided("Schema", name).await;
        assert!(!schema.is("Ready") && fake.backup().live(&stage.subject(name)).count() == 1, "{schema}");
    }
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn printed_line_passes_a_break_that_the_registry_accepts() {
    let setting = Setting::on(Flavour::Karapace).await;
    setting.fake.judge(|_| Vec::new());
    setting.workspace.write("registrar.yaml", "include: [schemas]\n");
    let commit = |text: &str| {
        setting.workspace.write("schemas/orders-value.jsonschema", text);
        setting.workspace.commit();
    };
    let (_, [old, new]) = &breaks()[0];
    commit(old);
    setting.apply("--new-registry", 0, "registered").await;
    commit(new);

    let output = setting.apply_without_writes("", 1, "error[AcceptedThoughUnreadable]").await;

    let line = output.split_once(" add {").and_then(|(_, rest)| rest.split_once("} to the list")).unwrap().0;
    setting.workspace.write("registrar.yaml", format!("include: [schemas]\nacknowledge: [{{{line}}}]\n"));
    setting.workspace.commit();
    setting.apply("", 0, "registered: version 2").await;
}

#[tokio::test]
async fn only_check_asks_about_a_replaced_field() {
    let setting = Setting::new().await;
    setting.workspace.write("registrar.yaml", "include: [schemas]\n");
    let commit = |name: &str| {
        setting.workspace.write(ORDERS, avro(&[text(name)]));
        setting.workspace.commit();
    };
    let check = format!("check --against-git HEAD~ --timeout 120 --registry {}", setting.fake.url());
    commit("note");
    setting.apply("--new-registry", 0, "registered").await;
    commit("comment");

    let output = setting.workspace.expect(&check, 1, "error[FieldReplaced]").await;
    assert!(!output.contains("warning[RenameWithoutAlias]"), "{output}");
    setting.plan("--against-git HEAD~", 3, "would register").await;
    setting.apply("", 0, "registered: version 2").await;

    commit("note");
    setting.workspace.expect(&check, 0, "").await;
}

/// Release 0.9.0 has registered each of these losses without a line.
#[tokio::test]
async fn registry_that_lags_catches_up_with_the_releases_that_have_the_newer_losses() {
    let (setting, all) = (Setting::new().await, new_kinds_of_loss());
    setting.workspace.write("registrar.yaml", project_of(&all) + "releases: 'v*'\n");
    let release = |tag: &str, text_of: &dyn Fn(&History) -> String| {
        all.iter().for_each(|history| setting.workspace.write(&history.file(), text_of(history)));
        setting.workspace.commit();
        setting.workspace.git(&format!("tag --message=release {tag}"));
    };
    release("v1", &|history| history.texts[0].clone());
    setting.apply("--new-registry", 0, "registered").await;
    release("v2", &|history| history.texts[history.texts.len() - 2].clone());
    release("v3", &|history| history.last().to_owned());
    setting.apply_without_writes("", 1, "loses data (LosesData)").await;

    release("v4", &History::harmless_edit);

    setting.workspace.expect("check --against-git HEAD~", 0, "").await;
    setting.apply("", 0, "").await;
    for history in &all {
        let versions = setting.fake.backup().live(&format!("{}-value", history.name)).count();
        assert_eq!(versions, history.texts.len() + 1, "{}", history.name);
    }
    setting.apply_without_writes("", 0, "").await;
}
