"""Writes a record with a topic's latest Avro schema, and prints what a consumer with its own schema receives.

Usage: produce_and_consume.py REGISTRY_URL TOPIC < reader.avsc
"""

import json
import sys

from confluent_kafka.schema_registry import SchemaRegistryClient, avro
from confluent_kafka.serialization import MessageField, SerializationContext

url, topic = sys.argv[1:]
# The settings that docs/guides/clients.md recommends for Apicurio.
client = SchemaRegistryClient({"url": url, "timeout": 150})
by_topic = {"subject.name.strategy.type": "TOPIC"}
context = SerializationContext(topic, MessageField.VALUE)

latest = client.get_latest_version(f"{topic}-value")
names = [field["name"] for field in json.loads(latest.schema.schema_str)["fields"]]
serialize = avro.AvroSerializer(client, conf={"auto.register.schemas": False, "use.latest.version": True, **by_topic})
message = serialize({name: f"{name} of version {latest.version}" for name in names}, context)

print(json.dumps(avro.AvroDeserializer(client, sys.stdin.read(), conf=by_topic)(message, context)))
