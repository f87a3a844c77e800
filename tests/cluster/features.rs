//! The features that only some registries have. They are tried over REST, independently of the operator's detection.

use reqwest::Method;
use serde_json::{Value, json};
use tokio::sync::OnceCell;

use super::orders::{LIST, V1, WITH_COUPON};
use super::plain::Plain;
use super::world::registry_url;
use crate::harness::cache::say;

/// Starts the line that reports a skipped test.
pub const SKIPPED: &str = "SKIPPED ";

#[derive(Clone, Copy, Debug)]
pub enum Feature {
    AvroComments,
    Contexts,
    JsonReferences,
    Metadata,
    Modes,
    Rollback,
    Settings,
    SoftDeletedReferrers,
}

impl Feature {
    pub async fn is_present(self) -> bool {
        static KNOWN: [OnceCell<bool>; 8] = [const { OnceCell::const_new() }; 8];
        *KNOWN[self as usize].get_or_init(async || self.probe(&Plain::new(&registry_url().await)).await).await
    }

    /// Whether the registry lacks it. If so, reports the calling test as skipped.
    pub async fn skips(self) -> bool {
        let is_absent = !self.is_present().await;
        if is_absent {
            let test = std::thread::current();
            say(&format!("{SKIPPED}{}: the registry {}", test.name().unwrap_or("test"), self.absence()));
        }
        is_absent
    }

    fn absence(self) -> &'static str {
        match self {
            Feature::AvroComments => "rejects comments in Avro",
            Feature::SoftDeletedReferrers => "keeps a subject that a soft-deleted one references",
            Feature::Contexts => "has no contexts",
            Feature::JsonReferences => "rejects references in JSON Schema",
            Feature::Metadata => "does not store metadata",
            Feature::Modes => "does not have Confluent's read-only modes",
            Feature::Rollback => "cannot make an older version the latest",
            Feature::Settings => "does not store settings other than the level",
        }
    }

    async fn probe(self, registry: &Plain) -> bool {
        let subject = format!("probe.{self:?}");
        let put = async |route: &str, body: Value| {
            registry.send(Method::PUT, &format!("/{route}/{subject}"), Some(body)).await.status == 200
        };
        let register = async |text: &str| registry.register(&subject, "AVRO", text).await;
        match self {
            Feature::AvroComments => register(&format!("// comment\n{V1}")).await.status == 200,
            Feature::SoftDeletedReferrers => {
                let (user, references) =
                    (format!("{subject}.user"), json!([{"name": "Order", "subject": subject, "version": 1}]));
                register(&V1.replace("id", "probe")).await.ok();
                registry.register_referring(&user, "AVRO", LIST, references).await.ok();
                registry.delete(&user).await;
                registry.send(Method::DELETE, &format!("/subjects/{subject}"), None).await.status == 200
            }
            Feature::Contexts => {
                registry.register(&format!(":.probe:{subject}"), "AVRO", V1).await;
                registry.send(Method::GET, &format!("/contexts/.probe/subjects/{subject}/versions"), None).await.status
                    == 200
            }
            Feature::JsonReferences => {
                registry.register(&subject, "JSON", r#"{"title": "Probe"}"#).await;
                let references = json!([{"name": "probe.json", "subject": subject, "version": 1}]);
                let user = format!("{subject}.user");
                registry.register_referring(&user, "JSON", r#"{"$ref": "probe.json"}"#, references).await.status == 200
            }
            Feature::Metadata => {
                let metadata = json!({"properties": {"a": "1"}, "tags": {"Order.id": ["A"]}});
                registry.post(&subject, json!({"schema": V1, "metadata": metadata})).await;
                registry.version(&subject, 1).await.is_some_and(|stored| stored["metadata"] == metadata)
            }
            Feature::Modes => {
                register(V1).await.ok();
                let is_set = put("mode", json!({"mode": "READONLY_OVERRIDE"})).await;
                is_set && register(WITH_COUPON).await.body["error_code"] == 42205
            }
            Feature::Rollback => {
                register(V1).await.ok();
                register(WITH_COUPON).await.ok();
                registry.post(&subject, json!({"schema": V1, "version": -1})).await;
                registry.versions(&subject).await == [1, 2, 3]
            }
            Feature::Settings => {
                register(V1).await.ok();
                put("config", json!({"compatibility": "FULL", "compatibilityPolicy": "LENIENT"})).await;
                let stored = registry.send(Method::GET, &format!("/config/{subject}"), None).await;
                stored.body["compatibilityPolicy"] == "LENIENT"
            }
        }
    }
}
