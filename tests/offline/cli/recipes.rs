//! The recipes of the manual do what they say.

use rstest::rstest;
use test_support::harness::docs;
use test_support::harness::workspace::{manifest, record};

use crate::cli::repository::{CHECK, committed};

const NEW_TOPIC: &str = include_str!("../../../docs/guides/rejected-change.md");
const EVENT_TYPES: &str = include_str!("../../../docs/guides/register.md");
const LEVELS: &str = include_str!("../../../docs/guides/levels.md");

/// The rest of the code block that starts with `first_line`.
fn block(page: &'static str, first_line: &str) -> &'static str {
    let (_, rest) = page.split_once(&format!("\n{first_line}\n")).expect(first_line);
    rest.split_once("```").expect("a block ends").0
}

/// The Schema of the topic `orders`, with a single record.
fn orders(name: &str, fields: &str) -> String {
    manifest("orders-value", "", &record(&format!("shop.{name}"), fields))
}

#[tokio::test]
async fn new_topic_accepts_the_change_that_the_old_one_rejects() {
    let old = orders("Order", "id:long");
    let workspace = committed(&[("orders.yaml", old.as_str())]);
    let new = block(NEW_TOPIC, "# orders-v2.yaml");
    workspace.write("orders.yaml", new.replace("orders-v2-value", "orders-value"));
    workspace.expect(CHECK, 1, "error[TYPE_MISMATCH]").await;

    workspace.write("orders.yaml", &old);
    workspace.write("orders-v2.yaml", new);
    assert_eq!(workspace.expect(CHECK, 0, "").await, block(NEW_TOPIC, &format!("$ schema-registrar {CHECK}")));

    workspace.commit();
    workspace.remove("orders.yaml");
    workspace.expect(CHECK, 0, "stays in the registry").await;
}

#[rstest]
#[case::backward("BACKWARD", 0, "orders-value: BACKWARD compatible")]
#[case::forward("FORWARD", 1, "orders-value: not FORWARD compatible")]
#[case::full("FULL", 1, "orders-value: not FULL compatible")]
#[tokio::test]
async fn union_adds_an_event_type_only_under_backward(#[case] level: &str, #[case] code: i32, #[case] verdict: &str) {
    let old = orders("OrderPlaced", "id:long");
    let config = subject_config("orders-value", level);
    let workspace = committed(&[("orders.yaml", old.as_str()), ("level.yaml", config.as_str())]);
    workspace.write("orders.yaml", orders("OrderShipped", "id:long"));
    workspace.expect(CHECK, 1, "error[NAME_MISMATCH]").await;

    workspace.write("orders.yaml", block(EVENT_TYPES, "# orders.yaml"));
    workspace.expect(CHECK, code, verdict).await;
}

#[rstest]
#[case::topic_and_record("TOPIC_RECORD_NAME, topic: orders", "orders-shop.OrderShipped")]
#[case::record_alone("RECORD_NAME", "shop.OrderShipped")]
#[tokio::test]
async fn record_name_strategy_gives_each_type_a_subject(#[case] strategy: &str, #[case] subject: &str) {
    let shipped = block(EVENT_TYPES, "# order-shipped.yaml").replace("TOPIC_RECORD_NAME, topic: orders", strategy);
    let placed = shipped.replace("shipped", "placed").replace("Shipped", "Placed");
    let workspace = committed(&[("order-placed.yaml", placed.as_str())]);
    workspace.write("order-shipped.yaml", &shipped);
    workspace.expect(CHECK, 0, "1 new, 1 unchanged").await;

    workspace.commit();
    workspace.remove("order-shipped.yaml");
    workspace.expect(CHECK, 0, &format!("subject \"{subject}\"")).await;
    assert!(EVENT_TYPES.contains(&format!("`{subject}`")));
}

/// The guide's SubjectConfig, with this subject and level. Like the Schemas of these tests, it names no registry.
fn subject_config(subject: &str, level: &str) -> String {
    let manifest = block(LEVELS, "# customers-value.yaml").replace(docs::REGISTRY_REF, "");
    manifest.replace("customers-value", subject).replace("BACKWARD_TRANSITIVE", level)
}

#[rstest]
#[case::column_returns_as_text("CDC)", "BACKWARD_TRANSITIVE", &["id:int a:int", "id:int", r#"id:int a:string="""#])]
#[case::key_widened("keys of CDC", "FULL", &["id:int", "id:long"])]
#[case::public_field_removed("when they like", "FULL_TRANSITIVE", &["id:int a:int", "id:int"])]
#[tokio::test]
async fn recommended_level_rejects_what_backward_accepts(
    #[case] row: &str,
    #[case] recommended: &str,
    #[case] versions: &[&str],
) {
    assert!(LEVELS.contains(&format!("{row} | `{recommended}` |")));
    for (level, code) in [("BACKWARD", 0), (recommended, 1)] {
        let config = subject_config("customers", level);
        let workspace = committed(&[("level.yaml", config.as_str())]);
        for fields in versions {
            workspace.commit();
            workspace.write("schema.yaml", manifest("customers", "", &record("Customer", fields)));
        }
        workspace.expect(CHECK, code, &format!("{level} compatible")).await;
    }
}

#[tokio::test]
async fn compatible_key_change_is_a_loss() {
    let key = |fields: &str| manifest("customers-key", "compatibility: FULL", &record("Key", fields));
    let workspace = committed(&[("key.yaml", key("id:int").as_str())]);
    workspace.write("key.yaml", key("id:int region:int=0"));
    workspace.expect(CHECK, 1, "error[KeySchemaChanged]").await;
}
