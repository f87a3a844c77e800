"""Runs the printed lines of a producer or a reader with confluent-kafka. Answers each line of JSON with one line."""

import base64
import json
import sys
from pathlib import Path

from confluent_kafka import schema_registry
from confluent_kafka.schema_registry import avro, json_schema, protobuf
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, json_format, message_factory

CONTEXT = SerializationContext("parcels", MessageField.VALUE)
readers = {}


def message_class(job):
    """Stands in for the generated class, whose descriptor has no json_name."""
    if job["format"] != "PROTOBUF":
        return None
    files = descriptor_pb2.FileDescriptorSet.FromString(Path(job["directory"], "descriptors").read_bytes()).file
    for field in (field for file in files for message in file.message_type for field in message.field):
        field.ClearField("json_name")
    return message_factory.GetMessages(files)["post.Parcel"]


def run_lines(job):
    scope = vars(schema_registry) | vars(avro) | vars(json_schema) | vars(protobuf)
    client = schema_registry.SchemaRegistryClient({"url": job["url"], "max.retries": 0})
    scope |= {"client": client, "schema_id": job["id"], "Order": message_class(job)}
    exec(job["lines"], scope)  # noqa: S102
    return scope


def write(job):
    scope = run_lines(job)
    if "deserializer" in scope:
        scope["deserializer"](base64.b64decode(job["value"].pop("record")), CONTEXT)
    value = json_format.ParseDict(job["value"], scope["Order"]()) if scope["Order"] else job["value"]
    return base64.b64encode(scope["serializer"](value, CONTEXT)).decode()


def read(job):
    if job["reader"] not in readers:
        readers[job["reader"]] = run_lines(job)["deserializer"]
    value = readers[job["reader"]](base64.b64decode(job["record"]), CONTEXT)
    return json_format.MessageToDict(value) if job["format"] == "PROTOBUF" else value


for line in sys.stdin:
    job = json.loads(line)
    try:
        answer = {"result": read(job) if "reader" in job else write(job)}
    except Exception as error:  # noqa: BLE001
        answer = {"error": repr(error)}
    print(json.dumps(answer), flush=True)
