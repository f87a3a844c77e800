//! A deleted and recreated object never gets its predecessor's status.

use futures::future::join_all;
use schema_registrar::api::SchemaType;
use schema_registrar::schema::CanonicalForm;
use serde_json::json;

use crate::fixture::stage::Stage;

/// The number of objects recreated concurrently.
const OBJECTS: usize = 6;
const TIMES: usize = 50;

#[tokio::test]
async fn recreated_object_never_shows_the_status_of_its_predecessor() {
    let stage = Stage::new("recreated").await;
    join_all((0..OBJECTS).map(async |object| {
        let name = format!("object-{object}");
        for time in 0..TIMES {
            stage.apply(&incarnation(&stage, &name, time)).await;
            // One in three waits for its status; the others are deleted mid-reconcile.
            if (time + object).is_multiple_of(3) {
                stage.until_schema_is(&name, "True", "InSync").await;
            }
            if time + 1 < TIMES {
                stage.delete("Schema", &name).await;
            }
        }
        stage.until_schema_is(&name, "True", "InSync").await;
    }))
    .await;

    let recorded = stage.record.all();
    let shown: Vec<_> = recorded.iter().filter(|it| it.kind == "Schema" && it.observed() != -1).collect();
    assert!(shown.len() >= OBJECTS * TIMES / 4, "only {} versions have a status", shown.len());
    for it in shown {
        // Every test verifies the subject. Here the texts differ, so the fingerprint can be verified too.
        let own = CanonicalForm::read(SchemaType::Avro, it.text("/spec/schema")).unwrap().fingerprint();
        let applied = it.text("/status/lastApplied/fingerprint");
        assert!(applied.is_empty() || applied == own.as_str(), "another one's schema: {it}");
        assert_eq!(it.observed(), 1, "another one's generation: {it}");
    }
    stage.end().await;
}

/// The nth incarnation of an object, with its own subject and schema.
fn incarnation(stage: &Stage<'_>, name: &str, time: usize) -> serde_json::Value {
    let text = format!(r#"{{"type": "fixed", "name": "Time", "size": {}}}"#, time + 1);
    stage.resource("Schema", name, json!({"subject": stage.subject(&format!("{name}.{time}")), "schema": text}))
}
