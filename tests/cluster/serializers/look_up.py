"""Serializes one record with confluent-kafka, and prints the schema id from its header.

Usage: look_up.py REGISTRY_URL FILE, in the directory of the schema files.
"""

import importlib
import sys
from pathlib import Path

from confluent_kafka.schema_registry import (
    SchemaRegistryClient,
    avro,
    json_schema,
    protobuf,
)
from confluent_kafka.serialization import MessageField, SerializationContext
from grpc_tools import protoc

client = SchemaRegistryClient({"url": sys.argv[1]})
file = Path(sys.argv[2])
config = {"auto.register.schemas": False, "subject.name.strategy.type": "TOPIC"}
record = {"id": "1"}

if file.suffix == ".avsc":
    serialize = avro.AvroSerializer(client, file.read_text(), conf=config)
elif file.suffix == ".json":
    serialize = json_schema.JSONSerializer(file.read_text(), client, conf=config)
else:
    built_in = Path(protoc.__file__).parent / "_proto"
    assert protoc.main(["protoc", "-I.", f"-I{built_in}", "--python_out=.", *map(str, Path().rglob("*.proto"))]) == 0
    sys.path.insert(0, ".")
    record = importlib.import_module("parcels_value_pb2").Parcel()
    serialize = protobuf.ProtobufSerializer(type(record), client, config | {"normalize.schemas": True})

message = serialize(record, SerializationContext("parcels", MessageField.VALUE))
print(int.from_bytes(message[1:5], "big"))
