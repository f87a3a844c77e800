//! Go, Node and Python, as producers and as readers that stay running, with the lines that `init` prints.
//!
//! A replay has only the producers' requests. The readers run on Apicurio, and while a test is recorded.

use serde_json::{Value, json};
use test_support::harness::Registry;

use super::programs;
use super::project::{Project, Server, printed_lines, with_project_on};
use super::recording::{Build, Client};
use super::texts::{self, LABELS};

const CLIENTS: [Client; 3] = [Client::Go, Client::Node, Client::Python];

#[derive(Clone, Copy, Debug, PartialEq)]
enum Schema {
    Avro,
    AvroWithSharedTypes,
    Protobuf,
    ProtobufWithCustomOption,
    Json,
}

const SCHEMAS: [Schema; 5] =
    [Schema::Avro, Schema::AvroWithSharedTypes, Schema::Protobuf, Schema::ProtobufWithCustomOption, Schema::Json];

/// The optional fields of each commit: `note` is in the event, and `payer` in its type `Fee`. The last is a revert.
const COMMITS: [&[&str]; 4] = [&[], &["note"], &["note", "payer"], &["note"]];

fn write_avro(project: &mut Project, has_shared_types: bool, optional: &[&str]) {
    let field =
        |name| optional.contains(&name).then(|| json!({"name": name, "type": ["null", "string"], "default": null}));
    let record = |name, fields: Vec<Option<Value>>| json!({"type": "record", "name": name, "namespace": "post", "fields": Vec::from_iter(fields.into_iter().flatten())});
    let required = |name, kind: Value| Some(json!({"name": name, "type": kind}));
    let mut shared = |name: &str, definition: Value| {
        if !has_shared_types {
            return definition;
        }
        project.write_schema(&format!("{name}.avsc"), &definition.to_string());
        json!(format!("post.{name}"))
    };
    let mut symbols = vec!["NEW", "PAID", "REFUNDED"];
    if optional.contains(&"payer") {
        symbols.insert(1, "HELD");
    }
    let state = shared("State", json!({"type": "enum", "name": "post.State", "symbols": symbols, "default": "NEW"}));
    let fee = record("Fee", vec![required("cents", json!("int")), required("unit", json!("string")), field("payer")]);
    let fee = shared("Fee", fee);
    let count = Some(json!({"name": "count", "type": "int", "default": 0}));
    let currency =
        optional.contains(&"currency").then(|| json!({"name": "currency", "type": "string", "default": "EUR"}));
    let fields = vec![
        required("id", json!("string")),
        required("fee", fee),
        required("state", state),
        count,
        field("note"),
        currency,
    ];
    project.write_schema("parcels-value.avsc", &record("Parcel", fields).to_string());
}

impl Schema {
    fn write(self, project: &mut Project, optional: &[&str]) {
        let only = |name| Vec::from_iter(optional.iter().copied().filter(|field| *field == name));
        match self {
            Schema::Avro | Schema::AvroWithSharedTypes => write_avro(project, self != Schema::Avro, optional),
            Schema::Json => {
                let text =
                    texts::json_schema(&only("note")).replace(r#""id":"#, r#""count": {"type": "integer"}, "id":"#);
                project.write_schema("parcels-value.json", &text);
            }
            Schema::Protobuf | Schema::ProtobufWithCustomOption => {
                let fee = texts::protobuf("// A fee.", "Fee", "int32 cents = 1; string unit = 2;", &only("payer"));
                project.write_schema("post/fee.proto", &fee);
                let (mut header, mut option) = (texts::IMPORT_FEE.to_owned(), "");
                if self == Schema::ProtobufWithCustomOption {
                    project.write_schema("post/labels.proto", LABELS);
                    (header, option) = (header + r#" import "post/labels.proto";"#, " [(personal) = true]");
                }
                header += r#" option go_package = "example.com/post"; message Letter {}"#;
                let fields =
                    format!("string id = 1{option}; Fee fee = 2; int32 count = 3; map<string, string> labels = 4;");
                project
                    .write_schema("parcels-value.proto", &texts::protobuf(&header, "Parcel", &fields, &only("note")));
            }
        }
    }

    fn is_protobuf(self) -> bool {
        matches!(self, Schema::Protobuf | Schema::ProtobufWithCustomOption)
    }

    /// A record in which these optional fields are set.
    fn value(self, optional: &[&str]) -> Value {
        let mut value = json!({"id": "p1", "count": 2, "note": optional.contains(&"note").then_some("fragile")});
        if self != Schema::Json {
            value["fee"] = json!({"cents": 250, "unit": "EUR", "payer": optional.contains(&"payer").then_some("shop")});
        }
        match self {
            Schema::Avro | Schema::AvroWithSharedTypes => value["state"] = json!("PAID"),
            Schema::Protobuf | Schema::ProtobufWithCustomOption => value["labels"] = json!({"size": "small"}),
            Schema::Json => {}
        }
        without_nulls(value)
    }

    /// The start of the heading above the lines of a producer or a reader.
    fn heading(self, role: &str, client: Client, is_on_confluent: bool) -> String {
        let format = match self {
            Schema::Avro | Schema::AvroWithSharedTypes => "Avro",
            Schema::Protobuf | Schema::ProtobufWithCustomOption => "Protobuf",
            Schema::Json => "JSON Schema",
        };
        // Python's second recipe runs wherever its heading allows it.
        if is_on_confluent && (self, client, role) == (Schema::Protobuf, Client::Python, "producer") {
            return "Protobuf without an id".to_owned();
        }
        format!("{format} {role}")
    }
}

fn without_nulls(value: Value) -> Value {
    let Value::Object(members) = value else { return value };
    let present = members.into_iter().filter(|(_, member)| !member.is_null());
    present.map(|(name, member)| (name, without_nulls(member))).collect()
}

/// One topic with its applications.
struct Topic<'a> {
    project: &'a mut Project,
    schema: Schema,
    is_on_confluent: bool,
    /// The output of `init`.
    printed: String,
    /// The running readers, each with the optional fields of its commit.
    readers: Vec<(Build, &'static [&'static str])>,
    /// Each record with the optional fields that are set in it.
    records: Vec<(Value, &'static [&'static str])>,
}

impl<'a> Topic<'a> {
    async fn init(project: &'a mut Project, schema: Schema, is_on_confluent: bool) -> Topic<'a> {
        schema.write(project, &[]);
        for build_file in ["go.mod", "package.json", "requirements.txt"] {
            project.workspace.write(build_file, if build_file == "package.json" { "{}" } else { "" });
        }
        let printed = project.workspace.expect("init", 0, "").await;
        Topic { project, schema, is_on_confluent, printed, readers: Vec::new(), records: Vec::new() }
    }

    /// The producers or the readers of the present commit.
    async fn builds(&self, role: &str) -> Vec<Build> {
        let found: Value = self.project.run("lookup schemas -o json", "").await.parse().expect("JSON");
        let own = found["schemas"].as_array().into_iter().flatten().find(|schema| schema["subject"] == "parcels-value");
        let id = own.and_then(|schema| schema["id"].as_i64()).expect("an id");
        let mut all = Vec::new();
        for client in CLIENTS {
            let heading = self.schema.heading(role, client, self.is_on_confluent);
            let settings = printed_lines(&self.printed, &format!("{client:?}"), &heading);
            all.push(Build { settings, id, ..self.project.build(client, &[]).await });
        }
        all
    }

    async fn produce(&mut self, producers: &[Build], optional: &'static [&'static str]) {
        for producer in producers {
            let answer = self.project.produce(&Build { value: self.schema.value(optional), ..producer.clone() }).await;
            assert!(answer["error"].is_null(), "{:?} {:?}: {answer}", self.schema, producer.client);
            self.records.extend(answer.get("result").map(|record| (record.clone(), optional)));
        }
    }

    /// Starts the readers of the present commit. Then each reader reads each record. Returns what went wrong.
    async fn read(&mut self, optional: &'static [&'static str]) -> Vec<String> {
        self.readers.extend(self.builds("reader").await.into_iter().map(|reader| (reader, optional)));
        let mut wrong = Vec::new();
        for (number, (reader, known)) in self.readers.iter().enumerate() {
            for (record, set) in self.records.iter().rev() {
                // Only a Protobuf reader is limited to the fields of its own build.
                let is_visible = |field: &&str| !self.schema.is_protobuf() || known.contains(field);
                let expected = self.schema.value(&Vec::from_iter(set.iter().copied().filter(is_visible)));
                let answer = programs::read(reader, self.project.registry.url(), &number.to_string(), record).await;
                if without_nulls(answer["result"].clone()) != expected {
                    wrong.push(format!("{:?} read {answer} for {expected}", reader.client));
                }
            }
        }
        wrong
    }
}

async fn edits_and_revert(project: &mut Project, schema: Schema, is_on_confluent: bool) {
    let mut topic = Topic::init(project, schema, is_on_confluent).await;
    let mut previous = (Vec::new(), COMMITS[0]);
    for (number, optional) in COMMITS.into_iter().enumerate() {
        // A JSON Schema has no shared type here, so its revert takes back the field of the event.
        let optional = if schema == Schema::Json && number > 1 { COMMITS[3 - number] } else { optional };
        schema.write(topic.project, optional);
        match number {
            2 if matches!(schema, Schema::Avro | Schema::AvroWithSharedTypes) => {
                topic.project.merge(&["warning[EnumGrew]", "; 1 warning"]).await
            }
            1 | 2 if schema == Schema::Json => topic.project.merge_json().await,
            1 | 2 => topic.project.merge(&["; 0 warnings"]).await,
            _ => drop(topic.project.apply("").await),
        }
        let producers = topic.builds("producer").await;
        topic.produce(&previous.0, previous.1).await;
        topic.produce(&producers, optional).await;
        if number == 2 {
            topic.produce(&producers, &[]).await;
        }
        assert_eq!(topic.read(optional).await, [""; 0], "{schema:?}, commit {number}");
        previous = (producers, optional);
    }
}

/// If a subject keeps its references, the edit of a shared type is as harmful as its warning says.
async fn edit_of_a_referenced_type(project: &mut Project) {
    let mut topic = Topic::init(project, Schema::AvroWithSharedTypes, false).await;
    topic.project.configure("avroTypes: References");
    topic.project.apply("registered").await;
    topic.project.configure("");
    topic.project.workspace.commit();
    topic.produce(&topic.builds("producer").await, &[]).await;
    assert_eq!(topic.read(&[]).await, [""; 0]);

    topic.schema.write(topic.project, &["payer"]);
    // Only the registry shows that the subject has references.
    topic.project.run("check --against-git HEAD", "warning[SharedTypeChanged]").await;
    topic.project.apply("warning[SharedTypeChanged]").await;
    topic.produce(&topic.builds("producer").await, &["payer"]).await;

    let wrong = topic.read(&["payer"]).await;
    let is_misled = |client| wrong.iter().any(|line| line.starts_with(client));
    assert_eq!(["Go", "Node", "Python"].map(is_misled), [false, true, false], "{wrong:#?}");

    // Apicurio would fail on the inlined text, so nothing is written.
    topic.project.configure("avroTypes: Inline");
    let plan = format!("plan --registry {}", topic.project.registry.url());
    topic.project.workspace.expect(&plan, 1, "keep the references, or set NONE").await;

    // The remedy for a union: a deserializer that reads only one id.
    for (reader, _) in &topic.readers {
        for (number, (record, set)) in topic.records.iter().enumerate() {
            let answer = programs::read(reader, topic.project.registry.url(), &format!("only {number}"), record).await;
            assert_eq!(without_nulls(answer["result"].clone()), topic.schema.value(set));
        }
    }
}

/// The consumers guide says that these readers apply a new default only with their setting for the latest version.
async fn new_field_with_a_default(project: &mut Project) {
    let mut topic = Topic::init(project, Schema::Avro, false).await;
    topic.project.apply("registered").await;
    topic.produce(&topic.builds("producer").await, &[]).await;
    topic.schema.write(topic.project, &["currency"]);
    topic.project.apply("version 2").await;

    let (url, (record, _)) = (topic.project.registry.url(), &topic.records[0]);
    for reader in topic.builds("reader").await.into_iter().filter(|reader| reader.client != Client::Python) {
        let resolving = match reader.client {
            Client::Go => reader.with("config.UseLatestVersion = true"),
            _ => Build {
                settings: vec![reader.settings[0].replace("{ ", "{ useLatestVersion: true, ")],
                ..reader.clone()
            },
        };
        let plain = programs::read(&reader, url, "plain", record).await;
        assert_eq!((&plain["result"]["id"], &plain["result"]["currency"]), (&json!("p1"), &Value::Null));
        assert_eq!(programs::read(&resolving, url, "resolving", record).await["result"]["currency"], "EUR");
    }
}

#[rstest::rstest]
#[tokio::test]
async fn recorded_clients_get_their_answers(
    #[values("confluent", "karapace")] registry: &str,
    #[values(0, 1, 2, 3, 4)] schema: usize,
) {
    let (schema, is_on_confluent) = (SCHEMAS[schema], registry == "confluent");
    let server = if is_on_confluent { Server::Confluent } else { Server::Karapace };
    let test = async |project: &mut Project| edits_and_revert(project, schema, is_on_confluent).await;
    with_project_on(server, &format!("{registry}-languages-{schema:?}"), test).await;
}

#[tokio::test]
async fn real_clients_write_and_read_the_right_values_on_apicurio() {
    if !programs::install().await {
        return;
    }
    let registry = Registry::start_with("producers-languages", &[]).await;
    registry.set_global_level("BACKWARD").await;
    let url = registry.url();
    for schema in SCHEMAS {
        with_project_on(Server::Apicurio(&url), "", async |project| edits_and_revert(project, schema, false).await)
            .await;
    }
    with_project_on(Server::Apicurio(&url), "", edit_of_a_referenced_type).await;
    with_project_on(Server::Apicurio(&url), "", new_field_with_a_default).await;
}
