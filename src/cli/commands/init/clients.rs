//! The lines that each Kafka client needs. `init` and the clients guide print them, and the tests run them.

use crate::api::SchemaType::{self, Avro, Json, Protobuf};

pub const LOOK_UP: &str = "auto.register.schemas=false";
pub const REMOVE_JAVA_STRINGS: &str = "avro.remove.java.properties=true";
pub const NORMALIZE: &str = "normalize.schemas=true";

pub struct Client {
    pub language: &'static str,
    /// The library and the release with which the lines were run.
    pub library: &'static str,
    /// The files that show that a repository has code in this language.
    pub build_files: &'static [&'static str],
    /// What the names in the lines stand for, as a sentence.
    pub explanation: &'static str,
    /// What starts a comment.
    pub comment: &'static str,
    /// Whether one of its recipes has the serializer look up its own spelling of the schema.
    pub looks_up: bool,
    pub recipes: &'static [Recipe],
}

pub struct Recipe {
    pub title: &'static str,
    pub format: SchemaType,
    pub schemas: Schemas,
    pub lines: &'static [&'static str],
}

/// The schemas of a format that a recipe is for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Schemas {
    All,
    Unions,
    ExceptUnions,
    /// Protobuf that a lookup by text finds. buf adds a `json_name` to each field, and other registries miss many files.
    FromProtocOnConfluent,
}

pub const CLIENTS: [&Client; 4] = [&JAVA, &GO, &NODE, &PYTHON];

const fn recipe(title: &'static str, format: SchemaType, lines: &'static [&'static str]) -> Recipe {
    Recipe { title, format, schemas: Schemas::All, lines }
}

pub const JAVA: Client = Client {
    language: "Java",
    library: "Confluent's serializers 8.3.1",
    build_files: &["pom.xml", "build.gradle", "build.gradle.kts", "build.sbt"],
    explanation: "These are for producers. In Kafka Streams, give them only to the serdes of output topics.",
    comment: "#",
    looks_up: true,
    recipes: &[
        Recipe { schemas: Schemas::ExceptUnions, ..recipe("Avro", Avro, &[LOOK_UP, REMOVE_JAVA_STRINGS]) },
        Recipe {
            schemas: Schemas::Unions,
            ..recipe(
                "A union, where ID is the id that lookup prints for the build's files",
                Avro,
                &[LOOK_UP, "use.schema.id=ID"],
            )
        },
        // The record keeps the id. The last two lines only end the lookups of its imports' texts.
        recipe(
            "Protobuf, where ID is the id that lookup prints for the build's files",
            Protobuf,
            &[LOOK_UP, "use.schema.id=ID", "use.latest.version=true", "latest.compatibility.strict=false"],
        ),
        Recipe {
            schemas: Schemas::FromProtocOnConfluent,
            ..recipe(
                "Protobuf without an id, only for classes from protoc on Confluent",
                Protobuf,
                &[LOOK_UP, NORMALIZE],
            )
        },
        // A class without `@Schema` sends a schema that is derived from its fields, which no lookup finds.
        recipe(
            "JSON Schema",
            Json,
            &[
                LOOK_UP,
                "use.latest.version=true",
                "latest.compatibility.strict=false",
                "json.default.property.inclusion=NON_NULL",
            ],
        ),
    ],
};

/// The lines of a Go producer and reader that use this package.
macro_rules! go {
    ($title:literal, $format:ident, $package:literal, $role:ident) => {
        recipe($title, $format, go!($package, $role))
    };
    ($package:literal, producer) => {
        &[
            concat!("config := ", $package, ".NewSerializerConfig()"),
            "config.AutoRegisterSchemas, config.UseSchemaID = false, schemaID",
            "config.SubjectNameStrategyType = serde.TopicNameStrategyType",
            concat!("serializer, err := ", $package, ".NewSerializer(client, serde.ValueSerde, config)"),
        ]
    };
    ($package:literal, reader) => {
        &[
            concat!("config := ", $package, ".NewDeserializerConfig()"),
            "config.SubjectNameStrategyType = serde.TopicNameStrategyType",
            concat!("deserializer, err := ", $package, ".NewDeserializer(client, serde.ValueSerde, config)"),
        ]
    };
}

const GO: Client = Client {
    language: "Go",
    library: "confluent-kafka-go 2.16.1 and hamba/avro 2.31.0",
    build_files: &["go.mod"],
    explanation: "`schemaID` is the id that `schema-registrar lookup` prints for the build's files.",
    comment: "//",
    looks_up: false,
    recipes: &[
        go!("Avro producer", Avro, "avrov2", producer),
        go!(
            "Avro reader; set config.UseLatestVersion too if old records must get new defaults",
            Avro,
            "avrov2",
            reader
        ),
        go!("Protobuf producer", Protobuf, "protobuf", producer),
        go!("Protobuf reader", Protobuf, "protobuf", reader),
        go!("JSON Schema producer", Json, "jsonschema", producer),
        go!("JSON Schema reader", Json, "jsonschema", reader),
    ],
};

const NODE_PRODUCER: &str =
    r#"const config = { autoRegisterSchemas: false, useSchemaId: schemaId, subjectNameStrategyType: "TOPIC" };"#;

const NODE: Client = Client {
    language: "Node",
    library: "@confluentinc/schemaregistry 1.10.1",
    build_files: &["package.json"],
    explanation: "`schemaId` is the id that `schema-registrar lookup` prints for the build's files, as a number. \
                  `OrderSchema` is a top-level message from protoc-gen-es.",
    comment: "//",
    looks_up: false,
    recipes: &[
        recipe(
            "Avro producer",
            Avro,
            &[NODE_PRODUCER, "const serializer = new AvroSerializer(client, SerdeType.VALUE, config);"],
        ),
        recipe(
            "Avro reader; add useLatestVersion: true if old records must get new defaults",
            Avro,
            &[
                r#"const deserializer = new AvroDeserializer(client, SerdeType.VALUE, { subjectNameStrategyType: "TOPIC" });"#,
            ],
        ),
        // The client's Protobuf classes fail on maps and options, and on most schemas in Karapace and Apicurio.
        recipe(
            "Protobuf producer, with toBinary of @bufbuild/protobuf",
            Protobuf,
            &[
                "const index = OrderSchema.file.messages.indexOf(OrderSchema);",
                r#"const header = new SchemaId("PROTOBUF", schemaId, undefined, [index]).idToBytes();"#,
                "const encode = (order) => Buffer.concat([header, toBinary(OrderSchema, order)]);",
            ],
        ),
        recipe(
            "Protobuf reader, with fromBinary of @bufbuild/protobuf",
            Protobuf,
            &[
                r#"const decode = (value) => fromBinary(OrderSchema, value.subarray(new SchemaId("PROTOBUF").fromBytes(value)));"#,
            ],
        ),
        recipe(
            "JSON Schema producer",
            Json,
            &[NODE_PRODUCER, "const serializer = new JsonSerializer(client, SerdeType.VALUE, config);"],
        ),
        recipe(
            "JSON Schema reader",
            Json,
            &[
                r#"const deserializer = new JsonDeserializer(client, SerdeType.VALUE, { subjectNameStrategyType: "TOPIC" });"#,
            ],
        ),
    ],
};

const PYTHON_PRODUCER: &str = r#"config = {"auto.register.schemas": False, "subject.name.strategy.type": "TOPIC"}"#;

/// A reader caches each schema without its id, and a serializer with the same client would then fail.
const PYTHON_READER_CLIENT: &str = "reader_client = SchemaRegistryClient(client.config())";

const PYTHON: Client = Client {
    language: "Python",
    library: "confluent-kafka 2.16.2",
    build_files: &["pyproject.toml", "requirements.txt", "setup.py", "Pipfile"],
    explanation: "`schema_id` is the id that `schema-registrar lookup` prints for the build's files, and `Order` is a \
                  generated class.",
    comment: "#",
    looks_up: true,
    recipes: &[
        recipe(
            "Avro producer",
            Avro,
            &[PYTHON_PRODUCER, "serializer = AvroSerializer(client, client.get_schema(schema_id), conf=config)"],
        ),
        recipe(
            "Avro reader",
            Avro,
            &[
                PYTHON_READER_CLIENT,
                r#"deserializer = AvroDeserializer(reader_client, conf={"subject.name.strategy.type": "TOPIC"})"#,
            ],
        ),
        // The setting `use.schema.id` fails in this client.
        recipe(
            "Protobuf producer",
            Protobuf,
            &[
                "class OwnIdClient(SchemaRegistryClient):",
                "    def lookup_schema(self, subject_name, schema, *args, **kwargs):",
                "        return RegisteredSchema(subject_name, 1, schema_id, None, schema)",
                PYTHON_PRODUCER,
                "serializer = ProtobufSerializer(Order, OwnIdClient(client.config()), config)",
            ],
        ),
        Recipe {
            schemas: Schemas::FromProtocOnConfluent,
            ..recipe(
                "Protobuf without an id, only for classes from protoc on Confluent that set no custom option",
                Protobuf,
                &[
                    PYTHON_PRODUCER,
                    r#"serializer = ProtobufSerializer(Order, client, config | {"normalize.schemas": True})"#,
                ],
            )
        },
        recipe(
            "Protobuf reader",
            Protobuf,
            &[r#"deserializer = ProtobufDeserializer(Order, {"subject.name.strategy.type": "TOPIC"})"#],
        ),
        recipe(
            "JSON Schema producer",
            Json,
            &[PYTHON_PRODUCER, "serializer = JSONSerializer(client.get_schema(schema_id), client, conf=config)"],
        ),
        recipe(
            "JSON Schema reader",
            Json,
            &[
                PYTHON_READER_CLIENT,
                r#"deserializer = JSONDeserializer(None, schema_registry_client=reader_client, conf={"subject.name.strategy.type": "TOPIC"})"#,
            ],
        ),
    ],
};

#[cfg(test)]
mod tests {
    use super::*;

    /// What stands between a client's two marks in the guide.
    fn section(client: &Client) -> String {
        let recipe = |recipe: &Recipe| format!("{} {}\n{}\n", client.comment, recipe.title, recipe.lines.join("\n"));
        let recipes: Vec<_> = client.recipes.iter().map(recipe).collect();
        let syntax = match client.language {
            "Java" => "properties".to_owned(),
            "Node" => "js".to_owned(),
            other => other.to_lowercase(),
        };
        format!("Run with {}. {}\n\n```{syntax}\n{}```\n", client.library, client.explanation, recipes.join("\n"))
    }

    #[test]
    fn guide_has_every_recipe() {
        let path = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/guides/clients.md");
        let page = std::fs::read_to_string(&path).unwrap();
        let mut wanted = page.clone();
        for client in CLIENTS {
            let mark = format!("<!-- {}: written by UPDATE_README=1 cargo test --lib clients -->\n", client.language);
            let start = wanted.find(&mark).unwrap() + mark.len();
            let end = start + wanted[start..].find("<!-- end -->").unwrap();
            wanted.replace_range(start..end, &section(client));
        }
        if std::env::var_os("UPDATE_README").is_some() {
            std::fs::write(&path, &wanted).unwrap();
        } else {
            assert!(page == wanted, "docs/guides/clients.md is outdated; run UPDATE_README=1 cargo test --lib clients");
        }
    }
}
