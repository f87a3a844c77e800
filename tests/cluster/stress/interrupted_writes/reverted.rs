//! The operator is killed between a request and its answer, and the edit is reverted before it starts again. The write
//! is still its own, whether the registry has stored it by then or does so later.

use futures::future::join_all;
use serde_json::{Value, json};
use test_support::fake::{Fake, Fault, Flavour, Request};
use test_support::harness::workspace::record;
use test_support::harness::{Preset, TIMEOUT, until};

use crate::fixture::judge::engine;
use crate::fixture::stage::Stage;
use crate::fixture::timings::SHORTEST_DRIFT_CHECK;
use crate::fixture::world::World;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Edit {
    Version,
    /// A Protobuf text in which Confluent respells the name of an imported type.
    Import,
    SchemaLevel,
    ConfigLevel,
    GlobalLevel,
    Mode,
    GlobalMode,
}

/// The commits: the first, the one whose write is interrupted, and the edit after its revert.
#[derive(Clone, Copy)]
enum Commit {
    First,
    Interrupted,
    Next,
}

const MONEY: &str = "syntax = \"proto3\";\npackage shop.types;\n\nmessage Money {\n  int64 cents = 1;\n}\n";

fn order(money: &str, field: &str) -> String {
    let start = "syntax = \"proto3\";\npackage shop.orders;\n\nimport \"money.proto\";\n\nmessage Order {";
    format!("{start}\n  {money} total = 1;\n{field}}}\n")
}

struct Case<'a> {
    edit: Edit,
    is_late: bool,
    stage: Stage<'a>,
    fake: Fake,
}

impl<'a> Case<'a> {
    async fn start(world: &'a World, edit: Edit, is_late: bool, preset: Preset) -> Case<'a> {
        let fake = Fake::start(Flavour::Confluent).await;
        fake.judge(engine(Flavour::Confluent));
        let namespace = format!("killed-{edit:?}-{is_late}-{preset:?}").to_lowercase();
        let stage = Stage::bare(world, &namespace, &fake.url()).await.with_preset(preset);
        let case = Case { edit, is_late, stage, fake };
        case.connect(json!({})).await;
        if edit == Edit::Import {
            case.stage.apply_schema("money", MONEY, json!({"schemaType": "PROTOBUF"})).await;
        } else {
            case.stage.register("orders", &record("Order", "id:string"), 1).await;
        }
        case.commit(Commit::First).await;
        case.stage.until_version("orders", 1).await;
        case.until_ready().await;
        case
    }

    async fn connect(&self, mut fields: Value) {
        fields["driftCheckSeconds"] = json!(SHORTEST_DRIFT_CHECK);
        fields["identity"] = json!(self.stage.namespace);
        self.stage.connect(fields).await;
    }

    async fn commit(&self, commit: Commit) {
        let (stage, at) = (&self.stage, commit as usize);
        let settings = match self.edit {
            Edit::Mode | Edit::GlobalMode => [json!({}), json!({"mode": "READONLY"}), json!({"mode": "READWRITE"})],
            _ => [json!({}), json!({"compatibility": "NONE"}), json!({"compatibility": "FULL"})],
        };
        let settings = settings[at].clone();
        match self.edit {
            Edit::Version => {
                let fields = ["id:string", "id:string a:int=0", "id:string b:int=0"][at];
                stage.apply(&stage.schema("orders", &record("Order", fields))).await;
            }
            Edit::Import => {
                let field = ["", "  string a = 2;\n", "  string b = 3;\n"][at];
                let text = order("types.Money", field);
                self.fake.learn_spelling(text.clone(), text.clone(), order(".shop.types.Money", field));
                let references = json!([{"name": "money.proto", "schemaRef": {"name": "money"}}]);
                let fields = json!({"schemaType": "PROTOBUF", "normalize": true, "references": references});
                stage.apply_schema("orders", &text, fields).await;
            }
            Edit::SchemaLevel => stage.apply_schema("orders", &record("Order", "id:string"), settings).await,
            Edit::ConfigLevel | Edit::Mode => stage.apply_config("orders", settings).await,
            Edit::GlobalLevel | Edit::GlobalMode if at == 0 => self.connect(json!({})).await,
            Edit::GlobalLevel | Edit::GlobalMode => self.connect(json!({"global": settings})).await,
        }
    }

    fn resource(&self) -> (&'static str, &'static str) {
        match self.edit {
            Edit::Version | Edit::Import | Edit::SchemaLevel => ("Schema", "orders"),
            Edit::ConfigLevel | Edit::Mode => ("SubjectConfig", "orders"),
            Edit::GlobalLevel | Edit::GlobalMode => ("SchemaRegistry", "default"),
        }
    }

    async fn until_ready(&self) {
        let (kind, name) = self.resource();
        let decided = self.stage.until_decided(kind, name).await;
        assert!(decided.is("Ready"), "{decided}");
    }

    /// Applies the edit, and returns its request, which gets no answer.
    async fn interrupt(&self) -> Request {
        let route = match self.edit {
            Edit::Version | Edit::Import => "POST /subjects/{}/versions",
            Edit::SchemaLevel | Edit::ConfigLevel => "PUT /config/{}",
            Edit::GlobalLevel => "PUT /config",
            Edit::Mode => "PUT /mode/{}",
            Edit::GlobalMode => "PUT /mode",
        };
        self.fake.clear_log();
        self.fake.fail(route, 1, Fault::NeverAnswer);
        self.commit(Commit::Interrupted).await;
        self.fake.until_count(route, 1).await;
        self.fake.log().into_iter().find(|logged| logged.route == route).expect("it was counted").request
    }

    fn store(&self, request: &Request) {
        let query: Vec<_> = request.query.iter().map(|(name, value)| format!("{name}={value}")).collect();
        let path = format!("/{}?{}", request.path.join("/"), query.join("&"));
        assert_eq!(self.fake.behind(&request.method, &path, request.json().expect("a body")).status, 200);
    }

    /// The level and the mode in force.
    async fn settings(&self) -> Value {
        let (registry, subject) = (&self.stage.registry, self.stage.subject("orders"));
        let mode = registry.get(&format!("/mode/{subject}?defaultToGlobal=true")).await;
        json!([registry.effective_config(&subject).await["compatibilityLevel"], mode["mode"]])
    }

    /// Waits until the write is undone. Without `resetRemovedSettings`, a mode is only reported.
    async fn until_handled(&self) {
        let (kind, name) = self.resource();
        if matches!(self.edit, Edit::Version | Edit::Import) {
            self.stage.until_version("orders", 3).await;
        } else if self.stage.preset == Preset::OptionalKeys || !matches!(self.edit, Edit::Mode | Edit::GlobalMode) {
            until("the reset", TIMEOUT, async || match self.settings().await {
                settings if settings == json!(["BACKWARD", "READWRITE"]) => Ok(()),
                settings => Err(format!("{} has {settings}", self.stage.namespace)),
            })
            .await;
        } else {
            self.stage.until(kind, name, "reported", TIMEOUT, |it| it.advice("ModeRetained").is_some()).await;
        }
    }

    async fn finish(self, request: Request) {
        if self.is_late {
            self.until_ready().await;
            self.store(&request);
        }
        self.until_handled().await;

        self.commit(Commit::Next).await;

        self.until_ready().await;
        match self.edit {
            Edit::Version | Edit::Import => drop(self.stage.until_version("orders", 4).await),
            Edit::Mode | Edit::GlobalMode => assert_eq!(self.settings().await, json!(["BACKWARD", "READWRITE"])),
            _ => assert_eq!(self.settings().await, json!(["FULL", "READWRITE"])),
        }
        let messages = self.stage.record.all().into_iter().map(|snapshot| snapshot.message().to_owned());
        for text in messages.chain(self.stage.all_events().await) {
            assert!(!text.contains("another client"), "{}: {text}", self.stage.namespace);
        }
        self.assert_logged_once();
        self.stage.end_without_vetting().await;
    }

    fn assert_logged_once(&self) {
        let (log, namespace) = (self.stage.world.log(), format!("namespace=\"{}\"", self.stage.namespace));
        let content = match self.edit {
            Edit::Version | Edit::Import => "action=\"register\" version=2 ",
            Edit::Mode | Edit::GlobalMode => "new=\"mode=READONLY\"",
            _ => "new=\"compatibility=NONE\"",
        };
        let parts = ["registry write", &namespace, content];
        let lines: Vec<_> = log.lines().filter(|line| parts.iter().all(|part| line.contains(part))).collect();
        assert_eq!(lines.len(), 1, "{parts:?}: {lines:#?}");
    }
}

#[rstest::rstest]
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn killed_write_is_undone_by_its_revert_and_the_next_edit_passes(
    #[values(Preset::Defaults, Preset::OptionalKeys)] preset: Preset,
) {
    use Edit::*;
    let world = World::lease(&format!("killed-{preset:?}").to_lowercase()).await;
    let edits = [Version, Import, SchemaLevel, ConfigLevel, GlobalLevel, Mode, GlobalMode];
    let variants = edits.into_iter().flat_map(|edit| [(edit, false), (edit, true)]);
    let cases = join_all(variants.map(|(edit, is_late)| Case::start(&world, edit, is_late, preset))).await;
    let requests = join_all(cases.iter().map(Case::interrupt)).await;

    world.kill_operator().await;
    for (case, request) in cases.iter().zip(&requests) {
        if !case.is_late {
            case.store(request);
        }
        case.commit(Commit::First).await;
    }
    world.start_operator_again().await;

    join_all(cases.into_iter().zip(requests).map(|(case, request)| Box::pin(case.finish(request)))).await;
}
