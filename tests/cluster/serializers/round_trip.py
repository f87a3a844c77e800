"""Round-trips one record with confluent-kafka and prints the schema id from its header.

Usage: round_trip.py REGISTRY_URL < schema-resource.json, in a scratch directory.
"""

import importlib
import json
import sys
from datetime import UTC, datetime
from pathlib import Path

from confluent_kafka.schema_registry import (
    RegisteredSchema,
    SchemaRegistryClient,
    SchemaRegistryError,
    avro,
    json_schema,
    protobuf,
)
from confluent_kafka.serialization import MessageField, SerializationContext
from grpc_tools import protoc


class OwnIdClient(SchemaRegistryClient):
    """Skips the lookup, because Apicurio does not match the serializer's binary descriptor with the text."""

    def lookup_schema(self, subject_name, schema, *args, **kwargs):
        return RegisteredSchema(subject_name, 1, resource["status"]["id"], None, schema)


client = SchemaRegistryClient({"url": sys.argv[1]})
resource = json.load(sys.stdin)
text, schema_type = resource["spec"]["schema"], resource["spec"]["schemaType"]
config = {"auto.register.schemas": False, "normalize.schemas": resource["spec"].get("normalize", False)}
context = SerializationContext(resource["status"]["subject"].removesuffix("-value"), MessageField.VALUE)

if schema_type == "AVRO":
    record = {"id": "1", "amount": 250, "placedAt": datetime(2026, 1, 1, tzinfo=UTC)}
    serialize = avro.AvroSerializer(client, text, conf=config)
    deserialize = avro.AvroDeserializer(client)
elif schema_type == "JSON":
    record = {"id": "1", "email": "a@example.com"}
    serialize = json_schema.JSONSerializer(text, client, conf=config)
    deserialize = json_schema.JSONDeserializer(text, schema_registry_client=client)
else:
    Path("payment.proto").write_text(text)
    assert protoc.main(["protoc", "-I.", "--python_out=.", "payment.proto"]) == 0
    sys.path.insert(0, ".")
    record = importlib.import_module("payment_pb2").Payment(id="1", amount=250, currency="EUR")
    try:
        protobuf.ProtobufSerializer(type(record), client, config)(record, context)
        sys.exit("the unmodified client works now; remove OwnIdClient here and in docs/guides/clients.md")
    except SchemaRegistryError as error:
        assert error.error_code == 40403
    serialize = protobuf.ProtobufSerializer(type(record), OwnIdClient({"url": sys.argv[1]}), config)
    deserialize = protobuf.ProtobufDeserializer(type(record))

message = serialize(record, context)
assert message[0] == 0 and deserialize(message, context) == record
print(int.from_bytes(message[1:5], "big"))
