//! Tests the messages for changes that Java's checker accepts but its decoder cannot read. The outcomes were observed
//! with the library itself (tests/offline/soundness/java.jsonl).

use rstest::rstest;

use crate::api::{Level, SchemaType};
use crate::codes::Code;
use crate::compat::advice::notation::Case;
use crate::compat::advice::of_change;
use crate::compat::model::direction::UpgradeOrder;

/// Returns each `AcceptedThoughUnreadable` advice as `message: remedy`, without the common prefix.
fn messages(old: &str, new: &str, level: Level) -> Vec<String> {
    let case = Case::of(SchemaType::Avro, old, new).at(level);
    let collected = case.collected().into_iter().filter(|advice| advice.code == Code::AcceptedThoughUnreadable);
    let start = "the registry accepts this schema because its check misses this case, but ";
    let line = |message: &str, remedy: Option<String>| {
        format!("{}: {}", message.strip_prefix(start).unwrap_or(message), remedy.unwrap_or_default())
    };
    collected.map(|advice| line(&advice.message.words(), advice.remedy.map(|remedy| remedy.words()))).collect()
}

fn user(fields: &str) -> String {
    format!(r#"{{"type":"record","name":"User","fields":[{fields}]}}"#)
}

fn events(account: &str) -> String {
    let created =
        |name: &str, fields: &str| format!(r#"{{"type":"record","name":"{name}.Created","fields":[{fields}]}}"#);
    let order = created("order", r#"{"name":"id","type":"int","default":0}"#);
    let account = created("account", &format!(r#"{{"name":"user","type":"int"}}{account}"#));
    user(&format!(r#"{{"name":"event","type":[{order},{account}]}}"#))
}

const EMAIL: &str = r#"{"name":"email","type":"string"}"#;

#[rstest]
#[case::another_type_of_the_same_short_name(
    events(""),
    events(r#",{"name":"mail","type":"string"}"#),
    r#"field "account.Created.mail" was added without a default, so data written with version 3 cannot be read: add a default to field "account.Created.mail""#
)]
#[case::alias_captures_a_kept_field(
    user(EMAIL),
    user(&format!(r#"{EMAIL},{{"name":"address","type":"string","default":"","aliases":["email"]}}"#)),
    r#"field "email" of version 3 is read as field "address" because of alias "email", and field "email" has no default, so data written with version 3 cannot be read: remove alias "email" from field "address""#
)]
#[case::an_alias_of_two_fields(
    user(EMAIL),
    user(
        r#"{"name":"mail","type":"string","default":"","aliases":["email"]},
           {"name":"address","type":"string","aliases":["email"]}"#
    ),
    r#"field "email" of version 3 is read as field "address" because of alias "email", and field "mail" falls back to its default "": remove alias "email" from field "address" and give it a default"#
)]
#[case::field_alias_after_a_namespace_change(
    r#"{"type":"record","name":"a.User","fields":[{"name":"email","type":"string"}]}"#.to_owned(),
    r#"{"type":"record","name":"b.User","fields":[{"name":"mail","type":"string","default":"","aliases":["email"]}]}"#.to_owned(),
    r#"alias "email" of field "mail" is ignored because record "b.User" has no alias "a.User", and field "mail" falls back to its default "": add alias "a.User" to record "b.User""#
)]
#[case::an_enum_in_another_namespace(
    user(r#"{"name":"kind","type":["null",{"type":"enum","name":"a.Kind","symbols":["X"]}]}"#),
    user(r#"{"name":"kind","type":["null",{"type":"enum","name":"b.Kind","symbols":["X","Y"]}]}"#),
    r#"in field "kind", enum "a.Kind" was renamed to "b.Kind" without an alias, so data written with version 3 cannot be read: add alias "a.Kind" to enum "Kind""#
)]
#[case::alias_captures_a_kept_type(
    user(r#"{"name":"kind","type":{"type":"enum","name":"Kind","symbols":["X"]}}"#),
    user(
        r#"{"name":"kind","type":{"type":"enum","name":"Kind","symbols":["X"]}},
           {"name":"sort","type":{"type":"enum","name":"Sort","symbols":["X"],"aliases":["Kind"]},"default":"X"}"#
    ),
    r#"enum "Kind" of version 3 is read as enum "Sort" because of alias "Kind": remove alias "Kind" from enum "Sort""#
)]
#[case::two_branches_of_one_name(
    r#"[{"type":"record","name":"A","fields":[]},{"type":"record","name":"B","fields":[]}]"#.to_owned(),
    r#"[{"type":"record","name":"A","fields":[],"aliases":["B"]}]"#.to_owned(),
    r#"aliases in this schema make record "B" of version 3 collide with another union branch, so data written with version 3 cannot be read: remove the alias and keep record "B" as a separate branch"#
)]
#[case::a_default_that_holds_a_renamed_field(
    user(
        r#"{"name":"at","default":{"x":1},"type":
            {"type":"record","name":"Place","fields":[{"name":"x","type":"int"}]}}"#
    ),
    user(
        r#"{"name":"at","default":{"y":1},"type":
            {"type":"record","name":"Place","fields":[{"name":"y","type":"int","aliases":["x"]}]}}"#
    ),
    r#"aliases in this schema invalidate the default {"x":1} of field "at" in version 3, so data written with version 3 cannot be read: revert field "at" to its definition in version 3, including nested names"#
)]
fn warns_if_the_registry_accepts_a_change_that_java_cannot_decode(
    #[case] old: String,
    #[case] new: String,
    #[case] expected: &str,
) {
    assert_eq!(messages(&old, &new, Level::Backward), [expected]);
    // The upgrade order must reflect the break too.
    let order = of_change(&Case::of(SchemaType::Avro, &old, &new).change()).order;
    assert!(matches!(order, Some(UpgradeOrder::ProducersFirst | UpgradeOrder::Coordinated)), "{order:?}");
}

#[test]
fn forward_advice_applies_the_aliases_of_the_old_schema() {
    let old = user(r#"{"name":"mail","type":"string","default":"","aliases":["email"]}"#);
    let new = user(&format!(r#"{{"name":"mail","type":"string"}},{EMAIL}"#));
    assert_eq!(messages(&old, &new, Level::Forward), [""; 0], "the registry rejects this change");
    let old = user(&format!(r#"{EMAIL},{{"name":"mail","type":"string","default":"","aliases":["email"]}}"#));
    let found = messages(&old, &user(EMAIL), Level::Forward);
    assert_eq!(
        found,
        [
            r#"field "email" of this schema is read as field "mail" because of alias "email", and field "email" has no default, so readers using version 3 cannot read new data: upgrade all readers before writing with this schema"#
        ]
    );
}

#[test]
fn aliased_rename_warns_about_old_readers_under_full_but_not_backward() {
    let old = user(r#"{"name":"cur","type":"string","default":"EUR"}"#);
    let new = user(r#"{"name":"currency","type":"string","default":"EUR","aliases":["cur"]}"#);
    let of_rename = |level| {
        let advised = of_change(&Case::of(SchemaType::Avro, &old, &new).at(level).change());
        assert_eq!(advised.order, Some(UpgradeOrder::ConsumersFirst));
        let mut all = advised.advice.into_iter().filter(|advice| advice.code == Code::RenameWithoutAlias);
        all.next().map(|advice| advice.message.words())
    };
    assert_eq!(of_rename(Level::Backward), None, "BACKWARD guarantees nothing to old readers");
    let expected = r#"field "cur" was renamed to field "currency"; readers using version 3 do not know the new name and use the default "EUR""#;
    assert_eq!(of_rename(Level::Full).as_deref(), Some(expected));
}

#[test]
fn namespace_move_is_reported_once() {
    let all = |space: &str| {
        let inner = |name: &str| format!(r#"{{"type":"record","name":"{name}","fields":[]}}"#);
        let [a, b] = ["A", "B"].map(inner);
        user(&format!(r#"{{"name":"a","type":{a}}},{{"name":"b","type":{b}}}"#)).replacen(
            '{',
            &format!(r#"{{"namespace":"{space}","#),
            1,
        )
    };
    let collected = Case::of(SchemaType::Avro, &all("shop"), &all("store")).collected();
    let messages: Vec<_> = collected.iter().map(|advice| advice.message.words()).collect();
    let expected = r#"record "shop.User" of version 3 was renamed to "store.User", and 2 more types moved with it; generated classes and record-named subjects depend on the full name"#;
    assert_eq!(messages, [expected]);
}
